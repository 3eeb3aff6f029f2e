//! The verifiers, which run as further threads of the producers and so share their faults. Their programs are in the
//! Java package `faultline.deployer.verifiers`.
//!
//! A verifier sees only its own calls. Most guarantees also need the servers to keep their data, which is decided here.

use std::collections::{BTreeMap, BTreeSet};

use anyhow::{Context as _, Result, bail};
use faultline_jvm::{Event, Program, data_path};
use faultline_run::whole::Order;
use faultline_scenario::deployment::{Process, ProcessKind};
use faultline_scenario::extras::whole_kafka;
use faultline_types::guest::{self, Detail, Phase};
use faultline_types::id::{ClusterId, ProcessId};
use faultline_types::kafka::admin::{AdminRequest, ElectionType};
use faultline_types::kafka::dynamic_config::UNCLEAN_ELECTION;
use faultline_types::kafka::hosted::{GUARANTEE, Verifier};
use faultline_types::observation::Observation;
use serde::Deserialize;
use serde_json::json;

use super::deployer::Context;
use super::incidents::without_runtime_frames;
use super::layout::{Layout, is_at_least};

/// A line from a verifier.
#[derive(Debug, Deserialize)]
#[serde(rename_all = "snake_case")]
#[expect(clippy::enum_variant_names, reason = "the prefix tells these lines from the producer's")]
enum Line {
    /// Kafka has broken a guarantee. If it `needs_durability`, the loss of acknowledged data would explain that.
    VerifierViolation { verifier: String, what: String, trace: String, needs_durability: bool },
    /// The verifiers of a process have begun.
    VerifierStarted {},
    /// They have made their final checks.
    VerifierDone {},
    /// Our own program has failed.
    VerifierBroken { why: String },
}

