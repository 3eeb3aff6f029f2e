//! Infers a process's role from names such as `my-kafka-0`, `zk-hs` and `kafka-ui`.

/// A kind of server.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Kind {
    Broker,
    ZooKeeper,
    /// A dedicated KRaft controller.
    Controller,
}

const ZOOKEEPER_WORDS: &[&str] = &["zookeeper", "quorumpeer", "zk"];
const BROKER_WORDS: &[&str] = &["kafka", "broker"];

/// Returns the kind of server that a name such as `my-kafka-0` or `zk-hs` suggests.
pub(super) fn kind_of(name: &str) -> Option<Kind> {
    if is_companion(name) {
        return None;
    }
    let name = name.to_lowercase();
    let has = |words: &[&str]| words.iter().any(|word| name.contains(word));
    // `kafka-zookeeper-0` is a ZooKeeper server.
    if has(ZOOKEEPER_WORDS) { Some(Kind::ZooKeeper) } else { has(BROKER_WORDS).then_some(Kind::Broker) }
}

/// Words of companion programs that are named after the cluster: `kafka-ui`, `zookeeper-exporter`.
const COMPANIONS: &[&str] = &[
    "ui", "exporter", "connect", "rest", "manager", "producer", "consumer", "client", "operator", "init", "setup",
    "topics", "registry", "streams", "lag", "monitor", "console", "cli", "forward",
];

/// Words of programs that are never servers of a cluster, whatever else is in their names.
const OTHERS: &[&str] = &["prometheus", "grafana", "jaeger", "tcpdump", "iperf", "connect", "ksqldb", "registry"];
/// Words that commonly distinguish the sites of a cluster.
const PLACES: &[&str] = &["west", "east", "north", "south", "central"];

/// Splits a name into words.
pub(super) fn parts(name: &str) -> impl Iterator<Item = &str> + Clone {
    name.split(['-', '_', '.'])
}

/// Whether a name indicates a site.
pub(super) fn names_a_site(name: &str) -> bool {
    parts(name).any(|part| PLACES.contains(&part))
}

/// Whether a name is that of a companion program rather than a server.
pub(super) fn is_companion(name: &str) -> bool {
    let name = name.to_lowercase();
    let mut parts = name.split(|c: char| !c.is_ascii_alphabetic());
    if parts.clone().any(|part| OTHERS.contains(&part)) {
        return true;
    }
    BROKER_WORDS.iter().chain(ZOOKEEPER_WORDS).any(|word| name.contains(word))
        && parts.any(|part| COMPANIONS.contains(&part) || COMPANIONS.contains(&part.trim_end_matches('s')))
}

/// Whether a name or label, such as `app=order-producer`, suggests an application with this role (`producer` or
/// `consumer`).
pub(super) fn is_client(name: &str, role: &str) -> bool {
    let name = name.to_lowercase();
    let has =
        |word: &str| name.split(|c: char| !c.is_ascii_alphabetic()).any(|part| part.trim_end_matches('s') == word);
    has(role) && !["exporter", "lag", "monitor", "ui"].into_iter().any(has)
}

/// Whether a name suggests a broker or a ZooKeeper server.
pub(super) fn is_server_name(name: &str) -> bool {
    kind_of(name).is_some()
}

/// Returns the number that follows the role word in a name, or else its trailing number.
pub(super) fn number_of(name: &str, kind: Kind) -> Option<u32> {
    let name = name.to_lowercase();
    let words = match kind {
        Kind::Broker => BROKER_WORDS,
        Kind::ZooKeeper => ZOOKEEPER_WORDS,
        Kind::Controller => &["controller"],
    };
    let digits = |text: &str| -> Option<u32> {
        let digits: String =
            text.trim_start_matches(['-', '_', '.']).chars().take_while(char::is_ascii_digit).collect();
        digits.parse().ok()
    };
    let behind = words.iter().filter_map(|word| Some(name.rfind(word)? + word.len())).max()?;
    digits(&name[behind..]).or_else(|| {
        let start = name.trim_end_matches(|c: char| c.is_ascii_digit()).len();
        name[start..].parse().ok()
    })
}
