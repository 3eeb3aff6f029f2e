//! The lines on a cluster that is migrating to KRaft: its phase, and what no broker shows in that phase.

use faultline_scenario::census::{Census, Migrating, MigrationPhase};
use faultline_scenario::yaml::phrase;
use faultline_types::observation::FaultClass;
use serde_json::{Value, json};

use super::{CANNOT_JUDGE, Report, named};

/// The command that shows the voters without a broker in KRaft mode (KIP-919).
const DESCRIBE_QUORUM: &str = "kafka-metadata-quorum --bootstrap-controller HOST:PORT describe --replication";

impl Report {
    pub(super) fn migrating(&self) -> Option<&Migrating> {
        self.check.subject.census.reading.migrating.as_ref()
    }

    /// Names the phase, and the mode in which the stop was simulated.
    pub(super) fn phase(&self) -> Option<String> {
        let migrating = self.migrating()?;
        let brokers = named("broker", &migrating.zookeeper_brokers)?;
        let (state, mode) = match migrating.phase {
            MigrationPhase::Joining => {
                ("A broker is the controller, and some brokers have the migration flag".to_owned(), "ZooKeeper")
            }
            MigrationPhase::Joined => {
                ("A broker is the controller, and all brokers have the migration flag".to_owned(), "ZooKeeper")
            }
            MigrationPhase::DualWrite => {
                ("A KRaft controller leads, and all brokers are in ZooKeeper mode".to_owned(), "KRaft")
            }
            MigrationPhase::Mixed => (format!("A KRaft controller leads, with {brokers} in ZooKeeper mode"), "KRaft"),
        };
        Some(format!("{state}. Any times are those of {mode} mode."))
    }

    /// Returns the reason why no leader can be replaced, if that is the loss of ZooKeeper under a KRaft controller.
    pub(super) fn lost_zookeeper(&self) -> Option<String> {
        let migrating = self.migrating().filter(|it| it.has_lost_zookeeper && it.phase.has_kraft_controller())?;
        let brokers = named("broker", &migrating.zookeeper_brokers)?;
        Some(format!("{brokers} cannot reach ZooKeeper, which a broker in ZooKeeper mode needs to lead and to restart"))
    }

    /// Returns the facts on which a SAFE rests, and which no request to a broker shows in this phase.
    pub(super) fn migration_caveats(&self) -> Vec<String> {
        let Some(migrating) = self.migrating() else { return Vec::new() };
        if !self.is_safe() {
            return Vec::new();
        }

        let mut caveats = Vec::new();
        if migrating.phase == MigrationPhase::Joined {
            caveats.push(
                "No KRaft controller takes over during the stop. One that runs may copy the metadata at any time, and \
                 can then keep a stopped broker in the ISR."
                    .to_owned(),
            );
        }
        if migrating.phase == MigrationPhase::DualWrite {
            // Any controller answers a read from its own state (`QuorumController.appendReadEvent`).
            caveats.push(format!(
                "The KRaft controllers have a majority. Every broker reaches one of them, but none shows the voters. \
                 From Kafka 3.7 on, `{DESCRIBE_QUORUM}` does."
            ));
        }
        if self.check.spares_controllers {
            caveats.push("The rolling restart covers only the brokers.".to_owned());
        }
        if let Some(brokers) = named("broker", &migrating.zookeeper_brokers)
            && migrating.phase.has_kraft_controller()
        {
            // `KRaftMigrationDriver` writes each change to ZooKeeper before it sends it to these brokers.
            caveats.push(format!(
                "The active controller can write to ZooKeeper and connect to {brokers}, since it sends new leaders to \
                 brokers in ZooKeeper mode only after that write."
            ));
        }
        caveats
    }
}

/// The answer for the stop of a server that a migrating cluster has, but that its brokers do not show.
#[derive(Debug)]
pub struct HiddenTarget {
    migrating: Migrating,
    doubt: String,
}

impl HiddenTarget {
    /// Finds such a stop among the phrases of `--fault`. The scenario lacks the server, so they cannot be parsed.
    pub fn among(phrases: &[String], census: &Census) -> Option<Self> {
        let migrating = census.reading.migrating.as_ref()?;
        let is_stop = |phrase: &&String| {
            let class = FaultClass::of(&phrase::kind_of(phrase));
            matches!(class, FaultClass::Stop | FaultClass::Restart | FaultClass::Kill | FaultClass::HostCrash)
        };
        let mut words = phrases.iter().filter(is_stop).flat_map(|phrase| phrase.split([' ', ',']));
        let doubt = words.find_map(|word| Self::doubt(word, migrating.phase))?;
        Some(Self { migrating: migrating.clone(), doubt })
    }

    fn doubt(target: &str, phase: MigrationPhase) -> Option<String> {
        let kind = target.trim_end_matches(|last: char| last.is_ascii_digit());
        let is_zookeeper = ["zk", "zk-leader", "zookeeper", "zookeepers"].contains(&kind);
        let is_voter = kind == "controllers" || kind == "controller" && kind != target;
        if phase.has_kraft_controller() && is_zookeeper {
            Some(
                "the migration still needs ZooKeeper, and no broker shows its servers. Check that the others have a \
                 majority, with `srvr` on each."
                    .to_owned(),
            )
        } else if !phase.has_kraft_controller() && is_voter
            || phase == MigrationPhase::DualWrite && target == "controller"
        {
            Some(format!(
                "no broker shows the KRaft controllers in this phase of the migration. From Kafka 3.7 on, \
                 `{DESCRIBE_QUORUM}` does."
            ))
        } else {
            None
        }
    }

    fn headline(&self) -> String {
        format!("The answer is open: {}", self.doubt)
    }

    /// Returns the verdict as a line of text.
    pub fn text(&self) -> String {
        format!("{CANNOT_JUDGE}  {}", self.headline())
    }

    /// Returns the verdict with the fields of [`Report::json`]. No partition was checked.
    pub fn json(&self) -> Value {
        json!({
            "type": "maintenance", "verdict": CANNOT_JUDGE, "headline": self.headline(), "partitions": 0, "stops": [],
            "simulation": null, "unread": [self.doubt], "caveats": [], "groups_error": null,
            "migration": self.migrating,
        })
    }
}
