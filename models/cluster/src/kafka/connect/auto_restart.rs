//! Strimzi's restarts of failed tasks (`AbstractConnectOperator.autoRestartFailedConnectorAndTasks`).
//!
//! The operator's count is kept in the worker, so it ends with that process.

use faultline_types::random::Random;
use faultline_types::time::{Instant, Span};

use super::ConnectConfig;

/// Default of `STRIMZI_FULL_RECONCILIATION_INTERVAL_MS`. The operator notices a failure only when it reconciles.
const RECONCILIATION: Span = Span::from_secs(120);
const MAX_BACKOFF_MINUTES: u64 = 60;

#[derive(Clone, Copy, Debug, Default, Hash)]
pub(super) struct AutoRestart {
    /// Number of successive restarts, and the earliest time of the next.
    count: u32,
    not_before: Instant,
    pub(super) due: Option<Instant>,
}

impl AutoRestart {
    /// Schedules a restart, if the flow has any left.
    pub(super) fn on_failure(&mut self, config: &ConnectConfig, now: Instant, random: &mut Random) {
        if !config.deployment_auto_restart || self.due.is_some() {
            return;
        }
        // The operator resets its count once the tasks have outlasted the backoff.
        if now > self.not_before + RECONCILIATION {
            self.count = 0;
        }
        if config.deployment_max_restarts.is_some_and(|limit| self.count >= limit) {
            return;
        }

        let due = now.max(self.not_before) + random.span(Span::ZERO, RECONCILIATION);
        self.count += 1;
        let minutes = u64::from(self.count) * (u64::from(self.count) + 1);
        self.not_before = due + Span::from_secs(60) * minutes.min(MAX_BACKOFF_MINUTES);
        self.due = Some(due);
    }
}

#[test]
fn restarts_back_off_until_their_limit() {
    let config =
        ConnectConfig { deployment_auto_restart: true, deployment_max_restarts: Some(4), ..Default::default() };
    let random = &mut Random::new(1, faultline_types::random::Purpose::Process, 0);
    let (mut restarts, mut now) = (AutoRestart::default(), Instant::ZERO);
    for backoff in [0, 2, 6, 12].map(|minutes| Span::from_secs(60 * minutes)) {
        restarts.on_failure(&config, now, random);
        let due = restarts.due.take().unwrap();
        assert!((backoff..=backoff + RECONCILIATION).contains(&(due - now)));
        now = due;
    }
    restarts.on_failure(&config, now, random);
    assert_eq!(restarts.due, None);
}
