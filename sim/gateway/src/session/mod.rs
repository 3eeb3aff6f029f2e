//! A live run with its real connections, without I/O. The caller supplies frames and the time.

mod lockouts;
mod recording;
mod responses;

use std::collections::{BTreeMap, BTreeSet, VecDeque};

use bytes::Bytes;
use faultline_run::run::live::{self, LiveRun, Reachability};
use faultline_scenario::Scenario;
use faultline_scenario::applications::{Served, qualified, topic_names};
use faultline_scenario::schedule::Timed;
use faultline_types::application::{Client, ClientInput, Socket};
use faultline_types::id::{BrokerId, ClusterId, FaultId, Group, HostId, Topic, TopicPartition};
use faultline_types::kafka::cleanup::messages::without_keys;
use faultline_types::kafka::protocol::Response;
use faultline_types::time::{Instant, Span};
use serde_json::{Value, json};

pub use self::recording::Recording;
use crate::clusters::{Cluster, Clusters};
use crate::codec::authenticator::Authenticator;
use crate::codec::{BadFrame, Call, Caller, Codec, Endpoints};
use crate::faults;
use crate::recovery::Unrecovered;
use crate::rejections::Rejections;
use crate::security::Security;
use crate::tap::Tapped;
use crate::timeline::{Line, printable};

/// Maximum number of pairs of site and `client.id`. Further clients share one entry per site.
const MAX_CLIENTS: usize = 1_000;
/// Maximum number of characters of a `client.id` that are kept.
const MAX_CLIENT_ID: usize = 100;
/// Maximum length of the journal, at which a session ends.
const MAX_JOURNAL: usize = 5_000_000;

/// An event for a real connection.
#[derive(Debug, PartialEq, Eq)]
pub enum Outgoing {
    /// The response to its oldest request, with the length prefix. It is empty for `acks=0`.
    Response(Bytes),
    /// Close it with FIN.
    Close,
    /// Close it with RST.
    Reset,
}

/// A simulated cluster and the real connections to it.
#[derive(Debug)]
pub struct Session {
    live: LiveRun,
    watchers: Clusters,
    seed: u64,
    sites: Vec<Site>,
    clients: BTreeMap<(usize, String), u16>,
    connections: BTreeMap<Socket, Connection>,
    outgoing: Vec<(Socket, Outgoing)>,
    /// The wall clock at the end of the warm-up; `None` until the session has begun.
    origin: Option<Instant>,
    /// The time of the latest frame, since the session began.
    last_frame: Option<Span>,
    rejections: Rejections,
    lockouts: lockouts::Lockouts,
    /// The connections whose oldest response waits for a change of topics.
    delayed: BTreeSet<Socket>,
}

/// A site with clients, as one cluster sees it.
#[derive(Debug)]
struct Site {
    name: String,
    /// The host of its clients.
    host: HostId,
    cluster: ClusterId,
    /// The name of all its clients, whatever their `client.id`.
    client_name: Option<&'static str>,
}

#[derive(Debug)]
struct Connection {
    site: usize,
    broker: BrokerId,
    authenticator: Authenticator,
    /// Its client, which the first request names. The virtual connection exists only from then on.
    client: Option<u16>,
    /// Unanswered calls, each with its number of requests.
    calls: VecDeque<(Call, usize)>,
    /// The responses to their requests so far.
    responses: Vec<Response>,
}

impl Session {
    /// Starts the clusters and runs their warm-up. `endpoints` has one entry for each of [`Served::sites`], and as many
    /// again for each further cluster. A site's index is its position there, so it also selects the cluster.
    pub fn new(served: &Served, seed: u64, endpoints: Endpoints, max_stored: u64) -> Self {
        let scenario = &served.scenario;
        let mut watchers = Clusters::new(scenario, &endpoints, max_stored);
        let live = LiveRun::new(scenario, seed, served.schedule.clone(), &mut watchers.observer());
        let name = |site| scenario.topology.site_name(site).to_owned();
        let sites = |cluster| {
            served.sites.iter().map(move |&(site, host)| Site { name: name(site), host, cluster, client_name: None })
        };
        let sites = scenario.cluster_ids().flat_map(sites).collect();
        let (clients, connections, outgoing, rejections, lockouts, delayed) = Default::default();
        Self {
            live,
            watchers,
            seed,
            sites,
            clients,
            connections,
            outgoing,
            origin: None,
            last_frame: None,
            rejections,
            lockouts,
            delayed,
        }
    }

