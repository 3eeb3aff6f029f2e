//! M-LAG-BOUNDED: mirroring lag, in records and in time, stays within the scenario's limits. The lag is the data that
//! would be lost if the source cluster failed (RPO).

use faultline_types::id::{ProcessId, TopicPartition};
use faultline_types::observation::Observed;
use faultline_types::time::Instant;

use super::{Lag, MirrorInfo};
use crate::check_log::{CheckLog, Invariant};
use crate::format;

pub(crate) const SOURCE: &str = "own: the recovery point objective as a bound on replication lag";

pub(super) fn look(info: &MirrorInfo, lag: Lag, now: Instant, why: impl FnOnce() -> String, check_log: &mut CheckLog) {
    if info.most_records.is_none() && info.longest.is_none() {
        return;
    }
    check_log.record_checks(Invariant::LagBounded, 1);
    let Lag { records, age } = lag;
    let too_many = info.most_records.filter(|limit| records > *limit).map(|limit| format!("{limit} records"));
    let too_old = info.longest.filter(|longest| age > *longest).map(|longest| longest.to_string());
    if let Some(bound) = too_old.or(too_many) {
        check_log.record_violation(Invariant::LagBounded, None, now, ProcessId(0), || {
            let what = format!(
                "mirroring lag is {records} records, the oldest acknowledged {age} ago (limit: {bound}); {}",
                why()
            );
            (what, format!("sampled at {}", format::moment(now, info.start)))
        });
    }
}

/// A record that the mirror drops never arrives, so it misses any limit on its time.
pub(super) fn on_drop(
    info: &MirrorInfo,
    partition: TopicPartition,
    offset: u64,
    seen: &Observed,
    check_log: &mut CheckLog,
) {
    let Some(limit) = info.longest else { return };
    check_log.record_violation(Invariant::LagBounded, None, seen.at, seen.process, || {
        let what =
            format!("errors.tolerance=all dropped offset {offset} of {partition} after a failed send (limit: {limit})");
        (what, "the mirror does not send it again".to_owned())
    });
}
