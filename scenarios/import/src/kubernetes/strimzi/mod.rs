//! Strimzi's `Kafka` resource with its node pools, and IBM Event Streams, which embeds the same specification.
//!
//! [`node_pools`] reads the pools, [`racks`] the rack awareness, and [`options`] drops the properties that the operator
//! forbids. [`operator`] determines the releases that these rules depend on.

pub(crate) mod node_pools;
pub(crate) mod operator;
mod options;
mod racks;

use std::collections::BTreeSet;

use faultline_scenario::NotSimulated;
use faultline_scenario::census::Platform;
use faultline_scenario::supervisor::Timers;
use faultline_scenario::yaml::node::Node;
use faultline_types::kafka::release::KafkaRelease;

use self::node_pools::{Pool, is_pool};
use self::racks::{Awareness, Rack};
use super::fields::Fields;
use super::releases::table::{NO_ANNOTATIONS, NO_ZOOKEEPER};
use super::releases::{Range, Releases};
use super::resources;
use super::scheduling::{self, Constraints, Set, Site};
use crate::assemble::managed::{self, Member, Server};
use crate::assemble::separate::Group;
use crate::container::images::Image;
use crate::input::describe::Document;
use crate::properties::release::Named;
use crate::properties::source::Source;
use crate::supervisor::kubelet::Section;
use crate::{Beside, Findings, Place, supervisor};

/// Whether a YAML document is a `Kafka` or an `EventStreams` resource.
pub(crate) fn is_kafka(document: &Node) -> bool {
    resources::is(document, "kafka.strimzi.io", &["Kafka"])
        || resources::is(document, "eventstreams.ibm.com", &["Kafka", "EventStreams"])
}

/// Returns the path of the specification in Strimzi's format.
fn spec_path(resource: &Node) -> &'static [&'static str] {
    if resource.text("kind") == Some("EventStreams") { &["spec", "strimziOverrides"] } else { &["spec"] }
}

/// Returns the first cluster that needs node pools, if `documents` have none.
pub(crate) fn without_pools<'a, 'd>(documents: &'a [Document<'d>]) -> Option<&'a Document<'d>> {
    let needs_pools = |node: &Node| {
        let spec = spec_path(node).iter().try_fold(node, |node, key| node.get(key));
        is_kafka(node) && spec.is_some_and(|spec| spec.get("zookeeper").or(spec.get("nodePools")).is_none())
    };
    let first = documents.iter().find(|document| needs_pools(&document.node))?;
    if documents.iter().any(|document| is_pool(&document.node)) { None } else { Some(first) }
}

