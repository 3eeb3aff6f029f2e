use faultline_types::id::Topic;

use super::*;

const PARTITION: TopicPartition = TopicPartition { topic: Topic(0), partition: 0 };

fn pair(shared_in: Option<ClusterId>) -> Pair {
    Pair {
        source: PARTITION,
        remote: PARTITION,
        shared_in,
        begins_late: false,
        source_log: Log::default(),
        source_start: 0,
        remote_log: Log::default(),
        position: 0,
        unmatched: VecDeque::new(),
    }
}

/// Reports consecutive records, and describes the reads, writes and resets that follow.
fn commit(pair: &mut Pair, side: Side, first: u64, values: &[u64]) -> String {
    let record = |(offset, value): (u64, &u64)| Record { offset, value: *value, is_aborted: false };
    let records = Vec::from_iter((first..).zip(values).map(record));
    let mut seen = Vec::new();
    match side {
        Side::Source => pair.on_source(0, first + values.len() as u64, &records, &mut seen),
        Side::Target => pair.on_target(&records, &mut seen),
    }

    let word = |what: &Observation| match what {
        Observation::Poll { base_offset, .. } => Some(format!("r{base_offset}")),
        Observation::SendOk { offset, .. } => offset.map(|offset| format!("w{offset}")),
        Observation::PositionReset { from, to, .. } => Some(format!("{from}>{to}")),
        _ => None,
    };
    Vec::from_iter(seen.iter().filter_map(word)).join(" ")
}

#[test]
fn a_new_leader_repeats_no_record_but_a_restarted_worker_does() {
    let pair = &mut pair(None);
    commit(pair, Side::Source, 0, &[7, 8]);
    assert_eq!(commit(pair, Side::Target, 0, &[7, 8]), "r0 w0 r1 w1");
    assert_eq!(commit(pair, Side::Target, 0, &[7, 8, 8]), "r1 w2");
}

#[test]
fn a_record_waits_for_the_source_only_until_a_later_one_is_known() {
    let pair = &mut pair(None);
    assert_eq!(commit(pair, Side::Target, 0, &[7, 8, 9]), "");
    assert_eq!(commit(pair, Side::Source, 0, &[8]), "w0 r0 w1");
    assert_eq!(commit(pair, Side::Source, 1, &[9]), "r1 w2");
}

#[test]
fn a_value_that_a_producer_wrote_twice_is_read_at_both_offsets() {
    let pair = &mut pair(None);
    commit(pair, Side::Source, 0, &[7, 8, 7]);
    assert_eq!(commit(pair, Side::Target, 0, &[7, 8, 7]), "r0 w0 r1 w1 r2 w2");
}

#[test]
fn another_value_at_a_known_offset_shows_that_the_source_lost_its_tail() {
    let pair = &mut pair(None);
    commit(pair, Side::Source, 0, &[7, 8, 9]);
    assert_eq!(commit(pair, Side::Source, 0, &[7, 10]), "3>1");
}

#[test]
fn a_record_of_the_target_is_a_copy_only_when_it_returns() {
    let pair = &mut pair(Some(ClusterId(0)));
    assert_eq!(commit(pair, Side::Target, 0, &[7]), "");
    assert_eq!(commit(pair, Side::Source, 0, &[7]), "");
    assert_eq!(commit(pair, Side::Target, 1, &[7]), "r0 w1");
}
