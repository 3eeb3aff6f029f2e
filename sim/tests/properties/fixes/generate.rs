//! Generates a deployment with common weaknesses, and a command that is likely to expose one of them.

use std::collections::BTreeMap;

use models::random::{Purpose, Random, named};

use super::Case;
use super::deployment::{Cluster, Deployment, MIN_ISR, OFFSETS, Properties, TRANSACTIONS, Topic};
use crate::properties::answers::gates::Gate;
use crate::properties::answers::phrases::Phrase;
use crate::properties::answers::question::Question;

const SITES: [&str; 3] = ["north", "south", "west"];
const UNCLEAN: &str = "unclean.leader.election.enable";

#[derive(Clone, Copy, PartialEq, Eq)]
enum Weakness {
    /// Only the default timeouts stand between the cluster and a strict limit.
    Defaults,
    BadPlacement,
    OneReplica,
    TwoReplicas,
    MinIsrOne,
    MinIsrThree,
    UncleanElections,
    AcksOne,
    NoIdempotence,
    ShortDelivery,
    LongBrokerSession,
    LongConsumerSession,
    LongTransaction,
    /// The offsets topic has one replica, although the files say 3.
    OneOffsetsReplica,
    QuorumInTwoSites,
    /// A second cluster, whose mirror does not sync the groups' offsets.
    UnsyncedOffsets,
}

/// The seeds take them in turn. A quick run has the first two: one needs an edit, and the other a command.
const WEAKNESSES: [Weakness; 16] = [
    Weakness::LongBrokerSession,
    Weakness::OneOffsetsReplica,
    Weakness::Defaults,
    Weakness::BadPlacement,
    Weakness::OneReplica,
    Weakness::TwoReplicas,
    Weakness::MinIsrOne,
    Weakness::MinIsrThree,
    Weakness::UncleanElections,
    Weakness::AcksOne,
    Weakness::NoIdempotence,
    Weakness::ShortDelivery,
    Weakness::LongConsumerSession,
    Weakness::LongTransaction,
    Weakness::QuorumInTwoSites,
    Weakness::UnsyncedOffsets,
];

/// The choices from which the files follow.
struct Design {
    /// The command is aimed at the first.
    weaknesses: Vec<Weakness>,
    is_kraft: bool,
    version: &'static str,
    brokers: u64,
    has_listing: bool,
    /// Whether the first topic overrides sound defaults with its weak settings.
    has_overrides: bool,
}

/// Generates the case of a seed, and writes its files to a directory with this name.
pub(super) fn case(name: &str, seed: u64) -> Case {
    let random = &mut Random::new(seed, Purpose::Schedule, named("fixes"));
    let design = Design::generate(WEAKNESSES[seed as usize % WEAKNESSES.len()], random);
    let deployment = design.deployment(random);

    let mut question = Question::empty(name, seed);
    question.directory.push("before");
    deployment.write(&question.directory);

    question.options.extend(deployment.clusters.iter().map(|cluster| format!("--cluster={}", cluster.directory)));
    if design.is_mirrored() {
        question.options.push("--cluster=mm2.properties".to_owned());
    }
    question.options.extend([format!("--kafka-version={}", design.version), "--rate=3".to_owned()]);
    if !design.has_listing {
        question.options.extend(["--topics=1", "--partitions=2"].map(str::to_owned));
    }
    design.ask(&mut question, random);
    Case { deployment, question }
}

impl Design {
    fn generate(first: Weakness, random: &mut Random) -> Self {
        let mut weaknesses = vec![first];
        let second = *random.pick(&WEAKNESSES);
        if random.chance(1, 3) && second != Weakness::UnsyncedOffsets {
            weaknesses.push(second);
        }

        let is_kraft = random.chance(2, 3);
        let versions = if is_kraft { ["3.7.0", "3.9.1", "4.1.1"] } else { ["3.4.1", "3.6.2", "3.9.1"] };
        let has_any = |some: &[Weakness]| some.iter().any(|weakness| weaknesses.contains(weakness));
        let needs_listing = has_any(&[Weakness::BadPlacement, Weakness::OneOffsetsReplica, Weakness::UnsyncedOffsets]);
        let has_listing = needs_listing || random.chance(7, 8);
        Self {
            is_kraft,
            version: versions[random.below(3) as usize],
            brokers: if has_any(&[Weakness::BadPlacement]) || random.chance(1, 4) { 4 } else { 3 },
            has_listing,
            has_overrides: has_listing && random.chance(1, 2),
            weaknesses,
        }
    }

    fn has(&self, weakness: Weakness) -> bool {
        self.weaknesses.contains(&weakness)
    }

    fn is_mirrored(&self) -> bool {
        self.has(Weakness::UnsyncedOffsets)
    }

