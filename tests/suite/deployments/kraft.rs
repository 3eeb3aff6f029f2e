//! Clusters without ZooKeeper.

use std::ops::ControlFlow;

use models::kafka::kraft::records::Record;
use models::observation::{Observation, Observed};
use models::time::Span;
use scenarios::Scenario;
use scenarios::import::{Answers, files};
use scenarios::swarm::{Configuration, Profile, Swarm};
use sim::run::Run;

use crate::{failures, lightened, parse, scenario, watch};

#[test]
fn generated_configurations_violate_no_invariant() {
    let mut base = scenario("kraft-stretch-cluster");
    base.phases.faults = Span::from_secs(60);
    base.faults.clear();
    (base.workload.topics, base.workload.partitions, base.workload.records_per_second) = (1, 6, 40);
    let swarm = Swarm { base, profile: Profile::Everything, configuration: Configuration::Drawn };
    // One seed from each of eight generated configurations.
    for seed in (0..64).step_by(8) {
        let case = swarm.case(seed);
        let run = Run::new(case.scenario, case.seeds, &case.schedule);
        let finished = run.finish(&mut |_: &Observed| {}, &mut |_| ControlFlow::Continue(()));
        assert_eq!(failures(&finished), Vec::<String>::new(), "sim fuzz --scenario kraft-stretch-cluster, seed {seed}");
    }
}

/// The disks of two successive active controllers stall. The second fences a broker in memory only, and that broker
/// then asks it to shrink an ISR.
const STALLED_CONTROLLERS: &str = "\
name: stalled-controllers
topology:
  sites: [london, frankfurt, paris]
  hosts:
    kafka2.paris: {site: paris}
    kafka3.london: {site: london}
    controller2.london: {site: london}
    controller3.london: {site: london}
    controller4.london: {site: london}
    app.frankfurt: {site: frankfurt}
  links:
    - {between: [london, frankfurt], delay: 15ms}
    - {between: [london, paris], delay: 15ms}
    - {between: [frankfurt, paris], delay: 15ms}
cluster:
  kafka:
    mode: kraft
    version: fixed
    options:
      log.flush.interval.messages: 50
      broker.session.timeout.ms: 18000
    controllers:
      102: {host: controller2.london}
      103: {host: controller3.london}
      104: {host: controller4.london}
    initial_controllers: [102, 103, 104]
    brokers:
      2: {host: kafka2.paris}
      3: {host: kafka3.london}
workload:
  topics: 1
  partitions: 2
  replication_factor: 2
  records_per_second: 5
  record_size: 1kB
  admin: app.frankfurt
  producers:
    - {host: app.frankfurt}
  consumers: []
supervisor: {start_up: 1s..3s}
phases:
  warm_up: 30s
  faults: 53s
  quiet_hold: 22s
schedule:
  faults:
    - {at: 833ms, for: 40s, fault: stall-disk, host: host-of controller}
    - {at: 866ms, for: 8s, fault: stall-disk, host: host-of broker2}
    - {at: 7326ms, for: 27722ms, fault: stall-disk, host: host-of broker2}
    - {at: 8082ms, for: 30s, fault: stall-disk, host: host-of controller}
";

#[test]
fn a_controller_does_not_expose_uncommitted_state() {
    let scenario = parse(STALLED_CONTROLLERS);
    let mut commits = Vec::new();
    let finished = watch(&scenario, 0, |seen| {
        if let Observation::QuorumHighWatermark { leads: true, .. } = seen.what {
            commits.push(seen.at);
        }
    });
    assert_eq!(failures(&finished), Vec::<String>::new());
    // Only then does the controller fence a broker in its memory alone.
    let outlasts_a_session = commits.windows(2).any(|pair| pair[1] - pair[0] > Span::from_secs(18));
    assert!(outlasts_a_session, "the controllers always committed within a broker's session");
}

/// Imports three combined broker and controller nodes from their properties files, and adds these faults.
fn combined(faults: &str) -> Scenario {
    let node = |id: u8| {
        format!(
            "process.roles=broker,controller\nnode.id={id}\nlisteners=PLAINTEXT://k{id}:9092,CONTROLLER://k{id}:9093\n\
             controller.quorum.voters=1@k1:9093,2@k2:9093,3@k3:9093\ndefault.replication.factor=3\nmin.insync.replicas=2\n"
        )
    };
    let texts = [node(1), node(2), node(3)];
    let named: Vec<(&str, &str)> = ["n1", "n2", "n3"].into_iter().zip(texts.iter().map(String::as_str)).collect();
    let imported = files(&named, &[], &Answers::default()).expect("the files are valid");
    let mut scenario = imported.scenario("combined");
    scenario.chaos = None;
    (scenario.workload.topics, scenario.workload.records_per_second) = (1, 20);
    let text = scenario.to_yaml();
    parse(&format!("{text}\nschedule:\n  faults: [{faults}]\n"))
}

#[test]
fn a_node_that_missed_the_metadata_log_cleanup_fetches_a_snapshot() {
    let scenario = scenario("metadata-log-cleaned");
    let deployment = scenario.deployment();
    let mut taken = Vec::new();
    let finished = watch(&scenario, 0, |seen| {
        if matches!(seen.what, Observation::MetadataSnapshotLoaded { from: 1.., .. }) {
            taken.push(deployment.processes[usize::from(seen.process.0)].name.clone());
        }
    });
    assert_eq!(failures(&finished), Vec::<String>::new());
    taken.sort_unstable();
    assert_eq!(taken, ["broker4", "controller103"]);
}

