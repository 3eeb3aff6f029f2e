//! Members that close, and topics that grow or are deleted.

use faultline_types::fingerprint::Unhashed;
use faultline_types::id::TopicId;

use super::*;

impl Cluster {
    /// Returns a stable group whose members close on SIGTERM and follow changes of their topic.
    fn with_closing_members(options: &[&[(&str, &str)]]) -> Self {
        let mut cluster = Self::new(Defects::NONE, options);
        for process in (2..).take(options.len()) {
            let Node::Consumer(consumer) = cluster.harness.process_mut(process) else { panic!("consumers come last") };
            **consumer = consumer.clone().closing_on_sigterm();
        }
        cluster.run_secs(8);
        cluster
    }

    /// Notifies both brokers that a topic is deleted.
    fn delete(&mut self, topic: Topic) {
        let request = Arc::new(UpdateMetadataRequest {
            controller: BrokerId(0),
            controller_epoch: 1,
            broker_epoch: 0,
            live_brokers: BROKERS.map(BrokerId).to_vec(),
            partitions: Vec::new(),
            deleted: Unhashed(vec![(topic, TopicId::FIRST)]),
        });
        BROKERS.into_iter().for_each(|broker| self.ask(broker, Request::UpdateMetadata(Arc::clone(&request))));
    }

    /// Returns the committed offsets that a broker serves.
    fn committed(&mut self, broker: i32, partitions: &[TopicPartition]) -> Vec<Option<u64>> {
        let answer = self.answer(broker, GroupRequest::Fetch { group: group(), partitions: partitions.into() });
        let Some(GroupResponse::Fetch(Ok(offsets))) = answer else { panic!("the group is loaded: {answer:?}") };
        offsets.iter().map(|(_, position)| position.map(|it| it.offset)).collect()
    }

    fn removals(&self) -> Vec<RemovalReason> {
        self.seen(|_, what| if let Observation::MemberRemoved { reason, .. } = what { Some(*reason) } else { None })
    }
}

#[test]
fn a_closing_member_commits_and_leaves_so_that_nothing_is_read_twice() {
    let options: &[(&str, &str)] = &[("auto.commit.interval.ms", "600000")];
    let mut cluster = Cluster::with_closing_members(&[options, options]);
    cluster.produce();
    cluster.run_secs(1);
    cluster.harness.input(3, Input::Terminate);
    cluster.harness.run_for(Span::from_ms(50));
    assert_eq!((cluster.harness.is_up(3), cluster.removals()), (false, vec![RemovalReason::Left]));
    cluster.run_secs(4);
    assert_eq!(cluster.assignments(), [vec![0, 1, 2, 3], vec![]]);
    assert_eq!([cluster.polled(2).len(), cluster.polled(3).len()], [2, 2]);
}

#[test]
fn a_close_without_an_answer_ends_at_its_timeout() {
    for (request_timeout_ms, seconds) in [("60000", 30), ("10000", 10)] {
        let mut cluster = Cluster::with_closing_members(&[&[("request.timeout.ms", request_timeout_ms)]]);
        cluster.harness.hold(2, 0);
        cluster.harness.input(2, Input::Terminate);
        cluster.run_secs(seconds - 1);
        cluster.harness.input(2, Input::Terminate);
        assert!(cluster.harness.is_up(2));
        cluster.harness.run_for(Span::from_ms(1_001));
        assert!(!cluster.harness.is_up(2), "a second signal does not restart the timeout");
    }
}

#[test]
fn a_group_rebalances_for_added_partitions_only_when_its_leader_sees_them() {
    let (quick, slow): (&[_], &[_]) = (&[("metadata.max.age.ms", "10000")], &[("metadata.max.age.ms", "60000")]);
    let mut outcomes = Vec::new();
    for options in [[quick, slow], [slow, quick]] {
        let mut cluster = Cluster::with_closing_members(&options);
        let added = [4, 5].map(|partition| TopicPartition { topic: Topic(0), partition });
        cluster.elect(&BROKERS, &added, 0, 1);
        cluster.run_secs(20);
        outcomes.push(cluster.assignments().concat().len());
        cluster.run_secs(40);
        let positions = cluster.seen(|_, what| match what {
            Observation::FirstPosition { partition, .. } if added.contains(partition) => Some(*partition),
            _ => None,
        });
        assert_eq!(positions.len(), 2, "a member also reads partitions that its own metadata lacked");
    }
    outcomes.sort_unstable();
    assert_eq!(outcomes, [4, 6]);
}

#[test]
fn the_offsets_of_a_deleted_topic_are_removed_for_later_coordinators_too() {
    let mut cluster = Cluster::with_closing_members(&[]);
    let both = [0, 1].map(|topic| TopicPartition { topic: Topic(topic), partition: 0 });
    cluster.elect(&BROKERS, &both[1..], 0, 1);
    let commit = |offset| {
        let membership =
            Membership { group: group(), member: MemberId(0), generation: -1, instance: Default::default() };
        let offsets = both
            .map(|partition| (partition, Position { offset, leader_epoch: None, metadata: Default::default() }))
            .into();
        GroupRequest::Commit(OffsetCommit { membership, offsets })
    };
    cluster.answer(0, commit(5));
    assert_eq!(cluster.committed(0, &both), [Some(5), Some(5)]);
    cluster.delete(Topic(1));
    assert_eq!(cluster.committed(0, &both), [Some(5), None]);
    assert_eq!(cluster.answer(0, commit(6)), Some(GroupResponse::Commit(ErrorCode::UnknownTopicOrPartition)));
    assert_eq!(cluster.committed(0, &both), [Some(6), None], "the other partition's offset is stored");
    cluster.elect(&BROKERS, &[coordinator_partition()], 1, 2);
    cluster.run_secs(1);
    assert_eq!(cluster.committed(1, &both), [Some(6), None]);
}

#[test]
fn after_a_deletion_auto_commit_delays_the_rebalance_by_max_poll_interval() {
    for (auto_commit, held) in [("true", 4), ("false", 0)] {
        let options =
            [("enable.auto.commit", auto_commit), ("max.poll.interval.ms", "20000"), ("metadata.max.age.ms", "1000")];
        let mut cluster = Cluster::with_closing_members(&[&options]);
        cluster.delete(Topic(0));
        cluster.run_secs(19);
        assert_eq!(cluster.assignments()[0].len(), held, "enable.auto.commit={auto_commit}");
        cluster.run_secs(3);
        assert_eq!(cluster.assignments(), [Vec::<u16>::new()]);
    }
}
