//! An unreadable field never improves a verdict.
//!
//! Each case writes a deployment with a listing, and then replaces or adds one field about stopping or rolling in a form
//! that the importer cannot read. The check may be SAFE only if it is for the original files. `ANSWERS_PROGRAM` selects
//! another build of `sim`.

use std::collections::BTreeMap;
use std::process::Command;

use models::random::Random;
use sweeps::property_seeds;

use super::harness::{Case, Report, ensure, for_each_seed};
use crate::common::savings::{LONG_POLLS, SHORT_RECOVERY};
use crate::common::{program, write};

/// A field about stopping or rolling.
struct Field {
    /// The part of the file that holds it.
    scope: Scope,
    /// Its readable forms. An empty one omits it.
    readable: &'static [&'static str],
    /// Forms whose range of meanings includes all the readable ones.
    unreadable: &'static [&'static str],
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum Scope {
    Set,
    Pod,
    Container,
    Service,
}

const OF_SET: [Field; 4] = [
    Field {
        scope: Scope::Set,
        readable: &["", "minReadySeconds: 10", "minReadySeconds: 40", "minReadySeconds: 40"],
        unreadable: &["minReadySeconds: $PAUSE"],
    },
    Field {
        scope: Scope::Set,
        readable: &["", "podManagementPolicy: Parallel", "podManagementPolicy: OrderedReady"],
        unreadable: &["podManagementPolicy: $POLICY"],
    },
    Field {
        scope: Scope::Set,
        readable: &["", "", "updateStrategy: {type: OnDelete}", "updateStrategy: {type: RollingUpdate}"],
        unreadable: &[
            "updateStrategy: {type: $TYPE}",
            "updateStrategy: {rollingUpdate: {maxUnavailable: $COUNT}}",
            "updateStrategy: {rollingUpdate: {maxUnavailable: 50%}}",
            "updateStrategy: {rollingUpdate: {partition: 1}}",
        ],
    },
    Field {
        scope: Scope::Pod,
        readable: &["", "", "terminationGracePeriodSeconds: 120", "terminationGracePeriodSeconds: 2"],
        unreadable: &["terminationGracePeriodSeconds: $GRACE"],
    },
];

/// Bitnami's chart has the same fields under other names.
const OF_CONTAINER: [Field; 4] = [
    Field {
        scope: Scope::Container,
        readable: &[
            "",
            "readinessProbe: {tcpSocket: {port: 9092}}",
            "readinessProbe: {exec: {command: [pgrep, java]}}",
        ],
        unreadable: &[
            "readinessProbe: {exec: {command: [/ready.sh]}}",
            "readinessProbe: {httpGet: {path: /ready, port: 8080}}",
            "readinessProbe: {grpc: {port: 8081}, periodSeconds: $PERIOD}",
            "readinessProbe: $PROBE",
        ],
    },
    Field {
        scope: Scope::Container,
        readable: &["", "", "livenessProbe: {tcpSocket: {port: 9092}, failureThreshold: 1}"],
        unreadable: &[
            "livenessProbe: {exec: {command: [/alive.sh]}, failureThreshold: 1}",
            "livenessProbe: {tcpSocket: {port: 9092}, failureThreshold: $FAILURES}",
        ],
    },
    Field {
        scope: Scope::Container,
        readable: &["", "", "startupProbe: {tcpSocket: {port: 9092}, failureThreshold: 30}"],
        unreadable: &["startupProbe: {exec: {command: [/started.sh]}, failureThreshold: 30}"],
    },
    Field {
        scope: Scope::Container,
        readable: &[
            "",
            "",
            "lifecycle: {preStop: {sleep: {seconds: 10}}}",
            "lifecycle: {preStop: {exec: {command: [sleep, '200']}}}",
        ],
        unreadable: &[
            "lifecycle: {preStop: {exec: {command: [/drain.sh]}}}",
            "lifecycle: {preStop: {sleep: {seconds: $DRAIN}}}",
            "lifecycle: {preStop: {httpGet: {path: /drain, port: 8080}}}",
        ],
    },
];

