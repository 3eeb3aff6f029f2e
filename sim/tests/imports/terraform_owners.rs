//! A configuration, a topic or a list of zones in Terraform concerns only the cluster that it is connected to.

use serde_json::{Value, json};

use super::{Import, import, try_import};

const ARN: &str = "arn:aws:kafka:eu-west-1:000000000000";

/// Returns the unread parts in the census of one of several clusters.
fn census_of<'a>(import: &'a Import, cluster: &str) -> Vec<&'a str> {
    let all = import.yaml.split_once("\ncensus:\n").unwrap().1;
    let own = all.split("  - cluster: ").find(|part| part.starts_with(cluster)).unwrap();
    own.lines().filter(|line| line.contains("{place: ")).collect()
}

#[track_caller]
fn assert_only_prod_has(import: &Import, expected: &str) {
    let (dev, prod) = (census_of(import, "dev"), census_of(import, "prod"));
    assert!(dev.is_empty() && prod.iter().any(|line| line.contains(expected)), "{expected}:\n{}", import.yaml);
}

fn is_all_read(import: &Import) -> bool {
    !import.yaml.contains("{place: ")
}

fn resource(address: &str, values: &Value) -> Value {
    let (name, kind) = address.rsplit_once('.').map(|(rest, name)| (name, rest.rsplit('.').next())).unwrap();
    json!({"address": address, "type": kind, "name": name, "values": values})
}

fn cluster(address: &str, name: &str, info: &Value) -> Value {
    let values = json!({"cluster_name": name, "kafka_version": "3.6.0", "number_of_broker_nodes": 3,
        "broker_node_group_info": [{"client_subnets": ["a", "b", "c"]}], "configuration_info": info});
    resource(address, &values)
}

fn plan(module: &Value, changes: &Value, configuration: &Value) -> Import {
    let plan = json!({"format_version": "1.2", "planned_values": {"root_module": module}, "resource_changes": changes,
        "configuration": configuration});
    import(&[("plan.json", &format!("{plan:#}"))])
}

fn two_clusters(more: &Value, configuration: &Value) -> Import {
    let [dev, prod] = ["dev", "prod"].map(|name| cluster(&format!("aws_msk_cluster.{name}"), name, &json!([])));
    plan(&json!({"resources": [dev, prod, more]}), &json!([]), configuration)
}

#[test]
fn a_cluster_has_the_revision_that_it_names() {
    let properties = |number: u32| format!("num.partitions={number}\n");
    // The cluster's revision, the latest one before the plan, whether the plan adds one, and the revision that is read.
    for (used, former, is_updated, expected) in [
        (Some(2), 2, false, Some(2)),
        (Some(1), 2, false, None),
        (None, 2, false, None),
        (Some(2), 2, true, Some(2)),
        (Some(3), 2, true, Some(3)),
        (None, 2, true, Some(3)),
        (Some(1), 2, true, None),
    ] {
        let before = json!({"arn": "c", "latest_revision": former, "server_properties": properties(former)});
        let after = if is_updated { json!({"arn": "c", "server_properties": properties(3)}) } else { before.clone() };
        let change = json!({"before": before, "after_unknown": {"latest_revision": is_updated}});
        let resources = json!([
            cluster("aws_msk_cluster.a", "a", &json!([{"arn": "c", "revision": used}])),
            resource("aws_msk_configuration.c", &after),
        ]);
        let changes = json!([{"address": "aws_msk_configuration.c", "change": change}]);
        let revision = json!({"references": ["aws_msk_configuration.c.latest_revision"]});
        let block = json!({"type": "aws_msk_cluster", "name": "a",
            "expressions": {"configuration_info": [{"revision": revision}]}});
        // Only the expressions show what an unknown revision will be.
        let trimmed = (Value::Null, used.and(expected));
        for (configuration, expected) in [(json!({"root_module": {"resources": [block]}}), expected), trimmed] {
            let import = plan(&json!({"resources": resources}), &changes, &configuration);
            let read = is_all_read(&import).then(|| import.broker().num_partitions);
            assert_eq!(read, expected, "{used:?} {is_updated} {configuration}:\n{}", import.yaml);
        }
    }
}

