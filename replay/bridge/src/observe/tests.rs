//! Tests with small histories in the observers' format.

use std::process::Command;
use std::time::{Duration, Instant as Moment};

use faultline_invariants::Outcome;
use faultline_types::id::{HostId, ProcessId};
use faultline_types::observation::{Observation, Observed, ZkRole};
use serde_json::{Value, json};

use super::checker::Source;
use super::history::{FORMAT, Header, History, HistoryError};
use super::record::{Record, now_us};
use super::tasks;
use super::watch::{Lead, Observers, Watch};
use crate::inventory::Inventory;

const START_US: u64 = 1_700_000_000_000_000;

fn header() -> Value {
    let scenario = faultline_scenario::library::find("stretch-cluster").expect("it is built in").scenario();
    json!({
        "history": FORMAT,
        "scenario": scenario.expect("it is valid").to_yaml(),
        "seed": 0,
        "releases": {"kafka": "3.6.2", "zookeeper": "3.8.4"},
        "hosts": {"kafka1.lon": "10.90.1.11"},
        "clock": {"began_us": START_US, "apart_us": 0},
        "sees": ["clients", "znodes", "brokers"],
    })
}

/// An entry `ms` after the beginning.
fn entry(ms: u64, of: &str, saw: &Value) -> Value {
    json!({"at_us": START_US + 1_000 * ms, "of": of, "saw": saw})
}

fn read(lines: &[Value]) -> Result<History, HistoryError> {
    let lines: Vec<_> = lines.iter().map(ToString::to_string).collect();
    History::read("h.jsonl", &lines.join("\n"))
}

fn observations(entries: &[Value]) -> Vec<Observed> {
    let lines: Vec<_> = std::iter::once(header()).chain(entries.iter().cloned()).collect();
    let mut seen = Vec::new();
    read(&lines).expect("it is valid").check(&mut |observed, source| {
        if source == Source::Observers {
            seen.push(observed.clone());
        }
    });
    seen
}

fn refusal(lines: &[Value]) -> String {
    read(lines).expect_err("something is wrong with it").to_string()
}

#[test]
fn errors_name_the_file_line_and_field() {
    let sent = |record: Value| json!({"sent": {"partition": "topic-0-3", "record": record}});
    let good = entry(1, "producer-london-1", &sent(json!(7)));
    assert!(read(&[header(), good.clone()]).is_ok());

    let bad = [
        (entry(1, "producer-london-1", &sent(json!("x"))), "`saw.sent.record`: invalid type: string \"x\""),
        (
            entry(1, "producer-london-1", &json!({"sent": {"partition": "orders", "record": 1}})),
            "`saw.sent.partition`: `orders` is no",
        ),
        (entry(1, "producer-london-1", &json!({"snet": {}})), "`saw`: unknown variant `snet`, expected one of"),
        (
            entry(1, "producer-london-9", &sent(json!(1))),
            "`of`: the scenario has no process `producer-london-9`; did you mean",
        ),
        (json!({"at_us": 5, "of": "run", "saw": "started"}), "`at_us`: 5 is before the start"),
        (json!({"at_us": u64::MAX, "of": "run", "saw": "started"}), "`at_us`: 18446744073709551615 is more than"),
        (json!([1]), "invalid length 1"),
    ];
    for (line, expected) in bad {
        let reported = refusal(&[header(), good.clone(), line]);
        assert!(reported.starts_with("h.jsonl:3: ") && reported.contains(expected), "{reported}");
    }

    let mut other = header();
    other["history"] = json!(FORMAT + 1);
    assert_eq!(refusal(&[other]), "h.jsonl:1: `history`: format 5, but this build reads formats 1 to 4");
    let mut unseen = header();
    unseen["sees"] = json!(["clients", "thoughts"]);
    assert!(refusal(&[unseen]).contains("`sees[1]`: unknown variant `thoughts`"));
    let mut broken = header();
    broken["scenario"] = json!("name: [");
    assert!(refusal(&[broken]).starts_with("h.jsonl:1: `scenario`: the scenario:"));
    assert_eq!(refusal(&[]), "h.jsonl:1: expected a history, found nothing");
    // A truncated line that is not the last, and one that is nested too deeply.
    for (line, expected) in [("{\"at_us\":".to_owned(), "EOF"), ("[".repeat(100_000), "invalid type: sequence")] {
        let reported =
            History::read("h.jsonl", &format!("{}\n{line}\n{good}", header())).expect_err("it is no entry").to_string();
        assert!(reported.starts_with("h.jsonl:2: ") && reported.contains(expected), "{reported}");
    }
}

