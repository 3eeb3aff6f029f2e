//! The import of a start script agrees with bash, or reports the settings as unread.
//!
//! Each case generates a script, runs it with bash to get the broker's configuration, and imports it from a Dockerfile,
//! from a stateful set and as a set-up script. `PROPERTY_SEEDS` selects the cases, and `ANSWERS_PROGRAM` another build
//! of `sim`.

mod forms;
mod places;
mod script;
mod truth;

use std::path::Path;

use sweeps::property_seeds;

use self::places::{Place, Reading};
use self::script::{Generator, SETTINGS, Script};
use self::truth::Values;
use super::harness::{Case, ensure, for_each_seed};
use crate::common::skipped;

/// Least share of all settings that must be read, in percent. An importer that reads nothing is never wrong.
const MIN_READ: usize = 40;
/// The same for the settings that a script changes.
const MIN_CHANGED_READ: usize = 25;
/// Fewest cases for which the shares are checked.
const MIN_CASES: usize = 20;
/// Most scripts to generate for one case. About one in ten starts no valid broker.
const MAX_ATTEMPTS: usize = 20;

/// Whether each of the [`SETTINGS`] was read. `None` if the import refused the files.
type Outcome = Option<[bool; SETTINGS.len()]>;

/// Imports a script at a place, and compares the result with the true values.
type Check = fn(&Script, &Values, Place, &Path) -> Result<Outcome, String>;

fn is_true_or_unread(script: &Script, truth: &Values, place: Place, directory: &Path) -> Result<Outcome, String> {
    let Some(imported) = place.import(script, directory)? else { return Ok(None) };
    let mut outcome = [false; SETTINGS.len()];
    for ((setting, value), is_read) in SETTINGS.iter().zip(truth).zip(&mut outcome) {
        let (key, values) = (setting.key, setting.values);
        match imported.reading(setting)? {
            Reading::Read(of_brokers) => {
                let read = Vec::from_iter(of_brokers.into_iter().map(|index| values.get(index).unwrap_or(&"?")));
                ensure!(read.iter().all(|own| *own == value), "{key} is {value}, but is read as {read:?}");
                *is_read = true;
            }
            Reading::Unread { worst, best } => {
                let bounds = &values[worst..=best];
                ensure!(bounds.contains(value), "{key} is {value}, but is unread with the bounds {bounds:?}");
            }
        }
    }
    Ok(Some(outcome))
}

fn is_fully_read(script: &Script, truth: &Values, place: Place, directory: &Path) -> Result<Outcome, String> {
    let imported = place.import(script, directory)?.ok_or("the import refuses the files")?;
    if let Some(problem) = imported.first_unread() {
        return Err(format!("a harmless line is unread ({problem})"));
    }
    is_true_or_unread(script, truth, place, directory)
}

/// Generates scripts until one starts a valid broker.
fn generate(case: &mut Case, absent: &[&str], finish: fn(Generator<'_>) -> Script) -> (Script, Values) {
    for _ in 0..MAX_ATTEMPTS {
        let script = finish(Generator::new(&mut case.random, absent));
        if let Some(truth) = truth::run(&script) {
            return (script, truth);
        }
    }
    panic!("no script of seed {} starts a valid broker", case.seed);
}

/// Checks a script in all places. The first failure is reported without the steps that it does not need.
fn check_all(script: &Script, truth: &Values, directory: &Path, check: Check) -> Result<Vec<Outcome>, String> {
    let results = Place::ALL.map(|place| (place, check(script, truth, place, directory)));
    let mut failures = results.iter().filter_map(|(place, result)| Some((*place, result.clone().err()?)));
    let Some((place, mut problem)) = failures.next() else {
        return results.into_iter().map(|(_, result)| result).collect();
    };
    let others = Vec::from_iter(failures.map(|(place, _)| place));

    let mut smallest = script.clone();
    for index in (0..script.steps.len()).rev() {
        let mut smaller = smallest.clone();
        smaller.steps.remove(index);
        let Some(truth) = truth::run(&smaller) else { continue };
        if let Err(remaining) = check(&smaller, &truth, place, &directory.join("smaller")) {
            (smallest, problem) = (smaller, remaining);
        }
    }
    let text = textwrap::indent(&smallest.text("", ""), "    ");
    Err(format!("{place:?} (also failed: {others:?}): {problem}\n{text}"))
}

/// Returns the programs whose forms are left out, or `None` if the test cannot run.
fn prepare() -> Option<Vec<&'static str>> {
    if let Some(prerequisite) = truth::missing_prerequisite() {
        skipped(&format!("the property of start scripts needs {prerequisite}"));
        return None;
    }
    Some(truth::absent_programs())
}

