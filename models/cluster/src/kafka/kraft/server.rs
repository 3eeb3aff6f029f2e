//! `ControllerServer`: a dedicated controller process.

use std::hash::Hash;
use std::sync::Arc;

use faultline_types::defect::{Defect, Defects};
use faultline_types::fingerprint::Fingerprint;
use faultline_types::id::ConnId;
use faultline_types::kafka::kraft::metadata_version::MetadataVersion;
use faultline_types::kafka::migration::{MigrationEvent, NodeMode};
use faultline_types::observation::Observation;
use faultline_types::process::{Input, Loss, Process, TERMINATED, WriteBack};
use faultline_types::random::Random;

use super::controller::QuorumController;
use super::migration::{Driver, DriverSpec, Io};
use super::raft::{Raft, RaftSpec};
use crate::hosted::{ControllerStatus, HostedController, Slot};
use crate::kafka::channel::{ChannelId, ConnInput};
use crate::kafka::config::BrokerConfig;
use crate::kafka::protocol::{Body, Frame, Origin, Request, Response};
use crate::kafka::{Racks, Timer as KafkaTimer};
use crate::messages::{CONTROLLER_PORT, Ctx, In, Message, Timer};

/// The configuration of a controller.
#[derive(Clone, Debug, Hash)]
pub struct ControllerSpec {
    /// The configuration of its quorum node.
    pub raft: RaftSpec,
    /// Its other properties, of which only the cluster-wide ones are used.
    pub config: Arc<BrokerConfig>,
    /// The rack of each broker. Real controllers learn it from the registration.
    pub racks: Racks,
    /// The enabled known bugs.
    pub defects: Defects,
}

/// A controller.
#[derive(Clone, Debug, Hash)]
pub struct Controller {
    spec: Arc<ControllerSpec>,
    raft: Raft,
    controller: QuorumController,
    /// The configuration and version name that the next start uses.
    installed: Option<(Arc<ControllerSpec>, Arc<str>)>,
    /// The migration properties in the node's file, which the next start reads.
    migration: Option<Arc<DriverSpec>>,
    /// Whether those properties have changed since the last start.
    has_new_mode: bool,
    driver: Option<Box<Driver>>,
    /// Kafka's own code, which gets all inputs in place of the models above.
    hosted: Slot<Box<dyn HostedController>>,
}

/// Replaces the models of a controller that has never run.
pub fn host(controller: &mut Controller, code: Box<dyn HostedController>) {
    controller.hosted = Slot(Some(code));
}

/// Returns the state of a controller that operators see.
pub fn status(controller: &Controller) -> ControllerStatus {
    if let Some(code) = &controller.hosted.0 {
        return code.status().clone();
    }
    let raft = &controller.raft;
    ControllerStatus {
        replica: raft.replica(),
        voters: raft.voters().clone(),
        leader_epoch: raft.leads().then(|| raft.leadership().epoch),
        is_active: controller.is_active_controller(),
        has_caught_up: controller.has_caught_up(),
        voter_change_end: raft.voter_change_end(),
    }
}

/// Sets `zookeeper.metadata.migration.enable` and `zookeeper.connect` for a controller's next start, or removes them.
pub fn configure_migration(controller: &mut Controller, migration: Option<DriverSpec>) {
    (controller.migration, controller.has_new_mode) = (migration.map(Arc::new), true);
}

/// Returns the offset that a controller has stored in `/migration`, if it is active and its dual write works.
pub fn dual_write_offset(controller: &Controller) -> Option<i64> {
    controller.driver.as_ref().filter(|_| controller.is_active_controller())?.written_offset()
}

/// Returns the brokers that a controller's index still lists as eligible for a partition, or for a deleted topic.
pub fn stale_elrs(
    controller: &Controller,
) -> &[(faultline_types::id::BrokerId, Option<faultline_types::id::TopicPartition>)] {
    controller.controller.stale_elrs()
}

