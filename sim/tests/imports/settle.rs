//! One printed command settles all the unread parts of an input.

use std::path::Path;

use crate::common::savings::{LIGHT, LONG_POLLS, ONE_KILL, SHORT_RECOVERY};
use crate::common::{
    all_output, assert_contains, assert_refused, line_with, of_type, parse_lines, sim, sim_line, test_dir, text, write,
};

const CANNOT_JUDGE: &str = "CANNOT JUDGE";
const LISTING: &str = "Topic: t\tPartitionCount: 1\tReplicationFactor: 3\tConfigs:\n\
                       \tTopic: t\tPartition: 0\tLeader: 1\tReplicas: 1,2,3\tIsr: 1,2,3\n";
const PLACEHOLDERS: &str = "default.replication.factor=${FACTOR}\nmin.insync.replicas=${MIN_ISR}\n\
                            offsets.topic.replication.factor=${OFFSETS}\nunclean.leader.election.enable=${UNCLEAN}";
const SOUND: &str = "default.replication.factor=3\nmin.insync.replicas=2";

/// Writes three combined nodes into `conf`. `more` is appended to each file.
fn write_cluster(directory: &Path, more: &str) {
    for id in 1..=3 {
        let text = format!(
            "process.roles=broker,controller\nnode.id={id}\ncontroller.listener.names=CONTROLLER\n\
             controller.quorum.voters=1@k1:9093,2@k2:9093,3@k3:9093\n{more}\n"
        );
        write(directory, &format!("conf/k{id}.properties"), text);
    }
}

fn audit(subject: &str) -> String {
    format!("audit {subject} --seeds 1 --goal-only --rate 2 {ONE_KILL} {SHORT_RECOVERY} {LONG_POLLS}")
}

/// Runs a command that cannot judge, and returns the command that it prints.
#[track_caller]
fn printed(directory: &Path, line: &str) -> String {
    let report = all_output(&sim_line(directory, line));
    assert_contains(&report, &[CANNOT_JUDGE]);
    line_with(&report, &["  settle all "]).trim_start().trim_start_matches("settle all").trim().to_owned()
}

/// Splits a printed command as a shell does, and drops the words that start the program.
fn words(command: &str) -> Vec<String> {
    let is_subcommand = |word: &String| ["audit", "fuzz", "run"].contains(&word.as_str());
    let arguments = command.split_once(" -- ").map_or(command, |(_, after_cargo)| after_cargo);
    shlex::split(arguments).unwrap().into_iter().skip_while(|word| !is_subcommand(word)).collect()
}

/// Gives a placeholder the value of a sound cluster.
fn filled(word: &str) -> String {
    let Some((start, placeholder)) = word.split_once('<') else { return word.to_owned() };
    let value = match placeholder.trim_end_matches('>') {
        "N" if start.contains("min.insync.replicas") => "2",
        "N" => "3",
        "true|false" => "false",
        "LISTING" => "topics.txt",
        "DURATION" => "2m",
        choices => choices.split('|').next().unwrap(),
    };
    [start, value].concat()
}

/// Runs a printed command with its placeholders filled in, and asserts its verdict.
#[track_caller]
fn assert_settles(directory: &Path, command: &str, verdict: &str) {
    let words = Vec::from_iter(words(command).iter().map(|word| filled(word)));
    let output = sim(directory, &Vec::from_iter(words.iter().map(String::as_str)));
    let all = all_output(&output);
    assert!(text(&output).starts_with(verdict) && !all.contains(CANNOT_JUDGE), "{command}\n{all}");
    assert!(!all.contains("settle all"), "{command}\n{all}");
}

fn write_topic_script(directory: &Path, name: &str, flags: &str) {
    let line = format!("kafka-topics.sh --bootstrap-server k1:9092 --create --topic {name} {flags}\n");
    write(directory, &format!("conf/{name}.sh"), line);
}

#[test]
fn one_command_settles_more_lines_than_the_report_lists() {
    let dir = test_dir();
    write_cluster(dir.path(), PLACEHOLDERS);
    for name in ["a", "b", "c", "d", "e"] {
        write_topic_script(dir.path(), name, "--replication-factor $COPIES");
    }
    write(dir.path(), "conf/the producer.properties", "bootstrap.servers=k1:9092\nacks=${ACKS}\n");

    let command = printed(dir.path(), &audit("--cluster conf"));
    assert!(!command.contains("unclean") && !command.contains("unread=assume"), "{command}");
    assert_settles(dir.path(), &command, "GOAL MET");

    // A placeholder cannot pass for a value.
    let unfilled = words(&command);
    assert_refused(&sim(dir.path(), &Vec::from_iter(unfilled.iter().map(String::as_str))), ">: expected");

    let lines = parse_lines(&text(&sim_line(dir.path(), &audit("--cluster conf --format json"))));
    assert_contains(of_type(&lines, "audit")["settle_command"].as_str().unwrap(), &["conf/e.sh:1=<N>"]);
}

