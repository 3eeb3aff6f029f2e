//! Input from real Kafka clients, which `sim serve` journals so that a session can be replayed without them.
//!
//! The journal holds decoded requests. Record payloads, group metadata and commit metadata stay in the gateway, and
//! the models refer to them by [`ValueId`](crate::id::ValueId) and [`Blob`].

use serde::{Deserialize, Serialize};

use crate::id::{BrokerId, ClusterId, HostId, TopicPartition};
use crate::kafka::protocol::{Request, Response};
use crate::kafka::transaction::messages::TxnRequest;
use crate::process::CloseReason;
use crate::time::{Instant, Span};

/// Refers to bytes that only the gateway can read. Equal bytes have equal numbers.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[serde(transparent)]
pub struct Blob(pub u32);

impl Blob {
    /// No bytes. Modelled clients use only this value.
    pub const NONE: Self = Self(0);

    /// Returns whether this is [`Blob::NONE`].
    pub fn is_none(self) -> bool {
        self == Self::NONE
    }
}

/// A real TCP connection to the gateway. Numbers are unique within a session.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[serde(transparent)]
pub struct Socket(pub u64);

/// An action of a real client on one of its connections.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum ClientInput {
    /// It connected to a broker.
    Open(Socket, BrokerId),
    /// It sent a request. Responses arrive in the order of the requests.
    Request(Socket, Request),
    /// It closed the connection.
    Close(Socket),
}

/// An event for a real client.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum ClientOutput {
    /// The response to the connection's oldest unanswered request.
    Response(Socket, Response),
    /// The virtual connection has ended.
    Closed(Socket, CloseReason),
}

/// An event that enters the simulation from outside.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Action {
    /// Moves all wall clocks by this many nanoseconds, so that brokers agree with the timestamps of real records.
    SetClocks(i64),
    /// The client with this index in [`Applications::clients`] sends its first request.
    Start(u16),
    /// The client with this index acts.
    Client(u16, ClientInput),
    /// The session ends.
    End,
}

/// All real connections from one site with one `client.id`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Client {
    /// `client.id`, without control characters. With several clusters, it has the form `CLUSTER/CLIENT_ID`.
    pub client_id: String,
    /// The virtual host that it runs on.
    pub host: HostId,
}

/// The real clients of a session and everything that they did.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Applications {
    /// The clients, in order of appearance. They are the last processes of the deployment.
    pub clients: Vec<Client>,
    /// Topic names that clients used and the scenario lacks. They are numbered after the scenario's topics. With
    /// several clusters, they have the form `CLUSTER/TOPIC`, and each cluster numbers its own.
    pub topics: Vec<String>,
    /// Limits that the session reached, and unsupported features that clients asked for.
    pub notes: Vec<String>,
    /// Number of scheduled faults and steps that had not begun when the session ended.
    pub missed_faults: u32,
    /// The times at which records waited inside clients. They affect the verdict, but not the run.
    pub backlogs: Vec<Backlog>,
    /// The times at which clients tried to connect in vain. They affect the verdict, but not the run.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub lockouts: Vec<Lockout>,
    /// The actions, in time order. A long session compresses its Produce, Fetch and OffsetCommit requests into
    /// [`Request::Annotation`] entries, which belong to no client.
    pub journal: Vec<(Instant, Action)>,
}

/// A time during which a client held records for a partition, for example because it could not connect to the leader.
/// It is inferred from record timestamps, which producers set when the application calls `send()`.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Backlog {
    /// The client's index in [`Applications::clients`].
    pub client: u16,
    /// The partition.
    pub partition: TopicPartition,
    /// When the first record was created.
    pub from: Instant,
    /// When the last record was sent.
    pub until: Instant,
}

/// A time in which a client had no working connection, and no broker answered its attempts to open one.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Lockout {
    /// The client's index in [`Applications::clients`]; `None` if none of its requests entered the simulation.
    pub client: Option<u16>,
    /// The client's name, or its site if it never sent a `client.id`.
    pub name: String,
    /// The cluster that it tried to reach.
    pub cluster: ClusterId,
    /// The time of the first attempt that the gateway saw.
    pub from: Instant,
    /// The time of the first response, or without one of the last attempt.
    pub until: Instant,
    /// Whether a broker answered in the end.
    pub has_connected: bool,
    /// Whether a fault had ended its connections. Otherwise the client was starting.
    pub is_reconnecting: bool,
    /// The only broker that it tried although it could have reached another.
    pub only_broker: Option<BrokerId>,
}

impl Applications {
    /// Iterates over the `transaction.timeout.ms` of each InitProducerId request of a transactional client.
    pub fn transaction_timeouts(&self) -> impl Iterator<Item = Span> {
        self.journal.iter().filter_map(|(_, action)| match action {
            Action::Client(_, ClientInput::Request(_, Request::Transaction(request))) => match **request {
                TxnRequest::InitProducerId { timeout, .. } => Some(timeout),
                _ => None,
            },
            _ => None,
        })
    }

    /// Returns whether a client used a group coordinator.
    pub fn has_groups(&self) -> bool {
        self.journal
            .iter()
            .any(|(_, action)| matches!(action, Action::Client(_, ClientInput::Request(_, Request::Group(_)))))
    }
}
