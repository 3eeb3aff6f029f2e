//! What runs somewhere, as far as names tell it.

/// Words in the names of what has to do with Kafka, and is neither a broker nor a ZooKeeper server.
const OTHERS: &[&str] = &[
    "connect",
    "rest",
    "client",
    "ui",
    "exporter",
    "manager",
    "mirror",
    "ksql",
    "schema",
    "registry",
    "console",
    "center",
    "monitor",
    "topic",
    "akhq",
    "kafdrop",
    "cruise",
    "prometheus",
    "consumer",
    "producer",
    "rocketmq",
    "rabbitmq",
    "activemq",
    "mqtt",
    "emqx",
    "pulsar",
];
/// The same of containers, of which there are more.
const OTHER_CONTAINERS: &[&str] = &[
    "init", "setup", "create", "proxy", "gateway", "bridge", "stream", "app", "service", "test", "tool", "jmx", "perf",
    "web", "api", "worker", "magic", "lag", "burrow", "offset", "sink", "source", "python", "spring",
];

/// Whether a name is that of a program around Kafka: `kafka-connect`, `kafka_exporter`.
pub(super) fn is_around_kafka(name: &str) -> bool {
    words(name).iter().any(|word| OTHERS.iter().any(|other| word.starts_with(other)))
}

/// Whether a container or an image of that name is a broker: `kafka-broker`, `my_kafka2`.
pub(super) fn is_broker(name: &str) -> bool {
    let words = words(name);
    let is_other = |word: &String| OTHER_CONTAINERS.iter().any(|other| word.starts_with(other));
    let is_its = |word: &String| matches!(word.trim_end_matches(|c: char| c.is_ascii_digit()), "kafka" | "broker");
    words.iter().any(is_its) && !words.iter().any(is_other) && !is_around_kafka(name)
}

fn words(name: &str) -> Vec<String> {
    name.split(|c: char| !c.is_ascii_alphanumeric()).map(str::to_lowercase).collect()
}

#[test]
fn brokers_are_known_from_what_is_around_them() {
    for name in ["kafka", "kafka-broker", "my_kafka2", "broker-1", "kubernetes-kafka_3.6"] {
        assert!(is_broker(name), "{name}");
    }
    for name in ["kafka-ui", "kafdrop", "kafka-init", "kafkahq", "zookeeper", "kafka-topics-ui", "kafka-streams-app"] {
        assert!(!is_broker(name), "{name}");
    }
}
