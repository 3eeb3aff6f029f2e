//! The configuration of a client handle.

use std::sync::Arc;

use faultline_types::id::Address;
use faultline_types::time::Span;

use super::ClientCnxnSocket;

/// The configuration of a client handle.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct ZkClientSpec {
    /// The connect string. Never empty.
    pub servers: Arc<[Address]>,
    /// The session timeout to ask for.
    pub session_timeout: Span,
    /// The socket implementation.
    pub socket: ClientCnxnSocket,
    /// Whether the client expires its own session after 4/3 of the session timeout without a connection: the fix for
    /// [`faultline_types::defect::Defect::ClientNeverGivesUp`].
    pub gives_up: bool,
    /// Maximum scheduling delay of the send thread before it reports a connection loss; see
    /// [`crate::zk::server::ServerSpec::thread_delay`].
    pub thread_delay: Span,
}
