//! R-QUORUM-SUPERSET: the current leader's maximal ISR includes both the stored ISR and its local ISR.

use crate::ledger::{Law, Ledger};
use crate::views::Views;
use crate::words;

pub(crate) const SOURCE: &str =
    "Vanlightly/kafka-tlaplus, ReplicationQuorumSuperset; hachikuji/kafka-specification, ValidHighWatermark (AsyncIsr)";

/// Checks the stored leader's ISR after it or the stored state changed.
pub(crate) fn judge(partition: usize, views: Views<'_>, ledger: &mut Ledger) {
    let Some(state) = views.store.partition(partition) else { return };
    let Some(broker) = state.leader.and_then(|leader| views.roster.broker_number(leader)) else { return };
    let Some(reign) = views.leaders.reign(broker, partition).filter(|reign| reign.epoch == state.leader_epoch) else {
        return;
    };
    // A new leader is observed before its ISR.
    if reign.maximal_isr.is_empty() {
        return;
    }
    ledger.judged(Law::QuorumSuperset, 1);
    let missing = state.isr.iter().chain(reign.isr.iter()).find(|id| !reign.maximal_isr.contains(id));
    if let Some(missing) = missing {
        ledger.breach(Law::QuorumSuperset, views.gate.states(partition), views.at, views.process, || {
            let (name, id) = (views.roster.name(partition), views.roster.brokers[broker].0);
            let what =
                format!("broker {id}, leader of {name}, does not wait for ISR member {missing} before committing");
            (
                what,
                format!(
                    "maximal ISR [{}]; {}",
                    words::list(reign.maximal_isr.iter()),
                    views.partition_state(partition)
                ),
            )
        });
    }
}
