//! Conditions that only the real host can decide.
//!
//! The first run of a script takes the branch that has an effect, and its files are the result. The script then runs
//! again on copies of the hosts, with each such condition decided the other way. A deciding setting that comes out
//! differently is in doubt. This also covers the values that reach a file through variables and functions.

use std::collections::{BTreeMap, BTreeSet, VecDeque};
use std::hash::{DefaultHasher, Hash, Hasher};

use super::{Shell, words};
use crate::setup::doubts::{self, Doubt};
use crate::setup::start::{Handover, Variable};
use crate::setup::{Machines, Origin, Stored};

/// Maximum number of further runs of one script, and of commands in all of them.
const MAX_RUNS: usize = 400;
const MAX_STEPS: usize = 200_000;
/// Maximum number of conditions of which all pairs are tried too.
const MAX_PAIRED: usize = 8;

/// A condition in a script.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct Site {
    origin: Origin,
    /// Tells the conditions of one line apart.
    hash: u64,
    /// The subject of "... is not followed".
    what: &'static str,
}

/// The subject for an `if`, a `case`, a loop, `&&` or `||`.
pub(super) const CONDITION: &str = "this condition, which depends on the host,";

/// The decisions of one run.
#[derive(Default)]
pub(super) struct Decisions {
    /// The option to take at each site that departs from the first run, whose options are all 0.
    forced: BTreeMap<Site, usize>,
    /// The sites that were reached, each with its number of options.
    reached: BTreeMap<Site, usize>,
    /// Number of decisions so far.
    pub(super) count: usize,
    /// Whether the run has departed from the first.
    pub(super) has_departed: bool,
}

/// The end of one run.
pub(super) struct Outcome {
    pub(super) decisions: Decisions,
    pub(super) handover: Option<Handover>,
    /// Whether the script reported a failure, so that nobody runs a cluster on what it left.
    pub(super) has_failed: bool,
}

impl Shell<'_, '_> {
    /// Picks one of `count` options at the current line. The first run picks 0.
    pub(super) fn choose(&mut self, what: &'static str, subject: impl Hash, count: usize) -> usize {
        let mut hasher = DefaultHasher::new();
        subject.hash(&mut hasher);
        let site = Site { origin: self.origin.clone(), hash: hasher.finish(), what };
        let option = self.decisions.forced.get(&site).copied().unwrap_or(0);
        self.decisions.reached.insert(site, count);
        self.decisions.count += 1;
        self.decisions.has_departed |= option > 0;
        option
    }

    /// Returns whether this run takes the other of two options.
    pub(super) fn departs(&mut self, what: &'static str, subject: impl Hash) -> bool {
        self.choose(what, subject, 2) > 0
    }
}

/// Runs a script on `machines`, and doubts the settings that other decisions change. `is_whole` says that nothing else
/// sets up the hosts.
pub(super) fn explore<'m>(
    machines: &mut Machines<'m>,
    host: &str,
    is_whole: bool,
    run: impl Fn(&mut Machines<'m>, Decisions) -> Outcome,
) -> Option<Handover> {
    let before = machines.clone();
    let mut first = run(machines, Decisions::default());
    let mut seen = BTreeSet::new();
    let mut queue = VecDeque::new();
    enqueue(&first.decisions, &mut seen, &mut queue);
    let mut pairs = Vec::new();
    if queue.len() <= MAX_PAIRED {
        for (index, (site, forced)) in queue.iter().enumerate() {
            let others = queue.iter().take(index).filter(|(other, _)| other != site);
            pairs.extend(
                others.map(|(_, more)| (site.clone(), forced.clone().into_iter().chain(more.clone()).collect())),
            );
        }
    }
    queue.extend(pairs);

    let (mut runs, mut steps) = (0, 0);
    while let Some((site, forced)) = queue.pop_front() {
        if runs == MAX_RUNS || steps > MAX_STEPS {
            let doubt =
                Doubt::new(doubts::any(), &site.origin, "this condition, one of too many that depend on the host,");
            machines.doubt_matching(host, "*", &doubt);
            machines.files.iter_mut().chain(&mut machines.started).for_each(|file| file.text.doubt(doubt.clone()));
            break;
        }
        let mut other = before.clone();
        let outcome = run(&mut other, Decisions { forced, ..Decisions::default() });
        (runs, steps) = (runs + 1, steps + other.steps - before.steps);
        enqueue(&outcome.decisions, &mut seen, &mut queue);

        let has_started = |machines: &Machines<'_>, outcome: &Outcome| {
            machines.started.len() > before.started.len() || outcome.handover.is_some()
        };
        let (is_serving, is_other_serving) = (has_started(machines, &first), has_started(&other, &outcome));
        if outcome.has_failed && !first.has_failed || is_serving && !is_other_serving {
            continue;
        }
        compare_servers(machines, &other, &site);
        compare_files(machines, &mut other, is_whole, &site);
        if let (Some(own), Some(other)) = (&mut first.handover, &outcome.handover) {
            compare_environments(own, other, &site);
        }
    }
    first.handover
}

