//! The shrinking passes. Those that make all later runs cheaper come first.

use std::collections::BTreeSet;

use faultline_scenario::deployment::{Process, ProcessKind};
use faultline_scenario::fault::{Fault, ProcessSelector};
use faultline_scenario::reduce::{Removal, Setting, round_values};
use faultline_scenario::{Scenario, start};
use faultline_types::id::{ClusterId, ProcessId, TopicPartition};

use super::evaluator::BudgetExhausted;
use super::{Minimal, Scope, Shrinker, ddmin};
use crate::subject::Subject;

impl<S: Subject + Sync> Shrinker<'_, S> {
    /// Runs every pass once. Returns whether any made progress.
    pub(super) fn all_passes(&mut self) -> Result<bool, BudgetExhausted> {
        let before = self.trail.len();
        if self.scope != Scope::Everything {
            // An expectation that was written for all of the faults would fail first, and hide the target.
            self.settings()?;
        }
        self.pass("faults after the violation", super::times::drop_after_violation)?;
        self.pass("clusters", |scenario, _| clusters(scenario))?;
        self.pass("traffic", |scenario, _| in_clusters(scenario, traffic))?;
        self.faults()?;
        self.stalled_methods()?;
        if self.scope == Scope::Everything {
            self.pass("starting state", |scenario, _| in_clusters(scenario, start::simpler))?;
        }
        self.clients()?;
        self.pass("hosts", |scenario, _| hosts(scenario))?;
        self.pass("replicas", |scenario, _| in_clusters(scenario, replicas))?;
        self.settings()?;
        self.pass("shorter run", super::times::horizon)?;
        let scope = self.scope;
        self.pass("simpler faults", |scenario, _| simpler(scenario, scope))?;
        self.durations()?;
        self.pass("earlier faults", |scenario, _| super::times::earlier(scenario))?;
        self.pass("round times", |scenario, _| super::times::rounder(scenario))?;
        self.pass("shorter run", super::times::horizon)?;
        Ok(self.trail.len() > before)
    }

    /// Delta debugging over the faults.
    pub(super) fn faults(&mut self) -> Result<(), BudgetExhausted> {
        let base = self.current().clone();
        self.minimize("faults", base.faults.clone(), |faults| Scenario { faults: faults.to_vec(), ..base.clone() })
    }

    /// Delta debugging over the methods in which threads stall. A fault goes with its last method.
    fn stalled_methods(&mut self) -> Result<(), BudgetExhausted> {
        let base = self.current().clone();
        let mut all = BTreeSet::new();
        for planned in &base.faults {
            if let Fault::StallThreads { methods, .. } = &planned.fault {
                all.extend(methods);
            }
        }
        if all.len() < 2 {
            return Ok(());
        }

        self.minimize("stalled methods", Vec::from_iter(all), |kept: &[&String]| {
            let mut scenario = base.clone();
            scenario.faults.retain_mut(|planned| match &mut planned.fault {
                Fault::StallThreads { methods, .. } if !methods.is_empty() => {
                    methods.retain(|method| kept.contains(&method));
                    !methods.is_empty()
                }
                _ => true,
            });
            scenario
        })
    }

    /// Delta debugging over the settings that are not the default.
    pub(super) fn settings(&mut self) -> Result<(), BudgetExhausted> {
        for cluster in self.current().cluster_ids() {
            let base = self.current().seen_from(cluster);
            let mut all = base.settings();
            all.retain(|setting| self.scope.may_reset(setting));
            self.minimize("settings", all.clone(), |kept: &[Setting]| {
                let mut scenario = base.clone();
                all.iter().filter(|setting| !kept.contains(setting)).for_each(|setting| setting.reset(&mut scenario));
                start::refit(&mut scenario);
                scenario.seen_from(ClusterId::default())
            })?;
        }
        Ok(())
    }

    /// Delta debugging over the clients.
    fn clients(&mut self) -> Result<(), BudgetExhausted> {
        let base = self.current().clone();
        let all: Vec<ProcessId> = clients(&base).collect();
        self.minimize("clients", all.clone(), |kept: &[ProcessId]| {
            let gone = all.iter().copied().filter(|client| !kept.contains(client));
            base.without(&Removal { processes: gone.collect(), ..Removal::default() }).unwrap_or_else(|| base.clone())
        })
    }

    fn minimize<T: Clone>(
        &mut self,
        pass: &str,
        mut items: Vec<T>,
        with: impl Fn(&[T]) -> Scenario,
    ) -> Result<(), BudgetExhausted> {
        ddmin(&mut items, |candidates| {
            let scenarios: Vec<Scenario> = candidates.iter().map(|items| with(items)).collect();
            self.first(pass, &scenarios)
        })
    }

    /// Returns the numbers of faults, hosts and clients, and one candidate for the removal of each of them.
    pub(super) fn single_removals(&self) -> (Minimal, Vec<Scenario>) {
        let scenario = self.current();
        let without_fault = |index| {
            let mut fewer = scenario.clone();
            fewer.faults.remove(index);
            fewer
        };
        let mut all: Vec<Scenario> = (0..scenario.faults.len()).map(without_fault).collect();
        all.extend(hosts(scenario));
        all.extend(clients(scenario).filter_map(|client| scenario.without(&Removal::process(client))));
        all.retain(|candidate| self.scope.admits(scenario, candidate));
        let is_in_scope = |removal: &Removal| match scenario.without(removal) {
            Some(candidate) => self.scope.admits(scenario, &candidate),
            None => self.scope == Scope::Everything,
        };
        let minimal = Minimal {
            faults: scenario.faults.len(),
            hosts: scenario.topology.host_ids().map(Removal::host).filter(is_in_scope).count(),
            clients: clients(scenario).map(Removal::process).filter(is_in_scope).count(),
            robustly: self.evaluator.is_disturbed(),
        };
        (minimal, all)
    }
}

