//! The replicas of `__transaction_state`, and whether they survive the loss of a site.

use std::collections::{BTreeMap, BTreeSet};

use super::Risk;
use crate::scenario::Scenario;
use crate::topology::SiteId;

const FACTOR: &str = "transaction.state.log.replication.factor";

/// The settings of `__transaction_state`, and the brokers that can hold it.
#[derive(Clone, Debug)]
pub struct TransactionLog {
    factor: u32,
    min_isr: u32,
    /// Number of brokers in each site that has any.
    brokers: BTreeMap<SiteId, u32>,
    /// Whether each site is one rack, so that Kafka spreads replicas over the sites.
    has_racks: bool,
}

impl TransactionLog {
    /// Returns the log of the current cluster, if it has transactions.
    pub fn of(scenario: &Scenario) -> Option<Self> {
        let kafka = &scenario.cluster.kafka;
        let config = &kafka.initial_brokers().next().filter(|_| scenario.workload.has_transactions())?.config;
        let mut brokers = BTreeMap::new();
        let mut places = BTreeSet::new();
        for broker in kafka.initial_brokers() {
            let site = scenario.topology.hosts[usize::from(broker.host.0)].site;
            *brokers.entry(site).or_default() += 1;
            places.insert((broker.config.rack.as_ref().map(|rack| &rack.0), site));
        }
        let racks: BTreeSet<_> = places.iter().filter_map(|(rack, _)| *rack).collect();
        let factor = config.transaction_state_log_replication_factor;
        Some(Self {
            factor,
            min_isr: config.transaction_state_log_min_isr.min(factor),
            has_racks: racks.len() == brokers.len() && places.len() == brokers.len(),
            brokers,
        })
    }

    /// Returns whether each site is one rack.
    pub fn has_racks(&self) -> bool {
        self.has_racks
    }

    /// Returns the site that holds the most replicas of some partition, and their number. With racks, Kafka gives
    /// every rack a replica before any gets another (`AdminUtils.assignReplicasToBrokers`, `StripedReplicaPlacer`).
    fn fullest_site(&self, factor: u32, has_racks: bool) -> Option<(SiteId, u32)> {
        let most = |site: SiteId, own: u32| {
            let others =
                |rounds: u32| self.brokers.iter().filter(move |it| *it.0 != site).map(move |it| rounds.min(*it.1));
            let fits = |count: &u32| *count + if has_racks { others(count - 1).sum() } else { 0 } <= factor;
            (1..=own).take_while(fits).last().unwrap_or(0)
        };
        self.brokers.iter().rev().map(|(site, own)| (*site, most(*site, *own))).max_by_key(|(_, count)| *count)
    }

    fn survives_a_site(&self, factor: u32, has_racks: bool) -> bool {
        self.fullest_site(factor, has_racks).is_some_and(|(_, lost)| factor - lost >= self.min_isr)
    }

    /// Returns the property and its lowest value with which the log survives the loss of any site, given one rack per
    /// site. Returns `None` if it does already, or if no value is enough.
    pub fn sufficient_factor(&self) -> Option<(&'static str, u32)> {
        let mut factors = self.factor..=self.brokers.values().sum();
        let found = factors.find(|factor| self.survives_a_site(*factor, true));
        found.filter(|_| !self.survives_a_site(self.factor, self.has_racks)).map(|factor| (FACTOR, factor))
    }

    pub(super) fn risks(&self, scenario: &Scenario) -> impl Iterator<Item = Risk> {
        self.site_loss(scenario).into_iter().chain(self.single_replica())
    }

    fn site_loss(&self, scenario: &Scenario) -> Option<Risk> {
        let Self { factor, min_isr, .. } = *self;
        if self.brokers.len() < 2 || self.survives_a_site(factor, self.has_racks) {
            return None;
        }
        let (site, lost) = self.fullest_site(factor, self.has_racks)?;
        let cause = format!(
            "Without {}, partitions of __transaction_state may keep only {} of {factor} replicas, and \
             transaction.state.log.min.isr is {min_isr}. Their transactions can then neither end nor time out, so \
             read_committed consumers stop, even on healthy partitions.",
            scenario.topology.site_name(site),
            factor - lost
        );
        let fix = match self.sufficient_factor() {
            Some((name, enough)) => {
                let racks = (!self.has_racks).then(|| "broker.rack to each broker's site".to_owned());
                let settings: Vec<_> =
                    (enough > factor).then(|| format!("{name}={enough}")).into_iter().chain(racks).collect();
                format!(
                    "Set {}, and reassign the partitions of an existing __transaction_state.",
                    settings.join(" and ")
                )
            }
            None => format!("Add brokers or a site, until every site has {min_isr} replicas outside it."),
        };
        Some(Risk { id: "transaction-log-site", cause, fix })
    }

    fn single_replica(&self) -> Option<Risk> {
        (self.min_isr == 1 && self.brokers.values().sum::<u32>() >= 3).then(|| Risk {
            id: "transaction-log-min-isr",
            cause:
                "The coordinator may store a commit on one replica of __transaction_state. If that replica loses it, \
                    the transaction can be aborted in some of its partitions."
                    .to_owned(),
            fix: format!(
                "Set transaction.state.log.min.isr=2{}, and min.insync.replicas=2 on an existing __transaction_state.",
                if self.factor < 3 { format!(" and {FACTOR}=3") } else { String::new() }
            ),
        })
    }
}
