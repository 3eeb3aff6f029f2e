//! The stored form of a batch. A parsed [`Batch`] and the frame that it refers to would triple a small batch's size.

use bytes::{BufMut, Bytes};
use faultline_types::time::Instant;

use super::batch::Batch;
use super::reader::Reader;

/// The encodings of one batch in one allocation, each after its timestamp and its length.
#[derive(Debug, Default)]
pub(super) struct Encodings(Box<[u8]>);

impl Encodings {
    /// Adds an encoding, and returns whether it is new.
    pub(super) fn insert(&mut self, batch: &Batch) -> bool {
        if self.batches().any(|known| known.crc == batch.crc) {
            return false;
        }
        let mut all = Vec::with_capacity(self.0.len() + size_of::<u64>() + size_of::<u32>() + batch.size());
        all.put_slice(&self.0);
        all.put_u64(batch.timestamp.as_ns());
        all.put_u32(batch.size() as u32);
        all.put_slice(&batch.bytes);
        self.0 = all.into();
        true
    }

    pub(super) fn batches(&self) -> impl Iterator<Item = Batch> {
        self.parts().map(|(at, bytes)| Batch::parse(Bytes::copy_from_slice(bytes), at).expect("it was parsed before"))
    }

    /// Returns the total size of the batches in bytes.
    pub(super) fn size(&self) -> u64 {
        self.parts().map(|(_, bytes)| bytes.len() as u64).sum()
    }

    fn parts(&self) -> impl Iterator<Item = (Instant, &[u8])> {
        let mut rest = Reader(&self.0);
        std::iter::from_fn(move || {
            let (timestamp, length) = (rest.long()?, rest.int()?);
            Some((Instant::from_ns(timestamp.cast_unsigned()), rest.take(length as usize)?))
        })
    }
}