/// Returns the scenario with each cluster removed in turn.
fn clusters(scenario: &Scenario) -> Vec<Scenario> {
    scenario.cluster_ids().filter_map(|cluster| scenario.without(&Removal::cluster(cluster))).collect()
}

/// Applies a candidate generator to each cluster in turn.
fn in_clusters(scenario: &Scenario, forms: fn(&Scenario) -> Vec<Scenario>) -> Vec<Scenario> {
    let of = |cluster| forms(&scenario.seen_from(cluster)).into_iter().map(|form| form.seen_from(scenario.cluster_id));
    let mut all: Vec<Scenario> = scenario.cluster_ids().flat_map(of).collect();
    all.iter_mut().for_each(start::refit);
    all
}

/// Fewer topics, partitions and records; the largest steps first.
fn traffic(scenario: &Scenario) -> Vec<Scenario> {
    let workload = &scenario.workload;
    let with = |topics: u16, partitions: u16, rate: u32| {
        let mut scenario = scenario.clone();
        scenario.limit_topics(topics, partitions);
        scenario.workload.records_per_second = rate;
        for broker in scenario.cluster.kafka.brokers.iter_mut().filter(|_| scenario.workload.auto_create_topics) {
            broker.config.num_partitions = partitions.into();
        }
        keep_leaders_in_range(&mut scenario);
        scenario
    };
    let topics = workload.topics;
    let partitions = workload.partitions;
    let rate = workload.records_per_second;
    let all = workload.partition_count();
    let mut forms = vec![with(1, 1, (rate / all.max(1)).clamp(rate.min(10), rate)), with(1, 1, rate)];
    forms.extend(
        [(1, partitions), (topics.div_ceil(2), partitions), (topics.saturating_sub(1).max(1), partitions)]
            .map(|(topics, partitions)| with(topics, partitions, rate)),
    );
    forms.extend([1, partitions.div_ceil(2), partitions.saturating_sub(1).max(1)].map(|p| with(topics, p, rate)));
    let rates = [rate.min(1), rate / 100, rate / 10, rate / 4, rate / 2];
    forms.extend(rates.into_iter().filter(|lower| *lower > 0 && *lower < rate).map(|lower| {
        let round = round_values(lower.into()).first().and_then(|round| u32::try_from(*round).ok());
        with(topics, partitions, round.filter(|round| *round < rate).unwrap_or(lower))
    }));
    if workload.bursts.is_some() {
        let mut steady = scenario.clone();
        steady.workload.bursts = None;
        forms.insert(0, steady);
    }
    if workload.record_size > 1_000 {
        let mut small = scenario.clone();
        small.workload.record_size = 1_000;
        forms.push(small);
    }
    forms
}

