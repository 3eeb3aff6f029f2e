//! Test histories for the mirroring invariants: for each, one that violates it and a similar legal one.

use std::sync::Arc;

use faultline_types::id::{BrokerId, ClusterId, Group, MemberId, ProcessId, Topic, TopicPartition, ValueId};
use faultline_types::kafka::config::Acks;
use faultline_types::kafka::connect::SHIFT_BITS;
use faultline_types::observation::{Observation, Observed};
use faultline_types::time::{Instant, Span};

use crate::{Invariant, MirrorChecker, MirrorFigures, MirrorInfo, Outcome, Permit};

const FROM: TopicPartition = TopicPartition { topic: Topic(0), partition: 0 };
const SYNCS: TopicPartition = TopicPartition { topic: Topic(60_005), partition: 0 };
const CHECKPOINTS: TopicPartition = TopicPartition { topic: Topic(60_010), partition: 0 };
const PRODUCER: ProcessId = ProcessId(7);
const WORKER: ProcessId = ProcessId(9);
const READER: ProcessId = ProcessId(11);

/// The invariants that this file violates on purpose.
pub(super) const PLANTED: &[Invariant] = &[
    Invariant::LagBounded,
    Invariant::MirrorNoLoss,
    Invariant::MirrorOrder,
    Invariant::MirrorDuplicateBound,
    Invariant::MirrorNoLoop,
    Invariant::MirrorCaughtUp,
    Invariant::CheckpointSafe,
    Invariant::CheckpointInLog,
    Invariant::CheckpointMonotonic,
    Invariant::RereadBound,
];

struct Mirror {
    checker: MirrorChecker,
    now: Instant,
    /// End offset of the remote partition.
    end: u64,
}

impl Mirror {
    fn new() -> Self {
        Self::keeping_names(None)
    }

    fn keeping_names(keeps_names_in: Option<ClusterId>) -> Self {
        let info = MirrorInfo {
            partitions: vec![FROM],
            copies: vec![copy()],
            keeps_names_in,
            most_records: Some(10),
            longest: Some(Span::from_secs(30)),
            lag_max: 2,
            translated_within: Span::from_secs(5),
            recovery: Span::from_secs(300),
            known_breaches: Vec::new(),
            start: Instant::ZERO,
        };
        let mut mirror = Self { checker: MirrorChecker::new(info), now: Instant::ZERO + Span::from_secs(1), end: 0 };
        mirror.begins(None);
        mirror
    }

    fn seen(&self, process: ProcessId, what: Observation) -> Observed {
        Observed { at: self.now, process, incarnation: 1, what }
    }

    fn pass(&mut self, seconds: u64) {
        for _ in 0..seconds {
            self.now += Span::from_secs(1);
            self.checker.look(self.now);
        }
    }

    /// The source acknowledges records at these offsets.
    fn acknowledged(&mut self, offsets: std::ops::Range<u64>) {
        for offset in offsets {
            let seen = self.seen(PRODUCER, ok(FROM, offset, offset));
            self.checker.observe_source(&seen);
        }
    }

    fn begins(&mut self, stored: Option<u64>) {
        let seen = self.seen(WORKER, Observation::MirrorBegins { partition: FROM, stored });
        self.checker.observe_worker(&seen);
    }

    /// The worker reads the offsets in `read`, and the target acknowledges those in `written`, in that order.
    fn copies(&mut self, read: std::ops::Range<u64>, written: &[u64]) {
        let values: Arc<[ValueId]> = read.clone().map(value).collect();
        let poll = Observation::Poll { partition: FROM, base_offset: read.start, values, replica: BrokerId(1) };
        let seen = self.seen(WORKER, poll);
        self.checker.observe_worker(&seen);
        for offset in written {
            let seen = self.seen(WORKER, ok(copy(), *offset, self.end));
            self.checker.observe_worker(&seen);
            self.end += 1;
        }
    }

