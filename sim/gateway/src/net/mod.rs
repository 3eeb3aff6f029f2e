//! The sockets of a session, and the loop that keeps virtual time in step with real time. Everything runs on one
//! thread, except for replays that the API asks for.
#![expect(clippy::disallowed_types, reason = "real clients live in real time")]

mod addresses;
mod api;
pub(crate) mod connection;
mod handshake;
mod ignored;
mod listener;

use std::collections::{BTreeMap, BTreeSet};
use std::io;
use std::net::{IpAddr, Ipv4Addr, TcpListener};
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};
use std::time::{Duration, SystemTime};

use bytes::Bytes;
use faultline_analysis::timeline::about;
use faultline_report::result::gates::Gates;
use faultline_run::run::live::Reachability;
use faultline_scenario::applications::Served;
use faultline_types::application::Socket;
use faultline_types::id::BrokerId;
use faultline_types::time::{self as virtual_time, Span};
use tokio::sync::{mpsc, watch};
use tokio::time::Instant;

use self::addresses::Ports;
pub use self::addresses::{Addresses, ClusterAddresses, SiteAddresses};
use self::handshake::WrongProtocol;
use self::ignored::Fillers;
use crate::codec::Endpoints;
use crate::security::Security;
use crate::session::{Outgoing, Recording, Session};
use crate::tap::Driver;
use crate::timeline::Line;

/// Interval at which [`Control::should_stop`] is polled.
const POLL: Duration = Duration::from_millis(20);
/// Interval at which the attempts to connect to silent ports are looked up.
const IGNORED_ATTEMPTS: Duration = Duration::from_secs(1);
/// Time for which the session continues after a stop, to read the last frames and send the last responses.
const LINGER: Duration = Duration::from_millis(50);
/// Maximum number of events that wait for the session, and that it handles before it writes responses.
const QUEUE: usize = 256;
/// The verdict notes a simulation that fell this far behind real time, since clients saw delays that no fault caused.
const NOTABLE_LAG: Span = Span::from_secs(2);

/// Settings of a [`Server`].
#[derive(Clone, Debug)]
pub struct Options {
    /// Seed of the run.
    pub seed: u64,
    /// The address of the Kafka ports. The API is always on 127.0.0.1.
    pub bind: IpAddr,
    /// The host that metadata responses name.
    pub advertise: String,
    /// The first Kafka port, which the others follow by cluster, site and broker. `None` lets the system choose them.
    pub first_port: Option<u16>,
    /// The API's port; 0 lets the system choose.
    pub api_port: u16,
    /// Maximum bytes of records and metadata to store.
    pub max_stored: u64,
    /// The limits that the API's verdict applies.
    pub limits: Gates,
    /// TLS and SASL on the Kafka ports.
    pub security: Security,
}

/// The owner of a running server.
pub trait Control {
    /// Shows a line of the live timeline.
    fn show(&mut self, line: &Line);
    /// Returns whether the session is to end.
    fn should_stop(&mut self) -> bool;
    /// Runs before each [`Self::should_stop`].
    fn poll(&mut self, _session: &mut Session) {}
    /// Returns the owner's driver, if it has one. Time then runs from the start instead of from the first request.
    fn driver(&mut self) -> Option<&mut dyn Driver> {
        None
    }
}

enum Event {
    Opened {
        socket: Socket,
        site: usize,
        broker: BrokerId,
        security: Security,
        out: mpsc::UnboundedSender<Outgoing>,
    },
    TlsBegan {
        site: usize,
    },
    /// A client has sent data through TLS, so it trusts the certificate.
    TlsUsed,
    Frame {
        socket: Socket,
        frame: Bytes,
    },
    /// `invalid` says what was wrong with the connection's input, if anything.
    Closed {
        socket: Socket,
        invalid: Option<io::Error>,
    },
    ListenerFailed(io::Error),
    Api {
        begins: bool,
        action: Box<dyn FnOnce(&mut Session) + Send>,
    },
    Stop,
}

/// A simulated cluster that has finished its warm-up, and whose ports are open.
#[derive(Debug)]
pub struct Server {
    session: Session,
    listeners: Vec<(usize, BrokerId, TcpListener)>,
    api: TcpListener,
    addresses: Addresses,
    options: Options,
}

