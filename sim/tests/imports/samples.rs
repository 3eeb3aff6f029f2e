//! The deployments in `data/imports`, each of which shows one construct.

use std::path::{Path, PathBuf};

use super::{Import, import_in, sim};

fn directory(name: &str) -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/data/imports").join(name)
}

fn sample(name: &str, args: &[&str]) -> Import {
    import_in(&directory(name), args).unwrap_or_else(|errors| panic!("{name}: {errors}"))
}

const DEDICATED: &str = "site: brokers 0, 1, 2; controllers 3, 4, 5";
const COMBINED: &str =
    "zone-1: broker 0; controller 0 | zone-2: broker 1; controller 1 | zone-3: broker 2; controller 2";

#[test]
fn each_namespace_of_a_stretched_cluster_is_a_site() {
    let import = sample("cfk-three-regions", &["*"]);
    let sites = "lyon: brokers 10, 11; controller 9990 | oslo: brokers 20, 21; controller 9991 | \
                 riga: brokers 30, 31; controller 9992";
    assert_eq!((import.sites().as_str(), import.unread()), (sites, vec![]));
    import.reports("topology: 6 brokers and 3 controllers on 9 hosts in 3 sites");
    assert_eq!(import.scenario().topology.links[0].netem.delay.as_ms(), 15);
    // One region's list of voters also reveals the voters in the other regions.
    let alone = sample("cfk-three-regions", &["lyon.yaml"]);
    assert_eq!(alone.sites(), "lyon: brokers 10, 11; controller 9990 | oslo: controller 9991 | riga: controller 9992");
}

#[test]
fn a_spread_constraint_gives_zones_without_racks() {
    let import = sample("zone-spread-strimzi", &["*"]);
    assert_eq!((import.sites().as_str(), import.broker().rack), (COMBINED, None));
    import.reports("replicas are assigned without regard to sites");
}

#[test]
fn a_run_prints_the_topology_that_it_imported() {
    let args = ["run", "--cluster", "kafka.yaml", "--duration", "5s", "--topics", "1", "--rate", "5", "--seed", "1"];
    let report = sim(&directory("zone-spread-strimzi"), &args).unwrap();
    assert!(report.contains("on 3 hosts in 3 sites\n  zone-1: broker 0; controller 0\n  zone-2: "), "{report}");
}

#[test]
fn a_controller_that_is_named_after_no_rack_is_a_tiebreaker() {
    let import = sample("tiebreaker-site", &["*"]);
    let sites = "north: brokers 1, 2; controller 11 | south: brokers 3, 4; controller 13 | middle: controller 12";
    assert_eq!(import.sites(), sites);
    assert_eq!(import.scenario().workload.producers.len(), 2, "the tiebreaker site has no clients");
}

#[test]
fn a_pool_of_controllers_means_kraft() {
    let import = sample("strimzi-controller-pool", &["*"]);
    assert_eq!(import.sites(), DEDICATED);
    import.reports("not imported: kafka.yaml:34: `spec.zookeeper`: the cluster runs in KRaft mode");
}

#[test]
fn the_version_of_bitnamis_chart_decides_what_its_values_mean() {
    let import = sample("bitnami-chart-version", &["."]);
    assert_eq!(import.sites(), "site: brokers 0, 1, 2; controllers 0, 1, 2");
    import.reports("values.yaml:2: `kafka.replicaCount`: version 26.8 of the chart ignores it");
    import.reports("values.yaml:6: `kafka.zookeeper`: the chart starts no ZooKeeper");
}

#[test]
fn a_template_is_found_from_playbook_dir() {
    let broker = sample("ansible-playbook-dir", &["hosts.ini", "playbooks/site.yml"]).broker();
    assert_eq!((broker.default_replication_factor, broker.min_insync_replicas, broker.num_partitions), (3, 2, 4));
    let absolute = ["hosts.ini", "playbooks/site.yml"].map(|file| directory("ansible-playbook-dir").join(file));
    let import = sample("", &absolute.each_ref().map(|path| path.to_str().unwrap()));
    assert_eq!(import.broker().num_partitions, 4);
}

