//! Builds a cluster from the parsed configurations of its nodes.
//!
//! - [`several`] is the entry point. It chooses the reader for the files, and joins the clusters into one scenario.
//! - [`apart`] splits the files of several deployments that a mirror connects.
//! - [`separate`] groups nodes into clusters, and [`managed`] generates the properties that an operator would add.
//! - [`import`] builds one cluster. In ZooKeeper mode, [`ensemble`] resolves `zookeeper.connect`. In KRaft mode,
//!   [`kraft`] takes over, and [`voters`] determines the controllers.
//! - [`scenario`] adds the default workload and faults.

pub(crate) mod apart;
mod boundaries;
mod ensemble;
pub(crate) mod kraft;
#[cfg(test)]
mod kraft_tests;
pub(crate) mod managed;
pub(crate) mod scenario;
pub(crate) mod separate;
pub(crate) mod several;
#[cfg(test)]
mod several_tests;
mod voters;

use faultline_scenario::cluster::{Broker, Cluster, FIXED, Kafka, ZooKeeper, ZooKeeperServer};
use faultline_scenario::topology::Topology;
use faultline_types::defect::Defects;
use faultline_types::id::{BrokerId, HostId};
use faultline_types::time::Span;

use self::ensemble::Directory;
use crate::kubernetes::scheduling;
use crate::properties::brokers::{BrokerFile, Id};
use crate::properties::source::Source;
use crate::properties::zoo_cfg::ZooCfg;
use crate::properties::{listeners, release};
use crate::remarks::findings::Assembled;
use crate::terraform::msk;
use crate::{
    Answers, AnyKafka, Findings, ImportError, MAX_BROKERS, Place, UNKNOWN_SERVERS, Version, place, supervisor,
};

/// Builds a cluster from parsed configurations of any origin.
pub(crate) fn import(
    mut brokers: Vec<Source>,
    ensemble: &[Source],
    answers: &Answers,
    mut findings: Findings,
) -> Result<Assembled, Vec<ImportError>> {
    if brokers.is_empty() {
        let file = ensemble.first().map_or("", |source| &source.file);
        findings.error(Place { file, line: 1 }, "no server.properties file was given");
    }

    let answers = &msk::without_used_sites(&brokers, answers);
    if answers.kafka.is_none() {
        release::report_mixed_versions(&brokers, &mut findings);
    }

    let runs = answers
        .kafka
        .map_or_else(|| brokers.iter().find_map(|broker| Some(broker.release.as_ref()?.release)), Version::release);
    for source in &mut brokers {
        source.caps_min_isr = runs.is_some_and(release::caps_min_isr);
        // An empty list of roles is the default, and selects ZooKeeper mode (`KafkaConfig.requiresZookeeper`).
        let has_no_roles = source.option("process.roles").is_some_and(|roles| roles.value.trim().is_empty());
        if has_no_roles && source.option("zookeeper.connect").is_some() {
            source.properties.retain(|property| property.key != "process.roles");
        }
    }

    let brokers = kraft::before_kraft(brokers, answers, &mut findings);
    for source in &brokers {
        listeners::check(source, &mut findings);
    }
    listeners::check_reach(&brokers, &mut findings);
    if brokers.iter().any(kraft::is_kraft) {
        return kraft::import(brokers, ensemble, answers, findings);
    }

    if let (Some(release), Some(source)) = (answers.kafka.and_then(Version::release), brokers.first())
        && release.with_zookeeper().is_none()
    {
        findings.error(source.place("zookeeper.connect"), format!("Kafka {release} does not support ZooKeeper mode"));
    }

    let named = brokers.iter().find_map(|source| source.release.clone());
    let release = named.as_ref().map(|named| Version::Release(named.release));
    let kafka = answers.kafka.or(release).and_then(|version| version.in_mode(AnyKafka::with_zookeeper));
    let known = ensemble.iter().find_map(|source| source.zookeeper).map(Version::Release);
    let zookeeper = answers.zookeeper.or(known).and_then(Version::release);
    if let (Some(named), Some(release), None) = (&named, kafka.and_then(Version::release), answers.kafka) {
        findings.assume(named.place(&brokers[0]), named.remark(release));
    }

    if let (Some(release), None, Some(source)) = (zookeeper, answers.zookeeper, ensemble.first()) {
        findings.assume(source.place(""), format!("ZooKeeper {release} with its known bugs"));
    }
    if let Some(source) = ensemble.iter().find(|source| source.option("group.1").is_some()) {
        let text = "any majority of the ZooKeeper servers is a quorum; groups and weights are not simulated";
        findings.assume(source.place("group.1"), text);
    }

    let mut zoo = ZooCfg::read(ensemble, zookeeper, &mut findings);
    if let Some(broker) = brokers.first()
        && ensemble.is_empty()
    {
        zoo.assume_sample(broker, &mut findings);
    }

    let files = brokers.into_iter().map(|source| BrokerFile::read(source, kafka, &mut findings)).collect();
    let files = number(add_missing_brokers(files, &zoo, answers.brokers, &mut findings), &[], &mut findings);
    let (topology, mut cluster) = assemble(files, &mut zoo, answers, &mut findings);
    if let Some(release) = kafka.and_then(Version::release) {
        let kafka = &mut cluster.kafka;
        (kafka.version, kafka.defects) = (release.to_string(), release.defects());
    }

    if let Some(release) = zookeeper {
        let zookeeper = &mut cluster.zookeeper;
        (zookeeper.version, zookeeper.defects) = (release.to_string(), release.defects());
    }
    if let Some(source) = ensemble.first() {
        findings.evidence.unmodelled.add_ensemble(&cluster.zookeeper, source);
    }
    findings.finish(topology, cluster, answers)
}