    /// A coordinator serves the group's committed offset at the source.
    fn emit_checkpoint(&mut self, upstream: u64) {
        let what = Observation::OffsetsServed {
            partition: FROM,
            leader_epoch: 0,
            group: Group("orders".into()),
            offsets: [(FROM, Some(upstream))].into(),
        };
        let seen = self.seen(PRODUCER, what);
        self.checker.observe_source(&seen);
    }

    /// The group commits `upstream` at the source.
    fn commits(&mut self, upstream: u64) {
        let what = Observation::CommitAccepted {
            partition: FROM,
            leader_epoch: 0,
            base_offset: 0,
            group: Group("orders".into()),
            member: MemberId(1),
            generation: 1,
            offsets: [(FROM, upstream)].into(),
        };
        let seen = self.seen(PRODUCER, what);
        self.checker.observe_source(&seen);
    }

    /// The worker writes a checkpoint that translates `upstream` to `downstream`.
    fn checkpoint(&mut self, upstream: u64, downstream: u64) {
        let what =
            Observation::MirrorCheckpoint { group: Group("orders".into()), partition: FROM, upstream, downstream };
        let seen = self.seen(WORKER, what);
        self.checker.observe_worker(&seen);
    }

    /// The mirror syncs the group's offset, and a consumer at the target starts reading the remote topic.
    fn fails_over(&mut self, downstream: u64) {
        let group = Group("orders".into());
        let synced = self.seen(WORKER, Observation::MirrorGroupSynced { group: group.clone(), refused: false });
        self.checker.observe_worker(&synced);
        let subscribe = self.seen(READER, Observation::Subscribe { group, topics: [copy().topic].into() });
        self.checker.observe_reader(&subscribe);
        let values = [value(0)].into();
        let poll = Observation::Poll { partition: copy(), base_offset: downstream, values, replica: BrokerId(1) };
        let seen = self.seen(READER, poll);
        self.checker.observe_reader(&seen);
    }

    /// Creates a mirror that has mirrored 100 records, and has been idle for a while.
    fn idle() -> Self {
        let mut mirror = Self::new();
        mirror.acknowledged(0..100);
        mirror.copies(0..100, &Vec::from_iter(0..100));
        mirror.pass(25);
        mirror
    }

    fn worker(&mut self, what: Observation) {
        let seen = self.seen(WORKER, what);
        self.checker.observe_worker(&seen);
    }

    fn starts_checkpoint_task(&mut self) {
        self.worker(Observation::Assign { partitions: [SYNCS].into() });
        self.pass(1);
    }

    /// The worker sends an offset sync or a checkpoint for this source offset.
    fn sends(&mut self, partition: TopicPartition, upstream: u64) {
        let value = ValueId(upstream << SHIFT_BITS);
        self.worker(Observation::Send { partition, value, acks: Acks::All, idempotent: false, max_in_flight: 1 });
    }

    /// The worker reads offset syncs or checkpoints for these source offsets, from the start of their topic.
    fn reads(&mut self, partition: TopicPartition, upstream: &[u64]) {
        let values = upstream.iter().map(|offset| ValueId(offset << SHIFT_BITS)).collect();
        self.worker(Observation::Poll { partition, base_offset: 0, values, replica: BrokerId(1) });
    }

    /// Returns the violated invariants after a coordinator has served these offsets, one per second.
    fn violated_after_serving(mut self, offsets: &[u64]) -> Vec<Invariant> {
        for offset in offsets {
            self.pass(1);
            self.emit_checkpoint(*offset);
        }
        self.pass(7);
        self.finish(false).0
    }

    /// Returns the violated invariants and the metrics.
    fn finish(mut self, early: bool) -> (Vec<Invariant>, MirrorFigures) {
        self.checker.recovery_begins(self.now);
        let (reports, metrics) = self.checker.finish(self.now, early);
        let violated = reports.iter().filter(|report| matches!(report.outcome, Outcome::Broken(_)));
        (violated.map(|report| report.law).collect(), metrics)
    }
}

fn copy() -> TopicPartition {
    TopicPartition { topic: FROM.topic.mirrored_from(ClusterId(0)).unwrap(), ..FROM }
}