#[test]
fn the_brokers_placement_constraints_give_topics_their_replicas() {
    let scenario = sample("placement-constraints", &["*"]).scenario();
    assert_eq!((scenario.workload.replication_factor, scenario.not_simulated()), (3, Vec::new()));
}

#[test]
fn confluents_controllers_follow_their_resource() {
    assert_eq!(sample("cfk-controller-ids", &["*"]).sites(), "site: brokers 0, 1, 2; controllers 700, 701, 702");
    let voters = |name| sample(name, &["*"]).scenario().cluster.kafka.quorum.unwrap().initial.map(|ids| ids.len());
    assert_eq!((voters("cfk-dynamic-quorum"), voters("cfk-controller-ids")), (Some(3), None));
}

#[test]
fn jbod_volumes_are_log_directories() {
    assert_eq!(sample("strimzi-jbod", &["*"]).broker().log_dirs.paths().len(), 3);
}

#[test]
fn a_topic_resource_becomes_the_workload() {
    let import = sample("strimzi-topic", &["*"]);
    import.reports("topics: 1 topic with 12 partitions from topic.yaml: payments");
    let scenario = import.scenario();
    assert_eq!(scenario.workload.named_topics[0].properties["unclean.leader.election.enable"], "true");
    assert_eq!(scenario.not_simulated(), []);
}

#[test]
fn an_msk_cluster_has_a_zone_for_each_subnet() {
    let import = sample("msk-resource", &["*"]);
    let sites = "zone-1: brokers 1, 4; ZooKeeper server 1 | zone-2: brokers 2, 5; ZooKeeper server 2 | \
                 zone-3: brokers 3, 6; ZooKeeper server 3";
    assert_eq!((import.sites().as_str(), import.unread()), (sites, vec![]));
    let broker = import.broker();
    assert_eq!(import.scenario().cluster.kafka.version, "3.6.0");
    assert_eq!((broker.default_replication_factor, broker.min_insync_replicas), (3, 2));
    assert!(broker.unclean_leader_election_enable && broker.rack.is_some(), "MSK's defaults");
    assert_eq!(sample("msk-resource", &["."]).sites(), sites);
}

#[test]
fn a_container_that_names_two_ensembles_does_not_join_their_clusters() {
    for files in ["*", "docker-compose.yml"] {
        let import = sample("container-between-clusters", &[files]);
        assert_eq!(import.sites().matches("brokers 1, 2, 3; ZooKeeper server 1").count(), 2, "{}", import.remarks);
        import.reports("not imported: docker-compose.yml:53: `copier`");
    }
}

#[test]
fn event_streams_is_read_as_strimzi_also_with_a_placeholder() {
    for name in ["event-streams", "unquoted-placeholder"] {
        let import = sample(name, &["*"]);
        assert_eq!((import.sites().as_str(), import.broker().min_insync_replicas), (DEDICATED, 2));
    }
    sample("unquoted-placeholder", &["*"]).reports("instance.yaml:16: `{{ disk_class }}` is a template placeholder");
}

#[test]
fn rust_log_adds_diagnostics_on_stderr_only() {
    let import = |filter: &str| {
        let mut command = crate::common::program();
        command.current_dir(directory("strimzi-jbod")).env("RUST_LOG", filter).args(["import", "kafka.yaml"]);
        let output = command.output().unwrap();
        assert!(output.status.success(), "{output:?}");
        (output.stdout, String::from_utf8(output.stderr).unwrap())
    };
    let (plain, quiet) = import("");
    let (logged, log) = import("debug");
    let (_, warning) = import("a=b=c");
    assert_eq!(plain, logged);
    assert!(!quiet.contains("DEBUG"), "{quiet}");
    assert!(log.contains("read a file path=kafka.yaml") && log.contains("importing files"), "{log}");
    assert!(warning.contains("ignoring RUST_LOG"), "{warning}");
}
