//! The harm that a change does in the everyday failures: one broker stopped, one killed, and a rolling restart.
//!
//! The analysis of the check before maintenance is exact for every partition and broker, but knows no timer and no
//! client. Runs of the audit's light sample add those.

use std::cell::OnceCell;
use std::collections::{BTreeMap, BTreeSet};

use faultline_analysis::impact::Recorder;
use faultline_analysis::timeline::{about, many};
use faultline_engine::kernel::waits::Inspecting;
use faultline_report::plan::Plan;
use faultline_report::rerun::budget::Budget;
use faultline_report::result::answer::{MAX_PASSING_OUTAGE, MAX_PASSING_READ_OUTAGE};
use faultline_report::result::{RunResult, SLOW_CATCH_UP};
use faultline_scenario::census::CensusTopic;
use faultline_scenario::fault::Fault;
use faultline_scenario::not_simulated::first_few;
use faultline_types::id::BrokerId;
use faultline_types::kafka::config::Acks;
use faultline_types::time::Span;
use serde::Serialize;

use crate::analysis::Analysis;
use crate::failure::{self, Failure, GRACE, Kind};
use crate::maintenance::{Down, Effect};
use crate::sample::Sample;
use crate::subject::Subject;
use crate::{Goal, Trial};

/// Two timings of one failure differ by a few heartbeats and back-offs, so a stall must grow by more.
const NOISE: Span = Span::from_secs(5);
/// Stands for the quorum among the names of topics, none of which can be empty.
const QUORUM: &str = "";

/// A failure that every cluster meets.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "snake_case")]
pub enum Routine {
    /// The controlled shutdown of one broker.
    Stop,
    /// SIGKILL for one broker.
    Kill,
    /// A rolling restart.
    Roll,
}

impl Routine {
    const ALL: [Self; 3] = [Self::Stop, Self::Kill, Self::Roll];

    const fn name(self) -> &'static str {
        match self {
            Self::Stop => "stopping a broker",
            Self::Kill => "the crash of a broker",
            Self::Roll => "a rolling restart",
        }
    }
}

/// One everyday failure after a change, compared with the same failure before it.
#[derive(Clone, Debug, Serialize)]
pub struct Comparison {
    /// The failure.
    pub failure: Routine,
    /// Whether it does more harm.
    pub worse: bool,
    /// The result, as a sentence.
    pub text: String,
}

/// The side effects of a change.
#[derive(Clone, Debug, Default)]
pub struct SideEffects {
    /// One comparison for each [`Routine`]; none if the scenario has no Kafka cluster.
    pub comparisons: Vec<Comparison>,
    /// Whether the stop of some broker was safe, and now takes out a partition or can lose records.
    pub blocks_stops: bool,
    /// Whether the stop of some broker takes out a topic, or the quorum, that it did not take out before.
    pub stops_writes: bool,
    /// The durability that the change gives up, as sentences.
    pub durability: Vec<String>,
}

impl SideEffects {
    /// Returns whether an everyday failure does more harm.
    pub fn is_worse(&self) -> bool {
        self.comparisons.iter().any(|comparison| comparison.worse)
    }

    /// Returns the sentences for a price: the durability that is lost, and the failures that became worse.
    pub fn price(&self) -> Vec<String> {
        let worse = self.comparisons.iter().filter(|comparison| comparison.worse);
        // A stop that is unsafe implies the same of a crash and of a roll.
        let shown = if self.stops_writes { 1 } else { Routine::ALL.len() };
        self.durability.iter().cloned().chain(worse.take(shown).map(|comparison| comparison.text.clone())).collect()
    }

    /// Adds the side effects in another cluster of the same scenario.
    pub fn add(&mut self, other: Self) {
        self.blocks_stops |= other.blocks_stops;
        self.stops_writes |= other.stops_writes;
        self.durability.extend(other.durability);
        for new in other.comparisons {
            match self.comparisons.iter_mut().find(|own| own.failure == new.failure) {
                Some(own) if own.worse && new.worse => own.text = format!("{} {}", own.text, new.text),
                Some(own) if new.worse => *own = new,
                Some(_) => {}
                None => self.comparisons.push(new),
            }
        }
    }
}

/// A cluster in the everyday failures. Each is simulated at most once, however many changes are compared with it.
pub struct Everyday {
    subject: Subject,
    /// The topics that each broker's stop takes out, and those that its crash does.
    outages: [Outages; 2],
    failures: OnceCell<Vec<(Routine, Failure)>>,
    runs: [OnceCell<Option<Trial>>; 3],
}

