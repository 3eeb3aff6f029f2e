//! `sim fuzz`: runs many generated fault schedules and reports the failures.

pub(crate) mod args;
#[cfg(unix)]
mod file_times;
mod goal;
pub(super) mod inputs;
pub(super) mod origin;
mod outdated;
mod progress;
pub(super) mod repeat;
pub(super) mod resume;
mod service;
pub(super) mod session;
mod shrinking;
pub(super) mod stale;
mod subject;

use std::cell::RefCell;
use std::io::Write;
use std::sync::Arc;
use std::time::Duration;

use faultline_audit::settle::Settlement;
use faultline_campaigns::fuzz::baseline::Baseline;
use faultline_campaigns::fuzz::case::Forks;
use faultline_campaigns::fuzz::measured::Measured;
use faultline_campaigns::fuzz::own::{self, Cases, Options, UnreadValues};
use faultline_campaigns::fuzz::spec::{Spec, Strategy};
use faultline_campaigns::fuzz::store::read_spec;
use faultline_campaigns::fuzz::triage::Gated;
use faultline_campaigns::fuzz::{DEFAULT_SCENARIO, MIGRATION_SCENARIO, campaign, guided, reduced, shards};
use faultline_report::hosted::is_hosted;
use faultline_report::result::gates::Gates;
use faultline_report::text::command;
use faultline_scenario::Scenario;
use faultline_scenario::census::Census;
use faultline_scenario::expect::Expect;
use faultline_scenario::expect::impact::guest_checks;
use faultline_scenario::migration::{self, Blocker};
use faultline_scenario::nearest::after_hint;
use faultline_scenario::schedule::Schedule;
use faultline_scenario::swarm::{Configuration, MIGRATION_PROFILE, Profile, Swarm, WIDE_PROFILE, wide};
use faultline_types::defect::{Defect, System};

pub(crate) use self::args::Annotate;
use self::args::{FuzzArgs, StrategyArg};
use self::origin::Origin;
use self::repeat::Repeat;
use self::resume::Request;
use self::session::Session;
pub(crate) use self::session::wants_annotations;
use self::subject::Subject;
pub(crate) use self::subject::{SubjectArgs, pace_notice};
use super::kubernetes;
use crate::options::changes::{Changes, length};
use crate::options::invocation::Invocation;
use crate::options::kafka_jars::{check_expectations, with_jars};
use crate::options::{gate, plan, settle};
use crate::{Exit, Failure, campaign as threads, guests, input, output};

/// Seed range used if neither `--seeds` nor `--for` is given.
const DEFAULT_SEEDS: (u64, u64) = (0, 100);

/// Runs a campaign.
///
/// # Errors
/// The input is bad, or the output cannot be written.
pub(crate) fn fuzz(args: &FuzzArgs, more: &SubjectArgs, invocation: &Invocation) -> Result<Exit, Failure> {
    let gates = &invocation.gates;
    if !args.show && !args.kubernetes.print_job {
        stale::withdraw(&args.outputs)?;
    }
    let (mut request, censuses) = request(args, more, gates, invocation)?;
    request.resume(args.outputs.out.as_deref(), args.scenario(), &args.cluster, &args.changes, invocation)?;
    let spec = &request.spec;
    let swarm = spec.swarm().map_err(Failure::Input)?;
    let gates = &spec.gates(*gates);
    let unchecked = unchecked(&spec.base().map_err(Failure::Input)?, spec.configuration);
    if args.show {
        return show(spec, &swarm);
    }
    let time = args.time.as_deref().map(|text| time_limit("--for", text)).transpose()?;
    gate::check(gates, &swarm.base)?;
    // A search for violations counts its losses, but has no use for their causes.
    let has_gate = gates.is_any() || invocation.max_outage_outside.is_some() || Baseline::of(spec).is_some();
    let diagnoses = has_gate || !spec.tests_guarantees() || !swarm.base.guests.is_empty();
    let runner = Measured { inner: Forks, diagnoses };
    let job = kubernetes::plan_job(&args.kubernetes, spec, &swarm.base, diagnoses, gates, time)?;
    let job = job.map(|job| job.with_jars(invocation.jars.flags_for_pods()));
    let runner = Gated { inner: runner, gates: *gates };
    if let Some(job) = &job
        && args.kubernetes.print_job
    {
        return kubernetes::print_job(job);
    }
    let jobs = threads::threads(args.jobs);
    invocation.jars.start(&swarm.base, &Schedule::default(), jobs)?;
    let session = RefCell::new(Session::new(&args.outputs, &request, &swarm.base, time, *gates, jobs)?);
    session.borrow_mut().is_verbose = more.verbose;
    // Generated clusters replace the user's.
    if !spec.configuration.is_generated() {
        session.borrow_mut().sources = args.cluster.origin(args.scenario(), &censuses, invocation)?;
        session.borrow_mut().assumed = input::assumed_clusters(&censuses);
    }
    let stop = threads::interruptible()?;
    let done: Vec<u64> = session.borrow().done();
    let is_done = |seed: u64| done.binary_search(&seed).is_ok();
    let ran = match (&job, spec.strategy) {
        (Some(job), _) => kubernetes::run(job, jobs, &mut session.borrow_mut(), &stop),
        (None, Strategy::Random) => {
            let on_progress = &mut |event| session.borrow_mut().on_progress(event, &stop);
            campaign::run_scored(spec, &swarm, &runner, jobs, &is_done, &stop, on_progress)
        }
        (None, Strategy::Guided) => {
            let mut corpus = session.borrow_mut().corpus()?;
            guided::run_scored(
                (spec, &swarm),
                &runner,
                jobs,
                &mut corpus,
                (&is_done, &stop),
                &mut |event| session.borrow_mut().on_progress(event, &stop),
                &mut |corpus, admitted| session.borrow().keep_corpus(corpus, admitted),
            )
        }
    };
    session.into_inner().finish(ran, &args.outputs, spec, &unchecked)
}