#[test]
fn no_prefix_of_a_history_is_complete() {
    let failed =
        json!({"failed": {"partition": "topic-0-3", "record": 1, "error": "REQUEST_TIMED_OUT", "certainly": false}});
    let state_report = json!({"tells": {"partition": "topic-0-3", "leader": null, "leader_epoch": -1, "isr": [1]}});
    let failed = entry(1, "producer-london-1", &failed);
    let state_report = entry(2, "broker1", &state_report);
    let header = header();
    let end = entry(3, "run", &json!({"phase": "end"}));
    let entries = format!("{failed}\n{state_report}\n{end}");
    let read = |entries: &str| History::read("h.jsonl", &format!("{header}\n{entries}"));
    assert_eq!(read(&entries).expect("it is valid").cut_short(), None);
    for length in 0..entries.len() {
        assert!(read(&entries[..length]).expect("its whole lines are valid").cut_short().is_some(), "{length}");
    }
    // Files of several observers may follow each other in any order.
    let error =
        read(&format!("{end}\n{}", &state_report.to_string()[..30])).expect_err("an observer's entries are missing");
    assert!(error.to_string().starts_with("h.jsonl:3: ") && error.what.starts_with("the line is cut short"), "{error}");
}

fn role(ms: u64, server: &str, role: &str, epoch: u64) -> Value {
    entry(ms, server, &json!({"role": {"role": role, "zxid": epoch << 32}}))
}

/// Returns whether L-ZK-QUORUM is violated, and the number of elections. Initially zk4 leads the ensemble, and a fault
/// lasts from 10 s to 40 s.
fn ensemble(during: &[Value]) -> (bool, usize) {
    let mut header = header();
    header["sees"] = json!(["roles"]);
    let mut lines = vec![header, role(1, "zk4", "leading", 1)];
    lines.extend(["zk1", "zk2", "zk3"].map(|server| role(2, server, "following", 1)));
    lines.push(entry(10_000, "run", &json!({"fault_begins": {"fault": 0, "kind": "cut", "text": "cut"}})));
    lines.push(entry(40_000, "run", &json!({"fault_ends": {"fault": 0}})));
    let phases = [(5_000, "faults"), (40_000, "quiet"), (400_000, "last_read"), (401_000, "end")];
    lines.extend(phases.map(|(ms, phase)| entry(ms, "run", &json!({"phase": phase}))));
    lines.extend_from_slice(during);
    let mut elections = 0;
    let verdict = read(&lines).expect("it is valid").check(&mut |seen, _| {
        elections += usize::from(matches!(seen.what, Observation::ZkRole { role: ZkRole::Leading, .. }));
    });
    (verdict.judgement.broken().any(|(invariant, _)| invariant == "L-ZK-QUORUM"), elections - 1)
}

#[test]
fn followers_serve_in_the_epoch_of_their_leader_before_its_first_write() {
    // zk1 answers before the new leader does, zk2 rejoins between two probes, and zk4 comes back later.
    let election = [
        entry(11_000, "zk4", &json!("unreachable")),
        role(20_000, "zk1", "looking", 1),
        role(20_200, "zk1", "following", 1),
        role(20_300, "zk3", "leading", 2),
        role(41_000, "zk4", "following", 1),
    ];
    assert_eq!(ensemble(&election), (false, 1));
    assert_eq!(ensemble(&[&election[..4], &[role(41_000, "zk4", "looking", 1)]].concat()), (true, 1));
    assert_eq!(ensemble(&[&election[..4], &[role(41_000, "zk4", "leading", 1)]].concat()), (true, 2));
}

#[test]
fn silence_changes_no_role_during_a_fault_and_is_a_violation_after_it() {
    let silent = |server| entry(11_000, server, &json!("unreachable"));
    assert_eq!(ensemble(&[silent("zk4"), role(41_500, "zk4", "leading", 1)]), (false, 0));
    assert_eq!([ensemble(&[silent("zk4")]), ensemble(&[silent("zk1")])], [(true, 0); 2]);
}

#[test]
fn a_healthy_cluster_still_waits_for_the_end_of_the_warm_up() {
    struct Idle(Watch);
    impl Lead for Idle {
        fn watch(&mut self) -> &mut Watch {
            &mut self.0
        }
        fn tick(&mut self) -> std::io::Result<()> {
            self.0.listen(Moment::now() + Duration::from_millis(50)).map(|_| ())
        }
    }
    let began = Moment::now();
    let mut header: Header = serde_json::from_value(header()).expect("it is a header");
    // Without observers, no liveness condition is ever pending.
    (header.clock.began_us, header.sees) = (now_us(), Vec::new());
    let mut scenario = faultline_scenario::Scenario::library("stretch-cluster").expect("it is built in");
    scenario.phases.warm_up = faultline_types::time::Span::from_secs(7);
    let record = Record::new(tempfile::tempfile().expect("there is room"), &header, &scenario, &scenario.deployment());
    let mut lead = Idle(Watch { observers: Observers::default(), record: record.expect("there is room") });
    lead.until_sound(Duration::from_secs(60)).expect("nothing is wrong");
    assert!(began.elapsed() >= Duration::from_millis(6_900), "{:?}", began.elapsed());
}

