//! Tests for the commands that run before a container's server: their results are those of a shell.

use crate::tests::{descriptions, shape};
use crate::{Answers, ImportedCluster};

const BASE: &str = "zookeeper.connect=zk:2181\nmin.insync.replicas=1\n";
const EDIT: &str = "sed -i -E 's/^(min.insync.replicas)=.*/\\1=2/'";

/// Imports a description with `others` in the same directory.
fn read(text: &str, others: &[(&str, &str)]) -> ImportedCluster {
    let read_file = |path: &str| {
        let path = path.trim_start_matches("./");
        others.iter().find(|(name, _)| *name == path).map(|(_, text)| (*text).to_owned())
    };
    let imported = descriptions(&[("cluster.yaml", text)], &read_file, &Answers::default());
    imported.unwrap_or_else(|errors| panic!("{errors:?}"))
}

/// Returns a Compose file with two brokers that have these fields.
fn compose(fields: &str) -> String {
    format!("services:\n  kafka:\n    scale: 2\n{}", indented(fields, 4))
}

/// Returns a StatefulSet of two pods with this specification.
fn stateful_set(pod: &str) -> String {
    let head = "apiVersion: apps/v1\nkind: StatefulSet\nmetadata: {name: kafka}\nspec:\n  replicas: 2\n  template:\n    spec:\n";
    format!("{head}{}", indented(pod, 6))
}

fn indented(text: &str, width: usize) -> String {
    String::from_iter(text.lines().flat_map(|line| [" ".repeat(width), line.to_owned(), "\n".to_owned()]))
}

fn min_isr(imported: &ImportedCluster) -> Vec<u32> {
    imported.cluster.kafka.brokers.iter().map(|broker| broker.config.min_insync_replicas).collect()
}

fn has_remark(imported: &ImportedCluster, text: &str) -> bool {
    imported.remarks().iter().any(|remark| remark.contains(text))
}

#[test]
fn a_dockerfile_edits_its_file_while_it_builds_and_when_it_starts() {
    let start = "kafka-server-start.sh server.properties";
    let script = format!("#!/bin/sh\n. /opt/lib/edit.sh\nexec {start}\n");
    let edit = format!("{EDIT} /opt/server.properties");
    let files = [("conf/server.properties", BASE), ("lib/edit.sh", &edit), ("start.sh", &script), ("start", &script)];
    for (instructions, expected) in [
        (format!("RUN {edit}\nCMD {start}"), 2),
        (format!("RUN <<EOF\n{edit}\nEOF\nCMD {start}"), 2),
        (format!("RUN {edit}\nCOPY conf/server.properties /opt/\nCMD {start}"), 1),
        ("COPY *.sh /usr/bin/\nENTRYPOINT [\"start.sh\"]".to_owned(), 2),
        ("COPY start /usr/bin\nENTRYPOINT [\"tini\", \"--\", \"start\"]".to_owned(), 2),
        (format!("COPY start.sh /usr/bin/\nCMD {start}"), 1),
    ] {
        let dockerfile = format!("FROM debian\nWORKDIR /opt\nCOPY conf .\nCOPY lib lib\n{instructions}\n");
        let imported = read(&compose("build: ."), &[&files[..], &[("Dockerfile", &dockerfile)]].concat());
        assert_eq!(min_isr(&imported), [expected; 2], "{instructions}");
    }
}

#[test]
fn only_exported_variables_reach_the_entry_point_of_an_image() {
    const RUN: &str = "/etc/confluent/docker/run";
    const NAME: &str = "KAFKA_MIN_INSYNC_REPLICAS";
    for (script, expected) in [
        (format!("export {NAME}=$$((1 + 1)); exec {RUN}"), 2),
        (format!("export {NAME}=2; exec /opt/own/launcher"), 2),
        (format!("{NAME}=2 {RUN}"), 2),
        (format!("exec env {NAME}=2 {RUN}"), 2),
        (format!("set -a; {NAME}=2; {RUN}"), 2),
        (
            format!("echo min.insync.replicas=2 >> /etc/kafka/kafka.properties; /etc/confluent/docker/launch # {NAME}"),
            2,
        ),
        (format!("{NAME}=2; {RUN}"), 1),
        (format!("export {NAME}=2; unset {NAME}; {RUN}"), 1),
        (format!("if false; then export {NAME}=2; fi; {RUN}"), 1),
        (format!("echo min.insync.replicas=2 >> /etc/kafka/kafka.properties; {RUN}"), 1),
    ] {
        let service = format!(
            "image: confluentinc/cp-kafka:7.3.2\nenvironment: {{KAFKA_ZOOKEEPER_CONNECT: zk}}\ncommand: sh -c '{script}'"
        );
        assert_eq!(min_isr(&read(&compose(&service), &[])), [expected; 2], "{script}");
    }
}

#[test]
fn a_variable_that_a_known_image_is_not_given_is_unset() {
    let script = "if [ -n \"$MIN_ISR\" ]; then echo min.insync.replicas=$MIN_ISR >> /opt/server.properties; fi\n\
                  kafka-server-start.sh /opt/server.properties";
    for (base, environment, expected) in
        [("debian", "{}", Some(1)), ("debian", "{MIN_ISR: 2}", Some(2)), ("own/kafka-broker", "{}", None)]
    {
        let dockerfile = format!("FROM {base}\nCOPY server.properties start.sh /opt/\nCMD /opt/start.sh\n");
        let files = [("Dockerfile", &*dockerfile), ("start.sh", script), ("server.properties", BASE)];
        let imported = read(&compose(&format!("build: .\nenvironment: {environment}")), &files);
        let is_read = !has_remark(&imported, "unread: ");
        assert_eq!(is_read.then(|| min_isr(&imported)[0]), expected, "{base} {environment}");
    }
}