#[test]
fn a_combined_node_stops_and_starts_both_of_its_processes() {
    let scenario = combined(
        "{at: 2s, for: 5s, fault: kill, process: broker1}, {at: 30s, fault: restart, process: controller2, grace: 20s}, \
         {at: 60s, for: 5s, fault: host-crash, host: k3}, {at: 90s, for: 12s, fault: pause, process: controller}",
    );
    let deployment = scenario.deployment();
    let mut up = vec![false; deployment.processes.len()];
    let mut ends = 0;
    let finished = watch(&scenario, 1, |seen| match seen.what {
        Observation::Up => up[usize::from(seen.process.0)] = true,
        Observation::Down { .. } => {
            up[usize::from(seen.process.0)] = false;
            ends += 1;
        }
        _ => {}
    });
    assert_eq!(failures(&finished), Vec::<String>::new());
    assert_eq!(ends, 6, "three nodes stopped, each with both of its processes");
    assert!(
        deployment.combined().all(|(broker, controller)| up[usize::from(broker.0)] && up[usize::from(controller.0)])
    );
}

/// One batch fences both members of an ISR. The batch changes the partition twice, and the second change is an unclean
/// election.
#[test]
fn an_unclean_election_behind_another_change_of_its_batch_is_allowed() {
    let scenario = parse(include_str!("../../data/fenced-together.yaml"));
    let mut allowed = 0;
    for seed in 0..8 {
        let finished = crate::run(&scenario, seed);
        assert_eq!(failures(&finished), Vec::<String>::new(), "seed {seed}");
        let reports = finished.judgement.reports.iter();
        allowed += reports.filter(|report| report.name == "R-CANDIDATE-COMPLETE" && report.permitted > 0).count();
    }
    assert!(allowed > 0, "no unclean election occurred");
}

/// A paused broker is fenced without any process starting or stopping, so only the metadata log shows the change.
#[test]
fn gauges_follow_the_metadata_log() {
    let text = "name: paused\nbase: kraft-stretch-cluster\nphases: {faults: 40s}\n\
                schedule: {faults: [{at: 2s, for: 30s, fault: pause, process: broker1}]}\n\
                expect: {throughout: {under_replicated: 0, brokers: 4}}\n";
    let scenario = replay::base::parse("paused.yaml".as_ref(), text).unwrap();
    let failures = failures(&crate::run(&scenario, 1)).join("\n");
    assert!(failures.contains("under_replicated") && failures.contains("brokers"), "{failures}");
}

/// `BrokerHeartbeatManager.lowestActiveOffset`: otherwise the other brokers would still send clients to it.
#[test]
fn a_controlled_shutdown_waits_until_the_other_brokers_know_the_new_leaders() {
    let cut = "{at: 1s, for: 5s, fault: cut, between: [host-of broker2, host-of controller]}";
    let stop = "{at: 1100ms, for: 20s, fault: stop, process: broker1, grace: 20s}";
    let scenario = parse(&format!(
        "base: three-zones\nworkload: {{topics: 1, partitions: 3, records_per_second: 2}}\n\
         phases: {{faults: 30s}}\nschedule: {{faults: [{cut}, {stop}]}}"
    ));
    let mut exits = Vec::new();
    let finished = watch(&scenario, 0, |seen| {
        if matches!(seen.what, Observation::Down { .. }) {
            exits.push(seen.at);
        }
    });
    assert_eq!(failures(&finished), Vec::<String>::new());
    assert!(exits[0] > finished.start + Span::from_secs(6), "broker1 exited at {:?}", exits[0] - finished.start);
}

#[test]
fn controllers_that_restart_on_full_or_failing_disks_discard_their_metadata_since_4_0() {
    let cases = [
        ("3.9.1", "errno: ENOSPC", false),
        ("4.0.0", "errno: ENOSPC", true),
        ("4.4.0", "ops: [sync]", true),
        ("4.4.0", "errno: EROFS", false),
        ("fixed", "errno: ENOSPC", false),
    ];
    for (version, failure, is_affected) in cases {
        let hosts = "[controller1.a, controller2.b, controller3.c]";
        let fault = format!("{{at: 5s, for: 30s, fault: fail-disk, host: {hosts}, {failure}}}");
        let scenario = lightened(parse(&format!(
            "base: three-zones\ncluster: {{kafka: {{version: {version}}}}}\nsupervisor: {{restart: 2s}}\n\
             schedule: {{faults: [{fault}]}}\n"
        )));

        let (mut has_exited, mut has_discarded) = (false, false);
        let finished = watch(&scenario, 0, |observed| {
            has_exited |= matches!(observed.what, Observation::Down { .. });
            has_discarded |= matches!(observed.what, Observation::QuorumLogDiscarded { .. });
        });
        assert!(has_exited, "{version}, {failure}");
        assert_eq!(has_discarded, is_affected, "{version}, {failure}");
        assert_eq!(failures(&finished).is_empty(), !is_affected, "{version}, {failure}: {:?}", failures(&finished));
    }
}

/// As on Kafka 4.1.2's jars. A heartbeat that has timed out needs two round trips for a new connection, and fails only
/// after them.
#[test]
fn a_round_trip_of_one_and_a_half_seconds_to_the_controller_fences_brokers() {
    let scenario = lightened(parse(
        "base: three-zones\nschedule: {faults: [{at: 5s, for: 40s, fault: delay, from: host-of controller, \
         direction: both, delay: 780ms}]}\n",
    ));
    let mut is_fenced = false;
    watch(&scenario, 0, |observed| {
        if let Observation::MetadataCommitted { records, .. } = &observed.what {
            let is_fencing = |record: &Record| matches!(record, Record::BrokerChange { fenced: Some(true), .. });
            is_fenced |= records.iter().any(is_fencing);
        }
    });
    assert!(is_fenced);
}
