//! Parser for `cluster:` with its `workload:` and `expect:`, or several of them under `clusters:`.

use faultline_types::id::ClusterId;

use super::fields::{Fields, Item};
use super::name::is_name;
use super::{cluster, expect, topics, workload};
use crate::cluster::Cluster;
use crate::expect::Expect;
use crate::expect::impact::FigureBound;
use crate::scenario::NamedCluster;
use crate::topology::Topology;
use crate::workload::Workload;

/// Maximum number of clusters in a scenario.
const MAX_CLUSTERS: usize = 50;

/// Returns the `start` section of each cluster that has one. It is read once the scenario is complete.
pub(super) fn starts<'a>(fields: &mut Fields<'a>) -> Vec<(ClusterId, Item<'a>)> {
    let own = fields.optional("start");
    let Some(several) = fields.optional("clusters") else {
        return own.into_iter().map(|it| (ClusterId(0), it)).collect();
    };
    own.inspect(|item| item.error("`start` cannot be used together with `clusters`; move it into one of the clusters"));
    let clusters = (0..=u8::MAX).map(ClusterId).zip(several.entries("clusters"));
    clusters.filter_map(|(id, (_, cluster))| Some((id, cluster.fields().optional("start")?))).collect()
}

/// Returns the `workload` section of each cluster that has one.
pub(super) fn workloads<'a>(fields: &mut Fields<'a>) -> Vec<(ClusterId, Item<'a>)> {
    let Some(several) = fields.optional("clusters") else {
        return fields.optional("workload").into_iter().map(|it| (ClusterId(0), it)).collect();
    };
    let clusters = (0..=u8::MAX).map(ClusterId).zip(several.entries("clusters"));
    clusters.filter_map(|(id, (_, cluster))| Some((id, cluster.fields().optional("workload")?))).collect()
}

/// Reads all clusters; always returns at least one.
pub(super) fn read(fields: &mut Fields<'_>, topology: &Topology) -> Vec<NamedCluster> {
    let cluster = fields.optional("cluster");
    let several = fields.optional("clusters");
    let workload = fields.optional("workload");
    let mut expect = fields.optional("expect").map_or_else(Expect::default, |item| expect::read(&item, topology));
    if cluster.is_none() && several.is_none() && fields.item().node.get("guests").is_some() {
        workload.inspect(|item| item.error("`workload` needs a `cluster`"));
        let cluster = cluster::no_cluster();
        let workload = workload::no_workload();
        return vec![NamedCluster { id: ClusterId(0), name: String::new(), cluster, workload, expect }];
    }
    let Some(several) = several else {
        let cluster = cluster.map(|item| cluster::read(&item, topology)).unwrap_or_else(|| {
            fields.missing("cluster");
            cluster::no_cluster()
        });
        let workload = workload.map(|item| read_workload(&item, topology, &cluster)).unwrap_or_else(|| {
            fields.missing("workload");
            workload::no_workload()
        });
        return vec![NamedCluster { id: ClusterId(0), name: String::new(), cluster, workload, expect }];
    };
    for (word, item) in [("cluster", cluster), ("workload", workload)] {
        if let Some(item) = item {
            item.error(format!("`{word}` cannot be used together with `clusters`; move it into one of the clusters"));
        }
    }
    // These apply to the whole run, even if every cluster has expectations of its own.
    let figure_bounds = expect.take_figure_bounds();
    let mut clusters: Vec<NamedCluster> = Vec::new();
    for (key, item) in several.entries("clusters") {
        if key.name.is_empty() || key.name.len() > 32 || !is_name(&key.name) {
            let message = format!(
                "`{}` is not a valid cluster name; expected up to 32 lower-case letters, digits and `-`",
                key.name
            );
            item.report.error(key.at, &item.path, message);
        }
        let id = ClusterId(u8::try_from(clusters.len()).unwrap_or(u8::MAX));
        clusters.push(read_one(&item, topology, id, key.name.clone(), &expect));
    }
    if clusters.is_empty() || clusters.len() > MAX_CLUSTERS {
        several.error(format!("{} clusters; expected 1 to {MAX_CLUSTERS}", clusters.len()));
        clusters.truncate(MAX_CLUSTERS);
    }
    if clusters.is_empty() {
        let cluster = cluster::no_cluster();
        let workload = workload::no_workload();
        clusters.push(NamedCluster { id: ClusterId(0), name: String::new(), cluster, workload, expect });
    }
    clusters[0].expect.guests.extend(figure_bounds);
    clusters
}

/// Reads one entry of `clusters:`. It inherits the top-level expectations unless it has its own.
fn read_one(item: &Item<'_>, topology: &Topology, id: ClusterId, name: String, all: &Expect) -> NamedCluster {
    let mut fields = item.fields();
    let cluster = cluster::read_systems(&mut fields, topology);
    let workload = fields.required("workload");
    let workload = workload.map_or_else(workload::no_workload, |item| read_workload(&item, topology, &cluster));
    let expect = fields.optional("expect").map_or_else(|| all.clone(), |item| read_own_expect(&item, topology));
    // See `starts`.
    fields.optional("start");
    fields.finish();
    NamedCluster { id, name, cluster, workload, expect }
}

fn read_own_expect(item: &Item<'_>, topology: &Topology) -> Expect {
    let expect = expect::read(item, topology);
    for FigureBound { figure, .. } in expect.guests.iter().filter_map(FigureBound::load) {
        item.error(format!("`{figure}` is measured over all clusters; move it to the top-level `expect`"));
    }
    expect
}

fn read_workload(item: &Item<'_>, topology: &Topology, cluster: &Cluster) -> Workload {
    let workload = workload::read(item, topology, cluster);
    topics::check_use(item, &workload, &cluster.kafka);
    workload
}

/// Counts the processes of a cluster and its clients, excluding the admin client.
pub(super) fn processes(cluster: &Cluster, workload: &Workload) -> usize {
    cluster.zookeeper.servers.len()
        + cluster.kafka.quorum.as_ref().map_or(0, |quorum| quorum.controllers.len())
        + cluster.kafka.brokers.len()
        + workload.consumers.iter().map(|group| usize::from(group.count)).sum::<usize>()
        + workload.sessions.iter().map(|group| usize::from(group.count)).sum::<usize>()
        + workload.producer_count() as usize
}
