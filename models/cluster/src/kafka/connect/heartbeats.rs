//! `MirrorHeartbeatConnector`: writes a record every second to the source's `heartbeats` topic, which is mirrored like
//! any other topic. MirrorMaker's metrics keep their last values when no records arrive, so only this topic
//! distinguishes a dead flow from an idle one.
//!
//! In dedicated mode, heartbeats are written by the workers of the opposite direction (target to source), which run
//! even if nothing is mirrored that way. Those workers form their own group on the source cluster, so heartbeats fail
//! independently of the mirrored data. After a network partition, heartbeats may resume much later than other records.

use std::hash::Hash;

use faultline_types::id::ValueId;
use faultline_types::time::{Instant, Span};

use super::job::Job;
use super::worker_group::WorkerGroup;
use crate::kafka::client::{ClientSpec, KafkaProducer};
use crate::kafka::config::ProducerConfig;
use crate::messages::{Ctx, In};

/// Size of a heartbeat in bytes: both cluster aliases and a timestamp.
pub(super) const SIZE: u32 = 50;

/// A worker of the opposite direction, which may own the single heartbeat task.
#[derive(Clone, Debug, Hash)]
pub(super) struct Heartbeats {
    group: WorkerGroup,
    spec: ClientSpec<ProducerConfig>,
    /// Set while it owns the task.
    writer: Option<KafkaProducer>,
    every: Span,
    due: Instant,
}

impl Heartbeats {
    /// Creates an unstarted worker. `spec` must write to the heartbeats topic only.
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

    /// Must be called after each input. Returns the time of its next timed action.
    pub(super) fn run(&mut self, ctx: &mut Ctx<'_>) -> Option<Instant> {
        self.group.run(ctx, false);
        if !self.group.assigned().contains(&Job::HeartbeatTask) {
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
