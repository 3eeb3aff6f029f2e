//! M-NO-LOOP: a record is never mirrored back to its original cluster. `DefaultReplicationPolicy` detects cycles from
//! topic names; with `IdentityReplicationPolicy` two flows mirror each other's records forever.

use faultline_types::id::{ClusterId, TopicPartition, ValueId};
use faultline_types::observation::Observed;

use crate::check_log::{CheckLog, Invariant};

pub(crate) const SOURCE: &str = "KIP-382; KAFKA-9726, MirrorSourceConnector.isCycle";

pub(super) fn on_copy(
    target: ClusterId,
    name: TopicPartition,
    value: ValueId,
    seen: &Observed,
    check_log: &mut CheckLog,
) {
    check_log.record_checks(Invariant::MirrorNoLoop, 1);
    if value.home() == target {
        check_log.record_violation(Invariant::MirrorNoLoop, None, seen.at, seen.process, || {
            let what = format!("a record of {name} was mirrored back to its original cluster");
            let why = "IdentityReplicationPolicy keeps topic names, so MirrorMaker 2 cannot detect cycles and two \
                       opposite flows mirror every record forever. Mirror each topic in one direction only (`topics`), \
                       or use DefaultReplicationPolicy";
            (what, why.to_owned())
        });
    }
}
