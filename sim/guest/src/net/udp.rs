//! The UDP socket.

use std::future::poll_fn;
use std::io::{self, ErrorKind};
use std::net::{IpAddr, Ipv4Addr, Ipv6Addr, SocketAddr};
use std::task::{Context, Poll};

use crate::ToSocketAddrs;
use crate::os::{self, Os, Owner, udp::Socket};

/// A UDP socket. Datagrams may be lost, duplicated and reordered, and a full receive queue drops them.
///
/// Every method fails if the socket belongs to another guest.
#[derive(Debug)]
pub struct UdpSocket {
    owner: Owner,
    address: SocketAddr,
}

impl UdpSocket {
    /// Binds the host's own, unspecified or loopback address. Port 0 selects a free port.
    ///
    /// # Errors
    /// The address belongs to another host, or the port is in use on this one.
    pub async fn bind<A: ToSocketAddrs>(address: A) -> io::Result<Self> {
        os::with(|os| {
            Ok(Self { address: os.bind_udp(address.to_socket_addr(&os.dns)?)?, owner: os.me().incarnation.owner })
        })
    }

    fn with_os<T>(&self, call: impl FnOnce(&mut Os) -> io::Result<T>) -> io::Result<T> {
        os::with(|os| os.check_owner(self.owner).and_then(|()| call(os)))
    }

    fn with<T>(&self, call: impl FnOnce(&mut Socket) -> T) -> io::Result<T> {
        self.with_os(|os| os.udp_socket(self.address.port()).map(call))
    }

    /// Returns the address that the socket is bound to.
    pub fn local_addr(&self) -> io::Result<SocketAddr> {
        Ok(self.address)
    }

    /// Returns the address that the socket is connected to.
    pub fn peer_addr(&self) -> io::Result<SocketAddr> {
        self.with(|socket| socket.peer)?.ok_or_else(|| ErrorKind::NotConnected.into())
    }

    /// Sets the destination of [`UdpSocket::send`], and drops datagrams from other senders.
    pub async fn connect<A: ToSocketAddrs>(&self, address: A) -> io::Result<()> {
        let peer = self.with_os(|os| address.to_socket_addr(&os.dns))?;
        self.with(|socket| socket.peer = Some(peer))
    }

    /// Sends a datagram to the connected address.
    pub async fn send(&self, bytes: &[u8]) -> io::Result<usize> {
        self.try_send(bytes)
    }

    /// Like [`UdpSocket::send`], which never waits either.
    pub fn try_send(&self, bytes: &[u8]) -> io::Result<usize> {
        self.try_send_to(bytes, self.peer_addr()?)
    }

    /// Sends a datagram. It is no error if nothing receives it.
    ///
    /// # Errors
    /// The name is unknown, the datagram is too large, or it is a broadcast that has not been enabled.
    pub async fn send_to<A: ToSocketAddrs>(&self, bytes: &[u8], target: A) -> io::Result<usize> {
        self.try_send_to(bytes, target)
    }

    /// Like [`UdpSocket::send_to`], which never waits either.
    pub fn try_send_to<A: ToSocketAddrs>(&self, bytes: &[u8], target: A) -> io::Result<usize> {
        self.with_os(|os| os.send_udp(self.address.port(), target.to_socket_addr(&os.dns)?, bytes))?;
        Ok(bytes.len())
    }

    /// Returns at once, since sending never waits.
    pub async fn writable(&self) -> io::Result<()> {
        Ok(())
    }

    fn poll_readable(&self, cx: &Context<'_>) -> Poll<io::Result<()>> {
        self.with(|socket| {
            if !socket.unread.is_empty() {
                return Poll::Ready(Ok(()));
            }
            socket.readers.add(cx);
            Poll::Pending
        })?
    }

    /// Waits until a datagram is queued.
    pub async fn readable(&self) -> io::Result<()> {
        poll_fn(|cx| self.poll_readable(cx)).await
    }

