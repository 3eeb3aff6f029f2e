//! M-NO-LOOP: no record comes back to the cluster where it was written first. `DefaultReplicationPolicy` sees to that by the names of
//! topics; with `IdentityReplicationPolicy` two mirrors copy each other's copies for ever.

use faultline_types::id::{ClusterId, TopicPartition, ValueId};
use faultline_types::observation::Observed;

use crate::ledger::{Law, Ledger};

pub(crate) const SOURCE: &str = "KIP-382; KAFKA-9726, MirrorSourceConnector.isCycle";

pub(super) fn on_copy(target: ClusterId, name: TopicPartition, value: ValueId, seen: &Observed, ledger: &mut Ledger) {
    ledger.judged(Law::MirrorNoLoop, 1);
    if value.home() == target {
        ledger.breach(Law::MirrorNoLoop, None, seen.at, seen.process, || {
            let what = format!("a record of {name} was copied back into the cluster where it was written first");
            let why = "IdentityReplicationPolicy keeps names, so that no mirror knows whose record it copies: with one in each \
                       direction every record goes round for ever. Let only one direction copy a topic (`topics`), or use \
                       DefaultReplicationPolicy";
            (what, why.to_owned())
        });
    }
}
