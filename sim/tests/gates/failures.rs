//! Missed gates and checks as failures, and `--allow-known-bugs`.

use crate::common::{assert_contains, assert_exit, assert_refused, line_with, parse_lines, sim_line, test_dir, write};
use scenarios::Scenario;
use serde_json::{Value, json};

const CLUSTER: &str = "
topology:
  sites: [a, b, c]
  hosts:
    {n1: {site: a}, n2: {site: b}, n3: {site: c}, n4: {site: b}, q1: {site: a}, q2: {site: b}, q3: {site: c},
     app: {site: a}}
  links: [{between: [a, b], delay: 1ms}, {between: [a, c], delay: 1ms}, {between: [b, c], delay: 1ms}]
cluster:
  kafka:
    mode: kraft
    version: fixed
    options: {min.insync.replicas: 2, replica.lag.time.max.ms: 5000}
    controllers: {101: q1, 102: q2, 103: q3}
    brokers: {1: n1, 2: n2, 3: n3, 4: n4}
workload:
  topics: [{name: orders, assignment: [[2, 3, 1]]}]
  record_size: 200B
  replication_factor: 3
  records_per_second: 2
  producers: [{host: app, options: {acks: all}}]
  consumers: []
phases: {warm_up: 10s, faults: 50s, quiet_hold: 5s}
";
const HARMLESS: &str = "{at: 1s, for: 200ms, fault: pause, process: broker1}";
const LEADER_CUT_OFF: &str = "{at: 25s, for: 20s, fault: cut, between: [n2, [n1, n3, q1, q2, q3]]}";
const FOLLOWERS_CUT_OFF: &str = "{at: 2s, for: 15s, fault: cut, between: [n2, [n1, n3]]}";
const CONTROLLER_PAUSED: &str = "{at: 5s, for: 10s, fault: pause, process: controller}";
const OUTPUTS: &str = "--out out --json out.json --junit junit.xml";

/// A working directory with `case.yaml`.
struct Case(tempfile::TempDir);

impl Case {
    fn new(faults: &[&str], more: &str) -> Self {
        Self::of(&format!("base: cluster.yaml\nschedule: {{faults: [{}]}}\n{more}", faults.join(", ")))
    }

    fn of(scenario: &str) -> Self {
        let directory = test_dir();
        write(directory.path(), "cluster.yaml", CLUSTER);
        write(directory.path(), "case.yaml", format!("name: case\n{scenario}"));
        Self(directory)
    }

    #[track_caller]
    fn sim(&self, line: &str, exit: i32) -> String {
        assert_exit(&sim_line(self.0.path(), line), exit)
    }

    fn read(&self, name: &str) -> String {
        std::fs::read_to_string(self.0.path().join(name)).unwrap()
    }

    /// Runs a campaign, and returns its JSON summary.
    #[track_caller]
    fn campaign(&self, line: &str, exit: i32) -> Value {
        self.sim(&format!("{line} {OUTPUTS}"), exit);
        serde_json::from_str(&self.read("out.json")).unwrap()
    }

    /// Checks that a missed gate shrinks to a number of faults with the same cause, servers and replicas.
    #[track_caller]
    fn assert_shrinks(&self, flags: &str, cause: &str, faults: usize) {
        let summary = self.campaign(&format!("survey case.yaml --seeds 0..1 {flags}"), 1);
        assert_eq!(summary["groups"][0]["signature"], cause);
        let shrunk = self.sim("shrink out/failures/0.flt --runs 20 --jobs 1 --format json --out small.flt", 0);
        assert_eq!(parse_lines(&shrunk)[0]["cause"]["id"], cause);
        let before = replay::file::read(&self.0.path().join("out/failures/0.flt")).unwrap().scenario;
        let text = self.read("small.yaml");
        let after = Scenario::parse("small.yaml", &text).unwrap();
        assert_eq!(after.faults.len(), faults, "{text}");
        assert_eq!(after.cluster, before.cluster);
        assert_eq!(after.workload.named_topics, before.workload.named_topics);
        assert_eq!(after.workload.producers, before.workload.producers);
        self.sim(line_with(&text, &["To run it"]).split_once("sim ").unwrap().1, 1);
    }
}

