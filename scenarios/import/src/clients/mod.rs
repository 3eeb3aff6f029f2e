//! Client property files: `producer.properties` and `consumer.properties`, of the Java client or of librdkafka.
//!
//! `file` parses a file, and `bootstrap` matches its `bootstrap.servers` to brokers. `producers`,
//! `consumers`, `transactions` and `streams` apply its settings.

mod bootstrap;
mod consumers;
mod file;
mod producers;
mod streams;
#[cfg(test)]
mod tests;
mod transactions;

use faultline_scenario::census::{Fact, Origin};
use faultline_scenario::scenario::Scenario;
use faultline_types::options::OptionError;

use super::{Findings, Import, ImportError, Place, Remark};
use crate::properties::accepted;
use file::ClientFile;
pub(crate) use producers::settle_acks;

/// Prefixes of properties that identify a client's file.
const MARKS: &[&str] = &[
    "bootstrap.servers",
    "acks",
    "auto.offset.reset",
    "linger.ms",
    "batch.size",
    "buffer.memory",
    "group.id",
    "enable.idempotence",
    "transactional.id",
    "isolation.level",
    "processing.guarantee",
    "metadata.broker.list",
    "request.required.acks",
    "message.timeout.ms",
];
/// Prefixes of properties of other programs that connect to Kafka: Connect workers, ksqlDB, Schema Registry, and the
/// Scala producer that was removed in Kafka 2.0.
const OTHER_PROGRAMS: &[&str] = &[
    "clusters",
    "connector",
    "config.storage",
    "offset.storage",
    "key.converter",
    "ksql.",
    "kafkastore.",
    "serializer.class",
];
/// Prefixes of properties that distinguish an application from the REST Proxy. Both may refer to a Schema Registry.
const APPLICATIONS: &[&str] = &["acks", "group.id", "value.serializer", "value.deserializer", "transactional.id"];

/// Whether a file configures a client. `has` reports whether a property starts with one of the given prefixes.
pub(super) fn is_client_file(has: impl Fn(&[&str]) -> bool) -> bool {
    has(MARKS) && !has(OTHER_PROGRAMS) && (!has(&["schema.registry.url"]) || has(APPLICATIONS))
}

/// Like [`crate::clients()`], and adds the bootstrap lists to the censuses.
///
/// # Errors
/// Every value that a client rejects. The import may be partly changed then.
pub(crate) fn apply_clients(import: &mut Import, files: &[(&str, &str)]) -> Result<(), Vec<ImportError>> {
    // Applications run at a mirror's source, even if the files name its target first.
    let first = import.scenario.cluster_id;
    let mirrors = &import.scenario.mirrors;
    let is_source = mirrors.iter().any(|mirror| mirror.from == first);
    let home = mirrors.iter().find(|mirror| mirror.to == first && !is_source).map_or(first, |mirror| mirror.from);

    let mut scenario = import.scenario.seen_from(home);
    let (remarks, files) = configure(&mut scenario, files)?;
    if files.iter().any(|file| file.is_producer) {
        scenario = with_same_producers_at_targets(&scenario);
    }
    import.scenario = scenario.seen_from(first);

    import.remarks.extend(remarks);
    for file in &files {
        bootstrap::add(import, file);
    }
    // With idempotence, a producer refuses any other `acks`.
    let is_idempotent =
        |file: &&ClientFile<'_>| file.value("enable.idempotence").is_some_and(|it| it.eq_ignore_ascii_case("true"));
    if let Some(file) = files.iter().find(is_idempotent) {
        import.censuses[0].origins.insert(Fact::Acks, Origin::Read(file.name.to_owned()));
    }
    Ok(())
}

/// Gives the settings of the current cluster's producers to those of its mirrors' targets. They write records of the
/// same size, which other settings might refuse.
fn with_same_producers_at_targets(source: &Scenario) -> Scenario {
    source.in_each_cluster(|own| {
        if source.mirrors.iter().any(|mirror| (mirror.from, mirror.to) == (source.cluster_id, own.cluster_id)) {
            for (producer, model) in own.workload.producers.iter_mut().zip(source.workload.producers.iter().cycle()) {
                producer.config.clone_from(&model.config);
            }
        }
    })
}

