//! The audit's answer to `--throughput`: whether replication keeps up, and how long a site needs to catch up.

use faultline_analysis::timeline::{about, many, size};
use faultline_audit_core::Goal;
use faultline_audit_core::advice::mirror_properties;
use faultline_audit_core::capacity::{Capacity, Limit, Load, Partitions, Recovery, Usage};
use faultline_audit_core::failure::Kind;
use faultline_scenario::Scenario;
use faultline_scenario::mirror::Mirror;
use faultline_scenario::units::Share;
use faultline_types::time::Span;
use serde_json::{Value, json};

use super::report::Cluster;

const HOUR: u64 = 3_600;

/// The load of the real cluster.
#[derive(Clone, Copy, Debug)]
pub struct Traffic {
    /// Bytes per second that the producers write.
    pub throughput: u64,
    /// Bytes in one copy of all topics.
    pub data_size: Option<u64>,
    /// Bits per second that replication has on each link between sites.
    pub wan_bandwidth: Option<u64>,
    /// Packet loss on each link between sites.
    pub wan_loss: Option<Share>,
    /// Whether the user gave the number of partitions.
    pub has_partitions: bool,
    /// Whether the input is a scenario, whose unnamed topics have a known size.
    pub is_scenario: bool,
}

/// The capacity of one cluster's replication, or of one mirror.
pub(super) struct Replication {
    /// The subject of its sentences.
    name: String,
    throughput: u64,
    pub(super) capacity: Capacity,
    /// The settings of the capacity's fix, as the user's files take them.
    edits: Vec<String>,
    /// Whether the goal covers a failure after which a site must catch up.
    covers_sites: bool,
}

/// Evaluates every cluster and mirror.
pub(super) fn evaluate(all: &Scenario, clusters: &[Cluster], goal: &Goal, given: &Traffic) -> Vec<Replication> {
    let throughput = given.throughput;
    let load = |id| given.load(&all.seen_from(id));
    let covers_sites = goal.survive.iter().any(|kind| matches!(kind, Kind::SiteLost | Kind::SiteIsolated));

    let mut evaluated = Vec::new();
    for (cluster, id) in clusters.iter().zip(all.cluster_ids()).filter(|(it, _)| !it.subject.census.is_assumed) {
        let name =
            if cluster.name.is_empty() { "replication".to_owned() } else { format!("replication in {}", cluster.name) };
        let capacity = Capacity::of_cluster(&cluster.subject, &cluster.analysis.layout, &load(id));
        evaluated.push(Replication { name, throughput, edits: edits(&capacity, all), capacity, covers_sites });
    }

    for mirror in all.mirrors.iter().filter(|mirror| !mirror.stands_by) {
        let [from, to] = [mirror.from, mirror.to].map(|id| &clusters[usize::from(id.0)]);
        let name = format!("the mirror from {} to {}", from.name, to.name);
        let capacity = Capacity::of_mirror(all, mirror, &from.subject, &from.analysis.layout, &load(mirror.from));
        let only = Scenario { mirrors: vec![mirror.clone()], ..all.clone() };
        evaluated.push(Replication { name, throughput, edits: edits(&capacity, &only), capacity, covers_sites });
    }
    evaluated
}

fn edits(capacity: &Capacity, scenario: &Scenario) -> Vec<String> {
    let edit = |argument: &String| match argument.strip_prefix("mirror.").and_then(|option| option.split_once('=')) {
        Some((name, value)) => mirror_properties(scenario, name, value),
        None => format!("{argument} on the brokers"),
    };
    capacity.fix.iter().flat_map(|fix| &fix.set).map(edit).collect()
}

/// Returns whether a mirror carries the throughput. Otherwise its lag, and so the RPO, grows without bound.
pub(super) fn mirror_keeps_up(all: &Scenario, mirror: &Mirror, source: &Cluster, given: &Traffic) -> bool {
    let load = given.load(&all.seen_from(mirror.from));
    let capacity = Capacity::of_mirror(all, mirror, &source.subject, &source.analysis.layout, &load);
    capacity.bottleneck.as_ref().is_none_or(Usage::keeps_up)
}

impl Traffic {
    pub(super) fn load(&self, cluster: &Scenario) -> Load {
        Load {
            throughput: self.throughput,
            data_size: self.data_size,
            wan_bits_per_second: self.wan_bandwidth,
            wan_loss: self.wan_loss,
            partitions: partitions(cluster, self),
        }
    }
}

fn partitions(cluster: &Scenario, given: &Traffic) -> Partitions {
    if given.has_partitions || !cluster.workload.named_topics.is_empty() {
        Partitions::Listed
    } else if given.is_scenario {
        Partitions::Unnamed(cluster.workload.partition_count())
    } else {
        Partitions::Unknown
    }
}

