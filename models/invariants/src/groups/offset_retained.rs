//! G-OFFSET-RETAINED: a committed offset expires only after `offsets.retention.minutes`, and never while a member of its
//! group subscribes to its topic.

use faultline_types::observation::Observation;

use crate::check_log::{CheckLog, Invariant};
use crate::views::Views;

pub(crate) const SOURCE: &str = "KIP-211, KAFKA-8069, KAFKA-13636";

pub(super) fn observe(what: &Observation, views: Views<'_>, check_log: &mut CheckLog) {
    let Observation::OffsetsExpired { expired } = what else { return };
    check_log.record_checks(Invariant::OffsetRetained, expired.offsets.len() as u64);
    for (partition, age) in &expired.offsets {
        let when = match expired.subscribed.contains(&partition.topic) {
            _ if *age < expired.retention => "before offsets.retention.minutes had passed",
            true => "while a member subscribed to the topic",
            false => continue,
        };
        check_log.record_violation(Invariant::OffsetRetained, None, views.at, views.process, || {
            let what = format!("group {}: the committed offset of {partition} expired {when}", expired.group);
            (what, format!("age {} s, group state {:?}", age.as_ms() / 1_000, expired.state))
        });
    }
}
