//! The controller: brokers and partitions.

use std::sync::Arc;

use faultline_types::id::{BrokerId, Topic, TopicPartition};
use faultline_types::kafka::admin::AdminRequest;
use faultline_types::kafka::dynamic_config::{MIN_ISR, Resource, UNCLEAN_ELECTION};
use faultline_types::observation::{Observation, Observed};
use faultline_types::time::Span;

use super::Cluster;
use crate::kafka::config::BrokerConfig;
use crate::kafka::kraft::records::Record;
use crate::kafka::protocol::{AlterPartitionItem, AlterPartitionRequest, LeaderAndIsr, Request};

const SECOND: Span = Span::from_secs(1);
const FIRST: TopicPartition = TopicPartition { topic: Topic(0), partition: 0 };

/// Builds three voters and four brokers, with a topic of replication factor 4.
fn cluster(release: &str) -> Cluster {
    let mut cluster = Cluster::with(3, release, BrokerConfig { min_insync_replicas: 2, ..BrokerConfig::default() });
    cluster.run_for(SECOND * 10);
    (1..=4).for_each(|broker| cluster.join(broker, 1));
    cluster.run_for(SECOND * 3);
    cluster.ask(Request::CreateTopics { topics: vec![(Topic(0), 8, 4)], timeout: SECOND * 30 });
    cluster.run_for(SECOND);
    cluster
}

fn state(cluster: &Cluster) -> LeaderAndIsr {
    LeaderAndIsr::clone(&cluster.metadata().partition(FIRST).expect("it was created").state)
}

/// Counts the partitions that a broker leads, and those whose ISR contains it.
fn holds(cluster: &Cluster, broker: i32) -> (usize, usize) {
    let id = BrokerId(broker);
    let count = |holds: &dyn Fn(&LeaderAndIsr) -> bool| {
        cluster.metadata().partitions().filter(|(_, partition)| holds(&partition.state)).count()
    };
    (count(&|state| state.leader == Some(id)), count(&|state| state.isr.contains(&id)))
}

#[test]
fn a_silent_broker_is_fenced_after_its_session_and_another_controller_gives_a_new_one() {
    let mut cluster = cluster("4.1.0");
    assert_eq!((1..=4).map(|broker| holds(&cluster, broker)).collect::<Vec<_>>(), [(2, 8); 4], "leaders are spread");
    cluster.beating.remove(&1);
    cluster.run_for(SECOND * 6);
    assert_eq!(holds(&cluster, 1), (2, 8), "its session is still valid");
    cluster.harness.crash(cluster.leader(), faultline_types::process::Loss::Memory);
    cluster.run_for(SECOND * 7);
    assert_eq!(holds(&cluster, 1), (2, 8), "the new controller has just begun to wait");
    cluster.run_for(SECOND * 10);
    assert_eq!(holds(&cluster, 1), (0, 0));
    assert!(cluster.metadata().partitions().all(|(_, partition)| partition.state.leader.is_some()));
}

#[test]
fn before_4_0_a_new_controller_fences_nobody_until_a_broker_reaches_it() {
    for (release, is_fenced_unasked) in [("3.9.0", false), ("4.1.0", true)] {
        let mut cluster = cluster(release);
        let is_fenced = |cluster: &Cluster| cluster.metadata().broker(BrokerId(1)).is_some_and(|known| known.fenced);
        let mut beats = std::mem::take(&mut cluster.beating);
        cluster.harness.crash(cluster.leader(), faultline_types::process::Loss::Memory);
        cluster.run_for(SECOND * 20);
        assert_eq!(is_fenced(&cluster), is_fenced_unasked, "{release}");

        beats.remove(&1);
        cluster.beating = beats;
        cluster.run_for(SECOND * 3);
        assert!(is_fenced(&cluster), "{release}");
    }
}

#[test]
fn a_new_incarnation_of_a_broker_waits_for_the_old_session_to_expire() {
    let mut cluster = cluster("3.9.0");
    let epoch =
        |cluster: &Cluster| cluster.metadata().broker(BrokerId(2)).map(|known| (known.incarnation, known.broker_epoch));
    let before = epoch(&cluster);
    cluster.beating.remove(&2);
    cluster.join(2, 2);
    assert_eq!(epoch(&cluster), before, "the old incarnation has a session");
    cluster.run_for(SECOND * 11);
    cluster.join(2, 2);
    cluster.run_for(SECOND * 3);
    let after = epoch(&cluster);
    assert!(after > before && after.is_some_and(|(incarnation, _)| incarnation == 2), "{before:?} {after:?}");
    assert_eq!(holds(&cluster, 2), (0, 0), "it has to catch up before it rejoins the ISRs");
}