type Outages = BTreeMap<BrokerId, BTreeSet<String>>;

impl Everyday {
    /// Analyses a cluster. It is simulated only when a comparison needs that.
    pub fn of(subject: Subject) -> Self {
        let outages = [false, true].map(|is_abrupt| outages(&subject, is_abrupt));
        Self { subject, outages, failures: OnceCell::new(), runs: Default::default() }
    }

    /// Compares the cluster `after` a change with this one. That takes three light runs of the `budget`, and once
    /// up to three of this cluster. Without a budget, the analysis decides alone, and the texts say so.
    pub fn compare(&self, after: Subject, budget: &mut Budget) -> SideEffects {
        let after = Self::of(after);
        let [stopped, killed] = [0, 1].map(|index| new_outages(&self.outages[index], &after.outages[index]));
        let was_safe = |id: &BrokerId| self.outages[0].get(id).is_none_or(BTreeSet::is_empty);

        let mut comparisons = Vec::new();
        for failure in Routine::ALL {
            let outages = if failure == Routine::Kill { &killed } else { &stopped };
            let (worse, text) = if outages.is_empty() {
                self.simulated(&after, failure, budget)
            } else {
                (true, after.outage_text(failure, outages))
            };
            comparisons.push(Comparison { failure, worse, text });
        }

        // The check before maintenance also refuses a stop whose run does harm. Without `acks=all`, that depends on the
        // moment of the stop.
        let is_harmful = |cluster: &Self| {
            cluster.runs[Routine::Stop as usize].get()?.as_ref().map(Harms::of).map(|it| it.is_unsafe())
        };
        let becomes_harmful = is_harmful(&after) == Some(true) && is_harmful(self) != Some(true);
        let may_lose = becomes_harmful || !weaker_acks(&self.subject, &after.subject).is_empty();

        SideEffects {
            comparisons,
            blocks_stops: stopped.keys().any(was_safe) || may_lose && self.outages[0].keys().any(was_safe),
            stops_writes: !stopped.is_empty(),
            durability: lost_durability(&self.subject, &after.subject),
        }
    }

    /// Returns whether a failure's run is worse `after` a change, with the sentence for that.
    fn simulated(&self, after: &Self, failure: Routine, budget: &mut Budget) -> (bool, String) {
        let name = failure.name();
        let untested =
            || (false, format!("After this, {name} takes out no further partition. Its stall was not simulated."));
        let Some(new) = after.run(failure, budget).map(Harms::of) else { return untested() };

        // A failure without any harm is no worse than any other, so it needs no run from before the change.
        let mut harm = new.beyond(&Harms::default());
        if harm.is_some() {
            let Some(old) = self.run(failure, budget).map(Harms::of) else { return untested() };
            let index = usize::from(failure == Routine::Kill);
            let had_outage = !new_outages(&after.outages[index], &self.outages[index]).is_empty();
            harm = new.beyond(&Harms { had_outage, ..old });
        }
        (harm.is_some(), format!("After this, {name} {}.", harm.as_deref().unwrap_or("is no worse")))
    }

    /// Returns the run of a failure; `None` if the audit cannot sample the cluster, or the budget is used up.
    fn run(&self, routine: Routine, budget: &mut Budget) -> Option<&Trial> {
        let cell = &self.runs[routine as usize];
        if cell.get().is_none() && budget.runs == 0 {
            return None;
        }

        let run = cell.get_or_init(|| {
            let failures = self.failures.get_or_init(|| failures(&self.subject));
            let (_, failure) = failures.iter().find(|(own, _)| *own == routine)?;
            let plan = Plan::new(failure.scenario.clone(), 0.into());
            let mut recorder = Recorder::new(&plan.scenario);
            let finished = budget.run(0, || plan.begin().beyond_violations(), &mut Inspecting(&mut recorder)).ok()?;
            let result = RunResult::new(&plan.scenario, &finished, recorder);
            Some(crate::evaluate(failure, 0, &(finished, result)))
        });
        run.as_ref()
    }

