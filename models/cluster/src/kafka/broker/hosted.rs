//! The broker's side of [`HostedReplicas`].

use std::sync::Arc;

use faultline_types::defect::Defects;
use faultline_types::process::Input;

use super::parts::Parts;
use super::to_controller::ToController;
use super::{Broker, BrokerTimer};
use crate::hosted::{BrokerAction, BrokerEvent, HostedReplicas, Slot};
use crate::kafka::Timer as KafkaTimer;
use crate::kafka::channel::{ChannelId, ChannelTimer, ConnInput};
use crate::kafka::protocol::{Request, Response};
use crate::messages::{Ctx, In, Message, Timer};

/// Number of the channel for the hosted replicas' AlterPartition requests.
const CHANNEL: u8 = 5;

/// Hosted replicas, and their channel to the controller.
#[derive(Clone, Debug)]
pub(crate) struct Hosted {
    pub(crate) code: Box<dyn HostedReplicas>,
    channel: ToController,
}

/// Hands all topics but the coordinators' over to `code`, in a KRaft-mode broker that is not running.
pub fn host_replicas(broker: &mut Broker, code: Box<dyn HostedReplicas>) {
    let parts = &mut broker.parts;
    assert!(parts.spec.quorum.is_some(), "hosted replicas need KRaft mode");
    // A known bug in the modelled replicas would fail a run whose jars have the fix.
    parts.replicas.set_defects(Defects::NONE);
    parts.hosted = Slot(Some(Box::new(Hosted { code, channel: ToController::new(CHANNEL, &parts.spec.config, None) })));
}

impl Parts {
    /// Passes an event to the hosted replicas, if there are any.
    pub(crate) fn notify_hosted(&mut self, ctx: &mut Ctx<'_>, event: BrokerEvent<'_>) {
        if let Some(hosted) = &mut self.hosted.0 {
            hosted.code.on_event(event, ctx);
        }
    }
}

impl Hosted {
    /// Handles an input of the replicas or of their channel, and returns any other.
    #[cold]
    pub(super) fn intercept(&mut self, input: In, ctx: &mut Ctx<'_>) -> Option<In> {
        let Self { code, channel } = self;
        let event = match input {
            Input::Opened { conn } if channel.owns(conn) => ConnInput::Opened(conn),
            Input::Closed { conn, reason } if channel.owns(conn) => ConnInput::Closed(conn, reason),
            Input::Message { conn, message: Message::Kafka(frame) } if channel.owns(conn) => {
                ConnInput::Frame(conn, frame)
            }
            Input::Timer { timer: Timer::Kafka(timer), .. } => {
                match timer {
                    KafkaTimer::Broker(BrokerTimer::ControllerLookup(CHANNEL)) => channel.on_lookup_timer(),
                    KafkaTimer::Channel(ChannelTimer { channel: ChannelId::ToController(CHANNEL), kind }) => {
                        channel.on_channel_timer(ctx, kind);
                    }
                    _ => return code.intercept(input, ctx),
                }
                return None;
            }
            input => return code.intercept(input, ctx),
        };
        if let Some(Response::AlterPartition(answer)) = channel.on_input(ctx, event) {
            code.on_event(BrokerEvent::IsrAnswer(answer), ctx);
        }
        None
    }
}

impl Broker {
    /// Performs the next action of the hosted replicas. Returns whether there was one.
    #[cold]
    pub(super) fn act_for_hosted(&mut self, ctx: &mut Ctx<'_>) -> bool {
        let is_stopping = self.parts.phase.is_stopping();
        let controller = self.mode.find_controller(&self.parts);
        let Some(hosted) = &mut self.parts.hosted.0 else { return false };
        match hosted.code.next_action() {
            _ if is_stopping => return false,
            Some(BrokerAction::Respond(origin, Some(response))) => self.respond(ctx, origin, response),
            Some(BrokerAction::Respond(origin, None)) => {
                if let Some((origin, request)) = self.parts.connections.answered(origin) {
                    self.serve(ctx, origin, request);
                }
            }
            Some(BrokerAction::HangUp(conn)) => self.disconnect(ctx, conn),
            Some(BrokerAction::AlterPartition(request)) => {
                hosted.channel.ask(ctx, Request::AlterPartition(Arc::new(request)));
            }
            Some(BrokerAction::Gauge(metric, value)) => self.parts.replicas.set_hosted_gauge(metric, value),
            Some(BrokerAction::Mark(metric)) => self.parts.replicas.mark(ctx, metric),
            None => {
                hosted.channel.pump(ctx, || controller);
                hosted.channel.idle(ctx, false, || controller);
                return false;
            }
        }
        true
    }
}
