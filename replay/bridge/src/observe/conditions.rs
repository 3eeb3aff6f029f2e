//! The conditions of a real run and of the recorded run that it repeated, read from a history's [`notes`](super::notes).
//!
//! The header's scenario is neither. It has the measured values and the moved clients, but also the recorded settings
//! and the faults that had no effect.

use faultline_scenario::Scenario;
use faultline_scenario::units::parse_span;
use faultline_types::time::Span;

use super::notes::Note;

/// The two runs, as far as the notes describe them.
#[derive(Debug)]
pub struct Conditions {
    /// The run of the replay file. It keeps the substitutes of faults, and the targets that the real run chose.
    pub recorded: Scenario,
    /// The run on the real hosts.
    pub actual: Scenario,
    /// The notes on mismatches and ineffective faults that `actual` does not reflect, such as another release.
    pub not_simulated: Vec<String>,
}

impl Conditions {
    /// Reads the notes of a history's scenario.
    pub fn of(scenario: &Scenario) -> Self {
        let (mut recorded, mut actual, mut not_simulated) = (scenario.clone(), scenario.clone(), Vec::new());
        for line in scenario.description.lines() {
            if let Some(text) = Note::Substitute.text(line) {
                move_clients_back(text, &mut recorded);
            } else if let Some(text) = Note::Measured.text(line) {
                restore_assumption(text, &mut recorded);
            } else if Note::Mismatch.text(line).is_some_and(|text| apply_mismatch(text, &mut actual).is_none())
                || Note::NoEffect.text(line).is_some_and(|text| remove_fault(text, &mut actual).is_none())
            {
                not_simulated.push(line.to_owned());
            }
        }
        Self { recorded, actual, not_simulated }
    }
}

/// Undoes `the clients of app run on kafka1`. Returns `None` for any other text.
fn move_clients_back(text: &str, scenario: &mut Scenario) -> Option<()> {
    let (from, to) = text.strip_prefix("the clients of ")?.split_once(" run on ")?;
    let (from, to) = (scenario.topology.host(from)?, scenario.topology.host(to)?);
    *scenario = scenario.in_each_cluster(|one| {
        let workload = &mut one.workload;
        let producers = workload.producers.iter_mut().map(|entry| &mut entry.host);
        let consumers = workload.consumers.iter_mut().map(|entry| &mut entry.host);
        for host in producers.chain(consumers).chain([&mut workload.admin]).filter(|host| **host == to) {
            *host = from;
        }
    });
    Some(())
}

/// Undoes a measurement, such as `a broker starts in 6 s (scenario: 10 s to 20 s)`.
fn restore_assumption(text: &str, scenario: &mut Scenario) -> Option<()> {
    let (measured, assumed) = text.strip_suffix(')')?.rsplit_once(" (scenario: ")?;
    if measured.starts_with("a broker starts") {
        scenario.broker_start_up = Some(range(assumed)?);
    } else if measured.starts_with("a round trip") {
        // The note has one range for all links. Failures that depend on a delay need a long one.
        let (_, longest) = range(assumed)?;
        for link in &mut scenario.topology.links {
            link.netem.delay = longest / 2;
        }
    } else if measured.starts_with("ZooKeeper's tickTime") {
        scenario.cluster.zookeeper.config.set("tickTime", assumed).ok()?;
    }
    Some(())
}

fn range(text: &str) -> Option<(Span, Span)> {
    let (low, high) = text.split_once(" to ").unwrap_or((text, text));
    let (low, high) = (parse_span(&low.replace(' ', ""))?, parse_span(&high.replace(' ', ""))?);
    Some((low.min(high), low.max(high)))
}

/// Applies `broker1, broker2: NAME is VALUE, but the scenario has OTHER`. Returns `None` unless that is a property of
/// the first cluster.
fn apply_mismatch(text: &str, scenario: &mut Scenario) -> Option<()> {
    let (servers, rest) = text.split_once(": ")?;
    let (name, value) = rest.split_once(", but the scenario has ")?.0.split_once(" is ")?;
    let deployment = scenario.deployment();
    let kafka = &mut scenario.cluster.kafka;
    for server in servers.split(", ") {
        let process = deployment.own().find(|process| process.name == server)?.id;
        if kafka.quorum.as_mut().is_some_and(|quorum| quorum.set(name, value).is_ok()) {
            continue;
        }
        let broker = kafka.brokers.iter_mut().find(|broker| deployment.broker(broker.id) == Some(process))?;
        broker.config.set(name, value).ok()?;
    }
    Some(())
}

/// Removes the fault that a note quotes. Returns `None` unless exactly one has that text.
fn remove_fault(text: &str, scenario: &mut Scenario) -> Option<()> {
    let quoted = text.split('`').nth(1)?;
    let matching = scenario
        .faults
        .iter()
        .enumerate()
        .filter(|(_, planned)| planned.fault.text(&scenario.seen_from(planned.cluster)) == quoted);
    let [(index, _)] = Vec::from_iter(matching)[..] else { return None };
    scenario.faults.remove(index);
    Some(())
}
