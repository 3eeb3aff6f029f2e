//! Puts a script into a deployment, and reads the settings from its import.

use std::path::Path;
use std::process::Command;

use faultline_scenario::yaml::node::{self, Node};

use super::script::{ENSEMBLE, ORIGINAL, Script, Setting};
use crate::common::{errors, program, text, write};

/// The start of the guess about the number of ZooKeeper servers.
const ASSUMED_ENSEMBLE: &str = "The ZooKeeper ensemble is assumed";

/// A place from which a script starts a broker.
#[derive(Clone, Copy, Debug)]
pub(super) enum Place {
    Dockerfile,
    StatefulSet,
    SetUp,
}

impl Place {
    pub(super) const ALL: [Self; 3] = [Self::Dockerfile, Self::StatefulSet, Self::SetUp];

    /// Writes a deployment of three brokers into a subdirectory, and imports it. `None` if the import refuses it.
    pub(super) fn import(self, script: &Script, directory: &Path) -> Result<Option<Imported>, String> {
        let name = format!("{self:?}");
        let files = match self {
            Self::Dockerfile => compose(script),
            Self::StatefulSet => vec![("kafka.yaml", manifest(script))],
            Self::SetUp => vec![("setup.sh", set_up(script))],
        };
        for (file, content) in files {
            write(&directory.join(&name), file, content);
        }

        let mut sim = std::env::var_os("ANSWERS_PROGRAM").map_or_else(program, Command::new);
        sim.current_dir(directory).args(["import", &name]);
        if matches!(self, Self::SetUp) {
            sim.arg("--brokers=3");
        }
        let output = sim.output().unwrap();
        match output.status.code() {
            Some(0) => Ok(Some(Imported(node::documents(&text(&output)).unwrap().remove(0)))),
            Some(2) => Ok(None),
            _ => Err(format!("{}: {}", output.status, errors(&output))),
        }
    }
}

