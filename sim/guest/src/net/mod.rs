//! Replacements for the types of `tokio::net`. They must be used in the guest that created them.
//!
//! TCP behaves as on Linux: it retransmits with backoff after a partition, `connect` waits while SYNs are dropped, a
//! writer blocks once 256 KiB are unread, and an idle connection does not notice that its peer is gone.

#[cfg(any(feature = "axum", feature = "hyper"))]
mod adapters;
mod listener;
mod stream;
mod udp;

use std::io;
use std::net::SocketAddr;
use std::task::Poll;

#[cfg(feature = "hyper")]
pub use self::adapters::Connector;
pub use self::listener::TcpListener;
pub use self::stream::TcpStream;
pub use self::udp::UdpSocket;
use crate::{ToSocketAddrs, os};

/// The halves of a [`TcpStream`].
pub mod tcp {
    pub use super::stream::{OwnedReadHalf, OwnedWriteHalf, ReuniteError};
}

/// Resolves the name of a host, a guest or a broker.
///
/// # Errors
/// The name is unknown, or the port is invalid.
pub async fn lookup_host<T: ToSocketAddrs>(host: T) -> io::Result<impl Iterator<Item = SocketAddr>> {
    os::with(|os| host.to_socket_addr(&os.dns)).map(std::iter::once)
}

/// Calls `poll` once, and turns `Pending` into `WouldBlock`.
fn without_waiting<T>(poll: impl FnOnce(&mut std::task::Context<'_>) -> Poll<io::Result<T>>) -> io::Result<T> {
    match poll(&mut std::task::Context::from_waker(std::task::Waker::noop())) {
        Poll::Ready(result) => result,
        Poll::Pending => Err(io::ErrorKind::WouldBlock.into()),
    }
}