/// Returns the clusters of all `Kafka` resources in `documents`.
pub(crate) fn read(
    documents: &[Document<'_>],
    fields: &Fields,
    read_file: Beside<'_>,
    findings: &mut Findings,
) -> Vec<Group> {
    let mut groups: Vec<Group> = Vec::new();
    for document in documents.iter().filter(|document| is_kafka(&document.node)) {
        let name = resources::name(&document.node).unwrap_or_default();
        let called = Some(format!("{name}/{}", resources::namespace(&document.node)));
        if groups.iter().any(|group| group.called == called) {
            let place = Place { file: document.file, line: document.node.at.line };
            let message = format!(
                "another `Kafka` resource is called `{name}` too: pass only one of them, with its node pools; if a \
                 mirror connects them, put each in a directory that is named after its alias"
            );
            findings.error(place, message);
            continue;
        }
        let stated = operator::stated(document, documents, read_file);
        groups.push(Group { called, ..resource(document, documents, stated, fields, findings).unwrap_or_default() });
    }
    groups
}

/// Returns the cluster of one resource, unless an error is reported. `stated` is the operator's version.
fn resource(
    document: &Document<'_>,
    documents: &[Document<'_>],
    stated: Option<Range>,
    fields: &Fields,
    findings: &mut Findings,
) -> Option<Group> {
    let Document { file, node: resource } = document;
    let spec = fields.enter(resource, spec_path(resource));
    let Some((spec, kafka)) = spec.and_then(|spec| Some((spec, fields.enter(spec, &["kafka"])?))) else {
        let message = format!("the resource has no `{}.kafka`", spec_path(resource).join("."));
        findings.error(Place { file, line: resource.at.line }, message);
        return None;
    };
    let name = resources::name(resource).unwrap_or("kafka");
    let place = Place { file, line: kafka.at.line };
    let mut pools = pools(document, spec, documents, fields);

    let zookeeper = zookeeper(document, spec, &pools, fields, findings);
    let lacks_node_pools = annotation(resource, "node-pools", fields) != Some("enabled");
    // Every release with ZooKeeper mode needs that annotation, and otherwise runs `spec.kafka.replicas` brokers.
    if zookeeper.is_some() && lacks_node_pools && kafka.get("replicas").is_some() && spec.get("nodePools").is_none() {
        for pool in pools.drain(..) {
            fields
                .skip(pool.spec, "Strimzi ignores node pools without the annotation `strimzi.io/node-pools: enabled`");
        }
    }
    if pools.is_empty() {
        if zookeeper.is_none() {
            findings.error(place, explain_missing_pools(name, documents));
            return None;
        }
        if kafka.text("replicas").is_none() {
            findings.error(place, "`spec.kafka.replicas` is missing");
            return None;
        }
        pools.push(Pool::new(file, "kafka", kafka, fields));
    }

    let (release, mut releases) = versions(document, kafka, stated, zookeeper.is_some(), fields, findings);

    let awareness = Awareness::read(file, kafka, &mut releases, fields);
    let mut sets = Vec::new();
    let mut racks = Vec::new();
    let mut inherits = Vec::new();
    for pool in &pools {
        let inherits_pod = pool.inherits_pod(kafka, &releases, findings);
        let (owner_file, owner) = if inherits_pod { (*file, kafka) } else { (pool.place.file, pool.spec) };
        let mut constraints = constraints(name, owner_file, owner, fields);
        racks.push(awareness.as_ref().and_then(|it| it.apply(pool, &mut constraints, &releases, fields, findings)));
        inherits.push(inherits_pod);
        let Pool { name, place, is_broker, is_controller, .. } = *pool;
        // During a migration the controllers have nodes of their own.
        let pods = if zookeeper.is_some() && !is_broker { 0 } else { pods(place.file, pool.spec, fields, findings)? };
        sets.push(Set { name, place, pods, is_broker, is_voter: is_controller, constraints, region: None });
    }

    if !sets.iter().any(|set| set.is_broker && set.pods > 0) {
        findings
            .error(place, "the cluster has no brokers: expected `replicas` above 0 and a pool with the role `broker`");
        return None;
    }
    if let Some(zookeeper) = zookeeper {
        let constraints = constraints(name, file, zookeeper, fields);
        let place = Place { file, line: zookeeper.at.line };
        let pods = pods(file, zookeeper, fields, findings)?;
        sets.push(Set { name: "zookeeper", place, pods, is_broker: false, is_voter: true, constraints, region: None });
    }

    let mut sites = scheduling::assign(&sets, findings).into_iter();
    // The operator writes `spec.kafka.config` into the configuration of brokers and controllers alike.
    let options = options::kafka(file, fields.options(kafka, &["config"]), &releases, findings);

    // In KRaft mode it selects features, which the import does not apply.
    let metadata_version = if zookeeper.is_some() { fields.text(kafka, &["metadataVersion"]) } else { None };

    let mut members = Vec::new();
    let mut taken = BTreeSet::new();
    for ((index, pool), sites) in pools.iter().enumerate().zip(&mut sites) {
        let log_dirs = pool.log_dirs(fields, findings);
        let timers =
            Timers { set: Some(pool.name.to_owned()), ..timers(document, spec, pool, inherits[index], fields) };
        for (id, site) in pool.take_ids(sites.len(), &mut taken).into_iter().zip(sites) {
            let machine = format!("{name}-{}-{id}", pool.name);
            let mut source = managed::node(place, machine, site, release.clone(), options.clone());
            source.platform = Platform::Strimzi;
            source.counts = node_pools::counts(&pools, zookeeper.map(|spec| (*file, spec)));
            source.is_ephemeral = pool.is_ephemeral();
            source.timers = Some(timers.clone());
            source.migration.metadata_version = metadata_version.map(str::to_owned);
            source.migration.lacks_node_pools = lacks_node_pools;
            for (option, paths) in &log_dirs {
                source.set(option, paths);
            }
            source.guesses = releases.guesses();
            source.is_unspread = sets[index].constraints.is_unspread();
            match racks[index].as_ref().filter(|_| pool.is_broker) {
                Some(Rack::Site) => source.set_rack_to_site(),
                Some(Rack::Literal(rack)) => source.set("broker.rack", rack),
                None => {}
            }
            members.push(Member { id, is_broker: pool.is_broker, is_controller: pool.is_controller, source });
        }
    }

    let Some((zookeeper, sites)) = zookeeper.zip(sites.next()) else { return Some(managed::kraft(members, false)) };
    Some(with_ensemble(members, name, file, zookeeper, sites, fields, findings))
}

/// Returns the pools of a resource: those of Event Streams, and the `KafkaNodePool` resources that belong to it.
fn pools<'a>(
    Document { file, node: resource }: &'a Document<'_>,
    spec: &'a Node,
    documents: &'a [Document<'_>],
    fields: &Fields,
) -> Vec<Pool<'a>> {
    let inline = fields.items(spec, &["nodePools"]).iter();
    let inline = inline.map(|pool| Pool::new(file, fields.text(pool, &["name"]).unwrap_or("kafka"), pool, fields));
    let own = documents.iter().filter(|document| node_pools::belongs_to(&document.node, resource));
    let mut pools: Vec<Pool<'_>> = inline.chain(own.map(|pool| Pool::of_resource(pool, fields))).collect();
    // The operator numbers nodes across all pools, in the order of the pools' names.
    pools.sort_by_key(|pool| pool.name);
    pools
}

