//! Turns the measured impact of a run into [`Finding`]s, the worst first.
//!
//! This module describes data loss, writes, the control plane and recovery, and orders the effects. Its children
//! describe the rest:
//!
//! - [`violations`]: violated invariants and unmet expectations.
//! - `waived`: violations that the configuration or a permanent fault allows.
//! - `readers`: consumers and mirrors.
//! - [`transactions`]: failed transactions, and stalls of the last stable offset.
//! - [`steps`]: an operator's steps.
//! - `supervisor`: crash loops, and shutdowns that were cut short.
//! - [`guests`]: the operations and exits of guests.
//! - [`applications`] and `rejections`: the real clients that `sim serve` accepted and rejected.

pub mod applications;
pub mod guests;
mod readers;
mod rejections;
pub mod steps;
pub(crate) mod supervisor;
pub mod transactions;
pub mod violations;
mod waived;

use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};

use faultline_analysis::checks::checker::CheckResults;
use faultline_analysis::checks::partial::may_hide_loss;
use faultline_analysis::impact::bounds::{blocked_times, has_mirrored, has_reads};
use faultline_analysis::impact::consumption::Consumption;
use faultline_analysis::impact::harm::{ClientStall, Condition, Harm, PartitionOutage};
use faultline_analysis::impact::open::OpenOutages;
use faultline_analysis::impact::sizes::SizeReport;
use faultline_analysis::impact::slow::SlowWrites;
use faultline_analysis::impact::{Impact, STALL, Stalled, Survival, by_producer};
use faultline_analysis::timeline::mirrors::LATE;
use faultline_analysis::timeline::phases::Phase;
use faultline_analysis::timeline::topics::TopicNames;
use faultline_analysis::timeline::{about, grouped, many};
use faultline_run::run::Finished;
use faultline_scenario::Scenario;
use faultline_scenario::deployment::{Deployment, ProcessKind};
use faultline_scenario::schedule::Planned;
use faultline_types::id::{ClusterId, ProcessId, Topic};
use faultline_types::observation::StepClass;
use faultline_types::time::Span;

use super::answer::MAX_PASSING_OUTAGE;
use crate::result::{
    EARLY_DELETION, ENDLESS_READ_OUTAGE, ENDLESS_WRITE_OUTAGE, Finding, Kind, LOST_COPIES, LOST_EVERYWHERE,
    NEVER_CATCHES_UP, SLOW_CATCH_UP, UNSAFE_STOP,
};
use crate::text::numbers::percent;

/// Maximum number of names to list; longer lists become a count.
pub(crate) const MAX_NAMES: usize = 3;
/// Availability is reported only if it is below this value, in parts per million.
const FULLY_AVAILABLE: u64 = 999_900;
/// Availability below which a run counts as slow throughout, in parts per million.
const ALWAYS_SLOW: u64 = 50_000;

/// Returns the effect of a partition that stayed slow for much longer than any stall explains.
pub(crate) fn slow_partition(
    scenario: &Scenario,
    slow: SlowWrites,
    impact: &Impact,
    topics: &TopicNames,
) -> Option<Finding> {
    let partition = slow.partition?;
    if slow.duration <= MAX_PASSING_OUTAGE.max(impact.write_outage() * 2) {
        return None;
    }

    let deployment = scenario.deployment();
    let text = format!(
        "most writes of {} to {} were delayed by over 1 s for {}",
        deployment.name(slow.producer),
        topics.in_cluster(deployment.process(slow.producer)?.cluster).partition(partition),
        about(slow.duration)
    );
    Some(Finding::new(Kind::SlowWrites, text))
}

/// Returns a finding for each internal topic without which the run has tested less than the real cluster needs.
pub(crate) fn unusable_topics(scenario: &Scenario) -> impl Iterator<Item = Finding> {
    scenario.unusable_topics().into_iter().map(|topic| {
        Finding::new(Kind::UnusableInternalTopic, format!("{}; set {} on every broker", topic.problem, topic.fix))
    })
}

