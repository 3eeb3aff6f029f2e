//! The gate on the write outage outside the failed site.

use models::random::{Purpose, Random, named};
use serde_json::Value;
use sweeps::property_seeds;

use super::Case;
use crate::common::{assert_contains, assert_refused, of_type, parse_lines, sim_line};

const SECOND: u64 = 1_000_000_000;
/// A second producer, in the site of the partition's leader.
const TWO_PRODUCERS: &str = "
topology: {hosts: {far: {site: b}}}
workload: {producers: [{host: app}, {host: far}], consumers: []}
phases: {faults: 80s}";
const ISOLATE_B: &str = "{at: 1s, for: 75s, fault: cut, between: [b, [a, c]]}";
const GATE: &str = "--max-outage-outside 60s";

fn seconds(summary: &Value, field: &str) -> u64 {
    summary[field].as_u64().unwrap_or_else(|| panic!("no {field} in {summary}")) / SECOND
}

#[test]
fn a_producer_that_is_cut_off_in_any_way_does_not_count() {
    for fault in [
        "fault: cut, between: [b, [a, c]]",
        "fault: cut, from: b, to: [a, c]",
        "fault: cut, from: [a, c], to: b",
        "fault: partition, groups: [[b], [a, c]]",
        "fault: loss, between: [b, [a, c]], percent: 100%",
        "fault: link-down, host: far",
    ] {
        let summary = Case::new(&format!("{{at: 1s, for: 75s, {fault}}}"), TWO_PRODUCERS).summary(GATE, 0);
        assert!(seconds(&summary, "write_outage_ns") >= 74, "{fault}: {summary}");
        assert!(seconds(&summary, "write_outage_outside_ns") <= 35, "{fault}: {summary}");
    }
}

#[test]
fn a_fault_that_lets_a_producer_through_excuses_none_of_its_stall() {
    // The slow link stalls only this producer, so no other one shows the outage.
    let stall = "{at: 10s, for: 65s, fault: delay, delay: 20s, between: [far, [n1, n2, n3]]}";
    for (fault, exit) in [("cut, ports: 2181", 1), ("loss, percent: 1%", 1), ("cut, ports: 9092", 0)] {
        let faults = format!("{{at: 1s, for: 75s, between: [far, [n1, n2, n3]], fault: {fault}}}, {stall}");
        let summary = Case::new(&faults, TWO_PRODUCERS).summary(GATE, exit);
        assert!(seconds(&summary, "write_outage_ns") >= 64, "{fault}: {summary}");
    }
}

#[test]
fn a_generated_bystander_that_begins_with_a_stall_excuses_none_of_it() {
    const HARMLESS: [&str; 5] = [
        "cut, ports: 2181",
        "cut, ports: 9093",
        "loss, percent: 1%",
        "corrupt, percent: 5%",
        "flap, down: 10ms, up: 30s",
    ];
    const PARTIAL: [&str; 3] = ["cut, mode: refuse", "loss, percent: 25%", "flap, down: 2s, up: 20s"];

    for seed in property_seeds(4, 40) {
        let mut random = Random::new(seed, Purpose::Schedule, named("bystanders"));
        let times = format!("at: {}ms, for: {}s", random.within(0, 5_000), random.within(65, 75));
        // Each stalls only the producer on `far`, so no other one shows the outage.
        let stall =
            *random.pick(&["delay, delay: 20s, between: [far, [n1, n2, n3]]", "rate, rate: 1kbit, between: [far, n2]"]);
        let bystander = if random.chance(2, 3) { *random.pick(&HARMLESS) } else { *random.pick(&PARTIAL) };
        let route = *random.pick(&["between: [far, [n1, n2, n3]]", "from: far, to: n2", "from: [n1, n3], to: far"]);

        let faults = format!("{{{times}, fault: {stall}}}, {{{times}, {route}, fault: {bystander}}}");
        let summary = Case::new(&faults, TWO_PRODUCERS).summary(&format!("--seed {seed}"), 0);
        assert!(seconds(&summary, "write_outage_ns") >= 10, "seed {seed}: {faults}: {summary}");
        assert_eq!(summary["write_outage_outside_ns"], summary["write_outage_ns"], "seed {seed}: {faults}");
    }
}

#[test]
fn an_allowed_stranded_leader_hides_no_other_outage_of_a_generated_schedule() {
    let gate = "expect: {checks: [{name: max-outage-outside-unless-stranded, write_outage_outside: <= 60s}]}";
    for seed in property_seeds(4, 40) {
        let mut random = Random::new(seed, Purpose::Schedule, named("stranded"));
        let length = random.within(62, 80);
        let mut faults = format!("{{at: 1s, for: {length}s, fault: cut, from: [n1, n3], to: n2, ports: 9092}}");
        let mut end = length + 1;
        if random.chance(1, 2) {
            let downtime = random.within(5, 40);
            faults += &format!(", {{at: {length}s, for: {downtime}s, fault: kill, process: broker2}}");
            end = length + downtime;
        }

        let has_other_outage = seed % 2 == 1;
        if has_other_outage {
            let at = end + *random.pick(&[0, 10, 50]);
            faults += &format!(", {{at: {at}s, for: 70s, fault: kill, process: [broker1, broker3]}}");
            end = at + 70;
        }
        let more = format!("{gate}\nphases: {{faults: {}s}}", end + 1);
        let summary = Case::new(&faults, &more).summary(&format!("--seed {seed}"), i32::from(has_other_outage));
        assert!(seconds(&summary, "write_outage_ns") > 60, "seed {seed}: {faults}: {summary}");
    }
}

