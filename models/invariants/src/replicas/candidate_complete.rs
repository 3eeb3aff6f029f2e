//! R-CANDIDATE-COMPLETE: every running, registered member of the stored ISR has every committed record, since it may be
//! elected at any time. So does every eligible leader replica (KIP-966), because the high watermark does not advance
//! while the ISR is below `min.insync.replicas`.
//!
//! In ZooKeeper mode, a registration and the resulting ISR update are separate transactions. ISR membership written for
//! an earlier incarnation makes a broker a candidate only once a controller has confirmed it, by writing the state or
//! by completing a failover that began after the registration.

use crate::ledger::{Law, Ledger};
use crate::views::Views;

pub(crate) const SOURCE: &str = "Vanlightly/kafka-tlaplus, LeaderCandidateCompleteness; precondition: KIP-903, KIP-966";

/// Checks all candidates of a partition after `TrueHW` advanced or the stored state changed.
pub(crate) fn judge_all(partition: usize, views: Views<'_>, ledger: &mut Ledger) {
    let Some(state) = views.store.partition(partition) else { return };
    for id in state.isr.iter().chain(&views.store.reserve(partition).eligible) {
        if let Some(broker) = views.roster.broker_number(*id) {
            judge_member(partition, broker, views, ledger);
        }
    }
}

/// Checks one broker, if it is a candidate.
pub(crate) fn judge(partition: usize, broker: usize, views: Views<'_>, ledger: &mut Ledger) {
    let id = views.roster.brokers[broker].0;
    let is_eligible = || views.store.reserve(partition).eligible.contains(&id);
    if views.store.partition(partition).is_some_and(|state| state.isr.contains(&id)) || is_eligible() {
        judge_member(partition, broker, views, ledger);
    }
}

fn judge_member(partition: usize, broker: usize, views: Views<'_>, ledger: &mut Ledger) {
    let (id, process) = views.roster.brokers[broker];
    if !views.is_electable(partition, broker) {
        return;
    }
    let (leo, true_hw) = (views.logs.replica(broker, partition).leo(), views.logs.committed(partition).true_hw());
    let Some(agrees) = views.logs.agrees(broker, partition, true_hw.min(leo)) else { return };
    ledger.judged(Law::CandidateComplete, 1);
    if agrees && leo >= true_hw {
        return;
    }
    let parting = views.logs.parting(broker, partition);
    let permit = views.gate.log(partition, parting);
    ledger.breach(Law::CandidateComplete, permit, views.at, process, || {
        let name = views.roster.name(partition);
        let what = format!(
            "broker {id} is electable for {name} but lacks the committed records from offset {parting} to \
                 {true_hw}"
        );
        (what, views.partition_state(partition))
    });
}
