//! An unknown value in a Terraform plan never improves the verdict, and an unrelated resource changes nothing.
//!
//! Each case draws one or two MSK clusters, of which one has a weakness, and then makes attributes unknown as Terraform
//! does: it omits them from the planned values and marks them in `after_unknown`.

use models::random::Random;
use serde_json::{Value, json};
use sweeps::property_seeds;

use super::harness::{Case, ensure, for_each_seed};
use crate::common::savings::SHORT_RECOVERY;
use crate::common::{LIGHT_AUDIT, all_output, sim_line, write};

const ARN: &str = "arn:aws:kafka:eu-west-1:000000000000";
const SOUND: &str = "default.replication.factor=3\nmin.insync.replicas=2\nunclean.leader.election.enable=false\n";

#[derive(Clone)]
struct Resource {
    kind: &'static str,
    name: String,
    values: Value,
    before: Value,
    unknown: Value,
    expressions: Value,
}

impl Resource {
    fn new(kind: &'static str, name: &str, values: Value, expressions: Value) -> Self {
        Self { kind, name: name.to_owned(), before: values.clone(), values, unknown: json!({}), expressions }
    }

    /// Makes the value at a JSON pointer unknown.
    fn hide(&mut self, pointer: &str) {
        let (parent, last) = pointer.rsplit_once('/').unwrap();
        match self.values.pointer_mut(parent) {
            Some(Value::Object(map)) => drop(map.shift_remove(last)),
            Some(Value::Array(items)) => items[last.parse::<usize>().unwrap()] = Value::Null,
            // Its parent is unknown already.
            _ => return,
        }

        let mut marks = &mut self.unknown;
        for step in pointer.split('/').skip(1) {
            marks = if let Ok(index) = step.parse::<usize>() {
                let mut items = marks.as_array().cloned().unwrap_or_default();
                items.resize(items.len().max(index + 1), json!(false));
                *marks = items.into();
                &mut marks[index]
            } else {
                *marks = marks.as_object().cloned().unwrap_or_default().into();
                &mut marks[step]
            };
        }
        *marks = json!(true);
    }
}

/// Returns the pointers of all values at any depth.
fn pointers(value: &Value, prefix: &str) -> Vec<String> {
    let children: Vec<(String, &Value)> = match value {
        Value::Object(map) => map.iter().map(|(key, child)| (key.clone(), child)).collect(),
        Value::Array(items) => items.iter().enumerate().map(|(index, child)| (index.to_string(), child)).collect(),
        _ => Vec::new(),
    };
    let mut all = Vec::new();
    for (step, child) in children {
        all.push(format!("{prefix}/{step}"));
        all.extend(pointers(child, &format!("{prefix}/{step}")));
    }
    all
}

/// Returns a plan on one line, so that the places in a report do not depend on other resources.
fn plan(resources: &[Resource]) -> String {
    let list = |fields: &dyn Fn(&Resource) -> (&'static str, Value)| {
        let entry = |it: &Resource| {
            let (address, (key, value)) = (format!("{}.{}", it.kind, it.name), fields(it));
            json!({"address": address, "mode": "managed", "type": it.kind, "name": it.name, key: value})
        };
        Vec::from_iter(resources.iter().map(entry))
    };
    let change = |it: &Resource| json!({"before": it.before, "after": it.values, "after_unknown": it.unknown});
    let plan = json!({
        "format_version": "1.2",
        "planned_values": {"root_module": {"resources": list(&|it| ("values", it.values.clone()))}},
        "resource_changes": list(&|it| ("change", change(it))),
        "configuration": {"root_module": {"resources": list(&|it| ("expressions", it.expressions.clone()))}},
    });
    plan.to_string()
}