/// Adds copies of the last broker until there are enough, since one file may serve for all brokers.
pub(crate) fn add_missing_brokers(
    mut files: Vec<BrokerFile>,
    zoo: &ZooCfg,
    requested: Option<u16>,
    findings: &mut Findings,
) -> Vec<BrokerFile> {
    let Some(last) = files.last().cloned() else { return files };
    let given = files.len();
    let place = last.source.place("default.replication.factor");
    let count = broker_count(&files, &last, zoo, requested, place, findings);
    if count > MAX_BROKERS {
        findings
            .error(place, format!("{count} brokers are required or requested; at most {MAX_BROKERS} can be simulated"));
        return files;
    }
    findings.evidence.has_assumed_brokers |= requested.is_none() && count > given;

    // Additional pods are spread over the same sites.
    let mut sites: Vec<scheduling::Site> = Vec::new();
    for site in files.iter().filter_map(|file| file.source.site.clone()) {
        if !sites.contains(&site) {
            sites.push(site);
        }
    }

    for index in given..count {
        let mut copy = last.clone();
        if let Some((own, site)) = copy.source.site.as_mut().zip(sites.get(index % sites.len().max(1))) {
            if let Some(rack) = &mut copy.config.rack
                && rack.0 == own.name
            {
                rack.0.clone_from(&site.name);
            }
            own.clone_from(site);
        }
        if copy.id != Id::Generated {
            copy.id = Id::Copy;
        }
        copy.endpoint.host.clear();
        let number = index + 1;
        copy.source.machine = copy.source.machine.map(|machine| format!("{machine}-{number}"));
        files.push(copy);
    }
    files
}

/// Returns the number of brokers: as the user or the deployment gives it, or else as the files imply it. `place` is
/// the line of the replication factor in the `last` file.
fn broker_count(
    files: &[BrokerFile],
    last: &BrokerFile,
    zoo: &ZooCfg,
    requested: Option<u16>,
    place: Place<'_>,
    findings: &mut Findings,
) -> usize {
    let replicas = BrokerFile::brokers_needed;
    let asked = files.iter().map(replicas).max().unwrap_or(1).max(if files.len() == 1 { last.replicas() } else { 1 });
    let asked = asked as usize;
    let given = files.len();

    match requested.map(usize::from) {
        Some(requested) if requested < asked.max(given) => {
            let message = format!(
                "a broker count of {requested} is too low (broker files: {given}, replication factor: {asked})"
            );
            findings.error(place, message);
            requested
        }
        Some(requested) => requested,
        None if last.source.is_counted => {
            let topics = files.iter().map(replicas).max().unwrap_or(1) as usize;
            let in_sync = last.config.min_insync_replicas;
            if in_sync as usize > given && !last.source.caps_min_isr && !last.source.is_live {
                let message = format!(
                    "`min.insync.replicas` is {in_sync}, more than the number of brokers, so no write with \
                     acks=all could succeed; set the number with --brokers"
                );
                findings.error(last.source.place("min.insync.replicas"), message);
            } else if topics > given {
                let text = format!("replication factor {given}, since there are too few brokers for {topics}");
                findings.assume(place, text);
            }
            given
        }
        None if asked > given => {
            findings.assume(
                place,
                format!("there are {asked} brokers, to match the replication factor (change with --brokers)"),
            );
            asked
        }
        None if given == 1 && last.is_template() => {
            // If no file lists the ensemble, assume that the deployment fills in the list, as it does the broker's id
            // or host.
            let is_unknown = zoo.servers.is_empty() && last.connect.is_empty() && !zoo.is_standalone;
            let unknown = if is_unknown { UNKNOWN_SERVERS } else { 1 };
            let servers = zoo.servers.len().max(last.connect.len()).max(unknown);
            if servers > 1 {
                let text = format!("there are {servers} brokers, one per {} (change with --brokers)", zoo.called);
                findings.assume(last.source.place("broker.id"), text);
            }
            servers
        }
        None => given,
    }
}

