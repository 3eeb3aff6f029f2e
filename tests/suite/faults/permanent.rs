//! Permanent faults (`for: forever`): they are never undone, and recovery is checked on the surviving processes.

use models::invariants::Permit;
use models::observation::Observation;
use models::time::Span;
use scenarios::Scenario;
use scenarios::experiments::export::{self, Options, Target};
use scenarios::schedule::Schedule;
use sim::run::Finished;

use crate::{failures, run, watch};

fn parse(base: &str, faults: &str, more: &str) -> Result<Scenario, String> {
    let text = format!(
        "base: {base}\nworkload: {{topics: 1, partitions: 4, records_per_second: 12}}\nphases: {{faults: 30s}}\n\
         schedule: {{faults: [{faults}]}}\n{more}"
    );
    Scenario::parse("test.yaml", &text).map_err(|errors| errors[0].to_string())
}

fn with_fault(base: &str, fault: &str) -> Scenario {
    parse(base, &format!("{{at: 10s, for: forever, {fault}}}"), "").unwrap()
}

fn violations(finished: &Finished) -> Vec<String> {
    finished.judgement.broken().map(|(_, violation)| violation.to_string()).collect()
}

fn is_allowed_by(finished: &Finished, permit: Permit) -> bool {
    finished.judgement.reports.iter().flat_map(|report| &report.notes).any(|note| note.contains(permit.reason()))
}

#[test]
fn a_resilient_cluster_recovers_without_the_lost_part() {
    for (base, fault) in [
        ("three-zones", "fault: host-crash, host: zone-a"),
        ("three-zones", "fault: cut, from: zone-b, direction: both"),
        ("three-zones", "fault: loss, from: zone-c, percent: 100%"),
        ("three-zones", "fault: pause, process: controller"),
        ("two-sites-witness", "fault: host-crash, host: dc2"),
        ("dr-stretch", "fault: cut, from: london, direction: both"),
        ("dr-stretch", "fault: stop, process: controller"),
    ] {
        let mut ends = 0;
        let finished = watch(&with_fault(base, fault), 0, |seen| {
            ends += u32::from(matches!(seen.what, Observation::FaultEnd { .. }));
        });
        assert_eq!((failures(&finished), ends), (Vec::new(), 0), "{base}: {fault}");
        let waived: Vec<_> =
            finished.judgement.reports.iter().filter(|it| it.name.starts_with("L-") && it.permitted > 0).collect();
        assert!(waived.is_empty(), "{base}: {fault}: {waived:?}");
        let took = finished.judgement.recovery.unwrap_or_else(|| panic!("{base}: {fault}: no recovery"));
        assert!(took > Span::ZERO && took < Span::from_secs(120), "{base}: {fault}: {took}");
        assert_eq!(finished.judgement.recovered.healed, Some(finished.start + Span::from_secs(10)));
    }
}

#[test]
fn a_cluster_that_cannot_survive_does_not_recover_and_violates_nothing() {
    for (base, fault, permit) in [
        ("stretch-cluster", "fault: cut, between: [london, frankfurt]", Permit::NoSurvivingQuorum),
        ("three-zones", "fault: kill, process: [broker1, broker2]", Permit::TooFewSurvivingReplicas),
        ("two-sites-witness", "fault: cut, between: [dc1, dc2]", Permit::PermanentlyDegraded),
    ] {
        let finished = run(&with_fault(base, fault), 0);
        assert_eq!((violations(&finished), finished.judgement.recovery), (Vec::new(), None), "{base}: {fault}");
        assert!(is_allowed_by(&finished, permit), "{base}: {fault}");
        assert!(finished.outcome.ended - finished.start < Span::from_secs(240), "{base}: {}", finished.outcome.ended);
    }
}

#[test]
fn survivors_that_should_recover_and_do_not_violate_liveness() {
    // The session outlasts the recovery phase, so the dead broker is never fenced and keeps its partitions.
    let more = "cluster: {kafka: {options: {broker.session.timeout.ms: 900000}}}";
    let mut scenario = parse("three-zones", "{at: 10s, for: forever, fault: host-crash, host: zone-a}", more).unwrap();
    scenario.phases.quiet_limit = Some(Span::from_secs(60));
    let violations = violations(&run(&scenario, 0));
    assert!(violations.iter().any(|violation| violation.starts_with("L-PRODUCE")), "{violations:?}");
}

#[test]
fn at_end_accepts_the_whole_cluster_or_the_survivors_and_nothing_else() {
    for (brokers, is_met) in [(3, true), (2, true), (1, false)] {
        let more = format!("expect: {{at_end: {{brokers: {brokers}}}}}");
        let scenario = parse("three-zones", "{at: 1s, for: forever, fault: stop, process: broker1}", &more).unwrap();
        assert_eq!(failures(&run(&scenario, 0)).is_empty(), is_met, "{brokers}");
    }
}

#[test]
fn a_broker_that_only_refuses_new_connections_may_stay_in_the_isr() {
    let scenario = with_fault("three-zones", "fault: refuse, from: host-of broker1, direction: both");
    assert_eq!(failures(&run(&scenario, 0)), Vec::<String>::new());
}

#[test]
fn at_end_excuses_a_broker_that_a_fault_of_its_own_keeps_unregistered() {
    let is_met = |fault: &str| {
        let more = "expect: {at_end: {brokers: 3, under_replicated: 0}}";
        let scenario = parse("three-zones", &format!("{{at: 1s, for: forever, {fault}}}"), more).unwrap();
        failures(&run(&scenario, 0)).is_empty()
    };
    assert!(is_met("fault: cpu, process: broker1, delay: 20s"));
    // These brokers stay registered, so their partitions count.
    assert!(!is_met("fault: cut, between: [host-of broker1, host-of broker2], ports: [9092]"));
}

#[test]
fn at_end_does_not_count_a_paused_zookeeper_leader() {
    let more = "expect: {at_end: {zookeeper_leaders: 1}}";
    let scenario = parse("dr-stretch", "{at: 1s, for: forever, fault: pause, process: zk-leader}", more).unwrap();
    assert_eq!(failures(&run(&scenario, 0)), Vec::<String>::new());
}

#[test]
fn forever_is_refused_where_it_has_no_meaning() {
    let kill = "for: forever, fault: kill, process: broker1";
    for (faults, expected) in [
        ("{at: 1s, for: forever, fault: restart, process: broker1}".to_owned(), "cannot be permanent"),
        (format!("{{id: x, at: 1s, {kill}}}, {{after: x, {kill}}}"), "`x` is permanent"),
        (format!("{{at: 31s, {kill}}}"), "begins at 31s, after the fault phase"),
        (
            "{at: 1s, fault: kill, process: broker1}".to_owned(),
            "is missing; expected a duration such as 60s, or `forever`",
        ),
        ("{at: 1s, for: ever, fault: kill, process: broker1}".to_owned(), "or `forever`"),
    ] {
        let error = parse("three-zones", &faults, "").unwrap_err();
        assert!(error.contains(expected), "{error}");
    }
}

#[test]
fn an_export_reports_that_it_rolls_a_permanent_fault_back() {
    let scenario = with_fault("three-zones", "fault: flap, between: [zone-a, zone-b], down: 5s, up: 5s");
    let exported = export::write(Target::Shell, &scenario, &Schedule::draw(&scenario, 0), &Options::default());
    assert!(exported.notes.iter().any(|note| note.why.contains("rolls it back at 30s")), "{:?}", exported.notes);
}