/// Returns a cluster with its configuration and two topics. A weak one does not survive the loss of a zone.
fn cluster(name: &str, is_weak: bool, random: &mut Random) -> Vec<Resource> {
    let weakness = if is_weak { random.below(6) } else { u64::MAX };
    let reference = |kind: &str, attribute: &str| json!({"references": [format!("{kind}.{name}.{attribute}"), format!("{kind}.{name}")]});
    let (own_arn, configuration_arn) = (format!("{ARN}:cluster/{name}/1"), format!("{ARN}:configuration/{name}/1"));
    let strict = SOUND.replace("replicas=2", "replicas=3");

    let properties = if weakness == 0 { &strict } else { SOUND };
    let values = json!({"arn": configuration_arn, "latest_revision": 2, "server_properties": properties});
    let mut configuration = Resource::new("aws_msk_configuration", name, values, json!({}));
    let mut revision = reference("aws_msk_configuration", "latest_revision");
    if weakness == 1 {
        // The plan repairs the configuration, but the cluster is pinned to the old revision.
        configuration.before["server_properties"] = json!(strict);
        configuration.hide("/latest_revision");
        revision = json!({"constant_value": 2});
    }

    let zones = if weakness == 2 { &["a", "b"][..] } else { &["a", "b", "c"] };
    let values = json!({
        "arn": own_arn, "cluster_name": name, "kafka_version": random.pick(&["3.6.0", "3.9.x.kraft"]),
        "number_of_broker_nodes": if weakness == 2 { *random.pick(&[4, 6]) } else { 3 }, "storage_mode": "LOCAL",
        "broker_node_group_info": [{"instance_type": "kafka.m5.large", "client_subnets": zones}],
        "configuration_info": [{"arn": configuration_arn, "revision": 2}],
    });
    let info =
        json!({"configuration_info": [{"arn": reference("aws_msk_configuration", "arn"), "revision": revision}]});
    let mut all = vec![configuration, Resource::new("aws_msk_cluster", name, values, info)];

    let is_of_aws = random.chance(1, 2);
    for (topic, is_weak) in [("orders", true), ("stock", false)] {
        let factor = if is_weak && weakness == 3 { 2 } else { 3 };
        let config = json!({"min.insync.replicas": if is_weak && (4..6).contains(&weakness) { "3" } else { "2" }});
        let label = format!("{name}_{topic}");
        all.push(if is_of_aws {
            let values = json!({"name": topic, "cluster_arn": own_arn, "partition_count": 3,
                "replication_factor": factor, "configs": config.to_string()});
            Resource::new("aws_msk_topic", &label, values, json!({"cluster_arn": reference("aws_msk_cluster", "arn")}))
        } else {
            let values = json!({"name": topic, "partitions": 3, "replication_factor": factor, "config": config});
            Resource::new("kafka_topic", &label, values, json!({}))
        });
    }
    all
}

fn draw(is_weak: bool, random: &mut Random) -> Vec<Resource> {
    let mut all = cluster("prod", is_weak, random);
    if random.chance(1, 3) {
        all.splice(0..0, cluster("dev", false, random));
    }
    all
}

/// Makes a few attributes unknown. Half of the time it is the same one in every resource.
fn hide_some(resources: &mut [Resource], random: &mut Random) {
    for _ in 0..random.within(1, 3) {
        let index = random.below(resources.len() as u64) as usize;
        let all = pointers(&resources[index].values, "");
        if all.is_empty() {
            continue;
        }
        let (pointer, is_everywhere) = (random.pick(&all), random.chance(1, 2));
        for (other, resource) in resources.iter_mut().enumerate() {
            if (other == index || is_everywhere) && resource.values.pointer(pointer).is_some() {
                resource.hide(pointer);
            }
        }
    }
}

fn run(case: &Case, resources: &[Resource], command: &str) -> (Option<i32>, String) {
    write(&case.directory, "plan.json", plan(resources));
    let output = sim_line(&case.directory, command);
    (output.status.code(), all_output(&output))
}