#[test]
fn a_missed_gate_is_recorded_and_fails_every_command_that_opens_it() {
    let case = Case::new(&[HARMLESS, LEADER_CUT_OFF], "");
    let text = case.sim("run case.yaml --set acks=1 --max-lost 0", 1);
    let headline = line_with(&text, &["FAIL", "(limit: --max-lost 0)"]);
    for command in ["replay", "explain", "report"] {
        let text = case.sim(&format!("{command} case-0.flt"), 1);
        assert!(text.contains(headline) && !text.contains("differs"), "{text}");
    }
    assert_contains(&case.sim("explain case-0.flt", 1), &["One lost record", "not needed   f0", "needed       f1"]);
    case.sim("report case-0.flt --max-lost 1000", 0);
    assert_refused(&sim_line(case.0.path(), "odds case-0.flt"), "the run missed `--max-lost 0`");
}

#[test]
fn a_gate_that_is_added_later_gets_replay_files_and_causes() {
    let survey = "survey case.yaml --set acks=1 --seeds 0..2";
    for (first, second) in [("out", survey), ("shard", "merge shard")] {
        let case = Case::new(&[LEADER_CUT_OFF], "");
        case.sim(&format!("{survey} --allow lost-records --out {first}"), 0);
        assert_contains(&case.read(&format!("{first}/index.html")), &["DEGRADED seeds", "acks=1: leader"]);
        let group = &case.campaign(&format!("{second} --max-lost 0"), 1)["groups"][0];
        let fields = ["law", "signature", "schedules", "faults", "replay"].map(|field| &group[field]);
        assert_eq!(json!(fields), json!(["--max-lost", "acks-1", 2, 1, "failures/0.flt"]));
        assert_contains(&case.read("junit.xml"), &["cause acks=1: leader", "replay failures/1.flt"]);
        case.sim("merge out --out all --allow-known-bugs", 1);
        case.sim("replay all/failures/1.flt", 1);
        case.campaign(&format!("{survey} --allow lost-records"), 0);
    }
}

#[test]
fn a_loss_with_acks_1_shrinks_to_one_fault() {
    Case::new(&[HARMLESS, LEADER_CUT_OFF], "").assert_shrinks("--set acks=1 --max-lost 0", "acks-1", 1);
}

#[test]
fn an_unclean_election_does_not_shrink_to_one_replica() {
    let case = Case::new(&[HARMLESS, FOLLOWERS_CUT_OFF, "{at: 16s, for: 30s, fault: host-crash, host: n2}"], "");
    let flags = "--set min.insync.replicas=1 --set unclean.leader.election.enable=true --max-lost 0";
    case.assert_shrinks(flags, "unclean-election", 2);
}

#[test]
fn a_misplaced_partition_does_not_shrink_to_a_lost_quorum() {
    let faults = [HARMLESS, "{at: 5s, for: forever, fault: host-crash, host: b}"];
    Case::new(&faults, "").sim("run case.yaml --fail-on no-recovery", 0);
    let case = Case::new(&faults, "workload: {topics: [{name: orders, assignment: [[2, 3, 1], [1, 2, 4]]}]}");
    case.assert_shrinks("--fail-on split-brain,no-recovery", "min-isr", 2);
}

#[test]
fn a_split_brain_is_shrunk_and_explained() {
    let case = Case::new(&[HARMLESS, CONTROLLER_PAUSED], "");
    case.sim("run case.yaml --record run.flt", 0);
    let shrunk = case.sim("shrink run.flt --fail-on split-brain --runs 10 --jobs 1", 0);
    assert!(!shrunk.contains("violation at"), "a gate has no time:\n{shrunk}");
    let text = case.sim("explain run.min.flt", 1);
    assert_eq!(line_with(&text, &["  Active  "]).matches("(epoch ").count(), 2, "{text}");
    assert_contains(&text, &["had been paused since", "The leader epoch"]);
    assert!(!text.contains("pause broker1"), "{text}");

    let text = case.sim("explain wan-cut-two-controllers --topics 1 --partitions 1 --rate 2 --fail-on split-brain", 1);
    line_with(&text, &["  Active  ", "in london", "in frankfurt"]);
    assert_contains(&text, &["tickTime 3000", "disconnected from ZooKeeper", "STALE_CONTROLLER_EPOCH"]);
}

#[test]
fn fuzzing_keeps_objectives_and_drops_predictions() {
    let checks = "expect: {checks: [{controllers: 2, at: 1s}, {name: one, controllers: <= 1}], isr_shrinks: 99}";
    let case = Case::new(&[CONTROLLER_PAUSED], checks);
    let fuzz = "fuzz case.yaml --keep-schedule --profile clock --seeds 0..2";
    let group = &case.campaign(fuzz, 1)["groups"][0];
    assert_eq!([&group["law"], &group["signature"]], ["checks.one", "stale-controller/paused"]);
    line_with(&case.sim(&format!("{fuzz} --out out"), 1), &["Not checked: 2 expectations"]);
    assert_contains(&case.sim(&format!("explain out/{}", group["replay"].as_str().unwrap()), 1), &["\nSplit brain"]);
}

