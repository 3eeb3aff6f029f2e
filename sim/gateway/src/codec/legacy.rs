//! The versions that Kafka 4 has removed (KIP-896), and that `kafka-protocol` therefore lacks.
//!
//! A request is converted to the oldest remaining version, and its response is converted back. Neither is flexible.

use kafka_protocol::messages::ApiKey;

use super::reader::Reader;
use super::shape::Field::{self, Array, Bytes, Filled, Fixed, In, Optional, Since, Text};

/// `ConfigSource.DEFAULT_CONFIG`.
const DEFAULT_SOURCE: i8 = 5;

/// Returns the oldest version of an API that Kafka 4 has.
pub(super) fn oldest(key: ApiKey) -> i16 {
    key.valid_versions().min
}

/// Returns the byte that describes a property's source in a DescribeConfigs response. Version 0 has `is_default` there.
pub(super) fn config_source(source: i8, version: i16) -> i8 {
    if version == 0 { (source == DEFAULT_SOURCE).into() } else { source }
}

/// Returns the layout of a response up to [`oldest`]; `None` if those versions do not differ in what the gateway sends.
#[rustfmt::skip]
pub(super) fn response(key: ApiKey) -> Option<&'static [Field]> {
    const LAYOUTS: &[(ApiKey, &[Field])] = &[
        (ApiKey::Produce, &[Array(&[Text, Array(&[Fixed(14), Since(2, &Fixed(8))])]), Since(1, &Fixed(4))]),
        (ApiKey::Fetch, &[Since(1, &Fixed(4)), Array(&[
            Text, Array(&[Fixed(14), Since(4, &Fixed(8)), Since(4, &Array(&[Fixed(16)])), Bytes]),
        ])]),
        // Version 0 has a list of offsets.
        (ApiKey::ListOffsets, &[Array(&[Text, Array(&[Fixed(6), Since(1, &Fixed(8)), Filled(0..=0, &[0, 0, 0, 1]), Fixed(8)])])]),
        (ApiKey::CreateTopics, &[Since(2, &Fixed(4)), Array(&[Text, Fixed(2), Since(1, &Text)])]),
        (ApiKey::DeleteTopics, &[Since(1, &Fixed(4)), Array(&[Text, Fixed(2)])]),
        (ApiKey::OffsetForLeaderEpoch, &[Since(2, &Fixed(4)), Array(&[Text, Array(&[Fixed(6), Since(1, &Fixed(4)), Fixed(8)])])]),
        (ApiKey::DescribeConfigs, &[Fixed(4), Array(&[
            Fixed(2), Text, Fixed(1), Text, Array(&[Text, Text, Fixed(3), Since(1, &Array(&[Text, Text, Fixed(1)]))]),
        ])]),
    ];
    LAYOUTS.iter().find(|(own, _)| *own == key).map(|(_, fields)| *fields)
}

/// Converts a message's body to another version; `None` if it does not have this layout.
pub(super) fn convert(body: &[u8], fields: &[Field], from: i16, to: i16) -> Option<Vec<u8>> {
    let mut conversion = Conversion { reader: Reader(body), from, to, out: Vec::with_capacity(body.len()) };
    fields.iter().try_for_each(|field| conversion.field(field))?;
    Some(conversion.out)
}

struct Conversion<'a> {
    reader: Reader<'a>,
    from: i16,
    to: i16,
    out: Vec<u8>,
}

impl<'a> Conversion<'a> {
    fn field(&mut self, field: &Field) -> Option<()> {
        match field {
            Fixed(bytes) => _ = self.copy(*bytes)?,
            Text => {
                let length = self.copy(2)?.short()?;
                self.copy(length.max(0) as usize)?;
            }
            Bytes => {
                let length = self.copy(4)?.int()?;
                self.copy(length.max(0) as usize)?;
            }
            // A null string.
            Since(first, Text) if self.from < *first && self.to >= *first => self.out.extend([0xff; 2]),
            Array(element) => {
                for _ in 0..self.copy(4)?.int()? {
                    element.iter().try_for_each(|field| self.field(field))?;
                }
            }
            In(versions, field) => self.optional(field, versions.contains(&self.from), versions.contains(&self.to))?,
            Since(first, field) => self.optional(field, self.from >= *first, self.to >= *first)?,
            Filled(versions, bytes) => match (versions.contains(&self.from), versions.contains(&self.to)) {
                (false, true) => self.out.extend_from_slice(bytes),
                (is_read, is_written) => self.optional(&Fixed(bytes.len()), is_read, is_written)?,
            },
            Optional(_) => unreachable!("no converted message has such a field"),
        }
        Some(())
    }

    fn optional(&mut self, field: &Field, is_read: bool, is_written: bool) -> Option<()> {
        assert!(is_read || !is_written, "a field that a conversion adds needs its bytes");
        let length = self.out.len();
        if is_read {
            self.field(field)?;
        }
        if !is_written {
            self.out.truncate(length);
        }
        Some(())
    }

    fn copy(&mut self, bytes: usize) -> Option<Reader<'a>> {
        let taken = self.reader.take(bytes)?;
        self.out.extend_from_slice(taken);
        Some(Reader(taken))
    }
}
