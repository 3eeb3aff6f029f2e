//! Wrappers with which a released type holds internal data. They have no public field or method, so the types inside
//! stay out of the public interface.

use std::collections::BTreeMap;
use std::sync::Arc;

use serde::{Deserialize, Serialize};

use crate::fingerprint::Unhashed;
use crate::id::BrokerId;
use crate::kafka::hosted::KafkaCode;
use crate::kafka::log_size::OtherLogs;
use crate::kafka::start::InternalTopics;
use crate::supervisor::{Supervision, SupervisorEvent};

/// A [`KafkaCode`], if there is one.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(transparent)]
pub struct StoredCode(Unhashed<Option<Arc<KafkaCode>>>);

/// Wraps a choice of Kafka's code.
pub fn store_code(code: Option<Arc<KafkaCode>>) -> StoredCode {
    StoredCode(Unhashed(code))
}

/// Returns the wrapped choice.
pub fn code(stored: &StoredCode) -> Option<&KafkaCode> {
    stored.0.0.as_deref()
}

/// A [`Supervision`], if there is one.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(transparent)]
pub struct StoredSupervision(Unhashed<Option<Arc<Supervision>>>);

/// Wraps the supervisors' timers.
pub fn store_supervision(supervision: Option<Arc<Supervision>>) -> StoredSupervision {
    StoredSupervision(Unhashed(supervision))
}

/// Returns the wrapped timers.
pub fn supervision(stored: &StoredSupervision) -> Option<&Supervision> {
    stored.0.0.as_deref()
}

/// The [`OtherLogs`] of each broker that has any.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(transparent)]
pub struct StoredLogs(Unhashed<Option<Arc<BTreeMap<BrokerId, OtherLogs>>>>);

/// Wraps the brokers' other logs.
pub fn store_logs(logs: BTreeMap<BrokerId, OtherLogs>) -> StoredLogs {
    StoredLogs(Unhashed(if logs.is_empty() { None } else { Some(Arc::new(logs)) }))
}

/// Returns a broker's other logs.
pub fn logs(stored: &StoredLogs, broker: BrokerId) -> Option<OtherLogs> {
    stored.0.0.as_ref()?.get(&broker).copied()
}

/// The [`InternalTopics`], if any are stated.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(transparent)]
pub struct StoredTopics(Unhashed<Option<Arc<InternalTopics>>>);

/// Wraps the coordinators' topics.
pub fn store_topics(topics: InternalTopics) -> StoredTopics {
    StoredTopics(Unhashed(if topics == InternalTopics::default() { None } else { Some(Arc::new(topics)) }))
}

/// Returns the wrapped topics.
pub fn topics(stored: &StoredTopics) -> Option<&InternalTopics> {
    stored.0.0.as_deref()
}

/// A [`SupervisorEvent`].
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(transparent)]
pub struct StoredEvent(Box<SupervisorEvent>);

/// Wraps a supervisor's event.
pub fn store_event(event: SupervisorEvent) -> StoredEvent {
    StoredEvent(Box::new(event))
}

/// Returns the wrapped event.
pub fn event(stored: &StoredEvent) -> SupervisorEvent {
    *stored.0
}
