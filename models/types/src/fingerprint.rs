//! A rolling 64-bit hash whose input is fixed-width and little-endian, so that every platform and build agrees on it.

use std::hash::{Hash, Hasher};

/// Declares enums whose variants are hashed by an explicit number (`Variant { .. } = 7`) instead of by position, so
/// that reordering them does not change any fingerprint. A variant may have no fields, named fields, or one unnamed
/// field. A field marked `as prose` is not hashed, so that rewording it changes no fingerprint.
#[macro_export]
macro_rules! numbered {
    ($(
        $(#[$attribute:meta])*
        $visible:vis enum $name:ident {$(
            $(#[$about:meta])*
            $variant:ident $({$( $(#[$about_field:meta])* $field:ident: $type:ty $(as $prose:ident)? ),* $(,)?})?
            $(($only:ty $(as $only_prose:ident)?))? = $number:literal
        ),* $(,)?}
    )*) => {$(
        $(#[$attribute])*
        $visible enum $name {$(
            $(#[$about])*
            $variant $({$( $(#[$about_field])* $field: $type ),*})? $(($only))?
        ),*}

        impl ::std::hash::Hash for $name {
            fn hash<H: ::std::hash::Hasher>(&self, state: &mut H) {
                // Makes the compiler reject duplicate numbers.
                #[allow(dead_code)]
                #[repr(u8)]
                enum Number {$( $variant = $number ),*}
                match self {$(
                    $crate::numbered!(@pattern only, $variant $({$($field),*})? $(($only))?) => {
                        state.write_u8(Number::$variant as u8);
                        $($( $crate::numbered!(@hash state, $field: $type $(as $prose)?); )*)?
                        $( $crate::numbered!(@hash state, only: $only $(as $only_prose)?); )?
                    }
                )*}
            }
        }
    )*};
    (@hash $state:ident, $field:ident: $type:ty) => { <$type as ::std::hash::Hash>::hash($field, $state) };
    (@hash $state:ident, $field:ident: $type:ty as prose) => { let _ = $field; };
    (@pattern $only:ident, $variant:ident) => { Self::$variant };
    (@pattern $only:ident, $variant:ident {$($field:ident),*}) => { Self::$variant {$($field),*} };
    (@pattern $only:ident, $variant:ident ($type:ty)) => { Self::$variant($only) };
}

/// A message field that fingerprints leave out; they cover its effects on later events. Released fields have this type.
/// Do not use it for new ones.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, serde::Serialize, serde::Deserialize)]
#[serde(transparent)]
pub struct Unhashed<T>(pub T);

impl<T> Hash for Unhashed<T> {
    fn hash<H: Hasher>(&self, _state: &mut H) {}
}

/// A message field that fingerprints cover only if it is not the default. Released fields have this type. Do not use
/// it for new ones.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, serde::Serialize, serde::Deserialize)]
#[serde(transparent)]
pub struct IfSet<T>(pub T);

impl<T: Default + PartialEq + Hash> Hash for IfSet<T> {
    fn hash<H: Hasher>(&self, state: &mut H) {
        if self.0 != T::default() {
            self.0.hash(state);
        }
    }
}

/// A rolling fingerprint. It is a [`Hasher`], so whatever derives `Hash` can be folded in; `usize` goes in as 64 bits.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Fingerprint(u64);

impl Default for Fingerprint {
    fn default() -> Self {
        // The first digits of pi. Any constant except zero would do; with zero, leading zero words would not change the
        // fingerprint.
        Self(0x243f_6a88_85a3_08d3)
    }
}

impl Fingerprint {
    /// Continues from an earlier [`Fingerprint::value`].
    pub const fn from_value(value: u64) -> Self {
        Self(value)
    }

    /// Returns the fingerprint of everything folded in so far.
    pub const fn value(self) -> u64 {
        self.0
    }

    /// Returns the fingerprint of a single value.
    pub fn of(value: &impl Hash) -> u64 {
        let mut fingerprint = Self::default();
        value.hash(&mut fingerprint);
        fingerprint.0
    }

    /// Folds one word in: a 64x64 to 128 bit multiply, both halves kept (the mixing step of wyhash).
    #[inline]
    pub const fn fold(&mut self, word: u64) {
        let product = (self.0 ^ 0x9e37_79b9_7f4a_7c15) as u128 * ((word ^ 0xa076_1d64_78bd_642f) as u128);
        // Add the word too, so that it still affects the state when the product is zero.
        self.0 = ((product >> 64) as u64 ^ product as u64).wrapping_add(word.rotate_left(32));
    }
}

impl Hasher for Fingerprint {
    fn finish(&self) -> u64 {
        self.0
    }

    fn write(&mut self, bytes: &[u8]) {
        for chunk in bytes.chunks(8) {
            let mut word = [0; 8];
            word[..chunk.len()].copy_from_slice(chunk);
            self.fold(u64::from_le_bytes(word));
        }
        self.fold(bytes.len() as u64);
    }

    #[inline]
    fn write_u8(&mut self, i: u8) {
        self.fold(u64::from(i));
    }

    #[inline]
    fn write_u16(&mut self, i: u16) {
        self.fold(u64::from(i));
    }

    #[inline]
    fn write_u32(&mut self, i: u32) {
        self.fold(u64::from(i));
    }

    #[inline]
    fn write_u64(&mut self, i: u64) {
        self.fold(i);
    }

    #[inline]
    fn write_usize(&mut self, i: usize) {
        self.fold(i as u64);
    }

    #[inline]
    fn write_i8(&mut self, i: i8) {
        self.fold(i as u64);
    }

    #[inline]
    fn write_i16(&mut self, i: i16) {
        self.fold(i as u64);
    }

    #[inline]
    fn write_i32(&mut self, i: i32) {
        self.fold(i as u64);
    }

    #[inline]
    fn write_i64(&mut self, i: i64) {
        self.fold(i as u64);
    }

    #[inline]
    fn write_isize(&mut self, i: isize) {
        self.fold(i as u64);
    }
}

#[test]
fn order_and_leading_zeros_matter() {
    let of = |words: &[u64]| {
        let mut fingerprint = Fingerprint::default();
        words.iter().for_each(|w| fingerprint.fold(*w));
        fingerprint.value()
    };
    assert_ne!(of(&[1, 2]), of(&[2, 1]));
    assert_ne!(of(&[0, 1]), of(&[1]));
    assert_ne!(of(&[0, 0]), of(&[0]));
}

#[test]
fn a_variant_is_hashed_by_its_number() {
    #[derive(Hash)]
    enum Derived {
        _First,
        Second(u32),
        Third { a: u8, b: u8 },
    }
    numbered! {
        enum Moved {
            Third { a: u8, b: u8 } = 2,
            Second(u32) = 1,
            First = 0,
        }
    }
    let pairs = [
        (Fingerprint::of(&Derived::Second(7)), Fingerprint::of(&Moved::Second(7))),
        (Fingerprint::of(&Derived::Third { a: 1, b: 2 }), Fingerprint::of(&Moved::Third { a: 1, b: 2 })),
        (Fingerprint::of(&Derived::_First), Fingerprint::of(&Moved::First)),
    ];
    assert!(pairs.iter().all(|(derived, moved)| derived == moved), "{pairs:?}");
}

#[test]
fn rewording_an_observation_keeps_its_fingerprint() {
    use crate::id::{BrokerId, FaultId};
    use crate::observation::{DownCause, Observation, StepOutcome};

    let fingerprints = |id: u32, text: &str| {
        let fault = FaultId(id);
        let observations = [
            Observation::FaultBegin { fault, name: "cut".into(), text: text.into(), scope: Box::default() },
            Observation::StepEnd { fault, outcome: StepOutcome::Done, detail: text.into() },
            Observation::Down { lossy: false, cause: DownCause::Exited(text.into()) },
            Observation::ZkIllegalMessage { what: text.into() },
            Observation::RegistrationFailed { broker: BrokerId(1), reason: text.into() },
        ];
        observations.map(|observation| Fingerprint::of(&observation))
    };
    assert_eq!(fingerprints(0, "one wording"), fingerprints(0, "another"));
    assert_ne!(fingerprints(0, "one wording"), fingerprints(1, "one wording"));
}