/// Returns the Kafka version of a resource, and the releases of the operator that can run it.
fn versions(
    document: &Document<'_>,
    kafka: &Node,
    stated: Option<Range>,
    has_zookeeper: bool,
    fields: &Fields,
    findings: &mut Findings,
) -> (Option<Named>, Releases) {
    let of_image = || fields.parsed(kafka, &["image"], |image| Image::new(image.to_owned()).kafka());
    let release = fields.parsed(kafka, &["version"], Named::parse).or(of_image());
    let mut releases = operator::releases(document, kafka, stated, release.as_ref(), findings);
    if has_zookeeper {
        releases.narrow(Range::before(NO_ZOOKEEPER));
    } else if annotation(&document.node, "node-pools", fields) != Some("enabled")
        && operator::api(&document.node).is_some()
    {
        releases.narrow(Range::since(NO_ANNOTATIONS));
    }
    let has_default_version =
        stated.is_some_and(Range::is_bounded) && kafka.get("version").or(kafka.get("image")).is_none();
    (if has_default_version { releases.default_kafka() } else { release }, releases)
}

/// Returns the cluster `name` with the ensemble in its section `zookeeper`, whose servers run in `sites`.
fn with_ensemble(
    members: Vec<Member>,
    name: &str,
    file: &str,
    zookeeper: &Node,
    sites: Vec<Option<Site>>,
    fields: &Fields,
    findings: &mut Findings,
) -> Group {
    node_pools::volumes(zookeeper, fields);
    let server = |(index, site)| Server { id: index + 1, machine: format!("{name}-zookeeper-{index}"), site };
    let release = members.first().and_then(|member| member.source.release.as_ref());
    let release = release.and_then(|named| named.release.with_zookeeper()).map(KafkaRelease::zookeeper);
    let options = options::zookeeper(file, fields.options(zookeeper, &["config"]), findings);
    let settings = Source::new(file, zookeeper.at.line, options);
    let servers = sites.into_iter().enumerate().map(server).collect();
    managed::with_zookeeper(members, servers, Source { zookeeper: release, ..settings }, [5, 2])
}

