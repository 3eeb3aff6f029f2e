//! Sizes of writes on the virtual wire.
//!
//! A byte usually counts as one. The exception is the header blocks of an HTTP/2 server: they contain the real date,
//! which HPACK compresses to a length that differs from run to run. Such a block gets a fixed size instead.

/// Length of a frame header (RFC 9113, section 4.1).
const FRAME_HEADER: usize = 9;
const HEADERS: u8 = 0x1;
const SETTINGS: u8 = 0x4;
/// The size that a header block counts as, in bytes.
const BLOCK_SIZE: u32 = 32;

/// Follows the bytes that one end of a connection writes.
#[derive(Debug, Default)]
pub(super) enum Meter {
    #[default]
    Unknown,
    Plain,
    /// Within the header of an HTTP/2 frame, of which these bytes have passed.
    Header(Vec<u8>),
    /// Within a frame's payload.
    Payload {
        left: usize,
        is_block: bool,
    },
}

impl Meter {
    /// Consumes bytes until their size reaches `budget`. Returns their number, and their size, which may exceed the
    /// budget by [`BLOCK_SIZE`].
    pub(super) fn take(&mut self, bytes: &[u8], budget: u32) -> (usize, u32) {
        let mut taken = 0;
        let mut size = 0;
        while taken < bytes.len() && (size < budget || matches!(self, Self::Payload { is_block: true, .. })) {
            let rest = &bytes[taken..];
            let fitting = rest.len().min(budget.saturating_sub(size) as usize);
            let (count, weight) = match self {
                Self::Unknown => {
                    // A server's first frame is SETTINGS, without flags, on stream 0.
                    let is_http2 = matches!(rest, [0, 0, _, SETTINGS, 0, 0, 0, 0, 0, ..]);
                    *self = if is_http2 { Self::Header(Vec::new()) } else { Self::Plain };
                    (0, 0)
                }
                Self::Plain => (fitting, fitting as u32),
                Self::Header(seen) => {
                    let count = fitting.min(FRAME_HEADER - seen.len());
                    seen.extend_from_slice(&rest[..count]);
                    let mut weight = count as u32;
                    if let [high, middle, low, kind, _, _, _, _, _] = seen[..] {
                        let left = u32::from_be_bytes([0, high, middle, low]) as usize;
                        weight += if kind == HEADERS { BLOCK_SIZE } else { 0 };
                        *self = Self::Payload { left, is_block: kind == HEADERS };
                    }
                    (count, weight)
                }
                Self::Payload { left, is_block } => {
                    let count = (*left).min(if *is_block { rest.len() } else { fitting });
                    let weight = if *is_block { 0 } else { count as u32 };
                    *left -= count;
                    if *left == 0 {
                        *self = Self::Header(Vec::new());
                    }
                    (count, weight)
                }
            };
            (taken, size) = (taken + count, size + weight);
        }
        (taken, size)
    }
}

#[test]
fn segments_of_an_http2_response_do_not_depend_on_the_length_of_its_header_block() {
    let frame = |kind: u8, length: usize| {
        [&[0, (length >> 8) as u8, length as u8, kind, 0, 0, 0, 0, 0], &*vec![7; length]].concat()
    };
    let sizes = |first: Vec<u8>, block: usize| {
        let bytes = [first, frame(HEADERS, block), frame(0, 300)].concat();
        let mut meter = Meter::default();
        let mut rest = &bytes[..];
        let next = || {
            let (count, size) = meter.take(rest, 100);
            rest = &rest[count..];
            (count > 0).then_some(size)
        };
        std::iter::from_fn(next).collect::<Vec<u32>>()
    };
    for block in [0, 1, 24, 25, 200] {
        assert_eq!(sizes(frame(SETTINGS, 6), block), [100, 100, 100, 65], "{block}");
    }
    assert_eq!(sizes(b"HTTP/1.1 200 OK".to_vec(), 25), [100, 100, 100, 58], "other protocols count every byte");
}
