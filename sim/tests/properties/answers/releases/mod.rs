//! Puts the generated questions to an earlier release and to this build, and compares their statuses.
//!
//! `tests/compat/compare-release` builds that release, and names it in `PREVIOUS_PROGRAM` and `PREVIOUS_VERSION`.

mod corrections;

use std::collections::{BTreeMap, BTreeSet};
use std::process::{Command, Output};
use std::{env, fmt, thread};

use serde_json::Value;
use sweeps::property_seeds;

use self::corrections::{Correction, Version};
use super::question::Question;
use super::{mirrors, probes, quiet, restarts, sizes};
use crate::common::{errors, parse_lines, text};

/// Number of seeds on which two programs must never agree. A status that is decided by the toss of a coin passes that
/// test in one of 30,000 questions.
const SEEDS: u64 = 8;
/// The exit status for invalid input.
const REFUSED: i32 = 2;

/// The exit status and the verdict, such as `degraded` or `unsafe`.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
struct Status {
    /// `None` if a signal ended the program.
    exit: Option<i32>,
    verdict: String,
}

/// One program's answer with one seed.
#[derive(Clone, Debug)]
struct Reply {
    status: Status,
    lines: Vec<Value>,
    /// The standard error.
    errors: String,
}

/// A question to which the two programs never give the same status.
struct Change<'a> {
    question: &'a Question,
    old: Reply,
    new: Reply,
}

/// The result of one question.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
enum Comparison {
    /// The report of a change that no correction explains.
    Broken(String),
    Same,
    /// The first seed differed, but another gave the same status.
    SeedMoved,
    Corrected(&'static str),
    /// The earlier release refused the question.
    TooNew,
}

#[test]
#[ignore = "needs a build of an earlier release; run tests/compat/compare-release"]
fn no_status_changes_without_a_listed_correction() {
    let version = env::var_os("PREVIOUS_VERSION").expect("PREVIOUS_VERSION is set").to_string_lossy().into_owned();
    let corrections = corrections::since(Version::parse(&version));
    let seeds = property_seeds(200, 500);

    let workers = thread::available_parallelism().map_or(1, usize::from);
    let mut tally: BTreeMap<Comparison, usize> = BTreeMap::new();
    thread::scope(|scope| {
        let mut running = Vec::new();
        for worker in 0..workers {
            let (own, corrections) = (seeds.clone().skip(worker).step_by(workers), &corrections);
            running.push(scope.spawn(move || Vec::from_iter(own.map(|seed| compare(generate(seed), corrections)))));
        }
        for comparison in running.into_iter().flat_map(|worker| worker.join().unwrap()) {
            *tally.entry(comparison).or_default() += 1;
        }
    });

    let (mut broken, mut too_new) = (0, 0);
    for (comparison, count) in &tally {
        match comparison {
            Comparison::Broken(report) => {
                broken += count;
                println!("{report}\n");
            }
            Comparison::Same => println!("{count} had the same status"),
            Comparison::SeedMoved => println!("{count} differed only with some seeds"),
            Comparison::Corrected(entry) => println!("{count} changed by the correction \"{entry}\""),
            Comparison::TooNew => {
                too_new = *count;
                println!("{count} were refused by {version}");
            }
        }
    }
    assert_eq!(broken, 0, "statuses of the questions {seeds:?} have changed since {version}; see above");
    assert!(too_new * 3 <= seeds.count(), "{version} refused too many questions for a comparison");
}

/// Returns a question of any kind. Most are about imported clusters, and a quarter have a mirror.
fn generate(seed: u64) -> Question {
    match seed % 16 {
        0..4 => mirrors::gated_question(seed),
        4 => probes::question(seed),
        5 if seed % 64 == 5 => restarts::question(seed),
        5 if seed % 64 == 21 => sizes::question(seed),
        5 if seed % 64 == 37 => sizes::outage(seed),
        5 => quiet::question(seed),
        _ => Question::generate_as("releases", seed),
    }
}

fn compare(mut question: Question, corrections: &[&Correction]) -> Comparison {
    let previous = env::var_os("PREVIOUS_PROGRAM").expect("PREVIOUS_PROGRAM is set");
    let ask_old = |question: &Question, seed| ask(question.prepare(Command::new(&previous)), question, seed);
    let ask_new = |question: &Question, seed| ask(question.program(), question, seed);

    // The generators know today's faults and settings. The rest of such a question can still be compared.
    let mut old = ask_old(&question, question.seed);
    while old.status.exit == Some(REFUSED) && remove_refused(&mut question, &old.errors) {
        old = ask_old(&question, question.seed);
    }

    let new = ask_new(&question, question.seed);
    let with_seed = |offset| [ask_old(&question, question.seed + offset), ask_new(&question, question.seed + offset)];
    let comparison = if old.status.exit == Some(REFUSED) {
        Comparison::TooNew
    } else if old.status == new.status {
        Comparison::Same
    } else if !never_agree(&old, &new, (1..SEEDS).map(with_seed)) {
        Comparison::SeedMoved
    } else {
        let change = Change { question: &question, old, new };
        match corrections.iter().find(|correction| (correction.explains)(&change)) {
            Some(correction) => Comparison::Corrected(correction.entry),
            // The files stay, so that the printed command can be run.
            None => return Comparison::Broken(change.to_string()),
        }
    };
    std::fs::remove_dir_all(&question.directory).unwrap();
    comparison
}

/// Returns whether two replies with different statuses stand for a change, and not for a seed that a change to a model
/// has moved. `others` yields the two programs' replies with further seeds.
fn never_agree(old: &Reply, new: &Reply, others: impl Iterator<Item = [Reply; 2]>) -> bool {
    assert_ne!(old.status, new.status);
    // Both programs simulated the same events, so chance has no part in it.
    if old.fingerprint().is_some() && old.fingerprint() == new.fingerprint() {
        return true;
    }

    let mut of_old = BTreeSet::from([old.status.clone()]);
    let mut of_new = BTreeSet::from([new.status.clone()]);
    for [old, new] in others {
        of_old.insert(old.status);
        of_new.insert(new.status);
        if !of_old.is_disjoint(&of_new) {
            return false;
        }
    }
    true
}

/// Removes the faults and settings that an error message quotes. Returns whether there were any.
fn remove_refused(question: &mut Question, message: &str) -> bool {
    let before = question.faults.len() + question.options.len();
    question.faults.retain(|fault| !fault.text.split("; ").any(|phrase| message.contains(phrase)));
    question.options.retain(|option| !option.strip_prefix("--set=").is_some_and(|setting| message.contains(setting)));
    question.faults.len() + question.options.len() < before
}

fn ask(mut program: Command, question: &Question, seed: u64) -> Reply {
    program.arg("run").args(question.arguments()).arg(format!("--seed={seed}"));
    // A message that is wrapped could not be searched.
    program.env("COLUMNS", "10000");
    Reply::of(&program.args(["--format=json", "--no-observations", "--record=run.flt"]).output().unwrap())
}

impl Reply {
    fn of(output: &Output) -> Self {
        let lines = parse_lines(&text(output));
        let mut verdicts = Vec::new();
        for line in &lines {
            match line["type"].as_str() {
                Some("summary") => verdicts.extend(line["status"].as_str()),
                Some("maintenance") => verdicts.extend(line["verdict"].as_str()),
                _ => {}
            }
        }
        let status = Status { exit: output.status.code(), verdict: verdicts.join(", ") };
        Self { status, errors: errors(output), lines }
    }

