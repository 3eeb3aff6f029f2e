//! Imports Litmus `ChaosEngine` resources and the experiments they list.

use std::collections::BTreeMap;

use faultline_scenario::fault::{DnsAnswer, Fault, Ports, Route, Unsynced};
use faultline_scenario::nearest::hint;
use faultline_scenario::netem::{Correlated, Loss, Netem};
use faultline_scenario::units::Share;
use faultline_scenario::yaml::node::Node;
use faultline_types::id::HostId;
use faultline_types::time::Span;

use super::action::{MEMORY, Refusal, ToolAction};
use super::document::{self, Source, items};
use super::step::{Experiment, NO_HOST, NO_PROCESS, Pick, Severity, TargetSelector, Verdict};
use super::units::{milliseconds, percent, seconds, tc_rate};
use super::{Given, Problem, ports};

/// Resource kinds. Some of them inject nothing.
const KINDS: &[&str] = &["ChaosEngine", "ChaosExperiment", "ChaosSchedule", "ChaosResult"];

const EXPERIMENTS: &[&str] = &[
    "pod-delete",
    "container-kill",
    "kafka-broker-pod-failure",
    "pod-network-latency",
    "pod-network-loss",
    "pod-network-corruption",
    "pod-network-duplication",
    "pod-network-rate-limit",
    "pod-network-partition",
    "pod-dns-error",
    "pod-dns-spoof",
    "disk-fill",
    "pod-io-stress",
    "pod-cpu-hog",
    "pod-cpu-hog-exec",
    "pod-memory-hog",
    "pod-memory-hog-exec",
    "node-drain",
    "node-taint",
    "node-restart",
    "node-cpu-hog",
    "node-memory-hog",
    "node-io-stress",
    "node-poweroff",
    "kubelet-service-kill",
    "docker-service-kill",
    "pod-autoscaler",
    "pod-http-latency",
    "pod-http-status-code",
    "pod-http-modify-body",
    "pod-http-modify-header",
    "pod-http-reset-peer",
    "ec2-stop-by-id",
    "ec2-stop-by-tag",
    "ec2-terminate-by-id",
    "ec2-terminate-by-tag",
    "ebs-loss-by-id",
    "ebs-loss-by-tag",
    "gcp-vm-instance-stop",
    "gcp-vm-instance-stop-by-label",
    "gcp-vm-disk-loss",
    "gcp-vm-disk-loss-by-label",
    "azure-instance-stop",
    "azure-disk-loss",
    "vm-poweroff",
    "vmware-vm-poweroff",
    "k8-pod-delete",
    "rds-instance-stop",
    "aws-az-chaos",
    "aws-ssm-chaos-by-id",
    "aws-ssm-chaos-by-tag",
    "k6-loadgen",
    "spring-boot-app-kill",
    "spring-boot-latency",
    "spring-boot-faults",
    "spring-boot-exceptions",
    "spring-boot-cpu-stress",
    "spring-boot-memory-stress",
];

/// Reasons for skipping experiments, by name prefix.
const OTHERS: &[(&str, &str)] = &[
    ("pod-memory", MEMORY),
    ("node-memory", MEMORY),
    ("pod-http", "neither Kafka nor ZooKeeper uses HTTP with its clients"),
    ("pod-autoscaler", "new brokers get no partitions until a reassignment"),
    (
        "kubelet-service-kill",
        "pods keep running without a kubelet until they are evicted after 5 minutes; use `node-drain` for that",
    ),
    (
        "spring-boot",
        "it runs inside the application; specify its effect on a client instead, such as `kill` or `pause`",
    ),
    ("rds-instance-stop", "a database is not part of a Kafka cluster"),
    (
        "aws-az-chaos",
        "it removes zones from a load balancer, which brokers do not use; simulate a zone failure with \
         `node-poweroff` or a cut of a site",
    ),
    ("aws-ssm", "its commands are in an AWS SSM document; import them as a shell script"),
    ("k6-loadgen", "load comes from the scenario's `workload`, whose clients produce and consume continuously"),
];

/// Variables that select the instances or disks of cloud experiments.
const MACHINES: &[&str] = &[
    "EC2_INSTANCE_ID",
    "EC2_INSTANCE_TAG",
    "INSTANCE_ID",
    "INSTANCE_TAG",
    "VM_INSTANCE_NAMES",
    "INSTANCE_LABEL",
    "AZURE_INSTANCE_NAMES",
    "APP_VM_MOIDS",
    "EBS_VOLUME_ID",
    "EBS_VOLUME_TAG",
    "DISK_VOLUME_NAMES",
    "DISK_VOLUME_LABEL",
    "VIRTUAL_DISK_NAMES",
];

