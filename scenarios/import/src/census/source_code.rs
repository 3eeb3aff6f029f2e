//! Finds the lines of a program that seem to weaken its producers or to create a topic.
//!
//! Only running the program would tell whether such a line is in use, so none is applied. It can only withhold a verdict.

use super::statements::{MAX_LINE, Setting, Statement, is_candidate, is_comment};

/// Extensions of source code.
const EXTENSIONS: [&str; 10] = ["py", "ts", "js", "go", "java", "cs", "kt", "scala", "rs", "rb"];
/// The types and calls with which the client libraries create a topic, in lower case.
const TOPIC_CREATIONS: [&str; 6] =
    ["newtopic", "topicbuilder", "topicdetail", "topicconfig{", "topicspecification", "createtopics"];
/// The types with which a declaration annotates a replication factor.
const NUMBER_TYPES: [&str; 5] = ["int", "number", "short", "i32", "optional"];
/// Most lines that the arguments of one topic take.
const CALL_LINES: usize = 6;

/// The libraries whose producers do not default to `acks=all`: a mark of each, and the call that creates a producer, in
/// lower case. kafka-python has that default in all its 2.x releases.
const WEAK_BY_DEFAULT: [(&str, &str); 6] = [
    ("aiokafka", "aiokafkaproducer("),
    ("from kafka import", "kafkaproducer("),
    ("import kafka", "kafka.kafkaproducer("),
    ("sarama", "newsyncproducer("),
    ("sarama", "newasyncproducer("),
    ("segmentio/kafka-go", "kafka.writer{"),
];

/// Returns whether a file's name is that of source code.
pub(crate) fn is_program(name: &str) -> bool {
    name.rsplit_once('.').is_some_and(|(_, extension)| EXTENSIONS.contains(&extension))
}

/// Returns the first line that seems to give a Kafka producer `acks=0` or `acks=1`, or that
/// creates a producer which has one of them by default.
pub(crate) fn weak_acks(text: &str) -> Option<usize> {
    let text = text.to_ascii_lowercase();
    if !text.contains("kafka") && !text.contains("sarama") {
        return None;
    }
    // `racks` contains `acks`, and says nothing about producers.
    let keeps_default =
        !["acks", "idempot", "transactional"].iter().any(|word| text.replace("racks", "").contains(word));
    let weak = Vec::from_iter(WEAK_BY_DEFAULT.iter().filter(|(library, _)| keeps_default && text.contains(library)));
    let has_weak_default =
        |line: &str| weak.iter().any(|(_, call)| line.contains(call)) && !is_comment(line) && !is_definition(line);
    text.lines().position(|line| is_candidate(line) && is_weak(line) || has_weak_default(line)).map(|index| index + 1)
}

/// Returns whether a line in lower case sets `acks` to 0 or 1.
fn is_weak(line: &str) -> bool {
    let words = Vec::from_iter(
        line.split(|c: char| !c.is_ascii_alphanumeric() && c != '-' && c != '_').filter(|word| !word.is_empty()),
    );
    let Some(name) = words.iter().position(|word| ["acks", "acks_config", "requiredacks"].contains(word)) else {
        return false;
    };
    // A constant follows its package or type, as in `sarama.WaitForLocal`.
    let constants = ["waitforlocal", "noresponse", "requireone", "requirenone", "leader", "leaderack", "noack"];
    words.get(name + 1).is_some_and(|value| ["0", "1"].contains(value))
        || words.get(name + 2).is_some_and(|value| constants.contains(value))
}

fn is_definition(line: &str) -> bool {
    ["class ", "def ", "async def ", "func "].iter().any(|word| line.trim_start().starts_with(word))
}

/// Returns the replication factors of the topics that a program creates.
pub(crate) fn topic_factors(text: &str) -> Vec<Statement> {
    let text = text.to_ascii_lowercase();
    let is_of_kafka = text.contains("kafka") || text.contains("sarama");
    if !is_of_kafka || !TOPIC_CREATIONS.iter().any(|mark| text.contains(mark)) {
        return Vec::new();
    }

    let lines = Vec::from_iter(text.lines());
    let has_builder = text.contains("topicbuilder");
    let mut all = Vec::new();
    for (index, line) in lines.iter().enumerate().filter(|(_, line)| line.len() <= MAX_LINE && !is_comment(line)) {
        let end = lines.len().min(index + CALL_LINES);
        let written = if let Some((_, rest)) = line.split_once(".replicas(")
            && has_builder
        {
            Some(rest.to_owned())
        } else if let Some(value) = named_factor(line, &lines[index.saturating_sub(CALL_LINES)..end]) {
            Some(value)
        } else if line.contains("newtopic(") {
            third_argument(&lines[index..end].join(" "))
        } else {
            None
        };

        let Some(written) = written else { continue };
        let value = ["(short)", "optional.of(", "int16("].iter().fold(written, |value, cast| value.replace(cast, ""));
        let value = value.trim_start();
        // Both leave the choice to the brokers.
        if value.starts_with("-1") || value.starts_with("optional.empty") {
            continue;
        }

        let digits = value.split(|c: char| !c.is_ascii_digit()).next().unwrap_or_default();
        let value = digits.parse::<u16>().ok().filter(|factor| *factor > 0).map(|factor| factor.to_string());
        all.push(Statement { line: index + 1, setting: Setting::TopicFactor, value, is_assignment: false });
    }
    all
}

