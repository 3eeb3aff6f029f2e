//! Questions about a mirror between two clusters. Its figures must match what the clients and workers were seen to do.

use std::collections::{BTreeMap, BTreeSet};
use std::path::Path;

use models::random::{Purpose, Random, named};
use serde_json::Value;
use sweeps::property_seeds;

use super::gates::Gate;
use super::phrases::Phrase;
use super::question::{Answer, Question, list, number, word};
use super::{Checked, Outcome, Property, agreement};
use crate::common::{all_output, text, write};
use crate::properties::harness::ensure;

const SECOND: u64 = 1_000_000_000;
/// Offset of the ids of remote topics from those of the first cluster's topics. Internal topics are above twice this.
const REMOTE: u64 = 10_000;
const FAULTS: &[&str] = &[
    "cut east west",
    "loss east west 20%",
    "kill mirror-east-west-1",
    "stop mirror-east-west-1",
    "pause mirror-east-west-1",
    "kill east.broker1",
    "kill west.broker1",
];
const DISASTERS: &[&str] = &[
    "lose-disk CLUSTER.broker1 CLUSTER.broker2 CLUSTER.broker3 for 5s",
    "kill CLUSTER.broker1 CLUSTER.broker2 forever",
    "host-crash CLUSTER for 20s",
    "host-crash CLUSTER forever",
];

pub(super) fn question(seed: u64) -> Question {
    let random = &mut Random::new(seed, Purpose::Schedule, named("mirrors"));
    let mut question = Question::empty("mirrors", seed);
    let fails_over = seed.is_multiple_of(2);
    let reset = if fails_over && random.chance(1, 2) { "" } else { "auto.offset.reset=earliest" };
    write_files(&question.directory.join("conf"), reset, random);
    question.options = vec![
        "--cluster=conf".to_owned(),
        format!("--kafka-version={}", random.pick(&["3.9.1", "4.1.1"])),
        format!("--set=mirror.workers={}", random.within(1, 3)),
        "--rate=4".to_owned(),
    ];

    let mut at_ms = 0;
    let mut add = |text: String, random: &mut Random| {
        at_ms += random.within(2_000, 20_000);
        question.faults.push(Phrase { text, at_ms });
    };
    if seed % 3 == 1 {
        let settings = [
            "producer.metadata.max.age.ms=5000",
            "consumer.metadata.max.age.ms=40000",
            "mirror.refresh.topics.interval.seconds=25",
            "mirror.dedicated.mode.enable.internal.rest=true",
        ];
        question.options.extend(settings.map(|setting| format!("--set={setting}")));
        add("add-partitions east.orders count=3".to_owned(), random);
    }
    for _ in 0..random.within(1, 2) {
        add(format!("{} for {}s", random.pick(FAULTS), random.within(3, 40)), random);
    }
    if fails_over {
        if random.chance(1, 2) {
            add("host-crash east forever".to_owned(), random);
        }
        add("fail-over west".to_owned(), random);
    }
    avoid_maintenance(&mut question);
    question
}

/// Kills a worker instead of stopping it, if the other faults only take brokers down. Such a command would ask for the
/// check before maintenance, which covers a single cluster.
fn avoid_maintenance(question: &mut Question) {
    let takes_down = |fault: &Phrase| ["stop ", "kill ", "host-crash "].iter().any(|kind| fault.text.starts_with(kind));
    if question.faults.iter().all(takes_down) && question.faults.iter().any(|fault| !fault.text.contains("mirror-")) {
        for fault in &mut question.faults {
            fault.text = fault.text.replace("stop ", "kill ");
        }
    }
}

/// Returns a question with gates, in which one of the clusters may also lose its records or its quorum.
pub(super) fn gated_question(seed: u64) -> Question {
    let random = &mut Random::new(seed, Purpose::Schedule, named("gated mirrors"));
    let mut question = question(seed);
    question.gates = Gate::generate(random);

    if random.chance(1, 2) {
        let at_ms = question.faults.last().expect("it has a fault").at_ms + random.within(2_000, 60_000);
        let cluster = random.pick(&["east", "east", "west"]);
        let text = random.pick(DISASTERS).replace("CLUSTER", cluster);
        question.faults.push(Phrase { text, at_ms });
        avoid_maintenance(&mut question);
        // A limit on losses is the gate that a user would set against such a fault.
        if random.chance(1, 2) {
            question.gates = vec![Gate::Lost];
        }
    }
    question
}

