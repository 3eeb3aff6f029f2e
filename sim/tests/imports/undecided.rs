//! An input that decides something unreadable gets no verdict, in any command or format.

use std::io::Write as _;
use std::path::Path;
use std::process::Stdio;

use models::random::{Purpose, Random};

use super::import_in;
use crate::common::savings::{ONE_KILL, SHORT_RECOVERY};
use crate::common::{
    LIGHT_AUDIT, assert_contains, assert_exit, assert_refused, assert_verdict_status, command, of_type, parse_lines,
    sim_line, skipped, test_dir, write,
};

const AUDIT: &str = "audit --seeds 1 --goal-only";

/// Writes three combined nodes into `directory/NAME`. `more` is appended to each file.
fn write_cluster(directory: &Path, name: &str, racks: [&str; 3], more: &str) {
    for (id, rack) in (1..).zip(racks) {
        let text = format!(
            "process.roles=broker,controller\nnode.id={id}\nbroker.rack={rack}\ncontroller.listener.names=CONTROLLER\n\
             controller.quorum.voters=1@k1:9093,2@k2:9093,3@k3:9093\ndefault.replication.factor=3\n{more}\n"
        );
        write(directory, &format!("{name}/k{id}.properties"), text);
    }
}

#[test]
fn an_unread_value_withholds_the_verdict_until_it_is_given() {
    let dir = test_dir();
    write_cluster(dir.path(), "conf", ["ams", "bru", "cph"], "min.insync.replicas=${MIN_ISR}");
    let audit = |more: &str, status| {
        assert_exit(&sim_line(dir.path(), &format!("{AUDIT} {ONE_KILL} {SHORT_RECOVERY} {more}")), status)
    };
    let report = audit("--cluster conf --plan-dir plans --page page.html", 2);
    let opening = "CANNOT JUDGE  conf/k1.properties:7: `min.insync.replicas` is a placeholder\n  To settle  Give the value with --set min.insync.replicas@conf/k1.properties:7=N.\n";
    assert!(report.starts_with(opening) && !report.contains("Fix") && !dir.path().join("plans").exists(), "{report}");
    assert_contains(
        &report,
        &[
            "min-isr: unread (conf/k1.properties:7)",
            "3 (read: conf/k1.properties:6)",
            "false (default)",
            "acks: all (assumed)",
        ],
    );
    assert!(std::fs::read_to_string(dir.path().join("page.html")).unwrap().contains("\"badge\":\"CANNOT JUDGE\""));

    let lines = parse_lines(&audit("--cluster conf --format json", 2));
    let summary = of_type(&lines, "audit");
    assert!(
        summary["goal_met"] == false && summary["undecided"] == true && summary["unread"][0]["facts"][0] == "min-isr",
        "{summary}"
    );

    assert_exit(&sim_line(dir.path(), "import conf -o mine.yaml"), 0);
    assert!(audit("mine.yaml", 2).starts_with(opening));
    assert!(audit("mine.yaml --set min.insync.replicas@conf/k1.properties:7=2", 0).starts_with("GOAL MET"));
    assert!(audit("mine.yaml --set min.insync.replicas=3", 1).starts_with("GOAL MISSED"));
    assert_contains(
        &audit("mine.yaml --set unread=assume", 0),
        &["GOAL MET", "The import's values are right, although"],
    );
}

#[test]
fn a_miss_that_holds_for_every_value_is_reported_without_blaming_the_unread_one() {
    let dir = test_dir();
    write_cluster(dir.path(), "conf", ["ams", "ams", "bru"], "default.replication.factor=${FACTOR}");
    let report = assert_exit(&sim_line(dir.path(), &format!("{AUDIT} --cluster conf")), 1);
    assert!(
        report.starts_with("GOAL MISSED  the controller quorum is lost with ams") && !report.contains("DATA LOSS"),
        "{report}"
    );
    assert_contains(&report, &["The goal is missed even with replication.factor=3", "Fix"]);
}