#[test]
fn a_long_wait_leaves_the_settings_read() {
    let service = "image: confluentinc/cp-kafka:7.3.2\nenvironment: {KAFKA_ZOOKEEPER_CONNECT: zk}\n\
                   command: bash -c 'for i in {1..300}; do nc -z zk 2181 && break; sleep 1; done; /etc/confluent/docker/run'";
    let imported = read(&compose(service), &[]);
    assert!(!has_remark(&imported, "limit reached") && !has_remark(&imported, "unread"), "{:?}", imported.remarks());
}

#[test]
fn compose_fills_in_a_command_before_its_shell_does() {
    let read = |value: &str| {
        let service = format!(
            "image: own/kafka:2.8.1\nenvironment: {{N: 2}}\nvolumes: [./conf:/conf]\n\
             command: sh -c 'kafka-server-start.sh /conf/a.properties --override min.insync.replicas={value}'"
        );
        read(&compose(&service), &[("conf/a.properties", BASE)])
    };
    assert_eq!(min_isr(&read("$$N")), [2, 2]);
    assert!(has_remark(&read("$N"), "`min.insync.replicas` is a placeholder"));
}

#[test]
fn overrides_apply_to_a_file_that_only_the_image_has() {
    for start in ["kafka-server-start.sh /etc/own.properties", "config/server.properties", ""] {
        let service = format!(
            "image: own/kafka:2.8.1\ncommand: {start} --override zookeeper.connect=zk --override min.insync.replicas=2"
        );
        assert_eq!(min_isr(&read(&compose(&service), &[])), [2, 2], "{start}");
    }
}

#[test]
fn an_init_container_writes_the_file_of_each_pod_to_a_shared_volume() {
    let pod = "volumes: [{name: base, configMap: {name: base}}, {name: shared, emptyDir: {}}]
initContainers:
- env: [{name: POD, valueFrom: {fieldRef: {fieldPath: metadata.name}}}]
  volumeMounts: [{name: base, mountPath: /in}, {name: shared, mountPath: /out}]
  command: [sh, /in/init.sh]
containers:
- image: own/kafka:2.8.1
  volumeMounts: [{name: shared, mountPath: /etc/kafka}]
  command: [kafka-server-start.sh, /etc/kafka/server.properties]";
    let script = format!(
        "cp /in/server.properties /out/\necho broker.id=$((${{POD##*-}} + 10)) >> /out/server.properties\n\
         if [ $POD = kafka-1 ]; then {EDIT} /out/server.properties; fi"
    );
    let map = format!(
        "---\nkind: ConfigMap\nmetadata: {{name: base}}\ndata:\n  server.properties: |\n{}  init.sh: |\n{}",
        indented(BASE, 4),
        indented(&script, 4)
    );
    let imported = read(&(stateful_set(pod) + &map), &[]);
    assert_eq!(shape(&imported), "10@kafka-0 11@kafka-1 | 1@zk | 1");
    assert_eq!(min_isr(&imported), [1, 2]);

    let without_script = stateful_set(&pod.replace("  command: [sh, /in/init.sh]\n", ""));
    assert!(has_remark(&read(&(without_script + &map), &[]), "`/etc/kafka/server.properties`, which cannot be read"));
}

#[test]
fn a_pod_whose_id_is_unknown_has_the_one_in_the_list_of_voters() {
    let pod = "containers:
- image: apache/kafka:3.9.0
  env: [{name: KAFKA_CONTROLLER_QUORUM_VOTERS, value: '4@kafka-0.set:9093,5@kafka-1.set:9093'}]
  command: [sh, -c, 'export KAFKA_NODE_ID=$(own-id); exec /etc/kafka/docker/run']";
    assert_eq!(shape(&read(&stateful_set(pod), &[])), "4@kafka-0 5@kafka-1 |  | ");
}

#[test]
fn a_variable_that_no_command_passes_on_is_unread() {
    let service = "image: apache/kafka:3.7.0\nenvironment: {KAFKA_ZOOKEEPER_CONNECT: zk, KAFKA_MIN_INSYNC_REPLICAS: 2}";
    let problem = "no command passes `min.insync.replicas` on";
    assert!(!has_remark(&read(&compose(service), &[]), problem));
    let service = format!("{service}\ncommand: kafka-server-start.sh /opt/kafka/config/server.properties");
    assert!(has_remark(&read(&compose(&service), &[]), problem));
}

#[test]
fn a_script_writes_the_file_of_a_zookeeper_server() {
    let script = "echo dataDir=/data > /conf/zoo.cfg\nprintf '%s=%s\\n' tickTime 1500 >> /conf/zoo.cfg\nzkServer.sh start-foreground";
    let text = "services:\n  zk: {image: 'zookeeper:3.8', command: /start.sh, volumes: ['./start.sh:/start.sh']}\n  \
                kafka: {image: 'confluentinc/cp-kafka:7.3.2', environment: {KAFKA_ZOOKEEPER_CONNECT: zk}}\n";
    assert_eq!(read(text, &[("start.sh", script)]).cluster.zookeeper.config.tick_time, 1500);
}
