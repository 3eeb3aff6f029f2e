//! The verdict of the check before maintenance, as text and as JSON.

mod assumptions;
mod coordinators;
mod deferrals;
mod extremes;
mod figures;
mod fixes;
mod links;
mod migration;
mod procedure;
mod recheck;
mod remedies;

use std::collections::BTreeSet;

use faultline_analysis::timeline::{about, many};
use faultline_audit_core::advice::maintenance::Fix;
use faultline_audit_core::maintenance::{Check, Condition, Effect, Partitions, Timing};
use faultline_report::result::answer::Status;
use faultline_report::result::gates::Gates;
use faultline_report::text::summary;
use faultline_scenario::Scenario;
use faultline_scenario::census::{Census, CensusTopic, Fact, MigrationPhase, Unread};
use faultline_scenario::not_simulated::first_few;
use faultline_scenario::placement;
use faultline_types::id::{BrokerId, ClusterId};
use faultline_types::time::Span;
use serde_json::{Value, json};

use self::extremes::Extremes;
pub use self::extremes::unread_timers;
use self::figures::{catch_up, stall};
pub use self::migration::HiddenTarget;
pub use self::recheck::WithCheck;
use super::report::{CANNOT_JUDGE, Rows};
use super::settle::Settlement;

/// Number of topics, and of partitions in each, that a row lists unless it is verbose.
const MAX_LISTED: usize = 12;

/// The origin of the cluster's state.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Source {
    /// The running cluster, which does not show the state of ZooKeeper.
    Live,
    /// The output of `kafka-topics --describe`, which shows only brokers.
    Listing,
    /// That output without the brokers' files.
    Topics,
    /// A scenario, which states everything.
    Scenario,
}

/// A check with its verdict.
#[derive(Debug)]
pub struct Report {
    check: Check,
    source: Source,
    /// Runs on unread values would mislead.
    can_simulate: bool,
    /// The results of the simulation.
    timing: Option<Timing>,
    /// A sentence on a coordinator's load that is too long at any plausible rate.
    slow_load: Option<String>,
    /// The unread parts of the input that the user has accepted.
    assumed: Vec<String>,
    /// The reasons why a maintenance without affected partitions may still be unsafe.
    doubts: Vec<String>,
    /// The unread parts and timers behind those doubts.
    settlement: Settlement,
    /// The verdicts at the extremes of the unread timers, if the schedule uses any.
    extremes: Option<Extremes>,
    /// The unread timers on which the verdict does not depend.
    bounded: Vec<String>,
    /// The tested fixes; `None` without a search.
    fixes: Option<Vec<Fix>>,
}

impl Report {
    /// Like [`Self::new`], and takes the timers as they are, even if they are unread.
    fn as_stated(scenario: &Scenario, census: Census, source: Source, gates: &Gates) -> Result<Self, String> {
        let mut report = Self::without_runs(scenario, census, source)?;
        report.check_loads(scenario, gates);
        if report.can_simulate {
            match report.check.simulate(scenario, gates) {
                Ok(mut timing) => {
                    report.doubts.extend(timing.doubt.take());
                    report.timing = Some(timing);
                }
                Err(why) => report.doubts.push(format!("{why}.")),
            }
        }
        Ok(report)
    }

