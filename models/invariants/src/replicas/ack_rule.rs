//! R-ACK-RULE: an `acks=all` write is acknowledged only below the high watermark, and only while the maximal ISR has at
//! least `min.insync.replicas` members.

use faultline_types::kafka::config::Acks;
use faultline_types::observation::Observation;

use crate::check_log::{CheckLog, Invariant};
use crate::views::Views;

pub(crate) const SOURCE: &str = "own, from kafka.cluster.Partition.checkEnoughReplicasReachOffset";

/// Checks an `Acknowledge`.
pub(crate) fn check(what: &Observation, views: Views<'_>, check_log: &mut CheckLog) {
    let &Observation::Acknowledge {
        partition,
        base_offset,
        records,
        acks: Acks::All,
        high_watermark,
        maximal_isr,
        min_isr,
    } = what
    else {
        return;
    };
    check_log.record_checks(Invariant::AckRule, 1);
    let end = base_offset + u64::from(records);
    if high_watermark >= end && maximal_isr >= min_isr {
        return;
    }
    check_log.record_violation(Invariant::AckRule, None, views.at, views.process, || {
        let what = format!(
            "a write to {partition} at offsets {base_offset} to {end} was acknowledged prematurely with acks=all"
        );
        (what, format!("high watermark {high_watermark}, maximal ISR of {maximal_isr}, min.insync.replicas {min_isr}"))
    });
}
