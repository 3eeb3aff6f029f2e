//! Followers that the network holds back. Without `acks=all`, or outside the ISR, no client waits for them.

use faultline_types::time::{Instant, Span};

use super::cause::Symptom;
use super::diagnosis::{Chain, Diagnosis};
use super::parts::TypedCause;
use super::state::State;
use crate::timeline::about;

/// The interval between samples, each of which examines every pair of brokers.
const INTERVAL: Span = Span::from_secs(5);
/// Shorter saturation is the usual end of any outage.
const MIN_LENGTH: Span = Span::from_secs(30);

/// The samples in which a fetcher was saturated.
#[derive(Clone, Debug, Default)]
pub(super) struct SlowFollowers {
    next: Instant,
    samples: Vec<(Instant, Chain)>,
}

impl SlowFollowers {
    pub(super) fn sample(&mut self, diagnosis: &Diagnosis, now: Instant) {
        if now >= self.next {
            self.next = now + INTERVAL;
            self.samples.extend(diagnosis.slowest_fetcher().map(|chain| (now, chain)));
        }
    }

    /// Returns the cause of lasting replication lag.
    pub(super) fn cause(&self, state: &State) -> Option<TypedCause> {
        let duration = INTERVAL * self.samples.len() as u64;
        if duration < MIN_LENGTH {
            return None;
        }

        // The first and the last samples may show a connection that is still changing its rate.
        let (at, chain) = &self.samples[self.samples.len() / 2];
        let cause = chain.cause(Symptom::UnsettledPartitions, *at, state);
        Some(TypedCause {
            parts: cause.parts.after(&format!("Replication was at its limit for {}.", about(duration))),
            duration,
            ..cause
        })
    }
}
