//! Runs a property for a range of seeds, and keeps the scenarios of those that fail.

use std::ops::Range;
use std::path::{Path, PathBuf};
use std::process::Output;

use models::random::{Purpose, Random, named};
use serde_json::Value;

/// Fails the case with a message unless the condition holds.
macro_rules! ensure {
    ($condition:expr, $($message:tt)+) => {
        if !$condition {
            return Err(format!($($message)+));
        }
    };
}
pub(crate) use ensure;

/// One seed of a property.
pub(crate) struct Case {
    pub(crate) seed: u64,
    pub(crate) random: Random,
    /// Working directory of the commands. It is kept if the case fails.
    pub(crate) directory: PathBuf,
    /// Whether commands search for fixes, which takes several reruns.
    pub(crate) tests_fixes: bool,
}

/// The result of a command with `--format json`.
pub(crate) struct Report {
    pub(crate) exit: i32,
    pub(crate) lines: Vec<Value>,
}

/// Checks the seeds, and reports all failures together.
pub(crate) fn for_each_seed(name: &str, seeds: Range<u64>, mut check: impl FnMut(&mut Case) -> Result<(), String>) {
    let mut failures = Vec::new();
    for seed in seeds.clone() {
        let directory = Path::new(env!("CARGO_TARGET_TMPDIR")).join(format!("{name}-{seed}"));
        std::fs::create_dir_all(&directory).unwrap();
        let mut case =
            Case { seed, random: Random::new(seed, Purpose::Schedule, named(name)), directory, tests_fixes: false };
        match check(&mut case) {
            Ok(()) => std::fs::remove_dir_all(&case.directory).unwrap(),
            Err(why) => failures.push(format!("{} --seed {seed}: {why}", case.directory.join("case.yaml").display())),
        }
    }
    println!("{name}: {} of the seeds {seeds:?} failed", failures.len());
    assert!(failures.is_empty(), "{}", failures.join("\n"));
}

impl Case {
    /// Runs `sim COMMAND` on a scenario with the case's seed.
    pub(crate) fn command(&self, command: &str, scenario: &str, flags: &[&str]) -> Output {
        std::fs::write(self.directory.join("case.yaml"), scenario).unwrap();
        let mut sim = crate::common::program();
        sim.current_dir(&self.directory).args([command, "case.yaml", "--seed", &self.seed.to_string()]);
        sim.env("FAULTLINE_FIX_RERUNS", if self.tests_fixes { "" } else { "0" });
        sim.args(flags).output().unwrap()
    }

    /// Runs a scenario, and returns its JSON report without observations.
    pub(crate) fn run(&self, scenario: &str, flags: &[&str]) -> Result<Report, String> {
        let output = self.command("run", scenario, &[&["--format", "json", "--no-observations"], flags].concat());
        Report::of(&output)
    }
}

impl Report {
    /// Parses the output of a command that reached a verdict.
    pub(crate) fn of(output: &Output) -> Result<Self, String> {
        // A refusal has status 2 as well, but no report.
        let status = output.status.code().filter(|_| !output.stdout.is_empty());
        let Some(exit @ 0..=2) = status else {
            return Err(format!("{}: {}", output.status, String::from_utf8_lossy(&output.stderr)));
        };
        let lines = serde_json::Deserializer::from_slice(&output.stdout).into_iter().map(Result::unwrap).collect();
        Ok(Self { exit, lines })
    }

    /// Iterates over the lines of one type.
    pub(crate) fn of_type<'a>(&'a self, kind: &'a str) -> impl Iterator<Item = &'a Value> {
        self.lines.iter().filter(move |line| line["type"] == kind)
    }

    pub(crate) fn summary(&self) -> &Value {
        self.of_type("summary").next().expect("every report has a summary")
    }
}
