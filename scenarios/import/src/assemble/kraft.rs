//! Imports a KRaft cluster from files with `process.roles`.

use faultline_scenario::cluster::{Broker, Cluster, Controller, FIXED, Kafka, Quorum, ZooKeeper};
use faultline_types::defect::Defects;
use faultline_types::id::{BrokerId, HostId};
use faultline_types::kafka::config::BrokerConfig;
use faultline_types::kafka::inter_broker_protocol::ProtocolVersion;
use faultline_types::kafka::kraft::config::QuorumConfig;
use faultline_types::kafka::kraft::rules::KraftRelease;
use faultline_types::kafka::release::KafkaRelease;

use super::voters::Voters;
use crate::place::machines;
use crate::properties::brokers::{BrokerFile, Id};
use crate::properties::kraft_options::{self, Options};
use crate::properties::source::{Source, has_placeholder};
use crate::properties::zoo_cfg::ZooCfg;
use crate::remarks::findings::{Assembled, Hidden};
use crate::{Answers, AnyKafka, Findings, ImportError, Version, assemble, place, supervisor};

const ROLES: &str = "process.roles";
const MIN_ISR: &str = "min.insync.replicas";
const MIGRATION: &str = "zookeeper.metadata.migration.enable";
/// The first version with KRaft mode.
const FIRST: &str = "2.8.0";
/// Properties that the importer handles itself or that do not affect the simulation.
const HANDLED_BY_IMPORTER: &[&str] =
    &["controller.quorum.voters", "controller.quorum.bootstrap.servers", "controller.listener.names"];

/// Whether a file configures a KRaft node.
pub(crate) fn is_kraft(source: &Source) -> bool {
    source.option(ROLES).is_some()
}

/// Removes the KRaft properties from files of a version that predates KRaft and so ignores them.
pub(super) fn before_kraft(mut sources: Vec<Source>, answers: &Answers, findings: &mut Findings) -> Vec<Source> {
    for source in &mut sources {
        let named = source.release.as_ref().map(|named| named.release);
        let release = answers.kafka.map_or(named, Version::release).and_then(AnyKafka::with_zookeeper);
        let Some(release) = release.filter(|release| !release.has(FIRST)) else { continue };
        if !is_kraft(source) || source.option("zookeeper.connect").is_none() {
            continue;
        }
        let text = format!("Kafka {release} has no KRaft mode and ignores `{ROLES}`; the cluster uses ZooKeeper");
        findings.assume(source.place(ROLES), text);
        source
            .properties
            .retain(|property| !reads(&property.key) && ![ROLES, "node.id"].contains(&property.key.as_str()));
    }
    sources
}

/// Whether a property applies only in KRaft mode.
pub(crate) fn reads(key: &str) -> bool {
    HANDLED_BY_IMPORTER.contains(&key) || is_modelled(key)
}

/// Whether a property applies only in KRaft mode, and is simulated.
pub(crate) fn is_modelled(key: &str) -> bool {
    QuorumConfig::table().iter().any(|option| option.name == key)
}

/// Whether the node is a broker, and whether it is a controller.
pub(crate) fn roles(source: &Source) -> (bool, bool) {
    // If the roles are a placeholder, the nodes are usually all combined.
    let Some(roles) = source.value(ROLES) else { return (true, true) };
    let has = |role: &str| roles.split(',').any(|word| word.trim() == role);
    (has("broker"), has("controller"))
}