/// The variables that each network experiment reads, apart from the common ones.
const PACKETS: &[(&str, &[&str])] = &[
    ("pod-network-latency", &["NETWORK_LATENCY", "JITTER"]),
    ("pod-network-loss", &["NETWORK_PACKET_LOSS_PERCENTAGE"]),
    ("pod-network-corruption", &["NETWORK_PACKET_CORRUPTION_PERCENTAGE"]),
    ("pod-network-duplication", &["NETWORK_PACKET_DUPLICATION_PERCENTAGE"]),
    ("pod-network-partition", &[]),
    ("pod-network-rate-limit", &["NETWORK_BANDWIDTH", "BURST", "MIN_BURST", "LIMIT", "PEAK_RATE"]),
];
/// Keywords of variables that configure network faults.
const NETWORK_KEYWORDS: &[&str] =
    &["LATENCY", "DELAY", "JITTER", "LOSS", "PACKET", "CORRUPT", "DUPLICAT", "BANDWIDTH", "PARTITION"];

/// Default durations in seconds that differ from 60.
const DURATIONS: &[(&str, u64)] = &[
    ("pod-delete", 30),
    ("container-kill", 20),
    ("pod-network-partition", 30),
    ("node-cpu-hog", 30),
    ("node-restart", 30),
    ("node-io-stress", 120),
    ("docker-service-kill", 90),
    ("kubelet-service-kill", 90),
];
/// Experiments that repeat every `CHAOS_INTERVAL`.
const REPEATED: &[&str] = &["pod-delete", "k8-pod-delete", "container-kill", "kafka-broker-pod-failure"];
/// Default `CHAOS_INTERVAL`.
const INTERVAL: Span = Span::from_secs(10);
/// Maximum number of rounds per experiment.
const MAX_ROUNDS: u64 = 100;
/// Default termination grace period of a pod.
const GRACE: Span = Span::from_secs(30);

/// Whether the text contains Litmus resources.
pub(super) fn matches_format(text: &str) -> bool {
    text.contains("litmuschaos.io/")
}

/// Imports a file of engines, or of Argo workflows with engines in their artifacts.
pub(super) fn read(text: &str, given: &Given) -> Result<Experiment, Problem> {
    let text = document::filled(text, given);
    let mut source = Source::new(&text);
    let mut title = String::new();
    for document in document::documents(&text)? {
        let name = document
            .get("metadata")
            .and_then(|metadata| metadata.text("name").or_else(|| metadata.text("generateName")));
        if title.is_empty() {
            name.unwrap_or_default().clone_into(&mut title);
        }
        match document.text("kind").unwrap_or_default() {
            "ChaosEngine" => drop(engine(&mut source, &document, Span::ZERO, None)),
            "Workflow" | "CronWorkflow" => workflow(&mut source, &document),
            "ChaosExperiment" | "ChaosSchedule" => {
                let inner = document.get("spec").and_then(|spec| spec.get("engineTemplateSpec"));
                if let Some(spec) = inner {
                    let engine = Node {
                        at: document.at,
                        value: faultline_scenario::yaml::node::Value::Map(vec![(
                            faultline_scenario::yaml::node::Key { at: document.at, name: "spec".to_owned() },
                            spec.clone(),
                        )]),
                    };
                    self::engine(&mut source, &engine, Span::ZERO, None);
                } else {
                    source.step(document.at, "ChaosExperiment", Verdict::Aside);
                }
            }
            // A hub's catalogue entry, which is never applied.
            "ChartServiceVersion" => source.step(document.at, "ChartServiceVersion", Verdict::Aside),
            kind => source.other_kind(&document, "litmuschaos.io/", kind, KINDS),
        }
    }
    let Source { steps, hits, .. } = source;
    Ok(Experiment { title, steps, hits, ..Experiment::default() }.tidy())
}

