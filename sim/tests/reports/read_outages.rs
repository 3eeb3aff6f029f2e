//! Stalls of consumers and mirrors in the verdict and on the page, and the waits that are not stalls.

use serde_json::Value;

use crate::common::{all_output, assert_contains, parse_lines, sim_line, test_dir, text, write};

const COORDINATOR_OFFLINE: &str = include_str!("../data/verdicts/coordinator-offline.yaml");
const GROUP_STALLS: &str = include_str!("../data/verdicts/group-stalls-for-minutes.yaml");
const SPARSE_SYNCS: &str = include_str!("../data/verdicts/translated-offsets-unseen.yaml");

const GROUP: &str = "group: billing";
const CONSUMER_STOPS: &str = "{at: 5s, for: 70s, fault: stop, process: consumer-a-1}";
const WAN_CUT: &str = "{at: 5s, for: 70s, fault: cut, between: [a, b]}";

/// One broker, with the producer's options, the consumer's fields and the faults.
fn cluster(producer: &str, consumer: &str, faults: &str) -> String {
    format!(
        "topology: {{sites: [a], hosts: {{n1: {{site: a}}, app: {{site: a}}}}}}
cluster:
  zookeeper: {{version: fixed, servers: {{1: n1}}}}
  kafka: {{version: fixed, options: {{offsets.topic.replication.factor: 1}}, brokers: {{1: n1}}}}
workload:
  topics: 1
  partitions: 2
  replication_factor: 1
  records_per_second: 4
  record_size: 100B
  producers: [{{host: app, options: {{{producer}}}}}]
  consumers: [{{host: app, {consumer}}}]
phases: {{faults: 150s}}
schedule: {{faults: [{faults}]}}
"
    )
}

/// An active cluster that is mirrored to a standby, with the producers' and the mirror's options, and the faults.
fn mirrored(producer: &str, mirror: &str, faults: &str) -> String {
    let cluster = |site: &str, begins: &str| {
        format!(
            "
    zookeeper: {{version: fixed, servers: {{1: {site}1}}}}
    kafka: {{version: fixed, options: {{offsets.topic.replication.factor: 1}}, brokers: {{1: {site}1}}}}
    workload:
      {begins}
      topics: 1
      partitions: 1
      replication_factor: 1
      records_per_second: 4
      record_size: 100B
      producers: [{{host: {site}2, options: {{{producer}}}}}]
      consumers: [{{host: {site}2, group: orders, options: {{auto.offset.reset: earliest}}}}]"
        )
    };
    format!(
        "topology:
  sites: [a, b]
  hosts: {{a1: {{site: a}}, a2: {{site: a}}, b1: {{site: b}}, b2: {{site: b}}, worker: {{site: b}}}}
  links: [{{between: [a, b], delay: 5ms}}]
clusters:
  active:{}
  standby:{}
mirrors: [{{from: active, to: standby, hosts: [worker], options: {{replication.factor: 1, {mirror}}}}}]
phases: {{faults: 150s}}
schedule: {{faults: [{faults}]}}
",
        cluster("a", ""),
        cluster("b", "begins: fail-over")
    )
}

/// The JSON lines of a run.
struct Run(Vec<Value>);

impl Run {
    #[track_caller]
    fn new(scenario: &str, seed: u64) -> Self {
        let directory = test_dir();
        write(directory.path(), "it.yaml", scenario);
        let output = sim_line(directory.path(), &format!("run it.yaml --seed {seed} --format json --no-observations"));
        assert!(matches!(output.status.code(), Some(0 | 1)), "{}", all_output(&output));
        Self(parse_lines(&text(&output)))
    }

    fn summary(&self) -> &Value {
        self.0.iter().find(|line| line["type"] == "summary").expect("a run has a summary")
    }

    #[track_caller]
    fn assert_headline(&self, status: &str, parts: &[&str]) {
        assert_eq!(self.summary()["status"], status, "{:#}", self.summary()["effects"]);
        assert_contains(self.summary()["headline"].as_str().expect("the headline is text"), parts);
    }

    #[track_caller]
    fn assert_degraded_by(&self, id: &str, parts: &[&str]) {
        let effects = self.summary()["effects"].as_array().expect("effects are a list");
        let effect = effects.iter().find(|it| it["id"] == id && it["status"] == "degraded");
        let effect = effect.unwrap_or_else(|| panic!("{id} does not degrade the run: {:#}", self.summary()["effects"]));
        assert_contains(&effect["text"].to_string(), parts);
    }

    #[track_caller]
    fn assert_no_stall(&self) {
        let stall = self.0.iter().find(|line| line["type"] == "read_stall" || line["type"] == "write_stall");
        assert_eq!(stall, None);
        assert_eq!(self.summary()["causes"], serde_json::json!([]));
        self.assert_headline("pass", &[]);
    }
}