#[test]
fn a_green_campaign_and_its_merged_shards_do_not_pass_on_an_unread_value() {
    let dir = test_dir();
    write_cluster(dir.path(), "conf", ["ams", "bru", "cph"], "min.insync.replicas=${MIN_ISR}");
    let fuzz = "fuzz --cluster conf --seeds 0..2 --duration 20s --fault-budget one-site";
    assert!(
        assert_exit(&sim_line(dir.path(), &format!("{fuzz} --out first")), 2).starts_with("CANNOT JUDGE  2 schedules")
    );
    assert!(assert_exit(&sim_line(dir.path(), "merge first --out all --junit all.xml"), 2).starts_with("CANNOT JUDGE"));
    assert_contains(
        &std::fs::read_to_string(dir.path().join("all.xml")).unwrap(),
        &["errors=\"1\"", "is a placeholder"],
    );
    assert_exit(&sim_line(dir.path(), &format!("{fuzz} --set min.insync.replicas=2")), 0);
}

#[test]
fn racks_with_a_common_prefix_are_one_site_unless_the_user_maps_them() {
    let dir = test_dir();
    write_cluster(dir.path(), "conf", ["/ams/r1", "/ams/r2", "/bru/r1"], "min.insync.replicas=2");
    write_cluster(dir.path(), "plain", ["red", "green", "blue"], "min.insync.replicas=2");
    for (arguments, expected) in [
        ("conf", "GOAL MISSED  if the racks ams-r1, ams-r2 are one site, the controller quorum is lost with ams"),
        ("conf --sites rack", "GOAL MET"),
        ("conf --set site.ams-r2=rtm", "GOAL MET"),
        ("plain --set site.red=ams --set site.green=ams", "GOAL MISSED  the controller quorum is lost with ams"),
        ("plain --set site.k1=ams --set site.k3=ams", "GOAL MISSED  the controller quorum is lost with ams"),
        ("plain --set brokers.ams=1,2", "GOAL MISSED  the controller quorum is lost with ams"),
    ] {
        let line = format!("{AUDIT} {LIGHT_AUDIT} {SHORT_RECOVERY} --cluster {arguments}");
        let report = assert_verdict_status(&sim_line(dir.path(), &line));
        assert!(report.starts_with(expected), "{arguments}: {report}");
    }
}

#[test]
fn a_repository_with_several_deployments_lists_a_working_command_for_each() {
    let dir = test_dir();
    write_cluster(dir.path(), "deploy/prod", ["ams", "bru", "cph"], "");
    write(dir.path(), "README.md", "Kafka");
    import_in(dir.path(), &["."]).unwrap().reports("The only deployment in . is in ./deploy/prod.");

    write_cluster(dir.path(), "deploy/my staging", ["a", "b", "c"], "");
    let output = sim_line(dir.path(), "import .");
    assert_refused(&output, "this directory holds 2 deployments");
    let listed = crate::common::errors(&output);
    let sites = listed.lines().filter(|line| line.contains("--cluster")).map(|line| {
        let words = shlex::split(line).unwrap();
        import_in(dir.path(), &Vec::from_iter(words.iter().map(String::as_str).skip_while(|word| *word != "--cluster")))
            .unwrap()
            .scenario()
            .topology
            .sites
    });
    assert_eq!(Vec::from_iter(sites), [["a", "b", "c"], ["ams", "bru", "cph"]]);
}

#[test]
fn a_weak_acks_in_source_code_withholds_the_verdict() {
    let dir = test_dir();
    write_cluster(dir.path(), "conf", ["ams", "bru", "cph"], "min.insync.replicas=2");
    write(dir.path(), "app/producer.py", "import kafka\nkafka.KafkaProducer(acks=1)\n");
    let audit =
        |more: &str| assert_verdict_status(&sim_line(dir.path(), &format!("{AUDIT} {ONE_KILL} --cluster . {more}")));
    assert!(audit("").starts_with("CANNOT JUDGE  ./app/producer.py:2: "));
    assert!(audit("--set acks=all").starts_with("GOAL MET"));
}

