//! Clients, group coordinators and MirrorMaker, where their behaviour depends on the release or on the topics.

use std::collections::BTreeSet;

use models::id::{Group, Topic};
use models::observation::{DownCause, Observation, RemovalReason};
use models::time::Span;
use replay::impact::CauseId;
use scenarios::Scenario;
use scenarios::schedule::Schedule;
use sim::report::answer::{Answer, Status};
use sim::run::Run;

use crate::{failures, parse, replaced, run, watch};

const GROUP: &str = include_str!("../../data/kraft-group.yaml");
const MIRROR: &str = include_str!("../../data/kraft-mirror.yaml");

/// Parses a scenario after replacing text in it, with the given faults and a fault phase of `seconds`.
fn variant(text: &str, changes: &[(&str, &str)], seconds: u64, faults: &[&str]) -> Scenario {
    let text = replaced(text, changes);
    parse(&format!("{text}phases: {{faults: {seconds}s}}\nschedule:\n  faults: [{}]\n", faults.join(", ")))
}

/// Returns the seconds after the warm-up at which `picks` matches an observation. The run must pass.
fn seconds_of(scenario: &Scenario, picks: impl Fn(&Observation) -> bool) -> Vec<u64> {
    let mut moments = Vec::new();
    let finished = watch(scenario, 1, |seen| moments.extend(picks(&seen.what).then_some(seen.at)));
    assert_eq!(failures(&finished), Vec::<String>::new());
    moments.into_iter().filter(|at| *at >= finished.start).map(|at| (at - finished.start).as_ms() / 1_000).collect()
}

fn answer(scenario: &Scenario) -> Answer {
    Answer::of_run(Run::new(scenario.clone(), 1, &Schedule::draw(scenario, 1))).1
}

/// Measured on 4.1.1: one record is buffered, then `send()` blocks for 60 s and fails. With
/// `metadata.recovery.strategy=none`, nothing blocks.
#[test]
fn without_any_broker_a_4_x_producer_blocks_in_send_and_a_3_x_producer_buffers() {
    let outage = ["{at: 10s, for: 200s, fault: kill, process: brokers}"];
    let new = answer(&variant(GROUP, &[], 230, &outage));
    let [blocked] = new.impact.blocked_producers[..] else { panic!("{:?}", new.impact.blocked_producers) };
    assert!(!blocked.for_memory && blocked.timed_out == 3, "{blocked:?}");
    assert!(blocked.total > Span::from_secs(198) && (1_980..2_200).contains(&blocked.unsent), "{blocked:?}");
    assert!(new.impact.rejected_sends.count() == 3 && new.impact.indeterminate_sends.count() < 10, "{:?}", new.effects);
    assert!(new.impact.availability_ppm.is_some_and(|share| share < 350_000), "{:?}", new.effects);
    let degrades =
        |id, text| new.effects.iter().any(|it| (it.id, it.status) == (id, Status::Degraded) && it.text.contains(text));
    assert!(
        degrades("blocked-sends", "blocked in send()") && degrades("write-outage", "any of 6"),
        "{:?}",
        new.effects
    );
    assert!(new.causes.iter().any(|cause| cause.id == CauseId::NoMetadata && cause.text.contains("rebootstrap")));

    let none = ("producers: [{host: app}]", "producers: [{host: app, options: {metadata.recovery.strategy: none}}]");
    for change in [("version: 4.1.1", "version: 3.9.1"), none] {
        let old = answer(&variant(GROUP, &[change], 230, &outage));
        assert!(old.impact.blocked_producers.is_empty() && old.impact.failed_sends() > 700, "{:?}", old.effects);
    }
}

#[test]
fn a_full_buffer_is_reported_as_blocked_sends_too() {
    let small = ("producers: [{host: app}]", "producers: [{host: app, options: {buffer.memory: 40000}}]");
    let answer = answer(&variant(GROUP, &[small], 60, &["{at: 10s, for: 40s, fault: pause, process: brokers}"]));
    assert!(matches!(answer.impact.blocked_producers[..], [blocked] if blocked.for_memory), "{:?}", answer.effects);
    assert!(answer.causes.iter().any(|cause| cause.id == CauseId::BufferFull), "{:?}", answer.causes);
}

