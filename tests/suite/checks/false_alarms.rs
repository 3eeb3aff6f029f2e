//! Runs at the edge of an invariant: hazards that Kafka allows, and stuck clients that show late.

use std::collections::BTreeMap;

use models::id::{BrokerId, Topic};
use models::observation::{Observation, Observed};
use models::time::Span;
use scenarios::Seeds;
use sim::run::Finished;

use crate::{failures, parse, replaced, run, watch_seeds};

/// Runs a shrunk case of a campaign, and asserts that it does not fail. The caller asserts that the run still reaches
/// its edge, because a change to a model can move the seed.
#[must_use]
fn passing(text: &str, start_up: u64, faults: u64) -> Finished {
    let finished = watch_seeds(&parse(text), Seeds { start_up, faults }, |_| {});
    assert_eq!(failures(&finished), [""; 0]);
    finished
}

/// Like [`passing`], and returns the observations after the warm-up.
#[must_use]
fn observed(text: &str, start_up: u64, faults: u64) -> Vec<Observed> {
    let mut all = Vec::new();
    let finished = watch_seeds(&parse(text), Seeds { start_up, faults }, |seen| all.push(seen.clone()));
    assert_eq!(failures(&finished), [""; 0]);
    all.retain(|seen| seen.at >= finished.start);
    all
}

fn is_allowed(finished: &Finished, invariant: &str) -> bool {
    finished.judgement.reports.iter().any(|report| report.name == invariant && report.permitted > 0)
}

#[test]
fn a_leader_that_writes_the_isr_may_add_a_cancelled_replica() {
    let finished = passing(include_str!("../../data/false-alarms/cancelled-replica.yaml"), 100_029, 800_239);
    assert!(is_allowed(&finished, "R-CANDIDATE-COMPLETE"));
}

#[test]
fn a_consumer_that_has_read_nothing_since_a_loss_has_skipped_nothing() {
    let finished = passing(include_str!("../../data/false-alarms/stalled-reader.yaml"), 3_918, 31_347);
    assert!(is_allowed(&finished, "J-ACK-STABLE"));
}

#[test]
fn a_partition_that_has_lost_all_batches_of_a_producer_may_reorder_its_retries() {
    let finished = passing(include_str!("../../data/false-alarms/forgotten-producer.yaml"), 100_199, 801_458);
    assert!(is_allowed(&finished, "J-NONMONOTONIC-SEND"));
}

#[test]
fn the_isr_need_not_have_the_records_of_a_leader_that_an_unclean_election_deposed() {
    let finished = passing(include_str!("../../data/false-alarms/deposed-leader.yaml"), 100_259, 802_079);
    assert!(is_allowed(&finished, "R-STRONG-ISR"));
}

#[test]
fn a_removed_replica_may_lose_records_while_a_deposed_leader_still_lists_it() {
    let mut reloaded = Vec::new();
    let mut removed = Vec::new();
    let mut was_still_listed = false;
    for seen in observed(include_str!("../../data/false-alarms/removed-replica.yaml"), 101_510, 812_085) {
        match seen.what {
            Observation::LogLoaded { partition, .. } => reloaded.push((seen.process, partition)),
            Observation::LogDeleted { partition, .. } if reloaded.contains(&(seen.process, partition)) => {
                removed.push(partition);
            }
            // The first leader's ISR is from before the reassignment.
            Observation::LeaderEnd { partition, leader_epoch: 0 } => was_still_listed |= removed.contains(&partition),
            _ => {}
        }
    }
    assert!(was_still_listed, "no replica loaded and deleted its log before the first leader stepped down");
}

#[test]
fn a_slow_reassignment_may_copy_an_isr_that_has_a_dead_broker() {
    let all = observed(include_str!("../../data/false-alarms/slow-reassignment.yaml"), 102_604, 820_839);
    // Broker 1 is killed at +6 s. Its session expires 6 s later, and the invariant allows 6 s more.
    let long_dead = all[0].at + Span::from_secs(19);
    let has_dead_broker = |seen: &Observed| match &seen.what {
        Observation::MetadataServed { states } => states.iter().any(|state| state.isr.contains(&BrokerId(1))),
        _ => false,
    };
    let is_absent = |seen: &&Observed| !matches!(seen.what, Observation::Registered { broker: BrokerId(1), .. });
    assert!(all.iter().take_while(is_absent).any(|seen| seen.at > long_dead && has_dead_broker(seen)));
}