#[test]
fn files_show_the_latest_revision_which_may_be_the_first() {
    for (revision, is_read, is_assumed) in [
        ("aws_msk_configuration.c.latest_revision", true, false),
        ("1", true, true),
        ("2", false, false),
        ("var.revision", false, false),
        ("aws_msk_configuration.other.latest_revision", false, false),
    ] {
        let configuration = |name: &str| {
            format!(
                "resource \"aws_msk_configuration\" \"{name}\" {{\n  server_properties = \"min.insync.replicas=2\"\n}}\n"
            )
        };
        let info =
            format!("configuration_info {{\narn = aws_msk_configuration.c.arn\nrevision = {revision}\n}}\nnumber_of");
        let cluster = cluster_in_hcl("a", r#"["a", "b", "c"]"#).replace("number_of", &info);
        let import = import(&[("main.tf", &(cluster + &configuration("c") + &configuration("other")))]);
        let found = (is_all_read(&import), import.yaml.contains("is unchanged since its revision 1"));
        assert_eq!(found, (is_read, is_assumed), "{revision}:\n{}", import.yaml);
    }
}

#[test]
fn an_unknown_version_is_unread_until_it_is_given() {
    let mut cluster = cluster("aws_msk_cluster.a", "a", &json!([]));
    cluster["values"]["kafka_version"] = Value::Null;
    let plan = json!({"format_version": "1.2", "planned_values": {"root_module": {"resources": [cluster]}},
        "resource_changes": [{"address": "aws_msk_cluster.a", "change": {"after_unknown": {"kafka_version": true}}}]});
    let files = [("plan.json", &*plan.to_string())];
    assert!(!is_all_read(&import(&files)));
    assert!(is_all_read(&try_import(&files, &["plan.json", "--kafka-version", "3.6.0"]).unwrap()));
}

#[test]
fn unknown_attributes_of_a_topic_are_unread_at_any_depth() {
    for (kind, unknown, expected) in [
        ("kafka_topic", json!({"config": {"min.insync.replicas": true}}), "topic.a.min.insync.replicas: 3"),
        ("kafka_topic", json!({"config": true}), "topic.a.min.insync.replicas: 3"),
        ("aws_msk_topic", json!({"configs": true}), "topic.a.unclean.leader.election.enable: true"),
        ("kafka_topic", json!({"config": {"retention.ms": true}, "id": true}), ""),
    ] {
        let address = format!("{kind}.a");
        let topic = resource(&address, &json!({"name": "a", "partitions": 1, "replication_factor": 3}));
        let resources = json!([cluster("aws_msk_cluster.a", "a", &json!([])), topic]);
        let changes = json!([{"address": address, "change": {"after_unknown": unknown}}]);
        let import = plan(&json!({"resources": resources}), &changes, &json!({}));
        assert!(import.yaml.contains(expected) && is_all_read(&import) == expected.is_empty(), "{}", import.yaml);
    }
}

#[test]
fn a_topic_of_a_plan_belongs_to_the_cluster_that_it_names() {
    let assert_is_of_prod = |import: &Import| {
        import.reports("topics of prod: 1 topic");
        assert!(!import.remarks.contains("topics of dev") && is_all_read(import), "{}", import.yaml);
    };
    let values = json!({"name": "pay", "partitions": 1, "replication_factor": 2});
    let mut named = resource("aws_msk_topic.t", &values);
    named["values"]["cluster_arn"] = json!(format!("{ARN}:cluster/prod/1"));
    assert_is_of_prod(&two_clusters(&named, &json!({})));

    let of_prod = json!({"references": ["aws_msk_cluster.prod.arn", "aws_msk_cluster.prod"]});
    let block = json!({"type": "aws_msk_topic", "name": "t", "expressions": {"cluster_arn": of_prod}});
    let configuration = json!({"root_module": {"resources": [block]}});
    assert_is_of_prod(&two_clusters(&resource("aws_msk_topic.t", &values), &configuration));

    let block = json!({"type": "kafka_topic", "name": "t", "provider_config_key": "kafka.p"});
    let providers = json!({"kafka.p": {"expressions": {"bootstrap_servers": of_prod}}});
    let configuration = json!({"provider_config": providers, "root_module": {"resources": [block]}});
    assert_is_of_prod(&two_clusters(&resource("kafka_topic.t", &values), &configuration));
}

#[test]
fn a_topic_that_names_no_cluster_is_unread_in_each_unless_it_is_harmless() {
    let topic = |factor| resource("kafka_topic.t", &json!({"name": "pay", "replication_factor": factor}));
    assert!(is_all_read(&two_clusters(&topic(3), &json!({}))));
    let import = two_clusters(&topic(2), &json!({}));
    for name in ["dev", "prod"] {
        assert!(census_of(&import, name).concat().contains("worst: {replication.factor: 2}"), "{}", import.yaml);
    }
}

#[test]
fn an_unknown_configuration_concerns_only_its_cluster() {
    let [dev, prod] = [("dev", json!([])), ("prod", json!([{"arn": "elsewhere", "revision": 1}]))]
        .map(|(name, info)| cluster(&format!("aws_msk_cluster.{name}"), name, &info));
    let import = plan(&json!({"resources": [dev, prod]}), &json!([]), &json!({}));
    assert_only_prod_has(&import, "`configuration_info` cannot be read");
}

#[test]
fn a_new_configuration_is_found_through_variables_and_outputs() {
    let refers = |to: &str| json!({"references": [to]});
    let configuration = |name: &str, number: u32| {
        let values = json!({"server_properties": format!("num.partitions={number}")});
        resource(&format!("module.settings.aws_msk_configuration.{name}"), &values)
    };
    let modules = json!([
        {"address": "module.settings", "resources": [configuration("a", 5), configuration("b", 7)]},
        {"address": "module.log", "resources": [cluster("module.log.aws_msk_cluster.c", "c", &json!([{"revision": 1}]))]},
    ]);
    let block = json!({"type": "aws_msk_cluster", "name": "c",
        "expressions": {"configuration_info": [{"arn": refers("var.arn")}]}});
    let calls = json!({
        "settings": {"module": {"outputs": {"arn": {"expression": refers("aws_msk_configuration.b.arn")}}}},
        "log": {"expressions": {"arn": refers("module.settings.arn")}, "module": {"resources": [block]}},
    });
    let import = plan(&json!({"child_modules": modules}), &json!([]), &json!({"root_module": {"module_calls": calls}}));
    assert_eq!((import.broker().num_partitions, is_all_read(&import)), (7, true));
}

fn cluster_in_hcl(name: &str, subnets: &str) -> String {
    format!(
        "resource \"aws_msk_cluster\" \"{name}\" {{\n  cluster_name = \"{name}\"\n  kafka_version = \"3.6.0\"\n  \
         number_of_broker_nodes = 3\n  broker_node_group_info {{ client_subnets = {subnets} }}\n}}\n"
    )
}

#[test]
fn a_topic_in_a_tf_file_is_compared_with_the_cluster_that_it_names() {
    let clusters = cluster_in_hcl("dev", "[a, b, c]") + &cluster_in_hcl("prod", "[a, b, c]");
    let provider = "provider \"kafka\" {\n  alias = \"p\"\n  bootstrap_servers = split(\",\", local.servers)\n}\n\
                    locals { servers = aws_msk_cluster.prod.bootstrap_brokers }\n";
    let topic = |kind: &str, owner: &str| {
        format!("{provider}resource \"{kind}\" \"t\" {{\n  {owner}\n  partitions = 1\n  replication_factor = 1\n}}\n")
    };
    for text in [
        topic("aws_msk_topic", "cluster_arn = aws_msk_cluster.prod.arn"),
        topic("aws_msk_topic", &format!("cluster_arn = \"{ARN}:cluster/prod/1\"")),
        topic("kafka_topic", "provider = kafka.p"),
    ] {
        assert_only_prod_has(&import(&[("main.tf", &(clusters.clone() + &text))]), "worst: {replication.factor: 1}");
    }

    let foreign = topic("aws_msk_topic", &format!("cluster_arn = \"{ARN}:cluster/lab/1\""));
    assert!(is_all_read(&import(&[("main.tf", &(cluster_in_hcl("dev", "[a, b, c]") + &foreign))])));
}

#[test]
fn only_expressions_that_the_cluster_depends_on_decide() {
    let two = "slice(data.aws_availability_zones.all.names, 0, 2)";
    let subnets = |zones: &str| format!("resource \"aws_subnet\" \"own\" {{\n  for_each = {zones}\n}}\n");
    let search =
        format!("resource \"aws_opensearch_domain\" \"a\" {{\n  zones = local.two\n}}\nlocals {{ two = {two} }}\n");
    let vpc = |arguments: &str| format!("module \"vpc\" {{\n  source = \"a/vpc/aws\"\n  {arguments}\n}}\n");
    let unused =
        "resource \"aws_msk_configuration\" \"old\" {\n  server_properties = <<E\nmin.insync.replicas=3\nE\n}\n";
    for (value, more, is_read) in [
        ("aws_subnet.own[*].id", search.clone(), true),
        ("aws_subnet.own[*].id", subnets("var.zones") + &search, true),
        ("aws_subnet.own[*].id", subnets("local.two") + &search, false),
        ("module.vpc.private_subnets", vpc(&format!("database_subnets = {two}")), true),
        ("module.vpc.private_subnets", vpc(&format!("azs = {two}")), false),
        ("[a, b, c]", unused.to_owned(), true),
    ] {
        let import = import(&[("main.tf", &(cluster_in_hcl("a", value) + &more))]);
        assert_eq!(is_all_read(&import), is_read, "{more}\n{}", import.yaml);
    }

    let call = format!("module \"log\" {{\n  source = \"./log\"\n  subnets = {two}\n}}\n");
    let files = [("main.tf", &*call), ("log/main.tf", &cluster_in_hcl("a", "var.subnets"))];
    assert!(!is_all_read(&try_import(&files, &["main.tf"]).unwrap()));
}