    fn deployment(&self, random: &mut Random) -> Deployment {
        let names: &[&'static str] = if self.is_mirrored() { &["main", "standby"] } else { &["conf"] };
        let mut deployment = Deployment { files: BTreeMap::new(), clusters: Vec::new() };
        for &directory in names {
            let mut defaults = Properties::new();
            // Since Kafka 4.1, a new cluster stores its default min ISR (KIP-966).
            if self.version == "4.1.1" {
                defaults.insert(MIN_ISR.to_owned(), self.topic_defaults()[MIN_ISR].clone());
            }
            let brokers = (1..=self.brokers).collect();
            deployment.clusters.push(Cluster { directory, brokers, topics: BTreeMap::new(), defaults });
            deployment.files.extend(self.servers(directory));
        }

        if self.has_listing {
            deployment.clusters[0].topics = self.topics(random);
        }
        let servers = format!("bootstrap.servers={}\n", self.bootstrap(names[0]));
        for (role, options) in [("producer", self.producer(random)), ("consumer", self.consumer(random))] {
            deployment.files.insert(format!("{}/{role}.properties", names[0]), format!("{servers}{options}"));
        }
        if self.is_mirrored() {
            let [main, standby] = ["main", "standby"].map(|name| self.bootstrap(name));
            let text = format!(
                "clusters=main,standby\nmain.bootstrap.servers={main}\nstandby.bootstrap.servers={standby}\n\
                 main->standby.enabled=true\nmain->standby.topics=orders\nreplication.factor=3\n"
            );
            deployment.files.insert("mm2.properties".to_owned(), text);
        }
        deployment
    }

    /// Returns the site of the server with a number. Each of two clusters has one site.
    fn site<'a>(&self, cluster: &'a str, number: u64) -> &'a str {
        if self.is_mirrored() { cluster } else { SITES[(number as usize - 1) % SITES.len()] }
    }

    fn address(&self, cluster: &str, id: u64) -> String {
        format!("kafka{id}.{}.example:9092", self.site(cluster, id))
    }

    fn bootstrap(&self, cluster: &str) -> String {
        [1, 2, 3].map(|id| self.address(cluster, id)).join(",")
    }

    fn servers(&self, cluster: &str) -> BTreeMap<String, String> {
        let places = if self.has(Weakness::QuorumInTwoSites) { [1, 2, 1] } else { [1, 2, 3] };
        let voters = Vec::from_iter((1..).zip(places).map(|(id, place)| {
            let site = self.site(cluster, place);
            (id, site, format!("voter{id}.{site}.example"))
        }));
        let each = |entry: fn(u64, &str) -> String| Vec::from_iter(voters.iter().map(|(id, _, host)| entry(*id, host)));
        let shared = self.shared_options();

        let mut files = BTreeMap::new();
        let identity = if self.is_kraft {
            let voters_list = each(|id, host| format!("10{id}@{host}:9093")).join(",");
            let quorum = format!("controller.listener.names=CONTROLLER\ncontroller.quorum.voters={voters_list}");
            for (id, site, host) in &voters {
                let text = format!(
                    "process.roles=controller\n{quorum}\nnode.id=10{id}\nbroker.rack={site}\n\
                     listeners=CONTROLLER://{host}:9093\n{shared}"
                );
                files.insert(format!("{cluster}/controller-{id}.properties"), text);
            }
            format!("process.roles=broker\n{quorum}\nnode.id")
        } else {
            let servers = each(|id, host| format!("server.{id}={host}:2888:3888\n")).concat();
            let options = "dataDir=/data\ntickTime=2000\ninitLimit=10\nsyncLimit=5\nclientPort=2181";
            files.insert(format!("{cluster}/zoo.cfg"), format!("{options}\n{servers}"));
            format!("zookeeper.connect={}\nbroker.id", each(|_, host| format!("{host}:2181")).join(","))
        };

        for id in 1..=self.brokers {
            let (rack, listener) = (self.site(cluster, id), self.address(cluster, id));
            let text = format!("{identity}={id}\nbroker.rack={rack}\nlisteners=PLAINTEXT://{listener}\n{shared}");
            files.insert(format!("{cluster}/broker-{id}.properties"), text);
        }
        files
    }

    /// Returns the lines that brokers and controllers have in common.
    fn shared_options(&self) -> String {
        let factor = if self.has_listing { 3 } else { self.factor() };
        let mut lines = vec![
            format!("default.replication.factor={factor}"),
            "offsets.topic.replication.factor=3\noffsets.topic.num.partitions=2".to_owned(),
            "transaction.state.log.num.partitions=1".to_owned(),
        ];
        lines.extend(self.topic_defaults().iter().map(|(key, value)| format!("{key}={value}")));
        if self.has(Weakness::LongBrokerSession) {
            lines.push(format!("{}.session.timeout.ms=36000", if self.is_kraft { "broker" } else { "zookeeper" }));
        }
        lines.join("\n") + "\n"
    }

    fn topic_defaults(&self) -> Properties {
        let mut defaults = Properties::from([(MIN_ISR.to_owned(), "2".to_owned())]);
        if !self.has_overrides {
            defaults.extend(self.weak_settings());
        }
        defaults
    }

    fn weak_settings(&self) -> Properties {
        let mut settings = Properties::new();
        if self.has(Weakness::UncleanElections) {
            settings.insert(UNCLEAN.to_owned(), "true".to_owned());
        }
        if self.has(Weakness::MinIsrOne) || self.has(Weakness::UncleanElections) || self.factor() == 1 {
            settings.insert(MIN_ISR.to_owned(), "1".to_owned());
        } else if self.has(Weakness::MinIsrThree) && self.factor() == 3 {
            settings.insert(MIN_ISR.to_owned(), "3".to_owned());
        }
        settings
    }

    /// Returns the replication factor of the first topic.
    fn factor(&self) -> usize {
        if self.has(Weakness::OneReplica) {
            1
        } else if self.has(Weakness::TwoReplicas) || self.has(Weakness::UncleanElections) {
            2
        } else {
            3
        }
    }

    fn topics(&self, random: &mut Random) -> BTreeMap<String, Topic> {
        // Broker 4 is in the site of broker 1.
        let sound = [[1, 2, 3], [2, 3, if self.brokers == 4 { 4 } else { 1 }]];
        let topic = |count: u64, factor: usize| Topic {
            overrides: Properties::new(),
            partitions: sound[..count as usize].iter().map(|replicas| replicas[..factor].to_vec()).collect(),
        };

        let mut orders = topic(random.within(1, 2), self.factor());
        if self.has(Weakness::BadPlacement) {
            orders.partitions[0] = [1, 4, 2][..self.factor()].to_vec();
        }
        if self.has_overrides {
            orders.overrides = self.weak_settings();
        }
        let mut topics = BTreeMap::from([("orders".to_owned(), orders)]);

        for name in &["payments", "stock"][..random.below(3) as usize] {
            let mut other = topic(1, 3);
            if random.chance(1, 3) {
                other.overrides.insert(MIN_ISR.to_owned(), "2".to_owned());
            }
            topics.insert((*name).to_owned(), other);
        }

        let mut offsets = topic(2, if self.has(Weakness::OneOffsetsReplica) { 1 } else { 3 });
        offsets.overrides.insert("cleanup.policy".to_owned(), "compact".to_owned());
        topics.insert(OFFSETS.to_owned(), offsets);
        if self.has(Weakness::LongTransaction) {
            let mut transactions = topic(1, 3);
            transactions.overrides.insert(MIN_ISR.to_owned(), "2".to_owned());
            topics.insert(TRANSACTIONS.to_owned(), transactions);
        }
        topics
    }

    fn producer(&self, random: &mut Random) -> String {
        let is_librdkafka = random.chance(1, 4);
        let mut lines = Vec::new();
        if is_librdkafka {
            lines.push("queue.buffering.max.ms=20");
        }

        // Transactions need acks=all and idempotence.
        if self.has(Weakness::LongTransaction) {
            lines.extend(["acks=all", "transactional.id=billing-1", "transaction.timeout.ms=300000"]);
        } else if self.has(Weakness::AcksOne) {
            lines
                .extend([if is_librdkafka { "request.required.acks=1" } else { "acks=1" }, "enable.idempotence=false"]);
        } else if self.has(Weakness::NoIdempotence) {
            lines.extend(["acks=all", "enable.idempotence=false", "request.timeout.ms=4000"]);
        } else {
            lines.extend(["acks=all", "enable.idempotence=true"]);
        }

        if self.has(Weakness::ShortDelivery) {
            lines.retain(|line| !line.starts_with("request.timeout.ms"));
            lines.push("request.timeout.ms=3000");
            lines.push(if is_librdkafka { "message.timeout.ms=5000" } else { "delivery.timeout.ms=5000" });
        }
        lines.join("\n") + "\n"
    }

    fn consumer(&self, random: &mut Random) -> String {
        let mut lines = vec!["group.id=billing"];
        if random.chance(1, 4) {
            // Only librdkafka has this name.
            lines.push("fetch.wait.max.ms=500");
        }
        if self.has(Weakness::LongConsumerSession) {
            lines.push("session.timeout.ms=120000");
        }
        if self.has(Weakness::LongTransaction) {
            lines.push("isolation.level=read_committed");
        }
        lines.join("\n") + "\n"
    }

    /// Adds the faults and gates.
    fn ask(&self, question: &mut Question, random: &mut Random) {
        let weakness = self.weaknesses[0];
        if self.is_mirrored() {
            let at_ms = random.within(5, 15) * 1_000;
            // The other failovers are planned ones.
            if random.chance(1, 2) {
                question.faults.push(Phrase { text: "host-crash main forever".to_owned(), at_ms });
            }
            question.faults.push(Phrase { text: "fail-over standby".to_owned(), at_ms: at_ms + 10_000 });
            question.options.push("--deny=skipped-records".to_owned());
            return;
        }

        let blocks_stops = matches!(
            weakness,
            Weakness::OneReplica | Weakness::TwoReplicas | Weakness::MinIsrThree | Weakness::OneOffsetsReplica
        );
        if blocks_stops && self.has_listing && random.chance(1, 2) {
            let text = *random.pick(&["stop broker1 for 30s", "rolling-restart"]);
            question.faults.push(Phrase { text: text.to_owned(), at_ms: 5_000 });
            return;
        }

        let (faults, gate) = exposure(weakness, random);
        question.gates.push(gate);
        if random.chance(1, 4) && !matches!(gate, Gate::Lost) {
            question.gates.push(Gate::Lost);
        }
        if random.chance(1, 10) {
            question.has_random_faults = true;
            question.options.push("--duration=30s".to_owned());
            return;
        }

        let first_ms = random.within(2_000, 6_000);
        question
            .faults
            .extend(faults.into_iter().zip([first_ms, first_ms + 15_000]).map(|(text, at_ms)| Phrase { text, at_ms }));
        // The check before maintenance refuses a target that only the run resolves, such as a group's coordinator.
        let is_of_role =
            matches!(weakness, Weakness::OneOffsetsReplica | Weakness::LongConsumerSession | Weakness::LongTransaction);
        if question.faults.len() == 1 && !is_of_role && random.chance(1, 6) {
            let text = *random.pick(&["stop broker2 for 20s", "restart broker3", "pause broker2 for 10s"]);
            question.faults.push(Phrase { text: text.to_owned(), at_ms: first_ms + 4_000 });
        }
    }
}

