//! The world of the Kafka deployment: what its processes say to each other and what their timers carry.

use std::hash::Hash;

use crate::kafka::{self, protocol::Frame};
use crate::zk::{
    client::ZkClientTimer,
    protocol::ClientMessage,
    server::{ElectionPacket, QuorumPacket, ZkServerTimer},
};
use faultline_types::fingerprint::Fingerprint;
pub use faultline_types::ports::{CONTROLLER_PORT, KAFKA_PORT, ZK_CLIENT_PORT, ZK_ELECTION_PORT, ZK_QUORUM_PORT};
use faultline_types::process::{Context, Input, Payload};

/// The context of every process of this world.
pub type Ctx<'a> = Context<'a, Message, Timer>;
/// The input of every process of this world.
pub type In = Input<Message, Timer>;

faultline_types::numbered! {
    /// Anything that is said in this world.
    #[derive(Clone, Debug, PartialEq, Eq)]
    pub enum Message {
        /// Between a ZooKeeper client and a server.
        Zk(Box<ClientMessage>) = 0,
        /// Between ZooKeeper servers on the quorum port.
        Quorum(QuorumPacket) = 1,
        /// Between ZooKeeper servers on the election port.
        Election(ElectionPacket) = 2,
        /// Between Kafka processes.
        Kafka(Frame) = 3,
    }
}

faultline_types::numbered! {
    /// What any timer of this world carries.
    #[derive(Clone, Copy, Debug, PartialEq, Eq)]
    pub enum Timer {
        /// Of a ZooKeeper server.
        ZkServer(ZkServerTimer) = 0,
        /// Of a ZooKeeper client.
        ZkClient(ZkClientTimer) = 1,
        /// Of an application with a session of its own.
        SessionClient = 2,
        /// Of a Kafka process.
        Kafka(kafka::Timer) = 3,
    }
}

impl Payload for Message {
    fn wire_size(&self) -> u32 {
        match self {
            Self::Zk(message) => message.wire_size(),
            Self::Quorum(packet) => packet.wire_size(),
            Self::Election(packet) => packet.wire_size(),
            Self::Kafka(frame) => frame.wire_size(),
        }
    }

    /// `QuorumCnxManager.SendWorker.send` writes a notification's length and its bytes to an unbuffered socket.
    fn written_ahead(&self) -> u32 {
        match self {
            Self::Election(ElectionPacket::Notification(_)) => 4,
            Self::Zk(_) | Self::Quorum(_) | Self::Election(_) | Self::Kafka(_) => 0,
        }
    }

    fn fold(&self, into: &mut Fingerprint) {
        self.hash(into);
    }
}

#[test]
fn what_is_moved_at_every_event_stays_small() {
    let effect = size_of::<faultline_types::process::Effect<Message, Timer>>();
    let sizes = (size_of::<Message>(), size_of::<faultline_types::observation::Observation>(), effect);
    assert!(sizes.0 <= 64 && sizes.1 <= 64 && sizes.2 <= 72, "box what is large and rare: {sizes:?}");
}
