//! The facts and guesses about a cluster's servers that its census needs.

use std::collections::{BTreeMap, BTreeSet};

use faultline_scenario::census::{Census, Fact, MigrationSettings, Origin, Platform};
use faultline_scenario::not_simulated::first_few;
use faultline_scenario::scenario::Scenario;
use faultline_types::id::{BrokerId, HostId};

use super::statements::Setting;
use crate::assemble::kraft;
use crate::kubernetes::scheduling::Basis;
use crate::place::site_groups;
use crate::properties::address::Endpoint;
use crate::properties::brokers::{BrokerFile, Id};
use crate::properties::unmodelled::Unmodelled;
use crate::{Answers, Note, Place, Remark, Sites};

/// A scenario with all that its input says beyond it.
#[derive(Clone, Debug)]
pub struct Import {
    /// The clusters, healthy and small enough to run.
    pub scenario: Scenario,
    /// The census of each cluster, in the order of their ids.
    pub censuses: Vec<Census>,
    /// The remarks to print.
    pub remarks: Vec<Remark>,
    /// The addresses of each cluster's brokers; empty if no files describe them.
    pub(crate) listeners: Vec<Vec<(BrokerId, Endpoint)>>,
    /// The notes on each cluster's files; empty if there are none.
    pub(crate) notes: Vec<Vec<Note>>,
    /// The properties of each cluster's servers that the models ignore; empty if no files describe them.
    pub(crate) unmodelled: Vec<Unmodelled>,
}

impl Import {
    /// Wraps a scenario and the census of each of its clusters.
    pub fn new(scenario: Scenario, censuses: Vec<Census>) -> Self {
        Self {
            scenario,
            censuses,
            remarks: Vec::new(),
            listeners: Vec::new(),
            notes: Vec::new(),
            unmodelled: Vec::new(),
        }
    }

    /// Returns the index of the first cluster that files describe. It gets the findings that name no cluster.
    pub(crate) fn first_described(&self) -> usize {
        self.censuses.iter().position(|census| !census.is_assumed).unwrap_or(0)
    }

    /// Drops the guess that some racks are one site, since the user has said what the sites are.
    pub fn keep_racks(&mut self) {
        for census in &mut self.censuses {
            census.site_groups.clear();
        }
        self.remarks.retain(|remark| !remark.to_string().ends_with("(change with --sites rack)"));
    }

    /// Wraps a scenario about which nothing more is known.
    pub fn of(scenario: Scenario) -> Self {
        let censuses = scenario.cluster_ids().map(|id| Census::of(&scenario.seen_from(id))).collect();
        Self::new(scenario, censuses)
    }
}

/// Facts about the servers of one cluster, collected while it is assembled.
#[derive(Clone, Debug, Default)]
pub(crate) struct Evidence {
    /// `FILE:LINE` of the mirror's address for the cluster, if no file describes its servers.
    pub(crate) assumed_at: Option<String>,
    pub(crate) platform: Platform,
    pub(crate) migration: MigrationSettings,
    /// Whether the logs of any broker end with its pod.
    pub(crate) has_ephemeral_storage: bool,
    /// Whether a broker's image or operator shows that it is Confluent Server.
    pub(crate) is_confluent_server: bool,
    pub(crate) listeners: Vec<(BrokerId, Endpoint)>,
    pub(crate) unmodelled: Unmodelled,
    /// Whether the importer has numbered any broker itself.
    pub(crate) has_assumed_ids: bool,
    /// Whether the importer has added brokers that no file or flag asks for.
    pub(crate) has_assumed_brokers: bool,
    /// Whether the number of ZooKeeper servers is a guess.
    pub(crate) has_assumed_ensemble: bool,
    /// Whether the platform gives each broker the rack of the site in which it runs.
    pub(crate) has_automatic_racks: bool,
    /// Whether nothing keeps a scheduler from putting all voters into one site.
    pub(crate) has_unconstrained_voters: bool,
    /// Whether nothing keeps a scheduler from putting rack-aware brokers into one site.
    has_unspread_brokers: bool,
    /// The guesses about the release of an operator or a chart.
    pub(crate) guesses: Vec<String>,
    /// The topics that a chart creates, each as a `KafkaTopic` resource with its file.
    pub(crate) provisioned: Vec<(String, faultline_scenario::yaml::node::Node)>,
    /// Whether the number of MSK's client subnets is unknown.
    pub(crate) has_assumed_subnets: bool,
    /// The cluster as Terraform's topics refer to it.
    pub(crate) msk: Option<crate::terraform::owner::Owner>,
    /// Whether the files imply sites without listing them.
    has_unnamed_sites: bool,
    /// Hosts of the brokers whose site the importer has chosen.
    unplaced_brokers: Vec<HostId>,
    /// Hosts of the dedicated voters whose site the importer has chosen.
    pub(crate) unplaced_voters: Vec<HostId>,
    /// Whether the sites are the racks that the user has written, which may be less than sites.
    pub(crate) has_written_racks: bool,
    /// The brokers whose `controller.quorum.voters` lacks some voters, each with those that it has.
    pub(crate) voter_lists: BTreeMap<BrokerId, Vec<BrokerId>>,
    /// The file and line that state each fact.
    pub(crate) places: BTreeMap<Fact, (String, usize)>,
}