/// Imports the engines in a workflow's artifacts, in sequence.
fn workflow(source: &mut Source<'_>, document: &Node) {
    let templates = document
        .get("spec")
        .map(|spec| spec.get("workflowSpec").unwrap_or(spec))
        .and_then(|spec| spec.get("templates"));
    let mut now = Span::ZERO;
    for template in items(templates) {
        let artifacts = template.get("inputs").and_then(|inputs| inputs.get("artifacts"));
        for artifact in items(artifacts) {
            let Some(data) = artifact.get("raw").and_then(|raw| raw.get("data")) else { continue };
            let Some(text) = data.scalar().filter(|text| text.contains("ChaosEngine")) else { continue };
            for inner in document::documents(text).unwrap_or_default() {
                // Line numbers are relative to the start of the embedded text.
                now = engine(source, &inner, now, Some(data.at.line));
            }
        }
    }
}

/// Imports an engine that starts at `now` and returns its end time.
fn engine(source: &mut Source<'_>, document: &Node, now: Span, line: Option<usize>) -> Span {
    let place = |node: &Node| faultline_scenario::yaml::node::Position {
        line: line.map_or(node.at.line, |line| line + node.at.line),
        column: 1,
    };
    let Some(spec) = document.get("spec") else { return now };
    if spec.text("engineState") == Some("stop") {
        source.warn(place(spec), "`engineState: stop` runs nothing");
        return now;
    }
    let app = spec.get("appinfo");
    let label = app.and_then(|app| app.text("applabel")).unwrap_or_default().to_owned();
    let mut now = now;
    for experiment in items(spec.get("experiments")) {
        let name = experiment.text("name").unwrap_or_default().to_owned();
        let inner = experiment.get("spec");
        let env = items(inner.and_then(|spec| spec.get("components")).and_then(|components| components.get("env")));
        let values: BTreeMap<&str, &str> = env
            .iter()
            .filter_map(|entry| Some((entry.text("name")?, entry.text("value")?)))
            .filter(|(_, value)| !value.is_empty())
            .collect();
        if items(inner.and_then(|spec| spec.get("probe"))).is_empty() {
            source.remark(
                place(experiment),
                Severity::Notice,
                "without a `probe` the verdict is Pass whatever the application does",
            );
        }
        let usual = DURATIONS.iter().find(|(known, _)| *known == name).map_or(60, |(_, seconds)| *seconds);
        let duration = values.get("TOTAL_CHAOS_DURATION").and_then(|text| seconds(text));
        let duration = duration.unwrap_or(Span::from_secs(usual));
        let declared: Vec<&str> = env.iter().filter_map(|entry| entry.text("name")).collect();
        if let Some((_, known)) = PACKETS.iter().find(|(known, _)| *known == name) {
            let is_strange =
                |key: &&&str| NETWORK_KEYWORDS.iter().any(|word| key.contains(word)) && !known.contains(key);
            for key in declared.iter().filter(is_strange) {
                // Suggest a known variable with the same suffix, such as `JITTER` for `NETWORK_JITTER`.
                let meant = known.iter().find(|other| key.ends_with(*other) || other.ends_with(*key));
                let meant = meant
                    .map_or_else(|| hint(key, known.iter().copied()), |other| format!("; did you mean `{other}`?"));
                source.warn(place(experiment), format!("`{name}` ignores `{key}`{meant}"));
            }
        }
        let imported = tool_action(&name, &label, &values, &declared);
        if let Ok(tool_action) = &imported {
            // Kills repeat until the duration has elapsed.
            let interval = values.get("CHAOS_INTERVAL").and_then(|text| seconds(text)).unwrap_or(INTERVAL);
            let interval = if REPEATED.contains(&name.as_str()) { interval } else { duration };
            let interval = interval.max(Span::from_secs(1));
            let rounds = duration.as_ns().div_ceil(interval.as_ns());
            if rounds > MAX_ROUNDS {
                let what = format_args!("only the first {MAX_ROUNDS} of {rounds} rounds are imported");
                source.give_up(place(experiment), what);
            }
            for at in (0..rounds.clamp(1, MAX_ROUNDS)).map(|round| now + interval * round) {
                let until = Some(at + tool_action.length.unwrap_or(duration));
                source.inject(place(experiment), tool_action, at, until);
            }
        }
        source.outcome(place(experiment), name, imported);
        now += duration;
    }
    now
}