    /// Like [`Self::new`], without the simulation, which can only withdraw a SAFE.
    ///
    /// # Errors
    /// A step cannot succeed.
    pub fn without_runs(scenario: &Scenario, census: Census, source: Source) -> Result<Self, String> {
        let check = Check::of(scenario, census, source == Source::Live)?;
        let census = &check.subject.census;

        // Sites and clients do not decide which partitions a stop affects.
        let decides = |unread: &Unread| {
            Fact::ALL.iter().any(|fact| !matches!(fact, Fact::Sites | Fact::Acks) && unread.affects(*fact))
        };
        let mut unread = census.all_unread(scenario);
        unread.retain(decides);
        let is_whole = census.reading.unanswered.is_empty() && !census.reading.has_lost_quorum;
        let can_simulate = is_whole && (unread.is_empty() && source != Source::Topics || census.assumes_unread);

        // Strimzi checks the quorum itself, so a voter that is down would only block its roll.
        if source != Source::Listing || !procedure::is_only_strimzi(scenario) {
            unread.extend(missing_in(source, &check));
        }
        unread.extend(links::unknown_watermarks(&check));
        unread.extend(links::suspect_link(&check));
        if let Some((follower, leader)) = check.effects.iter().flat_map(|effect| &effect.broken_links).next() {
            let problem =
                format!("it replicates nothing from broker {leader}, so either may be cut off from other servers");
            let remedy = format!("Waiting may not help: check their network, and the log of broker {follower}.");
            unread.push(Unread::new(format!("broker {follower}"), problem, remedy));
        }

        // `--set unread=assume` does not settle a missing answer, since there is no value to accept.
        let mut doubts = Vec::from_iter(unanswered(census));
        doubts.extend(links::stuck_watermarks(&check));
        let mut assumed = Vec::new();
        let mut settlement = Settlement::default();
        if !census.assumes_unread {
            settlement.add(unread.clone());
        }
        for unread in unread {
            // A fact that the whole source lacks has no place.
            let problem = if unread.place.is_empty() { unread.problem.clone() } else { unread.to_string() };
            if census.assumes_unread {
                assumed.push(format!("The import's values are right, although {problem}."));
            } else {
                doubts.push(format!("{problem}. {}", unread.remedy).trim_end().to_owned());
            }
        }

        doubts.extend(deferrals::doubt(&check.effects));
        let undecided: BTreeSet<&String> = check.effects.iter().flat_map(|effect| &effect.undecided).collect();
        if !undecided.is_empty() {
            let names = first_few(&Vec::from_iter(undecided));
            doubts.push(format!("the replicas of {names} are unknown, and may be too few. Use --bootstrap-server."));
        }
        Ok(Self {
            check,
            source,
            can_simulate,
            timing: None,
            slow_load: None,
            assumed,
            doubts,
            settlement,
            extremes: None,
            bounded: Vec::new(),
            fixes: None,
        })
    }

    /// Returns whether the maintenance is known to be safe.
    pub fn is_safe(&self) -> bool {
        !self.is_unsafe() && self.doubts.is_empty()
    }

    /// Returns the status that the verdict amounts to.
    pub fn status(&self) -> Status {
        if self.is_unsafe() {
            Status::Fail
        } else if self.doubts.is_empty() {
            Status::Pass
        } else {
            Status::CannotJudge
        }
    }

    /// Returns the unread parts of the input, if the verdict is `CANNOT JUDGE`.
    pub fn settlement(&self) -> Option<&Settlement> {
        (self.verdict() == CANNOT_JUDGE).then_some(&self.settlement)
    }

    /// Returns whether a timer or the timing makes it unsafe, for which an ordinary run may find a fix.
    pub fn needs_run(&self) -> bool {
        // No run has the real write rate.
        let is_simulated = self.timing.as_ref().is_some_and(|it| it.harm.is_some() || it.crash_loop.is_some());
        is_simulated && !self.check.effects.iter().any(Effect::is_unsafe)
    }

    fn is_unsafe(&self) -> bool {
        self.check.effects.iter().any(Effect::is_unsafe) || self.harm().is_some() || self.slow_load.is_some()
    }

