//! The boundaries of clusters and deployments: standalone servers, chroots, tools and projects that fail to import.

use super::{Import, try_import};
use crate::common::{assert_exit, sim, test_dir, write};

fn zookeeper(name: &str, listed: &str) -> String {
    format!(
        "  {name}:\n    image: confluentinc/cp-zookeeper:7.6.0\n    environment: {{ZOOKEEPER_SERVER_ID: 1, \
         ZOOKEEPER_CLIENT_PORT: 2181, ZOOKEEPER_SERVERS: '{listed}:2888:3888'}}\n"
    )
}

/// Returns a service with a broker's variables, as the last of its fields.
fn broker(name: &str, id: u32, connect: &str) -> String {
    format!(
        "  {name}:\n    image: confluentinc/cp-kafka:7.6.0\n    environment:\n      KAFKA_BROKER_ID: {id}\n      \
         KAFKA_ZOOKEEPER_CONNECT: {connect}\n      KAFKA_ADVERTISED_LISTENERS: PLAINTEXT://{name}:9092\n      \
         KAFKA_OFFSETS_TOPIC_REPLICATION_FACTOR: 1\n"
    )
}

/// Returns the brokers `{name}1` and `{name}2`, with ids from `first`.
fn pair(name: &str, first: u32, connect: &str) -> String {
    broker(&format!("{name}1"), first, connect) + &broker(&format!("{name}2"), first + 1, connect)
}

fn flow(from: &str, to: &str) -> String {
    format!(
        "clusters={from},{to}\n{from}.bootstrap.servers={from}1:9092\n{to}.bootstrap.servers={to}1:9092\n\
         {from}->{to}.enabled=true\nreplication.factor=1\n"
    )
}

#[track_caller]
fn import_project(services: &[String], others: &[(&str, &str)]) -> Import {
    let project = format!("services:\n{}", services.concat());
    try_import(&[&[("compose.yaml", project.as_str())], others].concat(), &["."]).unwrap()
}

/// Returns the number of brokers of each cluster.
fn sizes(import: &Import) -> Vec<usize> {
    let scenario = import.scenario();
    scenario.cluster_ids().map(|id| scenario.seen_from(id).cluster.kafka.brokers.len()).collect()
}

#[test]
fn a_server_with_one_entry_is_standalone_whichever_server_it_names() {
    let mut services = vec![zookeeper("za", "za"), zookeeper("zb", "zb"), zookeeper("zc", "za")];
    services.extend([pair("a", 1, "za:2181"), pair("b", 3, "zb:2181"), pair("c", 5, "zc:2181")]);
    let import = import_project(&services, &[]);
    assert_eq!(sizes(&import), [2, 2, 2]);
    import.reports("`zc` lists only `za`");

    // Each of these lists two ensembles, and joins them no more than the entry does.
    services.extend([broker("ab", 7, "za:2181,zb:2181"), broker("ca", 8, "zc:2181,za:2181")]);
    let flows = [("one/mm2.properties", &*flow("a", "b")), ("two/mm2.properties", &*flow("c", "a"))];
    let import = import_project(&services, &flows);
    assert_eq!((sizes(&import), import.scenario().mirrors.len()), (vec![2, 2, 2], 2));
    import.reports("`ca`: its `zookeeper.connect` lists servers of different clusters");
}

#[test]
fn chroots_are_clusters_that_a_mirror_can_connect() {
    let mirror = broker("copy", 9, "zk:2181/copy")
        + "    entrypoint: connect-mirror-maker.sh\n    command: mm2.properties\n    \
           volumes: ['./conf/flow.properties:/mm2.properties']\n";
    let services = [zookeeper("zk", "zk"), pair("a", 1, "zk:2181/a"), pair("b", 3, "zk:2181/b/"), mirror];
    let import = import_project(&services, &[("conf/flow.properties", &flow("a", "b"))]);
    assert_eq!((sizes(&import), import.scenario().mirrors.len()), (vec![2, 2], 1));
    import.reports("a ZooKeeper ensemble that several clusters share");
    import.reports("so they do not fail independently");

    assert_eq!(sizes(&import_project(&services[..3], &[])), [2, 2]);
    let mistaken = [zookeeper("zk", "zk"), pair("a", 1, "zk:2181/a"), broker("a3", 3, "zk:2181")];
    import_project(&mistaken, &[]).reports("the brokers do not form one cluster");
}

