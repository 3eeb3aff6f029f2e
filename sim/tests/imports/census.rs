//! The evidence and the guesses that an import passes to the audit.

use std::path::{Path, PathBuf};

use super::{Import, import_in, sim, try_import};

fn data() -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/data/census")
}

fn import(args: &str) -> Import {
    import_in(&data(), &Vec::from_iter(args.split(' '))).unwrap()
}

fn census(args: &str) -> String {
    import(args).yaml.split_once("\ncensus:").map(|(_, section)| section.to_owned()).unwrap_or_default()
}

#[test]
fn the_scenario_file_keeps_the_evidence() {
    for (args, expected) in [
        ("kafka.yaml internal.txt", "\"_schemas\", partitions: 1, replication_factor: 1"),
        ("kafka.yaml shrunk-isr.txt --max-partitions 1", "0,(1),(2) 4,(5),3 (2),0,1"),
        ("kafka.yaml unknown-broker.txt", "0,3,9 0,3,1"),
        ("kafka.yaml unknown-broker.txt --max-partitions 1 --replication-factor 4", "2, replication_factor: 4}"),
        ("offline.txt --on three-zones --max-partitions 1", "offline:(2),3,(1)"),
        ("witness one-bootstrap.properties", "{file: one-bootstrap.properties, brokers: [1]}"),
        ("kafka.yaml", "platform: strimzi"),
        ("msk.tf", "platform: msk"),
    ] {
        let section = census(args);
        assert!(section.contains(expected), "{args}: {section}");
    }
    import("offline.txt --on three-zones").reports("1 offline partition: stock-1 (ISR 3)");
    import("zk consumer.properties").reports("warning: consumer.properties:2: consumers run without a group");
}

#[test]
fn a_scenario_that_is_shown_keeps_its_census() {
    let directory = crate::common::test_dir();
    let run = |args: &str| sim(directory.path(), &Vec::from_iter(args.split(' '))).unwrap();
    let read = |text: &str| {
        faultline_scenario::census::parse("shown.yaml", text, &|name| Err(format!("{name} is no base"))).unwrap()
    };
    for args in ["kafka.yaml internal.txt", "kafka.yaml shrunk-isr.txt --max-partitions 1", "msk.tf", "zk"] {
        let source = import(args).yaml;
        crate::common::write(directory.path(), "source.yaml", &source);
        assert_eq!(read(&run("scenarios show source.yaml")), read(&source), "{args}");
    }
    assert!(run("scenarios show source.yaml").contains("no client file sets it"));
    assert!(!run("scenarios show source.yaml --set acks=all").contains("no client file sets it"));
}

#[test]
fn each_guess_is_settled_by_what_it_names() {
    let two_zones = "kafka.yaml zones-in-pairs.txt --set brokers.zone-1=0,1 --set brokers.zone-2=2,3";
    let voters = "--set site.zk1=eu-west-1a --set site.zk2=eu-west-1a --set site.zk3=eu-west-1b";
    for (args, guess, answer) in [
        ("witness", "no client file sets it", "acks-1.properties"),
        ("witness consumer.properties", "no client file sets it", "--set producer.acks=all"),
        ("witness", "Topics are assumed", "offline.txt"),
        ("witness/broker1.properties", "assumed to have 4 brokers", "--brokers 4"),
        ("kafka.yaml", "Pods are assumed", "--sites 2"),
        (two_zones, "zones are assumed", "--set brokers.zone-3=4,5"),
        ("zk", "voters' sites are assumed", voters),
        ("alone.txt", "is the built-in", "zk"),
    ] {
        assert!(census(args).contains(guess), "{args}");
        assert!(!import(&format!("{args} {answer}")).yaml.contains(guess), "{args} {answer}");
    }
    import("witness").reports("assumed: producers use acks=all");
}

#[test]
fn an_operators_racks_follow_the_given_zones() {
    for flags in ["--sites 3", "--set brokers.zone-1=0,1 --set brokers.zone-2=2,3 --set brokers.zone-3=4,5"] {
        let scenario = import(&format!("kafka.yaml {flags}")).scenario();
        for (index, broker) in scenario.cluster.kafka.brokers.iter().enumerate() {
            let site = &scenario.topology.sites[index / 2];
            assert_eq!(scenario.topology.site_name_of(broker.host), site);
            assert_eq!(&broker.config.rack.as_ref().unwrap().0, site);
        }
    }
}

#[test]
fn topics_alone_are_audited_on_their_own_brokers() {
    let show = |args: &[&str]| sim(&data(), &[&["audit", "--cluster", "alone.txt"], args].concat()).unwrap();
    for more in [&[][..], &["acks-1.properties"], &["--kafka-version", "2.8"]] {
        let scenario = show(&[more, &["--show", "zone-1-lost"]].concat());
        assert!(scenario.contains("kafka23.zone-3") && !scenario.contains("london"), "{scenario}");
    }
    assert!(show(&["--on", "stretch-cluster", "--show", "london-lost"]).contains("stock"));
}

#[test]
fn oversize_files_are_refused_with_their_limit() {
    let broker = ("server.properties", "broker.id=1\nzookeeper.connect=zk\n");
    let client = Vec::from_iter((0..5_001).map(|number| format!("acks{number}=1"))).join("\n");
    let listing = "Topic: a PartitionCount: 1 ReplicationFactor: 1".to_owned() + &"\n".repeat(600_001);
    for (name, text, limit) in [("p.properties", client, "is 5000"), ("topics.txt", listing, "is 600000 lines")] {
        let error = try_import(&[broker, (name, &text)], &[broker.0, name]).err().unwrap();
        assert!(error.contains(limit), "{error}");
    }
}
