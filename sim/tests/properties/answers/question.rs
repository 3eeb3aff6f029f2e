//! A command line on a generated cluster, and the program's answer to it.

use std::cell::RefCell;
use std::collections::BTreeMap;
use std::ops::Deref;
use std::path::{Path, PathBuf};
use std::process::{Command, Output};
use std::rc::Rc;
use std::{env, fmt};

use models::random::{Purpose, Random, named};
use serde_json::Value;

use super::files::Cluster;
use super::gates::Gate;
use super::phrases::{self, Phrase};
use crate::common::{FIX_RERUNS, all_output, program, write};
use crate::properties::harness::Report;

/// The file of an imported cluster.
pub(super) const BASE: &str = "base.yaml";
/// A scenario file with a schedule of its own, which a phrase would replace.
pub(super) const SCHEDULED: &str = "scheduled.yaml";

#[derive(Clone)]
pub(crate) struct Question {
    pub(crate) seed: u64,
    /// The working directory, which has the cluster's files.
    pub(crate) directory: PathBuf,
    pub(crate) options: Vec<String>,
    pub(crate) faults: Vec<Phrase>,
    pub(crate) gates: Vec<Gate>,
    /// Whether the seed generates the faults if there is no phrase.
    pub(crate) has_random_faults: bool,
    /// The answers to its variations, several of which more than one property needs.
    variations: Rc<RefCell<BTreeMap<String, Answer>>>,
}

/// The JSON report of a run.
#[derive(Clone)]
pub(crate) struct Answer(Rc<Report>);

impl Question {
    pub(super) fn generate(seed: u64) -> Self {
        Self::generate_as("answers", seed)
    }

    /// Like [`Self::generate`], in a directory with this name.
    pub(super) fn generate_as(name: &str, seed: u64) -> Self {
        let random = &mut Random::new(seed, Purpose::Schedule, named("answers"));
        let mut cluster = Cluster::generate(random);
        cluster.vary(random);
        let mut question = Self::about(&cluster, name, seed);
        question.options.push(format!("--rate={}", random.within(3, 6)));
        question.faults = phrases::generate(&cluster, random);
        question.gates = Gate::generate(random);
        question
    }

    /// Returns a question without any argument, in a directory that does not exist yet.
    pub(crate) fn empty(name: &str, seed: u64) -> Self {
        let directory = Path::new(env!("CARGO_TARGET_TMPDIR")).join(format!("{name}-{seed}"));
        if directory.exists() {
            std::fs::remove_dir_all(&directory).unwrap();
        }
        Self {
            seed,
            directory,
            options: Vec::new(),
            faults: Vec::new(),
            gates: Vec::new(),
            has_random_faults: false,
            variations: Rc::default(),
        }
    }

    /// Writes a cluster's files, and returns a question without faults or gates.
    pub(super) fn about(cluster: &Cluster, name: &str, seed: u64) -> Self {
        let mut question = Self::empty(name, seed);
        cluster.write(&question.directory);
        question.options = vec![
            "--cluster=conf".to_owned(),
            format!("--kafka-version={}", cluster.version),
            "--topics=1".to_owned(),
            format!("--partitions={}", cluster.partitions),
        ];
        if let Some(extension) = cluster.extension(BASE) {
            question.extend_import(&extension);
        }
        question
    }

    /// Imports the cluster's files to [`BASE`], and asks about a scenario file that extends it instead.
    pub(super) fn extend_import(&mut self, extension: &str) {
        assert!(self.reads_files());
        let imported = self.program().args(["import", "conf", &self.options[1]]).output().unwrap();
        assert!(imported.status.success(), "{}", all_output(&imported));
        write(&self.directory, BASE, imported.stdout);
        write(&self.directory, "extended.yaml", extension);
        self.options.splice(..2, ["extended.yaml".to_owned()]);
    }

    /// Returns whether the command names the configuration files, and not a scenario.
    pub(super) fn reads_files(&self) -> bool {
        self.options[0] == "--cluster=conf"
    }

    pub(super) fn with_faults(&self, keeps: impl FnMut(&Phrase) -> bool) -> Self {
        let mut other = self.clone();
        other.faults.retain(keeps);
        other
    }