#[test]
fn a_container_that_runs_only_a_tool_is_no_broker() {
    for (command, brokers) in [
        ("connect-distributed /etc/worker.properties", 2),
        ("bash -c 'sleep 9 && exec /usr/bin/kafka-topics --list 2>&1'", 2),
        ("bash -c '/etc/confluent/docker/run & sleep 9; kafka-topics --list'", 3),
    ] {
        let third = broker("a3", 3, "zk:2181") + &format!("    command: {command}\n");
        let import = import_project(&[zookeeper("zk", "zk"), pair("a", 1, "zk:2181"), third], &[]);
        assert_eq!(sizes(&import), [brokers], "{command}");
    }
}

#[test]
fn a_quoted_string_may_continue_at_the_indentation_of_its_key() {
    let options = "      KAFKA_OPTS: \"-Da=1\n      -Db=2\n    -Dc=3\"\n      KAFKA_NUM_PARTITIONS: 7\n";
    let import = import_project(&[zookeeper("zk", "zk"), broker("a1", 1, "zk:2181") + options], &[]);
    assert_eq!(import.broker().num_partitions, 7);
}

#[test]
fn a_glob_for_groups_mirrors_no_offsets() {
    let services = [zookeeper("za", "za"), zookeeper("zb", "zb"), pair("a", 1, "za:2181"), pair("b", 3, "zb:2181")];
    for (key, expected) in [("groups.blacklist", "groups.exclude=.*"), ("groups", "groups=")] {
        let with = |line: &str| import_project(&services, &[("mm2.properties", &(flow("a", "b") + line))]);
        let import = with(&format!("{key}=*"));
        import.reports("is not a valid regular expression");
        assert!(!import.remarks.contains("unread"), "{}", import.remarks);
        assert_eq!(import.scenario().mirrors, with(expected).scenario().mirrors);
    }
}

#[test]
fn an_unread_filter_does_not_hide_a_missed_goal() {
    let services = [zookeeper("za", "za"), zookeeper("zb", "zb"), pair("a", 1, "za:2181"), pair("b", 3, "zb:2181")];
    let mirror = flow("a", "b") + "b->a.enabled=true\ngroups=${GROUPS}\n";
    import_project(&services, &[("mm2.properties", &mirror)]).reports("`groups` is a placeholder");

    let directory = test_dir();
    write(directory.path(), "compose.yaml", format!("services:\n{}", services.concat()));
    write(directory.path(), "mm2.properties", mirror);
    let output = sim(directory.path(), &["audit", "--seeds", "1", "--goal-only", "--check", "--cluster", "."]);
    let report = assert_exit(&output, 1);
    assert!(report.starts_with("GOAL MISSED"), "{report}");
}

#[test]
fn a_project_that_fails_is_not_replaced_by_its_mounted_file() {
    let service = |name: &str| {
        format!("  {name}:\n    image: own/kafka\n    volumes: ['./base.properties:/config/server.properties']\n")
    };
    let base = ("base.properties", "broker.id=1\nlisteners=PLAINTEXT://:9092\nzookeeper.connect=zk:2181\n");
    for (rest, error) in [(service("kafka2"), "is also used by"), ("  [".to_owned(), "not valid YAML")] {
        let project = format!("services:\n{}{rest}", service("kafka1"));
        let errors = try_import(&[("compose.yaml", &project), base], &["."]).err().unwrap_or_default();
        assert!(errors.contains(error), "no `{error}` in: {errors}");
    }
}
