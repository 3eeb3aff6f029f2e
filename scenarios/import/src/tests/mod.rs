mod deciding;
#[cfg(test)]
pub(crate) mod descriptions;
#[cfg(test)]
mod limits;
pub(crate) mod memory;
mod repositories;

use faultline_scenario::Scenario;
use faultline_scenario::library::{STRETCH_CLUSTER_BROKERS, STRETCH_CLUSTER_ZOO_CFG, find};

use super::{
    Answers, Beside, File, Files, ImportError, ImportedCluster, Kind, Sites, cluster, clusters, dynamic_config_file,
    files, kind,
};

const BROKER: &str = "broker.id=1\nzookeeper.connect=zk1:2181\n";
const ENSEMBLE: &str = "dataDir=/d\nserver.1=zk1:2888:3888\nserver.2=zk2:2888:3888\n";
const ZOO: &str = "dataDir=/data\nserver.1=zk1:2888:3888\n";

fn import(brokers: &[&str], zoo: &str) -> Result<ImportedCluster, Vec<ImportError>> {
    let names = ["b1", "b2", "b3"];
    let files: Vec<(&str, &str)> = names.into_iter().zip(brokers.iter().copied()).collect();
    cluster(&files, ("zoo.cfg", zoo))
}

/// Imports the files as the kinds that are detected, and returns the first cluster.
pub(super) fn detected(all: &[File<'_>], read_file: Beside<'_>) -> Result<ImportedCluster, Vec<ImportError>> {
    let of = |wanted| Vec::from_iter(all.iter().copied().filter(|(file, text)| kind(file, text) == Some(wanted)));
    let lists = [Kind::Broker, Kind::Ensemble, Kind::Description, Kind::Deployment].map(of);
    assert_eq!(lists.concat().len(), all.len());
    let [brokers, ensembles, descriptions, deployments] = &lists;
    let files = Files { brokers, ensembles, descriptions, deployments, ..Files::default() };
    let mut imported = clusters(&files, read_file, &Answers::default())?;
    let (_, cluster) = imported.clusters.remove(0);
    assert_eq!(super::Remark::lines(&cluster.remarks_for(&imported.notes[0], false)), cluster.remarks());
    Ok(cluster)
}

/// Imports the descriptions and returns the first cluster.
pub(super) fn descriptions(
    descriptions: &[File<'_>],
    read_file: Beside<'_>,
    answers: &Answers,
) -> Result<ImportedCluster, Vec<ImportError>> {
    let imported = clusters(&Files { descriptions, ..Files::default() }, read_file, answers)?;
    Ok(imported.clusters.into_iter().next().expect("there is a cluster").1)
}

#[test]
fn the_stretch_clusters_files_give_the_librarys_cluster() {
    let imported = cluster(STRETCH_CLUSTER_BROKERS, STRETCH_CLUSTER_ZOO_CFG).unwrap();
    let mut library = find("stretch-cluster").unwrap().scenario().unwrap();
    // The built-in scenario has no transactions, and omits their options.
    for config in library.cluster.kafka.brokers.iter_mut().map(|broker| &mut broker.config) {
        (config.transaction_state_log_replication_factor, config.transaction_state_log_min_isr) = (4, 3);
    }
    assert_eq!(imported.cluster, library.cluster);
    let place = |topology: &faultline_scenario::topology::Topology| {
        let hosts = topology
            .host_ids()
            .take(8)
            .map(|host| (topology.host_name(host).to_owned(), topology.site_name_of(host).to_owned()));
        hosts.collect::<Vec<_>>()
    };
    assert_eq!(place(&imported.topology), place(&library.topology));
    let listed = |line: &str| imported.not_modelled.iter().any(|found| found.to_string() == line);
    assert!(
        listed("stretch-cluster/broker-1.properties:10: `num.network.threads` is not modelled"),
        "{:?}",
        imported.not_modelled
    );
    assert!(listed("stretch-cluster/zoo.cfg:12: `maxClientCnxns` is not modelled"));
    assert_eq!(imported.assumptions.len(), 1);
    let scenario = imported.scenario("imported");
    assert_eq!(Scenario::parse("printed.yaml", &scenario.to_yaml()).unwrap(), scenario);
}

#[test]
fn a_cluster_without_racks_gets_faults_that_need_no_wan() {
    let scenario = import(&[BROKER], ZOO).unwrap().scenario("imported");
    assert_eq!(Scenario::parse("printed.yaml", &scenario.to_yaml()).unwrap(), scenario);
    assert_eq!(scenario.cluster.zookeeper.config.tick_time, 3000);
}

/// Broker files, a `zoo.cfg`, and the expected errors.
const BAD_FILES: &[(&[&str], &str, &[&str])] = &[
    (
        &["broker.id=1\n# c\nnum.replica.fetchers=many\nzookeeper.connect=zk1"],
        ZOO,
        &["b1:3: `num.replica.fetchers`: `many` is not valid; expected a whole number from 0 to 4294967295"],
    ),
    (
        &["broker.id=1\nreplica.fetch.wait.max.ms=30001\nzookeeper.connect=zk1"],
        ZOO,
        &[
            "b1:2: `replica.socket.timeout.ms` is 30000; it must be at least `replica.fetch.wait.max.ms`, 30001, or Kafka will not start",
        ],
    ),
    (&[BROKER, BROKER], ZOO, &["b2:1: `broker.id` 1 is also used by b1"]),
    (
        &["broker.id.generation.enable=false\nzookeeper.connect=zk1\n"],
        ZOO,
        &["b1:2: `broker.id` is missing, and `broker.id.generation.enable` is false"],
    ),
    (
        &["broker.id=1\n"],
        ZOO,
        &["b1:1: missing required configuration `zookeeper.connect`, which has no default value"],
    ),
    (
        &["broker.id=1\nzookeeper.connect=zk1:2182\n"],
        "dataDir=/d\nclientPort=2181\nserver.1=zk1:2888:3888\n",
        &["b1:2: `zookeeper.connect`: port 2182 of `zk1` is not `clientPort`, 2181"],
    ),
    (
        &["broker.id=1\nzookeeper.connect=a,b\n"],
        ZOO,
        &["b1:2: `zookeeper.connect` lists `a`, `b`, but the servers in zoo.cfg are `zk1`"],
    ),
    (
        &[BROKER, "broker.id=2\nbroker.rack=a\nzookeeper.connect=zk1\n"],
        ZOO,
        &["b1:2: `broker.rack` is missing, while other brokers have one; replicas could not be assigned"],
    ),
    (
        &["broker.id=1\nlisteners=A://a:1\ninter.broker.listener.name=B\nzookeeper.connect=zk1\n"],
        ZOO,
        &["b1:3: `inter.broker.listener.name`: `B` is not among `listeners`: A"],
    ),
    (
        &["broker.id=1\ninter.broker.protocol.version=4.0\nzookeeper.connect=zk1\n"],
        ZOO,
        &["b1:2: `inter.broker.protocol.version`: `4.0` is not valid; expected 0.10.2 to 3.9 (the simulated versions)"],
    ),
    (
        &[BROKER],
        ENSEMBLE,
        &[
            "zoo.cfg:3: `initLimit` is not set; ZooKeeper does not start without it",
            "zoo.cfg:3: `syncLimit` is not set; ZooKeeper does not start without it",
        ],
    ),
    (
        &[BROKER],
        "dataDir=/d\nserver.1=zk1:2888\nserver.x=zk2:1:2\n",
        &[
            "zoo.cfg:2: `server.1`: `zk1:2888` is not valid; expected host:quorum-port:election-port, such as zk1:2888:3888",
            "zoo.cfg:3: `server.x`: expected a number, the server's `myid`",
        ],
    ),
    (
        &[BROKER],
        "dataDir=/d\ntickTime=2s\nserver.1=zk1:2888:3888:voter\n",
        &[
            "zoo.cfg:2: `tickTime`: `2s` is not valid; expected a whole number from 0 to 4294967295",
            "zoo.cfg:3: `server.1`: `voter` is not valid; expected participant or observer",
        ],
    ),
    (&[BROKER], "server.1=zk1:2888:3888\\u00", &["zoo.cfg:1: malformed `\\u00`: expected four hexadecimal digits"]),
];

#[test]
fn errors_are_reported_with_file_and_line() {
    for (brokers, zoo, expected) in BAD_FILES {
        let errors = import(brokers, zoo).err().unwrap_or_default();
        let found: Vec<String> = errors.iter().map(ToString::to_string).collect();
        for line in *expected {
            assert!(found.iter().any(|found| found == line), "{line}\nnot in {found:#?}");
        }
        if !zoo.contains("\\u") {
            assert_eq!(found.len(), expected.len(), "{found:#?}");
        }
    }
}

#[test]
fn a_misspelt_property_is_reported() {
    let broker = format!("{BROKER}replica.lag.time.ms=1\nreplica.lag.tim.max.ms=1\nforceSync=no\n");
    let imported = import(&[&broker], &format!("{ZOO}forceSync=no\nclientPort=2181\n")).unwrap();
    let listed: Vec<String> = imported.not_modelled.iter().map(ToString::to_string).collect();
    assert_eq!(
        listed,
        [
            "b1:3: `replica.lag.time.ms` is not modelled",
            "b1:4: `replica.lag.tim.max.ms` is not modelled; did you mean `replica.lag.time.max.ms`?",
            "b1:5: `forceSync` is not modelled",
        ]
    );
    assert!(!imported.cluster.zookeeper.config.force_sync.0);
}

/// Summarises the brokers' hosts by id, the servers' hosts by sid, and the servers that the first broker connects to.
pub(super) fn shape(imported: &ImportedCluster) -> String {
    let host = |host| imported.topology.host_name(host);
    let brokers = imported.cluster.kafka.brokers.iter().map(|b| format!("{}@{}", b.id, host(b.host)));
    let servers = imported.cluster.zookeeper.servers.iter().map(|s| format!("{}@{}", s.sid, host(s.host)));
    let connect = imported.cluster.kafka.brokers[0].zookeeper_connect.iter().map(ToString::to_string);
    let parts = [brokers.collect::<Vec<_>>(), servers.collect(), connect.collect()];
    parts.map(|part| part.join(" ")).join(" | ")
}

const WITHOUT_DEFECTS: &str = "assumed: idealised Kafka and ZooKeeper with no known bugs, since no release could be read from the files \
     (change with --kafka-version and --zookeeper-version)";

/// Returns the remarks without the two that every import gets.
pub(super) fn file_remarks(imported: &ImportedCluster) -> Vec<String> {
    let mut remarks = imported.remarks();
    remarks.retain(|remark| !remark.contains("--broker-start-up") && !remark.starts_with("Default health checks"));
    remarks
}

const THREE: &str = "tickTime=2000\ninitLimit=10\nsyncLimit=5\ndataDir=/d\nclientPort=2181\n\
                     server.1=zk1:2888:3888\nserver.2=zk2:2888:3888\nserver.3=zk3:2888:3888\n";

/// Valid configurations: a broker file in which `#` is the broker's number, the broker count, a `zoo.cfg`, the expected
/// cluster and the expected assumptions.
const ACCEPTED: &[(&str, usize, &str, &str, &[&str])] = &[
    (
        "broker.id=#\nlisteners=EXTERNAL://0.0.0.0:909#,INTERNAL://0.0.0.0:9092\n\
         advertised.listeners=EXTERNAL://kafka.example.org:909#,INTERNAL://kafka#:9092\n\
         inter.broker.listener.name=INTERNAL\nzookeeper.connect=zk1:2181,zk2:2181,zk3:2181\n",
        3,
        THREE,
        "1@kafka1 2@kafka2 3@kafka3 | 1@zk1 2@zk2 3@zk3 | 1 2 3",
        &[],
    ),
    (
        "broker.id=0\nlog.dirs=/tmp/kafka-logs\nzookeeper.connect=localhost:2181\n",
        1,
        "dataDir=/tmp/zookeeper\nclientPort=2181\nmaxClientCnxns=0\n",
        "0@localhost | 1@localhost | 1",
        &[],
    ),
    (
        "broker.id=#\nlisteners=PLAINTEXT://localhost:909#\nzookeeper.connect=localhost:2181,localhost:2182,localhost:2183\n",
        3,
        "initLimit=5\nsyncLimit=2\ndataDir=/d\nclientPort=2181\nserver.1=localhost:2888:3888\n\
         server.2=localhost:2889:3889\nserver.3=localhost:2890:3890\n",
        "1@localhost 2@localhost 3@localhost | 1@localhost 2@localhost 3@localhost | 1 2 3",
        &["b1:2: brokers 1, 2, 3 run on one machine, `localhost`"],
    ),
    (
        "broker.id=#\nlisteners=PLAINTEXT://kafka#:9092\nzookeeper.connect=zk1:2181,zk2:2181\n",
        2,
        "initLimit=5\nsyncLimit=2\ndataDir=/d\nserver.1=192.0.2.11:2888:3888\nserver.2=192.0.2.12:2888:3888\n",
        "1@kafka1 2@kafka2 | 1@192.0.2.11 2@192.0.2.12 | 1 2",
        &["b1:3: `zk1`, `zk2` in `zookeeper.connect` and `192.0.2.11`, `192.0.2.12` in zoo.cfg are the same \
             hosts, in this order"],
    ),
    (
        "broker.id=#\nlisteners=PLAINTEXT://kafka#:9092\nzookeeper.connect=zk1:2182\n",
        1,
        "dataDir=/d\nsecureClientPort=2182\nserver.1=zk1:2888:3888\n",
        "1@kafka1 | 1@zk1 | 1",
        &[],
    ),
    (
        "broker.id=1\nlisteners=PLAINTEXT://:9092\ndefault.replication.factor=3\nzookeeper.connect=zk1,zk2,zk3\n",
        1,
        THREE,
        "1@kafka1 2@kafka2 3@kafka3 | 1@zk1 2@zk2 3@zk3 | 1 2 3",
        &[
            "b1:3: there are 3 brokers, to match the replication factor (change with --brokers)",
            "b1:2: no listener specifies a host; the brokers' hosts are called `kafka1`, `kafka2`, `kafka3`",
        ],
    ),
    (
        "broker.id=-1\nlisteners=PLAINTEXT://kafka#:9092\nzookeeper.connect=zk1,zk2,zk3\n",
        3,
        THREE,
        "1001@kafka1 1002@kafka2 1003@kafka3 | 1@zk1 2@zk2 3@zk3 | 1 2 3",
        &[],
    ),
    (
        "broker.id={{ id }}\nlisteners=PLAINTEXT://{{ host }}:9092\nzookeeper.connect=zookeeper:2181\n",
        1,
        "initLimit=5\nsyncLimit=2\ndataDir=/d\nserver.0=a:2888:3888\nserver.1=b:2888:3888;2181\n",
        "1@kafka1 2@kafka2 | 1@a 2@b | 1 2",
        &[
            "b1:1: there are 2 brokers, one per ZooKeeper server (change with --brokers)",
            "b1:3: `zookeeper` resolves to all 2 ZooKeeper servers",
            "b1:2: the listeners' host is a placeholder; the brokers' hosts are called `kafka1`, `kafka2`",
            "zoo.cfg:4: the ZooKeeper servers are numbered from 1 to 2 in the order of their ids",
        ],
    ),
    (
        "broker.id=#\nzookeeper.connect=localhost:2181\n",
        3,
        THREE,
        "1@zk1 2@zk2 3@zk3 | 1@zk1 2@zk2 3@zk3 | 1",
        &["b1:2: each broker shares a host with a ZooKeeper server, in the order of their ids"],
    ),
];

#[test]
fn valid_configurations_are_imported() {
    for (broker, count, zoo, expected, assumed) in ACCEPTED {
        let texts: Vec<String> = (1..=*count).map(|number| broker.replace('#', &number.to_string())).collect();
        let texts: Vec<&str> = texts.iter().map(String::as_str).collect();
        let imported = import(&texts, zoo).unwrap_or_else(|errors| panic!("{broker}: {errors:?}"));
        assert_eq!(shape(&imported), *expected, "{broker}");
        let found: Vec<String> = imported.assumptions.iter().map(ToString::to_string).collect();
        assert_eq!(found, *assumed, "{broker}");
        let scenario = imported.scenario("imported");
        assert_eq!(Scenario::parse("printed.yaml", &scenario.to_yaml()).unwrap(), scenario, "{broker}");
    }
}

#[test]
fn an_old_protocol_brings_the_defaults_of_its_time() {
    let import = |protocol: &str| {
        let broker = format!("{BROKER}listeners=PLAINTEXT://kafka1:9092\ninter.broker.protocol.version={protocol}\n");
        let imported = import(&[&broker], ZOO).unwrap();
        let config = &imported.cluster.kafka.brokers[0].config;
        ((config.zookeeper_session_timeout_ms, config.replica_lag_time_max_ms), file_remarks(&imported))
    };
    assert_eq!(import("3.9"), ((18_000, 30_000), vec![WITHOUT_DEFECTS.to_owned()]));
    for protocol in ["0.9.0.1", "2.3"] {
        let (timeouts, remarks) = import(protocol);
        assert_eq!(timeouts, (6_000, 10_000));
        assert!(remarks[0].contains("`zookeeper.session.timeout.ms` 6000"), "{remarks:?}");
    }
}

#[test]
fn typos_and_differences_are_reported_first_and_once() {
    let broker = |id: u8, more: &str| {
        format!(
            "broker.id={id}\nlisteners=PLAINTEXT://kafka{id}:9092\nzookeeper.connect=zk1\nnum.network.threads=8\n{more}"
        )
    };
    let brokers = [broker(1, "min.insync.replica=2\n"), broker(2, "min.insync.replicas=2\n")];
    let imported = import(&[&brokers[0], &brokers[1]], ZOO).unwrap();
    assert_eq!(
        file_remarks(&imported),
        [
            "b1:5: `min.insync.replica` is not modelled; did you mean `min.insync.replicas`?",
            "brokers differ in `min.insync.replicas`: 1 on broker 1; 2 on broker 2",
            "assumed: topics have one replica, from `default.replication.factor` (change with --replication-factor)",
            WITHOUT_DEFECTS,
            "Ignored (not simulated): num.network.threads",
        ]
    );
}

#[test]
fn one_file_yields_a_broker_per_zookeeper_server() {
    let broker = "broker.id.generation.enable=true\noffsets.topic.replication.factor=3\nlisteners=PLAINTEXT://zk2:6667\n\
                  zookeeper.connect=zk1,zk2,zk3\n";
    assert_eq!(shape(&import(&[broker], THREE).unwrap()), "1001@zk2 1002@zk1 1003@zk3 | 1@zk1 2@zk2 3@zk3 | 1 2 3");
    let template = "broker.id={{ id }}\nnum.partitions=${PARTITIONS:-4}\nzookeeper.connect={{ ensemble }}\n";
    let imported = import(&[template], "dataDir=/d\ninitLimit=5\nsyncLimit=2\n").unwrap();
    assert_eq!(shape(&imported), "1@kafka1 2@kafka2 3@kafka3 | 1@zk1 2@zk2 3@zk3 | 1 2 3");
    assert_eq!(imported.cluster.kafka.brokers[0].config.num_partitions, 4);
}

#[test]
fn one_server_may_have_several_names() {
    let broker = |id: u8, zookeeper: &str| {
        format!(
            "broker.id={id}\nlisteners=PLAINTEXT://kafka{id}:9092\nzookeeper.connect={zookeeper}:2181\nlog.retention.hours=2147483647\n"
        )
    };
    let imported = import(&[&broker(1, "zk"), &broker(2, "zookeeper")], "dataDir=/d\nclientPort=2181\n").unwrap();
    assert_eq!(shape(&imported), "1@kafka1 2@kafka2 | 1@zk | 1");
}

#[test]
fn racks_in_other_alphabets_stay_apart() {
    let broker = |id: u8, rack: &str| {
        format!("broker.id={id}\nbroker.rack={rack}\nlisteners=PLAINTEXT://kafka{id}:9092\nzookeeper.connect=zk1\n")
    };
    let imported = import(&[&broker(1, "北京"), &broker(2, "上海"), &broker(3, "北京")], ZOO).unwrap();
    let site = |index: u16| imported.topology.hosts[usize::from(index)].site.0;
    assert_eq!([site(0), site(1), site(2)], [0, 1, 0]);
}

#[test]
fn sites_are_what_was_asked_for() {
    let broker =
        |id: u8| format!("broker.id={id}\nlisteners=PLAINTEXT://10.0.{id}.1:9092\nzookeeper.connect=10.0.1.1\n");
    let zoo = "dataDir=/d\nserver.1=10.0.1.1:2888:3888\n";
    for (sites, expected) in [
        (Sites::Rack, "site"),
        (Sites::Host, "site-10.0.1.1 site-10.0.2.1"),
        (Sites::Subnet, "net-10.0.1 net-10.0.2"),
        (Sites::Spread(2), "site-1 site-2"),
    ] {
        let answers = Answers { sites, ..Answers::default() };
        let imported = files(&[("b1", &broker(1)), ("b2", &broker(2))], &[("zoo.cfg", zoo)], &answers).unwrap();
        assert_eq!(imported.topology.sites.join(" "), expected);
    }
    let answers = Answers { sites: Sites::Spread(2), ..Answers::default() };
    let apart = "broker.id=1\nlisteners=PLAINTEXT://kafka:9092\nzookeeper.connect=zk1\n";
    assert_eq!(files(&[("b1", apart)], &[("zoo.cfg", ZOO)], &answers).unwrap().topology.sites.len(), 2);
}

#[test]
fn file_kinds_are_detected_from_their_content() {
    for (file, text, expected) in [
        ("server.properties", BROKER, Some(Kind::Broker)),
        ("zookeeper.properties", ZOO, Some(Kind::Ensemble)),
        ("zookeeper.properties", "dataDir=/d\nlog.dirs=/l\n", Some(Kind::Ensemble)),
        ("zoo.cfg.dynamic", "server.1=zk1:2888:3888", Some(Kind::Ensemble)),
        ("docker-compose.yml", "services:", Some(Kind::Description)),
        ("log4j.properties", "log4j.rootLogger=INFO", None),
    ] {
        assert_eq!(kind(file, text), expected, "{file}");
    }
    assert_eq!(
        dynamic_config_file("dynamicConfigFile=/conf/zoo.cfg.dynamic").as_deref(),
        Some("/conf/zoo.cfg.dynamic")
    );
}

#[test]
fn files_in_one_directory_belong_to_one_machine() {
    let zoo = "dataDir=/d\ntickTime=2000\ninitLimit=5\nsyncLimit=2\nserver.1=zoo1:2888:3888\nserver.2=zoo2:2888:3888\n";
    let broker = |id: u8| {
        format!(
            "broker.id={id}\nadvertised.listeners=PLAINTEXT://kafka{id}:9092\nzookeeper.connect=zoo1:2181,zoo2:2181\n"
        )
    };
    let (one, two) = (broker(1), broker(2));
    let files = Files {
        brokers: &[("vm/a/kafka/server.properties", &one), ("vm/b/kafka/server.properties", &two)],
        ensembles: &[("vm/a/zookeeper.properties", zoo), ("vm/b/zookeeper.properties", zoo)],
        ..Files::default()
    };
    let imported = clusters(&files, &|_| None, &Answers::default()).unwrap().clusters.remove(0).1;
    assert_eq!(shape(&imported), "1@kafka1 2@kafka2 | 1@kafka1 2@kafka2 | 1 2");
    let apart = Files { ensembles: &[("vm/zoo.cfg", zoo)], ..files };
    let imported = clusters(&apart, &|_| None, &Answers::default()).unwrap().clusters.remove(0).1;
    assert_eq!(shape(&imported), "1@kafka1 2@kafka2 | 1@zoo1 2@zoo2 | 1 2");
}

#[test]
fn a_wrong_port_costs_a_broker_one_server_and_not_all() {
    let zoo = "dataDir=/d\ntickTime=2000\ninitLimit=5\nsyncLimit=2\nclientPort=2181\nserver.1=a:2888:3888\nserver.2=b:2888:3888\n";
    let read = |connect: &str| {
        let broker = format!("broker.id=1\nzookeeper.connect={connect}\n");
        files(&[("s", &broker)], &[("z", zoo)], &Answers::default())
    };
    let imported = read("a:2181,b:2281").unwrap();
    assert!(
        imported.remarks().iter().any(|it| it.contains("can reach only the other servers")),
        "{:?}",
        imported.remarks()
    );
    assert_eq!(imported.cluster.kafka.brokers[0].zookeeper_connect.len(), 1);
    let errors = read("a:2381,b:2281").unwrap_err();
    assert!(errors.iter().any(|it| it.message.ends_with("port 2381 of `a` is not `clientPort`, 2181")), "{errors:?}");
}

#[test]
fn an_ensemble_at_localhost_is_colocated_with_its_brokers() {
    let broker =
        |id: u8| format!("broker.id={id}\nlisteners=PLAINTEXT://10.0.0.1:909{id}\nzookeeper.connect=localhost\n");
    let texts = [1, 2, 3, 4].map(broker);
    let brokers: Vec<File<'_>> = texts.iter().map(|text| ("server.properties", text.as_str())).collect();
    let zoo = "dataDir=/d\ninitLimit=5\nsyncLimit=2\nserver.1=localhost:2881:3881\nserver.2=localhost:2882:3882\nserver.3=localhost:2883:3883\n";
    for (sites, expected) in [(Sites::Rack, [0; 7]), (Sites::Spread(2), [0, 0, 1, 1, 0, 0, 1])] {
        let cluster = files(&brokers, &[("zoo.cfg", zoo)], &Answers { sites, ..Answers::default() }).unwrap().cluster;
        let servers = cluster.zookeeper.servers.iter().map(|server| server.host.0);
        let hosts: Vec<u16> = cluster.kafka.brokers.iter().map(|broker| broker.host.0).chain(servers).collect();
        assert_eq!(hosts, expected, "{sites}");
    }
}

#[test]
fn different_chroots_are_reported() {
    let is_reported =
        |other: &str| import(&[BROKER, other], ZOO).unwrap().remarks().concat().contains("chroot is `/kafka`");
    assert!(is_reported("broker.id=2\nzookeeper.connect=zk1:2181/kafka\n"));
    assert!(!is_reported("broker.id=2\nzookeeper.connect=zk1:2181\n"));
}

#[test]
fn a_script_may_write_both_files_with_its_own_constants() {
    let script = "#!/bin/sh\nHOST=10.0.0.7\nCOUNT=4\n[ -n \"$1\" ] && COUNT=$1\necho 'dataDir=/d\ntickTime=1500' | tee zoo.cfg\n\
        echo \"\nbroker.id=1\nnum.partitions=$COUNT\nlisteners=PLAINTEXT://${HOST}:9092\nzookeeper.connect=$HOST:2181\" > server.properties\n";
    let files = Files { brokers: &[("setup.sh", script)], ..Files::default() };
    let imported = clusters(&files, &|_| None, &Answers::default()).unwrap().clusters.remove(0).1;
    let hosts: Vec<&str> = imported.topology.hosts.iter().map(|host| host.name.as_str()).collect();
    assert_eq!((hosts, imported.cluster.zookeeper.config.tick_time), (vec!["10.0.0.7"], 1500));
    assert_eq!(imported.cluster.kafka.brokers[0].config.num_partitions, 1, "`COUNT` is no constant");
}

#[test]
fn the_only_server_is_where_brokers_look_for_it() {
    let imported =
        import(&["broker.id=1\nzookeeper.connect=localhost\n"], "dataDir=/d\nserver.1=0.0.0.0:2888:3888\n").unwrap();
    assert_eq!(imported.topology.hosts.len(), 1);
}

#[test]
fn a_wildcard_zookeeper_address_means_localhost() {
    let imported = import(&["broker.id=1\nzookeeper.connect=0.0.0.0:2181\n"], "dataDir=/d\n").unwrap();
    assert_eq!(imported.topology.hosts.len(), 1);
}

#[test]
fn a_hierarchical_quorum_is_reported_as_a_plain_majority() {
    let remarks = import(&[BROKER], &format!("{ZOO}group.1=1\n")).unwrap().remarks().concat();
    assert!(remarks.contains("zoo.cfg:3: any majority of the ZooKeeper servers is a quorum"), "{remarks}");
}
