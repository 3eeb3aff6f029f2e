//! Flags that turn a command into a CI gate.

use clap::builder::{PossibleValue, PossibleValuesParser, TypedValueParser};
use clap::error::ErrorKind;
use clap::{Arg, ArgAction, ArgMatches, Args, Command, ValueEnum, value_parser};
use faultline_audit::policy::{self, Policy, Scope};
use faultline_record::record::Outcome;
use faultline_report::result::gates::{Gates, is_gate};
use faultline_report::result::limits::Limits;
use faultline_scenario::Scenario;
use faultline_scenario::expect::DecisiveFindings;
use faultline_scenario::expect::impact::FigureBound;
use faultline_types::defect::{Defect, Defects};
use faultline_types::kafka::config::Acks;
use faultline_types::time::Span;

use super::changes::length;
use crate::Failure;

/// Limits on the impact of each run.
#[derive(Clone, Copy, Debug, Default, Args)]
#[command(next_help_heading = HEADING, args = newer_gates())]
pub struct GateArgs {
    /// Fail the command if a run has one of these results, separated by commas. A FAIL always does.
    #[arg(long, hide = true, value_name = "RESULT", value_parser = fail_on(), value_delimiter = ',', action = ArgAction::Append)]
    pub fail_on: Option<FailOn>,
    /// Maximum write outage, such as `35s`: the time for which any one producer is unable to write to any one
    /// partition. It also limits the outage of every operation that guests measure.
    #[arg(long, value_name = "SPAN", value_parser = span)]
    pub max_outage: Option<Span>,
    /// Maximum number of acknowledged records that may be lost. Without it, any loss fails.
    #[arg(long, value_name = "N")]
    pub max_lost: Option<u64>,
    /// Minimum share of records that must be acknowledged within 1 s, such as `99%` or `99.95%`. With guests: the share
    /// of each of their operations that must succeed.
    #[arg(long, value_name = "PERCENT", value_parser = percentage)]
    pub min_availability: Option<u64>,
}

/// Values of `--fail-on`.
#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
pub enum FailOn {
    /// DEGRADED and FAIL.
    Degraded,
    /// FAIL only.
    Fail,
}

const MAX_READ_OUTAGE: &str = "max-read-outage";
const MAX_DUPLICATES: &str = "max-duplicates";
pub(super) const MAX_MIRROR_LAG: &str = "max-mirror-lag";
pub(crate) const MAX_OUTAGE_OUTSIDE: &str = "max-outage-outside";
const MAX_LAG: &str = "max-lag";
pub(crate) const HEADING: &str = "CI gates (exit status 1 if a run misses one)";
const FAIL_ON: &str = "fail_on";
const DEGRADED: &str = "degraded";
const SPLIT_BRAIN: &str = "split-brain";
const NO_RECOVERY: &str = "no-recovery";
pub(super) const ALLOW: &str = "allow";
pub(super) const DENY: &str = "deny";
pub(super) const ALLOW_KNOWN_BUGS: &str = "allow-known-bugs";

/// Parses a value of `--fail-on`. The released [`FailOn`] lacks the newer ones, so [`read`] takes the words as typed.
fn fail_on() -> impl TypedValueParser<Value = FailOn> {
    let values = [
        (DEGRADED, "The verdict DEGRADED"),
        ("fail", "The verdict FAIL"),
        (SPLIT_BRAIN, "Two active controllers, however briefly"),
        (NO_RECOVERY, "The mark NO RECOVERY"),
    ];
    PossibleValuesParser::new(values.map(|(word, help)| PossibleValue::new(word).help(help)))
        .map(|word| if word == DEGRADED { FailOn::Degraded } else { FailOn::Fail })
}

fn known_bug(word: &str) -> Result<Defect, String> {
    crate::commands::fuzz::defect(word).map_err(|failure| match failure {
        Failure::Input(why) => why,
        Failure::Internal(error) => error.to_string(),
    })
}

/// Returns the gates of the commands that examine one run, whose released arguments do not include [`GateArgs`].
pub(crate) fn of_one_run() -> Vec<Arg> {
    let command = GateArgs::augment_args(Command::new(""));
    let gates = command.get_arguments().filter(|gate| gate.get_id() != ALLOW_KNOWN_BUGS);
    gates.map(|gate| gate.clone().help_heading("Gates (they replace that of a replay file)")).collect()
}

/// Returns the gates that an audit has besides its goal.
pub(crate) fn of_audit() -> Vec<Arg> {
    let command = GateArgs::augment_args(Command::new(""));
    let is_new = |gate: &&Arg| !["max_outage", "max_lost", MAX_DUPLICATES].contains(&gate.get_id().as_str());
    command.get_arguments().filter(is_new).map(|gate| gate.clone().help_heading(HEADING)).collect()
}