/// Returns a question in which the applications leave a source that is out of service, with flows in one or both
/// directions.
fn disaster_question(seed: u64) -> Question {
    let random = &mut Random::new(seed, Purpose::Schedule, named("disasters"));
    let mut question = Question::empty("disasters", seed);
    let directory = question.directory.join("conf");
    write_files(&directory, "auto.offset.reset=earliest", random);
    if seed % 4 != 3 {
        let flows = std::fs::read_to_string(directory.join("mm2.properties")).unwrap();
        write(&directory, "mm2.properties", flows + "west->east.enabled=true\n");
    }
    question.options = ["--cluster=conf", "--kafka-version=3.9.1", "--rate=2"].map(str::to_owned).into();

    let disasters = ["kill east.broker1 east.broker2 east.broker3", "host-crash east", "cut east west"];
    let at_ms = random.within(2_000, 20_000);
    question.faults = vec![
        Phrase { text: format!("{} forever", disasters[(seed % 3) as usize]), at_ms },
        Phrase { text: "fail-over west".to_owned(), at_ms: at_ms + random.within(5_000, 60_000) },
    ];
    if random.chance(1, 3) {
        question.gates = vec![Gate::Degraded];
    }
    question
}

/// The standby of a [`disaster_question`] is healthy, so no report may say that writes or the service never came back.
fn check_takeover(question: &Question, answer: &Answer) -> Checked {
    if !question.faults.iter().any(|fault| fault.text.starts_with("fail-over")) {
        return Ok(Outcome::DoesNotApply);
    }
    let report = text(&question.output("run", &["--record=other.flt"]));
    ensure!(report.contains(", RTO "), "writes did not resume: {report}");
    ensure!(!report.contains("never resumed") && !report.contains("NO RECOVERY"), "the failover worked: {report}");

    agreement::check_survey(question, answer)?;
    Ok(Outcome::Holds)
}

#[test]
fn no_report_denies_a_failover_that_worked() {
    let properties: [Property; 1] = [("takeover", check_takeover)];
    super::fuzz(property_seeds(1, 4), disaster_question, &properties);
}

fn write_files(directory: &Path, reset: &str, random: &mut Random) {
    std::fs::create_dir_all(directory).unwrap();
    for site in ["east", "west"] {
        for id in 1..=3 {
            let properties = format!(
                "node.id={id}\nprocess.roles=broker,controller\ncontroller.listener.names=CONTROLLER\n\
                 listeners=PLAINTEXT://{site}{id}:9092,CONTROLLER://{site}{id}:9093\n\
                 controller.quorum.voters=1@{site}1:9093,2@{site}2:9093,3@{site}3:9093\n\
                 broker.rack={site}\ndefault.replication.factor=3\nmin.insync.replicas=2\noffsets.topic.num.partitions=1\n"
            );
            write(directory, &format!("{site}{id}.properties"), properties);
        }
    }
    let topic = |name| {
        format!(
            "Topic: {name}\tPartitionCount: 1\tReplicationFactor: 3\tConfigs:\n\
             \tTopic: {name}\tPartition: 0\tLeader: 1\tReplicas: 1,2,3\tIsr: 1,2,3\n"
        )
    };
    write(directory, "topics.txt", topic("orders") + &topic("payments"));

    let consumer = format!("bootstrap.servers=east1:9092,east2:9092\ngroup.id=billing\n{reset}\n");
    write(directory, "consumer.properties", consumer);

    let mut mirror = "clusters=east,west\neast->west.enabled=true\nreplication.factor=3\n\
                      east.bootstrap.servers=east1:9092,east2:9092\nwest.bootstrap.servers=west1:9092,west2:9092\n\
                      emit.checkpoints.interval.seconds=5\nsync.group.offsets.interval.seconds=5\n"
        .to_owned();
    for (key, values) in [
        ("tasks.max", ["1", "2"]),
        ("sync.group.offsets.enabled", ["true", "false"]),
        ("offset.lag.max", ["100", "0"]),
        ("offset-syncs.topic.location", ["source", "target"]),
        ("west.scheduled.rebalance.max.delay.ms", ["30000", "0"]),
    ] {
        mirror += &format!("{key}={}\n", random.pick(&values));
    }
    write(directory, "mm2.properties", mirror);
}

