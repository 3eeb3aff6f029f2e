//! Sites from scheduling constraints, namespaces and host names, in every format that has them.

use super::{confluent, import, strimzi, try_import};

const ZONE: &str = "topology.kubernetes.io/zone";
const COMBINED: &str =
    "zone-1: broker 0; controller 0 | zone-2: broker 1; controller 1 | zone-3: broker 2; controller 2";
const SHOP: &str = "name: shop";

/// A stateful set of KRaft nodes whose ids count from `first`. `pod` has further fields of the pod.
fn stateful_set(metadata: &str, replicas: u8, roles: &str, first: u8, voters: &str, pod: &str) -> String {
    let env = [
        ("NODE_ID", &*format!("$((${{HOSTNAME##*-}}+{first}))")),
        ("PROCESS_ROLES", roles),
        ("CONTROLLER_QUORUM_VOTERS", voters),
    ]
    .map(|(name, value)| format!("{{name: KAFKA_{name}, value: '{value}'}}"));
    format!(
        "apiVersion: apps/v1\nkind: StatefulSet\nmetadata: {{{metadata}}}\nspec:\n  replicas: {replicas}\n  template:\n    \
         spec: {{containers: [{{image: 'apache/kafka:3.9.0', env: [{}]}}], {pod}}}\n---\n",
        env.join(", ")
    )
}

/// Returns the same deployment in each supported format: three combined nodes whose pods have the fields in `pod`.
fn in_each_format(pod: &str) -> [String; 5] {
    let kafka = "version: 3.9.0";
    let pool = "replicas: 3, roles: [broker, controller]";
    let template = format!("template: {{pod: {{{pod}}}}}");
    [
        strimzi("Kafka", SHOP, &format!("kafka: {{{kafka}}}"))
            + &strimzi("KafkaNodePool", "name: a", &format!("{pool}, {template}")),
        strimzi("Kafka", SHOP, &format!("kafka: {{{kafka}, {template}}}")) + &strimzi("KafkaNodePool", "name: a", pool),
        format!(
            "apiVersion: eventstreams.ibm.com/v1beta2\nkind: EventStreams\n\
             spec: {{strimziOverrides: {{kafka: {{}}, nodePools: [{{name: a, {pool}, {template}}}]}}}}\n"
        ),
        format!("kraft: {{enabled: true}}\ncontroller: {{replicaCount: 3, {pod}}}\n"),
        stateful_set("name: kafka", 3, "broker,controller", 0, "0@kafka-0:9093,1@kafka-1:9093,2@kafka-2:9093", pod),
    ]
}

fn node_affinity(label: &str, values: &str) -> String {
    format!(
        "affinity: {{nodeAffinity: {{requiredDuringSchedulingIgnoredDuringExecution: {{nodeSelectorTerms: \
         [{{matchExpressions: [{{key: {label}, operator: In, values: [{values}]}}]}}]}}}}}}"
    )
}

#[test]
fn every_kind_of_constraint_gives_sites_in_every_format() {
    let apart = |when: &str, term: &str| {
        format!("affinity: {{podAntiAffinity: {{{when}DuringSchedulingIgnoredDuringExecution: [{term}]}}}}")
    };
    let spread = |label: &str| format!("topologySpreadConstraints: [{{topologyKey: {label}, maxSkew: 1}}]");
    let one_site = "site: brokers 0, 1, 2; controllers 0, 1, 2";
    let table = [
        (spread(ZONE), COMBINED.to_owned()),
        (spread("topology.kubernetes.io/region"), COMBINED.replace("zone", "region")),
        (spread("kubernetes.io/hostname"), one_site.to_owned()),
        (apart("required", &format!("{{topologyKey: {ZONE}}}")), COMBINED.to_owned()),
        (apart("preferred", &format!("{{weight: 1, podAffinityTerm: {{topologyKey: {ZONE}}}}}")), COMBINED.to_owned()),
        (apart("required", "{topologyKey: kubernetes.io/hostname}"), one_site.to_owned()),
        (node_affinity(ZONE, "a, b"), "a: brokers 0, 2; controllers 0, 2 | b: broker 1; controller 1".to_owned()),
        (format!("nodeSelector: {{{ZONE}: a}}, {}", spread(ZONE)), one_site.replace("site", "a")),
        (format!("nodeSelector: {{topology.kubernetes.io/region: a}}, {}", spread(ZONE)), COMBINED.to_owned()),
    ];
    for (pod, sites) in table {
        for text in in_each_format(&pod) {
            let import = import(&[("k.yaml", &text)]);
            assert_eq!((import.sites(), import.unread()), (sites.clone(), vec![]), "{text}");
        }
    }
}

