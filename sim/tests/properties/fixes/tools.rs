//! A strict emulation of Kafka's command-line tools. It refuses what they would refuse, and whatever it does not know.

use std::collections::{BTreeMap, BTreeSet};

use serde_json::Value;

use super::deployment::{Cluster, Deployment, MIN_ISR, Properties, has_role, properties};
use super::operator::Obstacle;
use crate::properties::answers::question::list;
use crate::properties::harness::ensure;

const SWITCHES: [&str; 6] =
    ["--alter", "--entity-default", "--execute", "--verify", "--additional", "--all-topic-partitions"];
/// Properties of a topic, each with the brokers' default for it. Both can change while the cluster runs.
const DYNAMIC: [(&str, &str); 8] = [
    (MIN_ISR, MIN_ISR),
    ("unclean.leader.election.enable", "unclean.leader.election.enable"),
    ("flush.messages", "log.flush.interval.messages"),
    ("flush.ms", "log.flush.interval.ms"),
    ("retention.ms", "log.retention.ms"),
    ("retention.bytes", "log.retention.bytes"),
    ("segment.bytes", "log.segment.bytes"),
    ("max.message.bytes", "message.max.bytes"),
];

/// A shell in which the operator runs a fix's commands.
pub(super) struct Shell<'a> {
    pub(super) deployment: &'a mut Deployment,
    /// The files in its directory.
    pub(super) plans: BTreeMap<String, String>,
    /// The files of the nodes that it has started.
    pub(super) started: BTreeSet<String>,
}

/// The options of a tool. A switch has an empty value.
struct Options(Properties);

impl Options {
    fn parse(words: &[String], known: &[&str]) -> Result<Self, String> {
        let mut options = Properties::new();
        let mut words = words.iter();
        while let Some(name) = words.next() {
            ensure!(name == "--bootstrap-server" || known.contains(&name.as_str()), "unknown option {name}");
            let value = if SWITCHES.contains(&name.as_str()) { Some("") } else { words.next().map(String::as_str) };
            options.insert(name.clone(), value.ok_or(format!("{name} has no value"))?.to_owned());
        }
        Ok(Self(options))
    }

    fn get(&self, name: &str) -> Option<&str> {
        self.0.get(name).map(String::as_str)
    }

    fn require(&self, name: &str) -> Result<&str, String> {
        self.get(name).ok_or(format!("{name} is missing"))
    }
}