#[test]
fn an_old_partition_also_accepts_any_first_sequence_of_an_unknown_producer() {
    let finished = passing(include_str!("../../data/false-alarms/unknown-producer.yaml"), 102_675, 821_404);
    assert!(is_allowed(&finished, "I-ORDER"));
}

/// Writes resume just before the final read. A starved consumer shows only during it.
#[test]
fn a_group_that_relapses_in_the_final_read_has_until_the_deadline() {
    let text = replaced(
        include_str!("../../../scenarios/library/defects/metadata-starvation.yaml"),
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
        include_str!("../../../scenarios/library/defects/committed-epoch-survives-topic.yaml"),
        &[("schedule:\n", "schedule:\n  faults: [{at: 9s, for: 11s, fault: pause, process: producer-london-1}]\n")],
    );
    let failures = failures(&run(&parse(&text), 0));
    assert!(failures.iter().any(|failure| failure.starts_with("L-CONSUME")), "{failures:?}");
}

#[test]
fn a_duplicate_broker_id_may_strand_a_group_member() {
    let finished = passing(include_str!("../../data/false-alarms/duplicate-coordinator.yaml"), 112_547, 900_363);
    assert!(is_allowed(&finished, "L-GROUP-STABLE"));
}

#[test]
fn a_fixed_coordinator_serves_no_stable_offsets_below_its_min_isr() {
    let mut alone = Vec::new();
    let mut has_two_coordinators = false;
    for seen in observed(include_str!("../../data/false-alarms/lone-coordinator.yaml"), 112_569, 900_555) {
        match seen.what {
            Observation::IsrLocal { partition, isr, .. } if partition.topic == Topic::CONSUMER_OFFSETS => {
                alone.retain(|leader| *leader != (seen.process, partition));
                if isr.len() == 1 {
                    alone.push((seen.process, partition));
                }
            }
            Observation::CoordinatorUnloaded { partition, .. } => {
                alone.retain(|leader| *leader != (seen.process, partition));
            }
            Observation::CoordinatorLoaded { partition, groups: 1.., .. } => {
                has_two_coordinators |= alone.iter().any(|&(other, led)| led == partition && other != seen.process);
            }
            _ => {}
        }
    }
    assert!(has_two_coordinators, "the group got no new coordinator while the old one was alone in its ISR");
}

#[test]
fn a_topic_that_grows_fourfold_is_written_less_often_per_partition() {
    let all = observed(include_str!("../../data/false-alarms/grown-topic.yaml"), 6, 6);
    assert!(
        all.iter().any(|seen| matches!(seen.what, Observation::SendOk { partition, .. } if partition.partition == 3))
    );
}

#[test]
fn an_acknowledgement_may_arrive_after_the_only_replica_has_lost_its_disk() {
    let finished = passing(include_str!("../../data/false-alarms/late-acknowledgement.yaml"), 0, 0);
    assert!(is_allowed(&finished, "J-ACK-STABLE"));
}

#[test]
fn a_topic_is_not_created_again_on_a_decommissioned_broker() {
    let mut last_isr = None;
    for seen in observed(include_str!("../../data/false-alarms/removed-replica-host.yaml"), 0, 0) {
        match seen.what {
            Observation::LogDeleted { .. } => last_isr = None,
            Observation::IsrLocal { isr, .. } => last_isr = Some(isr.to_vec()),
            _ => {}
        }
    }
    assert_eq!(last_isr, Some(vec![BrokerId(1)]));
}

#[test]
fn an_unclean_cancellation_may_put_a_fenced_broker_into_the_isr() {
    let finished = passing(include_str!("../../data/false-alarms/unclean-cancellation.yaml"), 0, 0);
    assert!(is_allowed(&finished, "R-NO-FENCED-IN-ISR"));
}