/// The data of a run's page.
struct Page(Value);

impl Page {
    fn new(scenario: &str, seed: u64) -> Self {
        let directory = test_dir();
        write(directory.path(), "it.yaml", scenario);
        let output = sim_line(directory.path(), &format!("report it.yaml --seed {seed} -o it.html"));
        let html = std::fs::read_to_string(directory.path().join("it.html"));
        let html = html.unwrap_or_else(|_| panic!("{}", all_output(&output)));
        let json = html.split("application/json\">").nth(1).and_then(|rest| rest.split("</script>").next());
        Self(serde_json::from_str(json.expect("the page has data")).expect("the data is JSON"))
    }

    /// Returns the time for which a lane has a state whose detail starts with `detail`.
    fn seconds(&self, lane: &str, detail: &str) -> f64 {
        let lane = items(&self.0["lanes"]).find(|it| it["name"] == lane).expect("the lane exists");
        let states = items(&lane["states"]).filter(|it| it["more"].as_str().is_some_and(|it| it.starts_with(detail)));
        states.filter_map(|state| Some(state["to"].as_f64()? - state["from"].as_f64()?)).sum()
    }

    fn peak(&self, title: &str) -> f64 {
        let plot = items(&self.0["plots"]).find(|it| it["title"] == title).expect("the chart exists");
        items(&plot["curves"][0]["values"]).filter_map(Value::as_f64).fold(0.0, f64::max)
    }
}

fn items(list: &Value) -> impl Iterator<Item = &Value> {
    list.as_array().expect("it is a list").iter()
}

#[track_caller]
fn assert_within(value: f64, range: std::ops::Range<f64>) {
    assert!(range.contains(&value), "{value} is not in {range:?}");
}

#[test]
fn a_group_without_a_coordinator_cannot_commit() {
    Run::new(COORDINATOR_OFFLINE, 2).assert_headline("degraded", &["group billing could not commit offsets for"]);
    assert_within(Page::new(COORDINATOR_OFFLINE, 2).seconds("consumer-a-1", "cannot commit"), 74.0..86.0);
    let manual = COORDINATOR_OFFLINE.replace(GROUP, "group: billing, options: {enable.auto.commit: false}");
    Run::new(&manual, 2).assert_degraded_by("commit-outage", &["group billing"]);
}

#[test]
fn a_group_that_rebalances_for_minutes_cannot_read() {
    Run::new(GROUP_STALLS, 1).assert_headline("degraded", &["group billing could not read from", "7 min 57 s"]);
    let page = Page::new(GROUP_STALLS, 1);
    assert_within(page.seconds("consumer-a-1", "reads stalled"), 470.0..480.0);
    assert_within(page.peak("Consumer lag"), 9_500.0..9_600.0);
}

#[test]
fn a_stopped_consumer_degrades_the_run_with_any_acks() {
    for acks in ["acks: all", "acks: 1, enable.idempotence: false", "acks: 0, enable.idempotence: false"] {
        let run = Run::new(&cluster(acks, GROUP, CONSUMER_STOPS), 1);
        run.assert_headline("degraded", &["group billing could not read from any of 2 partitions for up to 73 s"]);
    }
}

#[test]
fn replacing_a_killed_member_passes() {
    let scenario = cluster("", "count: 2, group: billing", "{at: 5s, for: 100s, fault: kill, process: consumer-a-1}");
    Run::new(&scenario, 1).assert_headline("pass", &["group billing was up to 4", "behind"]);
}

#[test]
fn records_that_are_unread_at_the_end_degrade_the_run() {
    let scenario = cluster("", GROUP, "{at: 149s, for: forever, fault: kill, process: consumer-a-1}");
    Run::new(&scenario, 1).assert_degraded_by("unread-records", &["group billing had not read"]);
}

#[test]
fn a_reader_that_never_gets_a_position_stalls() {
    let scenario = cluster("", "group: billing, options: {auto.offset.reset: none}", "");
    let run = Run::new(&scenario, 1);
    run.assert_degraded_by("consumer-delay", &["could not read from any of 2 partitions"]);
    run.assert_degraded_by("unread-records", &["group billing"]);
}

#[test]
fn waits_that_clients_ask_for_are_not_stalls() {
    let batches = "fetch.min.bytes: 1000000, fetch.max.wait.ms: 10000";
    for consumer in ["auto.commit.interval.ms: 120000", "enable.auto.commit: false", batches] {
        Run::new(&cluster("", &format!("{GROUP}, options: {{{consumer}}}"), ""), 1).assert_no_stall();
    }
    Run::new(&cluster("linger.ms: 1500", GROUP, ""), 1).assert_no_stall();
}