    /// Replaces the cluster ids, which are otherwise the same in every session.
    pub fn set_cluster_ids(&mut self, ids: impl IntoIterator<Item = String>) {
        self.watchers.all.iter_mut().zip(ids).for_each(|(cluster, id)| cluster.codec.cluster_id = id);
    }

    /// Leaves each of the first cluster's initial topics out of listings until a client or a fault names it.
    pub fn unlist_topics(&mut self) {
        self.watchers.all[0].codec.unlist_topics();
    }

    /// Begins the schedule, unless it has begun. `wall` is the real time in nanoseconds since 1970.
    pub fn begin(&mut self, wall: Instant) {
        if self.origin.is_none() {
            self.origin = Some(wall);
            self.live.set_clocks(wall, &mut self.watchers.observer());
            self.advance_to(Span::ZERO);
        }
    }

    /// Returns the time since the session began.
    pub fn elapsed(&self) -> Span {
        self.live.run().now() - self.live.run().start()
    }

    /// Runs all events until `elapsed` after the session began.
    pub fn advance_to(&mut self, elapsed: Span) {
        self.live.advance_to(self.live.run().start() + elapsed, &mut self.watchers.observer());
        let wall = self.origin.unwrap_or_default() + self.elapsed();
        self.watchers.all.iter_mut().for_each(|it| it.codec.set_time(self.live.run().now(), wall));
        self.deliver();
    }

    /// Returns the time of the next event, since the session began.
    pub fn next_event(&self) -> Span {
        self.live.next_event_at() - self.live.run().start()
    }

    /// Returns whether the journal has reached its limit, and adds a note if so. The session must then end.
    pub fn is_full(&mut self) -> bool {
        let is_full = live::action_count(&self.live) >= MAX_JOURNAL;
        if is_full {
            self.note(format!("the session was ended at its limit of {MAX_JOURNAL} requests"));
        }
        is_full
    }

    /// Adds a note to the timeline and the verdict.
    pub fn note(&mut self, text: String) {
        self.watchers.all[0].codec.note(text);
    }

    /// Returns what a connection attempt from the site with this index would meet now.
    pub fn reachability(&self, site: usize, broker: BrokerId) -> Reachability {
        live::reachability(&self.live, self.sites[site].host, self.sites[site].cluster, broker)
    }

    /// Registers a connection from the site with this index. It needs no authentication.
    pub fn open(&mut self, socket: Socket, site: usize, broker: BrokerId) {
        self.open_secured(socket, site, broker, Security::default());
    }

    /// Like [`Self::open`], for a client that must authenticate if `security` has SASL.
    pub fn open_secured(&mut self, socket: Socket, site: usize, broker: BrokerId, security: Security) {
        let authenticator = Authenticator::new(security);
        let (calls, responses) = Default::default();
        self.connections.insert(socket, Connection { site, broker, authenticator, client: None, calls, responses });
    }

    /// Handles a frame without its length prefix. A bad frame closes its connection.
    pub fn on_frame(&mut self, socket: Socket, frame: Bytes) {
        self.last_frame = Some(self.elapsed());
        if let Err(error) = self.try_frame(socket, frame) {
            self.reject(socket, &error.to_string());
        }
        self.deliver();
    }