/// Returns the factor in `NewTopic(name, partitions, factor)`, unless it is passed by name or the text declares a method.
fn third_argument(code: &str) -> Option<String> {
    let mut arguments = vec![String::new()];
    let mut depth = 0_usize;
    for c in code.split_once("newtopic(")?.1.chars() {
        match c {
            ')' if depth == 0 => break,
            '(' | '[' | '{' => depth += 1,
            ')' | ']' | '}' => depth = depth.saturating_sub(1),
            ',' if depth == 0 => {
                arguments.push(String::new());
                continue;
            }
            _ => {}
        }
        arguments.last_mut()?.push(c);
    }

    let third = arguments.get(2)?.trim();
    let is_parameter = third.contains(':') || third.starts_with("short ") || third.starts_with("int ");
    if third.is_empty() || third.contains('=') || is_parameter { None } else { Some(third.to_owned()) }
}

/// Returns the value in `replication_factor=1` or `ReplicationFactor: 1`, if the `context` has a number of partitions.
fn named_factor(line: &str, context: &[&str]) -> Option<String> {
    let plain = line.replace('_', "");
    let value = plain.match_indices("replicationfactor").find_map(|(start, name)| {
        let rest = plain[start + name.len()..].trim_start_matches([' ', '"', '\'']);
        rest.strip_prefix([':', '=']).filter(|value| !value.starts_with('='))
    })?;
    if !context.iter().any(|line| line.replace('_', "").contains("numpartitions")) {
        return None;
    }

    let first = value.trim_start().split(|c: char| !c.is_alphanumeric()).next().unwrap_or_default();
    if NUMBER_TYPES.contains(&first) && !value.contains('(') {
        // A declaration counts only for its default value.
        return Some(value.split(',').next()?.split_once('=')?.1.to_owned());
    }
    Some(value.to_owned())
}

#[test]
fn weak_acks_are_found_in_source_code() {
    for (line, is_weak) in [
        ("KafkaProducer(acks=1)", true),
        ("props.put(ProducerConfig.ACKS_CONFIG, \"0\");", true),
        ("config.Producer.RequiredAcks = sarama.WaitForLocal", true),
        ("Acks = Acks.Leader,", true),
        ("producer.send({acks: -1})", false),
        ("props.put(\"acks\", \"all\");", false),
        ("// acks=1", false),
        ("racks = 1", false),
        ("kgo.RequiredAcks(kgo.LeaderAck()),", true),
        ("producer = aiokafka.AIOKafkaProducer(", true),
        ("producer = aiokafka.AIOKafkaProducer(enable_idempotence=True)", false),
        ("sarama.NewSyncProducer(brokers, nil)", true),
        ("return KafkaProducer(  # from kafka import KafkaProducer", true),
        ("class OwnKafkaProducer(Base):  # from kafka import KafkaConsumer", false),
    ] {
        assert_eq!(weak_acks(&format!("import kafka\n{line}")), is_weak.then_some(2), "{line}");
    }
}

#[test]
fn the_factor_of_a_topic_is_found_in_source_code() {
    let factors = |code: &str| {
        let found = topic_factors(&format!("import kafka.admin.NewTopic\n{code}"));
        Vec::from_iter(found.into_iter().map(|found| found.value.unwrap_or_else(|| "unknown".to_owned())))
    };
    for (code, factor) in [
        ("return new NewTopic(name(a, b), 3, (short) 1);", "1"),
        ("new NewTopic(\n  \"a\",\n  3,\n  replicationFactor);", "unknown"),
        ("new NewTopic(name, 3, replicationFactor);", "unknown"),
        ("TopicBuilder.name(\"a\").partitions(3).replicas(2).build();", "2"),
        ("NewTopic(name, num_partitions=3, replication_factor=1)", "1"),
        ("NewTopic(\n  name,\n  num_partitions=3,\n  replication_factor=copies,\n)", "unknown"),
        ("def create(num_partitions: int, replication_factor: int = 2):", "2"),
        ("&sarama.TopicDetail{\n  NumPartitions: 3,\n  ReplicationFactor: int16(3),\n}", "3"),
    ] {
        assert_eq!(factors(code), [factor], "{code}");
    }
    for code in [
        "// new NewTopic(name, 3, (short) 1)",
        "new NewTopic(name, Optional.empty(), Optional.empty())",
        "NewTopic(name, num_partitions=3, replication_factor=-1)",
        "public NewTopic newTopic(String name, int partitions, short factor) {",
        "def create(num_partitions: int, replication_factor: int):",
        "cassandra = {'replication_factor': 1}",
    ] {
        assert!(factors(code).is_empty(), "{code}");
    }
}
