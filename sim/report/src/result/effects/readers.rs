//! The effects of a run on consumers and mirrors.

use std::cmp::Reverse;
use std::collections::BTreeSet;

use faultline_analysis::checks::mirrors::MirrorVerdict;
use faultline_analysis::impact::consumption::{Activity, Consumption, MirrorProgress, outage_of};
use faultline_analysis::impact::{Cause, CauseId, Impact, LsoStall, ReadStall, Reader};
use faultline_analysis::timeline::mirrors::LATE;
use faultline_analysis::timeline::{about, grouped, many};
use faultline_run::run::Finished;
use faultline_scenario::Scenario;
use faultline_scenario::deployment::Deployment;
use faultline_scenario::mirror::Mirror;
use faultline_types::id::ClusterId;
use faultline_types::time::Span;

use super::names;
use crate::result::answer::{MAX_PASSING_READ_OUTAGE, Status};
use crate::result::causes::is_silent_stall;
use crate::result::{Finding, Kind};

/// Shortest commit stall that is reported. Every move of a coordinator causes a shorter one.
const MIN_COMMIT_STALL: Span = Span::from_secs(10);

/// The effects by their place in the verdict, each list with the longest first.
pub(super) struct Ranked {
    /// Those that clearly outlasted the effects on writes.
    pub(super) before_writes: Vec<Finding>,
    pub(super) after_writes: Vec<Finding>,
}

pub(super) fn effects(scenario: &Scenario, finished: &Finished, impact: &Impact, consumption: &Consumption) -> Ranked {
    let is_complete = !finished.judgement.ended_early;
    let mut list =
        Effects { scenario, deployment: scenario.deployment(), impact, consumption, is_complete, all: Vec::new() };
    list.reads();
    list.unread();
    list.left_behind();
    list.commits();
    for ((mirror, verdict), progress) in scenario.mirrors.iter().zip(&finished.mirrors).zip(&consumption.mirrors) {
        if progress.has_started || !mirror.stands_by {
            list.copies(verdict, progress);
            list.checkpoints(mirror, &verdict.name, progress);
        }
    }

    list.all.sort_by_key(|(rank, _)| Reverse(*rank));
    let mut ranked = Ranked { before_writes: Vec::new(), after_writes: Vec::new() };
    let writes = impact.write_outage();
    for (rank, effect) in list.all {
        // Readers are late during most write outages, and need a little longer to resume.
        let leads = match effect.status {
            Status::Pass => rank > writes.max(impact.longest_metadata_stall()) * 2 && impact.failed_rebalances == 0,
            _ => rank * 4 > writes * 5,
        };
        let place = if leads { &mut ranked.before_writes } else { &mut ranked.after_writes };
        place.push(effect);
    }
    ranked
}

struct Effects<'a> {
    scenario: &'a Scenario,
    deployment: Deployment,
    impact: &'a Impact,
    consumption: &'a Consumption,
    /// Whether the run had its final read, in which readers can catch up.
    is_complete: bool,
    /// Each effect with the duration by which it is ranked.
    all: Vec<(Span, Finding)>,
}

