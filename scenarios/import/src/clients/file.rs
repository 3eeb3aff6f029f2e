//! Parses one client property file and determines which kind of client it configures.

use faultline_scenario::{NotSimulated, librdkafka};
use faultline_types::kafka::config::{ConsumerConfig, ProducerConfig};
use faultline_types::options::OptionError;

use super::super::source::{Source, has_placeholder};
use super::super::{Findings, Place, properties};
use super::{Setting, consumers, producers};

/// Suffixes of properties that identify a client or its data format and do not change its behaviour.
const IDENTITY: &[&str] = &["bootstrap.servers", "client.id", "serializer"];
/// Producer-only properties that are not simulated.
const PRODUCER_ONLY: &[&str] = &["transactional.id"];
/// Consumer-only properties that are not simulated.
const CONSUMER_ONLY: &[&str] = &["isolation.level", "group.protocol", "group.instance.id"];
/// Properties whose value may be a placeholder: any group name will do, and racks follow from the sites.
const PLACEHOLDER_ALLOWED: &[&str] = &[consumers::GROUP, consumers::RACK];

pub(super) struct ClientFile<'a> {
    pub(super) name: &'a str,
    /// Lines that a simulated client reads.
    pub(super) settings: Vec<Setting<'a>>,
    pub(super) is_producer: bool,
    pub(super) is_consumer: bool,
    pub(super) is_librdkafka: bool,
}

impl<'a> ClientFile<'a> {
    /// Parses a file. Syntax errors and the lines that no simulated client reads go to `findings`.
    pub(super) fn read(name: &'a str, text: &str, findings: &mut Findings) -> Self {
        let (properties, errors) = properties::read(name, text);
        findings.errors.extend(errors);
        let source = Source::new(name, 1, properties);
        let mark = source.options().find(|property| librdkafka::is_specific(&property.key, &property.value));
        if let Some(property) = mark {
            let place = Place { file: name, line: property.line };
            findings.unsimulated(place, NotSimulated::new(&property.key, "librdkafka client"));
        }
        let mut file =
            Self { name, settings: Vec::new(), is_producer: false, is_consumer: false, is_librdkafka: mark.is_some() };
        for property in source.options() {
            file.add(Place { file: name, line: property.line }, &property.key, property.value.trim(), findings);
        }
        file.is_producer |= !file.is_consumer;
        file
    }

    fn add(&mut self, place: Place<'a>, key: &str, value: &str, findings: &mut Findings) {
        let java = if self.is_librdkafka { librdkafka::translate(key, value) } else { Some((key, value.to_owned())) };
        let Some((name, translated)) = java else { return unknown(place, key, value, findings) };
        let (produces, consumes) = (producers::reads(name), consumers::reads(name));
        // librdkafka accepts `client.rack` for producers too.
        let is_shared = produces && consumes || self.is_librdkafka && name == consumers::RACK;
        self.is_producer |= produces && !is_shared || PRODUCER_ONLY.contains(&name);
        self.is_consumer |= consumes && !is_shared || CONSUMER_ONLY.contains(&name);
        if !produces && !consumes {
            if !IDENTITY.iter().any(|suffix| name.ends_with(suffix)) {
                unknown(place, key, value, findings);
            }
        } else if has_placeholder(value) && !PLACEHOLDER_ALLOWED.contains(&name) {
            findings.assume(place, format!("`{key}` is a placeholder; using the client's default"));
        } else {
            self.settings.push(Setting { place, written: key.to_owned(), name: name.to_owned(), value: translated });
        }
    }

    /// Explains how a librdkafka file is simulated; `None` for a file of the Java client.
    pub(super) fn librdkafka_notice(&self) -> Option<String> {
        let renamed = self.settings.iter().filter(|setting| setting.written != setting.name);
        let renamed: Vec<String> =
            renamed.map(|setting| format!("{} as {}={}", setting.written, setting.name, setting.value)).collect();
        let renamed = if renamed.is_empty() { String::new() } else { format!(" Imported {}.", renamed.join(", ")) };
        self.is_librdkafka.then(|| {
            format!(
                "{} is a librdkafka file. Only the Java client is simulated; it runs with librdkafka's defaults \
                 (idempotence off unless enabled, 60 s request timeout, 300 s delivery timeout).{renamed}",
                self.name
            )
        })
    }
}

/// Records a property that no simulated client reads.
fn unknown(place: Place<'_>, key: &str, value: &str, findings: &mut Findings) {
    let options = ProducerConfig::table().into_iter().chain(ConsumerConfig::table());
    let names = options.map(|option| option.name).chain([consumers::GROUP]).filter(|name| *name != key);
    findings.applied(place, Err(OptionError::NotModelled(key.to_owned())), (key, value), names);
}
