//! KRaft mode (`BrokerServer`): the broker fetches the metadata log as an observer of the quorum, keeps its
//! registration alive, and forwards clients' controller requests.

mod log_dirs;
mod metadata;

use std::sync::Arc;

use faultline_types::id::{Address, BrokerId, ConnId, DiskToken, Topic};
use faultline_types::kafka::tools::ToolRequest;
use faultline_types::observation::Observation;
use faultline_types::process::{DiskError, Loss};
use faultline_types::random::Random;
use faultline_types::time::Span;

use self::log_dirs::{FailedDirs, halt_without_metadata_dir};
use self::metadata::{Epochs, Metadata};
use super::lifecycle::Milestone;
use super::quorum_client::QuorumClient;
use super::{Closing, Coordination, ModeEvent, NewTopic, Parts};
use crate::hosted::BrokerEvent;
use crate::kafka::Timer as KafkaTimer;
use crate::kafka::broker::BrokerSpec;
use crate::kafka::broker::parts::Phase;
use crate::kafka::channel::ConnInput;
use crate::kafka::kraft::KraftTimer;
use crate::kafka::kraft::image::Image;
use crate::kafka::kraft::raft::{Raft, RaftEvent, RaftSpec};
use crate::kafka::kraft::rules::Rules;
use crate::kafka::kraft::snapshot::SnapshotGenerator;
use crate::kafka::protocol::{Origin, Request, Response};
use crate::messages::{Ctx, Message, Timer};

/// Broker state specific to KRaft mode.
#[derive(Clone, Debug, Hash)]
pub(in crate::kafka::broker) struct KraftMode {
    quorum: QuorumClient,
    metadata: Metadata,
    snapshots: SnapshotGenerator,
    rules: Rules,
    failed_dirs: FailedDirs,
    /// Whether the logs are loaded, so that metadata can be published.
    publishes: bool,
    /// The previous incarnation's broker epoch, from the clean shutdown file, if it shut down cleanly.
    clean_since: Option<i64>,
}

impl KraftMode {
    pub(super) fn new(spec: &BrokerSpec, raft: &RaftSpec) -> Self {
        Self {
            quorum: QuorumClient::new(spec, raft),
            metadata: Metadata::new(),
            snapshots: SnapshotGenerator::new(Arc::clone(&raft.config)),
            rules: raft.rules,
            failed_dirs: FailedDirs::new(raft),
            publishes: false,
            clean_since: None,
        }
    }

    /// Takes over the durable state of the previous incarnation. Returns whether any of the metadata log was lost.
    pub(super) fn inherit(&mut self, old: Self, spec: &BrokerSpec, loss: Loss, random: &mut Random) -> bool {
        self.quorum.raft = old.quorum.raft;
        if let Some(quorum) = &spec.quorum {
            self.quorum.raft.install(RaftSpec::clone(quorum));
        }
        self.clean_since = old.clean_since.filter(|_| loss != Loss::Disk);
        self.quorum.raft.crash(loss, random)
    }

    pub(super) fn metadata_log(&mut self) -> &mut Raft {
        &mut self.quorum.raft
    }

    /// Returns the metadata log, for a broker that goes back to ZooKeeper mode.
    pub(super) fn into_log(self) -> Raft {
        self.quorum.raft
    }

    /// Returns the next offset and the image, if all of it is published.
    pub(in crate::kafka::broker) fn published(&self) -> Option<(u64, &Image)> {
        (self.publishes && !self.metadata.has_changes()).then(|| self.metadata.state())
    }

