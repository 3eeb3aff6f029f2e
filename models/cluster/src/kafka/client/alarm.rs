//! A timer that fires at the earliest of all requested times.

use faultline_types::id::TimerId;
use faultline_types::time::Instant;

use super::{ClientId, ClientTimer, Wake};
use crate::kafka::Timer as KafkaTimer;
use crate::messages::{Ctx, Timer};

/// One timer of one kind. When it fires, the owner calls [`Alarm::fired`], handles what is due, and sets it again.
#[derive(Clone, Debug, Hash)]
pub(in crate::kafka) struct Alarm {
    timer: ClientTimer,
    armed: Option<(TimerId, Instant)>,
}

impl Alarm {
    pub(in crate::kafka) const fn new(client: ClientId, wake: Wake) -> Self {
        Self { timer: ClientTimer::Wake(client, wake), armed: None }
    }

    /// Ensures that the timer fires no later than `when`.
    pub(in crate::kafka) fn at(&mut self, ctx: &mut Ctx<'_>, when: Instant) {
        if let Some((id, armed)) = self.armed {
            if armed <= when {
                return;
            }
            ctx.cancel(id);
        }
        let id = ctx.set_timer(when - ctx.now, Timer::Kafka(KafkaTimer::Client(self.timer)));
        self.armed = Some((id, when));
    }

    /// Records that the timer fired.
    pub(in crate::kafka) const fn fired(&mut self) {
        self.armed = None;
    }

    /// Cancels the timer.
    pub(in crate::kafka) fn cancel(&mut self, ctx: &mut Ctx<'_>) {
        if let Some((id, _)) = self.armed.take() {
            ctx.cancel(id);
        }
    }
}