/// Returns a note on the scenario's steps and expectations that a campaign leaves out; empty if there are none.
pub(super) fn unchecked(scenario: &Scenario, configuration: Configuration) -> String {
    if configuration == Configuration::AsWritten {
        return String::new();
    }
    let mut kept = scenario.clone();
    kept.drop_schedule_expectations();
    let generated = Swarm { base: scenario.clone(), profile: Profile::Everything, configuration }.world(0);
    let objectives = |it: &Expect| it.throughout.len() + it.totals.len() + it.checks.len() + it.guests.len();
    let count = |id| {
        let expect = scenario.seen_from(id).expect;
        let checked = generated.seen_from(id).expect;
        let losses = expect.permitted_losses.is_some() && configuration.is_generated();
        let at_end = expect.at_end.len() - kept.seen_from(id).expect.at_end.len();
        objectives(&expect) - objectives(&checked) + guest_checks(&checked).len() + at_end + usize::from(losses)
    };
    let steps = match scenario.faults.iter().filter(|planned| planned.fault.operation().is_some()).count() {
        count @ 1.. if configuration != Configuration::KeptSchedule => format!(
            "\nNot run: {} of the scenario. Pass --keep-schedule to generate faults around its steps.\n",
            faultline_analysis::timeline::many(count as u64, "step")
        ),
        _ => String::new(),
    };
    let of_kafka = if scenario.guests.is_empty() || scenario.cluster.has_kafka() {
        ", --max-read-outage, --max-lost, --max-duplicates"
    } else {
        ""
    };
    let sim = command::name();
    let checker = if is_hosted(scenario) { "run" } else { "survey" };
    match scenario.cluster_ids().map(count).sum::<usize>() {
        0 => steps,
        count => format!(
            "{steps}\nNot checked: {} of the scenario, written for its own faults. `{sim} {checker}` checks them; \
             here use --max-outage{of_kafka} or --min-availability.\n",
            faultline_analysis::timeline::many(count as u64, "expectation")
        ),
    }
}

