//! Migrates the known bugs in replay files of formats 3 and 4, which store a set of them as the bits of a number.

use ciborium::Value;

/// The bug of each bit, lowest first. The list describes existing files and must never change.
const NAMES: &str = include_str!("names.txt");

/// Replaces every set of known bugs within `value` by the list of their names.
///
/// # Errors
/// A set has a bit that no release has used.
pub(crate) fn to_names(value: &mut Value) -> Result<(), String> {
    match value {
        Value::Array(items) => items.iter_mut().try_for_each(to_names),
        Value::Map(fields) => fields.iter_mut().try_for_each(|(key, field)| {
            if key.as_text() == Some("defects")
                && let Ok(bits) = field.deserialized::<u128>()
            {
                *field = names(bits)?;
            }
            to_names(field)
        }),
        _ => Ok(()),
    }
}

fn names(bits: u128) -> Result<Value, String> {
    let name = |bit| NAMES.split_whitespace().nth(bit).ok_or_else(|| format!("no known bug has the number {bit}"));
    let names = (0..128).filter(|bit| bits >> bit & 1 == 1).map(|bit| name(bit).map(Value::from));
    names.collect::<Result<_, _>>().map(Value::Array)
}

#[test]
fn every_stored_bit_keeps_its_bug() {
    use std::collections::BTreeMap;

    use faultline_types::defect::{Defect, Defects};

    let migrate = |bits: u128| {
        let mut value = Value::serialized(&[BTreeMap::from([("defects", bits)])]).unwrap();
        to_names(&mut value)?;
        let [fields]: [BTreeMap<String, Defects>; 1] = value.deserialized().unwrap();
        Ok::<Vec<_>, String>(fields["defects"].iter().collect())
    };
    assert_eq!(migrate(1 << 113 | 1), Ok(vec![Defect::HwTruncation, Defect::StaleOffsetsAfterAbort]));
    assert_eq!(migrate((1 << 114) - 1).unwrap().len(), 114);
    assert_eq!(migrate(1 << 114), Err("no known bug has the number 114".to_owned()));
}