    fn verdict(&self) -> &'static str {
        if self.is_unsafe() {
            "UNSAFE"
        } else if self.doubts.is_empty() {
            "SAFE"
        } else {
            CANNOT_JUDGE
        }
    }

    /// Counts the partitions, without those of internal topics that the input does not list.
    fn partitions(&self) -> u64 {
        let topics = self.check.subject.census.topics.iter();
        let listed = topics.filter(|topic| !topic.placement.is_empty() || !CensusTopic::is_internal(&topic.name));
        listed.map(|topic| u64::from(topic.partitions)).sum()
    }

    fn harm(&self) -> Option<String> {
        let timing = self.timing.as_ref()?;
        match &timing.harm {
            Some(harm) => Some(format!("In a simulation, {}.", harm.trim_end_matches('.'))),
            None => timing.crash_loop.clone().or_else(|| timing.roll_harm.clone()),
        }
    }

    /// Returns the first unsafe effect, or else the one with the least margin.
    fn worst(&self) -> &Effect {
        let effects = &self.check.effects;
        let tightest = effects
            .iter()
            .rev()
            .max_by_key(|effect| (weakest_broker(effect).map(|(_, count)| count), effect.down.nodes.len()));
        effects.iter().find(|effect| effect.is_unsafe()).or(tightest).expect("a maintenance has a stop or a step")
    }

    fn headline(&self) -> String {
        let worst = self.worst();
        let action = self.action(worst);
        if let Some(reason) = self.lost_zookeeper() {
            return format!("{action} is not safe, because {reason}.");
        }
        if worst.quorum.is_lost {
            let quorum = if self.check.subject.scenario.is_kraft() { "an active controller" } else { "ZooKeeper" };
            return format!("{action} is not safe, because no broker can reach {quorum}: no leader could be replaced.");
        }

        let mut harms = Vec::new();
        if worst.quorum.margin().is_none() {
            harms.push("the quorum without a majority".to_owned());
        }
        if let Some(brokers) = named("broker", &worst.stranded) {
            let is_kraft = self.check.subject.scenario.is_kraft();
            let lost = if is_kraft { "a sure way to the next active controller" } else { "ZooKeeper" };
            harms.push(format!("{brokers} without {lost}"));
        }
        harms.extend(worst.affected.iter().map(|(condition, all)| format!("{} {}", counted(all), words(*condition))));
        if !harms.is_empty() {
            return format!("{action} leaves {}.{}", harms.join(" and "), self.uncounted(worst).unwrap_or_default());
        }

        if let Some(harm) = self.harm().or_else(|| self.slow_load.clone()) {
            return harm;
        }
        if let Some(headline) = self.extremes.as_ref().and_then(|extremes| extremes.headline.clone()) {
            return headline;
        }
        if let Some(doubt) = self.doubts.first() {
            // A doubt that starts with its place is no clause.
            let is_clause = doubt.split(". ").next().is_some_and(|first| !first.contains(": "));
            let joint = if is_clause { "" } else { "the answer is open: " };
            return format!("No known partition is affected, but {joint}{doubt}");
        }

        let all = many(self.partitions(), "partition");
        let action = if self.check.effects.len() > 1 { "The maintenance" } else { &action };
        format!("{action} takes none of {all} offline or below min ISR.")
    }

    /// Returns a sentence on the topics with unknown replicas, if they go offline anyway because no broker is left.
    fn uncounted(&self, effect: &Effect) -> Option<String> {
        if effect.undecided.is_empty() || !self.check.running_brokers().is_subset(&effect.down.nodes) {
            return None;
        }
        Some(format!(" No broker is left, so all partitions of {} go offline too.", first_few(&effect.undecided)))
    }

    /// Names an effect's cause: `Stopping broker 3`.
    fn action(&self, effect: &Effect) -> String {
        let kafka = &self.check.subject.scenario.cluster.kafka;
        let (brokers, controllers): (Vec<&BrokerId>, Vec<_>) =
            effect.down.nodes.iter().partition(|id| kafka.broker(**id).is_some());
        let names = [
            named("broker", brokers),
            named("controller", controllers),
            named("ZooKeeper server", &effect.down.servers),
        ];
        let names = Vec::from_iter(names.into_iter().flatten());
        match names[..] {
            [] => "The runbook".to_owned(),
            _ => format!("{} {}", if effect.down.is_abrupt { "Losing" } else { "Stopping" }, names.join(" and ")),
        }
    }

    /// Returns the report. Unless it `is_verbose`, it shortens long lists.
    pub fn text(&self, is_verbose: bool) -> String {
        let worst = self.worst();
        let limit = if is_verbose { usize::MAX } else { MAX_LISTED };
        let mut rows = Rows::new();
        for (condition, partitions) in &worst.affected {
            rows.push((label(*condition), listed(partitions, limit)));
        }

        let others = self.check.effects.iter().filter(|effect| effect.is_unsafe() && effect.down != worst.down);
        let others = Vec::from_iter(others.map(|effect| self.action(effect).to_lowercase()));
        if !others.is_empty() {
            rows.push(("Also", vec![format!("Unsafe too: {}.", first_few(&others))]));
        }

        let already = worst.already.iter().map(|(condition, all)| {
            format!("{} {} already: {}.", counted(all), words(*condition), first_few(&Vec::from_iter(all.keys())))
        });
        let stopped = named("node", &worst.stopped_already).map(|nodes| format!("Stopped already: {nodes}."));
        let steps = self.timing.as_ref().map(|timing| timing.steps_ns).filter(|span| *span > Span::ZERO);
        let is_in_headline = usize::from(!self.is_unsafe() && !self.doubts.is_empty());
        rows.extend([
            ("Groups", self.groups(worst, limit)),
            ("Wait", self.remedies(worst)),
            ("Deferred", Vec::from_iter(deferrals::describe(&self.check.effects))),
            ("Today", stopped.into_iter().chain(already).collect()),
            ("Stall", Vec::from_iter(self.timing.as_ref().map(|timing| stall(timing, worst, self.load_stalls())))),
            ("Load", self.loads()),
            ("Catch-up", self.timing.as_ref().map(catch_up).unwrap_or_default()),
            (
                "Duration",
                Vec::from_iter(steps.map(|span| format!("The steps took {} in the simulation.", about(span)))),
            ),
            ("Shutdown", Vec::from_iter(summary::sizes::shutdown(&self.check.subject.scenario))),
            ("Margin", self.margin(worst)),
            ("Migration", Vec::from_iter(self.phase())),
            ("Unread", self.doubts.iter().skip(is_in_headline).chain(&self.bounded).cloned().collect()),
            ("Assumed", self.caveats()),
            ("Links", self.link_tests(is_verbose)),
        ]);
        format!("{}\n{}", self.first_line(), super::text::rows(rows))
    }

    /// Returns the verdict with its headline.
    pub fn first_line(&self) -> String {
        format!("{}  {}", self.verdict(), self.headline())
    }

    fn groups(&self, effect: &Effect, limit: usize) -> Vec<String> {
        if let Some(why) = &self.check.subject.census.groups_error {
            return vec![format!("Not read: {why}.")];
        }

        let mut lines = Vec::new();
        for (name, group) in effect.groups.iter().take(limit) {
            let mut needs = Vec::new();
            if !group.topics.is_empty() {
                needs.push(format!("reads {}", first_few(&group.topics)));
            }
            if group.loses_commits {
                needs.push("commits to an affected partition".to_owned());
            }
            lines.push(format!("{name} {}. It is {} behind.", needs.join(", and "), many(group.lag, "record")));
        }
        if effect.groups.len() > limit {
            lines.push(format!("and {}", many((effect.groups.len() - limit) as u64, "more group")));
        }
        lines
    }

    fn has_observers(&self) -> bool {
        let mut partitions = self.check.subject.census.topics.iter().flat_map(|topic| &topic.placement);
        partitions.any(|partition| partition.observers > 0) || placement::has_observers(&self.check.subject.scenario)
    }

    fn voter(&self) -> &'static str {
        if self.check.subject.scenario.is_kraft() { "controller" } else { "ZooKeeper server" }
    }

    /// Returns the report as one line of JSON Lines, with complete lists.
    pub fn json(&self) -> Value {
        let stop = |effect: &Effect| {
            json!({
                "nodes": effect.down.nodes, "zookeeper_servers": effect.down.servers, "is_safe": !effect.is_unsafe(),
                "affected": effect.affected, "already": effect.already, "quorum": effect.quorum,
                "quorum_margin": effect.quorum.margin(), "next_failure": effect.next_failure,
                "wait_for": effect.awaited, "lacks_replicas": effect.lacks_replicas, "groups": effect.groups,
                "deferred": effect.deferral, "stranded": effect.stranded,
            })
        };
        json!({
            "type": "maintenance", "verdict": self.verdict(), "headline": self.headline(),
            "partitions": self.partitions(), "stops": Vec::from_iter(self.check.effects.iter().map(stop)),
            "coordinator_loads": self.check.loads,
            "simulation": self.timing.as_ref(), "unread": self.doubts, "extremes": self.extremes,
            "untested_links": self.links_json(), "stuck_partitions": self.stuck_json(), "windows": self.windows_json(),
            "caveats": self.caveats(), "groups_error": self.check.subject.census.groups_error,
            "migration": self.migrating(), "assumed_down": self.assumed_down_json(),
            "fixes": Vec::from_iter(self.fixes.iter().flatten().map(Fix::json)),
        })
    }
}

