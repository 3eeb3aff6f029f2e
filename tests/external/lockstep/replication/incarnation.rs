//! The translation of a broker's steps into events, from its start to its exit.

use faultline_cluster::kafka::Timer as KafkaTimer;
use faultline_cluster::kafka::broker::{self, Broker};
use faultline_cluster::kafka::replica::inspect::{self, ReplicaState};
use faultline_cluster::kafka::replica::{ReplicaManager, ReplicaTimer};
use faultline_cluster::messages::{Message, Timer};
use faultline_hosted::wire::metadata;
use faultline_types::id::{ConnId, DiskToken};
use faultline_types::kafka::cleanup::events::CleanupEvent;
use faultline_types::kafka::cleanup::messages::as_produce;
use faultline_types::kafka::config::Acks;
use faultline_types::kafka::kraft::image::Image;
use faultline_types::kafka::protocol::{Body, Frame};
use faultline_types::observation::{Observation, ReplicaRole, TruncateReason};
use faultline_types::process::{Effect, Input};
use lockstep::{Lines, Step};

use crate::events::{Event, Line, Replica, RequestBody, ResponseBody};
use crate::queues::Queues;

/// The state that the recorder keeps about a running broker.
#[derive(Debug, Default)]
pub(crate) struct Incarnation {
    /// The last published metadata and its offset; `None` until the logs are loaded.
    published: Option<(u64, Image)>,
    replicas: Vec<ReplicaState>,
    queues: Queues,
    /// The fsync of the high watermark checkpoint.
    checkpoint: Option<DiskToken>,
    /// Whether the broker has stopped serving, and only closes its logs.
    is_stopping: bool,
    /// Whether a write has failed since the logs were last loaded. Kafka's has succeeded, and must be cut off.
    has_failed_write: bool,
}

impl Incarnation {
    /// Forgets all but the state of the disk.
    pub(crate) fn end(&mut self) {
        *self = Self { has_failed_write: self.has_failed_write, ..Self::default() };
    }

    /// Prints a step, if it concerns replication.
    pub(crate) fn record(&mut self, broker: &Broker, step: &Step<'_>, lines: &mut Lines) {
        let manager = broker::replicas(broker);
        let mut events = Vec::new();
        if self.published.is_none() {
            self.on_recovery(step, &mut events);
        }
        self.on_metadata(broker, &mut events);
        self.on_input(step, &mut events);

        for effect in step.effects {
            match effect {
                Effect::Send { conn, message: Message::Kafka(frame) } => self.on_send(*conn, frame, &mut events),
                Effect::Observe(observation) => self.on_observation(manager, observation, &mut events),
                Effect::Close(conn) => self.on_close(*conn, &mut events),
                Effect::Unlisten(_) => self.is_stopping = true,
                _ => {}
            }
        }
        self.queues.begin_all(&mut events);
        explain_waits(manager, step, &mut events);

        let is_serving = self.published.is_some() && !self.is_stopping;
        let (changed, gone) =
            if is_serving { inspect::changes(manager, &mut self.replicas) } else { Default::default() };
        if !(events.is_empty() && changed.is_empty() && gone.is_empty()) {
            let (at, now, wall) = (step.at.as_ns(), step.now.as_ns(), step.wall.as_ns());
            let changed = changed.into_iter().map(Replica).collect();
            lines.push(&Line { process: step.id.0, at, now, wall, events, changed, gone });
        }
    }

    /// Reports the lost tails of logs. The model reveals them when it loads the logs, and Kafka needs them before that.
    fn on_recovery(&self, step: &Step<'_>, events: &mut Vec<Event<'_>>) {
        for effect in step.effects {
            match *effect {
                Effect::Observe(Observation::Truncate { partition, to, reason: TruncateReason::Recovery, .. }) => {
                    events.push(Event::Torn { partition, end: to });
                }
                Effect::Observe(Observation::LogLoaded { partition, leo, .. }) if self.has_failed_write => {
                    events.push(Event::Torn { partition, end: leo });
                }
                _ => {}
            }
        }
    }

    fn on_metadata(&mut self, broker: &Broker, events: &mut Vec<Event<'_>>) {
        let Some((offset, image)) = broker::published_metadata(broker) else { return };
        let config = inspect::config(broker::replicas(broker));
        if self.published.is_none() {
            self.has_failed_write &= broker.has_offline_log_dir();
            let recovery_points = inspect::recovery_points(broker::replicas(broker)).to_vec();
            events.push(Event::Loaded {
                broker: config.broker_id,
                config: metadata::properties(config),
                recovery_points,
            });
        }

        let (known_offset, known) = self.published.get_or_insert_default();
        if std::mem::replace(known_offset, offset) != offset
            && let Some(change) = metadata::change(known, image, config, |_| true)
        {
            events.push(Event::Metadata(change));
            known.clone_from(image);
        }
    }