/// Returns the gates that the released [`GateArgs`] has no fields for.
fn newer_gates() -> [Arg; 7] {
    let option = |name: &'static str| Arg::new(name).long(name);
    [
        option(MAX_OUTAGE_OUTSIDE).value_name("SPAN").value_parser(span).help(
            "Maximum write outage outside the failed site, such as `60s`: like --max-outage, without the time in which \
             a producer is itself cut off while another is not",
        ),
        option(MAX_READ_OUTAGE).value_name("SPAN").value_parser(span).help(
            "Maximum read outage, such as `55s`: the time for which an acknowledged record or a commit waits for any \
             one consumer, group or mirror",
        ),
        max_mirror_lag(),
        option(MAX_DUPLICATES)
            .value_name("N")
            .value_parser(value_parser!(u64))
            .help("Maximum number of extra copies of records in the logs, including those that a mirror writes"),
        option(ALLOW_KNOWN_BUGS)
            .value_name("NAME")
            .value_parser(known_bug)
            .num_args(0..=1)
            .require_equals(true)
            .value_delimiter(',')
            .action(ArgAction::Append)
            .hide(true),
        allow(),
        ids(DENY, Policy::deniable).help(
            "Fail for these findings, such as `split-brain`, `failed-sends` or `min-isr-1`. `degraded` stands for every \
             warning of a run",
        ),
    ]
}

fn ids(name: &'static str, parse: fn(&str) -> Result<String, String>) -> Arg {
    Arg::new(name).long(name).value_name("ID").value_parser(parse).value_delimiter(',').action(ArgAction::Append)
}

fn allow() -> Arg {
    ids(ALLOW, Policy::allowable).help(
        "Do not fail for these findings, such as `lost-records`, `not-recovered`, an invariant or a known bug. \
         `known-bugs` stands for any bug that loses nothing and misses no limit. `sim findings` lists the ids",
    )
}

/// Returns the gates of the commands that tabulate runs.
pub(crate) fn of_tables() -> Vec<Arg> {
    let command = GateArgs::augment_args(Command::new(""));
    let gates = command.get_arguments().filter(|gate| ["max_lost", ALLOW].contains(&gate.get_id().as_str()));
    gates.map(|gate| gate.clone().help_heading(HEADING)).collect()
}

/// Returns the flag for the limit of M-LAG-BOUNDED. It becomes part of the scenario, and so of a replay file.
pub(crate) fn max_mirror_lag() -> Arg {
    Arg::new(MAX_MIRROR_LAG).long(MAX_MIRROR_LAG).value_name("SPAN").value_parser(mirror_lag).help(
        "Maximum lag of every mirror, such as `30s`: the time for which an acknowledged record is missing at the target",
    )
}

/// Parses the value of `--max-mirror-lag`.
pub(crate) fn mirror_lag(text: &str) -> Result<Span, String> {
    match span(text)? {
        Span::ZERO => Err("expected a time above 0, such as 30s: a mirror always lags".to_owned()),
        limit => Ok(limit),
    }
}

/// Applies `--max-mirror-lag` to the mirrors that run from the start.
///
/// # Errors
/// The flag was given, and there is no such mirror or its lag cannot be measured.
pub(crate) fn bound_mirrors(scenario: &mut Scenario, limit: Option<Span>) -> Result<(), Failure> {
    let Some(limit) = limit else { return Ok(()) };
    if scenario.mirrors.iter().all(|mirror| mirror.stands_by) {
        let why =
            "nothing is mirrored; pass an mm2.properties or a KafkaMirrorMaker2 whose `topics` match the source's";
        return Err(Failure::Input(format!("--{MAX_MIRROR_LAG}: {why}")));
    }
    let mut producers = scenario.mirrors.iter().flat_map(|mirror| scenario.seen_from(mirror.from).workload.producers);
    if producers.any(|producer| producer.config.acks == Acks::None) {
        let why =
            "the lag counts from a record's acknowledgement, and acks=0 gets none; limit it with --max-read-outage";
        return Err(Failure::Input(format!("--{MAX_MIRROR_LAG}: {why}")));
    }
    for mirror in scenario.mirrors.iter_mut().filter(|mirror| !mirror.stands_by) {
        mirror.lag.time = Some(limit);
    }
    Ok(())
}

