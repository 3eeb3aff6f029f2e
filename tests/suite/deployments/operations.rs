//! Operators' steps in both modes: what each does to the cluster, and how it fails.

use std::collections::BTreeMap;

use models::id::{BrokerId, Topic, TopicPartition};
use models::observation::{Observation, Observed, StepOutcome};
use models::time::{Instant, Span};
use scenarios::Scenario;
use sim::run::Finished;

use crate::{failures, parse, scenario, watch};

use StepOutcome::{Done, Failed, Skipped, TimedOut};

const ZOOKEEPER: &str = "zookeeper: {servers: {1: c1, 2: c2, 3: c3}}\n  kafka:\n    version: 3.6.2";
const KRAFT: &str = "kafka:\n    mode: kraft\n    version: 3.9.1\n    controllers: {101: c1, 102: c2, 103: c3}";
const MODES: [&str; 2] = [ZOOKEEPER, KRAFT];
const ORDERS: TopicPartition = TopicPartition { topic: Topic(0), partition: 0 };
const LOGS: Topic = Topic(1);

/// A finished run with its observations.
struct Rehearsal {
    scenario: Scenario,
    finished: Finished,
    seen: Vec<Observed>,
}

/// Runs steps and faults on four brokers and a spare one, and checks that no invariant is violated.
fn rehearse(mode: &str, steps: &[&str], faults: &[&str]) -> Rehearsal {
    let hosts = ["k1", "k2", "k3", "k4", "k5", "spare", "c1", "c2", "c3", "app"].map(|it| format!("{it}: {{site: a}}"));
    let list = |items: &[&str]| items.iter().map(|item| format!("{{{item}}}")).collect::<Vec<_>>().join(", ");
    let text = format!(
        "topology: {{sites: [a], hosts: {{{}}}}}
cluster:
  {mode}
    options: {{offsets.topic.num.partitions: 1, replica.fetch.max.bytes: 20000}}
    brokers: {{1: k1, 2: {{host: k2, replacement: spare}}, 3: k3, 4: k4, 5: {{host: k5, begins: by-hand}}}}
workload:
  topics:
    - {{name: orders, assignment: [[1, 2, 3]], options: {{min.insync.replicas: 2}}}}
    - {{name: logs, assignment: [[3, 4]]}}
  records_per_second: 20
  admin: app
  producers: [{{host: app, options: {{acks: all, request.timeout.ms: 2000}}}}]
  consumers: [{{host: app, group: g, options: {{auto.offset.reset: earliest}}}}]
phases: {{faults: 70s}}
schedule: {{steps: [{}], faults: [{}]}}",
        hosts.join(", "),
        list(steps),
        list(faults)
    );
    observe(parse(&text))
}

fn observe(scenario: Scenario) -> Rehearsal {
    let mut seen = Vec::new();
    let finished = watch(&scenario, 1, |observed| seen.push(observed.clone()));
    assert_eq!(failures(&finished), Vec::<String>::new(), "{}", scenario.to_yaml());
    Rehearsal { scenario, finished, seen }
}

impl Rehearsal {
    /// Returns the matching observations, with their times since the end of the warm-up.
    fn all<T>(&self, select: impl Fn(&Observation) -> Option<T>) -> Vec<(Span, T)> {
        let since = |at: Instant| at.max(self.finished.start) - self.finished.start;
        self.seen.iter().filter_map(|it| Some((since(it.at), select(&it.what)?))).collect()
    }

    fn steps(&self) -> Vec<(Span, (StepOutcome, String))> {
        self.all(|what| match what {
            Observation::StepEnd { outcome, detail, .. } => Some((*outcome, detail.to_string())),
            _ => None,
        })
    }

    fn outcomes(&self) -> Vec<StepOutcome> {
        self.steps().into_iter().map(|(_, (outcome, _))| outcome).collect()
    }

    /// Returns the whole seconds after which a step ended.
    fn end_of(&self, step: usize) -> u64 {
        self.steps()[step].0.as_ms() / 1000
    }

    fn final_isr(&self, of: TopicPartition) -> Vec<BrokerId> {
        let isrs = self.all(|what| match what {
            Observation::IsrLocal { partition, isr, .. } if *partition == of => Some(isr.to_vec()),
            _ => None,
        });
        let mut isr = isrs.last().expect("the partition had a leader").1.clone();
        isr.sort();
        isr
    }

    /// Returns the names of the processes that reported a matching observation.
    fn reporters(&self, matches: impl Fn(&Observation) -> bool) -> Vec<String> {
        let deployment = self.scenario.deployment();
        let name = |it: &Observed| deployment.name(it.process).to_owned();
        self.seen.iter().filter(|it| matches(&it.what)).map(name).collect()
    }

