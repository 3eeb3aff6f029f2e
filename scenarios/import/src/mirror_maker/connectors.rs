//! MirrorMaker 2's connectors in the JSON that Kafka Connect's REST API takes.
//!
//! Their settings get the keys that they would have in `mm2.properties`.

use faultline_scenario::yaml::node::{self, Node};

use super::strimzi::{CHECKPOINTS, ConnectCluster, HEARTBEATS, SOURCE, reader_of};
use crate::assemble::several::File;
use crate::properties::Property;
use crate::properties::source::Source;
use crate::{Findings, Place};

const CLASSES: [(&str, &str); 3] = [
    ("MirrorSourceConnector", SOURCE),
    ("MirrorCheckpointConnector", CHECKPOINTS),
    ("MirrorHeartbeatConnector", HEARTBEATS),
];
/// Prefixes of the properties that identify a connector and its clusters, or that every mirror has.
const OF_CONNECT: [&str; 10] = [
    "name",
    "connector.class",
    "source.cluster.alias",
    "target.cluster.alias",
    "source.cluster.bootstrap.servers",
    "target.cluster.bootstrap.servers",
    "producer.override.bootstrap.servers",
    "consumer.override.bootstrap.servers",
    "key.converter",
    "value.converter",
];

struct Connector<'a> {
    file: &'a str,
    /// One of [`CLASSES`], by the name of its field in Strimzi's resource.
    role: &'static str,
    config: Node,
}

impl<'a> Connector<'a> {
    /// Reads the body of `POST /connectors` or of `PUT /connectors/NAME/config`.
    fn read((file, text): File<'a>) -> Option<Self> {
        if !text.trim_start().starts_with('{') || !CLASSES.iter().any(|(class, _)| text.contains(class)) {
            return None;
        }
        let body = node::documents(text).ok()?.into_iter().next()?;
        let config = body.get("config").unwrap_or(&body).clone();
        let own = config.text("connector.class")?;
        let (_, role) = CLASSES.into_iter().find(|(class, _)| own.ends_with(class))?;
        Some(Self { file, role, config })
    }

    /// Returns the alias of its `source` or its `target`, which is also the default (`MirrorConnectorConfig`).
    fn alias(&self, end: &'static str) -> &str {
        self.config.text(&format!("{end}.cluster.alias")).filter(|alias| !alias.is_empty()).unwrap_or(end)
    }

    fn flow(&self) -> [&str; 2] {
        [self.alias("source"), self.alias("target")]
    }
}

/// Returns whether a text configures one of these connectors.
pub(crate) fn is_its(text: &str) -> bool {
    Connector::read(("", text)).is_some()
}

/// Returns whether a mirror's configuration comes from such a file.
pub(crate) fn is_flow(source: &Source) -> bool {
    source.connect.is_some() && source.file.ends_with(".json")
}

/// Returns a flow for each source connector among the files.
pub(super) fn read(files: &[File<'_>], findings: &mut Findings) -> Vec<Source> {
    let all = Vec::from_iter(files.iter().copied().filter_map(Connector::read));
    let mut flows = Vec::new();
    for connector in &all {
        let companion = |role| all.iter().find(|other| other.role == role && other.flow() == connector.flow());
        if connector.role == SOURCE {
            flows.push(flow(connector, companion(CHECKPOINTS), companion(HEARTBEATS).is_some()));
        } else if companion(SOURCE).is_none() {
            let place = Place { file: connector.file, line: connector.config.at.line };
            findings.not_imported(place, "this connector: no `MirrorSourceConnector` has the same aliases");
        }
    }
    flows
}

fn flow(source: &Connector<'_>, checkpoints: Option<&Connector<'_>>, has_heartbeats: bool) -> Source {
    let [from, to] = source.flow();
    let line = source.config.at.line;
    let mut flow = Source::new(source.file, line, Vec::new());
    // A connector's configuration does not show the workers that run it.
    flow.connect = Some(ConnectCluster { workers: 1, release: None });
    let mut set = |key: String, value: &str, Place { file, line }: Place<'_>| {
        flow.elsewhere.insert(key.clone(), file.to_owned());
        flow.properties.push(Property { line, key, value: value.to_owned() });
    };

    let place = Place { file: source.file, line };
    set("clusters".to_owned(), &format!("{from},{to}"), place);
    set(format!("{from}->{to}.enabled"), "true", place);
    for (end, alias) in [("source", from), ("target", to)] {
        // Without an address of its own, the target is the cluster of the workers.
        let servers = source.config.get(&format!("{end}.cluster.bootstrap.servers"));
        let place = Place { line: servers.map_or(line, |node| node.at.line), ..place };
        set(format!("{alias}.bootstrap.servers"), servers.and_then(Node::scalar).unwrap_or("${unknown}"), place);
    }

    for connector in [source].into_iter().chain(checkpoints) {
        for (key, value) in connector.config.entries() {
            if reader_of(&key.name) == connector.role && !OF_CONNECT.iter().any(|own| key.name.starts_with(own)) {
                let place = Place { file: connector.file, line: key.at.line };
                set(format!("{from}->{to}.{}", key.name), value.scalar().unwrap_or_default(), place);
            }
        }
    }
    if checkpoints.is_none() {
        set(format!("{from}->{to}.emit.checkpoints.enabled"), "false", place);
    }
    if !has_heartbeats {
        set(format!("{to}->{from}.emit.heartbeats.enabled"), "false", place);
    }
    flow
}
