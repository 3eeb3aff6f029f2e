//! One real connection: splits its input into frames, and writes its responses.

use std::io;
use std::time::Duration;

use bytes::Bytes;
use faultline_types::application::Socket;
use faultline_types::id::BrokerId;
use socket2::SockRef;
use tokio::io::{AsyncRead, AsyncReadExt, AsyncWrite, AsyncWriteExt, BufReader};
use tokio::net::TcpStream;
use tokio::sync::{Semaphore, mpsc};
use tokio::time::timeout;

use super::Event;
use crate::session::Outgoing;

/// The default of `socket.request.max.bytes`.
const MAX_FRAME: usize = 100 << 20;
/// Time within which a frame must make progress once it has begun.
const FRAME_TIMEOUT: Duration = Duration::from_secs(30);
/// Maximum number of unanswered requests. Beyond it the gateway stops reading, so that the client's send buffer fills.
const MAX_IN_FLIGHT: usize = 64;
/// A frame's buffer grows by at most this much ahead of its bytes, whatever its length prefix claims.
const CHUNK: usize = 1 << 20;

/// Serves a connection until either side closes it.
pub(super) async fn run(
    mut stream: TcpStream,
    socket: Socket,
    (site, broker): (usize, BrokerId),
    events: mpsc::Sender<Event>,
) {
    let (out, outgoing) = mpsc::unbounded_channel();
    if stream.set_nodelay(true).is_err() || events.send(Event::Opened { socket, site, broker, out }).await.is_err() {
        return;
    }
    let in_flight = Semaphore::new(MAX_IN_FLIGHT);
    let (reader, writer) = stream.split();
    let ended = tokio::select! {
        read = read_frames(BufReader::new(reader), socket, &in_flight, &events) => read.map(|()| Outgoing::Close),
        written = write_frames(writer, outgoing, &in_flight) => written,
    };
    let invalid = match ended {
        Ok(Outgoing::Reset) => SockRef::from(&stream).set_linger(Some(Duration::ZERO)).err().and(None),
        Err(error) if error.kind() == io::ErrorKind::InvalidData => Some(error.to_string()),
        ended => {
            tracing::debug!(socket = socket.0, ?ended, "connection ended");
            None
        }
    };
    drop(stream);
    // The session may have ended, and then needs no event.
    let _ = events.send(Event::Closed { socket, invalid }).await;
}

async fn read_frames(
    mut reader: impl AsyncRead + Unpin,
    socket: Socket,
    in_flight: &Semaphore,
    events: &mpsc::Sender<Event>,
) -> io::Result<()> {
    while let Some(frame) = read_frame(&mut reader).await? {
        in_flight.acquire().await.map_err(io::Error::other)?.forget();
        if events.send(Event::Frame { socket, frame }).await.is_err() {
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
        let hint = if prefix.starts_with(&[0x16, 0x03]) {
            "; this looks like TLS, so set security.protocol=PLAINTEXT"
        } else {
            ""
        };
        return Err(invalid(format!("a frame of {length} bytes is outside the limit of 0 to {MAX_FRAME}{hint}")));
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
    in_flight: &Semaphore,
) -> io::Result<Outgoing> {
    loop {
        match outgoing.recv().await.unwrap_or(Outgoing::Close) {
            Outgoing::Response(frame) => writer.write_all(&frame).await?,
            end => return Ok(end),
        }
        in_flight.add_permits(1);
    }
}
