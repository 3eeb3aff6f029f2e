//! Problems that the input shows to exist already.

use std::collections::BTreeSet;

use faultline_analysis::timeline::many;
use faultline_scenario::census::{CensusPartition, Impairment};
use faultline_scenario::not_simulated::first_few;
use faultline_scenario::start;
use faultline_types::id::BrokerId;

use super::{Affected, Analysis, Problem, Weakness, brokers};
use crate::classes::{Class, Loss, Member, Shape};
use crate::failure::site_of;
use crate::layout::voters;
use crate::subject::{Role, Subject};

struct Today<'a> {
    subject: &'a Subject,
    analysis: &'a Analysis,
    /// The brokers in the ISR of any partition that has a leader.
    serving: BTreeSet<BrokerId>,
}

pub(super) fn weaknesses(subject: &Subject, analysis: &Analysis) -> Vec<Weakness> {
    let online =
        subject.census.topics.iter().flat_map(|topic| &topic.placement).filter(|partition| !partition.is_offline);
    let mut serving = BTreeSet::new();
    serving.extend(online.flat_map(CensusPartition::isr));
    let today = Today { subject, analysis, serving };
    let all = [
        today.offline(),
        today.below_min_isr(),
        today.unusable(),
        today.missing_brokers(),
        today.under_replicated(),
        today.stopped_servers(),
    ];
    let mut all: Vec<Weakness> = all.into_iter().flatten().collect();

    // One instruction names all brokers that are behind.
    let partitions = subject.census.topics.iter().flat_map(|topic| &topic.placement);
    let behind = brokers(BTreeSet::from_iter(
        partitions.filter(|partition| is_shrunk(partition)).flat_map(|partition| &partition.out_of_sync),
    ));
    for weakness in &mut all {
        if matches!(weakness.problem, Problem::BelowMinIsrNow | Problem::UnderReplicated) {
            weakness.fix = Some(format!("Get {behind} back into every ISR before any other change."));
        }
    }
    all
}

