//! `sim merge`: combines the output directories of a campaign's shards.

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};

use anyhow::anyhow;
use clap::Args;
use faultline_campaigns::fuzz::merge::{MergeError, Shards, with_its_build};
use faultline_campaigns::fuzz::own::Options;
use faultline_campaigns::fuzz::scored::ScoredEvent;
use faultline_campaigns::fuzz::spec::Spec;
use faultline_campaigns::fuzz::store::{Stored, read_scored};
use faultline_campaigns::fuzz::task::Task;
use faultline_report::recording::builds;
use faultline_report::result::gates::Gates;
use faultline_report::text::command::quoted;

use super::fuzz::args::Outputs;
use super::fuzz::inputs::Inputs;
use super::fuzz::origin::Origin;
use super::fuzz::repeat::Repeat;
use super::fuzz::resume::{Request, scenario_file};
use super::fuzz::session::Session;
use super::fuzz::unchecked;
use crate::options::gate::{self, GateArgs};
use crate::options::invocation::Invocation;
use crate::{Exit, Failure, campaign as threads};

/// Arguments of `sim merge`.
#[derive(Debug, Args)]
#[command(mut_arg("out", |out| out.required(true).help("Store the combined campaign in this directory")))]
#[command(after_help = "The gates that the shards ran with apply, unless you pass others.")]
#[command(arg = crate::options::kafka_jars::flag(), arg = crate::options::kafka_jars::offline_flag())]
#[command(arg = crate::options::kafka_jars::baseline_flag())]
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
pub(crate) fn merge(args: &MergeArgs, invocation: &Invocation) -> Result<Exit, Failure> {
    let gates = &invocation.gates;
    super::fuzz::stale::withdraw(&args.outputs)?;
    let out = args.outputs.out.as_deref().ok_or_else(|| Failure::Input("`sim merge` needs --out DIR".to_owned()))?;
    let shards = Shards::read(&args.directories)?;
    let spec = shards.spec().clone();
    let base = spec.base().map_err(Failure::Input)?;
    // The report suggests commands of this executable.
    faultline_run::guests::check(&base).map_err(Failure::Input)?;
    // A merge runs failures again.
    invocation.jars.start_stored(&spec, threads::threads(0))?;
    gate::check(gates, &base)?;
    let (repeat, limits) = command(&shards, out, *gates, invocation)?;
    let limits = spec.gates(limits);
    if limits.is_any() {
        shards.iter().try_for_each(check_measured)?;
        shards.iter().try_for_each(|shard| check_metrics(shard, &limits))?;
    }
    let origin = Origin::load(shards.iter().next().map_or(out, |shard| &shard.folder), &base)?;
    let inputs = common_inputs(&shards)?;
    shards.write(out)?;
    let notice = if builds::is_early_release(&spec.build) {
        Some("the shards' build did not store their command, so commands name their stored scenario".to_owned())
    } else if spec.build == faultline_report::build_identity() || Options::of(&spec).sparse_pace {
        super::fuzz::pace_notice(Options::of(&spec), &limits, &base)
    } else {
        None
    };
    let request = Request { spec, origin, repeat, notice, inputs, settle_command: None };
    let mut session = Session::new(&args.outputs, &request, &base, None, limits, threads::threads(0))?;
    // `sim merge` has no `--verbose`, and is often the only report on its shards.
    session.is_verbose = true;
    if let Some(inputs) = request.inputs.as_ref().filter(|_| !request.spec.configuration.is_generated()) {
        session.sources = faultline_audit::Files::new(&inputs.unchanged_files(), &[]);
    }
    let ran = triage(&mut session, &request.spec, limits);
    session.finish(ran, &args.outputs, &request.spec, &unchecked(&base, request.spec.configuration))
}

/// Returns the inputs that every shard has read, with which the merged campaign can resume.
fn common_inputs(shards: &Shards) -> Result<Option<Inputs>, Failure> {
    let mut all = shards.iter().map(|shard| Inputs::load(&shard.folder)).collect::<Result<Vec<_>, _>>()?;
    all.dedup();
    Ok(if all.len() == 1 { all.remove(0) } else { None })
}

