//! The moment at which a broker's metrics are looked at.

use super::Broker;
use crate::kafka::metrics::Metric;
use crate::world::Ctx;

impl Broker {
    /// Whether it takes itself for the active controller: its gauge ActiveControllerCount, read live.
    pub fn is_active_controller(&self) -> bool {
        self.mode.is_active_controller()
    }

    /// Reports what an input has changed.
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