#[test]
fn an_allowed_bug_is_reported_and_survives_resuming_and_merging() {
    let case = Case::of("base: no-min-isr");
    let survey = "survey case.yaml --seeds 0..1";
    case.campaign(survey, 1);
    case.sim("merge out --out later --allow-known-bugs", 0);
    let summary = case.campaign(&format!("{survey} --allow-known-bugs=no-min-isr,R01"), 0);
    let fields = ["name", "ticket", "fixed_in", "frequency_ppm"].map(|field| &summary["known_bugs"][0][field]);
    assert_eq!(json!(fields), json!(["no-min-isr", "KAFKA-1555", "0.8.2.0", 1_000_000]));
    for text in [case.read("junit.xml"), case.read("out/index.html"), case.sim("merge out --out all", 0)] {
        assert_contains(&text, &["KAFKA-1555", "0.8.2.0", "1 of 1 seed", "--allow-known-bugs=no-min-isr,R01"]);
    }
    assert!(!case.read("junit.xml").contains("<failure"));
    assert_contains(&case.sim("merge out --out limited --max-outage 1h", 0), &["KAFKA-1555"]);
    case.campaign(survey, 1);
    case.campaign(&format!("{survey} --allow-known-bugs=hw-truncation"), 1);
    assert_refused(&sim_line(case.0.path(), "run --allow-known-bugs=no-min-irs"), "no-min-isr");
}

#[test]
fn an_allowed_bug_hides_no_other_failure() {
    let more = "cluster: {kafka: {defects: [no-min-isr]}}\n\
                workload: {producers: [{host: app, options: {acks: all}}, {host: app, options: {acks: 1}}]}";
    let case = Case::new(&[FOLLOWERS_CUT_OFF, LEADER_CUT_OFF], more);
    assert_contains(
        &case.sim("run case.yaml --allow no-min-isr,lost-records", 0),
        &["DEGRADED  ", "Allowed    Known bug no-min-isr"],
    );
    line_with(&case.sim("run case.yaml --allow known-bugs", 1), &["also fails", "acks=1: leader"]);
    line_with(&case.sim("run case.yaml --allow-known-bugs --max-lost 0", 1), &["also fails", "acks=1: leader"]);
}

#[test]
fn a_loss_is_allowed_only_by_the_name_of_its_bug() {
    let faults = "{at: 2s, for: 12s, fault: kill, process: [broker2, broker3]}, \
                  {at: 13s, for: forever, fault: host-crash, host: kafka1}";
    let case = Case::of(&format!("base: no-min-isr\nschedule: {{faults: [{faults}]}}"));
    let flags = "--partitions 1 --rate 2 --known-violation R-ACK-RULE --max-lost 0 --allow not-recovered";
    case.sim(&format!("run case.yaml {flags},known-bugs"), 1);
    let text = case.sim(&format!("run case.yaml -v {flags},no-min-isr"), 0);
    line_with(&text, &["allowed known bug no-min-isr", "(limit: --max-lost 0)"]);
}

#[test]
fn a_run_with_two_bugs_needs_both_to_be_allowed() {
    let faults =
        "{at: 1s, for: 26s, fault: kill, process: broker2}, {at: 12s, for: 15s, fault: kill, process: broker3}";
    let bugs = "cluster: {kafka: {defects: [no-min-isr, hw-truncation]}}";
    let case = Case::of(&format!("base: no-min-isr\n{bugs}\nschedule: {{faults: [{faults}]}}"));
    let run = "run case.yaml -v --partitions 3 --rate 30 --allow-known-bugs";
    line_with(&case.sim(run, 0), &["allowed known bugs hw-truncation (", "and no-min-isr ("]);
    line_with(&case.sim(&format!("{run}=hw-truncation"), 1), &["also fails", "R-ACK-RULE"]);
    case.sim(&format!("{run}=no-min-isr"), 1);
}

