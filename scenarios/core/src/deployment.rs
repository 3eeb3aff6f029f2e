//! A scenario's processes in deployment order. For each cluster: ZooKeeper servers or controllers, brokers, the admin
//! client, producers, consumers and ZooKeeper clients. MirrorMaker workers, replacement brokers, guests and real
//! clients come last. A [`ProcessId`] is an index into this order.

use std::collections::BTreeMap;

use faultline_types::id::{Address, BrokerId, ClusterId, Group, HostId, ProcessId, Sid, Topic, TopicPartition};
use faultline_types::kafka::config::{ConsumerConfig, ProducerConfig};
use faultline_types::kafka::transaction::TransactionalId;
use faultline_types::kafka::transaction::workload::{Transactions, Transform};
use faultline_types::ports::{CONTROLLER_PORT, KAFKA_PORT, ZK_CLIENT_PORT};

use crate::applications::unqualified;
use crate::cluster::{Broker, Controller};
use crate::fault::ProcessSelector;
use crate::groups::config_of_member;
use crate::guest::Guest;
use crate::scenario::Scenario;
use crate::transactions::of_member;
use crate::workload::SessionConfig;

/// All processes of a scenario. Brokers and ZooKeeper servers are looked up in the current cluster.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Deployment {
    /// The current cluster.
    pub cluster: ClusterId,
    /// The processes, indexed by [`ProcessId`].
    pub processes: Vec<Process>,
}

/// A process.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Process {
    /// Its id.
    pub id: ProcessId,
    /// Its name: `zk1`, `controller101`, `broker1`, `admin`, `producer-london-1`, `consumer-frankfurt-2` or
    /// `session-london-1`. With several clusters, the cluster name is a prefix: `east.zk1`. MirrorMaker workers are
    /// named after their mirror: `mirror-west-east-1`.
    pub name: String,
    /// Its cluster. A MirrorMaker worker belongs to the target cluster.
    pub cluster: ClusterId,
    /// Its host.
    pub host: HostId,
    /// Its kind.
    pub kind: ProcessKind,
}

/// The kind of a process.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum ProcessKind {
    /// A ZooKeeper server.
    ZooKeeper {
        /// `myid`.
        sid: Sid,
    },
    /// A KRaft controller.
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
        /// Index among all producers, from 0.
        ordinal: u32,
        /// Total number of producers.
        of: u32,
        /// Its settings.
        config: ProducerConfig,
        /// The topics that it writes to, sorted.
        topics: Vec<Topic>,
        /// Whether its records have no keys.
        keyless: bool,
        /// Its transactions, if it uses any.
        transactions: Option<Box<Transactions>>,
    },
    /// A consumer.
    Consumer {
        /// Index among all consumers, from 0.
        ordinal: u32,
        /// Its consumer group, if any.
        group: Option<Group>,
        /// Assigned partitions; for a group member, all partitions that its topics are created with.
        partitions: Vec<TopicPartition>,
        /// Its settings.
        config: ConsumerConfig,
        /// Whether it commits and leaves its group on SIGTERM.
        closes: bool,
        /// Its output side, if it is a consume-transform-produce application.
        transform: Option<Box<Transform>>,
    },
    /// An application with a ZooKeeper session.
    Session {
        /// Its settings.
        config: SessionConfig,
    },
    /// A MirrorMaker worker.
    Mirror {
        /// Index of the mirror in the scenario.
        mirror: usize,
        /// The source cluster.
        from: ClusterId,
    },
    /// The process that a `replace-broker` step starts under a broker's id, on the broker's replacement host.
    Replacement {
        /// `broker.id`.
        broker: BrokerId,
    },
    /// A real client of `sim serve`, named `CLIENT_ID@SITE`.
    Application,
    /// A user's own program.
    Guest(Guest),
}

impl Process {
    /// Returns whether this is a broker, controller or ZooKeeper server.
    pub fn is_server(&self) -> bool {
        matches!(self.kind, ProcessKind::Broker { .. } | ProcessKind::Controller { .. } | ProcessKind::ZooKeeper { .. })
    }