    fn on_input<'a>(&mut self, step: &Step<'a>, events: &mut Vec<Event<'a>>) {
        match step.input {
            Input::Disk { token, result: Ok(()) } if self.checkpoint == Some(*token) => {
                events.push(Event::CheckpointSynced);
            }
            _ if self.is_stopping => {}
            Input::Accepted { conn, .. } => self.queues.accept(*conn),
            Input::Closed { conn, .. } => self.on_close(*conn, events),
            Input::Message { conn, message: Message::Kafka(frame) } => match &frame.body {
                Body::Request(request) => self.queues.arrive(*conn, frame.correlation, request, events),
                Body::Response(response) => {
                    if let Some(body) = ResponseBody::of(response) {
                        events.push(Event::Received { conn: conn.0, body });
                    }
                }
            },
            Input::Timer { timer: Timer::Kafka(KafkaTimer::Replica(timer)), .. } => self.on_timer(*timer, step, events),
            _ => {}
        }
    }

    fn on_timer(&mut self, timer: ReplicaTimer, step: &Step<'_>, events: &mut Vec<Event<'_>>) {
        match timer {
            ReplicaTimer::IsrExpiration => events.push(Event::IsrTimer),
            ReplicaTimer::LogRetention => events.push(Event::RetentionTimer),
            ReplicaTimer::ProduceExpiry => events.push(Event::ProduceTimer),
            ReplicaTimer::FetchExpiry => events.push(Event::FetchTimer),
            // Without an fsync, the previous checkpoint is still being written.
            ReplicaTimer::HighWatermarkCheckpoint => {
                if let Some(Effect::Fsync(token)) = step.effects.iter().find(|it| matches!(it, Effect::Fsync(_))) {
                    self.checkpoint = Some(*token);
                    events.push(Event::CheckpointBegun);
                }
            }
            _ => {}
        }
    }

    fn on_close(&mut self, conn: ConnId, events: &mut Vec<Event<'_>>) {
        self.queues.close(conn);
        if self.published.is_some() {
            events.push(Event::Closed { conn: conn.0 });
        }
    }

    fn on_send<'a>(&mut self, conn: ConnId, frame: &'a Frame, events: &mut Vec<Event<'a>>) {
        match &frame.body {
            Body::Request(request) => {
                if let Some(body) = RequestBody::of(request) {
                    events.push(Event::Sent { conn: conn.0, body });
                }
            }
            Body::Response(response) => {
                let Some(request) = self.queues.answer(conn, frame.correlation, events) else { return };
                let is_transactional = as_produce(&request).is_some_and(|produce| produce.sender.0.is_some());
                if !is_transactional && let Some(body) = ResponseBody::of(response) {
                    events.push(Event::Response { conn: conn.0, body });
                }
            }
        }
    }

    fn on_observation(&mut self, manager: &ReplicaManager, observation: &Observation, events: &mut Vec<Event<'_>>) {
        match *observation {
            Observation::Append { partition, base_offset, ref values, role: ReplicaRole::Leader, .. } => {
                let Some(batch) = inspect::batch_at(manager, partition, base_offset) else {
                    return events.push(Event::Unsupported { reason: "after a log failed between two appends" });
                };
                if batch.content.is_some() || batch.transaction.0.is_some() {
                    events.push(Event::Append { partition, batch });
                } else {
                    self.queues.begin_producer_of(values, events);
                }
            }
            Observation::Acknowledge { partition, base_offset, records, acks: Acks::All, .. } => {
                events.push(Event::Acknowledged { partition, end: base_offset + u64::from(records) });
            }
            Observation::Registered { broker_epoch, .. } => events.push(Event::Registered { epoch: broker_epoch }),
            Observation::ControlledShutdownBegin => events.push(Event::ControlledShutdown),
            Observation::LogsClosed { clean, .. } => events.push(Event::LogsClosed { clean }),
            Observation::LogDirOffline { .. } => {
                self.has_failed_write = true;
                events.push(Event::DirFailed);
            }
            Observation::Cleanup { ref event } if matches!(**event, CleanupEvent::Compacted { .. }) => {
                events.push(Event::Unsupported { reason: "after compaction" });
            }
            Observation::ReplicaBacklog { .. } => {
                events.push(Event::Unsupported { reason: "with data from before the run" });
            }
            _ => {}
        }
    }
}

/// Reports the two reasons for which the model may hold back a response that Kafka has ready.
fn explain_waits(manager: &ReplicaManager, step: &Step<'_>, events: &mut Vec<Event<'_>>) {
    if events.is_empty() {
        return;
    }
    if inspect::is_flushing(manager) {
        events.push(Event::Flushing);
    }
    if let Input::Message { conn, .. } = step.input
        && inspect::is_paced(manager, *conn)
    {
        events.push(Event::Paced { conn: conn.0 });
    }
}