/// Returns the cluster whose servers a schedule stops, without any others; `None` if it concerns several.
pub fn target(all: &Scenario) -> Option<(ClusterId, Scenario)> {
    let first = all.faults.first()?.cluster;
    if all.faults.iter().any(|planned| planned.cluster != first) {
        return None;
    }
    // A fault that names a process need not record that process's cluster.
    let mut candidates = [first].into_iter().chain(all.cluster_ids().filter(|id| *id != first));
    candidates
        .find_map(|id| Some((id, super::subjects::alone(all, id).filter(|one| one.faults.len() == all.faults.len())?)))
}

/// Returns the doubt about the brokers that did not answer, with whether waiting helps.
fn unanswered(census: &Census) -> Option<String> {
    let failures = &census.reading.unanswered;
    let (brokers, first) = (named("broker", failures.keys())?, failures.values().next()?);
    Some(format!(
        "{brokers} did not answer ({first}). The cluster drops a broker that has failed or lost its session, so check \
         again in a minute. Waiting does not help if only this host cannot reach it."
    ))
}

/// Returns the deciding facts that a source does not show at all.
fn missing_in(source: Source, check: &Check) -> Option<Unread> {
    let cluster = &check.subject.scenario;
    let kafka = &cluster.cluster.kafka;
    let has_dedicated =
        kafka.quorum.iter().flat_map(|quorum| &quorum.controllers).any(|voter| kafka.broker(voter.id).is_none());
    let shows_voters = match source {
        Source::Topics => {
            let remedy = "Pass the brokers' files too, or use --bootstrap-server.";
            return Some(Unread::new("", "the listing shows neither the brokers' defaults nor the voters", remedy));
        }
        Source::Live => {
            let migrating = check.subject.census.reading.migrating.as_ref();
            cluster.is_kraft() && migrating.is_none_or(|migrating| migrating.phase != MigrationPhase::DualWrite)
        }
        Source::Listing => cluster.is_kraft() && !has_dedicated,
        Source::Scenario => true,
    };

    let stops_voter = check.effects.iter().any(|effect| effect.quorum.stopping > 0);
    if !stops_voter || shows_voters {
        return None;
    }
    let input = if source == Source::Live { "the brokers do" } else { "a listing of topics does" };
    let (voters, test) = if cluster.is_kraft() {
        (
            "controllers",
            "`kafka-metadata-quorum.sh --bootstrap-server HOST:PORT describe --replication` shows a recent fetch by each",
        )
    } else {
        ("ZooKeeper servers", "each answers `echo srvr | nc HOST 2181` as the leader or a follower")
    };
    let problem = format!("{input} not show whether the other {voters} are running");
    let mut remedy =
        format!("The quorum needs them while one is stopped. Check that {test}, and then pass --set unread=assume.");
    if source == Source::Listing && cluster.is_kraft() {
        remedy += " With --bootstrap-server, this check reads the quorum itself.";
    }
    Some(Unread::new("", problem, remedy))
}

