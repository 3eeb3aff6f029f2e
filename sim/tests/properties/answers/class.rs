//! Exactly the runs that fail their command have a `class` line, and a class that excuses the configuration withstands a
//! brute-force search: no single setting makes the command pass with five seeds.

use models::random::{Purpose, Random, named};

use super::files::Cluster;
use super::gates::Gate;
use super::phrases::Phrase;
use super::question::{Answer, Question, word};
use super::{Checked, Outcome};
use crate::properties::harness::ensure;

const SEEDS: u64 = 5;
/// Settings with their values, in both directions. The list is independent of the adviser's, and longer.
const SETTINGS: &[(&str, &[&str])] = &[
    ("broker.session.timeout.ms", &["4000", "6000", "60000"]),
    ("zookeeper.session.timeout.ms", &["4000", "9000", "40000"]),
    ("replica.lag.time.max.ms", &["4000", "10000", "120000"]),
    ("replica.socket.timeout.ms", &["5000"]),
    ("controller.quorum.fetch.timeout.ms", &["1000", "10000"]),
    ("min.insync.replicas", &["1", "2", "3"]),
    ("unclean.leader.election.enable", &["true", "false"]),
    ("log.flush.interval.messages", &["1"]),
    ("producer.acks", &["1", "all"]),
    ("producer.enable.idempotence", &["true"]),
    ("producer.request.timeout.ms", &["4000", "10000"]),
    ("producer.delivery.timeout.ms", &["600000"]),
    ("producer.metadata.max.age.ms", &["5000"]),
    ("producer.socket.connection.setup.timeout.ms", &["4000"]),
    ("producer.transaction.timeout.ms", &["10000"]),
    ("consumer.request.timeout.ms", &["5000"]),
    ("consumer.session.timeout.ms", &["6000"]),
    ("consumer.metadata.max.age.ms", &["5000"]),
];

/// Generates the failure of a site, of a link or of two brokers, with a limit near its length. There a timer decides
/// whether the cluster is at fault. One question in four has any faults and gates instead.
pub(super) fn question(seed: u64) -> Question {
    if seed % 4 == 3 {
        return Question::generate_as("classes", seed);
    }

    let random = &mut Random::new(seed, Purpose::Schedule, named("classes"));
    let cluster = Cluster::generate(random);
    let mut question = Question::about(&cluster, "classes", seed);
    question.options.push("--rate=3".to_owned());

    let seconds = random.within(10, 50);
    let site = *random.pick(cluster.sites);
    let faults = match random.below(5) {
        0 | 1 => vec![format!("cut {site}")],
        2 => vec!["cut north south".to_owned()],
        3 => vec!["kill broker1".to_owned(), "pause broker2".to_owned()],
        _ => vec!["host-crash north".to_owned(), "cut south".to_owned()],
    };
    for (at_ms, fault) in (5_000..).step_by(2_000).zip(faults) {
        question.faults.push(Phrase { text: format!("{fault} for {seconds}s"), at_ms });
    }

    let limit = random.within(seconds / 2, seconds + 5);
    question.gates.push(if random.chance(1, 4) { Gate::ReadOutage(limit) } else { Gate::WriteOutage(limit) });
    question
}

/// Returns the class of a run, if it is established.
pub(crate) fn of(answer: &Answer) -> Option<&str> {
    answer.line("class")["class"].as_str()
}

/// Checks the line itself, without a further run.
pub(super) fn check_line(_: &Question, answer: &Answer) -> Checked {
    let line = answer.line("class");
    ensure!(line.is_null() != answer.is_red(), "the class is {line} for {}", answer.headline());
    if !answer.is_red() {
        return Ok(Outcome::DoesNotApply);
    }

    let has_working_fix = answer.of_type("fix").any(|fix| !word(&fix["text"]).contains("still misses"));
    if !line["no_change"].is_null() {
        ensure!(is_excused(answer) && !has_working_fix, "nothing needs changing, although the class is {line}");
    }
    Ok(Outcome::Holds)
}

fn is_excused(answer: &Answer) -> bool {
    matches!(of(answer), Some("beyond-design" | "client-cut-off"))
}

pub(super) fn check_excuse(question: &Question, answer: &Answer) -> Checked {
    if !is_excused(answer) {
        return Ok(Outcome::DoesNotApply);
    }

    for (setting, changed) in single_settings(question) {
        let line = answer.line("class");
        ensure!(!always_passes(&changed), "{setting} passes with {SEEDS} seeds, but the class is {line}");
    }
    Ok(Outcome::Holds)
}

/// Iterates over the settings of the brute-force search, each with the question that has it.
pub(crate) fn single_settings(question: &Question) -> impl Iterator<Item = (String, Question)> {
    let settings = SETTINGS.iter().flat_map(|(key, values)| values.iter().map(move |value| format!("{key}={value}")));
    settings.map(|setting| {
        let mut changed = question.clone();
        changed.options.push(format!("--set={setting}"));
        (setting, changed)
    })
}

/// Returns whether a command passes with its seed and the next four.
pub(crate) fn always_passes(question: &Question) -> bool {
    let mut other = question.clone();
    (question.seed..question.seed + SEEDS).all(|seed| {
        other.seed = seed;
        // The program refuses a setting that the cluster lacks, or that contradicts another.
        other.measure().is_ok_and(|answer| answer.exit == 0)
    })
}