#[test]
fn since_3_7_a_producer_far_from_the_brokers_saves_a_round_trip_when_a_leader_moves() {
    let slowest = |version| {
        let changes = [
            ("version: 4.1.1", version),
            ("sites: [a]", "sites: [a, b]\n  links: [{between: [a, b], delay: 100ms}]"),
            ("app: {site: a}", "app: {site: b}"),
        ];
        let scenario = variant(GROUP, &changes, 40, &["{at: 10s, for: 20s, fault: stop, process: broker1}"]);
        let mut latencies = Vec::new();
        let finished = watch(&scenario, 1, |seen| {
            if let Observation::SendOk { latency, .. } = seen.what {
                latencies.push((seen.at, latency));
            }
        });
        latencies.into_iter().filter(|(at, _)| *at > finished.start).map(|(_, latency)| latency.as_ms()).max()
    };
    // A round trip takes 200 ms. The older producer also refreshes its metadata, after a back-off.
    assert_eq!([slowest("version: 3.6.2"), slowest("version: 3.7.0")], [Some(700), Some(400)]);
}

#[test]
fn below_min_isr_a_4_x_coordinator_writes_commits_and_keeps_its_members() {
    for (version, writes) in [("version: 3.9.1", false), ("version: 4.0.0", true)] {
        let faults = ["{at: 10s, for: 150s, fault: stop, process: [broker2, broker3]}"];
        let scenario = variant(GROUP, &[("version: 4.1.1", version)], 170, &faults);
        let during =
            |picks: &dyn Fn(&Observation) -> bool| seconds_of(&scenario, picks).iter().any(|at| (40..160).contains(at));
        let appended = during(
            &|what| matches!(what, Observation::Append { partition, .. } if partition.topic == Topic::CONSUMER_OFFSETS),
        );
        let accepted_or_removed =
            during(&|what| matches!(what, Observation::CommitAccepted { .. } | Observation::MemberRemoved { .. }));
        assert_eq!((appended, accepted_or_removed), (writes, false), "{version}");
    }
}

#[test]
fn the_clients_of_a_mirror_have_the_defaults_of_the_target_unless_a_version_is_given() {
    let defaults = |changes: &[(&str, &str)]| {
        let scenario = variant(MIRROR, changes, 10, &[]);
        assert_eq!(parse(&scenario.to_yaml()).mirrors, scenario.mirrors);
        let config = &scenario.mirrors[0].config;
        let strategy = config.values().into_iter().find(|(name, _)| name == "consumer.metadata.recovery.strategy");
        (
            config.producer.linger_ms,
            config.producer.retry_backoff_max_ms,
            strategy.is_some_and(|(_, it)| it == "rebootstrap"),
        )
    };
    assert_eq!(defaults(&[]), (5, Some(1_000), true));
    assert_eq!(defaults(&[("version: 4.1.1", "version: 3.9.1")]), (0, Some(1_000), false));
    assert_eq!(defaults(&[("to: east", "to: east\n    client_version: 3.6")]), (0, None, false));
    let errors =
        Scenario::parse("wrong.yaml", &MIRROR.replace("to: east", "to: east\n    client_version: 9")).unwrap_err();
    assert!(errors[0].field == "mirrors[0].client_version" && errors[0].message.contains("from 3.6"), "{errors:?}");
}

#[test]
fn a_worker_that_finds_its_coordinator_again_in_time_does_not_rebalance() {
    let scenario =
        variant(MIRROR, &[], 40, &["{at: 10s, fault: reset-connections, between: [mirror.east, kafka.east]}"]);
    let workers = Group("west-mm2".into());
    let of_workers = |what: &Observation| match what {
        Observation::GroupState { group, .. } => *group == workers,
        what => matches!(what, Observation::MirrorTasks { .. }),
    };
    assert_eq!(seconds_of(&scenario, of_workers), Vec::<u64>::new());
}

#[test]
fn without_heartbeats_a_worker_starts_while_the_source_is_unreachable() {
    let faults = [
        "{at: 5s, for: 100s, fault: cut, between: [west, east]}",
        "{at: 10s, fault: restart, process: mirror-west-east-1}",
    ];
    let exits = |options| {
        let scenario = variant(MIRROR, &[("{replication.factor: 1}", options)], 110, &faults);
        let exited =
            seconds_of(&scenario, |what| matches!(what, Observation::Down { cause: DownCause::Exited(_), .. }));
        exited.iter().any(|at| *at > 60)
    };
    assert!(exits("{replication.factor: 1}") && !exits("{replication.factor: 1, emit.heartbeats.enabled: false}"));
}

