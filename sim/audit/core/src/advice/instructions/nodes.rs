//! Adds and moves voters and brokers.

use std::path::Path;

use super::Kind;
use faultline_report::text::command::quoted;
use faultline_scenario::census::Platform;
use faultline_scenario::cluster::FIXED;
use faultline_types::id::BrokerId;
use faultline_types::kafka::config::BrokerConfig;
use faultline_types::kafka::kraft::config::QuorumConfig;
use faultline_types::options::OptionValue as _;

use super::Edit;
use super::draft::Draft;
use super::properties::entries;
use super::{Phase, Writer, sibling};

const VOTERS: &str = "controller.quorum.voters";
const BOOTSTRAP: &str = "controller.quorum.bootstrap.servers";
const CONTROLLER_PORT: u16 = 9093;
/// Properties that a new node shares with the others, in addition to the modelled ones. Nothing else is copied, since
/// a file may hold passwords.
const SHARED: [&str; 7] = [
    VOTERS,
    BOOTSTRAP,
    "controller.listener.names",
    "inter.broker.listener.name",
    "listener.security.protocol.map",
    "security.inter.broker.protocol",
    "zookeeper.connect",
];

/// A node that the recommendation adds.
pub(super) struct NewNode<'a> {
    pub(super) id: i32,
    pub(super) host: &'a str,
    pub(super) site: &'a str,
}

