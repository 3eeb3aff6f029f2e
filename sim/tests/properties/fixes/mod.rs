//! A printed fix works on the cluster that exists.
//!
//! Each case is a user's files and command. An emulated operator applies the first fix's edits to the files and its
//! commands to the cluster, and repeats the command. `PROPERTY_SEEDS` selects the cases, and `ANSWERS_PROGRAM` another
//! build of `sim`. A counterexample keeps its files, from before and after the fix.

mod campaigns;
mod checks;
mod deployment;
mod figures;
mod generate;
mod operator;
mod prose;
mod tools;

use std::collections::BTreeMap;

use serde_json::Value;
use sweeps::property_seeds;

use self::checks::Side;
use self::deployment::Deployment;
use self::operator::Obstacle;
use crate::common::FIX_RERUNS;
use crate::properties::answers::class;
use crate::properties::answers::question::{Answer, Question, list, word};

/// The text takes a second search for fixes, so only one case in so many compares it with the JSON.
const TEXT_EVERY: u64 = 7;
/// Settings that make a command pass by giving up durability.
const LESS_DURABLE: [&str; 3] = ["producer.acks=1", "min.insync.replicas=1", "unclean.leader.election.enable=true"];

#[derive(Clone)]
struct Case {
    deployment: Deployment,
    question: Question,
}

