//! Finds the lines of any text that give a deciding setting a value.
//!
//! The importers know formats, and there is always one more format. This scanner knows only the settings' names, so
//! it also finds a value that no importer has applied. [`super::accounting`] compares the two.

use faultline_scenario::census::{ACKS, Fact, REPLICATION_FACTOR};
use faultline_scenario::nearest;

use crate::properties::source::has_placeholder;
use crate::terraform::show;

/// Number of lines around a statement in which a number of partitions marks it as a topic's.
const TOPIC_CONTEXT: usize = 6;
/// Number of lines before a statement in which the `kind` of its resource is looked for.
const RESOURCE_CONTEXT: usize = 60;
/// Longest line that is scanned, in bytes. Longer ones are data, such as dashboards and certificates.
pub(crate) const MAX_LINE: usize = 4_000;

/// The variable in which the `wurstmeister/kafka` image lists the topics that it creates.
const CREATE_TOPICS: &str = "KAFKA_CREATE_TOPICS";

/// A deciding setting.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Setting {
    DefaultFactor,
    OffsetsFactor,
    MinIsr,
    UncleanElection,
    TopicFactor,
    TopicMinIsr,
    Acks,
    Constraints,
    /// The brokers of each partition, listed one by one.
    Assignment,
}

impl Setting {
    /// The settings of a broker.
    pub(crate) const OF_BROKERS: [Self; 4] =
        [Self::DefaultFactor, Self::OffsetsFactor, Self::MinIsr, Self::UncleanElection];

    /// The facts that have the origin of one such setting.
    pub(crate) const OF_FACTS: [(Fact, Self); 3] = [
        (Fact::ReplicationFactor, Self::DefaultFactor),
        (Fact::MinIsr, Self::MinIsr),
        (Fact::UncleanElection, Self::UncleanElection),
    ];

    /// Returns its name in Kafka.
    pub(crate) const fn property(self) -> &'static str {
        match self {
            Self::DefaultFactor => "default.replication.factor",
            Self::OffsetsFactor => "offsets.topic.replication.factor",
            Self::MinIsr | Self::TopicMinIsr => "min.insync.replicas",
            Self::UncleanElection => "unclean.leader.election.enable",
            Self::TopicFactor => REPLICATION_FACTOR,
            Self::Acks => ACKS,
            Self::Constraints => "confluent.placement.constraints",
            Self::Assignment => "replica-assignment",
        }
    }

    /// Recognises a name in any spelling, such as `KAFKA_MIN_INSYNC_REPLICAS` or `minInsyncReplicas`. `is_of_topic`
    /// says whether a topic is being described.
    fn named(name: &str, is_of_topic: &dyn Fn() -> bool) -> Option<Self> {
        let plain: String = name.chars().filter(char::is_ascii_alphanumeric).map(|c| c.to_ascii_lowercase()).collect();
        let ends = |endings: &[&str]| endings.iter().any(|ending| plain.ends_with(ending));
        let has = |words: &[&str]| words.iter().any(|word| plain.contains(word));
        // These have topics or producers of their own, which no application's record passes through.
        if has(&[
            "transaction",
            "share",
            "metric",
            "monitor",
            "interceptor",
            "remotelog",
            "license",
            "balancer",
            "log4j",
        ]) {
            return None;
        }

        let is_acks = nearest::words(name).last().is_some_and(|word| word == ACKS) || name.ends_with("Acks");
        if ends(&["defaultreplicationfactor"]) {
            Some(Self::DefaultFactor)
        } else if ends(&["offsetstopicreplicationfactor"]) {
            Some(Self::OffsetsFactor)
        } else if ends(&["mininsyncreplicas", "minisr"]) {
            Some(if is_of_topic() { Self::TopicMinIsr } else { Self::MinIsr })
        } else if ends(&["uncleanleaderelectionenable"]) {
            Some(Self::UncleanElection)
        } else if name == "--replication-factor"
            || ["replicationfactor", "replicas", "replicafactor"].contains(&plain.as_str()) && is_of_topic()
        {
            Some(Self::TopicFactor)
        } else if is_acks && !has(&["offsetscommit", "mirror", "replicator"]) {
            Some(Self::Acks)
        } else if ends(&["logplacementconstraints", "confluentplacementconstraints"]) || name == "--replica-placement" {
            Some(Self::Constraints)
        } else if ends(&["replicaassignment", "replicasassignments", "replicaassignments"]) {
            Some(Self::Assignment)
        } else {
            None
        }
    }

    /// Returns a value in Kafka's spelling, if it is valid for this setting.
    fn literal(self, value: &str) -> Option<String> {
        let value = value.to_ascii_lowercase();
        let same = match (self, value.as_str()) {
            (Self::Acks, "all" | "-1") => "all",
            (Self::Acks, "1" | "one" | "leader") => "1",
            (Self::Acks, "0" | "zero") => "0",
            (Self::UncleanElection, "true" | "yes") => "true",
            (Self::UncleanElection, "false" | "no") => "false",
            (Self::Acks | Self::UncleanElection | Self::Constraints | Self::Assignment, _) => return None,
            _ => return value.parse::<u16>().ok().filter(|number| *number > 0).map(|number| number.to_string()),
        };
        Some(same.to_owned())
    }
}

