//! L-ALL-REGISTERED: every broker that should be running is running and is registered with its current epoch.

use faultline_types::time::Instant;

use crate::views::Views;

pub(crate) const SOURCE: &str = "KAFKA-7165, KAFKA-14845; Vanlightly/kafka-tlaplus, EventuallyUnfenced";

/// The time since which each broker has been unregistered.
#[derive(Clone, Debug)]
pub(crate) struct AllRegistered {
    unmet_since: Vec<Option<Instant>>,
}

impl AllRegistered {
    pub(crate) fn new(brokers: usize) -> Self {
        Self { unmet_since: vec![Some(Instant::ZERO); brokers] }
    }

    /// Re-evaluates a broker after it starts, stops or learns its epoch, or its registration changes.
    pub(crate) fn on_change(&mut self, broker: usize, views: Views<'_>) {
        let since = &mut self.unmet_since[broker];
        match is_registered(broker, views) {
            true => *since = None,
            false => *since = since.or(Some(views.at)),
        }
    }

    /// Returns the longest-pending condition and when it began.
    pub(crate) fn oldest(&self, views: Views<'_>) -> Option<(Instant, String)> {
        let brokers = &views.roster.brokers;
        let waiting = (0..brokers.len()).filter(|broker| views.roster.wanted(brokers[*broker].1));
        let (since, broker) = waiting.filter_map(|broker| Some((self.unmet_since[broker]?, broker))).min()?;
        let (id, process) = brokers[broker];
        let why = match (
            views.processes.is_up(process),
            views.store.broker_epoch(broker),
            views.processes.broker_epoch(broker),
        ) {
            (false, ..) => "it is not running".to_owned(),
            (true, None, _) => "the metadata has no registration for it".to_owned(),
            (true, Some(stored), None) => format!("its registration has epoch {stored}, which it has not learned yet"),
            (true, Some(stored), Some(known)) => {
                format!("its registration has epoch {stored}, but it uses epoch {known}")
            }
        };
        Some((since, format!("broker {id} is not registered: {why}")))
    }
}

fn is_registered(broker: usize, views: Views<'_>) -> bool {
    let stored = views.store.broker_epoch(broker);
    views.processes.is_up(views.roster.brokers[broker].1)
        && stored.is_some()
        && stored == views.processes.broker_epoch(broker)
}