#[test]
fn an_isr_change_needs_the_newest_epochs_and_active_members() {
    let mut cluster = cluster("3.9.0");
    let before = state(&cluster);
    let leader = before.leader.expect("it has one");
    let broker_epoch = cluster.metadata().broker(leader).expect("it is registered").broker_epoch;
    let ask = |cluster: &mut Cluster, isr: &[BrokerId], leader_epoch, partition_epoch| {
        let item = AlterPartitionItem {
            broker_epochs: Vec::new(),
            partition: FIRST,
            leader_epoch,
            new_isr: isr.into(),
            partition_epoch,
            recovering: false,
            topic_id: Default::default(),
        };
        let request = AlterPartitionRequest { broker: leader, broker_epoch, partitions: vec![item] };
        cluster.ask(Request::AlterPartition(Arc::new(request)));
        state(cluster)
    };
    let two = [leader, *before.isr.iter().find(|id| **id != leader).expect("there are four")];
    assert_eq!(ask(&mut cluster, &two, before.leader_epoch + 1, before.partition_epoch), before);
    assert_eq!(ask(&mut cluster, &two, before.leader_epoch, before.partition_epoch + 1), before);
    assert_eq!(ask(&mut cluster, &two[1..], before.leader_epoch, before.partition_epoch), before, "without the leader");
    let shrunk = ask(&mut cluster, &two, before.leader_epoch, before.partition_epoch);
    assert_eq!((&*shrunk.isr, shrunk.leader_epoch), (&two[..], before.leader_epoch), "no new leader, no new epoch");
    assert_eq!(shrunk.partition_epoch, before.partition_epoch + 1);
    cluster.beating.remove(&two[1].0);
    cluster.run_for(SECOND * 12);
    let alone = state(&cluster);
    assert_eq!(*alone.isr, [leader]);
    assert_eq!(
        ask(&mut cluster, &two, alone.leader_epoch, alone.partition_epoch),
        alone,
        "a fenced broker is not added"
    );
}

#[test]
fn a_controller_that_cannot_commit_decides_in_its_memory_alone() {
    let mut cluster = cluster("3.6.2");
    let old = cluster.leader();
    cluster.isolate(old);
    // All brokers are on the majority side.
    cluster.reachable.remove(&old);
    cluster.run_for(SECOND * 30);
    let fenced = |cluster: &Cluster, voter| {
        let metadata = cluster.harness.process(voter).metadata();
        metadata.brokers().filter(|(_, known)| known.fenced).count()
    };
    let new = cluster.active().into_iter().find(|voter| *voter != old).expect("the others have elected one");
    assert_eq!((fenced(&cluster, old), fenced(&cluster, new)), (4, 0));
    cluster.heal();
    cluster.run_for(SECOND * 20);
    let newest = cluster.leader();
    assert_eq!([fenced(&cluster, old), fenced(&cluster, newest)], [0, 0], "what was not committed is forgotten");
}

#[test]
fn a_broker_that_stops_hands_over_first() {
    let mut cluster = cluster("4.1.0");
    assert_eq!(holds(&cluster, 3), (2, 8));
    cluster.beating.entry(3).and_modify(|beat| beat.want_shut_down = true);
    cluster.run_for(SECOND * 4);
    assert_eq!(holds(&cluster, 3), (0, 0));
    cluster.run_for(SECOND * 4);
    let known = cluster.metadata().broker(BrokerId(3)).copied().expect("it was registered");
    assert!(known.fenced && known.shutting_down, "{known:?}: the others have heard of it");
}

#[test]
fn since_4_0_a_session_outlives_the_broker_that_has_stopped_cleanly() {
    for (release, waits) in [("3.9.2", false), ("4.0.1", true), ("4.1.1", true)] {
        let mut cluster = cluster(release);
        cluster.beating.entry(3).and_modify(|beat| beat.want_shut_down = true);
        cluster.run_for(SECOND * 8);
        cluster.beating.remove(&3);
        let mut begins_again = |after: u64| {
            cluster.run_for(SECOND * after);
            cluster.join(3, 2);
            cluster.beating.remove(&3);
            cluster.metadata().broker(BrokerId(3)).is_some_and(|known| known.incarnation == 2)
        };
        assert_eq!([begins_again(3), begins_again(7)], [!waits, true], "{release}");
    }
}

