//! One connection of a modelled client.

use std::io::ErrorKind;

use faultline_cluster::messages::{In, Message};
use faultline_types::id::ConnId;
use faultline_types::kafka::config::Acks;
use faultline_types::kafka::protocol::{Body, Frame, Request, Response};
use faultline_types::process::CloseReason;
use tokio::net::TcpStream;
use tokio::sync::mpsc::{UnboundedReceiver, UnboundedSender, unbounded_channel};
use tokio::task::{JoinHandle, spawn_local};

use super::data::Codec;
use crate::Error;
use crate::connection::{Connection, read_frame, write_frame};

/// A connection. Dropping it closes the socket, whose kernel still retransmits what was written.
pub(super) struct Link {
    frames: UnboundedSender<Frame>,
    task: JoinHandle<()>,
}

impl Link {
    /// Connects to a listener, and reports the connection's events to `inputs`.
    pub(super) fn open(conn: ConnId, listener: String, codec: Codec, inputs: UnboundedSender<In>) -> Self {
        let (frames, outbox) = unbounded_channel();
        // A client that has exited needs no further input.
        let deliver = move |input| _ = inputs.send(input);
        let task = spawn_local(async move {
            let reason = match TcpStream::connect(&listener).await {
                Ok(socket) => {
                    deliver(In::Opened { conn });
                    let respond =
                        |id, it| deliver(In::Message { conn, message: Message::Kafka(Frame::response(id, it)) });
                    let serve = async {
                        serve(codec.cluster.brokers.handshake(socket, &listener).await?, &codec, outbox, respond).await
                    };
                    // The client would retry forever, and the run would report an outage of the cluster.
                    if let Err(error @ Error::Invalid(_)) = serve.await {
                        codec.cluster.fail(error.about(&listener));
                    }
                    CloseReason::Reset
                }
                Err(error) if error.kind() == ErrorKind::ConnectionRefused => CloseReason::Refused,
                Err(error) if error.kind() == ErrorKind::TimedOut => CloseReason::TimedOut,
                Err(_) => CloseReason::Unreachable,
            };
            deliver(In::Closed { conn, reason });
        });
        Self { frames, task }
    }

    /// Sends a request. Like a write to a dying socket, this does nothing if the connection is gone.
    pub(super) fn send(&self, frame: Frame) {
        let _ = self.frames.send(frame);
    }
}

impl Drop for Link {
    fn drop(&mut self) {
        self.task.abort();
    }
}

/// Writes requests without waiting for responses, which Kafka sends in the same order.
async fn serve(
    connection: Connection,
    codec: &Codec,
    mut outbox: UnboundedReceiver<Frame>,
    respond: impl Fn(u32, Response),
) -> Result<(), Error> {
    let Connection { stream, mut encoder, .. } = connection;
    let (mut reader, mut writer) = tokio::io::split(stream);
    let (expect, mut expected) = unbounded_channel();
    let write = async {
        while let Some(Frame { correlation, body: Body::Request(request), .. }) = outbox.recv().await {
            if request == Request::ApiVersions {
                // The handshake has just exchanged them.
                respond(correlation, Response::ApiVersions);
                continue;
            }
            let (frame, decode) = codec.encode(&request, &mut encoder)?;
            if !matches!(&request, Request::Produce(produce) if produce.acks == Acks::None) {
                let _ = expect.send((correlation, decode));
            }
            write_frame(&mut writer, &frame).await?;
        }
        Ok(())
    };
    let read = async {
        loop {
            let frame = read_frame(&mut reader).await?;
            let (correlation, decode) =
                expected.try_recv().map_err(|_| Error::Invalid("a response has no request".into()))?;
            respond(correlation, decode(frame)?);
        }
    };
    tokio::select! { result = write => result, result = read => result }
}
