//! Headline, exit status, JSON and page agree, whatever the faults, gates and expectations.

use std::collections::BTreeMap;

use models::random::Random;
use models::time::Span;
use serde_json::{Value, json};
use sweeps::property_seeds;

use crate::properties::cluster::Cluster;
use crate::properties::harness::{Case, Report, ensure, for_each_seed};

const SECOND: u64 = 1_000_000_000;
/// Fields of the summary that `expect` bounds under the same name without `_ns`, and their gates.
const FIGURES: [(&str, Option<&str>); 8] = [
    ("write_outage_ns", Some("--max-outage")),
    ("read_outage_ns", Some("--max-read-outage")),
    ("lost_records", Some("--max-lost")),
    ("duplicates", Some("--max-duplicates")),
    ("consumer_delay_ns", None),
    ("split_brain_ns", None),
    ("failed_sends", None),
    ("skipped_records", None),
];

/// An upper limit on a field of the summary.
struct Limit {
    field: &'static str,
    maximum: u64,
    /// Its flag; `None` if it is an expectation.
    gate: Option<&'static str>,
}

impl Limit {
    fn key(&self) -> &str {
        self.field.trim_end_matches("_ns")
    }

    fn text(&self) -> String {
        if self.field.ends_with("_ns") { format!("{}s", self.maximum / SECOND) } else { self.maximum.to_string() }
    }
}

#[test]
fn headline_exit_status_json_and_page_agree() {
    let mut counts: BTreeMap<String, u64> = BTreeMap::new();
    for_each_seed("one-story", property_seeds(14, 40), |case| {
        let limits = limits(&mut case.random);
        let scenario = scenario(&mut case.random, &limits);
        let mut flags: Vec<String> =
            limits.iter().filter_map(|it| Some(format!("{}={}", it.gate?, it.text()))).collect();
        let fails_on_degraded = case.random.chance(1, 5);
        flags.extend(fails_on_degraded.then(|| "--fail-on=degraded".to_owned()));
        let flags: Vec<&str> = flags.iter().map(String::as_str).collect();

        let report = case.run(&scenario, &flags)?;
        let summary = report.summary();
        check_status(&report, fails_on_degraded)?;
        check_marks(summary)?;
        limits.iter().try_for_each(|limit| check_limit(&report, limit))?;
        let text = case.command("run", &scenario, &flags);
        let first_line = word(&report.of_type("headline").next().ok_or("no headline")?["summary"]);
        let marks = word(&summary["headline"]).split_once(": ").filter(|_| !list(&summary["marks"]).is_empty());
        let start = format!("{}  {}", word(&summary["status"]).to_uppercase(), marks.unwrap_or_default().0);
        // Beside a missed limit, a violation keeps its mark in its own row.
        let has_two_failures = has_effect(summary, "invariant") && first_line.contains("(limit: ");
        ensure!(has_two_failures || first_line.starts_with(&start), "{first_line} does not start with {start}");
        ensure!(text.stdout.starts_with(first_line.as_bytes()), "the text does not start with {first_line}");
        ensure!(text.status.code() == Some(report.exit), "the text ends with {}", text.status);
        match flags[..] {
            [] => check_run_page(case, &scenario, &report)?,
            _ => check_campaign_page(case, &flags, &report)?,
        }
        for kind in list(&summary["marks"]).iter().chain([&summary["status"], &summary["effects"][0]["id"]]) {
            *counts.entry(word(kind).to_owned()).or_default() += 1;
        }
        Ok(())
    });
    println!("one-story: {counts:?}");
    for kind in ["pass", "degraded", "limit", "expectation", "data-loss", "no-recovery"] {
        assert!(counts.contains_key(kind), "no case had `{kind}`");
    }
}

fn limits(random: &mut Random) -> Vec<Limit> {
    let has_expectations = random.chance(1, 2);
    let limit = |(field, gate): (&'static str, Option<&'static str>)| {
        let maximum = random.pick(&[0, 5, 40]) * if field.ends_with("_ns") { SECOND } else { 1 };
        let gate = gate.filter(|_| !has_expectations || random.chance(1, 3));
        (random.chance(1, 2) && (has_expectations || gate.is_some())).then_some(Limit { field, maximum, gate })
    };
    FIGURES.into_iter().filter_map(limit).collect()
}

