//! All topic and broker properties of a Kafka release, whether or not they are simulated (`ConfigDef`).

mod view;

use std::collections::BTreeMap;

use faultline_types::kafka::dynamic_config::Resource;

pub(super) use self::view::{Entry, Level, View};

const TABLE: &str = include_str!("table.tsv");
/// Broker properties that `server.properties` cannot have (`QuotaConfig.brokerQuotaConfigs`).
const DYNAMIC_ONLY: [&str; 3] = [
    "leader.replication.throttled.rate",
    "follower.replication.throttled.rate",
    "replica.alter.log.dirs.io.max.bytes.per.second",
];

/// `DescribeConfigsResponse.ConfigType`.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Kind {
    Boolean = 1,
    String = 2,
    Int = 3,
    Short = 4,
    Long = 5,
    Double = 6,
    List = 7,
    Class = 8,
    Password = 9,
}

/// The definition of a property (`ConfigKey`).
#[derive(Clone, Copy, Debug)]
pub(super) struct Definition {
    pub(super) kind: Kind,
    pub(super) default: Option<&'static str>,
    /// The valid values as Kafka prints them: `[0,...]`, `[1,...,9] or -1` or `[compact, delete]`. May be empty.
    valid: &'static str,
    /// The broker property from which a topic inherits it; empty if there is none.
    synonym: &'static str,
    /// Whether a change needs a restart.
    pub(super) is_static: bool,
}

/// The definitions of one release line, by name.
#[derive(Debug, Default)]
pub(super) struct Definitions {
    topic: BTreeMap<&'static str, Definition>,
    broker: BTreeMap<&'static str, Definition>,
}

impl Definitions {
    /// Returns the definitions of the nearest line in the table. `has` tells whether the cluster is at least as new as
    /// a release.
    pub(super) fn of(has: impl Fn(&str) -> bool) -> Self {
        let line = ["4.1", "4.0"].into_iter().find(|line| has(&format!("{line}.0"))).unwrap_or("3.9");
        let mut all = Self::default();
        for row in TABLE.lines().filter(|row| !row.starts_with('#')) {
            let columns: Vec<_> = row.split('\t').collect();
            let [name, kind, default, valid, synonym, scope, lines] = columns[..] else {
                unreachable!("the built-in table has seven columns")
            };
            if lines.split(' ').any(|it| it == line) {
                let default = (default != "null").then_some(default);
                let definition =
                    Definition { kind: Kind::of(kind), default, valid, synonym, is_static: scope == "static" };
                let table = if scope == "topic" { &mut all.topic } else { &mut all.broker };
                table.insert(name, definition);
            }
        }
        all
    }

    /// Returns the definition of a resource's property, if Kafka has one.
    pub(super) fn get(&self, resource: Resource, name: &str) -> Option<Definition> {
        if let Resource::Topic(_) = resource {
            return self.topic.get(name).copied();
        }
        if DYNAMIC_ONLY.contains(&name) {
            return Some(Definition {
                kind: Kind::Long,
                default: None,
                valid: "[0,...]",
                synonym: "",
                is_static: false,
            });
        }
        // `listener.name.internal.ssl.key.password` overrides `ssl.key.password` for one listener.
        let overridden = name.strip_prefix("listener.name.").and_then(|rest| Some(rest.split_once('.')?.1));
        self.broker.get(overridden.unwrap_or(name)).copied()
    }
}

impl Kind {
    fn of(name: &str) -> Self {
        match name {
            "BOOLEAN" => Self::Boolean,
            "INT" => Self::Int,
            "SHORT" => Self::Short,
            "LONG" => Self::Long,
            "DOUBLE" => Self::Double,
            "LIST" => Self::List,
            "CLASS" => Self::Class,
            "PASSWORD" => Self::Password,
            _ => Self::String,
        }
    }

    /// Returns whether a trimmed value has this type (`ConfigDef.parseType`).
    fn parses(self, value: &str) -> bool {
        match self {
            Self::Boolean => ["true", "false"].iter().any(|it| it.eq_ignore_ascii_case(value)),
            Self::Short => value.parse::<i16>().is_ok(),
            Self::Int => value.parse::<i32>().is_ok(),
            Self::Long => value.parse::<i64>().is_ok(),
            Self::Double => value.parse::<f64>().is_ok(),
            Self::String | Self::List | Self::Class | Self::Password => true,
        }
    }
}

impl Definition {
    /// Validates a value, and describes the valid ones if it is not among them.
    pub(super) fn check(self, value: &str) -> Result<(), String> {
        let value = value.trim();
        if !self.kind.parses(value) {
            return Err(format!("a value of type {}", format!("{:?}", self.kind).to_uppercase()));
        }
        let (rule, exception) = self.valid.split_once(" or ").map_or((self.valid, None), |it| (it.0, Some(it.1)));
        let Some(rule) = rule.strip_prefix('[').and_then(|it| it.strip_suffix(']')) else { return Ok(()) };
        // A release such as 2.8 stands for its last level, 2.8-IV1.
        let is_listed = |item: &str| rule.split(", ").any(|it| it == item || it.split("-IV").next() == Some(item));
        let is_valid = match rule.split_once("...") {
            Some((min, max)) => {
                let bound = |text: &str, open: f64| text.trim_matches(',').parse().unwrap_or(open);
                value.parse::<f64>().is_ok_and(|number| (bound(min, f64::MIN)..=bound(max, f64::MAX)).contains(&number))
            }
            None if self.kind == Kind::List => value.is_empty() || value.split(',').map(str::trim).all(is_listed),
            None => is_listed(value),
        };
        if is_valid || exception == Some(value) { Ok(()) } else { Err(format!("a value in {}", self.valid)) }
    }
}

#[test]
fn values_are_checked_by_the_rules_of_their_release() {
    let topic = Resource::Topic(faultline_types::id::Topic(0));
    let [old, new] = [false, true].map(|is_new| Definitions::of(|_| is_new));
    for (name, value, expected) in [
        ("segment.bytes", "1000", [true, false]),
        ("segment.bytes", "4294967296", [false, false]),
        ("message.format.version", "2.8", [true, false]),
        ("cleanup.policy", "compact, delete", [true, true]),
        ("cleanup.policy", "compact,nonsense", [false, false]),
        ("compression.gzip.level", "-1", [true, true]),
        ("compression.gzip.level", "0", [false, false]),
        ("min.cleanable.dirty.ratio", "1.5", [false, false]),
        ("preallocate", "TRUE", [true, true]),
    ] {
        let is_valid = |all: &Definitions| all.get(topic, name).is_some_and(|it| it.check(value).is_ok());
        assert_eq!([&old, &new].map(is_valid), expected, "{name}={value}");
    }
}