    fn leaders(&self) -> Vec<String> {
        self.reporters(|what| matches!(what, Observation::LeaderBegin { partition: ORDERS, .. }))
    }

    fn deleters(&self) -> Vec<String> {
        self.reporters(|what| matches!(what, Observation::LogDeleted { partition: ORDERS, .. }))
    }

    /// Returns the times and offsets of the acknowledged writes to a partition.
    fn writes(&self, to: TopicPartition) -> Vec<(Span, u64)> {
        self.all(|what| match what {
            Observation::SendOk { partition, offset, .. } if *partition == to => *offset,
            _ => None,
        })
    }

    fn writes_between(&self, from: u64, until: u64) -> usize {
        let window = Span::from_secs(from)..Span::from_secs(until);
        self.writes(ORDERS).iter().filter(|(at, _)| window.contains(at)).count()
    }
}

fn ids<const N: usize>(ids: [u16; N]) -> Vec<BrokerId> {
    ids.map(|id| BrokerId(id.into())).to_vec()
}

const MOVE: &str = "at: 30s, step: reassign, topic: orders, partitions: 0, replicas: [4, 2, 3]";
const VERIFY: &str = "step: verify-reassignment";

#[test]
fn a_reassignment_moves_the_leader_and_deletes_the_old_replica() {
    for mode in MODES {
        let run = rehearse(mode, &[MOVE, VERIFY], &[]);
        assert_eq!(run.outcomes(), [Done, Done]);
        assert_eq!(run.final_isr(ORDERS), ids([2, 3, 4]));
        assert_eq!(run.leaders().last().unwrap(), "broker4");
        assert_eq!(run.deleters(), ["broker1"]);
        assert!(run.end_of(1) < 35, "{mode}");
    }
}

#[test]
fn a_throttle_slows_a_reassignment_down() {
    for mode in MODES {
        // About 600 kB are stored and 10 kB/s are added. The two in-sync followers use half of the throttle.
        let run = rehearse(mode, &[&format!("{MOVE}, throttle: 40kB/s"), VERIFY], &[]);
        assert_eq!(run.outcomes(), [Done, Done]);
        assert!((38..120).contains(&run.end_of(1)), "{mode}: {} s", run.end_of(1));
    }
}

#[test]
fn a_reassignment_to_a_fenced_broker_ends_only_when_it_is_unfenced() {
    let unchecked = format!("{MOVE}, admin_api: true");
    let run = rehearse(KRAFT, &[&unchecked, VERIFY], &["at: 5s, for: 55s, fault: cut, between: [k4, [c1, c2, c3]]"]);
    assert_eq!(run.outcomes(), [Done, Done]);
    assert!(run.end_of(0) < 32 && run.end_of(1) >= 60, "{:?}", run.steps());
    assert_eq!(run.final_isr(ORDERS), ids([2, 3, 4]));
}

#[test]
fn a_plan_that_names_a_stopped_broker_is_refused_even_if_it_is_a_replica() {
    for mode in MODES {
        let run = rehearse(mode, &[MOVE], &["at: 5s, for: 55s, fault: stop, process: broker3"]);
        assert_eq!(run.outcomes(), [Failed]);
        assert!(run.steps()[0].1.1.starts_with("Unknown broker id 3"), "{:?}", run.steps());
        assert_eq!(run.final_isr(ORDERS), ids([1, 2, 3]));
    }
}

#[test]
fn a_plan_during_another_reassignment_must_be_additional() {
    for mode in MODES {
        let second = "step: reassign, topic: logs, replicas: [3, 2]";
        let steps =
            [MOVE, &format!("at: 32s, {second}, continue_on_error: true"), &format!("{second}, additional: true")];
        let run = rehearse(mode, &steps, &["at: 29s, for: 15s, fault: cut, between: [k4, k1]"]);
        assert_eq!(run.outcomes(), [Done, Failed, Done], "{:?}", run.steps());
        assert_eq!(parse(&run.scenario.to_yaml()).faults, run.scenario.faults);
    }
}

#[test]
fn a_restart_does_not_change_the_min_isr_that_the_cluster_has_stored() {
    for (version, accepts_writes) in [("3.9.1", true), ("4.1.1", false)] {
        let run = observe(parse(&format!(
            "base: three-zones
expect:
cluster: {{kafka: {{version: {version}, options: {{min.insync.replicas: 3}}}}}}
workload: {{topics: 1, partitions: 1, records_per_second: 3}}
schedule:
  faults: [{{at: 200s, for: 60s, fault: stop, process: broker3}}]
  steps: [{{at: 0s, step: rolling-restart, options: {{min.insync.replicas: 2}}}}]
phases: {{faults: 260s}}"
        )));
        assert_eq!((run.outcomes(), run.writes_between(220, 255) > 0), (vec![Done], accepts_writes), "{version}");
    }
}