    /// Returns the application's `transactional.id`, if it uses transactions.
    pub fn transactional_id(&self) -> Option<TransactionalId> {
        let transactions = match &self.kind {
            ProcessKind::Producer { transactions, .. } => transactions.as_deref()?,
            ProcessKind::Consumer { transform, .. } => &transform.as_ref()?.transactions,
            _ => return None,
        };
        Some(transactions.id.clone().unwrap_or_else(|| TransactionalId(self.name.as_str().into())))
    }

    /// Returns the selector that scenario files use for this process within its cluster.
    pub fn selector(&self) -> ProcessSelector {
        match self.kind {
            ProcessKind::Broker { broker } => ProcessSelector::Broker(broker),
            ProcessKind::ZooKeeper { sid } => ProcessSelector::ZooKeeper(sid),
            _ => ProcessSelector::Process(self.id),
        }
    }
}

impl Deployment {
    /// Returns the cluster name that prefixes its process names; empty if there is only one cluster.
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
        deployment.add_replacements(scenario);
        for guest in &scenario.guests.processes {
            deployment.add(guest.name.clone(), guest.host, ProcessKind::Guest(guest.clone()));
        }
        for client in scenario.applications.iter().flat_map(|applications| &applications.clients) {
            let name = format!("{}@{}", client.client_id, scenario.topology.site_name_of(client.host));
            let id = ProcessId(deployment.processes.len() as u16);
            let (cluster, _) = unqualified(scenario, &client.client_id);
            deployment.processes.push(Process { id, name, cluster, host: client.host, kind: ProcessKind::Application });
        }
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

    fn add_replacements(&mut self, scenario: &Scenario) {
        let spare = |process: &Process| {
            let ProcessKind::Broker { broker } = process.kind else { return None };
            let host = scenario.cluster_with_id(process.cluster).kafka.broker(broker)?.replacement?;
            let name = format!("{}-replacement", process.name);
            let kind = ProcessKind::Replacement { broker };
            Some(Process { name, host, kind, ..*process })
        };
        for process in self.processes.iter().filter_map(spare).collect::<Vec<_>>() {
            self.processes.push(Process { id: ProcessId(self.processes.len() as u16), ..process });
        }
    }

    fn add(&mut self, name: String, host: HostId, kind: ProcessKind) {
        let id = ProcessId(self.processes.len() as u16);
        self.processes.push(Process { id, name, cluster: ClusterId::default(), host, kind });
    }

    fn add_producers(&mut self, scenario: &Scenario) {
        let of = scenario.workload.producer_count();
        let mut names = SiteNames::default();
        let members = scenario.workload.producers.iter().flat_map(|group| (0..group.count).map(move |at| (group, at)));
        for (ordinal, (group, member)) in (0..).zip(members) {
            let name = names.next("producer", scenario.topology.site_name_of(group.host));
            let config = group.config.clone();
            let topics = scenario.workload.topics_of(group);
            let transactions = group.transactions.as_ref().map(|it| Box::new(of_member(it, member, group.count)));
            let keyless = group.keyless;
            self.add(name, group.host, ProcessKind::Producer { ordinal, of, config, topics, keyless, transactions });
        }
    }