impl Evidence {
    /// Adds a broker. `is_scheduled` is set if its site comes from its deployment and not from its rack.
    pub(crate) fn add_broker(&mut self, broker: &BrokerFile, host: HostId, sites: Sites, is_scheduled: bool) {
        let source = &broker.source;
        self.platform = source.platform;
        self.has_ephemeral_storage |= source.is_ephemeral;
        self.is_confluent_server |= source.is_confluent_server || source.migration.has_confluent_operator;
        if !kraft::is_kraft(source) {
            let has_generated_ids = self.migration.has_generated_ids || broker.id == Id::Generated;
            self.migration = MigrationSettings { has_generated_ids, ..source.migration.clone() };
            if source.platform == Platform::Strimzi {
                self.migration.message_format = source.value("log.message.format.version").map(str::to_owned);
            }
        }

        for (fact, (file, line)) in &source.counts {
            self.add_place(*fact, Place { file, line: *line });
        }
        self.add_place(
            Fact::Nodes,
            source.place(if source.option("node.id").is_some() { "node.id" } else { "broker.id" }),
        );
        if source.site.is_some() || broker.config.rack.is_some() {
            self.add_place(Fact::Sites, source.place("broker.rack"));
        }
        self.has_assumed_ids |= !matches!(broker.id, Id::Given(_));

        let basis = match &source.site {
            Some(site) if is_scheduled && sites == Sites::Rack => Some(site.basis),
            _ => None,
        };
        let is_pinned = source.site.as_ref().is_some_and(|site| site.basis == Basis::Pinned);
        self.has_unspread_brokers |= source.is_unspread && !is_pinned;
        for guess in &source.guesses {
            if !self.guesses.contains(guess) {
                self.guesses.push(guess.clone());
            }
        }
        self.has_unnamed_sites |= basis == Some(Basis::Unnamed);
        if matches!(sites, Sites::Spread(_)) || basis.is_some_and(|basis| basis != Basis::Pinned) {
            self.unplaced_brokers.push(host);
        }

        let listed = source.value("advertised.listeners").or(source.value("listeners")).unwrap_or_default();
        let endpoints = listed.split(',').filter_map(|listener| Endpoint::parse(listener.split_once("://")?.1, 0));
        let id = BrokerId(broker.config.broker_id);
        self.listeners.extend(endpoints.chain([broker.endpoint.clone()]).map(|endpoint| (id, endpoint)));
    }

    /// Records the place that states a fact, unless it has one.
    pub(crate) fn add_place(&mut self, fact: Fact, place: Place<'_>) {
        self.places.entry(fact).or_insert_with(|| (place.file.to_owned(), place.line));
    }

