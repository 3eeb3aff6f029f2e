//! Determines the controllers of a KRaft cluster.

use std::collections::BTreeSet;

use faultline_scenario::census::Fact;
use faultline_types::id::BrokerId;

use super::kraft::{given, roles};
use crate::properties::address::{Endpoint, normal};
use crate::properties::brokers::{BrokerFile, Id};
use crate::properties::source::{Source, has_placeholder};
use crate::properties::zoo_cfg::Server;
use crate::remarks::findings::{FILL_IN, Hidden};
use crate::{Findings, Place};

const VOTERS: &str = "controller.quorum.voters";
const BOOTSTRAP: &str = "controller.quorum.bootstrap.servers";
/// Default port of the controller listener.
const PORT: u16 = 9093;

/// The controllers as the files specify them.
pub(super) enum Voters {
    /// `controller.quorum.voters` lists them.
    Listed(Vec<Server>),
    /// Only the addresses of some are known, from `controller.quorum.bootstrap.servers`.
    Reached(Vec<Server>),
}

impl Voters {
    /// Reads the voters and matches each to a node. Nodes whose id is a placeholder take the ids of voters without a
    /// file.
    pub(super) fn read(nodes: &mut Vec<BrokerFile>, findings: &mut Findings) -> Self {
        // The controllers' list defines the quorum. A broker's only says where it looks for the active one.
        let lists = nodes.iter().rev().filter_map(|node| Some((node, listed(&node.source)?)));
        if let Some((node, text)) = lists.max_by_key(|(node, list)| (roles(&node.source).1, entries(list).count())) {
            let place = node.source.place(VOTERS);
            let voters = entries(text).filter_map(|entry| voter(entry, place, findings)).collect::<Vec<_>>();
            compare_lists(&voters, nodes, findings);
            let file = place.file.to_owned();
            let line = place.line;
            match_voters_to_nodes(&voters, nodes, Place { file: &file, line }, findings);
            return Self::Listed(voters);
        }

        if let Some(voters) = with_open_addresses(nodes, findings) {
            let (file, line) = (voters[0].file.clone(), voters[0].line);
            match_voters_to_nodes(&voters, nodes, Place { file: &file, line }, findings);
            return Self::Listed(voters);
        }

        if let Some(node) = nodes.iter().find(|node| node.source.value(BOOTSTRAP).is_some()) {
            let place = node.source.place(BOOTSTRAP);
            let text = node.source.value(BOOTSTRAP).unwrap_or_default();
            let mut reached = Vec::new();
            for entry in entries(text) {
                match Endpoint::parse(entry, PORT) {
                    Some(endpoint) => reached.push(server(0, endpoint.host, place)),
                    None => findings.invalid(place, BOOTSTRAP, entry, "host:port"),
                }
            }
            return Self::Reached(reached);
        }
        report_unknown_voters(nodes, findings);
        Self::Reached(Vec::new())
    }

    /// Whether the quorum is dynamic: it has bootstrap servers and no static voter list.
    pub(super) fn can_change(nodes: &[Source]) -> bool {
        let has = |key: &str| {
            nodes.iter().any(|node| node.option(key).is_some_and(|property| !property.value.trim().is_empty()))
        };
        has(BOOTSTRAP) && !has(VOTERS)
    }

    /// Returns the ids of the controllers in `controller.quorum.bootstrap.servers`. Returns `None` if that is all of
    /// them, or if a name matches no controller, as that of a service does.
    pub(super) fn bootstrap(&self, controllers: &[Server]) -> Option<Vec<i32>> {
        let Self::Reached(reached) = self else { return None };
        let is_known = |server: &Server| controllers.iter().any(|controller| controller.host == server.host);
        let is_asked = |controller: &&Server| reached.iter().any(|server| server.host == controller.host);
        let asked: Vec<i32> = controllers.iter().filter(is_asked).map(|controller| controller.id as i32).collect();
        (reached.iter().all(is_known) && !asked.is_empty() && asked.len() < controllers.len()).then_some(asked)
    }