/// Runs the seeds again that fail under other gates than those of their shard, for their replay files and causes.
fn triage(session: &mut Session, spec: &Spec, gates: Gates) -> Result<(), Failure> {
    let pending = session.results().values().filter(|result| !session.is_done(result.seed));
    let diagnoses = !spec.tests_guarantees() || gates.is_any();
    let fingerprints: BTreeMap<u64, u64> = pending.map(|result| (result.seed, result.fingerprint)).collect();
    let Some(last) = fingerprints.keys().next_back() else { return Ok(()) };
    if spec.build != faultline_report::build_identity() {
        session.print(format_args!("warning: known bugs are allowed in no failure that build {} stored", spec.build));
        return Ok(());
    }
    let task = Task { spec: Spec { to: Some(last + 1), ..spec.clone() }, diagnoses, gates, shards: 1 };
    let stop = threads::interruptible()?;
    task.run(1, threads::threads(0), &|seed| !fingerprints.contains_key(&seed), &stop, &mut |event| match event {
        ScoredEvent::Finished(result, _) if fingerprints[&result.seed] != result.fingerprint => {
            Err(Failure::Internal(anyhow!("seed {} runs differently here than in its shard", result.seed)))
        }
        event => session.on_progress(event, &stop),
    })
}

/// Returns the command that repeats a seed, and the gates to apply. The limits and the allowed bugs are each those
/// `given`, or else those of the shards. The accepted findings add up.
fn command(shards: &Shards, out: &Path, given: Gates, invocation: &Invocation) -> Result<(Repeat, Gates), Failure> {
    let overridden = |(mut repeat, stored): (Repeat, Gates)| {
        let Gates { allowed_bugs, unnamed_bugs, .. } = if given.allows_bugs() { given } else { stored };
        let accepted = given.accepted | stored.accepted;
        let gates = Gates { allowed_bugs, unnamed_bugs, accepted, ..if given.is_any() { given } else { stored } };
        if gates != stored {
            repeat.set_gates(if gates == given {
                invocation.typed.options::<GateArgs>(&[])
            } else {
                gate::words(&gates)
            });
        }
        (repeat, gates)
    };
    let commands: Vec<_> = shards.iter().map(|shard| stored_command(shard, out)).collect::<Result<_, _>>()?;
    let mut commands = shards.iter().zip(commands.into_iter().map(overridden));
    let (first, (repeat, limits)) = commands.next().ok_or_else(|| refusal("no directory was given".to_owned()))?;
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
fn stored_command(shard: &Stored, out: &Path) -> Result<(Repeat, Gates), Failure> {
    let dir = shard.folder.display();
    let repeat = match Repeat::load(&shard.folder)? {
        Some(repeat) => repeat,
        None if builds::is_early_release(&shard.spec.build) => {
            Repeat::of_file(&shard.spec, &scenario_file(out), Vec::new())
        }
        None => {
            return Err(refusal(format!(
                "{dir} does not record its command and gates; run that command again, which adds the record and \
                 repeats no finished seed"
            )));
        }
    };
    let gates = repeat.gates();
    let gate = gate::parse(&gates)
        .map_err(|error| refusal(format!("{dir} records the gates `{}`: {}", quoted(&gates), error.kind())))?;
    Ok((repeat, gate))
}

/// Checks that gates can be applied to each of a shard's results.
fn check_measured(shard: &Stored) -> Result<(), Failure> {
    if shard.results.values().all(|result| result.metrics.is_some() || result.failure.is_some()) {
        return Ok(());
    }
    let advice = if builds::is_early_release(&shard.spec.build) {
        "its build has no gates, so rerun every shard with this build, a gate and a new `--out`".to_owned()
    } else {
        format!("add a gate to that shard's command and run it again{}", with_its_build(&shard.spec))
    };
    Err(refusal(format!(
        "gates need the impact on clients, which {} did not measure; {advice}",
        shard.folder.display()
    )))
}

/// Checks that the build of a shard stored the metrics that the gates need.
fn check_metrics(shard: &Stored, gates: &Gates) -> Result<(), Failure> {
    if read_scored(&shard.folder)?.values().all(|result| result.decides(gates)) {
        return Ok(());
    }
    Err(refusal(format!(
        "the build of {} did not measure the read outage; omit --max-read-outage, or rerun every shard with this \
         build and a new `--out`",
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
