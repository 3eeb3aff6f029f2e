//! An executable with guests, for the tests of the command line.

use std::error::Error;
use std::process::ExitCode;
use std::sync::atomic::{AtomicU64, Ordering};
use std::time::Duration;

use faultline_guest::net::UdpSocket;
use faultline_guest::{self as guest, Guests, Phase, Result};
use tokio::time::{Instant, sleep, timeout};

const SECOND: Duration = Duration::from_secs(1);

async fn echo() -> Result {
    let socket = UdpSocket::bind("0.0.0.0:7").await?;
    guest::announce("leader", 1);
    loop {
        let (_, from) = socket.recv_from(&mut [0; 8]).await?;
        socket.send_to(b"pong", from).await?;
    }
}

/// Pings once a second. The option `patience` is the number of seconds for which `echo` may be silent.
async fn pinger() -> Result {
    let seconds = |name| guest::option(name).ok_or("missing option")?.parse::<u32>().map_err(Box::<dyn Error>::from);
    let limit = SECOND * seconds("timeout")?;
    let patience = SECOND * seconds("patience")?;
    let socket = UdpSocket::bind("0.0.0.0:0").await?;
    let mut answered = Instant::now();
    while guest::phase() < Phase::Final {
        socket.send_to(b"ping", "echo:7").await?;
        if guest::measure("ping", timeout(limit, socket.recv_from(&mut [0; 8]))).await.is_ok() {
            answered = Instant::now();
        }
        guest::invariant("answered", answered.elapsed() < patience, || "echo is silent");
        sleep(SECOND).await;
    }
    Ok(())
}

/// Fails at a time that depends on a static, and so on the earlier runs of the process.
async fn flaky() -> Result {
    static STARTS: AtomicU64 = AtomicU64::new(0);
    guest::reached(Phase::Faults).await;
    sleep(Duration::from_millis(1 + STARTS.fetch_add(1, Ordering::Relaxed))).await;
    Err("gave up".into())
}

fn main() -> ExitCode {
    let guests = Guests::new().host("echo", echo).host("idle", std::future::pending);
    guests.client("pinger", pinger).client("flaky", flaky).main()
}
