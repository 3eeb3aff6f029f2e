//! Polls a ZooKeeper server's role with `srvr`, the one four-letter word that is enabled by default.

use faultline_bridge::observe::history::Saw;
use faultline_types::id::Zxid;
use faultline_types::observation::ZkRole;
use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::net::TcpStream;

use super::{INTERVAL, TIMEOUT};
use crate::connection::within;
use crate::{Error, output};

/// Size limit of a response, which has a dozen short lines.
const MAX_RESPONSE: u64 = 16_384;

/// Records each change of the server's role or epoch.
pub(crate) async fn watch(name: String, endpoint: String) {
    let mut last = None;
    loop {
        let status = status(&endpoint).await.ok();
        let key = status.map(|(role, zxid)| (role, zxid.0 >> 32));
        if last.replace(key) != Some(key) {
            output::see(&name, status.map_or(Saw::Unreachable, |(role, zxid)| Saw::Role { role, zxid }));
        }
        tokio::time::sleep(INTERVAL * 2).await;
    }
}

pub(crate) async fn status(endpoint: &str) -> Result<(ZkRole, Zxid), Error> {
    let ask = async {
        let mut socket = TcpStream::connect(endpoint).await?;
        let mut response = String::new();
        socket.write_all(b"srvr").await?;
        socket.take(MAX_RESPONSE).read_to_string(&mut response).await?;
        Ok::<_, std::io::Error>(response)
    };
    let response = within(TIMEOUT, async { ask.await.map_err(|error| Error::Unavailable(error.to_string())) }).await?;
    let field = |label| response.lines().find_map(|line| line.strip_prefix(label));
    let role = match field("Mode: ") {
        Some("leader" | "standalone") => ZkRole::Leading,
        Some(_) => ZkRole::Following,
        None if response.contains("not currently serving") => ZkRole::Looking,
        None => return Err(Error::Invalid("it does not answer `srvr`; check 4lw.commands.whitelist".to_owned())),
    };
    Ok((role, Zxid(field("Zxid: 0x").and_then(|hex| u64::from_str_radix(hex, 16).ok()).unwrap_or(0))))
}