    /// Waits for a datagram, and returns its length and sender. What does not fit in `buffer` is dropped.
    pub async fn recv_from(&self, buffer: &mut [u8]) -> io::Result<(usize, SocketAddr)> {
        self.readable().await?;
        self.try_recv_from(buffer)
    }

    /// Like [`UdpSocket::recv_from`], without the sender.
    pub async fn recv(&self, buffer: &mut [u8]) -> io::Result<usize> {
        self.recv_from(buffer).await.map(|(length, _)| length)
    }

    /// Receives without waiting, or fails with `WouldBlock`.
    pub fn try_recv_from(&self, buffer: &mut [u8]) -> io::Result<(usize, SocketAddr)> {
        let (bytes, from) = self.with(|socket| socket.unread.pop_front())?.ok_or(ErrorKind::WouldBlock)?;
        let length = buffer.len().min(bytes.len());
        buffer[..length].copy_from_slice(&bytes[..length]);
        Ok((length, from))
    }

    /// Like [`UdpSocket::try_recv_from`], without the sender.
    pub fn try_recv(&self, buffer: &mut [u8]) -> io::Result<usize> {
        self.try_recv_from(buffer).map(|(length, _)| length)
    }

    /// Returns whether the socket may send to `255.255.255.255`.
    pub fn broadcast(&self) -> io::Result<bool> {
        self.with(|socket| socket.broadcasts)
    }

    /// Allows or forbids broadcasts, which reach all sites.
    pub fn set_broadcast(&self, on: bool) -> io::Result<()> {
        self.with(|socket| socket.broadcasts = on)
    }

    /// Returns whether the socket receives multicast datagrams from its own host.
    pub fn multicast_loop_v4(&self) -> io::Result<bool> {
        self.with(|socket| socket.loops_multicast)
    }

    /// Sets [`UdpSocket::multicast_loop_v4`].
    pub fn set_multicast_loop_v4(&self, on: bool) -> io::Result<()> {
        self.with(|socket| socket.loops_multicast = on)
    }

    /// Same as [`UdpSocket::multicast_loop_v4`].
    pub fn multicast_loop_v6(&self) -> io::Result<bool> {
        self.multicast_loop_v4()
    }

    /// Same as [`UdpSocket::set_multicast_loop_v4`].
    pub fn set_multicast_loop_v6(&self, on: bool) -> io::Result<()> {
        self.set_multicast_loop_v4(on)
    }

    /// Joins a multicast group, which spans all sites. A host has one interface, so that argument is ignored.
    pub fn join_multicast_v4(&self, group: Ipv4Addr, _interface: Ipv4Addr) -> io::Result<()> {
        self.set_member(group.into(), true)
    }

    /// Like [`UdpSocket::join_multicast_v4`].
    pub fn join_multicast_v6(&self, group: &Ipv6Addr, _interface: u32) -> io::Result<()> {
        self.set_member((*group).into(), true)
    }

    /// Leaves a multicast group.
    pub fn leave_multicast_v4(&self, group: Ipv4Addr, _interface: Ipv4Addr) -> io::Result<()> {
        self.set_member(group.into(), false)
    }

    /// Leaves a multicast group.
    pub fn leave_multicast_v6(&self, group: &Ipv6Addr, _interface: u32) -> io::Result<()> {
        self.set_member((*group).into(), false)
    }

    fn set_member(&self, group: IpAddr, joins: bool) -> io::Result<()> {
        if !group.is_multicast() {
            return Err(io::Error::new(ErrorKind::InvalidInput, format!("{group} is not a multicast address")));
        }
        let was_member = self.with(|it| if joins { !it.groups.insert(group) } else { it.groups.remove(&group) })?;
        match joins || was_member {
            true => Ok(()),
            false => Err(io::Error::new(ErrorKind::AddrNotAvailable, format!("the socket has not joined {group}"))),
        }
    }
}

impl Drop for UdpSocket {
    fn drop(&mut self) {
        os::try_with(|os| os.check_owner(self.owner).map(|()| os.close_udp(self.address.port())));
    }
}