/// Names servers of one kind: `broker 3`, or `brokers 2, 4 and 6`.
fn named(noun: &str, ids: impl IntoIterator<Item = impl ToString>) -> Option<String> {
    let ids = Vec::from_iter(ids.into_iter().map(|id| id.to_string()));
    Some(match ids.split_last()? {
        (only, []) => format!("{noun} {only}"),
        (last, others) if others.len() < MAX_LISTED => format!("{noun}s {} and {last}", others.join(", ")),
        _ => format!("{noun}s {}", first_few(&ids)),
    })
}

/// Returns the broker whose failure would affect the most partitions, with their number.
fn weakest_broker(effect: &Effect) -> Option<(BrokerId, u64)> {
    effect.next_failure.iter().rev().map(|(id, counts)| (*id, counts.values().sum())).max_by_key(|(_, count)| *count)
}

const fn label(condition: Condition) -> &'static str {
    match condition {
        Condition::UncleanElection => "Unclean",
        Condition::Offline => "Offline",
        Condition::BelowMinIsr => "Below min",
        Condition::Available => "Available",
    }
}

const fn words(condition: Condition) -> &'static str {
    match condition {
        Condition::UncleanElection => "to an unclean election, which can lose records",
        Condition::Offline => "offline",
        Condition::BelowMinIsr => "below min ISR",
        Condition::Available => "available",
    }
}

fn counted(partitions: &Partitions) -> String {
    many(partitions.values().map(|numbers| numbers.len() as u64).sum(), "partition")
}

/// Lists up to `limit` topics, each with as many partitions.
fn listed(partitions: &Partitions, limit: usize) -> Vec<String> {
    let topic = |(name, numbers): (&String, &Vec<usize>)| {
        let shown = Vec::from_iter(numbers.iter().take(limit).map(ToString::to_string)).join(", ");
        match numbers.len().saturating_sub(limit) {
            0 => format!("{name}: {shown}"),
            more => format!("{name}: {shown} and {more} more"),
        }
    };
    let mut lines = Vec::from_iter(partitions.iter().take(limit).map(topic));
    if partitions.len() > limit {
        lines.push(format!("and {} (--format json lists all)", many((partitions.len() - limit) as u64, "more topic")));
    }
    lines
}