/// Translates an experiment. `declared` lists all its variables, including those without a value.
fn tool_action(
    name: &str,
    label: &str,
    values: &BTreeMap<&str, &str>,
    declared: &[&str],
) -> Result<ToolAction, Refusal> {
    if !EXPERIMENTS.contains(&name) {
        // Hubs have custom experiments, so only a near match suggests a typo.
        let longer = EXPERIMENTS.iter().find(|known| name.len() > 4 && known.ends_with(name));
        let near = match longer {
            Some(known) => format!("; did you mean `{known}`?"),
            None => hint(name, EXPERIMENTS.iter().copied()),
        };
        return Err(Refusal::unmodelled(format!("`{name}` is not a known experiment{near}")));
    }
    if let Some((_, why)) = OTHERS.iter().find(|(start, _)| name.starts_with(start)) {
        return Err(Refusal::unmodelled(*why));
    }
    let names = |key: &str, prefix: &str| -> Vec<String> {
        values
            .get(key)
            .into_iter()
            .flat_map(|text| text.split(','))
            .map(|name| format!("{prefix}{}", name.trim()))
            .collect()
    };
    // `TARGETS` in newer versions: `deployment:default:[app=kafka]`, separated by `;`.
    let label = values.get("TARGETS").and_then(|targets| first_target(targets)).unwrap_or_else(|| label.to_owned());
    let label = label.as_str();
    let mut selector = TargetSelector { names: names("TARGET_PODS", "pod/"), ..TargetSelector::default() };
    let pods_given = !selector.names.is_empty();
    if name.starts_with("node-") || name.ends_with("service-kill") {
        selector.names = [names("TARGET_NODE", "node/"), names("TARGET_NODES", "node/")].concat();
    } else if is_cloud_experiment(name) {
        selector.names = MACHINES.iter().flat_map(|key| names(key, "")).collect();
        if selector.names.is_empty() {
            let empty: Vec<&str> = MACHINES.iter().copied().filter(|key| declared.contains(key)).collect();
            let keys = if empty.is_empty() { MACHINES.join(" or ") } else { empty.join(" or ") };
            return Err(format!("`{name}` has no target instance: set {keys}").into());
        }
    } else if !pods_given && !label.is_empty() {
        selector.names = vec![label.to_owned()];
        selector.pick = match values.get("PODS_AFFECTED_PERC").and_then(|text| text.parse().ok()).unwrap_or(0) {
            0 => Pick::Some(1),
            percent => Pick::Percent(percent),
        };
    }
    if name == "kafka-broker-pod-failure" {
        selector = TargetSelector {
            names: vec![values.get("KAFKA_BROKER").map_or("kafka".to_owned(), |pod| format!("pod/{pod}"))],
            pick: Pick::Some(1),
            ..TargetSelector::default()
        };
    }
    let share = |key: &str| Correlated {
        share: values.get(key).and_then(|text| percent(text)).unwrap_or(Share::ALL),
        correlation: values.get("CORRELATION").and_then(|text| percent(text)).unwrap_or_default(),
    };
    let ms = |key: &str, otherwise: u64| match values.get(key) {
        Some(text) => milliseconds(text).ok_or_else(|| format!("`{key}: {text}`: expected whole milliseconds")),
        None => Ok(Span::from_ms(otherwise)),
    };
    let netem = match name {
        "pod-network-latency" => {
            Netem { delay: ms("NETWORK_LATENCY", 2_000)?, jitter: ms("JITTER", 0)?, ..Netem::default() }
        }
        "pod-network-loss" => Netem { loss: Loss::Random(share("NETWORK_PACKET_LOSS_PERCENTAGE")), ..Netem::default() },
        "pod-network-corruption" => {
            Netem { corrupt: share("NETWORK_PACKET_CORRUPTION_PERCENTAGE"), ..Netem::default() }
        }
        "pod-network-duplication" => Netem {
            duplicate: Correlated::independent(share("NETWORK_PACKET_DUPLICATION_PERCENTAGE").share),
            ..Netem::default()
        },
        "pod-network-rate-limit" => {
            let text = values.get("NETWORK_BANDWIDTH").copied().unwrap_or("1mbit");
            Netem { rate: Some(tc_rate(text).ok_or_else(|| format!("`{text}` is not a rate"))?.0), ..Netem::default() }
        }
        "pod-dns-error" | "pod-dns-spoof" => return dns_fault(name, selector, values),
        _ => return other(name, selector, values),
    };
    let mut ports = Ports::default();
    for (key, list) in [("DESTINATION_PORTS", &mut ports.dst), ("SOURCE_PORTS", &mut ports.src)] {
        if let Some(text) = values.get(key) {
            ports::read(text, list).map_err(Refusal::unmodelled)?;
        }
    }
    let peers = [names("DESTINATION_IPS", ""), names("DESTINATION_HOSTS", "")].concat();
    let route = Route { ports, ..Route::default() };
    Ok(ToolAction::on(
        Fault::Impair { route, netem },
        selector,
        TargetSelector { names: peers, ..TargetSelector::default() },
    ))
}