    fn of_type<'a>(&'a self, kind: &'a str) -> impl Iterator<Item = &'a Value> {
        self.lines.iter().filter(move |line| line["type"] == kind)
    }

    fn line<'a>(&'a self, kind: &'a str) -> &'a Value {
        self.of_type(kind).next().unwrap_or(&Value::Null)
    }

    fn fingerprint(&self) -> Option<&str> {
        self.line("end")["fingerprint"].as_str()
    }
}

impl fmt::Display for Reply {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Status { exit, verdict } = &self.status;
        let exit = exit.map_or("a signal".to_owned(), |code| format!("status {code}"));
        let headline = self.line("summary")["headline"].as_str().unwrap_or(self.errors.trim());
        write!(f, "{exit}, {verdict}: {headline}")
    }
}

impl fmt::Display for Change<'_> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "changed: {}\n  before: {}\n  now:    {}", self.question, self.old, self.new)
    }
}

#[test]
fn a_change_counts_only_if_no_seed_agrees_or_the_run_is_the_same() {
    let reply = |exit, fingerprint: &str| Reply {
        status: Status { exit: Some(exit), verdict: String::new() },
        lines: vec![serde_json::json!({"type": "end", "fingerprint": fingerprint})],
        errors: String::new(),
    };
    let differs = |new_fingerprint, others: &[[i32; 2]]| {
        let others = others.iter().map(|exits| exits.map(|exit| reply(exit, "other")));
        never_agree(&reply(1, "a"), &reply(0, new_fingerprint), others)
    };

    assert!(differs("b", &[[1, 0], [1, 0]]));
    assert!(!differs("b", &[[1, 0], [1, 1]]), "the new build fails too");
    assert!(!differs("b", &[[0, 1]]), "each program gives both statuses");
    assert!(differs("a", &[[1, 1]]), "the same run has another status");
}
