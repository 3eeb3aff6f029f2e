//! The table of observations says of each whose it is.

/// A flat enum of variants that are told in families, and `Family` with a variant for each of these. Every variant has a number
/// of its own, by which it goes into fingerprints: see [`numbered!`](crate::numbered).
macro_rules! observations {
    (
        $(#[$attribute:meta])*
        pub enum $name:ident;
        $(
            $(#[$about_family:meta])*
            $family:ident {$(
                $(#[$about:meta])*
                $variant:ident $({$( $(#[$about_field:meta])* $field:ident: $type:ty ),* $(,)?})? = $number:literal
            ),* $(,)?}
        )*
    ) => {
        $crate::numbered! {
            $(#[$attribute])*
            pub enum $name {$($(
                $(#[$about])*
                $variant $({$( $(#[$about_field])* $field: $type ),*})? = $number,
            )*)*}
        }

        /// Whom an observation tells of.
        #[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
        pub enum Family {$(
            $(#[$about_family])*
            $family,
        )*}

        impl $name {
            /// Whom it tells of.
            pub const fn family(&self) -> Family {
                match self {$(
                    $(Self::$variant { .. })|* => Family::$family,
                )*}
            }
        }
    };
}

pub(super) use observations;
