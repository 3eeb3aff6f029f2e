//! `sim merge`: combines the output directories of a campaign's shards.

use std::path::PathBuf;

use clap::Args;
use faultline_campaigns::fuzz::merge::{MergeError, Shards};
use faultline_campaigns::fuzz::store::Stored;
use faultline_report::report::command::quoted;
use faultline_report::report::limits::Limits;

use crate::fuzz::args::Outputs;
use crate::fuzz::repeat::Repeat;
use crate::fuzz::session::Session;
use crate::fuzz::unchecked;
use crate::gate::GateArgs;
use crate::{Exit, Failure, output, repeat};

/// Arguments of `sim merge`.
#[derive(Debug, Args)]
#[command(mut_arg("out", |out| out.required(true).help("Store the combined campaign in this directory")))]
#[command(after_help = "The gates that the shards ran with apply, unless you pass others.")]
pub struct MergeArgs {
    /// The `--out` directories of all shards of one `sim fuzz` or `sim survey` campaign, in any order.
    #[arg(value_name = "DIR", required = true)]
    pub directories: Vec<PathBuf>,
    /// Output files.
    #[command(flatten)]
    pub outputs: Outputs,
    /// Limits on the impact.
    #[command(flatten)]
    pub gate: GateArgs,
}

/// Merges the shards and reports on the whole campaign. Nothing is written unless all shards are accepted.
///
/// # Errors
/// The directories are not the finished shards of one campaign, or the output cannot be written.
pub(super) fn merge(args: &MergeArgs) -> Result<Exit, Failure> {
    let out = args.outputs.out.as_deref().ok_or_else(|| Failure::Input("`sim merge` needs --out DIR".to_owned()))?;
    let shards = Shards::read(&args.directories)?;
    let spec = shards.spec().clone();
    let base = spec.base().map_err(Failure::Input)?;
    // The report suggests commands of this executable.
    faultline_run::guests::check(&base).map_err(Failure::Input)?;
    args.gate.check(&base)?;
    let (repeat, limits) = command(&shards, args.gate.limits())?;
    if limits.is_any() {
        shards.iter().try_for_each(check_measured)?;
    }
    let build = faultline_report::build_identity();
    if spec.build != build {
        output::print_stderr(format_args!(
            "warning: the shards are from build {}, and this is {build}; use that build to repeat or replay a seed",
            spec.build
        ));
    }
    shards.write(out)?;
    let session = Session::new(&args.outputs, &spec, &base, None, limits, repeat)?;
    session.finish(Ok(()), &args.outputs, &spec, &unchecked(&base, spec.configuration))
}

/// Returns the command that repeats a seed, and the gates to apply: those `given`, or else those of the shards.
fn command(shards: &Shards, given: Limits) -> Result<(Repeat, Limits), Failure> {
    let commands: Vec<_> = shards.iter().map(stored_command).collect::<Result<_, _>>()?;
    let mut commands = shards.iter().zip(commands);
    let (first, (mut repeat, limits)) = commands.next().ok_or_else(|| refusal("no directory was given".to_owned()))?;
    if given.is_any() {
        repeat.set_gates(repeat::options::<GateArgs>(&[]));
        return Ok((repeat, given));
    }
    let Some((other, (differing, _))) = commands.find(|(_, (_, other))| *other != limits) else {
        return Ok((repeat, limits));
    };
    let [expected, found] = [repeat, differing].map(|repeat| match repeat.gates() {
        gates if gates.is_empty() => "no gate".to_owned(),
        gates => format!("`{}`", quoted(gates)),
    });
    Err(refusal(format!(
        "{} was run with {found}, but {} with {expected}; pass the gates that you want to `sim merge`",
        other.folder.display(),
        first.folder.display()
    )))
}

/// Reads the command and the gates that a shard was last run with.
fn stored_command(shard: &Stored) -> Result<(Repeat, Limits), Failure> {
    let folder = shard.folder.display();
    let repeat = Repeat::load(&shard.folder)?.ok_or_else(|| {
        refusal(format!(
            "{folder} does not record its command, since an older build wrote it; run that command again with this \
             build, which adds the record and repeats no finished seed"
        ))
    })?;
    let gates = repeat.gates();
    let gate = GateArgs::parse(&gates)
        .map_err(|error| refusal(format!("{folder} records the gates `{}`: {}", quoted(&gates), error.kind())))?;
    Ok((repeat, gate.limits()))
}

/// Checks that gates can be applied to each of a shard's results.
fn check_measured(shard: &Stored) -> Result<(), Failure> {
    if shard.results.values().all(|result| result.metrics.is_some() || result.failure.is_some()) {
        return Ok(());
    }
    Err(refusal(format!(
        "gates need the impact on clients, which {} did not measure; run that shard again with a gate",
        shard.folder.display()
    )))
}

fn refusal(problem: String) -> Failure {
    MergeError::Refused(vec![problem]).into()
}

impl From<MergeError> for Failure {
    fn from(error: MergeError) -> Self {
        Self::Input(error.to_string())
    }
}
