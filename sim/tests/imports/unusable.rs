//! A cluster whose internal topics cannot work passes no command, and each says which line makes it work.

use crate::common::{all_output, assert_contains, sim, test_dir, write};

const ONE_NODE: &str = "process.roles=broker,controller\nnode.id=1\ncontroller.quorum.voters=1@kafka:9093\n\
                        controller.listener.names=CONTROLLER\nlisteners=PLAINTEXT://kafka:9092,CONTROLLER://kafka:9093\n";
const OFFSETS: &str = "offsets.topic.replication.factor=1";
const TRANSACTIONS: &str = "transaction.state.log.replication.factor=1";
const RUN: &str = "run --rate=2 --topics=1";

/// Returns the exit status and the output of a command on `conf`, as one line.
fn on(broker: &str, producer: &str, command: &str) -> (i32, String) {
    let directory = test_dir();
    write(directory.path(), "conf/server.properties", broker);
    write(directory.path(), "conf/producer.properties", format!("acks=all\n{producer}"));
    assert!(sim(directory.path(), &["import", "conf", "-o", "saved.yaml"]).status.success());
    let output = sim(directory.path(), &Vec::from_iter(command.split(' ')));
    (output.status.code().unwrap(), Vec::from_iter(all_output(&output).split_whitespace()).join(" "))
}

#[test]
fn a_cluster_on_which_no_group_can_commit_cannot_be_judged() {
    let commands = [
        format!("{RUN} --cluster conf"),
        format!("{RUN} saved.yaml"),
        "fuzz --cluster conf --fault-budget none --seeds 0..1 --set topics=1 --set rate=2".to_owned(),
    ];
    for command in commands {
        let (status, text) = on(ONE_NODE, "", &command);
        assert_contains(&text, &["consumer group can commit", OFFSETS]);
        assert!(status == 2 && text.contains("CANNOT JUDGE"), "{command}: {text}");
    }

    let (status, text) = on(ONE_NODE, "", &format!("{RUN} saved.yaml --set {OFFSETS}"));
    assert!(status == 0 && !text.contains("can commit"), "{text}");
}

#[test]
fn the_transaction_log_counts_only_if_a_client_uses_it() {
    let (broker, command) = (format!("{ONE_NODE}{OFFSETS}\n"), format!("{RUN} --cluster conf"));
    assert_eq!(on(&broker, "", &command).0, 0);

    let (status, text) = on(&broker, "transactional.id=a\n", &command);
    assert_contains(&text, &["CANNOT JUDGE", "transaction can begin", TRANSACTIONS]);
    assert_eq!(status, 2);
}

#[test]
fn the_audit_names_the_line_that_lets_groups_commit() {
    let (_, text) = on(ONE_NODE, "", "audit --cluster conf --seeds 1 --goal-only");
    assert_contains(&text, &[&format!("Set {OFFSETS} on every broker.")]);
}
