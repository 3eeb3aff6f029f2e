//! The connections of real clients, as the session's journal shows them.
//!
//! A client has exited once it has closed all its connections, including one that worked. Connections behind a network
//! partition prove nothing, because a running client closes them too, after a timeout.

use std::sync::Arc;

use faultline_scenario::deployment::ProcessKind;
use faultline_types::application::{Action, Applications, ClientInput, Socket};
use faultline_types::chunked_map::ChunkedMap;
use faultline_types::id::ProcessId;
use faultline_types::journal::Cursor;
use faultline_types::kafka::protocol::Request;
use faultline_types::observation::{Observation, Observed};
use faultline_types::time::{Instant, Span};

use super::SAMPLE;
use crate::impact::state::{Absence, State};

/// Time within which an exiting process closes all its connections.
const TEARDOWN: Span = Span::from_ms(200);
/// Time that a client may need to notice that a port accepts connections again: librdkafka's default
/// `reconnect.backoff.max.ms` with its jitter.
pub(super) const AFTER_REFUSAL: Span = Span::from_secs(15);
/// The same if its packets were dropped: `socket.connection.setup.timeout.max.ms` with its jitter.
pub(super) const AFTER_SILENCE: Span = Span::from_secs(36);

/// Returns `None` if a client can connect to a broker, and otherwise the time that it may need to reconnect afterwards.
pub(super) fn barrier(client: ProcessId, broker: ProcessId, state: &State) -> Option<Span> {
    let cut = state.faults.last_cut(state.host(client), state.host(broker));
    let is_cut = cut.is_some_and(|(_, until)| until > state.now);
    if !state.is_running(client) || state.cut(client, broker).is_some() || is_cut {
        return Some(AFTER_SILENCE);
    }
    let is_silent = matches!(state.absent.get(&broker)?, Absence::PowerLoss | Absence::Paused);
    Some(if is_silent { AFTER_SILENCE } else { AFTER_REFUSAL })
}

/// A position in the journal of a session.
#[derive(Clone, Debug)]
pub(super) struct Journal {
    pub(super) session: Arc<Applications>,
    /// The process of each client; `None` for those of other clusters.
    processes: Vec<Option<ProcessId>>,
    cursor: Cursor,
}

impl Journal {
    pub(super) fn of(state: &State) -> Option<Self> {
        let clients = state.deployment.processes.iter().filter(|it| it.kind == ProcessKind::Application);
        let processes = clients.map(|it| (it.cluster == state.deployment.cluster).then_some(it.id)).collect();
        let session = state.scenario.applications.clone()?;
        Some(Self { cursor: Cursor::new(&session.journal), session, processes })
    }

    pub(super) fn process(&self, client: u16) -> Option<ProcessId> {
        *self.processes.get(usize::from(client))?
    }

    /// Returns the end of the session.
    pub(super) fn end(&self) -> Instant {
        self.session.journal.last().map_or(Instant::ZERO, |(at, _)| *at)
    }

    /// Returns the next input up to `now`.
    pub(super) fn pop(&mut self, now: Instant) -> Option<(Instant, ProcessId, ClientInput)> {
        loop {
            self.cursor.next_at(&self.session.journal).filter(|at| *at <= now)?;
            let (at, action) = self.cursor.take(&self.session.journal)?;
            if let Action::Client(client, input) = action
                && let Some(client) = self.process(client)
            {
                return Some((at, client, input));
            }
        }
    }
}

/// A period in which a client was connected, or tried to be.
#[derive(Clone, Copy, Debug)]
pub(super) struct Visit {
    pub(super) from: Instant,
    /// The broker of its first connection.
    pub(super) bootstrap: ProcessId,
    /// The latest period before `from` in which that broker was out of reach.
    pub(super) bootstrap_outage: Option<Outage>,
    /// The time at which it exited, or its host lost power.
    pub(super) until: Option<Instant>,
}

/// A period in which a broker was out of a client's reach.
#[derive(Clone, Copy, Debug)]
pub(super) struct Outage {
    pub(super) from: Instant,
    pub(super) until: Instant,
    /// The time in it for which another broker was within reach.
    pub(super) choice: Span,
}

