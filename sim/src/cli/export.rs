//! `sim export`: a schedule in the words of another tool.

use std::io::Write;
use std::path::PathBuf;

use clap::{Args, builder::PossibleValuesParser, builder::TypedValueParser};
use scenarios::Scenario;
use scenarios::experiments::export::{self, Options, Target};

use super::{Exit, Failure, experiment, input, output};

/// `sim export`.
#[derive(Debug, Args)]
pub struct ExportArgs {
    /// A replay file (`*.flt`), the name of a built-in scenario, or a scenario file.
    #[arg(value_name = "FILE.flt|SCENARIO")]
    pub what: String,
    /// The tool that is to run the faults.
    #[arg(long, value_name = "TOOL", value_parser = target())]
    pub to: Target,
    /// The seed that draws the schedule, as with `sim run`. A replay file has its own.
    #[arg(long)]
    pub seed: Option<u64>,
    /// Where to write it; standard output if not given.
    #[arg(long = "out", short = 'o', visible_alias = "output", value_name = "FILE")]
    pub output: Option<PathBuf>,
    /// How a host or process of the scenario is called there, such as `--name broker1=kafka-0`.
    #[arg(long, value_name = "NAME=THERE", value_parser = experiment::pair)]
    pub name: Vec<(String, String)>,
    /// The namespace of the pods, for Chaos Mesh.
    #[arg(long, value_name = "NAME", default_value = "kafka")]
    pub namespace: String,
    /// Exit status 0 even if the tool cannot say some of the faults.
    #[arg(long)]
    pub allow_missing: bool,
    /// Settings to override.
    #[command(flatten)]
    pub set: super::set::SetArgs,
}

fn target() -> impl TypedValueParser<Value = Target> {
    let words = PossibleValuesParser::new(Target::WORDS.iter().map(|(word, _)| *word));
    words
        .map(|word| Target::WORDS.iter().find(|(other, _)| *other == word).map_or(Target::Shell, |(_, target)| *target))
}

/// Writes the faults, and says on standard error what the tool does otherwise or not at all.
///
/// # Errors
/// The scenario is bad, or the file cannot be written.
pub(super) fn export(args: &ExportArgs) -> Result<Exit, Failure> {
    let (scenario, schedule, _) = input::schedule(&args.what, args.seed, &args.set)?;
    if let Some((unknown, _)) = args.name.iter().find(|(name, _)| !is_known(&scenario, name)) {
        let what = "no host and no process of the scenario is called so";
        return Err(Failure::Input(format!("--name {unknown}: {what}")));
    }
    let (names, namespace) = (args.name.iter().cloned().collect(), args.namespace.clone());
    let options = Options { names, namespace, ..Options::default() };
    let exported = export::write(args.to, &scenario, &schedule, &options);
    match &args.output {
        Some(path) => replay::file::write_whole(path, exported.text.as_bytes())
            .map_err(|error| Failure::Input(error.to_string()))?,
        None => write!(output::stdout(), "{}", exported.text)?,
    }
    exported.notes.iter().for_each(output::say);
    let missing = exported.notes.iter().any(|note| note.missing);
    Ok(if missing && !args.allow_missing { Exit::Broken } else { Exit::Clean })
}

fn is_known(scenario: &Scenario, name: &str) -> bool {
    scenario.topology.host(name).is_some() || scenario.deployment().named(name).is_some()
}