/// A line that gives a setting a value.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Statement {
    /// Line number, from 1.
    pub(crate) line: usize,
    pub(crate) setting: Setting,
    /// `None` for a placeholder or an expression.
    pub(crate) value: Option<String>,
    /// Whether the line only assigns the value, so that another assignment may override it. A command does more.
    pub(crate) is_assignment: bool,
}

/// Returns the statements of a text.
pub(crate) fn scan(text: &str) -> Vec<Statement> {
    if show::is_its(text) {
        return show::statements(text);
    }

    let lines: Vec<&str> = text.lines().collect();
    let mut all: Vec<Statement> = Vec::new();
    for (index, written) in lines.iter().enumerate().filter(|(_, line)| is_candidate(line)) {
        let line = written.replace('\\', "");
        let is_of_topic = || is_in_topic(&lines, index);
        if is_reassignment(&line, context(&lines, index)) {
            all.push(Statement { line: index + 1, setting: Setting::Assignment, value: None, is_assignment: false });
            continue;
        }

        if line.contains(CREATE_TOPICS) {
            all.extend(created_topics(&lines[index..], index + 1));
        }

        for (start, name) in names(&line) {
            let (before, after) = (&line[..start], &line[start + name.len()..]);
            let Some(setting) = Setting::named(name, &is_of_topic) else { continue };
            // `${NAME:-1}` reads the variable, and does not set it.
            if ["$", "${", "{{"].iter().any(|mark| before.trim_end().ends_with(mark)) {
                continue;
            }

            let Some(value) = written_value(name, after, &lines[index + 1..]) else { continue };
            // Spring's `${NAME:default}`. No importer evaluates an application's variables.
            let word = match value.strip_prefix("${").and_then(|rest| rest.split_once(':')) {
                Some((_, default)) if setting == Setting::Acks => default,
                _ => value,
            };
            let literal =
                setting.literal(word.split(|c: char| !c.is_alphanumeric() && c != '-').next().unwrap_or(word));
            let is_of_topic = matches!(setting, Setting::TopicFactor | Setting::TopicMinIsr);
            let is_unknown = has_placeholder(value) || is_of_topic && is_expression(value);
            if literal.is_none() && !is_unknown && !matches!(setting, Setting::Constraints | Setting::Assignment) {
                continue;
            }

            if is_of_topic && literal.is_none() && super::outputs::is_only_kept(written, text) {
                continue;
            }

            let is_assignment =
                ["", "export", "name", "variable"].contains(&before.trim_matches(|c: char| !c.is_alphanumeric()));
            // In `s/NAME=1/NAME=3/`, the last value is the one that is written.
            all.pop_if(|last| last.line == index + 1 && last.setting == setting && line.contains("s/"));
            all.push(Statement { line: index + 1, setting, value: literal, is_assignment });
        }
    }
    all
}

