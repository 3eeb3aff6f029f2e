//! Rolls whose verdict depends on rates that no run has.

use faultline_audit::maintenance::{Report, Source};
use faultline_audit_core::advice::NoFiles;
use faultline_report::rerun::budget::Budget;
use faultline_report::result::gates::Gates;
use faultline_scenario::Scenario;
use faultline_types::id::BrokerId;

use super::{ROLL, RollCase, parse, run};
use crate::common::assert_contains;

const MB: u64 = 1_000_000;
const STATEFUL_SET: &str = "platform: statefulset, readiness_probe: listener, keys: {min_ready: spec.minReadySeconds}";

/// Three brokers with one partition, of which the default copy rate is assumed.
struct Cluster {
    timers: String,
    min_isr: u32,
    topic_options: &'static str,
    start: &'static str,
    /// The measured write rate; `None` for a scenario.
    write_rate: Option<u64>,
    throttles: Vec<(i32, u64)>,
    /// The source, unless the write rate was measured.
    source: Source,
    is_ephemeral: bool,
}

impl Cluster {
    fn live(timers: &str, write_rate: u64) -> Self {
        let (timers, write_rate) = (timers.to_owned(), Some(write_rate));
        Self {
            timers,
            min_isr: 2,
            topic_options: "",
            start: "",
            write_rate,
            throttles: Vec::new(),
            source: Source::Scenario,
            is_ephemeral: false,
        }
    }

    fn check(&self, fault: &str) -> String {
        self.report(fault).1.text(false)
    }

    fn fixes(&self, fault: &str) -> String {
        let (scenario, mut report) = self.report(fault);
        // That is enough for one check, and for no run of the everyday failures.
        report.find_fixes(&scenario, &Gates::default(), &NoFiles, None, Budget { runs: 1, events: 0 });
        report.fix_text(false)
    }

    fn report(&self, fault: &str) -> (Scenario, Report) {
        let Self { timers, min_isr, topic_options, start, .. } = self;
        let yaml = format!(
            "topology: {{sites: [dc], hosts: {{k1: {{site: dc}}, k2: {{site: dc}}, k3: {{site: dc}}, app: {{site: dc}}}}}}
cluster:
  zookeeper: {{version: 3.8.4, servers: {{1: app}}}}
  kafka: {{version: 3.9.1, brokers: {{1: k1, 2: k2, 3: k3}}, options: {{min.insync.replicas: {min_isr}}}}}
workload:
  topics: [{{name: orders, assignment: [[2, 1, 3]], options: {{{topic_options}}}}}]
  records_per_second: 1
  producers: [{{host: app}}]
  consumers: []
supervisor: {{broker_start_up: 10s..20s, brokers: {{{timers}}}}}
phases: {{quiet_hold: 2s}}
start: {{{start}}}"
        );
        let (scenario, mut census) = parse(&yaml, fault).unwrap();
        census.has_ephemeral_storage = self.is_ephemeral;
        let mut source = self.source;
        if let Some(rate) = self.write_rate {
            (source, census.reading.is_live) = (Source::Live, true);
            census.write_rates = (1..=3).map(|id| (BrokerId(id), rate)).collect();
            census.reading.throttles = self.throttles.iter().map(|(id, rate)| (BrokerId(*id), *rate)).collect();
        }
        let report = Report::new(&scenario, census, source, &Gates::default()).unwrap();
        (scenario, report)
    }

    /// Asserts the verdict, and some parts of the answer.
    #[track_caller]
    fn assert(&self, fault: &str, verdict: &str, parts: &[&str]) {
        let text = self.check(fault);
        assert!(text.starts_with(verdict), "{text}");
        assert_contains(&text, parts);
    }
}

#[test]
fn the_oracle_sees_the_outage_of_a_statefulset_without_probes() {
    let mut case = RollCase::generate(0);
    case.sets.iter_mut().for_each(|set| set.timers = vec![("platform", "statefulset".to_owned())]);
    assert!(run(&case.yaml(), ROLL, 0).unwrap().outage(&case).is_some());
}

#[test]
fn a_statefulset_outruns_a_busy_broker_unless_it_has_the_recommended_min_ready() {
    let hasty = Cluster::live(STATEFUL_SET, 40 * MB);
    let stop = "stop broker 2 while broker 3 is still catching up";
    hasty.assert(ROLL, "UNSAFE", &[stop, "7.3 s too early", "40.0 MB/s, as measured"]);
    assert_contains(&hasty.fixes(ROLL), &["Set spec.minReadySeconds=60.", "The check then says SAFE."]);

    Cluster::live(&format!("{STATEFUL_SET}, min_ready: 60s"), 40 * MB).assert(ROLL, "SAFE", &["53 s of slack"]);
}

#[test]
fn a_roll_that_only_the_assumed_copy_rate_decides_is_open_until_that_is_stated() {
    let mut cluster = Cluster::live(&format!("{STATEFUL_SET}, min_ready: 30s"), 40 * MB);
    cluster.assert(ROLL, "CANNOT JUDGE", &["from 75.0 MB/s to 300.0 MB/s", "--set start.copy_rate"]);
    cluster.start = "copy_rate: 200MB/s";
    cluster.assert(ROLL, "SAFE", &[]);
    cluster.start = "copy_rate: 50MB/s";
    cluster.assert(ROLL, "UNSAFE", &["still catching up"]);
}