impl Effects<'_> {
    fn add(&mut self, rank: Span, finding: Finding) {
        self.all.push((rank, finding));
    }

    fn reads(&mut self) {
        let stalls = || of_activity(&self.impact.read_stalls, Activity::Read);
        let Some(worst) = longest(stalls()) else { return };
        let length = outage_of(worst);
        let is_long = length > MAX_PASSING_READ_OUTAGE;
        let reader = self.name(worst.cluster, &worst.reader);
        let progress = self.consumption.readers.get(&(worst.cluster, worst.reader.clone()));

        // A reader that is slow but keeps reading is behind, not stopped.
        let mut text = if is_long && progress.is_none_or(|progress| is_most_of(progress.longest_pause, length)) {
            let alike = stalls().filter(|stall| is_same_reader(stall, worst) && outage_of(stall) * 2 >= length);
            let count = alike.map(|stall| stall.partition).collect::<BTreeSet<_>>().len() as u64;
            let partitions = match progress.map(|progress| progress.partitions) {
                Some(1) => "its only partition".to_owned(),
                Some(all) if count >= all => format!("any of {}", many(all, "partition")),
                Some(all) => format!("{} of {}", grouped(count), many(all, "partition")),
                None => many(count, "partition"),
            };
            let up_to = if count > 1 { "up to " } else { "" };
            format!("{reader} could not read from {partitions} for {up_to}{}", outage(length))
        } else {
            format!("{reader} was up to {} behind acknowledged writes", outage(length))
        };

        let is_held = self.waits_for_transaction(worst);
        if is_held {
            text.push_str(", waiting for the last stable offset");
        }
        let is_silent = self.impact.causes.iter().any(is_silent_stall);
        if is_silent {
            text.push_str(", without any error");
        }
        text.push_str(&self.others(worst));

        // The stall of the last stable offset has an effect of its own, which says more.
        self.add(if is_held { Span::ZERO } else { length }, Finding::lasting(Kind::ConsumerDelay, length, text));
    }

    fn waits_for_transaction(&self, stall: &ReadStall) -> bool {
        let is_held = |cause: &Cause| cause.id == CauseId::LastStableOffset && cause.duration * 2 >= stall.delay;
        let covers = |held: &LsoStall| {
            (held.cluster, held.partition) == (stall.cluster, stall.partition)
                && held.from < stall.until
                && stall.from < held.until
        };
        self.impact.causes.iter().any(is_held) && self.impact.transactions.lso_stalls.iter().any(covers)
    }

    fn unread(&mut self) {
        if !self.is_complete {
            return;
        }

        let behind = || self.consumption.readers.iter().filter(|(_, progress)| progress.unread > 0);
        let Some(most) = behind().map(|(_, progress)| progress.unread).max() else {
            return;
        };
        let who = names(behind().map(|((cluster, reader), _)| self.name(*cluster, reader)).collect(), "reader");
        let up_to = if behind().count() > 1 { "up to " } else { "" };
        let text = format!("{who} had not read {up_to}{} at the end of the run", many(most, "acknowledged record"));
        self.add(Span::ZERO, Finding::new(Kind::UnreadRecords, text));
    }

    /// Reports a reader that kept receiving records and still stayed behind. The length of the run bounds its delay, not
    /// the cluster.
    fn left_behind(&mut self) {
        // A reader that is blocked, or only far away, is no further behind than the gap between two deliveries.
        let readers = self.consumption.readers.iter();
        let behind = readers.filter(|(_, progress)| progress.final_delay > progress.longest_pause * 2);
        if let Some(((cluster, reader), progress)) = behind.max_by_key(|(_, progress)| progress.final_delay) {
            let (reader, delay) = (self.name(*cluster, reader), about(progress.final_delay));
            let text =
                format!("{reader} did not catch up under load, and was {delay} behind when the producers stopped");
            self.add(progress.final_delay, Finding::new(Kind::SlowReads, text));
        }
    }

    fn commits(&mut self) {
        let worst = longest(of_activity(&self.impact.read_stalls, Activity::Commit));
        if let Some(worst) = worst.filter(|stall| outage_of(stall) >= MIN_COMMIT_STALL) {
            let length = outage_of(worst);
            let group = self.name(worst.cluster, &worst.reader);
            let text = format!("{group} could not commit offsets for {}{}", outage(length), self.others(worst));
            let finding = Finding::lasting(Kind::CommitOutage, length, text);
            self.add(if finding.status == Status::Pass { Span::ZERO } else { length }, finding);
        }
    }

    fn copies(&mut self, MirrorVerdict { name, figures, .. }: &MirrorVerdict, progress: &MirrorProgress) {
        let length = longest(of_activity(&progress.stalls, Activity::Mirror)).map_or(Span::ZERO, outage_of);
        // The checker also counts the records that the flow skipped, or that were lost with the source.
        let is_overdue = figures.lag.last().is_some_and(|(_, lag)| lag.age >= LATE);
        let missing = progress.unmirrored.max(if is_overdue { figures.missing } else { 0 });
        let is_behind = missing > 0 && self.is_complete;

        let end = match missing {
            0 => "caught up".to_owned(),
            _ => format!("had not copied {} at the end of the run", many(missing, "acknowledged record")),
        };
        let has_paused = progress.pauses.iter().any(|(from, until)| is_most_of(*until - *from, length));
        // A stall counts from the end of the warm-up.
        let bound = if figures.lag.first().is_some_and(|(_, lag)| lag.age >= LATE) { "at least" } else { "up to" };
        let text = if length >= LATE && has_paused {
            format!("mirror {name} could not copy records for {}, and {end}", outage(length))
        } else if length >= LATE {
            format!("mirror {name} lagged by {bound} {}, and {end}", outage(length))
        } else if is_behind {
            format!("mirror {name} {end}")
        } else {
            return;
        };

        // Records that are still missing at the end degrade the run, however short the lag was.
        let finding = if is_behind {
            Finding::new(Kind::MirrorLag, text)
        } else {
            Finding::lasting(Kind::MirrorLag, length, text)
        };
        self.add(length, finding);
    }

    fn checkpoints(&mut self, mirror: &Mirror, name: &str, progress: &MirrorProgress) {
        let target = self.scenario.name_of_cluster(mirror.to).unwrap_or_default();
        for (group, translated) in &progress.groups {
            let reader = Reader::Group(group.clone());
            let stalls = of_activity(&progress.stalls, Activity::Checkpoint).filter(|stall| stall.reader == reader);
            let length = longest(stalls).map_or(Span::ZERO, outage_of);
            let lag = format!("the group's lag at {target} reached {}", many(translated.largest_lag, "record"));
            if length >= LATE {
                let late = outage(length);
                let text =
                    format!("mirror {name} was {late} overdue with the translated offsets of group {group}; {lag}");
                self.add(length, Finding::lasting(Kind::StuckCheckpoints, length, text));
            } else if translated.without_sync > MAX_PASSING_READ_OUTAGE {
                let text = format!(
                    "checkpoints of group {group} were stuck for {}, because mirror {name} syncs a partition's offsets \
                     only every offset.lag.max={} records; {lag}",
                    about(translated.without_sync),
                    mirror.config.connect.offset_lag_max
                );
                self.add(Span::ZERO, Finding::new(Kind::StuckCheckpoints, text).harmless_if(true));
            }
        }
    }

    /// Returns a clause that names the other readers with a stall like `worst` above the limit, if there are any.
    fn others(&self, worst: &ReadStall) -> String {
        let others = of_activity(&self.impact.read_stalls, Activity::of(worst))
            .filter(|stall| !is_same_reader(stall, worst) && outage_of(stall) > MAX_PASSING_READ_OUTAGE);
        let others: BTreeSet<String> = others.map(|stall| self.name(stall.cluster, &stall.reader)).collect();
        if others.is_empty() {
            return String::new();
        }
        let who = names(others.into_iter().collect(), "other reader");
        format!("; {who} also stalled for over {}", about(MAX_PASSING_READ_OUTAGE))
    }

    /// Names a reader. Groups in different clusters can have the same name.
    fn name(&self, cluster: ClusterId, reader: &Reader) -> String {
        let name = reader.name(&self.deployment);
        match (reader, self.deployment.cluster_name(cluster)) {
            (Reader::Consumer(_), _) | (_, "") => name,
            (Reader::Group(_), cluster) => format!("{name} of {cluster}"),
        }
    }
}

fn of_activity(stalls: &[ReadStall], activity: Activity) -> impl Iterator<Item = &ReadStall> {
    stalls.iter().filter(move |stall| Activity::of(stall) == activity)
}

/// Returns the longest stall. Ties go to the first.
fn longest<'a>(stalls: impl Iterator<Item = &'a ReadStall>) -> Option<&'a ReadStall> {
    stalls.min_by_key(|stall| Reverse(outage_of(stall)))
}

fn is_same_reader(a: &ReadStall, b: &ReadStall) -> bool {
    a.cluster == b.cluster && a.reader == b.reader
}

/// Returns whether `part` is at least 90 % of `whole`.
fn is_most_of(part: Span, whole: Span) -> bool {
    part * 10 >= whole * 9
}

/// Formats a read outage. Rounding must not make one that causes DEGRADED look short enough for PASS.
fn outage(length: Span) -> String {
    let is_just_above = length > MAX_PASSING_READ_OUTAGE && about(length) == about(MAX_PASSING_READ_OUTAGE);
    if is_just_above { length.to_string() } else { about(length) }
}
