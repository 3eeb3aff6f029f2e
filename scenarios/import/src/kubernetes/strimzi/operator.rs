//! Determines which releases of the operator fit one of Strimzi's resources.

use faultline_scenario::yaml::node::Node;

use crate::input::describe::Document;
use crate::kubernetes::helm::release;
use crate::kubernetes::releases::table::{API_V1, API_V1BETA2, NO_API_V1BETA1, NO_API_V1BETA2, Product};
use crate::kubernetes::releases::{self, Range, Releases};
use crate::kubernetes::{is_workload, pod_of};
use crate::properties::release::Named;
use crate::{Beside, Findings, Place};

/// Name of the operator's Helm chart.
const CHART: &str = "strimzi-kafka-operator";

/// Returns the version of Strimzi's API that a resource uses. Event Streams numbers its API independently.
pub(crate) fn api(resource: &Node) -> Option<&str> {
    resource.text("apiVersion")?.strip_prefix("kafka.strimzi.io/")
}

/// Returns the operator's version, if the resource's status, the operator's own manifests or a chart state it.
pub(crate) fn stated(
    Document { file, node }: &Document<'_>,
    documents: &[Document<'_>],
    read_file: Beside<'_>,
) -> Option<Range> {
    api(node)?;
    let of_status = node.get("status").and_then(|status| Range::parse(status.text("operatorLastSuccessfulVersion")?));
    let of_chart = || Some(releases::of_chart(file, read_file, |chart, _| chart.text("name") == Some(CHART))?.range);
    // Several operators may each watch other namespaces, so they count only if they agree.
    let installed = || {
        let mut all = documents.iter().filter_map(|document| installed(&document.node));
        let first = all.next()?;
        all.try_fold(first, Range::and)
    };
    of_status.or_else(installed).or_else(of_chart)
}

/// Returns the version of the operator that a document installs, or that has created it.
fn installed(document: &Node) -> Option<Range> {
    if let Some((CHART, version)) = release::chart(document) {
        return Range::parse(version?);
    }
    let annotations = document.get("metadata").and_then(|metadata| metadata.get("annotations"));
    if let Some(version) = annotations.and_then(|annotations| annotations.text("strimzi.io/operator-version")) {
        return Range::parse(version);
    }
    let containers = pod_of(document).get("containers").filter(|_| is_workload(document))?;
    containers.items().iter().find_map(|container| of_image(container.text("image")?, "operator"))
}

/// Returns the release in the tag of one of Strimzi's images, such as `strimzi/kafka:0.45.0-kafka-3.9.0`.
fn of_image(image: &str, name: &str) -> Option<Range> {
    let (_, tag) = image.split_once(&format!("strimzi/{name}:"))?;
    Range::parse(tag.split(['-', '@']).next()?)
}

/// Returns the releases that fit a resource, and reports one that is newer than those checked. `spec` is the section
/// that has the Kafka version and the image.
pub(crate) fn releases(
    Document { file, node }: &Document<'_>,
    spec: &Node,
    stated: Option<Range>,
    kafka: Option<&Named>,
    findings: &mut Findings,
) -> Releases {
    let mut releases = Releases::any(Product::Strimzi);
    let place = Place { file, line: node.at.line };
    let served: &[Range] = match api(node) {
        None => &[],
        Some("v1alpha1" | "v1beta1") => &[Range::before(NO_API_V1BETA1)],
        Some("v1beta2") => &[Range::since(API_V1BETA2), Range::before(NO_API_V1BETA2)],
        Some("v1") => &[Range::since(API_V1)],
        Some(unknown) => {
            releases.report_newer(&format!("The API `{unknown}`"), place, findings);
            &[Range::since(NO_API_V1BETA2)]
        }
    };
    for range in stated.iter().chain(served) {
        releases.narrow(*range);
    }

    if let Some(kafka) = kafka {
        releases.narrow_to_kafka(kafka);
    }
    // A resource may keep its image while the operator is upgraded, so the image comes last.
    if let Some(range) = spec.text("image").and_then(|image| of_image(image, "kafka")) {
        releases.narrow(range);
    }
    releases.report_unchecked(kafka, place, findings);
    releases
}
