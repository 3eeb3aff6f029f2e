//! Imports the description of a live cluster as a scenario and a census.

mod listeners;
mod migration;
mod properties;
mod voter_lists;

use std::collections::BTreeSet;

use faultline_import::{self as import, Answers, DescribedPartition, Import, LIVE_TOPICS, Remark, Sorted, borrowed};
use faultline_scenario::census::{CensusPartition, Fact, Origin, Platform, Unread};
use faultline_scenario::not_simulated::first_few;
use faultline_scenario::{NotSimulated, start};
use faultline_types::id::BrokerId;
use faultline_types::kafka::dynamic_config::UNCLEAN_ELECTION;
use faultline_types::kafka::start::GroupStart;
use faultline_types::time::Span;

use crate::describe::{Description, Partition, Permission};

/// Longest time that a run spends on building up a real group's lag. The real load is often far above the simulated one.
const MAX_LAG_TIME: Span = Span::from_secs(120);
/// The origin of the facts.
const PLACE: &str = "the running cluster";
const TRANSACTIONS: &str = "transaction.version";
const ELIGIBLE_REPLICAS: &str = "eligible.leader.replicas.version";

/// Imports a live cluster under a name. `files` may add clients, MirrorMaker or a `zoo.cfg`. With `keeps_racks`, the
/// user has chosen the sites, and the brokers' racks stay as they are.
///
/// # Errors
/// A file is invalid or describes brokers too, or a setting of the cluster cannot be simulated.
pub fn cluster(
    live: &Description,
    name: &str,
    files: &Sorted,
    mut answers: Answers,
    keeps_racks: bool,
) -> Result<Import, String> {
    let mut excess = files.brokers.iter().chain(&files.descriptions).chain(&files.deployments).chain(&files.topics);
    if let Some((file, _)) = excess.next() {
        let what = "--bootstrap-server reads the brokers and topics; leave this file out";
        return Err(format!("{file}: {what}"));
    }
    if live.brokers.is_empty() {
        return Err("the cluster lists no live broker".to_owned());
    }

    let line = live.release.as_ref().filter(|_| answers.kafka.is_none());
    let detected = line.and_then(|line| Some((line, migration::version(line, live)?)));
    answers.kafka = answers.kafka.or(detected.map(|(_, version)| version));
    let brokers = properties::broker_files(live);
    let all = import::Files {
        brokers: &borrowed(&brokers),
        ensembles: &borrowed(&files.ensemble),
        mirror_makers: &borrowed(&files.mirror_makers),
        ..import::Files::default()
    };
    let mut imported = import::live_cluster(&all, &answers).map_err(|errors| import::lines(&errors))?;
    for (name, topic) in &live.topics {
        let placement: Result<_, _> = topic.partitions.values().map(|real| census_partition(real, live)).collect();
        let placement = placement.map_err(|why| format!("topic {name}: {why}"))?;
        import::add_live_topic(&mut imported, name, &topic.properties, placement);
    }
    let mut import = files.with_clients(imported, name)?;
    // The user has no such files in which to look up a line.
    let generated: Vec<String> = brokers.into_iter().map(|(name, _)| name).chain([LIVE_TOPICS.to_owned()]).collect();
    import.remarks.iter_mut().for_each(|remark| remark.omit_line_in(&generated));
    "Imported from a live cluster.".clone_into(&mut import.scenario.description);
    if let Some((line, _)) = detected {
        let version = &import.scenario.cluster.kafka.version;
        let text = format!("Kafka {version}, since the brokers report only {line} (change with --kafka-version)");
        import.remarks.push(Remark::assumed(text));
    }
    if live.voters.keys().any(|id| !live.brokers.contains_key(id)) {
        // A controller takes the default from its own file (`ConfigurationControlManager.getTopicConfig`).
        if !live.brokers.values().all(|broker| broker.dynamic.contains(UNCLEAN_ELECTION)) {
            import.censuses[0].origins.insert(Fact::UncleanElection, Origin::Assumed);
        }
        let text = "the controllers have the brokers' settings, since theirs were not read";
        import.remarks.push(Remark::assumed(text.to_owned()));
    }
    if keeps_racks {
        import.keep_racks();
    }
    let census = &mut import.censuses[0];
    census.platform = platform(live);
    for (_, origin) in census.origins.iter_mut().filter(|(fact, _)| **fact != Fact::Acks) {
        if *origin != Origin::Assumed && !matches!(origin, Origin::Read(flag) if flag.starts_with("--")) {
            *origin = Origin::Read(PLACE.to_owned());
        }
    }
    apply_features(live, &mut import);
    voter_lists::apply(live, &mut import);
    apply_state(live, &mut import);
    migration::apply(live, &mut import);
    apply_groups(live, &mut import);
    report_missing(live, &mut import);
    report_denied(live, &mut import);
    Ok(import)
}