impl Writer<'_> {
    /// Adds voters, in the way that the kind of quorum allows.
    pub(super) fn add_voters(&mut self, voters: &[NewNode<'_>]) {
        if voters.is_empty() || self.platform_places_voters() {
            return;
        }
        if self.before.0.cluster.kafka.quorum.is_none() {
            for voter in voters {
                self.add_zookeeper(voter);
            }
            return;
        }
        if !self.make_quorum_dynamic() {
            return;
        }

        let port = self.list_controllers(voters);
        for voter in voters {
            self.add_controller(voter, port);
        }
    }

    /// Adds the steps after which the voters of a KRaft quorum can change. Returns false if its release has none.
    fn make_quorum_dynamic(&mut self) -> bool {
        let kafka = &self.before.0.cluster.kafka;
        if kafka.quorum.as_ref().is_some_and(|quorum| quorum.initial.is_some()) {
            return true;
        }

        self.hazard(format!(
            "Do not add voters to {VOTERS} of a running cluster: before Kafka 3.8 the controllers then refuse to \
                 start, and later they can disagree about the majority."
        ));
        if !kafka.kraft_release().rules().upgrades_version {
            self.out
                .needs
                .push("Kafka 4.1 or later, or a new cluster, to change the voters of a static quorum".to_owned());
            self.note(format!(
                "the static quorum of Kafka {} cannot grow: upgrade to 4.1 or later and repeat this command for the \
                     commands, or migrate to a new cluster with these voters",
                kafka.version
            ));
            return false;
        }

        let connection = self.tools.connection("--command-config");
        let upgrade = format!("kafka-features.sh {connection} upgrade --feature kraft.version=1");
        self.step(Phase::Nodes, vec![upgrade], Vec::new());
        let hint = if kafka.version == FIXED { " (state yours with --kafka-version)" } else { "" };
        self.hazard(format!("The upgrade of kraft.version needs Kafka 4.1 on all nodes{hint}, and cannot be undone."));
        true
    }

    /// Adds a note and returns true if the user does not configure the voters one by one.
    fn platform_places_voters(&mut self) -> bool {
        let note = match self.platform {
            Platform::Msk => "MSK places the voters itself: migrate to a cluster with three client_subnets",
            Platform::SelfManaged if self.charts("").is_empty() => return false,
            _ if self.before.0.is_kraft() => {
                "controllers' pods: spread them over three zones with topologySpreadConstraints; a static quorum \
                 cannot be scaled, so more controllers need a new cluster"
            }
            _ => "ZooKeeper's pods: set their number, and spread them over three zones with topologySpreadConstraints",
        };
        self.note(note);
        true
    }

    /// Adds the voters to every node's bootstrap servers, which replace a static list. Returns the voters' port.
    fn list_controllers(&mut self, voters: &[NewNode<'_>]) -> u16 {
        let list = |draft: &Draft<'_>| {
            if !draft.is_properties(Kind::Broker) {
                return None;
            }
            let keys = [VOTERS, BOOTSTRAP].into_iter();
            keys.filter_map(|key| Some((key, draft.property(key)?))).find(|(_, list)| !list.is_empty())
        };
        let first = self.drafts.iter().find_map(list);
        let port = first.and_then(|(_, list)| list.rsplit_once(':')?.1.parse().ok()).unwrap_or(CONTROLLER_PORT);
        let added = voters.iter().map(|voter| format!("{}:{port}", voter.host)).collect::<Vec<_>>().join(",");

        for draft in &mut self.drafts {
            let Some((key, old)) = list(draft) else { continue };
            let old: Vec<&str> =
                entries(&old).map(|entry| entry.split_once('@').map_or(entry, |(_, address)| address)).collect();
            let new = format!("{},{added}", old.join(","));
            draft.replace_property(key, format!("{BOOTSTRAP}={new}"));
            // The file may have had both properties.
            draft.set_property(BOOTSTRAP, &new);
        }

        let kafka = &self.before.0.cluster.kafka;
        let controllers = kafka.quorum.iter().flat_map(|quorum| &quorum.controllers).map(|node| node.id);
        if controllers.chain(kafka.brokers.iter().map(|node| node.id)).any(|id| self.file_of(id).is_none()) {
            let is_dynamic = kafka.quorum.as_ref().is_some_and(|quorum| quorum.initial.is_some());
            let removal = if is_dynamic { String::new() } else { format!(", and remove {VOTERS}") };
            self.note(format!("every node: list all controllers and {added} in {BOOTSTRAP}{removal}"));
        }
        port
    }

    fn add_controller(&mut self, node: &NewNode<'_>, port: u16) {
        let NewNode { id, host, .. } = *node;
        let file = self.unused_name(format!("controller-{id}.properties"));
        // With a file for only this controller, the import would take it for the whole quorum.
        match self.drafts.iter().find(|draft| draft.is_properties(Kind::Broker) && draft.roles().controller).cloned() {
            Some(like) => {
                let names = like.property("controller.listener.names").unwrap_or_default();
                let listener = format!("{}://{host}:{port}", entries(&names).next().unwrap_or("CONTROLLER"));
                let own =
                    format!("process.roles=controller\nnode.id={id}\nlisteners={listener}\nbroker.rack={}", node.site);
                self.create(&file, own, &like);
            }
            None => self.note(format!(
                "{file} on {host}: a controller's configuration with process.roles=controller, node.id={id} and a \
                 listener on {host}:{port}"
            )),
        }

        let bootstrap = self.tools.bootstrap();
        let quorum = format!("kafka-metadata-quorum.sh {}", self.tools.connection("--command-config"));
        let column = |condition: &str, action: &str| {
            format!("{quorum} describe --replication | awk '$1 == {id}{condition} {{print {action}}}'")
        };

        let mut apply = self.start(host, &file, " --no-initial-controllers");
        apply.push(format!("until {} | grep -q .; do sleep 5; done", column(" && $4 == 0", "$1")));
        apply.push(on(host, &format!("kafka-metadata-quorum.sh {bootstrap} --command-config {file} add-controller")));
        let directory = column("", "$2");
        let undo =
            format!("{quorum} remove-controller --controller-id {id} --controller-directory-id=\"$({directory})\"");
        self.step(Phase::Nodes, apply, vec![undo]);
    }

    fn add_zookeeper(&mut self, node: &NewNode<'_>) {
        let has_file = self.drafts.iter().any(|draft| draft.is_properties(Kind::Ensemble));
        if has_file || self.add_zookeeper_service(node).is_none() {
            self.add_to_zoo_cfg(node);
        }
        self.hazard(
            "Add one ZooKeeper server at a time: start it, then restart the others one by one, the leader last. With \
             reconfigEnabled=true, use `reconfig -add` instead of editing the list of servers.",
        );
    }

    fn add_to_zoo_cfg(&mut self, &NewNode { id, host, .. }: &NewNode<'_>) {
        let mut has_file = false;
        for draft in self.drafts.iter_mut().filter(|draft| draft.is_properties(Kind::Ensemble)) {
            let Some((.., like)) = draft.properties().into_iter().find(|(_, key, _)| key.starts_with("server.")) else {
                continue;
            };

            let (peer, client) = like.trim().split_once(';').unwrap_or((like.trim(), ""));
            let ports: Vec<&str> = peer.rsplit(':').filter(|part| part.parse::<u16>().is_ok()).collect();
            let [election, quorum] = ports.first_chunk().copied().unwrap_or(["3888", "2888"]);
            let client = match client.rsplit_once(':') {
                _ if client.is_empty() => String::new(),
                Some((address, port)) if address != "0.0.0.0" => format!(";{host}:{port}"),
                _ => format!(";{client}"),
            };
            let address = format!("{host}:{quorum}:{election}{client}");
            draft.set_property(&format!("server.{id}"), &address);
            has_file = true;
        }

        if !has_file {
            self.note(format!("every ZooKeeper server: server.{id}={host}:2888:3888"));
        }
        self.note(format!("new ZooKeeper server on {host}: the same zoo.cfg, and myid {id}"));
    }

    /// Moves a voter to another host. It keeps its id and its log, so the set of voters does not change.
    pub(super) fn move_voter(&mut self, from: &str, host: &str, site: &str) {
        if self.platform_places_voters() {
            return;
        }
        let cluster = self.before.0;
        if cluster.topology.host(host).is_some() {
            return self.move_role(from, host);
        }

        let mut controllers = cluster.cluster.kafka.quorum.iter().flat_map(|quorum| &quorum.controllers);
        let own = controllers
            .find(|node| cluster.topology.host_name(node.host) == from)
            .and_then(|node| self.file_of(node.id));
        if let Some(draft) = own.filter(|draft| draft.property("broker.rack").is_some()) {
            draft.set_property("broker.rack", site);
        }

        // Other files place a host by its name, and a scenario file by its `site`.
        let is_scenario = |text: &str| text.lines().any(|line| line.starts_with("topology:"));
        if let Some(name) = self.drafts.iter().find(|draft| is_scenario(draft.original)).map(|draft| draft.name) {
            self.note(format!("{name}: set `site: {site}` for the host {from}"));
        }
        for draft in self.drafts.iter_mut().filter(|draft| draft.kind.is_some() && !is_scenario(draft.original)) {
            draft.rename(from, host);
        }

        self.note(format!(
            "stop the voter on {from}, copy its data to {host}, start it there, and update every node's address of it"
        ));
        self.hazard("A voter that moves without its data forgets its votes and its log, which can lose metadata.");
    }

    /// Moves the controller role between two brokers. Each keeps its id, so the set of voters changes.
    fn move_role(&mut self, from: &str, to: &str) {
        if self.make_quorum_dynamic() {
            self.note(format!(
                "{to}: set process.roles=broker,controller and a controller listener, restart it, and run \
                 `kafka-metadata-quorum.sh add-controller` there"
            ));
            self.note(format!(
                "{from}, afterwards: run `kafka-metadata-quorum.sh remove-controller` for it, set \
                 process.roles=broker, and restart it"
            ));
            self.note(format!("every node: list {to} instead of {from} in {BOOTSTRAP}"));
        }
    }

    pub(super) fn add_broker(&mut self, &NewNode { id, host, site }: &NewNode<'_>) {
        let cluster = self.before.0;
        let managed = match self.platform {
            Platform::Msk => Some("MSK: raise number_of_broker_nodes to the next multiple of the number of zones"),
            Platform::Strimzi => Some("raise the replicas of the brokers' KafkaNodePool, or spec.kafka.replicas"),
            Platform::SelfManaged if self.charts("").is_empty() => None,
            Platform::SelfManaged => Some("Helm values: raise the number of brokers"),
        };
        if let Some(how) = managed {
            return self.note(format!("{how}, before any command; the plan expects broker {id} in {site}"));
        }

        let file = self.unused_name(format!("broker-{id}.properties"));
        let neighbours =
            cluster.cluster.kafka.brokers.iter().filter(|broker| cluster.topology.site_name_of(broker.host) == site);
        let like = neighbours.chain(&cluster.cluster.kafka.brokers).find_map(|broker| self.file_of(broker.id).cloned());
        let Some(like) = like else {
            return self.note(format!(
                "new broker on {host}, before any command: the configuration of a broker in {site}, with id {id}"
            ));
        };

        let listeners = like.listeners("listeners").into_iter().filter(|listener| !listener.is_of_controller);
        let mut listeners: Vec<String> =
            listeners.map(|listener| format!("{}://{host}:{}", listener.name, listener.port)).collect();
        if listeners.is_empty() {
            listeners.push(format!("PLAINTEXT://{host}:9092"));
        }
        let identity = if cluster.is_kraft() { "process.roles=broker\nnode.id" } else { "broker.id" };
        let mut own = format!("{identity}={id}\nlisteners={}", listeners.join(","));
        if let Some(rack) =
            self.after.0.cluster.kafka.broker(BrokerId(id)).and_then(|broker| broker.config.rack.as_ref())
        {
            own += &format!("\nbroker.rack={}", rack.show());
        }
        self.create(&file, own, &like);

        let mut apply = self.start(host, &file, "");
        let connection = self.tools.connection("--command-config");
        apply.push(format!("until kafka-broker-api-versions.sh {connection} | grep '(id: {id} '; do sleep 5; done"));
        self.step(Phase::Nodes, apply, Vec::new());
    }

    /// Returns a name that no input has. Files are often numbered from 1 and ids from 0, so a new id's may be taken.
    pub(super) fn unused_name(&self, mut name: String) -> String {
        while self.origin.files().iter().any(|file| Path::new(&file.name).ends_with(&name)) {
            name.insert_str(0, "new-");
        }
        name
    }

    /// Adds a file next to `like`, with the lines in `text` and the shared properties of `like`.
    fn create(&mut self, file: &str, mut text: String, like: &Draft<'_>) {
        let modelled = BrokerConfig::table().into_iter().chain(QuorumConfig::table()).map(|option| option.name);
        let shared: Vec<&str> =
            modelled.filter(|key| !["broker.id", "broker.rack"].contains(key)).chain(SHARED).collect();
        for (_, key, value) in like.properties().iter().filter(|(_, key, _)| shared.contains(&key.as_str())) {
            text += &format!("\n{key}={}", value.replace('\\', r"\\"));
        }

        // `kafka-metadata-quorum.sh add-controller` does not accept `log.dir`, and the default is a temporary directory.
        if like.property("log.dirs").is_none() && like.property("metadata.log.dir").is_none() {
            let directory = like.property("log.dir").unwrap_or_else(|| "/var/lib/kafka/data".to_owned());
            text += &format!("\nlog.dirs={}", directory.replace('\\', r"\\"));
        }

        self.out.edits.push(Edit { file: Some(sibling(like.name, file).display().to_string()), ..Edit::note(text) });
        self.urgent_hazard(
            "Create a new node's file before the commands, and add your security and tuning properties to it.",
        );
    }

    /// Returns the commands that start a new node.
    fn start(&self, host: &str, file: &str, format_flags: &str) -> Vec<String> {
        let mut commands = Vec::new();
        if self.before.0.is_kraft() {
            let quorum = format!("kafka-metadata-quorum.sh {}", self.tools.connection("--command-config"));
            let id = format!("\"$({quorum} describe --status | awk '/^ClusterId/ {{print $2}}')\"");
            let format = format!("kafka-storage.sh format --cluster-id={id} --config {file}{format_flags}");
            commands.push(on(host, &format));
        }
        commands.push(on(host, &format!("kafka-server-start.sh -daemon {file}")));
        commands
    }
}

fn on(host: &str, command: &str) -> String {
    format!("{command}  # on {}", quoted([host]))
}