impl Shell<'_> {
    pub(super) fn run(&mut self, line: &str) -> Result<(), Obstacle> {
        let line = line.split_once("  # ").map_or(line, |(command, _)| command);
        if let Some((names, body)) = line.strip_prefix("for topic in ").and_then(|rest| rest.split_once("; do ")) {
            let body = body.strip_suffix("; done").ok_or("the loop has no end".to_owned())?;
            return split(names)?.iter().try_for_each(|name| self.run(&body.replace("\"$topic\"", name)));
        }
        if let Some((condition, _)) = line.strip_prefix("until ").and_then(|rest| rest.split_once("; do sleep ")) {
            return Ok(self.wait_until(condition)?);
        }
        if let Some((first, second)) = line.split_once(" && ") {
            return self.run(first).and_then(|()| self.run(second));
        }

        let words = split(line)?;
        match Vec::from_iter(words.iter().map(String::as_str))[..] {
            ["echo", content, ">", file] => {
                self.plans.insert(file.to_owned(), content.to_owned());
            }
            ["kafka-configs.sh", ..] => self.configure(&words[1..])?,
            ["kafka-reassign-partitions.sh", ..] => {
                self.reassign(&words[1..])?;
            }
            // A listing is taken once the preferred replicas lead.
            ["kafka-leader-election.sh", "--bootstrap-server", server, "--election-type", "preferred", ..]
            | ["kafka-features.sh", "--bootstrap-server", server, "upgrade", "--feature", "kraft.version=1"] => {
                self.cluster(server)?;
            }
            ["kafka-storage.sh", "format", _, "--config", file, ..] => {
                self.node(file)?;
            }
            ["kafka-server-start.sh", "-daemon", file] => self.start(file)?,
            ["kafka-metadata-quorum.sh", "--bootstrap-server", server, "--command-config", file, "add-controller"] => {
                self.cluster(server)?;
                if !self.started.contains(&self.node(file)?) {
                    return Err(format!("the controller of {file} is not running").into());
                }
            }
            _ => return Err("unknown command".to_owned().into()),
        }
        Ok(())
    }

    /// Fails if the loop would never end.
    fn wait_until(&mut self, condition: &str) -> Result<(), String> {
        let (tool, filter) = condition.split_once(" | ").ok_or("unknown condition")?;
        let words = split(tool)?;
        let is_met = match words[0].as_str() {
            "kafka-reassign-partitions.sh" => {
                let complete = self.reassign(&words[1..])?;
                filter == format!("grep -c 'is complete' | grep -qx {complete}")
            }
            "kafka-broker-api-versions.sh" => {
                let cluster = self.cluster(Options::parse(&words[1..], &[])?.require("--bootstrap-server")?)?;
                cluster.brokers.iter().any(|id| filter == format!("grep '(id: {id} '"))
            }
            "kafka-metadata-quorum.sh" => {
                let mut nodes = self.started.iter().map(|path| properties(&self.deployment.files[path]));
                nodes.any(|node| node.get("node.id").is_some_and(|id| filter.starts_with(&format!("awk '$1 == {id} "))))
            }
            _ => return Err("unknown condition".to_owned()),
        };
        ensure!(is_met, "the loop never ends");
        Ok(())
    }

    /// Returns the cluster of the broker that listens on an address.
    fn cluster(&mut self, address: &str) -> Result<&mut Cluster, String> {
        let Deployment { files, clusters } = &mut *self.deployment;
        let listens = |text: &str| properties(text).get("listeners") == Some(&format!("PLAINTEXT://{address}"));
        let path = files.iter().find(|(_, text)| listens(text)).map(|(path, _)| path);
        let cluster = clusters.iter_mut().find(|cluster| path.is_some_and(|path| path.starts_with(cluster.directory)));
        cluster.ok_or(format!("no broker listens on {address}"))
    }

    /// Returns the path of a node's file, which commands name without its directory.
    fn node(&self, file: &str) -> Result<String, String> {
        let mut paths = self.deployment.files.keys();
        paths
            .find(|path| *path == file || path.ends_with(&format!("/{file}")))
            .cloned()
            .ok_or(format!("no file {file}"))
    }

    fn start(&mut self, file: &str) -> Result<(), String> {
        let path = self.node(file)?;
        let text = &self.deployment.files[&path];
        if has_role(&path, text, "broker") {
            let node = properties(text);
            let id = node.get("node.id").or(node.get("broker.id")).and_then(|id| id.parse().ok());
            let cluster = self.deployment.clusters.iter_mut().find(|cluster| path.starts_with(cluster.directory));
            let is_new = cluster.zip(id).is_some_and(|(cluster, id)| cluster.brokers.insert(id));
            ensure!(is_new, "{file} has no id of its own");
        }
        self.started.insert(path);
        Ok(())
    }

    /// Emulates `kafka-configs.sh`.
    fn configure(&mut self, words: &[String]) -> Result<(), Obstacle> {
        let known =
            ["--alter", "--entity-type", "--entity-name", "--entity-default", "--add-config", "--delete-config"];
        let options = Options::parse(words, &known)?;
        options.require("--alter")?;
        let cluster = self.cluster(options.require("--bootstrap-server")?)?;

        let (stored, allowed) = match (options.require("--entity-type")?, options.get("--entity-name")) {
            ("topics", Some(_)) if cluster.topics.is_empty() => return Err(Obstacle::NoListing),
            ("topics", Some(name)) => {
                let topic = cluster.topics.get_mut(name).ok_or(format!("no topic {name}"))?;
                (&mut topic.overrides, DYNAMIC.map(|(own, _)| own))
            }
            ("brokers", None) => {
                options.require("--entity-default")?;
                (&mut cluster.defaults, DYNAMIC.map(|(_, default)| default))
            }
            _ => return Err("unknown entity".to_owned().into()),
        };
        Ok(alter(stored, &allowed, &options)?)
    }

    /// Emulates `kafka-reassign-partitions.sh`. Returns the number of the plan's partitions that have their replicas.
    fn reassign(&mut self, words: &[String]) -> Result<usize, String> {
        let known = ["--reassignment-json-file", "--execute", "--verify", "--throttle", "--additional"];
        let options = Options::parse(words, &known)?;
        let executes = options.get("--execute").is_some();
        ensure!(executes != options.get("--verify").is_some(), "the tool takes exactly one action");

        let file = options.require("--reassignment-json-file")?;
        let plan = self.plans.get(file).ok_or(format!("no file {file}"))?;
        let plan: Value = plan.parse().map_err(|error| format!("{file}: {error}"))?;
        ensure!(plan["version"] == 1 && !list(&plan["partitions"]).is_empty(), "{file} is no plan");

        let Cluster { brokers, topics, .. } = self.cluster(options.require("--bootstrap-server")?)?;
        let mut complete = 0;
        for entry in list(&plan["partitions"]) {
            let topic = entry["topic"].as_str().and_then(|name| topics.get_mut(name));
            let current = topic.and_then(|topic| topic.partitions.get_mut(entry["partition"].as_u64()? as usize));
            let current = current.ok_or(format!("no such partition: {entry}"))?;

            let replicas = Vec::from_iter(list(&entry["replicas"]).iter().filter_map(Value::as_u64));
            let distinct = BTreeSet::from_iter(replicas.iter().copied());
            ensure!(!distinct.is_empty() && distinct.len() == replicas.len(), "invalid replicas: {entry}");
            ensure!(distinct.is_subset(brokers), "unknown broker: {entry}");
            if executes {
                current.clone_from(&replicas);
            }
            complete += usize::from(*current == replicas);
        }
        Ok(complete)
    }
}

