//! Imports Helm values for the Bitnami, Confluent and incubator Kafka charts.
//!
//! Values files contain only overrides, so the charts' defaults are built in here.
//!
//! [`mod@values`] merges several files, [`release`] extracts the values from a resource of Flux or Argo CD, [`chart`]
//! finds the version of Bitnami's chart, and [`options`] reads the brokers' properties. [`provisioning`]
//! reads the topics.

mod chart;
mod options;
mod provisioning;
pub(crate) mod release;
pub(crate) mod values;

use faultline_scenario::census::Fact;
use faultline_scenario::supervisor::Timers;
use faultline_scenario::yaml::node::Node;

use self::chart::{Versions, is_filled};
pub use self::options::{ChartKeys, chart_keys};
use super::fields::{EPHEMERAL, Fields, boolean, broker_options, is_enabled};
use super::releases::Releases;
use super::releases::table::{KRAFT_BY_DEFAULT, KRAFT_ONLY, Product, SECTIONS};
use super::scheduling::{self, Constraints, Set, Site, ZONE_LABEL};
use crate::assemble::managed::{self, Member, Server};
use crate::assemble::separate::Group;
use crate::container::images::Image;
use crate::input::describe::{Document, Lines};
use crate::properties::release::Named;
use crate::properties::source::Source;
use crate::remarks::findings::Hidden;
use crate::supervisor::charts::{self, Bitnami};
use crate::supervisor::kubelet::Section;
use crate::{Beside, Findings, Place, supervisor};

/// Values that only a Kafka chart has.
const KAFKA_ONLY_VALUES: &[&str] =
    &["defaultReplicationFactor", "offsetsTopicReplicationFactor", "externalZookeeper", "kraft", "minBrokerId"];
/// Keys that are typical of a Kafka chart. A Kafka chart's values have several of them, and other charts at most one.
const TYPICAL_VALUES: &[&str] = &[
    "replicaCount",
    "zookeeper",
    "controller",
    "broker",
    "listeners",
    "extraConfig",
    "autoCreateTopicsEnable",
    "provisioning",
    "externalAccess",
    "auth",
];
/// First id of broker-only nodes in Bitnami's chart in KRaft mode.
const FIRST_BROKER: usize = 100;

/// The chart's publisher.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Chart {
    Bitnami,
    Confluent,
    Incubator,
}

/// Returns the Kafka chart's values, which may be nested in those of a parent chart.
fn values(document: &Node) -> Option<(Chart, &Node)> {
    let is_object = ["apiVersion", "services", "kind"].iter().any(|field| document.get(field).is_some());
    if is_object {
        return None;
    }
    if let Some(values) = document.get("cp-kafka") {
        return Some((Chart::Confluent, values));
    }
    [Some(document), document.get("kafka")].into_iter().flatten().find_map(|values| {
        let has = |names: &[&str]| names.iter().filter(|name| values.get(name).is_some()).count();
        if has(&["configurationOverrides"]) > 0 {
            let is_confluents = has(&["cp-zookeeper", "brokers"]) > 0;
            return Some((if is_confluents { Chart::Confluent } else { Chart::Incubator }, values));
        }
        let is_map = values.entries().iter().all(|(key, node)| key.name != "image" || node.scalar().is_none());
        let repository = values.get("image").and_then(|image| image.text("repository")).unwrap_or_default();
        let has_image = ["bitnami/kafka", "bitnamilegacy/kafka"].iter().any(|name| repository.ends_with(name));
        let is_kafka = has(KAFKA_ONLY_VALUES) > 0 || has(TYPICAL_VALUES) + usize::from(has_image) > 1;
        if is_map && is_kafka { Some((Chart::Bitnami, values)) } else { None }
    })
}

/// Whether a YAML document holds values for a Kafka chart.
pub(crate) fn is_values(document: &Node) -> bool {
    values(document).is_some()
}

/// Whether the text is a Helm template.
pub(crate) fn is_template(text: &str) -> bool {
    ["{{- ", "{{ .", "{{ include", "{{ template"].iter().any(|mark| text.contains(mark))
}

/// Returns the image from `image: {repository, tag}`, or from `image` and `imageTag`.
fn image(values: &Node, fields: &Fields) -> Image {
    let text = |path: &[&str]| fields.text(values, path).unwrap_or_default();
    let repository = fields.text(values, &["image"]).unwrap_or_else(|| text(&["image", "repository"]));
    Image::new(format!("{repository}:{}{}", text(&["image", "tag"]), text(&["imageTag"])))
}