#[test]
fn a_constraint_that_is_not_understood_is_reported_in_every_format() {
    for text in in_each_format(&node_affinity("example.com/hall", "a, b")) {
        let import = import(&[("k.yaml", &text)]);
        assert!(matches!(import.unread()[..], [line] if line.ends_with(".matchExpressions[0]`")), "{}", import.remarks);
    }
}

#[test]
fn a_pool_that_is_pinned_to_a_third_zone_is_a_tiebreaker() {
    let pool = |name: &str, zone: &str, rest: &str| {
        let spec = format!("{rest}, template: {{pod: {{{}}}}}", node_affinity(ZONE, zone));
        strimzi("KafkaNodePool", &format!("name: {name}"), &spec)
    };
    let text = strimzi("Kafka", SHOP, &format!("kafka: {{rack: {{topologyKey: {ZONE}}}}}"))
        + &pool("a", "east, west", "replicas: 4, roles: [broker]")
        + &pool("b", "east, west", "replicas: 2, roles: [controller]")
        + &pool("c", "hub", "replicas: 1, roles: [controller]");
    let import = import(&[("k.yaml", &text)]);
    assert_eq!(
        import.sites(),
        "east: brokers 0, 2; controller 4 | west: brokers 1, 3; controller 5 | hub: controller 6"
    );
    assert_eq!(import.broker().rack.unwrap().0, "east");
}

#[test]
fn zookeeper_servers_follow_their_own_constraints() {
    let sites = "a: broker 0; ZooKeeper server 1 | b: broker 1; ZooKeeper server 2 | c: ZooKeeper server 3";
    let (two, three) = (node_affinity(ZONE, "a, b"), node_affinity(ZONE, "a, b, c"));
    let set = |name: &str, replicas: u8, container: &str, pod: &str| {
        format!(
            "apiVersion: apps/v1\nkind: StatefulSet\nmetadata: {{name: {name}}}\n\
             spec: {{replicas: {replicas}, template: {{spec: {{containers: [{{{container}}}], {pod}}}}}}}\n---\n"
        )
    };
    let broker = "image: wurstmeister/kafka, env: [{name: KAFKA_ZOOKEEPER_CONNECT, value: zk}, {name: BROKER_ID_COMMAND, value: x}]";
    for text in [
        strimzi(
            "Kafka",
            SHOP,
            &format!(
                "kafka: {{replicas: 2, template: {{pod: {{{two}}}}}}}, zookeeper: {{replicas: 3, template: {{pod: {{{three}}}}}}}"
            ),
        ),
        confluent("Kafka", SHOP, &format!("replicas: 2, podTemplate: {{{two}}}"))
            + &confluent("Zookeeper", "name: zk", &format!("replicas: 3, podTemplate: {{{three}}}")),
        format!("{{replicaCount: 2, {two}, zookeeper: {{replicaCount: 3, {three}}}}}"),
        set("kafka", 2, broker, &two) + &set("zk", 3, "image: zookeeper", &three),
    ] {
        assert_eq!(import(&[("k.yaml", &text)]).sites(), sites, "{text}");
    }
}

#[test]
fn rack_awareness_of_operators_and_charts_gives_racks() {
    let quorum = confluent("KRaftController", "name: q", "replicas: 3");
    for text in [
        confluent("Kafka", SHOP, &format!("replicas: 3, rackAssignment: {{nodeLabels: [{ZONE}]}}")) + &quorum,
        confluent("Kafka", SHOP, "replicas: 3, rackAssignment: {availabilityZoneCount: 3}") + &quorum,
        "kraft: {enabled: true}\nbrokerRackAssignment: aws-az\n".to_owned(),
    ] {
        let import = import(&[("k.yaml", &text)]);
        assert_eq!(import.sites().replace("999", ""), COMBINED, "{text}");
        assert_eq!(import.broker().rack.unwrap().0, "zone-1");
    }
}

#[test]
fn further_brokers_are_spread_like_the_first_ones() {
    let text = strimzi(
        "Kafka",
        SHOP,
        &format!("kafka: {{replicas: 3, rack: {{topologyKey: {ZONE}}}}}, zookeeper: {{replicas: 1}}"),
    );
    let import = try_import(&[("k.yaml", &text)], &["k.yaml", "--brokers", "6"]).unwrap();
    assert_eq!(
        import.sites(),
        "zone-1: brokers 0, 3; ZooKeeper server 1 | zone-2: brokers 1, 4 | zone-3: brokers 2, 5"
    );
}

