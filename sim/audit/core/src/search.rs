//! Best-first search for the cheapest changes that meet the goal. It starts with those that remove the weaknesses.
//! When a failure still misses the goal, its causes determine which changes are tried next.

use std::collections::{BTreeMap, BTreeSet};

use faultline_analysis::impact::CauseId;
use faultline_report::rerun::Budget;
use faultline_scenario::Scenario;

use super::advice::everyday::{Everyday, SideEffects};
use super::analysis::Analysis;
use super::change::Change;
use super::sample::Sample;
use super::subject::Subject;
use super::{Audit, Interrupted, Matrix, Outcome, repair, tuning};

/// Maximum number of cluster variants that one search simulates.
pub const MAX_CANDIDATES: usize = 40;

/// Changes that were simulated and met the goal.
#[derive(Clone, Debug)]
pub struct Recommendation {
    /// The changes, in the order in which they were applied.
    pub changes: Vec<Change>,
    /// The changed cluster.
    pub cluster: Scenario,
    /// Its results under all standard failures, on the same seeds.
    pub matrix: Vec<Outcome>,
}

/// The result of a search.
#[derive(Clone, Debug, Default)]
pub struct Search {
    /// The cheapest changes found.
    pub recommendation: Option<Recommendation>,
    /// Number of variants that were simulated.
    pub tried: usize,
    /// Whether the search stopped at [`MAX_CANDIDATES`] with candidates left.
    pub hit_limit: bool,
}

/// Returns whether the cluster met the goal in every failure that the goal covers.
pub fn meets_goal(matrix: &[Outcome]) -> bool {
    matrix.iter().all(|outcome| outcome.meets_goal != Some(false))
}

impl Audit<'_> {
    /// Searches for changes to a cluster whose results are `matrix`. A cluster that meets the goal gets none.
    ///
    /// # Errors
    /// The executor was interrupted.
    pub fn search(&self, cluster: &Scenario, matrix: &[Outcome]) -> Result<Search, Interrupted> {
        let subject = Subject::of(cluster);
        Ok(find(self, &subject, &Analysis::of(&subject, self.goal), matrix)?.0)
    }
}

/// A cluster that meets the goal.
#[derive(Clone, Debug)]
pub struct Fixed {
    /// The cluster.
    pub subject: Subject,
    /// Its analysis.
    pub analysis: Analysis,
    /// Its results.
    pub matrix: Matrix,
}

/// Like [`Audit::search`], and also returns the fixed cluster. That comes without a recommendation if it is enough to
/// end the cluster's current problems.
///
/// # Errors
/// The executor was interrupted.
pub fn find(
    audit: &Audit<'_>,
    subject: &Subject,
    analysis: &Analysis,
    matrix: &[Outcome],
) -> Result<(Search, Option<Fixed>), Interrupted> {
    if analysis.is_incomplete() {
        return Ok((Search::default(), None));
    }

    let goal = audit.goal;
    let healed = subject.healed();
    let mut search = Search::default();
    let mut queue = Queue::default();
    let everyday = Everyday::of(healed.clone());
    // The cheapest changes that meet the goal, but make the stop of a broker unsafe. Any others are better.
    let mut last_resort = None;
    if analysis.misses().next().is_some() {
        queue.extend(&[], repair::changes(&healed, goal));
    } else {
        // It may be enough that today's problems end.
        if !meets_goal(matrix) && analysis.findings.iter().any(|weakness| weakness.problem.is_current()) {
            queue.extend(&[], [Vec::new()]);
        }
        queue.extend(&[], tuning::probes(subject, &causes(matrix)));
        queue.extend(&[], tuning::proposals(subject, &causes(matrix), goal.max_outage));
    }

    while let Some((_, changes)) = queue.waiting.pop_first() {
        if search.tried == MAX_CANDIDATES {
            search.hit_limit = true;
            break;
        }

        // Skip invalid combinations, such as a timeout below its heartbeat interval.
        let Ok(subject) = healed.with(&changes, goal) else { continue };
        let analysis = Analysis::of(&subject, goal);
        if analysis.misses().next().is_some() {
            continue;
        }

        search.tried += 1;
        let sample = Sample::of(&subject, &analysis);
        let mut covered = sample.failures(&subject, goal);
        covered.retain(|failure| goal.survive.contains(&failure.kind));
        // Most candidates miss the goal with every seed, so try a single seed first.
        let mut matrix = Matrix::run(audit, &sample, &covered, &|_| vec![audit.seeds.start])?;
        if meets_goal(&matrix.outcomes) {
            matrix = Matrix::of(audit, &subject, &analysis)?;
        }

        if meets_goal(&matrix.outcomes) {
            // The analysis decides this without a run.
            if !everyday.compare(subject.clone(), &mut Budget { runs: 0, events: 0 }).blocks_stops {
                return Ok(search.concluded(changes, Fixed { subject, analysis, matrix }));
            }
            queue.extend(&changes, tuning::proposals(&subject, &[CauseId::MinIsr].into(), goal.max_outage));
            last_resort.get_or_insert((changes, Fixed { subject, analysis, matrix }));
            continue;
        }
        queue.extend(&changes, tuning::probes(&subject, &causes(&matrix.outcomes)));
        queue.extend(&changes, tuning::proposals(&subject, &causes(&matrix.outcomes), goal.max_outage));
    }
    Ok(match last_resort {
        Some((changes, fixed)) => search.concluded(changes, fixed),
        None => (search, None),
    })
}

