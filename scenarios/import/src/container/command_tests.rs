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

/// Returns the minimum ISR of the first broker, or `None` if anything is unread.
fn certain_min_isr(imported: &ImportedCluster) -> Option<u32> {
    (!has_remark(imported, "unread: ")).then(|| min_isr(imported)[0])
}

const VARIABLES: &str = "KAFKA_ZOOKEEPER_CONNECT: zk, KAFKA_MIN_INSYNC_REPLICAS: 2";
const CONFLUENT: &str = "confluentinc/cp-kafka:7.3.2";

#[test]
fn a_script_that_an_entry_point_runs_leaves_what_it_changes_unread() {
    const BITNAMI: &str = "bitnami/kafka:2.8.1";
    let lowers = "sed -i s/replicas=2/replicas=1/ $KAFKA_CONF_FILE";
    let creates = "kafka-topics.sh --create --topic a &";
    for (image, target, script, expected) in [
        (BITNAMI, "/docker-entrypoint-initdb.d/a.sh", Some(lowers), None),
        (BITNAMI, "/docker-entrypoint-initdb.d/a.sh", None, None),
        (BITNAMI, "/docker-entrypoint-initdb.d", None, None),
        (BITNAMI, "/docker-entrypoint-initdb.d/a.sh", Some(creates), Some(2)),
        (BITNAMI, "/opt/bitnami/scripts/kafka/run.sh", Some(lowers), None),
        (CONFLUENT, "/etc/confluent/docker/configure", Some("true"), None),
        (CONFLUENT, "/etc/confluent/docker/ensure", Some("echo ready"), Some(2)),
        (CONFLUENT, "/etc/confluent/docker/ensure", Some("sed -i /insync/d /etc/kafka/kafka.properties"), None),
        (CONFLUENT, "/etc/confluent/docker/bash-config", Some("unset KAFKA_MIN_INSYNC_REPLICAS"), None),
        (
            CONFLUENT,
            "/etc/confluent/docker/run",
            Some("#!/bin/sh\ncd /etc\n/etc/confluent/docker/configure\nexec /etc/confluent/docker/launch"),
            Some(2),
        ),
        (CONFLUENT, "/etc/confluent/docker/log4j.properties.template", Some("a=b"), Some(2)),
        ("apache/kafka:3.7.0", "/etc/kafka/docker/launch", Some("true"), None),
    ] {
        let service = format!("image: {image}\nenvironment: {{{VARIABLES}}}\nvolumes: ['./a.sh:{target}']");
        let imported = read(&compose(&service), &Vec::from_iter(script.map(|script| ("a.sh", script))));
        assert_eq!(certain_min_isr(&imported), expected, "{target} {script:?}");
    }

    for (edit, expected) in [("s/replicas=2/replicas=1/", None), ("s/9092/9093/", Some(2))] {
        let script = format!("sed -i {edit} /opt/kafka/config/server.properties");
        let image = "image: wurstmeister/kafka:2.13-2.8.1";
        let service = format!("{image}\nenvironment: {{{VARIABLES}, CUSTOM_INIT_SCRIPT: {script}}}");
        assert_eq!(certain_min_isr(&read(&compose(&service), &[])), expected, "{edit}");

        let pod = format!(
            "containers:\n- {image}\n  lifecycle: {{postStart: {{exec: {{command: [sh, -c, {script}]}}}}}}\n  \
             env: [{{name: KAFKA_ZOOKEEPER_CONNECT, value: zk}}, {{name: KAFKA_MIN_INSYNC_REPLICAS, value: '2'}}]"
        );
        assert_eq!(certain_min_isr(&read(&stateful_set(&pod), &[])), expected, "{edit}");
    }
}

#[test]
fn confluents_launch_uses_the_file_that_configure_has_written() {
    const CONFIGURE: &str = "/etc/confluent/docker/configure";
    const FILE: &str = "/etc/kafka/kafka.properties";
    for (script, expected) in [
        (format!("{CONFIGURE}; export KAFKA_MIN_INSYNC_REPLICAS=3"), Some(2)),
        (format!("export KAFKA_MIN_INSYNC_REPLICAS=3; {CONFIGURE}"), Some(3)),
        (format!("echo min.insync.replicas=3 >> {FILE}; {CONFIGURE}"), Some(2)),
        (format!("{CONFIGURE}; sed -i s/replicas=2/replicas=1/ {FILE}"), Some(1)),
        (format!("{CONFIGURE}; sed -i /insync/d {FILE}"), Some(1)),
        (format!("/opt/edit.sh; {CONFIGURE}"), None),
        ("true".to_owned(), None),
    ] {
        let command = format!("sh -c '{script}; /etc/confluent/docker/launch'");
        let service = format!("image: {CONFLUENT}\nenvironment: {{{VARIABLES}}}\ncommand: {command}");
        assert_eq!(certain_min_isr(&read(&compose(&service), &[])), expected, "{script}");
    }
}