/// Returns the lowest replication factor in [`CREATE_TOPICS`], whose entries are `NAME:PARTITIONS:FACTOR[:POLICY]`. The
/// variable is on the first of `lines`, which has the number `line`, and its value may continue on the next ones.
fn created_topics(lines: &[&str], line: usize) -> Option<Statement> {
    let first = lines[0].split_once(CREATE_TOPICS)?.1;
    if first.starts_with('_') {
        return None;
    }

    let mut factors = Vec::new();
    for (index, text) in [first].into_iter().chain(lines[1..].iter().copied()).enumerate() {
        let known = factors.len();
        // A variable's default has colons too.
        for entry in text.replace(":-", "-").split([',', ' ', '"', '\'', '=']) {
            if let [name, partitions, factor, ..] = Vec::from_iter(entry.split(':'))[..]
                && name.contains(|c: char| c.is_ascii_alphabetic())
                && [partitions, factor].iter().all(|number| number.parse::<u16>().is_ok() || has_placeholder(number))
            {
                factors.push(factor.parse::<u16>().ok());
            }
        }
        if index > 0 && (factors.len() == known || text.contains(CREATE_TOPICS)) {
            break;
        }
    }

    if factors.is_empty() && has_placeholder(first) {
        factors.push(None);
    }

    // An unknown factor comes first, since it may be the lowest.
    let value = factors.into_iter().min()?.map(|factor| factor.max(1).to_string());
    Some(Statement { line, setting: Setting::TopicFactor, value, is_assignment: false })
}

/// Returns the lowest value that `files` give a fact, or the highest, with its file and line. `false` and `true` count
/// as 0 and 1, and `acks=all` as the highest number. `files` are paths with their text.
pub fn extreme_value(files: &[(String, String)], fact: Fact, is_highest: bool) -> Option<(i64, &str, usize)> {
    let settings: &[Setting] = match fact {
        Fact::MinIsr => &[Setting::MinIsr, Setting::TopicMinIsr],
        Fact::ReplicationFactor => &[Setting::DefaultFactor, Setting::OffsetsFactor, Setting::TopicFactor],
        Fact::UncleanElection => &[Setting::UncleanElection],
        Fact::Acks => &[Setting::Acks],
        Fact::Nodes | Fact::Sites | Fact::Quorum | Fact::Placement | Fact::Mirrored => &[],
    };

    let mut found = Vec::new();
    for (file, text) in files {
        for statement in scan(text).into_iter().filter(|statement| settings.contains(&statement.setting)) {
            let rank: i64 = match statement.value.as_deref() {
                Some("false") => 0,
                Some("true") => 1,
                Some("all" | "-1") => i64::MAX,
                value => match value.map(str::parse) {
                    Some(Ok(number)) => number,
                    _ => continue,
                },
            };
            found.push((rank, file.as_str(), statement.line));
        }
    }
    found.into_iter().min_by_key(|(rank, ..)| if is_highest { -rank } else { *rank })
}

pub(crate) fn is_comment(line: &str) -> bool {
    ["#", "//", ";", "!", "<!--"].iter().any(|mark| line.trim_start().starts_with(mark))
}

/// Returns whether a line may hold a statement. Comments and search patterns do not.
pub(crate) fn is_candidate(line: &str) -> bool {
    if line.len() > MAX_LINE || is_comment(line) {
        return false;
    }
    let line = line.to_ascii_lowercase();
    let has = |words: &[&str]| words.iter().any(|word| line.contains(word));
    has(&["replica", "isr", "unclean", "acks", "placement", "create_topics"])
        && (has(&["--create"]) || !has(&["regexp", "grep ", "description", "search_string", "usage:"]))
}

