//! What a client does that gets no answer from any broker it knows (`metadata.recovery.strategy`, KIP-899 and KIP-1102).

use faultline_types::kafka::config::RecoveryStrategy;
use faultline_types::time::{Instant, Span};

/// A client's way back to its bootstrap servers.
#[derive(Clone, Copy, Debug, Default, Hash)]
pub(in crate::kafka) struct Recovery {
    /// For how long it may try to get metadata in vain; `None` if it never looks up its bootstrap servers again.
    patience: Option<Span>,
    /// Since when it tries.
    since: Option<Instant>,
    /// The name of its bootstrap servers leads to another cluster by now.
    pub(in crate::kafka) leads_elsewhere: bool,
}

impl Recovery {
    pub(in crate::kafka) fn new(strategy: RecoveryStrategy, trigger_ms: u32) -> Self {
        let patience = (strategy == RecoveryStrategy::Rebootstrap).then(|| Span::from_ms(trigger_ms.into()));
        Self { patience, ..Self::default() }
    }

    /// Whether it would look up its bootstrap servers again.
    pub(in crate::kafka) const fn is_on(&self) -> bool {
        self.patience.is_some()
    }

    /// Metadata are wanted now, if they were not before.
    pub(in crate::kafka) fn tries(&mut self, now: Instant) {
        self.since.get_or_insert(now);
    }

    /// Metadata have come.
    pub(in crate::kafka) const fn succeeded(&mut self) {
        self.since = None;
    }

    /// It has begun anew with its bootstrap servers.
    pub(in crate::kafka) const fn restarted(&mut self, now: Instant) {
        self.since = Some(now);
    }

    /// When it gives up the brokers that it knows, if nothing comes meanwhile: the first millisecond after the trigger.
    pub(in crate::kafka) fn due(&self) -> Option<Instant> {
        Some(self.since? + self.patience? + Span::from_ms(1))
    }
}