fn describe(usage: &Usage) -> String {
    let limit = match usage.limit {
        Limit::Bandwidth => "",
        Limit::PacketLoss => " (limited by packet loss)",
        Limit::SendBuffer => " (limited by the send buffer)",
        Limit::ReceiveBuffer => " (limited by the receive buffer)",
        Limit::RequestSize => " (limited by the fetch or batch size)",
        Limit::Autotuning => " (limited by net.ipv4.tcp_wmem and tcp_rmem)",
        Limit::NoRoute => " (no link joins the sites)",
    };
    format!("{} can carry {}/s{limit} and needs {}/s", usage.name, size(usage.capacity), size(usage.load))
}

fn duration(seconds: u64) -> String {
    match seconds / HOUR {
        0 => about(Span::from_secs(seconds)),
        1..48 => format!("{:.1} h", seconds as f64 / HOUR as f64),
        hours => format!("{:.1} days", hours as f64 / 24.0),
    }
}

impl Replication {
    fn keeps_up(&self) -> bool {
        self.capacity.bottleneck.as_ref().is_none_or(Usage::keeps_up)
    }

    /// Describes the state without a failure.
    pub(super) fn text(&self) -> String {
        let verb = if self.keeps_up() { "keeps up" } else { "cannot keep up" };
        match &self.capacity.bottleneck {
            Some(usage) => format!("{} {verb} with {}/s: {}", self.name, size(self.throughput), describe(usage)),
            None => format!("{} has no partition to copy", self.name),
        }
    }

    /// Returns the reason why it misses the goal, if it does.
    pub(super) fn miss(&self) -> Option<String> {
        if !self.keeps_up() {
            return Some(self.text());
        }
        let stuck =
            self.capacity.recoveries.iter().find(|recovery| self.covers_sites && recovery.catch_up_s.is_none())?;
        Some(self.recovery(stuck))
    }

    /// Qualifies a goal that was met within the model's error.
    pub(super) fn caveat(&self) -> Option<String> {
        let usage = self.capacity.tightest_connection.as_ref().filter(|usage| !usage.has_headroom())?;
        Some(format!("{} has little headroom: after an outage, {}", self.name, describe(usage)))
    }

    /// Describes the return of each site, unless replication falls behind anyway.
    pub(super) fn recoveries(&self) -> Vec<String> {
        if !self.keeps_up() {
            return Vec::new();
        }
        self.capacity.recoveries.iter().map(|recovery| self.recovery(recovery)).collect()
    }

    fn recovery(&self, recovery: &Recovery) -> String {
        let subject = recovery.site.as_ref().unwrap_or(&self.name);
        let why = describe(&recovery.bottleneck);
        let rebuild = recovery
            .rebuild_s
            .map(|seconds| format!(", and {} to copy all data", duration(seconds)))
            .unwrap_or_default();
        match recovery.catch_up_s {
            Some(seconds) => format!("{subject} needs {} per hour of outage{rebuild}: {why}", duration(seconds)),
            None => format!("after an outage of {subject}, {} never catches up: {why}", self.name),
        }
    }

    pub(super) fn fixes(&self) -> Vec<String> {
        let Capacity { fix, full_links, tightest_connection, .. } = &self.capacity;
        let mut fixes = Vec::new();
        if let Some(link) = full_links.iter().max_by_key(|link| link.load) {
            let needed = link.needed_bits().div_ceil(1_000_000);
            let others = match full_links.len() as u64 - 1 {
                0 => String::new(),
                count => format!(" Likewise for {}.", many(count, "other link")),
            };
            fixes.push(format!(
                "Add bandwidth: {} needs over {needed} Mbit/s after an outage, and {} Mbit/s to catch up as fast as \
                 it fell behind.{others}",
                link.name,
                2 * needed
            ));
        }

        if let Some(fix) = fix {
            fixes.push(format!(
                "For {}, set {}. After an outage, {} then.",
                self.name,
                self.edits.join(", "),
                describe(&fix.tightest_connection)
            ));
            if !fix.tightest_connection.has_headroom() {
                let advice = "That leaves little headroom. Add partitions, or lower the packet loss or latency.";
                fixes.push(advice.to_owned());
            }
        } else if tightest_connection.as_ref().is_some_and(|usage| !usage.keeps_up()) {
            fixes.push(format!(
                "Larger buffers and up to 32 connections are not enough for {}. Add partitions or brokers, or lower \
                 the link's packet loss or latency.",
                self.name
            ));
        }
        fixes
    }

    pub(super) fn json(&self) -> Value {
        let mut line = json!(self.capacity);
        line["type"] = json!("capacity");
        line["of"] = json!(self.name);
        line["throughput"] = json!(self.throughput);
        line["keeps_up"] = json!(self.keeps_up());
        line["meets_goal"] = json!(self.miss().is_none());
        line
    }
}
