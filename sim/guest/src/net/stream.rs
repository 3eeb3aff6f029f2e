//! The TCP stream and its halves.

use std::future::poll_fn;
use std::io;
use std::net::SocketAddr;
use std::pin::Pin;
use std::sync::Arc;
use std::task::{Context, Poll};

use faultline_types::id::ConnId;
use tokio::io::{AsyncRead, AsyncWrite, ReadBuf};

use super::without_waiting;
use crate::ToSocketAddrs;
use crate::os::{self, Os, Owner};

/// One end of a connection, which is closed when the last half is dropped.
#[derive(Debug)]
struct Socket {
    owner: Owner,
    conn: ConnId,
    /// The local and the remote address.
    addresses: [SocketAddr; 2],
}

impl Socket {
    fn poll<T>(&self, call: impl FnOnce(&mut Os, ConnId) -> Poll<io::Result<T>>) -> Poll<io::Result<T>> {
        os::with(|os| {
            os.check_owner(self.owner)?;
            call(os, self.conn)
        })
    }

    fn poll_read(&self, cx: &Context<'_>, buffer: &mut ReadBuf<'_>, peeks: bool) -> Poll<io::Result<usize>> {
        let before = buffer.remaining();
        if before == 0 {
            return Poll::Ready(Ok(0));
        }
        self.poll(|os, conn| os.poll_read(conn, buffer, peeks, cx)).map_ok(|()| before - buffer.remaining())
    }

    fn poll_write(&self, cx: &Context<'_>, bytes: &[u8]) -> Poll<io::Result<usize>> {
        self.poll(|os, conn| os.poll_write(conn, bytes, cx))
    }
}

impl Drop for Socket {
    fn drop(&mut self) {
        os::try_with(|os| os.check_owner(self.owner).map(|()| os.close(self.conn)));
    }
}

/// A TCP connection to a guest or a simulated broker.
#[derive(Debug)]
pub struct TcpStream(Arc<Socket>);

/// The read half of a [`TcpStream`].
#[derive(Debug)]
pub struct OwnedReadHalf(Arc<Socket>);

/// The write half of a [`TcpStream`]. Dropping it shuts the direction down.
#[derive(Debug)]
pub struct OwnedWriteHalf(Arc<Socket>, ShutdownOnDrop);

#[derive(Debug)]
struct ShutdownOnDrop(Option<(Owner, ConnId)>);

impl Drop for ShutdownOnDrop {
    fn drop(&mut self) {
        if let Some((owner, conn)) = self.0 {
            os::try_with(|os| os.check_owner(owner).and_then(|()| os.shut_down(conn)));
        }
    }
}

/// Two halves that do not belong to the same stream.
#[derive(Debug, thiserror::Error)]
#[error("tried to reunite halves that are not from the same socket")]
pub struct ReuniteError(pub OwnedReadHalf, pub OwnedWriteHalf);

impl TcpStream {
    pub(super) fn new(owner: Owner, conn: ConnId, addresses: [SocketAddr; 2]) -> Self {
        Self(Arc::new(Socket { owner, conn, addresses }))
    }

    /// Opens a connection. It takes one round trip, and about two minutes to fail if packets are dropped.
    ///
    /// # Errors
    /// The name is unknown, nothing listens on the port, the host is unreachable, or the attempt timed out.
    pub async fn connect<A: ToSocketAddrs>(address: A) -> io::Result<Self> {
        let (owner, (conn, addresses)) =
            os::with(|os| io::Result::Ok((os.me().incarnation.owner, os.connect(address.to_socket_addr(&os.dns)?)?)))?;
        let stream = Self::new(owner, conn, addresses);
        poll_fn(|cx| stream.0.poll(|os, conn| os.poll_connected(conn, cx))).await?;
        Ok(stream)
    }

    /// Splits the stream into halves that can move to different tasks.
    pub fn into_split(self) -> (OwnedReadHalf, OwnedWriteHalf) {
        let shutdown = ShutdownOnDrop(Some((self.0.owner, self.0.conn)));
        (OwnedReadHalf(Arc::clone(&self.0)), OwnedWriteHalf(self.0, shutdown))
    }

