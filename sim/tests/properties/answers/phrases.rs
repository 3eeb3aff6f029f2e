//! Generates the values of `--fault`.

use models::random::Random;
use scenarios::fault::Kind;
use scenarios::operation::table::StepKind;

use super::files::{Addition, Cluster};

/// The faults that users ask about most. They also do the most harm, so they are half of all faults.
const COMMON: &[&str] =
    &["cut ROUTE", "cut SITE", "kill PROCESS", "stop BROKER", "pause PROCESS", "host-crash SERVER", "link-down SERVER"];
const LASTING: &[&str] = &[
    "refuse ROUTE",
    "partition north south",
    "impair ROUTE delay=80ms loss=3%",
    "delay ROUTE 400ms",
    "loss ROUTE 30%",
    "duplicate ROUTE 20%",
    "corrupt ROUTE 10%",
    "reorder ROUTE 25% delay=50ms",
    "rate ROUTE 200kbit",
    "slot ROUTE min=100ms max=900ms",
    "mtu-hole ROUTE 1000B",
    "flow-delay ROUTE flows=40% delay=2s",
    "flow-loss ROUTE flows=40% packets=100%",
    "flap ROUTE down=8s up=4s",
    "route-lost ROUTE",
    "dns BROKER name=kafka1.north.example answer=error",
    "gc SERVER pause=7s period=12s",
    "cpu SERVER delay=20ms",
    "host-crash SITE",
    "slow-disk SERVER 300ms",
    "limit-disk SERVER write=100kB/s",
    "stall-disk SERVER",
    "fail-disk BROKER",
    "fill-disk BROKER",
    "lose-disk BROKER",
    "clock-jump BROKER 192h",
    "clock-drift SERVER 500ppm",
    "clock-strobe SERVER 5s period=2s",
];
const EVENTS: &[&str] = &["restart PROCESS", "damage-indexes BROKER", "reset-connections ROUTE"];
const ZOOKEEPER_EVENTS: &[&str] = &["auth-failed BROKER", "delete-controller", "reconfigure zookeeper=3 for 40s"];
const STEPS: &[&str] = &[
    "set-config topic=topic-0 min.insync.replicas=1",
    "elect-leaders preferred",
    "elect-leaders unclean",
    "reassign topic=topic-0 replicas=3,2,1",
    "cancel-reassignment",
    "verify-reassignment timeout=60s",
    "decommission-broker broker3 timeout=60s",
    "remove-broker broker3",
    "replace-broker broker2 timeout=60s",
    "add-partitions topic=topic-0 count=4",
    "delete-records topic=topic-0",
    "delete-topic topic=topic-0; create-topic topic=topic-0",
    "rolling-restart timeout=60s",
    "rolling-upgrade RELEASE timeout=60s; finalize-upgrade timeout=60s",
    "wait until=no-under-replicated timeout=60s",
];
/// Faults that do harm only together. Each follows the last within seconds.
const ZOOKEEPER_SEQUENCE: &[&str] = &["delay controller zookeepers 2500ms for 40s", "delete-controller"];
const SEQUENCE: &[&str] = &["stop ALL-BUT-FIRST for 90s", "kill broker1 for 50s"];
const SPARE_STEPS: &[&str] = &["add-broker 9 timeout=60s", "start broker9"];
const QUORUM_EVENTS: &[&str] = &["remove-controller controller103", "add-controller controller103"];
const MIGRATIONS: &[&str] = &["migrate timeout=90s", "migrate dual-write timeout=90s; roll-back-migration timeout=90s"];
/// Needs a static quorum, and Kafka 4.1.
const QUORUM_UPGRADE: &str = "upgrade-kraft-version";
/// The kinds that need a second cluster, or Kafka's jars.
const NOT_GENERATED: [&str; 4] = ["fail-over", "fail-back", "redirect", "stall-threads"];

/// A fault, or steps that are valid only together, separated by semicolons.
#[derive(Clone, PartialEq, Eq)]
pub(crate) struct Phrase {
    pub(crate) text: String,
    /// Its start, which also identifies it in a report.
    pub(crate) at_ms: u64,
}

impl Phrase {
    pub(super) fn flags(&self) -> impl Iterator<Item = String> {
        self.text.split("; ").map(|part| format!("--fault={part} at {}ms", self.at_ms))
    }
}