/// Returns whether a line of a producer's process comes from a verifier.
pub(super) fn is_report(line: &str) -> bool {
    line.starts_with(r#"{"verifier_"#)
}

#[derive(Clone, Debug, Default)]
pub(super) struct Verifiers {
    hosts: BTreeMap<ProcessId, Host>,
    /// The clusters that may have lost acknowledged data, or may elect a leader without it.
    lossy: BTreeSet<ClusterId>,
}

/// A producer's process with verifiers.
#[derive(Clone, Debug, Default)]
struct Host {
    verifiers: Vec<Verifier>,
    /// The number of its earlier starts. Verifiers forget everything in a crash, so each start has its own topics.
    restarts: u32,
    is_checking: bool,
}

impl Verifiers {
    pub(super) fn new(layout: &Layout) -> Self {
        let mut all = Self::default();
        for cluster in layout.scenario.cluster_ids() {
            let kafka = &layout.scenario_of(cluster).cluster.kafka;
            let producers =
                layout.deployment_of(cluster).own().filter(|it| matches!(it.kind, ProcessKind::Producer { .. }));
            let producers = Vec::from_iter(producers.map(|process| process.id));
            let verifiers = whole_kafka(kafka).into_iter().flat_map(|whole| &whole.verifiers);
            for (verifier, process) in verifiers.zip(producers.iter().cycle()) {
                all.hosts.entry(*process).or_default().verifiers.push(*verifier);
            }
            if kafka.allows_unclean_election() {
                all.lossy.insert(cluster);
            }
        }
        all
    }

    /// Adds the task of a process's verifiers to its program, if it has any.
    pub(super) fn add_to(&self, program: &mut Program, process: &Process, layout: &Layout) {
        let Some(host) = self.hosts.get(&process.id) else { return };
        let scenario = layout.scenario_of(process.cluster);
        let releases = [&layout.release, layout.client_release(process.cluster)];
        let is_from = |major, minor| scenario.is_kraft() && releases.iter().all(|it| is_at_least(it, major, minor));
        let task = json!({
            "verifiers": host.verifiers,
            "incarnation": host.restarts,
            "bootstrap": layout.bootstrap(process.cluster),
            "replication_factor": scenario.workload.replication_factor,
            "has_consumer_protocol": is_from(4, 0),
            "has_streams_protocol": is_from(4, 2),
            "directory": data_path(layout.host(process.id), "state"),
        });
        program.properties.push(("faultline.verifiers".to_owned(), task.to_string()));
    }

    /// Notes the events that end a process's verifiers, or after which a cluster may lack acknowledged data.
    pub(super) fn observe(&mut self, process: &Process, is_server: bool, event: &Event) {
        let may_lose = match event {
            Event::Erased | Event::LostData => is_server,
            Event::Incident(incident) => is_server && incident.had_disk_error,
            Event::Order(Order::Ensemble(_)) => true,
            Event::Order(Order::Configure(kafka)) => kafka.allows_unclean_election(),
            Event::Order(Order::Call(AdminRequest::ElectLeaders { election, .. })) => {
                *election == ElectionType::Unclean
            }
            Event::Order(Order::Call(AdminRequest::AlterConfigs { changes, .. })) => {
                changes.contains_key(UNCLEAN_ELECTION)
            }
            _ => false,
        };
        if may_lose {
            self.lossy.insert(process.cluster);
        }

        if let (Event::Ended { .. }, Some(host)) = (event, self.hosts.get_mut(&process.id)) {
            (host.restarts, host.is_checking) = (host.restarts + 1, false);
        }
    }

    /// Tells the verifiers of a process, if it has any, the phase of the run.
    pub(super) fn announce_phase(&self, process: ProcessId, context: &mut Context<'_>) {
        let word = match context.phase {
            Phase::WarmUp => return,
            Phase::Faults => "FAULTS",
            Phase::Recovery => "RECOVERY",
            Phase::Final => "FINAL",
        };
        if self.hosts.contains_key(&process) {
            context.send(process, format!("verifiers {word}"));
        }
    }

    /// Returns whether the verifiers of a process have checks left to make.
    pub(super) fn is_checking(&self, process: ProcessId) -> bool {
        self.hosts.get(&process).is_some_and(|host| host.is_checking)
    }

    pub(super) fn on_line(&mut self, process: &Process, line: &str, context: &mut Context<'_>) -> Result<()> {
        let host = self.hosts.get_mut(&process.id).context("the process has no verifiers")?;
        match serde_json::from_str(line).with_context(|| format!("unexpected report: {line}"))? {
            Line::VerifierStarted {} => host.is_checking = true,
            Line::VerifierDone {} => host.is_checking = false,
            Line::VerifierBroken { why } => bail!("a verifier cannot run: {why}"),
            Line::VerifierViolation { needs_durability: true, .. } if self.lossy.contains(&process.cluster) => {}
            Line::VerifierViolation { verifier, what, trace, .. } => {
                let text = without_runtime_frames(&format!("saw in the verifier `{verifier}` that {what}\n{trace}"));
                let report = guest::Report::Violation { name: GUARANTEE.into(), detail: Detail(text.into()) };
                context.out.observe(process.id, Observation::Guest { report: Box::new(report) });
            }
        }
        Ok(())
    }
}

#[test]
fn a_cluster_is_lossy_only_after_an_event_that_can_cost_acknowledged_data() {
    use faultline_scenario::Scenario;

    let process = Scenario::library("three-zones").unwrap().deployment().processes[0].clone();
    let election =
        |election| Event::Order(Order::Call(AdminRequest::ElectLeaders { election, partitions: Vec::new() }));
    for (event, is_server, is_lossy) in [
        (Event::Ended { status: None }, true, false),
        (Event::LostData, true, true),
        (Event::LostData, false, false),
        (Event::Erased, true, true),
        (election(ElectionType::Preferred), false, false),
        (election(ElectionType::Unclean), false, true),
    ] {
        let mut verifiers = Verifiers::default();
        verifiers.observe(&process, is_server, &event);
        assert_eq!(verifiers.lossy.contains(&process.cluster), is_lossy, "{event:?}");
    }
}
