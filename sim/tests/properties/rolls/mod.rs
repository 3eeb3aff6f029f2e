//! The verdict on a rolling restart, against runs of that roll and against the verdict on its first stop.
//!
//! The cases run in this process. With `ANSWERS_PROGRAM`, that build of `sim` gives the verdicts and makes the runs.

mod case;
mod connect;
mod examples;
mod oracle;
mod timed;

use std::collections::BTreeMap;
use std::env;
use std::ops::ControlFlow;
use std::process::Command;

use faultline_audit::maintenance::{Report, Source};
use faultline_report::result::gates::Gates;
use faultline_run::run::Run;
use faultline_scenario::Scenario;
use faultline_scenario::census::{self, Census};
use faultline_scenario::schedule::Schedule;
use faultline_scenario::yaml::phrase;
use faultline_types::observation::{Observation, Observed};
use serde_json::{Value, json};
use sweeps::property_seeds;

pub(crate) use self::case::RollCase;
use self::oracle::History;
use super::harness;
use crate::common::{test_dir, write};

const ROLL: &str = "rolling-restart";
/// The verdicts, from the worst to the best.
const VERDICTS: [&str; 3] = ["UNSAFE", "CANNOT JUDGE", "SAFE"];

fn parse(yaml: &str, fault: &str) -> Result<(Scenario, Census), String> {
    let no_base = |name: &str| Err(format!("{name} is not available"));
    let (mut scenario, mut censuses) = census::parse("roll.yaml", yaml, &no_base).map_err(|all| format!("{all:?}"))?;
    phrase::add(&mut scenario, &Vec::from_iter(fault.split("; ").map(str::to_owned))).map_err(|(_, why)| why)?;
    Ok((scenario, censuses.remove(0)))
}

/// Returns the JSON lines of `ANSWERS_PROGRAM`, if that is set.
fn ask_other_build(yaml: &str, fault: &str, flags: &[&str]) -> Option<Result<harness::Report, String>> {
    let mut sim = Command::new(env::var_os("ANSWERS_PROGRAM")?);
    let directory = test_dir();
    write(directory.path(), "roll.yaml", yaml);
    sim.current_dir(directory.path()).env("FAULTLINE_FIX_RERUNS", "0");
    sim.args(["run", "roll.yaml", "--format=json"]).args(flags);
    for phrase in fault.split("; ") {
        sim.args(["--fault", phrase]);
    }
    Some(harness::Report::of(&sim.output().unwrap()))
}

/// Returns the `maintenance` line for a fault on a scenario.
pub(crate) fn answer(yaml: &str, fault: &str) -> Result<Value, String> {
    if let Some(report) = ask_other_build(yaml, fault, &[]) {
        return report?.of_type("maintenance").next().cloned().ok_or_else(|| "there is no verdict".to_owned());
    }
    let (scenario, census) = parse(yaml, fault)?;
    Ok(Report::new(&scenario, census, Source::Scenario, &Gates::default())?.json())
}

/// Runs a fault with one seed.
fn run(yaml: &str, fault: &str, seed: u64) -> Result<History, String> {
    if let Some(report) = ask_other_build(yaml, fault, &["-v", &format!("--seed={seed}")]) {
        let report = report?;
        let start = report.of_type("run").find_map(|line| line["warm_up_ns"].as_u64()).ok_or("there is no run")?;
        return Ok(History { start, observations: report.of_type("observation").cloned().collect() });
    }

    let (scenario, _) = parse(yaml, fault)?;
    let schedule = Schedule::draw(&scenario, seed);
    let mut observations = Vec::new();
    let mut keep = |seen: &Observed| {
        use Observation::{Down, IsrLocal, LeaderBegin, LeaderEnd, Registered};
        if matches!(
            seen.what,
            Down { .. } | Registered { .. } | LeaderBegin { .. } | LeaderEnd { .. } | IsrLocal { .. }
        ) {
            observations.push(json!({"at": seen.at, "process": seen.process, "what": seen.what}));
        }
    };
    let run = Run::new(scenario, seed, &schedule).beyond_violations();
    let finished = run.finish(&mut keep, &mut |_| ControlFlow::Continue(()));
    // The oracle notices a missing leader only at a later observation.
    observations.push(json!({"at": finished.quiet_since, "process": 0, "what": {}}));
    Ok(History { start: finished.start.as_ns(), observations })
}