#[test]
fn a_cancelled_reassignment_restores_the_old_replicas() {
    for mode in MODES {
        let steps = [&format!("{MOVE}, throttle: 1kB/s"), "at: 35s, step: cancel-reassignment", VERIFY];
        let run = rehearse(mode, &steps, &["at: 29s, for: 15s, fault: cut, between: [k4, k1]"]);
        assert_eq!(run.outcomes(), [Done, Done, Done]);
        assert_eq!(run.steps()[1].1.1, "1 partition reverted");
        assert_eq!((run.final_isr(ORDERS), run.deleters()), (ids([1, 2, 3]), vec!["broker4".to_owned()]));
    }
}

#[test]
fn zookeeper_mode_refuses_to_cancel_the_reassignment_of_a_topic_that_is_queued_for_deletion() {
    let delete = "at: 32s, step: delete-topic, topic: orders, continue_on_error: true";
    let steps = [&format!("{MOVE}, throttle: 1kB/s"), delete, "step: cancel-reassignment"];
    let run = rehearse(ZOOKEEPER, &steps, &["at: 29s, for: 15s, fault: cut, between: [k4, k1]"]);
    assert_eq!(run.outcomes()[2], Failed, "{:?}", run.steps());
}

#[test]
fn lowering_min_isr_restores_writes_without_a_restart() {
    for mode in MODES {
        let steps = ["at: 40s, step: set-config, topic: orders, options: {min.insync.replicas: 1}"];
        let run = rehearse(mode, &steps, &["at: 5s, for: 60s, fault: kill, process: [broker2, broker3]"]);
        assert_eq!(run.writes_between(6, 40), 0, "{mode}");
        assert!(run.writes_between(40, 45) > 0, "{mode}");
    }
}

#[test]
fn a_preferred_election_returns_the_leadership() {
    for mode in MODES {
        let steps = ["at: 40s, step: wait, until: no-under-replicated", "step: elect-leaders, type: preferred"];
        let run = rehearse(mode, &steps, &["at: 5s, for: 25s, fault: kill, process: broker1"]);
        assert_eq!(run.outcomes(), [Done, Done]);
        let mut leaders = run.leaders();
        leaders.dedup();
        assert_eq!(leaders, ["broker1", "broker2", "broker1"], "{mode}");
    }
}

#[test]
fn an_unclean_election_loses_records_that_the_operator_gave_up() {
    let faults =
        ["at: 1s, for: 40s, fault: stop, process: broker4", "at: 20s, for: 50s, fault: kill, process: broker3"];
    for mode in MODES {
        let run = rehearse(mode, &["at: 60s, step: elect-leaders, type: unclean, topic: logs"], &faults);
        assert_eq!(run.steps()[0].1, (Done, "1 partition got a new leader".to_owned()));
        let writes = run.writes(TopicPartition { topic: LOGS, partition: 0 });
        assert!(writes.windows(2).any(|pair| pair[1].1 < pair[0].1), "{mode}: no offset was reused");
    }
}

#[test]
fn a_broker_is_decommissioned_onto_one_that_was_added() {
    for mode in MODES {
        let steps = [
            "at: 1s, step: add-broker, broker: 5",
            "step: decommission-broker, broker: 4",
            "step: decommission-broker, broker: 1",
        ];
        let run = rehearse(mode, &steps, &[]);
        assert_eq!(run.outcomes(), [Done, Done, Done], "{:?}", run.steps());
        assert_eq!(run.final_isr(ORDERS), ids([2, 3, 5]));
        assert_eq!(run.reporters(|what| *what == Observation::BrokerRemoved), ["broker4", "broker1"]);
    }
}

#[test]
fn a_replacement_catches_up_under_the_same_id() {
    for mode in MODES {
        let run =
            rehearse(mode, &["at: 5s, step: replace-broker, broker: 2", "step: wait, until: no-under-replicated"], &[]);
        assert_eq!(run.outcomes(), [Done, Done], "{:?}", run.steps());
        assert_eq!(run.final_isr(ORDERS), ids([1, 2, 3]));
        let appenders = run.reporters(|what| matches!(what, Observation::Append { partition: ORDERS, .. }));
        assert!(appenders.contains(&"broker2-replacement".to_owned()), "{mode}");
    }
}