/// Applies the files to the current cluster's clients. Returns the remarks and the parsed files.
pub(super) fn configure<'a>(
    scenario: &mut Scenario,
    files: &[(&'a str, &str)],
) -> Result<(Vec<Remark>, Vec<ClientFile<'a>>), Vec<ImportError>> {
    let mut findings = Findings::default();
    let files: Vec<ClientFile<'_>> =
        files.iter().map(|(name, text)| ClientFile::read(name, text, &mut findings)).collect();
    let mut producers = Settings::default();
    let mut consumers = Settings::default();
    let mut remarks = Vec::new();
    for file in &files {
        let roles = match (file.is_producer, file.is_consumer) {
            (true, true) => "Producers and consumers",
            (true, false) => "Producers",
            _ => "Consumers",
        };
        let cluster = if scenario.others.is_empty() { String::new() } else { format!(" of {}", scenario.cluster_name) };
        remarks.push(format!("{roles}{cluster} use the settings in {}.", file.name));
        remarks.extend(file.librdkafka_notice());
        if file.is_producer {
            producers.add(file, producers::reads, &mut findings);
        }
        if file.is_consumer {
            consumers.add(file, consumers::reads, &mut findings);
        }
    }
    producers::apply(scenario, &producers, &mut findings);
    transactions::check(scenario, &producers, &mut findings);
    consumers::apply(scenario, &consumers, &mut findings);
    if !findings.errors.is_empty() {
        findings.errors.sort();
        findings.errors.dedup();
        return Err(findings.errors);
    }
    scenario.add_not_simulated(findings.not_simulated.iter().map(|found| found.what.clone()));
    Ok((remarks.into_iter().map(Remark::notice).chain(findings.remarks()).collect(), files))
}

/// One line of a client's file, translated for the Java client.
#[derive(Clone)]
struct Setting<'a> {
    place: Place<'a>,
    /// Name as the file spells it.
    written: String,
    /// Name in the Java client.
    name: String,
    value: String,
}

impl Setting<'_> {
    /// Sets this option on a client through `set`, and reports a value that is not valid.
    fn apply(&self, set: impl FnMut(&str) -> Result<(), OptionError>, findings: &mut Findings) {
        let result = accepted::set(self.place, &self.name, &self.value, set, findings);
        if let Err(OptionError::Invalid { value, expected, .. }) = result {
            findings.invalid(self.place, &self.written, &value, &expected);
        }
    }
}

/// Settings of all producers or of all consumers, merged from their files.
#[derive(Default)]
struct Settings<'a> {
    given: Vec<Setting<'a>>,
    is_librdkafka: bool,
}

impl<'a> Settings<'a> {
    /// Adds the settings of `file` that this kind of client `reads`. They replace those of earlier files.
    fn add(&mut self, file: &ClientFile<'a>, reads: fn(&str) -> bool, findings: &mut Findings) {
        self.is_librdkafka |= file.is_librdkafka;
        for setting in file.settings.iter().filter(|setting| reads(&setting.name)) {
            let differs = |old: &&Setting<'_>| old.value != setting.value && old.place.file != file.name;
            if let Some(old) = self.get(&setting.name).filter(differs) {
                let text = format!(
                    "`{}={}` overrides `{}={}` in {}; import the files one at a time to simulate both",
                    setting.written, setting.value, old.written, old.value, old.place.file
                );
                findings.assume(setting.place, text);
            }
            self.given.retain(|old| old.name != setting.name);
            self.given.push(setting.clone());
        }
    }

    fn get(&self, name: &str) -> Option<&Setting<'a>> {
        self.given.iter().find(|setting| setting.name == name)
    }

    /// Returns a setting that names something. Kafka logs an unset one as `null`, and people paste those logs.
    fn named(&self, name: &str) -> Option<&Setting<'a>> {
        self.get(name).filter(|setting| !["", "null"].contains(&setting.value.as_str()))
    }
}

/// Returns whether a client's file configures consumers.
pub fn configures_consumer(name: &str, text: &str) -> bool {
    ClientFile::read(name, text, &mut Findings::default()).is_consumer
}

/// Returns whether a client's file configures producers.
pub fn configures_producer(name: &str, text: &str) -> bool {
    ClientFile::read(name, text, &mut Findings::default()).is_producer
}
