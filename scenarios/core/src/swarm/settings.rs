//! Generates properties from the ranges in their tables.
//!
//! A cluster changes only a few. Many unusual values at once would mostly hide each other's effects.

use faultline_types::draw::{Draw, Table};
use faultline_types::kafka::group::config::Rebalancing;
use faultline_types::kafka::profile::ClientProfile;
use faultline_types::random::{Purpose, Random, named};

use crate::scenario::Scenario;

/// A cluster changes one property in this many.
const RARITY: u64 = 12;

const FLUSH_INTERVAL: &str = "log.flush.interval.ms";
const FLUSHER_PERIOD: &str = "log.flush.scheduler.interval.ms";

/// Gives some properties one of the values that every cluster gets.
pub(super) fn pick<T: Table>(config: &mut T, names: &[&str], random: &mut Random) {
    for name in names {
        let Some((_, Draw::Always(values))) = T::DRAWS.iter().find(|(own, _)| own == name) else {
            unreachable!("the table has no values for `{name}`")
        };
        config.assign(name, &random.pick(values).to_string()).expect("the table's values are valid");
    }
}

/// Changes a few properties of each kind of process.
pub(super) fn generate(scenario: &mut Scenario, config_number: u64) {
    let random = &mut Random::new(config_number, Purpose::World, named("settings"));
    *scenario = scenario.in_each_cluster(|one| {
        of_servers(one, random);
        of_clients(one, random);
    });
    // Flows between the same clusters share their workers.
    let changes = Changes::generate(Default::default(), random);
    for mirror in &mut scenario.mirrors {
        changes.apply(&mut mirror.config.connect);
    }
}

fn of_servers(scenario: &mut Scenario, random: &mut Random) {
    let (kafka, zookeeper) = (&mut scenario.cluster.kafka, &mut scenario.cluster.zookeeper);
    let mut changes = Changes::generate(kafka.broker_defaults(), random);
    if zookeeper.servers.is_empty() {
        changes.remove("zookeeper.");
    } else {
        Changes::generate(Default::default(), random).apply(&mut zookeeper.config);
    }
    for broker in &mut kafka.brokers {
        changes.apply(&mut broker.config);
    }
    if let Some(quorum) = &mut kafka.quorum {
        Changes::generate(Default::default(), random).apply(&mut quorum.config);
    }
}

/// Changes Java's clients. The other libraries lack many of the properties.
fn of_clients(scenario: &mut Scenario, random: &mut Random) {
    let (kafka, workload) = (&scenario.cluster.kafka, &mut scenario.workload);
    let of_producers = Changes::generate(kafka.producer_defaults_of(ClientProfile::Java, false), random);
    for entry in workload.producers.iter_mut().filter(|it| it.config.client == ClientProfile::Java) {
        of_producers.apply(&mut entry.config);
    }

    let mut of_consumers = Changes::generate(kafka.consumer_defaults_of(ClientProfile::Java, false), random);
    // With KIP-848, the brokers set the interval.
    if workload.consumers.iter().any(|it| it.config.rebalancing() == Rebalancing::Consumer) {
        of_consumers.remove("heartbeat.interval.ms");
    }
    for entry in workload.consumers.iter_mut().filter(|it| it.config.client == ClientProfile::Java) {
        of_consumers.apply(&mut entry.config);
        if let Some(transform) = &mut entry.transform {
            of_producers.apply(&mut transform.producer);
        }
    }
}

/// New values for some properties of one table.
struct Changes<T> {
    defaults: T,
    /// The row and the value of each.
    values: Vec<(usize, String)>,
}

impl<T: Table> Changes<T> {
    fn generate(defaults: T, random: &mut Random) -> Self {
        let mut values: Vec<(usize, String)> = Vec::new();
        for (row, (name, draw)) in T::DRAWS.iter().enumerate() {
            // A flush interval has no effect without the flusher, so that gets the same period.
            if *name == FLUSHER_PERIOD {
                if let Some((_, value)) = values.iter().find(|(earlier, _)| T::DRAWS[*earlier].0 == FLUSH_INTERVAL) {
                    values.push((row, value.clone()));
                }
                continue;
            }

            // Each other row takes one word, so that a new range leaves the other rows' values as they are.
            let word = random.word();
            if !word.is_multiple_of(RARITY) {
                continue;
            }
            let own = &mut Random::new(word, Purpose::World, 0);
            match *draw {
                Draw::OneOf(all) => values.push((row, (*own.pick(all)).to_owned())),
                Draw::Between(low, high) => values.push((row, rounded(own.log_uniform(low, high)).to_string())),
                Draw::Always(_) | Draw::Coupled | Draw::Never(_) => {}
            }
        }
        Self { defaults, values }
    }

    fn remove(&mut self, prefix: &str) {
        self.values.retain(|(row, _)| !T::DRAWS[*row].0.starts_with(prefix));
    }

    /// Sets those that still have their defaults. The base scenario has its reasons for any other value.
    fn apply(&self, config: &mut T) {
        let (defaults, current) = (self.defaults.current(), config.current());
        for (row, value) in &self.values {
            if current[*row] == defaults[*row] {
                config.assign(T::DRAWS[*row].0, value).expect("the table's values are valid");
            }
        }
    }
}

/// Rounds down to two significant digits, which keeps scenario files readable.
fn rounded(value: u64) -> u64 {
    let unit = 10u64.pow(value.max(10).ilog10() - 1);
    value / unit * unit
}
