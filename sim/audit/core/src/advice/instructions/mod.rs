//! Turns a change into commands and edits that fit the cluster's release and platform.
//!
//! The commands come first, and the edits with their rolling restart afterwards.

mod clients;
mod containers;
mod descriptions;
mod draft;
mod ensemble;
mod listeners;
mod mirrors;
mod nodes;
mod origin;
mod output;
mod properties;
mod releases;
mod run;
mod scenario_file;
mod servers;
mod supervisor;
mod topics;
mod yaml;

use std::collections::BTreeSet;
use std::path::{Path, PathBuf};

use crate::change::{Change, producer_option};
use crate::tools::{Access, CLIENT_CONFIG, Tools};
use crate::unplannable::Unplannable;
use faultline_scenario::Scenario;
use faultline_scenario::census::{Census, Platform};
use faultline_scenario::not_simulated::CONSTRAINTS;
use faultline_types::id::{BrokerId, ClusterId};
use faultline_types::kafka::dynamic_config::MIN_ISR;

pub(super) use self::clients::libraries_of;
pub(crate) use self::clients::spelled;
use self::draft::Draft;
pub use self::mirrors::mirror_properties;
use self::nodes::NewNode;
pub use self::origin::{ChartKeys, InputFile, Kind, NoFiles, Origin};
pub use self::output::{Edit, Instructions};
pub(super) use self::run::of_run;
use super::target::Client;

const FACTOR: &str = "replication.factor";
const ASSIGNMENT: &str = "assignment";
const ZOOKEEPER_CONNECT: &str = "zookeeper.connect";
const TRANSACTION_STATE: &str = "__transaction_state";
const TRANSACTION_MIN_ISR: &str = "transaction.state.log.min.isr";

/// The order of commands. No phase leaves a partition with fewer replicas than its min ISR.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Phase {
    Nodes,
    Configure,
    Reassign,
    /// Raises `min.insync.replicas`.
    Tighten,
}

impl Phase {
    fn of(key: &str, old: Option<&str>, new: &str) -> Self {
        let number = |text: &str| text.parse::<u32>().ok();
        if key == MIN_ISR && number(new) > old.and_then(number) { Self::Tighten } else { Self::Configure }
    }
}

/// Commands that belong together.
#[derive(PartialEq, Eq)]
struct Step {
    phase: Phase,
    apply: Vec<String>,
    undo: Vec<String>,
}

/// Collects the instructions. Each submodule adds the methods for one subject.
struct Writer<'a> {
    before: (&'a Scenario, &'a Census),
    after: (&'a Scenario, &'a Census),
    origin: &'a dyn Origin,
    platform: Platform,
    access: Access,
    tools: Tools,
    drafts: Vec<Draft<'a>>,
    steps: Vec<Step>,
    /// The topics whose replicas must move.
    moving: BTreeSet<&'a str>,
    /// The topics whose replicas should move, but for which no plan is safe.
    left_out: BTreeSet<&'a str>,
    out: Instructions,
}

/// Returns the instructions that turn `before` into `after`. Each is one cluster, as its scenario sees it, with its
/// census.
pub fn of(
    before: (&Scenario, &Census),
    after: (&Scenario, &Census),
    changes: &[Change],
    origin: &dyn Origin,
) -> Instructions {
    let mut writer = Writer::new(before, after, changes, origin);
    writer.repair(changes);
    writer.finish()
}

/// Returns the addresses that the files advertise.
pub fn access(cluster: &Scenario, origin: &dyn Origin) -> Access {
    listeners::access(cluster, &drafts(origin, cluster), None)
}

/// Returns the working copies of the files that configure a cluster.
fn drafts<'a>(origin: &'a dyn Origin, cluster: &Scenario) -> Vec<Draft<'a>> {
    let is_listing = |file: &InputFile| file.kind == Some(Kind::Topics) && !file.is_yaml;
    let files = origin.files().iter().filter(|file| file.kind != Some(Kind::MirrorMaker) && !is_listing(file));
    let mut drafts = Vec::from_iter(files.map(|file| Draft::new(file, origin)));
    if origin.census(ClusterId(1)).is_some() {
        drafts.retain(|draft| draft.belongs_to(cluster) || draft.is_default_client_of(cluster));
    }
    drafts
}