/// The values of one chart, with their file.
struct Reader<'a> {
    place: Place<'a>,
    values: &'a Node,
    fields: &'a Fields,
    /// Prefix of the pods' names.
    name: &'a str,
    chart: Chart,
    /// The versions of Bitnami's chart; any for another chart.
    versions: Versions,
    release: Option<Named>,
}

/// One of the chart's StatefulSets.
struct Pods<'a> {
    name: String,
    /// The section that describes it.
    section: Option<&'a Node>,
    count: usize,
    first_id: usize,
    is_broker: bool,
    /// Whether the pods are controllers or ZooKeeper servers.
    is_voter: bool,
}

/// The sites of a StatefulSet's pods.
struct Placement {
    sites: Vec<Option<Site>>,
    /// Whether each pod takes its site as `broker.rack`.
    has_racks: bool,
    /// Whether no constraint spreads the pods over those racks.
    is_unspread: bool,
}

/// Returns the cluster that a chart starts, and reports the values that are not imported. `installed` is the chart's
/// version in a resource of Flux or Argo CD.
pub(crate) fn read(
    Document { file, node }: &Document<'_>,
    lines: &Lines,
    installed: Option<&str>,
    read_file: Beside<'_>,
    findings: &mut Findings,
) -> Group {
    let Some((chart, values)) = values(node) else { return Group::default() };
    let fields = &Fields::of_values();
    let name = fields.text(values, &["fullnameOverride"]).or(fields.text(node, &["fullnameOverride"]));
    let name = name.unwrap_or(if chart == Chart::Confluent { "cp-kafka" } else { "kafka" });
    let line = values.entries().first().map_or(values.at.line, |(key, _)| key.at.line);
    fields.parsed(values, &["enabled"], |enabled| boolean(enabled).filter(|is_on| *is_on));
    let place = Place { file, line };
    let release = image(values, fields).kafka();
    let versions = match chart {
        Chart::Bitnami => Versions::find(place, values, installed, release.as_ref(), read_file, findings),
        _ => Versions { releases: Releases::any(Product::Bitnami), stated: None },
    };
    let release = release.or_else(|| versions.stated.and_then(|_| versions.releases.default_kafka()));
    let reader = Reader { place, values, fields, name, chart, versions, release };

    let all = |key: &str, usual, findings: &mut Findings| Pods {
        count: reader.count(Some(values), &[key], usual, "brokers", findings),
        ..reader.unsectioned()
    };
    let zookeeper = node.get("cp-zookeeper").or(values.get("cp-zookeeper")).or(values.get("zookeeper"));
    let mut group = match chart {
        Chart::Bitnami if reader.is_kraft() => reader.kraft(findings),
        Chart::Bitnami if reader.has_sections() => {
            reader.with_zookeeper(reader.brokers(findings), zookeeper, 1, findings)
        }
        Chart::Bitnami => reader.with_zookeeper(all("replicaCount", 1, findings), zookeeper, 1, findings),
        Chart::Confluent => reader.with_zookeeper(all("brokers", 3, findings), zookeeper, 3, findings),
        Chart::Incubator => reader.with_zookeeper(all("replicas", 3, findings), zookeeper, 3, findings),
    };

    let root = Section::new(file, root_key(node, values).unwrap_or_default(), values, fields).merged_from(lines);
    for pods in group.brokers.chunk_by_mut(|one, other| is_controller(one) == is_controller(other)) {
        let timers = match chart {
            Chart::Bitnami => reader.bitnami_timers(&root, pods, findings),
            Chart::Confluent => charts::confluent(&root, pods.len()),
            Chart::Incubator => charts::incubator(&root, pods.len()),
        };
        if pods.len() > 1 {
            supervisor::check_roll(&timers, reader.place, findings);
        }
        for pod in pods {
            pod.timers = Some(timers.clone());
            pod.guesses = reader.versions.releases.guesses();
        }
    }

    if chart == Chart::Bitnami {
        // Clients and mirrors reach the brokers through a Service of this name.
        group.called = Some(format!("{name}/"));
        reader.provision(lines, findings);
        let removed = ["replicaCount", "minBrokerId"].into_iter().filter(|_| reader.has_sections());
        for value in removed.filter_map(|name| values.get(name)) {
            fields.skip(value, reader.ignored());
        }
    }
    if std::ptr::eq(values, node) {
        if let Some(nested) = node.get("kafka") {
            fields.skip(nested, "only a parent chart has this key");
            for (line, option) in broker_options(nested) {
                let text = format!("`{option}` has no effect: the chart does not read the key `kafka`");
                findings.warn(Place { file, line }, text);
            }
        }
        fields.report(file, node, "", findings);
    } else {
        // Report only the Kafka and ZooKeeper sections. The remaining values belong to other charts.
        let is_ours =
            |child: &Node| std::ptr::eq(child, values) || zookeeper.is_some_and(|section| std::ptr::eq(child, section));
        for (key, child) in node.entries().iter().filter(|(_, child)| is_ours(child)) {
            fields.report(file, child, &key.name, findings);
        }
    }
    group
}

