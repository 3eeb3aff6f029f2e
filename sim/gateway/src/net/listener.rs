//! The port through which one site reaches one broker. It accepts, refuses or ignores connections, as the virtual
//! network would.

use std::io;
use std::net::{IpAddr, Ipv4Addr, Ipv6Addr, SocketAddr};
use std::time::Duration;

use faultline_run::run::live::Reachability;
use socket2::{Domain, SockRef, Socket, Type};
use tokio::net::{TcpListener, TcpStream};
use tokio::sync::watch;

use super::ignored::Fillers;

const BACKLOG: i32 = 1_024;
/// Pause after an error, such as too many open files.
const RETRY: Duration = Duration::from_millis(100);
/// The kernel does not report the connections that it refuses. The port of a broker that is down therefore refuses them for
/// this long, and then accepts one, which the session counts and resets.
const FIRST_REFUSALS: Duration = Duration::from_secs(2);
/// The same after a counted attempt. Some clients try another broker only after a refusal, and retry within this time.
const LATER_REFUSALS: Duration = Duration::from_secs(6);
/// Connections that fill an accept queue of length 0. Linux needs one; the others are for kernels that round up.
const FILLERS: usize = 3;

/// Returns a socket that holds `address` but does not listen, so that connections are refused.
pub(super) fn bind(address: SocketAddr) -> io::Result<Socket> {
    let socket = Socket::new(Domain::for_address(address), Type::STREAM, None)?;
    socket.set_reuse_address(true)?;
    socket.set_nonblocking(true)?;
    socket.bind(&address.into())?;
    Ok(socket)
}

/// Listens on `address`, which may have port 0.
pub(super) fn listen(address: SocketAddr) -> io::Result<std::net::TcpListener> {
    let socket = bind(address)?;
    socket.listen(BACKLOG)?;
    Ok(socket.into())
}

/// Follows `state` until its sender is dropped, and passes each accepted connection or error to `accepted`.
pub(super) async fn run(
    listener: std::net::TcpListener,
    mut state: watch::Receiver<Reachability>,
    fillers: Fillers,
    accepted: impl Fn(io::Result<TcpStream>),
) -> io::Result<()> {
    let address = listener.local_addr()?;
    let mut listener = Some(TcpListener::from_std(listener)?);
    loop {
        let wanted = *state.borrow_and_update();
        tokio::select! {
            biased;
            changed = state.changed() => if changed.is_err() { return Ok(()) },
            Err(error) = hold(&mut listener, address, wanted, &fillers, &accepted) => {
                accepted(Err(error));
                tokio::time::sleep(RETRY).await;
            }
        }
    }
}

/// Keeps the port in one state. Returns only on an error.
async fn hold(
    listener: &mut Option<TcpListener>,
    address: SocketAddr,
    state: Reachability,
    fillers: &Fillers,
    accepted: &impl Fn(io::Result<TcpStream>),
) -> io::Result<()> {
    if state == Reachability::Refused {
        return refuse(listener, address, accepted).await;
    }
    let listener = match listener {
        Some(listener) => listener,
        None => listener.insert(TcpListener::from_std(listen(address)?)?),
    };
    if state == Reachability::Silent {
        // Linux drops a SYN while the accept queue is full. Unlike a packet filter, that needs no privilege.
        SockRef::from(&*listener).listen(0)?;
        let _fillers = (0..FILLERS).map(|_| filler(address, fillers)).collect::<io::Result<Vec<_>>>()?;
        return std::future::pending().await;
    }
    SockRef::from(&*listener).listen(BACKLOG)?;
    loop {
        accepted(Ok(listener.accept().await?.0));
    }
}

async fn refuse(
    listener: &mut Option<TcpListener>,
    address: SocketAddr,
    accepted: &impl Fn(io::Result<TcpStream>),
) -> io::Result<()> {
    let mut pause = FIRST_REFUSALS;
    loop {
        // A child process has a copy of the socket until its `exec`, which would keep listening. Only Linux can end that.
        if let Some(old) = listener.take()
            && cfg!(target_os = "linux")
        {
            SockRef::from(&old).shutdown(std::net::Shutdown::Read)?;
        }
        let reserved = bind(address)?;
        tokio::time::sleep(pause).await;

        reserved.listen(BACKLOG)?;
        let listener = listener.insert(TcpListener::from_std(reserved.into())?);
        accepted(Ok(listener.accept().await?.0));
        pause = LATER_REFUSALS;
    }
}

/// Starts a connection to the gateway's own port. It sends nothing, so it never reaches the simulation.
fn filler(mut address: SocketAddr, fillers: &Fillers) -> io::Result<Socket> {
    match address.ip() {
        IpAddr::V4(Ipv4Addr::UNSPECIFIED) => address.set_ip(Ipv4Addr::LOCALHOST.into()),
        IpAddr::V6(Ipv6Addr::UNSPECIFIED) => address.set_ip(Ipv6Addr::LOCALHOST.into()),
        _ => {}
    }
    let socket = Socket::new(Domain::for_address(address), Type::STREAM, None)?;
    socket.set_nonblocking(true)?;
    // The expected result is EINPROGRESS. After any other, the port accepts connections and holds their bytes instead.
    if let Err(error) = socket.connect(&address.into()) {
        tracing::trace!(%address, %error, "filling the accept queue");
    }
    if let Some(local) = socket.local_addr()?.as_socket() {
        fillers.add(local.port(), address.port());
    }
    Ok(socket)
}
