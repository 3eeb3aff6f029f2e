use faultline_types::id::BrokerId;
use faultline_types::random::{Purpose, Random};
use faultline_types::time::{Instant, Span};

use super::{P0, partitions};
use crate::kafka::client::backoff::Backoff;
use crate::kafka::client::metadata::Metadata;
use crate::kafka::protocol::{ErrorCode, MetadataResponse, PartitionMetadata};

fn response_with(leader: i32, leader_epoch: i32) -> MetadataResponse {
    let partition = PartitionMetadata {
        partition: P0,
        error: ErrorCode::None,
        leader: Some(BrokerId(leader)),
        leader_epoch,
        replicas: Default::default(),
        topic_id: Default::default(),
        isr: Default::default(),
    };
    MetadataResponse {
        controller: None,
        brokers: vec![BrokerId(1), BrokerId(2), BrokerId(3)],
        partitions: vec![partition],
        unknown_topics: Vec::new(),
    }
}

#[test]
fn leader_epochs_only_move_forward() {
    let backoff = Backoff::constant(Span::from_ms(100));
    let mut metadata = Metadata::new(partitions(1), false, backoff, Span::from_secs(300));
    let mut random = Random::new(1, Purpose::Process, 0);
    let mut check = |leader, epoch, expected: (i32, i32), changed: &[u32]| {
        assert_eq!(
            metadata.update(Instant::ZERO, &response_with(leader, epoch), &mut random),
            changed,
            "{leader} in epoch {epoch}"
        );
        assert_eq!(metadata.leader(0), Some(BrokerId(expected.0)));
        assert_eq!(metadata.leadership(0).epoch, expected.1);
    };
    check(1, 5, (1, 5), &[0]);
    check(2, 4, (1, 5), &[]);
    check(1, 5, (1, 5), &[]);
    check(3, 6, (3, 6), &[0]);
    assert!(!metadata.saw_epoch(0, 6) && metadata.saw_epoch(0, 7));
    assert_eq!(metadata.leader(0), None, "an epoch is known whose leader is not");
    assert!(metadata.update(Instant::ZERO, &response_with(3, 6), &mut random).is_empty());
    assert_eq!(metadata.leader(0), None);
    assert_eq!(metadata.update(Instant::ZERO, &response_with(2, 7), &mut random), [0]);
    assert_eq!(metadata.leader(0), Some(BrokerId(2)));
}

#[test]
fn a_refresh_is_due_when_asked_for_or_old_and_never_within_the_backoff() {
    let backoff = Span::from_ms(100);
    let age = Span::from_secs(300);
    let mut metadata = Metadata::new(partitions(1), false, Backoff::constant(backoff), age);
    let mut random = Random::new(1, Purpose::Process, 0);
    let now = Instant::from_ns(7_000_000_000);
    assert_eq!(metadata.due(), Instant::ZERO);
    metadata.asked();
    metadata.update(now, &response_with(1, 0), &mut random);
    assert_eq!(metadata.due(), now + age);
    metadata.request_update();
    assert_eq!(metadata.due(), now + backoff);
    let no_brokers = MetadataResponse { brokers: Vec::new(), ..response_with(2, 9) };
    metadata.asked();
    assert!(metadata.update(now + age, &no_brokers, &mut random).is_empty(), "an answer without brokers is no answer");
    assert_eq!((metadata.leader(0), metadata.due()), (Some(BrokerId(1)), now + age + backoff));
}

/// KIP-580: the backoff grows while responses bring no changes.
#[test]
fn newer_clients_back_off_longer_after_each_unchanged_response() {
    let mut metadata = Metadata::new(partitions(1), false, Backoff::new(100, Some(1_000)), Span::from_secs(300));
    let mut random = Random::new(1, Purpose::Process, 0);
    let mut now = Instant::from_ns(7_000_000_000);
    let mut pause = |answer: Option<(i32, i32)>| {
        match answer {
            Some((leader, epoch)) => {
                metadata.update(now, &response_with(leader, epoch), &mut random);
                metadata.request_update();
            }
            None => metadata.failed(now, &mut random),
        }
        let pause = metadata.due() - now;
        now = metadata.due();
        pause.as_ns() / 1_000_000
    };
    for (answer, mean) in [
        (Some((1, 4)), 100),
        (Some((1, 4)), 100),
        (Some((1, 4)), 200),
        (Some((1, 4)), 400),
        (Some((2, 5)), 100),
        (None, 100),
        (None, 200),
        (None, 400),
        (None, 800),
        (None, 1_000),
        (Some((2, 5)), 100),
    ] {
        let pause = pause(answer);
        assert!((mean * 8 / 10..=mean * 12 / 10).contains(&pause), "{answer:?}: {pause} ms");
    }
}