    /// Adds the origins of the facts about the servers to a census.
    fn add_origins(&self, answers: &Answers, census: &mut Census) {
        let is_assumed = |fact| match fact {
            Fact::Nodes => self.has_assumed_brokers,
            Fact::Sites if self.has_unspread_brokers => true,
            Fact::Sites => self.has_unnamed_sites || self.has_assumed_subnets || !self.unplaced_voters.is_empty(),
            _ => self.platform == Platform::Msk || self.has_assumed_ensemble,
        };
        for fact in [Fact::Nodes, Fact::Sites, Fact::Quorum] {
            let origin = match self.places.get(&fact) {
                Some((file, line)) if !is_assumed(fact) => Origin::Read(format!("{file}:{line}")),
                _ => Origin::Assumed,
            };
            census.origins.insert(fact, origin);
        }

        let flags = [
            (Fact::Nodes, "--brokers", answers.brokers.is_some()),
            (Fact::Sites, "--sites", answers.sites != Sites::Rack),
            (Fact::ReplicationFactor, "--replication-factor", answers.replication_factor.is_some()),
        ];
        for (fact, flag, is_given) in flags {
            if is_given {
                census.origins.insert(fact, Origin::Read(flag.to_owned()));
            }
        }
    }

    /// Adds the origins of the brokers' settings. Among several clusters, a search for a setting's name would also find
    /// the lines of the others.
    pub(crate) fn add_origins_of_settings(&self, census: &mut Census) {
        for (fact, _) in Setting::OF_FACTS {
            let place = self.places.get(&fact).map(|(file, line)| format!("{file}:{line}"));
            census.origins.entry(fact).or_insert(place.map_or(Origin::Default, Origin::Read));
        }
    }

    /// Drops the references to hosts, which a changed topology may lack.
    pub(crate) fn forget_hosts(&mut self) {
        self.unplaced_brokers.clear();
        self.unplaced_voters.clear();
    }

    /// Makes automatic racks follow the sites that the user has asked for.
    pub(crate) fn align_racks(&self, scenario: &mut Scenario, answers: &Answers) {
        if !self.has_automatic_racks || !matches!(answers.sites, Sites::Spread(_)) {
            return;
        }
        for broker in &mut scenario.cluster.kafka.brokers {
            broker
                .config
                .set("broker.rack", scenario.topology.site_name_of(broker.host))
                .expect("a site's name is a valid rack");
        }
    }

    /// Adds the guesses about the servers to a census that already has its topics.
    pub(crate) fn add_guesses(&self, scenario: &Scenario, answers: &Answers, census: &mut Census) {
        let Scenario { topology, cluster, workload, .. } = scenario;
        self.add_origins(answers, census);
        for guess in &self.guesses {
            census.guess(guess.clone());
        }
        census.voter_lists.clone_from(&self.voter_lists);
        if self.has_written_racks {
            census.site_groups = site_groups::of(scenario);
        }

        let brokers = &cluster.kafka.brokers;
        let rackless: Vec<_> =
            brokers.iter().filter(|broker| broker.config.rack.is_none()).map(|broker| broker.id.to_string()).collect();
        if answers.sites == Sites::Rack && (1..brokers.len()).contains(&rackless.len()) {
            census.guess(format!(
                "The brokers without broker.rack ({}) are assumed to be in a site of their own. Kafka treats them as \
                 one more rack, and can put two replicas in the site that they are really in; set their rack.",
                first_few(&rackless)
            ));
        }

        if self.has_assumed_brokers {
            let remedy = if self.platform == Platform::Msk { "pass --brokers" } else { "pass the file of each" };
            census.guess(format!("The cluster is assumed to have {} brokers; {remedy}.", brokers.len()));
        }
        if self.has_assumed_subnets {
            let zones = BTreeSet::from_iter(brokers.iter().map(|broker| topology.site_name_of(broker.host))).len();
            census.guess(format!(
                "MSK's client subnets are assumed to be in {zones} zones; give the number with --sites."
            ));
        }

        if topology.sites.len() > 1 {
            self.add_site_guesses(scenario, census);
        } else if answers.sites == Sites::Rack
            && brokers.iter().all(|broker| broker.config.rack.is_none())
            && brokers.iter().any(|broker| broker.host != brokers[0].host)
        {
            census.guess(crate::place::unread::ONE_SITE.to_owned());
        }

        if workload.named_topics.is_empty() && answers.replication_factor.is_none() {
            super::factor::guess(scenario, census);
        }
    }

