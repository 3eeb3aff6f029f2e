//! Claims that reruns test: fixes and known bugs, and the causes from which the fixes are derived.

use serde_json::{Value, json};

use crate::common::{
    FIX_RERUNS, assert_contains, assert_exit, assert_refused, command, line_with, parse_lines, sim_line, test_dir,
    text, write,
};

const OVERRIDE: &str = include_str!("../data/verdicts/fix-ignores-topic-override.yaml");
const ONE_REPLICA: &str = include_str!("../data/verdicts/acks-1-blamed.yaml");
const NO_RESET: &str = include_str!("../data/verdicts/reset-none-blames-bugs.yaml");
const EXPIRY: &str = include_str!("../data/verdicts/error-from-a-later-release.yaml");
const SILENT_MEMBERS: &str = include_str!("../data/verdicts/group-stalls-for-minutes.yaml");

/// The lines of a JSON report.
struct Report(Vec<Value>);

/// Runs seed 1 with the given limit on reruns; an empty one means the default.
fn run_within(limit: &str, scenario: &str, flags: &str) -> Report {
    let dir = test_dir();
    write(dir.path(), "case.yaml", scenario);
    let line = format!("run case.yaml --seed 1 --format json --no-observations {flags}");
    let output = command(dir.path()).env(FIX_RERUNS, limit).args(line.split_whitespace()).output().unwrap();
    assert!(matches!(output.status.code(), Some(0 | 1)), "{output:?}");
    Report(parse_lines(&text(&output)))
}

fn run(scenario: &str, flags: &str) -> Report {
    run_within("", scenario, flags)
}

impl Report {
    fn all(&self, kind: &str, field: &str) -> Vec<Value> {
        self.0.iter().filter(|line| line["type"] == kind).map(|line| line[field].clone()).collect()
    }

    /// Returns a field of the causes of one effect.
    fn causes(&self, explains: &str, field: &str) -> Vec<String> {
        let all = self.all("summary", "causes");
        let own = all[0].as_array().unwrap().iter().filter(|cause| cause["explains"] == explains);
        own.map(|cause| cause[field].as_str().unwrap().to_owned()).collect()
    }
}

#[test]
fn a_fix_changes_the_override_of_the_topic_and_states_its_price() {
    let report = run(OVERRIDE, "--allow lost-records,unsafe-stop");
    let overrides = ["topic.stock.unclean.leader.election.enable=false", "topic.stock.min.insync.replicas=2"];
    assert_eq!(report.all("fix", "set"), overrides.map(|it| json!([it])));
    assert_contains(&report.all("fix", "price")[1].to_string(), &["be stopped without stopping writes to stock"]);
    for cause in report.causes("lost_records", "text") {
        assert_contains(&cause, &["an override of topic stock"]);
    }
    for fix in report.causes("lost_records", "fix") {
        assert_contains(&fix, &["on topic stock", "lost records 400 -> 0", "writes stall for ", "instead of 10 s"]);
    }
    assert_eq!(report.0[1]["type"], "headline");
}

#[test]
fn the_text_and_the_page_have_the_same_fix() {
    let dir = test_dir();
    write(dir.path(), "case.yaml", OVERRIDE);
    let sim = |limit, line: &str| command(dir.path()).env(FIX_RERUNS, limit).args(line.split(' ')).output().unwrap();
    let printed = assert_exit(&sim("1", "run case.yaml --seed 1 --allow lost-records,unsafe-stop -qv"), 0);
    let fix = line_with(&printed, &["  Fix  ", "--set "]).trim_start_matches("  Fix").trim();
    let note = "1 change not tested: the limit on reruns was reached.";
    line_with(&printed, &["Reruns", "1 fix ran with this seed only"]);
    line_with(&printed, &[note]);
    assert_exit(&sim("1", "report case.yaml --seed 1 --allow lost-records,unsafe-stop -o page.html"), 0);
    let page = std::fs::read_to_string(dir.path().join("page.html")).unwrap();
    assert!([fix, note].iter().all(|line| page.contains(&format!("\"text\":\"{line}\""))));
    assert_refused(&sim("many", "run case.yaml"), "expected a number of reruns");
}

#[test]
fn settings_are_combined_if_neither_helps_alone() {
    let scenario =
        OVERRIDE.replace("acks: all", "acks: 1").replace("for: 50s, fault: stop", "for: forever, fault: kill");
    let report = run(&scenario, "--rate 2 --set phases.quiet_limit=60s --allow lost-records,unsafe-stop,not-recovered");
    let both = json!(["topic.stock.min.insync.replicas=2", "producer.acks=all"]);
    assert!(report.all("fix", "set").contains(&both), "{:?}", report.all("fix", "text"));
}

#[test]
fn a_pass_reruns_nothing() {
    let report = run(
        &ONE_REPLICA.replace("for: forever, fault: host-crash, host: n2", "for: 9s, fault: kill, process: broker2"),
        "",
    );
    assert_eq!(report.all("summary", "status"), ["pass"]);
    assert!(!report.causes("write_outage", "id").is_empty() && report.all("reruns", "count").is_empty());
}

