//! The key `strict_isr`, which makes a forgotten ISR expansion a violation even if it puts no record at risk.
//!
//! A search for Kafka's bugs wants that earliest sign. On a user's cluster it would fail many harmless recoveries.

use faultline_types::defect::Defect;

use crate::cluster::{FIXED, Kafka};
use crate::extras;
use crate::hosted::hosts_replication;

pub(crate) const KEY: &str = "strict_isr";

/// Returns whether the cluster's release forgets expansions, and only their consequences are violations.
pub fn is_relaxed(kafka: &Kafka) -> bool {
    let has_flag = kafka.version != FIXED && kafka.defects.has(Defect::ForgottenIsrExpansion);
    // No flag fixes Kafka's own code.
    let has_bug = has_flag || hosts_replication(kafka);
    has_bug && kafka.quorum.is_some() && !extras::strict_isr(kafka)
}

/// Sets the key, if it makes a difference. With hosted replication the bug cannot be turned off, so its harmless
/// occurrences would hide every other failure.
pub(crate) fn set(kafka: &mut Kafka) {
    if is_relaxed(kafka) && !hosts_replication(kafka) {
        extras::set_strict_isr(kafka, true);
    }
}

#[test]
fn only_generated_clusters_are_strict_and_their_files_say_so() {
    use crate::swarm::{Configuration, Profile, Swarm};

    let base = crate::Scenario::parse("test", "base: three-zones\ncluster: {kafka: {version: 4.4.0}}").unwrap();
    for configuration in [Configuration::KeptSchedule, Configuration::Varied] {
        let written = Swarm { base: base.clone(), profile: Profile::Everything, configuration }.world(1).to_yaml();
        let read = crate::Scenario::parse("test", &written).unwrap();
        assert_eq!(is_relaxed(&read.cluster.kafka), !configuration.is_generated());
    }
}
