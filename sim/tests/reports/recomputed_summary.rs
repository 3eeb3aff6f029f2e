//! An independent check of the `summary` line: its figures are recomputed from the `observation` lines of the same run.
//!
//! This file follows the definitions in `replay::impact` and deliberately shares no code with the simulator.

use std::collections::{BTreeMap, BTreeSet};
use std::path::Path;
use std::process::Output;

use serde_json::{Value, json};

use crate::common::{assert_exit, errors, sim, test_dir, write};

const SECOND: u64 = 1_000_000_000;
const SMALL: [&str; 6] = ["--topics", "1", "--partitions", "2", "--rate", "10"];
/// Observations that the figures depend on. Others are skipped unparsed.
const KINDS: &str = "send send_ok send_fail send_unknown append truncate log_loaded log_deleted log_start leader_begin \
                     poll first_position position_reset subscribe up down pause resume active_controller fault_begin \
                     fault_end last_read transaction step_end";
/// The scenarios that are checked outside a sweep. They exercise every metric, both modes, mirrors and transactions.
const SAMPLE: [&str; 10] = [
    "acks-1-loss",
    "unclean-election-loss",
    "wan-cut-two-controllers",
    "two-of-three-controllers-lost",
    "lower-min-isr-after-site-loss",
    "hanging-transaction",
    "consumer-blind-to-truncation",
    "linear-offset-translation",
    "expired-under-way",
    "divergence-below-log-start",
];
const METRICS: [&str; 6] =
    ["write_outage_ns", "lost_records", "failed_sends", "duplicates", "skipped_records", "split_brain_ns"];

/// Cluster, topic and partition.
type Partition = (usize, u64, u64);
/// The record at each offset.
type Log = BTreeMap<u64, u64>;

struct Event {
    at: u64,
    process: usize,
    cluster: usize,
    kind: String,
    what: Value,
}

struct Run {
    /// End of the warm-up.
    start: u64,
    end: u64,
    names: Vec<String>,
    events: Vec<Event>,
    /// All lines but the observations.
    report: Vec<Value>,
}

fn number(value: &Value) -> u64 {
    value.as_u64().unwrap_or_else(|| panic!("{value} is not a number"))
}

fn list(value: &Value) -> &[Value] {
    value.as_array().map_or(&[], Vec::as_slice)
}

/// Counts how often a log has each record.
fn occurrences(log: &Log) -> BTreeMap<u64, u64> {
    let mut counts = BTreeMap::new();
    for value in log.values() {
        *counts.entry(*value).or_default() += 1;
    }
    counts
}

impl Event {
    fn get(&self, field: &str) -> u64 {
        number(&self.what[field])
    }

    fn partition(&self) -> Partition {
        (self.cluster, number(&self.what["partition"]["topic"]), number(&self.what["partition"]["partition"]))
    }

    fn values(&self) -> impl Iterator<Item = u64> {
        list(&self.what["values"]).iter().map(number)
    }
}