/// Builds the campaign that the flags ask for, and returns it with the census of each imported cluster.
fn request(
    args: &FuzzArgs,
    more: &SubjectArgs,
    gates: &Gates,
    invocation: &Invocation,
) -> Result<(Request, Vec<Census>), Failure> {
    let usual = invocation.jars.default_scenario(DEFAULT_SCENARIO);
    let is_migration = args.profile == MIGRATION_PROFILE;
    let (mut scenario, mut censuses) = if !more.service.command.is_empty() {
        let chosen = args.cluster.choose_own(args.scenario(), usual, invocation)?;
        chosen.remarks.iter().for_each(output::print_stderr);
        let cluster = changed(chosen.scenario, &args.defect, &Changes::default(), invocation)?;
        (more.service.scenario(&cluster, args, invocation)?, Vec::new())
    } else if args.scenario().is_none() && !args.cluster.has_files(invocation) {
        guests::allow_default()?;
        let default = if is_migration { MIGRATION_SCENARIO } else { usual };
        let scenario = args
            .cluster
            .apply_to_default(small(input::scenario(default)?, &[], &args.changes, invocation)?, invocation)?;
        // `--defect` comes last, because the version `fixed` disables all known bugs.
        (changed(scenario, &args.defect, &Changes::default(), invocation)?, Vec::new())
    } else if args.cluster.is_given(invocation) {
        let chosen = args.cluster.choose(args.scenario(), usual, invocation)?;
        chosen.remarks.iter().for_each(output::print_stderr);
        (changed(chosen.scenario, &args.defect, &args.changes, invocation)?, chosen.censuses)
    } else {
        let read = input::with_census(args.scenario().unwrap_or(usual))?;
        (changed(read.scenario, &args.defect, &args.changes, invocation)?, read.censuses)
    };
    if args.strategy == StrategyArg::Guided && args.shard.1 > 1 {
        let why = "guided search learns from all of its cases; give each machine different `--seeds` instead";
        return Err(Failure::Input(format!("--shard {}/{}: {why}", args.shard.0, args.shard.1)));
    }
    let profile = if is_migration {
        prepare_migration(&mut scenario).map_err(|why| Failure::Input(format!("--profile migration: {why}")))?;
        Profile::Operations
    } else if args.profile == WIDE_PROFILE {
        if args.keep_schedule || more.budget().is_some() || args.strategy == StrategyArg::Guided {
            let why =
                "generates its own schedules, so it takes no --keep-schedule, --fault-budget or --strategy guided";
            return Err(Failure::Input(format!("--profile {WIDE_PROFILE} {why}")));
        }
        let needs_jars = || Failure::Input(format!("--profile {WIDE_PROFILE} needs --kafka-jars, such as 4.4.0"));
        wide::enable(&mut scenario, &invocation.jars.given().ok_or_else(needs_jars)?.version);
        Profile::Applications
    } else {
        Profile::parse(&args.profile).map_err(|error| Failure::Input(format!("--profile: {error}")))?
    };
    if args.strategy == StrategyArg::Guided && (args.keep_schedule || profile == Profile::Operations) {
        return Err(Failure::Input("--strategy guided cannot mutate an operator's steps; use `random`".to_owned()));
    }
    if args.strategy == StrategyArg::Guided {
        guests::refuse(&scenario, "--strategy guided", "it is guided by the states of a cluster; use `random`")?;
    }
    if profile == Profile::Operations && !scenario.cluster.has_kafka() {
        guests::refuse(&scenario, "--profile operations", "its steps need a Kafka cluster")?;
    }
    let settlement = Settlement::of_campaign(&scenario, &censuses);
    let unread = settlement.parts();
    let stored = match args.outputs.out.as_deref() {
        Some(directory) if !unread.is_empty() && directory.is_dir() => read_spec(directory)?,
        _ => None,
    };
    let unread_values = stored.as_ref().map_or(UnreadValues::Favourable, UnreadValues::of);
    if !unread.is_empty() && unread_values == UnreadValues::Favourable {
        assume_favourable(&mut scenario, &mut censuses);
    }
    let Subject { scenario, configuration, options, given_settings, implied, notice } =
        Subject::choose((args, more), profile, scenario, &censuses, gates, invocation)?;
    if is_hosted(&scenario) {
        check_expectations(&Swarm { base: scenario.clone(), profile, configuration }.world(0))?;
    }
    if args.keep_schedule && scenario.faults.is_empty() {
        let why = "has no `schedule.steps` or `schedule.faults` to keep; pass a runbook with --scenario";
        return Err(Failure::Input(format!("--keep-schedule: {} {why}", scenario.name)));
    }
    let (from, to) = match (args.seeds, &args.time) {
        (Some((from, to)), _) => (from, Some(to)),
        (None, Some(_)) => (0, None),
        (None, None) => (DEFAULT_SEEDS.0, Some(DEFAULT_SEEDS.1)),
    };
    if !args.show {
        plan::check_memory(&scenario, to.map_or(u64::MAX, |to| to - from), threads::threads(args.jobs))?;
    }
    let mut text = given_settings.add_to(&options.write(&scenario));
    if let Some(baseline) = invocation.jars.baseline(&scenario)? {
        if args.strategy == StrategyArg::Guided {
            let why = "compares no builds; use `random`, or `--baseline none`";
            return Err(Failure::Input(format!("--strategy guided {why}")));
        }
        text = baseline.add_to(&text);
    }
    let spec = Spec {
        build: faultline_report::build_identity(),
        name: scenario.name,
        // Generated clusters replace the user's.
        scenario: own::with_unread(&text, if configuration.is_generated() { &[] } else { unread }, unread_values),
        profile,
        configuration,
        strategy: args.strategy.into(),
        from,
        to,
        shard: args.shard,
    };
    check_shard(&spec)?;
    let origin = Origin::of(&spec, args.scenario(), &args.cluster, invocation)?;
    let repeat = Repeat::new(args, &spec, &implied, invocation).followed_by(more.service.words());
    let settle_command = settle::command_for(&settlement, args.named.as_deref(), &args.cluster, invocation);
    Ok((Request { origin, repeat, spec, notice, inputs: None, settle_command }, censuses))
}