    fn on_heartbeat(&mut self, ctx: &mut Ctx<'_>, parts: &mut Parts, response: Response) {
        if matches!(response, Response::BrokerHeartbeat(Ok(_))) {
            self.failed_dirs.on_acknowledged();
        }
        let before = self.quorum.lifecycle.broker_epoch();
        let milestone = self.quorum.lifecycle.on_answer(ctx, Some(response), parts.spec.defects);
        let broker_epoch = self.quorum.lifecycle.broker_epoch();
        if broker_epoch != before {
            parts.replicas.set_broker_epoch(broker_epoch);
            ctx.observe(Observation::Registered { broker: BrokerId(parts.spec.config.broker_id), broker_epoch });
        }
        match milestone {
            Some(Milestone::CaughtUp) => parts.load_logs(ctx, None),
            Some(Milestone::Unfenced) if !parts.phase.is_stopping() => {
                parts.open(ctx);
                self.quorum.lifecycle.shift_heartbeats(ctx, parts.timer_phase);
            }
            Some(Milestone::Released) => self.released(ctx, parts, Some(0)),
            Some(Milestone::Unfenced) | None => {}
        }
    }

    /// Ends controlled shutdown, after the controller's approval or a timeout.
    fn released(&mut self, ctx: &mut Ctx<'_>, parts: &mut Parts, remaining: Option<u32>) {
        ctx.observe(Observation::ControlledShutdownEnd { attempt: 1, remaining });
        parts.stop_serving(ctx, None);
    }

    pub(crate) fn ignore_clock_step(&mut self, by_ns: i64) {
        self.quorum.raft.ignore_clock_step(by_ns);
    }
}

impl Coordination for KraftMode {
    fn start(&mut self, ctx: &mut Ctx<'_>, parts: &mut Parts) {
        if halt_without_metadata_dir(ctx, parts) {
            return;
        }
        parts.replicas.set_kraft_rules(self.rules);
        self.quorum.raft.start(ctx);
        self.quorum.lifecycle.start(ctx, self.clean_since.take());
    }

    /// Starts publishing metadata and reports readiness to the controller. In KRaft mode, the registration itself
    /// happens earlier, before the logs are loaded.
    fn register(&mut self, ctx: &mut Ctx<'_>, _parts: &mut Parts) {
        self.publishes = true;
        self.quorum.lifecycle.set_ready(ctx);
    }

    fn leave(&mut self, ctx: &mut Ctx<'_>, parts: &mut Parts) {
        parts.replicas.begin_controlled_shutdown();
        parts.notify_hosted(ctx, BrokerEvent::Leaving);
        self.quorum.leave(ctx);
    }

    fn close(&mut self, ctx: &mut Ctx<'_>, _parts: &mut Parts) -> Closing {
        self.quorum.lifecycle.stop(ctx);
        self.clean_since = Some(self.quorum.lifecycle.broker_epoch()).filter(|_| self.quorum.lifecycle.is_registered());
        Closing::Done
    }