    fn try_frame(&mut self, socket: Socket, frame: Bytes) -> Result<(), BadFrame> {
        if let Some(&Connection { site, broker, client: None, .. }) = self.connections.get(&socket) {
            let name = self.client_name(site, &Codec::client_id(&frame)?);
            if self.on_attempt(socket, (site, Some(name.clone())), broker, &frame) {
                self.remove(socket);
                self.outgoing.push((socket, Outgoing::Reset));
                return Ok(());
            }
            let client = self.client(site, name);
            self.connections.entry(socket).and_modify(|connection| connection.client = Some(client));
            self.live.submit(client, ClientInput::Open(socket, broker), &mut self.watchers.observer());
            self.deliver();
        }
        let Some(connection) = self.connections.get_mut(&socket) else { return Ok(()) };
        let Connection { site, broker, client: Some(client), .. } = *connection else { return Ok(()) };
        let cluster = self.sites[site].cluster;
        let codec = &mut self.watchers.of(cluster).codec;
        let mut call = connection.authenticator.decode(codec, Caller { client, site, socket, broker }, frame)?;
        self.watchers.share_mirrored(cluster);
        for payload in call.payloads() {
            self.watchers.tap.push(|| Tapped::Payload { socket, payload });
        }
        if let Some(error) = call.refusal {
            let name = &self.live.applications().clients[usize::from(client)].client_id;
            self.rejections.add(&format!("{name}@{}", self.sites[site].name), &format!("they got {error}"), 0);
        }
        let requests = std::mem::take(&mut call.requests);
        match call.is_answered() {
            true => connection.calls.push_back((call, requests.len())),
            false => self.outgoing.push((socket, Outgoing::Response(Bytes::new()))),
        }
        for request in requests {
            self.watchers.tap.push(|| Tapped::Request { socket, broker, request: without_keys(&request) });
            self.live.submit(client, ClientInput::Request(socket, request), &mut self.watchers.observer());
        }
        Ok(())
    }

    /// Reports all clients of the site with this index under one name.
    pub fn name_clients(&mut self, site: usize, name: &'static str) {
        self.sites[site].client_name = Some(name);
    }

    fn client_name(&self, site: usize, client_id: &str) -> String {
        let name = self.sites[site].client_name.unwrap_or(if client_id.is_empty() { "unnamed" } else { client_id });
        printable(name).chars().take(MAX_CLIENT_ID).collect()
    }

    /// Returns the index of a client, adding it if it is new.
    fn client(&mut self, site: usize, mut name: String) -> u16 {
        if self.clients.len() >= MAX_CLIENTS && !self.clients.contains_key(&(site, name.clone())) {
            self.note(format!("clients after the first {MAX_CLIENTS} are reported together, as `others`"));
            name = "others".to_owned();
        }
        let Site { name: site_name, host, cluster, .. } = &self.sites[site];
        *self.clients.entry((site, name)).or_insert_with_key(|(_, name)| {
            self.watchers.add_client(*cluster);
            let cluster = self.watchers.of(*cluster);
            let client_id = qualified(&cluster.name, name);
            cluster.timeline.add(self.live.run().now(), "client", &format!("{client_id} connects from {site_name}"));
            self.live.add_client(Client { client_id, host: *host }, &mut self.watchers.observer())
        })
    }

    /// Closes a connection because of its protocol or its credentials, which degrades the verdict.
    pub fn reject(&mut self, socket: Socket, why: &str) {
        if let Some(&Connection { site, client, .. }) = self.connections.get(&socket) {
            self.count_rejection(site, client, why);
        }
        self.disconnect(socket, why);
    }

    pub(crate) fn count_rejection(&mut self, site: usize, client: Option<u16>, why: &str) {
        let site = &self.sites[site].name;
        let name = match client {
            Some(client) => format!("{}@{site}", self.live.applications().clients[usize::from(client)].client_id),
            None => format!("a client in {site}"),
        };
        self.rejections.add(&name, why, 1);
    }

    /// Closes a connection, and shows the reason in the timeline.
    pub fn disconnect(&mut self, socket: Socket, why: &str) {
        if let Some(Connection { site, broker, .. }) = self.connections.get(&socket) {
            let Site { name, cluster, .. } = &self.sites[*site];
            let cluster = self.watchers.of(*cluster);
            let broker = qualified(&cluster.name, &format!("broker {broker}"));
            let text = format!("closed a connection from {name} to {broker}: {why}");
            cluster.timeline.add(self.live.run().now(), "client", &text);
            self.outgoing.push((socket, Outgoing::Close));
        }
        self.close(socket);
    }

