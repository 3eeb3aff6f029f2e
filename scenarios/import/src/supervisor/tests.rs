use faultline_scenario::supervisor::{self, BackOff, Check, Platform, Probe, Timers};
use faultline_types::id::BrokerId;
use faultline_types::time::Span;

use super::checks::{Ports, of_command};
use super::kubelet::probe;
use super::stops::{self, Hook, Shutdown};
use crate::assemble::several::clusters_with_units;
use crate::tests::detected;
use crate::{Answers, File, Files, ImportedCluster};

const BROKER: &str = "broker.id=1\nzookeeper.connect=zk1:2181\n";
const UNIT: &str = "[Service]\nExecStart=/opt/kafka/bin/kafka-server-start.sh \\\n  /etc/kafka/server.properties\n";

fn import(text: &str) -> ImportedCluster {
    detected(&[("k.yaml", text)], &|_| None).unwrap()
}

fn timers(imported: &ImportedCluster, node: i32) -> Timers {
    supervisor::timers(&imported.cluster.kafka, BrokerId(node)).expect("the node has timers").clone()
}

#[track_caller]
fn assert_remark(imported: &ImportedCluster, expected: &str) {
    let remarks = imported.remarks().join("\n");
    assert!(remarks.contains(expected), "{remarks}");
}

fn stateful_set(probes: &str) -> ImportedCluster {
    import(&format!(
        "apiVersion: apps/v1
kind: StatefulSet
metadata: {{name: kafka}}
spec:
  replicas: 3
  minReadySeconds: 20
  template:
    spec:
      terminationGracePeriodSeconds: 300
      containers:
      - {{image: apache/kafka:3.9.0, {probes},
         ports: [{{name: raft, containerPort: 29093}}],
         env: [{{name: KAFKA_CONTROLLER_QUORUM_VOTERS, value: $V}},
               {{name: KAFKA_LISTENERS, value: 'PLAINTEXT://:9092,CONTROLLER://:29093'}}]}}
"
    ))
}