/// Clamps `LeaderOf` selectors to partitions that still exist.
fn keep_leaders_in_range(scenario: &mut Scenario) {
    let (topics, partitions) = (scenario.workload.topics, scenario.workload.partitions);
    let fit = |partition: &mut TopicPartition| {
        partition.topic.0 = partition.topic.0.min(topics.saturating_sub(1));
        partition.partition = partition.partition.min(partitions.saturating_sub(1));
    };
    let cluster = scenario.cluster_id;
    let own = scenario.faults.iter_mut().filter(|planned| planned.cluster == cluster);
    let selectors = own.flat_map(|planned| planned.fault.processes_mut());
    for selector in selectors.chain(scenario.rollback.restart.iter_mut()) {
        if let ProcessSelector::LeaderOf(partition) = selector
            && !partition.topic.is_internal()
        {
            fit(partition);
        }
    }
}

fn clients(scenario: &Scenario) -> impl Iterator<Item = ProcessId> {
    let is_client = |process: &Process| {
        matches!(
            process.kind,
            ProcessKind::Producer { .. }
                | ProcessKind::Consumer { .. }
                | ProcessKind::Session { .. }
                | ProcessKind::Mirror { .. }
        )
    };
    scenario.deployment().processes.into_iter().filter(move |process| is_client(process)).map(|process| process.id)
}

/// Returns the scenario with each host removed in turn. If too few brokers remain, the replication factor and
/// `min.insync.replicas` are lowered too; otherwise a separate candidate lowers them.
fn hosts(scenario: &Scenario) -> Vec<Scenario> {
    let mut forms = Vec::new();
    for host in scenario.topology.host_ids() {
        let Some(fewer) = scenario.without(&Removal::host(host)) else { continue };
        let lost_a_broker = fewer.cluster.kafka.brokers.len() < scenario.cluster.kafka.brokers.len();
        let lowered = fewer.workload.replication_factor < scenario.workload.replication_factor;
        if lost_a_broker && !lowered {
            forms.extend(fewer.with_fewer_replicas(false));
        }
        forms.push(fewer);
    }
    forms
}

fn replicas(scenario: &Scenario) -> Vec<Scenario> {
    [false, true].into_iter().filter_map(|keep_min_isr| scenario.with_fewer_replicas(keep_min_isr)).collect()
}

/// Returns the scenario with each fault simplified in turn.
fn simpler(scenario: &Scenario, scope: Scope) -> Vec<Scenario> {
    let mut forms = Vec::new();
    for (index, planned) in scenario.faults.iter().enumerate() {
        for fault in planned.fault.simpler(&scenario.seen_from(planned.cluster)) {
            // On real hosts, a slow or lossy link is another experiment than a partition, with other tools.
            if scope == Scope::RealHosts
                && matches!((&planned.fault, &fault), (Fault::Impair { .. }, Fault::Cut { .. }))
            {
                continue;
            }
            let mut form = scenario.clone();
            form.faults[index].fault = fault;
            forms.push(form);
        }
    }
    forms
}