    /// Describes the outages that a change adds.
    fn outage_text(&self, failure: Routine, outages: &Outages) -> String {
        let mut topics: BTreeSet<&str> = outages.values().flatten().map(String::as_str).collect();
        let mut effects = Vec::new();
        if topics.remove(QUORUM) {
            effects.push("losing the quorum".to_owned());
        }
        if !topics.is_empty() {
            effects.push(format!("stopping writes to {}", first_few(&Vec::from_iter(topics.iter()))));
        }
        let effect = effects.join(" and ");

        // A topic whose replicas are unknown is listed for every broker, although it may be on few.
        let count = self.outages[0].len();
        let is_everywhere = |name: &String| {
            self.subject
                .topic(name)
                .is_none_or(|it| !it.placement.is_empty() || usize::from(it.replication_factor) >= count)
        };
        let verb = if failure == Routine::Kill { "crash" } else { "be stopped" };
        let cluster = match self.subject.scenario.cluster_name.as_str() {
            "" => String::new(),
            name => format!(" of {name}"),
        };
        let subject = if failure == Routine::Roll {
            format!("the brokers{cluster} cannot be restarted in turn")
        } else if !outages.values().all(|own| own.iter().any(is_everywhere)) {
            format!("some brokers{cluster} cannot {verb}")
        } else if outages.len() == count {
            format!("no broker{cluster} can {verb}")
        } else {
            let ids = Vec::from_iter(outages.keys().map(ToString::to_string));
            let noun = if ids.len() == 1 { "broker" } else { "brokers" };
            format!("{noun} {}{cluster} cannot {verb}", first_few(&ids))
        };
        format!("After this, {subject} without {effect}.")
    }
}

/// The figures of one everyday failure that a change must not make worse.
#[derive(Default)]
#[expect(clippy::struct_excessive_bools, reason = "they are independent results of a run")]
struct Harms {
    loses_records: bool,
    is_blocked: bool,
    fails_sends: bool,
    never_recovers: bool,
    write_stall: Span,
    read_stall: Span,
    /// Whether the analysis finds an outage that the change removes.
    had_outage: bool,
}

impl Harms {
    fn of(trial: &Trial) -> Self {
        // The run may be too short for a copy, which holds up no client.
        let is_copying = trial.findings.iter().any(|finding| finding.kind == SLOW_CATCH_UP);
        Self {
            loses_records: trial.metrics.lost_records > 0,
            is_blocked: trial.is_blocked,
            fails_sends: trial.metrics.failed_sends > 0,
            never_recovers: !trial.metrics.recovered && !is_copying,
            write_stall: trial.covered_outage,
            read_stall: trial.metrics.more.read_outage_ns.unwrap_or_default(),
            had_outage: false,
        }
    }

    /// Returns whether the check before maintenance refuses a stop with this run.
    fn is_unsafe(&self) -> bool {
        self.loses_records || self.never_recovers
    }

    /// Describes the gravest harm that the `old` cluster did not have.
    fn beyond(&self, old: &Self) -> Option<String> {
        // Readers wait for nothing while writes are blocked, and the run of a cluster with an outage hits the broker
        // that causes it, which may lead nothing else. Such a run does not show the stall of an ordinary failover.
        let shows_stalls = !old.is_blocked && !old.had_outage && old.write_stall <= MAX_PASSING_OUTAGE;
        let stall = |noun: &str, old: Span, new: Span, tolerated: Span| {
            if new < old + NOISE.max(old / 2) {
                None
            } else if shows_stalls {
                Some(format!("stalls {noun} for {} instead of {}", about(new), about(old)))
            } else {
                (new > tolerated).then(|| format!("stalls {noun} for {}", about(new)))
            }
        };

        let harm = if self.loses_records && !old.loses_records {
            "can lose acknowledged records"
        } else if self.is_blocked && !old.is_blocked {
            "stops writes until the broker is back"
        } else if let Some(text) = stall("writes", old.write_stall, self.write_stall, MAX_PASSING_OUTAGE) {
            return Some(text);
        } else if self.fails_sends && !old.fails_sends {
            "makes sends fail"
        } else if let Some(text) = stall("reads", old.read_stall, self.read_stall, MAX_PASSING_READ_OUTAGE) {
            return Some(text);
        } else if self.never_recovers && !old.never_recovers {
            "leaves clients without recovery"
        } else {
            return None;
        };
        Some(harm.to_owned())
    }
}