    fn add_site_guesses(&self, scenario: &Scenario, census: &mut Census) {
        let topology = &scenario.topology;
        let has_placement = census.topics.iter().any(|topic| !topic.placement.is_empty());
        let shares_site = |host: &HostId| {
            let mut others = self.unplaced_brokers.iter().filter(|other| *other != host);
            others.any(|other| topology.site_name_of(*other) == topology.site_name_of(*host))
        };

        if self.has_unspread_brokers {
            let sentence = "No rule spreads the brokers over the zones, so all may be in one, but they are assumed to be \
                            spread; add topologySpreadConstraints, or pass the output of `kubectl get pods,nodes -o yaml`.";
            census.guess_until(sentence.to_owned(), site_keys(scenario, &self.unplaced_brokers));
        }

        // With one broker per site, another order would only rename the sites.
        if has_placement && self.unplaced_brokers.iter().any(shares_site) {
            guess_broker_sites(scenario, &self.unplaced_brokers, census);
        } else if self.has_unnamed_sites && self.platform != Platform::Msk {
            let count = topology.sites.len();
            let sentence =
                format!("Pods are assumed to be spread evenly over {count} zones; give the number with --sites.");
            census.guess_until(sentence, site_keys(scenario, &self.unplaced_brokers));
        }

        if !self.unplaced_voters.is_empty() {
            let placed = |host: &HostId| format!("{} in {}", topology.host_name(*host), topology.site_name_of(*host));
            let voters = first_few(&Vec::from_iter(self.unplaced_voters.iter().map(placed)));
            let sentence = format!("The voters' sites are assumed ({voters}); give each with --set site.HOST=SITE.");
            census.guess_until(sentence, site_keys(scenario, &self.unplaced_voters));
        }
    }
}

/// Adds the guess that both ends of a mirror are in one site, if no rack says so.
pub(super) fn guess_shared_sites(import: &mut Import) {
    let all = &import.scenario;
    for mirror in &all.mirrors {
        let ends = [mirror.from, mirror.to].map(|id| all.seen_from(id));
        let brokers = || ends.iter().flat_map(|end| &end.cluster.kafka.brokers);
        let sites = BTreeSet::from_iter(brokers().map(|broker| all.topology.site_name_of(broker.host)));
        if sites.len() > 1 || brokers().any(|broker| broker.config.rack.is_some()) {
            continue;
        }

        // A mirror in the other direction then has the same sentence.
        let mut names = ends.each_ref().map(|end| &end.cluster_name);
        names.sort();
        let [one, other] = names;
        let sentence = format!(
            "The clusters {one} and {other} are assumed to share one site, so neither stands in for the other; give \
             each host's with --set site.HOST=SITE."
        );
        for id in [mirror.from, mirror.to] {
            let hosts = Vec::from_iter(brokers().map(|broker| broker.host));
            let keys = site_keys(all, &hosts);
            import.censuses[usize::from(id.0)].guess_until(sentence.clone(), keys);
        }
    }
}

/// Adds the guess about the sites of the brokers on these hosts.
fn guess_broker_sites(scenario: &Scenario, hosts: &[HostId], census: &mut Census) {
    let site = scenario.topology.site_name_of(hosts[0]);
    let brokers =
        scenario.cluster.kafka.brokers.iter().filter(|broker| scenario.topology.site_name_of(broker.host) == site);
    let ids = first_few(&Vec::from_iter(brokers.map(|broker| broker.id.to_string())));
    let sentence =
        format!("The brokers' zones are assumed ({ids} in {site}); list each zone's with --set brokers.{site}=ID,ID.");
    census.guess_until(sentence, site_keys(scenario, hosts));
}

fn site_keys(scenario: &Scenario, hosts: &[HostId]) -> Vec<String> {
    hosts.iter().map(|host| format!("site.{}", scenario.topology.host_name(*host))).collect()
}
