//! L-ALL-REGISTERED: every broker that should be running is running and is registered with its current epoch.

use faultline_types::id::ProcessId;
use faultline_types::time::Instant;

use crate::recovery::conditions::{Conditions, Subject};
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

    /// Returns the brokers that should be registered, but are not.
    pub(crate) fn unregistered(&self, views: Views<'_>) -> Vec<ProcessId> {
        let mut unregistered = Vec::new();
        for ((_, process), since) in views.roster.brokers.iter().zip(&self.unmet_since) {
            if since.is_some() && views.roster.wanted(*process) {
                unregistered.push(*process);
            }
        }
        unregistered
    }

    /// Reports the brokers that are not registered.
    pub(crate) fn unmet(&self, views: Views<'_>, unmet: &mut Conditions<'_>) {
        for (broker, (id, process)) in views.roster.brokers.iter().copied().enumerate() {
            let Some(since) = self.unmet_since[broker].filter(|_| views.roster.wanted(process)) else { continue };
            unmet.add(since, Subject::Server(process), || {
                format!("broker {id} is not registered: {}", why(broker, views))
            });
        }
    }
}

fn why(broker: usize, views: Views<'_>) -> String {
    let is_up = views.processes.is_up(views.roster.brokers[broker].1);
    match (is_up, views.store.broker_epoch(broker), views.processes.broker_epoch(broker)) {
        (false, ..) => "it is not running".to_owned(),
        (true, None, _) => "the metadata has no registration for it, or it is fenced".to_owned(),
        (true, Some(stored), None) => format!("its registration has epoch {stored}, which it has not learned yet"),
        (true, Some(stored), Some(known)) => format!("its registration has epoch {stored}, but it uses epoch {known}"),
    }
}

fn is_registered(broker: usize, views: Views<'_>) -> bool {
    let stored = views.store.broker_epoch(broker);
    views.processes.is_up(views.roster.brokers[broker].1)
        && stored.is_some()
        && stored == views.processes.broker_epoch(broker)
}