impl Search {
    /// Ends the search with the changes that give the `fixed` cluster.
    fn concluded(mut self, changes: Vec<Change>, fixed: Fixed) -> (Self, Option<Fixed>) {
        if !changes.is_empty() {
            let cluster = fixed.subject.scenario.clone();
            self.recommendation = Some(Recommendation { changes, cluster, matrix: fixed.matrix.outcomes.clone() });
        }
        (self, Some(fixed))
    }
}

impl Fixed {
    /// Compares this cluster in the everyday failures with the one `before` the changes, as the fix of a run is.
    pub fn side_effects(&self, before: &Subject, mut budget: Budget) -> SideEffects {
        Everyday::of(before.healed()).compare(self.subject.clone(), &mut budget)
    }
}

/// The candidates by cost, and then by age.
#[derive(Default)]
struct Queue {
    waiting: BTreeMap<(u32, usize), Vec<Change>>,
    seen: Vec<Vec<Change>>,
}

impl Queue {
    fn extend(&mut self, changes: &[Change], proposals: impl IntoIterator<Item = Vec<Change>>) {
        for all in proposals.into_iter().map(|more| combine(changes, more)) {
            if !self.seen.iter().any(|seen| seen.len() == all.len() && all.iter().all(|change| seen.contains(change))) {
                self.seen.push(all.clone());
                self.waiting.insert((all.iter().map(Change::cost).sum(), self.seen.len()), all);
            }
        }
    }
}

/// Returns the causes of the failures that missed the goal.
fn causes(outcomes: &[Outcome]) -> BTreeSet<CauseId> {
    let missed =
        || outcomes.iter().filter(|outcome| outcome.meets_goal == Some(false)).flat_map(|outcome| &outcome.causes);
    CauseId::ALL.iter().copied().filter(|id| missed().any(|cause| cause.id == id.word())).collect()
}

/// Concatenates changes. A later value of a setting replaces an earlier one.
fn combine(changes: &[Change], more: Vec<Change>) -> Vec<Change> {
    let key = |change: &Change| if let Change::Setting { key, .. } = change { Some(*key) } else { None };
    let is_kept = |change: &&Change| key(change).is_none() || more.iter().all(|other| key(other) != key(change));
    let mut kept: Vec<Change> = changes.iter().filter(is_kept).cloned().collect();

    kept.retain_mut(|change| {
        let Change::TopicSetting { topics, key, .. } = change else { return true };
        for later in &more {
            if let Change::TopicSetting { topics: replaced, key: same, .. } = later {
                topics.retain(|topic| same != key || !replaced.contains(topic));
            }
        }
        !topics.is_empty()
    });
    [kept, more].concat()
}
