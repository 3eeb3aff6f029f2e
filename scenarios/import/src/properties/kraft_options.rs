//! Configuration of a KRaft cluster. Each property is taken from the nodes that use it.

use faultline_scenario::census::Fact;
use faultline_scenario::node_options::{Misplaced, NodeOptions};
use faultline_types::kafka::config::BrokerConfig;
use faultline_types::kafka::dynamic_config::MIN_ISR;
use faultline_types::kafka::kraft::config::QuorumConfig;
use faultline_types::kafka::kraft::readers::Reader;
use faultline_types::kafka::kraft::rules::KraftRelease;
use faultline_types::options::OptionError;

use super::accepted;
use super::brokers::BrokerFile;
use super::source::is_number_placeholder;
use crate::Findings;
use crate::assemble::kraft::roles;
use crate::remarks::findings::{Hidden, NoteKind};

/// Defaults of new topics, which brokers and controllers apply to different requests.
const TOPIC_DEFAULTS: [&str; 2] = ["default.replication.factor", "num.partitions"];

/// A node's file, with its broker and quorum properties.
struct Node<'a> {
    file: &'a BrokerFile,
    options: NodeOptions,
}

impl<'a> Node<'a> {
    fn read(file: &'a BrokerFile, findings: &mut Findings) -> Self {
        let mut quorum = QuorumConfig::default();
        for option in QuorumConfig::table() {
            let Some(value) = file.source.value(option.name) else { continue };
            let place = file.source.place(option.name);
            match accepted::set(place, option.name, value, |value| quorum.set(option.name, value), findings) {
                Err(OptionError::Invalid { .. }) if is_number_placeholder(value) => {
                    findings.filled_in(place, option.name);
                }
                result => findings.applied(place, result, option.name, value, []),
            }
        }
        Self { file, options: NodeOptions { broker: file.config.clone(), quorum } }
    }
}

/// Applies the version's defaults to the properties that a node's file does not set.
pub(crate) fn use_defaults(node: &mut BrokerFile, release: KraftRelease) {
    for ((option, value), (_, older)) in release.broker().values().into_iter().zip(BrokerConfig::default().values()) {
        if value != older && node.source.option(option).is_none() {
            node.config.set(option, &value).expect("a default is valid");
        }
    }
}

/// The cluster-wide properties, as opposed to those in each broker's own configuration.
pub(crate) struct Options {
    /// The brokers' KRaft options.
    pub(crate) of_brokers: QuorumConfig,
    /// The controllers' configuration, if one of their files is given.
    pub(crate) of_controllers: Option<NodeOptions>,
    pub(crate) misplaced: Vec<Misplaced>,
}

/// Reads the options of all nodes, and reports those that are set on nodes that do not read them. `has_version` is
/// false if `release` is only assumed.
pub(crate) fn read(files: &[BrokerFile], release: KraftRelease, has_version: bool, findings: &mut Findings) -> Options {
    let nodes: Vec<Node<'_>> = files.iter().map(|file| Node::read(file, findings)).collect();
    let brokers: Vec<_> = nodes.iter().filter(|node| roles(&node.file.source).0).collect();
    let controllers: Vec<_> = nodes.iter().filter(|node| roles(&node.file.source).1).collect();
    let defaults = NodeOptions { broker: release.broker(), quorum: QuorumConfig::default() };

    // Only KRaft options must be the same on all brokers; other options may differ.
    let is_kraft_only = |option: &str| QuorumConfig::table().iter().any(|known| known.name == option);
    let of_brokers = merged(&brokers, &defaults, findings, |option| {
        is_kraft_only(option) && (controllers.is_empty() || release.reader(option) != Reader::Controllers)
    });
    let of_controllers = merged(&controllers, &defaults, findings, |option| match release.reader(option) {
        Reader::Controllers => true,
        Reader::EveryNode => is_kraft_only(option),
        Reader::Brokers | Reader::Nobody => false,
    });
    if controllers.is_empty() {
        assume_controllers_alike(&brokers, &defaults, release, findings);
        return Options { of_brokers: of_brokers.quorum, of_controllers: None, misplaced: Vec::new() };
    }

    let mut all = Vec::new();
    for (each, is_broker, other) in [(&brokers, true, &of_controllers), (&controllers, false, &of_brokers)] {
        for Node { file, options } in each.iter().filter(|node| roles(&node.file.source) == (is_broker, !is_broker)) {
            for misplaced in Misplaced::find(release, is_broker, [options, &defaults, other]) {
                // Whether this line has an effect depends on the version.
                if misplaced.option != MIN_ISR || has_version {
                    findings.note(NoteKind::Misplaced, file.source.place(&misplaced.option), misplaced.to_string());
                }
                all.push(misplaced);
            }
        }
    }
    if release.reader(MIN_ISR) == Reader::Controllers {
        report_min_isr(&brokers, &controllers, of_controllers.broker.min_insync_replicas, has_version, findings);
    }
    report_topic_defaults(files, [&of_brokers, &of_controllers], findings);
    Options { of_brokers: of_brokers.quorum, of_controllers: Some(of_controllers), misplaced: Misplaced::one_each(all) }
}

