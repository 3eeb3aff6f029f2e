//! Strimzi's node pools: their roles, node ids, log directories and pod templates.

use std::collections::{BTreeMap, BTreeSet};

use faultline_scenario::census::Fact;
use faultline_scenario::yaml::node::Node;

use crate::input::describe::Document;
use crate::kubernetes::fields::{EPHEMERAL, Fields};
use crate::kubernetes::releases::Releases;
use crate::kubernetes::releases::table::MERGES_TEMPLATES;
use crate::kubernetes::resources;
use crate::{Findings, MAX_REPLICAS, Place};

/// Annotation with the ids that a pool gives to new nodes, such as `[10-19, 30]`.
const NEXT_IDS: &str = "strimzi.io/next-node-ids";

/// A `KafkaNodePool`, an entry of Event Streams' `nodePools`, or `spec.kafka` of a cluster without pools.
pub(super) struct Pool<'a> {
    pub(crate) place: Place<'a>,
    pub(crate) name: &'a str,
    pub(crate) spec: &'a Node,
    pub(super) is_broker: bool,
    pub(super) is_controller: bool,
    /// Ids from the annotation.
    requested_ids: Vec<usize>,
}

/// Whether a document is a `KafkaNodePool`.
pub(crate) fn is_pool(document: &Node) -> bool {
    document.text("kind") == Some("KafkaNodePool")
}

/// Returns the name of the cluster to which a `KafkaNodePool` belongs.
pub(crate) fn cluster_of(pool: &Node) -> Option<&str> {
    let labels = pool.get("metadata")?.get("labels")?;
    labels.text("strimzi.io/cluster").or(labels.text("eventstreams.ibm.com/cluster"))
}

/// Whether a document is a pool of the `Kafka` resource `cluster`. A missing label or namespace matches any.
pub(crate) fn belongs_to(pool: &Node, cluster: &Node) -> bool {
    let namespaces = [pool, cluster].map(resources::namespace);
    is_pool(pool)
        && cluster_of(pool).is_none_or(|name| name == resources::name(cluster).unwrap_or("kafka"))
        && (namespaces[0] == namespaces[1] || namespaces.contains(&""))
}

impl<'a> Pool<'a> {
    pub(crate) fn new(file: &'a str, name: &'a str, spec: &'a Node, fields: &Fields) -> Self {
        let roles = fields.items(spec, &["roles"]);
        let has =
            |role| roles.iter().any(|item| fields.parsed(item, &[], |text| (text == role).then_some(())).is_some());
        let is_controller = has("controller");
        let is_broker = has("broker") || !is_controller;
        Self {
            place: Place { file, line: spec.at.line },
            name,
            spec,
            is_broker,
            is_controller,
            requested_ids: Vec::new(),
        }
    }

    /// Reads a `KafkaNodePool` resource.
    pub(super) fn of_resource(Document { file, node }: &'a Document<'_>, fields: &Fields) -> Self {
        let spec = fields.enter(node, &["spec"]).unwrap_or(node);
        let mut requested_ids = Vec::new();
        if let Some(annotation) = fields.enter(node, &["metadata", "annotations", NEXT_IDS])
            && let Some(ids) = ids(annotation)
        {
            fields.take(annotation, &[]);
            requested_ids = ids;
        }
        Self { requested_ids, ..Self::new(file, resources::name(node).unwrap_or("kafka"), spec, fields) }
    }

    /// Allocates `count` ids that are not in `taken`, and adds them to it. Ids from the annotation come first, then the
    /// lowest free ones.
    pub(super) fn take_ids(&self, count: usize, taken: &mut BTreeSet<usize>) -> Vec<usize> {
        self.requested_ids.iter().copied().chain(0..).filter(|id| taken.insert(*id)).take(count).collect()
    }

