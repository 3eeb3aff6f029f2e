//! Runs at the edge of an invariant: hazards that Kafka allows, and stuck clients that show late.

use models::time::Span;
use scenarios::Seeds;
use sim::run::Finished;

use crate::{failures, parse, replaced, run, watch_seeds};

/// Runs a shrunk case of a campaign, and asserts that it does not fail.
fn passing(text: &str, start_up: u64, faults: u64) -> Finished {
    let finished = watch_seeds(&parse(text), Seeds { start_up, faults }, |_| {});
    assert_eq!(failures(&finished), [""; 0]);
    finished
}

fn is_allowed(finished: &Finished, invariant: &str) -> bool {
    finished.judgement.reports.iter().any(|report| report.name == invariant && report.permitted > 0)
}

#[test]
fn a_leader_that_writes_the_isr_may_add_a_cancelled_replica() {
    let finished = passing(include_str!("data/false-alarms/cancelled-replica.yaml"), 100_029, 800_239);
    assert!(is_allowed(&finished, "R-CANDIDATE-COMPLETE"));
}

#[test]
fn a_consumer_that_has_read_nothing_since_a_loss_has_skipped_nothing() {
    let finished = passing(include_str!("data/false-alarms/stalled-reader.yaml"), 3_918, 31_347);
    assert!(is_allowed(&finished, "J-ACK-STABLE"));
}

#[test]
fn a_partition_that_has_lost_all_batches_of_a_producer_may_reorder_its_retries() {
    let finished = passing(include_str!("data/false-alarms/forgotten-producer.yaml"), 100_182, 801_458);
    assert!(is_allowed(&finished, "J-NONMONOTONIC-SEND"));
}

#[test]
fn the_isr_need_not_have_the_records_of_a_leader_that_an_unclean_election_deposed() {
    let finished = passing(include_str!("data/false-alarms/deposed-leader.yaml"), 100_259, 802_079);
    assert!(is_allowed(&finished, "R-STRONG-ISR"));
}

#[test]
fn a_removed_replica_may_lose_records_while_a_deposed_leader_still_lists_it() {
    passing(include_str!("data/false-alarms/removed-replica.yaml"), 101_510, 812_085);
}

#[test]
fn a_slow_reassignment_may_copy_an_isr_that_has_a_dead_broker() {
    passing(include_str!("data/false-alarms/slow-reassignment.yaml"), 102_604, 820_839);
}

#[test]
fn an_old_partition_also_accepts_any_first_sequence_of_an_unknown_producer() {
    let finished = passing(include_str!("data/false-alarms/unknown-producer.yaml"), 102_675, 821_404);
    assert!(is_allowed(&finished, "I-ORDER"));
}

/// Writes resume just before the final read. A starved consumer shows only during it.
#[test]
fn a_group_that_relapses_in_the_final_read_has_until_the_deadline() {
    let text = replaced(
        include_str!("../scenarios/library/defects/metadata-starvation.yaml"),
        &[
            ("metadata.recovery.strategy: none", "metadata.recovery.strategy: rebootstrap"),
            ("faults: 30s", "faults: 30s, quiet_hold: 2s"),
            ("producers: [{host: app}]", "producers: [{host: app, options: {request.timeout.ms: 43000}}]"),
        ],
    );
    let runs: Vec<_> = (0..16).map(|seed| passing(&text, seed, seed)).collect();
    assert!(runs.iter().any(|finished| finished.judgement.recovery > Some(Span::from_secs(300))));
}

#[test]
fn a_stuck_group_fails_although_nothing_was_unread_when_the_faults_ended() {
    let text = replaced(
        include_str!("../scenarios/library/defects/committed-epoch-survives-topic.yaml"),
        &[("schedule:\n", "schedule:\n  faults: [{at: 9s, for: 11s, fault: pause, process: producer-london-1}]\n")],
    );
    let failures = failures(&run(&parse(&text), 0));
    assert!(failures.iter().any(|failure| failure.starts_with("L-CONSUME")), "{failures:?}");
}

#[test]
fn a_duplicate_broker_id_may_strand_a_group_member() {
    let finished = passing(include_str!("data/false-alarms/duplicate-coordinator.yaml"), 112_545, 900_363);
    assert!(is_allowed(&finished, "L-GROUP-STABLE"));
}

#[test]
fn a_fixed_coordinator_serves_no_stable_offsets_below_its_min_isr() {
    passing(include_str!("data/false-alarms/lone-coordinator.yaml"), 112_569, 900_555);
}

#[test]
fn a_topic_that_grows_fourfold_is_written_less_often_per_partition() {
    passing(include_str!("data/false-alarms/grown-topic.yaml"), 6, 6);
}

#[test]
fn an_acknowledgement_may_arrive_after_the_only_replica_has_lost_its_disk() {
    let finished = passing(include_str!("data/false-alarms/late-acknowledgement.yaml"), 0, 0);
    assert!(is_allowed(&finished, "J-ACK-STABLE"));
}

#[test]
fn a_topic_is_not_created_again_on_a_decommissioned_broker() {
    passing(include_str!("data/false-alarms/removed-replica-host.yaml"), 0, 0);
}

#[test]
fn an_unclean_cancellation_may_put_a_fenced_broker_into_the_isr() {
    let finished = passing(include_str!("data/false-alarms/unclean-cancellation.yaml"), 0, 0);
    assert!(is_allowed(&finished, "R-NO-FENCED-IN-ISR"));
}

#[test]
fn a_read_to_the_last_stable_offset_is_not_one_to_the_end_of_the_log() {
    passing(include_str!("data/false-alarms/hanging-after-loss.yaml"), 125_518, 1_004_146);
}

#[test]
fn after_an_allowed_loss_a_consumer_may_miss_the_records_that_take_the_same_offsets() {
    let finished = passing(include_str!("data/false-alarms/unnoticed-truncation.yaml"), 150_317, 1_202_537);
    assert!(is_allowed(&finished, "J-LOST-WRITE"));
    let finished = passing(include_str!("data/false-alarms/halted-beyond-the-end.yaml"), 150_153, 1_201_225);
    assert!(is_allowed(&finished, "J-UNSEEN"));
}

#[test]
fn a_transform_need_not_write_while_an_allowed_loss_blocks_its_input() {
    let finished = passing(include_str!("data/false-alarms/transform-without-input.yaml"), 151_127, 1_209_021);
    assert!(is_allowed(&finished, "L-PRODUCE"));
    let finished = passing(include_str!("data/false-alarms/transform-without-offsets.yaml"), 150_634, 1_205_076);
    assert!(is_allowed(&finished, "L-PRODUCE"));
}
