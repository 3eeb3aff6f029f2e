//! The sleep of the Java sender while its application is blocked in a transactional call.
//!
//! `NetworkClient.poll` looks for requests that have timed out only after the selector has returned and the responses
//! are handled, and it sleeps for up to `request.timeout.ms`. If nothing wakes it, a timeout is therefore noticed that
//! long after the last event rather than after the request, and a response that arrives first is still accepted.

use faultline_types::kafka::profile::ClientProfile;
use faultline_types::time::{Instant, Span};

use super::KafkaProducer;
use crate::kafka::channel::{ChannelTimer, ChannelTimerKind};
use crate::messages::Ctx;

/// The sender's current sleep.
#[derive(Clone, Debug, Hash)]
pub(super) struct Sleep {
    since: Instant,
    /// The request timers that have fired during it.
    unnoticed: Vec<ChannelTimer>,
}

impl Sleep {
    pub(super) const fn new() -> Self {
        Self { since: Instant::ZERO, unnoticed: Vec::new() }
    }
}

impl KafkaProducer {
    /// Returns whether the sender does not notice `timer` until it wakes up.
    pub(super) fn sleeps_through(&mut self, ctx: &mut Ctx<'_>, timer: ChannelTimer) -> bool {
        let config = &self.spec.config;
        let Some(txn) = self.txn.as_mut().filter(|txn| txn.is_calling()) else { return false };
        let until = txn.sleep.since + Span::from_ms(config.request_timeout_ms.into());
        if config.client != ClientProfile::Java || timer.kind != ChannelTimerKind::RequestTimeout || until <= ctx.now {
            return false;
        }
        txn.sleep.unnoticed.push(timer);
        self.retry_alarm.at(ctx, until);
        true
    }

    /// Ends the sleep, and handles the timeouts that fell into it.
    pub(super) fn wake_up(&mut self, ctx: &mut Ctx<'_>) {
        let Some(txn) = &mut self.txn else { return };
        txn.sleep.since = ctx.now;
        for timer in std::mem::take(&mut txn.sleep.unnoticed) {
            let event = self.network.on_channel_timer(ctx, timer);
            self.on_network(ctx, event);
        }
    }
}