#[test]
fn stateful_sets_of_different_namespaces_are_different_sites() {
    let voters = "10@kafka-0.kafka.east.svc:9093,20@kafka-0.kafka.west.svc:9093,30@kafka-0.kafka.hub.svc:9093";
    let sets = [("east", "broker,controller", 10), ("west", "broker,controller", 20), ("hub", "controller", 30)].map(
        |(namespace, roles, id)| {
            stateful_set(&format!("name: kafka, namespace: {namespace}"), 1, roles, id, voters, "")
        },
    );
    let import = import(&[("k.yaml", &sets.concat())]);
    assert_eq!(import.sites(), "east: broker 10; controller 10 | west: broker 20; controller 20 | hub: controller 30");
}

#[test]
fn confluents_regions_may_differ_in_namespace_or_only_in_file() {
    let region = |namespace: &str, id: u8, has_brokers: bool| {
        let metadata = |name: &str, key: &str| {
            format!("name: {name}, namespace: {namespace}, annotations: {{platform.confluent.io/{key}-offset: '{id}'}}")
        };
        let kafka = confluent("Kafka", &metadata("kafka", "broker-id"), "replicas: 1");
        confluent("Zookeeper", &metadata("zk", "zookeeper-myid"), "replicas: 1") + if has_brokers { &kafka } else { "" }
    };
    for [east, west, hub] in [["east", "west", "hub"], ["confluent"; 3]] {
        let texts = [region(east, 10, true), region(west, 20, true), region(hub, 30, false)];
        let import = import(&[("cp-east.yaml", &texts[0]), ("cp-west.yaml", &texts[1]), ("cp-hub.yaml", &texts[2])]);
        let sites =
            "east: broker 10; ZooKeeper server 10 | west: broker 20; ZooKeeper server 20 | hub: ZooKeeper server 30";
        assert_eq!(import.sites(), sites);
    }
}

#[test]
fn independent_clusters_in_two_namespaces_stay_apart() {
    let metadata = |name: &str, namespace: &str| format!("name: {name}, namespace: {namespace}");
    let of_confluent = |it| {
        confluent("Kafka", &metadata("kafka", it), "replicas: 1")
            + &confluent("KRaftController", &metadata("q", it), "replicas: 1")
    };
    let of_strimzi = |it| {
        strimzi("Kafka", &metadata("kafka", it), "kafka: {}")
            + &strimzi("KafkaNodePool", &metadata("a", it), "replicas: 1, roles: [broker, controller]")
    };
    let of_sets = |it| stateful_set(&metadata("kafka", it), 1, "broker,controller", 0, "0@kafka-0:9093", "");
    for text in [["east", "west"].map(of_confluent), ["east", "west"].map(of_strimzi), ["east", "west"].map(of_sets)] {
        let import = import(&[("k.yaml", &text.concat())]);
        assert_eq!(import.sites().replace("999", ""), "east: broker 0; controller 0 | west: broker 0; controller 0");
    }
    // Two clusters do not share zones that have no names.
    let spec = format!("kafka: {{replicas: 2, rack: {{topologyKey: {ZONE}}}}}, zookeeper: {{replicas: 1}}");
    let text = strimzi("Kafka", "name: east", &spec) + &strimzi("Kafka", "name: west", &spec);
    let sites = import(&[("k.yaml", &text)]).scenario().topology.sites;
    assert_eq!(sites, ["east-zone-1", "east-zone-2", "west-zone-1", "west-zone-2"]);
}

