//! Imports the timers of a node's supervisor: its probes, how it is stopped and rolled, and the restart back-off.
//!
//! [`kubelet`] reads the fields that all Kubernetes formats share. [`checks`] recognises the condition that a probe
//! tests, and [`stops`] the effect of a signal or a hook. [`workload`], [`strimzi`], [`charts`], [`compose`] and
//! [`systemd`] each add one platform's keys and defaults, and [`live`] gives the result to a running cluster.
//!
//! A value that cannot be read goes into [`Timers::unread`], so that the check before maintenance tries its extremes.

pub(crate) mod charts;
mod checks;
pub(crate) mod compose;
pub(crate) mod kubelet;
pub(crate) mod live;
pub(crate) mod requires;
mod stops;
pub(crate) mod strimzi;
pub(crate) mod systemd;
#[cfg(test)]
mod tests;
pub(crate) mod workload;

use std::collections::BTreeSet;

use faultline_scenario::cluster::Kafka;
use faultline_scenario::extras;
use faultline_scenario::supervisor::{Platform, Supervision, Timers};
use faultline_types::id::BrokerId;
use faultline_types::time::Span;

use crate::input::describe::Lines;
use crate::properties::brokers::{BrokerFile, Id};
use crate::{Findings, Place, escape_controls};

/// The longest timer that a scenario can hold. It also represents an unlimited one.
const LONGEST: Span = Span::from_secs(24 * 3600);

/// The beginning of the warning about a signal that kills Kafka.
pub(crate) const UNCLEAN_STOPS: &str = "every stop is an unclean shutdown";

/// Stores the timers of the brokers and of the dedicated controllers in their cluster.
pub(crate) fn apply(kafka: &mut Kafka, brokers: &[BrokerFile], controllers: &[BrokerFile]) {
    // A node cannot opt out of its role's timers, so the role has some only if all of its nodes do.
    let of_role = |files: &[BrokerFile]| {
        if files.iter().all(|file| file.source.timers.is_some()) { files.first()?.source.timers.clone() } else { None }
    };
    let mut all = Supervision { brokers: of_role(brokers), controllers: of_role(controllers), ..Default::default() };

    let brokers = brokers.iter().map(|file| (file.config.broker_id, file, &all.brokers));
    let controllers = controllers.iter().filter_map(|file| {
        let Id::Given(id) = file.id else { return None };
        let is_simulated = kafka.quorum.as_ref()?.controllers.iter().any(|controller| controller.id.0 == id);
        if is_simulated { Some((id, file, &all.controllers)) } else { None }
    });
    for (id, file, shared) in brokers.chain(controllers) {
        if let Some(own) = &file.source.timers
            && Some(own) != shared.as_ref()
        {
            all.nodes.insert(BrokerId(id), own.clone());
        }
    }
    drop_implied_sets(kafka, &mut all);
    extras::set_supervision(kafka, all);
}

/// Removes the names of the sets if nodes with equal roles form one set each, which is the default. Most imports then
/// equal those of earlier releases, whose stored campaigns are compared with them.
fn drop_implied_sets(kafka: &Kafka, all: &mut Supervision) {
    let controllers = kafka.quorum.iter().flat_map(|quorum| &quorum.controllers).map(|controller| controller.id);
    let mut pairs = BTreeSet::new();
    for id in kafka.brokers.iter().map(|broker| broker.id).chain(controllers) {
        let is_broker = kafka.broker(id).is_some();
        let of_role = if is_broker { &all.brokers } else { &all.controllers };
        if let Some(timers) = all.nodes.get(&id).or(of_role.as_ref()) {
            pairs.insert(((is_broker, kafka.is_controller(id)), timers.set.clone()));
        }
    }
    let roles = BTreeSet::from_iter(pairs.iter().map(|(roles, _)| roles));
    let names = Vec::from_iter(pairs.iter().filter_map(|(_, name)| name.as_ref()));
    if roles.len() != pairs.len() || BTreeSet::from_iter(&names).len() != names.len() {
        return;
    }

    for timers in all.brokers.iter_mut().chain(&mut all.controllers).chain(all.nodes.values_mut()) {
        timers.set = None;
    }
    let Supervision { brokers, controllers, nodes } = all;
    nodes.retain(|id, own| {
        Some(&*own) != if kafka.broker(*id).is_some() { brokers.as_ref() } else { controllers.as_ref() }
    });
}

/// Warns about the ways of stopping and rolling pods that explain their outages.
pub(crate) fn check_roll(timers: &Timers, place: Place<'_>, findings: &mut Findings) {
    let waits = timers.readiness.is_some() || timers.startup.is_some() || timers.min_ready > Span::ZERO;
    if timers.platform == Platform::StatefulSet && !waits {
        let text = "the pods have no readiness probe, so a rolling update does not wait for Kafka to start";
        findings.warn(place, text.to_owned());
    }
    if timers.grace == Span::ZERO {
        findings.warn(place, format!("{UNCLEAN_STOPS}, because of the pods' signal or hook"));
    }
    // An unknown strategy has its own remark, and stops several pods without that gate.
    let is_of_strategy = timers.unread.contains_key("platform") && !timers.keys.contains_key("max_unavailable");
    if timers.platform == Platform::StatefulSet && timers.max_unavailable.is_some() && !is_of_strategy {
        findings.assume(place, "the feature gate MaxUnavailableStatefulSet is on, so several pods stop together");
    }
    if timers.platform == Platform::StatefulSet && timers.is_parallel && timers.min_ready > Span::ZERO {
        findings
            .assume(place, "Kubernetes is 1.34 or later; earlier ones ignore `minReadySeconds` in a `Parallel` roll");
    }
}

/// Records that the setting `name` at `place` decides the scenario key `key`, and why it cannot be read.
fn mark_unread(timers: &mut Timers, key: &str, Place { file, line }: Place<'_>, name: &str, why: &str) {
    let reason = format!("{file}:{line}: `{name}`: {why}");
    timers.unread.entry(key.to_owned()).or_insert_with(|| escape_controls(&reason).into_owned());
}

/// Maps the places of the unread timers from concatenated files back to the original ones.
pub(crate) fn restore_places(kafka: &mut Kafka, lines: &Lines) {
    let Some(mut all) = extras::supervision(kafka).cloned() else { return };
    let restored = |reason: &str| {
        let (place, rest) = reason.split_once(": `")?;
        let (file, line) = place.rsplit_once(':')?;
        let (mut file, mut line) = (file.to_owned(), line.parse().ok()?);
        lines.place(&mut file, &mut line);
        Some(format!("{}:{line}: `{rest}", escape_controls(&file)))
    };
    for timers in all.brokers.iter_mut().chain(&mut all.controllers).chain(all.nodes.values_mut()) {
        for reason in timers.unread.values_mut() {
            if let Some(own) = restored(reason) {
                *reason = own;
            }
        }
    }
    extras::set_supervision(kafka, all);
}

/// Records the user's `name` for the scenario key `key`, and the `FILE:LINE` that sets it, for the text of fixes.
fn name_key(timers: &mut Timers, key: &str, name: String, place: Option<String>) {
    timers.keys.insert(key.to_owned(), name);
    if let Some(place) = place {
        timers.keys.insert(format!("{key}.at"), place);
    }
}
