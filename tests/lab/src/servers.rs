//! The configuration files of ZooKeeper servers and brokers, and the commands that start them.

use std::fs::{self, File, OpenOptions};
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};

use anyhow::{Context, Result};
use models::id::{BrokerId, HostId, Sid};
use models::kafka::config::BrokerConfig;
use models::world::{KAFKA_PORT, ZK_CLIENT_PORT};
use replay::bridge::observe::tasks::{JMX_PORT, changed};
use scenarios::Scenario;
use scenarios::cluster::Broker;
use scenarios::deployment::{Process, ProcessKind};

use crate::network::Network;

/// Inputs for configuring and starting servers.
#[derive(Debug)]
pub(crate) struct Servers<'a> {
    pub(crate) scenario: &'a Scenario,
    pub(crate) network: &'a Network,
    pub(crate) classes: &'a Path,
    pub(crate) work: &'a Path,
}

impl Servers<'_> {
    /// Returns the command that starts a server. Its output goes to its own log.
    pub(crate) fn command(&self, process: &Process) -> Result<Command> {
        let folder = self.work.join(&process.name);
        fs::create_dir_all(&folder)?;
        let mut command = java(self.network, self.classes, process.host);
        match &process.kind {
            ProcessKind::ZooKeeper { sid } => {
                fs::write(folder.join("myid"), sid.0.to_string())?;
                command.args(["-Xmx256m", "-Dzookeeper.jmx.log4j.disable=true"]);
                command.arg("org.apache.zookeeper.server.quorum.QuorumPeerMain").arg(self.zoo_cfg(&folder)?);
            }
            ProcessKind::Broker { broker } => {
                let address = self.network.address(process.host);
                command.arg("-Xmx400m").args([
                    format!("-Dcom.sun.management.jmxremote.port={JMX_PORT}"),
                    format!("-Dcom.sun.management.jmxremote.rmi.port={JMX_PORT}"),
                    "-Dcom.sun.management.jmxremote.authenticate=false".to_owned(),
                    "-Dcom.sun.management.jmxremote.ssl=false".to_owned(),
                    format!("-Djava.rmi.server.hostname={address}"),
                ]);
                command.arg("kafka.Kafka").arg(self.server_properties(*broker, &folder)?);
            }
            _ => unreachable!("clients are run by the observers"),
        }
        command.stdin(Stdio::null()).stdout(log(&folder)?).stderr(Stdio::piped());
        Ok(command)
    }

    /// Returns the connect string for these ZooKeeper servers.
    fn connect(&self, servers: &[Sid]) -> String {
        let all = &self.scenario.cluster.zookeeper.servers;
        let hosts = servers.iter().filter_map(|sid| all.iter().find(|server| server.sid == *sid));
        hosts
            .map(|server| format!("{}:{}", self.network.address(server.host), ZK_CLIENT_PORT))
            .collect::<Vec<_>>()
            .join(",")
    }

    fn zoo_cfg(&self, folder: &Path) -> Result<PathBuf> {
        let ensemble = &self.scenario.cluster.zookeeper;
        let mut lines = changed(&ensemble.config.values(), &models::zk::config::ZooKeeperConfig::default().values());
        // These have no default in ZooKeeper.
        for (name, value) in ensemble.config.values() {
            if ["tickTime", "initLimit", "syncLimit"].contains(&name) && !lines.iter().any(|(other, _)| *other == name)
            {
                lines.push((name, value));
            }
        }
        let mut text =
            format!("dataDir={}\nclientPort={}\nadmin.enableServer=false\n", folder.display(), ZK_CLIENT_PORT);
        for (name, value) in lines {
            // Keys in `zoo.cfg` lack the `zookeeper.` prefix of the system properties.
            text += &format!("{}={value}\n", name.strip_prefix("zookeeper.").unwrap_or(name));
        }
        for server in &ensemble.servers {
            text += &format!("server.{}={}:2888:3888\n", server.sid.0, self.network.address(server.host));
        }
        write(folder.join("zoo.cfg"), &text)
    }

    fn server_properties(&self, id: BrokerId, folder: &Path) -> Result<PathBuf> {
        let kafka = &self.scenario.cluster.kafka;
        let broker =
            kafka.brokers.iter().find(|broker| broker.id == id).context("the broker is not in the scenario")?;
        let Broker { zookeeper_connect, config, .. } = broker;
        // Advertise a host name, so that DNS faults have an effect.
        let name = self.scenario.topology.host_name(broker.host);
        let mut text = format!("broker.id={id}\nlisteners=PLAINTEXT://{name}:{KAFKA_PORT}\n");
        text += &format!("zookeeper.connect={}\n", self.connect(zookeeper_connect));
        let directories =
            (0..config.log_dirs.paths().len()).map(|dir| folder.join(format!("logs{dir}")).display().to_string());
        text += &format!("log.dirs={}\n", directories.collect::<Vec<_>>().join(","));
        for (name, value) in changed(&config.values(), &kafka_defaults(self.scenario).values()) {
            if !["broker.id", "log.dirs"].contains(&name) {
                text += &format!("{name}={value}\n");
            }
        }
        write(folder.join("server.properties"), &text)
    }
}

fn kafka_defaults(scenario: &Scenario) -> BrokerConfig {
    scenario.cluster.kafka.broker_defaults()
}

/// Returns a command for a JVM on a host, tuned for a quick start because runs last only minutes.
pub(crate) fn java(network: &Network, classes: &Path, host: HostId) -> Command {
    let mut command = network.command(host, "java");
    command.args(["-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1", "-Xshare:auto", "-Xlog:disable"]);
    let classes = classes.display();
    // The class data archive comes from the one-time rehearsal in `tests/lab/run`. If it is missing, the JVM still
    // works but starts more slowly.
    command.arg(format!("-XX:SharedArchiveFile={classes}/lab.jsa")).args(["-cp", &format!("{classes}/*")]);
    command.arg(format!("-Dlog4j.configuration=file:{classes}/log4j.properties"));
    command
}

/// Opens the log in a process's directory for appending.
pub(crate) fn log(folder: &Path) -> Result<File> {
    Ok(OpenOptions::new().create(true).append(true).open(folder.join("log"))?)
}

fn write(path: PathBuf, text: &str) -> Result<PathBuf> {
    fs::write(&path, text).with_context(|| path.display().to_string())?;
    Ok(path)
}