#[test]
fn a_second_process_cannot_register_under_the_id_of_a_live_broker() {
    for mode in MODES {
        let run = rehearse(mode, &["at: 5s, step: replace-broker, broker: 2, keep_old: true, timeout: 40s"], &[]);
        assert_eq!(run.outcomes(), [TimedOut], "{mode}: {:?}", run.steps());
        let appenders = run.reporters(|what| matches!(what, Observation::Append { .. }));
        assert!(!appenders.contains(&"broker2-replacement".to_owned()), "{mode}");
    }
}

#[test]
fn a_recreated_topic_starts_at_offset_zero() {
    for mode in MODES {
        let steps = ["at: 5s, step: delete-topic, topic: orders", "at: 15s, step: create-topic, topic: orders"];
        let run = rehearse(mode, &steps, &[]);
        assert_eq!(run.outcomes(), [Done, Done]);
        assert_eq!(run.deleters().len(), 3);
        let first = run.writes(ORDERS).into_iter().find(|(at, _)| *at > Span::from_secs(6));
        assert_eq!(first.map(|(_, offset)| offset), Some(0), "{mode}");
    }
}

#[test]
fn a_rolling_upgrade_stops_one_broker_at_a_time() {
    for (mode, version, nodes) in [(ZOOKEEPER, "3.9.1", 4), (KRAFT, "4.1.1", 7)] {
        let upgrade = format!("at: 1s, step: rolling-upgrade, version: {version}");
        let run = rehearse(mode, &[&upgrade, "step: finalize-upgrade"], &[]);
        assert_eq!(run.outcomes(), [Done, Done], "{:?}", run.steps());
        let mut upgraded =
            run.reporters(|what| matches!(what, Observation::Reconfigured { version: new, .. } if **new == *version));
        upgraded.sort();
        upgraded.dedup();
        assert_eq!(upgraded.len(), nodes);
        let sizes = run.all(|what| match what {
            Observation::IsrLocal { partition: ORDERS, isr, .. } => Some(isr.len()),
            _ => None,
        });
        assert_eq!(sizes.iter().map(|(_, size)| *size).min(), Some(2), "{mode}");
    }
}

#[test]
fn a_broker_that_is_added_after_an_upgrade_has_the_new_version() {
    for (mode, version) in [(ZOOKEEPER, "3.9.1"), (KRAFT, "4.1.1")] {
        let upgrade = format!("at: 1s, step: rolling-upgrade, version: {version}");
        let run = rehearse(mode, &[&upgrade, "step: finalize-upgrade", "step: add-broker, broker: 5"], &[]);
        assert_eq!(run.outcomes(), [Done, Done, Done], "{:?}", run.steps());
        let upgraded =
            run.reporters(|what| matches!(what, Observation::Reconfigured { version: new, .. } if **new == *version));
        assert!(upgraded.contains(&"broker5".to_owned()), "{mode}: {upgraded:?}");
    }
}

#[test]
fn an_upgrade_cannot_be_finalized_while_a_broker_is_old() {
    for (mode, version, nodes) in [(ZOOKEEPER, "3.9.1", "1, 2, 3"), (KRAFT, "4.1.1", "101, 102, 103, 1, 2, 3")] {
        let upgrade = format!("at: 1s, step: rolling-upgrade, version: {version}, nodes: [{nodes}]");
        let run = rehearse(mode, &[&upgrade, "step: finalize-upgrade"], &[]);
        assert_eq!(run.outcomes(), [Done, Failed], "{:?}", run.steps());
    }
}

#[test]
fn a_step_that_times_out_skips_the_rest_unless_it_may_fail() {
    let set = "at: 5s, step: set-config, topic: orders, options: {retention.ms: 100000000}";
    let isolated = ["at: 1s, for: 69s, fault: cut, from: app, direction: both"];
    for mode in MODES {
        let run = rehearse(mode, &[set, "step: wait, until: reachable"], &isolated);
        assert_eq!((run.outcomes(), run.end_of(0)), (vec![TimedOut, Skipped], 65));
        let run =
            rehearse(mode, &[&format!("{set}, continue_on_error: true"), "step: wait, until: reachable"], &isolated);
        assert_eq!(run.outcomes(), [TimedOut, Done]);
    }
}

#[test]
fn the_built_in_runbooks_complete() {
    for name in ["upgrade-meets-zone-failure", "lower-min-isr-after-site-loss", "reassignment-over-flapping-wan"] {
        let outcomes = observe(scenario(name)).outcomes();
        assert!(outcomes.len() > 1 && outcomes.iter().all(|outcome| *outcome == Done), "{name}: {outcomes:?}");
    }
}