#[test]
fn the_command_for_a_cluster_next_to_a_compose_project_includes_the_weak_producer() {
    let dir = test_dir();
    let compose = "services:\n  kafka:\n    image: apache/kafka:3.9.1\n";
    write(dir.path(), "compose.yaml", compose);
    write(dir.path(), "infra/main.tf", include_str!("../data/verdicts/goal-met-exit-1/main.tf"));
    write(dir.path(), "app/producer.py", "import aiokafka\naiokafka.AIOKafkaProducer()\n");
    let audit = |paths: &str| assert_verdict_status(&sim_line(dir.path(), &format!("{AUDIT} --cluster {paths}")));
    let report = audit(".");
    assert!(report.starts_with("CANNOT JUDGE"), "{report}");
    assert_contains(&report, &["--cluster ./infra ./app/producer.py`"]);
    assert_contains(&audit("./infra ./app/producer.py"), &["./app/producer.py:2: this program seems"]);
}

#[test]
fn an_invalid_manifest_of_another_program_does_not_stop_the_import() {
    let dir = test_dir();
    let kafka = "apiVersion: kafka.strimzi.io/v1beta2\nkind: Kafka\nmetadata: {name: a}\nspec:\n  \
                 kafka: {replicas: 3}\n  zookeeper: {replicas: 3}\n";
    write(dir.path(), "base/cluster.yaml", kafka);
    write(dir.path(), "base/proxy.yaml", "spec:\n  replicas: 1\n broken: [\n");
    write(dir.path(), "base/kustomization.yaml", "resources: [cluster.yaml, proxy.yaml]\n");
    assert_contains(&assert_exit(&sim_line(dir.path(), "import base"), 0), &["3 brokers"]);
}

#[test]
fn a_local_compose_file_does_not_stand_for_another_cluster() {
    let dir = test_dir();
    let compose = |id: u8| {
        format!(
            "services:\n  kafka:\n    image: confluentinc/cp-kafka:7.6.0\n    environment:\n      KAFKA_BROKER_ID: {id}\n      \
             KAFKA_ZOOKEEPER_CONNECT: zk:2181\n      KAFKA_OFFSETS_TOPIC_REPLICATION_FACTOR: 1\n"
        )
    };
    let audit = |paths: &str| assert_verdict_status(&sim_line(dir.path(), &format!("{AUDIT} --cluster {paths}")));
    write(dir.path(), "one/compose.yaml", compose(1));
    write(dir.path(), "two/compose.yaml", compose(1));
    assert!(
        audit("one two").starts_with("CANNOT JUDGE  two/compose.yaml:2: another project also has a service `kafka`")
    );

    write(dir.path(), "one/infra/app.py", "msk.CfnCluster(\n    number_of_broker_nodes=3)\n");
    let report = audit("one");
    assert!(report.starts_with("CANNOT JUDGE  one/infra/app.py:2: this file declares a cluster"), "{report}");
    assert_contains(&report, &["--seeds 1", "--cluster one/compose.yaml`"]);
    assert!(audit("one/compose.yaml").starts_with("GOAL MISSED"));
    assert_refused(&sim_line(dir.path(), "import one/infra"), "app.py:2: this file declares a cluster");
}

#[test]
fn the_number_of_msk_zones_leaves_the_voters_in_three() {
    let dir = test_dir();
    let cluster = "resource \"aws_msk_cluster\" \"log\" {\n  kafka_version = \"3.6.0\"\n  number_of_broker_nodes = 6\n  \
                   broker_node_group_info {\n    client_subnets = module.vpc.subnets\n  }\n}\n";
    write(dir.path(), "msk.tf", cluster);
    let scenario = import_in(dir.path(), &["msk.tf", "--sites", "2"]).unwrap().scenario();
    let site = |host| scenario.topology.site_name_of(host);
    assert_eq!(
        Vec::from_iter(scenario.cluster.zookeeper.servers.iter().map(|it| site(it.host))),
        ["zone-1", "zone-2", "zone-3"]
    );
    assert!(scenario.cluster.kafka.brokers.iter().all(|broker| site(broker.host) != "zone-3"));
}