fn is_controller(node: &Source) -> bool {
    node.value("process.roles").is_some_and(|roles| roles.contains("controller"))
}

/// Returns the key of the chart's values within those of a parent chart.
fn root_key(document: &Node, values: &Node) -> Option<&'static str> {
    ["cp-kafka", "kafka"].into_iter().find(|key| document.get(key).is_some_and(|nested| std::ptr::eq(nested, values)))
}

impl<'a> Reader<'a> {
    /// Reads the timers of the StatefulSet that runs `pods`.
    fn bitnami_timers(&self, values: &Section<'_>, pods: &[Source], findings: &mut Findings) -> Timers {
        let name = if is_controller(&pods[0]) { "controller" } else { "broker" };
        let section = if self.has_sections() { Some(name) } else { None };
        Bitnami { place: self.place, values, version: self.versions.stated, release: self.release.as_ref(), section }
            .read(pods.len(), findings)
    }

    /// Whether the nodes of Bitnami's chart run without ZooKeeper.
    fn is_kraft(&self) -> bool {
        if self.versions.releases.agree_on(KRAFT_ONLY) == Some(true) {
            return true;
        }
        if let Some(enabled) = self.fields.flag(self.values, &["kraft", "enabled"]) {
            return enabled;
        }

        let zookeeper = self.values.get("zookeeper").and_then(is_enabled);
        if zookeeper == Some(true) || !self.external_servers().is_empty() {
            return false;
        }
        if let Some(is_default) = self.versions.releases.agree_on(KRAFT_BY_DEFAULT) {
            return is_default;
        }

        if let Some(release) = self.release.as_ref().filter(|named| named.release.with_zookeeper().is_none()) {
            return release.release.in_kraft().is_some();
        }
        let has = |name: &str| self.values.get(name).is_some();
        has("controller") || has("broker") || zookeeper == Some(false) || !(has("zookeeper") || has("replicaCount"))
    }

    /// Whether Bitnami's chart describes its nodes in the sections `controller` and `broker`.
    fn has_sections(&self) -> bool {
        self.chart == Chart::Bitnami && self.versions.releases.has(SECTIONS)
    }

    /// Returns the reason to report for a value that this version of Bitnami's chart does not read.
    fn ignored(&self) -> String {
        match self.versions.stated {
            Some([major, minor, _]) if minor != u32::MAX => format!("version {major}.{minor} of the chart ignores it"),
            Some([major, ..]) => format!("version {major} of the chart ignores it"),
            None => format!("the chart ignores it in version {}", self.versions.releases.describe()),
        }
    }

