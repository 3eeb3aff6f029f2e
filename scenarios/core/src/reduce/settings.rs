//! The non-default settings of a scenario, which can be reset one at a time.

use faultline_types::defect::{Defect, Defects};
use faultline_types::kafka::config::{BrokerConfig, ConsumerConfig, ProducerConfig};
use faultline_types::kafka::kraft::config::QuorumConfig;
use faultline_types::kafka::profile::ClientProfile;
use faultline_types::options::OptionInfo;
use faultline_types::time::Span;
use faultline_types::zk::config::ZooKeeperConfig;

use super::applications::{self, Application, Part};
use crate::clients::CLIENT;
use crate::cluster::FIXED;
use crate::expect::Expect;
use crate::expect::impact::FigureBound;
use crate::monitoring::Monitoring;
use crate::netem::Netem;
use crate::scenario::{Restart, Scenario, Tcp};
use crate::topology::{Clock, Disk, Host, Topology};
use crate::units::Share;
use crate::workload::ClientGroup;

/// A setting that differs from its default.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Setting {
    /// An option of all brokers.
    Broker(&'static str),
    /// An option of the ZooKeeper servers.
    ZooKeeper(&'static str),
    /// An option that only KRaft mode has.
    Quorum(&'static str),
    /// An option of the producer entry with this index.
    Producer(usize, &'static str),
    /// An option of the consumer entry with this index.
    Consumer(usize, &'static str),
    /// Kafka's version. Resetting it keeps its known bugs as explicit flags.
    KafkaVersion,
    /// ZooKeeper's version. Resetting it keeps its known bugs as explicit flags.
    ZooKeeperVersion,
    /// An enabled known bug of Kafka.
    KafkaDefect(Defect),
    /// An enabled known bug of ZooKeeper.
    ZooKeeperDefect(Defect),
    /// An expectation, by list (steady state, throughout, at end, totals, checks) and index.
    Expectation(usize, usize),
    /// The bound on acknowledged records that may be lost.
    PermittedLosses,
    /// An expected invariant violation, by index.
    KnownBreach(usize),
    /// The restart policy, and the supervisor's timers.
    Supervisor,
    /// Process start-up time.
    StartUp,
    /// Kernel TCP settings.
    Tcp,
    /// The monitors.
    Monitoring,
    /// Operator actions after the faults.
    Rollback,
    /// Disk, clock and thread settings of the host with this index.
    Host(usize),
    /// All settings of a link except its delay.
    Link(usize),
    /// The network within a site.
    Lan,
    /// The network within a host.
    Loopback,
    /// Load skew towards the hottest partition.
    Skew,
    /// Consumers' polling of log end offsets.
    EndOffsets,
    /// Automatic topic creation.
    AutoCreation,
    /// A property of the named topic with this index.
    Topic(usize, String),
    /// The assignment of the named topic with this index.
    Assignment(usize),
    /// The replacement host of the broker with this index.
    Replacement(usize),
    /// A part of a transactional application.
    Transactions(Application, Part),
}

impl Scenario {
    /// Returns all non-default settings, except sizes, times and the schedule.
    pub fn settings(&self) -> Vec<Setting> {
        let mut all = vec![Setting::KafkaVersion, Setting::ZooKeeperVersion];
        if crate::hosted::code_of(self).is_some() {
            // The jars decide the version, and each of its bug flags would cost a run.
            all.clear();
        }
        all.extend(self.cluster.kafka.defects.iter().map(Setting::KafkaDefect));
        all.extend(self.cluster.zookeeper.defects.iter().map(Setting::ZooKeeperDefect));
        let Expect { steady_state, throughout, at_end, totals, checks, .. } = &self.expect;
        let expectations = [steady_state.len(), throughout.len(), at_end.len(), totals.len(), checks.len()];
        for (list, length) in expectations.into_iter().enumerate() {
            // Go backwards, so that removing one does not shift the remaining indices.
            all.extend((0..length).rev().map(|index| Setting::Expectation(list, index)));
        }
        let figures = self.expect.guests.iter().enumerate().rev().filter(|(_, it)| FigureBound::load(it).is_some());
        all.extend(figures.map(|(index, _)| Setting::Expectation(expectations.len(), index)));
        all.extend((0..self.expect.known_breaches.len()).rev().map(Setting::KnownBreach));
        all.extend([Setting::PermittedLosses, Setting::Supervisor, Setting::StartUp, Setting::Tcp]);
        all.extend([Setting::Monitoring, Setting::Rollback, Setting::Lan, Setting::Loopback]);
        all.extend((0..self.topology.hosts.len()).map(Setting::Host));
        all.extend((0..self.topology.links.len()).map(Setting::Link));
        all.extend([Setting::Skew, Setting::EndOffsets, Setting::AutoCreation]);
        for (index, topic) in self.workload.named_topics.iter().enumerate() {
            all.extend(topic.properties.keys().map(|name| Setting::Topic(index, name.clone())));
            all.extend((!topic.assignment.is_empty()).then_some(Setting::Assignment(index)));
        }
        let brokers = self.cluster.kafka.brokers.iter().enumerate();
        all.extend(brokers.filter_map(|(index, broker)| broker.replacement.map(|_| Setting::Replacement(index))));
        let names = |table: Vec<OptionInfo>| table.into_iter().map(|option| option.name);
        let broker = names(BrokerConfig::table()).filter(|name| *name != "broker.id");
        all.extend(broker.map(Setting::Broker));
        all.extend(names(ZooKeeperConfig::table()).map(Setting::ZooKeeper));
        if self.cluster.kafka.quorum.is_some() {
            all.extend(names(QuorumConfig::table()).map(Setting::Quorum));
        }
        // These change the defaults of the clients' options, so they come first, as `client` does in its tables.
        all.extend(applications::parts(&self.workload).into_iter().map(|(of, part)| Setting::Transactions(of, part)));
        for entry in 0..self.workload.producers.len() {
            all.extend(names(ProducerConfig::table()).map(|name| Setting::Producer(entry, name)));
        }
        for entry in 0..self.workload.consumers.len() {
            all.extend(names(ConsumerConfig::table()).map(|name| Setting::Consumer(entry, name)));
        }
        all.retain(|setting| {
            let mut reset = self.clone();
            setting.reset(&mut reset);
            reset != *self
        });
        all
    }
}

impl Setting {
    /// Resets the setting to its default.
    pub fn reset(&self, scenario: &mut Scenario) {
        let Scenario { cluster, workload, topology, expect, .. } = scenario;
        match self {
            Self::Broker(name) => {
                let default = value_of(cluster.kafka.broker_defaults().values(), name);
                for broker in &mut cluster.kafka.brokers {
                    set(name, &default, |name, value| broker.config.set(name, value).is_ok());
                }
            }
            Self::ZooKeeper(name) => {
                let default = value_of(cluster.zookeeper.server_defaults().values(), name);
                set(name, &default, |name, value| cluster.zookeeper.config.set(name, value).is_ok());
            }
            Self::Quorum(name) => {
                let default = value_of(QuorumConfig::default().values(), name);
                if let Some(quorum) = &mut cluster.kafka.quorum {
                    set(name, &default, |name, value| quorum.set(name, value).is_ok());
                }
            }
            Self::Producer(entry, name) => match workload.producers.get_mut(*entry) {
                Some(entry) if *name == CLIENT => entry.set_client(&cluster.kafka, ClientProfile::default()),
                Some(ClientGroup { config, transactions, .. }) => {
                    let defaults = cluster.kafka.producer_defaults_of(config.client, transactions.is_some());
                    set(name, &value_of(defaults.values(), name), |name, value| config.set(name, value).is_ok());
                }
                None => {}
            },
            Self::Consumer(entry, name) => match workload.consumers.get_mut(*entry) {
                Some(entry) if *name == CLIENT => entry.set_client(&cluster.kafka, ClientProfile::default()),
                Some(ClientGroup { config, transform, .. }) => {
                    let defaults = cluster.kafka.consumer_defaults_of(config.client, transform.is_some());
                    set(name, &value_of(defaults.values(), name), |name, value| config.set(name, value).is_ok());
                    cluster.kafka.drop_unsupported_options(config);
                }
                None => {}
            },
            Self::Transactions(application, part) => part.reset(*application, scenario),
            Self::KafkaVersion => FIXED.clone_into(&mut cluster.kafka.version),
            Self::ZooKeeperVersion => FIXED.clone_into(&mut cluster.zookeeper.version),
            Self::KafkaDefect(defect) => cluster.kafka.defects = without(cluster.kafka.defects, *defect),
            Self::ZooKeeperDefect(defect) => cluster.zookeeper.defects = without(cluster.zookeeper.defects, *defect),
            Self::Expectation(list, index) => {
                let Expect { steady_state, throughout, at_end, totals, checks, guests, .. } = expect;
                match list {
                    0 => remove(steady_state, *index),
                    1 => remove(throughout, *index),
                    2 => remove(at_end, *index),
                    3 => remove(totals, *index),
                    4 => remove(checks, *index),
                    _ => remove(guests, *index),
                }
            }
            Self::PermittedLosses => expect.permitted_losses = None,
            Self::KnownBreach(index) => remove(&mut expect.known_breaches, *index),
            Self::Supervisor => {
                crate::extras::set_supervision(&mut cluster.kafka, Default::default());
                scenario.supervisor = Restart::default();
            }
            Self::StartUp => (scenario.start_up, scenario.broker_start_up) = Default::default(),
            Self::Tcp => scenario.tcp = Tcp::default(),
            Self::Monitoring => scenario.monitoring = Monitoring::default(),
            Self::Rollback => scenario.rollback.restart.clear(),
            Self::Host(index) => {
                if let Some(host) = topology.hosts.get_mut(*index) {
                    (host.disk, host.clock) = (Disk::default(), Clock::default());
                    host.thread_delay = Host::THREAD_DELAY;
                    host.tcp = None;
                }
            }
            Self::Link(index) => {
                if let Some(link) = topology.links.get_mut(*index) {
                    link.netem = Netem::delay(link.netem.delay);
                }
            }
            Self::Lan => topology.lan = Netem::delay(Topology::LAN_DELAY),
            Self::Loopback => topology.loopback = Netem::delay(Topology::LOOPBACK_DELAY),
            Self::Skew => workload.skew = Share::NONE,
            Self::EndOffsets => workload.end_offsets_every = None::<Span>,
            Self::AutoCreation => workload.auto_create_topics = false,
            Self::Topic(index, name) => {
                workload.named_topics.get_mut(*index).and_then(|topic| topic.properties.remove(name));
            }
            Self::Assignment(index) => {
                workload.named_topics.get_mut(*index).into_iter().for_each(|it| it.assignment.clear());
            }
            Self::Replacement(index) => {
                cluster.kafka.brokers.get_mut(*index).into_iter().for_each(|it| it.replacement = None);
            }
        }
    }
}

fn value_of(values: Vec<(&'static str, String)>, name: &str) -> String {
    values.into_iter().find(|(option, _)| *option == name).map(|(_, value)| value).unwrap_or_default()
}

/// Resets an option to its default by calling `set`, which must accept the value.
fn set(name: &str, default: &str, set: impl FnOnce(&str, &str) -> bool) {
    let taken = set(name, default);
    assert!(taken, "`{name}` refuses its own default `{default}`");
}

fn without(defects: Defects, gone: Defect) -> Defects {
    defects.iter().filter(|defect| *defect != gone).collect()
}

fn remove<T>(list: &mut Vec<T>, index: usize) {
    if index < list.len() {
        list.remove(index);
    }
}