/// Applies `--max-outage-outside`, in place of any limit that the scenario has from an earlier command.
///
/// # Errors
/// The flag was given, and there is no Kafka cluster.
pub(crate) fn bound_outage_outside(scenario: &mut Scenario, limit: Option<Span>) -> Result<(), Failure> {
    let Some(limit) = limit else { return Ok(()) };
    if !scenario.cluster.has_kafka() {
        let why = "measures Kafka producers, and this scenario has no Kafka cluster; use --max-outage";
        return Err(Failure::Input(format!("--{MAX_OUTAGE_OUTSIDE} {why}")));
    }

    let checks = &mut scenario.expect.guests;
    checks.retain(|check| FigureBound::load(check).is_none_or(|bound| !bound.is_outside_gate()));
    checks.push(FigureBound::outside_gate(limit).store());
    Ok(())
}

/// Returns the gate that only sessions have. Simulated consumers always get the time to catch up.
pub(crate) fn max_lag() -> Arg {
    Arg::new(MAX_LAG).long(MAX_LAG).value_name("N").value_parser(value_parser!(u64)).help_heading(HEADING).help(
        "Maximum lag of any group at the end: the records beyond its committed offsets, or beyond its fetches if it \
         never commits",
    )
}

/// Reads the gates of a command line. There are none if its subcommand takes none.
pub(crate) fn read(command: &Command, matches: &ArgMatches) -> Result<Gates, clap::Error> {
    if let Some((name, matches)) = matches.subcommand()
        && let Some(command) = command.find_subcommand(name)
    {
        return read(command, matches);
    }
    let takes = |id: &str| command.get_arguments().any(|option| option.get_id() == id);
    if !takes(ALLOW) {
        return Ok(Gates::default());
    }
    let ids = |id| takes(id).then(|| matches.get_many::<String>(id)).flatten().into_iter().flatten().cloned().collect();
    let policy = Policy::new(ids(ALLOW), ids(DENY));
    let scope = match command.get_name() {
        "audit" if matches.contains_id("command") => Scope::Application,
        "audit" if matches.get_flag("migration") => Scope::Migration,
        "audit" => Scope::Cluster,
        "serve" => Scope::Session,
        "fuzz" => Scope::Campaign,
        "merge" => Scope::Stored,
        _ => Scope::Run,
    };
    policy.check(scope).map_err(|why| clap::Error::raw(ErrorKind::InvalidValue, why))?;
    if !takes(FAIL_ON) {
        let limits = Limits { max_lost: matches.get_one("max_lost").copied(), ..Limits::default() };
        return Ok(policy.add_to(limits.into()));
    }

    let has_new_runs = !matches!(scope, Scope::Application | Scope::Session | Scope::Stored);
    for (gate, applies) in
        [(MAX_MIRROR_LAG, has_new_runs && scope != Scope::Migration), (MAX_OUTAGE_OUTSIDE, has_new_runs)]
    {
        if !applies && matches.contains_id(gate) {
            let why = format!("--{gate} applies to new runs with simulated clients: use `run`, `fuzz` or `audit`");
            return Err(clap::Error::raw(ErrorKind::ArgumentConflict, why));
        }
    }

    // The audit's own limits on these figures are part of its goal.
    let is_audit = command.get_name() == "audit";
    let limit = |id| matches.get_one::<u64>(id).copied();
    let max_outage = matches.get_one("max_outage").copied().filter(|_| !is_audit);
    let (max_lost, min_availability) = (limit("max_lost").filter(|_| !is_audit), limit("min_availability"));
    let fails_on = |word: &str| matches.get_raw(FAIL_ON).into_iter().flatten().any(|typed| typed == word);
    let fail_on_degraded = fails_on(DEGRADED);
    let named = takes(ALLOW_KNOWN_BUGS).then(|| matches.get_many::<Defect>(ALLOW_KNOWN_BUGS)).flatten();
    let (allowed_bugs, unnamed_bugs) = match named.map(Vec::from_iter) {
        None => (Defects::NONE, Defects::NONE),
        Some(named) if named.is_empty() => (policy::exactly(|_| true), policy::exactly(|_| true)),
        Some(named) => (policy::exactly(|bug| named.contains(&&bug)), Defects::NONE),
    };
    Ok(policy.add_to(Gates {
        limits: Limits { fail_on_degraded, max_outage, max_lost, min_availability_ppm: min_availability },
        max_read_outage: matches.get_one(MAX_READ_OUTAGE).copied(),
        max_duplicates: limit(if is_audit { "max_duplicates" } else { MAX_DUPLICATES }),
        max_lag: takes(MAX_LAG).then(|| matches.get_one(MAX_LAG).copied()).flatten(),
        fail_on_split_brain: fails_on(SPLIT_BRAIN),
        fail_on_no_recovery: fails_on(NO_RECOVERY),
        allowed_bugs,
        unnamed_bugs,
        accepted: DecisiveFindings::NONE,
    }))
}