#[test]
fn a_read_to_the_last_stable_offset_is_not_one_to_the_end_of_the_log() {
    let mut readable_end = None;
    let mut last_acknowledged = None;
    for seen in observed(include_str!("../../data/false-alarms/hanging-after-loss.yaml"), 125_518, 1_004_146) {
        match seen.what {
            Observation::EndOffset { offset, .. } => readable_end = Some(offset),
            Observation::SendOk { offset, .. } => last_acknowledged = offset,
            _ => {}
        }
    }
    assert!(readable_end.is_some() && readable_end < last_acknowledged, "no transaction hangs at {readable_end:?}");
}

#[test]
fn after_an_allowed_loss_a_consumer_may_miss_the_records_that_take_the_same_offsets() {
    let finished = passing(include_str!("../../data/false-alarms/unnoticed-truncation.yaml"), 150_318, 1_202_537);
    assert!(is_allowed(&finished, "J-LOST-WRITE"));
    let finished = passing(include_str!("../../data/false-alarms/halted-beyond-the-end.yaml"), 150_153, 1_201_225);
    assert!(is_allowed(&finished, "J-UNSEEN"));
}

#[test]
fn a_transform_need_not_write_while_an_allowed_loss_blocks_its_input() {
    let finished = passing(include_str!("../../data/false-alarms/transform-without-input.yaml"), 151_131, 1_209_025);
    assert!(is_allowed(&finished, "L-PRODUCE"));
    let finished = passing(include_str!("../../data/false-alarms/transform-without-offsets.yaml"), 150_634, 1_205_076);
    assert!(is_allowed(&finished, "L-PRODUCE"));
}

#[test]
fn a_broker_refuses_a_transactional_batch_that_arrived_before_it_led() {
    let finished = passing(include_str!("../../data/false-alarms/batch-before-leadership.yaml"), 61, 491);
    assert!(!is_allowed(&finished, "T-NO-ORPHAN"));
}

#[test]
fn a_permanent_loss_may_leave_no_controller() {
    let only_broker = passing(include_str!("../../data/false-alarms/only-broker-lost.yaml"), 73, 584);
    assert!(is_allowed(&only_broker, "L-ONE-CONTROLLER"));
    let removal = passing(include_str!("../../data/false-alarms/pending-removal-without-majority.yaml"), 2_653, 21_231);
    assert!(is_allowed(&removal, "L-ONE-CONTROLLER"));
}

#[test]
fn a_deposed_leader_without_a_successor_may_keep_its_isr_change() {
    let finished = passing(include_str!("../../data/false-alarms/isr-change-without-successor.yaml"), 22, 183);
    assert!(is_allowed(&finished, "L-ISR-CHANGE-RESOLVED"));
}

#[test]
fn a_cooperative_member_may_revoke_and_regain_a_recreated_topic() {
    let all = observed(include_str!("../../data/false-alarms/recreated-topic-regained.yaml"), 61, 491);
    assert!(all.iter().any(|seen| matches!(seen.what, Observation::Revoked { lost: false, .. })));
}

#[test]
fn a_partition_whose_records_of_a_producer_have_expired_may_reorder_its_retries() {
    let finished = passing(include_str!("../../data/false-alarms/expired-producer.yaml"), 1_270, 10_162);
    assert!(is_allowed(&finished, "I-ORDER"));
}

#[test]
fn no_invariant_misses_a_record_that_retention_has_deleted() {
    for (text, seed) in [
        (include_str!("../../data/false-alarms/appended-below-log-start.yaml"), 2_007_934),
        (include_str!("../../data/false-alarms/elected-below-log-start.yaml"), 2_005_254),
        (include_str!("../../data/false-alarms/expired-divergence.yaml"), 349),
        (include_str!("../../data/false-alarms/expired-input.yaml"), 700_473),
        (include_str!("../../data/false-alarms/expired-replacement.yaml"), 10_962),
        (include_str!("../../data/false-alarms/expired-stable-offset.yaml"), 4_000_895),
        (include_str!("../../data/false-alarms/nothing-left-to-read.yaml"), 10_669),
        (include_str!("../../data/false-alarms/overtaken-position.yaml"), 20_965),
        (include_str!("../../data/false-alarms/restarted-below-log-start.yaml"), 1_100_060),
        (include_str!("../../data/false-alarms/restarted-beyond-committed-log.yaml"), 20_394),
    ] {
        let all = observed(text, seed / 8, seed);
        assert!(all.iter().any(|seen| matches!(seen.what, Observation::LogStart { .. })), "seed {seed}");
    }
}