#[test]
fn acks_is_not_blamed_for_records_that_acks_all_would_lose_too() {
    let report = run(ONE_REPLICA, "--rate 6");
    assert_eq!(report.causes("lost_records", "id"), ["replicas-lost"]);
    let replicated = json!(["replication.factor=3", "min.insync.replicas=2", "producer.acks=all"]);
    assert_eq!(report.all("fix", "set")[0], replicated);
    let power_loss = ONE_REPLICA.replace("for: forever", "for: 5s");
    assert_eq!(run_within("0", &power_loss, "").causes("lost_records", "id"), ["unflushed-data"]);
}

#[test]
fn a_group_that_may_not_reset_is_not_blamed_on_a_bug() {
    let report = run(NO_RESET, "");
    assert_eq!(report.all("summary", "status"), ["fail"]);
    assert_eq!(report.causes("violation", "id"), ["application-stopped"]);
    let parts = ["group billing had no committed offset", "auto.offset.reset=none"];
    assert_contains(&report.causes("violation", "text")[0], &parts);
    assert_eq!(report.all("fix", "set"), [json!(["consumer.auto.offset.reset=earliest"])]);
}

#[test]
fn silent_members_get_a_shorter_session() {
    let report = run(&format!("{SILENT_MEMBERS}expect: {{stale_read: <= 60s}}\n"), "--rate 2");
    assert_eq!(report.all("fix", "set"), [json!(["consumer.session.timeout.ms=10000"])]);
}

#[test]
fn abandoned_sends_fail_with_the_error_of_their_transaction() {
    let rejected = &run_within("0", EXPIRY, "").all("summary", "rejected_sends")[0];
    assert_eq!(rejected.as_object().unwrap().keys().collect::<Vec<_>>(), ["REQUEST_TIMED_OUT"]);
}

#[test]
fn only_the_bug_that_ran_is_named() {
    let scenario = "base: no-min-isr\ncluster: {kafka: {defects: [no-min-isr, misrouted-connection]}}\n";
    let report = run(scenario, "");
    assert_eq!(report.causes("violation", "id"), ["known-defect"]);
    assert!(report.causes("violation", "text")[0].starts_with("Known bug no-min-isr ("));
    assert!(report.causes("violation", "fix")[0].starts_with("(not simulated) Upgrade"));
}

#[test]
fn a_bug_is_found_behind_an_upgrade_or_another_invariant() {
    for bug in ["verify-without-negotiation", "verification-leaks-network-error"] {
        let causes = run_within("0", &format!("base: {bug}\n"), "").causes("violation", "text");
        assert!(causes.iter().any(|cause| cause.starts_with(&format!("Known bug {bug} ("))), "{causes:?}");
    }
}

#[test]
fn a_violation_that_stays_without_the_suspects_has_an_unknown_cause() {
    let scenario = NO_RESET
        .replace("reset: none", "reset: earliest")
        .replace("faults: []", "faults: [{at: 1s, for: 9s, fault: kill, process: broker1}]");
    let report = run(&scenario, "--set supervisor.broker_start_up=100s --set phases.quiet_limit=40s");
    assert_eq!(report.causes("violation", "id"), ["violation"]);
    assert_contains(&report.causes("violation", "text")[0], &["cause unknown. No known bug explains it"]);
}

#[test]
fn of_two_bugs_that_each_suffice_the_one_that_ran_is_blamed() {
    let scenario = "base: epoch-not-stored-on-election
cluster: {kafka: {defects: [epoch-not-stored-on-election, hw-truncation]}}
";
    let dir = test_dir();
    write(dir.path(), "case.yaml", scenario);
    let printed = assert_exit(&sim_line(dir.path(), "run case.yaml --seed 0 -qv"), 1);
    line_with(&printed, &["Known bug hw-truncation (", "with hw-truncation and epoch-not-stored-on-election fixed"]);
}

#[test]
fn the_loss_of_an_only_controller_gets_the_advice_to_run_three() {
    let dir = test_dir();
    let fault = "{at: 1s, for: forever, fault: kill, process: controller101}";
    write(dir.path(), "one.yaml", format!("base: leader-on-failed-disk\nschedule: {{faults: [{fault}]}}\n"));
    let printed = assert_exit(&sim_line(dir.path(), "run one.yaml --seed 0"), 1);
    assert_contains(&printed, &["Fix        (not simulated) Run three controllers"]);
}

#[test]
fn of_two_bugs_that_a_harm_needs_the_one_with_a_release_is_the_first_fix() {
    let dir = test_dir();
    write(dir.path(), "main.tf", include_str!("../data/incidents/msk-2.8.tf"));
    let mut sim = command(dir.path());
    sim.env(FIX_RERUNS, "")
        .args("run --cluster main.tf --rate 2 --topics 3 --set acks=all --max-outage 60s".split(' '));
    sim.args(["--fault=auth-failed controller", "--fault=kill leader-of topic-0-0 at 40s for 3m"]);

    let report = assert_exit(&sim.output().unwrap(), 1);
    assert_contains(&report, &["Known bug inert-controller"]);
    line_with(
        &report,
        &["Fix ", "Upgrade: resign-on-auth-event is fixed in 3.0.1, 3.1.0. Rerun without the bug: write"],
    );
}
