//! The fields of messages and records that `kafka-protocol` lacks, such as those of ZooKeeper mode.

use std::collections::BTreeMap;

use faultline_gateway::codec::reader::Reader;
use faultline_types::id::BrokerId;

/// A topic's or a directory's id.
pub(super) type Uuid = [u8; 16];

/// Reads the fields of one version of a message. Each method returns `None` if the bytes run out.
#[derive(Clone, Copy, Debug)]
pub(super) struct Fields<'a> {
    pub(super) rest: Reader<'a>,
    /// Whether the version has compact lengths and tagged fields (KIP-482).
    is_flexible: bool,
}

impl<'a> Fields<'a> {
    pub(super) const fn new(bytes: &'a [u8], is_flexible: bool) -> Self {
        Self { rest: Reader(bytes), is_flexible }
    }

    pub(super) fn byte(&mut self) -> Option<u8> {
        Some(self.rest.take(1)?[0])
    }

    pub(super) fn short(&mut self) -> Option<i16> {
        self.rest.short()
    }

    pub(super) fn int(&mut self) -> Option<i32> {
        self.rest.int()
    }

    pub(super) fn long(&mut self) -> Option<i64> {
        self.rest.long()
    }

    pub(super) fn broker(&mut self) -> Option<BrokerId> {
        self.int().map(BrokerId)
    }

    pub(super) fn uuid(&mut self) -> Option<Uuid> {
        self.rest.take(size_of::<Uuid>())?.try_into().ok()
    }

    /// Reads a string that may be null.
    #[expect(clippy::option_option, reason = "like every method, it fails with `None`")]
    pub(super) fn nullable_string(&mut self) -> Option<Option<&'a str>> {
        let length = match self.is_flexible {
            true => self.rest.length_varint()?.checked_sub(1),
            false => usize::try_from(self.short()?).ok(),
        };
        let Some(length) = length else { return Some(None) };
        str::from_utf8(self.rest.take(length)?).ok().map(Some)
    }

    /// Reads a string; null is empty.
    pub(super) fn string(&mut self) -> Option<&'a str> {
        self.nullable_string().map(Option::unwrap_or_default)
    }

    /// Reads an array of primitive values; null is empty.
    pub(super) fn array<T>(&mut self, mut item: impl FnMut(&mut Self) -> Option<T>) -> Option<Vec<T>> {
        let count = match self.is_flexible {
            true => self.rest.length_varint()?.saturating_sub(1),
            false => usize::try_from(self.int()?).unwrap_or(0),
        };
        (0..count).map(|_| item(self)).collect()
    }

    /// Reads an array of structures, and skips the tagged fields of each.
    pub(super) fn structures<T>(&mut self, mut item: impl FnMut(&mut Self) -> Option<T>) -> Option<Vec<T>> {
        self.array(|fields| {
            let value = item(fields)?;
            fields.tags()?;
            Some(value)
        })
    }

    /// Reads the tagged fields at the end of a structure, if the version has any.
    pub(super) fn tags(&mut self) -> Option<BTreeMap<usize, Self>> {
        let mut tags = BTreeMap::new();
        for _ in 0..if self.is_flexible { self.rest.length_varint()? } else { 0 } {
            let tag = self.rest.length_varint()?;
            let length = self.rest.length_varint()?;
            tags.insert(tag, Self::new(self.rest.take(length)?, true));
        }
        Some(tags)
    }
}

#[test]
fn both_encodings_of_a_structure_give_the_same_values() {
    let classic = [0, 0, 0, 1, 0, 1, b'a', 0xff, 0xff];
    let flexible = [2, 2, b'a', 0, 1, 7, 1, 9];
    for (bytes, is_flexible) in [(&classic[..], false), (&flexible[..], true)] {
        let read = |bytes| Fields::new(bytes, is_flexible).structures(|it| Some((it.string()?, it.nullable_string()?)));
        assert_eq!(read(bytes), Some(vec![("a", None)]));
        assert_eq!(read(&bytes[..bytes.len() - 1]), None);
    }
}
