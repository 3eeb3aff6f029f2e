//! Imports `connect-mirror-maker.properties`: the cluster aliases and the flows between them.
//!
//! A cluster consists of the brokers whose files match one of its `bootstrap.servers`, plus all brokers that use the
//! same ZooKeeper. For a cluster without broker files, only its address is known.
//!
//! `options` routes each line to workers, connectors or clients, and `values` translates its value. `strimzi` reads
//! `KafkaMirrorMaker2` resources, `connectors` reads the JSON for Kafka Connect, and `copies` covers replication that
//! other files declare. `ends` matches a mirror's clusters to those of the other files. `unread` finds
//! the mirrors that none of them reads.

pub(crate) mod connectors;
pub(crate) mod copies;
pub(crate) mod ends;
mod options;
pub(super) mod strimzi;
#[cfg(test)]
mod tests;
pub(crate) mod unread;
mod values;

use faultline_scenario::hosted::whole::EXACTLY_ONCE;
use faultline_scenario::mirror::{LagBound, MAX_WORKERS, Mirror, offset_syncs};
use faultline_scenario::not_simulated::first_few;
use faultline_scenario::scenario::Scenario;
use faultline_scenario::topology::SiteId;
use faultline_types::id::{ClusterId, HostId};
use faultline_types::kafka::connect::{MirrorConfig, MirrorMode};
use faultline_types::options::OptionValue;
use faultline_types::time::Span;

use self::copies::{Replicator, is_reached, shares_port};
use self::ends::End;
use self::options::{Ends, File, Flow};
use super::{Findings, Place};
use crate::assemble::separate::Group;
use crate::assemble::several;
use crate::place::push_host;
use crate::properties::address::split_host;
use crate::properties::source::{Source, parts};

/// Default latency between clusters, the same as between the sites of one cluster.
pub(super) const CROSS_CLUSTER_DELAY: Span = Span::from_ms(15);
/// Number of brokers assumed behind a single bootstrap address, which is probably a load balancer.
const UNKNOWN_BROKERS: usize = 3;
/// Time in which a restarted worker's JVM starts and scans its plugins, as a worker of the lab did.
const WORKER_START_UP_MS: u32 = 15_000;
/// The words by which a report finds the warning about a flow that selects no topic.
pub const MIRRORS_NOTHING: &str = "mirrors none of";
/// The words of the warning about a flow whose default replication factor does not fit its target.
pub(crate) const DEFAULT_FACTOR: &str = "MirrorMaker's default `replication.factor`";
/// The property that sets the replication factor of remote topics.
const FACTOR: &str = "replication.factor";

/// A cluster as declared in the file.
#[derive(Debug)]
struct Named {
    end: End,
    /// The alias converted to a valid scenario name.
    name: String,
    /// Index among all imported clusters.
    part: usize,
}

/// A MirrorMaker file with its aliases resolved to clusters.
#[derive(Debug)]
pub(super) struct Flows {
    source: Source,
    clusters: Vec<Named>,
    /// Whether the user passed the file explicitly. If so, it is an error if no flow works.
    pub(super) is_explicit: bool,
}

