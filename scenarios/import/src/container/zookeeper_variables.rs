//! The environment variables of a ZooKeeper container. Each one is imported or reported.

use faultline_scenario::NotSimulated;
use faultline_types::zk::config::ZooKeeperConfig;

use crate::properties::Property;
use crate::{Findings, NotModelled, Place};

/// Name, value and line.
type Variable = (String, String, usize);

/// Prefixes of the variables that the images write to `zoo.cfg`.
const PREFIXES: &[&str] = &["ZOOKEEPER_", "ZOO_", "ZK_"];
const FORCE_SYNC: &str = "zookeeper.forceSync";
/// Names after a prefix that only select the server's own entry in the list of servers.
const IDS: &[&str] = &["SERVER_ID", "MY_ID"];
/// Starts of names after a prefix that configure the JVM or the image, not the server.
const OF_IMAGE: &[&str] = &[
    "SERVERS_",
    "ENABLE_AUTH",
    "HEAP_",
    "LOG4J_",
    "OPTS",
    "TLS_",
    "STANDALONE_ENABLED",
    "4LW_",
    "LISTEN_",
    "PORT",
    "USER",
    "GROUP",
    "ENABLE_PROMETHEUS",
    "LOG_LEVEL",
    "REPLICAS",
    "ELECTION_PORT",
    "SERVER_PORT",
    "PURGE_",
    "SNAP_RETAIN_",
];

fn without_prefix(name: &str) -> Option<&str> {
    PREFIXES.iter().find_map(|prefix| name.strip_prefix(prefix))
}

/// Returns the lines of `zoo.cfg` that a variable stands for. `ZOOKEEPER_TICK_TIME` and `ZOO_TICK_TIME` set `tickTime`.
pub(crate) fn properties((name, value, line): &Variable) -> Vec<Property> {
    let Some(name) = without_prefix(name) else { return Vec::new() };
    let property = |key: String, value: &str| Property { line: *line, key, value: value.to_owned() };
    let numbered = |key: &str| -> Vec<Property> {
        let entries = (1..).zip(value.split(';')).filter(|(_, entry)| !entry.trim().is_empty());
        entries.map(|(number, entry)| property(format!("{key}.{number}"), entry)).collect()
    };

    // `GROUP_1` is `group.1`, and `MULTI_ADDRESS_ENABLED` is `multiAddress.enabled`.
    let dotted = name.rsplit_once('_').map(|(start, end)| format!("{}.{}", camel_case(start), end.to_lowercase()));
    match (name, dotted) {
        ("SERVERS", _) => {
            let listed = value.split([' ', ',', ';']).filter(|part| part.contains(':'));
            (1..).zip(listed).map(|(id, text)| server_line(id, text, *line)).collect()
        }
        // Confluent's `zookeeper.properties.template`.
        ("GROUPS", _) => numbered("group"),
        ("WEIGHTS", _) => numbered("weight"),
        // The official image appends each word to the file.
        ("CFG_EXTRA", _) => {
            let entries = value.split_whitespace().filter_map(|word| word.trim_matches('"').split_once('='));
            entries.map(|(key, value)| property(key.to_owned(), value)).collect()
        }
        (_, Some(key)) if NotSimulated::feature_of(&key).is_some() => vec![property(key, value)],
        _ if IDS.iter().chain(OF_IMAGE).any(|other| name.starts_with(other)) => Vec::new(),
        _ => vec![property(camel_case(name), value)],
    }
}

/// Returns `forceSync`, if a variable passes it to the JVM. That is its usual form, and it works with any `zoo.cfg`.
pub(super) fn force_sync((_, flags, line): &Variable) -> Option<Property> {
    let (_, value) = system_properties(flags).filter(|(key, _)| *key == FORCE_SYNC).last()?;
    Some(Property { line: *line, key: "forceSync".to_owned(), value: value.to_owned() })
}

/// Reports the variables that do not reach the configuration. None does if a mounted file `is_replacing` them.
pub(super) fn report_unread(file: &str, environment: &[Variable], is_replacing: bool, findings: &mut Findings) {
    for variable @ (name, value, line) in environment {
        let place = Place { file, line: *line };
        let own = properties(variable);
        let is_read = !own.is_empty() && !is_replacing || force_sync(variable).is_some();
        let replaced = own.iter().map(|property| (property.key.as_str(), property.value.as_str()));
        if is_replacing && report_settings(place, replaced, findings) {
            findings.not_imported(place, format_args!("`{name}`: the settings come from the mounted file"));
        } else if report_settings(place, system_properties(value).filter(|(key, _)| *key != FORCE_SYNC), findings) {
            findings.not_imported(place, format_args!("`{name}`: system properties are not read"));
        } else if !is_read && !without_prefix(name).is_some_and(|name| IDS.contains(&name)) {
            let option = name.clone();
            findings.not_modelled.push(NotModelled { file: file.to_owned(), line: *line, option, nearest: None });
        }
    }
}

/// Lists the unsimulated features that `settings` switch on. Returns whether any other setting would change a run.
fn report_settings<'a>(
    place: Place<'_>,
    settings: impl Iterator<Item = (&'a str, &'a str)>,
    findings: &mut Findings,
) -> bool {
    let mut has_modelled = false;
    for (key, value) in settings {
        if let Some(what) = NotSimulated::of(key, value) {
            findings.unsimulated(place, what);
        }
        has_modelled |= key.starts_with("server.") || is_modelled(key);
    }
    has_modelled
}

/// Whether the model of a server reads this property, with or without the prefix of system properties.
pub(crate) fn is_modelled(key: &str) -> bool {
    let key = key.trim_start_matches("zookeeper.");
    ZooKeeperConfig::table().iter().any(|option| option.name.trim_start_matches("zookeeper.") == key)
}

/// Returns each `-DKEY=VALUE` among the flags of a JVM.
pub(crate) fn system_properties(flags: &str) -> impl Iterator<Item = (&str, &str)> {
    flags.split_whitespace().filter_map(|flag| flag.trim_matches(['"', '\'']).strip_prefix("-D")?.split_once('='))
}

/// Parses `server.1=zoo1:2888:3888`, `zoo1:2888:3888::1`, or `zoo1:2888:3888` as entry `id` of a list.
pub(super) fn server_line(id: u64, text: &str, line: usize) -> Property {
    let (key, value) = match (text.strip_prefix("server.").and_then(|rest| rest.split_once('=')), text.split_once("::"))
    {
        (Some((id, value)), _) => (format!("server.{id}"), value),
        (None, Some((value, id))) => (format!("server.{id}"), value),
        (None, None) => (format!("server.{id}"), text),
    };
    Property { line, key, value: value.to_owned() }
}

/// Converts `TICK_TIME` to `tickTime`.
pub(crate) fn camel_case(name: &str) -> String {
    let mut words = name.split('_').map(str::to_lowercase);
    let first = words.next().unwrap_or_default();
    words.fold(first, |name, word| {
        let (initial, rest) = word.split_at(word.chars().next().map_or(0, char::len_utf8));
        format!("{name}{}{rest}", initial.to_uppercase())
    })
}
