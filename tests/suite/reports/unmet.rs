//! An unmet liveness condition is followed from its subject to a true cause.

use faultline_report::result::RunResult;
use replay::impact::{Cause, CauseId, Symptom};
use scenarios::Seeds;
use scenarios::schedule::Schedule;
use scenarios::swarm::{Configuration, Profile, Swarm};
use sim::run::{Finished, Run};

use crate::{lightened, parse, scenario};

/// Runs one seed of `sim fuzz --generate-configuration`.
fn generated(base: &str, settings: &[(&str, &str)], profile: Profile, seed: u64) -> (Finished, RunResult) {
    let base = scenario(base).with_settings(settings).unwrap();
    let case = Swarm { base, profile, configuration: Configuration::Varied }.case(seed);
    RunResult::of_run(Run::new(case.scenario, case.seeds, &case.schedule))
}

/// Runs faults on the stretch cluster, with a light load. `more` has further lines of the file.
fn stretched(faults: &[&str], more: &str) -> (Finished, RunResult) {
    let file = format!("name: unmet\nbase: stretch-cluster\nschedule: {{faults: [{}]}}\n{more}", faults.join(", "));
    let scenario = lightened(parse(&file));
    RunResult::of_run(Run::new(scenario.clone(), 1, &Schedule::draw(&scenario, 1)))
}

fn first_violation(finished: &Finished) -> &str {
    &finished.outcome.violation.as_ref().expect("the run no longer fails").law
}

#[track_caller]
fn assert_cause(cause: &Cause, id: CauseId, explains: Symptom, phrases: &[&str]) {
    assert_eq!((cause.id, cause.explains), (id, explains), "{}", cause.text);
    for phrase in phrases {
        assert!(cause.text.contains(phrase), "`{phrase}` is not in `{}`", cause.text);
    }
}

/// Asserts that the run's waivers name the clock, since none of its faults is permanent.
#[track_caller]
fn assert_waived_by_clock(finished: &Finished) {
    let notes = finished.judgement.reports.iter().filter(|it| it.name.starts_with("L-")).flat_map(|it| &it.notes);
    let waivers = Vec::from_iter(notes.filter(|note| note.contains(" permitted: ")));
    assert!(!waivers.is_empty() && waivers.iter().all(|note| note.contains("wall clock")), "{waivers:?}");
}

#[test]
fn stale_metadata_leads_to_a_migration_that_was_finalized_early() {
    let settings = [("kafka.version", "fixed"), ("zookeeper.version", "fixed")];
    let (finished, result) = generated("zookeeper-to-kraft", &settings, Profile::Operations, 1_600_189);

    assert_eq!(first_violation(&finished), "L-METADATA-CONVERGES");
    let phrases = ["finalised while broker1 ran in ZooKeeper mode"];
    assert_cause(&result.causes[0], CauseId::ControllerUnreachable, Symptom::Violation, &phrases);
}

#[test]
fn a_lag_leads_to_a_transform_whose_sends_timed_out_until_the_final_read() {
    let base = scenario("kraft-stretch-cluster").with_settings(&[("kafka.version", "fixed")]).unwrap();
    let case = Swarm { base, profile: Profile::Applications, configuration: Configuration::Varied }.case(1_603_617);
    // This schedule fails with about one seed in 150.
    let (finished, result) = RunResult::of_run(Run::new(case.scenario, 71, &case.schedule));

    assert_eq!(first_violation(&finished), "L-CONSUME");
    let phrases = ["of consumer-frankfurt-3 in a row", "delivery.timeout.ms=15000", "too late to catch up"];
    assert_cause(&result.causes[0], CauseId::DeliveryTimeout, Symptom::Violation, &phrases);
}

#[test]
fn a_waived_isr_leads_to_the_clock_step_that_prolonged_a_backoff() {
    let faults = [
        "{at: 0s, for: 11s, fault: clock-jump, host: kafka1.lon, by: 1h}",
        "{at: 10s, for: 10ms, fault: cut, between: [kafka1.lon, kafka2.lon], mode: reset}",
        // A later step of the same clock is not what prolonged the wait.
        "{at: 20s, for: 5s, fault: clock-jump, host: kafka1.lon, by: 2s}",
    ];
    let (finished, result) = stretched(&faults, "");

    assert_waived_by_clock(&finished);
    let phrases = ["waited for follower broker1", "replica.fetch.backoff.ms", "to 1 h", "The fault was f0 \"clock of"];
    assert_cause(&result.causes[0], CauseId::ClockSkew, Symptom::NoRecovery, &phrases);
}

#[test]
fn waived_metadata_leads_to_the_clock_step_that_postponed_an_isr_notification() {
    let faults = [
        "{at: 0s, for: 54s, fault: clock-jump, host: kafka1.lon, by: 1h}",
        "{at: 1s, for: 50s, fault: cut, between: [kafka2.lon, kafka1.lon], mode: reset}",
    ];
    let (finished, result) = stretched(&faults, "cluster: {kafka: {version: 2.6.0}}");

    assert_waived_by_clock(&finished);
    let phrases = ["broker1 had changed an ISR", "The fault was f0 \"clock of"];
    assert_cause(&result.causes[0], CauseId::ClockSkew, Symptom::NoRecovery, &phrases);
}

#[test]
fn an_incomplete_isr_is_not_blamed_on_a_replica_that_is_permanently_gone() {
    let scenario = parse(include_str!("../../../sim/tests/data/runs/slow-replacement.yaml"));
    let seeds = Seeds { start_up: 137_919, faults: 1_103_355 };
    let (finished, result) = RunResult::of_run(Run::new(scenario.clone(), seeds, &Schedule::draw(&scenario, 1)));

    assert_eq!(first_violation(&finished), "L-ISR-FULL");
    assert_cause(&result.causes[0], CauseId::Overload, Symptom::Violation, &["One fetcher could carry at most"]);
}

#[test]
fn a_waiver_for_a_permanent_fault_leads_to_that_fault() {
    let (_, result) = stretched(&["{at: 1s, for: forever, fault: cut, between: [kafka1.lon, kafka2.lon]}"], "");

    let cause = result.causes.iter().chain(&result.minor_causes).find(|it| it.explains == Symptom::NoRecovery);
    assert_cause(cause.unwrap(), CauseId::NetworkFault, Symptom::NoRecovery, &["was cut off from", "The fault was f0"]);
}
