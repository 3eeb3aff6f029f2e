//! Names of scenarios and clusters.

use std::path::Path;

use super::fields::Item;

/// Expected format of a name, for error messages.
const EXPECTED: &str = "a name of lower-case letters, digits and `-`";
/// Maximum length of a scenario name, in bytes.
const MAX_NAME_BYTES: usize = 100;

/// Returns whether a word is a valid name.
pub(super) fn is_name(word: &str) -> bool {
    word.chars().all(|c| c.is_ascii_lowercase() || c.is_ascii_digit() || c == '-')
}

/// Reads the name of a scenario.
pub(super) fn read(item: &Item<'_>) -> Option<String> {
    item.parsed(EXPECTED, |text| (text.len() <= MAX_NAME_BYTES && is_name(text)).then(|| text.to_owned()))
}

/// Derives a scenario name from a file name: `conf/My_Cluster 2.yaml` becomes `my-cluster-2`. Returns `None` if the
/// file name has no usable characters.
pub fn of_file(file: &str) -> Option<String> {
    let stem = Path::new(file).file_stem()?.to_str()?.to_ascii_lowercase();
    let words = stem.split(|c: char| !c.is_ascii_alphanumeric()).filter(|word| !word.is_empty());
    let mut name = words.collect::<Vec<_>>().join("-");
    name.truncate(MAX_NAME_BYTES);
    (!name.is_empty()).then_some(name)
}

#[test]
fn a_scenario_is_named_after_its_file() {
    for (file, name) in [
        ("conf/My_Cluster 2.yaml", Some("my-cluster-2")),
        ("stretch.v2.yaml", Some("stretch-v2")),
        ("Über uns.yaml", Some("ber-uns")),
        ("-", None),
        ("", None),
        ("..", None),
    ] {
        assert_eq!(of_file(file).as_deref(), name, "{file}");
    }
    assert!(of_file(&"x".repeat(500)).is_some_and(|name| name.len() == MAX_NAME_BYTES && is_name(&name)));
}