/// Merges the configurations of several nodes, taking each property from the first file that sets it, and the most
/// harmful value of a deciding one. `is_shared` selects the properties for which the model has one value for all these
/// nodes. Differences in those properties are reported.
fn merged(
    nodes: &[&Node<'_>],
    defaults: &NodeOptions,
    findings: &mut Findings,
    is_shared: impl Fn(&str) -> bool,
) -> NodeOptions {
    let mut all = defaults.clone();
    let values: Vec<_> = nodes.iter().map(|node| node.options.values()).collect();
    for (index, (option, _)) in defaults.values().into_iter().enumerate() {
        let Some(first) = nodes.iter().position(|node| node.file.source.option(option).is_some()) else { continue };
        let mut value = &values[first][index].1;
        // Any controller may be the active one.
        if let Some(fact) = Fact::of_setting(option)
            && is_shared(option)
        {
            value = values.iter().map(|own| &own[index].1).min_by_key(|own| fact.rank(own)).unwrap_or(value);
        }
        all.set(option, value).expect("a value that one node has is valid for another");
        if is_shared(option) && values.iter().any(|other| other[index].1 != *value) {
            let text = format!("nodes differ in `{option}`; using {value} for all of them");
            findings.assume(nodes[first].file.source.place(option), text);
        }
    }
    all
}

/// Reports that the controllers are assumed to use the options in the brokers' files, since no controller's file is
/// given.
fn assume_controllers_alike(
    brokers: &[&Node<'_>],
    defaults: &NodeOptions,
    release: KraftRelease,
    findings: &mut Findings,
) {
    for Node { file, options } in brokers {
        for Misplaced { option, value, .. } in Misplaced::find(release, true, [options, defaults, defaults]) {
            let text = format!(
                "the controllers have `{option}={value}` too. Only their value counts, and none of their files is given"
            );
            findings.assume(file.source.place(&option), text);
        }
    }
}

/// Reports the brokers whose `min.insync.replicas` is not the controllers' value, `theirs`. The version that created the
/// cluster decides between the two, and an upgrade does not change that choice.
fn report_min_isr(
    brokers: &[&Node<'_>],
    controllers: &[&Node<'_>],
    theirs: u32,
    has_version: bool,
    findings: &mut Findings,
) {
    let sets_it = |node: &&'_ Node<'_>| node.file.source.option(MIN_ISR).is_some();
    for broker in brokers.iter().filter(|node| !roles(&node.file.source).1) {
        let own = broker.options.broker.min_insync_replicas;
        // A cluster of a recent version that sets it only on the controllers is configured as it should be.
        if own == theirs || has_version && own < theirs {
            continue;
        }

        let Some(node) = [*broker].into_iter().chain(controllers.iter().copied()).find(sets_it) else { continue };
        let question = if has_version { "the version that created the cluster" } else { "the Kafka version" };
        let problem = format!(
            "{question} decides `{MIN_ISR}`: it is the brokers' {own} before 4.1, and the controllers' {theirs} since"
        );
        findings.unread(node.file.source.place(MIN_ISR), Hidden::BrokersMinIsr { value: own, has_version }, problem);
    }
}

/// Reports topic defaults that differ between brokers and controllers. Which default applies depends on how a topic is
/// created.
fn report_topic_defaults(
    files: &[BrokerFile],
    [of_brokers, of_controllers]: [&NodeOptions; 2],
    findings: &mut Findings,
) {
    for option in TOPIC_DEFAULTS {
        let values = of_brokers.get(option).zip(of_controllers.get(option));
        let Some((ours, theirs)) = values.filter(|(ours, theirs)| ours != theirs) else { continue };
        let Some(node) = files.iter().find(|node| node.source.option(option).is_some()) else {
            continue;
        };
        let text = format!(
            "topics have the brokers' `{option}`, {ours}, as auto-created topics do. A topic that `kafka-topics.sh` creates \
             without that setting gets the controllers' value, {theirs}"
        );
        findings.assume(node.source.place(option), text);
    }
}