impl Run {
    fn parse(output: &str) -> Self {
        let parse = |line: &str| serde_json::from_str::<Value>(line).expect("every line is JSON");
        let (observations, report): (Vec<_>, Vec<_>) =
            output.lines().partition(|line| line.starts_with(r#"{"type":"observation""#));
        let report: Vec<_> = report.into_iter().map(parse).collect();
        let names: Vec<_> =
            list(&report[0]["processes"]).iter().map(|it| it["name"].as_str().expect("a name").to_owned()).collect();
        // A cluster is identified by its first process.
        let prefix = |process: usize| names[process].split_once('.').map(|(cluster, _)| cluster);
        let clusters: Vec<_> =
            (0..names.len()).map(|it| (0..it).find(|first| prefix(*first) == prefix(it)).unwrap_or(it)).collect();
        let kinds: BTreeSet<_> = KINDS.split(' ').collect();
        let events = observations.into_iter().filter_map(|line| {
            let kind = line.split_once(r#""kind":""#)?.1.split('"').next().filter(|kind| kinds.contains(kind))?;
            let mut line = parse(line);
            let at = number(&line["at"]);
            let process = number(&line["process"]) as usize;
            // A consumer that passes markers or aborted records has received them.
            let (kind, what) = match line["what"].take() {
                what if kind != "transaction" => (kind, what),
                what if what["event"]["skipped"].is_object() => ("poll", what["event"]["skipped"].clone()),
                what if what["event"]["began"].is_object() => ("began", what),
                what => ("returned", what["event"].get("returned")?.clone()),
            };
            let event = Event { at, process, cluster: clusters[process], kind: kind.to_owned(), what };
            // MirrorMaker's clients are not applications.
            (!names[process].starts_with("mirror-") || matches!(kind, "up" | "down")).then_some(event)
        });
        let events = events.collect();
        Self {
            start: number(&report[0]["warm_up_ns"]),
            end: number(&report[report.len() - 1]["at"]),
            names,
            events,
            report,
        }
    }

    fn lines(&self, kind: &str) -> impl Iterator<Item = &Value> {
        self.report.iter().filter(move |line| line["type"] == kind)
    }

    fn of(&self, kinds: &[&str]) -> impl Iterator<Item = &Event> {
        self.events.iter().filter(move |event| kinds.contains(&event.kind.as_str()))
    }

    /// The events before the final read, and the moment at which the workload ends.
    fn workload(&self) -> (&[Event], u64) {
        let last_read = self.events.iter().position(|event| event.kind == "last_read");
        last_read.map_or((&self.events, self.end), |index| (&self.events[..index], self.events[index].at))
    }

    fn measured(&self, from: u64, until: u64) -> u64 {
        until.saturating_sub(from.max(self.start))
    }

    /// The longest time in which a running producer waited for a partition without any acknowledgement from it.
    fn longest_stall(&self) -> u64 {
        let (events, end) = self.workload();
        let mut open: BTreeMap<(usize, Partition), BTreeSet<u64>> = BTreeMap::new();
        let mut since: BTreeMap<(usize, Partition), u64> = BTreeMap::new();
        let mut waits = Vec::new();
        for event in events {
            let key = || (event.process, event.partition());
            match event.kind.as_str() {
                "send" => {
                    open.entry(key()).or_default().insert(event.get("value"));
                    since.entry(key()).or_insert(event.at);
                }
                "send_ok" | "send_fail" | "send_unknown" => {
                    let records = open.entry(key()).or_default();
                    records.remove(&event.get("value"));
                    if event.kind == "send_ok" {
                        waits.extend(since.remove(&key()).map(|from| (from, event.at)));
                        since.extend((!records.is_empty()).then_some((key(), event.at)));
                    }
                }
                "down" | "pause" | "resume" => {
                    for (key, records) in open.iter_mut().filter(|(key, _)| key.0 == event.process) {
                        waits.extend(since.remove(key).map(|from| (from, event.at)));
                        if event.kind == "down" {
                            records.clear();
                        } else if event.kind == "resume" && !records.is_empty() {
                            since.insert(*key, event.at);
                        }
                    }
                }
                _ => {}
            }
        }
        waits.extend(since.into_values().map(|from| (from, end)));
        waits.into_iter().map(|(from, until)| self.measured(from, until)).max().unwrap_or(0)
    }

    /// The longest time from a transactional call until the application had ended its transaction or replaced its producer.
    fn longest_transactional_wait(&self) -> u64 {
        let mut since = BTreeMap::new();
        let mut longest = 0;
        let (events, end) = self.workload();
        for event in events.iter().filter(|event| event.kind == "returned") {
            let from = *since.entry(event.process).or_insert(event.at - event.get("took"));
            if event.what["error"].is_null() && event.what["call"] != "send_offsets" {
                since.remove(&event.process);
                longest = longest.max(self.measured(from, event.at));
            }
        }
        since.into_values().map(|from| self.measured(from, end)).fold(longest, u64::max)
    }

    /// For each transactional application, the time from the beginning of its last transaction to the end of the workload.
    fn last_transactions(&self) -> Vec<u64> {
        let (events, end) = self.workload();
        let last: BTreeMap<_, _> =
            events.iter().filter(|it| it.kind == "began").map(|it| (it.process, it.at)).collect();
        last.into_values().map(|from| self.measured(from, end)).collect()
    }

    /// The longest time in which an application had no running producer. A standby cluster shares the application.
    fn longest_without_producer(&self, has_standby: bool) -> u64 {
        let (events, end) = self.workload();
        let mut running = BTreeSet::new();
        let mut idle = BTreeMap::new();
        let mut longest = 0;
        for event in events.iter().filter(|event| self.names[event.process].contains("producer-")) {
            let application = if has_standby { 0 } else { event.cluster };
            match event.kind.as_str() {
                "up" | "resume" => {
                    running.insert((application, event.process));
                    longest = longest.max(idle.remove(&application).map_or(0, |from| self.measured(from, event.at)));
                }
                "down" | "pause" => {
                    let was_running = running.remove(&(application, event.process));
                    let was_last = was_running && running.iter().all(|(other, _)| *other != application);
                    idle.extend(was_last.then_some((application, event.at)));
                }
                _ => {}
            }
        }
        idle.into_values().map(|from| self.measured(from, end)).fold(longest, u64::max)
    }

    fn failed_sends(&self) -> u64 {
        let id = |event: &Event| (event.cluster, event.get("value"));
        let measured: BTreeSet<_> = self.of(&["send"]).filter(|event| event.at >= self.start).map(id).collect();
        self.of(&["send_fail", "send_unknown"]).filter(|event| measured.contains(&id(event))).count() as u64
    }

    /// Processes that went down during a fault that still lasts at the final read.
    fn permanently_down(&self) -> BTreeSet<usize> {
        let (events, _) = self.workload();
        let ended: BTreeSet<_> = events.iter().filter(|it| it.kind == "fault_end").map(|it| it.get("fault")).collect();
        let lasting = events.iter().find(|it| it.kind == "fault_begin" && !ended.contains(&it.get("fault")));
        let Some(lasting) = lasting.filter(|_| events.len() < self.events.len()) else { return BTreeSet::new() };
        let changes = events.iter().filter(|it| matches!(it.kind.as_str(), "up" | "down"));
        let last: BTreeMap<_, _> = changes.map(|it| (it.process, it)).collect();
        last.into_values().filter(|it| it.kind == "down" && it.at >= lasting.at).map(|it| it.process).collect()
    }

    /// The log of each partition's last leader, or of the longest surviving replica. Retention deletes nothing here.
    fn final_logs(&self) -> BTreeMap<Partition, Log> {
        let mut logs: BTreeMap<(Partition, usize), Log> = BTreeMap::new();
        let mut leaders: BTreeMap<Partition, (u64, usize)> = BTreeMap::new();
        let mut log_starts: BTreeMap<Partition, u64> = BTreeMap::new();
        for event in self.of(&["append", "truncate", "log_loaded", "log_deleted", "log_start", "leader_begin"]) {
            let partition = event.partition();
            let replica = (event.partition(), event.process);
            let end = match event.kind.as_str() {
                "append" => event.get("base_offset"),
                "truncate" => event.get("to"),
                "log_loaded" => event.get("leo"),
                "log_deleted" => 0,
                "log_start" => {
                    let log_start = log_starts.entry(partition).or_default();
                    *log_start = event.get("log_start").max(*log_start);
                    continue;
                }
                _ => {
                    if leaders.get(&partition).is_none_or(|(epoch, _)| *epoch <= event.get("leader_epoch")) {
                        leaders.insert(partition, (event.get("leader_epoch"), event.process));
                    }
                    continue;
                }
            };
            let has_expired = event.kind == "truncate" && log_starts.get(&partition).is_some_and(|start| end <= *start);
            if event.what["reason"] == "full" || has_expired {
                // The replica restarts from the leader's log start offset, because retention has deleted the earlier
                // records.
                let deleted = leaders.get(&partition).and_then(|(_, leader)| logs.get(&(partition, *leader))).cloned();
                logs.insert(replica, deleted.unwrap_or_default());
            }
            let log = logs.entry(replica).or_default();
            log.split_off(&end);
            log.extend((end..).zip(event.values()));
        }
        let gone = self.permanently_down();
        let final_log = |(partition, (_, leader)): (Partition, (u64, usize))| {
            let changes = self.of(&["log_deleted", "leader_begin"]);
            let last = changes.filter(|it| it.process == leader && it.partition() == partition).last();
            let is_gone = gone.contains(&leader) || last.is_some_and(|it| it.kind == "log_deleted");
            let counts = |replica| if is_gone { !gone.contains(&replica) } else { replica == leader };
            let candidates = logs.iter().filter(|((of, replica), _)| *of == partition && counts(*replica));
            (partition, candidates.map(|(_, log)| log).max_by_key(|log| log.len()).cloned().unwrap_or_default())
        };
        leaders.into_iter().map(final_log).collect()
    }

    fn lost_and_duplicated(&self, logs: &BTreeMap<Partition, Log>) -> (u64, u64) {
        let mut acknowledged: BTreeMap<Partition, BTreeSet<u64>> = BTreeMap::new();
        for event in self.of(&["send_ok"]) {
            acknowledged.entry(event.partition()).or_default().insert(event.get("value"));
        }
        let mut lost = 0;
        let mut duplicates = 0;
        for (partition, records) in &acknowledged {
            let log = logs.get(partition).cloned().unwrap_or_default();
            let kept: BTreeSet<_> = log.values().copied().collect();
            lost += records.difference(&kept).count() as u64;
            // A mirror has lost the records that its target lacks between two that it has.
            let remote = models::id::Topic(partition.1 as u16).mirrored_from(models::id::ClusterId(partition.0 as u8));
            let is_copy = |other: &Partition| remote.is_some_and(|it| (other.1, other.2) == (it.0.into(), partition.2));
            for (_, copy) in logs.iter().filter(|(other, _)| is_copy(other)) {
                let copied: BTreeSet<_> = copy.values().collect();
                // The mirror adds the copies beyond those that the source has.
                let at_source = occurrences(&log);
                for (value, count) in occurrences(copy) {
                    duplicates += count.saturating_sub(at_source.get(&value).copied().unwrap_or(1));
                }

                let started: Vec<_> = log.values().skip_while(|value| !copied.contains(value)).collect();
                let passed = started
                    .into_iter()
                    .rev()
                    .filter(|value| records.contains(value))
                    .skip_while(|value| !copied.contains(value));
                lost += passed.filter(|value| !copied.contains(value)).collect::<BTreeSet<_>>().len() as u64;
            }
            duplicates += (log.len() - kept.len()) as u64;
        }
        (lost, duplicates)
    }

    /// Records between a reader's first and last position that it never received. A group is one reader.
    fn skipped(&self, logs: &BTreeMap<Partition, Log>) -> u64 {
        let groups: BTreeMap<_, _> =
            self.of(&["subscribe"]).map(|it| (it.process, it.what["group"].to_string())).collect();
        let mut readers = BTreeMap::new();
        for event in self.of(&["first_position", "position_reset", "poll"]) {
            let offset =
                ["base_offset", "to", "offset"].iter().find_map(|it| event.what[it].as_u64()).expect("an offset");
            let reader = groups.get(&event.process).unwrap_or(&self.names[event.process]);
            let (passed, received) =
                readers.entry((reader, event.partition())).or_insert((offset..offset, BTreeSet::new()));
            passed.end = offset + event.values().count() as u64;
            received.extend(event.values());
        }
        let skipped = readers.iter().flat_map(|((_, partition), (passed, received))| {
            let log = logs.get(partition).into_iter().flatten();
            log.filter(|(offset, record)| passed.contains(offset) && !received.contains(record))
        });
        skipped.count() as u64
    }

    /// Number of seconds in which a record was sent that was not acknowledged within 1 s.
    fn slow_seconds(&self) -> usize {
        let record = |event: &Event| (event.process, event.get("value"));
        let acknowledged: BTreeMap<_, _> = self.of(&["send_ok"]).map(|it| (record(it), it.at)).collect();
        let is_slow = |send: &&Event| acknowledged.get(&record(send)).is_none_or(|at| *at > send.at + SECOND);
        self.of(&["send"]).filter(is_slow).map(|send| send.at / SECOND).collect::<BTreeSet<_>>().len()
    }

    /// Total time with more than one active controller, in the worst cluster.
    fn split_brain(&self) -> u64 {
        let mut clusters: BTreeMap<usize, (BTreeSet<usize>, u64, u64)> = BTreeMap::new();
        let during =
            |active: &BTreeSet<usize>, from, until| if active.len() > 1 { self.measured(from, until) } else { 0 };
        for event in self.of(&["active_controller", "down"]) {
            let (active, since, total) = clusters.entry(event.cluster).or_default();
            *total += during(active, *since, event.at);
            *since = event.at;
            active.remove(&event.process);
            active.extend((event.what["active"] == true).then_some(event.process));
        }
        clusters.values().map(|(active, since, total)| total + during(active, *since, self.end)).max().unwrap_or(0)
    }
}

/// Compares the summary of a run with the recomputed one, and returns the summary.
fn check(label: &str, output: &Output, scenario: &str) -> Value {
    assert!(matches!(output.status.code(), Some(0 | 1)), "{label}: {}", errors(output));
    let run = Run::parse(str::from_utf8(&output.stdout).expect("output is UTF-8"));
    let summary = run.lines("summary").next().expect("a run has a summary");
    let outage = run.longest_stall().max(run.longest_without_producer(scenario.contains("begins: fail-over")));
    let outage = outage.max(run.longest_transactional_wait());
    // A call that never returns has no event. It was made one commit interval after its transaction began.
    let claimed = number(&summary["write_outage_ns"]);
    let never_returned = run.last_transactions().iter().any(|open| (claimed..=claimed + 3 * SECOND).contains(open));
    let outage = if never_returned { outage.max(claimed) } else { outage };
    let outage = if outage < SECOND { 0 } else { outage };
    let logs = run.final_logs();
    let (lost, duplicates) = run.lost_and_duplicated(&logs);
    // The property `no_hiding` recomputes the records that transactions lose.
    let of_transactions = run.lines("loss").filter(|line| line["causes"][0] == "broken-transaction");
    let lost = lost + of_transactions.map(|line| number(&line["records"])).sum::<u64>();
    let failed = run.failed_sends();
    // The property `failover` recomputes the records that a move to another cluster skips.
    let by_moves: u64 = list(&summary["moves"]).iter().map(|moved| number(&moved["skipped"])).sum();
    let skipped = run.skipped(&logs) + by_moves;
    let split_brain = run.split_brain();
    let reported = METRICS.map(|metric| (metric, number(&summary[metric])));
    let recomputed: Vec<_> =
        METRICS.into_iter().zip([outage, lost, failed, duplicates, skipped, split_brain]).collect();
    assert_eq!(reported[..], recomputed, "{label}: reported (left) and recomputed (right)");

    let is_violated = run.lines("law").any(|invariant| invariant["outcome"] == "broken")
        || run.lines("expectation").any(|it| it["met"] == false && it["severity"] == "critical");
    let is_read_outage = run.lines("read_stall").any(|it| {
        number(&it["until"]) - number(&it["from"]) > 55 * SECOND && !(1..=55 * SECOND).contains(&number(&it["delay"]))
    });
    let is_bad_split_brain = split_brain > 35 * SECOND || split_brain > 0 && summary["stale_controller_fenced"] != true;
    let is_slow = list(&summary["effects"]).iter().any(|effect| effect["id"] == "slow-writes");
    assert!(!is_slow || run.slow_seconds() > 35 / 2, "{label}: the writes were not slow");
    let has_failed_step = run.of(&["step_end"]).any(|event| event.what["outcome"] == "failed");
    let is_degraded = outage > 35 * SECOND
        || is_read_outage
        || lost + failed + skipped > 0
        || is_bad_split_brain
        || is_slow
        || has_failed_step
        || summary["recovered"] == false;
    let status = match (is_violated, is_degraded) {
        (true, _) => "fail",
        (false, true) => "degraded",
        (false, false) => "pass",
    };
    assert_eq!(summary["status"], status, "{label}: {summary:#}");
    assert_eq!(output.status.code(), Some(i32::from(is_violated)), "{label}");
    check_consistency(label, &run, summary);
    summary.clone()
}

/// Checks that the verdict, the effects, the causes and the detail lines of a report agree.
fn check_consistency(label: &str, run: &Run, summary: &Value) {
    let effects = list(&summary["effects"]);
    let rank = |it: &Value| ["fail", "degraded", "pass"].iter().position(|status| it["status"] == *status);
    assert!(effects.is_sorted_by_key(rank), "{label}: the worst effect is not first in {summary:#}");
    assert_eq!((&summary["status"], &summary["headline"]), (&effects[0]["status"], &effects[0]["text"]), "{label}");
    let states = |id: &str| effects.iter().any(|effect| effect["id"] == id);
    // A cause is listed once, under the worst symptom that it explains.
    let symptoms = |cause: &Value| {
        let is_of_stall =
            run.lines("write_stall").any(|it| it["resumed"] == false && list(&it["causes"]).contains(&cause["id"]));
        let mut symptoms = vec![cause["explains"].clone()];
        if cause["explains"] == "violation" && is_of_stall {
            symptoms.push(json!("write_outage"));
        }
        if cause["explains"] == "fatal_producer_error" {
            symptoms.push(json!("failed_sends"));
        }
        symptoms
    };
    let explained: Vec<Value> = list(&summary["causes"]).iter().flat_map(symptoms).collect();
    for (metric, failure_text, success_text, symptom) in [
        (
            "write_outage_ns",
            &["write-outage", "no-producer", "blocked-transactions"][..],
            Some("no-outage"),
            Some("write_outage"),
        ),
        ("lost_records", &["lost-records"], Some("no-loss"), Some("lost_records")),
        ("failed_sends", &["failed-sends"], Some("no-outage"), Some("failed_sends")),
        ("skipped_records", &["skipped-records"], None, Some("skipped_records")),
        ("split_brain_ns", &["split-brain"], None, Some("split_brain")),
        ("duplicates", &["duplicates"], None, None),
    ] {
        let happened = number(&summary[metric]) > 0;
        assert_eq!(failure_text.iter().any(|id| states(id)), happened, "{label}: {metric} in {summary:#}");
        assert!(!(happened && success_text.is_some_and(states)), "{label}: {metric} is denied in {summary:#}");
        let is_explained = symptom.is_none_or(|it| explained.contains(&json!(it)));
        assert!(!happened || is_explained, "{label}: {metric} has no cause in {summary:#}");
    }
    assert_eq!(states("not-recovered") || states("stopped"), summary["recovered"] == false, "{label}: {summary:#}");
    for line in run.lines("write_stall").chain(run.lines("loss")) {
        assert!(!list(&line["causes"]).is_empty(), "{label}: no cause in {line}");
    }
    for (kind, metric) in [("loss", "lost_records"), ("skip", "skipped_records")] {
        assert_eq!(
            json!(run.lines(kind).map(|line| number(&line["records"])).sum::<u64>()),
            summary[metric],
            "{label}"
        );
    }
}

fn printed(dir: &Path, args: &[&str]) -> String {
    assert_exit(&sim(dir, args), 0)
}

#[test]
fn the_summary_of_every_built_in_scenario_follows_from_its_observations() {
    let dir = test_dir();
    let mut summaries = Vec::new();
    for name in printed(dir.path(), &["scenarios", "list"]).lines().filter_map(|line| line.split(' ').next()) {
        if !sweeps::enabled() && !SAMPLE.contains(&name) {
            continue;
        }
        let scenario = printed(dir.path(), &["scenarios", "show", name]);
        // The recomputation has no topic ids, so it would count a deleted topic's records as lost.
        if scenario.contains("step: delete-topic") {
            continue;
        }
        let run = |flags: &[&str]| sim(dir.path(), &[&["run", name, "--format", "json"], flags].concat());
        // A standby without producers refuses `--rate`, a reassignment needs its partitions, and a ZooKeeper ensemble
        // refuses all of these flags.
        let only_active = ["--topics", "1", "--partitions", "2", "--set", "active.rate=5"];
        let mut attempts = [&SMALL[..], &only_active, &SMALL[4..]].into_iter().map(run);
        let output = attempts.find(|output| output.status.code() != Some(2));
        // An ensemble that never recovers would spend minutes of virtual time on elections.
        let output = output.unwrap_or_else(|| run(&["--set", "phases.quiet_limit=20s"]));
        summaries.push(check(name, &output, &scenario));
    }
    // No built-in scenario writes duplicates under so small a workload.
    let scenario = include_str!("../data/runs/duplicates-and-records-read.yaml");
    write(dir.path(), "retries.yaml", scenario);
    let args = ["run", "retries.yaml", "--seed", "1", "--partitions", "2", "--rate", "100", "--format", "json"];
    summaries.push(check("retries.yaml", &sim(dir.path(), &args), scenario));
    for metric in METRICS {
        assert!(summaries.iter().any(|summary| summary[metric] != 0), "no scenario exercises {metric}");
    }
}

#[test]
fn the_summary_of_a_fuzzed_schedule_follows_from_its_observations() {
    let dir = test_dir();
    for seed in 0..sweeps::either(2, 8) {
        let base = ["stretch-cluster", "kraft-stretch-cluster"][seed % 2];
        let seeds = format!("{seed}..{}", seed + 1);
        let scenario = printed(
            dir.path(),
            &[&["fuzz", "--scenario", base, "--show", "--seeds", &seeds, "--duration", "150s"][..], &SMALL].concat(),
        );
        write(dir.path(), "fuzzed.yaml", &scenario);
        let flags = scenario.split_once("`sim run FILE ").and_then(|(_, rest)| rest.split('`').next());
        let flags = flags.expect("the header names the seeds").split(' ');
        let args: Vec<_> = ["run", "fuzzed.yaml", "--format", "json"].into_iter().chain(flags).collect();
        check(&format!("fuzz --scenario {base} --seeds {seeds}"), &sim(dir.path(), &args), &scenario);
    }
}