#[test]
fn sessions_are_checked_eight_times_per_timeout_since_4_0() {
    for release in ["3.9.0", "4.0.0"] {
        let mut cluster = cluster(release);
        for broker in [1, 2] {
            let last = cluster.beating.remove(&broker).expect("it sends heartbeats");
            cluster.ask(Request::BrokerHeartbeat(last));
            cluster.harness.run_for(SECOND / 2);
        }
        cluster.run_for(SECOND * 12);
        let fenced_at = |id: i32| {
            let is_it = |record: &Record| matches!(record, Record::BrokerChange { broker, fenced: Some(true), .. } if broker.0 == id);
            let tells = |seen: &&Observed| match &seen.what {
                Observation::MetadataCommitted { records, .. } => records.iter().any(is_it),
                _ => false,
            };
            cluster.harness.observed.iter().find(tells).expect("its session has ended").at
        };
        // The sessions expire half a second apart, and the checks are 1.125 s apart.
        let apart = fenced_at(2) - fenced_at(1);
        let is_exact = (Span::from_ms(450)..Span::from_ms(550)).contains(&apart);
        assert_eq!(is_exact, release < "4", "{release}: {apart}");
    }
}

fn admin(cluster: &mut Cluster, request: AdminRequest) {
    cluster.ask(Request::Admin(request.into()));
    cluster.run_for(SECOND);
}

fn set_on_topic(cluster: &mut Cluster, name: &str, value: &str) {
    let changes = [(name.to_owned(), Some(value.to_owned()))].into();
    admin(cluster, AdminRequest::AlterConfigs { resource: Resource::Topic(FIRST.topic), changes });
}

fn move_first(cluster: &mut Cluster, target: &[i32]) {
    admin(cluster, AdminRequest::Reassign(vec![(FIRST, Some(target.iter().copied().map(BrokerId).collect()))]));
}

#[test]
fn the_start_of_a_reassignment_elects_no_unclean_leader() {
    let mut cluster = cluster("4.4.0");
    set_on_topic(&mut cluster, UNCLEAN_ELECTION, "true");
    move_first(&mut cluster, &[1]);
    cluster.beating.remove(&1);
    cluster.run_for(SECOND * 12);

    move_first(&mut cluster, &[2]);
    assert!(cluster.metadata().reassignment(FIRST).is_some());
    assert_eq!(state(&cluster).leader, None);
}

#[test]
fn partitions_that_are_added_during_a_reassignment_get_its_old_and_new_replicas() {
    let mut cluster = cluster("4.4.0");
    let ids = |ids: [i32; 2]| Some(ids.map(BrokerId).into());
    for target in [[1, 2], [1, 3]] {
        let moves = (0..8).map(|partition| (TopicPartition { partition, ..FIRST }, ids(target)));
        admin(&mut cluster, AdminRequest::Reassign(moves.collect()));
    }
    admin(&mut cluster, AdminRequest::CreatePartitions { topic: FIRST.topic, count: 9 });
    let added = cluster.metadata().partition(TopicPartition { partition: 8, ..FIRST }).expect("it was added");
    assert_eq!(added.replicas.len(), 3);
}

#[test]
fn an_unregistered_broker_stays_eligible_until_min_isr_changes() {
    let mut cluster = cluster("4.4.0");
    let eligible = |cluster: &Cluster| cluster.metadata().partition(FIRST).expect("it exists").eligible.to_vec();
    set_on_topic(&mut cluster, MIN_ISR, "4");
    cluster.beating.remove(&4);
    admin(&mut cluster, AdminRequest::UnregisterBroker(BrokerId(4)));
    let epoch = state(&cluster).partition_epoch;

    set_on_topic(&mut cluster, MIN_ISR, "4");
    assert_eq!((eligible(&cluster), state(&cluster).partition_epoch), (vec![BrokerId(4)], epoch));
    set_on_topic(&mut cluster, MIN_ISR, "3");
    assert_eq!((eligible(&cluster), state(&cluster).partition_epoch), (vec![], epoch + 1));
}

#[test]
fn a_shutdown_that_also_reports_a_failed_directory_changes_the_partition_twice() {
    let mut cluster = cluster("4.4.0");
    let before = state(&cluster);
    let leader = before.leader.expect("all brokers run");
    let mut beat = cluster.beating.remove(&leader.0).expect("it has joined");
    (beat.want_shut_down, beat.offline_replicas) = (true, vec![FIRST]);
    cluster.ask(Request::BrokerHeartbeat(beat));

    let after = state(&cluster);
    assert!(!after.isr.contains(&leader));
    assert_eq!((after.leader_epoch, after.partition_epoch), (before.leader_epoch + 2, before.partition_epoch + 2));
}

#[test]
fn a_failed_replica_that_is_no_longer_assigned_is_not_recorded() {
    let mut cluster = cluster("4.4.0");
    let removed = TopicPartition { topic: Topic(1), partition: 0 };
    let mut beat = cluster.beating.remove(&1).expect("it has joined");
    beat.offline_replicas = vec![FIRST, removed];
    cluster.ask(Request::BrokerHeartbeat(beat));

    assert_eq!([FIRST, removed].map(|partition| cluster.metadata().is_offline(BrokerId(1), partition)), [true, false]);
}