    /// Returns whether the pods get `template.pod` of `spec.kafka`, and not the pool's own (`KafkaPool`).
    pub(super) fn inherits_pod(&self, kafka: &Node, releases: &Releases, findings: &mut Findings) -> bool {
        let Some(template) = self.spec.get("template") else { return true };
        if template.get("pod").is_some() {
            return false;
        }
        if kafka.get("template").and_then(|template| template.get("pod")).is_none() {
            return releases.has(MERGES_TEMPLATES);
        }

        let place = Place { line: template.at.line, ..self.place };
        let inherits = releases.assume(MERGES_TEMPLATES, place, findings);
        if !inherits {
            let text = format!(
                "`spec.kafka.template.pod` has no effect on the pool `{}`: in Strimzi {}, any `template` of a pool \
                 replaces the cluster's",
                self.name,
                releases.describe()
            );
            findings.warn(place, text);
        }
        inherits
    }

    /// Returns whether any of the pool's volumes ends with its pod.
    pub(super) fn is_ephemeral(&self) -> bool {
        let Some(storage) = self.spec.get("storage") else { return false };
        let volumes = storage.get("volumes").map(Node::items).unwrap_or_default();
        volumes.iter().chain([storage]).any(|volume| volume.text("type") == Some("ephemeral"))
    }

    /// Returns the options that name the pool's volumes, if it has several (JBOD).
    pub(super) fn log_dirs(&self, fields: &Fields, findings: &mut Findings) -> Vec<(&'static str, String)> {
        let volumes = volumes(self.spec, fields);
        let ids: Vec<usize> =
            (0..).zip(volumes).map(|(index, volume)| fields.number(volume, &["id"]).unwrap_or(index)).collect();
        let metadata = volumes.iter().position(|volume| fields.take(volume, &["kraftMetadata"]).is_some());
        let paths: Vec<String> = ids.iter().map(|id| format!("/var/lib/kafka/data-{id}")).collect();
        if paths.len() < 2 || !self.is_broker {
            return Vec::new();
        }
        findings.assume(self.place, format!("brokers of `{}` have {} log directories (JBOD)", self.name, paths.len()));
        let metadata = metadata.map(|index| ("metadata.log.dir", paths[index].clone()));
        [("log.dirs", paths.join(","))].into_iter().chain(metadata).collect()
    }
}

/// Returns the file and line of `replicas` for the first pool of brokers, and for the voters. `zookeeper` is the
/// ensemble's section with its file.
pub(super) fn counts(pools: &[Pool<'_>], zookeeper: Option<(&str, &Node)>) -> BTreeMap<Fact, (String, usize)> {
    let place = |(file, spec): (&str, &Node)| (file.to_owned(), spec.get("replicas").unwrap_or(spec).at.line);
    let brokers = pools.iter().find(|pool| pool.is_broker).map(|pool| place((pool.place.file, pool.spec)));
    let controllers = pools.iter().find(|pool| pool.is_controller).map(|pool| place((pool.place.file, pool.spec)));
    let all = [(Fact::Nodes, brokers), (Fact::Quorum, zookeeper.map(place).or(controllers))];
    all.into_iter().filter_map(|(fact, place)| Some((fact, place?))).collect()
}

/// Reads the `storage` of a pool or an ensemble, and returns its JBOD volumes.
pub(super) fn volumes<'n>(spec: &'n Node, fields: &Fields) -> &'n [Node] {
    let volumes = fields.items(spec, &["storage", "volumes"]);
    for kind in spec.get("storage").into_iter().chain(volumes).filter_map(|volume| fields.take(volume, &["type"])) {
        if kind.scalar() == Some("ephemeral") {
            fields.skip(kind, EPHEMERAL);
        }
    }
    volumes
}

/// Parses a list of ids and ranges, quoted or not.
fn ids(annotation: &Node) -> Option<Vec<usize>> {
    let mut texts = Vec::new();
    annotation.scalars(&mut texts);
    let mut ids = Vec::new();
    for part in texts.iter().flat_map(|text| text.trim().trim_matches(['[', ']']).split(',')) {
        let (low, high) = part.split_once('-').unwrap_or((part, part));
        let range = low.trim().parse::<usize>().ok()?..=high.trim().parse().ok()?;
        // A pool has at most `MAX_REPLICAS` nodes, so further ids are not needed.
        ids.extend(range.take(MAX_REPLICAS - ids.len()));
    }
    Some(ids)
}
