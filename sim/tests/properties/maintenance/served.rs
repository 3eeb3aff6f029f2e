//! Connects the reading code to a session of the gateway, in memory and in virtual time.

use std::collections::BTreeMap;
use std::convert::Infallible;
use std::time::Duration;

use faultline_gateway::codec::Endpoints;
use faultline_gateway::session::{Outgoing, Session};
use faultline_observer::describe::{Description, describe_in_memory};
use faultline_run::run::live::LiveRun;
use faultline_types::application::Socket;
use faultline_types::id::BrokerId;
use faultline_types::time::{Instant, Span};
use tokio::io::{AsyncReadExt, AsyncWriteExt, DuplexStream, ReadHalf};
use tokio::sync::mpsc::{UnboundedReceiver, UnboundedSender, unbounded_channel};
use tokio::task::{LocalSet, spawn_local};

use super::state::State;

/// Time by which both clocks advance at once, in milliseconds.
const TICK_MS: u64 = 10;

/// A cluster at the moment of the check. The port of each broker is its id.
pub(super) struct Served(Session);

/// Returns a session at the end of its warm-up.
pub(super) fn begin(state: &State) -> Session {
    let cluster = state.scenario();
    let mut served = cluster.for_applications(state.seed).unwrap();
    // Unlike `sim serve`, this cluster keeps its simulated producer.
    served.schedule = state.schedule(&cluster);
    served.scenario.workload = cluster.workload;

    let ports = (1..=state.brokers as u16).map(|id| (BrokerId(id.into()), id)).collect();
    let endpoints = Endpoints { host: "served.invalid".to_owned(), ports: vec![ports] };
    let mut session = Session::new(&served, state.seed, endpoints, u64::MAX);
    session.begin(Instant::ZERO + cluster.phases.warm_up);
    session
}

impl Served {
    pub(super) fn new(state: &State) -> Self {
        let mut session = begin(state);
        session.advance_to(state.read_at);
        Self(session)
    }

    pub(super) fn fork(&self) -> LiveRun {
        self.0.fork()
    }

    /// Reads the cluster as `--bootstrap-server` does.
    pub(super) fn describe(&mut self, bootstrap: BrokerId) -> Result<Description, String> {
        let runtime = tokio::runtime::Builder::new_current_thread().enable_time().start_paused(true).build().unwrap();
        let (acceptor, connections) = unbounded_channel();
        let server = format!("served.invalid:{bootstrap}");
        LocalSet::new().block_on(&runtime, async {
            tokio::select! {
                biased;
                described = describe_in_memory(&server, acceptor) => described.map_err(|error| error.to_string()),
                never = serve(&mut self.0, connections) => match never {},
            }
        })
    }
}

/// Runs the session until the reader, which has a time limit, is done.
async fn serve(session: &mut Session, mut connections: UnboundedReceiver<(String, DuplexStream)>) -> Infallible {
    let (requests, mut received) = unbounded_channel();
    let mut writers = BTreeMap::new();
    loop {
        while let Ok((endpoint, stream)) = connections.try_recv() {
            let socket = Socket(writers.len() as u64);
            session.open(socket, 0, BrokerId(endpoint.rsplit(':').next().unwrap().parse().unwrap()));
            let (reader, writer) = tokio::io::split(stream);
            writers.insert(socket, writer);
            spawn_local(read_frames(socket, reader, requests.clone()));
        }
        while let Ok((socket, frame)) = received.try_recv() {
            session.on_frame(socket, frame.into());
        }

        tokio::time::sleep(Duration::from_millis(TICK_MS)).await;
        session.advance_to(session.elapsed() + Span::from_ms(TICK_MS));
        for (socket, outgoing) in session.take_outgoing() {
            let writer = writers.get_mut(&socket).unwrap();
            let sent = match outgoing {
                Outgoing::Response(frame) => writer.write_all(&frame).await,
                Outgoing::Close | Outgoing::Reset => writer.shutdown().await,
            };
            if sent.is_err() {
                session.close(socket);
            }
        }
    }
}

async fn read_frames(socket: Socket, mut reader: ReadHalf<DuplexStream>, to: UnboundedSender<(Socket, Vec<u8>)>) {
    while let Ok(length) = reader.read_u32().await {
        let mut frame = vec![0; length as usize];
        if reader.read_exact(&mut frame).await.is_err() || to.send((socket, frame)).is_err() {
            return;
        }
    }
}
