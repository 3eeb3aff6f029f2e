//! The ids of input records, and their recognition in whatever an application makes of them.

/// The first id. Ids fit a 32-bit integer, and as seconds since 1970 they lie in 2004, so they match no current time.
const FIRST: u64 = 1_090_000_000;
const DIGITS: usize = 10;

/// Returns the id of the input record with this number.
pub(crate) fn id(number: usize) -> u64 {
    FIRST + number as u64
}

/// Returns the distinct numbers below `count` whose ids occur in `fields`.
pub(crate) fn find(fields: &[&[u8]], count: usize) -> Vec<usize> {
    let words = fields.iter().flat_map(|field| field.split(|byte| !byte.is_ascii_digit()));
    let number = |digits: &[u8]| {
        let id: u64 = str::from_utf8(digits).ok()?.parse().ok()?;
        usize::try_from(id.checked_sub(FIRST)?).ok().filter(|number| *number < count)
    };
    let mut numbers: Vec<usize> = words.filter(|word| word.len() == DIGITS).filter_map(number).collect();
    numbers.sort_unstable();
    numbers.dedup();
    numbers
}

#[test]
fn an_id_is_found_once_in_any_text_but_not_within_a_longer_number() {
    let value = br#"{"order":1090000007,"ref":"ORDER-1090000002","at":1090000003123,"next":1090000010}"#;
    assert_eq!(find(&[b"1090000007", value], 10), [2, 7]);
}
