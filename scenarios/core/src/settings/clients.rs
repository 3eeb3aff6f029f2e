//! Settings of producers and consumers: their library, their options and their transactions.

use faultline_types::kafka::config::{ConsumerConfig, ProducerConfig};
use faultline_types::kafka::profile::ClientProfile;
use faultline_types::kafka::transaction::workload::{Mistake, Transactions};
use faultline_types::options::{OptionError, OptionValue};

use super::general::{self, Field};
use super::{Refusal, summarize};
use crate::clients::{CLIENT, IDEMPOTENCE, idempotence_conflict, numbered_id};
use crate::groups::{MEMBER_OPTIONS, REBALANCING, unsupported_options};
use crate::scenario::Scenario;
use crate::transactions::{FATAL_POLICIES, PROTOCOLS, word_for};
use crate::units::{self, Share, show_span};

const NO_TRANSACTIONS: &str = "the scenario has no transactions; `transactions=true` gives them to its producers";

/// Settings of the applications that are not options of a client.
pub(super) const FIELDS: &[Field] = &[
    Field {
        keys: &["rebalancing"],
        get: |it| {
            let members = it.workload.consumers.iter().filter(|entry| entry.group.is_some());
            summarize(members.map(|entry| word_for(REBALANCING, &entry.config.rebalancing()).to_owned()))
                .ok_or("the scenario has no consumer group; `group.id=NAME` puts its consumers into one")
        },
        set: |it, text| {
            let rebalancing = choice(REBALANCING, text)?;
            let members = it.workload.consumers.iter_mut().filter(|entry| entry.group.is_some());
            members.for_each(|entry| it.cluster.kafka.set_rebalancing(&mut entry.config, rebalancing));
            Ok(())
        },
    },
    Field {
        keys: &["transactions"],
        get: |it| {
            summarize(it.workload.producers.iter().map(|entry| entry.transactions.is_some().to_string()))
                .ok_or("the scenario has no producers")
        },
        set: |it, text| {
            let is_on = bool::parse(text).map_err(Refusal::expected)?;
            it.workload.producers.iter_mut().for_each(|entry| entry.set_transactional(&it.cluster.kafka, is_on));
            Ok(())
        },
    },
    Field {
        keys: &["transactions.protocol"],
        get: |it| {
            let version = |(own, config)| word_for(PROTOCOLS, &it.cluster.kafka.transaction_version_of(own, config));
            summarize(it.workload.transactional().map(version).map(String::from)).ok_or(NO_TRANSACTIONS)
        },
        set: |it, text| {
            let version = choice(PROTOCOLS, text)?;
            it.workload.transactional_mut().try_for_each(|(own, config)| {
                own.max_version = version;
                it.cluster.kafka.check_transaction_version(version, config).map_err(Refusal::Invalid)
            })
        },
    },
    Field {
        keys: &["transactions.commit_interval"],
        get: |it| show_each(it, |own| show_span(own.commit_interval)),
        set: |it, text| general::span(text).map(|interval| change_each(it, |own| own.commit_interval = interval)),
    },
    Field {
        keys: &["transactions.abort"],
        get: |it| show_each(it, |own| Share::from_ppm(own.abort_ppm).to_string()),
        set: |it, text| {
            let share = units::parse_share(text).ok_or_else(|| Refusal::expected(units::SHARE))?;
            change_each(it, |own| own.abort_ppm = share.ppm());
            Ok(())
        },
    },
    Field {
        keys: &["transactions.on_fatal"],
        get: |it| show_each(it, |own| word_for(FATAL_POLICIES, &own.stops_on_fatal).to_owned()),
        set: |it, text| choice(FATAL_POLICIES, text).map(|stops| change_each(it, |own| own.stops_on_fatal = stops)),
    },
    Field {
        keys: &["transform.mistake"],
        get: |it| {
            let word = |mistake: Option<Mistake>| mistake.map_or("none", |it| word_for(Mistake::NAMES, &it));
            summarize(it.workload.transforms().map(|transform| word(transform.mistake).to_owned()))
                .ok_or("the scenario has no transform")
        },
        set: |it, text| {
            let words = Mistake::NAMES.iter().map(|(word, mistake)| (*word, Some(*mistake))).chain([("none", None)]);
            let mistake = choice(&words.collect::<Vec<_>>(), text)?;
            it.workload.consumers.iter_mut().for_each(|entry| entry.set_mistake(mistake));
            Ok(())
        },
    },
];