fn audit(case: &Case, resources: &[Resource]) -> (Option<i32>, String) {
    let flags = format!("--seeds 1 --goal-only --survive site-lost {LIGHT_AUDIT} {SHORT_RECOVERY}");
    run(case, resources, &format!("audit {flags} --cluster plan.json"))
}

#[test]
fn an_unknown_value_never_lets_a_weak_cluster_meet_the_goal() {
    for_each_seed("terraform-unknown", property_seeds(6, 300), |case| {
        let mut resources = draw(true, &mut case.random);
        hide_some(&mut resources, &mut case.random);
        let (status, report) = audit(case, &resources);
        let is_undecided = status == Some(2) && report.starts_with("CANNOT JUDGE");
        ensure!(status == Some(1) || is_undecided, "exit status {status:?}:\n{report}");
        Ok(())
    });
}

/// Otherwise the first property would hold for an audit that accepts no plan.
#[test]
fn a_sound_plan_meets_the_goal_although_new_resources_have_no_arn_yet() {
    for_each_seed("terraform-sound", property_seeds(1, 20), |case| {
        let mut resources = draw(false, &mut case.random);
        let computed = ["/arn", "/latest_revision", "/cluster_arn", "/storage_mode"];
        for resource in &mut resources {
            for pointer in computed.into_iter().chain(["/configuration_info/0/arn", "/configuration_info/0/revision"]) {
                if resource.values.pointer(pointer).is_some() {
                    resource.hide(pointer);
                }
            }
        }
        let (status, report) = audit(case, &resources);
        ensure!(status == Some(0), "exit status {status:?}:\n{report}");
        Ok(())
    });
}

fn unrelated(random: &mut Random) -> Vec<Resource> {
    let rule = (0..random.below(25)).fold(json!({"replicas": 1}), |inner, _| json!({"statement": [inner]}));
    let all = [
        ("aws_wafv2_web_acl", json!({"description": "min.insync.replicas=3 \u{1f525}", "rule": rule})),
        ("aws_opensearch_domain", json!({"vpc_options": [{"subnet_ids": ["a", "b"]}], "replication_factor": 1})),
        ("aws_msk_configuration", json!({"arn": "other", "server_properties": "min.insync.replicas=3\n"})),
        ("aws_msk_configuration", json!({"server_properties": "default.replication.factor=1\n"})),
        (
            "aws_msk_topic",
            json!({"name": "orders", "cluster_arn": format!("{ARN}:cluster/lab/1"), "replication_factor": 1}),
        ),
    ];
    let chosen = all.into_iter().enumerate().filter(|_| random.chance(2, 3));
    chosen.map(|(index, (kind, values))| Resource::new(kind, &format!("other{index}"), values, json!({}))).collect()
}

/// The scenario and its census are all that an audit reads, so equal ones have the same verdict.
#[test]
fn unrelated_resources_change_neither_the_scenario_nor_what_is_unread() {
    for_each_seed("terraform-unrelated", property_seeds(12, 500), |case| {
        let mut resources = draw(case.random.chance(1, 2), &mut case.random);
        // No topic is unrelated to a cluster with neither a name nor an ARN.
        let known = resources.clone();
        hide_some(&mut resources, &mut case.random);
        for (resource, known) in resources.iter_mut().zip(known) {
            if resource.kind == "aws_msk_cluster" && resource.values.get("cluster_name").is_none() {
                *resource = known;
            }
        }

        let import = |case: &Case, resources: &[Resource]| {
            let (status, text) = run(case, resources, "import plan.json");
            let is_result = |line: &&str| !line.trim_start().starts_with('#');
            (status, Vec::from_iter(text.lines().filter(is_result)).join("\n"))
        };
        let alone = import(case, &resources);
        resources.extend(unrelated(&mut case.random));
        let together = import(case, &resources);
        ensure!(alone.0 == Some(0) && alone == together, "{}\nbecame\n{}", alone.1, together.1);
        Ok(())
    });
}
