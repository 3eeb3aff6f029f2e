//! Default TCP ports of ZooKeeper and Kafka.

use crate::id::Port;

/// ZooKeeper's client port.
pub const ZK_CLIENT_PORT: Port = Port(2181);
/// ZooKeeper's quorum port; only a leader listens on it.
pub const ZK_QUORUM_PORT: Port = Port(2888);
/// ZooKeeper's election port.
pub const ZK_ELECTION_PORT: Port = Port(3888);
/// Kafka's port.
pub const KAFKA_PORT: Port = Port(9092);
/// The port of KRaft controllers.
pub const CONTROLLER_PORT: Port = Port(9093);
