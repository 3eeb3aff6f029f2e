//! `sim bridge inventory`, with `sim serve` as the running cluster.

use crate::common::server::Server;
use crate::common::{assert_contains, assert_exit, sim_line, test_dir, write};

/// The ZooKeeper host is named by its address, so that the test needs no name server.
const CLUSTER: &str = "name: mine
topology: {sites: [a], hosts: {127.0.0.9: {site: a}, k1: {site: a}, k2: {site: a}}}
cluster:
  zookeeper: {servers: {1: {host: 127.0.0.9}}}
  kafka:
    version: 3.9.1
    options: {offsets.topic.replication.factor: 1}
    brokers: {1: {host: k1, options: {log.dirs: /srv/kafka}}, 2: {host: k2, options: {log.dirs: '/srv/a,/srv/b'}}}
workload: {topics: 1, partitions: 1, replication_factor: 1, records_per_second: 0, admin: k1, producers: [], consumers: []}";

#[test]
fn an_inventory_has_what_the_cluster_reports_and_marks_the_rest() {
    let dir = test_dir();
    write(dir.path(), "mine.yaml", CLUSTER);
    let cluster = Server::start(dir.path(), &["mine.yaml"]);
    let line = format!("bridge inventory mine.yaml --bootstrap-server {}", cluster.broker("1"));
    let expected = [
        "address: 127.0.0.9\n",
        "disk: /data    # a placeholder",
        "disk: \"/srv/kafka\"\n",
        "disk: \"/srv/a\"    # the first of log.dirs",
    ];
    assert_contains(&assert_exit(&sim_line(dir.path(), &line), 0), &expected);
}