impl Today<'_> {
    /// Returns a shape with only the replicas that are in sync now, and the observers that could join them.
    fn current(&self, shape: &Shape, partition: &CensusPartition) -> Shape {
        let layout = &self.analysis.layout;
        let ready = if shape.promotion.is_some() { partition.ready_observers().collect() } else { Vec::new() };
        let replicas = layout.count(&Vec::from_iter(partition.isr()));
        Shape { replicas, observers: layout.count(&ready), ..*shape }
    }

    fn state(&self, member: &Member) -> Option<&CensusPartition> {
        Some(&self.subject.census.topics[member.topic].placement[member.partition?])
    }

    fn select(&self, wanted: impl Fn(&Shape, &CensusPartition) -> bool) -> Option<Affected> {
        let is_wanted = |class: &Class, member: &Member| {
            self.state(member).is_some_and(|partition| wanted(&class.shape, partition))
        };
        Some(self.analysis.select(is_wanted)?.0)
    }

    fn states<'a>(&'a self, affected: &'a Affected) -> impl Iterator<Item = &'a CensusPartition> {
        let topics = &self.subject.census.topics;
        affected
            .topics
            .iter()
            .flat_map(move |(topic, numbers)| numbers.iter().map(move |number| &topics[*topic].placement[*number]))
    }

    fn offline(&self) -> Option<Weakness> {
        let affected = self.select(|_, partition| partition.is_offline)?;
        let mut last: BTreeSet<BrokerId> = self.states(&affected).flat_map(CensusPartition::isr).collect();
        // With eligible leader replicas, the ISR of an offline partition is empty.
        if last.is_empty() {
            last.extend(self.states(&affected).flat_map(|partition| &partition.replicas));
        }

        let effect = affected.with_verb(self.subject, "is", "are") + " offline now";
        let reason = format!("The newest records are on {}. {}", brokers(&last), self.likely_causes(&last));
        let fix =
            format!("Bring back {}. An unclean election would lose records, and is the last resort.", brokers(&last));
        Some(Weakness { affected, fix: Some(fix), ..Weakness::new(Problem::OfflineNow, [], effect, reason) })
    }

    fn below_min_isr(&self) -> Option<Weakness> {
        let affected =
            self.select(|shape, partition| is_shrunk(partition) && partition.isr().count() < shape.needed)?;
        let effect = affected.with_verb(self.subject, "is", "are") + " below min ISR now, so acks=all writes fail";
        Some(self.lagging(Problem::BelowMinIsrNow, Vec::new(), effect, affected))
    }

    fn under_replicated(&self) -> Option<Weakness> {
        let is_writable = |shape: &Shape, partition: &CensusPartition| {
            is_shrunk(partition) && partition.isr().count() >= shape.needed
        };
        let affected = self.select(is_writable)?;
        let stops = |loss: &Loss| {
            let is_stopped =
                |shape: &Shape, partition: &CensusPartition| self.current(shape, partition).fate(*loss).is_outage();
            self.select(|shape, partition| is_writable(shape, partition) && is_stopped(shape, partition)).is_some()
        };
        let losses: Vec<Loss> = self.analysis.losses.iter().copied().filter(stops).collect();

        let mut effect = affected.with_verb(self.subject, "is", "are") + " under-replicated now";
        if !losses.is_empty() {
            let names: Vec<&str> = losses.iter().map(|loss| loss.name(self.subject)).collect();
            effect += &format!(", so losing {} stops writes", names.join(" or "));
        }
        Some(self.lagging(Problem::UnderReplicated, losses, effect, affected))
    }

    fn lagging(&self, problem: Problem, losses: Vec<Loss>, effect: String, affected: Affected) -> Weakness {
        let behind: BTreeSet<BrokerId> =
            self.states(&affected).flat_map(|partition| &partition.out_of_sync).copied().collect();
        let impaired = self.states(&affected).flat_map(|partition| &partition.impaired);
        let failed =
            BTreeSet::from_iter(impaired.filter(|(_, why)| *why == Impairment::FailedDirectory).map(|(id, _)| *id));
        let mut reason = self.likely_causes(&(&behind - &failed));
        if !failed.is_empty() {
            reason = format!("A log directory is offline: {}. {reason}", brokers(failed)).trim_end().to_owned();
        }
        Weakness { affected, ..Weakness::new(problem, losses, effect, reason) }
    }

    fn likely_causes(&self, behind: &BTreeSet<BrokerId>) -> String {
        let (running, down): (Vec<BrokerId>, Vec<_>) = behind.iter().partition(|id| self.serving.contains(id));
        let mut sentences = Vec::new();
        if !down.is_empty() {
            sentences.push(format!("Probably down or cut off: {} (in sync nowhere).", brokers(down)));
        }
        if !running.is_empty() {
            sentences.push(format!(
                "Probably a failed disk, a stopped fetcher, a throttle or a slow link: {} (in sync elsewhere).",
                brokers(running)
            ));
        }
        sentences.join(" ")
    }

    /// Reports the stopped servers that no listed partition accounts for: voters, and brokers of unlisted topics.
    fn stopped_servers(&self) -> Option<Weakness> {
        let cluster = &self.subject.scenario;
        let mut state = start::of(cluster).cloned().unwrap_or_default();
        state.stopped = self.subject.census.stopped(cluster);
        let is_down = |id: i32| {
            if cluster.is_kraft() {
                state.stopped.contains(&BrokerId(id))
            } else {
                state.stopped_servers.iter().any(|sid| i32::from(sid.0) == id)
            }
        };

        let voters = voters(cluster);
        let running = Vec::from_iter(voters.iter().filter(|(id, _)| !is_down(*id)));
        let has_listing = self.subject.census.topics.iter().any(|topic| !topic.placement.is_empty());
        if running.len() == voters.len() && (state.stopped.is_empty() || has_listing) {
            return None;
        }

        let is_broker = |id: i32| cluster.is_kraft() && self.analysis.layout.brokers.contains_key(&BrokerId(id));
        let stops_quorum = |loss: &Loss| {
            let taken = match loss {
                Loss::Site(site) => running.iter().filter(|(_, host)| site_of(cluster, *host) == *site).count(),
                Loss::Broker => usize::from(running.iter().any(|(id, _)| is_broker(*id))),
            };
            running.len() < voters.len() && (running.len() - taken) * 2 <= voters.len()
        };
        let losses: Vec<Loss> = self.analysis.losses.iter().copied().filter(stops_quorum).collect();

        let deployment = cluster.deployment();
        let names =
            Vec::from_iter(start::stopped_servers(&state, &deployment).into_iter().map(|id| deployment.name(id)));
        let mut effect = format!(
            "{} stopped now ({})",
            if names.len() == 1 { "a server is" } else { "servers are" },
            first_few(&names)
        );
        if !losses.is_empty() {
            let names: Vec<&str> = losses.iter().map(|loss| loss.name(self.subject)).collect();
            effect += &format!(", so losing {} stops the quorum", names.join(" or "));
        }

        let reason = format!("{} of {} are running.", running.len(), many(voters.len() as u64, "voter"));
        let fix = Some(format!("Start {} before any other change.", first_few(&names)));
        Some(Weakness { fix, ..Weakness::new(Problem::StoppedServer, losses, effect, reason) })
    }

    fn unusable(&self) -> Option<Weakness> {
        let topics = &self.subject.census.topics;
        let count = self.analysis.layout.brokers.len();
        let factor = |member: &Member| {
            self.state(member)
                .map_or(topics[member.topic].replication_factor.into(), |partition| partition.replicas.len())
        };
        let (affected, class, member) = self.analysis.select(|class, member| {
            let is_known = member.replicas.len() == factor(member);
            factor(member) < class.shape.needed
                || is_known && !class.shape.works()
                || member.partition.is_none() && factor(member) > count
        })?;

        let topic = &topics[member.topic];
        let conflict = if factor(member) > count {
            format!("the cluster has {}", many(count as u64, "broker"))
        } else {
            format!("min.insync.replicas={}", class.shape.min_isr)
        };
        let result = if Role::of(topic) == Role::Offsets { ", so no consumer group can commit" } else { "" };
        let has = match class.shape.promotion {
            Some((policy, synchronous)) => {
                format!("{} and the policy {}", many(synchronous as u64, "synchronous replica"), policy.word())
            }
            None => format!("{}={}", Role::of(topic).factor_key(), factor(member)),
        };
        let reason = format!("{} has {has}, but {conflict}{result}.", topic.name);
        let effect = affected.text(self.subject) + " cannot be written to even without a failure";

        // Kafka cannot have created such a topic, so its setting is all that needs to change.
        let is_missing = Role::of(topic) != Role::Data && member.partition.is_none() && factor(member) > count;
        let fix = is_missing.then(|| format!("Set {}={count} on every broker.", Role::of(topic).factor_key()));
        Some(Weakness { affected, fix, ..Weakness::new(Problem::Unusable, [], effect, reason) })
    }

    fn missing_brokers(&self) -> Option<Weakness> {
        let is_unknown = |id: &BrokerId| !self.analysis.layout.brokers.contains_key(id);
        let affected = self.select(|_, partition| partition.replicas.iter().any(is_unknown))?;
        let unknown = brokers(BTreeSet::from_iter(
            self.states(&affected).flat_map(|partition| &partition.replicas).copied().filter(is_unknown),
        ));
        let stops = |loss: &Loss| {
            affected.classes.iter().any(|index| self.analysis.classes[*index].shape.fate(*loss).is_outage())
        };
        let losses: Vec<Loss> = self.analysis.losses.iter().copied().filter(stops).collect();

        let effect = format!(
            "{} a replica on {unknown}, which the cluster lacks",
            affected.with_verb(self.subject, "has", "have")
        );
        let reason = "A broker is down, was removed without a reassignment, or is missing from the input. Its replicas \
                      are not counted.";
        let fix = format!("Start {unknown} (or pass its configuration, or move its replicas away), and audit again.");
        Some(Weakness {
            affected,
            fix: Some(fix),
            ..Weakness::new(Problem::MissingBroker, losses, effect, reason.to_owned())
        })
    }
}

fn is_shrunk(partition: &CensusPartition) -> bool {
    !partition.is_offline && !partition.out_of_sync.is_empty()
}