#[test]
fn a_changed_copy_of_wurstmeisters_entry_point_is_run() {
    let script = "#!/bin/bash\nF=/opt/kafka/config/server.properties\nfor VAR in $(env); do\n\
                  env_var=${VAR%%=*}; kafka_name=$(echo $env_var | tr _ .); echo \"$kafka_name=${!env_var}\" >> $F\n\
                  done\nsed -i /insync/d $F\nexec kafka-server-start.sh $F";
    let dockerfile = "FROM debian\nCOPY start-kafka.sh /usr/bin/\nCMD [\"start-kafka.sh\"]\n";
    let service = format!("build: .\nenvironment: {{{VARIABLES}}}");
    let imported = read(&compose(&service), &[("Dockerfile", dockerfile), ("start-kafka.sh", script)]);
    assert_eq!(certain_min_isr(&imported), None);
}

/// Returns a StatefulSet whose init container runs `script` on a ConfigMap's file, as Bitnami's chart does.
fn with_init_script(name: &str, file: &str, script: &str, secret: &str) -> String {
    let pod = format!(
        "volumes: [{{name: base, configMap: {{name: base}}}}, {{name: out, emptyDir: {{}}}}, {{name: more, {secret}}}]
initContainers:
- volumeMounts: [{{name: base, mountPath: /in}}, {{name: out, mountPath: /out}}, {{name: more, mountPath: /more}}]
  command: [bash, /in/init.sh]
containers:
- image: bitnami/{name}
  volumeMounts: [{{name: out, mountPath: /opt/bitnami/config}}]"
    );
    let script = indented(&format!("cp /in/server.properties /out/\nF=/out/server.properties\n{script}"), 4);
    let data = format!("  server.properties: |\n{}  init.sh: |\n{script}", indented(file, 4));
    format!("{}---\nkind: ConfigMap\nmetadata: {{name: base}}\ndata:\n{data}", stateful_set(&pod))
}

