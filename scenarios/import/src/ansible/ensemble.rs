//! The ZooKeeper servers of a deployment: from the files that its tasks write, from a template, or from its variables.

use faultline_scenario::NotSimulated;
use faultline_types::zk::config::ZooKeeperConfig;
use minijinja::Value;
use minijinja::value::ValueKind;

use super::inventory::Variables;
use super::playbook_files::TaskResults;
use super::{Deployment, Role, plain};
use crate::assemble::kraft;
use crate::container::images::Image;
use crate::container::zookeeper_variables::{camel_case, is_modelled, system_properties};
use crate::properties::Property;
use crate::properties::address::split_host;
use crate::properties::source::Source;
use crate::remarks::findings::Hidden;
use crate::{Findings, Place};

/// The defaults of cp-ansible.
const DEFAULTS: [(&str, &str); 4] =
    [("dataDir", "/data"), ("tickTime", "2000"), ("initLimit", "5"), ("syncLimit", "2")];

impl Deployment<'_> {
    /// Returns one configuration for each ensemble, followed by those of the servers that differ from their first.
    pub(super) fn ensemble(&self, brokers: &[Source], played: &TaskResults, findings: &mut Findings) -> Vec<Source> {
        let has_only_servers = brokers.is_empty() && !played.servers.is_empty();
        if self.templates.ensembles.is_empty() && brokers.iter().all(kraft::is_kraft) && !has_only_servers {
            return Vec::new();
        }

        let mut servers = self.hosts(Role::Server);
        if servers.is_empty() && self.templates.ensembles.len() == 1 {
            // No ZooKeeper group, so ZooKeeper runs on the broker hosts.
            servers = self.hosts(Role::Broker);
        }
        if played.is_whole && !played.servers.is_empty() {
            servers = played.servers.iter().map(|file| file.host.as_str()).filter(|host| !host.is_empty()).collect();
            servers.dedup();
        }

        let shared = self.shared();
        let host = servers.first().copied().unwrap_or_default();
        let Some(mut first) = self.server(host, played, &shared, findings) else { return Vec::new() };
        let release = self.release(host, &["zookeeper", "zk"]);
        first.zookeeper = release
            .and_then(|(version, _)| Image::new(format!("zookeeper:{version}")).zookeeper())
            .or(played.zookeeper);

        let is_inferred = played.servers.is_empty() && self.templates.ensembles.is_empty();
        let is_listed = !is_inferred && first.properties.iter().any(is_server);
        let ensembles = if is_listed { vec![servers] } else { ensembles(&servers, brokers) };
        let is_one = ensembles.len() == 1;

        let mut sources = Vec::new();
        for servers in ensembles {
            let mut distinct: Vec<Source> = Vec::new();
            if servers.first().is_none_or(|own| *own == host) {
                distinct.push(first.clone());
            }
            for host in &servers {
                // The findings about the template are those of the first server.
                let own = self.server(host, played, &shared, &mut Findings::default());
                let own = Source { zookeeper: first.zookeeper, ..own.unwrap_or_else(|| first.clone()) };
                if distinct.iter().all(|known| simulated_settings(known) != simulated_settings(&own)) {
                    distinct.push(own);
                }
            }
            if !is_listed {
                self.report_observers(&servers, &distinct, findings);
            }

            for mut source in distinct {
                match servers[..] {
                    _ if is_listed => self.rename_servers(&mut source, &servers),
                    [only] if !is_one => source.machine = Some(self.machine(only).to_owned()),
                    // A standalone server takes its name from the brokers' `zookeeper.connect`.
                    [_] if !source.properties.iter().any(is_server)
                        && brokers.iter().any(|broker| broker.value("zookeeper.connect").is_some()) => {}
                    _ => self.list_servers(&mut source, &servers),
                }
                sources.push(source);
            }
        }
        sources
    }

    /// Returns the configuration of the server on a host.
    fn server(&self, host: &str, played: &TaskResults, shared: &Variables, findings: &mut Findings) -> Option<Source> {
        if let Some(file) = played.servers.iter().find(|file| file.host == host).or(played.servers.first()) {
            return Some(self.source(&file.text, findings));
        }
        if let Some(template) = self.templates.ensembles.first() {
            return Some(self.filled(template, &self.context(host, shared), findings));
        }

        let place = self.inventory.hosts.iter().find(|entry| entry.name == host)?;
        let mut properties = Vec::new();
        let mut add = |key: &str, value: &str| {
            let value = if key.starts_with("server.") { self.named(value).trim().to_owned() } else { value.to_owned() };
            properties.push(Property { line: place.line, key: key.to_owned(), value });
        };
        for (key, value) in DEFAULTS {
            add(key, value);
        }
        // A dictionary of properties is more specific than a variable that is only named like one.
        let mut variables = Vec::from_iter(&self.known[host]);
        variables.sort_by_key(|(_, value)| value.kind() == ValueKind::Map);
        for (name, value) in variables {
            settings(&plain(name), value, &mut add);
        }
        Some(Source::new(&place.file, place.line, properties))
    }

    /// Gives the listed servers the names of the inventory's hosts, since templates may use others.
    fn rename_servers(&self, source: &mut Source, servers: &[&str]) {
        let mut listed = Vec::from_iter(source.properties.iter_mut().filter(|property| is_server(property)));
        let is_known = |property: &&mut Property| self.known.contains_key(split_host(property.value.trim()).0);
        if listed.len() == servers.len() && !listed.iter().any(is_known) {
            for (property, host) in listed.iter_mut().zip(servers) {
                property.value = format!("{}:{}", self.machine(host), split_host(property.value.trim()).1);
            }
        }
    }

    /// Adds a `server.N` line for each host, as a role does. The user's own lines replace them.
    fn list_servers(&self, source: &mut Source, servers: &[&str]) {
        for (number, host) in (1..).zip(servers) {
            let names = ["zookeeper_id", "zk_id", "myid", "zookeeper_myid"];
            let id = names.iter().find_map(|name| self.known[*host].get(*name)?.as_usize()).unwrap_or(number);
            let (key, machine) = (format!("server.{id}"), self.machine(host));
            let is_its = |own: &Property| is_server(own) && (own.key == key || split_host(&own.value).0 == machine);
            if !source.properties.iter().any(is_its) {
                source.properties.push(Property { line: source.end, key, value: format!("{machine}:2888:3888") });
            }
        }
    }

    /// Reports observers that no `server.N` line marks. Only that line decides who votes (`setupPeerType`), and the role
    /// that writes it is not known.
    fn report_observers(&self, servers: &[&str], sources: &[Source], findings: &mut Findings) {
        let is_observer = |value: &str| value.to_lowercase().contains("observer");
        let mut properties = sources.iter().flat_map(|source| &source.properties);
        if properties.any(|property| is_server(property) && is_observer(&property.value)) {
            return;
        }

        let has_type = sources.iter().any(|source| source.value("peerType").is_some_and(is_observer));
        let is_in_group = |host: &&str| {
            self.inventory.groups_of(host).into_iter().any(|group| is_observer(&self.inventory.groups[group].name))
        };
        if has_type || servers.iter().any(is_in_group) {
            let problem = "some ZooKeeper servers seem to be observers, but no `server.N` line says which ones vote";
            findings.unread(Place { file: &sources[0].file, line: sources[0].end }, Hidden::ENSEMBLE, problem);
        }
    }
}