/// Adds the lasting harm that the released [`Impact`] has no fields for. `deleted` counts the records that retention
/// deleted too early.
pub(crate) fn add_lasting_harm(open: OpenOutages, deleted: u64, findings: &mut Vec<Finding>) {
    if deleted > 0 {
        findings.retain(|finding| finding.kind != Kind::NoLoss);
        let graver =
            findings.iter().rposition(|finding| matches!(finding.kind, Kind::LostRecords | Kind::SkippedRecords));
        let text = format!("retention deleted {} too early", many(deleted, "acknowledged record"));
        findings.insert(graver.map_or(0, |index| index + 1), Finding::new(EARLY_DELETION, text));
    }

    if open.writes {
        findings.push(Finding::new(ENDLESS_WRITE_OUTAGE, "the write outage had not ended when the run did"));
    }
    if open.reads {
        findings.push(Finding::new(ENDLESS_READ_OUTAGE, "the read outage had not ended when the run did"));
    }
}

/// Adds the brokers that have not caught up, ahead of the findings that follow from that.
///
/// The replica that is outside its ISR is observed, and the recovery fails without these findings too. They add a
/// forecast, for which they must ask the run: old data exists only as numbers of bytes, and no observation shows
/// the rate of its copy.
pub(crate) fn add_unfinished_copies(sizes: &SizeReport, finished: &Finished, findings: &mut Vec<Finding>) {
    let follows = |it: &Finding| matches!(it.kind, Kind::FailedStep | Kind::NotRecovered | Kind::OpenReassignments);
    let at = findings.iter().position(follows).unwrap_or(findings.len());
    findings.splice(at..at, sizes.never.iter().map(|clause| Finding::new(NEVER_CATCHES_UP, clause)));

    if sizes.never.is_empty() && !sizes.slow.is_empty() && waived::awaits_only_copies(finished) {
        findings.splice(at..at, sizes.slow.iter().map(|clause| Finding::new(SLOW_CATCH_UP, clause)));
        findings.retain(|finding| finding.kind != Kind::NotRecovered);
    }
}

/// Returns the finding that the check before maintenance calls UNSAFE, if a producer met it.
pub(crate) fn unsafe_stop(harm: &Harm, topics: &TopicNames) -> Option<Finding> {
    let held_up = |outage: &PartitionOutage, stall: &ClientStall| {
        // A transactional producer needs its coordinator's partition, whichever partition it writes to.
        let needs = stall.partition == Some(outage.partition) || outage.partition.topic == Topic::TRANSACTION_STATE;
        // A stall that had another reason may overlap with the first or last moment of an outage.
        let overlaps = stall.from.max(outage.from) + STALL / 2 <= stall.until.min(outage.until);
        stall.is_write() && stall.cluster == outage.cluster && needs && overlaps
    };

    let mut planned = harm.outages.iter().filter(|it| it.by_planned_stop && it.condition != Condition::NoLeader);
    let outage = planned.find(|outage| harm.stalls.iter().any(|stall| held_up(outage, stall)))?;
    let name = topics.in_cluster(outage.cluster).partition(outage.partition);
    Some(Finding::new(UNSAFE_STOP, format!("a planned stop took {name} out of service")))
}