fn scenario(random: &mut Random, limits: &[Limit]) -> String {
    let mut cluster = Cluster::generate(random);
    cluster.file["workload"]["records_per_second"] = json!(random.within(2, 4));
    cluster.file["cluster"]["kafka"]["options"]["offsets.topic.num.partitions"] = json!(2);
    cluster.file["phases"] = json!({"quiet_hold": "5s"});
    if random.chance(1, 2) {
        cluster.file["workload"]["producers"][0]["options"] = json!({"acks": 1, "enable.idempotence": false});
    }
    for limit in limits.iter().filter(|limit| limit.gate.is_none()) {
        cluster.file["expect"][limit.key()] = json!(format!("<= {}", limit.text()));
    }
    let seconds = *random.pick(&[5, 20, 40, 60]);
    let faults: Vec<Value> = (0..random.within(1, 2)).map(|_| fault(random, seconds)).collect();
    cluster.scenario(seconds + 5, &faults)
}

fn fault(random: &mut Random, seconds: u64) -> Value {
    let length = format!("{seconds}s");
    let faults = [
        json!({"for": length, "fault": "partition", "groups": ["a", ["b", "c"]]}),
        json!({"for": length, "fault": "cut", "from": "n1", "to": "writer"}),
        json!({"for": length, "fault": "delay", "between": ["a", "b"], "delay": "700ms"}),
        json!({"for": length, "fault": "pause", "process": random.pick(&["consumer-b-1", "controller"])}),
        json!({"for": length, "fault": "kill", "process": random.pick(&["broker1", "producer-a-1"])}),
        json!({"for": length, "fault": "host-crash", "host": ["n1", "n2", "n3"]}),
        json!({"for": "forever", "fault": "kill", "process": ["broker2", "broker3"]}),
    ];
    let mut fault = random.pick(&faults).clone();
    fault["at"] = json!(format!("{}ms", random.within(2_000, 5_000)));
    fault
}

fn check_status(report: &Report, fails_on_degraded: bool) -> Result<(), String> {
    let summary = report.summary();
    let status = word(&summary["status"]);
    let exit = i32::from(status == "fail" || status == "degraded" && fails_on_degraded);
    ensure!(
        report.exit == exit && report.of_type("end").any(|end| end["exit"] == exit),
        "{status} with a wrong exit status"
    );
    let effects = list(&summary["effects"]);
    let rank = |effect: &Value| ["fail", "degraded", "pass"].iter().position(|it| effect["status"] == *it);
    let is_first = effects[0]["status"] == status && effects[0]["text"] == summary["headline"];
    ensure!(is_first && effects.is_sorted_by_key(rank), "the headline is not the worst of {effects:?}");
    let is_harm = |effect: &Value| {
        effect["status"] == "fail"
            && ["lost-records", "skipped-records", "not-recovered"].contains(&word(&effect["id"]))
    };
    let has_failure = has_effect(summary, "limit")
        || effects.iter().any(is_harm)
        || report.of_type("law").any(|it| it["outcome"] == "broken")
        || report.of_type("expectation").any(|it| it["met"] == false);
    ensure!(has_failure == (status == "fail"), "{status}: {}", summary["headline"]);
    let passing = [
        ("write_outage_ns", 35 * SECOND),
        ("read_outage_ns", 55 * SECOND),
        ("lost_records", 0),
        ("skipped_records", 0),
        ("failed_sends", 0),
    ];
    for (field, maximum) in passing {
        ensure!(status != "pass" || number(&summary[field]) <= maximum, "PASS with {field} {}", summary[field]);
    }
    Ok(())
}