#[test]
fn a_group_that_begins_after_the_mirror_has_no_checkpoint_until_the_next_refresh() {
    let first = |options| {
        let changes = [
            ("workload: &workload", "workload: &workload\n      begins: fail-over"),
            ("<<: *workload", "<<: *workload\n      begins: at-once"),
            ("{replication.factor: 1}", options),
        ];
        let scenario = variant(MIRROR, &changes, 660, &["{at: 10s, fault: fail-over, cluster: west}"]);
        seconds_of(&scenario, |what| matches!(what, Observation::MirrorCheckpoint { .. })).first().copied()
    };
    // The mirror starts 20 s before the end of the warm-up, and the task waits 60 s before its first round.
    let late = first("{replication.factor: 1}");
    let soon = first("{replication.factor: 1, refresh.groups.interval.seconds: 60}");
    assert!(matches!((late, soon), (Some(640..=650), Some(100..=110))), "{late:?} {soon:?}");
}

/// Parses [`GROUP`] with the topics `orders`, `logs` and `idle`, and the given clients and steps.
fn with_topics(producers: &str, consumers: &str, seconds: u64, steps: &[&str]) -> Scenario {
    let (cluster, _) = GROUP.split_once("workload:").expect("the file has a workload");
    let text = format!(
        "{cluster}workload:
  topics: [{{name: orders}}, {{name: logs}}, {{name: idle}}]
  partitions: 2
  replication_factor: 3
  records_per_second: 10
  producers: [{producers}]
  consumers: [{consumers}]
phases: {{faults: {seconds}s}}
schedule:
  steps: [{}]
",
        steps.join(", ")
    );
    let scenario = parse(&text);
    assert_eq!(Scenario::parse("topics.yaml", &scenario.to_yaml()).as_ref(), Ok(&scenario));
    scenario
}

/// Returns the values that `picks` finds in the observations of a run, which must pass.
fn found<T: Ord>(scenario: &Scenario, picks: impl Fn(&Observation) -> Option<T>) -> Vec<T> {
    let mut all = BTreeSet::new();
    let finished = watch(scenario, 1, |seen| all.extend(picks(&seen.what)));
    assert_eq!(failures(&finished), Vec::<String>::new());
    all.into_iter().collect()
}

#[test]
fn clients_use_only_their_topics_and_a_group_reads_those_of_all_its_members() {
    let members = "{host: app, group: g, topics: orders}, {host: app, group: g, topics: [idle]}";
    let scenario = with_topics("{host: app, topics: [orders, logs]}", members, 10, &[]);
    let uses = found(&scenario, |what| match what {
        Observation::SendOk { partition, .. } => Some(("written", partition.topic.0)),
        Observation::FirstPosition { partition, .. } => Some(("assigned", partition.topic.0)),
        Observation::Poll { partition, .. } => Some(("read", partition.topic.0)),
        _ => None,
    });
    assert_eq!(uses, [("assigned", 0), ("assigned", 2), ("read", 0), ("written", 0), ("written", 1)]);
}

#[test]
fn mistakes_in_a_clients_topics_keys_and_shutdown_are_reported() {
    for (from, to, message) in [
        ("[{host: app}]", "[{host: app, topics: [topic-1]}]", "unknown topic `topic-1`"),
        ("[{host: app}]", "[{host: app, topics: [topic-0, topic-0]}]", "listed twice"),
        ("[{host: app}]", "[{host: app, topics: []}]", "at least one topic"),
        ("[{host: app}]", "[{host: app, keys: none}]", "valid: true, false"),
        ("group: orders", "on_sigterm: exit", "needs `group`"),
    ] {
        let errors = Scenario::parse("wrong.yaml", &GROUP.replacen(from, to, 1)).unwrap_err();
        assert!(errors.len() == 1 && errors[0].message.contains(message), "{errors:?}");
    }
}

#[test]
fn records_without_keys_avoid_offline_partitions() {
    let stalled = |producer| {
        let changes = [("replication_factor: 3", "replication_factor: 1"), ("[{host: app}]", producer)];
        let scenario = variant(GROUP, &changes, 80, &["{at: 10s, for: 60s, fault: stop, process: broker2}"]);
        assert_eq!(parse(&scenario.to_yaml()).workload, scenario.workload);
        let is_slow = |what: &_| matches!(what, Observation::SendOk { latency, .. } if *latency > Span::from_secs(5));
        seconds_of(&scenario, is_slow).len()
    };
    let (keyed, keyless) =
        (stalled("[{host: app}]"), stalled("[{host: app, keys: false, options: {batch.size: 1000}}]"));
    assert!(keyed > 150 && keyless < 30, "{keyed} and {keyless} records");
}

