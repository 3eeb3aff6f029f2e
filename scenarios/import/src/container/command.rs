//! Recognises the programs that a container's command names.

/// Programs that start a server, wherever they appear in a command.
const SERVERS: &[&str] = &[
    "kafka-server-start",
    "zookeeper-server-start",
    "zkServer",
    "start-zookeeper",
    // Entry points of common images.
    "/etc/confluent/docker/run",
    "/etc/confluent/docker/launch",
    "/etc/kafka/docker/run",
    "start-kafka",
    "docker-entrypoint.sh start",
    "/run.sh",
];
/// Scripts that start ZooKeeper: from Kafka, from ZooKeeper and from the Kubernetes tutorial.
const ZOOKEEPERS: &[&str] = &["zookeeper-server-start", "zkServer", "start-zookeeper"];
/// Kafka programs that are not servers, and end by themselves.
const TOOLS: &[&str] = &["kafka-topics", "kafka-ready", "kafka-console", "kafka-configs", "kafka-acls"];
/// Kafka programs that are not servers, and keep running.
const SERVICES: &[&str] = &["mirror-maker", "connect-distributed", "connect-standalone"];

/// Whether the command starts a broker or a ZooKeeper server.
pub(crate) fn starts_server(command: &str) -> bool {
    SERVERS.iter().any(|program| command.contains(program))
}

/// Whether the command starts a ZooKeeper server.
pub(super) fn starts_zookeeper(command: &str) -> bool {
    ZOOKEEPERS.iter().any(|program| command.contains(program))
}

/// Whether the command starts a ZooKeeper server and no broker.
pub(super) fn starts_zookeeper_alone(command: &str) -> bool {
    starts_zookeeper(command) && !command.contains("kafka-server-start")
}

/// Whether the command runs one of Kafka's tools.
pub(crate) fn runs_tool(command: &str) -> bool {
    TOOLS.iter().chain(SERVICES).any(|tool| command.contains(tool))
}

/// Whether the program is one of Kafka's tools that keep running.
pub(super) fn is_service(program: &str) -> bool {
    SERVICES.iter().any(|service| program.contains(service))
}

/// Whether the command ends with one of Kafka's tools, and nothing before that could have started a server.
pub(super) fn runs_only_tool(command: &str) -> bool {
    let command = command.replace("\\\n", " ").replace("&&", ";").replace(">&", ">");
    let programs = Vec::from_iter(command.split([';', '\n']).filter_map(program));
    let Some((last, before)) = programs.split_last() else { return false };
    let may_start = |program: &&str| (program.contains('/') || program.ends_with(".sh")) && !runs_tool(program);
    runs_tool(last) && !command.contains('&') && !before.iter().any(may_start)
}

/// Returns the program of a statement, after any shell, its options and assignments.
fn program(statement: &str) -> Option<&str> {
    let is_prefix = |word: &str| {
        let name = word.rsplit('/').next().unwrap_or(word);
        matches!(name, "" | "sh" | "bash" | "exec" | "env") || word.starts_with('-') || word.contains('=')
    };
    statement.split_whitespace().map(|word| word.trim_matches(['"', '\''])).find(|word| !is_prefix(word))
}

/// Whether the command is just an interactive shell.
pub(super) fn is_shell(command: &str) -> bool {
    matches!(command.trim().trim_start_matches("/bin/"), "bash" | "sh")
}