#[test]
fn the_gate_and_its_expectation_bound_the_figure_that_the_run_reports() {
    let case = Case::new(ISOLATE_B, TWO_PRODUCERS);
    let lines = parse_lines(&case.sim("run case.yaml --format json --no-observations", 0));
    let outage = of_type(&lines, "summary")["write_outage_outside_ns"].as_u64().unwrap();
    let sites = &of_type(&lines, "harm")["sites"];
    assert_eq!((&sites[0]["site"], &sites[0]["write_stall_ns"]), (&"a".into(), &outage.into()));
    assert!(seconds(&sites[1], "cut_off_ns") >= 74, "{sites}");

    let met = case.sim(&format!("run case.yaml --max-outage-outside {outage}ns"), 0);
    assert_contains(&met, &["producer-b-1 was itself cut off. Outside the failed site, writes stalled for 3"]);
    let missed = case.summary(&format!("--max-outage-outside {}ns", outage - 1), 1);
    assert_eq!(missed["limits"][0]["met"], false);
    Case::new(ISOLATE_B, &format!("{TWO_PRODUCERS}\nexpect: {{write_outage_outside: <= 20s}}")).summary("", 1);
    case.summary("--max-outage 60s", 1);
}

#[test]
fn the_gate_is_not_met_for_want_of_a_producer_outside() {
    let only_producer = "{at: 1s, for: 75s, fault: cut, between: [a, [b, c]]}";
    let every_site = "{at: 1s, for: 75s, fault: partition, groups: [[a], [b], [c]]}";
    let other_is_down = format!("{ISOLATE_B}, {{at: 1s, for: 75s, fault: kill, process: producer-a-1}}");
    for (faults, more) in [(only_producer, ""), (every_site, TWO_PRODUCERS), (&other_is_down, TWO_PRODUCERS)] {
        let summary = Case::new(faults, more).summary(GATE, 1);
        assert!(seconds(&summary, "write_outage_outside_ns") >= 74, "{faults}: {summary}");
    }

    let idle = Case::new("", "workload: {producers: [], records_per_second: 0}");
    assert_contains(&idle.headline(&format!("run case.yaml {GATE}"), 1), &["nothing was measured"]);
}

#[test]
fn only_an_endless_outage_outside_misses_every_limit() {
    let case = Case::new("{at: 1s, for: forever, fault: cut, between: [b, [a, c]]}", TWO_PRODUCERS);
    assert_eq!(case.summary(GATE, 0)["open_outages"][0], "writes");
    let headline = case.headline("run case.yaml --set min.insync.replicas=3 --max-outage-outside 1h", 1);
    assert_contains(&headline, &["never resumed outside the failed site (limit: --max-outage-outside 1h)"]);
}

#[test]
fn the_audit_limits_the_same_figure() {
    let case = Case::new("", "");
    let audit = "audit case.yaml --survive site-isolated --goal-only --seeds 1 --check";
    case.sim(&format!("{audit} {GATE}"), 0);
    assert_contains(&case.sim(&format!("{audit} --max-outage-outside 2s"), 1), &["resume within 2"]);
    assert_refused(&sim_line(case.0.path(), &format!("merge . --out all {GATE}")), "applies to new runs");
}

#[test]
fn only_stranded_leaders_fail_a_sound_cluster_within_one_site() {
    let case = Case::new("", TWO_PRODUCERS);
    let fuzz = format!("fuzz --scenario case.yaml --fault-budget one-site --seeds 0..8 --jobs 1 {GATE}");
    assert_contains(&case.sim(&fuzz, 1), &["a leader lost its followers", "--allow stranded-leader"]);
    assert_refused(&sim_line(case.0.path(), "run case.yaml --allow stranded-leader"), "only `sim fuzz`");

    let fuzz = format!("{fuzz} --allow stranded-leader");
    let passed = case.sim(&fuzz, 0);
    assert_contains(&passed, &["PASS  8 schedules", "is accepted as `stranded-leader`.", "outage outside"]);
    let failed = case.sim(&format!("{fuzz} --set min.insync.replicas=3"), 1);
    assert_contains(&failed, &["outside the failed site (limit: --max-outage-outside 1m)"]);
}

#[test]
fn a_green_campaign_says_which_time_its_shorter_outage_leaves_out() {
    let fuzz = format!("fuzz --scenario case.yaml --fault-budget one-site --seeds 22..23 {GATE}");
    let headline = Case::new("", TWO_PRODUCERS).headline(&fuzz, 0);
    assert_contains(&headline, &[", or 0 s without the time in which a producer was cut off."]);
}

#[test]
fn shrinking_does_not_fail_the_gate_by_removing_the_producers_outside() {
    let case = Case::new(ISOLATE_B, TWO_PRODUCERS);
    case.sim("shrink --scenario case.yaml --seed 0 --max-outage-outside 20s --out small.flt", 0);
    let replayed = sim_line(case.0.path(), "replay small.flt");
    let text = crate::common::text(&replayed);
    assert!(text.contains("outside the failed site (limit") && !text.contains("No other producer"), "{text}");
}