#[test]
fn a_consumer_that_closes_leaves_its_group_at_once() {
    for (entry, reason, seconds) in [
        ("group: orders", RemovalReason::Left, 10..11),
        ("group: orders, on_sigterm: exit", RemovalReason::SessionTimeout, 50..56),
    ] {
        let faults = ["{at: 10s, fault: restart, process: consumer-a-1, grace: 10s, delay: 2s}"];
        let scenario = variant(GROUP, &[("group: orders", entry)], 70, &faults);
        assert_eq!(parse(&scenario.to_yaml()).workload, scenario.workload);
        let removed = seconds_of(
            &scenario,
            |what| matches!(what, Observation::MemberRemoved { reason: it, .. } if *it == reason),
        );
        assert!(matches!(removed[..], [at] if seconds.contains(&at)), "{entry}: {removed:?}");
    }
}

#[test]
fn a_group_that_resets_to_latest_misses_the_first_records_of_an_added_partition() {
    let first_offsets = |reset: &str| {
        let member =
            format!("{{host: app, group: g, options: {{metadata.max.age.ms: 60000, auto.offset.reset: {reset}}}}}");
        let producer = "{host: app, options: {metadata.max.age.ms: 10000}}";
        let steps = ["{at: 5s, step: add-partitions, topic: logs, count: 3}"];
        found(&with_topics(producer, &format!("{member}, {{host: app}}"), 80, &steps), |what| match what {
            Observation::FirstPosition { partition, offset } if partition.partition == 2 => Some(*offset),
            _ => None,
        })
    };
    assert_eq!(first_offsets("earliest"), [0]);
    let missed = first_offsets("latest");
    assert!(matches!(missed[..], [offset] if offset > 20), "{missed:?}");
}

#[test]
fn a_group_continues_with_its_other_topics_after_one_is_deleted() {
    let steps = ["{at: 5s, step: delete-topic, topic: logs}"];
    let scenario = with_topics("{host: app}", "{host: app, group: g, count: 2}", 620, &steps);
    let assigned = seconds_of(&scenario, |what| matches!(what, Observation::Assigned { .. }));
    // The leader and then the other member retry their last commit for `max.poll.interval.ms`.
    assert!(assigned.len() >= 2 && assigned.iter().all(|at| (600..620).contains(at)), "{assigned:?}");
}

#[test]
fn clients_resume_on_a_recreated_topic() {
    let steps = ["{at: 5s, step: delete-topic, topic: logs}", "{at: 15s, step: create-topic, topic: logs}"];
    let scenario = with_topics("{host: app}", "{host: app, options: {auto.offset.reset: earliest}}", 30, &steps);
    let from_start = seconds_of(&scenario, |what| matches!(what, Observation::Poll { base_offset: 0, .. }));
    assert!(from_start.len() == 2 && from_start.iter().all(|at| (15..20).contains(at)), "{from_start:?}");
}

/// Measured on 4.1.1: 60.5 s at 2 records/s, 50.6 s at 3, and 30 to 30.5 s from 5. With records of 80 instead of
/// 100 bytes, the client of 3.9.1 took 36.6 s at 5.
#[test]
fn a_deposed_leader_can_hold_a_quiet_java_producer_for_two_request_timeouts() {
    let outage = |(rate, size): (u32, u32)| {
        let mut scenario = parse(include_str!("../../data/deposed-leader.yaml"));
        scenario.workload.record_size = size;
        scenario.workload.records_per_second = rate;
        let mut longest = Span::ZERO;
        watch(&scenario, 1, |seen| {
            if let Observation::SendOk { latency, .. } = seen.what {
                longest = longest.max(latency);
            }
        });
        longest.as_ms() / 5_000 * 5
    };
    // The sender sleeps until its waiting batch is full, or the broker's second error arrives.
    assert_eq!([(2, 100), (3, 100), (20, 100), (5, 80)].map(outage), [60, 50, 30, 35]);
}