    /// Returns the statically listed voters.
    pub(super) fn listed(&self) -> &[Server] {
        if let Self::Listed(voters) = self { voters } else { &[] }
    }

    /// Returns the controllers: the listed voters, or else the nodes with files, or else the bootstrap servers.
    /// `brokers` already have their ids; `alone` are the dedicated controllers.
    pub(super) fn controllers(
        &self,
        brokers: &[BrokerFile],
        alone: &[BrokerFile],
        findings: &mut Findings,
    ) -> Vec<Server> {
        let mut reached = match self {
            Self::Listed(voters) => return voters.iter().map(|voter| with_machine_name(voter, alone)).collect(),
            Self::Reached(reached) => reached.clone(),
        };
        let both = brokers.iter().filter(|file| roles(&file.source).1).map(|file| (file, Some(file.config.broker_id)));
        let known = both.chain(alone.iter().map(|file| (file, given(file))));

        let mut taken: Vec<i32> = brokers.iter().map(|file| file.config.broker_id).collect();
        taken.extend(alone.iter().filter_map(given));
        let mut free = (1..).filter(|id| !taken.contains(id));
        let mut next = || free.next().unwrap_or_default();
        let known: Vec<(&BrokerFile, Option<i32>)> = known.collect();
        if known.is_empty() {
            for server in &mut reached {
                server.id = next() as u64;
            }
            if let Some(first) = reached.first() {
                let text = format!("the controllers are the servers in `{BOOTSTRAP}` ({} in all)", reached.len());
                findings.assume(first.place(), text);
            }
            return reached;
        }

        let count = known.len();
        let mut controllers = Vec::new();
        for (index, (file, id)) in known.into_iter().enumerate() {
            let id = id.unwrap_or_else(&mut next);
            let own = file.source.machine.clone().or(Some(file.endpoint.host.clone()).filter(|host| !host.is_empty()));
            let listed = if reached.len() == count { Some(reached[index].host.clone()) } else { None };
            let host = own.or(listed).unwrap_or_else(|| format!("controller{id}"));
            controllers.push(located(server(id, host, file.source.place("node.id")), &file.source));
        }
        controllers
    }
}

/// Returns the voters of a list with literal ids and variable addresses, such as `1@$IP1:$PORT`, if all nodes have the
/// same ids. Returns `None` if every voter has a file of its own, which says more about its host.
fn with_open_addresses(nodes: &[BrokerFile], findings: &mut Findings) -> Option<Vec<Server>> {
    let lists: Vec<Vec<(i32, &str)>> = nodes.iter().map(|node| literal_ids(&node.source)).collect::<Option<_>>()?;
    let ids = |list: &[(i32, &str)]| BTreeSet::from_iter(list.iter().map(|(id, _)| *id));
    let list = lists.first()?;
    let controllers = nodes.iter().filter(|node| roles(&node.source).1).count();
    let has_all = controllers >= list.len() && (controllers >= 3 || nodes[0].source.is_counted);
    if has_all || lists.iter().any(|other| ids(other) != ids(list)) {
        return None;
    }

    let place = nodes[0].source.place(VOTERS);
    findings
        .assume(place, format!("the addresses in `{VOTERS}` are placeholders; those that differ are different hosts"));
    let voter = |(id, host): &(i32, &str)| {
        let first = list.iter().find(|(_, other)| other == host).map_or(id, |(first, _)| first);
        server(*id, if has_placeholder(host) { format!("controller{first}") } else { normal(host) }, place)
    };
    Some(list.iter().map(voter).collect())
}