const OF_UNIT: [Field; 3] = [
    Field {
        scope: Scope::Service,
        readable: &["", "TimeoutStopSec=180", "TimeoutStopSec=10ms"],
        unreadable: &["TimeoutStopSec=$TIMEOUT"],
    },
    Field {
        scope: Scope::Service,
        readable: &["", "KillSignal=SIGINT", "KillSignal=SIGKILL"],
        unreadable: &["KillSignal=$SIGNAL", "KillSignal=SIGRTMIN+3"],
    },
    Field {
        scope: Scope::Service,
        readable: &["", "ExecStop=/opt/kafka/bin/kafka-server-stop.sh", "ExecStop=/bin/kill -9 $MAINPID"],
        unreadable: &["ExecStop=/usr/local/bin/stop-broker"],
    },
];

const VOTERS: &str = "0@kafka-0:9093,1@kafka-1:9093,2@kafka-2:9093";

#[derive(Clone, Copy, Debug)]
enum Format {
    Manifest,
    Values,
    Unit,
}

impl Format {
    fn fields(self) -> Vec<&'static Field> {
        match self {
            Self::Manifest | Self::Values => OF_SET.iter().chain(&OF_CONTAINER).collect(),
            Self::Unit => OF_UNIT.iter().collect(),
        }
    }

    /// Returns the files of three combined nodes, with one form of each field.
    fn files(self, forms: &[&str]) -> Vec<(String, String)> {
        let lines = |scopes: &[Scope], indent: usize| {
            let own = self.fields().into_iter().zip(forms).filter(|(field, _)| scopes.contains(&field.scope));
            String::from_iter(own.map(|(_, form)| [&" ".repeat(indent), *form, "\n"].concat()))
        };
        match self {
            Self::Manifest => {
                let (set, pod) = (lines(&[Scope::Set], 2), lines(&[Scope::Pod], 6));
                vec![("kafka.yaml".to_owned(), manifest(&set, &pod, &lines(&[Scope::Container], 8)))]
            }
            Self::Values => {
                let mut own = lines(&[Scope::Set, Scope::Pod, Scope::Container], 2);
                for (name, of_chart) in [
                    ("readinessProbe", "customReadinessProbe"),
                    ("livenessProbe", "customLivenessProbe"),
                    ("startupProbe", "customStartupProbe"),
                    ("lifecycle", "lifecycleHooks"),
                ] {
                    own = own.replace(name, of_chart);
                }
                // A custom probe replaces the chart's own, so without this it would not be an addition.
                let text = format!(
                    "image: {{repository: bitnami/kafka, tag: 3.9.0}}\ncontroller:\n  replicaCount: 3\n  \
                     readinessProbe: {{enabled: false}}\n{own}"
                );
                vec![("values.yaml".to_owned(), text)]
            }
            Self::Unit => {
                let start = "ExecStart=/opt/kafka/bin/kafka-server-start.sh server.properties\nRestart=always";
                let unit = ("kafka.service".to_owned(), format!("[Service]\n{start}\n{}", lines(&[Scope::Service], 0)));
                (0..3).map(|id| (format!("server-{id}.properties"), properties(id))).chain([unit]).collect()
            }
        }
    }
}

fn manifest(of_set: &str, of_pod: &str, of_container: &str) -> String {
    format!(
        "apiVersion: apps/v1
kind: StatefulSet
metadata: {{name: kafka}}
spec:
  replicas: 3
{of_set}  template:
    spec:
{of_pod}      containers:
      - image: apache/kafka:3.9.1
        volumeMounts: [{{name: data, mountPath: /data}}]
        env:
        - {{name: KAFKA_CONTROLLER_QUORUM_VOTERS, value: '{VOTERS}'}}
        - {{name: KAFKA_CONTROLLER_LISTENER_NAMES, value: CONTROLLER}}
        - {{name: KAFKA_LISTENERS, value: 'PLAINTEXT://:9092,CONTROLLER://:9093'}}
{of_container}"
    )
}

fn properties(id: u32) -> String {
    format!(
        "node.id={id}\nprocess.roles=broker,controller\ncontroller.quorum.voters={VOTERS}\n\
         controller.listener.names=CONTROLLER\nlisteners=PLAINTEXT://kafka-{id}:9092,CONTROLLER://kafka-{id}:9093\n"
    )
}

fn listing(random: &mut Random) -> String {
    let min_isr = random.pick(&[1, 2, 2, 2]);
    let mut text =
        format!("Topic: t\tPartitionCount: 2\tReplicationFactor: 3\tConfigs: min.insync.replicas={min_isr}\n");
    for partition in 0..2 {
        let replicas = *random.pick(&["0,1,2", "1,2,0", "2,0,1"]);
        let leader = &replicas[..1];
        text +=
            &format!("\tTopic: t\tPartition: {partition}\tLeader: {leader}\tReplicas: {replicas}\tIsr: {replicas}\n");
    }
    text
}