/// Measured with librdkafka 2.16: 61.0 to 62.2 s for a silent leader, and 70.2 to 71.1 s for a paused one.
#[test]
fn librdkafka_waits_for_a_leaders_handshake_only_if_its_host_accepts_connections() {
    for (fault, expected) in [("cut, from: kafka1, direction: both", 61), ("pause, process: broker1", 70)] {
        let cluster = include_str!("../../external/clients/profiles/cases/cluster.yaml");
        let producer = [("producers: [{host: app}]", "producers: [{host: app, client: librdkafka}]")];
        let scenario = variant(cluster, &producer, 100, &[&format!("{{at: 1s, for: 95s, fault: {fault}}}")]);
        let mut longest = Span::ZERO;
        for seed in 0..3 {
            watch(&scenario, seed, |seen| {
                if let Observation::SendOk { latency, .. } = seen.what {
                    longest = longest.max(latency);
                }
            });
        }
        assert_eq!(longest.as_ms() / 1_000, expected, "{fault}");
    }
}

#[test]
fn an_error_that_a_paused_producer_reads_too_late_duplicates_the_next_batch() {
    let violation = |defects: &str| {
        let scenario = parse(&format!(
            "name: late-error
base: removed-replica-in-elr
cluster: {{kafka: {{defects: [{defects}]}}}}
workload: {{records_per_second: 1, producers: [{{host: app, options: {{request.timeout.ms: 2000, delivery.timeout.ms: 5000}}}}]}}
phases: {{faults: 20s}}
schedule:
  steps: []
  faults:
    - {{at: 0s, for: 8s, fault: pause, process: broker3}}
    - {{at: 2s, for: 3800ms, fault: pause, process: producer-london-1}}"
        ));
        run(&scenario, 1).outcome.violation.map(|violation| violation.law)
    };
    assert_eq!(violation("duplicate-after-epoch-bump").as_deref(), Some("J-DUPLICATE"));
    assert_eq!(violation(""), None);
}

/// A group with one member, whose partitions get a record every 12 s.
const QUIET: &str = "
name: quiet
topology: {sites: [lab], hosts: {kafka: {site: lab}, app: {site: lab}}}
cluster:
  kafka:
    mode: kraft
    options:
      offsets.topic.replication.factor: 1
      offsets.topic.num.partitions: 1
      transaction.state.log.replication.factor: 1
      transaction.state.log.min.isr: 1
    controllers: {101: kafka}
    brokers: {1: kafka}
workload:
  topics: [{name: orders, partitions: 12, replication_factor: 1}]
  records_per_second: 1
  producers: [{host: app}]
  consumers: [{host: app, client: java, group: billing, options: {auto.offset.reset: latest}}]
";

/// Measured on librdkafka 2.17: it commits only the partition that has had a record, and skips the others' records.
#[test]
fn only_java_commits_a_partition_that_it_has_not_read() {
    let away = ["{at: 1s, for: 40s, fault: stop, process: consumer-lab-1}"];
    for client in ["java", "librdkafka", "sarama", "franz-go"] {
        let changes = [("client: java", &*format!("client: {client}")), ("partitions: 12", "partitions: 60")];
        let answer = answer(&variant(QUIET, &changes, 50, &away));
        assert_eq!(answer.impact.skipped_records() > 0, client != "java", "{client}: {:?}", answer.effects);
    }
}

#[test]
fn only_java_repeats_a_commit_and_only_the_go_libraries_stop_before_a_marker() {
    for (client, repeats, passes_markers) in
        [("java", true, true), ("librdkafka", false, true), ("sarama", false, false), ("franz-go", false, false)]
    {
        for auto_commit in [true, false] {
            let member = format!("client: {client}, group: billing, options: {{enable.auto.commit: {auto_commit}, ");
            let changes = [
                ("client: java, group: billing, options: {", member.as_str()),
                ("producers: [{host: app}]", "producers: [{host: app, transactions: {commit_interval: 500ms}}]"),
            ];
            let (mut ends, mut commits) = (BTreeSet::new(), Vec::new());
            let finished = watch(&variant(QUIET, &changes, 30, &[]), 1, |seen| match &seen.what {
                Observation::Poll { partition, base_offset, values, .. } => {
                    ends.insert((*partition, base_offset + values.len() as u64));
                }
                Observation::Commit { offsets, .. } => commits.extend(offsets.iter().copied()),
                _ => {}
            });
            assert_eq!(failures(&finished), [""; 0], "{member}");

            let distinct = BTreeSet::from_iter(commits.iter().copied());
            assert!(distinct.len() > 20, "{member}{distinct:?}");
            assert_eq!(
                (distinct.len() < commits.len(), !distinct.is_subset(&ends)),
                (repeats, passes_markers),
                "{member}"
            );
        }
    }
}