    /// Returns the arguments, except for the seed.
    pub(crate) fn arguments(&self) -> Vec<String> {
        let mut words = Vec::from_iter(self.faults.iter().flat_map(Phrase::flags));
        if self.faults.is_empty() && !self.has_random_faults && !self.options.iter().any(|option| option == SCHEDULED) {
            // Without any phrase, the seed would generate faults.
            words.push("--fault=wait until=reachable at 30s".to_owned());
        }
        words.extend(self.options.iter().cloned());
        words.extend(self.gates.iter().map(Gate::to_string));
        words
    }

    /// Returns the program, set not to search for fixes.
    pub(crate) fn program(&self) -> Command {
        self.prepare(env::var_os("ANSWERS_PROGRAM").map_or_else(program, Command::new))
    }

    /// Like [`Self::program`], for any build.
    pub(super) fn prepare(&self, mut sim: Command) -> Command {
        sim.current_dir(&self.directory).env_remove("GITHUB_ACTIONS").env(FIX_RERUNS, "0");
        sim
    }

    pub(crate) fn command(&self, subcommand: &str) -> Command {
        let mut sim = self.program();
        sim.arg(subcommand).args(self.arguments()).arg(format!("--seed={}", self.seed));
        sim
    }

    /// Puts the question to a subcommand.
    pub(super) fn output(&self, subcommand: &str, flags: &[&str]) -> Output {
        self.command(subcommand).args(flags).output().unwrap()
    }

    /// Returns the whole answer, with observations and fixes.
    pub(super) fn ask(&self) -> Result<Answer, String> {
        let mut sim = self.command("run");
        sim.args(["--format=json", "--record=run.flt"]).env_remove(FIX_RERUNS);
        Answer::of(&sim.output().unwrap())
    }

    /// Returns only the verdict and its figures.
    pub(crate) fn measure(&self) -> Result<Answer, String> {
        if let Some(known) = self.variations.borrow().get(&self.to_string()) {
            return Ok(known.clone());
        }
        let output = self.output("run", &["--format=json", "--no-observations", "--record=other.flt"]);
        let answer = Answer::of(&output)?;
        self.variations.borrow_mut().insert(self.to_string(), answer.clone());
        Ok(answer)
    }
}

impl fmt::Display for Question {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "cd {} && sim run --seed={}", self.directory.display(), self.seed)?;
        for word in self.arguments() {
            if word.contains(' ') { write!(f, " '{word}'") } else { write!(f, " {word}") }?;
        }
        Ok(())
    }
}

impl Answer {
    pub(crate) fn of(output: &Output) -> Result<Self, String> {
        Ok(Self(Report::of(output)?.into()))
    }

    pub(crate) fn line(&self, kind: &'static str) -> &Value {
        self.of_type(kind).next().unwrap_or(&Value::Null)
    }

    /// Returns whether the run fails the command.
    pub(crate) fn is_red(&self) -> bool {
        self.line("end")["exit"] == 1
    }

    pub(crate) fn headline(&self) -> &str {
        word(&self.line("headline")["summary"])
    }

    /// Returns a field of the summary; 0 if it is null.
    pub(crate) fn figure(&self, name: &str) -> u64 {
        self.summary().get(name).unwrap_or_else(|| panic!("the summary has no {name}")).as_u64().unwrap_or(0)
    }

    pub(crate) fn has_effect(&self, id: &str) -> bool {
        list(&self.summary()["effects"]).iter().any(|effect| effect["id"] == id)
    }

    /// Returns the first cause, unless it is unknown.
    pub(super) fn cause(&self) -> Option<&Value> {
        list(&self.summary()["causes"]).first().filter(|cause| cause["id"] != "stuck" && cause["id"] != "violation")
    }

    /// Returns the planned start of the fault with an id.
    pub(crate) fn start_ms(&self, id: u64) -> Option<u64> {
        let fault = list(&self.line("run")["schedule"]).iter().find(|fault| fault["fault"] == id)?;
        Some(number(&fault["at_ns"]) / 1_000_000)
    }
}

impl Deref for Answer {
    type Target = Report;

    fn deref(&self) -> &Report {
        &self.0
    }
}

/// Returns the items of an array; none if the field is absent.
pub(crate) fn list(value: &Value) -> &[Value] {
    value.as_array().map_or(&[], Vec::as_slice)
}

#[track_caller]
pub(crate) fn word(value: &Value) -> &str {
    value.as_str().expect("the field is text")
}

#[track_caller]
pub(crate) fn number(value: &Value) -> u64 {
    value.as_u64().expect("the field is a number")
}