impl Server {
    /// Opens the ports and starts the cluster.
    ///
    /// # Errors
    /// A port cannot be opened. The error names its address.
    pub fn bind(served: &Served, options: Options) -> io::Result<Self> {
        let api = addresses::listen(Ipv4Addr::LOCALHOST.into(), options.api_port)?;
        let Ports { listeners, numbers, clusters } = Ports::open(served, &options)?;
        let endpoints = Endpoints { host: options.advertise.clone(), ports: numbers };
        let mut session = Session::new(served, options.seed, endpoints, options.max_stored);
        session.set_cluster_ids(clusters.iter().map(|it| it.cluster_id.clone()));
        let addresses = Addresses {
            api: format!("http://{}", api.local_addr()?),
            sites: clusters[0].sites.clone(),
            clusters,
            security_protocol: options.security.protocol(),
        };
        Ok(Self { session, listeners, api, addresses, options })
    }

    /// Calls [`Session::unlist_topics`].
    pub fn unlist_topics(&mut self) {
        self.session.unlist_topics();
    }

    /// Returns the addresses.
    pub fn addresses(&self) -> &Addresses {
        &self.addresses
    }

    /// Serves until `control` or the API stops it, and returns the session. Time is paused until the first request.
    ///
    /// # Errors
    /// The runtime cannot be started.
    pub fn run(self, control: &mut dyn Control) -> io::Result<Recording> {
        let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build()?;
        let recording = runtime.block_on(self.serve(control));
        // Do not wait for a replay whose requester is gone.
        runtime.shutdown_background();
        recording
    }

    async fn serve(self, control: &mut dyn Control) -> io::Result<Recording> {
        let Self { session, listeners, api, addresses, options: Options { seed, limits, security, .. } } = self;
        let (events, mut received) = mpsc::channel(QUEUE);
        let last_socket = Arc::new(AtomicU64::new(0));
        let fillers = Fillers::default();
        let mut ports = Vec::new();
        for (site, broker, listener) in listeners {
            let number = listener.local_addr()?.port();
            let (state, follower) = watch::channel(session.reachability(site, broker));
            let events = events.clone();
            let security = security.clone();
            let last_socket = Arc::clone(&last_socket);
            tokio::spawn(listener::run(listener, follower, fillers.clone(), move |accepted| match accepted {
                Ok(stream) => {
                    let socket = Socket(last_socket.fetch_add(1, Ordering::Relaxed));
                    tokio::spawn(connection::run(stream, socket, site, broker, security.clone(), events.clone()));
                }
                // If the queue is full, the listener's next attempt reports the error.
                Err(error) => drop(events.try_send(Event::ListenerFailed(error))),
            }));
            ports.push(Port { site, broker, number, state });
        }
        let addresses = serde_json::to_value(addresses)?;
        tokio::spawn(
            Arc::new(api::Api { events, addresses, seed, limits }).run(tokio::net::TcpListener::from_std(api)?),
        );

        let mut pump = Pump {
            session,
            ports,
            connections: BTreeMap::new(),
            began: None,
            ends: None,
            lag: Span::ZERO,
            unused_tls: Some(BTreeSet::new()),
        };
        pump.drive(control);
        let mut batch = Vec::new();
        let mut next_poll = Instant::now();
        let mut next_look_up = Instant::now();
        while pump.ends.is_none_or(|ends| Instant::now() < ends) {
            tokio::select! {
                _ = received.recv_many(&mut batch, QUEUE) => {}
                () = tokio::time::sleep_until(pump.next_event().map_or(next_poll, |next| next.min(next_poll))) => {}
            }
            pump.advance();
            for event in batch.drain(..) {
                match (event, control.driver()) {
                    (Event::Frame { socket, frame }, Some(driver)) => driver.on_frame(&mut pump.session, socket, frame),
                    (event, _) => pump.handle(event),
                }
            }
            pump.drive(control);
            pump.flush();
            if Instant::now() >= next_look_up {
                next_look_up = Instant::now() + IGNORED_ATTEMPTS;
                pump.count_ignored_attempts(&fillers);
            }
            pump.session.take_lines().iter().for_each(|line| control.show(line));
            if Instant::now() >= next_poll {
                next_poll = Instant::now() + POLL;
                control.poll(&mut pump.session);
                if control.should_stop() || pump.session.is_full() {
                    pump.handle(Event::Stop);
                }
            }
            tokio::task::yield_now().await;
        }
        // Node sends no alert for a certificate that it distrusts, so it looks like any client that disconnects.
        for site in pump.unused_tls.take().into_iter().flatten() {
            let why =
                format!("it began TLS, but sent no request; if it distrusts the certificate, {}", handshake::TRUST);
            pump.session.count_rejection(site, None, &why);
        }
        if pump.lag >= NOTABLE_LAG {
            pump.session.note(format!("the simulation fell up to {} behind real time, which clients saw as a pause; use a release build or less load", about(pump.lag)));
        }
        Ok(pump.session.recording())
    }
}

