//! The built-in scenario library.

pub use faultline_library::{STRETCH_CLUSTER_BROKERS, STRETCH_CLUSTER_ZOO_CFG};

use crate::nearest::{after_hint, hint};
use crate::scenario::Scenario;
use crate::yaml::ScenarioError;

/// A scenario of the library.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Entry {
    /// Its name, as in `sim run NAME`.
    pub name: &'static str,
    /// The scenario file.
    pub text: &'static str,
}

const ENTRIES: &[Entry] = &entries::<{ faultline_library::SCENARIOS.len() }>(faultline_library::SCENARIOS);
const DEFECTS: &[Entry] = &entries::<{ faultline_library::DEFECTS.len() }>(faultline_library::DEFECTS);

const fn entries<const N: usize>(files: &[(&'static str, &'static str)]) -> [Entry; N] {
    let mut entries = [Entry { name: "", text: "" }; N];
    let mut index = 0;
    while index < N {
        entries[index] = Entry { name: files[index].0, text: files[index].1 };
        index += 1;
    }
    entries
}

/// Returns the deployment scenarios, the default first.
pub fn list() -> &'static [Entry] {
    ENTRIES
}

/// Returns the scenarios that reproduce known bugs. Each has its bugs enabled.
pub fn defects() -> &'static [Entry] {
    DEFECTS
}

/// Looks up a scenario by name.
///
/// # Errors
/// Fails if there is none. The message suggests the closest match.
pub fn find(name: &str) -> Result<&'static Entry, String> {
    let all = || ENTRIES.iter().chain(DEFECTS);
    all().find(|entry| entry.name == name).ok_or_else(|| {
        let hint = hint(name, all().map(|entry| entry.name));
        format!(
            "there is no scenario `{name}` in the library{}",
            after_hint(&hint, "`sim scenarios list` lists them all")
        )
    })
}

impl Entry {
    /// Parses the scenario. Tests check that this succeeds for every entry.
    ///
    /// # Errors
    /// Same as [`Scenario::parse`].
    pub fn scenario(&self) -> Result<Scenario, Vec<ScenarioError>> {
        Scenario::parse(&format!("{}.yaml", self.name), self.text)
    }
}

#[test]
fn every_scenario_of_the_library_is_valid_and_survives_printing_and_recording() {
    for entry in list().iter().chain(defects()) {
        let scenario = entry.scenario().unwrap_or_else(|errors| {
            panic!("{}", errors.iter().map(ToString::to_string).collect::<Vec<_>>().join("\n"));
        });
        assert_eq!(scenario.name, entry.name);
        // Some bugs of transactions need only a slow or a second producer.
        let is_disturbed = !scenario.faults.is_empty() || scenario.chaos.is_some();
        let is_plain_broker = entry.name == "one-broker";
        assert!(is_disturbed || is_plain_broker || scenario.demonstrates.is_some(), "{} has no faults", entry.name);
        let printed = scenario.to_yaml();
        let again = Scenario::parse("printed.yaml", &printed).unwrap_or_else(|errors| panic!("{errors:?}\n{printed}"));
        assert_eq!(again, scenario, "{printed}");
        let config = bincode::config::standard();
        let bytes = bincode::serde::encode_to_vec(&scenario, config).unwrap();
        let (decoded, read): (Scenario, usize) = bincode::serde::decode_from_slice(&bytes, config).unwrap();
        assert_eq!((decoded, read), (scenario, bytes.len()));
    }
}

#[test]
fn a_defect_scenario_enables_its_bug_and_names_the_violated_invariant() {
    for entry in defects() {
        let scenario = entry.scenario().expect("the library is valid");
        let demonstrated = scenario.demonstrates.as_ref().expect(entry.name);
        let known = scenario
            .defects()
            .iter()
            .flat_map(|defect| defect.facts().laws)
            .any(|invariant| *invariant == demonstrated.law);
        assert!(known, "{}: none of its enabled bugs is known to violate {}", entry.name, demonstrated.law);
        assert_ne!(scenario.repaired(), scenario);
    }
    let shows = |entry: &&Entry| entry.scenario().is_ok_and(|scenario| scenario.demonstrates.is_some());
    let others: Vec<&str> = list().iter().filter(shows).map(|entry| entry.name).collect();
    assert_eq!(others, ["mirror-restart-then-source-lost"], "behaviour that MirrorMaker's design allows is not a bug");
}

#[test]
fn a_misspelt_name_gets_the_nearest_one() {
    let error = find("strech-cluster").unwrap_err();
    assert!(
        error.starts_with("there is no scenario `strech-cluster` in the library; did you mean `stretch-cluster`?"),
        "{error}"
    );
}