/// A record, by the cluster to which a producer wrote it, its topic there, and its value.
type Record = (&'static str, u64, u64);

/// The acknowledgement or the delivery of a record.
struct Event {
    at: u64,
    cluster: &'static str,
    record: Record,
}

/// Returns the observations of one kind by the processes whose names contain `role`, in order of time.
fn events(answer: &Answer, role: &str, kind: &str) -> Vec<Event> {
    let mut events = Vec::new();
    for line in answer.of_type("observation").filter(|line| line["what"]["kind"] == kind) {
        let what = &line["what"];
        let name = word(&answer.line("run")["processes"][number(&line["process"]) as usize]["name"]);
        let topic = number(&what["partition"]["topic"]);
        if !name.contains(role) || topic >= 2 * REMOTE {
            continue;
        }
        let cluster = if name.starts_with("east.") { "east" } else { "west" };
        let origin = if topic >= REMOTE { "east" } else { cluster };
        for value in list(&what["values"]).iter().chain(what.get("value")) {
            events.push(Event { at: number(&line["at"]), cluster, record: (origin, topic % REMOTE, number(value)) });
        }
    }
    events
}

/// `--max-mirror-lag` fails a run just below its true lag, and passes it just above.
pub(super) fn check_lag(question: &Question, answer: &Answer) -> Checked {
    if answer.is_red() || answer.line("mirror")["missing"] != 0 {
        return Ok(Outcome::DoesNotApply);
    }
    let warm_up = number(&answer.line("run")["warm_up_ns"]);
    let first_copies =
        BTreeMap::from_iter(events(answer, "mirror", "send_ok").iter().rev().map(|it| (it.record, it.at)));
    let mut lag = 0;
    for sent in events(answer, "east.producer", "send_ok").iter().filter(|sent| sent.at >= warm_up) {
        let copied = first_copies.get(&sent.record).ok_or_else(|| format!("{:?} is missing", sent.record))?;
        lag = lag.max(copied.saturating_sub(sent.at) / SECOND);
    }

    for (limit, must_fail) in [(lag, true), (lag + 1, false)] {
        if limit == 0 {
            continue;
        }
        let mut bounded = question.clone();
        bounded.options.push(format!("--max-mirror-lag={limit}s"));
        let bounded = bounded.measure()?;
        ensure!(bounded.is_red() == must_fail, "a lag of {lag} s and a limit of {limit} s: {}", bounded.headline());
        // A shorter lag may end between two samples of its cause.
        ensure!(!must_fail || lag < 2 || bounded.cause().is_some(), "no cause: {}", bounded.headline());
    }
    Ok(Outcome::Holds)
}

/// The skipped, repeated and lost records of a failover are those that the observations show.
pub(super) fn check_failover(question: &Question, answer: &Answer) -> Checked {
    if answer.has_effect("stopped") || !question.faults.iter().any(|fault| fault.text.starts_with("fail-over")) {
        return Ok(Outcome::DoesNotApply);
    }
    let (mut read, mut reread) = (BTreeSet::new(), 0);
    for delivery in events(answer, "consumer", "poll") {
        reread += u64::from(!read.insert(delivery.record) && delivery.cluster == "west");
    }
    let copied = BTreeSet::from_iter(events(answer, "mirror", "send_ok").iter().map(|copy| copy.record));
    let warm_up = number(&answer.line("run")["warm_up_ns"]);
    let (mut skipped, mut unmirrored) = (0, 0);
    for sent in events(answer, "producer", "send_ok").iter().filter(|sent| sent.at >= warm_up) {
        let is_at_target = sent.cluster == "west" || copied.contains(&sent.record);
        skipped += u64::from(is_at_target && !read.contains(&sent.record));
        unmirrored += u64::from(!is_at_target);
    }

    let consumer = std::fs::read_to_string(question.directory.join("conf/consumer.properties")).unwrap();
    let settings = answer.summary()["moves"][0]["settings"].to_string();
    ensure!(consumer.contains("=earliest") || !settings.contains("=earliest"), "the default is `latest`: {settings}");

    let moved: &Value = &answer.summary()["moves"][0];
    // A consumer with `latest` may also skip the first records of an added partition, before it moves.
    let at_source = answer.of_type("skip").filter(|skip| skip["cluster"] == 0);
    let by_move = skipped.saturating_sub(at_source.map(|skip| number(&skip["records"])).sum());
    ensure!(moved["skipped"] == by_move && moved["reread"] == reread, "{by_move} skipped, {reread} reread: {moved}");
    ensure!(answer.figure("skipped_records") == skipped, "{skipped} were skipped: {}", answer.headline());
    let [lost, copies, everywhere] = ["lost_records", "lost_copies", "lost_everywhere"].map(|name| answer.figure(name));
    ensure!(everywhere <= unmirrored, "{unmirrored} have no copy: {}", answer.headline());
    ensure!(lost == copies + everywhere, "{copies} and {everywhere} do not add up: {}", answer.headline());
    Ok(Outcome::Holds)
}

/// An audit of the loss of the source misses its goal if a topic is left out, however that is spelt.
pub(super) fn check_fewer_topics(question: &Question, _: &Answer) -> Checked {
    // Audits are expensive.
    if question.seed % 4 != 1 {
        return Ok(Outcome::DoesNotApply);
    }
    let random = &mut Random::new(question.seed, Purpose::Schedule, named("fewer topics"));
    let filter = random.pick(&["topics=orders", "topics.exclude=pay.*", "topics=order*", "topics=${env:TOPICS}"]);
    let directory = question.directory.join("conf");
    let whole = std::fs::read_to_string(directory.join("mm2.properties")).unwrap();
    let missed = if filter.contains("${") { 2 } else { 1 };
    for (text, status) in [(format!("{whole}east->west.{filter}\n"), missed), (whole, 0)] {
        write(&directory, "mm2.properties", text);
        let goal = ["--max-lost=1000", "--max-outage=10m", "--seeds=1", "--goal-only"];
        // A flow that copies nothing is not simulated, and so has no settings.
        let options = question.options.iter().filter(|option| !option.starts_with("--set=mirror."));
        let audit = question.program().arg("audit").args(options).args(goal).output().unwrap();
        ensure!(audit.status.code() == Some(status), "expected {status} ({filter}): {}", all_output(&audit));
    }
    Ok(Outcome::Holds)
}
