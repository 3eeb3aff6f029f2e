//! An emergency step as an entry of a scenario file and as a command for a real cluster.

use faultline_scenario::Scenario;
use faultline_scenario::cluster::{FIXED, Kafka};
use faultline_scenario::fault::Fault;
use faultline_scenario::operation::Operation;
use faultline_scenario::schedule::Planned;
use faultline_scenario::units::{show_duration, show_span};
use faultline_types::id::{BrokerId, Sid, TopicPartition};
use faultline_types::kafka::admin::ElectionType;
use faultline_types::kafka::dynamic_config::{MIN_ISR, Resource};
use faultline_types::ports::KAFKA_PORT;
use serde::Serialize;
use serde_json::json;

use super::situation::Situation;

/// One emergency step.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct Instruction {
    /// The entry for a scenario's `schedule.faults`, which takes steps too.
    pub yaml: String,
    /// The shell command for a real cluster. Host names are the scenario's, and the port is the default.
    pub command: String,
}

impl Instruction {
    /// Formats a step that [`super::measure::steps`] has planned.
    pub(super) fn of(step: &Planned, scenario: &Scenario, situation: &Situation) -> Self {
        let length = step.fault.operation().is_none().then(|| ("for", show_duration(step.duration)));
        let fields = [("at", show_span(step.at))].into_iter().chain(length).chain(step.fault.fields(scenario));
        let fields: Vec<String> = fields.map(|(name, value)| format!("{name}: {value}")).collect();
        let command = match &step.fault {
            Fault::Reconfigure { servers } => force_quorum(servers, scenario),
            Fault::Step(step) => tool(&step.operation, scenario, situation),
            other => unreachable!("no measure injects `{}`", other.word()),
        };
        Self { yaml: format!("{{{}}}", fields.join(", ")), command }
    }
}

fn force_quorum(survivors: &[Sid], scenario: &Scenario) -> String {
    let (kept, lost): (Vec<_>, Vec<_>) =
        scenario.cluster.zookeeper.servers.iter().partition(|server| survivors.contains(&server.sid));
    let lost: Vec<String> = lost.iter().map(|server| server.sid.to_string()).collect();
    let hosts: Vec<&str> = kept.iter().map(|server| scenario.topology.host_name(server.host)).collect();
    format!(
        r"sed -i -E '/^server\.({}) *=/d' zoo.cfg && zkServer.sh restart  # on {}",
        lost.join("|"),
        hosts.join(", ")
    )
}

/// Returns a shell comment if the version may have KAFKA-19497, so that the warning is copied with the command. The
/// idealised version says nothing about the real cluster's.
fn default_min_isr_warning(kafka: &Kafka) -> &'static str {
    let release_line: Vec<&str> = kafka.version.split('.').take(2).collect();
    match release_line[..] {
        ["4", "0" | "1"] | [FIXED] if kafka.quorum.is_some() => {
            "  # WARNING: can leave Kafka 4.0 and 4.1 unable to start (KAFKA-19497); set it on each topic instead"
        }
        _ => "",
    }
}

fn tool(operation: &Operation, scenario: &Scenario, situation: &Situation) -> String {
    let workload = &scenario.workload;
    let host = |id: &BrokerId| scenario.cluster.kafka.broker(*id).map_or("", |it| scenario.topology.host_name(it.host));
    let bootstrap = format!("--bootstrap-server {}:{KAFKA_PORT}", situation.brokers.first().map_or("", host));
    match operation {
        Operation::SetConfig { resource, changes } => {
            let entity = match resource {
                Resource::Topic(topic) => format!("topics --entity-name {}", workload.topic_name(*topic)),
                Resource::Broker(broker) => format!("brokers --entity-name {broker}"),
                Resource::Cluster => "brokers --entity-default".to_owned(),
            };
            let set: Vec<_> =
                changes.iter().filter_map(|(name, it)| Some(format!("{name}={}", it.as_ref()?))).collect();
            let set = set.join(",");
            let changes_default = *resource == Resource::Cluster && changes.contains_key(MIN_ISR);
            let warning = if changes_default { default_min_isr_warning(&scenario.cluster.kafka) } else { "" };
            format!("kafka-configs.sh {bootstrap} --alter --entity-type {entity} --add-config {set}{warning}")
        }
        Operation::ElectLeaders { election, .. } => {
            let election = if *election == ElectionType::Preferred { "preferred" } else { "unclean" };
            format!("kafka-leader-election.sh {bootstrap} --election-type {election} --all-topic-partitions")
        }
        Operation::Reassign { moves, .. } => {
            let entry = |(id, replicas): &(TopicPartition, Vec<BrokerId>)| json!({"topic": workload.topic_name(id.topic), "partition": id.partition, "replicas": replicas});
            let plan = json!({"version": 1, "partitions": moves.iter().map(entry).collect::<Vec<_>>()});
            format!(
                "echo '{plan}' > plan.json && kafka-reassign-partitions.sh {bootstrap} --reassignment-json-file \
                 plan.json --execute"
            )
        }
        Operation::AddBroker { broker, .. } => {
            format!("kafka-server-start.sh -daemon server.properties  # on {}", host(broker))
        }
        other => unreachable!("no measure takes the step `{}`", other.word()),
    }
}