fn compose(script: &Script) -> Vec<(&'static str, String)> {
    let variables = script.environment.iter().map(|(name, value)| format!(", {name}: '{value}'"));
    let variables = variables.collect::<Vec<_>>().concat();
    let services = [1, 2, 3].map(|id| {
        format!(
            "  kafka{id}:
    build: .
    volumes: ['./base.properties:{ORIGINAL}']
    environment: {{BROKER_ID: {id}{variables}}}\n"
        )
    });
    let dockerfile = "FROM eclipse-temurin:17
ADD kafka_2.13-3.6.1.tgz /opt/
RUN mv /opt/kafka_2.13-3.6.1 /opt/kafka && mkdir /etc/kafka
COPY start.sh /usr/bin/
ENTRYPOINT [\"start.sh\"]\n";
    vec![
        ("compose.yaml", format!("services:\n{}", services.concat())),
        ("Dockerfile", dockerfile.to_owned()),
        ("base.properties", script.original.clone()),
        ("start.sh", format!("#!/bin/bash\n{}", script.text("", "echo \"broker.id=10$BROKER_ID\" >> $CONF"))),
    ]
}

fn manifest(script: &Script) -> String {
    let variables = script.environment.iter().map(|(name, value)| format!("{{name: {name}, value: '{value}'}}"));
    let variables = variables.collect::<Vec<_>>().join(", ");
    let original = textwrap::indent(&script.original, "    ");
    let commands = textwrap::indent(&script.text("", "echo \"broker.id=10${HOSTNAME##*-}\" >> $CONF"), "          ");
    format!(
        "apiVersion: v1
kind: ConfigMap
metadata: {{name: kafka}}
data:
  base.properties: |
{original}---
apiVersion: apps/v1
kind: StatefulSet
metadata: {{name: kafka}}
spec:
  replicas: 3
  serviceName: kafka
  template:
    spec:
      volumes: [{{name: config, configMap: {{name: kafka}}}}]
      containers:
      - name: kafka
        image: apache/kafka:3.7.0
        volumeMounts: [{{name: config, mountPath: /config}}]
        env: [{variables}]
        command:
        - bash
        - -c
        - |
{commands}"
    )
}

fn set_up(script: &Script) -> String {
    let variables = script.environment.iter().map(|(name, value)| format!("export {name}={value}\n"));
    let variables = variables.collect::<Vec<_>>().concat();
    format!("#!/bin/bash\n{variables}cat > {ORIGINAL} <<'EOF'\n{}EOF\n{}", script.original, script.text("", ""))
}

/// The scenario that `sim import` prints.
pub(super) struct Imported(Node);

/// An import's claim about a setting, by indices of [`Setting::values`].
pub(super) enum Reading {
    /// The value of each broker.
    Read(Vec<usize>),
    /// The audit tries this range of values.
    Unread { worst: usize, best: usize },
}

impl Imported {
    fn at(&self, path: &[&str]) -> Option<&Node> {
        path.iter().try_fold(&self.0, |node, name| node.get(name))
    }

    fn unread(&self) -> &[Node] {
        self.at(&["census", "unread"]).map_or(&[], Node::items)
    }

    /// Returns the problem of the first unread part of the input.
    pub(super) fn first_unread(&self) -> Option<&str> {
        self.unread().first()?.text("problem")
    }

    pub(super) fn reading(&self, setting: &Setting) -> Result<Reading, String> {
        let hides = |unread: &Node| {
            unread.get("facts").is_some_and(|facts| facts.items().iter().any(|it| it.scalar() == Some(setting.fact)))
        };
        // No flag gives the size of an ensemble, so the import states its guess with the verdict instead.
        let guesses = self.at(&["census", "guesses"]).map_or(&[][..], Node::items);
        let is_guessed = setting.key == ENSEMBLE
            && guesses.iter().filter_map(|guess| guess.text("text")).any(|text| text.starts_with(ASSUMED_ENSEMBLE));
        if is_guessed || self.unread().iter().any(hides) {
            return Ok(Reading::Unread { worst: 0, best: setting.values.len() - 1 });
        }

        // The topics' factor stands for the brokers' default, and a prefix leaves the topics' own values alone.
        let keys = [setting.key, setting.key.trim_start_matches("default."), &format!("broker.{}", setting.key)];
        let sides = self.unread().iter().flat_map(|unread| [unread.get("worst"), unread.get("best")]).flatten();
        let bounds = sides.flat_map(|side| keys.map(|key| side.text(key))).flatten();
        let bounds = bounds.map(|value| index(setting, value)).collect::<Result<Vec<_>, _>>()?;

        let imported = self.values(setting)?;
        if bounds.is_empty() {
            return Ok(Reading::Read(imported));
        }
        let all = || bounds.iter().chain(&imported).copied();
        Ok(Reading::Unread { worst: all().min().unwrap(), best: all().max().unwrap() })
    }

    fn values(&self, setting: &Setting) -> Result<Vec<usize>, String> {
        if setting.key == ENSEMBLE {
            let servers = self.at(&["cluster", "zookeeper", "servers"]).ok_or("the import has no ZooKeeper")?;
            return Ok(vec![servers.entries().len() - 1]);
        }

        let kafka = self.at(&["cluster", "kafka"]).ok_or("the import has no cluster")?;
        let brokers = kafka.get("brokers").ok_or("the import has no brokers")?.entries();
        let of_broker = |broker: &Node| {
            let stated = [broker, kafka].into_iter().find_map(|owner| owner.get("options")?.text(setting.key));
            index(setting, stated.or(setting.default).unwrap_or_default())
        };
        brokers.iter().map(|(_, broker)| of_broker(broker)).collect()
    }
}

fn index(setting: &Setting, value: &str) -> Result<usize, String> {
    // A bound may exceed the number of brokers.
    let value = if value.parse().is_ok_and(|number: u32| number > 3) { "3" } else { value };
    let position = setting.values.iter().position(|valid| *valid == value);
    position.ok_or_else(|| format!("{} is imported as `{value}`", setting.key))
}
