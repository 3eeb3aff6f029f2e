//! The macro that declares observations and groups them into families.

/// Declares a flat enum whose variants are grouped into families, and a `Family` enum with one variant per family.
/// Every variant has an explicit number for fingerprints: see [`numbered!`](crate::numbered).
macro_rules! observations {
    (
        $(#[$attribute:meta])*
        pub enum $name:ident;
        $(
            $(#[$about_family:meta])*
            $family:ident {$(
                $(#[$about:meta])*
                $variant:ident $({$( $(#[$about_field:meta])* $field:ident: $type:ty $(as $prose:ident)? ),* $(,)?})?
                = $number:literal
            ),* $(,)?}
        )*
    ) => {
        $crate::numbered! {
            $(#[$attribute])*
            pub enum $name {$($(
                $(#[$about])*
                $variant $({$( $(#[$about_field])* $field: $type $(as $prose)? ),*})? = $number,
            )*)*}
        }

        /// The component that an observation is about.
        #[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
        pub enum Family {$(
            $(#[$about_family])*
            $family,
        )*}

        impl $name {
            /// Returns the component that the observation is about.
            pub const fn family(&self) -> Family {
                match self {$(
                    $(Self::$variant { .. })|* => Family::$family,
                )*}
            }
        }
    };
}

pub(super) use observations;