fn check_marks(summary: &Value) -> Result<(), String> {
    for (id, label, applies) in [
        ("data-loss", "DATA LOSS", number(&summary["lost_records"]) > 0),
        ("no-recovery", "NO RECOVERY", summary["recovered"] == false && !has_effect(summary, "stopped")),
    ] {
        let is_listed = list(&summary["marks"]).contains(&json!(id));
        let counts = ["headline", "effects"].map(|field| summary[field].to_string().matches(label).count());
        ensure!(is_listed == applies && counts == [usize::from(applies); 2], "{label} is wrong in {summary}");
    }
    Ok(())
}

fn check_limit(report: &Report, limit: &Limit) -> Result<(), String> {
    let summary = report.summary();
    let value = number(&summary[limit.field]);
    let is_met = value <= limit.maximum;
    if let Some(flag) = limit.gate {
        let is_reported =
            list(&summary["effects"]).iter().any(|it| it["id"] == "limit" && word(&it["text"]).contains(flag));
        ensure!(is_reported != is_met, "{flag} {} is wrong for {value}", limit.text());
    } else if !has_effect(summary, "stopped") {
        let id = format!("totals.{}", limit.key());
        let line =
            report.of_type("expectation").find(|it| it["expectation"] == id).ok_or(format!("{id} is missing"))?;
        let shown = if limit.field.ends_with("_ns") { Span::from_ns(value).to_string() } else { value.to_string() };
        ensure!(
            line["met"] == is_met && word(&line["what"]).ends_with(&format!("measured {shown}")),
            "{line} for {value}"
        );
    }
    Ok(())
}

fn check_run_page(case: &Case, scenario: &str, report: &Report) -> Result<(), String> {
    let status = case.command("report", scenario, &["--out", "run.html"]).status;
    ensure!(status.code() == Some(report.exit), "`sim report` ends with {status}");
    let page = page(case, "run.html");
    for field in ["status", "headline"] {
        ensure!(page["header"][field] == report.summary()[field], "the page has {}", page["header"][field]);
    }
    Ok(())
}

fn check_campaign_page(case: &Case, flags: &[&str], report: &Report) -> Result<(), String> {
    let out = tempfile::tempdir_in(&case.directory).unwrap();
    let mut survey = crate::common::program();
    survey.current_dir(&case.directory).args(["survey", "case.yaml", "--out"]).arg(out.path());
    let status = survey.arg(format!("--seeds={}..{}", case.seed, case.seed + 1)).args(flags).output().unwrap().status;
    ensure!(status.code() == Some(report.exit), "`sim survey` ends with {status}");
    let page = page(case, out.path().join("index.html"));
    let summary = report.summary();
    let banner = word(&page["verdict"]).lines().next().unwrap_or_default();
    let square = &page["verdicts"][0];
    let is_same = banner.starts_with(&word(&summary["status"]).to_uppercase()) && square["status"] == summary["status"];
    ensure!(is_same, "the campaign has {square}: {banner}");
    let headline = word(&summary["headline"]);
    for label in ["DATA LOSS", "NO RECOVERY"] {
        let is_marked = [banner, word(&square["marks"])].map(|text| text.contains(label));
        ensure!(is_marked == [headline.contains(label); 2], "{label} is wrong in {square}: {banner}");
    }
    // A campaign introduces a violation with its id.
    let is_reworded = has_effect(summary, "invariant") || has_effect(summary, "expectation");
    ensure!(is_reworded || banner.ends_with(headline), "`{banner}` lacks `{headline}`");
    Ok(())
}

fn page(case: &Case, file: impl AsRef<std::path::Path>) -> Value {
    let html = std::fs::read_to_string(case.directory.join(file)).unwrap();
    let (_, element) = html.split_once(r#"id="data""#).unwrap();
    serde_json::from_str(&element[element.find('{').unwrap()..element.find("</script>").unwrap()]).unwrap()
}

fn has_effect(summary: &Value, id: &str) -> bool {
    list(&summary["effects"]).iter().any(|effect| effect["id"] == id)
}

fn word(value: &Value) -> &str {
    value.as_str().expect("the field is a string")
}

fn number(value: &Value) -> u64 {
    value.as_u64().expect("the field is a number")
}

fn list(value: &Value) -> &[Value] {
    value.as_array().expect("the field is a list")
}