#[test]
fn an_election_is_inferred_from_the_znodes_that_one_transaction_wrote() {
    let znode = |path: &str, zxid: u64, version: i32, data: &str| {
        let created = if version == 0 { zxid } else { 4 };
        json!({"znode": {"path": path, "created": created, "zxid": zxid, "version": version, "data": data, "owner": 9}})
    };
    let controller = r#"{"version":2,"brokerid":3,"timestamp":"1"}"#;
    let seen = observations(&[
        entry(1, "admin", &znode("/controller_epoch", 5, 1, "1")),
        entry(2, "admin", &znode("/controller", 70, 0, controller)),
        entry(3, "broker3", &json!({"controller": {"active": false}})),
        entry(4, "admin", &znode("/controller_epoch", 70, 2, "2")),
        entry(5, "admin", &znode("/controller_epoch", 5, 1, "1")),
        entry(6, "broker3", &json!({"controller": {"active": false}})),
        entry(7, "broker3", &json!({"controller": {"active": true}})),
    ]);
    let elected: Vec<_> =
        seen.iter().filter(|seen| matches!(seen.what, Observation::ControllerBegin { epoch: 2 })).collect();
    // The election is observed twice: when both znodes are known, and again after the gauge's late reading of 0.
    assert_eq!(elected.iter().map(|seen| seen.at.as_ms()).collect::<Vec<_>>(), [4, 7]);
    assert!(
        elected.iter().all(|seen| seen.process == ProcessId(6)),
        "broker3 follows four ZooKeeper servers and two brokers"
    );
    let read = seen.iter().filter(|seen| matches!(seen.what, Observation::ZkRead { .. })).count();
    assert_eq!(read, 4, "a node that was created before, two new versions, and nothing of an older one");
}

#[test]
fn served_metadata_gets_the_version_of_the_matching_stored_state() {
    let state = |version: i32, isr: &[i32]| {
        let data = json!({"controller_epoch": 1, "leader": 1, "version": 1, "leader_epoch": 0, "isr": isr}).to_string();
        let path = "/brokers/topics/topic-0/partitions/3/state";
        json!({"znode": {"path": path, "created": 100, "zxid": 100 + version, "version": version, "data": data, "owner": 0}})
    };
    let state_report = json!({"tells": {"partition": "topic-0-3", "leader": 1, "leader_epoch": 0, "isr": [2, 1]}});
    let seen = observations(&[
        entry(1, "broker4", &state_report),
        entry(2, "admin", &state(0, &[1, 2])),
        entry(3, "admin", &state(1, &[1])),
        entry(4, "admin", &state(2, &[1, 2])),
    ]);
    let versions = seen.iter().filter_map(|seen| match &seen.what {
        Observation::MetadataServed { states } => Some(states[0].partition_epoch),
        _ => None,
    });
    assert_eq!(versions.collect::<Vec<_>>(), [-1, 0, -1, 2]);
}

#[test]
fn a_lost_record_is_found_and_unobservable_invariants_are_not_checked() {
    let partition = "topic-0-3";
    let sent = |record: u64| json!({"sent": {"partition": partition, "record": record}});
    let acknowledged = |record: u64, offset: u64| json!({"acknowledged": {"partition": partition, "record": record, "offset": offset, "took_us": 900}});
    let phase = |ms: u64, phase: &str| entry(ms, "run", &json!({"phase": phase}));
    let lines = |read: &[u64]| {
        vec![
            header(),
            phase(0, "faults"),
            entry(1, "consumer-london-1", &json!({"assigned": {"partitions": [partition]}})),
            entry(1, "consumer-london-1", &json!({"begins": {"partition": partition, "offset": 0}})),
            entry(2, "producer-london-1", &sent(1)),
            entry(3, "producer-london-1", &acknowledged(1, 0)),
            entry(4, "producer-london-1", &sent(2)),
            entry(5, "producer-london-1", &acknowledged(2, 1)),
            entry(6, "consumer-london-1", &json!({"read": {"partition": partition, "offset": 0, "records": read}})),
            entry(40_000, "consumer-london-1", &json!({"end": {"partition": partition, "offset": 2}})),
        ]
    };
    let check_history = |read: &[u64]| self::read(&lines(read)).expect("it is valid").check(&mut |_, _| {}).judgement;
    assert_eq!(check_history(&[1, 2]).broken().map(|(invariant, _)| invariant).collect::<Vec<_>>(), [""; 0]);
    let results = check_history(&[1, 1]);
    let violated: Vec<_> = results.broken().map(|(invariant, _)| invariant).collect();
    assert!(violated.contains(&"J-LOST-WRITE") || violated.contains(&"J-INCONSISTENT-OFFSETS"), "{violated:?}");
    let unchecked = results.reports.iter().filter(|report| matches!(report.outcome, Outcome::NotJudged(_)));
    assert!(unchecked.count() > 40, "replicas and the ensemble were not observed");
}

