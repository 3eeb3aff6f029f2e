//! The version of Bitnami's Kafka chart, which determines the meaning of its values.

use faultline_scenario::yaml::node::{self, Node};

use crate::compose::project::sibling_path;
use crate::properties::release::Named;
use crate::{Beside, Findings, Place};

/// First major version that runs KRaft by default.
pub(super) const KRAFT_BY_DEFAULT: u32 = 22;
/// First major version with `controller` and `broker` sections in place of `replicaCount` and one value per option.
pub(super) const SECTIONS: u32 = 24;
/// First major version without ZooKeeper.
pub(super) const KRAFT_ONLY: u32 = 32;
/// Major versions of the chart, each with the Kafka release that it runs. An entry applies until the next one.
const RELEASES: [(u32, &str); 7] =
    [(21, "3.4"), (23, "3.5"), (26, "3.6"), (28, "3.7"), (30, "3.8"), (31, "3.9"), (KRAFT_ONLY, "4.0")];

/// Returns the chart's major version and its version as written, if the chart next to the values in `file` is Bitnami's
/// or depends on it.
pub(super) fn version(file: &str, read_file: Beside<'_>, findings: &mut Findings) -> Option<(u32, String)> {
    ["Chart.lock", "Chart.yaml", "requirements.yaml"].into_iter().find_map(|name| {
        let text = read_file(name).filter(|text| text.contains("bitnami"))?;
        let documents = node::documents(&text).ok()?;
        let chart = documents.first()?;
        let mut charts = chart.get("dependencies").map_or(&[][..], Node::items).iter().chain([chart]);
        let is_kafka = |chart: &&Node| {
            chart.text("name") == Some("kafka") && chart.text("repository").is_none_or(|url| url.contains("bitnami"))
        };
        let version = charts.find(is_kafka)?.get("version")?;
        // `26.8.5`, `26.x.x`, `~26.8` and `^26` fix the major version; `>=26` does not.
        let major = version.scalar()?.trim_start_matches(['~', '^', '=', 'v', ' ']).split('.').next()?.parse().ok()?;
        let place = Place { file: &sibling_path(file, name), line: version.at.line };
        findings.assume(place, format!("the values and defaults are those of version {major} of Bitnami's chart"));
        Some((major, version.scalar()?.to_owned()))
    })
}

/// Returns the Kafka release of a major version's default image.
pub(super) fn release(major: u32) -> Option<Named> {
    Named::parse(RELEASES.iter().rfind(|(first, _)| *first <= major)?.1)
}