fn show_each(scenario: &Scenario, show: impl Fn(&Transactions) -> String) -> Result<String, &'static str> {
    summarize(scenario.workload.transactional().map(|(own, _)| show(own))).ok_or(NO_TRANSACTIONS)
}

fn change_each(scenario: &mut Scenario, change: impl Fn(&mut Transactions)) {
    scenario.workload.transactional_mut().for_each(|(own, _)| change(own));
}

fn choice<T: Copy>(words: &[(&str, T)], text: &str) -> Result<T, Refusal> {
    words.iter().find(|(word, _)| *word == text).map(|(_, value)| *value).ok_or_else(|| {
        Refusal::expected(format_args!("one of {}", words.iter().map(|it| it.0).collect::<Vec<_>>().join(", ")))
    })
}

/// Iterates over the properties of all producers, those of transforms included.
pub(super) fn producers(scenario: &Scenario) -> impl Iterator<Item = &ProducerConfig> {
    let workload = &scenario.workload;
    workload.producers.iter().map(|entry| &entry.config).chain(workload.transforms().map(|it| &it.producer))
}

/// Sets a producer option. If a conflicting option had disabled idempotence, idempotence returns to its default
/// (KIP-679). A value that rules out transactions applies only to the producers without them, if there are any.
pub(super) fn set_in_producers(scenario: &mut Scenario, name: &str, value: &str) -> Result<(), OptionError> {
    let kafka = &scenario.cluster.kafka;
    let workload = &mut scenario.workload;
    if name == CLIENT {
        let client = profile(value)?;
        workload.producers.iter_mut().for_each(|entry| entry.set_client(kafka, client));
        return Ok(());
    }
    let mut has_plain = false;
    for config in workload.producers.iter_mut().filter(|it| it.transactions.is_none()).map(|it| &mut it.config) {
        let had_conflict = idempotence_conflict(config).is_some();
        config.set(name, value)?;
        if had_conflict && idempotence_conflict(config).is_none() && name != IDEMPOTENCE {
            config.enable_idempotence |= kafka.producer_defaults_of(config.client, false).enable_idempotence;
        }
        has_plain = true;
    }
    for (_, config) in workload.transactional_mut() {
        let mut changed = config.clone();
        changed.set(name, value)?;
        if !has_plain || changed.enable_idempotence && idempotence_conflict(&changed).is_none() {
            *config = changed;
        }
    }
    Ok(())
}

/// Sets a consumer option. One that a group protocol does not support applies only to the consumers with the other
/// protocol, if there are any.
pub(super) fn set_in_consumers(scenario: &mut Scenario, name: &str, value: &str) -> Result<(), OptionError> {
    let kafka = &scenario.cluster.kafka;
    let consumers = &mut scenario.workload.consumers;
    if name == CLIENT {
        let client = profile(value)?;
        consumers.iter_mut().for_each(|entry| entry.set_client(kafka, client));
        return Ok(());
    }
    let supports = |config: &ConsumerConfig| !unsupported_options(config.group_protocol).contains(&name);
    let is_supported = consumers.iter().any(|entry| supports(&entry.config));
    let is_for_members = MEMBER_OPTIONS.contains(&name) && consumers.iter().any(|entry| entry.group.is_some());
    let entries: Vec<_> = consumers.iter_mut().filter(|entry| entry.group.is_some() || !is_for_members).collect();
    let count = entries.len();
    for (index, config) in entries.into_iter().map(|entry| &mut entry.config).enumerate() {
        match name {
            "group.instance.id" if !value.is_empty() => config.set(name, &numbered_id(value, index, count))?,
            "group.protocol" => {
                config.set(name, value)?;
                kafka.drop_unsupported_options(config);
            }
            _ if supports(config) || !is_supported => config.set(name, value)?,
            _ => {}
        }
    }
    Ok(())
}

fn profile(value: &str) -> Result<ClientProfile, OptionError> {
    let mut config = ConsumerConfig::default();
    config.set(CLIENT, value).map(|()| config.client)
}