/// Returns all effects on clients. There is at least one.
pub(crate) fn of(
    scenario: &Scenario,
    finished: &Finished,
    impact: &Impact,
    survival: Survival,
    consumption: &Consumption,
    slow: Option<SlowWrites>,
) -> Vec<Finding> {
    let of_guests =
        finished.judgement.guests.as_ref().map(|results| guests::effects(scenario, results, &finished.judgement));
    let mut list = Effects { scenario, deployment: scenario.deployment(), impact, all: Vec::new() };
    if !scenario.has_cluster()
        && let Some(effects) = &of_guests
    {
        list.all.clone_from(effects);
        if finished.judgement.ended_early {
            list.recovery(finished);
        }
        return list.all;
    }

    // Findings are later sorted by status alone, so the order below decides which of the worst is the headline.
    list.data_loss(survival);
    list.all.extend(rejections::effects(scenario));
    list.all.extend(steps::problems(impact));
    if finished.judgement.recovery.is_none() {
        list.recovery(finished);
    }
    list.all.extend(waived::effects(finished));
    if !finished.judgement.ended_early {
        list.all.extend(steps::leftovers(impact));
    }

    let of_readers = readers::effects(scenario, finished, impact, consumption);
    list.all.extend(of_readers.before_writes);

    // On a slow link, writes trickle through without a long stall. Their latency is then a worse effect than the
    // outage.
    let counts = &impact.summary.counts;
    let late_seconds = (counts.sent - counts.acknowledged_promptly.min(counts.sent))
        / u64::from(scenario.workload.records_per_second.max(1));
    let is_slow = Span::from_secs(late_seconds) > impact.write_outage() * 2;

    // If the control plane was down far longer than writes were, report that first.
    let is_control_plane = impact.longest_metadata_stall() > impact.write_outage() * 10;
    if is_control_plane {
        list.coordination();
    }

    // Transactions go first unless they merely suffered from a write stall that is about as long.
    let mut of_transactions = transactions::effects(&impact.transactions, &list.deployment, &TopicNames::of(scenario));
    let write_stall = impact.worst_stall().map_or(Span::ZERO, |stall| stall.duration());
    let has_stopped = impact.transactions.fatal_errors.iter().any(|error| error.stopped);
    if has_stopped || impact.transactions.longest_lso_stall().max(impact.write_outage()) > write_stall * 2 {
        list.all.append(&mut of_transactions);
    }

    list.slow_writes(slow);
    if is_slow {
        list.availability();
    }
    list.write_outages();
    list.all.append(&mut of_transactions);
    if !is_slow {
        list.availability();
    }
    list.blocked_sends();
    list.failed_sends();
    list.split_brain();
    if !is_control_plane {
        list.coordination();
    }

    list.all.extend(of_readers.after_writes);
    list.client_downtime();
    list.all.extend(applications::coverage(scenario));
    list.all.extend(of_guests.into_iter().flatten());

    list.add_positive_results(finished);
    if has_mirrored(impact, consumption) && !has_reads(impact) && impact.read_outage() == Span::ZERO {
        list.add(Kind::NoMirrorLag, "no mirror fell 1 s or more behind".to_owned());
    }
    list.all
}

/// The effects of one run, in the order in which they are reported.
struct Effects<'a> {
    scenario: &'a Scenario,
    deployment: Deployment,
    impact: &'a Impact,
    all: Vec<Finding>,
}