/// Returns one or two faults that a weakness makes worse, and a gate that they should then miss.
fn exposure(weakness: Weakness, random: &mut Random) -> (Vec<String>, Gate) {
    let seconds = random.within(35, 50);
    let of_broker = *random.pick(&["kill broker1", "host-crash broker1", "pause broker1", "cut broker1"]);
    let of_site = *random.pick(&["host-crash north", "cut north"]);
    let lasting = |fault: &str| vec![format!("{fault} for {seconds}s")];
    let limit = random.within(20, 34);

    match weakness {
        Weakness::Defaults => {
            let fault = *random.pick(&[of_broker, of_broker, "cut broker1 broker2", "cut north south"]);
            let limit = random.within(6, 25);
            (lasting(fault), if random.chance(1, 4) { Gate::ReadOutage(limit) } else { Gate::WriteOutage(limit) })
        }
        Weakness::BadPlacement | Weakness::QuorumInTwoSites => (lasting("host-crash north"), Gate::WriteOutage(35)),
        Weakness::OneReplica | Weakness::TwoReplicas | Weakness::MinIsrThree | Weakness::LongBrokerSession => {
            (lasting(random.pick::<&str>(&["kill broker1", of_broker])), Gate::WriteOutage(limit))
        }
        Weakness::MinIsrOne => {
            let faults = ["stop broker2 broker3 for 30s", "lose-disk broker1 for 30s"];
            (faults.map(str::to_owned).to_vec(), Gate::Lost)
        }
        Weakness::UncleanElections => {
            (vec!["stop broker2 for 20s".to_owned(), format!("kill broker1 for {seconds}s")], Gate::Lost)
        }
        Weakness::AcksOne => (lasting("cut north"), Gate::Lost),
        Weakness::NoIdempotence => (lasting(random.pick::<&str>(&[of_broker, of_site])), Gate::Duplicates),
        Weakness::ShortDelivery => (lasting(random.pick::<&str>(&[of_broker, of_site])), Gate::FailedSends),
        Weakness::LongConsumerSession => (lasting("kill consumer-north-1"), Gate::ReadOutage(limit)),
        Weakness::LongTransaction => (lasting("kill producer-north-1"), Gate::ReadOutage(limit)),
        Weakness::OneOffsetsReplica => (lasting("kill coordinator-of billing"), Gate::ReadOutage(limit)),
        Weakness::UnsyncedOffsets => unreachable!("a failover has a question of its own"),
    }
}
