//! Measures the time for which clients try to connect in vain. Such a client sends no write and no fetch that could
//! show its wait.

use std::collections::{BTreeMap, BTreeSet};

use faultline_run::run::live::Reachability;
use faultline_scenario::applications::qualified;
use faultline_types::application::{Lockout, Socket};
use faultline_types::id::BrokerId;
use faultline_types::time::{Instant, Span};
use kafka_protocol::messages::ApiKey;

use super::{MAX_CLIENTS, Session};

/// Time within which a client that knows further brokers tries one: twice Java's `reconnect.backoff.max.ms`. A shorter
/// lockout is an ordinary start.
const NEXT_ATTEMPT: Span = Span::from_secs(2);
/// Time after which a client that is refused has certainly tried every broker that it knows: the interval at which the
/// port of a stopped broker counts attempts.
const ALL_REFUSED: Span = Span::from_secs(6);
/// Longest pause of a client that still tries, and the time in which it gives up a broker that ignores it:
/// `socket.connection.setup.timeout.max.ms` with its jitter.
const LONGEST_PAUSE: Span = Span::from_secs(36);

/// A site's index and a client's name. An attempt that a port has ignored has no name.
type Key = (usize, Option<String>);

#[derive(Clone, Debug, Default)]
pub(super) struct Lockouts {
    /// The connections that are open only until their first frame has named their client.
    refused: BTreeSet<Socket>,
    /// The connections that have sent a frame.
    links: BTreeMap<Socket, Link>,
    /// The clients that have lost a working connection to a fault, and have not closed another one since.
    interrupted: BTreeSet<Key>,
    ongoing: BTreeMap<Key, Attempts>,
    /// Each with the time at which its client connected, if it did.
    ended: Vec<(Key, Attempts, Option<Instant>)>,
}

#[derive(Clone, Debug)]
struct Link {
    key: Key,
    broker: BrokerId,
    state: LinkState,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum LinkState {
    /// Its first request, which was sent at this time, has no response yet.
    Opening(Instant),
    Working,
    /// It has worked, but a later attempt to connect to its broker has failed.
    Doubtful,
}

/// The failed attempts of one lockout.
#[derive(Clone, Debug)]
struct Attempts {
    first: Instant,
    last: Instant,
    is_reconnecting: bool,
    tried: BTreeSet<BrokerId>,
    /// The brokers that the client could have reached at its last attempt.
    untried: BTreeSet<BrokerId>,
    /// Whether it connected to one of those in the end.
    was_bypassed: bool,
}

/// Returns whether a frame is one with which a client begins, before it shows what it wants.
fn is_handshake(frame: &[u8]) -> bool {
    let key = frame.first_chunk().and_then(|bytes| ApiKey::try_from(i16::from_be_bytes(*bytes)).ok());
    matches!(key, Some(ApiKey::ApiVersions | ApiKey::Metadata | ApiKey::SaslHandshake))
}

impl Lockouts {
    /// Counts an attempt that began at `since` and has failed. `reachable` are the brokers that accept connections.
    fn fail(&mut self, key: &Key, broker: BrokerId, since: Instant, now: Instant, mut reachable: BTreeSet<BrokerId>) {
        let mut is_connected = false;
        let mut is_reconnecting = self.interrupted.contains(key);
        for link in self.links.values_mut().filter(|link| link.key == *key) {
            if link.state == LinkState::Working && (link.broker == broker || !reachable.contains(&link.broker)) {
                link.state = LinkState::Doubtful;
            }
            is_connected |= link.state == LinkState::Working;
            is_reconnecting |= link.state == LinkState::Doubtful;
        }
        // A client that works with some brokers keeps trying the others.
        if is_connected || self.ongoing.len() >= MAX_CLIENTS && !self.ongoing.contains_key(key) {
            return;
        }

        if let Some(attempts) = self.ongoing.remove(key) {
            if since.since(attempts.last) > LONGEST_PAUSE {
                self.ended.push((key.clone(), attempts, None));
            } else {
                self.ongoing.insert(key.clone(), attempts);
            }
        }
        let (tried, untried) = Default::default();
        let new = Attempts { first: since, last: now, is_reconnecting, tried, untried, was_bypassed: false };
        let attempts = self.ongoing.entry(key.clone()).or_insert(new);
        attempts.tried.insert(broker);
        reachable.retain(|other| !attempts.tried.contains(other));
        (attempts.first, attempts.last, attempts.untried) = (attempts.first.min(since), now, reachable);
    }

    /// Ends the lockout of a client that has reached a broker.
    fn connect(&mut self, key: &Key, broker: BrokerId, now: Instant) {
        for (waiting, patience) in [(key.clone(), ALL_REFUSED), ((key.0, None), LONGEST_PAUSE)] {
            let Some(attempts) = self.ongoing.remove(&waiting) else { continue };
            // A client that knew this broker would have tried it earlier, so this is another process.
            let was_unknown = attempts.untried.contains(&broker) && attempts.last - attempts.first >= patience;
            if was_unknown && waiting.1.is_none() {
                self.ongoing.insert(waiting, attempts);
            } else if was_unknown || now - attempts.last > LONGEST_PAUSE {
                self.ended.push((waiting, attempts, None));
            } else if now - attempts.first >= NEXT_ATTEMPT {
                let was_bypassed = attempts.untried.contains(&broker);
                self.ended.push((key.clone(), Attempts { was_bypassed, ..attempts }, Some(now)));
            }
        }
    }
}

impl Session {
    /// Marks a connection that was accepted although its broker is down.
    pub(crate) fn mark_refused(&mut self, socket: Socket) {
        self.lockouts.refused.insert(socket);
    }

