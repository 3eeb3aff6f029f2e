//! Apache Kafka 3.6 in ZooKeeper mode: broker, controller, replication, and the Java clients.

pub mod answers;
pub mod broker;
pub mod channel;
pub mod client;
pub mod connect;
pub mod controller;
pub mod group;
pub mod kraft;
pub mod metadata_cache;
pub mod replica;
pub(crate) mod timer_phase;
pub mod zk_client;

pub(crate) use faultline_types::kafka::by_partition;
pub use faultline_types::kafka::{config, inter_broker_protocol, metrics, protocol, release, znode};

/// Where each broker of the cluster listens.
pub type Addresses =
    std::sync::Arc<std::collections::BTreeMap<faultline_types::id::BrokerId, faultline_types::id::Address>>;

/// Brokers with a rack, as their registrations say (`broker.rack`).
pub type Racks = std::sync::Arc<std::collections::BTreeMap<faultline_types::id::BrokerId, config::Text>>;

faultline_types::numbered! {
    /// What timers of the Kafka processes carry.
    #[derive(Clone, Copy, Debug, PartialEq, Eq)]
    pub enum Timer {
        /// Of an outgoing connection.
        Channel(channel::ChannelTimer) = 0,
        /// Of the broker itself and its ZooKeeper wrapper.
        Broker(broker::BrokerTimer) = 1,
        /// Of the controller.
        Controller(controller::ControllerTimer) = 2,
        /// Of replicas and their fetchers.
        Replica(replica::ReplicaTimer) = 3,
        /// Of producers, consumers and the admin client.
        Client(client::ClientTimer) = 4,
        /// Of the metadata quorum.
        Kraft(kraft::KraftTimer) = 5,
    }
}