fn is_server(property: &Property) -> bool {
    property.key.starts_with("server.")
}

/// Returns whether a property of `zoo.cfg` is simulated, or could change a run.
fn matters(key: &str) -> bool {
    is_modelled(key) || NotSimulated::feature_of(key).is_some()
}

/// Returns the settings that the servers of an ensemble should share. Their addresses are none, since each server may
/// list itself as `0.0.0.0`.
fn simulated_settings(source: &Source) -> Vec<(&str, &str)> {
    let mut all = Vec::new();
    for property in source.options() {
        if matters(&property.key) {
            all.push((property.key.as_str(), property.value.trim()));
        } else if is_server(property) {
            all.push((&property.key, if property.value.contains(":observer") { "observer" } else { "" }));
        }
    }
    all
}

/// Extracts the lines of `zoo.cfg` from a variable: one such as `zookeeper_tick_time`, the flags of the JVM, or a
/// dictionary such as cp-ansible's `zookeeper_custom_properties`. `name` is in snake case.
fn settings(name: &str, value: &Value, add: &mut dyn FnMut(&str, &str)) {
    let is_of_zookeeper = name.contains("zookeeper") || name.contains("zk");
    if value.kind() == ValueKind::Map {
        // The brokers have dictionaries for their ZooKeeper clients.
        if !is_of_zookeeper || name.starts_with("kafka_broker") {
            return;
        }
        for key in value.try_iter().into_iter().flatten() {
            let held = value.get_item(&key).unwrap_or_default();
            let key = key.to_string();
            // The ports decide nothing, and the role may open others for the brokers.
            let is_port = key.to_lowercase().ends_with("clientport");
            let is_property = name.ends_with("properties") || key.starts_with("server.") || matters(&key);
            if held.kind() == ValueKind::Map {
                settings(&format!("zookeeper_{}", plain(&key)), &held, add);
            } else if is_property && !is_port {
                add(&key, &held.to_string());
            } else {
                settings(&format!("zookeeper_{}", plain(&key)), &held, add);
            }
        }
        return;
    }

    let text = value.to_string();
    if is_of_zookeeper {
        for (key, value) in system_properties(&text).filter(|(key, _)| is_modelled(key)) {
            add(key.trim_start_matches("zookeeper."), value);
        }
    }

    let rest = name.trim_start_matches("zookeeper").trim_start_matches("zk").trim_start_matches('_');
    let is_named = |key: &&str| key.to_lowercase() == rest.replace('_', "");
    if let Some(key) = ZooKeeperConfig::table().iter().map(|option| option.name).find(is_named) {
        // Other programs have variables such as `max_session_timeout` too.
        if is_of_zookeeper || DEFAULTS.iter().any(|(usual, _)| *usual == key) {
            add(key, &text);
        }
    } else if is_of_zookeeper && matters(&camel_case(rest)) {
        add(&camel_case(rest), &text);
    }
}

/// Groups servers into ensembles. There is one ensemble, unless the brokers' `zookeeper.connect` lists split the
/// servers into disjoint sets and some brokers share a list.
fn ensembles<'a>(servers: &[&'a str], brokers: &[Source]) -> Vec<Vec<&'a str>> {
    let listed_by = |broker: &Source| -> Vec<&'a str> {
        let connect = broker.value("zookeeper.connect").unwrap_or_default();
        let is_listed = |server: &&&str| connect.split([',', '/']).any(|one| split_host(one.trim()).0 == **server);
        servers.iter().filter(is_listed).copied().collect()
    };
    let lists: Vec<Vec<&str>> = brokers.iter().map(listed_by).collect();
    let mut distinct = lists.clone();
    distinct.sort();
    distinct.dedup();

    let is_apart = distinct.iter().map(Vec::len).sum::<usize>() == servers.len() && !distinct.contains(&Vec::new());
    // If no list is shared, each broker may simply connect to its local server.
    let is_shared = distinct.len() < lists.len();
    if is_apart && is_shared && distinct.len() > 1 { distinct } else { vec![servers.to_vec()] }
}
