//! The built-in scenario library.

use crate::nearest::hint;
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

macro_rules! library {
    (in $folder:literal: $($name:literal),* $(,)?) => {
        &[$(Entry { name: $name, text: include_str!(concat!("../library/", $folder, $name, ".yaml")) }),*]
    };
}

/// The default comes first.
const ENTRIES: &[Entry] = library![in "":
    "stretch-cluster",
    "three-zones",
    "two-sites-witness",
    "wan-cut-zero-controllers",
    "wan-cut-two-controllers",
    "wan-cut-one-controller",
    "controller-host-crash",
    "one-way-wan-cut",
    "three-zookeepers-2-1",
    "acks-1-loss",
    "unclean-election-loss",
    "last-replica-standing",
    "consumer-group-wan-cut",
    "zookeeper-2-2-cut",
    "full-load",
    "rolling-restart",
    "skewed-disk-full",
    "kill-everything",
    "power-loss-everywhere",
    "pod-without-volume",
    "pods-without-volumes",
    "two-clusters",
    "mirror-wan-cut",
    "mirror-beside-source",
    "mirror-narrow-wan",
    "mirror-restart-then-source-lost",
    "dr-active-passive",
    "dr-dual-write",
    "dr-stretch",
    "kraft-stretch-cluster",
    "metadata-log-cleaned",
    "controllers-without-volumes",
    "dynamic-quorum-without-volumes",
    "upgraded-quorum-without-volumes",
    "two-of-five-controllers-lost",
    "two-of-three-controllers-lost",
];

/// At least one scenario per known bug. Each declares what it `demonstrates`.
const DEFECTS: &[Entry] = library![in "defects/":
    "unnoticed-restart",
    "power-loss-stuck",
    "unordered-coordinator-load",
    "hw-truncation",
    "epoch-query-too-coarse",
    "epoch-not-stored-on-election",
    "isr-join-at-lagging-hw",
    "skip-truncation-same-leader",
    "fetch-without-epoch",
    "reset-to-start-on-out-of-range",
    "cached-zk-version",
    "isr-write-reply-lost",
    "own-write-taken-for-conflict",
    "initial-state-reply-lost",
    "late-update-metadata",
    "controller-vacancy-missed",
    "misrouted-connection",
    "validation-by-end-alone",
    "no-min-isr",
    "unclean-election-default",
    "diverging-fetch-counts-as-progress",
    "hw-before-truncation",
    "truncate-after-role-change",
    "list-offsets-not-monotonic",
    "stale-hw-after-full-truncation",
    "reorder-with-one-in-flight",
    "consumer-blind-to-truncation",
    "new-leader-ack-before-sync",
    "last-zxid-from-diff-header",
    "retained-database",
    "epoch-file-mismatch-refuses-start",
    "stranded-by-accepted-epoch",
    "sync-thread-survives-shutdown",
    "ack-overtakes-new-leader",
    "commit-before-up-to-date",
    "unfenced-controller-writes",
    "soft-failure-late-isr-write",
    "zombie-adopts-new-epoch",
    "resigned-controller-still-listens",
    "resign-then-see-own-node",
    "resign-on-auth-event",
    "session-callback-blocks-session",
    "hung-event-thread",
    "wait-for-own-ephemeral",
    "registration-gives-up",
    "lost-registration",
    "registration-null-pointer",
    "no-broker-generation",
    "poisoned-request-batch",
    "linear-offset-translation",
    "sync-interval-mismatch",
    "commit-before-flush",
    "untranslated-checkpoint",
    "translate-from-stale-sync",
    "zero-offset-not-checkpointed",
    "restart-forgets-translation",
    "offset-sync-dropped",
    "lost-tasks-forgotten",
    "first-batch-overtaken",
    "expired-under-way",
    "concurrent-expirations",
    "leader-resumes-same-epoch",
    "vouched-before-flush",
    "commit-previous-epoch",
    "unfence-needs-log-end",
    "leader-found-in-vain",
    "leader-without-address",
    "removed-candidate",
    "stale-fetch-answer",
];

/// The stretch cluster as operator files: path and text of each `server.properties`.
pub const STRETCH_CLUSTER_BROKERS: &[(&str, &str)] = &[
    ("stretch-cluster/broker-1.properties", include_str!("../library/stretch-cluster/broker-1.properties")),
    ("stretch-cluster/broker-2.properties", include_str!("../library/stretch-cluster/broker-2.properties")),
    ("stretch-cluster/broker-3.properties", include_str!("../library/stretch-cluster/broker-3.properties")),
    ("stretch-cluster/broker-4.properties", include_str!("../library/stretch-cluster/broker-4.properties")),
];

/// The `zoo.cfg` that belongs to [`STRETCH_CLUSTER_BROKERS`].
pub const STRETCH_CLUSTER_ZOO_CFG: (&str, &str) =
    ("stretch-cluster/zoo.cfg", include_str!("../library/stretch-cluster/zoo.cfg"));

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
        format!("there is no scenario `{name}` in the library{hint}; `sim scenarios list` lists them all")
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
        assert!(!scenario.faults.is_empty() || scenario.chaos.is_some(), "{} has no faults", entry.name);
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
        let known =
            scenario.defects().iter().flat_map(|defect| defect.facts().laws).any(|law| *law == demonstrated.law);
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