/// Imports a live cluster as `--bootstrap-server` does without any other flag.
///
/// # Errors
/// A setting of the cluster cannot be simulated.
pub fn with_defaults(live: &Description) -> Result<Import, String> {
    cluster(live, "imported", &Sorted::default(), Answers::default(), false)
}

fn census_partition(real: &Partition, live: &Description) -> Result<CensusPartition, String> {
    let ids = |ids: &[i32]| Vec::from_iter(ids.iter().copied().map(BrokerId));
    let impaired = Vec::from_iter(real.impaired.iter().map(|(id, impairment)| (BrokerId(*id), *impairment)));

    // A broker that has just stopped may still be in the ISR. So may an impaired one, which leaves it unless it is the last.
    let mut offline = ids(&real.isr);
    offline.retain(|id| !live.brokers.contains_key(&id.0));
    let with_impaired = Vec::from_iter(offline.iter().copied().chain(impaired.iter().map(|(id, _)| *id)));
    if real.isr.iter().any(|id| !with_impaired.contains(&BrokerId(*id))) {
        offline = with_impaired;
    }

    let described = DescribedPartition {
        replicas: ids(&real.replicas),
        isr: ids(&real.isr),
        leader: Some(BrokerId(real.leader)),
        offline,
        adding: ids(&real.adding),
        removing: ids(&real.removing),
        observers: Vec::new(),
        eligible: ids(&real.eligible),
    };
    let lag = real.lag.iter().map(|(id, bytes)| (BrokerId(*id), *bytes)).collect();
    Ok(CensusPartition { size: real.size, lag, impaired, ..described.into_census()? })
}

/// Records the state of the servers and of the links between them.
fn apply_state(live: &Description, Import { scenario, censuses, .. }: &mut Import) {
    let stopped = live.stopped_voters.iter().copied().map(BrokerId);
    let mut state = start::clear(scenario).unwrap_or_default();
    state.stopped.extend(stopped.clone());
    start::set(scenario, state);
    censuses[0].add_stopped(stopped, scenario, PLACE);

    let reading = &mut censuses[0].reading;
    reading.is_live = true;
    reading.has_lost_quorum = live.lost_quorum.is_some();
    reading.unanswered = live.unanswered.iter().map(|(id, why)| (BrokerId(*id), why.clone())).collect();
    reading.broken_links = live.broken_links.iter().map(|(from, to)| (BrokerId(*from), BrokerId(*to))).collect();
    reading.working_links = live.working_links.iter().map(|(from, to)| (BrokerId(*from), BrokerId(*to))).collect();
    reading.stuck_partitions.clone_from(&live.stuck_partitions);
    reading.lacks_watermarks = live.lacks_watermarks;
    reading.unknown_watermarks = live.unknown_watermarks.iter().map(|(id, why)| (BrokerId(*id), why.clone())).collect();
    reading.listeners = listeners::of(live);
    reading.throttles = live.throttles().into_iter().map(|(id, rate)| (BrokerId(id), rate)).collect();
    if let Some(problem) = &live.disagreement {
        let remedy = "Waiting helps only if the controller can reach both: check that, and read the cluster again.";
        censuses[0].add_unread(Unread::new(PLACE, problem, remedy).hiding([Fact::Placement]));
    }
    // The new leader hides the cause of the election, such as a cut between the other voters.
    if live.has_new_controller {
        let problem = "the controllers held an election while it was read";
        let remedy = "Find out why, and read the cluster again once they have settled.";
        censuses[0].add_unread(Unread::new(PLACE, problem, remedy).hiding([Fact::Quorum]));
    }
    censuses[0].controller = live.controller.map(BrokerId);
    censuses[0].write_rates =
        live.brokers.iter().filter_map(|(id, it)| Some((BrokerId(*id), it.write_rate?))).collect();
}