/// Returns the topics that the failure of each broker takes out, with [`QUORUM`] if it takes out that.
fn outages(subject: &Subject, is_abrupt: bool) -> Outages {
    let mut all = Outages::new();
    for broker in subject.scenario.cluster.kafka.initial_brokers() {
        let effect = Effect::of(subject, subject, Down { nodes: [broker.id].into(), is_abrupt, ..Down::default() });
        let mut topics: BTreeSet<String> = effect.affected.values().flat_map(BTreeMap::keys).cloned().collect();
        topics.extend(effect.undecided);
        if effect.quorum.margin().is_none() {
            topics.insert(QUORUM.to_owned());
        }
        all.insert(broker.id, topics);
    }
    all
}

/// Returns the outages that exist only `after` a change.
fn new_outages(before: &Outages, after: &Outages) -> Outages {
    let mut new = Outages::new();
    for (id, topics) in after {
        let added = before.get(id).map_or_else(|| topics.clone(), |old| topics - old);
        if !added.is_empty() {
            new.insert(*id, added);
        }
    }
    new
}

/// Returns the everyday failures of a cluster's sample; none if the audit does not take such a cluster.
fn failures(subject: &Subject) -> Vec<(Routine, Failure)> {
    if crate::check(&subject.scenario).is_err() {
        return Vec::new();
    }

    let goal = Goal { survive: Vec::new(), max_outage: MAX_PASSING_OUTAGE, max_lost: 0 };
    let light = Subject { rate: None, ..subject.clone() };
    let sample = Sample::of(&light, &Analysis::of(&light, &goal));
    let standard = failure::standard(&sample.scenario, goal.max_outage);
    let first = |kind| standard.iter().find(|failure| failure.kind == kind).cloned();

    let mut stop = first(Kind::BrokerKilled);
    for planned in stop.iter_mut().flat_map(|failure| &mut failure.scenario.faults) {
        if let Fault::Kill { process } = planned.fault {
            planned.fault = Fault::Stop { process, grace: GRACE };
        }
    }
    let all = [stop, first(Kind::BrokerKilled), first(Kind::RollingRestart)];
    Routine::ALL.into_iter().zip(all).filter_map(|(routine, failure)| Some((routine, failure?))).collect()
}

/// Returns the topics whose producers no longer use `acks=all` after a change.
fn weaker_acks<'a>(before: &Subject, after: &'a Subject) -> Vec<&'a String> {
    let is_weaker = |topic: &&CensusTopic| before.acks(topic) == Acks::All && after.acks(topic) != Acks::All;
    after.census.topics.iter().filter(is_weaker).map(|topic| &topic.name).collect()
}

/// Describes the guarantees that a change gives up. No single failure of a healthy cluster need show their loss.
pub(super) fn lost_durability(before: &Subject, after: &Subject) -> Vec<String> {
    let [mut copies, mut elections] = [const { Vec::new() }; 2];
    let earlier: BTreeMap<&str, _> = before.census.topics.iter().map(|topic| (topic.name.as_str(), topic)).collect();
    for new in &after.census.topics {
        let Some(old) = earlier.get(new.name.as_str()) else { continue };
        if before.min_isr(old) > 1 && after.min_isr(new) == 1 {
            copies.push(&new.name);
        }
        if !before.is_unclean(old) && after.is_unclean(new) {
            elections.push(&new.name);
        }
    }

    let losses = [
        (weaker_acks(before, after), "the crash of a leader"),
        (copies, "the loss of a leader that is alone in its ISR"),
        (elections, "the election of a replica that is out of sync"),
    ];
    let mut sentences = Vec::new();
    for (topics, event) in losses.into_iter().filter(|(topics, _)| !topics.is_empty()) {
        let names = if topics.len() > 4 { many(topics.len() as u64, "topic") } else { first_few(&topics) };
        sentences.push(format!("It gives up durability: {event} can then lose acknowledged records of {names}."));
    }
    sentences
}

#[test]
fn a_stall_is_not_compared_with_a_run_that_could_not_show_it() {
    let stalls = |seconds| Harms { read_stall: Span::from_secs(seconds), ..Harms::default() };
    assert_eq!(stalls(17).beyond(&stalls(10)).unwrap(), "stalls reads for 17 s instead of 10 s");

    for old in [Harms { is_blocked: true, ..stalls(0) }, Harms { had_outage: true, ..stalls(0) }] {
        assert_eq!(stalls(7).beyond(&old), None);
        assert!(!stalls(100).beyond(&old).unwrap().contains("instead of"));
    }
}