/// Writes the files into a directory of the case, and returns the verdict of the check on them.
fn verdict(case: &Case, name: &str, files: &[(String, String)], flags: &[&str]) -> Result<String, String> {
    for (file, text) in files {
        write(&case.directory, &format!("{name}/{file}"), text);
    }
    let mut sim = std::env::var_os("ANSWERS_PROGRAM").map_or_else(program, Command::new);
    sim.current_dir(&case.directory).args(["run", "--cluster", name, "topics.txt", "--format=json", "--rate=1"]);
    sim.args(["--set=offsets.topic.replication.factor=3", "--set=offsets.topic.num.partitions=1"]);
    sim.args(LONG_POLLS.split(' ')).args(SHORT_RECOVERY.split(' '));
    let report = Report::of(&sim.args(flags).output().unwrap())?;
    let check = report.of_type("maintenance").next().ok_or("the command made no check")?;
    Ok(check["verdict"].as_str().unwrap_or_default().to_owned())
}

/// Kubernetes before 1.34 rolls such a set as if it had no `minReadySeconds`, and no file shows the version.
#[test]
fn the_min_ready_of_a_parallel_set_never_improves_a_verdict() {
    for_each_seed("parallel-wait", property_seeds(4, 100), |case| {
        let random = &mut case.random;
        let format = *random.pick(&[Format::Manifest, Format::Values]);
        // Bitnami's chart defaults to `Parallel`.
        let default = if matches!(format, Format::Values) { "" } else { "podManagementPolicy: Parallel" };
        let mut without = vec![""; format.fields().len()];
        without[1] = *random.pick(&[default, "podManagementPolicy: Parallel", "podManagementPolicy: $POLICY"]);
        without[OF_SET.len()] = *random.pick(OF_CONTAINER[0].readable);
        let mut with = without.clone();
        with[0] = *random.pick(&["minReadySeconds: 25", "minReadySeconds: 40"]);

        let flags = ["--fault=rolling-restart", *random.pick(&["--broker-start-up=3s", "--broker-start-up=12s"])];
        write(&case.directory, "topics.txt", listing(random));
        if verdict(case, "with", &format.files(&with), &flags)? == "SAFE" {
            let ignored = verdict(case, "without", &format.files(&without), &flags)?;
            ensure!(ignored == "SAFE", "{format:?} is SAFE with {with:?}, but {ignored} if the wait is ignored");
        }
        Ok(())
    });
}

#[test]
fn an_unreadable_field_never_improves_a_verdict() {
    let mut verdicts: BTreeMap<String, u32> = BTreeMap::new();
    for_each_seed("unread-timers", property_seeds(6, 200), |case| {
        let random = &mut case.random;
        let format = *random.pick(&[Format::Manifest, Format::Manifest, Format::Values, Format::Values, Format::Unit]);
        let fields = format.fields();
        let original = Vec::from_iter(fields.iter().map(|field| *random.pick(field.readable)));
        let index = random.within(0, fields.len() as u64 - 1) as usize;
        let mut changed = original.clone();
        changed[index] = *random.pick(fields[index].unreadable);

        // A roll uses more of the fields, and its check takes a third of the runs.
        let stop = *random.pick(&["stop broker1 for 5s", "restart broker0"]);
        let fault = if random.within(1, 8) == 1 { stop } else { "rolling-restart" };
        let start_up = *random.pick(&["--broker-start-up=3s", "--broker-start-up=12s"]);
        let flags = ["--fault", fault, start_up];
        write(&case.directory, "topics.txt", listing(random));

        let unread = verdict(case, "unreadable", &format.files(&changed), &flags)?;
        *verdicts.entry(unread.clone()).or_default() += 1;
        if unread == "SAFE" {
            let read = verdict(case, "readable", &format.files(&original), &flags)?;
            let (before, after) = (original[index], changed[index]);
            ensure!(read == "SAFE", "{format:?} with {flags:?} is {read} with `{before}`, but SAFE with `{after}`");
        }
        Ok(())
    });
    println!("verdicts with the unreadable field: {verdicts:?}");
}