    /// Handles the end of a real connection.
    pub fn close(&mut self, socket: Socket) {
        self.on_disconnection(socket, false);
        if let Some(client) = self.remove(socket) {
            self.live.submit(client, ClientInput::Close(socket), &mut self.watchers.observer());
        }
    }

    /// Forgets a connection, and returns its client.
    fn remove(&mut self, socket: Socket) -> Option<u16> {
        let connection = self.connections.remove(&socket)?;
        self.watchers.tap.push(|| Tapped::Closed(socket));
        let codec = &mut self.watchers.of(self.sites[connection.site].cluster).codec;
        connection.calls.iter().for_each(|(call, _)| codec.abandon(call));
        connection.client
    }

    /// Removes and returns the events for the real connections, in order.
    pub fn take_outgoing(&mut self) -> Vec<(Socket, Outgoing)> {
        std::mem::take(&mut self.outgoing)
    }

    /// Removes and returns the traffic since the previous call. Nothing is collected before the first call.
    pub fn take_tapped(&mut self) -> Vec<Tapped> {
        self.watchers.tap.take()
    }

    /// Returns the index of an open connection's site.
    pub fn site_of(&self, socket: Socket) -> Option<usize> {
        self.connections.get(&socket).map(|connection| connection.site)
    }

    /// Iterates over the first cluster's partitions, each with the process name of its latest leader.
    pub fn leaders(&self) -> impl Iterator<Item = (TopicPartition, &str)> {
        self.watchers.all[0].timeline.leaders()
    }

    /// Removes and returns the new lines of the timeline.
    pub fn take_lines(&mut self) -> Vec<Line> {
        self.watchers.take_lines(self.live.run().now())
    }

    fn scenario(&self) -> &Scenario {
        self.live.run().scenario()
    }

    /// Partitions `site` from the other sites, or all sites from each other, for `duration` or until [`Self::heal`].
    ///
    /// # Errors
    /// There is no such site, or the duration is invalid.
    pub fn cut(&mut self, site: Option<&str>, duration: Option<&str>) -> Result<Vec<FaultId>, String> {
        faults::cut(self.scenario(), site, duration).map(|faults| self.inject(faults))
    }

    /// Begins a fault, given in JSON as a scenario file would list it.
    ///
    /// # Errors
    /// The fault is invalid.
    pub fn fault(&mut self, json: &[u8]) -> Result<Vec<FaultId>, String> {
        let topics = |id: ClusterId| {
            self.watchers.all[usize::from(id.0)].topics(topic_names(&self.scenario().seen_from(id)).len())
        };
        let seed = self.seed.wrapping_add(self.live.schedule().faults.len() as u64);
        let coordinator = |name: &str| {
            let mut clusters = self.scenario().cluster_ids().zip(&self.watchers.all);
            clusters.find_map(|(id, it)| it.coordinator(&self.scenario().seen_from(id), name).map(str::to_owned))
        };
        let faults = faults::parse(self.scenario(), topics, &coordinator, json, seed)?;

        for name in faults::topic_candidates(&String::from_utf8_lossy(json)) {
            self.watchers.all[0].codec.list_topic(name);
        }
        Ok(self.inject(faults))
    }

    /// Begins faults now, whatever their `at` says.
    pub fn inject(&mut self, faults: Vec<Timed>) -> Vec<FaultId> {
        let ids = faults.into_iter().map(|fault| self.live.add_fault(fault, &mut self.watchers.observer())).collect();
        self.deliver();
        ids
    }

    /// Makes the next batch for a topic of the first cluster fail permanently.
    pub fn reject_next_batch(&mut self, topic: Option<Topic>) {
        self.watchers.all[0].codec.reject_next_batch(topic);
    }

    /// Returns the name of a topic of the first cluster.
    pub fn topic_name(&self, topic: Topic) -> String {
        self.watchers.all[0].codec.topic_name(topic)
    }

    /// Returns whether a fault has been active at any time after `elapsed`, or is scheduled.
    pub fn has_faults_since(&self, elapsed: Span) -> bool {
        self.live.active_faults().next().is_some()
            || self.live.schedule().faults.iter().any(|fault| fault.at >= elapsed)
    }