/// A check's name and result.
type Finding = (&'static str, Result<(), String>);

#[derive(Default)]
struct Rate {
    hits: u64,
    cases: u64,
}

#[test]
fn a_printed_fix_works_on_the_cluster_that_exists() {
    let seeds = property_seeds(2, 24);
    let (mut with_fix, mut with_class) = (Rate::default(), Rate::default());
    let mut failures: BTreeMap<&str, Rate> = BTreeMap::new();
    let mut unapplied: BTreeMap<&str, u64> = BTreeMap::new();

    for seed in seeds.clone() {
        let case = generate::case("fixes", seed);
        let answer = case.ask();
        failures.entry("answer").or_default().add(answer.is_err());
        let Ok(answer) = answer.inspect_err(|why| println!("answer: {why}\n  {}", case.question)) else { continue };
        let fixes = fixes(&answer);
        if answer.exit == 1 {
            with_fix.add(!fixes.is_empty());
        }
        if answer.is_red() {
            with_class.add(class::of(&answer).is_some());
        }

        let (mut findings, mut is_kept) = (Vec::new(), false);
        if answer.of_type("summary").next().is_some() {
            let result = figures::check_flags(&case.question, &answer);
            if result.is_err() || answer.of_type("fix").any(|fix| !list(&fix["set"]).is_empty()) {
                findings.push(("figures of --set", result));
            }
        }
        if let Some(fix) = fixes.first() {
            match check(&case, &answer, fix) {
                Ok(checked) => findings.extend(checked),
                Err(Obstacle::Refused(why)) => findings.push(("instructions", Err(why))),
                Err(Obstacle::NoListing) => *unapplied.entry("change topics that are not listed").or_default() += 1,
                Err(Obstacle::NoPhrase) => *unapplied.entry("postpone a stop without a phrase").or_default() += 1,
                Err(Obstacle::Prose(text)) => {
                    println!("not applied: {text}\n  {}", case.question);
                    *unapplied.entry("are only a sentence").or_default() += 1;
                    is_kept = true;
                }
            }
        }

        for (name, result) in &findings {
            failures.entry(name).or_default().add(result.is_err());
            if let Err(why) = result {
                let fix = fixes.first().map_or("none", |fix| word(&fix["text"]));
                println!("{name}: {why}\n  fix: {fix}\n  {}", case.question);
                is_kept = true;
            }
        }
        if !is_kept {
            case.remove_files();
        }
    }

    println!("seeds {seeds:?}: {with_fix} red commands have a fix, and {with_class} red runs have a class");
    println!("not applied: {} fixes {unapplied:?}", unapplied.values().sum::<u64>());
    for (name, rate) in &failures {
        println!("{name}: {rate} cases fail");
    }
    assert!(failures.values().all(|rate| rate.hits == 0), "see the counterexamples above");

    // A program that printed no fix, or only sentences, would have no counterexample.
    let applied = failures.get("claim").map_or(0, |rate| rate.cases);
    assert!(seeds.count() < 2 || applied > 0, "no fix was applied");
    assert!(with_fix.cases < 10 || applied * 2 >= with_fix.cases, "only {applied} fixes were applied");
}

#[test]
fn the_adviser_finds_a_fix_where_a_single_setting_is_one() {
    let seeds = property_seeds(1, 16);
    let mut found = Rate::default();
    let mut unapplied = 0;

    for seed in seeds.clone() {
        let case = generate::case("silence", seed);
        let Some(setting) = dependable_setting(&case) else {
            case.remove_files();
            continue;
        };

        let answer = case.ask().unwrap_or_else(|why| panic!("{why}\n  {}", case.question));
        let results = Vec::from_iter(fixes(&answer).into_iter().map(|fix| operator::apply(&case, &answer, fix)));
        let passes = |after: &Case| after.question.measure().is_ok_and(|answer| answer.exit == 0);
        if results.iter().flatten().any(passes) {
            found.add(true);
            case.remove_files();
        } else {
            found.add(false);
            unapplied += u64::from(results.iter().any(Result::is_err));
            println!("silence: {setting} passes, but none of {} fixes does\n  {}", results.len(), case.question);
        }
    }

    println!("seeds {seeds:?}: {found} cases that a single setting solves have a fix that passes");
    println!("{unapplied} of the others have a fix that could not be applied");
    assert!(found.cases > 0, "no single setting solves any of the cases");
    assert!(found.hits * 10 >= found.cases * 9, "the adviser is silent too often");
}

/// Returns a setting with which a red command always passes, and that neither gives up durability nor blocks a stop.
fn dependable_setting(case: &Case) -> Option<String> {
    if case.question.measure().unwrap_or_else(|why| panic!("{why}\n  {}", case.question)).exit == 0 {
        return None;
    }
    let blocks_stops = |changed: &Question| {
        if case.has_maintenance_check() {
            return checks::blocked_stop(case, changed).unwrap().is_some();
        }
        // These topics have at most three replicas.
        changed.options.iter().any(|option| option == "--set=min.insync.replicas=3")
    };
    let candidates = class::single_settings(&case.question).filter(|(setting, _)| !LESS_DURABLE.contains(&&**setting));
    let mut passing = candidates.filter(|(_, changed)| class::always_passes(changed));
    passing.find(|(_, changed)| !blocks_stops(changed)).map(|(setting, _)| setting)
}

/// Returns the fixes of a red command: those of its run, or else those of its check before maintenance.
fn fixes(answer: &Answer) -> Vec<&Value> {
    if answer.is_red() {
        answer.of_type("fix").collect()
    } else if answer.exit == 1 {
        list(&answer.line("maintenance")["fixes"]).iter().collect()
    } else {
        Vec::new()
    }
}

/// Applies a fix, repeats the command, and runs the checks that fit the case.
fn check(case: &Case, answer: &Answer, fix: &Value) -> Result<Vec<Finding>, Obstacle> {
    let fixed = operator::apply(case, answer, fix)?;
    let repeated = fixed.question.measure()?;
    let (before, after) = (Side { case, answer }, Side { case: &fixed, answer: &repeated });

    let mut findings = vec![
        ("instructions", Ok(())),
        ("claim", checks::claim(fix, &before, &after)),
        ("no-op", checks::effect(&before, &after)),
    ];
    // The check before maintenance has no figures of a run, and chooses its own seeds.
    if answer.is_red() {
        findings.push(("price", figures::check_price(fix, answer, &repeated)));
        findings.push(("other seeds", checks::other_seeds(&case.question, &fixed.question)));
    }
    if case.has_maintenance_check() {
        findings.push(("stops", checks::stops(fix, case, &fixed.question)));
    }
    // If nothing needs changing, only -v lists a change that lessens the harm.
    let is_in_first_block = answer.line("class")["no_change"].is_null();
    if case.question.seed % TEXT_EVERY == 1 && is_in_first_block && !prose::is_needed(fix) {
        findings.push(("text", checks::rows(fix, &case.question)));
    }
    Ok(findings)
}

impl Case {
    /// Returns the answer with its fixes. Every other run is without a search.
    fn ask(&self) -> Result<Answer, String> {
        let mut sim = self.question.command("run");
        sim.args(["--format=json", "--no-observations", "--record=run.flt"]).env_remove(FIX_RERUNS);
        Answer::of(&sim.output().unwrap())
    }

    /// Returns whether a stop gets `SAFE` or `UNSAFE`, which takes one cluster and a listing of its topics.
    fn has_maintenance_check(&self) -> bool {
        matches!(&self.deployment.clusters[..], [cluster] if !cluster.topics.is_empty())
    }

    fn remove_files(&self) {
        std::fs::remove_dir_all(self.question.directory.parent().unwrap()).unwrap();
    }
}

impl Rate {
    fn add(&mut self, is_hit: bool) {
        self.hits += u64::from(is_hit);
        self.cases += 1;
    }
}

impl std::fmt::Display for Rate {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        let permille = self.hits * 1_000 / self.cases.max(1);
        write!(f, "{} of {} ({}.{} %)", self.hits, self.cases, permille / 10, permille % 10)
    }
}
