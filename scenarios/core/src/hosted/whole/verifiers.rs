//! The verifiers that a cluster can run.

use faultline_types::kafka::hosted::Verifier;

use super::release::is_before;
use super::{VERIFIERS_KEY, client_release};
use crate::Scenario;
use crate::cluster::Kafka;
use crate::extras::whole_kafka;

/// Returns the verifiers that a cluster's releases support.
pub fn supported(kafka: &Kafka) -> Vec<Verifier> {
    let all = Verifier::NAMES.into_iter().map(|(_, verifier)| verifier);
    all.filter(|verifier| lacking(*verifier, kafka).is_none()).collect()
}

/// Returns whether any cluster has a verifier.
pub fn has(scenario: &Scenario, verifier: Verifier) -> bool {
    let mut clusters = scenario.cluster_ids().filter_map(|id| whole_kafka(&scenario.cluster_with_id(id).kafka));
    clusters.any(|whole| whole.verifiers.contains(&verifier))
}

/// Returns the first release line that can run a verifier, if the cluster's servers or clients are older.
fn lacking(verifier: Verifier, kafka: &Kafka) -> Option<(u32, u32)> {
    let first = match verifier {
        Verifier::Producer | Verifier::Consumer | Verifier::Group | Verifier::Transactions | Verifier::Admin => {
            return None;
        }
        // `exactly_once_v2`.
        Verifier::Streams => (3, 0),
        // Share groups are on by default from then on.
        Verifier::ShareGroup => (4, 2),
    };
    let servers = &whole_kafka(kafka)?.release;
    (is_before(servers, first) || is_before(client_release(kafka), first)).then_some(first)
}

/// Lists the problems of the current cluster's verifiers. Each reason ends with what would be valid.
pub(super) fn problems(scenario: &Scenario) -> Vec<String> {
    let kafka = &scenario.cluster.kafka;
    let verifiers = whole_kafka(kafka).map_or(&[][..], |whole| &whole.verifiers);
    let mut found = Vec::new();
    if !verifiers.is_empty() && scenario.workload.producer_count() == 0 {
        found.push(format!("`{VERIFIERS_KEY}`: they run in the processes of the producers; add a producer"));
    }
    for verifier in verifiers {
        if let Some((major, minor)) = lacking(*verifier, kafka) {
            let name = verifier.word();
            found
                .push(format!("the verifier `{name}`: it needs servers and clients of Kafka {major}.{minor} or later"));
        }
    }
    found
}
