//! Applies committed ZooKeeper transactions to the store view.

use std::sync::Arc;

use faultline_types::id::{BrokerId, SessionId, Topic, TopicPartition};
use faultline_types::kafka::dynamic_config::Properties;
use faultline_types::kafka::znode::{self, ConfigZnode, ControllerZnode, PartitionStateZnode, TopicZnode};
use faultline_types::zk::ephemerals;
use faultline_types::zk::protocol::{Path, Txn, TxnBody};

use super::{EligibleLeaders, StoreChange, StoreEvent, StoreView};
use crate::config::Roster;

/// ZooKeeper sessions that affect the stored metadata.
#[derive(Clone, Debug, Default)]
pub(super) struct Sessions {
    /// Ended sessions, sorted by id.
    ended: Vec<SessionId>,
    /// Sessions that a ZooKeeper leader has timed out, sorted by id.
    expiring: Vec<SessionId>,
}

impl StoreView {
    /// Records that a ZooKeeper leader proposes to expire a session.
    pub(crate) fn on_expiring(&mut self, session: SessionId) {
        if let Err(index) = self.sessions.expiring.binary_search(&session) {
            self.sessions.expiring.insert(index, session);
        }
    }

    /// Whether the end of a session is committed.
    pub(crate) fn is_ended(&self, session: SessionId) -> bool {
        self.sessions.ended.binary_search(&session).is_ok()
    }

    /// Applies the next committed transaction and pushes the resulting events to `out`.
    pub(crate) fn apply(&mut self, txn: &Txn, roster: &mut Arc<Roster>, out: &mut Vec<StoreEvent>) {
        self.apply_body(&txn.body, txn, roster, out);
        self.topics.on_committed();
    }

    /// Applies only a transaction's effect on sessions, which is all that counts while ZooKeeper is not authoritative.
    pub(crate) fn apply_sessions(&mut self, txn: &Txn) {
        if let (TxnBody::CloseSession { .. }, Err(index)) = (&txn.body, self.sessions.ended.binary_search(&txn.session))
        {
            self.sessions.ended.insert(index, txn.session);
        }
    }

    fn apply_body(&mut self, body: &TxnBody, txn: &Txn, roster: &mut Arc<Roster>, out: &mut Vec<StoreEvent>) {
        let at = txn.zxid.0;
        match body {
            TxnBody::Create { path, data, ephemeral, .. } => {
                if *ephemeral && self.is_ended(txn.session) {
                    let event =
                        StoreEvent::OrphanCreated { path: Arc::clone(path), session: txn.session, zxid: txn.zxid };
                    out.push(event);
                    self.newest = at;
                }
                let registered = znode::parse_broker_path(path).map(StoreChange::Registered);
                if let Some(change) = registered.or_else(|| written(path, data, 0)) {
                    self.take(at, change, roster, out);
                } else {
                    self.operated(at, path, data, roster, out);
                }
            }
            TxnBody::SetData { path, data, version } => {
                if let Some(change) = written(path, data, *version) {
                    self.take(at, change, roster, out);
                } else {
                    self.operated(at, path, data, roster, out);
                }
            }
            TxnBody::Delete { path } => self.deleted(path, at, roster, out),
            TxnBody::CloseSession { ephemerals } => {
                self.apply_sessions(txn);
                let counts = |path: &Path| znode::parse_broker_path(path).is_some() || ephemerals::is_ephemeral(path);
                if self.sessions.expiring.binary_search(&txn.session).is_ok() && ephemerals.iter().any(counts) {
                    self.summary.sessions_expired += 1;
                    out.push(StoreEvent::BrokerSessionExpired);
                    self.newest = at;
                }
                for path in ephemerals {
                    self.deleted(path, at, roster, out);
                }
            }
            TxnBody::Multi(bodies) => {
                for body in bodies {
                    self.apply_body(body, txn, roster, out);
                }
            }
            TxnBody::CreateSession { .. } | TxnBody::Check { .. } | TxnBody::Error { .. } => {}
        }
    }

    /// Applies a write to a znode that operators change: a topic, a deletion marker or the dynamic configuration.
    fn operated(&mut self, at: u64, path: &str, data: &str, roster: &mut Arc<Roster>, out: &mut Vec<StoreEvent>) {
        let child_of = |parent: &str| path.strip_prefix(parent)?.strip_prefix('/');
        if let Some(topic) = znode::parse_topic_path(path) {
            let Some(content) = znode::decode::<TopicZnode>(data) else { return };
            let id = (content.version != TopicZnode::WITHOUT_ID).then_some(content.topic_id);
            self.take(at, StoreChange::Topic { topic, id }, roster, out);
            for (partition, assignment) in content.assignments() {
                let partition = TopicPartition { topic, partition };
                self.take(at, StoreChange::Assignment { partition, assignment }, roster, out);
            }
        } else if let Some(topic) = child_of(znode::DELETE_TOPICS).and_then(Topic::parse) {
            self.take(at, StoreChange::DeletionRequested(topic), roster, out);
        } else if let Some(resource) = znode::parse_config_path(path) {
            let properties = znode::decode::<ConfigZnode>(data).map(|content| content.config).unwrap_or_default();
            Arc::make_mut(&mut self.configs).replace(resource, properties);
            self.unannounced.push(resource);
            out.push(StoreEvent::Configs);
        } else if child_of(znode::CONFIG_CHANGES).is_some() {
            self.unannounced.clear();
        }
    }

    fn deleted(&mut self, path: &str, at: u64, roster: &mut Arc<Roster>, out: &mut Vec<StoreEvent>) {
        if path == znode::CONTROLLER {
            self.take(at, StoreChange::Controller(None), roster, out);
        } else if let Some(broker) = znode::parse_broker_path(path) {
            self.take(at, StoreChange::Unregistered(broker), roster, out);
        } else if let Some(topic) = znode::parse_topic_path(path) {
            self.take(at, StoreChange::TopicDeleted(topic), roster, out);
        } else if let Some(resource) = znode::parse_config_path(path) {
            Arc::make_mut(&mut self.configs).replace(resource, Properties::new());
        }
    }
}

/// Decodes a znode write, if it is metadata that the controller writes by itself.
fn written(path: &str, data: &str, version: i32) -> Option<StoreChange> {
    if path == znode::CONTROLLER {
        let controller = znode::decode::<ControllerZnode>(data).map(|node| BrokerId(node.brokerid));
        Some(StoreChange::Controller(controller))
    } else if path == znode::PRODUCER_ID_BLOCK {
        Some(StoreChange::ProducerIds)
    } else if path == znode::CONTROLLER_EPOCH {
        data.trim().parse().ok().map(StoreChange::ControllerEpoch)
    } else {
        let partition = znode::parse_partition_state_path(path)?;
        let state = znode::decode::<PartitionStateZnode>(data)?.state(version);
        Some(StoreChange::Partition { partition, state, reserve: EligibleLeaders::default() })
    }
}