/// Reads the constraints in the pod template of a pool, of `spec.kafka` or of `spec.zookeeper`.
fn constraints(cluster: &str, file: &str, owner: &Node, fields: &Fields) -> Constraints {
    let pod = fields.enter(owner, &["template", "pod"]);
    pod.map(|pod| Constraints::read_for(Some(cluster), file, pod, fields)).unwrap_or_default()
}

/// Reads the probes and the grace period of a pool's pods.
fn timers(
    Document { file, node }: &Document<'_>,
    spec: &Node,
    pool: &Pool<'_>,
    inherits_pod: bool,
    fields: &Fields,
) -> Timers {
    let root = spec_path(node).join(".");
    let is_pool = |node: &Node| std::ptr::eq(node, pool.spec);
    let path = match fields.items(spec, &["nodePools"]).iter().position(is_pool) {
        Some(index) => format!("{root}.nodePools[{index}]"),
        None if spec.get("kafka").is_some_and(is_pool) => format!("{root}.kafka"),
        None => "spec".to_owned(),
    };
    let kafka = Section::new(file, &root, spec, fields).child("kafka");
    supervisor::strimzi::read(
        &kafka,
        &Section::new(pool.place.file, &path, pool.spec, fields),
        pool.is_broker,
        inherits_pod,
    )
}

/// Returns one of the operator's annotations.
fn annotation<'n>(resource: &'n Node, name: &str, fields: &Fields) -> Option<&'n str> {
    let value = |domain| fields.text(resource, &["metadata", "annotations", &format!("{domain}/{name}")]);
    value("strimzi.io").or(value("eventstreams.ibm.com"))
}

/// Returns the `zookeeper` section if the cluster uses it. Older operators require one even in KRaft mode.
fn zookeeper<'n>(
    Document { file, node: resource }: &Document<'_>,
    spec: &'n Node,
    pools: &[Pool<'_>],
    fields: &Fields,
    findings: &mut Findings,
) -> Option<&'n Node> {
    let mode = annotation(resource, "kraft", fields);
    let zookeeper = spec.get("zookeeper")?;
    if mode.map_or(pools.iter().any(|pool| pool.is_controller), |mode| mode == "enabled") {
        fields.skip(zookeeper, "the cluster runs in KRaft mode");
        return None;
    }
    if matches!(mode, Some("migration" | "rollback")) {
        let what = NotSimulated::new("strimzi.io/kraft", "ZooKeeper to KRaft migration");
        findings.unsimulated(Place { file, line: resource.at.line }, what);
    }
    Some(zookeeper)
}

/// Returns `replicas` of a pool or an ensemble, unless an error is reported.
fn pods(file: &str, spec: &Node, fields: &Fields, findings: &mut Findings) -> Option<usize> {
    let Some(given) = spec.get("replicas") else { return Some(1) };
    fields.replicas(file, spec, "replicas", findings).or_else(|| {
        let value = given.scalar().unwrap_or(given.kind());
        findings.invalid(Place { file, line: given.at.line }, "replicas", value, "a number of pods");
        None
    })
}

/// Explains why the cluster `name` has no nodes.
fn explain_missing_pools(name: &str, documents: &[Document<'_>]) -> String {
    let nodes = || documents.iter().map(|document| &document.node);
    let exists = |cluster: &&str| nodes().any(|node| is_kafka(node) && resources::name(node) == Some(cluster));
    match nodes().filter(|node| is_pool(node)).filter_map(node_pools::cluster_of).find(|cluster| !exists(cluster)) {
        Some(other) => format!(
            "no `KafkaNodePool` belongs to the cluster `{name}`: those here have the label `strimzi.io/cluster: {other}`, \
             and no cluster has that name"
        ),
        None => "the resource has neither `spec.zookeeper` nor a `KafkaNodePool`: also pass the file with its node \
             pools"
            .to_owned(),
    }
}
