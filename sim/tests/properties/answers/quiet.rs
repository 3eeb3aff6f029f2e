//! Without faults, every size and latency gives PASS or a named cause. A description changes no verdict.

use models::random::{Purpose, Random, named};

use super::files::Cluster;
use super::question::{Answer, BASE, Question};
use super::{Checked, Outcome};
use crate::properties::harness::ensure;

pub(super) fn question(seed: u64) -> Question {
    generate("quiet", seed)
}

/// Returns a cluster whose sites are 85 ms apart, and whose producers send faster than a leader replicates.
pub(super) fn queueing() -> Question {
    generate("queueing", 22)
}

fn generate(name: &str, seed: u64) -> Question {
    let random = &mut Random::new(seed, Purpose::Schedule, named("quiet"));
    let mut cluster = Cluster::generate(random);
    cluster.brokers = random.log_uniform(3, 24);
    cluster.partitions = random.log_uniform(1, 1_000);
    let mut question = Question::about(&cluster, name, seed);
    question.options.push(format!("--rate={}", random.log_uniform(1, 40)));
    question.options.push(format!("--wan={}ms", random.log_uniform(1, 300)));
    question
}

pub(super) fn check(_: &Question, answer: &Answer) -> Checked {
    ensure!(answer.summary()["status"] == "pass" || answer.cause().is_some(), "no cause: {}", answer.headline());
    Ok(Outcome::Holds)
}

/// Gives one question in sixteen a description that consists of the program's own phrases.
pub(super) fn check_description(question: &Question, _: &Answer) -> Checked {
    const LINES: [&str; 6] = [
        "no effect: clients should not notice",
        "recorded failure: INC-4711",
        "Shrunk from imported (seed 1). It violates --fail-on split-brain.",
        "# Campaign options: {}",
        "The fault was f0 'kill broker1'. Price: none",
        "A cluster from an operator's own files.",
    ];
    if question.seed % 16 != 5 || !question.reads_files() {
        return Ok(Outcome::DoesNotApply);
    }
    let with = |description: &str| {
        let mut described = question.clone();
        described.extend_import(&format!("base: {BASE}\ndescription: {description:?}\n"));
        Answer::of(&described.output("run", &["--format=json", "--no-observations", "--record=other.flt"]))
    };
    let first = (question.seed / 16) as usize % LINES.len();
    let (plain, worded) = (with("Plain.")?, with(&LINES[first..].join("\n"))?);
    ensure!(plain.summary() == worded.summary(), "`{}` became `{}`", plain.headline(), worded.headline());
    ensure!(plain.exit == worded.exit, "the exit status became {}", worded.exit);
    Ok(Outcome::Holds)
}
