//! Without faults, every size and latency gives PASS or a named cause.

use models::random::{Purpose, Random, named};

use super::files::Cluster;
use super::question::{Answer, Question};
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