/// Returns the id and the host, as written, of each voter; `None` if a placeholder may add or remove voters.
fn literal_ids(source: &Source) -> Option<Vec<(i32, &str)>> {
    let list = source.option(VOTERS)?.value.trim();
    let has_logic = ["{%", "%{", "<% ", "<%-", "{{-", "{{if", "{{ if", "{{range", "{{ range", "$("]
        .iter()
        .any(|mark| list.contains(mark));
    let voter = |entry| {
        let (id, address) = str::split_once(entry, '@')?;
        let (host, port) = address.rsplit_once(':')?;
        // In `9093${MORE}`, the variable continues the list.
        let has_suffix = port.starts_with(|c: char| c.is_ascii_digit()) && port.parse::<u16>().is_err()
            || port.matches('$').count() > 1
            || port.matches("{{").count() > 1;
        let id = id.parse().ok().filter(|id| (0..=32_767).contains(id) && !has_suffix)?;
        Some((id, host))
    };
    entries(list).map(voter).collect::<Option<Vec<_>>>().filter(|voters| !has_logic && !voters.is_empty())
}

/// Reports a cluster whose list of controllers is missing or is a placeholder.
fn report_unknown_voters(nodes: &[BrokerFile], findings: &mut Findings) {
    let Some(node) = nodes.first() else { return };
    let open = [VOTERS, BOOTSTRAP]
        .into_iter()
        .find(|key| node.source.option(key).is_some_and(|property| has_placeholder(&property.value)));
    match open {
        // Without a deployment that counts them, the files may be those of only some controllers.
        Some(key) if nodes.iter().filter(|node| roles(&node.source).1).count() < 3 && !node.source.is_counted => {
            let hidden = Hidden::Facts(&[Fact::Quorum], FILL_IN);
            findings.unread(node.source.place(key), hidden, format!("`{key}` is a placeholder"));
        }
        Some(key) => findings.assume(
            node.source.place(key),
            format!("`{key}` is a placeholder; the controllers are the nodes that have a file"),
        ),
        None => findings.error(
            node.source.place(VOTERS),
            format!("neither `{VOTERS}` nor `{BOOTSTRAP}` is set; Kafka requires one of them"),
        ),
    }
}

/// Records the nodes whose own list differs from the quorum's `voters`.
fn compare_lists(voters: &[Server], nodes: &[BrokerFile], findings: &mut Findings) {
    let all: BTreeSet<BrokerId> = voters.iter().map(|voter| BrokerId(voter.id as i32)).collect();
    for node in nodes {
        let Some(list) = listed(&node.source) else { continue };
        let ids = entries(list).filter_map(|entry| Some(BrokerId(entry.split_once('@')?.0.trim().parse().ok()?)));
        let own: BTreeSet<BrokerId> = ids.collect();
        let place = node.source.place(VOTERS);
        match node.id {
            _ if own.is_superset(&all) && (own == all || !roles(&node.source).1) => {}
            Id::Given(id) if !roles(&node.source).1 && !own.is_disjoint(&all) => {
                findings.warn(place, format!("`{VOTERS}` lacks some voters; in runs, the broker knows all"));
                findings.evidence.voter_lists.insert(BrokerId(id), own.intersection(&all).copied().collect());
            }
            _ => {
                let hidden = Hidden::Facts(&[Fact::Nodes, Fact::Quorum], "Give every controller the same list.");
                findings.unread(place, hidden, format!("the nodes disagree on `{VOTERS}`, which is not simulated"));
            }
        }
    }
}

/// Gives a voter its machine's name, if known. The voter list may use a longer name.
fn with_machine_name(voter: &Server, alone: &[BrokerFile]) -> Server {
    let own = alone.iter().find(|file| file.id == Id::Given(voter.id as i32));
    let Some(BrokerFile { source, .. }) = own else { return voter.clone() };
    located(Server { host: source.machine.clone().unwrap_or_else(|| voter.host.clone()), ..voter.clone() }, source)
}

/// Adds what a controller's own configuration says about its site.
fn located(voter: Server, source: &Source) -> Server {
    Server { site: source.site.clone(), rack: source.value("broker.rack").map(str::to_owned), ..voter }
}