/// Parses gates that were stored as words.
pub(crate) fn parse(words: &[String]) -> Result<Gates, clap::Error> {
    let mut command = GateArgs::augment_args(Command::new("sim").no_binary_name(true)).arg(max_lag());
    let matches = command.try_get_matches_from_mut(words)?;
    read(&command, &matches)
}

/// Returns the words that [`parse`] reads as these gates.
pub(crate) fn words(gates: &Gates) -> Vec<String> {
    gates.flags().iter().flat_map(|flag| flag.split(' ')).map(str::to_owned).collect()
}

/// Returns the gate that a run has missed; none if it passed, or failed in another way.
pub(crate) fn missed(outcome: &Outcome) -> Result<Gates, String> {
    outcome.violation.as_ref().map_or(Ok(Gates::default()), |violation| named(&violation.law))
}

/// Returns the gates under which a run can have only the failure with this id; the default ones if it is no gate.
pub(crate) fn named(id: &str) -> Result<Gates, String> {
    if !is_gate(id) {
        return Ok(Gates::default());
    }
    let gates = if DecisiveFindings::ALL.has(id) { Gates::default() } else { of_flags(id)? };
    Ok(gates.accepting(DecisiveFindings::ALL - DecisiveFindings::only(id)))
}

/// Parses the [flags](Gates::flags) that a file has stored, joined with spaces.
pub(crate) fn of_flags(flags: &str) -> Result<Gates, String> {
    let words: Vec<String> = flags.split(' ').map(str::to_owned).collect();
    parse(&words).map_err(|error| format!("this build has no gate `{flags}` ({})", error.kind()))
}

/// Rejects a gate that no run of the scenario could meet.
///
/// # Errors
/// A gate on Kafka's records was given for guests without Kafka.
pub(crate) fn check(gates: &Gates, scenario: &Scenario) -> Result<(), Failure> {
    let (what, advice) = match gates {
        _ if scenario.guests.is_empty() || scenario.cluster.has_kafka() => return Ok(()),
        Gates { limits: Limits { max_lost: Some(_), .. }, .. } => {
            ("--max-lost counts Kafka records", "check for lost data with an invariant")
        }
        Gates { max_duplicates: Some(_), .. } => {
            ("--max-duplicates counts Kafka records", "check for duplicates with an invariant")
        }
        Gates { max_read_outage: Some(_), .. } => ("--max-read-outage measures Kafka consumers", "use --max-outage"),
        Gates { fail_on_split_brain: true, .. } => {
            ("--deny split-brain counts Kafka controllers", "check for a second leader with an invariant")
        }
        _ => return Ok(()),
    };
    Err(Failure::Input(format!("{what}, and this scenario has no Kafka cluster; {advice}")))
}

pub(crate) fn span(text: &str) -> Result<Span, String> {
    length(text).ok_or_else(|| "expected a number with a unit, such as 30s or 2m".to_owned())
}

/// Parses a percentage into parts per million. Up to 1, it needs its sign: `0.99` could mean 99 % or 0.99 %.
fn percentage(text: &str) -> Result<u64, String> {
    let number = match text.trim().strip_suffix('%') {
        Some(number) => number.trim().parse::<f64>().ok(),
        None => text.trim().parse().ok().filter(|number| *number > 1.0),
    };
    let ppm = number.filter(|number| (0.0..=100.0).contains(number)).map(|number| (number * 10_000.0).round() as u64);
    ppm.ok_or_else(|| "expected a percentage from 0% to 100%, such as 99.9%".to_owned())
}

#[test]
fn a_percentage_needs_its_sign_and_its_range() {
    assert_eq!(["99%", "99.95 %", "100"].map(percentage), [Ok(990_000), Ok(999_500), Ok(1_000_000)]);
    assert!(["0.99", "101%", "-1%", "NaN%", "%"].iter().all(|text| percentage(text).is_err()));
}

#[test]
fn gates_survive_being_stored_as_words() {
    let read = |line: &str| parse(&line.split(' ').map(str::to_owned).collect::<Vec<_>>()).unwrap();
    let all = read(
        "--fail-on split-brain,degraded --fail-on no-recovery --max-outage 90001ms --max-lost 3 --min-availability \
         99.9995% --max-read-outage 0s --max-duplicates 1 --allow-known-bugs",
    );
    assert_eq!(all.flags().len(), 9);
    let named = read("--allow-known-bugs=cached-zk-version,R01");
    assert_eq!(named.flags(), ["--allow hw-truncation,cached-zk-version"]);
    let mixed = read("--allow known-bugs,cached-zk-version,not-recovered --deny hw-truncation");
    assert_eq!(mixed.flags(), ["--allow not-recovered,cached-zk-version,known-bugs", "--deny hw-truncation"]);
    for gates in [all, named, mixed] {
        assert_eq!(parse(&words(&gates)).unwrap(), gates);
    }
}