/// Returns the configuration with which a controller is running.
pub fn spec_of(controller: &Controller) -> &ControllerSpec {
    &controller.spec
}

impl Controller {
    /// Creates a controller with a freshly formatted disk.
    pub fn new(spec: ControllerSpec) -> Self {
        let raft = Raft::new(spec.raft.clone());
        Self {
            controller: new_controller(&spec),
            spec: Arc::new(spec),
            raft,
            installed: None,
            migration: None,
            has_new_mode: false,
            driver: None,
            hosted: Slot(None),
        }
    }

    /// Installs other binaries or properties, which take effect at the next start. `version` names the binaries.
    pub fn install(&mut self, spec: ControllerSpec, version: Arc<str>) {
        self.installed = Some((Arc::new(spec), version));
    }

    /// Sets the highest `metadata.version` that all controllers support.
    pub fn set_quorum_version(&mut self, supported: MetadataVersion) {
        self.controller.quorum_supports = Some(supported);
    }

    /// Returns whether it considers itself the active controller: the live value of its ActiveControllerCount gauge.
    pub fn is_active_controller(&self) -> bool {
        match &self.hosted.0 {
            Some(code) => code.status().is_active,
            None => self.controller.is_in_charge(),
        }
    }

    /// Returns whether it knows a quorum leader and has learned the high watermark from it.
    pub fn has_caught_up(&self) -> bool {
        match &self.hosted.0 {
            Some(code) => code.status().has_caught_up,
            None => self.raft.leadership().leader.is_some() && self.raft.high_watermark() > 0,
        }
    }

    /// Returns its quorum node.
    pub fn raft(&self) -> &Raft {
        &self.raft
    }

    /// Returns its view of the cluster metadata.
    pub fn metadata(&self) -> &super::image::Image {
        self.controller.image()
    }

    fn dispatch(&mut self, input: In, ctx: &mut Ctx<'_>) {
        let input = match &mut self.driver {
            Some(driver) => driver.on_input(ctx, input),
            None => Some(input),
        };
        let Some(input) = input else { return };
        match input {
            Input::Start => {
                ctx.listen(CONTROLLER_PORT);
                self.start_driver(ctx);
                self.raft.start(ctx);
            }
            Input::Terminate => self.raft.stop(ctx),
            Input::Message { conn, message: Message::Kafka(frame) } => self.on_frame(ctx, conn, frame),
            Input::Opened { conn } => self.raft.on_conn(ctx, ConnInput::Opened(conn)),
            Input::Closed { conn, reason } => self.raft.on_conn(ctx, ConnInput::Closed(conn, reason)),
            Input::Timer { timer: Timer::Kafka(KafkaTimer::Channel(timer)), .. } => {
                if let ChannelId::Quorum(node) = timer.channel {
                    self.raft.on_channel_timer(ctx, node, timer.kind);
                }
            }
            Input::Timer { timer: Timer::Kafka(KafkaTimer::Kraft(timer)), .. } => {
                match timer {
                    super::KraftTimer::Raft => self.raft.on_timer(ctx),
                    super::KraftTimer::ChangeVoters(change) => self.raft.change_voters(ctx, change),
                    super::KraftTimer::UpgradeVersion => self.raft.upgrade_version(ctx),
                    _ => {}
                }
                self.controller.on_timer(ctx, &mut self.raft, timer);
            }
            Input::Disk { token, result } => {
                self.raft.on_disk(ctx, token, result);
            }
            // Inputs that a controller does not handle.
            Input::Accepted { .. } | Input::Message { .. } | Input::Timer { .. } | Input::Datagram { .. } => {}
        }
    }

    fn start_driver(&mut self, ctx: &mut Ctx<'_>) {
        if std::mem::take(&mut self.has_new_mode) {
            let mode = if self.migration.is_some() { NodeMode::Migrating } else { NodeMode::Kraft };
            ctx.observe(Observation::Migration { event: MigrationEvent::Restarted { mode } });
        }
        self.controller.is_migrating = self.migration.is_some();
        self.driver = self.migration.as_ref().map(|own| Box::new(Driver::new(&self.spec, own)));
        self.driver.iter_mut().for_each(|driver| driver.start(ctx));
    }