    /// Handles the first frame of a connection, and returns whether that connection is refused.
    pub(super) fn on_attempt(&mut self, socket: Socket, key: Key, broker: BrokerId, frame: &[u8]) -> bool {
        let now = self.live.run().now();
        if self.lockouts.refused.remove(&socket) {
            self.lockouts.fail(&key, broker, now, now, self.reachable(key.0));
            return true;
        }

        self.lockouts.links.insert(socket, Link { key, broker, state: LinkState::Opening(now) });
        // The wait of any other request is measured by itself, and one with `acks=0` has no response.
        if !is_handshake(frame) {
            self.on_contact(socket);
        }
        false
    }

    /// Handles a response.
    pub(super) fn on_contact(&mut self, socket: Socket) {
        let now = self.live.run().now();
        let Some(link) = self.lockouts.links.get_mut(&socket) else { return };
        let before = std::mem::replace(&mut link.state, LinkState::Working);
        if before == LinkState::Working && self.lockouts.ongoing.is_empty() {
            return;
        }

        let Link { key, broker, .. } = link.clone();
        if let LinkState::Opening(since) = before
            && now - since >= NEXT_ATTEMPT
        {
            // The handshake was held up. This connection must not count as one that worked meanwhile.
            let link = self.lockouts.links.remove(&socket);
            self.lockouts.fail(&key, broker, since, now, BTreeSet::new());
            self.lockouts.links.extend(link.map(|link| (socket, link)));
        }
        self.lockouts.connect(&key, broker, now);
    }

    /// Handles the end of a connection. `is_broken` says that the simulation has ended it, and not the client.
    pub(super) fn on_disconnection(&mut self, socket: Socket, is_broken: bool) {
        self.lockouts.refused.remove(&socket);
        let Some(Link { key, broker, state }) = self.lockouts.links.remove(&socket) else { return };
        let (now, reachable) = (self.live.run().now(), self.reachable(key.0));
        match state {
            LinkState::Opening(since) if is_broken || now - since >= NEXT_ATTEMPT => {
                self.lockouts.fail(&key, broker, since, now, reachable);
            }
            LinkState::Opening(_) => {}
            LinkState::Working if !is_broken && reachable.contains(&broker) => {
                self.lockouts.interrupted.remove(&key);
            }
            LinkState::Working | LinkState::Doubtful => _ = self.lockouts.interrupted.insert(key),
        }
    }

    /// Returns whether an attempt from this site can only be that of a new client. It carries no name, and a client
    /// that has been connected keeps trying the brokers that it has lost.
    pub(crate) fn has_only_new_clients(&self, site: usize) -> bool {
        let Lockouts { links, interrupted, .. } = &self.lockouts;
        links.values().map(|link| &link.key).chain(interrupted).all(|(other, _)| *other != site)
    }

    /// Handles an attempt that the port of an unreachable broker has ignored.
    pub(crate) fn on_ignored_attempt(&mut self, site: usize, broker: BrokerId) {
        if self.has_only_new_clients(site) {
            let now = self.live.run().now();
            self.lockouts.fail(&(site, None), broker, now, now, self.reachable(site));
        }
    }

    fn reachable(&self, site: usize) -> BTreeSet<BrokerId> {
        let brokers = self.watchers.all[usize::from(self.sites[site].cluster.0)].codec.broker_ids();
        brokers.filter(|broker| self.reachability(site, *broker) == Reachability::Open).collect()
    }

    /// Returns the lockouts, as if the session ended now.
    pub(super) fn lockouts(&self) -> Vec<Lockout> {
        let now = self.live.run().now();
        let mut all = self.lockouts.clone();
        for Link { key, broker, state } in self.lockouts.links.values() {
            if let LinkState::Opening(since) = *state
                && now - since >= NEXT_ATTEMPT
            {
                all.fail(key, *broker, since, now, self.reachable(key.0));
            }
        }
        for (key, attempts) in all.ongoing {
            if now - attempts.first >= NEXT_ATTEMPT {
                all.ended.push((key, attempts, None));
            }
        }

        let lockout = |((index, name), attempts, connected): (Key, Attempts, Option<Instant>)| {
            let site = &self.sites[index];
            let cluster = &self.watchers.all[usize::from(site.cluster.0)].name;
            let had_choice = attempts.tried.len() == 1 && !attempts.untried.is_empty();
            Lockout {
                client: name.clone().and_then(|name| self.clients.get(&(index, name)).copied()),
                name: match name {
                    Some(name) => format!("{}@{}", qualified(cluster, &name), site.name),
                    None => format!("a client in {}", site.name),
                },
                cluster: site.cluster,
                from: attempts.first,
                until: connected.unwrap_or(attempts.last),
                has_connected: connected.is_some(),
                is_reconnecting: attempts.is_reconnecting,
                only_broker: attempts.tried.first().copied().filter(|_| had_choice && !attempts.was_bypassed),
            }
        };
        all.ended.into_iter().map(lockout).collect()
    }
}
