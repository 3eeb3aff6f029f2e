//! Decides over all cases of a campaign what is worse than on the baseline.

use std::collections::{BTreeMap, BTreeSet};

use faultline_analysis::timeline::{about, grouped, many};
use faultline_report::result::evidence::{Evidence, Sample};
use faultline_report::result::marks::evidence;
use faultline_run::guard::PANIC;
use faultline_types::time::Span;
use serde::Serialize;

use super::{Baseline, chance};
use crate::fuzz::case::{Failure, NOT_REPRODUCIBLE};
use crate::fuzz::sample::LOST_RECORDS;
use crate::fuzz::scored::ScoredCase;

/// The failure of the smallest case in which a figure is worse than on the baseline.
pub const SLOWDOWN: &str = "baseline.slowdown";
/// The failure of the smallest case with a logged error that the baseline lacks.
pub const NEW_ERROR: &str = "baseline.new-error";

/// Two times count as equal within this span, or within [`MIN_SHARE`].
const MIN_TIME: Span = Span::from_ms(500);
/// The denominator of the share of the lower figure by which two figures must differ.
const MIN_SHARE: u64 = 5;

/// The result of a comparison.
#[derive(Clone, Debug, Serialize)]
pub struct Comparison {
    /// The build that was compared with.
    pub baseline: Baseline,
    /// Number of cases that ran on both builds.
    pub compared: u64,
    /// Number of cases that the baseline cannot run.
    pub incomparable: u64,
    /// What is worse beyond chance, with the smallest case first.
    pub worse: Vec<Difference>,
    /// What is better beyond chance.
    pub better: Vec<Difference>,
    /// What looks worse, such as a failure that the baseline never had, but is too rare to tell from chance.
    pub undecided: Vec<Difference>,
    /// Number of failed cases that do not count.
    pub excused: u64,
    /// The undecided failures that the baseline never had.
    #[serde(skip)]
    unexplained: Vec<Difference>,
}

impl Comparison {
    /// Says why the comparison cannot pass a campaign, if so.
    pub fn doubt(&self) -> Option<String> {
        if self.compared == 0 && self.incomparable > 0 {
            return Some("the baseline could run none of them. Choose another --baseline, or `none`.".to_owned());
        }
        let Difference { subject, seed, .. } = self.unexplained.first()?;
        Some(format!(
            "only the tested jars had the failure {subject}, as with seed {seed}, and too rarely to rule out chance. Run \
             more seeds, or examine that one with `--baseline none`."
        ))
    }
}