    /// Does nothing: every write is sent at once, as with `TCP_NODELAY`.
    ///
    /// # Errors
    /// None; the signature is tokio's.
    pub fn set_nodelay(&self, _nodelay: bool) -> io::Result<()> {
        Ok(())
    }
}

impl OwnedReadHalf {
    /// Restores the stream.
    ///
    /// # Errors
    /// The halves belong to different streams.
    pub fn reunite(self, mut other: OwnedWriteHalf) -> Result<TcpStream, ReuniteError> {
        if !Arc::ptr_eq(&self.0, &other.0) {
            return Err(ReuniteError(self, other));
        }
        other.1.0 = None;
        Ok(TcpStream(self.0))
    }
}

impl OwnedWriteHalf {
    /// Restores the stream.
    ///
    /// # Errors
    /// The halves belong to different streams.
    pub fn reunite(self, other: OwnedReadHalf) -> Result<TcpStream, ReuniteError> {
        other.reunite(self)
    }
}

macro_rules! addresses {
    ($($type:ty),*) => {$(
        impl $type {
            /// Returns the address of this end.
            pub fn local_addr(&self) -> io::Result<SocketAddr> {
                Ok(self.0.addresses[0])
            }

            /// Returns the address of the other end.
            pub fn peer_addr(&self) -> io::Result<SocketAddr> {
                Ok(self.0.addresses[1])
            }
        }
    )*};
}

macro_rules! readers {
    ($($type:ty),*) => {$(
        impl $type {
            /// Waits for data, and copies it without removing it. Returns 0 at the end of the stream.
            pub async fn peek(&self, buffer: &mut [u8]) -> io::Result<usize> {
                let mut buffer = ReadBuf::new(buffer);
                poll_fn(|cx| self.poll_peek(cx, &mut buffer)).await
            }

            /// Polls for data without removing it.
            pub fn poll_peek(&self, cx: &mut Context<'_>, buffer: &mut ReadBuf<'_>) -> Poll<io::Result<usize>> {
                self.0.poll_read(cx, buffer, true)
            }

            /// Waits until a read would not block.
            pub async fn readable(&self) -> io::Result<()> {
                poll_fn(|cx| self.0.poll(|os, conn| os.poll_readable(conn, cx))).await
            }

            /// Reads without waiting, or fails with `WouldBlock`.
            pub fn try_read(&self, buffer: &mut [u8]) -> io::Result<usize> {
                without_waiting(|cx| self.0.poll_read(cx, &mut ReadBuf::new(buffer), false))
            }
        }

        impl AsyncRead for $type {
            fn poll_read(self: Pin<&mut Self>, cx: &mut Context<'_>, buffer: &mut ReadBuf<'_>) -> Poll<io::Result<()>> {
                self.0.poll_read(cx, buffer, false).map_ok(drop)
            }
        }
    )*};
}

macro_rules! writers {
    ($($type:ty),*) => {$(
        impl $type {
            /// Waits until a write would not block.
            pub async fn writable(&self) -> io::Result<()> {
                poll_fn(|cx| self.0.poll(|os, conn| os.poll_writable(conn, cx))).await
            }

            /// Writes without waiting, or fails with `WouldBlock`.
            pub fn try_write(&self, bytes: &[u8]) -> io::Result<usize> {
                without_waiting(|cx| self.0.poll_write(cx, bytes))
            }
        }

        impl AsyncWrite for $type {
            fn poll_write(self: Pin<&mut Self>, cx: &mut Context<'_>, bytes: &[u8]) -> Poll<io::Result<usize>> {
                self.0.poll_write(cx, bytes)
            }

            fn poll_flush(self: Pin<&mut Self>, _: &mut Context<'_>) -> Poll<io::Result<()>> {
                Poll::Ready(Ok(()))
            }

            fn poll_shutdown(self: Pin<&mut Self>, _: &mut Context<'_>) -> Poll<io::Result<()>> {
                self.0.poll(|os, conn| Poll::Ready(os.shut_down(conn)))
            }
        }
    )*};
}

addresses!(TcpStream, OwnedReadHalf, OwnedWriteHalf);
readers!(TcpStream, OwnedReadHalf);
writers!(TcpStream, OwnedWriteHalf);