#[test]
fn the_command_covers_what_decides_only_after_the_first_lines_are_settled() {
    let dir = test_dir();
    for id in 1..=3 {
        let text =
            format!("broker.id={id}\nzookeeper.connect=z1:2181,z2:2181,z3:2181\nmin.insync.replicas=${{MIN_ISR}}\n");
        write(dir.path(), &format!("conf/k{id}.properties"), text);
    }
    write_topic_script(dir.path(), "orders", "--replication-factor 3");

    // Before Kafka 3.0, the default of `acks` is 1.
    let command = printed(dir.path(), &audit("--cluster conf --kafka-version 2.8.2"));
    assert_contains(&command, &["orders.sh:1=3", "acks=<all|1>", "assumed to apply: conf/orders.sh:1"]);
    assert_settles(dir.path(), &command, "GOAL MET");
}

#[test]
fn a_harmful_line_is_settled_with_its_own_value() {
    let dir = test_dir();
    write_cluster(dir.path(), SOUND);
    write_topic_script(dir.path(), "orders", "--replication-factor 1");
    assert_settles(dir.path(), &printed(dir.path(), &audit("--cluster conf")), "GOAL MISSED");
}

/// Writes a sound cluster with the declared topics `orders` and `payments`, and a script with these lines.
fn write_declared_topics(directory: &Path, script: &str) {
    write_cluster(directory, SOUND);
    let resource = |name: &str| {
        format!(
            "apiVersion: kafka.strimzi.io/v1beta2\nkind: KafkaTopic\nmetadata:\n  name: {name}\n\
             spec:\n  partitions: 1\n  replicas: 3\n"
        )
    };
    write(directory, "conf/topics.yaml", ["orders", "payments"].map(resource).join("---\n"));
    write(directory, "conf/more.sh", script);
}

/// Runs a printed command, and returns its output.
fn settled(directory: &Path, command: &str) -> String {
    all_output(&sim(directory, &Vec::from_iter(words(command).iter().map(String::as_str))))
}

#[test]
fn a_line_about_one_topic_leaves_the_other_declared_topics_alone() {
    let alter = "kafka-configs.sh --alter --entity-type topics --add-config min.insync.replicas=3 \\\n  --entity-name";
    for (script, harmed) in [
        ("kafka-topics.sh --create --topic probe --replication-factor 1\n".to_owned(), "topic-at-more.sh-1"),
        (format!("{alter} probe\n"), "topic-at-more.sh-1"),
        (format!("{alter} payments\n"), "payments"),
    ] {
        let dir = test_dir();
        write_declared_topics(dir.path(), &script);
        let report = settled(dir.path(), &printed(dir.path(), &audit("--cluster conf")));
        let first = line_with(&report, &["GOAL MISSED  "]);
        assert!(first.contains(harmed) && !first.contains("orders"), "{report}");
    }
}

#[test]
fn an_unclean_election_for_one_topic_is_not_given_to_the_brokers() {
    let dir = test_dir();
    let key = "unclean.leader.election.enable";
    write_declared_topics(dir.path(), &format!("kafka-topics.sh --create --topic probe --config {key}=true\n"));
    let scenario = text(&sim_line(dir.path(), &format!("import conf --set {key}@conf/more.sh:1=true")));
    let scenario = faultline_scenario::Scenario::parse("", &scenario).unwrap();

    let values = scenario.setting_values();
    let enabled = values.iter().filter(|(name, value)| name.ends_with(key) && *value == "true");
    assert_eq!(Vec::from_iter(enabled.map(|(name, _)| name.clone())), [format!("topic.topic-at-more.sh-1.{key}")]);
}

#[test]
fn a_line_that_would_improve_the_brokers_is_not_assumed_to_apply() {
    let dir = test_dir();
    write_cluster(dir.path(), "default.replication.factor=3\nmin.insync.replicas=3");
    write(
        dir.path(),
        "conf/tune.sh",
        "kafka-configs.sh --entity-type brokers --alter --add-config min.insync.replicas=2\n",
    );
    let command = printed(dir.path(), &audit("--cluster conf"));
    assert_contains(&command, &["min.insync.replicas@conf/tune.sh:1=<N>"]);
    assert_settles(dir.path(), &command, "GOAL MET");
}

#[test]
fn the_command_that_asks_for_the_version_settles_every_version() {
    let dir = test_dir();
    let voters = "controller.listener.names=CONTROLLER\ncontroller.quorum.voters=7@c7:9093,8@c8:9093,9@c9:9093";
    for (broker, controller) in [(1, 7), (2, 8), (3, 9)] {
        let text = format!("process.roles=broker\nnode.id={broker}\n{voters}\n{SOUND}\n");
        write(dir.path(), &format!("conf/k{broker}.properties"), text.replace("factor=3", "factor=2"));
        let text = format!("process.roles=controller\nnode.id={controller}\n{voters}\ndefault.replication.factor=2\n");
        write(dir.path(), &format!("conf/c{controller}.properties"), text);
    }

    let command = printed(dir.path(), &audit("--cluster conf"));
    for version in ["3.9.1", "4.1.0"] {
        assert_settles(dir.path(), &command.replace("<VERSION>", version), "GOAL MISSED");
    }
}