#[test]
fn a_transform_owes_no_output_for_a_compacted_input() {
    let finished = passing(include_str!("../../data/false-alarms/compacted-input.yaml"), 87_541, 700_328);
    let checks = |name| finished.judgement.reports.iter().find(|report| report.name == name).unwrap().judged;
    assert!(checks("T-EXACTLY-ONCE") > 0 && checks("R-COMPACT-EQUAL") > 0);
}

#[test]
fn a_lost_disk_or_host_allows_what_follows_from_it() {
    for (text, seed, invariant) in [
        (include_str!("../../data/false-alarms/removal-after-lost-disk.yaml"), 200_752, "L-ONE-CONTROLLER"),
        (include_str!("../../data/false-alarms/lost-disk-and-lost-voter.yaml"), 200_813, "L-ONE-CONTROLLER"),
        (include_str!("../../data/false-alarms/overlapping-voter-changes.yaml"), 1_704, "L-ONE-CONTROLLER"),
        (include_str!("../../data/false-alarms/two-failed-removals.yaml"), 4_352, "R-ONE-ACTING-LEADER"),
        (include_str!("../../data/false-alarms/frozen-high-watermark.yaml"), 1_074, "J-UNSEEN"),
        (include_str!("../../data/false-alarms/deposed-without-quorum.yaml"), 3_209, "J-UNSEEN"),
        (include_str!("../../data/false-alarms/stale-end-offset.yaml"), 202_253, "L-PRODUCE"),
        (include_str!("../../data/false-alarms/acknowledged-without-successor.yaml"), 203_108, "R-NO-GLOBAL-LOSS"),
        (include_str!("../../data/false-alarms/forgotten-leader.yaml"), 100_302, "R-ONE-ACTING-LEADER"),
        (include_str!("../../data/false-alarms/expired-open-transaction.yaml"), 201_806, "L-TXN-RESOLVED"),
        (include_str!("../../data/false-alarms/truncated-by-empty-leader.yaml"), 2_002_206, "Z-COMMITTED-MONOTONIC"),
    ] {
        assert!(is_allowed(&passing(text, seed / 8, seed), invariant), "seed {seed}");
    }
}

#[test]
fn a_cluster_recovers_from_late_and_queued_events() {
    for (text, seed) in [
        (include_str!("../../data/false-alarms/queued-broker-failure.yaml"), 102_317),
        (include_str!("../../data/false-alarms/late-update-of-deleted-topic.yaml"), 102_422),
    ] {
        assert!(passing(text, seed / 8, seed).judgement.recovery.is_some(), "seed {seed}");
    }
}

#[test]
fn a_producer_without_a_delivery_timeout_gets_a_new_epoch_for_a_recreated_topic() {
    let all = observed(include_str!("../../data/false-alarms/renumbered-for-recreated-topic.yaml"), 25_592, 204_743);
    let recreated = all[0].at + Span::from_secs(60);
    let is_written =
        |seen: &Observed| matches!(seen.what, Observation::SendOk { partition, .. } if partition.partition == 1);
    assert!(all.iter().any(|seen| seen.at > recreated && is_written(seen)));
}

#[test]
fn a_broker_applies_a_current_full_request_that_follows_an_incremental_one() {
    let all = observed(include_str!("../../data/false-alarms/full-request-after-incremental.yaml"), 250_299, 2_002_335);
    let deposes_stray = |seen: &[Observed]| {
        matches!(
            [&seen[0].what, &seen[1].what, &seen[2].what],
            [Observation::Migration { .. }, Observation::LeaderEnd { .. }, Observation::LogDeleted { .. }]
        )
    };
    assert!(all.windows(3).any(deposes_stray));
}

#[test]
fn an_unclean_election_in_the_batch_of_the_copy_may_lose_records() {
    let finished = passing(include_str!("../../data/false-alarms/unclean-election-in-copy.yaml"), 250_485, 2_003_881);
    assert!(is_allowed(&finished, "R-CANDIDATE-COMPLETE"));
}