/// A failure, a logged error or a figure in which the builds differ.
#[derive(Clone, Debug, Serialize)]
pub struct Difference {
    /// The kind of failure or error, or the name of the figure.
    pub subject: String,
    /// Number of cases in which the build under test was worse.
    pub worse: u64,
    /// Number of cases in which it was better.
    pub better: u64,
    /// The case with the fewest faults.
    pub seed: u64,
    /// Its number of faults.
    pub faults: usize,
    /// A sentence with the counts and that case.
    pub text: String,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum Topic {
    Failure,
    Error,
    Figure,
}

/// The cases in which the builds differ in one subject, each as its number of faults and its seed.
#[derive(Debug, Default)]
struct Tally {
    worse: BTreeSet<(usize, u64)>,
    better: BTreeSet<(usize, u64)>,
}

/// Returns whether a case's failure does not count, as far as the case alone can tell.
pub(in crate::fuzz) fn is_excused(case: &ScoredCase) -> bool {
    let (Some(failure), Some(evidence)) = (&case.failure, evidence(&case.more.marks)) else { return false };
    // A gate that was added to a stored campaign has not been applied to the baseline.
    let was_compared = evidence.baseline.is_some() && evidence.tested.failure.is_some();
    was_compared
        && ![PANIC, NOT_REPRODUCIBLE].contains(&failure.law.as_str())
        && !evidence.trials.is_some_and(chance::fails_more_often)
}

/// Compares the builds, and changes the results so that exactly the differences for the worse are failures.
pub fn settle(baseline: Baseline, results: &mut BTreeMap<u64, ScoredCase>) -> Comparison {
    let all = results.values().filter_map(|case| Some((case.seed, evidence(&case.more.marks)?.clone())));
    let pairs: BTreeMap<u64, Evidence> = all.filter(|(_, evidence)| evidence.baseline.is_some()).collect();
    let mut comparison = Comparison {
        baseline,
        compared: pairs.len() as u64,
        incomparable: (results.len() - pairs.len()) as u64,
        worse: Vec::new(),
        better: Vec::new(),
        undecided: Vec::new(),
        excused: 0,
        unexplained: Vec::new(),
    };

    for ((topic, subject), tally) in tally(&pairs) {
        let (worse, better) = (tally.worse.len() as u64, tally.better.len() as u64);
        let describe = |case: &(usize, u64)| describe(topic, subject, &tally, *case, &pairs[&case.1]);
        let is_proven = |(_, seed): &&(usize, u64)| pairs[seed].trials.is_some_and(chance::fails_more_often);
        let is_worse = chance::is_lopsided(worse, better);

        if topic == Topic::Failure
            && let Some(case) = tally.worse.iter().find(|case| is_worse || is_proven(case))
        {
            comparison.worse.push(describe(case));
            for (_, seed) in tally.worse.iter().filter(|_| is_worse) {
                results.entry(*seed).and_modify(|case| case.result.failure = case.finding().cloned());
                results.entry(*seed).and_modify(|case| case.allowed = None);
            }
        } else if is_worse {
            // A case has one failure, so prefer one that has none yet.
            let free = tally.worse.iter().find(|(_, seed)| results[seed].failure.is_none());
            let Some(case) = free.or(tally.worse.first()) else { continue };
            let difference = describe(case);
            results.entry(case.1).and_modify(|case| fail(case, topic, &difference));
            comparison.worse.push(difference);
        } else if chance::is_lopsided(better, worse) {
            comparison.better.extend(tally.better.first().map(describe));
        } else if topic == Topic::Failure && !pairs.values().any(|pair| baseline_has(pair, subject)) {
            comparison.undecided.extend(tally.worse.first().map(describe));
            comparison.unexplained.extend(tally.worse.first().map(describe));
        } else if chance::is_suspicious(worse, better) {
            comparison.undecided.extend(tally.worse.first().map(describe));
        }
    }

    for list in [&mut comparison.worse, &mut comparison.better, &mut comparison.undecided] {
        list.sort_by_key(|difference| (difference.faults, difference.seed));
    }
    comparison.excused = results.values().filter(|case| case.allowed.is_some()).count() as u64;
    comparison
}

fn baseline_has(pair: &Evidence, kind: &str) -> bool {
    let is = |sample: &Sample| sample.failure.as_deref() == Some(kind);
    pair.baseline.as_ref().is_some_and(is) || is(&pair.tested) && pair.trials.is_some_and(|it| it.baseline > 0)
}

fn fail(case: &mut ScoredCase, topic: Topic, difference: &Difference) {
    case.allowed = None;
    let at_ns = case.virtual_ns;
    case.failure.get_or_insert_with(|| Failure {
        law: if topic == Topic::Figure { SLOWDOWN } else { NEW_ERROR }.to_owned(),
        at_ns,
        what: difference.text.clone(),
        signature: difference.subject.clone(),
        faults: difference.faults,
        replay: None,
    });
}

fn tally(pairs: &BTreeMap<u64, Evidence>) -> BTreeMap<(Topic, &str), Tally> {
    let mut all: BTreeMap<_, Tally> = BTreeMap::new();
    for (seed, pair) in pairs {
        let Some(baseline) = &pair.baseline else { continue };
        for subject in disadvantages(&pair.tested, baseline) {
            all.entry(subject).or_default().worse.insert((pair.faults, *seed));
        }
        for subject in disadvantages(baseline, &pair.tested) {
            all.entry(subject).or_default().better.insert((pair.faults, *seed));
        }
    }
    all
}

/// Lists the subjects in which one run is worse than the other.
fn disadvantages<'a>(own: &'a Sample, other: &Sample) -> Vec<(Topic, &'a str)> {
    let mut found = Vec::new();
    if let Some(kind) = own.failure.as_deref().filter(|_| own.failure != other.failure) {
        found.push((Topic::Failure, kind));
    }
    // A run that has failed early has had less time to log errors.
    for kind in own.errors.keys().filter(|kind| other.failure.is_none() && !other.errors.contains_key(*kind)) {
        found.push((Topic::Error, kind));
    }
    for (name, value) in &own.figures {
        let margin = |lower: u64| (lower / MIN_SHARE).max(if name == LOST_RECORDS { 0 } else { MIN_TIME.as_ns() });
        if other.figures.get(name).is_some_and(|lower| *value > lower + margin(*lower)) {
            found.push((Topic::Figure, name));
        }
    }
    found
}

fn describe(topic: Topic, subject: &str, tally: &Tally, (faults, seed): (usize, u64), pair: &Evidence) -> Difference {
    let (worse, better) = (tally.worse.len() as u64, tally.better.len() as u64);
    let cases = many(worse, "schedule");
    let smallest = format!("seed {seed} ({})", many(faults as u64, "fault"));
    let text = if topic == Topic::Figure {
        let show = |sample: Option<&Sample>| {
            let value = sample.and_then(|sample| sample.figures.get(subject)).copied().unwrap_or_default();
            if subject == LOST_RECORDS { grouped(value) } else { about(Span::from_ns(value)) }
        };
        let (more, less) = if subject == LOST_RECORDS { ("more", "fewer") } else { ("slower", "faster") };
        let (own, other) = (show(Some(&pair.tested)), show(pair.baseline.as_ref()));
        format!(
            "{subject}: {more} in {cases} and {less} in {better}; {own} against the baseline's {other} with {smallest}"
        )
    } else {
        let logged = if topic == Topic::Error { "logged " } else { "" };
        let trials = pair.trials.filter(|trials| topic == Topic::Failure && chance::fails_more_often(*trials));
        let trials = trials.map(|it| {
            format!(
                ", which fails {} of {} runs with other timing, and {} on the baseline",
                it.tested, it.runs, it.baseline
            )
        });
        format!(
            "{logged}{subject}: in {cases} only on this build and in {better} only on the baseline; the smallest is {smallest}{}",
            trials.unwrap_or_default()
        )
    };
    Difference { subject: subject.to_owned(), worse, better, seed, faults, text }
}

#[cfg(test)]
mod tests;
