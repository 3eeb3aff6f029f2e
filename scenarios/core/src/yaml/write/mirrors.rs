//! Printing `mirrors:`.

use faultline_types::kafka::connect::MirrorConfig;

use super::{Text, inline, scalar};
use crate::scenario::Scenario;
use crate::units::show_span;

pub(super) fn mirrors(out: &mut Text, scenario: &Scenario) {
    let cluster = |id| scalar(scenario.name_of_cluster(id).unwrap_or_default());
    out.map("mirrors", |out| {
        for mirror in &scenario.mirrors {
            out.field("- from", cluster(mirror.from));
            out.depth += 1;
            out.field("to", cluster(mirror.to));
            let hosts = mirror.workers.iter().map(|host| scalar(scenario.topology.host_name(*host)));
            out.field("hosts", format!("[{}]", hosts.collect::<Vec<_>>().join(", ")));
            if let Some(version) = &mirror.config.client_version {
                out.field("client_version", scalar(version));
            }
            let defaults = MirrorConfig::of_release(scenario.client_release_of_mirror(mirror)).values();
            out.map("options", |out| {
                for (name, value) in mirror.config.values().iter().filter(|value| !defaults.contains(value)) {
                    out.field(name, scalar(value));
                }
            });
            let records = mirror.lag.records.map(|max_records| ("records", max_records.to_string()));
            let bounds: Vec<_> =
                records.into_iter().chain(mirror.lag.time.map(|longest| ("time", show_span(longest)))).collect();
            if !bounds.is_empty() {
                out.field("lag", inline(&bounds));
            }
            if mirror.stands_by {
                out.field("begins", "by-hand");
            }
            out.depth -= 1;
        }
    });
}
