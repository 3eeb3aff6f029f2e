//! Amazon MSK in Terraform.

use super::{Import, import, try_import};

/// Returns a cluster with the configuration `c` on lines 1 to 7, followed by the text in `more` from line 8.
fn cluster(version: &str, brokers: &str, subnets: &str, more: &str) -> String {
    format!(
        "resource \"aws_msk_cluster\" \"shop\" {{\n  kafka_version = {version}\n  number_of_broker_nodes = {brokers}\n  \
         broker_node_group_info {{ client_subnets = {subnets} }}\n  configuration_info {{ arn = aws_msk_configuration.c.arn }}\n  \
         cluster_name = \"${{var.unknown}}-shop\"\n}}\n{more}"
    )
}

/// A cluster with these `server_properties` on line 9.
fn configured(properties: &str, more: &str) -> String {
    let configuration =
        format!("resource \"aws_msk_configuration\" \"c\" {{\n  server_properties = {properties}\n}}\n{more}");
    cluster("\"3.6.0\"", "3", "[a, b, c]", &configuration)
}

fn main_tf(files: &[(&str, &str)]) -> Result<Import, String> {
    try_import(files, &["main.tf"])
}

#[test]
fn server_properties_are_read_in_each_form_with_their_lines() {
    let variables = "variable \"n\" { default = 7 }\nvariable \"all\" {\n  default = <<E\nnum.partitions=7\nnum.partition=1\nE\n}\n";
    let file = ("conf/msk.properties", "num.partitions=7\nnum.partition=1\n");
    for (properties, more, typo_at) in [
        ("<<E\nnum.partitions = 7\nnum.partition=1\nE", "", "main.tf:11"),
        ("<<-E\n    num.partitions=${var.n}\n\n    num.partition=1\n  E", "", "main.tf:12"),
        ("\"num.partitions=7\\nnum.partition=1\"", "", "main.tf:9"),
        (
            "join(\"\\n\", [\"num.partitions=${local.a.b[0]}\", \"num.partition=1\"])",
            "locals { a = { b = [var.n] } }",
            "main.tf:9",
        ),
        ("<<E \r\nnum.partitions=7 \r\nnum.partition=1\r\nE ", "", "main.tf:11"),
        ("var.all", "", "variables.tf:5"),
        ("file(\"${path.module}/conf/msk.properties\")", "", "conf/msk.properties:2"),
    ] {
        let import = main_tf(&[("main.tf", &configured(properties, more)), ("variables.tf", variables), file]).unwrap();
        assert_eq!((import.broker().num_partitions, import.unread()), (7, vec![]), "{properties}");
        import.reports(&format!("{typo_at}: `num.partition` is not modelled"));
    }
}

#[test]
fn expressions_that_cannot_be_evaluated_are_reported() {
    for (text, expected) in [
        (
            configured("templatefile(\"a\", {})", ""),
            "main.tf:5: `configuration_info` cannot be read: `server_properties` at main.tf:8",
        ),
        (configured("<<E\n%{ for k in var.l }${k}\n%{ endfor }\nE", ""), "is not a literal value"),
        (
            configured("<<E\n${var.more}\nnum.partitions=2\nE", ""),
            "main.tf:10: this line of `server_properties` is computed",
        ),
        (configured("<<E\nmin.insync.replicas=${var.n}\nE", ""), "main.tf:10: `min.insync.replicas` is a placeholder"),
        (cluster("var.v", "var.n", "module.vpc.ids", ""), "main.tf:2: `aws_msk_cluster.shop.kafka_version`"),
        (
            cluster("var.v", "var.n", "module.vpc.ids", ""),
            "main.tf:3: `number_of_broker_nodes` is not a literal value; using 3",
        ),
        (
            cluster("var.v", "4", "module.vpc.ids", ""),
            "main.tf:4: `client_subnets` is not a literal list; using 2 zones",
        ),
        (cluster("var.v", "3", "[a, b, c]", ""), "its `arn` is not that of an `aws_msk_configuration`"),
        (
            configured("\"\"", "resource \"aws_msk_replicator\" \"r\" {}"),
            "not imported: main.tf:11: `aws_msk_replicator.r`",
        ),
        (
            configured("\"\"", "").replace("cluster_name", "for_each"),
            "not imported: main.tf:6: `aws_msk_cluster.shop.for_each`",
        ),
    ] {
        import(&[("main.tf", &text)]).reports(expected);
    }
}