#[derive(Clone, Debug, Default)]
struct Client {
    /// The broker of each open connection.
    open: ChunkedMap<Socket, ProcessId>,
    /// The last time that it closed a working connection.
    closed: Option<Instant>,
    visits: Vec<Visit>,
    /// The latest period in which each broker was out of reach.
    outages: ChunkedMap<ProcessId, Outage>,
    /// The time of its last admin request.
    administered: Option<Instant>,
}

#[derive(Clone, Debug)]
pub(super) struct Connections(ChunkedMap<ProcessId, Client>);

impl Connections {
    pub(super) fn new(journal: &Journal) -> Self {
        Self(journal.processes.iter().flatten().map(|client| (*client, Client::default())).collect())
    }

    pub(super) fn on_input(&mut self, at: Instant, id: ProcessId, input: &ClientInput, state: &State) {
        let client = self.0.entry(id).or_default();
        match input {
            ClientInput::Open(socket, broker) => {
                let Some(broker) = state.broker(*broker).filter(|_| state.is_running(id)) else { return };
                client.open.insert(*socket, broker);
                if client.visits.last().is_none_or(|visit| visit.until.is_some()) {
                    let bootstrap_outage = client.outages.get(&broker).copied();
                    client.visits.push(Visit { from: at, bootstrap: broker, bootstrap_outage, until: None });
                }
            }
            ClientInput::Close(socket) => {
                if client.open.remove(socket).is_some_and(|broker| barrier(id, broker, state).is_none()) {
                    client.closed = Some(at);
                }
                if client.open.is_empty() && client.closed.is_some_and(|closed| at - closed <= TEARDOWN) {
                    client.leave(at);
                }
            }
            ClientInput::Request(_, Request::Admin(_)) => client.administered = Some(at),
            ClientInput::Request(..) => {}
        }
    }

    /// Handles the connections that end with a process, which the journal does not record.
    pub(super) fn observe(&mut self, seen: &Observed) {
        if let Observation::Down { .. } = seen.what {
            self.0.values_mut().for_each(|client| client.open.retain(|_, broker| *broker != seen.process));
            self.0.entry(seen.process).and_modify(|client| client.leave(seen.at));
        }
    }

    pub(super) fn sample(&mut self, state: &State) {
        for (id, client) in &mut self.0 {
            let has_power = state.absent.keys().all(|other| state.host(*other) != state.host(*id));
            let (away, near): (Vec<_>, Vec<_>) =
                state.started_brokers().partition(|broker| barrier(*id, *broker, state).is_some());
            for broker in away.into_iter().filter(|_| has_power) {
                let ongoing = client.outages.get(&broker).filter(|outage| state.now - outage.until <= SAMPLE);
                let (from, before) = ongoing.map_or((state.now, Span::ZERO), |outage| (outage.from, outage.choice));
                let choice = if near.is_empty() { before } else { before + SAMPLE };
                client.outages.insert(broker, Outage { from, until: state.now, choice });
            }
        }
    }

    pub(super) fn visits(&self, client: ProcessId) -> &[Visit] {
        self.0.get(&client).map_or(&[], |it| &it.visits)
    }

    pub(super) fn has_administered_since(&self, client: ProcessId, since: Instant) -> bool {
        self.0.get(&client).is_some_and(|client| client.administered >= Some(since))
    }

    /// Returns the first time from `since` on at which a client exited.
    pub(super) fn exit_after(&self, client: ProcessId, since: Instant) -> Option<Instant> {
        self.visits(client).iter().find_map(|visit| visit.until.filter(|until| *until >= since))
    }

    /// Returns the time at which a client exited, unless it has returned.
    pub(super) fn gone_since(&self, client: ProcessId) -> Option<Instant> {
        self.visits(client).last()?.until
    }
}

impl Client {
    fn leave(&mut self, at: Instant) {
        self.open.clear();
        if let Some(visit) = self.visits.last_mut() {
            visit.until.get_or_insert(at);
        }
    }
}
