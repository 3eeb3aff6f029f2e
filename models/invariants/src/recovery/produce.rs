//! L-PRODUCE: every partition acknowledges writes. The workload sends to each at a known pace; a partition that has not
//! acknowledged for three times that long waits. Where a partition's turn comes less often than a run is long, nothing is asked of it.
//! A producer that has given a record up waits as well, until the partition acknowledges one of its own: others may be served meanwhile.

use std::collections::BTreeMap;

use faultline_types::id::ProcessId;
use faultline_types::time::Instant;

use crate::facts::ProcessKind;
use crate::views::Views;

pub(crate) const SOURCE: &str = "own; Vanlightly/kafka-tlaplus, EventuallyWriteIsAcceptedOrRejected";

/// When each partition acknowledged last.
#[derive(Clone, Debug)]
pub(crate) struct Produce {
    acknowledged: Vec<Option<Instant>>,
    /// Producers that have given up a record of a partition and have had no acknowledgement there since, with the time of the
    /// first record that they have sent there since then.
    shut_out: BTreeMap<(ProcessId, usize), Option<Instant>>,
    /// Since when nobody sends any more: silence is no waiting then.
    stopped: Option<Instant>,
}

impl Produce {
    pub(crate) fn new(partitions: usize) -> Self {
        Self { acknowledged: vec![None; partitions], shut_out: BTreeMap::new(), stopped: None }
    }

    pub(crate) fn on_send(&mut self, producer: ProcessId, partition: usize, at: Instant) {
        if let Some(since) = self.shut_out.get_mut(&(producer, partition)) {
            since.get_or_insert(at);
        }
    }

    pub(crate) fn on_ack(&mut self, producer: ProcessId, partition: usize, at: Instant) {
        self.acknowledged[partition] = Some(at);
        self.shut_out.remove(&(producer, partition));
    }

    pub(crate) fn on_given_up(&mut self, producer: ProcessId, partition: usize) {
        self.shut_out.entry((producer, partition)).or_default();
    }

    pub(crate) fn on_down(&mut self, process: ProcessId) {
        self.shut_out.retain(|(producer, _), _| *producer != process);
    }

    pub(crate) fn producers_stop(&mut self, at: Instant) {
        self.stopped = Some(at);
    }

    /// What is waited for, since when: the last acknowledgement.
    pub(crate) fn oldest(&self, views: Views<'_>) -> Option<(Instant, String)> {
        let patience = views.roster.facts.produce_interval? * INTERVALS;
        if views.roster.are_all_lost(ProcessKind::Producer) {
            return None;
        }
        let now = self.stopped.map_or(views.at, |stopped| stopped.min(views.at));
        let is_late = |last: Instant| last + patience < now;
        let late = self.acknowledged.iter().map(|last| last.unwrap_or(Instant::ZERO)).enumerate();
        // Nobody probes the brokers' own topics.
        let probed = |partition: &usize| !views.roster.name(*partition).topic.is_internal();
        let late = late
            .filter(|(partition, last)| is_late(*last) && probed(partition))
            .map(|(partition, last)| (last, partition));
        let shut_out = self.shut_out.iter().filter_map(|((producer, partition), since)| {
            let since =
                since.filter(|since| is_late(*since) && probed(partition) && !views.roster.is_lost(*producer))?;
            Some((since, *partition, views.roster.process_name(*producer)))
        });
        let waits = late.min().map(|(since, partition)| (since, partition, "producers wait".to_owned()));
        let waits = waits.into_iter().chain(shut_out.map(|(since, at, who)| (since, at, format!("{who} waits"))));
        let (since, partition, who) = waits.min()?;
        let name = views.roster.name(partition);
        let state = views.partition_state(partition);
        Some((since, format!("{who} for an acknowledgement of {name}: {state}")))
    }
}

const INTERVALS: u64 = 3; // One send may meet a leader change, and a batch may linger.