#[test]
fn versions_subnets_and_variable_files_shape_the_cluster() {
    let subnet =
        |name: &str| format!("resource \"aws_subnet\" \"{name}\" {{ availability_zone = \"eu-west-1{name}\" }}\n");
    let more = subnet("a") + &subnet("b") + "variable \"n\" { default = 2 }\n";
    let text = cluster("\"3.9.x.kraft\"", "var.n", "[aws_subnet.a.id, aws_subnet.b.id]", &more);
    let import = main_tf(&[("main.tf", &text), ("terraform.tfvars", "n = 4\n")]).unwrap();
    let sites = "eu-west-1a: brokers 1, 3; controller 10001 | eu-west-1b: brokers 2, 4; controller 10002 | eu-west-1-zone-3: controller 10003";
    assert_eq!(import.sites(), sites);
    assert_eq!((import.broker().default_replication_factor, import.broker().min_insync_replicas), (2, 1));
    assert!(import.scenario().topology.links.iter().all(|link| link.netem.delay.as_ms() == 1), "one region");
    for (version, expected) in [("2.8.2.tiered", "2.8.2"), ("2.4.1.1", "2.4.1"), ("3.7.x", "3.7.2")] {
        let import = main_tf(&[("main.tf", &cluster(&format!("\"{version}\""), "2", "[a, b]", ""))]).unwrap();
        let kafka = import.scenario().cluster.kafka;
        assert_eq!((kafka.version.as_str(), kafka.quorum), (expected, None));
    }
}

#[test]
fn bad_huge_and_deeply_nested_files_are_refused_with_their_line() {
    let nested = |open: &str, close: &str| format!("\na = {}1{}\n", open.repeat(50_000), close.repeat(50_000));
    let doubled: String = (1..30).map(|n| format!("a{n} = \"${{local.a{0}}}${{local.a{0}}}\"\n", n - 1)).collect();
    for (text, expected) in [
        ("resource \"a\" \"b\" {\n  x = \n}".to_owned(), "main.tf:2: not valid HCL"),
        (
            "module \"m\" { source = \"terraform-aws-modules/msk-kafka-cluster/aws\" }".to_owned(),
            "main.tf:1: expected a `resource",
        ),
        (cluster("1", "4", "[a, b, c]", ""), "main.tf:3: `number_of_broker_nodes` is 4; MSK needs a multiple of the 3"),
        (cluster("1", "-3", "[a, b, c]", ""), "main.tf:3: `number_of_broker_nodes`: `-3` is not valid"),
        (cluster("1", "3", "[]", ""), "main.tf:4: `client_subnets` has a length of 0"),
        (
            cluster(
                "1",
                "2",
                "[aws_subnet.a.id, aws_subnet.a.id]",
                "resource \"aws_subnet\" \"a\" { availability_zone = \"z\" }",
            ),
            "main.tf:4: two `client_subnets` are in z",
        ),
        (nested("[", "]"), "main.tf:2: not valid HCL"),
        (nested("(", ")"), "main.tf:2: not valid HCL"),
        (nested("\"${", "}\""), "main.tf:2: not valid HCL"),
        (nested("!", ""), "main.tf:2: not valid HCL"),
        (nested("1 + ", ""), "main.tf:2: not valid HCL"),
        (nested("a ? 1 : ", ""), "main.tf:2: not valid HCL"),
        ("a {\n".repeat(50_000), "not valid HCL"),
        ("# x\n".repeat(600_000) + "a = 1", "the limit for a Terraform file is 2097152"),
        (
            configured(&format!("<<E\n{}E", "a=1\n".repeat(5_000)), ""),
            "main.tf:1010: `server_properties` may have at most",
        ),
        (configured("local.a", "locals { a = local.a }"), "main.tf:11: this value refers to itself"),
        (configured("local.a29", &format!("locals {{\na0 = \"x\"\n{doubled}}}")), "expands to more than"),
    ] {
        let errors = main_tf(&[("main.tf", &text)]).err().unwrap_or_else(|| panic!("{expected}"));
        assert!(errors.contains(expected), "{expected}: {errors}");
    }
}