#[test]
fn the_idioms_of_bitnamis_init_script_leave_the_settings_read() {
    let script = r#"ID=$(($(echo $HOSTNAME | rev | cut -d- -f 1 | rev) + 100)); del=$'\001'
[[ -f /data/meta.properties ]] && ID=$(own-id)
if grep -q "^[#\\s]*broker.id\s*=.*" $F; then
  result="$(sed "s${del}^[#\\s]*broker.id\s*=.*${del}broker.id=$ID${del}g" $F)"; echo "$result" > $F
fi
if [ -f /more/secret.properties ]; then cat /more/secret.properties >> $F; fi"#;
    let read = |more| read(&with_init_script("kafka:3.6.0", &format!("#broker.id=\n{BASE}"), script, more), &[]);
    assert_eq!(shape(&read("emptyDir: {}")), "100@kafka-0 101@kafka-1 | 1@zk | 1");
    assert_eq!(certain_min_isr(&read("emptyDir: {}")), Some(1));
    assert_eq!(certain_min_isr(&read("secret: {secretName: more}")), None);
}

#[test]
fn a_zookeeper_server_keeps_its_name_if_a_script_only_qualifies_it() {
    let file =
        "dataDir=/data\ninitLimit=5\nsyncLimit=2\nserver.1=kafka-0.set:2888:3888\nserver.2=kafka-1.set:2888:3888\n";
    let broker = format!("containers: [{{image: '{CONFLUENT}', env: [{{name: KAFKA_ZOOKEEPER_CONNECT, value: zk}}]}}]");
    let broker = stateful_set(&broker).replace("name: kafka}", "name: broker}");
    for domain in ["default.svc.cluster.local", "$(dnsdomainname)"] {
        let script = format!("sed -i s/.set:/.set.{domain}:/ $F");
        let servers = with_init_script("zookeeper:3.8", file, &script, "emptyDir: {}");
        let shape = shape(&read(&format!("{}---\n{broker}", servers.replace("server.properties", "zoo.cfg")), &[]));
        assert!(shape.contains("| 1@kafka-0.set 2@kafka-1.set |"), "{shape}");
    }
}

#[test]
fn the_functions_of_bitnamis_library_edit_the_file() {
    let script = ". /opt/bitnami/scripts/libkafka.sh; KAFKA_CONF_FILE=$F\n\
                  kafka_server_conf_set min.insync.replicas 7; replace_in_file $F '(replicas)=7' '\\1=2'";
    assert_eq!(certain_min_isr(&read(&with_init_script("kafka:3.6.0", BASE, script, "emptyDir: {}"), &[])), Some(2));
}

const KRAFT_NODE: &str = "{KAFKA_CFG_NODE_ID: 0, KAFKA_CFG_PROCESS_ROLES: 'controller,broker', \
    KAFKA_CFG_CONTROLLER_QUORUM_VOTERS: '0@kafka:9093', KAFKA_CFG_LISTENERS: 'PLAINTEXT://:9092,CONTROLLER://:9093', \
    KAFKA_CFG_CONTROLLER_LISTENER_NAMES: CONTROLLER}";

#[test]
fn a_container_whose_scripts_only_start_a_tool_is_no_broker() {
    let project = format!(
        "services:\n  kafka:\n    image: bitnami/kafka:3.6\n    environment: {KRAFT_NODE}\n  \
         second:\n    build: second\n    environment: {}\n",
        KRAFT_NODE.replace("ID: 0", "ID: 1").replace("controller,broker", "broker")
    );
    for (script, brokers) in [
        ("/opt/bitnami/kafka/bin/connect-mirror-maker.sh /tmp/mm2.config", 1),
        ("connect-distributed.sh /tmp/worker &\nwait", 1),
        ("kafka-topics.sh --list", 1),
        ("/opt/bitnami/scripts/kafka/run.sh &\nconnect-mirror-maker.sh /tmp/mm2.config", 2),
        ("/opt/unknown.sh\nconnect-mirror-maker.sh /tmp/mm2.config", 2),
        ("service kafka start\nkafka-topics.sh --list", 2),
    ] {
        let files = [
            ("second/Dockerfile", "FROM bitnami/kafka:3.6\nCOPY run.sh inner.sh /opt/own/\nCMD /opt/own/run.sh\n"),
            ("second/run.sh", "#!/bin/bash\nset -e\n/opt/own/inner.sh\n"),
            ("second/inner.sh", &format!("#!/bin/bash\n{script}\n")),
        ];
        assert_eq!(read(&project, &files).cluster.kafka.brokers.len(), brokers, "{script}");
    }
}

#[test]
fn a_pod_runs_the_start_script_of_the_dockerfile_next_to_its_manifest() {
    let dockerfile =
        "FROM debian\nENV KAFKA_VERSION=3.7.0\nCOPY ./deploy/kafka/start.sh /\nENTRYPOINT [\"/start.sh\"]\n";
    let script = "#!/bin/bash\nif [[ $ENABLED == true ]]; then\n\
        echo min.insync.replicas=2 >> /opt/kafka/config/server.properties\n\
        exec kafka-server-start.sh /opt/kafka/config/server.properties\nfi\n";
    let import = |value: &str| {
        let pod = format!(
            "containers:\n- image: own/kafka\n  env: [{{name: KAFKA_ZOOKEEPER_CONNECT, value: 'zk:2181'}}, \
             {{name: KAFKA_BROKER_ID, value: '-1'}}, {{name: ENABLED, value: '{value}'}}]"
        );
        read(&stateful_set(&pod), &[("Dockerfile", dockerfile), ("start.sh", script)])
    };

    let started = import("true");
    assert_eq!(min_isr(&started), [2, 2]);
    assert!(has_remark(&started, "Dockerfile:2: Kafka 3.7.0"), "{:?}", started.remarks());
    assert!(!has_remark(&started, "does not reach"));
    assert!(has_remark(&import("false"), "does not reach `kafka-server-start`"));
}

#[test]
fn an_unknown_image_is_assumed_to_number_its_pods() {
    let set = |name: &str, role: &str, listener: &str| {
        let pod = format!(
            "containers:\n- image: own/node\n  volumeMounts: [{{name: own, mountPath: /own}}]\n\
             volumes: [{{name: own, configMap: {{name: {name}}}}}]"
        );
        format!(
            "{}---\napiVersion: v1\nkind: ConfigMap\nmetadata: {{name: {name}}}\ndata:\n  server.properties: |\n    \
             process.roles={role}\n    listeners={listener}://:9093\n    controller.listener.names=CONTROLLER\n    \
             controller.quorum.voters=1@quorum-0.quorum:9093,2@quorum-1.quorum:9093\n",
            stateful_set(&pod).replace("name: kafka", &format!("name: {name}"))
        )
    };
    let sets = [set("kafka", "broker", "PLAINTEXT"), set("quorum", "controller", "CONTROLLER")];
    let imported = read(&sets.join("---\n"), &[]);
    assert_eq!(Vec::from_iter(imported.cluster.kafka.brokers.iter().map(|broker| broker.id.0)), [100, 101]);
    assert!(has_remark(&imported, "`quorum`; its image is assumed to number the pods by their ordinals: 1, 2"));
}
