//! `BrokerLifecycleManager`: registers the broker with the controller, sends heartbeats and requests controlled
//! shutdown. The owner provides the connection.

use std::sync::Arc;

use faultline_types::defect::{Defect, Defects};
use faultline_types::fingerprint::Unhashed;
use faultline_types::id::{BrokerId, TimerId, TopicPartition};
use faultline_types::kafka::kraft::metadata_version::MetadataVersion;
use faultline_types::kafka::kraft::rules::Rules;
use faultline_types::time::Span;

use crate::kafka::Timer as KafkaTimer;
use crate::kafka::kraft::KraftTimer;
use crate::kafka::kraft::config::{QuorumConfig, ms};
use crate::kafka::kraft::messages::{BrokerHeartbeat, BrokerRegistration, HeartbeatAnswer};
use crate::kafka::protocol::{ErrorCode, Request, Response};
use crate::kafka::timer_phase::TimerPhase;
use crate::messages::{Ctx, Timer};

/// The `BrokerState` values that depend on the controller.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
enum State {
    /// Catching up with the metadata log, up to its own registration record.
    Starting,
    /// Fenced until the broker is ready and the controller unfences it.
    Recovery,
    Running,
    /// In controlled shutdown. The `heard` flag is set once the controller has responded in this state.
    Leaving {
        acknowledged: bool,
    },
}

/// A state transition caused by a heartbeat response.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Milestone {
    /// The broker has caught up with the metadata log as of its registration.
    CaughtUp,
    /// The broker may serve requests.
    Unfenced,
    /// The broker may shut down.
    Released,
}

/// Registration and heartbeat state of a broker.
#[derive(Clone, Debug, Hash)]
pub(super) struct Lifecycle {
    me: BrokerId,
    config: Arc<QuorumConfig>,
    /// `Rules::steady_heartbeats`.
    is_steady: bool,
    /// See [`BrokerRegistration::supported`].
    supported: Option<MetadataVersion>,
    /// Whether the broker runs in ZooKeeper mode.
    is_zk_broker: bool,
    state: State,
    incarnation: u64,
    clean_since: Option<i64>,
    /// -1 before the first registration.
    broker_epoch: i64,
    /// Set if another registration has replaced this one; never with [`Defect::LateRegistration`].
    is_replaced: bool,
    /// Whether the broker's replicas are loaded.
    ready: bool,
    /// Whether a heartbeat that has not failed names the replicas that were offline from the start.
    has_reported_offline: bool,
    failures: u32,
    in_flight: bool,
    /// Set if a request became due while another was in flight; it is then sent without delay.
    at_once: bool,
    timer: Option<TimerId>,
}

impl Lifecycle {
    pub(super) fn new(me: BrokerId, config: Arc<QuorumConfig>, rules: Rules, is_zk_broker: bool) -> Self {
        Self {
            me,
            config,
            is_steady: rules.steady_heartbeats,
            supported: Some(rules.supported_version).filter(|version| *version != rules.formatted_version),
            is_zk_broker,
            state: State::Starting,
            incarnation: 0,
            clean_since: None,
            broker_epoch: NO_EPOCH,
            is_replaced: false,
            ready: false,
            has_reported_offline: false,
            failures: 0,
            in_flight: false,
            at_once: false,
            timer: None,
        }
    }

    /// Starts registration. `clean_since` is the previous incarnation's broker epoch, if it shut down cleanly.
    pub(super) fn start(&mut self, ctx: &mut Ctx<'_>, clean_since: Option<i64>) {
        (self.incarnation, self.clean_since) = (ctx.random.word(), clean_since);
        // A ZooKeeper-mode broker keeps serving, and retries without a deadline (`BrokerLifecycleManager.StartupEvent`).
        if !self.is_zk_broker {
            set_timer(ctx, ms(self.config.initial_registration_timeout_ms), KraftTimer::RegistrationDeadline);
        }
        self.schedule(ctx, Span::ZERO);
    }

    pub(super) fn broker_epoch(&self) -> i64 {
        self.broker_epoch
    }

    /// Returns whether this incarnation has registered.
    pub(super) fn is_registered(&self) -> bool {
        self.broker_epoch != NO_EPOCH
    }

    /// Returns whether a request is in flight.
    pub(super) fn is_waiting(&self) -> bool {
        self.in_flight
    }

    /// `setReadyToUnfence`.
    pub(super) fn set_ready(&mut self, ctx: &mut Ctx<'_>) {
        self.ready = true;
        self.schedule(ctx, Span::ZERO);
    }

    /// `scheduleNextCommunicationImmediately`.
    pub(super) fn heartbeat_now(&mut self, ctx: &mut Ctx<'_>) {
        self.schedule(ctx, Span::ZERO);
    }

    /// Moves the next heartbeat to a random point of the heartbeat interval, if `phase` is `TimerPhase::Random`.
    pub(super) fn shift_heartbeats(&mut self, ctx: &mut Ctx<'_>, phase: TimerPhase) {
        if let Some(offset) = phase.offset(ctx, self.interval()) {
            self.schedule(ctx, offset);
        }
    }

    /// Returns whether the controller has unfenced this incarnation.
    pub(super) fn is_running(&self) -> bool {
        self.state == State::Running
    }

    /// `beginControlledShutdown`.
    pub(super) fn leave(&mut self, ctx: &mut Ctx<'_>) {
        self.state = State::Leaving { acknowledged: false };
        self.schedule(ctx, Span::ZERO);
    }