    /// Passes the Raft layer's events to the controller and the migration driver, until they cause no more.
    fn drain_events(&mut self, ctx: &mut Ctx<'_>) {
        let Self { raft, controller, driver, .. } = self;
        let mut next = raft.next_event();
        loop {
            while let Some(event) = next {
                driver.iter_mut().for_each(|driver| driver.on_event(&event));
                controller.on_event(ctx, raft, event);
                next = raft.next_event();
            }
            let Some(driver) = driver else { return };
            controller.register_controllers(ctx, raft);
            driver.run(&mut Io { ctx, raft, controller });
            next = raft.next_event();
            if next.is_none() {
                return;
            }
        }
    }

    fn on_frame(&mut self, ctx: &mut Ctx<'_>, conn: ConnId, frame: Frame) {
        let Frame { correlation, meant_for, body } = frame;
        match body {
            Body::Request(_)
                if meant_for.is_some_and(|node| node != self.spec.raft.me)
                    && !self.spec.defects.has(Defect::MisroutedConnection) =>
            {
                ctx.close(conn);
            }
            Body::Request(Request::ApiVersions) => {
                ctx.send(conn, Message::Kafka(Frame::response(correlation, Response::ApiVersions)));
            }
            Body::Request(Request::Raft(request)) => self.raft.on_request(ctx, Origin { conn, correlation }, *request),
            Body::Request(request) => {
                let origin = Origin { conn, correlation };
                if self.controller.on_request(ctx, &mut self.raft, origin, request).is_some() {
                    // Controllers do not serve broker APIs.
                    ctx.close(conn);
                }
            }
            Body::Response(_) => self.raft.on_conn(ctx, ConnInput::Frame(conn, Frame { correlation, meant_for, body })),
        }
    }

    pub(crate) fn ignore_clock_step(&mut self, by_ns: i64) {
        self.raft.ignore_clock_step(by_ns);
    }
}

fn new_controller(spec: &ControllerSpec) -> QuorumController {
    let RaftSpec { me, config, rules, .. } = &spec.raft;
    let controller =
        QuorumController::new(*me, Arc::clone(&spec.config), Arc::clone(config), *rules, Arc::clone(&spec.racks));
    controller.with_defects(spec.defects)
}

impl Process for Controller {
    type Message = Message;
    type Timer = Timer;

    fn on_input(&mut self, input: In, ctx: &mut Ctx<'_>) {
        if matches!(input, Input::Start)
            && let Some((spec, version)) = self.installed.take()
        {
            ctx.observe(Observation::Reconfigured { version, config: Arc::clone(&spec.config) });
            self.raft.install(spec.raft.clone());
            self.spec = spec;
            self.crash(Loss::Memory, ctx.random);
        }
        if let Some(code) = &mut self.hosted.0 {
            return code.on_input(&self.spec, input, ctx);
        }

        self.dispatch(input, ctx);
        self.drain_events(ctx);
        if self.raft.has_stopped(ctx.now) {
            ctx.exit(TERMINATED);
        } else if self.controller.metadata_version() > self.spec.raft.rules.supported_version {
            ctx.exit("the finalised metadata.version is not supported");
        }
    }

    fn crash(&mut self, loss: Loss, random: &mut Random) -> bool {
        if let Some(code) = &mut self.hosted.0 {
            return code.crash(loss, random);
        }
        let old = std::mem::replace(&mut self.controller, new_controller(&self.spec));
        self.controller.quorum_supports = old.quorum_supports;
        self.driver = None;
        self.raft.crash(loss, random)
    }

    fn write_back(&mut self, done: WriteBack) {
        self.raft.write_back(done.before);
    }

    fn fold_state(&self, into: &mut Fingerprint) {
        self.hash(into);
    }
}
