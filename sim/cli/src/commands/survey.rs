//! `sim survey`: a seed sweep of one scenario with its own faults and expectations.

use clap::Args;
use faultline_campaigns::fuzz::campaign;
use faultline_campaigns::fuzz::measured::Measured;
use faultline_campaigns::fuzz::spec::{Spec, Strategy};
use faultline_campaigns::fuzz::sweep::SweepRunner;
use faultline_campaigns::fuzz::triage::Gated;
use faultline_engine::kernel::QueueKind;
use faultline_scenario::swarm::{Configuration, Profile};

use super::fuzz::args::{Outputs, shard};
use super::fuzz::check_shard;
use super::fuzz::origin::Origin;
use super::fuzz::repeat::Repeat;
use super::fuzz::resume::Request;
use super::fuzz::session::Session;
use super::kubernetes;
use super::kubernetes::args::KubernetesArgs;
use crate::options::changes::{Changes, seeds};
use crate::options::cluster::ClusterArgs;
use crate::options::cut::CutArgs;
use crate::options::gate::GateArgs;
use crate::options::invocation::Invocation;
use crate::options::plan::Selection;
use crate::options::{gate, plan};
use crate::{Exit, Failure, campaign as threads};

/// Arguments of `sim survey`.
#[derive(Debug, Args)]
pub struct SurveyArgs {
    /// A built-in scenario or a scenario file. Default: `stretch-cluster`.
    ///
    /// If you also pass your own cluster's files, the scenario's faults are applied to that cluster.
    pub scenario: Option<String>,
    /// Configuration files of the user's own cluster.
    #[command(flatten)]
    pub cluster: ClusterArgs,
    /// Seeds `A..B`, B excluded.
    #[arg(long, default_value = "0..200", value_parser = seeds)]
    pub seeds: (u64, u64),
    /// Number of parallel runs; 0 means one per core.
    #[arg(long, default_value_t = 0)]
    pub jobs: usize,
    /// Run only shard I of N. `sim merge` combines the shards' output directories.
    #[arg(long, value_name = "I/N", default_value = "1/1", value_parser = shard)]
    pub shard: (u64, u64),
    /// Event queue implementation: wheel, binary-heap, 4-ary-heap or radix-heap. Affects only speed.
    #[arg(long, hide = true, value_name = "KIND", default_value = QueueKind::default().name(), value_parser = queue)]
    pub queue: QueueKind,
    /// Also list every invariant with the number of times that it was checked.
    #[arg(
        long = "invariants",
        alias = "laws",
        short_alias = 'v',
        visible_alias = "verbose",
        conflicts_with = "kubernetes"
    )]
    pub laws: bool,
    /// Output files.
    #[command(flatten)]
    pub outputs: Outputs,
    /// Faults that replace the scenario's own.
    #[command(flatten)]
    pub cut: CutArgs,
    /// Changes to the scenario.
    #[command(flatten)]
    pub changes: Changes,
    /// Limits on the impact.
    #[command(flatten)]
    pub gate: GateArgs,
    /// Running on Kubernetes.
    #[command(flatten)]
    pub kubernetes: KubernetesArgs,
}

fn queue(word: &str) -> Result<QueueKind, String> {
    let all = QueueKind::ALL.map(QueueKind::name).join(", ");
    QueueKind::parse(word).ok_or_else(|| format!("there is no such queue; expected one of: {all}"))
}

/// Runs many seeds and prints the summary.
///
/// # Errors
/// The input is invalid, or the output cannot be written.
pub(crate) fn survey(args: &SurveyArgs, invocation: &Invocation) -> Result<Exit, Failure> {
    let gates = &invocation.gates;
    if !args.kubernetes.print_job {
        super::fuzz::stale::withdraw(&args.outputs)?;
    }
    let named = args.scenario.as_deref();
    let (scenario, again, censuses) =
        Selection { named, cluster: &args.cluster, cut: &args.cut, changes: &args.changes }.scenario(invocation)?;
    gate::check(gates, &scenario)?;
    let jobs = threads::threads(args.jobs);
    plan::check_memory(&scenario, args.seeds.1 - args.seeds.0, jobs)?;

    let spec = Spec {
        build: faultline_report::build_identity(),
        name: scenario.name.clone(),
        scenario: scenario.to_yaml(),
        profile: Profile::Everything,
        configuration: Configuration::AsWritten,
        strategy: Strategy::Random,
        from: args.seeds.0,
        to: Some(args.seeds.1),
        shard: args.shard,
    };
    check_shard(&spec)?;
    let origin = Origin::of(&spec, named, &args.cluster, invocation)?;
    let mut request =
        Request { spec, origin, repeat: Repeat::Run(again), notice: None, inputs: None, settle_command: None };
    request.resume(args.outputs.out.as_deref(), named, &args.cluster, &args.changes, invocation)?;

    let spec = &request.spec;
    let swarm = spec.swarm().map_err(Failure::Input)?;
    let surveyor = Measured { inner: SweepRunner::new(args.queue), diagnoses: true };
    let job = kubernetes::plan_job(&args.kubernetes, spec, &swarm.base, surveyor.diagnoses, gates, None)?;
    let surveyor = Gated { inner: surveyor, gates: *gates };
    if let Some(job) = &job
        && args.kubernetes.print_job
    {
        return kubernetes::print_job(job);
    }

    let mut session = Session::new(&args.outputs, &request, &swarm.base, None, *gates, jobs)?;
    session.is_verbose = args.laws;
    session.sources = args.cluster.origin(named, &censuses, invocation)?;
    let stop = threads::interruptible()?;
    let ran = match &job {
        Some(job) => kubernetes::run(job, jobs, &mut session, &stop),
        None => {
            let done = session.done();
            let is_done = |seed| done.binary_search(&seed).is_ok();
            let on_progress = &mut |event| session.on_progress(event, &stop);
            campaign::run_scored(spec, &swarm, &surveyor, jobs, &is_done, &stop, on_progress)
        }
    };

    let checks = if args.laws { surveyor.inner.inner.text() } else { String::new() };
    session.finish(ran, &args.outputs, spec, &checks)
}
