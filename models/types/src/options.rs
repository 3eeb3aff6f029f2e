//! Configuration properties under their real names. One table per process type defines defaults, parsers and ranges.

use std::fmt;

use thiserror::Error;

/// Why an option could not be set.
#[derive(Clone, Debug, PartialEq, Eq, Error)]
pub enum OptionError {
    /// The property is not modelled. This need not be a user error: the real system may have it.
    #[error("option `{0}` is not modelled")]
    NotModelled(String),
    /// The value is not valid for the property.
    #[error("option `{name}`: `{value}` is not valid; expected {expected}")]
    Invalid {
        /// The property name.
        name: &'static str,
        /// The rejected value.
        value: String,
        /// Description of the valid values.
        expected: String,
    },
}

/// The value type of a configuration property.
pub trait OptionValue: Sized + fmt::Debug {
    /// Parses a value the way the real system's configuration parser does.
    ///
    /// # Errors
    /// Returns a description of the valid values.
    fn parse(text: &str) -> Result<Self, String>;

    /// Formats the value as it would appear in a configuration file.
    fn show(&self) -> String;
}

macro_rules! integer_option {
    ($($ty:ty: $what:literal),*) => {$(
        impl OptionValue for $ty {
            fn parse(text: &str) -> Result<Self, String> {
                text.trim().parse().map_err(|_| format!(concat!($what, " from {} to {}"), <$ty>::MIN, <$ty>::MAX))
            }
            fn show(&self) -> String {
                self.to_string()
            }
        }
    )*};
}

integer_option!(u16: "a whole number", u32: "a whole number", u64: "a whole number", i32: "a whole number", i64: "a whole number");

impl OptionValue for bool {
    fn parse(text: &str) -> Result<Self, String> {
        match text.trim().to_ascii_lowercase().as_str() {
            "true" => Ok(true),
            "false" => Ok(false),
            _ => Err("true or false".to_owned()),
        }
    }

    fn show(&self) -> String {
        self.to_string()
    }
}

impl<T: OptionValue> OptionValue for Option<T> {
    fn parse(text: &str) -> Result<Self, String> {
        if text.trim().is_empty() { Ok(None) } else { T::parse(text).map(Some) }
    }

    fn show(&self) -> String {
        self.as_ref().map_or_else(String::new, T::show)
    }
}

/// A row of a property table, used for listings and spelling suggestions.
#[derive(Clone, Debug)]
pub struct OptionInfo {
    /// The real name.
    pub name: &'static str,
    /// The default, written as in a configuration file.
    pub default: String,
}

/// Declares a configuration type: one field per option, with real name, default and allowed range.
///
/// `field: Type = default, "real.name" [in range] => draw;` where the range is any `RangeInclusive` or `RangeFrom` over
/// the field's type, and `draw` is a [`Draw`](crate::draw::Draw).
/// Fields in a final `beside` block are not options, and have their type's default.
macro_rules! options {
    (
        $(#[$doc:meta])*
        pub struct $name:ident {
            $( $(#[$field_doc:meta])* $field:ident : $ty:ty = $default:expr, $real:literal $(in $range:expr)? => $draw:expr; )*
        }
        $(beside { $( $(#[$other_doc:meta])* $other:ident : $other_ty:ty; )* })?
    ) => {
        $(#[$doc])*
        #[derive(Clone, Debug, PartialEq, Eq, Hash, serde::Serialize, serde::Deserialize)]
        // Replay files that predate a property get its default.
        #[serde(default)]
        pub struct $name {
            $( $(#[$field_doc])* #[doc = ""] #[doc = concat!("Option `", $real, "`, default `", stringify!($default), "`.")] pub $field: $ty, )*
            $($( $(#[$other_doc])* pub $other: $other_ty, )*)?
        }

        impl Default for $name {
            fn default() -> Self {
                Self { $( $field: $default, )* $($( $other: Default::default(), )*)? }
            }
        }

        impl $crate::draw::Table for $name {
            const DRAWS: &'static [(&'static str, $crate::draw::Draw)] = &[$( ($real, $draw), )*];

            fn assign(&mut self, name: &str, value: &str) -> Result<(), $crate::options::OptionError> {
                self.set(name, value)
            }

            fn current(&self) -> Vec<(&'static str, String)> {
                self.values()
            }
        }

        impl $name {
            /// Sets a property by its real name.
            ///
            /// # Errors
            /// Fails if the property is not modelled or the value is invalid.
            pub fn set(&mut self, name: &str, value: &str) -> Result<(), $crate::options::OptionError> {
                match name {
                    $( $real => {
                        let parsed = <$ty as $crate::options::OptionValue>::parse(value).map_err(|expected| {
                            $crate::options::OptionError::Invalid { name: $real, value: value.to_owned(), expected }
                        })?;
                        $( if !($range).contains(&parsed) {
                            return Err($crate::options::OptionError::Invalid {
                                name: $real,
                                value: value.to_owned(),
                                expected: format!("a value in {:?}", $range),
                            });
                        } )?
                        self.$field = parsed;
                        Ok(())
                    } )*
                    _ => Err($crate::options::OptionError::NotModelled(name.to_owned())),
                }
            }

            /// Returns every property and its value in configuration file syntax, in table order.
            pub fn values(&self) -> Vec<(&'static str, String)> {
                vec![ $( ($real, $crate::options::OptionValue::show(&self.$field)), )* ]
            }

            /// Returns every modelled property, in table order.
            pub fn table() -> Vec<$crate::options::OptionInfo> {
                let defaults = Self::default();
                vec![ $( $crate::options::OptionInfo {
                    name: $real,
                    default: $crate::options::OptionValue::show(&defaults.$field),
                }, )* ]
            }
        }
    };
}
pub(crate) use options;