/// Records all groups, and gives those that the clients' files name their lag.
fn apply_groups(live: &Description, Import { scenario, censuses, remarks, .. }: &mut Import) {
    censuses[0].groups.clone_from(&live.groups);
    censuses[0].groups_error.clone_from(&live.groups_error);
    if let Some(why) = &live.groups_error {
        remarks.push(Remark::notice(format!("warning: the groups' offsets were not read: {why}")));
    }

    let mut state = start::clear(scenario).unwrap_or_default();
    for name in scenario.workload.groups().iter().map(ToString::to_string) {
        let Some(lags) = live.groups.get(&name) else { continue };
        let real = lags.values().copied().fold(0, u64::saturating_add);
        let mut lag = real;
        while start::group_pause(scenario, &name, lag) > MAX_LAG_TIME {
            lag /= 2;
        }
        if lag < real {
            let text = format!("group {name} starts {lag} records behind instead of {real}, to keep the warm-up short");
            remarks.push(Remark::assumed(text));
        }
        state.groups.insert(name, GroupStart { lag, is_stopped: false });
    }
    start::set(scenario, state);
}

/// Makes the facts unread that the credentials may not read.
fn report_denied(live: &Description, Import { censuses, remarks, .. }: &mut Import) {
    let mut deny = |permission: &str, missing: &str, facts: &[Fact]| {
        let problem = format!("the credentials lack {permission}, so {missing} were not read");
        remarks.push(Remark::notice(format!("warning: {problem}")));
        let remedy = format!("Allow {permission}, or pass other credentials with --command-config.");
        censuses[0].add_unread(Unread::new(PLACE, problem, remedy).hiding(facts.iter().copied()));
    };
    for permission in &live.denied {
        match permission {
            Permission::BrokerConfigs => {
                let facts = [Fact::MinIsr, Fact::UncleanElection, Fact::Quorum];
                deny("DescribeConfigs on the cluster", "the brokers' settings", &facts);
            }
            // Only the logs show whether Metadata has left topics out.
            Permission::Cluster => {
                let missing = "the logs, the reassignments and the quorum";
                deny("Describe on the cluster", missing, &[Fact::Placement, Fact::Quorum]);
            }
        }
    }
    if !live.hidden.is_empty() {
        let names = first_few(&Vec::from_iter(&live.hidden));
        deny(&format!("Describe on {names}"), "those partitions", &[Fact::Placement]);
    }
    if !live.without_properties.is_empty() {
        let permission = format!("DescribeConfigs on {}", first_few(&live.without_properties));
        deny(&permission, "those settings", &[Fact::MinIsr, Fact::UncleanElection]);
    }
}

/// Recognises a platform by the names that it gives to brokers.
fn platform(live: &Description) -> Platform {
    let advertised = live.brokers.values().filter_map(|broker| broker.properties.get("advertised.listeners"));
    let mut names = live.brokers.values().map(|broker| &broker.host).chain(advertised);
    let found = names.find_map(|name| match name {
        _ if name.contains(".kafka.") && name.contains(".amazonaws.com") => Some(Platform::Msk),
        _ if name.contains("-kafka-brokers.") => Some(Platform::Strimzi),
        _ => None,
    });
    found.unwrap_or_default()
}

/// Applies the finalised features, which an upgraded cluster keeps until an operator raises them.
fn apply_features(live: &Description, Import { scenario, remarks, .. }: &mut Import) {
    let kafka = &mut scenario.cluster.kafka;
    if !kafka.is_kraft() || live.features.is_empty() {
        return;
    }
    let level = |name: &str| live.features.get(name).map_or(0, |level| level.unsigned_abs());
    let rules = kafka.kraft_release().rules();
    let transactions = level(TRANSACTIONS);
    if rules.transaction_v2 && transactions < 2 {
        kafka.brokers.iter_mut().for_each(|broker| broker.config.transaction_version = Some(transactions));
        remarks.push(Remark::notice(format!("{TRANSACTIONS} is {transactions}, so transactions use protocol 1")));
    }
    let eligible = level(ELIGIBLE_REPLICAS);
    if rules.eligible_replicas != (eligible > 0) {
        let (real, simulated) = if eligible > 0 { ("with", "without") } else { ("without", "with") };
        remarks.push(Remark::notice(format!(
            "warning: {ELIGIBLE_REPLICAS} is {eligible}, but Kafka {} is simulated {simulated} eligible leader \
             replicas, so elections after the loss of a whole ISR differ",
            kafka.version
        )));
        let feature = format!("this version {real} eligible leader replicas");
        scenario.add_not_simulated([NotSimulated::new(ELIGIBLE_REPLICAS, &feature)]);
    }
}

