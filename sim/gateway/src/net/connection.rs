//! One real connection: splits its input into frames, and writes its responses.

use std::io;
use std::time::Duration;

use bytes::Bytes;
use faultline_types::application::Socket;
use faultline_types::id::BrokerId;
use socket2::SockRef;
use tokio::io::{AsyncBufReadExt, AsyncRead, AsyncReadExt, AsyncWrite, AsyncWriteExt, BufReader};
use tokio::net::TcpStream;
use tokio::sync::{Semaphore, SemaphorePermit, mpsc};
use tokio::time::timeout;

use super::Event;
use super::handshake::{self, wrong_protocol};
use crate::security::Security;
use crate::session::Outgoing;

/// The default of `socket.request.max.bytes`.
const MAX_FRAME: usize = 100 << 20;
/// Time within which a frame must make progress once it has begun.
const FRAME_TIMEOUT: Duration = Duration::from_secs(30);
/// Maximum size of a connection's unanswered requests, as Linux's largest send buffer (`tcp_wmem`). Beyond it the
/// gateway stops reading, so that the client's own buffer fills.
const MAX_IN_FLIGHT: u32 = 4 << 20;
/// Minimum share of [`MAX_IN_FLIGHT`] that a request takes.
const MIN_COST: u32 = 1 << 10;
/// A frame's buffer grows by at most this much ahead of its bytes, whatever its length prefix claims.
const CHUNK: usize = 1 << 20;

/// Serves a connection until either side closes it.
pub(super) async fn run(
    mut stream: TcpStream,
    socket: Socket,
    site: usize,
    broker: BrokerId,
    security: Security,
    events: mpsc::Sender<Event>,
) {
    let (out, outgoing) = mpsc::unbounded_channel();
    let opened = Event::Opened { socket, site, broker, security: security.clone(), out };
    if stream.set_nodelay(true).is_err() || events.send(opened).await.is_err() {
        return;
    }
    let served = async {
        handshake::check_protocol(&stream, &security).await?;
        let Some(tls) = &security.tls else { return exchange(&mut stream, socket, outgoing, &events).await };
        events.send(Event::TlsBegan { site }).await.map_err(|_| io::ErrorKind::BrokenPipe)?;
        let mut stream = handshake::accept(&mut stream, tls).await?;
        if !stream.fill_buf().await?.is_empty() {
            events.send(Event::TlsUsed).await.map_err(|_| io::ErrorKind::BrokenPipe)?;
        }
        exchange(stream, socket, outgoing, &events).await
    };
    let invalid = match served.await {
        Ok(Outgoing::Reset) => SockRef::from(&stream).set_linger(Some(Duration::ZERO)).err().and(None),
        Err(error) if error.kind() == io::ErrorKind::InvalidData => Some(error),
        ended => {
            tracing::debug!(socket = socket.0, ?ended, "connection ended");
            None
        }
    };
    drop(stream);
    // The session may have ended, and then needs no event.
    let _ = events.send(Event::Closed { socket, invalid }).await;
}

/// Passes requests and responses on, and returns the way in which the connection is to be closed.
async fn exchange(
    stream: impl AsyncRead + AsyncWrite,
    socket: Socket,
    outgoing: mpsc::UnboundedReceiver<Outgoing>,
    events: &mpsc::Sender<Event>,
) -> io::Result<Outgoing> {
    let in_flight = Semaphore::new(MAX_IN_FLIGHT as usize);
    let (unanswered, answered) = mpsc::unbounded_channel();
    let (reader, writer) = tokio::io::split(stream);
    tokio::select! {
        read = read_frames(BufReader::new(reader), socket, &in_flight, unanswered, events) => read.map(|()| Outgoing::Close),
        written = write_frames(writer, outgoing, answered) => written,
    }
}

async fn read_frames<'a>(
    mut reader: impl AsyncRead + Unpin,
    socket: Socket,
    in_flight: &'a Semaphore,
    unanswered: mpsc::UnboundedSender<SemaphorePermit<'a>>,
    events: &mpsc::Sender<Event>,
) -> io::Result<()> {
    while let Some(frame) = read_frame(&mut reader).await? {
        let cost = (frame.len() as u32).clamp(MIN_COST, MAX_IN_FLIGHT);
        let permit = in_flight.acquire_many(cost).await.map_err(io::Error::other)?;
        if unanswered.send(permit).is_err() || events.send(Event::Frame { socket, frame }).await.is_err() {
            break;
        }
    }
    Ok(())
}

/// Reads a frame without its length prefix; `None` if the client has closed the connection between frames.
pub(crate) async fn read_frame(reader: &mut (impl AsyncRead + Unpin)) -> io::Result<Option<Bytes>> {
    let mut prefix = vec![0];
    if reader.read(&mut prefix).await? == 0 {
        return Ok(None);
    }
    fill(reader, &mut prefix, 4).await?;
    let length = i32::from_be_bytes([prefix[0], prefix[1], prefix[2], prefix[3]]);
    let Some(length) = usize::try_from(length).ok().filter(|length| *length <= MAX_FRAME) else {
        let hint = if prefix.iter().all(|byte| byte.is_ascii_uppercase() || *byte == b' ') {
            "this looks like HTTP, whose address is in FAULTLINE_API"
        } else {
            "this port speaks only Kafka's protocol"
        };
        return Err(wrong_protocol(format!(
            "a frame of {length} bytes is outside the limit of 0 to {MAX_FRAME}; {hint}"
        )));
    };
    let mut frame = Vec::new();
    fill(reader, &mut frame, length).await?;
    Ok(Some(frame.into()))
}

/// Reads until `buffer` has `length` bytes.
async fn fill(reader: &mut (impl AsyncRead + Unpin), buffer: &mut Vec<u8>, length: usize) -> io::Result<()> {
    while buffer.len() < length {
        let missing = length - buffer.len();
        if buffer.len() == buffer.capacity() {
            buffer.reserve_exact(missing.min(CHUNK.max(buffer.len())));
        }
        match timeout(FRAME_TIMEOUT, (&mut *reader).take(missing as u64).read_buf(buffer)).await {
            Ok(Ok(0)) => return Err(invalid("it ended in the middle of a frame".to_owned())),
            Ok(read) => drop(read?),
            Err(_) => return Err(invalid(format!("it stopped for {FRAME_TIMEOUT:?} in the middle of a frame"))),
        }
    }
    Ok(())
}

fn invalid(why: String) -> io::Error {
    io::Error::new(io::ErrorKind::InvalidData, why)
}

/// Writes responses, and returns the way in which the connection is to be closed.
async fn write_frames(
    mut writer: impl AsyncWrite + Unpin,
    mut outgoing: mpsc::UnboundedReceiver<Outgoing>,
    mut permits: mpsc::UnboundedReceiver<SemaphorePermit<'_>>,
) -> io::Result<Outgoing> {
    loop {
        match outgoing.recv().await.unwrap_or(Outgoing::Close) {
            Outgoing::Response(frame) => writer.write_all(&frame).await?,
            Outgoing::Close => return writer.shutdown().await.map(|()| Outgoing::Close),
            Outgoing::Reset => return Ok(Outgoing::Reset),
        }
        writer.flush().await?;
        drop(permits.recv().await);
    }
}