    fn on_message(&mut self, _ctx: &mut Ctx<'_>, _parts: &mut Parts, _conn: ConnId, _message: Message) {}

    fn on_conn(&mut self, ctx: &mut Ctx<'_>, parts: &mut Parts, input: ConnInput) {
        if let Some(response) = self.quorum.on_conn(ctx, parts, input) {
            self.on_heartbeat(ctx, parts, response);
        }
        self.quorum.pump(ctx, parts);
    }

    fn on_timer(&mut self, ctx: &mut Ctx<'_>, parts: &mut Parts, timer: Timer) {
        match timer {
            Timer::Kafka(KafkaTimer::Kraft(KraftTimer::Heartbeat)) => {
                self.quorum.heartbeat(ctx, parts, self.metadata.offset(), |parts| self.failed_dirs.report(parts));
            }
            Timer::Kafka(KafkaTimer::Kraft(KraftTimer::ShutdownDeadline)) if parts.phase.is_running() => {
                self.released(ctx, parts, None);
            }
            // The broker shuts down if the controller has not acknowledged the failed directory in time. This is an
            // ordinary controlled shutdown, so it also waits for the controller (`OfflineDirBrokerFailureEvent`).
            Timer::Kafka(KafkaTimer::Kraft(KraftTimer::LogDirDeadline(dir))) => {
                let is_overdue = parts.phase == Phase::Running && !self.failed_dirs.is_acknowledged(dir);
                if is_overdue && parts.begin_shutdown(ctx) {
                    self.leave(ctx, parts);
                }
            }
            timer => _ = self.quorum.on_timer(ctx, parts, timer),
        }
    }

    /// Forwards an admin request. Any other closes the connection, since controllers send none in KRaft mode.
    fn on_request(&mut self, ctx: &mut Ctx<'_>, parts: &mut Parts, origin: Origin, request: Request) {
        match &request {
            Request::Tool(request) if **request == ToolRequest::DescribeImage => {
                return parts.replicas.answers().send(ctx, origin, self.metadata.describe().into());
            }
            Request::Admin(_) | Request::Tool(_) => {}
            _ => return parts.replicas.answers().hang_up(ctx, origin.conn),
        }
        self.quorum.forward(ctx, parts, Some(origin), request);
    }

    fn on_disk(&mut self, ctx: &mut Ctx<'_>, token: DiskToken, result: Result<(), DiskError>) -> bool {
        self.quorum.raft.on_disk(ctx, token, result)
    }

    fn poll_event(&mut self, ctx: &mut Ctx<'_>, parts: &mut Parts) -> Option<ModeEvent> {
        match self.quorum.raft.next_event() {
            // The broker has just appended these records to its metadata log, so it halts if that directory has failed.
            Some(RaftEvent::Commit(_)) if halt_without_metadata_dir(ctx, parts) => return None,
            Some(RaftEvent::Commit(batch)) => {
                self.metadata.apply(&batch, parts.spec.defects);
                if self.snapshots.on_commit(&batch, self.quorum.raft.high_watermark(), ctx.now) {
                    let (end, image) = self.metadata.state();
                    self.quorum.raft.write_snapshot(ctx, end, image);
                }
            }
            Some(RaftEvent::Snapshot(snapshot)) => {
                self.metadata.load(&snapshot);
                self.snapshots.reset_counters(ctx.now);
            }
            Some(RaftEvent::Leader(_)) => self.quorum.pump(ctx, parts),
            None if self.publishes && self.metadata.has_changes() && !parts.phase.is_stopping() => {
                let controller_epoch = self.quorum.raft.leadership().epoch;
                let stamp = Epochs { controller_epoch, broker_epoch: self.quorum.lifecycle.broker_epoch() };
                self.metadata.publish(ctx, parts, stamp);
                self.failed_dirs.set_version(self.rules, self.metadata.state().1.metadata_version());
            }
            None => return None,
        }
        Some(ModeEvent::Handled)
    }

    /// Reports a failed log directory to the controller. Before 3.7 the controller is never notified, so the partitions
    /// that this broker led in that directory have no working leader.
    fn log_dir_failed(&mut self, ctx: &mut Ctx<'_>, parts: &mut Parts) {
        if !halt_without_metadata_dir(ctx, parts) && self.failed_dirs.on_failure(ctx, parts) {
            self.quorum.lifecycle.heartbeat_now(ctx);
        }
    }

    fn find_controller(&self, _parts: &Parts) -> Option<(BrokerId, Address)> {
        self.quorum.raft.leader_address()
    }

    fn broker_epoch(&self) -> i64 {
        self.quorum.lifecycle.broker_epoch()
    }

    fn create_topics(
        &mut self,
        ctx: &mut Ctx<'_>,
        parts: &mut Parts,
        origin: Option<Origin>,
        topics: &[NewTopic],
        timeout: Span,
    ) {
        self.quorum.create_topics(ctx, parts, origin, topics, timeout);
    }

    fn is_creating(&self, topic: Topic) -> bool {
        self.quorum.is_creating(topic)
    }

    fn is_active_controller(&self) -> bool {
        false
    }
}
