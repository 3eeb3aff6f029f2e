//! The listening TCP socket.

use std::future::poll_fn;
use std::io;
use std::net::SocketAddr;
use std::task::{Context, Poll};

use super::TcpStream;
use crate::ToSocketAddrs;
use crate::os::{self, Owner};

/// A socket that accepts TCP connections. The handshake completes before [`TcpListener::accept`] is called.
#[derive(Debug)]
pub struct TcpListener {
    owner: Owner,
    address: SocketAddr,
}

impl TcpListener {
    /// Listens on the host's own, unspecified or loopback address. Port 0 selects a free port.
    ///
    /// # Errors
    /// The address belongs to another host, or the port is in use on this one.
    pub async fn bind<A: ToSocketAddrs>(address: A) -> io::Result<Self> {
        os::with(|os| {
            Ok(Self { address: os.listen(address.to_socket_addr(&os.dns)?)?, owner: os.me().incarnation.owner })
        })
    }

    /// Waits for a connection, and returns it with the peer's address.
    ///
    /// # Errors
    /// The listener belongs to another guest.
    pub async fn accept(&self) -> io::Result<(TcpStream, SocketAddr)> {
        poll_fn(|cx| self.poll_accept(cx)).await
    }

    /// Polls for a connection; see [`TcpListener::accept`].
    pub fn poll_accept(&self, cx: &mut Context<'_>) -> Poll<io::Result<(TcpStream, SocketAddr)>> {
        let accepted = os::with(|os| {
            os.check_owner(self.owner)?;
            os.poll_accept(self.address.port(), cx)
        });
        accepted.map_ok(|(conn, addresses)| (TcpStream::new(self.owner, conn, addresses), addresses[1]))
    }

    /// Returns the address that the listener is bound to.
    ///
    /// # Errors
    /// None; the signature is tokio's.
    pub fn local_addr(&self) -> io::Result<SocketAddr> {
        Ok(self.address)
    }
}

impl Drop for TcpListener {
    fn drop(&mut self) {
        os::try_with(|os| os.check_owner(self.owner).map(|()| os.unlisten(self.address.port())));
    }
}