/// Returns the topics whose replicas a change may move.
fn moving_topics<'a>(change: &'a Change, before: (&Scenario, &'a Census)) -> Vec<&'a str> {
    match change {
        Change::TopicSetting { topics, key: FACTOR | ASSIGNMENT, .. } => topics.iter().map(String::as_str).collect(),
        Change::Setting { key, .. } => created_with(key, before),
        // A run places such topics afresh, on the new servers too.
        Change::Racks | Change::Spread | Change::AddBroker { .. } => created_with(FACTOR, before),
        _ => Vec::new(),
    }
}

/// Returns the existing topics that a run would create with the replication factor `key`.
fn created_with<'a>(key: &str, (cluster, census): (&Scenario, &'a Census)) -> Vec<&'a str> {
    match key {
        FACTOR if cluster.workload.named_topics.is_empty() => vec!["your topics"],
        FACTOR => {
            census.topics.iter().filter(|topic| topic.placement.is_empty()).map(|topic| topic.name.as_str()).collect()
        }
        _ => Vec::from_iter(super::transition::created_with(key)),
    }
}

fn sibling(file: &str, name: &str) -> PathBuf {
    Path::new(file).with_file_name(name)
}

impl<'a> Writer<'a> {
    /// Creates a writer that knows for which topics of `changes` it can plan.
    fn new(
        before: (&'a Scenario, &'a Census),
        after: (&'a Scenario, &'a Census),
        changes: &'a [Change],
        origin: &'a dyn Origin,
    ) -> Self {
        let (cluster, census) = before;
        let drafts = drafts(origin, cluster);
        let access = listeners::access(cluster, &drafts, None);

        // A broker with replicas out of sync may be down, so the commands prefer another, and one with a known address.
        let lagging: BTreeSet<_> = census
            .topics
            .iter()
            .flat_map(|topic| &topic.placement)
            .flat_map(|partition| &partition.out_of_sync)
            .collect();
        let brokers = cluster.cluster.kafka.initial_brokers().map(|broker| broker.id);
        let broker = brokers.min_by_key(|id| (lagging.contains(id), !access.brokers.contains_key(id)));
        let platform = census.platform;
        let tools = Tools::new(cluster, platform, &access, broker);

        let unplannable = Unplannable::of(cluster, census);
        let moving = changes.iter().flat_map(|change| moving_topics(change, before));
        let (mut left_out, mut moving): (BTreeSet<&str>, _) =
            moving.partition(|topic| unplannable.reason(topic).is_some());
        let mut out =
            Instructions { hazards: unplannable.explain(left_out.iter().copied()), ..Instructions::default() };

        let unplannable = unplannable.with_new_constraints();
        for change in changes {
            if let Change::TopicSetting { topics, key: CONSTRAINTS, .. } = change {
                let topics = topics.iter().map(String::as_str);
                out.hazards.extend(unplannable.explain(topics.clone()));
                for topic in topics {
                    if unplannable.reason(topic).is_some() {
                        left_out.insert(topic);
                    } else {
                        moving.insert(topic);
                    }
                }
            }
        }
        Self { before, after, origin, platform, access, tools, drafts, steps: Vec::new(), moving, left_out, out }
    }

    /// Makes the changes of the servers and topics, and plans the reassignment.
    fn repair(&mut self, changes: &[Change]) {
        let (cluster, after) = (self.before.0, self.after.0);
        let (mut voters, mut brokers) = (Vec::new(), Vec::new());
        for change in changes {
            if let Some(need) = change.need(cluster) {
                push_once(&mut self.out.needs, need);
            }
            match change {
                Change::Setting { key, value } if key.starts_with("supervisor.") => {
                    let timer = key.trim_start_matches("supervisor.brokers.");
                    self.set_timer("brokers", timer, value, &change.text(cluster));
                }
                Change::Setting { key, value } => self.set(key, value),
                Change::TopicSetting { key: ASSIGNMENT | CONSTRAINTS, .. } => {}
                Change::TopicSetting { topics, key: FACTOR, value } => self.set_declared_factor(topics, value),
                Change::TopicSetting { topics, key, value } => self.set_on_topics(topics, key, value),
                Change::Racks => self.set_racks(),
                Change::Spread => self.spread(),
                Change::MoveVoter { from, host, site } => self.move_voter(from, host, site),
                Change::AddVoter { id, host, site } => voters.push(NewNode { id: *id, host, site }),
                Change::AddBroker { id, host, site } => {
                    // A later change may spread the brokers.
                    let topology = &after.topology;
                    let site = topology.host(host).map_or(site.as_str(), |host| topology.site_name_of(host));
                    brokers.push(NewNode { id: *id, host, site });
                }
            }
        }

        // New nodes copy the edited files.
        self.add_voters(&voters);
        for broker in &brokers {
            self.add_broker(broker);
        }
        let moving = std::mem::take(&mut self.moving);
        self.reassign(moving);
    }

