//! The processes of a scenario in the order in which they are deployed, cluster by cluster: ZooKeeper servers or controllers, brokers, the
//! admin client, producers, consumers, ZooKeeper's own clients; behind them all, the workers of mirrors. A [`ProcessId`] is a position in
//! that order.

use std::collections::BTreeMap;

use faultline_types::id::{Address, BrokerId, ClusterId, Group, HostId, ProcessId, Sid, TopicPartition};
use faultline_types::kafka::config::{ConsumerConfig, ProducerConfig};
use faultline_types::ports::{CONTROLLER_PORT, KAFKA_PORT, ZK_CLIENT_PORT};

use crate::cluster::{Broker, Controller};
use crate::fault::ProcessSelector;
use crate::scenario::Scenario;
use crate::workload::SessionConfig;

/// All processes of a scenario. Brokers and ZooKeeper servers are looked up in the cluster that the scenario is seen from.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Deployment {
    /// The cluster that it is seen from.
    pub cluster: ClusterId,
    /// The processes. [`ProcessId`] is the index.
    pub processes: Vec<Process>,
}

/// A process.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Process {
    /// Its id.
    pub id: ProcessId,
    /// Its name: `zk1`, `controller101`, `broker1`, `admin`, `producer-london-1`, `consumer-frankfurt-2`,
    /// `session-london-1`; where there are several clusters, with the cluster's in front: `east.zk1`. The workers of a mirror
    /// are called by it: `mirror-west-east-1`.
    pub name: String,
    /// The cluster that it belongs to; the worker of a mirror to the one that it writes to.
    pub cluster: ClusterId,
    /// Where it runs.
    pub host: HostId,
    /// What it is.
    pub kind: ProcessKind,
}

/// What a process is.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum ProcessKind {
    /// A ZooKeeper server.
    ZooKeeper {
        /// `myid`.
        sid: Sid,
    },
    /// A controller of KRaft mode.
    Controller {
        /// `node.id`.
        node: BrokerId,
    },
    /// A broker.
    Broker {
        /// `broker.id`.
        broker: BrokerId,
    },
    /// The client that creates the topics.
    Admin,
    /// A producer.
    Producer {
        /// Its number among all producers, from 0.
        ordinal: u32,
        /// How many producers there are.
        of: u32,
        /// Its settings.
        config: ProducerConfig,
    },
    /// A consumer.
    Consumer {
        /// Its number among all consumers, from 0.
        ordinal: u32,
        /// The group that it is a member of.
        group: Option<Group>,
        /// What it reads; as a member of a group, all that the group reads.
        partitions: Vec<TopicPartition>,
        /// Its settings.
        config: ConsumerConfig,
    },
    /// An application with a ZooKeeper session.
    Session {
        /// Its settings.
        config: SessionConfig,
    },
    /// A worker of a mirror.
    Mirror {
        /// The mirror's position among those of the scenario.
        mirror: usize,
        /// The cluster that it reads.
        from: ClusterId,
    },
}

impl Process {
    /// Whether it is a broker, a controller or a ZooKeeper server.
    pub fn is_server(&self) -> bool {
        matches!(self.kind, ProcessKind::Broker { .. } | ProcessKind::Controller { .. } | ProcessKind::ZooKeeper { .. })
    }

    /// The selector that names it within its cluster, as scenario files do.
    pub fn selector(&self) -> ProcessSelector {
        match self.kind {
            ProcessKind::Broker { broker } => ProcessSelector::Broker(broker),
            ProcessKind::ZooKeeper { sid } => ProcessSelector::ZooKeeper(sid),
            _ => ProcessSelector::Process(self.id),
        }
    }
}

impl Deployment {
    /// The name of a cluster, as it stands before those of its processes; empty where there is only one.
    pub fn cluster_name(&self, cluster: ClusterId) -> &str {
        let server = self.processes.iter().find(|process| process.cluster == cluster && process.is_server());
        server.and_then(|server| server.name.rsplit_once('.')).map_or("", |(cluster, _)| cluster)
    }

    pub(crate) fn of(scenario: &Scenario) -> Self {
        let mut deployment = Self { cluster: scenario.cluster_id, processes: Vec::new() };
        if scenario.others.is_empty() {
            deployment.add_cluster(scenario);
        } else {
            scenario.cluster_ids().for_each(|id| deployment.add_cluster(&scenario.seen_from(id)));
        }
        deployment.add_mirrors(scenario);
        deployment
    }