/// Builds a cluster from its nodes' files.
///
/// # Errors
/// All errors found in the files.
pub(crate) fn import(
    sources: Vec<Source>,
    ensemble: &[Source],
    answers: &Answers,
    mut findings: Findings,
) -> Result<Assembled, Vec<ImportError>> {
    let migrates = |source: &&Source| source.value(MIGRATION).is_some_and(|value| value.eq_ignore_ascii_case("true"));
    if let Some(source) = sources.iter().find(migrates)
        && !sources.iter().all(is_kraft)
    {
        let message = "a migration from ZooKeeper to KRaft in progress cannot be imported; pass only the ZooKeeper-mode \
             brokers and zoo.cfg, which `sim audit --migration` migrates, or only the KRaft nodes";
        findings.error(source.place(MIGRATION), message);
        return Err(findings.errors);
    }

    for source in &sources {
        check(source, &mut findings);
    }
    if let Some(source) = ensemble.first() {
        findings.assume(source.place(""), "the cluster is in KRaft mode; skipping this ZooKeeper server");
    }

    let release = release(&sources, answers, &mut findings);
    let of_release = release.and_then(|release| KafkaRelease::parse(&release.to_string()).ok());
    let defaults = of_release.map_or(Version::Fixed, Version::Release);
    // Before 3.9 the voter set is static.
    let can_change = release.is_none_or(KraftRelease::changes_voters) && Voters::can_change(&sources);

    let read = |source| BrokerFile::read(source, Some(defaults), &mut findings);
    let mut nodes: Vec<BrokerFile> = sources.into_iter().map(read).collect();

    let rules = release.unwrap_or_else(KraftRelease::newest);
    for node in &mut nodes {
        kraft_options::use_defaults(node, rules);
    }

    let has_version = release.is_some() || answers.kafka.is_some();
    let Options { of_brokers: config, of_controllers, misplaced } =
        kraft_options::read(&nodes, rules, has_version, &mut findings);
    if let Some(node) = nodes.first()
        && release.is_none()
        && misplaced.iter().any(|found| found.option == MIN_ISR)
    {
        let text =
            format!("Kafka 4.1 or later, where the controllers decide `{MIN_ISR}` (change with --kafka-version)");
        findings.assume(node.source.place(MIN_ISR), text);
    }

    let voters = Voters::read(&mut nodes, &mut findings);
    let (brokers, alone): (Vec<_>, Vec<_>) = nodes.into_iter().partition(|node| roles(&node.source).0);
    if brokers.is_empty() {
        let place = alone.first().map(|node| node.source.place(ROLES));
        let place = place.unwrap_or(crate::Place { file: "", line: 1 });
        findings.error(place, "no file configures a broker: also pass the files with `process.roles=broker`");
        return Err(findings.errors);
    }

    let mut zoo = ZooCfg::of_controllers(voters.listed());
    let files = assemble::add_missing_brokers(brokers, &zoo, answers.brokers, &mut findings);
    let taken: Vec<i32> =
        alone.iter().filter_map(given).chain(voters.listed().iter().map(|voter| voter.id as i32)).collect();
    let files = assemble::number(files, &taken, &mut findings);
    zoo.servers = voters.controllers(&files, &alone, &mut findings);
    let bootstrap = voters.bootstrap(&zoo.servers);
    let bootstrap = bootstrap.map(|nodes| nodes.into_iter().map(BrokerId).collect());

    // A combined node's broker and controller share a host, whatever their listeners are called.
    let names = machines::of_brokers(&files, &zoo, &mut Findings::default());
    for server in &mut zoo.servers {
        let broker = files.iter().position(|file| i64::from(file.config.broker_id) == server.id as i64);
        if let Some(name) = broker.and_then(|broker| names.get(broker)) {
            server.host.clone_from(name);
        }
    }

    let placed = place::place(&files, &zoo, answers, &mut findings);
    let at = |id: i32| files.iter().position(|file| file.config.broker_id == id).map(|index| placed.brokers[index]);
    let mut controllers = Vec::new();
    for (server, host) in zoo.servers.iter().zip(&placed.servers) {
        let id = server.id as i32;
        controllers.push(Controller { id: BrokerId(id), host: at(id).unwrap_or(*host) });
    }
    controllers.sort_by_key(|controller| controller.id);

    // Whether a controller starts as an observer depends on how it was formatted, which the files do not show.
    let initial = if can_change { Some(controllers.iter().map(|controller| controller.id).collect()) } else { None };

    let mut kafka = Kafka {
        version: release.map_or_else(|| FIXED.to_owned(), |release| release.to_string()),
        defects: release.map_or(Defects::NONE, KraftRelease::defects),
        brokers: files.iter().zip(&placed.brokers).map(|(file, host)| broker(file, *host)).collect(),
        quorum: Some(Quorum { config, broker_config: None, misplaced, initial, bootstrap, controllers }),
    };
    if let Some(options) = &of_controllers {
        kafka.configure_controllers(options);
    }

    supervisor::apply(&mut kafka, &files, &alone);
    findings.evidence.unmodelled.add_nodes(&kafka, &files, &alone);
    assemble::check_replication(&files, answers, &mut findings);
    let cluster = Cluster { zookeeper: ZooKeeper::none(), kafka };
    findings.finish(placed.topology, cluster, answers)
}

fn broker(file: &BrokerFile, host: HostId) -> Broker {
    // KRaft brokers use `metadata.version` instead.
    let config = BrokerConfig { inter_broker_protocol_version: None::<ProtocolVersion>, ..file.config.clone() };
    Broker {
        id: BrokerId(config.broker_id),
        host,
        zookeeper_connect: Vec::new(),
        config,
        replacement: None,
        stands_by: false,
    }
}

/// Returns the node's id, if its file sets one.
pub(crate) fn given(node: &BrokerFile) -> Option<i32> {
    if let Id::Given(id) = node.id { Some(id) } else { None }
}

/// Validates `process.roles` and `node.id` as Kafka does.
fn check(source: &Source, findings: &mut Findings) {
    let Some(property) = source.option(ROLES) else {
        return findings.error(source.place(ROLES), "`process.roles` is missing, while other nodes have it");
    };
    let place = source.place(ROLES);
    if has_placeholder(&property.value) {
        findings.unread(place, Hidden::SERVERS, "`process.roles` is a placeholder; in runs, the node has both roles");
    } else if let Some(word) =
        property.value.split(',').map(str::trim).find(|word| !matches!(*word, "broker" | "controller"))
    {
        findings.invalid(place, ROLES, word, "broker, controller, or both separated by a comma");
    }

    if source.option("node.id").or(source.option("broker.id")).is_none() {
        findings.error(source.place("node.id"), "`node.id` is missing: KRaft mode does not generate ids");
    }
}

/// Returns the version to simulate, or `None` for the idealised version without known bugs.
fn release(sources: &[Source], answers: &Answers, findings: &mut Findings) -> Option<KraftRelease> {
    let first = sources.first()?;
    if let Some(version) = answers.kafka {
        let release = version.release()?;
        if release.in_kraft().is_none() {
            let message = format!("KRaft mode is simulated for Kafka 3.6 and later, not for {release}");
            findings.error(first.place(ROLES), message);
        }
        return release.in_kraft();
    }

    let named = sources.iter().find_map(|source| source.release.as_ref())?;
    let Some(release) = named.release.in_kraft() else {
        let release = named.release;
        let oldest = KraftRelease::oldest();
        let text = format!(
            "Kafka {oldest} with its known bugs; the files specify {release}, whose KRaft mode is not simulated"
        );
        findings.assume(named.place(first), text);
        return Some(oldest);
    };
    findings.assume(named.place(first), named.remark(release));
    Some(release)
}
