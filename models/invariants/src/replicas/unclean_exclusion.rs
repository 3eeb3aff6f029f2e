//! R-UNCLEAN-EXCLUSION: a replica that lost records in a crash, committed or not, leaves the stored ISR before its new
//! incarnation counts as a member.
//!
//! ZooKeeper mode guarantees this only in part. The last ISR member stays in the ISR (KIP-966). A replica also stays
//! if, after the crash, the ISR is written by a leader or controller that is unaware of the crash (KIP-903). It is a
//! violation if a controller elected after the new registration keeps a membership written before the crash.

use faultline_types::kafka::protocol::LeaderAndIsr;

use crate::check_log::{CheckLog, Invariant, Permit};
use crate::views::Views;

pub(crate) const SOURCE: &str = "Vanlightly/kafka-tlaplus; KIP-903, KIP-966";

/// The effect of a crash on a replica.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
enum Mark {
    /// The replica lost nothing, or has left the ISR since the loss.
    #[default]
    Clean,
    /// It may have lost records, which will be known when its log is loaded.
    Crashed { left: bool, crossed: bool },
    /// It lost records and has not left the ISR since. `crossed` is true if an ISR including it was written since.
    Unclean { crossed: bool },
}

/// The mark of every replica.
#[derive(Clone, Debug)]
pub(crate) struct UncleanExclusion {
    brokers: usize,
    /// By partition index, then by broker index.
    marks: Vec<Mark>,
    marked: usize,
}

impl UncleanExclusion {
    pub(crate) fn new(brokers: usize, partitions: usize) -> Self {
        Self { brokers, marks: vec![Mark::Clean; brokers * partitions], marked: 0 }
    }

    pub(crate) fn add_partition(&mut self) {
        self.marks.resize(self.marks.len() + self.brokers, Mark::Clean);
    }

    /// Handles a broker crash that lost unflushed data.
    pub(crate) fn on_unflushed_loss(&mut self, broker: usize, views: Views<'_>) {
        let id = views.roster.brokers[broker].0;
        for partition in views.store.live_partitions() {
            let is_in_isr = views.store.partition(partition).is_some_and(|state| state.isr.contains(&id));
            if self.mark(partition, broker) == Mark::Clean {
                self.set(partition, broker, Mark::Crashed { left: !is_in_isr, crossed: false });
            }
        }
    }

    /// Handles a loaded log whose end offset was `before` at the crash and is `after` now.
    pub(crate) fn on_loaded(
        &mut self,
        partition: usize,
        broker: usize,
        before: u64,
        after: u64,
        check_log: &mut CheckLog,
    ) {
        let Mark::Crashed { left, crossed } = self.mark(partition, broker) else { return };
        let now = if after == before || left { Mark::Clean } else { Mark::Unclean { crossed } };
        check_log.record_checks(Invariant::UncleanExclusion, u64::from(after < before));
        self.set(partition, broker, now);
    }

    /// Checks a new stored state.
    pub(crate) fn on_partition_state(
        &mut self,
        partition: usize,
        now: &LeaderAndIsr,
        views: Views<'_>,
        check_log: &mut CheckLog,
    ) {
        if self.marked == 0 {
            return;
        }
        for broker in 0..views.roster.brokers.len() {
            let stays = now.isr.contains(&views.roster.brokers[broker].0);
            let mark = match (self.mark(partition, broker), stays) {
                (Mark::Clean, _) | (Mark::Unclean { .. }, false) => Mark::Clean,
                (Mark::Crashed { left, crossed }, _) => {
                    Mark::Crashed { left: left || !stays, crossed: crossed || stays }
                }
                (Mark::Unclean { .. }, true) => Mark::Unclean { crossed: true },
            };
            self.set(partition, broker, mark);
            self.check(partition, broker, views, check_log);
        }
    }

    /// Reports a replica that should have left the ISR but has become electable.
    pub(crate) fn check(&mut self, partition: usize, broker: usize, views: Views<'_>, check_log: &mut CheckLog) {
        let Mark::Unclean { crossed } = self.mark(partition, broker) else { return };
        let (id, process) = views.roster.brokers[broker];
        let Some(state) = views.store.partition(partition).filter(|state| state.isr.contains(&id)) else { return };
        if !views.is_electable(partition, broker) {
            return;
        }
        self.set(partition, broker, Mark::Clean);
        let permit = if state.isr.len() == 1 {
            Some(Permit::LastReplicaStanding)
        } else if crossed && !views.roster.config.checks_broker_epochs() {
            Some(Permit::IsrChangeAcrossRestart)
        } else {
            views.preconditions.log(partition, views.logs.replica(broker, partition).leo())
        };
        check_log.record_violation(Invariant::UncleanExclusion, permit, views.at, process, || {
            let name = views.roster.name(partition);
            let what = format!("broker {id} lost records of {name} in a crash but stayed in the ISR");
            (what, views.partition_state(partition))
        });
    }

    fn mark(&self, partition: usize, broker: usize) -> Mark {
        self.marks[partition * self.brokers + broker]
    }

    fn set(&mut self, partition: usize, broker: usize, mark: Mark) {
        let before = std::mem::replace(&mut self.marks[partition * self.brokers + broker], mark);
        self.marked = self.marked + usize::from(mark != Mark::Clean) - usize::from(before != Mark::Clean);
    }
}
