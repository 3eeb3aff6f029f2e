//! The client end of the stream. It sends a sample every second, and reconnects when the stream fails.

use std::convert::Infallible;
use std::time::Duration;

use faultline_guest::net::Connector;
use faultline_guest::{self as guest, Phase, Result};
use tokio::sync::mpsc;
use tokio::time::{Instant, interval, sleep};
use tokio_stream::wrappers::ReceiverStream;
use tonic::Request;
use tonic::client::Grpc;
use tonic::codegen::http::uri::PathAndQuery;
use tonic::transport::Endpoint;
use tonic_prost::ProstCodec;

use super::{Ack, KEEPALIVE_TIMEOUT, PUSH_PATH, Sample};
use crate::option;

const SAMPLE_INTERVAL: Duration = Duration::from_secs(1);
const CONNECT_TIMEOUT: Duration = Duration::from_secs(3);
const RECONNECT_DELAY: Duration = Duration::from_secs(1);
/// Time without an acknowledgement after which the stream is reported as half-closed.
const ACK_OVERDUE: Duration = Duration::from_secs(3);

/// The sender's view of the stream.
#[derive(Clone, Copy, Debug, PartialEq)]
enum State {
    Active,
    /// Sends succeed, but nothing arrives.
    HalfClosed,
    /// The stream has failed, and the state of the other end is unknown.
    Broken,
}

impl State {
    /// Changes the state, and reports it as one gauge per state.
    fn set(&mut self, new: Self) {
        if std::mem::replace(self, new) != new {
            guest::event(format!("stream: {new:?}"));
            guest::gauge("sender.active", (new == Self::Active).into());
            guest::gauge("sender.half_closed", (new == Self::HalfClosed).into());
            guest::gauge("sender.broken", (new == Self::Broken).into());
        }
    }
}

pub(crate) async fn run() -> Result {
    // gRPC's C core delays a keepalive ping until the minimum time between pings has passed. tonic has no such
    // setting, so the larger value is the interval.
    let ping_interval_ms = u64::max(option("keepalive_time_ms")?, option("min_time_between_pings_ms")?);
    let endpoint = Endpoint::from_static("http://collector:50051")
        .connect_timeout(CONNECT_TIMEOUT)
        .http2_keep_alive_interval(Duration::from_millis(ping_interval_ms))
        .keep_alive_timeout(KEEPALIVE_TIMEOUT);
    let mut state = State::Broken;
    let keep_pushing = async {
        loop {
            let Err(error) = push(&endpoint, &mut state).await;
            if state != State::Broken {
                guest::event(format!("the stream failed: {error}"));
            }
            state.set(State::Broken);
            sleep(RECONNECT_DELAY).await;
        }
    };
    tokio::select! {
        () = keep_pushing => {}
        () = guest::reached(Phase::Final) => {}
    }
    guest::invariant("stream-recovers", state == State::Active, || format!("the stream is {state:?} at the end"));
    Ok(())
}

/// Opens a connection and a stream, and sends samples until it fails.
async fn push(endpoint: &Endpoint, state: &mut State) -> Result<Infallible> {
    let mut client = Grpc::new(endpoint.connect_with_connector(Connector).await?);
    client.ready().await?;
    let (samples, queue) = mpsc::channel(1);
    let request = Request::new(ReceiverStream::new(queue));
    let path = PathAndQuery::from_static(PUSH_PATH);
    let mut acks = client.streaming(request, path, ProstCodec::<Sample, Ack>::default()).await?.into_inner();

    let mut sent = 0;
    let mut acknowledged = 0;
    let mut last_ack = Instant::now();
    let mut ticks = interval(SAMPLE_INTERVAL);
    let error = loop {
        state.set(if last_ack.elapsed() < ACK_OVERDUE { State::Active } else { State::HalfClosed });
        guest::gauge("sender.unacknowledged", sent - acknowledged);
        tokio::select! {
            _ = ticks.tick() => match samples.send(Sample { sequence: sent + 1 }).await {
                // The sample is only in a local buffer.
                Ok(()) => {
                    sent += 1;
                    guest::count("sender.sent");
                }
                Err(error) => break error.into(),
            },
            ack = acks.message() => match ack {
                Ok(Some(ack)) => (acknowledged, last_ack) = (ack.sequence, Instant::now()),
                Ok(None) => break "the collector ended the stream".into(),
                Err(status) => break status.into(),
            },
        }
    };
    guest::duration("sender.detection", last_ack.elapsed());
    Err(error)
}