/// The port through which one site reaches one broker.
struct Port {
    site: usize,
    broker: BrokerId,
    number: u16,
    state: watch::Sender<Reachability>,
}

/// Moves events between the sockets and the session.
struct Pump {
    session: Session,
    ports: Vec<Port>,
    connections: BTreeMap<Socket, mpsc::UnboundedSender<Outgoing>>,
    began: Option<Instant>,
    ends: Option<Instant>,
    /// The longest time by which an event ran late.
    lag: Span,
    /// The sites from which TLS handshakes came; `None` after the first request or rejection.
    unused_tls: Option<BTreeSet<usize>>,
}

impl Pump {
    fn next_event(&self) -> Option<Instant> {
        Some(self.began? + Duration::from_nanos(self.session.next_event().as_ns()))
    }

    fn advance(&mut self) {
        if let Some(began) = self.began {
            let elapsed = Span::from_ns(began.elapsed().as_nanos() as u64);
            self.lag = self.lag.max(elapsed.saturating_sub(self.session.next_event()));
            self.session.advance_to(elapsed);
        }
    }

    fn begin(&mut self) {
        if self.began.is_none() {
            self.began = Some(Instant::now());
            let wall = SystemTime::UNIX_EPOCH.elapsed().unwrap_or_default();
            self.session.begin(virtual_time::Instant::from_ns(wall.as_nanos() as u64));
        }
    }

    fn drive(&mut self, control: &mut dyn Control) {
        if let Some(driver) = control.driver() {
            self.begin();
            driver.drive(&mut self.session);
        }
    }

    fn handle(&mut self, event: Event) {
        match event {
            Event::Opened { socket, site, broker, security, out } => {
                self.connections.insert(socket, out);
                self.session.open_secured(socket, site, broker, security);
                if self.session.reachability(site, broker) == Reachability::Refused {
                    self.session.mark_refused(socket);
                }
            }
            Event::TlsUsed => self.unused_tls = None,
            Event::TlsBegan { site } => self.unused_tls.iter_mut().for_each(|sites| _ = sites.insert(site)),
            Event::Frame { socket, frame } => {
                self.begin();
                self.session.on_frame(socket, frame);
            }
            Event::Closed { socket, invalid } => {
                self.connections.remove(&socket);
                match invalid {
                    Some(error) if error.get_ref().is_some_and(|it| it.is::<WrongProtocol>()) => {
                        self.unused_tls = None;
                        self.session.reject(socket, &error.to_string());
                    }
                    Some(error) => self.session.disconnect(socket, &error.to_string()),
                    None => self.session.close(socket),
                }
            }
            Event::ListenerFailed(error) => self.session.note(format!("a port could not accept connections: {error}")),
            Event::Api { begins, action } => {
                if begins {
                    self.begin();
                }
                action(&mut self.session);
            }
            Event::Stop => _ = self.ends.get_or_insert(Instant::now() + LINGER),
        }
    }

    fn count_ignored_attempts(&mut self, fillers: &Fillers) {
        let silent = self.ports.iter().filter(|port| *port.state.borrow() == Reachability::Silent);
        let watched = Vec::from_iter(silent.filter(|port| self.session.has_only_new_clients(port.site)));
        if watched.is_empty() {
            return;
        }
        match fillers.awaited_ports() {
            Ok(awaited) => {
                for port in watched.into_iter().filter(|port| awaited.contains(&port.number)) {
                    self.session.on_ignored_attempt(port.site, port.broker);
                }
            }
            Err(error) => self.session.note(format!("attempts to reach a silent broker were not counted: {error}")),
        }
    }

    fn flush(&mut self) {
        for Port { site, broker, state: port, .. } in &self.ports {
            let now = self.session.reachability(*site, *broker);
            port.send_if_modified(|state| std::mem::replace(state, now) != now);
        }
        for (socket, outgoing) in self.session.take_outgoing() {
            // If the connection's task has ended, its `Closed` event is on its way.
            let _ = self.connections.get(&socket).map(|out| out.send(outgoing));
        }
    }
}