/// Assigns ids to brokers that have none, and sorts by id. `others` are the ids of nodes that are not brokers.
pub(crate) fn number(mut files: Vec<BrokerFile>, others: &[i32], findings: &mut Findings) -> Vec<BrokerFile> {
    let mut taken: Vec<(i32, String)> = Vec::new();
    for file in &files {
        let Id::Given(id) = file.id else { continue };
        if let Some((_, other)) = taken.iter().find(|(known, _)| *known == id) {
            let key = if kraft::is_kraft(&file.source) { "node.id" } else { "broker.id" };
            findings.error(file.source.place(key), format!("`{key}` {id} is also used by {other}"));
        }
        // Identify the broker by its machine if that is known, since several machines may share one file.
        taken.push((id, file.source.machine.as_ref().unwrap_or(&file.source.file).clone()));
    }

    for file in &mut files {
        let mut next = match file.id {
            Id::Given(id) => id,
            Id::Generated => file.first_generated(),
            Id::Copy | Id::Open => 1,
        };
        let is_taken = |id: i32| others.contains(&id) || taken.iter().any(|(known, _)| *known == id);
        if !matches!(file.id, Id::Given(_)) {
            while is_taken(next) {
                next += 1;
            }
            taken.push((next, file.source.file.clone()));
        }
        file.config.broker_id = next;
        file.fill_in_id();
    }
    files.sort_by_key(|file| file.config.broker_id);
    files
}

/// Places the brokers and ZooKeeper servers, and connects each broker to its servers.
fn assemble(
    mut files: Vec<BrokerFile>,
    zoo: &mut ZooCfg,
    answers: &Answers,
    findings: &mut Findings,
) -> (Topology, Cluster) {
    let directory = Directory::new(&files, zoo, findings);
    directory.name_machines(&mut files, zoo);
    let placed = place::place(&files, zoo, answers, findings);

    let sids = zoo.sids(findings);
    let servers = sids.iter().zip(&placed.servers);
    let zookeeper = ZooKeeper {
        version: FIXED.to_owned(),
        defects: Defects::NONE,
        config: zoo.config.clone(),
        servers: servers.map(|(sid, host)| ZooKeeperServer { sid: *sid, host: *host, start: Span::ZERO }).collect(),
    };

    let broker = |(file, host): (&BrokerFile, &HostId)| {
        let connect = directory.connect(file, |server| placed.servers[server] == *host, sids.len());
        Broker {
            id: BrokerId(file.config.broker_id),
            host: *host,
            zookeeper_connect: connect.into_iter().map(|server| sids[server]).collect(),
            config: file.config.clone(),
            replacement: None,
            stands_by: false,
        }
    };
    let brokers = files.iter().zip(&placed.brokers).map(broker).collect();
    let mut kafka = Kafka { version: FIXED.to_owned(), defects: Defects::NONE, brokers, quorum: None };
    supervisor::apply(&mut kafka, &files, &[]);
    findings.evidence.unmodelled.add_nodes(&kafka, &files, &[]);
    check_replication(&files, answers, findings);
    let mut cluster = Cluster { zookeeper, kafka };
    supervisor::requires::resolve(&mut cluster);
    (placed.topology, cluster)
}

/// Checks that the replication factor does not exceed the number of brokers.
pub(crate) fn check_replication(files: &[BrokerFile], answers: &Answers, findings: &mut Findings) {
    if let (Some(factor), Some(file)) = (answers.replication_factor, files.first())
        && !(1..=files.len()).contains(&usize::from(factor))
    {
        let message =
            format!("a replication factor of {factor} needs as many brokers, but the cluster has {}", files.len());
        findings.error(file.source.place("default.replication.factor"), message);
    }
}