    /// Cancels the next request.
    pub(super) fn stop(&mut self, ctx: &mut Ctx<'_>) {
        if let Some(timer) = self.timer.take() {
            ctx.cancel(timer);
        }
    }

    /// Returns the next request, unless one is in flight. `metadata_offset` is the last applied offset.
    pub(super) fn on_timer(
        &mut self,
        metadata_offset: i64,
        offline_replicas: impl FnOnce() -> Vec<TopicPartition>,
    ) -> Option<Request> {
        self.timer = None;
        if self.in_flight {
            self.at_once = true;
            return None;
        }
        self.in_flight = true;
        let Self { me: broker, incarnation, clean_since, broker_epoch, .. } = *self;
        Some(if self.is_registered() && !self.is_replaced {
            // A real registration leaves out the directories that have failed before it. The model's names none, so
            // the broker reports those replicas before it asks to be unfenced.
            let offline_replicas = offline_replicas();
            let is_starting = matches!(self.state, State::Starting | State::Recovery);
            let reports_first = is_starting && !offline_replicas.is_empty() && !self.has_reported_offline;
            self.has_reported_offline |= reports_first;
            self.at_once |= reports_first;
            Request::BrokerHeartbeat(BrokerHeartbeat {
                broker,
                broker_epoch,
                metadata_offset,
                offline_replicas,
                want_fence: !self.ready || reports_first,
                want_shut_down: matches!(self.state, State::Leaving { .. }),
            })
        } else {
            let request = if self.is_zk_broker { Request::ZkBrokerRegistration } else { Request::BrokerRegistration };
            request(BrokerRegistration { broker, incarnation, clean_since, supported: Unhashed(self.supported) })
        })
    }

    /// Handles a response; `None` means that the request timed out.
    pub(super) fn on_answer(
        &mut self,
        ctx: &mut Ctx<'_>,
        response: Option<Response>,
        defects: Defects,
    ) -> Option<Milestone> {
        self.in_flight = false;
        self.has_reported_offline &= matches!(response, Some(Response::BrokerHeartbeat(Ok(_))));
        self.is_replaced |= matches!(response, Some(Response::BrokerHeartbeat(Err(ErrorCode::StaleBrokerEpoch))))
            && matches!(self.state, State::Starting | State::Recovery)
            && !defects.has(Defect::LateRegistration);
        match response {
            Some(Response::BrokerRegistration(Ok(broker_epoch))) => {
                (self.broker_epoch, self.is_replaced, self.failures) = (broker_epoch, false, 0);
                self.schedule(ctx, Span::ZERO);
                None
            }
            Some(Response::BrokerHeartbeat(Ok(answer))) => {
                self.failures = 0;
                self.on_heartbeat(ctx, answer)
            }
            _ if self.is_steady => {
                self.at_once = false;
                self.schedule(ctx, self.interval());
                None
            }
            _ => {
                // `resendExponentialBackoff`.
                let pause = (RESEND_PAUSE * (1u64 << self.failures.min(20))).min(self.config.session_timeout());
                self.failures += 1;
                self.at_once = false;
                let share = ctx.random.within(98, 102);
                self.schedule(ctx, pause.scaled(share, 100));
                None
            }
        }
    }

    fn on_heartbeat(&mut self, ctx: &mut Ctx<'_>, answer: HeartbeatAnswer) -> Option<Milestone> {
        let interval = self.interval();
        let (next, milestone) = match self.state {
            State::Starting if answer.is_caught_up => {
                self.state = State::Recovery;
                (STARTUP_HEARTBEAT_INTERVAL, Some(Milestone::CaughtUp))
            }
            State::Starting => (STARTUP_HEARTBEAT_INTERVAL, None),
            State::Recovery if !answer.is_fenced => {
                self.state = State::Running;
                (interval, Some(Milestone::Unfenced))
            }
            State::Leaving { .. } if answer.should_shut_down => return Some(Milestone::Released),
            State::Leaving { acknowledged } => {
                self.state = State::Leaving { acknowledged: true };
                (if acknowledged { interval } else { SHUTDOWN_HEARTBEAT_DELAY }, None)
            }
            State::Recovery | State::Running => (interval, None),
        };
        self.schedule(ctx, next);
        milestone
    }

    fn interval(&self) -> Span {
        ms(self.config.heartbeat_interval_ms)
    }

    fn schedule(&mut self, ctx: &mut Ctx<'_>, after: Span) {
        self.stop(ctx);
        let after = if std::mem::take(&mut self.at_once) { Span::ZERO } else { after };
        self.timer = Some(set_timer(ctx, after, KraftTimer::Heartbeat));
    }
}

pub(super) fn set_timer(ctx: &mut Ctx<'_>, after: Span, timer: KraftTimer) -> TimerId {
    ctx.set_timer(after, Timer::Kafka(KafkaTimer::Kraft(timer)))
}

const NO_EPOCH: i64 = -1;
/// Initial backoff after a failure.
const RESEND_PAUSE: Span = Span::from_ms(100);
/// Heartbeat interval while the broker catches up.
const STARTUP_HEARTBEAT_INTERVAL: Span = Span::from_ms(10);
/// Delay before the second heartbeat of a controlled shutdown.
const SHUTDOWN_HEARTBEAT_DELAY: Span = Span::from_ms(50);
