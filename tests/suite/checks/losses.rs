//! Settings with weak durability lose data; the loss is detected and can be replayed.

use std::ops::ControlFlow;

use models::invariants::{InvariantReport, Outcome};
use replay::player::{self, Verdict};
use replay::record::Record;
use scenarios::schedule::Schedule;
use sim::run::{Run, Simulator};

use crate::{light, lightened, parse, run};

/// Asserts that some seed of `name` exceeds its limit on losses without violating an invariant, and replays exactly.
fn check(name: &str) {
    let scenario = light(name);
    let lossy = (0..10).find_map(|seed| {
        let schedule = Schedule::draw(&scenario, seed);
        let mut checkpoints = Vec::new();
        let finished = Run::new(scenario.clone(), seed, &schedule).finish(&mut |_: &_| {}, &mut |checkpoint| {
            checkpoints.push(checkpoint);
            ControlFlow::Continue(())
        });
        let unmet = finished.judgement.expectations.iter().any(|met| !met.met && met.name == "expect.permitted_losses");
        unmet.then_some((seed, schedule, checkpoints, finished))
    });
    let (seed, schedule, checkpoints, finished) = lossy.expect("one seed of ten loses an acknowledged record");
    let violated = |report: &InvariantReport| matches!(report.outcome, Outcome::Broken(_));
    assert!(
        !finished.judgement.reports.iter().any(violated),
        "a loss that the configuration allows is not a violation"
    );
    let violation = finished.outcome.violation.as_ref().expect("a scenario that permits no loss has failed");
    assert_eq!(violation.law, "expect.permitted_losses");
    let record = Record {
        build: "test".to_owned(),
        scenario,
        seeds: seed.into(),
        schedule,
        checkpoints,
        outcome: finished.outcome,
    };
    let Ok(verdict) = player::replay(&record, &Simulator);
    assert!(matches!(verdict, Verdict::Same { .. }), "{verdict:?}");
}

#[test]
fn acks_1_loses_unreplicated_records() {
    check("acks-1-loss");
}

#[test]
fn an_unclean_election_loses_what_the_old_leader_had() {
    check("unclean-election-loss");
}

#[test]
fn a_flush_interval_protects_records_only_if_the_flusher_runs() {
    let loses_records = |options: &str| {
        // The producers stop early enough for the flusher, and too late for the kernel's writeback.
        let scenario = lightened(parse(&format!(
            "base: three-zones
cluster: {{kafka: {{options: {{{options}}}}}}}
schedule:
  faults:
    - {{at: 15s, for: 15s, fault: cut, from: [app.a, app.b, app.c]}}
    - {{at: 20s, for: 5s, fault: host-crash, host: [kafka1.a, kafka2.b, kafka3.c], unsynced: lose}}
"
        )));
        let expectations = run(&scenario, 0).judgement.expectations;
        expectations.iter().any(|it| it.name == "expect.permitted_losses" && !it.met)
    };
    assert!(loses_records("log.flush.interval.ms: 1000"));
    assert!(loses_records("log.flush.interval.ms: 600000, log.flush.scheduler.interval.ms: 1000"));
    assert!(!loses_records("log.flush.interval.ms: 1000, log.flush.scheduler.interval.ms: 1000"));
    assert!(!loses_records("log.flush.scheduler.interval.ms: 1000"));
}
