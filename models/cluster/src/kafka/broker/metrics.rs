//! Reporting of the broker's metrics.

use super::Broker;
use crate::kafka::metrics::Metric;
use crate::messages::Ctx;

impl Broker {
    /// Returns whether this broker considers itself the active controller (the live value of ActiveControllerCount).
    pub fn is_active_controller(&self) -> bool {
        self.mode.is_active_controller()
    }

    /// Reports the metrics that the last input changed.
    pub(super) fn report_metrics(&mut self, ctx: &mut Ctx<'_>) {
        let state = self.parts.phase.state();
        if state != self.state {
            self.state = state;
            self.metrics.set(ctx, Metric::BrokerState, state);
        }
        self.mode.report_metrics(ctx);
        self.parts.replicas.report_metrics(ctx);
    }
}
