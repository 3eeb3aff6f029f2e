//! samsa's transport on the simulated network.

use std::io;
use std::sync::Arc;

use async_trait::async_trait;
use faultline_guest as guest;
use faultline_guest::net::TcpStream;
use samsa::prelude::bytes::BytesMut;
use samsa::prelude::encode::ToByte;
use samsa::prelude::{BrokerAddress, BrokerConnection, Error, Result};
use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::sync::{Mutex, MutexGuard, OnceCell};

/// Picks one of the `bootstrap_servers` at random, so that a retry can avoid an unreachable broker.
pub(crate) fn bootstrap_server() -> guest::Result<String> {
    let servers = guest::option("bootstrap_servers").ok_or("the option `bootstrap_servers` is missing")?;
    let servers: Vec<&str> = servers.split(',').collect();
    Ok(servers[(guest::random() % servers.len() as u64) as usize].to_owned())
}

/// A connection to one broker, shared by its clones.
///
/// It connects on first use: samsa creates one for every broker in the metadata, and gives up if any of them fails.
#[derive(Clone, Debug)]
pub(crate) struct Connection {
    address: String,
    stream: Arc<OnceCell<Mutex<TcpStream>>>,
}

impl Connection {
    async fn stream(&self) -> io::Result<MutexGuard<'_, TcpStream>> {
        let connect = || async { TcpStream::connect(self.address.as_str()).await.map(Mutex::new) };
        Ok(self.stream.get_or_try_init(connect).await?.lock().await)
    }

    async fn write_frame(&self, body: &[u8]) -> io::Result<()> {
        let length = i32::try_from(body.len()).map_err(io::Error::other)?;
        self.stream().await?.write_all(&[&length.to_be_bytes(), body].concat()).await
    }

    async fn read_frame(&self) -> io::Result<BytesMut> {
        let mut stream = self.stream().await?;
        let mut body = BytesMut::zeroed(stream.read_u32().await? as usize);
        stream.read_exact(&mut body).await?;
        Ok(body)
    }
}

#[async_trait]
impl BrokerConnection for Connection {
    /// The bootstrap server, as `host:port`.
    type ConnConfig = String;

    async fn new(address: String) -> Result<Self> {
        Ok(Self { address, stream: Arc::default() })
    }

    async fn from_addr(_: String, broker: BrokerAddress) -> Result<Self> {
        Self::new(format!("{}:{}", broker.host, broker.port)).await
    }

    async fn send_request<R: ToByte + Sync + Send>(&mut self, request: &R) -> Result<()> {
        let mut body = Vec::new();
        request.encode(&mut body)?;
        self.write_frame(&body).await.map_err(|error| Error::IoError(error.kind()))
    }

    async fn receive_response(&mut self) -> Result<BytesMut> {
        self.read_frame().await.map_err(|error| Error::IoError(error.kind()))
    }
}