/// Gives the unread settings their favourable values, as the audit does, so that a failure holds whatever they are.
fn assume_favourable(scenario: &mut Scenario, censuses: &mut [Census]) {
    let mut settings = Vec::new();
    for (id, census) in scenario.cluster_ids().zip(&*censuses) {
        let cluster = scenario.seen_from(id);
        let prefix = if scenario.others.is_empty() { String::new() } else { format!("{}.", cluster.cluster_name) };
        let own = faultline_audit_core::unread::favourable(&cluster, census);
        settings.extend(own.into_iter().map(|(key, value)| (format!("{prefix}{key}"), value)));
    }

    let mut changed = censuses.to_vec();
    // The imported values stay if Kafka would refuse these.
    if let Ok(favoured) = faultline_scenario::census::with_settings(scenario, &mut changed, &settings)
        && favoured != *scenario
    {
        let values = Vec::from_iter(settings.iter().map(|(key, value)| format!("{key}={value}")));
        let values = faultline_scenario::not_simulated::first_few(&values);
        output::print_stderr(format_args!("assumed: {values}, the most favourable for what is unread"));
        *scenario = favoured;
        censuses.clone_from_slice(&changed);
    }
}

/// Gives a ZooKeeper-mode cluster the controllers to migrate to, unless it has them.
fn prepare_migration(scenario: &mut Scenario) -> Result<(), String> {
    migration::check(scenario)?;
    if let Some(Blocker { problem, fix }) = migration::blockers(&scenario.cluster.kafka).into_iter().next() {
        return Err(format!("{problem}. {fix}"));
    }
    if !scenario.cluster.kafka.migrates() {
        migration::prepare(scenario, &migration::controller_sites(scenario));
    }
    Ok(())
}

/// Checks that `--profile applications` has applications to target, or can generate them.
fn check_applications(scenario: &Scenario, is_kept: bool) -> Result<(), Failure> {
    let why = if is_kept {
        if scenario.workload.internal_topics().next().is_some() {
            return Ok(());
        }
        "keeps its clients, and has no consumer group or transactions; add `--set transactions=true` or `--set \
         group.id=NAME`"
    } else if scenario.others.is_empty() && scenario.cluster.has_kafka() {
        return Ok(());
    } else {
        "does not have exactly one Kafka cluster to generate applications for"
    };
    Err(Failure::Input(format!("--profile applications: {} {why}", scenario.name)))
}

/// Returns how configurations are generated. A load that the user has specified is used as it is.
pub(super) fn generated(steady: bool, changes: &Changes) -> Configuration {
    let is_specified = changes.rate.is_some() || changes.topics.is_some() || changes.partitions.is_some();
    if steady || is_specified { Configuration::Drawn } else { Configuration::Varied }
}

/// Checks that the shard contains a seed.
pub(super) fn check_shard(spec: &Spec) -> Result<(), Failure> {
    if shards::seeds(spec).next().is_some() {
        return Ok(());
    }
    let (part, of) = spec.shard;
    let seeds = spec.seeds();
    Err(Failure::Input(format!(
        "--shard {part}/{of}: this shard contains none of the seeds {seeds}. {}",
        shards::seeds_needed(spec, of)
    )))
}

/// Returns the scenario from which configurations are generated. Without a name, that is the small default scenario.
///
/// # Errors
/// There is no such scenario or known bug, or a change is invalid.
pub(super) fn base(
    name: Option<&str>,
    defects: &[String],
    changes: &Changes,
    invocation: &Invocation,
) -> Result<Scenario, Failure> {
    match name {
        Some(name) => changed(input::scenario(name)?, defects, changes, invocation),
        None => small(input::scenario(DEFAULT_SCENARIO)?, defects, changes, invocation),
    }
}

