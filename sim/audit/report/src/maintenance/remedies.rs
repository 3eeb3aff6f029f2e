//! The lines that say what to wait for before a maintenance is safe.

use faultline_analysis::timeline::{about, many, size};
use faultline_audit_core::maintenance::{Awaited, CatchUp, Copies, Effect};
use faultline_scenario::census::Impairment;
use faultline_scenario::not_simulated::first_few;
use faultline_scenario::units::show_span;
use faultline_types::id::BrokerId;

use super::{Report, counted, named};

impl Report {
    pub(super) fn remedies(&self, effect: &Effect) -> Vec<String> {
        let mut lines = Vec::new();
        let quorum = &effect.quorum;
        if self.lost_zookeeper().is_some() {
            lines.push("Start each ZooKeeper server that is down, and check the network to the brokers.".to_owned());
        } else if quorum.is_lost {
            lines.push(format!(
                "Waiting helps only if an election is under way. Otherwise start each {} that is down, and check the \
                 network between them and the brokers.",
                self.voter()
            ));
        } else if quorum.margin().is_none() {
            let stopped = Vec::from_iter(quorum.stopped.iter().map(|id| format!("{} {id}", self.voter())));
            if quorum.stopping * 2 < quorum.voters {
                lines.push(format!("Start {}, and wait until it has caught up with the quorum.", stopped.join(" or ")));
            } else {
                lines.push(format!(
                    "Waiting does not help the quorum: this stops {} of {}.",
                    quorum.stopping,
                    many(quorum.voters as u64, "voter")
                ));
            }
        }

        if let Some(brokers) = named("broker", &effect.stranded) {
            let cluster = &self.check.subject;
            let key = if !cluster.scenario.is_kraft() {
                "zookeeper.connect"
            } else if cluster.census.voter_lists.is_empty() {
                "controller.quorum.bootstrap.servers"
            } else {
                "controller.quorum.voters"
            };
            lines.push(format!("Waiting does not help {brokers}: {key} must list every {}.", self.voter()));
        }

        let has_lag = effect.awaited.values().any(|awaited| awaited.lag > 0);
        let copies = has_lag.then(|| Copies::of(&self.check.subject));
        for (id, awaited) in &effect.awaited {
            let copy = copies.as_ref().and_then(|copies| copies.of_lag(*id));
            lines.push(wait_for(*id, awaited, copy, self.detachment(*id)));
        }

        if !effect.lacks_replicas.is_empty() {
            let topics = first_few(&Vec::from_iter(effect.lacks_replicas.keys()));
            let all = counted(&effect.lacks_replicas);
            lines.push(format!(
                "Waiting does not help {all} of {topics}: too few replicas stay, even if all are in sync."
            ));
        }
        lines.extend(self.timing.as_ref().and_then(|timing| timing.longer_gap.clone()));
        lines.extend(self.longer_wait());
        lines
    }

    /// Returns the setting with which a roll would wait long enough for its brokers. It settles a doubt, for which there
    /// is no search.
    fn longer_wait(&self) -> Option<String> {
        if self.is_unsafe() {
            return None;
        }
        let roll = self.timing.as_ref()?.roll.as_ref()?;
        let (key, min_ready) = (roll.min_ready_key.as_ref()?, roll.min_ready_ns?);
        // Kubernetes takes a number of seconds.
        let value =
            if key.ends_with("Seconds") { (min_ready.as_ms() / 1_000).to_string() } else { show_span(min_ready) };
        let mut text =
            format!("Set {key}={value}, so that even a slow broker is back in the ISRs before the next one stops.");
        if roll.is_parallel {
            text += " With podManagementPolicy: Parallel, only Kubernetes 1.34 or later waits for that. On an older \
                     one, also use OrderedReady, or roll the pods yourself with updateStrategy: OnDelete.";
        }
        Some(text)
    }

    /// Returns the obstacle of a broker that has lost its controller or its session.
    fn detachment(&self, id: BrokerId) -> &'static str {
        if !self.check.subject.scenario.is_kraft() {
            "may not help: it cannot read ZooKeeper. Check its link to the ensemble"
        } else if self.migrating().is_some_and(|migrating| migrating.zookeeper_brokers.contains(&id)) {
            "may not help: it cannot reach ZooKeeper or the controllers, and needs both. Check its links to them"
        } else {
            "may not help: it does not follow the metadata log. Check that it runs, and its link to the controllers"
        }
    }
}

fn wait_for(id: BrokerId, awaited: &Awaited, copy: Option<CatchUp>, detachment: &str) -> String {
    let isrs = format!(
        "in the ISR of {} of {}",
        counted(&awaited.partitions),
        first_few(&Vec::from_iter(awaited.partitions.keys()))
    );
    if let Some(impairment) = awaited.impairment {
        let obstacle = match impairment {
            Impairment::FailedDirectory => {
                "does not help: a log directory is offline. Repair it, and restart the broker"
            }
            Impairment::Detached => detachment,
            Impairment::Stuck => "may not help: it fetched nothing during the check. Check its log and its network",
            Impairment::FallingBehind => "may not help: it is not catching up. Check its throttle, disk and network",
        };
        return format!("Broker {id} is needed {isrs}. Waiting {obstacle}.");
    }

    let mut text = match (awaited.is_running, awaited.is_being_added) {
        (false, _) => format!("Start broker {id}, and wait until it is {isrs}."),
        (true, true) => format!("Wait until the reassignment has put broker {id} {isrs}."),
        (true, false) => format!("Wait until broker {id} is back {isrs}."),
    };

    if let Some(copy) = copy.filter(|copy| copy.bytes > 0) {
        let (lag, rate) = (size(copy.bytes), copy.describe_rate());
        text += &match copy.duration {
            Some(time) => format!(" It is {lag} behind: {} at {rate}.", about(time)),
            None => format!(" It is {lag} behind, and may never catch up: new writes need all of {rate}."),
        };
    }
    text
}