fn value(offset: u64) -> ValueId {
    ValueId(1_000 + offset)
}

fn ok(partition: TopicPartition, record: u64, offset: u64) -> Observation {
    let latency = Span::from_ms(3);
    Observation::SendOk { partition, value: value(record), offset: Some(offset), acks: Acks::All, latency }
}

#[test]
fn a_mirror_that_copies_everything_in_order_violates_nothing() {
    let mut mirror = Mirror::new();
    mirror.acknowledged(0..5);
    mirror.copies(0..5, &[0, 1, 2, 3, 4]);
    mirror.pass(40);
    // The worker dies after committing offset 2, so 3 and 4 are mirrored again.
    mirror.begins(Some(2));
    mirror.acknowledged(5..7);
    mirror.copies(3..7, &[3, 4, 5, 6]);
    mirror.pass(1);
    let (violated, metrics) = mirror.finish(false);
    assert_eq!(violated, []);
    assert_eq!((metrics.copied, metrics.duplicates, metrics.missing, metrics.lag.len()), (7, 2, 0, 41));
}

#[test]
fn a_record_that_is_left_out_is_lost_and_one_that_comes_late_is_out_of_order() {
    let mut mirror = Mirror::new();
    mirror.acknowledged(0..4);
    mirror.copies(0..4, &[0, 2, 3]);
    assert_eq!(mirror.finish(true).0, [Invariant::MirrorNoLoss]);

    let mut mirror = Mirror::new();
    mirror.acknowledged(0..4);
    mirror.copies(0..4, &[0, 2, 1, 3]);
    assert_eq!(mirror.finish(false).0, [Invariant::MirrorOrder]);
}

#[test]
fn records_that_the_source_lost_or_deleted_are_not_required() {
    let mut mirror = Mirror::new();
    mirror.acknowledged(0..6);
    let start = mirror.seen(PRODUCER, Observation::LogStart { partition: FROM, log_start: 2 });
    mirror.checker.observe_source(&start);
    // Another record replaces the one acknowledged at offset 3.
    let other = mirror.seen(PRODUCER, ok(FROM, 99, 3));
    mirror.checker.observe_source(&other);
    mirror.copies(2..6, &[2, 3, 4, 5]);
    assert_eq!(mirror.finish(false), (vec![], MirrorFigures { copied: 4, ..MirrorFigures::default() }));
}

#[test]
fn mirroring_records_below_the_committed_offset_violates_the_duplicate_bound() {
    let mut mirror = Mirror::new();
    mirror.acknowledged(0..5);
    mirror.copies(0..5, &[0, 1, 2, 3, 4]);
    mirror.begins(Some(4));
    mirror.copies(3..5, &[3, 4]);
    assert_eq!(mirror.finish(false).0, [Invariant::MirrorDuplicateBound]);
}

#[test]
fn lag_is_bounded_in_records_and_in_time() {
    let mut many = Mirror::new();
    many.acknowledged(0..11);
    many.pass(1);
    assert!(many.checker.is_broken());
    let mut few = Mirror::new();
    few.acknowledged(0..10);
    few.pass(30);
    assert!(!few.checker.is_broken(), "ten records for thirty seconds are allowed");
    few.pass(1);
    assert!(few.checker.is_broken());
    assert_eq!(few.finish(true).0, [Invariant::LagBounded]);
}

#[test]
fn a_lag_that_peaks_between_two_samples_counts() {
    let mut mirror = Mirror::new();
    mirror.acknowledged(0..1);
    mirror.pass(30);
    mirror.now += Span::from_ms(500);
    mirror.copies(0..1, &[0]);
    assert_eq!(mirror.finish(true).0, [Invariant::LagBounded]);
}