#[test]
fn the_command_adds_a_listing_and_the_number_of_sites() {
    let dir = test_dir();
    write_cluster(dir.path(), &format!("{SOUND}\nbroker.rack=${{ZONE}}"));
    let fourth = std::fs::read_to_string(dir.path().join("conf/k1.properties")).unwrap();
    write(dir.path(), "conf/k4.properties", fourth.replace("broker,controller\nnode.id=1", "broker\nnode.id=4"));
    write_topic_script(dir.path(), "t", "--replica-assignment 1:2:3");
    write(dir.path(), "topics.txt", LISTING);
    let command = printed(dir.path(), &format!("fuzz --cluster conf --seeds 1 --duration 5s {LIGHT} {LONG_POLLS}"));
    assert_contains(&command, &["--cluster '<LISTING>'", "--sites '<N>'"]);
    assert_settles(dir.path(), &command, "PASS");
}

#[test]
fn the_command_keeps_the_options_of_a_project_and_suits_a_scenario_file() {
    let dir = test_dir();
    write_cluster(dir.path(), PLACEHOLDERS);
    assert!(sim_line(dir.path(), "import conf -o mine.yaml").status.success());
    assert_settles(dir.path(), &printed(dir.path(), &audit("mine.yaml")), "GOAL MET");

    write(dir.path(), "faultline.yaml", "cluster: [conf]\nset: {num.io.threads: 4}\n");
    let command = printed(dir.path(), &audit(""));
    assert_contains(&command, &["num.io.threads=4", "--cluster conf"]);
}

#[test]
fn a_part_that_needs_other_input_is_named_and_not_accepted() {
    let dir = test_dir();
    write_cluster(dir.path(), "default.replication.factor=3\nmin.insync.replicas=${MIN_ISR}");
    write(dir.path(), "topics.txt", LISTING.replace("PartitionCount: 1", "PartitionCount: 2"));
    let command = printed(dir.path(), &audit("--cluster conf topics.txt"));
    assert_contains(&command, &["min.insync.replicas@", "still unread, since no option settles it: topics.txt:1"]);
    assert!(!command.contains("unread=assume"), "{command}");
}

#[test]
fn one_command_settles_a_campaign() {
    let dir = test_dir();
    write_cluster(dir.path(), PLACEHOLDERS);
    let fuzz = format!("fuzz --cluster conf --seeds 1 --duration 5s --out campaign {LIGHT} {LONG_POLLS}");
    assert_settles(dir.path(), &printed(dir.path(), &fuzz), "PASS");
}

#[test]
fn one_command_settles_the_settings_and_timers_of_a_maintenance_check() {
    let dir = test_dir();
    write_cluster(dir.path(), PLACEHOLDERS);
    let unit = "[Service]\nExecStart=/opt/kafka/bin/kafka-server-start.sh server.properties\nTimeoutStopSec=$TIMEOUT\n";
    write(dir.path(), "conf/kafka.service", unit);
    write(dir.path(), "topics.txt", LISTING);

    let check = format!(
        "run --cluster conf topics.txt --fault rolling-restart --rate 1 --broker-start-up 3s \
         --set offsets.topic.num.partitions=1 {SHORT_RECOVERY} {LONG_POLLS}"
    );
    let command = printed(dir.path(), &check);
    assert_contains(&command, &["min.insync.replicas@", "=<DURATION>"]);
    assert_settles(dir.path(), &command, "SAFE");
}

#[test]
fn a_value_for_the_default_factor_spares_a_topic_with_its_own() {
    let dir = test_dir();
    write_cluster(dir.path(), "default.replication.factor=${FACTOR}");
    let topic =
        "apiVersion: kafka.strimzi.io/v1beta2\nkind: KafkaTopic\nmetadata: {name: orders}\nspec: {replicas: 3}\n";
    write(dir.path(), "conf/orders.yaml", topic);
    write(dir.path(), "conf/stock.yaml", topic.replace("orders", "stock").replace("replicas: 3", "partitions: 1"));
    let fills = (1..=3).map(|id| format!("--set replication.factor@conf/k{id}.properties=1"));
    let command = audit(&format!("--cluster conf {}", Vec::from_iter(fills).join(" ")));
    let report = text(&sim_line(dir.path(), &command));
    assert_contains(&report, &["GOAL MISSED", "of stock"]);
    assert!(!report.contains("of orders"), "{report}");
}