/// Returns the voter list, unless it contains a placeholder. Its `@` signs are not placeholder delimiters.
pub(super) fn listed(source: &Source) -> Option<&str> {
    let list = source.option(VOTERS).map(|property| property.value.trim()).filter(|list| !list.is_empty())?;
    let is_number = |id: &str| !id.is_empty() && id.bytes().all(|byte| byte.is_ascii_digit());
    let is_filled_in = |entry: &str| match entry.split_once('@') {
        Some((id, address)) if is_number(id) => has_placeholder(address),
        _ => has_placeholder(entry),
    };
    (!entries(list).any(is_filled_in)).then_some(list)
}

fn entries(list: &str) -> impl Iterator<Item = &str> {
    list.split(',').map(str::trim).filter(|entry| !entry.is_empty())
}

/// Parses `id@host:port`.
fn voter(entry: &str, place: Place<'_>, findings: &mut Findings) -> Option<Server> {
    let parts = entry.split_once('@').and_then(|(id, address)| {
        let id = id.trim().parse().ok().filter(|id| (0..=32_767).contains(id))?;
        Some((id, Endpoint::parse(address, PORT)?))
    });
    let Some((id, endpoint)) = parts else {
        findings.invalid(place, VOTERS, entry, "id@host:port, such as 1@kafka1:9093");
        return None;
    };
    Some(server(id, endpoint.host, place))
}

fn server(id: i32, host: String, place: Place<'_>) -> Server {
    Server { id: id as u64, host, file: place.file.to_owned(), line: place.line, ..Server::default() }
}

/// Matches each voter to a node. In a cluster of combined nodes, voters without a file copy an existing node.
fn match_voters_to_nodes(voters: &[Server], nodes: &mut Vec<BrokerFile>, place: Place<'_>, findings: &mut Findings) {
    let ids = || voters.iter().map(|voter| voter.id.to_string()).collect::<Vec<_>>().join(", ");
    for node in nodes.iter() {
        let (Id::Given(id), (_, controls)) = (node.id, roles(&node.source)) else { continue };
        let votes = voters.iter().any(|voter| voter.id == id as u64);
        let wrong = match (controls, votes) {
            (true, false) => format!("is a controller but is not in `{VOTERS}`: {}; add it there", ids()),
            (false, true) => format!(
                "is in `{VOTERS}`, but the node is not a controller; add that role to `process.roles` or remove \
                 the node from the voters"
            ),
            _ => continue,
        };
        findings.error(node.source.place("node.id"), format!("`node.id` {id} {wrong}, or Kafka will not start"));
    }

    let has_node = |voter: &&Server| nodes.iter().any(|node| node.id == Id::Given(voter.id as i32));
    let mut free: Vec<&Server> = voters.iter().filter(|voter| !has_node(voter)).collect();
    for node in nodes.iter_mut().filter(|node| roles(&node.source).1) {
        if !matches!(node.id, Id::Given(_)) && !free.is_empty() {
            node.id = Id::Given(free.remove(0).id as i32);
        }
        let own = voters.iter().find(|voter| node.id == Id::Given(voter.id as i32));
        if let Some(voter) = own
            && !node.endpoint.is_known()
            && node.source.machine.is_none()
        {
            node.endpoint.host.clone_from(&voter.host);
        }
    }

    let is_alone = |node: &BrokerFile| roles(&node.source) == (false, true);
    let Some(like) = nodes.iter().rfind(|node| roles(&node.source) == (true, true)).cloned() else { return };
    if free.is_empty() || like.source.is_live || nodes.iter().any(is_alone) {
        return;
    }

    let names: Vec<String> = free.iter().map(|voter| voter.id.to_string()).collect();
    let (nodes_are, is) = if names.len() > 1 { ("nodes", "are") } else { ("node", "is") };
    findings.assume(place, format!("{nodes_are} {} {is} broker and controller like this one", names.join(", ")));
    findings.evidence.has_assumed_brokers = true;
    for voter in free {
        let mut node = like.clone();
        node.id = Id::Given(voter.id as i32);
        node.endpoint.host.clone_from(&voter.host);
        node.source.machine = None;
        nodes.push(node);
    }
}