#[test]
fn an_open_listener_leaves_no_margin_even_without_writes() {
    let idle = Cluster { write_rate: None, ..Cluster::live(STATEFUL_SET, 0) };
    idle.assert(
        ROLL,
        "CANNOT JUDGE",
        &["a real broker rejoins", "minReadySeconds=10,", "grow by at most the workload's"],
    );
}

#[test]
fn a_roll_that_waits_for_full_isrs_is_safe_unless_the_wait_is_too_long() {
    let mut cluster = Cluster::live("platform: kubernetes", 100 * MB);
    cluster.assert(ROLL, "SAFE", &["in sync 40 s after its start"]);
    cluster.start = "copy_rate: 105MB/s";
    cluster.assert(ROLL, "UNSAFE", &["would time out"]);
    cluster.start = "copy_rate: 90MB/s";
    cluster.assert(ROLL, "UNSAFE", &["never catches up"]);
}

#[test]
fn a_roll_that_kills_its_brokers_is_unsafe_however_quickly_simulated_ones_stop() {
    Cluster::live("platform: kubernetes, pre_stop: 60s", 0).assert(ROLL, "UNSAFE", &["only 2.0 s to shut down"]);
    let fixes = Cluster::live("platform: kubernetes, pre_stop: 60s", 0).fixes(ROLL);
    assert_contains(&fixes, &["Set supervisor.brokers.grace=150s.", "The check then says SAFE."]);
}

#[test]
fn a_stop_must_leave_an_earlier_broker_the_time_to_copy_what_it_missed() {
    // Broker 1 has started after 620 s, and lacks 24.8 GB.
    let stops = |at: u32| format!("stop broker1 at 0s for 10m; stop broker2 at {at}s for 5s");
    let cluster = Cluster::live("platform: kubernetes", 40 * MB);
    let harm = "stops broker 2 while broker 1 is still catching up";
    cluster.assert(&stops(630), "UNSAFE", &[harm, "Stop broker 2 only once broker 1 is back in the ISRs"]);
    cluster.assert(&stops(900), "CANNOT JUDGE", &["--set start.copy_rate"]);
    cluster.assert(&stops(1_800), "SAFE", &[]);
}

#[test]
fn a_killed_broker_is_back_only_after_its_old_session() {
    // The session of 18 s outlasts the shortest start. A back-off of 10 s and the longest start of 20 s follow.
    let killing = Cluster::live("platform: kubernetes, grace: 0s", 0);
    killing.assert(ROLL, "UNSAFE", &["in sync 48 s after its start"]);
    assert_contains(&killing.check("restart broker1"), &["old session delays its start"]);

    let cluster = Cluster::live("platform: kubernetes", 0);
    cluster.assert("kill broker1 at 1s for 1s; stop broker2 at 25s for 5s", "UNSAFE", &["brokers 1 and 2"]);
    cluster.assert("kill broker1 at 1s for 1s; stop broker2 at 70s for 5s", "SAFE", &[]);
}

#[test]
fn the_throttle_of_a_leader_limits_its_followers() {
    let mut cluster = Cluster { throttles: vec![(2, MB), (3, MB)], ..Cluster::live("platform: kubernetes", 20 * MB) };
    cluster.topic_options = "leader.replication.throttled.replicas: '*'";
    for fault in ["restart broker1", ROLL] {
        cluster.assert(fault, "CANNOT JUDGE", &["may never catch up", "1.0 MB/s (leader.replication.throttled.rate)"]);
    }
    cluster.topic_options = "leader.replication.throttled.replicas: '0:1'";
    cluster.assert(ROLL, "SAFE", &[]);
}

#[test]
fn a_listing_does_not_show_the_rate_of_a_throttle_or_the_version_of_kubernetes() {
    let timers = format!("{STATEFUL_SET}, min_ready: 60s, pod_management: parallel");
    let mut listed = Cluster { write_rate: None, source: Source::Listing, ..Cluster::live(&timers, 0) };
    listed.assert(ROLL, "SAFE", &["Kubernetes is 1.34 or later"]);
    listed.topic_options = "follower.replication.throttled.replicas: '*'";
    listed.assert(ROLL, "CANNOT JUDGE", &["the replicas of orders are throttled"]);
    listed.timers = "platform: kubernetes".to_owned();
    listed.assert(ROLL, "SAFE", &[]);
}

#[test]
fn a_roll_of_pods_without_volumes_is_not_safe() {
    let cluster = Cluster { is_ephemeral: true, ..Cluster::live("platform: kubernetes", MB) };
    cluster.assert(ROLL, "CANNOT JUDGE", &["comes back empty"]);
}

#[test]
fn the_margin_counts_a_broker_that_is_still_catching_up() {
    let hasty = Cluster { min_isr: 1, ..Cluster::live(STATEFUL_SET, MB) };
    hasty.assert(ROLL, "SAFE", &["None. Another failure"]);
    let patient = Cluster { min_isr: 1, ..Cluster::live("platform: kubernetes", MB) };
    patient.assert(ROLL, "SAFE", &["Any one more broker may fail"]);
}

#[test]
fn the_wait_for_a_replica_allows_for_the_writes() {
    let start = "partitions: {orders: {size: 9GB, lag: {3: 1GB}}}";
    let cluster = Cluster { start, ..Cluster::live("platform: kubernetes", 50 * MB) };
    cluster.assert("stop broker1 for 5s", "UNSAFE", &["1.0 GB behind: 10 s at an assumed 150.0 MB/s"]);
}
