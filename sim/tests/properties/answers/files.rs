//! Generates the configuration files of a small cluster, with at most one common weakness.

use std::path::Path;

use models::random::Random;

use crate::common::write;

const SITES: [&str; 3] = ["north", "south", "west"];

/// A part of a cluster that some steps need, and that configuration files cannot state.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Addition {
    /// Broker 9, which is down until it is started.
    SpareBroker,
    DynamicQuorum,
    /// Controllers to migrate to.
    Migration,
}

pub(super) struct Cluster {
    pub(super) is_kraft: bool,
    pub(super) version: &'static str,
    /// Brokers and voters are spread over them in turn.
    pub(super) sites: &'static [&'static str],
    pub(super) brokers: u64,
    /// Number of partitions of the only topic.
    pub(super) partitions: u64,
    pub(super) addition: Option<Addition>,
    replicas: u64,
    broker_options: &'static str,
    producer_options: &'static str,
}

impl Cluster {
    pub(super) fn generate(random: &mut Random) -> Self {
        let is_kraft = random.chance(1, 2);
        let versions = if is_kraft { ["3.7.0", "3.9.1", "4.1.1"] } else { ["3.4.1", "3.6.2", "3.9.1"] };
        let mut cluster = Self {
            is_kraft,
            version: versions[random.below(3) as usize],
            sites: &SITES,
            brokers: random.within(3, 5),
            partitions: random.within(1, 3),
            addition: None,
            replicas: 3,
            broker_options: "min.insync.replicas=2",
            producer_options: "acks=all",
        };
        match random.below(10) {
            0 | 1 => cluster.sites = &SITES[..2],
            2 => cluster.replicas = 2,
            3 => cluster.broker_options = "min.insync.replicas=1\nunclean.leader.election.enable=true",
            4 => cluster.producer_options = "acks=1\nenable.idempotence=false",
            5 => cluster.producer_options = "request.timeout.ms=3000\ndelivery.timeout.ms=8000",
            6 => cluster.producer_options = "enable.idempotence=false",
            7 => (cluster.replicas, cluster.broker_options) = (cluster.brokers, "min.insync.replicas=1"),
            _ => {}
        }
        cluster
    }

    /// Gives one cluster in eight an addition.
    pub(super) fn vary(&mut self, random: &mut Random) {
        self.addition = match random.below(16) {
            0 => Some(Addition::SpareBroker),
            1 if self.is_kraft => Some(Addition::DynamicQuorum),
            1 => Some(Addition::Migration),
            _ => return,
        };
        // The only release that has both a dynamic quorum and a migration.
        self.version = "3.9.1";
    }

    /// Returns a scenario file that extends the import in `base` by the addition.
    pub(super) fn extension(&self, base: &str) -> Option<String> {
        let kafka = match self.addition? {
            Addition::SpareBroker => "brokers: {9: {host: extra1, begins: by-hand, options: {broker.rack: north}}}",
            Addition::DynamicQuorum => "initial_controllers: [101, 102, 103]",
            Addition::Migration => "migration: {controllers: {101: extra1, 102: extra2, 103: extra3}}",
        };
        let hosts = [1, 2, 3].map(|id| format!("extra{id}: {{site: {}}}", self.site(id))).join(", ");
        Some(format!("base: {base}\ntopology: {{hosts: {{{hosts}}}}}\ncluster: {{kafka: {{{kafka}}}}}\nexpect:\n"))
    }

    fn site(&self, number: u64) -> &str {
        self.sites[(number as usize - 1) % self.sites.len()]
    }

    /// Writes the files to `conf` in a directory. A listing of topics would turn a stop into a check before maintenance.
    pub(super) fn write(&self, directory: &Path) {
        let address = |id| format!("kafka{id}.{}.example:9092", self.site(id));
        let voters = [1, 2, 3].map(|id| (id, format!("voter{id}.{}.example", self.site(id))));
        let mode = if self.is_kraft {
            let voters = voters.map(|(id, host)| format!("10{id}@{host}:9093")).join(",");
            format!(
                "process.roles=broker\ncontroller.listener.names=CONTROLLER\ncontroller.quorum.voters={voters}\nnode.id"
            )
        } else {
            let servers = voters.clone().map(|(id, host)| format!("server.{id}={host}:2888:3888\n")).concat();
            let options = "dataDir=/data\ntickTime=2000\ninitLimit=10\nsyncLimit=5\nclientPort=2181";
            write(directory, "conf/zoo.cfg", format!("{options}\n{servers}"));
            format!("zookeeper.connect={}\nbroker.id", voters.map(|(_, host)| format!("{host}:2181")).join(","))
        };
        for id in 1..=self.brokers {
            let (rack, listener, options) = (self.site(id), address(id), self.broker_options);
            let text = format!(
                "{mode}={id}\nbroker.rack={rack}\nlisteners=PLAINTEXT://{listener}\n{options}\n\
                 offsets.topic.num.partitions=2\ndefault.replication.factor={}\n",
                self.replicas
            );
            write(directory, &format!("conf/broker{id}.properties"), text);
        }

        let servers = format!("bootstrap.servers={}", [1, 2, 3].map(address).join(","));
        write(directory, "conf/producer.properties", format!("{servers}\n{}\n", self.producer_options));
        write(directory, "conf/consumer.properties", format!("{servers}\ngroup.id=billing\n"));
    }
}
