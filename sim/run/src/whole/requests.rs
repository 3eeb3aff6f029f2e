//! The data that a run exchanges with Kafka's own programs, where it would read or change a model's state.

use faultline_scenario::cluster::Kafka;
use faultline_types::id::TopicPartition;
use faultline_types::kafka::admin::{AdminRequest, AdminResponse};

/// The state of a process as an operator or a script could find it out.
#[derive(Clone, Debug, Default)]
pub struct Status {
    /// Whether a server has started and serves requests.
    pub is_serving: bool,
    /// Whether a server's `ActiveControllerCount` is 1.
    pub is_active_controller: bool,
    /// Whether a client still waits for the outcome of a write, a commit or a transaction.
    pub has_pending_writes: bool,
    /// The position of a consumer in each partition that it must read.
    pub positions: Vec<(TopicPartition, u64)>,
    /// The response to the admin client's last request, once it has one.
    pub response: Option<AdminResponse>,
}

/// An operator's order to a process.
#[derive(Clone, Debug)]
pub enum Order {
    /// Makes the admin client send a request.
    Call(AdminRequest),
    /// Gives a server the properties of this cluster from its next start on.
    Configure(Box<Kafka>),
}
