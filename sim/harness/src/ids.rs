//! The ids of input records, and their recognition in whatever an application makes of them.

/// The first id. Ids fit a 32-bit integer, and as seconds since 1970 they lie in 2004, so they match no current time.
const FIRST: u64 = 1_090_000_000;
const DIGITS: usize = 10;
const VARINT_BYTES: usize = 5;

/// Returns the id of the input record with this number.
pub(crate) fn id(number: usize) -> u64 {
    FIRST + number as u64
}

/// Returns the distinct numbers below `count` whose ids occur in `fields`, as decimal text or else as binary integers.
pub(crate) fn find(fields: &[&[u8]], count: usize) -> Vec<usize> {
    let number = |id: u64| usize::try_from(id.checked_sub(FIRST)?).ok().filter(|number| *number < count);
    let mut numbers = Vec::from_iter(fields.iter().flat_map(|field| in_text(field)).filter_map(number));
    if numbers.is_empty() {
        numbers.extend(fields.iter().flat_map(|field| in_binary(field)).filter_map(number));
    }
    numbers.sort_unstable();
    numbers.dedup();
    numbers
}

fn in_text(field: &[u8]) -> impl Iterator<Item = u64> {
    let words = field.split(|byte| !byte.is_ascii_digit());
    // In a binary format, the length or the tag of a neighbouring field may look like a digit.
    let is_binary = field.iter().any(|byte| byte.is_ascii_control() && !byte.is_ascii_whitespace());
    let longest = if is_binary { DIGITS + 2 } else { DIGITS };
    let candidates = words.filter(move |word| word.len() <= longest).flat_map(|word| word.windows(DIGITS));
    candidates.filter_map(|digits| str::from_utf8(digits).ok()?.parse().ok())
}

/// Returns the integers that may be ids: those of Protobuf, of Avro, and of Kafka's own serialisers.
fn in_binary(field: &[u8]) -> Vec<u64> {
    let mut found = Vec::new();
    // Four bytes within a longer field would too often match by chance.
    if matches!(field.len(), 4 | 8) {
        found.push(field.iter().fold(0, |value, byte| value << 8 | u64::from(*byte)));
    }
    for bytes in field.windows(VARINT_BYTES) {
        if bytes.iter().position(|byte| *byte < 0x80) == Some(VARINT_BYTES - 1) {
            let value = bytes.iter().rfold(0, |value, byte| value << 7 | u64::from(byte & 0x7f));
            // Zigzag encoding doubles a positive number.
            found.push(if value >= 2 * FIRST && value % 2 == 0 { value / 2 } else { value });
        }
    }
    found
}

#[test]
fn an_id_is_found_in_avro_in_protobuf_and_as_a_plain_integer() {
    let avro_long = b"\0\0\0\0\x01\x8e\xd2\xc0\x8f\x08\x02x";
    let avro_string_and_24 = b"\0\0\0\0\x01\x1410900000070";
    let protobuf = b"\x08\x87\xa9\xe0\x87\x04";
    for field in [&avro_long[..], avro_string_and_24, protobuf, &1_090_000_007_u64.to_be_bytes()] {
        assert_eq!(find(&[field], 10), [7], "{field:?}");
        assert!(find(&[field], 7).is_empty(), "{field:?}");
    }
}

#[test]
fn an_id_is_found_once_in_any_text_but_not_within_a_longer_number() {
    let value = br#"{"order":1090000007,"ref":"ORDER-1090000002","at":1090000003123,"next":1090000010}"#;
    assert_eq!(find(&[b"1090000007", value], 10), [2, 7]);
}