fn with_units(units: &[File<'_>]) -> ImportedCluster {
    let files = Files { brokers: &[("server.properties", BROKER)], ..Files::default() };
    clusters_with_units(&files, units, &[], &|_| None, &Answers::default()).unwrap().clusters.remove(0).1
}

#[test]
fn a_probes_port_decides_what_it_checks() {
    let probes =
        "livenessProbe: {tcpSocket: {port: raft}, periodSeconds: 0}, readinessProbe: {tcpSocket: {port: 9092}}";
    let timers = timers(&stateful_set(probes), 1);
    assert_eq!(timers.liveness, Some(probe(Check::ControllerListener, 0, 1)));
    assert_eq!(timers.readiness, Some(probe(Check::Listener, 0, 1)));
    assert_eq!((timers.grace, timers.min_ready), (Span::from_secs(300), Span::from_secs(20)));
    assert_eq!(timers.keys["startup_probe"], "spec.template.spec.containers[0].startupProbe");
    assert_eq!(timers.keys["grace.at"], "k.yaml:9");
}

#[test]
fn an_unreadable_probe_is_recorded_and_neither_slows_a_roll_nor_causes_a_crash_loop() {
    let imported = stateful_set(
        "startupProbe: {exec: {command: [/up.sh]}}, livenessProbe: {tcpSocket: {port: 9092}}, \
         readinessProbe: {tcpSocket: {port: 9092}, periodSeconds: $PERIOD}",
    );
    let timers = timers(&imported, 1);
    assert_eq!([timers.startup, timers.liveness, timers.readiness], [Some(probe(Check::Listener, 0, 1)); 3]);
    assert_eq!(timers.platform, Platform::StatefulSet);
    assert_eq!(Vec::from_iter(timers.unread.keys()), ["readiness_probe.period", "startup_probe"]);
    assert_eq!(timers.unread["startup_probe"], "k.yaml:11: `startupProbe`: its command is not a known check");
    assert_remark(&imported, "not imported: k.yaml:11: `startupProbe`: its command is not a known check; in runs");
    assert_remark(&imported, "`readinessProbe.periodSeconds`: it is not a whole number");
}

#[test]
fn a_hook_is_read_if_it_only_sleeps_or_stops_kafka() {
    let (clean, unclean) = (Some(Shutdown::Clean), Some(Shutdown::Unclean));
    for (command, expected) in [
        ("sleep 60", Some((60, None))),
        ("/bin/sh -c echo bye; sleep 1m && sleep 5", Some((65, None))),
        ("sh -c sleep 5; /opt/kafka/bin/kafka-server-stop.sh; sleep 100", Some((5, clean))),
        ("sh -ce kill -s TERM 1; while $(kill -0 1 2>/dev/null); do sleep 1; done", Some((0, clean))),
        ("/bin/kill -9 $MAINPID", Some((0, unclean))),
        ("pkill -f kafka.Kafka", Some((0, clean))),
        ("sh -c kafka-server-stop; sleep 5; pkill -9 java", None),
        ("sh -c SIGNAL=KILL kafka-server-stop.sh", None),
        ("sh -c kill $(cat /run/exporter.pid)", None),
        ("sh -c sleep $DRAIN", None),
        ("sh -c echo $(/drain.sh)", None),
        ("/drain.sh", None),
    ] {
        let expected = expected.map(|(delay, shutdown)| Hook { delay: Span::from_secs(delay), shutdown });
        assert_eq!(stops::of_command(command), expected, "{command}");
    }

    let of = |lifecycle: &str| {
        let timers = timers(&stateful_set(&format!("lifecycle: {lifecycle}")), 1);
        (timers.pre_stop.map(|it| it.as_ms() / 1_000), timers.grace.as_ms() / 1_000, timers.unread.into_keys().next())
    };
    assert_eq!(of("{preStop: {sleep: {seconds: 7}}}"), (Some(7), 300, None));
    assert_eq!(of("{preStop: {httpGet: {port: 80}}}"), (Some(150), 300, Some("pre_stop".to_owned())));
    assert_eq!(of("{stopSignal: SIGKILL}"), (None, 0, None));
    assert_eq!(of("{stopSignal: $SIGNAL}"), (None, 300, Some("grace".to_owned())));
}

#[test]
fn an_update_strategy_is_read_or_left_open() {
    for (strategy, platform, together, unread) in [
        ("{type: OnDelete}", Platform::Kubernetes, None, ""),
        ("{rollingUpdate: {maxUnavailable: 1, partition: 0}}", Platform::StatefulSet, None, ""),
        ("{rollingUpdate: {maxUnavailable: 20%}}", Platform::StatefulSet, None, ""),
        ("{rollingUpdate: {maxUnavailable: 50%}}", Platform::StatefulSet, Some(3), "max_unavailable"),
        ("{rollingUpdate: {maxUnavailable: $N}}", Platform::StatefulSet, Some(5), "max_unavailable"),
        ("{rollingUpdate: {partition: 2}}", Platform::StatefulSet, None, "platform"),
        ("{type: $TYPE}", Platform::StatefulSet, Some(5), "max_unavailable platform"),
        (
            "{type: Recreate, rollingUpdate: {maxUnavailable: 2}}",
            Platform::StatefulSet,
            Some(5),
            "max_unavailable platform",
        ),
    ] {
        let values = format!(
            "image: {{tag: 3.9.0}}\nkraft: {{enabled: true}}\nbroker: {{replicaCount: 5, updateStrategy: {strategy}}}"
        );
        let timers = timers(&import(&values), 100);
        assert_eq!((timers.platform, timers.max_unavailable), (platform, together), "{strategy}");
        assert_eq!(Vec::from_iter(timers.unread.into_keys()).join(" "), unread, "{strategy}");
    }
}

#[test]
fn a_deployment_may_recreate_all_its_pods_at_once() {
    for (strategy, together) in [("RollingUpdate", None), ("Recreate", Some(3))] {
        let imported = import(&format!(
            "apiVersion: apps/v1\nkind: Deployment\nmetadata: {{name: kafka}}\nspec:\n  replicas: 3\n  \
             strategy: {{type: {strategy}}}\n  template: {{spec: {{containers: [{{image: confluentinc/cp-kafka:7.9.0, \
             readinessProbe: {{tcpSocket: {{port: 9092}}}}, env: [{{name: KAFKA_ZOOKEEPER_CONNECT, value: zk}}]}}]}}}}\n"
        ));
        assert_eq!(timers(&imported, 1001).max_unavailable, together, "{strategy}");
    }
}

#[test]
fn the_ids_of_a_statefulset_begin_at_its_first_ordinal() {
    let imported = import(
        "apiVersion: apps/v1
kind: StatefulSet
metadata: {name: kafka, namespace: prod}
spec:
  replicas: 2
  ordinals: {start: 10}
  minReadySeconds: 20
  template: {spec: {containers: [{image: apache/kafka:3.9.0, env: [{name: KAFKA_CONTROLLER_QUORUM_VOTERS, value: $V}]}]}}
",
    );
    assert_eq!(Vec::from_iter(imported.cluster.kafka.brokers.iter().map(|broker| broker.id.0)), [10, 11]);
    assert_eq!(timers(&imported, 11).set, None);
}

#[test]
fn sets_have_names_only_if_their_roles_do_not_tell_them_apart() {
    let set = |name, start| {
        format!(
            "apiVersion: apps/v1
kind: StatefulSet
metadata: {{name: {name}, namespace: prod}}
spec:
  replicas: 2
  minReadySeconds: 20
  ordinals: {{start: {start}}}
  template: {{spec: {{containers: [{{image: confluentinc/cp-kafka:7.3.1, env: [{{name: KAFKA_ZOOKEEPER_CONNECT, value: 'zk:2181'}}]}}]}}}}
"
        )
    };
    let imported = import(&format!("{}---\n{}", set("east", 0), set("west", 10)));
    let names = imported.cluster.kafka.brokers.iter().map(|broker| timers(&imported, broker.id.0).set.unwrap());
    assert_eq!(Vec::from_iter(names), ["prod/east", "prod/east", "prod/west", "prod/west"]);
}

#[test]
fn a_compose_service_has_timers_only_if_it_says_how_it_is_stopped() {
    let grace = |fields: &str| {
        let imported = import(&format!("services:\n  kafka: {{image: 'apache/kafka:3.9.0', {fields}}}\n"));
        supervisor::timers(&imported.cluster.kafka, BrokerId(1)).map(|timers| timers.grace.as_ms() / 1_000)
    };
    let all = ["hostname: k", "stop_grace_period: 1m30s", "stop_signal: SIGINT", "stop_signal: SIGKILL"];
    assert_eq!(all.map(grace), [None, Some(90), Some(10), Some(0)]);
}

#[test]
fn a_units_signal_command_and_dependencies_decide_how_it_is_stopped() {
    for (lines, grace, requires, unread) in [
        ("ExecStop=-/opt/kafka/bin/kafka-server-stop.sh", 90, 0, ""),
        ("KillSignal=SIGKILL", 0, 0, ""),
        ("ExecStop=/bin/kill -9 $MAINPID", 0, 0, ""),
        ("ExecStop=/stop.sh", 90, 0, "grace"),
        ("ExecStop=/stop.sh\nExecStop=", 90, 0, ""),
        ("TimeoutStopSec=$STOP", 90, 0, "grace"),
        ("[Unit]\nRequires=network.target\nAfter=zookeeper.service\nWants=zookeeper.service", 90, 0, ""),
        // The broker's file does not name its host.
        ("[Unit]\nBindsTo=network.target confluent-zookeeper.service", 90, 1, "requires"),
    ] {
        let timers = timers(&with_units(&[("kafka.service", &format!("{UNIT}{lines}\n"))]), 1);
        assert_eq!((timers.grace, timers.requires.len()), (Span::from_secs(grace), requires), "{lines}");
        assert_eq!(String::from_iter(timers.unread.into_keys()), unread, "{lines}");
    }
}

#[test]
fn only_simple_commands_are_recognised() {
    let ports = Ports::from([("9092".to_owned(), Check::Listener)]);
    for (command, expected) in [
        ("sh -ec /usr/bin/jps | /bin/grep -q SupportedKafka", Some(Check::Process)),
        ("/bin/sh -c nc -z -w 2 127.0.0.1 9092 || exit 1", Some(Check::Listener)),
        ("timeout 1 bash -c 'echo > /dev/tcp/localhost/9092'", Some(Check::Listener)),
        (
            "sh -c unset JMX_PORT; bin/kafka-broker-api-versions.sh --bootstrap-server=localhost:9092",
            Some(Check::Running),
        ),
        ("kafka-topics --bootstrap-server kafka:9092 --list", None),
        ("kafka-topics --bootstrap-server localhost:9092 --describe --under-replicated-partitions", None),
        ("sh -c nc -z localhost 9092 || true", None),
        ("sh -c pgrep java && /check.sh", None),
        ("nc -z localhost 2181", None),
        ("", None),
    ] {
        assert_eq!(of_command(command, &ports), expected, "{command}");
    }
}

#[test]
fn a_strimzi_pools_pod_template_replaces_the_clusters() {
    let mut text = "apiVersion: kafka.strimzi.io/v1beta2
kind: Kafka
spec:
  kafka:
    livenessProbe: {failureThreshold: 9}
    template: {pod: {terminationGracePeriodSeconds: 120}}
"
    .to_owned();
    for (name, spec) in
        [("a", "[broker]"), ("b", "[broker], template: {pod: {tolerations: []}}"), ("c", "[controller]")]
    {
        text += "---\napiVersion: kafka.strimzi.io/v1beta2\nkind: KafkaNodePool\n";
        text += &format!("metadata: {{name: {name}}}\nspec: {{roles: {spec}}}\n");
    }
    let imported = import(&text);
    let [a, b, c] = [0, 1, 2].map(|node| timers(&imported, node));
    assert_eq!([a.grace, b.grace, c.grace], [120, 30, 120].map(Span::from_secs));
    assert_eq!(b.keys["grace"], "spec.template.pod.terminationGracePeriodSeconds");
    assert_eq!(b.liveness, Some(Probe { failure_threshold: 9, ..probe(Check::Process, 15, 5) }));
    assert_eq!([a.readiness, c.readiness], [Check::Running, Check::Listener].map(|check| Some(probe(check, 15, 5))));
}

#[test]
fn bitnamis_liveness_check_depends_on_the_charts_version() {
    let values = "kraft: {enabled: true}\nbroker: {replicaCount: 3}\n";
    let checks = |imported: &ImportedCluster| [0, 100].map(|node| timers(imported, node).liveness.map(|it| it.check));
    let (ports, process) = ([Some(Check::ControllerListener), Some(Check::Listener)], [Some(Check::Process); 2]);
    for (version, expected) in [("28.2.5", ports), ("~28.1.0", ports), ("28.2.6", process), ("28.x.x", process)] {
        let chart = format!("dependencies: [{{name: kafka, version: '{version}', repository: bitnami}}]");
        let imported = detected(&[("k.yaml", values)], &|path| path.ends_with("Chart.yaml").then(|| chart.clone()));
        assert_eq!(checks(&imported.unwrap()), expected, "{version}");

        let flux =
            format!("kind: HelmRelease\nspec:\n  chart: {{spec: {{chart: kafka, version: '{version}'}}}}\n  values:");
        assert_eq!(checks(&import(&(flux + &format!("\n{values}").replace('\n', "\n    ")))), expected, "{version}");
    }

    for (tag, expected) in [("3.7.0", ports), ("3.8.0", process), ("latest", process)] {
        let imported = import(&format!("{values}image: {{repository: bitnami/kafka, tag: {tag}}}"));
        assert_eq!(checks(&imported), expected, "{tag}");
        assert_eq!(timers(&imported, 0).unread.contains_key("liveness_probe"), tag == "latest");
        assert_remark(&imported, "give the chart's version");
    }
}

#[test]
fn a_key_has_the_place_of_the_values_file_that_sets_it() {
    let base = "kafka:\n  kraft: {enabled: true}\n  controller: {replicaCount: 3}\n";
    let prod = "kafka:\n  controller:\n    customLivenessProbe: {tcpSocket: {port: client}}\n";
    let timers = timers(&detected(&[("values.yaml", base), ("prod.yaml", prod)], &|_| None).unwrap(), 0);
    assert_eq!(timers.liveness, Some(probe(Check::Listener, 0, 1)));
    assert_eq!(timers.keys["liveness_probe"], "kafka.controller.customLivenessProbe");
    assert_eq!(timers.keys["liveness_probe.at"], "prod.yaml:3");
    assert_eq!(timers.keys["startup_probe"], "kafka.controller.customStartupProbe");
}

#[test]
fn a_drop_in_overrides_its_unit() {
    let unit = format!("{UNIT}Restart=always\nRestartSec=5\nTimeoutSec=30\nStartLimitIntervalSec=60\n");
    let drop_in = "[Unit]\nStartLimitIntervalSec=0\n[Service]\nTimeoutStopSec = 2min 30s\n";
    let imported = with_units(&[("kafka.service.d/a.conf", drop_in), ("kafka.service", &unit)]);
    let (timers, delay) = (timers(&imported, 1), Span::from_secs(5));
    assert_eq!((timers.grace, timers.start_limit), (Span::from_secs(150), None));
    assert_eq!(timers.back_off, Some(BackOff { initial: delay, max: delay }));
    assert_eq!(timers.keys["grace.at"], "kafka.service.d/a.conf:4");
    assert_remark(&imported, "kafka.service:7: `StartLimitIntervalSec` has no effect");
}

#[test]
fn of_two_units_that_could_start_a_node_the_harsher_applies_and_the_difference_is_unread() {
    let imported = with_units(&[("a.service", UNIT), ("b.service", &format!("{UNIT}KillSignal=9"))]);
    let timers = timers(&imported, 1);
    assert_eq!(timers.grace, Span::ZERO);
    assert!(timers.unread["grace"].starts_with("b.service:2: `ExecStart`: a.service has other timers"), "{timers:?}");
    assert_remark(&imported, "not imported: a.service");
}

#[test]
fn a_unit_that_a_script_writes_is_read() {
    let script = format!(
        "#!/bin/sh\ncat > /etc/kafka/server.properties <<EOF\n{BROKER}EOF\n\
         cat > /etc/systemd/system/kafka.service <<'EOF'\n{UNIT}TimeoutStopSec=7\nEOF\n"
    );
    let timers = timers(&detected(&[("install.sh", &script)], &|_| None).unwrap(), 1);
    assert_eq!((timers.platform, timers.grace, timers.back_off), (Platform::Systemd, Span::from_secs(7), None));
}

#[test]
fn a_shell_that_keeps_sigterm_from_kafka_makes_the_grace_period_unread() {
    for (script, hides) in [
        ("exec kafka-server-start.sh k.properties 2>&1", false),
        ("kafka-server-start.sh k.properties --override broker.id=$(hostname | cut -d- -f2) && echo a | wc", false),
        ("kafka-server-start.sh k.properties --override a='b|c'\nls | wc", false),
        ("trap 'kill $pid' TERM; /etc/kafka/docker/run & pid=$!; wait", false),
        ("kafka-server-start.sh k.properties \\\n 2>&1 | tee server.log", true),
        ("/etc/confluent/docker/run &\nwait", true),
    ] {
        assert_eq!(stops::hides_signal(script), hides, "{script}");
    }

    let piped = "command: [sh, -c, '/etc/kafka/docker/run | tee log']";
    assert!(timers(&stateful_set(piped), 0).unread["grace"].contains("SIGTERM may not reach it"));
    let hooked = format!("{piped}, lifecycle: {{preStop: {{exec: {{command: [kafka-server-stop.sh]}}}}}}");
    assert!(timers(&stateful_set(&hooked), 0).unread.is_empty());
}