/// Applies the known bugs and changes to a built-in scenario. By default, it gets the small size that suits fuzzing.
///
/// # Errors
/// There is no such known bug, or a change is invalid.
pub(super) fn small(
    scenario: Scenario,
    defects: &[String],
    changes: &Changes,
    invocation: &Invocation,
) -> Result<Scenario, Failure> {
    let changes = Changes {
        duration: changes.duration.clone().or_else(|| Some("120s".to_owned())),
        topics: changes.topics.or(Some(1)),
        partitions: changes.partitions.or(Some(10)),
        rate: changes.rate.or(Some(100)),
        known_breaches: changes.known_breaches.clone(),
    };
    changed(scenario, defects, &changes, invocation)
}

/// Applies the known bugs and changes to the scenario.
fn changed(
    mut scenario: Scenario,
    defects: &[String],
    changes: &Changes,
    invocation: &Invocation,
) -> Result<Scenario, Failure> {
    switch_on(&mut scenario, defects)?;
    if let Some(phase) = changes.duration.as_deref().and_then(length) {
        // A campaign ignores the scenario's own faults. Drop those that end after the fault phase, so that they do not
        // fail validation.
        scenario.faults.retain(|fault| fault.last_event() <= phase);
    }
    plan::change(&mut scenario, changes, invocation)?;
    Ok(scenario)
}

/// Looks up a known bug by name or id.
///
/// # Errors
/// There is no such bug.
pub(crate) fn defect(word: &str) -> Result<Defect, Failure> {
    Defect::ALL.iter().copied().find(|defect| defect.word() == word || defect.facts().id == word).ok_or_else(|| {
        let known = Defect::ALL.iter().map(|defect| defect.word());
        let hint = faultline_scenario::nearest::hint(word, known);
        Failure::Input(format!(
            "unknown defect `{word}`{}",
            after_hint(&hint, "`sim defects list` shows all known bugs")
        ))
    })
}

/// Enables known bugs, as if the scenario file had listed them.
fn switch_on(scenario: &mut Scenario, words: &[String]) -> Result<(), Failure> {
    for word in words {
        let defect = defect(word)?;
        *scenario = scenario.try_in_each_cluster(|scenario| {
            let has_cluster = scenario.has_cluster();
            let cluster = &mut scenario.cluster;
            match defect.facts().system {
                System::Kafka if !cluster.has_kafka() => {
                    return Err(Failure::Input(format!("--defect {word}: this scenario has no Kafka cluster")));
                }
                System::ZooKeeper if !has_cluster => {
                    return Err(Failure::Input(format!("--defect {word}: this scenario has no cluster")));
                }
                System::Kafka => cluster.kafka.defects = cluster.kafka.defects.with(defect),
                System::ZooKeeper => cluster.zookeeper.defects = cluster.zookeeper.defects.with(defect),
            }
            Ok(())
        })?;
    }
    Ok(())
}

/// Parses the value of a flag that limits wall-clock time.
pub(super) fn time_limit(flag: &str, text: &str) -> Result<Duration, Failure> {
    let span = length(text).filter(|span| span.as_ns() > 0);
    let expected = || Failure::Input(format!("{flag} {text}: expected a positive duration, such as 90s or 10m"));
    span.map(|span| Duration::from_nanos(span.as_ns())).ok_or_else(expected)
}

/// Prints the case of the shard's first seed.
fn show(spec: &Spec, swarm: &Swarm) -> Result<Exit, Failure> {
    let seed = shards::seeds(spec).next().unwrap_or(spec.from);
    let config_number = spec.world_of(seed);
    let reduced = reduced::swarm(swarm, Options::of(spec)).filter(|_| !reduced::is_whole(config_number));
    let swarm = reduced.as_ref().unwrap_or(swarm);
    let configuration = Arc::new(swarm.world(config_number));
    let case = Cases::new(swarm, Options::of(spec), configuration).case(seed);
    let mut out = output::stdout();
    writeln!(out, "# Seed {seed} of {} and profile `{}`.", spec.name, spec.profile_word())?;
    writeln!(out, "# Run it with `{} run FILE {}`.", command::name(), with_jars(case.seeds.flags()))?;
    write!(out, "{}", case.schedule.written_into(&case.scenario).to_yaml())?;
    Ok(Exit::Clean)
}
