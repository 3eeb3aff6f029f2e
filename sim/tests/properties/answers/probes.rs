//! Questions about supervised brokers. A start fails if and only if it outlasts its probe.

use models::random::{Purpose, Random, named};

use super::question::{Answer, Question, list, word};
use super::{Checked, Outcome};
use crate::properties::harness::ensure;

/// The timers of one question, in seconds.
struct Timers {
    platform: &'static str,
    probe: &'static str,
    check: &'static str,
    period: u64,
    threshold: u64,
    start_up: u64,
}

impl Timers {
    fn generate(seed: u64) -> Self {
        let random = &mut Random::new(seed, Purpose::Schedule, named("probes"));
        Self {
            platform: *random.pick(&["kubernetes", "statefulset", "strimzi"]),
            probe: *random.pick(&["liveness_probe", "liveness_probe", "startup_probe"]),
            check: *random.pick(&["process", "jvm", "listener", "listener", "running"]),
            period: random.within(3, 10),
            threshold: random.within(2, 6),
            start_up: random.within(1, 40),
        }
    }
}

/// Returns an ordinary question with probes.
pub(super) fn question(seed: u64) -> Question {
    let Timers { platform, probe, check, period, threshold, start_up } = Timers::generate(seed);
    let mut question = Question::generate_as("probes", seed);
    let settings = [
        format!("brokers.platform={platform}"),
        format!("brokers.{probe}={check}"),
        format!("brokers.{probe}.period={period}s"),
        format!("brokers.{probe}.failure_threshold={threshold}"),
        "brokers.readiness_probe=running".to_owned(),
        "start_up=1s".to_owned(),
        format!("broker_start_up={start_up}s"),
    ];
    question.options.extend(settings.map(|setting| format!("--set=supervisor.{setting}")));
    question
}

/// Replaces the faults with one restart, whose outcome follows from the timers.
pub(super) fn check(question: &Question, _: &Answer) -> Checked {
    let timers = Timers::generate(question.seed);
    let allowed = timers.period * timers.threshold;
    // Registration takes a few seconds more.
    if (timers.start_up..timers.start_up + 12).contains(&allowed) {
        return Ok(Outcome::DoesNotApply);
    }

    let mut restart = question.with_faults(|_| false);
    restart.options.push("--fault=stop broker2 at 5s for 30s".to_owned());
    let answer = restart.measure()?;
    let must_loop = matches!(timers.check, "listener" | "running") && timers.start_up > allowed;
    ensure!(answer.has_effect("crash-loop") == must_loop, "{restart}: {}", answer.headline());
    let names_probe = list(&answer.summary()["causes"]).iter().any(|cause| word(&cause["text"]).contains(timers.probe));
    ensure!(names_probe == must_loop, "{restart}: {}", answer.summary()["causes"]);
    Ok(Outcome::Holds)
}