/// Generates one to eight faults and steps, in order of time.
pub(super) fn generate(cluster: &Cluster, random: &mut Random) -> Vec<Phrase> {
    let together = match (cluster.addition, random.below(24)) {
        (Some(Addition::SpareBroker), _) => vec![*random.pick(SPARE_STEPS)],
        (Some(Addition::Migration), _) => vec![*random.pick(MIGRATIONS)],
        (Some(Addition::DynamicQuorum), _) => QUORUM_EVENTS.to_vec(),
        (None, 0 | 1) if !cluster.is_kraft => ZOOKEEPER_SEQUENCE.to_vec(),
        (None, 0 | 1) if cluster.version == "4.1.1" => vec![QUORUM_UPGRADE],
        (None, 2) => SEQUENCE.to_vec(),
        (None, _) => Vec::new(),
    };

    // A migration takes no other step.
    let mut steps = if cluster.addition == Some(Addition::Migration) { Vec::new() } else { STEPS.to_vec() };
    let mut templates = Vec::new();
    for _ in together.len()..*random.pick(&[1, 1, 2, 2, 3, 3, 4, 5, 6, 8]) {
        templates.push(template(cluster, &mut steps, random));
    }
    let place = random.within(0, templates.len() as u64) as usize;
    templates.splice(place..place, together.into_iter().map(str::to_owned));

    let mut phrases = Vec::new();
    let mut at_ms = 2_000;
    for template in templates {
        at_ms += random.log_uniform(20, 30_000);
        let words = Vec::from_iter(template.split(' ').map(|word| fill(word, cluster, random)));
        phrases.push(Phrase { text: words.join(" "), at_ms });
    }
    phrases
}

/// Generates a fault, or takes one of the remaining `steps`.
fn template(cluster: &Cluster, steps: &mut Vec<&str>, random: &mut Random) -> String {
    match random.below(16) {
        0..8 => format!("{} {}", random.pick(COMMON), duration(random)),
        8..12 => format!("{} {}", random.pick(LASTING), duration(random)),
        12 | 13 if !steps.is_empty() => {
            let step = steps.remove(random.below(steps.len() as u64) as usize);
            // Only one step can remove a broker.
            steps.retain(|other| !(step.contains("broker3") && other.contains("broker3")));
            step.to_owned()
        }
        14 if !cluster.is_kraft => (*random.pick(ZOOKEEPER_EVENTS)).to_owned(),
        _ => (*random.pick(EVENTS)).to_owned(),
    }
}

fn duration(random: &mut Random) -> String {
    match random.below(8) {
        0 => "forever".to_owned(),
        1 | 2 => format!("for {}ms", random.log_uniform(5, 10_000)),
        _ => format!("for {}s", random.log_uniform(10, 150)),
    }
}

/// Replaces a placeholder with a random target.
fn fill(word: &str, cluster: &Cluster, random: &mut Random) -> String {
    let id = random.within(1, cluster.brokers);
    let voter = format!("{}{}", if cluster.is_kraft { "controller10" } else { "zk" }, random.within(1, 3));
    match (word, random.below(6)) {
        ("PROCESS", 0) => format!("{}-north-1", random.pick(&["producer", "consumer"])),
        ("PROCESS" | "SERVER", 1) => voter,
        ("PROCESS" | "SERVER", 2) => "controller".to_owned(),
        ("ROUTE", 0) => "north south".to_owned(),
        ("ROUTE", 1) => "south to north".to_owned(),
        ("ROUTE", 2) => format!("broker{id} broker{}", id % cluster.brokers + 1),
        ("ROUTE", 3) | ("SITE", _) => (*random.pick(cluster.sites)).to_owned(),
        ("PROCESS" | "SERVER" | "BROKER" | "ROUTE", _) => format!("broker{id}"),
        ("ALL-BUT-FIRST", _) => Vec::from_iter((2..=cluster.brokers).map(|id| format!("broker{id}"))).join(" "),
        ("RELEASE", _) => format!("version={}", if cluster.is_kraft { "4.2.0" } else { "3.9.2" }),
        _ => word.to_owned(),
    }
}

#[test]
fn every_kind_of_fault_and_step_is_generated_or_has_a_reason() {
    let templates =
        [COMMON, LASTING, EVENTS, ZOOKEEPER_EVENTS, STEPS, SPARE_STEPS, QUORUM_EVENTS, MIGRATIONS, &[QUORUM_UPGRADE]]
            .concat()
            .join("; ");
    for kind in Kind::ALL.iter().map(|kind| kind.word).chain(StepKind::ALL.iter().map(|kind| kind.word)) {
        let is_generated = templates.split("; ").any(|template| template.split(' ').next() == Some(kind));
        assert_ne!(is_generated, NOT_GENERATED.contains(&kind), "{kind}");
    }
}