#[test]
fn a_mirror_catches_up_when_the_faults_are_over() {
    let mut mirror = Mirror::new();
    mirror.acknowledged(0..2);
    mirror.pass(6);
    assert!(!mirror.checker.is_caught_up(mirror.now) && !mirror.checker.has_everything());
    let late = Mirror { checker: mirror.checker.clone(), ..mirror };
    assert_eq!(late.finish(false).0, [Invariant::MirrorCaughtUp]);
    mirror.copies(0..2, &[0, 1]);
    assert!(mirror.checker.is_caught_up(mirror.now) && mirror.checker.has_everything());
    assert_eq!(mirror.finish(false).0, []);
}

/// Returns the invariants that these checkpoints violate, after 100 records were mirrored and the mirror has been idle
/// for a while.
fn violated_by(checkpoints: &[(u64, u64)]) -> Vec<Invariant> {
    let mut mirror = Mirror::idle();
    for (upstream, downstream) in checkpoints {
        mirror.commits(*upstream);
        mirror.checkpoint(*upstream, *downstream);
    }
    mirror.violated_after_serving(&[checkpoints[checkpoints.len() - 1].0; 2])
}

#[test]
fn a_checkpoint_skips_nothing_stays_in_the_log_and_rewinds_only_with_its_group() {
    assert_eq!(violated_by(&[(90, 88), (95, 95), (100, 100)]), []);
    assert_eq!(violated_by(&[(90, 91)]), [Invariant::CheckpointSafe], "record 90 is skipped");
    assert_eq!(violated_by(&[(101, 101)]), [Invariant::CheckpointInLog]);
    assert_eq!(violated_by(&[(95, 95), (96, 94)]), [Invariant::CheckpointMonotonic]);
    assert_eq!(violated_by(&[(95, 95), (90, 90)]), [], "the group went back itself");
}

#[test]
fn a_checkpoint_may_go_back_only_if_its_task_started_before_the_other_workers_checkpoint() {
    for is_concurrent in [true, false] {
        let mut mirror = Mirror::new();
        let from_other_worker = |mirror: &mut Mirror, what| {
            let seen = mirror.seen(ProcessId(10), what);
            mirror.checker.observe_worker(&seen);
            mirror.pass(1);
        };
        let start = Observation::Assign { partitions: [SYNCS].into() };
        mirror.acknowledged(0..3);
        mirror.copies(0..3, &[0, 1, 2]);
        from_other_worker(&mut mirror, start.clone());
        mirror.checkpoint(3, 3);
        if !is_concurrent {
            from_other_worker(&mut mirror, start);
        }

        let group = Group("orders".into());
        from_other_worker(
            &mut mirror,
            Observation::MirrorCheckpoint { group, partition: FROM, upstream: 3, downstream: 2 },
        );
        assert_eq!(mirror.finish(false).0.contains(&Invariant::CheckpointMonotonic), !is_concurrent);
    }
}

#[test]
fn a_restarted_task_is_held_only_to_a_checkpoint_that_it_could_load() {
    // The checkpoint for offset 90 is the second record of its topic.
    let report = |is_acknowledged: bool, end: u64, read: &[u64]| {
        let mut mirror = Mirror::idle();
        mirror.sends(CHECKPOINTS, 90);
        mirror.checkpoint(90, 90);
        if is_acknowledged {
            let (value, latency) = (ValueId(90 << SHIFT_BITS), Span::ZERO);
            mirror.worker(Observation::SendOk {
                partition: CHECKPOINTS,
                value,
                offset: Some(1),
                acks: Acks::All,
                latency,
            });
        }

        mirror.starts_checkpoint_task();
        mirror.worker(Observation::EndOffset { partition: CHECKPOINTS, offset: end });
        mirror.reads(CHECKPOINTS, read);
        mirror.sends(CHECKPOINTS, 91);
        mirror.checkpoint(91, 80);
        let (reports, _) = mirror.checker.finish(mirror.now, true);
        reports.into_iter().find(|report| report.law == Invariant::CheckpointMonotonic)
    };

    assert!(report(false, 1, &[70]).is_none());
    for read in [&[70, 90][..], &[70]] {
        assert!(matches!(report(true, 2, read).unwrap().outcome, Outcome::Broken(_)), "{read:?}");
    }
    for (read, permit) in
        [(&[][..], Permit::LossyTarget), (&[70, 75], Permit::LossyTarget), (&[70, 90, 75], Permit::AtLeastOnce)]
    {
        let report = report(true, read.len() as u64, read).unwrap();
        assert!(report.permitted == 1 && report.notes[0].contains(permit.reason()), "{read:?}");
    }
}