impl Effects<'_> {
    fn add(&mut self, kind: Kind, text: String) {
        self.all.push(Finding::new(kind, text));
    }

    fn add_lasting(&mut self, kind: Kind, length: Span, text: String) {
        self.all.push(Finding::lasting(kind, length, text));
    }

    fn data_loss(&mut self, survival: Survival) {
        let impact = self.impact;
        let lost = self.impact.summary.lost;
        if lost.records > 0 {
            let records = many(lost.records, "acknowledged record");
            let partitions = many(lost.partitions, "partition");
            let copies = match survival {
                Survival { lost_copies: 0, .. } => String::new(),
                Survival { lost_everywhere: 0, .. } => " (another cluster has a copy of each)".to_owned(),
                Survival { lost_everywhere, .. } => {
                    format!(" (another cluster has a copy of all but {})", grouped(lost_everywhere))
                }
            };
            self.add(Kind::LostRecords, format!("{records} lost in {partitions}{}{copies}", self.clusters_with_loss()));
        }

        let readers: BTreeSet<String> = impact.skips.iter().map(|skip| skip.reader.name(&self.deployment)).collect();
        if !readers.is_empty() {
            let readers = names(readers.into_iter().collect(), "reader");
            let records = many(impact.skipped_records(), "record");
            self.add(Kind::SkippedRecords, format!("{readers} skipped {records} and never read them"));
        }

        if survival.lost_everywhere > 0 && !self.scenario.mirrors.is_empty() {
            let records = many(survival.lost_everywhere, "acknowledged record");
            self.add(LOST_EVERYWHERE, format!("no cluster has {records}"));
        }
        if survival.lost_copies > 0 {
            let records = many(survival.lost_copies, "acknowledged record");
            self.add(
                LOST_COPIES,
                format!("the logs{} lack {records}, which another cluster has", self.clusters_with_loss()),
            );
        }
    }

    /// Names the clusters that lost records, if the run has several clusters.
    fn clusters_with_loss(&self) -> String {
        if self.scenario.others.is_empty() {
            return String::new();
        }
        let clusters: BTreeSet<ClusterId> = self.impact.losses.iter().map(|loss| loss.cluster).collect();
        let clusters =
            names(clusters.iter().map(|id| self.deployment.cluster_name(*id).to_owned()).collect(), "cluster");
        format!(" of {clusters}")
    }

    fn write_outages(&mut self) {
        let impact = self.impact;
        let idle = impact.longest_without_producer();
        if idle > Span::ZERO {
            self.add_lasting(Kind::NoProducer, idle, format!("no producer was running for {}", outage(idle)));
        }

        let longest = impact.worst_stall().map_or(Span::ZERO, |stall| stall.duration());
        // Producers are reported on one line if they could not write to the same number of partitions for a similar
        // time. Their outages must also be on the same side of the threshold for DEGRADED.
        let mut alike: BTreeMap<_, (Vec<ProcessId>, Span)> = BTreeMap::new();
        for (producer, Stalled { partitions: count, longest: worst, .. }) in by_producer(&impact.write_stalls) {
            let cluster = self.deployment.process(producer).map(|process| process.cluster).unwrap_or_default();
            let (producers, most) =
                alike.entry((cluster, count, worst > MAX_PASSING_OUTAGE, worst * 2 >= longest)).or_default();
            producers.push(producer);
            *most = (*most).max(worst);
        }
        let mut alike: Vec<_> = alike.into_iter().collect();
        alike.sort_by_key(|(_, (_, most))| Reverse(*most));

        let first = self.all.len() - usize::from(idle > Span::ZERO);
        for ((cluster, count, ..), (producers, most)) in alike {
            let all = impact.partitions.get(usize::from(cluster.0)).copied().unwrap_or(count);
            let partitions = match (count >= all, all) {
                (true, 1) => "the only partition".to_owned(),
                (true, _) => format!("any of {}", many(all as u64, "partition")),
                (false, _) => format!("{} of {}", grouped(count as u64), many(all as u64, "partition")),
            };
            let who = self.producers(cluster, &producers);
            let each = if producers.len() > 1 && count < all { "each " } else { "" };
            let up_to = if count * producers.len() > 1 { "up to " } else { "" };
            self.add_lasting(
                Kind::WriteOutage,
                most,
                format!("{who} could not write to {partitions} {each}for {up_to}{}", outage(most)),
            );
        }

        // The time without a producer stays first only if it is the longest write outage.
        if idle > Span::ZERO && idle < impact.write_outage() {
            self.all[first..].rotate_left(1);
        }
    }

    /// Names the producers. If they are all the producers of their sites, names the sites instead.
    fn producers(&self, cluster: ClusterId, producers: &[ProcessId]) -> String {
        let all = self.deployment.processes.iter();
        let all =
            all.filter(|process| process.cluster == cluster && matches!(process.kind, ProcessKind::Producer { .. }));
        let site = |host| self.scenario.topology.site_name_of(host);
        let mut sites: Vec<&str> = Vec::new();
        for process in all.clone().filter(|process| producers.contains(&process.id)) {
            let name = site(process.host);
            if !sites.contains(&name) {
                sites.push(name);
            }
        }

        let are_all = all.filter(|process| sites.contains(&site(process.host))).count() == producers.len();
        if producers.len() > 1 && are_all && self.scenario.others.is_empty() {
            return format!("producers in {}", names(sites.into_iter().map(str::to_owned).collect(), "site"));
        }
        names(producers.iter().map(|producer| self.deployment.name(*producer).to_owned()).collect(), "producer")
    }

    fn slow_writes(&mut self, slow: Option<SlowWrites>) {
        let Some(SlowWrites { producer, duration, .. }) = slow else { return };
        let stall = self.impact.write_outage();
        let is_due_to_long_stall = stall > MAX_PASSING_OUTAGE && duration <= stall * 2;
        if is_due_to_long_stall {
            return;
        }

        // A run may be shorter than the limit, and slow from start to end.
        let is_always_slow =
            duration > stall * 2 && self.impact.availability_ppm.is_some_and(|share| share < ALWAYS_SLOW);
        if duration > MAX_PASSING_OUTAGE || (is_always_slow && duration >= MAX_PASSING_OUTAGE / 4) {
            let who = self.deployment.name(producer);
            let text = format!("most writes of {who} were delayed by over 1 s for {}", about(duration));
            self.add(Kind::SlowWrites, text);
        }
    }

    fn availability(&mut self) {
        let Some(overall) = self.impact.availability_ppm.filter(|share| *share < FULLY_AVAILABLE) else {
            return;
        };

        let during = self.impact.summary.phases.iter().find(|phase| phase.phase == Phase::During);
        // Omit the share during the faults if a producer was absent or blocked. Such a producer sends nothing, so the
        // share would look too good.
        let Impact { no_producer, blocked_producers, transactions, .. } = self.impact;
        let sent_throughout = no_producer.is_empty() && blocked_producers.is_empty() && transactions.unsent == 0;
        let text = match during {
            Some(during) if sent_throughout => format!(
                "{} of writes were acknowledged within 1 s during the {}, {} over the run",
                percent(during.availability_ppm),
                self.impact.disturbances().1,
                percent(overall)
            ),
            _ => format!("{} of the workload's writes were acknowledged within 1 s", percent(overall)),
        };
        self.add(Kind::Availability, text);
    }

    fn blocked_sends(&mut self) {
        let blocked = &self.impact.blocked_producers;
        let totals = blocked_times(self.impact);
        let Some(longest) = totals.values().copied().max() else { return };

        let (were, up_to) = if totals.len() == 1 { ("was", "") } else { ("were", "up to ") };
        let who = names(totals.keys().map(|producer| self.deployment.name(*producer).to_owned()).collect(), "producer");
        let unsent = many(blocked.iter().map(|period| period.unsent).sum(), "record");
        let text =
            format!("{who} {were} blocked in send() for {up_to}{} and could not hand over {unsent}", outage(longest));
        self.add_lasting(Kind::BlockedSends, longest, text);
    }

    fn failed_sends(&mut self) {
        let impact = self.impact;
        let failed = impact.failed_sends();
        let indeterminate = impact.indeterminate_sends.count();
        if failed > 0 {
            let mut errors = impact.rejected_sends.clone();
            errors.merge(&impact.indeterminate_sends);
            let open = match indeterminate {
                0 => String::new(),
                _ if indeterminate == failed => "; they may or may not be in the log".to_owned(),
                _ => format!("; {} of them may or may not be in the log", grouped(indeterminate)),
            };
            let failed = grouped(failed);
            let sent = many(impact.summary.counts.sent, "send");
            self.add(Kind::FailedSends, format!("{failed} of {sent} failed ({errors}){open}"));
        }

        if impact.duplicates > 0 {
            // A modelled producer repeats records only where its settings allow that.
            let text = format!("{} written", many(impact.duplicates, "duplicate"));
            self.all.push(Finding::new(Kind::Duplicates, text).harmless_if(true));
        }
    }

    fn split_brain(&mut self) {
        if self.impact.split_brain > Span::ZERO {
            let fenced = match self.impact.stale_controller_fenced {
                Some(true) => "the stale one was fenced and changed nothing",
                Some(false) => "the stale one was NOT fenced",
                None => "fencing of the stale one could not be checked",
            };
            let length = outage(self.impact.split_brain);
            let text = format!("split brain: two controllers were active for {length}; {fenced}");

            // A brief overlap is part of an ordinary failover. The verdict on real clients is about them, and a fenced
            // controller does not affect them however long it stays.
            self.all.push(match self.impact.stale_controller_fenced {
                Some(true) => Finding::lasting(Kind::SplitBrain, self.impact.split_brain, text)
                    .harmless_if(self.scenario.has_real_clients()),
                _ => Finding::new(Kind::SplitBrain, text),
            });
        }
    }

    fn coordination(&mut self) {
        let impact = self.impact;
        let gap = impact.summary.sessions.longest_gap;
        if gap >= STALL {
            self.add(Kind::ZooKeeperOutage, format!("an application could not write to ZooKeeper for {}", about(gap)));
        }
        if impact.failed_rebalances > 0 {
            self.add(Kind::FailedRebalances, format!("{} failed", many(impact.failed_rebalances, "group rebalance")));
        }

        let stall = impact.longest_metadata_stall();
        if stall > Span::ZERO {
            let elections = match impact.failed_elections {
                0 => String::new(),
                failed => format!(" ({} failed)", many(failed, "election")),
            };
            self.add(Kind::MetadataStall, format!("no metadata could be committed for {}{elections}", about(stall)));
        }
        if impact.no_controller >= STALL {
            self.add(Kind::NoController, format!("no controller was active for {}", about(impact.no_controller)));
        }
    }

    fn client_downtime(&mut self) {
        let impact = self.impact;
        let down: BTreeSet<ProcessId> = impact.client_downtime.iter().map(|period| period.client).collect();
        let longest = impact.client_downtime.iter().map(|period| period.until - period.from).max();
        if let Some(longest) = longest.filter(|longest| *longest >= STALL) {
            let (were, up_to) = if down.len() == 1 { ("was", "") } else { ("were", "up to ") };
            let who = names(down.iter().map(|client| self.deployment.name(*client).to_owned()).collect(), "client");
            self.add(Kind::ClientDowntime, format!("{who} {were} not running for {up_to}{}", about(longest)));
        }
    }

    fn recovery(&mut self, finished: &Finished) {
        let failed = finished.clusters.iter().filter(|(_, results)| results.recovery.is_none());
        let subject = match names(failed.map(|(name, _)| name.clone()).collect(), "cluster") {
            names if names.is_empty() => waived::stuck_mirror(finished).unwrap_or("the cluster".to_owned()),
            names => format!("cluster {names}"),
        };
        match (finished.judgement.ended_early, finished.judgement.is_clean()) {
            (true, false) => {
                self.add(Kind::Stopped, "the run stopped at the violation; all metrics end there".to_owned());
            }
            (true, true) => self.add(Kind::NotRecovered, format!("the run ended before {subject} had recovered")),
            (false, _) => self.add(Kind::NotRecovered, format!("{subject} did not recover")),
        }
    }

    /// Adds statements about what did not go wrong, each only if it was measured.
    fn add_positive_results(&mut self, finished: &Finished) {
        let impact = self.impact;
        if impact.summary.counts.sent == 0 {
            let has_sessions = impact.summary.sessions.writes > 0;
            let text = if has_sessions {
                format!("{} to ZooKeeper acknowledged", many(impact.summary.sessions.acknowledged, "write"))
            } else {
                "no record was sent, so availability and durability were not measured".to_owned()
            };
            self.add(Kind::NoRecords, text);
        } else if impact.write_outage() == Span::ZERO
            && impact.failed_sends() == 0
            && impact.blocked_producers.is_empty()
        {
            // A record that never left a real client is unknown here.
            let seen = if impact.applications.is_empty() { "" } else { " that reached a broker" };
            self.add(Kind::NoOutage, format!("no write{seen} stalled for 1 s or more"));
        }

        // The records of a partition that a step left impaired may exist only on a broker that never returns.
        let is_measured = !finished.judgement.ended_early
            && impact.impaired_partitions == 0
            && !may_hide_loss(self.scenario, &finished.judgement);
        if impact.summary.counts.sent > 0 && impact.lost_records() == 0 && is_measured {
            let has_uncommitted = impact.transactions.total().is_some_and(|counts| counts.uncommitted_records > 0);
            let except = if has_uncommitted { " (those of aborted transactions do not count)" } else { "" };
            self.add(Kind::NoLoss, format!("no acknowledged record was lost{except}"));
        }

        if finished.judgement.is_clean() {
            self.all.extend(transactions::success(&impact.transactions));
        }
        if let Some(text) = steps::success(&impact.steps) {
            self.add(Kind::StepsDone, text);
        }

        let is_permanent = self.scenario.faults.iter().any(Planned::is_permanent);
        // The time of recovery covers only the clusters, and a mirror may still have been behind.
        let healed = finished.judgement.recovered.healed.unwrap_or(finished.start);
        let mut lags = finished.mirrors.iter().flat_map(|mirror| &mirror.figures.lag);
        let was_behind = lags.any(|(at, lag)| *at > healed && lag.age >= LATE);
        let seems_instant = was_behind && finished.judgement.recovery == Some(Span::ZERO);
        let is_settled = impact.impaired_partitions + impact.open_reassignments == 0 && !seems_instant;
        if is_settled && let Some(text) = recovered(&finished.judgement, is_permanent, disturbance(impact)) {
            self.add(Kind::Recovered, text);
        }
    }
}