#[test]
fn a_sync_after_an_unstored_copy_claims_no_change_that_it_has_yet_to_write() {
    let all = observed(include_str!("../../data/false-alarms/sync-after-unstored-copy.yaml"), 251_375, 2_010_943);
    assert!(
        all.iter().any(|seen| format!("{:?}", seen.what).contains("the copy of the metadata from ZooKeeper failed"))
    );
}

#[test]
fn producers_get_time_to_discover_the_rest_of_a_half_created_topic() {
    let finished = passing(include_str!("../../data/false-alarms/half-created-topic.yaml"), 16, 135);
    assert!(finished.outcome.ended - finished.start > Span::from_secs(300), "the metadata did not have to expire");
}

#[test]
fn a_diverged_producer_state_loses_a_write_only_with_its_known_bug() {
    let fixed = include_str!("../../data/false-alarms/diverged-producer-state.yaml");
    let _ = passing(fixed, 100, 806);

    let with_bug = fixed.replace("  kafka:\n", "  kafka:\n    defects: [divergence-below-log-start]\n");
    let failures = failures(&watch_seeds(&parse(&with_bug), Seeds { start_up: 100, faults: 806 }, |_| {}));
    assert!(failures.iter().any(|failure| failure.contains("J-ACK-STABLE")), "{failures:?}");
}

#[test]
fn a_fixed_coordinator_serves_stable_offsets_despite_long_fetch_waits() {
    let _ = passing(include_str!("../../data/false-alarms/long-fetch-wait.yaml"), 62_555, 500_445);
}

#[test]
fn a_late_list_of_live_brokers_does_harm_only_with_its_known_bug() {
    let fixed = include_str!("../../data/false-alarms/late-broker-list.yaml");
    let _ = passing(fixed, 62_948, 503_591);

    let with_bug = fixed.replace("  kafka:\n", "  kafka:\n    defects: [late-update-metadata]\n");
    let failures = failures(&watch_seeds(&parse(&with_bug), Seeds { start_up: 62_948, faults: 503_591 }, |_| {}));
    assert!(failures.iter().any(|failure| failure.contains("L-ISR-FULL")), "{failures:?}");
}

#[test]
fn a_broker_that_has_halted_serves_no_queued_write() {
    let _ = passing(include_str!("../../data/false-alarms/append-after-halt.yaml"), 87_564, 700_517);
}

#[test]
fn a_slow_controller_may_elect_a_dead_broker_after_its_own_znode_is_deleted() {
    let all = observed(include_str!("../../data/false-alarms/deleted-controller-znode.yaml"), 100_553, 804_428);
    let returned = all.iter().position(|it| matches!(it.what, Observation::Registered { broker: BrokerId(3), .. }));
    let is_elected = |seen: &Observed| match &seen.what {
        Observation::MetadataServed { states } => states.iter().any(|it| it.leader == Some(BrokerId(3))),
        _ => false,
    };
    assert!(all[..returned.expect("broker 3 registers again")].iter().any(is_elected));
}

#[test]
fn a_migration_driver_may_stop_between_a_property_and_its_notification() {
    let finished = passing(include_str!("../../data/false-alarms/unannounced-dual-write.yaml"), 100_298, 802_384);
    assert!(is_allowed(&finished, "O-CONFIG-CONVERGES"));
}

#[test]
fn a_follower_may_truncate_deleted_records_below_its_high_watermark() {
    let all = observed(include_str!("../../data/false-alarms/deleted-divergence.yaml"), 100_545, 804_363);
    assert!(
        all.iter().any(|it| matches!(it.what, Observation::Truncate { to, high_watermark, .. } if to < high_watermark))
    );
}

#[test]
fn markers_may_wait_with_one_that_can_never_commit() {
    let finished = passing(include_str!("../../data/false-alarms/shared-marker-request.yaml"), 112_661, 901_294);
    assert!(is_allowed(&finished, "L-TXN-RESOLVED"));
}

#[test]
fn an_input_whose_commit_marker_was_lost_needs_no_output() {
    let finished = passing(include_str!("../../data/false-alarms/lost-input-marker.yaml"), 112_914, 903_318);
    assert!(is_allowed(&finished, "T-EXACTLY-ONCE"));
}

