//! Builds the command that repeats one seed of a campaign.

use std::path::Path;

use faultline_campaigns::fuzz::own::Options;
use faultline_campaigns::fuzz::report::provenance::RepeatCommands;
use faultline_campaigns::fuzz::spec::{Spec, Strategy};
use faultline_campaigns::fuzz::store::{read_if_present, write_atomically};
use faultline_report::recording::builds;
use faultline_scenario::swarm::Configuration;
use serde::{Deserialize, Serialize};

use super::args::FuzzArgs;
use super::subject::{GENERATE, NO_BUDGET};
use crate::Failure;
use crate::commands::kubernetes::args::KubernetesArgs;
use crate::options::gate;
use crate::options::invocation::Invocation;
use crate::options::repeat::{self, RepeatCommand};

/// File name of the template in the output directory, where `sim merge` reads it.
const FILE: &str = "command.json";

/// Template of the command that repeats a seed.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub(crate) enum Repeat {
    /// `sim fuzz`.
    Campaign {
        again: RepeatCommand,
        /// First seed of a guided search. Each case depends on the earlier cases, so repeating one means running them
        /// too.
        from: Option<u64>,
    },
    /// `sim run`.
    Run(RepeatCommand),
}

impl Repeat {
    /// Creates the template for a campaign, without the flags that select seeds, outputs or machines.
    /// `implied` has the flags that come from a resumed campaign and not from the command line.
    pub(super) fn new(args: &FuzzArgs, spec: &Spec, implied: &[&str], invocation: &Invocation) -> Self {
        let all_but = ["seeds", "time", "jobs", "shard", "out", "junit", "json", "annotate", "show"];
        let kubernetes = repeat::ids::<KubernetesArgs>();
        let all_but: Vec<&str> = all_but.into_iter().chain(kubernetes.iter().map(String::as_str)).collect();
        let mut words = vec!["fuzz".to_owned()];
        words.extend(args.named.iter().cloned().chain(invocation.typed.options::<FuzzArgs>(&all_but)));
        words.extend(implied.iter().map(|&flag| flag.to_owned()));
        Self::Campaign {
            again: RepeatCommand::new(words),
            from: (spec.strategy == Strategy::Guided).then_some(spec.from),
        }
    }

    /// Appends the `--` and the command of a service.
    pub(super) fn followed_by(mut self, words: Vec<String>) -> Self {
        let (Self::Campaign { again, .. } | Self::Run(again)) = &mut self;
        again.extend(words);
        self
    }

    /// Creates the template for a campaign whose scenario, with all changes applied, is in `file`.
    pub(crate) fn of_file(spec: &Spec, file: &Path, gates: Vec<String>) -> Self {
        let file = file.to_string_lossy();
        let again =
            |words: &[&str]| RepeatCommand::new(words.iter().map(|&word| word.to_owned()).chain(gates).collect());
        let mut words = vec!["fuzz", "--scenario", &file, "--profile", spec.profile_word()];
        match spec.configuration {
            Configuration::AsWritten => return Self::Run(again(&["run", &file])),
            Configuration::Varied => words.push(GENERATE),
            Configuration::Drawn => words.extend([GENERATE, "--steady"]),
            Configuration::Kept if Options::of(spec).light_load => {}
            Configuration::Kept => words.extend(["--keep-configuration", "--steady"]),
            Configuration::KeptSchedule => words.push("--keep-schedule"),
        }
        // A file that states no options would get the default budget.
        if !spec.configuration.is_generated() && Options::of(spec) == Options::default() {
            words.extend(NO_BUDGET);
        }
        let is_guided = spec.strategy == Strategy::Guided;
        if is_guided {
            words.extend(["--strategy", "guided"]);
        }
        Self::Campaign { again: again(&words), from: is_guided.then_some(spec.from) }
    }

    /// Reads the template from an output directory; `None` if the build that wrote the directory did not store it.
    pub(crate) fn load(dir: &Path) -> Result<Option<Self>, Failure> {
        let path = dir.join(FILE);
        let parse = |text: Vec<u8>| serde_json::from_slice(&text);
        let repeat = read_if_present(&path)?.map(parse).transpose();
        repeat.map_err(|error| Failure::Input(format!("{}:{}: invalid command: {error}", path.display(), error.line())))
    }

    /// Writes the template to an output directory.
    pub(super) fn save(&self, dir: &Path) -> Result<(), Failure> {
        let text = serde_json::to_vec(self).map_err(anyhow::Error::from)?;
        Ok(write_atomically(&dir.join(FILE), &text)?)
    }

    /// Returns the CI gates with their values.
    pub(crate) fn gates(&self) -> Vec<String> {
        let (Self::Campaign { again, .. } | Self::Run(again)) = self;
        again.gates()
    }

    /// Replaces the CI gates.
    pub(crate) fn set_gates(&mut self, gates: Vec<String>) {
        let (Self::Campaign { again, .. } | Self::Run(again)) = self;
        again.set_gates(gates);
    }

    /// Returns whether both ask for the same campaign. Gates may differ, and so may the flags that a resumed campaign
    /// implies, whose effects are in its specification.
    pub(super) fn is_same_campaign(&self, other: &Self) -> bool {
        let options = |template: &Self| {
            let (Self::Campaign { again, .. } | Self::Run(again)) = template.without_gates();
            let mut options = again.without(GENERATE).without("--steady").sorted_options();
            options.retain(|option| *option != NO_BUDGET);
            options
        };
        options(self) == options(other)
    }

    /// Returns the template without its CI gates.
    fn without_gates(&self) -> Self {
        let mut template = self.clone();
        template.set_gates(Vec::new());
        template
    }

    /// Returns the template without the flags that `build` lacks.
    pub(super) fn for_build(&self, build: &str) -> Self {
        let mut own = self.clone();
        if builds::lacks_default_budget(build) {
            let (Self::Campaign { again, .. } | Self::Run(again)) = &mut own;
            again.remove(&NO_BUDGET);
        }
        let template = match own.without_gates() {
            Self::Campaign { again, from } => Self::Campaign { again: again.without(GENERATE), from },
            run @ Self::Run(_) => run,
        };
        match template {
            mut template if builds::has_only_first_gates(build) => {
                let released = gate::parse(&self.gates()).map(|gates| gate::words(&gates.limits.into()));
                template.set_gates(released.unwrap_or_else(|_| self.gates()));
                template
            }
            _ if !builds::is_early_release(build) => own,
            Self::Campaign { again, from } => Self::Campaign { again: again.without("--steady"), from },
            run @ Self::Run(_) => run,
        }
    }

    /// Returns the command that repeats `seed`.
    pub(super) fn command(&self, seed: u64) -> String {
        match self {
            Self::Campaign { again, from } => {
                again.with(&format!("--seeds {}..{}", from.unwrap_or(seed), seed.saturating_add(1)))
            }
            Self::Run(again) => again.with(&format!("--seed {seed}")),
        }
    }
}

impl RepeatCommands for Repeat {
    fn is_guided(&self) -> bool {
        matches!(self, Self::Campaign { from: Some(_), .. })
    }

    fn with_this_build(&self, seed: u64) -> String {
        self.command(seed)
    }

    fn with_build(&self, build: &str, seed: u64) -> String {
        self.for_build(build).command(seed)
    }

    fn build_name(&self, build: &str) -> String {
        builds::name(build)
    }
}
