//! Remote calls over TCP, with one line of JSON per request and per reply.

use std::fmt::Display;
use std::io;
use std::time::Duration;

use faultline_guest::net::{TcpListener, TcpStream};
use serde::Serialize;
use serde::de::DeserializeOwned;
use tokio::io::{AsyncBufReadExt, AsyncWriteExt, BufReader};
use tokio::time::{sleep, timeout};

const RETRY_DELAY: Duration = Duration::from_millis(250);

/// A client of one server. It connects on demand, and again after a failure.
pub(crate) struct Client {
    address: String,
    connection: Option<BufReader<TcpStream>>,
}

impl Client {
    pub(crate) fn new(host: &str, port: u16) -> Self {
        Self { address: format!("{host}:{port}"), connection: None }
    }

    /// Sends a request and waits for the reply, for `limit` at most.
    pub(crate) async fn call<R: DeserializeOwned>(
        &mut self,
        request: &impl Serialize,
        limit: Duration,
    ) -> io::Result<R> {
        let line = timeout(limit, self.exchange(&encode(request)?)).await??;
        serde_json::from_str::<Result<R, String>>(&line)?.map_err(io::Error::other)
    }

    async fn exchange(&mut self, request: &[u8]) -> io::Result<String> {
        // A cancelled call drops the connection, so that its late reply is not mistaken for the next one.
        let mut connection = match self.connection.take() {
            Some(connection) => connection,
            None => BufReader::new(TcpStream::connect(self.address.as_str()).await?),
        };
        connection.write_all(request).await?;
        let line = read_line(&mut connection).await?;
        self.connection = Some(connection);
        Ok(line)
    }

    /// Repeats an idempotent call until it succeeds.
    pub(crate) async fn retry(&mut self, request: &impl Serialize, limit: Duration) {
        while self.call::<()>(request, limit).await.is_err() {
            back_off().await;
        }
    }
}

/// Waits before the next attempt of a failed call.
pub(crate) async fn back_off() {
    sleep(RETRY_DELAY).await;
}

/// An encoded reply.
pub(crate) struct Reply(serde_json::Result<Vec<u8>>);

impl Reply {
    pub(crate) fn new(result: Result<impl Serialize, impl Display>) -> Self {
        Self(encode(&result.map_err(|error| error.to_string())))
    }

    pub(crate) fn ok(value: impl Serialize) -> Self {
        Self::new(Ok::<_, String>(value))
    }
}

/// Answers requests on `port` until the listener fails.
pub(crate) async fn serve<Q, F>(port: u16, handle: impl Fn(Q) -> F + Clone + Send + 'static) -> io::Result<()>
where
    Q: DeserializeOwned + Send + 'static,
    F: Future<Output = Reply> + Send + 'static,
{
    let listener = TcpListener::bind(("0.0.0.0", port)).await?;
    loop {
        let (stream, _) = listener.accept().await?;
        // An error closes the connection, which is how the caller learns of it.
        tokio::spawn(serve_connection(BufReader::new(stream), handle.clone()));
    }
}

async fn serve_connection<Q: DeserializeOwned, F: Future<Output = Reply>>(
    mut connection: BufReader<TcpStream>,
    handle: impl Fn(Q) -> F,
) -> io::Result<()> {
    loop {
        let request = serde_json::from_str(&read_line(&mut connection).await?)?;
        let reply = handle(request);
        connection.write_all(&reply.await.0?).await?;
    }
}

/// Encodes a value as one line of JSON.
pub(crate) fn encode(value: &impl Serialize) -> serde_json::Result<Vec<u8>> {
    let mut line = serde_json::to_vec(value)?;
    line.push(b'\n');
    Ok(line)
}

async fn read_line(connection: &mut BufReader<TcpStream>) -> io::Result<String> {
    let mut line = String::new();
    connection.read_line(&mut line).await?;
    if line.ends_with('\n') { Ok(line) } else { Err(io::ErrorKind::UnexpectedEof.into()) }
}