#[test]
fn a_consumer_on_a_cut_off_follower_stalls_silently() {
    let run = observe(scenario("follower-fetching"));
    let mut last_polls = BTreeMap::new();
    for (at, replica) in run.all(|what| match what {
        Observation::Poll { replica, values, .. } if !values.is_empty() => Some(*replica),
        _ => None,
    }) {
        if at < Span::from_secs(130) {
            last_polls.insert(replica, at.as_ms() / 1000);
        }
    }
    // The partition lasts from 10 s to 130 s.
    assert!(last_polls[&BrokerId(3)] <= 10 && last_polls[&BrokerId(1)] == 129, "{last_polls:?}");
    let mut readers = run.reporters(|what| matches!(what, Observation::Poll { replica: BrokerId(3), .. }));
    readers.retain(|name| name.starts_with("consumer"));
    assert!(readers.iter().all(|name| name == "consumer-zone-c-1") && !readers.is_empty());
}

#[test]
fn a_wait_step_changes_no_rule_and_no_count_of_checks() {
    let names = ["follower-fetching", "consumer-group-wan-cut", "kraft-stretch-cluster", "exactly-once-pipeline"];
    for name in names {
        let plain = if name == "exactly-once-pipeline" { scenario(name) } else { crate::light(name) };
        let text = plain
            .to_yaml()
            .replace("\nschedule:\n", "\nschedule:\n  steps: [{at: 1s, step: wait, until: no-offline}]\n");
        let waiting = observe(Scenario::parse(name, &text).unwrap_or_else(|errors| panic!("{}", errors[0])));
        assert_eq!(waiting.steps().len(), 1, "{name}");
        let plain = observe(plain);
        let counts = |run: &Rehearsal| -> Vec<_> {
            run.finished.judgement.reports.iter().map(|report| (report.name, report.judged, report.permitted)).collect()
        };
        assert_eq!(counts(&waiting), counts(&plain), "{name}");
        assert_eq!(waiting.finished.judgement.recovery, plain.finished.judgement.recovery, "{name}");
        if name == "follower-fetching" {
            assert!(counts(&plain).iter().any(|(name, checks, _)| *name == "O-READ-REPLICA" && *checks > 0));
        }
    }
}

#[test]
fn a_cancelled_replica_is_deleted_although_its_leader_has_just_added_it_to_the_isr() {
    let scenario = parse(
        "topology: {sites: [a], hosts: {k1: {site: a}, k2: {site: a}, k3: {site: a}, k4: {site: a}, zk: {site: a}, app: {site: a}}}
cluster:
  zookeeper: {version: fixed, servers: {1: zk}}
  kafka:
    version: fixed
    options: {inter.broker.protocol.version: 2.1, replica.fetch.backoff.ms: 50}
    brokers: {1: k1, 2: k2, 3: k3, 4: k4}
workload: {topics: [{name: orders, assignment: [[1]]}], records_per_second: 1, admin: app, producers: [{host: app}], consumers: []}
phases: {faults: 20s, quiet_hold: 10s}
schedule:
  steps:
    - {at: 1s, step: reassign, topic: orders, partitions: 0, replicas: [1, 2, 3, 4]}
    - {at: 6s, step: cancel-reassignment, topic: orders}
  faults:
    - {at: 0s, for: 15s, fault: delay, between: [zk, [k1, k2, k3, k4]], delay: 200ms}
    - {at: 0s, for: 6650ms, fault: cut, mode: reset, between: [k1, k2]}
    - {at: 0s, for: 12s, fault: cut, mode: reset, between: [k1, k4]}",
    );
    // The race needs broker 1 or 3 as the controller.
    for seed in 0..4 {
        assert_eq!(failures(&crate::run(&scenario, seed)), [""; 0], "seed {seed}");
    }
}

#[test]
fn a_new_producer_writes_to_a_topic_that_has_fewer_partitions_than_its_predecessor_knew() {
    let scenario = parse(
        "name: fewer-partitions
base: storage-error-ends-markers
cluster: {kafka: {defects: []}}
workload:
  topics: [{name: orders, assignment: [[2, 3]]}]
  records_per_second: 4
  producers: [{host: app, options: {transaction.timeout.ms: 3000, metadata.max.age.ms: 1000}, transactions: {commit_interval: 2s}}]
schedule:
  steps:
    - {at: 0s, step: add-partitions, topic: orders, count: 8}
    - {at: 17s, step: delete-topic, topic: orders}
    - {step: create-topic, topic: orders}
  faults: [{at: 7s, for: 16s, fault: pause, process: producer-london-1}]",
    );
    assert_eq!(failures(&crate::run(&scenario, 1)), [""; 0]);
}