/// Returns whether a line lists a partition's replicas, as the input of `kafka-reassign-partitions` does.
fn is_reassignment(line: &str, context: &[&str]) -> bool {
    let list = line.split_once("\"replicas\"").map(|(_, rest)| rest.trim_start_matches([' ', ':']));
    list.is_some_and(|list| list.starts_with('[')) && context.iter().any(|line| line.contains("\"partition\""))
}

/// Returns the lines around the one at `index`.
fn context<'a>(lines: &'a [&'a str], index: usize) -> &'a [&'a str] {
    &lines[index.saturating_sub(TOPIC_CONTEXT)..lines.len().min(index + TOPIC_CONTEXT + 1)]
}

/// Returns whether the line at `index` is part of a topic's description.
pub(super) fn is_in_topic(lines: &[&str], index: usize) -> bool {
    index < lines.len()
        && (context(lines, index).iter().any(|line| describes_topic(line)) || ends_in_topic(&lines[..index]))
}

/// Returns whether the last resource that starts in these lines is a topic.
fn ends_in_topic(lines: &[&str]) -> bool {
    let mut before = lines.iter().rev().take(RESOURCE_CONTEXT);
    let start = before.find(|line| ["kind:", "---", "resource \"", "}"].iter().any(|mark| line.starts_with(mark)));
    start.is_some_and(|line| line.contains("KafkaTopic") || line.contains("kafka_topic\""))
}

/// Returns whether a value is computed, as `$1`, `var.copies`, `min(3, n)` and the YAML alias `*copies` are.
fn is_expression(value: &str) -> bool {
    let rest = value.trim_start_matches(|c: char| c.is_ascii_alphabetic() || c == '_');
    // `optional(number)` declares a type in Terraform.
    value.starts_with(['$', '`', '*', '('])
        || rest.len() < value.len() && rest.starts_with(['.', '(', '[']) && !value.starts_with("optional(")
}

fn describes_topic(line: &str) -> bool {
    let line = line.trim_start_matches([' ', '\t', '-', '"', '{']).to_ascii_lowercase();
    let sizes = ["partitions", "partitioncount", "partition_count", "numpartitions:", "kind: kafkatopic"];
    let is_size = sizes.iter().any(|start| line.starts_with(start)) && !line.starts_with("numpartitions");
    is_size
        || ["--partitions", "--topic", "--entity-type topics", " partitions:", "partitioncount:"]
            .iter()
            .any(|flag| line.contains(flag))
}

/// Iterates over the words of a line that could be names, with their offsets.
pub(super) fn names(line: &str) -> impl Iterator<Item = (usize, &str)> {
    let code = line.split(" #").next().unwrap_or(line);
    let mut offset = 0;
    code.split_inclusive(|c| !is_in_name(c)).map(move |part| {
        offset += part.len();
        (offset - part.len(), part.trim_end_matches(|c| !is_in_name(c)))
    })
}

fn is_in_name(c: char) -> bool {
    c.is_ascii_alphanumeric() || matches!(c, '_' | '.' | '-')
}

/// Returns the text from the start of a name's value. Kubernetes, JSON patches and Terraform put it on a later line.
pub(super) fn written_value<'a>(name: &str, after: &'a str, following: &[&'a str]) -> Option<&'a str> {
    let unquoted = |text: &'a str| text.trim_start_matches([' ', '\t', '"', '\'', '>']);
    let rest = after.trim_start_matches(['"', '\'', ']', ' ', '\t']);
    if let Some(value) = rest.strip_prefix(['=', ':']) {
        return Some(unquoted(value)).filter(|value| !value.is_empty());
    }
    if name.starts_with("--") {
        // In a list of arguments, the value is the next item, which may be on the next line.
        let item = |text: &'a str| unquoted(text.trim_start_matches([',', ' ', '\t']).trim_start_matches("- "));
        return Some(item(rest)).filter(|value| !value.is_empty()).or_else(|| following.first().map(|line| item(line)));
    }

    if !rest.trim_matches([',', '{', ' ']).is_empty() && !rest.contains("value") {
        return None;
    }

    let mut later = [rest].into_iter().chain(following.iter().take(3).copied());
    later.find_map(|line| {
        let (key, value) = line.split_once([':', '='])?;
        if ["value", "default"].contains(&key.trim_matches(|c: char| !c.is_alphabetic())) {
            Some(unquoted(value))
        } else {
            None
        }
    })
}

#[test]
fn a_value_is_found_in_any_syntax() {
    use Setting::{Acks, Assignment, DefaultFactor, MinIsr, OffsetsFactor, TopicFactor, TopicMinIsr};

    for (text, setting, value) in [
        ("spring.kafka.producer.acks=1", Acks, Some("1")),
        ("  acks: ${KAFKA_ACKS:all}", Acks, Some("all")),
        ("acks = ${ACKS}", Acks, None),
        ("\"RequiredAcks\": \"Leader\",", Acks, Some("1")),
        ("- KAFKA_CFG_MIN_INSYNC_REPLICAS=3", MinIsr, Some("3")),
        ("- name: KAFKA_MIN_INSYNC_REPLICAS\n  value: \"3\"", MinIsr, Some("3")),
        ("- op: add\n  path: /spec/kafka/config/min.insync.replicas\n  value: 3", MinIsr, Some("3")),
        ("kafka_min_isr: \"{{ strict }}\"", MinIsr, None),
        ("variable \"default_replication_factor\" {\n  type = number\n  default = 2\n}", DefaultFactor, Some("2")),
        (
            "sed -i 's/offsets\\.topic\\.replication\\.factor=1/offsets.topic.replication.factor=3/'",
            OffsetsFactor,
            Some("3"),
        ),
        ("kafka-topics --create --topic a --replication-factor 1", TopicFactor, Some("1")),
        ("[\"--create\", \"--replication-factor\", \"1\"]", TopicFactor, Some("1")),
        ("  \"--replication-factor\",\n  \"2\",", TopicFactor, Some("2")),
        ("  - --replication-factor\n  - '1'", TopicFactor, Some("1")),
        ("kafka-topics --replication-factor \\\n  1", TopicFactor, Some("1")),
        ("- \"KAFKA_CREATE_TOPICS=a:7:3,b:7:2:compact\"\n- KAFKA_PORT=1", TopicFactor, Some("2")),
        ("KAFKA_CREATE_TOPICS: >\n  a:1:3,\n  b:1:1\nports: [\"127.0.0.1:9092:9092\"]", TopicFactor, Some("1")),
        ("- name: KAFKA_CREATE_TOPICS\n  value: a:1:${COPIES:-3}", TopicFactor, None),
        ("kafka-configs --entity-type topics --add-config min.insync.replicas=3", TopicMinIsr, Some("3")),
        ("  --replica-assignment \"$BROKERS\"", Assignment, None),
        ("{\"topic\": \"a\", \"partition\": 0, \"replicas\": [1, 2]}", Assignment, None),
        ("- name: a\n  partitions: 3\n  replicationFactor: 2", TopicFactor, Some("2")),
    ] {
        let found = Vec::from_iter(scan(text).into_iter().map(|found| (found.setting, found.value)));
        assert_eq!(found, [(setting, value.map(str::to_owned))], "{text}");
    }
    for text in [
        "# acks=1",
        "racks: 1",
        "KAFKA_AUTO_CREATE_TOPICS_ENABLE: ${CREATE}",
        "kafkaMirrorMakerAcks: all",
        "replicas: 1",
        "replication_factor: 1",
        "offsets.commit.required.acks=1",
        "transaction.state.log.min.isr=1",
        "CONNECT_OFFSET_STORAGE_REPLICATION_FACTOR: 1",
        "regexp: '^min.insync.replicas=1'",
        "echo raise min.insync.replicas later",
    ] {
        assert_eq!(scan(text), [], "{text}");
    }
}