#[test]
fn a_fix_that_only_shifts_the_timing_proves_nothing() {
    let topology = "{lan: {delay: 5ms, jitter: 4ms}, hosts: {zk2: {site: london}, zk3: {site: london}}}";
    // This bug reorders the start of the ensemble, and has no part in a broker's failover.
    let [faulty, fixed] = ["ack-overtakes-new-leader", ""].map(|bug| {
        Case::of(&format!(
            "base: hw-truncation\ntopology: {topology}\ncluster:\n  \
             kafka: {{defects: []}}\n  zookeeper: {{defects: [{bug}], servers: {{2: {{host: zk2}}, 3: {{host: zk3}}}}}}"
        ))
    });
    let run = |seed: u64| format!("run case.yaml --partitions 1 --rate 5 --seed {seed}");
    let outage = |case: &Case, seed| {
        let lines = parse_lines(&case.sim(&format!("{} --format json --no-observations", run(seed)), 0));
        lines.iter().find_map(|line| line["write_outage_ns"].as_u64()).unwrap()
    };
    let mut limits = (0..20).map(|seed| (seed, outage(&fixed, seed)));
    let (seed, limit) = limits.find(|(seed, limit)| outage(&faulty, *seed) > *limit).expect("the timing shifts");
    let text = faulty.sim(&format!("{} --max-outage {limit}ns --allow-known-bugs", run(seed)), 1);
    assert_contains(&text, &["may only shift the timing"]);
}

#[test]
fn a_loss_does_not_hide_a_missed_split_brain_gate() {
    let case = Case::new(&[CONTROLLER_PAUSED, LEADER_CUT_OFF], "");
    let text = case.sim("survey case.yaml --seeds 0..2 --set acks=1 --max-lost 0 --fail-on split-brain", 1);
    line_with(&text, &["Also missed", "(2 runs) seed 0: two controllers were active"]);
}

#[test]
fn the_worst_seed_misses_its_gate_by_the_most() {
    let case = Case::new(&[CONTROLLER_PAUSED, LEADER_CUT_OFF], "");
    let survey = "survey case.yaml --seeds 0..8 --set acks=1 --fail-on split-brain";
    let impact = &case.campaign(survey, 1)["impact"];
    let worst = &impact["split_brain_ns"]["worst_seed"];
    assert_ne!(worst, &impact["lost_records"]["worst_seed"]);
    assert_contains(&case.sim(survey, 1), &[&format!("worst is seed {worst}:")]);
}

#[test]
fn a_split_brain_behind_a_stalled_disk_names_that_fault() {
    let stall = "{at: 1s, for: 30s, fault: stall-disk, host: host-of controller}";
    let text = Case::new(&[stall], "").sim("run case.yaml --fail-on split-brain", 1);
    line_with(&text, &["had a stalled disk, and still acted as controller"]);
}

#[test]
fn with_any_cause_a_missed_gate_shrinks_its_cluster_too() {
    let case = Case::new(&[LEADER_CUT_OFF], "");
    case.campaign("survey case.yaml --seeds 0..1 --max-outage 1s", 1);
    case.sim("shrink out/failures/0.flt --any-cause --runs 40 --jobs 1 --out small.flt", 0);
    let small = Scenario::parse("small.yaml", &case.read("small.yaml")).unwrap();
    assert!(small.cluster.kafka.brokers.len() < 4, "{}", case.read("small.yaml"));
}

#[test]
fn a_campaign_begins_with_the_gate_although_its_worst_run_has_a_violation() {
    let case = Case::new(&[], "");
    write(case.0.path(), "kafka.yaml", include_str!("../data/incidents/strimzi-3.8.yaml"));
    let fuzz =
        "fuzz --cluster kafka.yaml --sites 3 --rate 5 --topics 3 --fault-budget one-site --jobs 1 --junit all.xml";
    let first_block = |flags: &str| case.sim(&format!("{fuzz} {flags}"), 1).split("\n\n").next().unwrap().to_owned();

    let block = first_block("--seeds 6..9 --max-outage-outside 20s --out outside");
    let headline = line_with(&block, &["FAIL  ", "(limit: --max-outage-outside 20s)"]);
    line_with(&block, &["  Failed ", "seed 8: write outage", "(limit: --max-outage-outside 20s); also J-DUPLICATE"]);
    assert_contains(headline, &["the worst that only missed a limit is seed 6"]);
    line_with(&block, &["  Class ", "(seed 6)"]);
    assert!(!headline.contains("J-DUPLICATE") && !block.contains("A bug of Kafka"), "{block}");
    for file in ["all.xml", "outside/index.html"] {
        assert_contains(&case.read(file), &[headline.trim_start_matches("FAIL  ")]);
    }

    // The violation stops this run, by which time it has missed the limit.
    let block = first_block("--seeds 8..9 --max-outage 20s --out any");
    line_with(&block, &["FAIL  ", "(limit: --max-outage 20s); also J-DUPLICATE"]);
    line_with(&block, &["  Cause ", "(seed 8) Known bug retry-outside-window"]);
    line_with(&case.read("all.xml"), &["<failure message=\"write outage of", "--max-outage 20s); also v"]);
}