#[test]
fn observer_tasks_use_the_real_addresses() {
    let scenario =
        faultline_scenario::library::find("stretch-cluster").expect("it is built in").scenario().expect("it is valid");
    let deployment = scenario.deployment();
    let hosts = scenario.topology.hosts.iter().zip(1..);
    let hosts = hosts.map(|(host, number)| {
        format!(
            "  {}: {{ssh: h{number}, address: 'fd00::{number}', ports: {{kafka: 9192, kafka_jmx: 9998}}}}\n",
            host.name
        )
    });
    let inventory = Inventory::parse("h.yaml", &format!("hosts:\n{}", hosts.collect::<String>())).expect("it is valid");
    let clients = tasks::hosts(&deployment);
    let reported: Vec<String> =
        clients.iter().map(|host| tasks::of_host(*host, &scenario, &deployment, &inventory)).collect();
    let lines: Vec<&str> = reported.iter().flat_map(|tasks| tasks.lines()).collect();
    let count = |word: &str| lines.iter().filter(|line| line.starts_with(word)).count();
    let servers = (deployment.brokers().count(), deployment.zookeepers().count());
    assert_eq!((count("broker\t"), count("zookeeper\t"), count("topics\t")), (servers.0, servers.1, 1));
    assert!(lines.iter().any(|line| line.ends_with("\tport=9192\tjmx=9998")), "{lines:?}");
    let producer = lines.iter().find(|line| line.starts_with("producer\t")).expect("there are producers");
    assert!(producer.contains("\t:bootstrap.servers=[fd00::"), "{producer}");
}

/// An observer of a few lines of shell, whose clock is an hour ahead.
const OBSERVER: &str = r##"now() { echo $(($(date +%s%N) / 1000 + 3600000000)); }
while read -r line; do
    case $line in
        clock) echo "# clock $(now)" ;;
        '') echo "# ready"; echo "{\"at_us\":$(now),\"of\":\"broker1\",\"saw\":{\"controller\":{\"active\":true}}}" ;;
        fail) echo "out of memory" >&2; exit 3 ;;
    esac
done"##;

#[test]
fn entry_times_are_corrected_for_the_observers_clock_offset() {
    let header = serde_json::from_value(json!({
        "history": FORMAT, "scenario": "", "seed": 0, "releases": {"kafka": "3.6.2", "zookeeper": "3.8.4"}, "hosts": {},
        "clock": {"began_us": now_us(), "apart_us": 0}, "sees": ["brokers"],
    }));
    let scenario =
        faultline_scenario::library::find("stretch-cluster").expect("it is built in").scenario().expect("it is valid");
    let file = tempfile::NamedTempFile::new().expect("there is room");
    let open = file.reopen().expect("it is there");
    let record = Record::new(open, &header.expect("it is a header"), &scenario, &scenario.deployment());
    let mut watch = Watch { observers: Observers::default(), record: record.expect("there is room") };
    let host = HostId(0);
    watch.observers.open(host, Command::new("sh").args(["-c", OBSERVER]), None).expect("there is a shell");
    watch.observers.set_clock(host).expect("it answers");
    let before = now_us();
    watch.observers.tell(host, "").expect("it listens");
    let deadline = Moment::now() + Duration::from_secs(60);
    let entry: Value = loop {
        watch.listen(Moment::now() + Duration::from_millis(50)).expect("all is well");
        let written = std::fs::read_to_string(file.path()).expect("it is text");
        if let Some(line) = written.lines().nth(1) {
            break serde_json::from_str(line).expect("it is JSON");
        }
        assert!(Moment::now() < deadline, "the observer wrote no entry");
    };
    assert!(watch.observers.has_said(host, "ready"));
    let apart = entry["at_us"].as_u64().expect("a time").abs_diff(before);
    assert!(apart < 60_000_000, "{apart} us from the clock here");

    watch.observers.tell(host, "fail").expect("it listens");
    let error = loop {
        if let Err(error) = watch.listen(Moment::now() + Duration::from_millis(50)) {
            break error.to_string();
        }
        assert!(Moment::now() < deadline, "the observer's exit was not noticed");
    };
    assert_eq!(error, "an observer failed, exit status: 3: out of memory");
}