#[test]
fn two_instances_may_keep_sharing_an_epoch_that_was_issued_twice() {
    let finished = passing(include_str!("../../data/false-alarms/shared-epoch.yaml"), 112_694, 901_557);
    assert!(is_allowed(&finished, "J-INCONSISTENT-OFFSETS"));
}

#[test]
fn a_leader_whose_log_restarted_beyond_a_producers_records_may_accept_its_late_marker() {
    let finished = passing(include_str!("../../data/false-alarms/forgotten-epoch.yaml"), 150_274, 1_202_194);
    assert!(is_allowed(&finished, "T-FENCE"));
}

#[test]
fn a_new_producer_id_does_not_replace_a_lost_marker() {
    let finished = passing(include_str!("../../data/false-alarms/orphaned-offsets.yaml"), 112_817, 902_538);
    assert!(is_allowed(&finished, "L-TXN-RESOLVED"));
}

#[test]
fn a_transform_need_not_repeat_a_send_whose_input_has_expired() {
    let all = observed(include_str!("../../data/false-alarms/send-without-input.yaml"), 112_880, 903_045);
    let mut has_failed_last = BTreeMap::new();
    for seen in &all {
        if let Observation::SendOk { partition, .. } | Observation::SendFail { partition, .. } = seen.what {
            has_failed_last.insert(partition, matches!(seen.what, Observation::SendFail { .. }));
        }
    }
    assert!(has_failed_last.values().any(|has_failed| *has_failed));
}

#[test]
fn one_lost_leader_starves_a_client_with_slow_retries_only_with_its_known_bug() {
    let fixed = include_str!("../../data/false-alarms/slow-metadata-retry.yaml");
    let _ = passing(fixed, 112_878, 903_024);

    let with_bug = fixed.replace("  kafka:\n", "  kafka:\n    defects: [metadata-starvation]\n");
    let failures = failures(&watch_seeds(&parse(&with_bug), Seeds { start_up: 112_878, faults: 903_024 }, |_| {}));
    assert!(failures.iter().any(|failure| failure.contains("L-PRODUCE")), "{failures:?}");
}

#[test]
fn a_restarted_follower_may_join_the_isr_with_divergent_records_that_retention_has_deleted() {
    let all = observed(include_str!("../../data/false-alarms/joined-below-log-start.yaml"), 162_581, 1_300_648);
    let deleted = all.iter().position(|it| matches!(it.what, Observation::LogStart { .. })).expect("retention runs");
    assert!(all[deleted..].iter().any(|it| matches!(it.what, Observation::IsrJoin { follower: BrokerId(1), .. })));
}

#[test]
fn the_retry_of_a_batch_that_retention_has_deleted_is_acknowledged_without_an_offset() {
    let all = observed(include_str!("../../data/false-alarms/expired-retry.yaml"), 162_581, 1_300_654);
    assert!(all.iter().any(|it| matches!(it.what, Observation::SendOk { offset: None, .. })));
}

#[test]
fn a_topic_that_is_marked_for_deletion_follows_a_new_default_for_unclean_elections() {
    let finished =
        passing(include_str!("../../data/false-alarms/unclean-election-while-deleting.yaml"), 162_601, 1_300_809);
    assert!(is_allowed(&finished, "C-NO-ELECT-OUTSIDE"));
}

#[test]
fn a_member_may_regain_a_partition_whose_assignment_its_coordinator_lost() {
    let finished = passing(include_str!("../../data/false-alarms/lost-assignment.yaml"), 162_850, 1_302_804);
    assert!(is_allowed(&finished, "G-STICKY"));
}

#[test]
fn the_unclean_election_of_a_deposed_leader_may_lose_the_records_of_its_successor() {
    let finished = passing(include_str!("../../data/false-alarms/deposed-leader-returns.yaml"), 187_507, 1_500_059);
    assert!(is_allowed(&finished, "J-LOST-WRITE"));
}

#[test]
fn a_group_gets_time_to_discover_the_partitions_that_a_restarted_broker_left_out() {
    let all = observed(include_str!("../../data/false-alarms/partial-metadata.yaml"), 187_620, 1_500_964);
    let mut assigned = Vec::new();
    for seen in &all {
        if let Observation::Assigned { partitions, .. } = &seen.what {
            assigned.push(partitions.len());
        }
    }
    assert_eq!(assigned, [1, 2]);
}
