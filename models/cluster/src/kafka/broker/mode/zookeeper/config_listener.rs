//! Loads the dynamic configuration from ZooKeeper and follows its changes (`ZkConfigManager`).
//!
//! Kafka reads only the entity that a notification names. The model reads all entities after any notification and after
//! every reconnect, so it does not miss a notification that was purged after 15 minutes.

use faultline_types::kafka::dynamic_config::{DynamicConfigs, Resource};

use crate::kafka::zk_client::{KafkaZkClient, ZkAnswer, ZkBatch, ZkReply, ZkRequests, ZkUser};
use crate::kafka::znode::{self, ConfigZnode};
use crate::messages::Ctx;
use crate::zk::protocol::{Op, OpResult};

/// The parents of the configuration znodes.
const PARENTS: [&str; 2] = [znode::TOPIC_CONFIGS, znode::BROKER_CONFIGS];

#[derive(Clone, Debug, Default, Hash)]
enum Stage {
    #[default]
    Idle,
    Listing(ZkBatch),
    Reading(ZkBatch, Vec<Resource>),
}

/// A broker's listener for configuration changes.
#[derive(Clone, Debug, Default, Hash)]
pub(super) struct ConfigListener {
    stage: Stage,
    /// Whether the last read began after the last notification and in the current connection.
    is_current: bool,
    /// Whether the configuration has been read at least once.
    pub(super) has_loaded: bool,
}

impl ConfigListener {
    /// Requests another read.
    pub(super) fn invalidate(&mut self) {
        self.is_current = false;
    }

    /// Starts a read if one is needed.
    pub(super) fn poll(&mut self, ctx: &mut Ctx<'_>, zk: &mut KafkaZkClient) {
        if self.is_current || !matches!(self.stage, Stage::Idle) || !zk.is_connected() {
            return;
        }
        self.is_current = true;
        let lists = PARENTS.map(|path| Op::GetChildren { path: path.into(), watch: false });
        let ops = [Op::GetChildren { path: znode::CONFIG_CHANGES.into(), watch: true }].into_iter().chain(lists);
        self.stage = Stage::Listing(zk.submit(ctx, ZkUser::Broker, ops.collect()));
    }

    /// Returns whether the answer belongs to this listener.
    pub(super) fn waits_for(&self, answer: &ZkAnswer) -> bool {
        matches!(self.stage, Stage::Listing(batch) | Stage::Reading(batch, _) if answer.batch() == Some(batch))
    }

    /// Handles an answer for which [`Self::waits_for`] is true. Returns the configuration once it is complete.
    pub(super) fn on_answer(
        &mut self,
        ctx: &mut Ctx<'_>,
        zk: &mut KafkaZkClient,
        answer: ZkAnswer,
    ) -> Option<DynamicConfigs> {
        let stage = std::mem::take(&mut self.stage);
        let replies = match answer {
            ZkAnswer::Replies(_, replies) if replies.iter().all(|reply| !reply.has_lost_session()) => replies,
            _ => {
                self.invalidate();
                return None;
            }
        };
        if let Stage::Reading(_, resources) = stage {
            self.has_loaded = true;
            let properties = |(resource, reply): (Resource, &ZkReply)| match &reply.result {
                Ok(OpResult::Data { data, .. }) => Some((resource, znode::decode::<ConfigZnode>(data)?.config)),
                _ => None,
            };
            return Some(resources.into_iter().zip(&replies).filter_map(properties).collect::<Vec<_>>().into());
        }
        let mut resources = Vec::new();
        for (parent, reply) in PARENTS.iter().zip(&replies[1..]) {
            if let Ok(OpResult::Children { names, .. }) = &reply.result {
                resources.extend(names.iter().filter_map(|name| znode::parse_config_path(&format!("{parent}/{name}"))));
            }
        }
        let reads = resources.iter().map(|it| Op::GetData { path: znode::config_path(*it), watch: false }).collect();
        self.stage = Stage::Reading(zk.submit(ctx, ZkUser::Broker, reads), resources);
        None
    }
}