/// Returns an idle mirror whose checkpoint task has read these syncs, and has translated `upstream` to offset 50.
fn with_syncs(syncs: &[u64], upstream: u64) -> Mirror {
    let mut mirror = Mirror::idle();
    mirror.starts_checkpoint_task();
    syncs.iter().for_each(|sync| mirror.sends(SYNCS, *sync));
    mirror.reads(SYNCS, syncs);
    mirror.commits(upstream);
    mirror.checkpoint(upstream, 50);
    mirror
}

#[test]
fn a_group_that_stopped_between_distant_syncs_may_read_the_gap_again() {
    let violated = |syncs: &[u64], upstream| with_syncs(syncs, upstream).violated_after_serving(&[upstream; 2]);
    assert_eq!(violated(&[49, 99], 98), []);
    assert_eq!(violated(&[49, 96, 99], 98), [Invariant::RereadBound], "the group is past the gap");
    assert_eq!(violated(&[49, 99], 100), [Invariant::RereadBound], "the last record has a sync");
    assert_eq!(violated(&[49], 98), [Invariant::RereadBound], "the newest sync was never sent");
    assert_eq!(violated(&[49, 93, 96, 99, 96], 95), [], "a repeated sync cleared the store");
}

#[test]
fn syncs_that_are_lost_across_a_restart_widen_the_re_read_bound() {
    let mut truncated = with_syncs(&[49, 99], 100);
    truncated.starts_checkpoint_task();
    truncated.reads(SYNCS, &[49]);
    assert_eq!(truncated.violated_after_serving(&[100; 2]), []);

    let mut pending = with_syncs(&[49], 100);
    pending.begins(Some(99));
    assert_eq!(pending.violated_after_serving(&[100; 2]), []);
}

#[test]
fn a_translation_is_due_only_after_two_rounds_without_a_stale_offset() {
    let violated = |served: &[u64]| with_syncs(&[49, 99], 100).violated_after_serving(served);
    assert_eq!(violated(&[100]), []);
    assert_eq!(violated(&[100, 100, 50]), []);
    assert_eq!(violated(&[50, 100, 100]), [Invariant::RereadBound]);
}

#[test]
fn a_checkpoint_bounds_the_records_that_are_re_read() {
    // The limit is twice `offset.lag.max`, plus five times the distance from the end of the remote partition.
    assert_eq!([violated_by(&[(100, 96)]), violated_by(&[(98, 84)])], [vec![], vec![]]);
    assert_eq!(
        [violated_by(&[(100, 95)]), violated_by(&[(98, 83)])],
        [vec![Invariant::RereadBound], vec![Invariant::RereadBound]]
    );
}

#[test]
fn a_mirror_translates_the_offset_that_the_coordinator_serves() {
    let violated = |reported: u64| {
        let mut mirror = Mirror::new();
        mirror.acknowledged(0..100);
        mirror.copies(0..100, &(0..100).collect::<Vec<_>>());
        mirror.commits(50);
        mirror.checkpoint(50, 50);
        mirror.pass(25);
        mirror.commits(100);
        for _ in 0..8 {
            mirror.pass(2);
            mirror.emit_checkpoint(reported);
        }
        mirror.finish(false).0
    };
    assert_eq!(violated(50), [], "a deposed coordinator served a stale offset");
    assert_eq!(violated(100), [Invariant::RereadBound]);
}