#[test]
fn flux_values_are_read_from_standard_input() {
    let dir = test_dir();
    let release = "apiVersion: helm.toolkit.fluxcd.io/v2\nkind: HelmRelease\nspec:\n  chart: {spec: {chart: kafka}}\n  values:\n    kraft: {enabled: true}\n    controller: {replicaCount: 5}\n  interval: 5m\n";
    let mut child = command(dir.path())
        .args(["import", "--cluster", "-"])
        .stdin(Stdio::piped())
        .stdout(Stdio::piped())
        .spawn()
        .unwrap();
    child.stdin.take().unwrap().write_all(release.as_bytes()).unwrap();
    assert_contains(&assert_exit(&child.wait_with_output().unwrap(), 0), &["topology: 5 brokers"]);
}

/// Writes an inventory with nested groups, and gives `kafka_num_partitions` another value in random places.
fn write_random_inventory(directory: &Path, random: &mut Random) {
    let groups = ["all", "kafka", "east", "west", "rack1", "canary"];
    let mut inventory = "[kafka:children]\neast\nwest\n[east:children]\nrack1\n[rack1]\nk1\n[east]\nk2\n[west]\nk3\nk4\n[canary]\nk1\nk3\n[zookeeper]\nz1\n".to_owned();
    for (number, group) in (1..).zip(groups) {
        inventory += &format!("[{group}:vars]\n");
        if random.below(2) == 0 {
            inventory += &format!("kafka_num_partitions={number}\n");
        }
        if random.below(4) == 0 && group != "all" {
            inventory += "ansible_group_priority=5\n";
        }
    }
    write(directory, "hosts.ini", inventory);
    let owners = groups.map(|group| format!("group_vars/{group}")).into_iter().chain(["host_vars/k2".to_owned()]);
    for (number, owner) in (1..).zip(owners) {
        for (index, ending) in
            [".yml", ".yaml", ".json", "/b.yml", "/a/z", "/c/main.yml", "/d.txt"].into_iter().enumerate()
        {
            if random.below(12) == 0 {
                write(
                    directory,
                    &format!("{owner}{ending}"),
                    format!("{{\"kafka_num_partitions\": {}}}\n", 10 * number + index),
                );
            }
        }
    }
}

#[test]
fn variables_have_the_precedence_that_ansible_gives_them() {
    for seed in 0..12 {
        let dir = test_dir();
        write_random_inventory(dir.path(), &mut Random::new(seed, Purpose::Process, 0));
        let mut ansible = std::process::Command::new("ansible-inventory");
        let Ok(output) = ansible.args(["-i", "hosts.ini", "--list"]).current_dir(dir.path()).output() else {
            return skipped("the comparison with Ansible needs `ansible-inventory`");
        };
        let listed: serde_json::Value = serde_json::from_str(&assert_exit(&output, 0)).unwrap();
        let scenario = import_in(dir.path(), &["hosts.ini"]).unwrap().scenario();
        assert_eq!(scenario.cluster.kafka.brokers.len(), 4);
        for broker in &scenario.cluster.kafka.brokers {
            let host = scenario.topology.host_name(broker.host);
            let expected = listed["_meta"]["hostvars"][host]["kafka_num_partitions"].as_u64().unwrap_or(1);
            assert_eq!(u64::from(broker.config.num_partitions), expected, "seed {seed}, {host}");
        }
    }
}

#[test]
fn a_directory_includes_the_file_of_a_client_that_names_no_server() {
    for (name, text) in
        [("consumer", "group.id=billing\n"), ("billing", "group.id=billing\nsession.timeout.ms=10000\n")]
    {
        let dir = test_dir();
        write_cluster(dir.path(), "conf", ["ams", "bru", "cph"], "");
        write(dir.path(), &format!("conf/{name}.properties"), text);
        assert_contains(&assert_exit(&sim_line(dir.path(), "import conf"), 0), &["group: billing"]);
    }
}