    fn add_cluster(&mut self, scenario: &Scenario) {
        let first = self.processes.len();
        for server in &scenario.cluster.zookeeper.servers {
            self.add(format!("zk{}", server.sid), server.host, ProcessKind::ZooKeeper { sid: server.sid });
        }
        for Controller { id, host } in scenario.cluster.kafka.quorum.iter().flat_map(|quorum| &quorum.controllers) {
            self.add(format!("controller{id}"), *host, ProcessKind::Controller { node: *id });
        }
        for Broker { id, host, .. } in &scenario.cluster.kafka.brokers {
            self.add(format!("broker{id}"), *host, ProcessKind::Broker { broker: *id });
        }
        if scenario.cluster.has_kafka() {
            self.add("admin".to_owned(), scenario.workload.admin, ProcessKind::Admin);
            self.add_producers(scenario);
            self.add_consumers(scenario);
        }
        self.add_sessions(scenario);
        for process in &mut self.processes[first..] {
            process.cluster = scenario.cluster_id;
            if !scenario.cluster_name.is_empty() {
                process.name = format!("{}.{}", scenario.cluster_name, process.name);
            }
        }
    }

    fn add_mirrors(&mut self, scenario: &Scenario) {
        for (index, mirror) in scenario.mirrors.iter().enumerate() {
            for (number, host) in (1..).zip(&mirror.workers) {
                let name = format!("mirror-{}-{number}", scenario.name_of_mirror(mirror));
                self.add(name, *host, ProcessKind::Mirror { mirror: index, from: mirror.from });
                if let Some(worker) = self.processes.last_mut() {
                    worker.cluster = mirror.to;
                }
            }
        }
    }

    fn add(&mut self, name: String, host: HostId, kind: ProcessKind) {
        let id = ProcessId(self.processes.len() as u16);
        self.processes.push(Process { id, name, cluster: ClusterId::default(), host, kind });
    }

    fn add_producers(&mut self, scenario: &Scenario) {
        let of = scenario.workload.producer_count();
        let mut names = SiteNames::default();
        let members = scenario.workload.producers.iter().flat_map(|group| (0..group.count).map(move |_| group));
        for (ordinal, group) in (0..).zip(members) {
            let name = names.next("producer", scenario.topology.site_name_of(group.host));
            self.add(name, group.host, ProcessKind::Producer { ordinal, of, config: group.config.clone() });
        }
    }

    fn add_consumers(&mut self, scenario: &Scenario) {
        let mut names = SiteNames::default();
        let mut ordinal = 0;
        for group in &scenario.workload.consumers {
            let count = usize::from(group.count);
            for member in 0..count {
                let copies = scenario.copies_to_read();
                let all = scenario.workload.all_partitions().chain(copies);
                let partitions =
                    if group.group.is_some() { all.collect() } else { all.skip(member).step_by(count).collect() };
                let name = names.next("consumer", scenario.topology.site_name_of(group.host));
                let config = group.config.clone();
                self.add(
                    name,
                    group.host,
                    ProcessKind::Consumer { ordinal, group: group.group.clone(), partitions, config },
                );
                ordinal += 1;
            }
        }
    }

    fn add_sessions(&mut self, scenario: &Scenario) {
        let mut names = SiteNames::default();
        let members = scenario.workload.sessions.iter().flat_map(|group| (0..group.count).map(move |_| group));
        for group in members {
            let name = names.next("session", scenario.topology.site_name_of(group.host));
            self.add(name, group.host, ProcessKind::Session { config: group.config.clone() });
        }
    }

    /// The process of that id.
    pub fn process(&self, id: ProcessId) -> Option<&Process> {
        self.processes.get(id.0 as usize)
    }

    /// A process's name, `?` if it does not exist.
    pub fn name(&self, id: ProcessId) -> &str {
        self.process(id).map_or("?", |process| process.name.as_str())
    }

    /// The process of that name.
    pub fn named(&self, name: &str) -> Option<ProcessId> {
        self.processes.iter().find(|process| process.name == name).map(|process| process.id)
    }

    /// The processes of the cluster that it is seen from.
    pub fn own(&self) -> impl Iterator<Item = &Process> {
        self.processes.iter().filter(|process| process.cluster == self.cluster)
    }

    /// The same processes, seen from another cluster.
    #[must_use]
    pub fn seen_from(&self, cluster: ClusterId) -> Self {
        Self { cluster, ..self.clone() }
    }

    /// The cluster's admin client.
    pub fn admin(&self) -> Option<ProcessId> {
        self.own().find(|process| process.kind == ProcessKind::Admin).map(|process| process.id)
    }

    /// The cluster's producers and consumers.
    pub fn clients(&self) -> impl Iterator<Item = &Process> {
        self.own().filter(|process| matches!(process.kind, ProcessKind::Producer { .. } | ProcessKind::Consumer { .. }))
    }