    /// Returns the id of the next fault. Those of all past, active and scheduled faults are lower.
    pub fn next_fault_id(&self) -> FaultId {
        FaultId(self.live.schedule().faults.len() as u32)
    }

    /// Returns the ids of the active faults.
    pub fn active_faults(&self) -> BTreeSet<FaultId> {
        self.live.active_faults().map(|fault| fault.id).collect()
    }

    /// Returns whether a client is connected, or has sent a request after `elapsed`.
    pub fn has_clients_since(&self, elapsed: Span) -> bool {
        self.last_frame >= Some(elapsed) || self.connections.values().any(|connection| connection.client.is_some())
    }

    /// Returns the groups that have sent a heartbeat or a commit after `elapsed`.
    pub fn groups_active_since(&self, elapsed: Span) -> BTreeSet<Group> {
        let since = self.live.run().start() + elapsed;
        self.watchers.all.iter().flat_map(|cluster| cluster.codec.groups_active_since(since)).cloned().collect()
    }

    /// Ends all active faults, and returns their ids.
    pub fn heal(&mut self) -> Vec<FaultId> {
        self.live.heal(&mut self.watchers.observer())
    }

    /// Ends the active faults from the id `first` on.
    pub fn heal_from(&mut self, first: FaultId) {
        live::heal(&mut self.live, &|id| id >= first, &mut self.watchers.observer());
    }

    /// Ends the faults with these ids, which are separated by commas, and returns those that were active.
    ///
    /// # Errors
    /// An id is not that of a fault.
    pub fn heal_some(&mut self, ids: &str) -> Result<Vec<FaultId>, String> {
        let find = |word: &str| {
            let id =
                word.parse().ok().map(FaultId).filter(|id| self.live.schedule().faults.iter().any(|it| it.id == *id));
            id.ok_or_else(|| format!("faults={ids}: expected ids that /cut or /faults returned, such as 0,1"))
        };
        let ids: Vec<FaultId> = ids.split(',').map(find).collect::<Result<_, _>>()?;
        Ok(live::heal(&mut self.live, &|id| ids.contains(&id), &mut self.watchers.observer()))
    }

    /// Checks whether the clusters have recovered, as far as the faults without a duration allow.
    ///
    /// # Errors
    /// They have not.
    pub fn check_recovery(&self) -> Result<(), Unrecovered> {
        self.check_recovery_from(FaultId(0))
    }

    /// Like [`Self::check_recovery`], but does not wait for a fault below the id `first` to begin or end.
    ///
    /// # Errors
    /// The clusters have not recovered.
    pub fn check_recovery_from(&self, first: FaultId) -> Result<(), Unrecovered> {
        let partitions = self.watchers.all.iter().map(|it| it.timeline.leaders().count() as u64).sum();
        self.watchers.health.check(&self.live, partitions, first)
    }

    /// Describes the session: its time, active faults, stored bytes and partition leaders.
    pub fn status(&self) -> Value {
        let fault = |it: &Timed| json!({"fault": it.id, "text": it.text(self.scenario()), "since_ns": it.at});
        let mut leaders = json!({});
        for Cluster { name, codec, timeline, .. } in &self.watchers.all {
            for (id, leader) in
                timeline.leaders().filter(|(id, _)| !id.topic.is_internal() && codec.is_listed(id.topic))
            {
                leaders[qualified(name, &format!("{}-{}", codec.topic_name(id.topic), id.partition))] = json!(leader);
            }
        }
        json!({
            "elapsed_ns": self.elapsed(),
            "faults": self.live.active_faults().map(fault).collect::<Vec<_>>(),
            "connections": self.connections.len(),
            "stored_bytes": self.watchers.all.iter().map(|it| it.codec.stored_bytes()).sum::<u64>(),
            "leaders": leaders,
        })
    }

    /// Returns a copy of the run, which continues without the real connections.
    pub fn fork(&self) -> LiveRun {
        self.live.clone()
    }
}