/// Names the events from which detection and recovery are measured. A `wait` step is not among them.
pub(crate) fn disturbance(impact: &Impact) -> &'static str {
    match (impact.steps.iter().any(|step| StepClass::of(&step.kind) == Some(StepClass::Wait)), impact.has_faults) {
        (false, _) => impact.disturbances().0,
        (true, true) => "fault or change",
        (true, false) => "change",
    }
}

/// Formats the duration of an outage. Rounding must not make an outage that causes DEGRADED look short enough for PASS.
pub(crate) fn outage(length: Span) -> String {
    let is_just_above = length > MAX_PASSING_OUTAGE && about(length) == about(MAX_PASSING_OUTAGE);
    if is_just_above { length.to_string() } else { about(length) }
}

fn recovered(results: &CheckResults, is_permanent: bool, last: &str) -> Option<String> {
    results.recovered.healed?;
    Some(match results.recovery? {
        took if is_permanent => format!("the remaining cluster was stable {} after the last {last}", about(took)),
        Span::ZERO => format!("the cluster had already recovered when the last {last} ended"),
        took => format!("the cluster recovered {} after the last {last} ended", about(took)),
    })
}

/// Formats a list as `a`, `a and b`, `a, b and c`, or a count such as `4 sites`.
pub(crate) fn names(mut names: Vec<String>, noun: &str) -> String {
    if names.len() > MAX_NAMES {
        return many(names.len() as u64, noun);
    }
    match names.pop() {
        Some(last) if !names.is_empty() => format!("{} and {last}", names.join(", ")),
        last => last.unwrap_or_default(),
    }
}
