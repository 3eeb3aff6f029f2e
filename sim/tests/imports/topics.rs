//! Real topics and reassignment plans on the command line.

use super::{import, sim, try_import};
use crate::common::{test_dir, write};

const LISTING: &str = include_str!("../data/imports/topic-listing/topics.txt");

#[test]
fn topics_without_a_cluster_get_that_of_a_scenario() {
    let listing = format!("$ docker exec kafka kafka-topics.sh --describe\n{LISTING}");
    let files = [("listing", listing.as_str())];
    import(&files).reports("cluster: the one of `stretch-cluster`");
    let scenario = try_import(&files, &["listing", "--on", "three-zones", "--max-partitions", "3"]).unwrap().scenario();
    assert!(scenario.is_kraft());
    assert_eq!(scenario.workload.partition_count(), 3);
    assert_eq!(scenario.not_simulated(), []);
    let error = try_import(&files, &["listing", "--brokers", "5"]).err().unwrap();
    assert!(error.contains("--brokers needs your cluster's files"), "{error}");
}

#[test]
fn a_runbook_keeps_its_steps_under_a_cut_and_on_real_hosts() {
    let directory = test_dir();
    let plan = r#"{"version":1,"partitions":[{"topic":"topic-0","partition":0,"replicas":[3,2,1]}]}"#;
    let runbook = "base: three-zones\nworkload: {topics: 1, partitions: 1, records_per_second: 5}\n\
                   schedule: {steps: [{at: 1s, step: reassign, plan: plan.json}]}";
    for (name, text) in [("plan.json", plan), ("runbook.yaml", runbook)] {
        write(directory.path(), name, text);
    }
    let report = sim(directory.path(), &["run", "runbook.yaml", "--cut", "1s", "--verbose"]).unwrap();
    assert!(report.contains("reassign topic-0-0 to brokers 3, 2, 1"), "{report}");
    let inventory = sim(directory.path(), &["bridge", "inventory", "runbook.yaml"]).unwrap();
    write(directory.path(), "hosts.yaml", inventory);
    let plan = sim(directory.path(), &["bridge", "plan", "runbook.yaml", "--inventory", "hosts.yaml"]).unwrap();
    assert!(plan.contains("reassign topic-0-0 to brokers 3, 2, 1  by the observer"), "{plan}");
}