/// A count of settings, and of those among them that were read.
#[derive(Default)]
struct Share {
    total: usize,
    read: usize,
}

impl Share {
    fn add(&mut self, is_read: bool) {
        self.total += 1;
        self.read += usize::from(is_read);
    }

    fn percent(&self) -> usize {
        100 * self.read / self.total.max(1)
    }
}

/// The counts of one place, over the cases that passed.
#[derive(Default)]
struct Tally {
    cases: usize,
    refused: usize,
    all: Share,
    changed: Share,
}

#[test]
fn each_deciding_setting_equals_the_result_of_bash_or_is_unread() {
    let Some(absent) = prepare() else { return };
    let mut tallies = Place::ALL.map(|_| Tally::default());
    let seeds = property_seeds(24, 500);
    let last_seed = seeds.end - 1;

    for_each_seed("start-scripts", seeds, |case| {
        let (script, truth) = generate(case, &absent, |generator| generator.with_edits());
        let original = truth::values(&script.original).expect("the original file is valid");
        let outcomes = check_all(&script, &truth, &case.directory, is_true_or_unread);

        for (tally, outcome) in tallies.iter_mut().zip(outcomes.iter().flatten()) {
            tally.cases += 1;
            tally.refused += usize::from(outcome.is_none());
            for (index, is_read) in outcome.unwrap_or_default().into_iter().enumerate() {
                tally.all.add(is_read);
                if truth[index] != original[index] {
                    tally.changed.add(is_read);
                }
            }
        }
        // The harness panics after the last seed if any has failed.
        if case.seed == last_seed {
            print_shares(&tallies);
        }
        outcomes.map(drop)
    });

    for (place, tally) in Place::ALL.iter().zip(&tallies).filter(|(_, tally)| tally.cases >= MIN_CASES) {
        assert!(tally.all.percent() >= MIN_READ, "{place:?}: too few settings are read");
        assert!(tally.changed.percent() >= MIN_CHANGED_READ, "{place:?}: too few changed settings are read");
    }
}

fn print_shares(tallies: &[Tally]) {
    for (place, Tally { cases, refused, all, changed }) in Place::ALL.iter().zip(tallies) {
        println!(
            "{place:?}: read {} % of {} settings and {} % of {} changed ones; refused {refused} of {cases} scripts",
            all.percent(),
            all.total,
            changed.percent(),
            changed.total,
        );
    }
}

#[test]
fn harmless_lines_leave_every_setting_read() {
    let Some(absent) = prepare() else { return };
    for_each_seed("harmless-lines", property_seeds(8, 150), |case| {
        let (script, truth) = generate(case, &absent, |generator| generator.harmless());
        assert_eq!(Some(truth), truth::values(&script.original), "a harmless form has changed a setting");
        check_all(&script, &truth, &case.directory, is_fully_read).map(drop)
    });
}

/// Few seeds reach these forms, which once lost an edit without a remark.
#[test]
fn an_edit_through_a_link_or_before_a_loop_over_lines_is_not_lost() {
    let Some(absent) = prepare() else { return };
    let edits = [
        "ln -s $CONF {root}/tmp/link\necho zookeeper.connect=zk1:2181 >> {root}/tmp/link",
        "sed -i '0,/connect=.*/s//connect=zk1:2181/' $CONF\n\
         while read -r LINE; do echo \"$LINE\"; done < $CONF > {root}/tmp/lines\nmv {root}/tmp/lines $CONF\n\
         echo num.io.threads=4 >> $CONF",
    ];
    for_each_seed("lost-edits", 0..edits.len() as u64, |case| {
        let (mut script, _) = generate(case, &absent, |generator| generator.harmless());
        script.steps = vec![edits[case.seed as usize].to_owned()];
        let truth = truth::run(&script).expect("the script starts a valid broker");
        check_all(&script, &truth, &case.directory, is_true_or_unread).map(drop)
    });
}