    /// Returns a value that only some versions of Bitnami's chart read, if this one does.
    fn dated<'n>(&self, section: &'n Node, name: &str) -> Option<&'n Node> {
        let node = section.get(name).filter(|node| is_filled(node) && is_enabled(node) != Some(false))?;
        if self.chart == Chart::Bitnami && self.versions.reads(name) {
            return self.fields.take(node, &[]);
        }
        if self.chart == Chart::Bitnami {
            self.fields.skip(node, self.ignored());
        }
        None
    }

    fn external_servers(&self) -> Vec<&'a str> {
        listed(self.fields.take(self.values, &["externalZookeeper", "servers"]))
    }

    /// Returns the number of pods from the first of `keys` that is set. If none is set, uses the chart's default and
    /// reports that assumption.
    fn count(&self, section: Option<&Node>, keys: &[&str], usual: usize, what: &str, findings: &mut Findings) -> usize {
        let given = keys.iter().find_map(|key| self.fields.replicas(self.place.file, section?, key, findings));
        given.unwrap_or_else(|| {
            findings.assume(self.place, format!("the number of {what} is {usual}, the chart's default"));
            usual
        })
    }

    /// Returns the only StatefulSet of a chart that has no `controller` and `broker` sections. Its pods are not filled
    /// in yet.
    fn unsectioned(&self) -> Pods<'a> {
        let first_id =
            ["minId", "minBrokerId"].iter().find_map(|key| self.fields.number(self.values, &[key])).unwrap_or(0);
        Pods {
            name: self.name.to_owned(),
            section: Some(self.values),
            count: 0,
            first_id,
            is_broker: true,
            is_voter: false,
        }
    }

    /// Returns the StatefulSet that the `broker` section describes.
    fn brokers(&self, findings: &mut Findings) -> Pods<'a> {
        let section = self.values.get("broker");
        let count =
            section.and_then(|section| self.fields.replicas(self.place.file, section, "replicaCount", findings));
        let first_id = self.fields.number(self.values, &["broker", "minId"]).unwrap_or(FIRST_BROKER);
        let name = format!("{}-broker", self.name);
        Pods { name, section, count: count.unwrap_or(0), first_id, is_broker: true, is_voter: false }
    }

    /// Reads where the pods of a section may run, and whether their volumes persist.
    fn constraints(&self, section: &Node) -> Constraints {
        let fields = self.fields;
        let mut constraints = Constraints::read(self.place.file, section, fields);
        let at =
            |key: &str| Place { line: section.get(key).map_or(self.place.line, |node| node.at.line), ..self.place };

        // Bitnami's presets apply unless `affinity` is set.
        if section.get("affinity").is_none_or(|affinity| affinity.entries().is_empty()) {
            if let Some(preset) = section.get("nodeAffinityPreset")
                && preset.text("type").is_some_and(|kind| !kind.is_empty())
                && constraints.confine(
                    at("nodeAffinityPreset"),
                    preset.text("key").unwrap_or_default(),
                    &listed(preset.get("values")),
                )
            {
                fields.take(preset, &[]);
            }
            let is_apart = fields.parsed(section, &["podAntiAffinityPreset"], Some) != Some("");
            if is_apart && let Some(label) = self.dated(section, "topologyKey").and_then(Node::scalar) {
                constraints.spread_over(at("topologyKey"), label, None);
            }
        }

        if let Some(enabled) = fields.take(section, &["persistence", "enabled"])
            && enabled.scalar().and_then(boolean) == Some(false)
        {
            fields.skip(enabled, EPHEMERAL);
        }
        constraints
    }

    /// Returns the sites of each set's pods.
    fn sites(&self, all: &[Pods<'_>], findings: &mut Findings) -> Vec<Placement> {
        let has_racks = self.dated(self.values, "brokerRackAssignment").is_some()
            || self.dated(self.values, "brokerRackAwareness").and_then(is_enabled) == Some(true);

        let mut sets = Vec::new();
        for pods in all {
            let mut constraints = pods.section.map(|section| self.constraints(section)).unwrap_or_default();
            if has_racks && pods.is_broker {
                // The chart only asks the cloud for the pod's zone.
                constraints.take_racks_from(self.place, ZONE_LABEL);
            }
            let Pods { count, is_broker, is_voter, .. } = *pods;
            sets.push(Set {
                name: &pods.name,
                place: self.place,
                pods: count,
                is_broker,
                is_voter,
                constraints,
                region: None,
            });
        }
        let placement = |(set, sites): (&Set<'_>, _)| Placement {
            sites,
            has_racks: has_racks && set.is_broker,
            is_unspread: set.constraints.is_unspread(),
        };
        sets.iter().zip(scheduling::assign(&sets, findings)).map(placement).collect()
    }

    fn members(&self, pods: &Pods<'_>, placement: &Placement, findings: &mut Findings) -> Vec<Member> {
        let Placement { sites, has_racks, is_unspread } = placement;
        if sites.is_empty() {
            return Vec::new();
        }
        let options = self.options(pods, findings);
        let is_ephemeral = pods.section.and_then(|section| is_enabled(section.get("persistence")?)) == Some(false);

        let mut members = Vec::with_capacity(sites.len());
        for (index, site) in sites.iter().enumerate() {
            let machine = format!("{}-{index}", pods.name);
            let mut source = managed::node(self.place, machine, site.clone(), self.release.clone(), options.clone());
            source.is_ephemeral = is_ephemeral;
            source.is_unspread = *is_unspread;
            if *has_racks {
                source.set_rack_to_site();
            }
            members.push(Member {
                id: pods.first_id + index,
                is_broker: pods.is_broker,
                is_controller: pods.is_voter,
                source,
            });
        }
        members
    }

    /// Returns the cluster of Bitnami's chart in KRaft mode.
    fn kraft(&self, findings: &mut Findings) -> Group {
        let all = if self.has_sections() {
            let section = self.values.get("controller");
            let controllers = Pods {
                name: format!("{}-controller", self.name),
                section,
                count: self.count(section, &["replicaCount"], 3, "controllers", findings),
                first_id: self.fields.number(self.values, &["controller", "minId"]).unwrap_or(0),
                is_broker: self.fields.flag(self.values, &["controller", "controllerOnly"]) != Some(true),
                is_voter: true,
            };
            vec![controllers, self.brokers(findings)]
        } else {
            let count = self.count(Some(self.values), &["replicaCount"], 1, "nodes", findings);
            if let Some(roles) = self.fields.take(self.values, &["kraft", "processRoles"])
                && !["broker", "controller"].iter().all(|role| listed(Some(roles)).contains(role))
            {
                let place = Place { line: roles.at.line, ..self.place };
                let remedy = "Read the running cluster with --bootstrap-server.";
                let hidden = Hidden::Facts(&[Fact::Nodes, Fact::Quorum], remedy);
                findings.unread(place, hidden, "these nodes have one role, and another release has the others");
            }
            vec![Pods { count, is_voter: true, ..self.unsectioned() }]
        };
        if let Some(zookeeper) = self.values.get("zookeeper").filter(|section| is_enabled(section) != Some(false)) {
            self.fields.skip(zookeeper, "the chart starts no ZooKeeper in KRaft mode");
        }

        let placements = self.sites(&all, findings);
        let members = all.iter().zip(&placements).flat_map(|(pods, placement)| self.members(pods, placement, findings));
        let members: Vec<Member> = members.collect();
        self.check_brokers(&members, findings);
        managed::kraft(members, false)
    }

    fn check_brokers(&self, members: &[Member], findings: &mut Findings) {
        if !members.iter().any(|member| member.is_broker) {
            findings.error(self.place, "the values start no brokers: expected a `replicaCount` above 0 for them");
        }
    }

    /// Returns a ZooKeeper-mode cluster, with the servers that the chart starts or that the values refer to. `usual` is
    /// the chart's default ensemble size.
    fn with_zookeeper(
        &self,
        brokers: Pods<'a>,
        section: Option<&'a Node>,
        usual: usize,
        findings: &mut Findings,
    ) -> Group {
        let fields = self.fields;
        let mut external = self.external_servers();
        external.extend(listed(section.and_then(|section| fields.take(section, &["url"]))));
        let section =
            section.filter(|section| fields.flag(section, &["enabled"]) != Some(false) && external.is_empty());
        let count = if external.is_empty() {
            self.count(section, &["replicaCount", "servers", "size"], usual, "ZooKeeper servers", findings)
        } else {
            0
        };

        let name = format!("{}-zookeeper", self.name.trim_end_matches("-kafka"));
        let all = [brokers, Pods { name, section, count, first_id: 1, is_broker: false, is_voter: true }];
        let placements = self.sites(&all, findings);
        let members = self.members(&all[0], &placements[0], findings);
        self.check_brokers(&members, findings);
        if !external.is_empty() {
            return Group { brokers: managed::brokers(members, &external.join(",")), ..Group::default() };
        }

        let mut settings = Source::new(self.place.file, self.place.line, Vec::new());
        if let Some(section) = section {
            for key in ["tickTime", "initLimit", "syncLimit", "minSessionTimeout", "maxSessionTimeout"] {
                if let Some(value) = fields.text(section, &[key]) {
                    settings.set(key, value);
                }
            }
            settings.zookeeper = image(section, fields).zookeeper();
        }

        let server = |(index, site): (usize, &Option<Site>)| Server {
            id: index + 1,
            machine: format!("{}-{index}", all[1].name),
            site: site.clone(),
        };

        // The defaults for `initLimit` and `syncLimit`.
        let limits = if self.chart == Chart::Incubator { [5, 2] } else { [10, 5] };
        managed::with_zookeeper(members, placements[1].sites.iter().enumerate().map(server).collect(), settings, limits)
    }
}

/// Returns the entries of a list or of a comma-separated text.
fn listed(node: Option<&Node>) -> Vec<&str> {
    let mut all = Vec::new();
    if let Some(node) = node {
        node.scalars(&mut all);
    }
    all.into_iter().flat_map(|text| text.split(',')).map(str::trim).filter(|text| !text.is_empty()).collect()
}
