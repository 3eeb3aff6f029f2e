//! `MirrorHeartbeatConnector`: a record every second in the topic `heartbeats` of the source, which is copied like any other. Metrics of a mirror keep
//! their last values when nothing comes; this topic alone tells a dead mirror from an idle one.
//!
//! In dedicated mode workers for the opposite direction write it, which run even if nothing is copied that way. Their group is in the source,
//! so that heartbeats have troubles of their own: after a cut they may be missing for much longer than anything else.

use std::hash::Hash;

use faultline_types::id::ValueId;
use faultline_types::time::{Instant, Span};

use super::worker_group::WorkerGroup;
use crate::kafka::client::{ClientSpec, KafkaProducer};
use crate::kafka::config::ProducerConfig;
use crate::world::{Ctx, In};

/// Bytes of a heartbeat: the names of both clusters, a time.
pub(super) const SIZE: u32 = 50;

/// A worker for the opposite direction, with the one task that it may have.
#[derive(Clone, Debug, Hash)]
pub(super) struct Heartbeats {
    group: WorkerGroup,
    spec: ClientSpec<ProducerConfig>,
    /// While it has the task.
    writer: Option<KafkaProducer>,
    every: Span,
    due: Instant,
}

impl Heartbeats {
    /// One that has not started. `spec` writes to the topic alone.
    pub(super) fn new(group: WorkerGroup, spec: ClientSpec<ProducerConfig>, every: Span) -> Self {
        Self { group, spec, writer: None, every, due: Instant::ZERO }
    }

    pub(super) fn start(&mut self, ctx: &mut Ctx<'_>) {
        self.group.start(ctx);
    }

    pub(super) fn leave(&mut self, ctx: &mut Ctx<'_>) {
        self.group.leave(ctx);
        self.stop(ctx);
    }

    fn stop(&mut self, ctx: &mut Ctx<'_>) {
        if let Some(mut writer) = self.writer.take() {
            writer.close(ctx);
        }
    }

    pub(super) fn takes(&self, input: &In) -> bool {
        self.group.takes(input) || self.writer.as_ref().is_some_and(|writer| writer.takes(input))
    }

    pub(super) fn on_input(&mut self, ctx: &mut Ctx<'_>, input: In) {
        match &mut self.writer {
            Some(writer) if writer.takes(&input) => writer.on_input(ctx, input),
            _ => self.group.on_input(ctx, input),
        }
    }

    /// To be called after each input. Returns when it has something to do that no input tells of.
    pub(super) fn run(&mut self, ctx: &mut Ctx<'_>) -> Option<Instant> {
        self.group.run(ctx, false);
        if self.group.mine().is_empty() {
            self.stop(ctx);
            return None;
        }
        if self.writer.is_none() {
            let mut writer = KafkaProducer::new(self.spec.clone(), false);
            writer.start(ctx);
            self.writer = Some(writer);
            self.due = ctx.now;
        }
        let writer = self.writer.as_mut()?;
        if ctx.now >= self.due {
            if !writer.is_blocked() {
                writer.send(ctx, 0, ValueId(ctx.now.as_ns()), SIZE);
            }
            self.due = ctx.now + self.every;
        }
        writer.run(ctx);
        Some(self.due)
    }
}