/// A run to make: the site that it is about, and its departures.
type Run = (Site, BTreeMap<Site, usize>);

/// Adds a run for each other option of the sites that a run was the first to reach.
fn enqueue(decisions: &Decisions, seen: &mut BTreeSet<Site>, queue: &mut VecDeque<Run>) {
    for (site, count) in decisions.reached.iter().filter(|(site, _)| seen.insert((*site).clone())) {
        for option in 1..*count {
            let mut forced = decisions.forced.clone();
            forced.insert(site.clone(), option);
            queue.push_back((site.clone(), forced));
        }
    }
}

fn compare_servers(machines: &mut Machines<'_>, other: &Machines<'_>, site: &Site) {
    let has_as_many = machines.started.len() == other.started.len();
    for (index, own) in machines.started.iter_mut().enumerate() {
        let same_file = || other.started.iter().find(|it| (&it.host, &it.path) == (&own.host, &own.path));
        let counterpart = if has_as_many { other.started.get(index) } else { same_file() };
        if let Some(counterpart) = counterpart.filter(|it| it.kind().is_none() || it.kind() == own.kind()) {
            own.text.doubt_differences(&counterpart.text, &site.origin, site.what);
        }
    }
}

fn compare_files(machines: &mut Machines<'_>, other: &mut Machines<'_>, is_whole: bool, site: &Site) {
    let is_same = |file: &Stored, among: &[Stored]| {
        among.iter().any(|it| (&it.host, &it.path, &it.text) == (&file.host, &file.path, &file.text))
    };
    let changed = machines.files.iter().filter(|file| !is_same(file, &other.files));
    let changed = changed.chain(other.files.iter().filter(|file| file.is_written && !is_same(file, &machines.files)));
    // A fragment matters too if a later script or task reads it.
    let changed = changed.filter(|file| !is_whole || file.kind().is_some());
    let changed: BTreeSet<(String, String)> = changed.map(|file| (file.host.clone(), file.path.clone())).collect();

    for (host, path) in changed {
        let Some((_, text)) = other.locate(&host, &path, &site.origin) else { continue };
        // If the other branch sets up no such server, the cluster only exists in this one.
        let is_written = other.find(&host, &path).is_some_and(|file| file.is_written);
        if is_whole && !is_written && (text.is_shipped || text.lines.is_empty()) {
            continue;
        }
        let Some((_, own)) = machines.clone().locate(&host, &path, &site.origin) else { continue };
        let keys = doubts::differing(&own, &text);
        if !keys.is_empty() {
            machines.doubt(&host, &path, Doubt::new(keys, &site.origin, site.what), false);
        }
    }
    for pending in &other.pending {
        if !machines.pending.contains(pending) {
            machines.pending.push(pending.clone());
        }
    }
}

/// Replaces the deciding variables that differ with placeholders.
fn compare_environments(own: &mut Handover, other: &Handover, site: &Site) {
    let value = |handover: &Handover, name: &str| {
        handover.environment.iter().find(|it| it.name == name).map(|it| it.value.clone())
    };
    let names: BTreeSet<String> = own.environment.iter().chain(&other.environment).map(|it| it.name.clone()).collect();
    for name in names {
        let is_deciding = doubts::named(&name).iter().any(|key| doubts::settings().contains(key));
        if is_deciding && value(own, &name) != value(other, &name) {
            own.environment.retain(|it| it.name != name);
            own.environment.push(Variable { value: words::open(&name), name, origin: site.origin.clone() });
        }
    }
}
