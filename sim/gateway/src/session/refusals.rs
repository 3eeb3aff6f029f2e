//! Counts the attempts to connect to a broker that is down, to find the clients that try no other.

use std::collections::{BTreeMap, BTreeSet};

use faultline_run::run::live::Reachability;
use faultline_types::application::Socket;
use faultline_types::id::BrokerId;
use faultline_types::time::Span;

use super::{MAX_CLIENTS, Outgoing, Session};
use crate::rejections::Rejections;

/// Time within which a client that knows further brokers tries one: twice Java's `reconnect.backoff.max.ms`.
const NEXT_ATTEMPT: Span = Span::from_secs(2);

#[derive(Debug, Default)]
pub(super) struct Refusals {
    /// The connections that are open only until their first frame has named their client.
    pub(super) sockets: BTreeSet<Socket>,
    /// The clients that have had no other connection since their first attempt, by site and name.
    stranded: BTreeMap<(usize, String), Attempts>,
}

#[derive(Debug)]
struct Attempts {
    first: Span,
    broker: BrokerId,
    count: u64,
}

impl Session {
    /// Marks a connection that was accepted although its broker is down.
    pub(crate) fn mark_refused(&mut self, socket: Socket) {
        self.refusals.sockets.insert(socket);
    }

    /// Handles the first frame of a connection. If that is marked, resets it and returns true.
    pub(super) fn refuse(&mut self, socket: Socket, site: usize, broker: BrokerId, name: &str) -> bool {
        let key = (site, name.to_owned());
        if !self.refusals.sockets.contains(&socket) {
            self.refusals.stranded.remove(&key);
            return false;
        }
        self.remove(socket);
        self.outgoing.push((socket, Outgoing::Reset));

        let client = self.clients.get(&key).copied();
        let is_connected = client.is_some() && self.connections.values().any(|other| other.client == client);
        let cluster = self.scenario().seen_from(self.sites[site].cluster).cluster;
        let has_choice =
            cluster.kafka.brokers.iter().any(|other| self.reachability(site, other.id) == Reachability::Open);
        if has_choice && !is_connected && self.refusals.stranded.len() < MAX_CLIENTS {
            let attempts = Attempts { first: self.elapsed(), broker, count: 0 };
            self.refusals.stranded.entry(key).or_insert(attempts).count += 1;
        }
        true
    }

    /// Returns the rejected connections, with those of the clients that never reached a running broker again.
    pub(super) fn with_stranded_clients(&self) -> Rejections {
        let mut all = self.rejections.clone();
        for ((site, name), Attempts { first, broker, count }) in &self.refusals.stranded {
            if self.elapsed() >= *first + NEXT_ATTEMPT {
                let why = format!(
                    "broker {broker} was down, and the client tried none that was running; list several in bootstrap.servers"
                );
                all.add(&format!("{name}@{}", self.sites[*site].name), &why, *count);
            }
        }
        all
    }
}
