//! Names of scenarios and clusters.

use std::path::Path;

use super::fields::Item;

/// What a name consists of, for messages.
const EXPECTED: &str = "a name of lower-case letters, digits and `-`";
/// The longest name of a scenario, in bytes.
const LONGEST: usize = 100;

/// Whether a word may be a name.
pub(super) fn is_name(word: &str) -> bool {
    word.chars().all(|c| c.is_ascii_lowercase() || c.is_ascii_digit() || c == '-')
}

/// Reads the name of a scenario.
pub(super) fn read(item: &Item<'_>) -> Option<String> {
    item.parsed(EXPECTED, |text| (text.len() <= LONGEST && is_name(text)).then(|| text.to_owned()))
}

/// The name of a scenario that is kept in a file of this name and has none of its own: `conf/My_Cluster 2.yaml` holds `my-cluster-2`.
/// `None` where nothing of the file's name can stand in one.
pub fn of_file(file: &str) -> Option<String> {
    let stem = Path::new(file).file_stem()?.to_str()?.to_ascii_lowercase();
    let words = stem.split(|c: char| !c.is_ascii_alphanumeric()).filter(|word| !word.is_empty());
    let mut name = words.collect::<Vec<_>>().join("-");
    name.truncate(LONGEST);
    (!name.is_empty()).then_some(name)
}

#[test]
fn a_scenario_is_called_as_its_file() {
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
    assert!(of_file(&"x".repeat(500)).is_some_and(|name| name.len() == LONGEST && is_name(&name)));
}