    /// Applications that have a client in this cluster and one in another, of which one is to run: that one with this. The first producer
    /// there and the first here are of one application, and so on. Where there are mirrors, only clusters count that one leads from or to.
    pub fn counterparts(&self) -> Vec<(ProcessId, ProcessId)> {
        let number = |process: &Process| match process.kind {
            ProcessKind::Producer { ordinal, .. } => Some((true, ordinal)),
            ProcessKind::Consumer { ordinal, .. } => Some((false, ordinal)),
            _ => None,
        };
        let flow = |process: &Process| match process.kind {
            ProcessKind::Mirror { from, .. } => Some((from, process.cluster)),
            _ => None,
        };
        let flows: Vec<(ClusterId, ClusterId)> = self.processes.iter().filter_map(flow).collect();
        let is_joined = |other: ClusterId| {
            flows.is_empty() || flows.contains(&(other, self.cluster)) || flows.contains(&(self.cluster, other))
        };
        let others =
            self.processes.iter().filter(|process| process.cluster != self.cluster && is_joined(process.cluster));
        let here = |there: &Process| {
            let wanted = number(there)?;
            self.own().find(|process| number(process) == Some(wanted)).map(|here| (there.id, here.id))
        };
        others.filter_map(here).collect()
    }

    /// The process of a broker.
    pub fn broker(&self, broker: BrokerId) -> Option<ProcessId> {
        self.brokers().find(|(id, _)| *id == broker).map(|(_, process)| process)
    }

    /// The process of a ZooKeeper server.
    pub fn zookeeper(&self, sid: Sid) -> Option<ProcessId> {
        self.zookeepers().find(|(id, _)| *id == sid).map(|(_, process)| process)
    }

    /// All brokers of the cluster.
    pub fn brokers(&self) -> impl Iterator<Item = (BrokerId, ProcessId)> {
        self.own().filter_map(|process| match process.kind {
            ProcessKind::Broker { broker } => Some((broker, process.id)),
            _ => None,
        })
    }

    /// All ZooKeeper servers of the cluster.
    pub fn zookeepers(&self) -> impl Iterator<Item = (Sid, ProcessId)> {
        self.own().filter_map(|process| match process.kind {
            ProcessKind::ZooKeeper { sid } => Some((sid, process.id)),
            _ => None,
        })
    }

    /// The processes on a host.
    pub fn on_host(&self, host: HostId) -> impl Iterator<Item = &Process> {
        self.processes.iter().filter(move |process| process.host == host)
    }

    /// All controllers of the cluster, if it is in KRaft mode.
    pub fn controllers(&self) -> impl Iterator<Item = (BrokerId, ProcessId)> {
        self.own().filter_map(|process| match process.kind {
            ProcessKind::Controller { node } => Some((node, process.id)),
            _ => None,
        })
    }

    /// The nodes of all clusters that are broker and controller at once, each by its two processes here, which are one in truth.
    pub fn combined(&self) -> impl Iterator<Item = (ProcessId, ProcessId)> {
        self.processes.iter().filter_map(|process| {
            let ProcessKind::Broker { broker } = process.kind else { return None };
            let is_same = |other: &&Process| {
                other.cluster == process.cluster && other.kind == (ProcessKind::Controller { node: broker })
            };
            self.processes.iter().find(is_same).map(|controller| (process.id, controller.id))
        })
    }

    /// The other process of the same node, if it is broker and controller at once.
    pub fn other_half(&self, process: ProcessId) -> Option<ProcessId> {
        self.combined().find_map(|(broker, controller)| match process {
            _ if process == broker => Some(controller),
            _ if process == controller => Some(broker),
            _ => None,
        })
    }

    /// Where each of them listens.
    pub fn controller_addresses(&self) -> BTreeMap<BrokerId, Address> {
        self.controllers().map(|(node, process)| (node, Address { process, port: CONTROLLER_PORT })).collect()
    }

    /// Where each broker listens.
    pub fn broker_addresses(&self) -> BTreeMap<BrokerId, Address> {
        self.brokers().map(|(broker, process)| (broker, Address { process, port: KAFKA_PORT })).collect()
    }

    /// The addresses of a connect string, in its order.
    pub fn zookeeper_connect(&self, servers: &[Sid]) -> Vec<Address> {
        let address = |sid: &Sid| self.zookeeper(*sid).map(|process| Address { process, port: ZK_CLIENT_PORT });
        servers.iter().filter_map(address).collect()
    }
}

/// Counts the clients of a site.
#[derive(Default)]
struct SiteNames(BTreeMap<String, u32>);

impl SiteNames {
    fn next(&mut self, kind: &str, site: &str) -> String {
        let count = self.0.entry(site.to_owned()).or_default();
        *count += 1;
        format!("{kind}-{site}-{count}")
    }
}
