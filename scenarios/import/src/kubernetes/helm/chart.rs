//! The version of Bitnami's Kafka chart, which determines the meaning of its values.

use faultline_scenario::yaml::node::Node;

use crate::kubernetes::fields::is_enabled;
use crate::kubernetes::releases::table::{
    Change, EXTRA_YAML, KRAFT_BY_DEFAULT, KRAFT_ONLY, Product, RACK_ASSIGNMENT, RACK_ASSIGNMENT_AGAIN, SECRET_CONFIG,
    SECTIONS, TOPOLOGY_KEY,
};
use crate::kubernetes::releases::{self, Range, Releases, Version};
use crate::properties::release::{Named, is_since};
use crate::{Beside, Findings, Place};

/// Values that only some versions read, each with the changes that added and removed it.
const DATED_VALUES: [(&str, Option<Change>, Option<Change>); 6] = [
    ("overrideConfiguration", Some(KRAFT_ONLY), None),
    ("brokerRackAwareness", Some(KRAFT_ONLY), None),
    ("topologyKey", Some(TOPOLOGY_KEY), None),
    ("extraConfigYaml", Some(EXTRA_YAML), Some(KRAFT_ONLY)),
    ("secretConfig", Some(SECRET_CONFIG), None),
    ("extraConfig", Some(SECTIONS), Some(KRAFT_ONLY)),
];

/// The versions of the chart that fit a file of values.
pub(super) struct Versions {
    pub(super) releases: Releases,
    /// The newest version that Helm may pick, if a file limits it.
    pub(super) stated: Option<Version>,
}

impl Versions {
    /// Takes the version from `installed`, which is that of a resource of Flux or Argo CD, or from the chart next to the
    /// values. Without either, infers it from the values and reports that as a guess.
    pub(super) fn find(
        place: Place<'_>,
        values: &Node,
        installed: Option<&str>,
        kafka: Option<&Named>,
        read_file: Beside<'_>,
        findings: &mut Findings,
    ) -> Self {
        let is_kafka = |chart: &Node, text: &str| {
            chart.text("name") == Some("kafka") && chart.text("repository").unwrap_or(text).contains("bitnami")
        };
        let beside = releases::of_chart(place.file, read_file, is_kafka);
        let of_chart = beside.as_ref().map(|chart| (chart.range, Place { file: &chart.file, line: chart.line }));
        let stated = installed.and_then(Range::parse).map(|range| (range, place)).or(of_chart);

        let mut releases = Releases::any(Product::Bitnami);
        if let Some((range, _)) = stated {
            releases.narrow(range);
        }
        let stated = stated.filter(|(range, _)| range.is_bounded());
        if let Some((range, place)) = stated {
            // Helm picks the newest version in a range.
            releases.narrow(range.only_newest());
            let major = range.newest[0];
            findings.assume(place, format!("the values and defaults are those of version {major} of Bitnami's chart"));
        } else {
            infer(&mut releases, values, kafka);
            let versions = releases.describe();
            findings.assume(place, format!("the values are those of Bitnami's chart {versions}"));
            releases.guess(format!(
                "Bitnami's chart {versions} is assumed, based on the values; give its version in a Chart.yaml next to \
                 them."
            ));
        }
        releases.report_unchecked(kafka, place, findings);
        Self { releases, stated: stated.map(|(range, _)| range.newest) }
    }

    /// Returns whether the newest fitting version reads a value.
    pub(super) fn reads(&self, name: &str) -> bool {
        let has = |change| self.releases.has(change);
        if name == "brokerRackAssignment" {
            return has(RACK_ASSIGNMENT) && !has(SECTIONS) || has(RACK_ASSIGNMENT_AGAIN) && !has(KRAFT_ONLY);
        }
        let dated = DATED_VALUES.iter().find(|(known, ..)| *known == name);
        dated.is_none_or(|(_, added, removed)| added.is_none_or(has) && !removed.is_some_and(has))
    }
}

/// Narrows the versions down to those that the values were written for. Values often keep keys that their chart no
/// longer reads, so a newer key outweighs an older one.
fn infer(releases: &mut Releases, values: &Node, kafka: Option<&Named>) {
    let has = |name: &str| values.get(name).is_some();
    let is_on = |name: &str| values.get(name).and_then(is_enabled);
    let sections = [Some(values), values.get("controller"), values.get("broker")];
    let is_set = |name: &str| sections.iter().flatten().any(|section| section.get(name).is_some_and(is_filled));
    let has_external =
        values.get("externalZookeeper").and_then(|section| section.get("servers")).is_some_and(is_filled);

    // The mode and the number of pods come first, since no version installs values that get those wrong.
    let has_zookeeper = is_on("kraft") == Some(false) || is_on("zookeeper") == Some(true) || has_external;
    let implies_zookeeper = has("zookeeper") && is_on("zookeeper").is_none() && is_on("kraft").is_none();
    if has_zookeeper {
        releases.narrow(Range::before(KRAFT_ONLY));
    }
    if has("controller") || has("broker") && !has("replicaCount") {
        releases.narrow(Range::since(SECTIONS));
    } else if has_zookeeper || implies_zookeeper {
        releases.narrow(Range::before(SECTIONS));
    }

    // `listeners` was a list until the sections came.
    if values.get("listeners").is_some_and(|listeners| !listeners.entries().is_empty()) {
        releases.narrow(Range::since(SECTIONS));
    }
    for (_, added, _) in DATED_VALUES.iter().filter(|(name, ..)| is_set(name)) {
        releases.narrow(added.map_or(Range::ALL, Range::since));
    }
    if kafka.is_some_and(|named| is_since(named.release, "4.0.0")) {
        releases.narrow(Range::since(KRAFT_ONLY));
    }

    if has("replicaCount") || has("minBrokerId") || super::options::NAMED.iter().any(|(name, _)| has(name)) {
        releases.narrow(Range::before(SECTIONS));
    }
    if ["extraConfig", "extraConfigYaml", "brokerRackAssignment"].into_iter().any(is_set) {
        releases.narrow(Range::before(KRAFT_ONLY));
    }
    if has("minBrokerId") {
        releases.narrow(Range::before(KRAFT_BY_DEFAULT));
    }
    if ["kraft", "zookeeper", "externalZookeeper", "extraConfig", "extraConfigYaml"].into_iter().any(has) {
        releases.narrow(Range::before(KRAFT_ONLY));
    }

    // Any version of the chart can be given another image, so the image only chooses the layout of the values.
    if let Some(kafka) = kafka {
        let mut shipping = Releases::any(Product::Bitnami);
        shipping.narrow_to_kafka(kafka);
        for change in [KRAFT_ONLY, SECTIONS].into_iter().filter(|change| !shipping.has(*change)) {
            releases.narrow(Range::before(change));
        }
    }
}

/// Whether a value is true in a template's `if`: not an empty text, list or map, and not null.
pub(super) fn is_filled(node: &Node) -> bool {
    let has_text = node.scalar().is_some_and(|text| !matches!(text.trim(), "" | "~" | "null"));
    has_text || !node.entries().is_empty() || !node.items().is_empty()
}
