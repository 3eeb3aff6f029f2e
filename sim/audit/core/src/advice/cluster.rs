//! The audit's repairs, as candidates for a run: replicas, `min.insync.replicas`, `acks`, voters and failover timeouts.

use std::collections::BTreeSet;

use faultline_analysis::impact::CauseId;
use faultline_report::plan::Plan;
use faultline_report::result::answer::MAX_PASSING_OUTAGE;
use faultline_scenario::Scenario;
use faultline_scenario::census::Census;
use faultline_scenario::fault::{Fault, HostSelector};
use faultline_scenario::schedule::{Schedule, Timed};
use faultline_types::id::{FaultId, HostId, Topic};
use faultline_types::time::Span;

use super::setting::{Change, Property, Setting, Settings};
use crate::change::{self, ASSIGNMENT, BOOTSTRAP, FACTOR, ZOOKEEPER_CONNECT, producer_option};
use crate::failure::Kind;
use crate::layout::{Layout, voters};
use crate::subject::Subject;
use crate::{Goal, remedies, servers};

/// Returns the goal that a run's cluster is repaired for. A cluster in one site was not built to survive its loss.
pub(super) fn goal(cluster: &Scenario) -> Goal {
    let mut survive = vec![Kind::BrokerKilled];
    if Layout::of(cluster).sites.len() > 1 {
        survive.push(Kind::SiteLost);
    }
    Goal { survive, max_outage: MAX_PASSING_OUTAGE, max_lost: 0 }
}

/// Returns the run's cluster as a subject of the audit, with its own faults and clients.
fn subject(cluster: &Scenario) -> Subject {
    Subject { scenario: cluster.clone(), ..Subject::new(cluster, Census::of(cluster)) }
}

/// Returns the alternatives for a cause, the smallest first. Timeouts are chosen to fit into `max_outage`.
pub(super) fn changes(cause: CauseId, settings: &Settings<'_>, max_outage: Span) -> Vec<Change> {
    let cluster = &settings.scenario;
    if !cluster.cluster.has_kafka() {
        return Vec::new();
    }

    let mut alternatives = Vec::new();
    for remedy in remedies(&subject(cluster), &Goal { max_outage, ..goal(cluster) }, cause) {
        let mut change = Change::default();
        for part in remedy {
            match as_settings(&part, settings) {
                Some(own) => {
                    let risk = part.trade_off(cluster);
                    change.settings.extend(own.into_iter().map(|setting| setting.with_risk(risk.clone())));
                }
                None => change.layout.push(part),
            }
        }

        // The audit changes the layout of one cluster at a time, and not that of a migration.
        if change.layout.is_empty() || cluster.others.is_empty() && !cluster.cluster.kafka.migrates() {
            alternatives.push(change);
        }
    }
    alternatives
}

/// A kind of server.
#[derive(Clone, Copy, Debug, serde::Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Server {
    /// A broker.
    Broker,
    /// A ZooKeeper server or a KRaft controller.
    Voter,
}

/// Returns a run with one more server in a site, which may be new.
///
/// # Errors
/// The run has several clusters or a migration, or the result is invalid.
pub fn with_server(plan: &Plan, server: Server, site: &str) -> Result<Plan, String> {
    let cluster = &*plan.scenario;
    if !cluster.cluster.has_kafka() || !cluster.others.is_empty() || cluster.cluster.kafka.migrates() {
        return Err("a server can be added only to a single Kafka cluster without a migration".to_owned());
    }

    let change = match server {
        Server::Broker => servers::broker_in(cluster, site),
        Server::Voter => servers::voter_in(cluster, site),
    };
    let scenario = subject(cluster).with(&[change], &goal(cluster))?.scenario;

    let mut schedule = plan.schedule.clone();
    follow_sites(&mut schedule, cluster, &scenario);
    Ok(Plan { scenario: scenario.into(), seeds: plan.seeds, schedule })
}

/// Makes each crash of a whole site hit the servers that the site has `after` a change. A schedule lists such a crash
/// host by host, so it would follow a server that has moved, and spare a new one.
pub(super) fn follow_sites(schedule: &mut Schedule, before: &Scenario, after: &Scenario) {
    let crashed = |timed: &Timed| match timed.fault {
        Fault::HostCrash { host: HostSelector::Host(host), .. } => Some(host),
        _ => None,
    };
    let original = schedule.faults.clone();
    let mut next_id = original.iter().map(|timed| timed.id.0 + 1).max().unwrap_or(0);

    for crash in &original {
        let Some(host) = crashed(crash) else { continue };
        let site = before.topology.site_name_of(host);
        let [old, new] = [before, after].map(|cluster| servers_in(cluster, site));
        let is_hit = |host: &HostId| original.iter().any(|timed| timed.at == crash.at && crashed(timed) == Some(*host));
        // The crash of the site's first server stands for all of them.
        if old.first() != Some(&host) || !old.iter().all(is_hit) {
            continue;
        }

        let has_left = |host: HostId| after.topology.site_name_of(host) != site && old.contains(&host);
        schedule.faults.retain(|timed| timed.at != crash.at || !crashed(timed).is_some_and(has_left));
        for host in new.difference(&old).filter(|host| !is_hit(host)) {
            let mut added = Timed { id: FaultId(next_id), name: None, ..crash.clone() };
            if let Fault::HostCrash { host: target, .. } = &mut added.fault {
                *target = HostSelector::Host(*host);
            }
            schedule.faults.push(added);
            next_id += 1;
        }
    }
    schedule.faults.sort_by_key(|timed| timed.at);
}

fn servers_in(cluster: &Scenario, site: &str) -> BTreeSet<HostId> {
    let brokers = cluster.cluster.kafka.brokers.iter().map(|broker| broker.host);
    let servers = brokers.chain(voters(cluster).into_iter().map(|(_, host)| host));
    servers.filter(|host| cluster.topology.site_name_of(*host) == site).collect()
}

/// Returns the `--set` arguments that make a change of the audit, if there are any.
fn as_settings(change: &change::Change, settings: &Settings<'_>) -> Option<Vec<Setting>> {
    let workload = &settings.scenario.workload;
    match change {
        change::Change::Setting { key: BOOTSTRAP | ZOOKEEPER_CONNECT, .. } => None,
        change::Change::Setting { key, value } => {
            let property = match (*key, producer_option(key)) {
                (FACTOR, _) => Property::Factor(Topic(0)),
                (_, Some(name)) => Property::Producer(name),
                (name, None) => Property::Server(name),
            };
            Some(vec![settings.setting(property, value)])
        }
        change::Change::TopicSetting { topics, key, value } => {
            let setting = |name: &String| {
                let topic = workload.topic_named(name)?;
                let property = match *key {
                    ASSIGNMENT => return None,
                    // `--set` would place all replicas afresh, which could help by itself.
                    FACTOR if workload.spec(topic).is_some_and(|spec| !spec.assignment.is_empty()) => return None,
                    FACTOR => Property::Factor(topic),
                    name => Property::Override(topic, name),
                };
                Some(settings.setting(property, value))
            };
            topics.iter().map(setting).collect()
        }
        _ => None,
    }
}
