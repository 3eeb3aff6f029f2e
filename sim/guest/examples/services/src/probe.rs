//! Probes that measure the effect of packet loss on DNS-style queries over UDP and on TCP handshakes.

use std::io;
use std::time::Duration;

use faultline_guest::net::{TcpListener, TcpStream, UdpSocket};
use faultline_guest::{self as guest, Phase, Result};
use tokio::time::{sleep, timeout};

const ADDRESS: &str = "responder:53";
const PROBE_INTERVAL: Duration = Duration::from_millis(50);
const QUERY_ATTEMPTS: u32 = 3;
const QUERY_TIMEOUT: Duration = Duration::from_millis(500);
/// Shorter than TCP's first retransmission timeout of 1 s, so one lost packet fails the handshake.
const HANDSHAKE_TIMEOUT: Duration = Duration::from_millis(500);

/// Echoes datagrams and accepts connections.
pub(crate) async fn responder() -> Result {
    let socket = UdpSocket::bind("0.0.0.0:53").await?;
    let listener = TcpListener::bind("0.0.0.0:53").await?;
    let mut buffer = [0; 512];
    loop {
        tokio::select! {
            received = socket.recv_from(&mut buffer) => {
                let (length, peer) = received?;
                socket.send_to(&buffer[..length], peer).await?;
            }
            accepted = listener.accept() => drop(accepted?),
        }
    }
}

pub(crate) async fn prober() -> Result {
    while guest::phase() < Phase::Final {
        tokio::spawn(guest::measure("query", query()));
        tokio::spawn(guest::measure("handshake", handshake()));
        sleep(PROBE_INTERVAL).await;
    }
    Ok(())
}

async fn query() -> io::Result<()> {
    // Each query has its own port, so it cannot receive the late answer to another.
    let socket = UdpSocket::bind("0.0.0.0:0").await?;
    for _ in 0..QUERY_ATTEMPTS {
        socket.send_to(b"orders.internal", ADDRESS).await?;
        if let Ok(answer) = timeout(QUERY_TIMEOUT, socket.recv(&mut [0; 512])).await {
            return answer.map(drop);
        }
    }
    Err(io::ErrorKind::TimedOut.into())
}

async fn handshake() -> io::Result<()> {
    timeout(HANDSHAKE_TIMEOUT, TcpStream::connect(ADDRESS)).await?.map(drop)
}
