//! What a client handle is made of.

use std::sync::Arc;

use faultline_types::id::Address;
use faultline_types::time::Span;

use super::ClientCnxnSocket;

/// What a handle is made of.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct ZkClientSpec {
    /// The connect string. Never empty.
    pub servers: Arc<[Address]>,
    /// The session timeout to ask for.
    pub session_timeout: Span,
    /// Which socket implementation.
    pub socket: ClientCnxnSocket,
    /// Whether the client gives its session up by itself when it has not been connected for 4/3 of the session timeout: the
    /// rule that repairs [`faultline_types::defect::Defect::ClientNeverGivesUp`].
    pub gives_up: bool,
    /// As in [`crate::zk::server::ServerSpec::thread_delay`]: how long the send thread may wait for a core before it tells of a
    /// loss.
    pub thread_delay: Span,
}