#[test]
fn a_group_that_fails_over_while_a_restarted_mirror_catches_up_skips_records() {
    let violated = |again: u64| {
        let mut mirror = Mirror::new();
        mirror.acknowledged(0..100);
        mirror.copies(0..100, &(0..100).collect::<Vec<_>>());
        mirror.commits(60);
        // A restarted worker mirrors again from offset 40, and syncs the group's offset to a duplicate of the group's
        // next record.
        mirror.begins(Some(39));
        mirror.copies(40..again, &(40..again).collect::<Vec<_>>());
        mirror.fails_over(120);
        mirror.finish(true).0
    };
    assert_eq!([violated(70), violated(100)], [vec![Invariant::CheckpointSafe], vec![]]);
}

#[test]
fn a_mirror_that_begins_at_the_end_leaves_nothing_out() {
    let mut mirror = Mirror::new();
    mirror.acknowledged(0..5);
    let first = mirror.seen(WORKER, Observation::FirstPosition { partition: FROM, offset: 5 });
    mirror.checker.observe_worker(&first);
    mirror.acknowledged(5..8);
    mirror.copies(5..8, &[5, 6, 7]);
    let (violated, metrics) = mirror.finish(false);
    assert_eq!((violated, metrics.copied, metrics.missing), (vec![], 3, 0));
}

#[test]
fn a_checkpoint_may_go_back_when_the_target_has_lost_copies() {
    let violated = |loses: bool| {
        let mut mirror = Mirror::new();
        mirror.acknowledged(0..10);
        mirror.copies(0..10, &(0..10).collect::<Vec<_>>());
        mirror.checkpoint(9, 9);
        mirror.acknowledged(10..12);
        if loses {
            mirror.end = 6;
        }
        mirror.copies(10..12, &[10, 11]);
        mirror.checkpoint(12, 8);
        mirror.finish(false).0
    };
    assert_eq!([violated(true), violated(false)], [vec![], vec![Invariant::CheckpointMonotonic]]);
}

#[test]
fn a_checkpoint_into_records_that_the_target_lost_is_allowed() {
    let violated = |loses: bool| {
        let mut mirror = Mirror::new();
        mirror.acknowledged(0..20);
        mirror.copies(0..10, &(0..10).collect::<Vec<_>>());
        mirror.checkpoint(9, if loses { 9 } else { 12 });
        if loses {
            mirror.end = 0;
        }
        mirror.copies(10..15, &(10..15).collect::<Vec<_>>());
        if loses {
            mirror.checkpoint(9, 9);
        }
        mirror.copies(15..20, &(15..20).collect::<Vec<_>>());
        mirror.pass(1);
        mirror.finish(false).0
    };
    assert_eq!(
        [violated(true), violated(false)],
        [vec![], vec![Invariant::CheckpointSafe, Invariant::CheckpointInLog]]
    );
}

#[test]
fn records_that_the_source_loses_in_flight_cause_no_violation() {
    let mut mirror = Mirror::new();
    mirror.acknowledged(0..10);
    mirror.copies(0..10, &[0, 1, 2, 3, 4]);
    let leads = Observation::LeaderBegin { partition: FROM, leader_epoch: 1, leo: 0 };
    let leads = mirror.seen(PRODUCER, leads);
    mirror.checker.observe_source(&leads);
    // The acknowledgements of the old records arrive late.
    mirror.copies(0..0, &[5, 6, 7, 8, 9]);
    mirror.begins(None);
    mirror.copies(0..3, &[0, 1, 2]);
    assert_eq!(mirror.finish(false).0, []);
}

#[test]
fn a_duplicate_in_the_source_is_copied_twice_in_order() {
    let mut mirror = Mirror::new();
    mirror.acknowledged(0..3);
    // The producer retried record 1, so it is at offsets 1 and 3.
    let values: Arc<[ValueId]> = [0, 1, 2, 1].map(value).into();
    let poll = Observation::Poll { partition: FROM, base_offset: 0, values, replica: BrokerId(1) };
    let seen = mirror.seen(WORKER, poll);
    mirror.checker.observe_worker(&seen);
    mirror.copies(4..4, &[0, 1, 2, 1]);
    let (violated, metrics) = mirror.finish(false);
    assert_eq!((violated, metrics.copied, metrics.duplicates), (vec![], 4, 0));
}