    /// Sets a property, and moves the topics that were created with its old value.
    fn set_with_topics(&mut self, key: &str, value: &str) {
        self.moving.extend(created_with(key, self.before));
        self.set(key, value);
    }

    fn set(&mut self, key: &str, value: &str) {
        match (key, producer_option(key)) {
            (_, Some(name)) => self.set_on_clients(Client::Producer, name, value),
            ("bootstrap.servers", _) => self.extend_bootstrap_lists(),
            (ZOOKEEPER_CONNECT, _) => self.extend_zookeeper_connect(),
            (FACTOR, _) => self.set_default_factor(value),
            _ => self.set_on_servers(key, value),
        }

        match key {
            MIN_ISR => {
                self.warn_of_default_min_isr();
                if !self.left_out.is_empty() {
                    self.hazard(
                        "Change the default min.insync.replicas only after the topics without a plan have their new \
                         replicas: a partition with too few replicas refuses writes.",
                    );
                }
            }
            // The brokers' property counts only when the topic is created.
            TRANSACTION_MIN_ISR => self.set_on_topics(&[TRANSACTION_STATE.to_owned()], MIN_ISR, value),
            _ => {}
        }
    }

    fn file_of(&mut self, node: BrokerId) -> Option<&mut Draft<'a>> {
        self.drafts.iter_mut().find(|draft| draft.is_properties(Kind::Broker) && draft.node_id() == Some(node))
    }

    fn note(&mut self, text: impl Into<String>) {
        let cluster = self.before.0;
        let owner =
            if cluster.others.is_empty() { String::new() } else { format!("cluster {}, ", cluster.cluster_name) };
        push_once(&mut self.out.edits, Edit::note(owner + &text.into()));
    }

    fn hazard(&mut self, text: impl Into<String>) {
        push_once(&mut self.out.hazards, text.into());
    }

    /// Adds a hazard that the first block has too.
    fn urgent_hazard(&mut self, text: impl Into<String>) {
        let text = text.into();
        push_once(&mut self.out.urgent, text.clone());
        self.hazard(text);
    }

    fn step(&mut self, phase: Phase, apply: Vec<String>, undo: Vec<String>) {
        push_once(&mut self.steps, Step { phase, apply, undo });
    }

    fn finish(mut self) -> Instructions {
        if !self.steps.is_empty() {
            if self.platform != Platform::SelfManaged {
                self.hazard("Set BOOTSTRAP to a broker's address, and add --command-config if it needs TLS or SASL.");
            } else if self.access.is_secured {
                self.hazard(format!(
                    "The commands read an administrator's TLS and SASL settings from {CLIENT_CONFIG}."
                ));
            }
            if let Some(address) = self.tools.assumed_address() {
                self.urgent_hazard(format!("The commands assume a listener at {address}: check --bootstrap-server."));
            }
        }

        self.steps.sort_by_key(|step| step.phase);
        Instructions {
            edits: self.drafts.iter().flat_map(Draft::edits).chain(self.out.edits).collect(),
            commands: self.steps.iter().flat_map(|step| step.apply.clone()).collect(),
            rollback: self.steps.into_iter().rev().flat_map(|step| step.undo).collect(),
            ..self.out
        }
    }
}

fn push_once<T: PartialEq>(all: &mut Vec<T>, new: T) {
    if !all.contains(&new) {
        all.push(new);
    }
}
