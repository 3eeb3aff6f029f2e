//! Splits a stream into the messages of Kafka or ZooKeeper, each of which follows its length.

use bytes::{Buf as _, Bytes, BytesMut};

/// The bytes of one direction of a connection that do not yet form a message.
#[derive(Clone, Debug, Default)]
pub(super) struct Frames(BytesMut);

impl Frames {
    pub(super) fn push(&mut self, bytes: &[u8]) {
        self.0.extend_from_slice(bytes);
    }

    /// Removes the next message, if all of it has arrived. The text of a four-letter word never forms one.
    pub(super) fn pop(&mut self) -> Option<Bytes> {
        let (length, rest) = self.0.split_first_chunk()?;
        let length = u32::from_be_bytes(*length) as usize;
        if rest.len() < length {
            return None;
        }
        self.0.advance(size_of::<u32>());
        Some(self.0.split_to(length).freeze())
    }
}

#[test]
fn messages_do_not_depend_on_how_the_stream_is_split() {
    let stream = [0, 0, 0, 2, 7, 8, 0, 0, 0, 0, 0, 0, 0, 1, 9];
    for size in 1..=stream.len() {
        let mut frames = Frames::default();
        let mut messages = Vec::new();
        for piece in stream.chunks(size) {
            frames.push(piece);
            messages.extend(std::iter::from_fn(|| frames.pop()));
        }
        assert_eq!(messages, [&[7, 8][..], &[], &[9]]);
    }
}
