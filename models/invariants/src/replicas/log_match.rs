//! R-LOG-MATCH: any two replicas have the same records below their high watermarks. Checked by comparing each with the
//! committed log.

use crate::ledger::{Law, Ledger};
use crate::views::Views;

pub(crate) const SOURCE: &str = "Vanlightly/kafka-tlaplus, LogMatching; KIP-101, KIP-279";

/// Checks replica `broker` when it reports high watermark `value`. Returns whether it diverges from the committed log,
/// and whether that is allowed.
pub(crate) fn judge(partition: usize, broker: usize, value: u64, views: Views<'_>, ledger: &mut Ledger) -> Verdict {
    let committed = views.logs.committed(partition);
    let offset = value.min(committed.true_hw()).min(views.logs.replica(broker, partition).leo());
    let Some(agrees) = views.logs.agrees(broker, partition, offset) else { return Verdict::Agrees };
    ledger.judged(Law::LogMatch, 1);
    if agrees {
        return Verdict::Agrees;
    }
    let permit = views.gate.log(partition, views.logs.parting(broker, partition));
    ledger.breach(Law::LogMatch, permit, views.at, views.process, || {
        let (name, id) = (views.roster.name(partition), views.roster.brokers[broker].0);
        let parting = views.logs.parting(broker, partition);
        let what = format!(
            "broker {id} reports high watermark {value} for {name}, but diverges from the committed log at \
             offset {parting}"
        );
        (what, views.partition_state(partition))
    });
    if permit.is_some() { Verdict::Permitted } else { Verdict::Broken }
}

/// The result of the comparison.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Verdict {
    /// The logs agree, or cannot be compared.
    Agrees,
    /// The logs diverge, and the configuration allows it.
    Permitted,
    /// The logs diverge.
    Broken,
}
