//! Repositories that create their machines or manifests with Terraform, or that hold a copy of Kafka.

use super::{strimzi, try_import};
use crate::common::savings::{LONG_POLLS, SHORT_RECOVERY};
use crate::common::{all_output, assert_contains, sim_line, test_dir, write};

const SPREAD: &str = "resource \"aws_instance\" \"kafka\" {\n  count = 3\n  subnet_id = var.subnets[count.index]\n  \
                      user_data = file(\"start.sh\")\n}\n";
const THREE_REPLICAS: &str = "default.replication.factor=3\nmin.insync.replicas=2\noffsets.topic.replication.factor=3";
const STANDALONE: &str = "zookeeper-server-start /etc/kafka/zookeeper.properties";
const BROKER: &str = "broker.id=1\nzookeeper.connect=zk:2181\n";

/// Returns a script for brokers with these `settings`, which runs `otherwise` on the other machines.
fn script(settings: &str, otherwise: &str) -> String {
    format!(
        "#!/bin/bash\nif [ \"${{role}}\" = kafka ]; then\n\
         cat > /etc/kafka/server.properties <<EOF\nbroker.id=${{id}}\nzookeeper.connect=${{servers}}\n{settings}\nEOF\n\
         cmd=\"kafka-server-start /etc/kafka/server.properties\"\nelse\ncmd=\"{otherwise}\"\nfi\neval \"$cmd\"\n"
    )
}

fn audit(terraform: &str, script: &str, flags: &str) -> String {
    let directory = test_dir();
    write(directory.path(), "repo/kafka.tf", terraform);
    write(directory.path(), "repo/start.sh", script);
    let light = format!("--seeds 1 --goal-only --check --rate 2 {SHORT_RECOVERY} {LONG_POLLS}");
    all_output(&sim_line(directory.path(), &format!("audit --cluster repo {light} {flags}")))
}

#[test]
fn machines_in_several_subnets_leave_the_sites_unread() {
    let script = script(THREE_REPLICAS, "true");
    let report = audit(SPREAD, &script, "");
    assert_contains(&report, &["CANNOT JUDGE", "repo/kafka.tf:3: this line spreads", "--sites N"]);

    let one_subnet = SPREAD.replace("[count.index]", "[0]");
    for (terraform, args) in [(SPREAD, &["repo", "--sites", "3"][..]), (&one_subnet, &["repo"])] {
        let import = try_import(&[("repo/kafka.tf", terraform), ("repo/start.sh", &script)], args).unwrap();
        assert!(!import.remarks.contains("this line spreads"), "{}", import.remarks);
    }
}

#[test]
fn one_replica_misses_the_goal_whatever_the_sites_are() {
    let report = audit(SPREAD, &script("offsets.topic.replication.factor=1", "true"), "");
    assert_contains(&report, &["GOAL MISSED", "has no replica to spare", "repo/kafka.tf:3"]);
    for claim in ["only site", "One site cannot", "assumed to be in one site", "more availability zones"] {
        assert!(!report.contains(claim), "{claim}:\n{report}");
    }
}

#[test]
fn no_goal_is_met_with_an_ensemble_whose_servers_start_standalone() {
    let report = audit(SPREAD, &script(THREE_REPLICAS, STANDALONE), "--sites 3");
    assert_contains(&report, &["CANNOT JUDGE", "repo/start.sh:12: this line starts ZooKeeper"]);
}

#[test]
fn a_copy_of_kafka_is_skipped_and_reported_unless_it_has_the_only_configuration() {
    let files = [
        ("repo/kafka/bin/kafka-run-class.sh", "#!/bin/bash\n"),
        ("repo/kafka/NOTICE", "Apache Kafka\n"),
        ("repo/kafka/config/server.properties", "broker.id=7\nzookeeper.connect=localhost:2181\n"),
        ("repo/conf/server.properties", BROKER),
    ];
    let import = try_import(&files, &["repo"]).unwrap();
    import.reports("repo/kafka is skipped as a copy of Kafka itself");
    assert_eq!(import.broker().broker_id, 1);

    let import = try_import(&files[..3], &["repo"]).unwrap();
    assert!(!import.remarks.contains("is skipped"), "{}", import.remarks);
    assert_eq!(import.broker().broker_id, 7);
}

#[test]
fn a_manifest_gets_the_values_of_templatefile_unless_a_file_of_variables_may_change_them() {
    let manifest = strimzi("Kafka", "name: a", "kafka: {replicas: '${BROKERS}'}, zookeeper: {replicas: 3}");
    let code = "variable \"brokers\" {\n  default = 5\n}\nresource \"kubectl_manifest\" \"kafka\" {\n  \
                yaml_body = templatefile(\"${path.module}/k8s/kafka.yml\", { BROKERS = var.brokers })\n}\n";
    let files = [("repo/k8s/kafka.yml", &*manifest), ("repo/main.tf", code), ("repo/prod.tfvars", "brokers = 1\n")];
    let import = try_import(&files[..2], &["repo"]).unwrap();
    import.reports("the values that repo/main.tf:5 passes");
    assert_eq!(import.scenario().cluster.kafka.brokers.len(), 5);

    try_import(&files, &["repo"]).unwrap().reports("`replicas` is a placeholder");
}