#[test]
fn a_consumer_of_an_idle_topic_misses_nothing() {
    let scenario = cluster("", GROUP, CONSUMER_STOPS).replace("records_per_second: 4", "records_per_second: 0");
    let scenario = scenario.replace("[{host: app, options: {}}]", "[]");
    Run::new(&scenario, 1).assert_no_stall();
}

#[test]
fn a_mirror_that_is_cut_off_degrades_the_run_with_any_acks() {
    for acks in ["acks: all", "acks: 1, enable.idempotence: false"] {
        let run = Run::new(&mirrored(acks, "", WAN_CUT), 1);
        run.assert_headline("degraded", &["mirror active-standby could not copy records for", "caught up"]);
        assert_eq!(run.summary()["consumer_delay_ns"], 0);
    }
}

#[test]
fn a_mirror_is_drawn_as_stalled_only_while_records_wait() {
    let idle = "{at: 1s, for: 40s, fault: stop, cluster: active, process: producer-a-1}";
    let stalled =
        |faults: &str| Page::new(&mirrored("", "", faults), 1).seconds("mirror-active-standby-1", "replicates");
    assert_within(stalled(idle), 0.0..0.001);
    assert_within(stalled(WAN_CUT), 69.0..90.0);
    assert_within(stalled(&format!("{idle}, {WAN_CUT}")), 30.0..55.0);
}

#[test]
fn records_that_are_not_mirrored_at_the_end_degrade_the_run() {
    let scenario = mirrored("", "", "{at: 100s, for: forever, fault: cut, between: [a, b]}");
    Run::new(&scenario, 1).assert_degraded_by("mirror-lag", &["had not copied"]);
}

#[test]
fn checkpoints_that_wait_for_an_offset_sync_name_the_setting() {
    let parts = ["checkpoints of group orders were stuck", "offset.lag.max=100", "lag at standby"];
    Run::new(SPARSE_SYNCS, 1).assert_headline("pass", &parts);
    let exact = SPARSE_SYNCS.replace("sync.group", "offset.lag.max: 0, sync.group");
    Run::new(&exact, 1).assert_headline("pass", &["no write stalled"]);
}

#[test]
fn overdue_checkpoints_degrade_the_run() {
    let options = "offset.lag.max: 0, emit.checkpoints.interval.seconds: 2";
    let run = Run::new(&mirrored("", options, WAN_CUT), 1);
    run.assert_degraded_by("stuck-checkpoints", &["group orders", "lag at standby"]);
}

#[test]
fn standby_clients_and_consumers_that_have_failed_over_are_not_an_outage() {
    let options = "sync.group.offsets.enabled: true";
    Run::new(&mirrored("", options, ""), 1).assert_no_stall();
    let faults = "{at: 60s, for: 90s, fault: stop, cluster: active, process: consumer-a-1}, \
                  {at: 65s, fault: fail-over, cluster: standby, within: 1s..2s}";
    Run::new(&mirrored("", options, faults), 1).assert_headline("pass", &[]);
    let later = format!("{faults}, {{at: 80s, for: 70s, fault: stop, cluster: standby, process: consumer-b-1}}");
    Run::new(&mirrored("", options, &later), 1)
        .assert_headline("degraded", &["group orders of standby could not read"]);
}

#[test]
fn consumers_that_a_failback_stops_are_not_an_outage() {
    let faults = "{at: 5s, fault: fail-over, cluster: standby, within: 1s..2s}, \
                  {at: 30s, fault: fail-back, cluster: active, within: 1s..2s}";
    let run = Run::new(&mirrored("", "", faults), 1);
    run.assert_headline("pass", &[]);
    let is_stop = |line: &Value| line["type"] == "timeline" && line["text"].to_string().contains("consumer-b-1 ");
    assert!(run.0.iter().any(is_stop), "the standby's consumer did not run");
}

#[test]
fn a_group_that_has_not_learned_of_an_added_partition_is_the_cause() {
    // The producer learns of the partition long before the consumer does.
    let consumer = format!("{GROUP}, options: {{metadata.max.age.ms: 120000, auto.offset.reset: earliest}}");
    let scenario = cluster("metadata.max.age.ms: 5000", &consumer, "")
        .replace("faults: []", "steps: [{at: 5s, step: add-partitions, topic: topic-0, count: 3}]");
    let run = Run::new(&scenario, 0);

    let cause = &run.summary()["causes"][0];
    assert_eq!(cause["kind"], "undiscovered-partition", "{cause:#}");
    assert_contains(&cause["text"].to_string(), &["topic-0-2", "metadata.max.age.ms=120000"]);
}