    fn add_consumers(&mut self, scenario: &Scenario) {
        let mut names = SiteNames::default();
        let mut ordinal = 0;
        for group in &scenario.workload.consumers {
            let count = usize::from(group.count);
            let topics = scenario.workload.topics_of(group);
            let mut copies = scenario.copies_to_read();
            copies.retain(|copy| group.topics.is_empty() || topics.contains(&copy.topic.original()));
            for member in 0..group.count {
                let all = scenario.workload.partitions_in(&topics).chain(copies.iter().copied());
                let partitions = if group.group.is_some() {
                    all.collect()
                } else {
                    all.skip(member.into()).step_by(count).collect()
                };
                let name = names.next("consumer", scenario.topology.site_name_of(group.host));
                let config = config_of_member(&group.config, member, group.count);
                let transform = group.transform.as_ref().map(|transform| {
                    let transactions = of_member(&transform.transactions, member, group.count);
                    Box::new(Transform { transactions, ..transform.clone() })
                });
                self.add(
                    name,
                    group.host,
                    ProcessKind::Consumer {
                        ordinal,
                        group: group.group.clone(),
                        partitions,
                        config,
                        closes: group.closes,
                        transform,
                    },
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

    /// Returns the process with this id.
    pub fn process(&self, id: ProcessId) -> Option<&Process> {
        self.processes.get(id.0 as usize)
    }

    /// Returns a process's name, or `?` if it does not exist.
    pub fn name(&self, id: ProcessId) -> &str {
        self.process(id).map_or("?", |process| process.name.as_str())
    }

    /// Returns the id of the process with this name.
    pub fn named(&self, name: &str) -> Option<ProcessId> {
        self.processes.iter().find(|process| process.name == name).map(|process| process.id)
    }

    /// Iterates over the processes of the current cluster.
    pub fn own(&self) -> impl Iterator<Item = &Process> {
        self.processes.iter().filter(|process| process.cluster == self.cluster)
    }

    /// Returns a copy with `cluster` as the current cluster.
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

    /// Returns pairs of clients that represent the same application in two clusters, as (other cluster's, this
    /// cluster's). Only one client of a pair is meant to run. Clients are paired by kind and index. If the scenario has
    /// mirrors, only clusters that a mirror connects to this one are considered.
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

    /// The process that replaces a broker, if the broker has a replacement host.
    pub fn replacement(&self, broker: BrokerId) -> Option<ProcessId> {
        self.own().find(|process| process.kind == ProcessKind::Replacement { broker }).map(|process| process.id)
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

    /// Iterates over the guests.
    pub fn guests(&self) -> impl Iterator<Item = (ProcessId, &Guest)> {
        self.processes.iter().filter_map(|process| match &process.kind {
            ProcessKind::Guest(guest) => Some((process.id, guest)),
            _ => None,
        })
    }

    /// Returns the roles that guests may announce, sorted. [`ProcessSelector::Role`] is an index into them.
    pub fn roles(&self) -> Vec<&str> {
        let mut roles: Vec<&str> = self.guests().flat_map(|(_, guest)| &guest.roles).map(String::as_str).collect();
        roles.sort_unstable();
        roles.dedup();
        roles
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

    /// Iterates over the combined nodes of all clusters as (broker, controller). A combined node is one process in
    /// Kafka and two in the model.
    pub fn combined(&self) -> impl Iterator<Item = (ProcessId, ProcessId)> {
        self.processes.iter().filter_map(|process| {
            let ProcessKind::Broker { broker } = process.kind else { return None };
            let is_same = |other: &&Process| {
                other.cluster == process.cluster && other.kind == (ProcessKind::Controller { node: broker })
            };
            self.processes.iter().find(is_same).map(|controller| (process.id, controller.id))
        })
    }

    /// Returns the other process of a combined node.
    pub fn combined_peer(&self, process: ProcessId) -> Option<ProcessId> {
        self.combined().find_map(|(broker, controller)| match process {
            _ if process == broker => Some(controller),
            _ if process == controller => Some(broker),
            _ => None,
        })
    }

    /// Former name of [`Self::combined_peer`].
    #[doc(hidden)]
    pub fn other_half(&self, process: ProcessId) -> Option<ProcessId> {
        self.combined_peer(process)
    }

    /// Returns each controller's listener address.
    pub fn controller_addresses(&self) -> BTreeMap<BrokerId, Address> {
        self.controllers().map(|(node, process)| (node, Address { process, port: CONTROLLER_PORT })).collect()
    }

    /// Returns each broker's listener address.
    pub fn broker_addresses(&self) -> BTreeMap<BrokerId, Address> {
        self.brokers().map(|(broker, process)| (broker, Address { process, port: KAFKA_PORT })).collect()
    }

    /// The addresses of a connect string, in its order.
    pub fn zookeeper_connect(&self, servers: &[Sid]) -> Vec<Address> {
        let address = |sid: &Sid| self.zookeeper(*sid).map(|process| Address { process, port: ZK_CLIENT_PORT });
        servers.iter().filter_map(address).collect()
    }
}

/// Per-site counters for naming clients.
#[derive(Default)]
struct SiteNames(BTreeMap<String, u32>);

impl SiteNames {
    fn next(&mut self, kind: &str, site: &str) -> String {
        let count = self.0.entry(site.to_owned()).or_default();
        *count += 1;
        format!("{kind}-{site}-{count}")
    }
}