fn rank(answer: &Value) -> usize {
    VERDICTS.iter().position(|verdict| answer["verdict"] == *verdict).expect("the verdict is a known one")
}

/// The failures of one case, by property.
#[derive(Default)]
struct Failures {
    outage: Option<String>,
    safer: Option<String>,
}

fn check(case: &RollCase, seed: u64, roll: &Value) -> Result<Failures, String> {
    let mut failures = Failures::default();
    if roll["verdict"] == "UNSAFE" {
        return Ok(failures);
    }

    // The check itself has run seed 0.
    let yaml = case.yaml();
    let history = run(&yaml, ROLL, seed + 1)?;
    if roll["verdict"] == "SAFE" {
        failures.outage = history.outage(case).map(|outage| format!("with seed {}, {outage}", seed + 1));
        if failures.outage.is_none() {
            failures.outage = run(&yaml, ROLL, 0)?.outage(case).map(|outage| format!("with seed 0, {outage}"));
        }
    }

    // Strimzi does not make a stop that is unsafe today, but waits.
    let Some(first) = history.first_stopped() else { return Ok(failures) };
    let mut stops = roll["stops"].as_array().into_iter().flatten();
    if !stops.any(|stop| stop["nodes"] == json!([first]) && !stop["deferred"].is_null()) {
        let stop = answer(&yaml, &format!("restart broker{first}"))?;
        if rank(roll) > rank(&stop) {
            failures.safer =
                Some(format!("the roll is {}, but {} {}", roll["verdict"], stop["verdict"], stop["headline"]));
        }
    }
    Ok(failures)
}

#[test]
fn a_safe_roll_has_no_partition_out_of_service_in_its_runs_and_is_never_safer_than_its_first_stop() {
    let seeds = property_seeds(12, 300);
    let mut counts: BTreeMap<(bool, &str), u64> = BTreeMap::new();
    let (mut outages, mut safer) = (0, 0);
    for seed in seeds.clone() {
        let mut case = RollCase::generate(seed);
        if env::var_os("ANSWERS_PROGRAM").is_some() {
            case = case.without_new_keys();
        }
        let yaml = case.yaml();
        let roll = answer(&yaml, ROLL).unwrap_or_else(|why| panic!("seed {seed}: {why}\n{yaml}"));
        *counts.entry((case.is_sound, VERDICTS[rank(&roll)])).or_default() += 1;

        let failures = check(&case, seed, &roll).unwrap_or_else(|why| panic!("seed {seed}: {why}\n{yaml}"));
        outages += u64::from(failures.outage.is_some());
        safer += u64::from(failures.safer.is_some());
        let refusal = (case.is_sound && roll["verdict"] != "SAFE").then(|| format!("refused: {}", roll["headline"]));
        for failure in [failures.outage, failures.safer, refusal].into_iter().flatten() {
            println!("seed {seed}: {failure}\n{yaml}");
        }
    }

    let of = |is_sound| VERDICTS.map(|verdict| counts.get(&(is_sound, verdict)).copied().unwrap_or(0));
    let [sound, others] = [true, false].map(of);
    println!("seeds {seeds:?}: {VERDICTS:?} are {sound:?} for sound clusters, and {others:?} for the others");
    println!("{outages} SAFE rolls had an outage, and {safer} rolls were safer than their first stop");
    assert_eq!((outages, safer), (0, 0));
    assert!((sound[0] + sound[1]) * 99 <= sound[2], "fewer than 99 % of the sound clusters are SAFE");
    if seeds.count() >= 100 {
        assert!(others.iter().all(|count| *count > 0));
    }
}