/// Reads property files of MirrorMaker, and the JSON of its connectors.
pub(super) fn read(files: &[several::File<'_>], findings: &mut Findings) -> Vec<Replicator> {
    let (of_connectors, own): (Vec<_>, Vec<_>) = files.iter().partition(|(_, text)| connectors::is_its(text));
    let specified = own.into_iter().map(|(file, text)| Replicator::Specified(Source::read(file, text, findings)));
    let mut all = Vec::from_iter(specified);
    all.extend(connectors::read(&of_connectors, findings).into_iter().map(Replicator::Found));
    all
}

/// Whether the file refers to any of these clusters.
pub(super) fn refers_to_any(source: &Source, own: &[(String, Group)]) -> bool {
    let clusters = clusters(source, &mut Findings::default());
    let is_named = |(name, group): &(String, Group)| {
        clusters.iter().any(|cluster| {
            cluster.name == *name || cluster.end.servers.is_empty() || is_reached(group, &cluster.end.servers)
        })
    };
    clusters.is_empty() || own.iter().any(is_named)
}

/// Finds the file's clusters in `own` and appends them to `parts`, in the file's order and under its aliases.
pub(super) fn placed(
    source: Source,
    is_explicit: bool,
    parts: &mut Vec<(String, Group)>,
    own: &mut Vec<(String, Group)>,
    findings: &mut Findings,
) -> Flows {
    let mut clusters = clusters(&source, findings);
    if parts.is_empty() {
        assign_namesakes(&source, &mut clusters, own, findings);
    }
    let aliases: Vec<String> = clusters.iter().map(|cluster| cluster.end.alias.clone()).collect();
    let mut found: Vec<Option<Group>> = Vec::new();
    let none = Group::default();
    for cluster in &mut clusters {
        let groups = parts.iter().map(|(_, group)| group).chain(found.iter().map(|it| it.as_ref().unwrap_or(&none)));
        let reached = cluster.end.reached(&Vec::from_iter(groups.chain(own.iter().map(|(_, group)| group))));
        let earlier = parts.iter().position(|(name, _)| *name == cluster.name);
        if let Some(part) = earlier.or(reached.first().copied().filter(|index| *index < parts.len())) {
            cluster.part = part;
            found.push(None);
            continue;
        }
        if let Some(same) = reached.first().map(|index| index - parts.len()).filter(|index| *index < found.len()) {
            let key = format!("{}.bootstrap.servers", cluster.end.alias);
            let message = format!("`{key}` points to the same cluster as {}", aliases[same]);
            findings.error(source.place(&key), message);
            found.push(None);
            continue;
        }
        let mut indices = parts.len() + found.len()..;
        let mine = Vec::from_iter(own.extract_if(.., |_| indices.next().is_some_and(|it| reached.contains(&it))));
        let join = |mut all: Group, (_, one): (String, Group)| {
            all.called = all.called.or(one.called);
            all.deployment = all.deployment.or(one.deployment);
            all.brokers.extend(one.brokers);
            all.ensemble.extend(one.ensemble);
            all
        };
        found.push(Some(mine.into_iter().fold(Group::default(), join)));
    }
    guess_unmatched(&source, &clusters, &mut found, own, findings);

    for (cluster, group) in clusters.iter_mut().zip(found) {
        let Some(mut group) = group else { continue };
        if group.brokers.is_empty() {
            group = assumed(&source, cluster, findings);
        }
        cluster.part = parts.len();
        parts.push((cluster.name.clone(), group));
    }
    Flows { source, clusters, is_explicit }
}

/// Assigns the groups in `own` to the clusters if only [`ends::tell_apart`] can, and reports that.
fn assign_namesakes(source: &Source, clusters: &mut [Named], own: &[(String, Group)], findings: &mut Findings) {
    let mut ends = Vec::from_iter(clusters.iter().map(|cluster| cluster.end.clone()));
    if !ends::tell_apart(&mut ends, &Vec::from_iter(own.iter().map(|(_, group)| group))) {
        return;
    }
    for (cluster, end) in clusters.iter_mut().zip(ends) {
        let (alias, file) = (&end.alias, end.chosen.as_deref().unwrap_or_default());
        let text = format!("cluster {alias} is the one in {file}, although both `Kafka` resources have the same name");
        findings.assume(source.place(&format!("{alias}.bootstrap.servers")), text);
        cluster.end = end;
    }
}

/// Moves groups from `own` to the clusters that no address has matched, whose groups in `found` are empty.
fn guess_unmatched(
    source: &Source,
    clusters: &[Named],
    found: &mut [Option<Group>],
    own: &mut Vec<(String, Group)>,
    findings: &mut Findings,
) {
    let is_unmatched = |group: &Option<Group>| group.as_ref().is_some_and(|group| group.brokers.is_empty());
    // If one machine has several names, ports distinguish the clusters.
    if own.len() > 1 && found.iter().filter(|group| is_unmatched(group)).count() == own.len() {
        for (cluster, found) in clusters.iter().zip(&mut *found).filter(|(_, group)| is_unmatched(group)) {
            let there = |(_, group): &(String, Group)| shares_port(group, &cluster.end.servers);
            if let (Some(at), 1) = (own.iter().position(there), own.iter().filter(|one| there(one)).count()) {
                let key = format!("{}.bootstrap.servers", cluster.end.alias);
                findings.assume(source.place(&key), format!("cluster {} is matched by its port", cluster.end.alias));
                *found = Some(own.remove(at).1);
            }
        }
    }

    for (index, cluster) in clusters.iter().enumerate() {
        let groups = Vec::from_iter(own.iter().map(|(_, group)| group).chain(found.iter().flatten()));
        let described = Vec::from_iter(groups.into_iter().filter(|group| !group.brokers.is_empty()));
        if is_unmatched(&found[index])
            && let Some(at) = cluster.end.namesake(&described).filter(|at| *at < own.len())
        {
            let key = format!("{}.bootstrap.servers", cluster.end.alias);
            let text =
                format!("cluster {} is matched by its name, although no host name confirms it", cluster.end.alias);
            findings.assume(source.place(&key), text);
            found[index] = Some(own.remove(at).1);
        }
    }

    if let ([_], 1) = (&own[..], found.iter().filter(|group| is_unmatched(group)).count())
        && let Some(index) = found.iter().position(is_unmatched)
        && let Some((_, group)) = own.pop()
    {
        let text = format!(
            "cluster {} is the only unmatched cluster, although no host name confirms it",
            clusters[index].end.alias
        );
        findings.assume(source.place(&format!("{}.bootstrap.servers", clusters[index].end.alias)), text);
        found[index] = Some(group);
    }
}

/// Parses `clusters` and each cluster's `bootstrap.servers`.
fn clusters(source: &Source, findings: &mut Findings) -> Vec<Named> {
    let Some(list) = source.value("clusters") else {
        findings.error(source.place("clusters"), "`clusters` is missing: expected names, such as `clusters = A, B`");
        return Vec::new();
    };
    let words = |text: &str| -> Vec<String> {
        text.split([',', ' ', '\t']).filter(|word| !word.is_empty()).map(str::to_owned).collect()
    };
    let mut clusters = Vec::new();
    for alias in words(list) {
        let key = format!("{alias}.bootstrap.servers");
        let Some(property) = source.option(&key).filter(|property| !property.value.trim().is_empty()) else {
            findings.error(
                source.place("clusters"),
                format!("`{key}` is missing: expected the address of cluster {alias}"),
            );
            continue;
        };
        // A second `=` is a typo that older clients tolerate.
        let servers = match source.value(&key) {
            Some(list) => words(list.trim_start_matches('=')),
            None => short_names(source, &key),
        };
        let is_address = |server: &String| server.chars().all(|c| c.is_alphanumeric() || ".-_:[]%/".contains(c));
        if let Some(wrong) = servers.iter().find(|server| !is_address(server)) {
            findings.invalid(source.place(&key), &property.key, wrong, "host:port");
        }
        let is_target =
            words(list).iter().any(|from| source.value(&format!("{from}->{alias}.enabled")) == Some("true"));
        let name = as_name(&alias);
        let end = End { alias, servers, file: source.file.clone(), is_target, chosen: None };
        clusters.push(Named { name, end, part: 0 });
    }
    if clusters.len() < 2 && findings.errors.is_empty() {
        findings.error(source.place("clusters"), "expected two clusters or more");
    }
    clusters
}

/// Returns the addresses in a list with placeholders, each cut before its first unknown label: `shop.${NAMESPACE}.svc`
/// is the service `shop` in any namespace. A name that another cluster's list has too says nothing.
fn short_names(source: &Source, key: &str) -> Vec<String> {
    let first_label = |server: &str| server.trim().split(['.', ':']).next().unwrap_or_default().to_owned();
    let others = source.options().filter(|other| other.key.ends_with(".bootstrap.servers") && other.key != key);
    let taken = Vec::from_iter(others.flat_map(|other| parts(&other.value)).map(first_label));

    let mut servers = Vec::new();
    for server in parts(source.option(key).map_or("", |property| &property.value)) {
        let server = server.trim().rsplit("://").next().unwrap_or_default();
        let is_literal =
            |label: &str| !label.is_empty() && label.chars().all(|c| c.is_ascii_alphanumeric() || c == '-');
        let (host, port) = split_host(server);
        let name = first_label(server);
        let host = match host.split('.').all(is_literal) {
            true => host,
            // The first number of an IP address is no name.
            false if is_literal(&name) && name.parse::<u8>().is_err() && !taken.contains(&name) => &name,
            false => continue,
        };
        servers.push(if port.parse::<u16>().is_ok() { format!("{host}:{port}") } else { format!("{host}:9092") });
    }
    servers
}

/// Converts an alias to a valid cluster name.
fn as_name(alias: &str) -> String {
    let plain = |c: char| if c.is_ascii_alphanumeric() { c.to_ascii_lowercase() } else { '-' };
    alias.chars().take(32).map(plain).collect()
}

/// Creates brokers with default settings for a cluster of which only the bootstrap servers are known.
fn assumed(source: &Source, cluster: &Named, findings: &mut Findings) -> Group {
    let servers: Vec<String> = match &cluster.end.servers[..] {
        [] => (1..=UNKNOWN_BROKERS).map(|number| format!("{number}.{}:9092", cluster.name)).collect(),
        [only] => (1..=UNKNOWN_BROKERS).map(|number| format!("{number}.{only}")).collect(),
        several => several.to_vec(),
    };
    let key = format!("{}.bootstrap.servers", cluster.end.alias);
    let count = servers.len();
    let place = source.place(&key);
    let text =
        format!("cluster {} has {count} brokers with default settings and one ZooKeeper server", cluster.end.alias);
    findings.assume(place, text);
    let assumed_at = Some(format!("{}:{}", place.file, place.line));
    let broker = |(number, server): (usize, &String)| {
        let replicas = count.min(3);
        let zookeeper = format!("zookeeper.{}:2181", cluster.name);
        let text = format!(
            "broker.id={}\nlisteners=PLAINTEXT://{server}\nzookeeper.connect={zookeeper}\ndefault.replication.factor={replicas}\n\
             offsets.topic.replication.factor={replicas}\n",
            number + 1
        );
        Source::read(&source.file, &text, findings)
    };
    Group { brokers: servers.iter().enumerate().map(broker).collect(), assumed_at, ..Group::default() }
}

impl Flows {
    /// Returns the line of the first cluster that no file describes, with the problem that this is for the others.
    pub(super) fn unmatched(&self, parts: &[(String, Group)]) -> Option<(Place<'_>, String)> {
        let cluster = self.clusters.iter().find(|cluster| parts[cluster.part].1.assumed_at.is_some())?;
        let place = self.source.place(&format!("{}.bootstrap.servers", cluster.end.alias));
        Some((place, format!("the address of the mirror's cluster {} matches no imported broker", cluster.end.alias)))
    }

    /// Returns the file that configures them.
    pub(super) fn file(&self) -> &str {
        &self.source.file
    }

    /// Returns the key that makes the workers of a target write in transactions, if the file has it.
    pub(super) fn exactly_once_key(&self, target: ClusterId) -> Option<String> {
        let cluster = self.clusters.iter().find(|cluster| cluster.part == usize::from(target.0))?;
        let key = format!("{}.{EXACTLY_ONCE}", cluster.end.alias);
        self.source.value(&key)?.eq_ignore_ascii_case("enabled").then_some(key)
    }

    /// Returns the enabled flows, with their workers next to their targets.
    pub(super) fn mirrors(&self, scenario: &mut Scenario, findings: &mut Findings) -> Vec<Mirror> {
        let mut found = Findings::default();
        let mirrors = self.enabled(scenario, &mut found);
        let works = found.errors.is_empty();
        if self.is_explicit {
            findings.errors.append(&mut found.errors);
        }
        findings.merge_optional(found);
        if works { mirrors } else { Vec::new() }
    }

    fn enabled(&self, scenario: &mut Scenario, findings: &mut Findings) -> Vec<Mirror> {
        let Self { source, clusters, .. } = self;
        let (mut mirrors, mut is_any_enabled) = (Vec::new(), false);
        let aliases: Vec<&str> = clusters.iter().map(|cluster| cluster.end.alias.as_str()).collect();
        let mut file = File::new(source, &aliases);
        let pairs = (0..clusters.len()).flat_map(|from| (0..clusters.len()).map(move |to| (from, to)));
        for (from, to) in pairs.filter(|(from, to)| from != to) {
            let flow = Flow { from: aliases[from], to: aliases[to] };
            if !file.enables(flow) || source.connect.is_some_and(|connect| connect.workers == 0) {
                continue;
            }
            is_any_enabled = true;
            let [from, to] = [from, to].map(|index| ClusterId(clusters[index].part as u8));
            let mut mirror = self.unconfigured(scenario, from, to);
            let release = scenario.client_release_of_mirror(&mirror);
            let is_since_4 = release.is_some_and(|release| release.rules().supported_version.major >= 4);
            let ends = Ends { source: scenario.seen_from(from), target: scenario.seen_from(to), is_since_4 };
            mirror.config = file.read(flow, mirror.config, &ends, findings);
            if scenario.mirrored(&mirror).0.is_empty() {
                findings.warn(source.place(&format!("{flow}.topics")), copies_nothing(flow, &ends.source));
                continue;
            }

            let stated =
                [format!("{flow}.{FACTOR}"), FACTOR.to_owned()].into_iter().find(|key| source.option(key).is_some());
            // No line is at fault, and the clusters work without the flow.
            if stated.is_none()
                && let Some(obstacle) = obstacle(scenario, &mirror)
            {
                let enabled = format!("{flow}.enabled");
                let place = source.place(if source.option(&enabled).is_some() { &enabled } else { "clusters" });
                let factor = mirror.config.connect.replication_factor;
                let text = format!(
                    "no effect: {flow} {MIRRORS_NOTHING} its topics: {DEFAULT_FACTOR} is {factor}, but {obstacle}; \
                     set `{FACTOR}` in the mirror's configuration"
                );
                findings.warn(place, text);
                continue;
            }

            mirror.workers = self.workers(scenario, to, findings);
            check(source, stated.as_deref().unwrap_or(FACTOR), scenario, &mirror, findings);
            mirrors.push(mirror);
        }
        file.report_unread(findings);
        if !is_any_enabled && source.connect.is_none() && findings.errors.is_empty() {
            let example = format!("{}->{}.enabled = true", aliases[0], aliases[1]);
            findings
                .error(source.place("clusters"), format!("no flow is enabled; expected a line such as `{example}`"));
        }
        mirrors
    }

    /// Returns a flow with the defaults of its deployment, and without workers.
    fn unconfigured(&self, scenario: &Scenario, from: ClusterId, to: ClusterId) -> Mirror {
        let mut config = scenario.mirror_defaults(to);
        if let Some(connect) = self.source.connect {
            if let Some(release) = connect.release {
                config = MirrorConfig {
                    client_version: Some(release.to_string()),
                    ..MirrorConfig::of_release(Some(release))
                };
            }
            config.connect.deployment_mode = MirrorMode::Connect;
        }
        config.connect.deployment_start_up_ms = WORKER_START_UP_MS;
        Mirror { from, to, workers: Vec::new(), config, lag: LagBound::default(), stands_by: false }
    }

    /// Returns a host for each worker. Pods are spread over the target's sites.
    fn workers(&self, scenario: &mut Scenario, to: ClusterId, findings: &mut Findings) -> Vec<HostId> {
        let place = self.source.place("clusters");
        let mut hosts = vec![worker_host(scenario, to, findings, &self.source)];
        let start_up = "a restarted worker takes 10s to 20s to start (--set mirror.deployment.start.up.ms)";
        let Some(connect) = self.source.connect else {
            findings
                .assume(place, format!("MirrorMaker has one process unless you --set mirror.workers, and {start_up}"));
            return hosts;
        };
        findings.assume(place, start_up);
        if connect.workers > MAX_WORKERS {
            findings.assume(place, format!("only {MAX_WORKERS} of {} workers are simulated", connect.workers));
        }

        let target = scenario.seen_from(to);
        let brokers = target.cluster.kafka.brokers.iter().cycle().skip(1);
        for (number, broker) in (2..=connect.workers.min(MAX_WORKERS)).zip(brokers) {
            let name = format!("mirror-maker-{}-{number}", target.cluster_name);
            let site = target.topology.hosts[usize::from(broker.host.0)].site;
            let known = scenario.topology.host(&name);
            hosts.push(known.unwrap_or_else(|| push_host(name, site, &mut scenario.topology)));
        }
        hosts
    }

    /// Adds a flow to a scenario, which can have only one for each direction.
    pub(super) fn add(&self, mut mirror: Mirror, scenario: &mut Scenario, findings: &mut Findings) {
        let (name, place) = (scenario.name_of_mirror(&mirror), self.source.place("clusters"));
        let connect = &mirror.config.connect;
        if let Some(known) =
            scenario.mirrors.iter_mut().find(|known| (known.from, known.to) == (mirror.from, mirror.to))
        {
            // A file may be both passed explicitly and mounted into a container.
            if known.config.connect.topics != connect.topics {
                let both = format!("{},{}", known.config.connect.topics.show(), connect.topics.show());
                findings.applied(place, known.config.set("topics", &both), "topics", &both, []);
                findings
                    .assume(place, format!("the mirrors {name} are simulated as one, with the first one's settings"));
            }
            return;
        }

        if let Some(opposite) = scenario.mirrors.iter().find(|known| offset_syncs(known) == offset_syncs(&mirror)) {
            mirror.config.connect.offset_syncs_topic_location = opposite.config.connect.offset_syncs_topic_location;
            findings.assume(place, format!("{name} has the `offset-syncs.topic.location` of the opposite mirror"));
        }
        scenario.mirrors.push(mirror);
    }
}

/// Describes a flow that selects none of its source's topics.
fn copies_nothing(flow: Flow<'_>, source: &Scenario) -> String {
    let names = Vec::from_iter(source.workload.all_topics().map(|topic| source.workload.topic_name(topic)));
    format!(
        "no effect: {flow} {MIRRORS_NOTHING} {}; `topics` and `topics.exclude` are regular expressions that match whole \
         names, such as `orders.*`",
        first_few(&names)
    )
}

/// Returns the worker host for target cluster `to`, creating it in that cluster's site if necessary.
pub(super) fn worker_host(scenario: &mut Scenario, to: ClusterId, findings: &mut Findings, source: &Source) -> HostId {
    let target = scenario.seen_from(to);
    let site = target
        .cluster
        .kafka
        .brokers
        .first()
        .map_or(SiteId(0), |broker| scenario.topology.hosts[usize::from(broker.host.0)].site);
    let name = format!("mirror-maker-{}", target.cluster_name);
    if let Some(host) = scenario.topology.host(&name) {
        return host;
    }
    let place = scenario.topology.site_name(site).to_owned();
    findings.assume(
        source.place("clusters"),
        format!("MirrorMaker runs in {place}, next to cluster {}", target.cluster_name),
    );
    push_host(name, site, &mut scenario.topology)
}

/// Reports settings with which the target's brokers would reject the flow. `key` sets its replication factor.
pub(super) fn check(source: &Source, key: &str, scenario: &Scenario, mirror: &Mirror, findings: &mut Findings) {
    let brokers = scenario.seen_from(mirror.to).cluster.kafka.brokers;
    let name = scenario.name_of_cluster(mirror.to).unwrap_or_default();
    let offsets = brokers.iter().map(|broker| broker.config.offsets_topic_replication_factor).max().unwrap_or(1);
    if offsets as usize > brokers.len() {
        let count = brokers.len();
        let message = format!(
            "`offsets.topic.replication.factor` is {offsets}, but cluster {name} has a broker count of {count}: \
             no worker could join its group"
        );
        findings.error(source.place("clusters"), message);
    }
    if let Some(obstacle) = obstacle(scenario, mirror) {
        let is_placeholder = source.option(key).is_some() && source.value(key).is_none();
        let verb = if is_placeholder { "is a placeholder and defaults to" } else { "is" };
        let factor = mirror.config.connect.replication_factor;
        findings.error(source.place(key), format!("`{FACTOR}` {verb} {factor}, but {obstacle}"));
    }
}

/// Describes why the target cannot create or write remote topics with the flow's replication factor.
fn obstacle(scenario: &Scenario, mirror: &Mirror) -> Option<String> {
    let name = scenario.name_of_cluster(mirror.to).unwrap_or_default();
    let count = scenario.seen_from(mirror.to).cluster.kafka.brokers.len();
    if usize::from(mirror.config.connect.replication_factor) > count {
        let noun = if count == 1 { "broker" } else { "brokers" };
        return Some(format!("cluster {name} has {count} {noun}"));
    }
    let min_isr = scenario.unreachable_min_isr(mirror)?;
    Some(format!(
        "cluster {name} has `min.insync.replicas` {min_isr}: before Kafka 3.7 nothing could be written to the remote \
         topics"
    ))
}

#[cfg(test)]
mod strimzi_tests;