/// Returns the labels or names in the first `KIND:NAMESPACE:[LABELS OR NAMES]`.
fn first_target(targets: &str) -> Option<String> {
    let within = targets.split(';').next()?.rsplit_once(':')?.1.trim().trim_matches(['[', ']']);
    (!within.is_empty()).then(|| within.to_owned())
}

/// Translates a DNS experiment, whose names look like `["kafka-1"]` or `{"kafka-1": "elsewhere"}`.
fn dns_fault(name: &str, selector: TargetSelector, values: &BTreeMap<&str, &str>) -> Result<ToolAction, Refusal> {
    let text = ["TARGET_HOSTNAMES", "SPOOF_MAP"].iter().find_map(|key| values.get(key)).copied().unwrap_or_default();
    let entries = text.trim_matches(['[', ']', '{', '}']).split(',');
    let hosts =
        entries.map(|entry| entry.split(':').next().unwrap_or_default().trim_matches([' ', '"', '\'']).to_owned());
    let toward = TargetSelector { names: hosts.filter(|host| !host.is_empty()).collect(), ..TargetSelector::default() };
    let answer = if name == "pod-dns-error" { DnsAnswer::Error } else { DnsAnswer::Stale };
    Ok(ToolAction::on(Fault::Dns { host: NO_HOST, name: HostId(0), answer }, selector, toward))
}

/// Whether the experiment targets cloud instances or their disks.
fn is_cloud_experiment(name: &str) -> bool {
    name.contains("instance-stop")
        || name.contains("disk-loss")
        || name.contains("vm-poweroff")
        || name.starts_with("ec2-")
        || name.starts_with("ebs-")
}

fn other(name: &str, selector: TargetSelector, values: &BTreeMap<&str, &str>) -> Result<ToolAction, Refusal> {
    let busy = || Fault::Cpu { process: NO_PROCESS, delay: Span::from_ms(1) };
    let crash = Fault::HostCrash { host: NO_HOST, unsynced: Unsynced::Torn };
    Ok(match name {
        "pod-delete" | "k8-pod-delete" | "container-kill" | "kafka-broker-pod-failure" => {
            let forced = values.get("FORCE").map_or(!name.ends_with("pod-delete"), |force| *force == "true");
            let tool_action = match forced || name == "container-kill" {
                true => ToolAction::one(Fault::Kill { process: NO_PROCESS }, selector).lasting(Span::ZERO),
                false => {
                    ToolAction::one(Fault::Restart { process: NO_PROCESS, grace: GRACE, delay: Span::ZERO }, selector)
                        .lasting(GRACE)
                }
            };
            tool_action.differs("Litmus waits for all pods to recover after each round")
        }
        "pod-network-partition" => {
            let route = Route { both_ways: true, ..Route::default() };
            ToolAction::one(Fault::cut(route), selector)
                .differs("open connections are cut too, although some network plug-ins keep them")
        }
        "disk-fill" => ToolAction::one(Fault::FillDisk { host: NO_HOST, leave: 0 }, selector)
            .differs("the disk is filled completely"),
        "pod-cpu-hog" | "pod-cpu-hog-exec" | "node-cpu-hog" => {
            ToolAction::one(busy(), selector).differs("CPU load is simulated as 1ms of extra processing time per event")
        }
        "node-drain" | "node-taint" => {
            ToolAction::one(Fault::Stop { process: NO_PROCESS, grace: Span::from_secs(30) }, selector)
        }
        "node-restart" | "node-poweroff" => ToolAction::one(crash, selector),
        // Containers exit together with their daemon.
        "docker-service-kill" => ToolAction::one(Fault::Kill { process: NO_PROCESS }, selector),
        "pod-io-stress" | "node-io-stress" => ToolAction::busy_disk(selector),
        name if name.contains("disk-loss") || name.starts_with("ebs-loss") => {
            ToolAction::one(Fault::StallDisk { host: NO_HOST }, selector).differs("all I/O on the detached disk hangs")
        }
        name if is_cloud_experiment(name) => ToolAction::one(crash, selector),
        name => return Err(Refusal::unmodelled(format!("`{name}` is not simulated"))),
    })
}