#[test]
fn names_of_voters_place_them() {
    let apart = |site: &str| format!("ZooKeeper server 1 | ZooKeeper server 3 | {site}: ZooKeeper server 2");
    let in_order = "ZooKeeper servers 1, 2 | ZooKeeper server 3".to_owned();
    for (brokers, servers, expected) in [
        ([("k1", "dc1"), ("k2", "dc2")], ["zk-dc1", "zk-dc3", "zk-dc2"], apart("dc3")),
        ([("k1", "dc-north"), ("k2", "dc-south")], ["north-zk", "arbiter", "south-zk"], apart("witness")),
        ([("k.par.org", "r1"), ("k.fra.org", "r2")], ["zk1.par.org", "zk2.ams.org", "zk3.fra.org"], apart("ams")),
        ([("k-a", "a"), ("k-b", "b")], ["zk-a", "zk-c", "zk-b"], apart("c")),
        ([("k-north", "1"), ("k-south", "2")], ["k-north", "referee", "k-south"], apart("witness")),
        ([("k1", "rack-1"), ("k2", "rack-2")], ["zk-1", "zk-2", "zk-3"], in_order),
    ] {
        let broker = |id: usize| {
            let (host, rack) = brokers[id];
            let connect = servers.join(",");
            format!(
                "broker.id={id}\nbroker.rack={rack}\nlisteners=PLAINTEXT://{host}:9092\nzookeeper.connect={connect}\n"
            )
        };
        let import = import(&[("0.properties", &broker(0)), ("1.properties", &broker(1))]);
        let sites = import.sites();
        let voters: Vec<&str> = sites.split(" | ").filter_map(|site| site.rsplit("; ").next()).collect();
        assert_eq!(voters.join(" | "), expected, "{servers:?}");
    }
}

#[test]
fn a_controllers_own_rack_and_swarm_placement_are_sites() {
    let compose = |site: &dyn Fn(&str) -> (String, String)| {
        let nodes = [(1, "broker", "a"), (2, "broker", "b"), (3, "controller", "c")].map(|(id, role, zone)| {
            let (variable, field) = site(zone);
            format!(
                "  n{id}: {{image: apache/kafka, environment: {{KAFKA_NODE_ID: {id}, KAFKA_PROCESS_ROLES: {role}, \
                 KAFKA_CONTROLLER_QUORUM_VOTERS: '3@n3:9093', {variable}}}, {field}}}\n"
            )
        });
        import(&[("compose.yaml", &format!("services:\n{}", nodes.concat()))]).sites()
    };
    let expected = "a: broker 1 | b: broker 2 | c: controller 3";
    assert_eq!(compose(&|zone| (format!("KAFKA_BROKER_RACK: {zone}"), String::new())), expected);
    let placement = |zone: &str| format!("deploy: {{placement: {{constraints: [node.labels.dc == {zone}]}}}}");
    assert_eq!(compose(&|zone| (String::new(), placement(zone))), expected);
}

#[test]
fn a_spread_over_a_label_that_is_not_a_failure_domain_creates_no_sites() {
    let pod = "template: {pod: {topologySpreadConstraints: [{maxSkew: 1, topologyKey: karpenter.sh/capacity-type}]}}";
    let file = strimzi("Kafka", SHOP, "kafka: {version: 3.9.0}")
        + &strimzi("KafkaNodePool", "name: a", &format!("replicas: 3, roles: [broker, controller], {pod}"));
    let imported = import(&[("k.yaml", &file)]);
    assert_eq!(imported.scenario().topology.sites.len(), 1);
    imported.reports("topologySpreadConstraints");
}

#[test]
fn zones_next_to_a_named_zone_are_in_its_region() {
    let pinned = format!("template: {{pod: {{nodeSelector: {{{ZONE}: eu-west-1a}}}}}}");
    let file = strimzi("Kafka", SHOP, &format!("kafka: {{version: 3.9.0, rack: {{topologyKey: {ZONE}}}}}"))
        + &strimzi("KafkaNodePool", "name: a", &format!("replicas: 3, roles: [controller], {pinned}"))
        + &strimzi("KafkaNodePool", "name: b", "replicas: 3, roles: [broker]");
    let topology = import(&[("k.yaml", &file)]).scenario().topology;
    assert_eq!(topology.sites.len(), 3);
    assert!(topology.links.iter().all(|link| link.netem == topology.links[0].netem), "{:?}", topology.links);
}

#[test]
fn a_voter_is_in_the_region_that_its_domain_names() {
    let connect = "zookeeper.connect=a.eu-west-1.compute.internal,b.us-west-2.compute.internal,c.ec2.internal";
    let broker = |id: u8, rack: &str| format!("broker.id={id}\nbroker.rack={rack}\n{connect}\n");
    let import = import(&[("1.properties", &broker(1, "us-east-1a")), ("2.properties", &broker(2, "us-west-2a"))]);
    let sites = "us-east-1a: broker 1; ZooKeeper server 3 | us-west-2a: broker 2; ZooKeeper server 2 | eu-west-1: ZooKeeper server 1";
    assert_eq!(import.sites(), sites);
}