fn alter(stored: &mut Properties, allowed: &[&str], options: &Options) -> Result<(), String> {
    let (added, deleted) = (options.get("--add-config"), options.get("--delete-config"));
    ensure!(added.is_some() || deleted.is_some(), "nothing to alter");
    for pair in added.iter().flat_map(|pairs| pairs.split(',')) {
        let (key, value) = pair.split_once('=').ok_or(format!("{pair} has no value"))?;
        ensure!(allowed.contains(&key), "{key} is no dynamic property of that entity");
        stored.insert(key.to_owned(), value.to_owned());
    }
    for key in deleted.iter().flat_map(|keys| keys.split(',')) {
        ensure!(stored.remove(key).is_some(), "{key} is not set");
    }
    Ok(())
}

/// Splits a command into words, as a shell does with quotes.
pub(super) fn split(line: &str) -> Result<Vec<String>, String> {
    let mut words = vec![String::new()];
    let mut quote = None;
    for character in line.chars() {
        match (quote, character) {
            (None, '\'' | '"') => quote = Some(character),
            (None, ' ') => words.push(String::new()),
            (Some(open), _) if open == character => quote = None,
            _ => words.last_mut().expect("there is a first word").push(character),
        }
    }
    ensure!(quote.is_none(), "a quote is not closed");
    words.retain(|word| !word.is_empty());
    Ok(words)
}

#[test]
fn the_tools_change_the_cluster_and_refuse_what_kafka_refuses() {
    let topic = super::deployment::Topic { overrides: Properties::new(), partitions: vec![vec![1]] };
    let topics = BTreeMap::from([("orders".to_owned(), topic)]);
    let mut deployment = Deployment {
        files: BTreeMap::from([("conf/1.properties".to_owned(), "listeners=PLAINTEXT://one:9092".to_owned())]),
        clusters: vec![Cluster { directory: "conf", brokers: [1, 2].into(), topics, defaults: Properties::new() }],
    };
    let mut shell = Shell { deployment: &mut deployment, plans: BTreeMap::new(), started: BTreeSet::new() };
    let alter = |rest| format!("kafka-configs.sh --bootstrap-server one:9092 --alter --entity-type {rest}");
    let reassign = |replicas| {
        format!(
            r#"echo '{{"version":1,"partitions":[{{"topic":"orders","partition":0,"replicas":{replicas}}}]}}' > a.json"#
        ) + " && kafka-reassign-partitions.sh --bootstrap-server one:9092 --reassignment-json-file a.json --execute"
    };

    for refused in [
        alter("brokers --entity-default --add-config default.replication.factor=3"),
        alter("topics --entity-name stock --add-config min.insync.replicas=2"),
        alter("topics --entity-name orders --add-config replication.factor=2"),
        reassign("[1,3]"),
        reassign("[1,1]"),
        "kafka-topics.sh --alter".to_owned(),
    ] {
        assert!(matches!(shell.run(&refused), Err(Obstacle::Refused(_))), "{refused}");
    }

    shell.run(&reassign("[2,1]")).unwrap();
    shell.run(&alter("topics --entity-name orders --add-config min.insync.replicas=2")).unwrap();
    let orders = &deployment.clusters[0].topics["orders"];
    assert_eq!((&orders.partitions[0][..], orders.overrides[MIN_ISR].as_str()), (&[2, 1][..], "2"));
}