/// Reports the brokers and topics that the cluster has but could not describe.
fn report_missing(live: &Description, Import { censuses, remarks, .. }: &mut Import) {
    let replicas = live.topics.values().flat_map(|topic| topic.partitions.values()).flat_map(|it| &it.replicas);
    let mut roles = live.brokers.values().filter_map(|broker| broker.properties.get("process.roles"));
    let are_combined = roles.any(|roles| roles.contains("controller"));
    let expected = replicas.chain(live.voters.keys().filter(|_| are_combined));
    let stopped: BTreeSet<&i32> = expected.filter(|id| !live.brokers.contains_key(id)).collect();
    for id in stopped {
        let what = format!("{id} is not running and is left out; start it, and read the cluster again");
        remarks.push(Remark::notice(format!("warning: broker {what}")));
        censuses[0].guess(format!("Broker {what}."));
    }
    if !live.unreadable.is_empty() {
        let problem = format!("it did not describe {}", first_few(&live.unreadable));
        let unread = Unread::new(PLACE, problem, "Check the ACLs and the controller, and read it again.");
        remarks.push(Remark::notice(format!("warning: {unread}")));
        censuses[0].add_unread(unread.hiding([Fact::Placement]));
    }
}

#[test]
fn a_live_import_keeps_internal_topics_features_and_stopped_brokers() {
    use crate::describe::{Broker, Topic};

    let properties = [("process.roles", "broker"), ("node.id", "1"), ("min.insync.replicas", "3")];
    let properties = properties.map(|(name, value)| (name.to_owned(), value.to_owned())).into();
    let topic = |name: &str, leader, replicas, isr| {
        (
            name.to_owned(),
            Topic {
                partitions: [(0, Partition { leader, replicas, isr, ..Partition::default() })].into(),
                ..Topic::default()
            },
        )
    };
    let live = Description {
        brokers: [(1, Broker { properties, ..Broker::default() })].into(),
        voters: [(9, Some("controller:9093".to_owned()))].into(),
        topics: [topic("orders", 1, vec![2, 1], vec![2, 1]), topic("__consumer_offsets", -1, vec![2], vec![2])].into(),
        release: Some("4.1".to_owned()),
        features: [("metadata.version".to_owned(), 27)].into(),
        ..Description::default()
    };
    let Import { scenario, censuses, .. } = with_defaults(&live).unwrap();
    let [broker] = &scenario.cluster.kafka.brokers[..] else { panic!("a broker was added") };
    assert_eq!((broker.config.transaction_version, broker.config.offsets_topic_replication_factor), (Some(0), 1));
    assert_eq!(scenario.not_simulated[0].setting, ELIGIBLE_REPLICAS);
    let section = censuses[0].to_yaml(&scenario);
    for expected in ["(2),1", "offline:2", "Broker 2 is not running"] {
        assert!(section.contains(expected), "{expected}: {section}");
    }
}

#[test]
fn a_missing_permission_or_a_stopped_voter_reaches_the_import() {
    use crate::describe::{Broker, Topic};

    let partition =
        Partition { leader: 2, replicas: vec![1, 2], isr: vec![2], size: 9, lag: vec![(1, 5)], ..Partition::default() };
    let live = Description {
        brokers: [1, 2].map(|id| (id, Broker { host: format!("k{id}"), port: 9092, ..Broker::default() })).into(),
        voters: [7, 8, 9].map(|id| (id, None)).into(),
        stopped_voters: [8].into(),
        topics: [("orders".to_owned(), Topic { partitions: [(0, partition)].into(), ..Topic::default() })].into(),
        hidden: ["secret".to_owned()].into(),
        denied: [Permission::BrokerConfigs].into(),
        ..Description::default()
    };
    let Import { scenario, censuses, .. } = with_defaults(&live).unwrap();
    let state = start::of(&scenario).unwrap();
    assert_eq!(state.stopped, [BrokerId(8)].into());
    assert_eq!(state.partitions["orders"][&0].lag, [(BrokerId(1), 5)].into());
    for fact in [Fact::MinIsr, Fact::Placement] {
        assert!(matches!(censuses[0].origin(fact, &scenario), Origin::Unread(_)), "{fact:?}");
    }
}

#[test]
fn a_simulated_group_starts_with_its_real_lag_up_to_a_limit() {
    let lag_and_remarks = |real: u64| {
        let mut import = Import::of(faultline_scenario::Scenario::library("three-zones").unwrap());
        let groups = [("orders".to_owned(), [("a".to_owned(), real - 1), ("b".to_owned(), 1)].into())].into();
        apply_groups(&Description { groups, ..Description::default() }, &mut import);
        (start::of(&import.scenario).unwrap().groups["orders"].lag, import.remarks.len())
    };
    assert_eq!(lag_and_remarks(600), (600, 0));
    assert!(matches!(lag_and_remarks(u64::MAX), (600..1_000_000, 1)));
}
