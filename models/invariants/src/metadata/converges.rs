//! L-METADATA-CONVERGES (C-VIEW-CONVERGES): every broker serves the stored leader, leader epoch and ISR of each partition.
//! C-VIEW-STALENESS: for how long it served another state. Whether it could have heard of the stored one is not observed, so
//! that this is reported and nothing more.

use faultline_types::observation::ServedState;
use faultline_types::time::{Instant, Span};

use crate::ledger::{Law, Ledger};
use crate::views::Views;

pub(crate) const SOURCE: &str = "Vanlightly/kafka-tlaplus, EventuallyMetadataConverges";

/// What a broker serves of a partition, as far as it has been told.
#[derive(Clone, Copy, Debug)]
struct Served {
    /// The version of the state znode.
    partition_epoch: Option<i32>,
    /// Since when that is not the stored state.
    differs_since: Option<Instant>,
}

/// By broker number, then by partition number.
#[derive(Clone, Debug)]
pub(crate) struct Converges {
    partitions: usize,
    served: Vec<Served>,
    /// The longest time for which a running broker served what was not stored any more.
    stalest: Span,
}

impl Converges {
    pub(crate) fn new(brokers: usize, partitions: usize) -> Self {
        let nothing = Served { partition_epoch: None, differs_since: Some(Instant::ZERO) };
        Self { partitions, served: vec![nothing; brokers * partitions], stalest: Span::ZERO }
    }

    /// A broker serves a state from now on.
    pub(crate) fn on_served(&mut self, partition: usize, broker: usize, state: &ServedState, views: Views<'_>) {
        let served = &mut self.served[broker * self.partitions + partition];
        let before = served.partition_epoch.replace(state.partition_epoch);
        let agrees = views.store.partition(partition).is_some_and(|stored| {
            (stored.partition_epoch, stored.leader, stored.leader_epoch)
                == (state.partition_epoch, state.leader, state.leader_epoch)
                && stored.isr == state.isr
        });
        if let Some(since) = served.differs_since.filter(|_| agrees && before.is_some()) {
            self.stalest = self.stalest.max(views.at.since(since.max(views.roster.facts.start)));
        }
        served.differs_since = if agrees { None } else { served.differs_since.or(Some(views.at)) };
    }

    /// A partition has another stored state, which nobody can serve yet.
    pub(crate) fn on_partition_state(&mut self, partition: usize, at: Instant) {
        for served in self.served.iter_mut().skip(partition).step_by(self.partitions) {
            served.differs_since = served.differs_since.or(Some(at));
        }
    }

    /// A broker is gone with all that it served.
    pub(crate) fn on_down(&mut self, broker: usize, at: Instant) {
        let first = broker * self.partitions;
        for served in &mut self.served[first..first + self.partitions] {
            *served = Served { partition_epoch: None, differs_since: Some(at) };
        }
    }

    /// Writes the figure into the report of C-VIEW-STALENESS.
    pub(crate) fn finish(&self, ledger: &mut Ledger) {
        let told = self.served.iter().filter(|served| served.partition_epoch.is_some()).count();
        ledger.judged(Law::ViewStaleness, told as u64);
        ledger
            .figure(Law::ViewStaleness, format!("brokers served states up to {} after they had changed", self.stalest));
    }

    /// What is waited for, since when.
    pub(crate) fn oldest(&self, views: Views<'_>) -> Option<(Instant, String)> {
        let brokers = &views.roster.brokers;
        let waiting = self.served.iter().enumerate().filter_map(|(index, served)| Some((served.differs_since?, index)));
        let wanted = |index: usize| views.roster.wanted(brokers[index / self.partitions].1);
        let (since, index) = waiting.filter(|(_, index)| wanted(*index)).min()?;
        let (broker, partition) = (index / self.partitions, index % self.partitions);
        let name = views.roster.name(partition);
        let id = brokers[broker].0;
        let served =
            self.served[index].partition_epoch.map_or_else(|| "nothing".to_owned(), |v| format!("version {v}"));
        let stored = views.store.partition(partition);
        let stored = stored.map_or_else(|| "nothing".to_owned(), |state| format!("version {}", state.partition_epoch));
        let what = format!("broker {id} waits to hear of {name}: it serves {served}, stored is {stored}");
        Some((since, format!("{what}; {}", views.partition_state(partition))))
    }
}