#[test]
fn a_record_mirrored_to_its_original_cluster_is_a_loop() {
    // This history's producers belong to the first cluster.
    for (target, violated) in
        [(None, vec![]), (Some(ClusterId(1)), vec![]), (Some(ClusterId(0)), vec![Invariant::MirrorNoLoop])]
    {
        let mut mirror = Mirror::keeping_names(target);
        mirror.acknowledged(0..3);
        mirror.copies(0..3, &[0, 1, 2]);
        assert_eq!(mirror.finish(false).0, violated, "{target:?}");
    }
}

#[test]
fn records_in_flight_do_not_undo_a_workers_rewind() {
    let mut mirror = Mirror::new();
    mirror.acknowledged(0..5);
    mirror.copies(0..5, &[0]);
    let reset = mirror.seen(WORKER, Observation::PositionReset { partition: FROM, from: 5, to: 2 });
    mirror.checker.observe_worker(&reset);

    mirror.copies(2..5, &[1, 2, 3, 4, 2, 3, 4]);
    assert_eq!(mirror.finish(false).0, []);
}

#[test]
fn a_group_that_rewinds_is_not_held_to_its_higher_offset() {
    let mut mirror = Mirror::new();
    mirror.acknowledged(0..100);
    mirror.copies(0..100, &Vec::from_iter(0..100));
    mirror.pass(25);
    for offset in [100, 30] {
        mirror.commits(offset);
        mirror.checkpoint(offset, offset);
        for _ in 0..2 {
            mirror.pass(1);
            mirror.emit_checkpoint(offset);
        }
    }

    mirror.pass(7);
    assert_eq!(mirror.finish(false).0, []);
}

#[test]
fn the_logs_show_which_records_the_source_committed_and_lost() {
    let missing = |high_watermark: u64, truncated_to: Option<u64>| {
        let mut mirror = Mirror::new();
        crate::observe_only_logs(&mut mirror.checker, true);
        for offset in 0..5 {
            let latency = Span::ZERO;
            let value = value(offset);
            let ok = Observation::SendOk { partition: FROM, value, offset: Some(offset), acks: Acks::Leader, latency };
            let seen = mirror.seen(PRODUCER, ok);
            mirror.checker.observe_source(&seen);
        }
        mirror.worker(Observation::EndOffset { partition: FROM, offset: high_watermark });
        if let Some(to) = truncated_to {
            mirror.worker(Observation::PositionReset { partition: FROM, from: high_watermark, to });
        }
        mirror.finish(true).1.missing
    };
    assert_eq!([missing(0, None), missing(4, None), missing(4, Some(1))], [0, 4, 1]);
}

#[test]
fn the_logs_show_a_failover_that_skips_records() {
    let violated = |synced: Option<u64>, upstream: u64| {
        let mut mirror = Mirror::new();
        crate::observe_only_logs(&mut mirror.checker, true);
        mirror.acknowledged(0..10);
        mirror.copies(0..10, &Vec::from_iter(0..10));
        let group = Group("orders".into());
        let fetched = |partition, offset| Observation::FetchCommitted {
            group: group.clone(),
            generation: 1,
            offsets: [(partition, offset)].into(),
        };
        mirror.worker(fetched(FROM, Some(upstream)));

        let subscribe = Observation::Subscribe { group: group.clone(), topics: [copy().topic].into() };
        let values = [value(6)].into();
        let poll = Observation::Poll { partition: copy(), base_offset: 6, values, replica: BrokerId(1) };
        for what in [subscribe, fetched(copy(), synced), poll] {
            let seen = mirror.seen(READER, what);
            mirror.checker.observe_reader(&seen);
        }
        mirror.finish(true).0
    };
    assert_eq!(violated(Some(6), 4), [Invariant::CheckpointSafe]);
    assert_eq!([violated(Some(6), 6), violated(None, 4)], [[], []]);
}
