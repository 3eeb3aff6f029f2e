//! End-to-end tests of campaigns: finished cases are kept, and each depends only on its seed.

use std::collections::BTreeMap;
use std::fs;
use std::ops::ControlFlow;
use std::path::Path;
use std::process::Output;
use std::sync::Arc;
use std::sync::atomic::AtomicBool;

use replay::player::{self, Verdict};
use replay::record::{Checkpoint, Outcome, Record};
use replay::shrink::{Budget, Target, shrink};
use replay::subject::Subject;
use scenarios::schedule::Schedule;
use scenarios::swarm::{Case, Configuration, Profile};
use scenarios::{Scenario, Seeds, library};
use sim::fuzz::campaign::{self, CampaignEvent};
use sim::fuzz::case::{CaseResult, Forks, Guarded, Runner};
use sim::fuzz::spec::{Spec, Strategy};
use sim::guard::PANIC;
use sim::kernel::Observer;
use sim::run::{Finished, Run, Simulator};

use crate::common::{
    all_output, assert_exit, assert_refused, command, parse_lines, sim, sim_line, test_dir, text, write,
};

/// Flags for a campaign of a second or two: short fault phases and little traffic.
const SMALL: &[&str] = &["--duration", "10s", "--partitions", "2", "--rate", "10"];

fn fuzz(dir: &Path, args: &[&str]) -> Output {
    sim(dir, &[&["fuzz"], args, SMALL].concat())
}

/// Returns the result lines of a campaign, by seed.
fn results(out: &Path) -> BTreeMap<u64, String> {
    let text = fs::read_to_string(out.join("results.jsonl")).expect("a campaign keeps its results");
    let seed = |line: &str| serde_json::from_str::<CaseResult>(line).expect("each line is a result").seed;
    let lines: Vec<String> = text.lines().map(str::to_owned).collect();
    let results: BTreeMap<u64, String> = lines.iter().map(|line| (seed(line), line.clone())).collect();
    assert_eq!(results.len(), lines.len(), "a case was stored twice");
    results
}

#[test]
fn results_depend_on_the_seed_alone() {
    let dir = test_dir();
    let at = |name: &str| dir.path().join(name);
    assert_exit(&fuzz(dir.path(), &["--seeds", "4..14", "--jobs", "1", "--out", "whole"]), 0);
    let whole = results(&at("whole"));
    assert_eq!(whole.keys().copied().collect::<Vec<_>>(), (4..14).collect::<Vec<_>>());
    let fingerprints: std::collections::BTreeSet<&String> = whole.values().collect();
    assert_eq!(fingerprints.len(), 10, "seeds differ");

    fuzz(dir.path(), &["--seeds", "4..14", "--jobs", "2", "--out", "jobs"]);
    assert_eq!(results(&at("jobs")), whole);
    fuzz(dir.path(), &["--seeds", "11..12", "--out", "alone"]);
    assert_eq!(results(&at("alone")), BTreeMap::from([(11, whole[&11].clone())]));
    let mut union = BTreeMap::new();
    for part in ["1/2", "2/2"] {
        let name = part.replace('/', "of");
        fuzz(dir.path(), &["--seeds", "4..14", "--shard", part, "--out", &name]);
        let part = results(&at(&name));
        assert!((1..10).contains(&part.len()));
        union.extend(part);
    }
    assert_eq!(union, whole);
}

#[test]
fn a_killed_campaign_resumes_and_has_the_same_results() {
    let dir = test_dir();
    let args = ["--seeds", "0..20", "--defect", "no-min-isr", "--profile", "disk", "--out", "out"];
    let first = all_output(&fuzz(dir.path(), &args));
    let out = dir.path().join("out");
    let whole = results(&out);
    // Truncate the file as a kill in the middle of a write would.
    let text_then = fs::read_to_string(out.join("results.jsonl")).unwrap();
    let lines: Vec<&str> = text_then.lines().collect();
    let torn = format!("{}\n{}", lines[..7].join("\n"), &lines[7][..lines[7].len() / 2]);
    fs::write(out.join("results.jsonl"), torn).unwrap();
    let again = all_output(&fuzz(dir.path(), &args));
    assert_eq!(results(&out), whole);
    let last = |text: &str| text.lines().find(|line| line.starts_with("campaign fingerprint")).map(str::to_owned);
    assert!(last(&first).is_some(), "{first}");
    assert_eq!(last(&again), last(&first));
    assert!(again.contains("this command ran 13 schedules"), "{again}");
    for name in whole.values().filter_map(|line| serde_json::from_str::<CaseResult>(line).unwrap().failure) {
        assert!(out.join(name.replay.expect("a failure has a replay file")).exists());
    }
    // Nothing is left to do.
    assert!(!all_output(&fuzz(dir.path(), &args)).contains("run now"));

    let other = fuzz(dir.path(), &["--seeds", "0..21", "--defect", "no-min-isr", "--profile", "wan", "--out", "out"]);
    assert_eq!(other.status.code(), Some(2));
    assert!(
        all_output(&other).contains("profile: was disk, now wan; seeds: was 0..20, now 0..21"),
        "{}",
        all_output(&other)
    );
    fs::write(out.join("results.jsonl"), "{\"seed\":1}\n").unwrap();
    let damaged = fuzz(dir.path(), &args);
    assert_eq!(damaged.status.code(), Some(2));
    assert!(all_output(&damaged).contains("results.jsonl:1: invalid case result"), "{}", all_output(&damaged));
}

#[test]
fn a_defect_is_found_grouped_and_its_replay_verifies() {
    let dir = test_dir();
    let args = ["--seeds", "0..8", "--defect", "R17a", "--out", "out"];
    let reports = ["--json", "summary.json", "--junit", "junit.xml", "--annotate", "github", "--duration", "60s"];
    let found = sim(dir.path(), &[&["fuzz"][..], &args, &reports, &["--partitions", "2", "--rate", "20"]].concat());
    let report_text = all_output(&found);
    assert_eq!(found.status.code(), Some(1), "{report_text}");
    let summary: serde_json::Value =
        serde_json::from_str(&fs::read_to_string(dir.path().join("summary.json")).unwrap()).expect("JSON");
    let groups = summary["groups"].as_array().expect("groups");
    assert!(!groups.is_empty());
    assert_eq!(groups.iter().map(|group| group["schedules"].as_u64().unwrap()).sum::<u64>(), summary["failures"]);
    for group in groups {
        let invariant = group["law"].as_str().unwrap();
        let seed = group["smallest_seed"].as_u64().unwrap();
        assert!(report_text.contains(&format!("::error title={invariant} (seed {seed})::")), "{report_text}");
        assert!(report_text.contains(&format!(" --seeds {seed}..{}", seed + 1)), "{report_text}");
        let file = format!("out/{}", group["replay"].as_str().unwrap());
        let replay = sim(dir.path(), &["replay", &file]);
        assert!(
            all_output(&replay).contains("the same run") && all_output(&replay).contains(&format!("({invariant})."))
        );
        assert_eq!(replay.status.code(), Some(1));
    }
    let junit = fs::read_to_string(dir.path().join("junit.xml")).unwrap();
    let failures = summary["failures"].as_u64().unwrap();
    let suite = junit.lines().find(|line| line.contains("<testsuite ")).expect("a suite");
    for count in ["tests=\"8\"".to_owned(), format!("failures=\"{failures}\""), "errors=\"0\"".to_owned()] {
        assert!(suite.contains(&count), "`{count}` is missing in {suite}");
    }
}

#[test]
fn a_case_can_be_printed_and_run_alone() {
    let dir = test_dir();
    fuzz(dir.path(), &["--seeds", "11..12", "--out", "out"]);
    let result: CaseResult = serde_json::from_str(&results(&dir.path().join("out"))[&11]).unwrap();
    let shown = fuzz(dir.path(), &["--seeds", "11..12", "--show"]);
    write(dir.path(), "case.yaml", &shown.stdout);
    let run = sim_line(dir.path(), "run case.yaml --seed 11 --start-up-seed 1");
    // The warm-up that a campaign shares among seeds is identical to that of a single run.
    assert!(all_output(&run).contains(&format!("fingerprint {:016x}", result.fingerprint)), "{}", all_output(&run));
}

#[test]
fn guided_search_depends_neither_on_jobs_nor_on_kills() {
    let dir = test_dir();
    let at = |name: &str| dir.path().join(name);
    let args = ["--seeds", "0..24", "--strategy", "guided", "--out"];
    let run = |jobs: &str, out: &str| fuzz(dir.path(), &[&args[..], &[out, "--jobs", jobs]].concat());
    assert_exit(&run("1", "one"), 0);
    let whole = results(&at("one"));
    assert_eq!(whole.len(), 24);
    run("2", "two");
    assert_eq!(results(&at("two")), whole);
    let corpus = |name: &str| fs::read_to_string(at(name).join("corpus.json")).unwrap();
    assert_eq!(corpus("one"), corpus("two"));
    // The campaign is killed in the second generation. On resume, the corpus is rebuilt from the first generation, so
    // the second generation gets the same cases.
    let lines: Vec<String> =
        fs::read_to_string(at("one").join("results.jsonl")).unwrap().lines().map(str::to_owned).collect();
    fs::rename(at("two"), at("killed")).unwrap();
    fs::write(at("killed").join("results.jsonl"), format!("{}\n", lines[..20].join("\n"))).unwrap();
    fs::remove_file(at("killed").join("corpus.json")).unwrap();
    run("2", "killed");
    assert_eq!(results(&at("killed")), whole);
    assert_eq!(corpus("one"), corpus("killed"));
    // Newly generated cases are the same as in a random search.
    fuzz(dir.path(), &["--seeds", "0..1", "--out", "random"]);
    assert_eq!(results(&at("random"))[&0], whole[&0]);
    let kept = fs::read_dir(at("one").join("corpus")).unwrap().count();
    assert!(kept > 10, "{kept} schedules");
    let some = fs::read_dir(at("one").join("corpus")).unwrap().next().unwrap().unwrap().path();
    assert_exit(&command(dir.path()).args(["scenarios", "check"]).arg(some).output().unwrap(), 0);
}

#[test]
fn bad_options_are_named_with_what_would_be_valid() {
    let dir = test_dir();
    let table: &[(&[&str], &str)] = &[
        (&["--profile", "disc"], "did you mean `disk`?"),
        (&["--shard", "3/2"], "expected I/N with 1 <= I <= N"),
        (&["--for", "soon"], "--for soon: expected a positive duration"),
        (&["--defect", "no-min-isrr"], "did you mean `no-min-isr`?"),
        (&["--seeds", "3..3"], "expected A..B with A < B"),
        (&["--scenario", "strech-cluster"], "stretch-cluster"),
        (&["--scenario", "zookeeper-2-2-cut"], "this scenario has no Kafka cluster"),
        (&["--strategy", "guided", "--shard", "1/2"], "guided search learns from all of its cases"),
        (&["--out", "file"], "file"),
        (&["--strategy", "clever"], "random, guided"),
    ];
    write(dir.path(), "file", "");
    for (args, expected) in table {
        assert_refused(&fuzz(dir.path(), args), expected);
    }
}

/// A runner that behaves like [`Forks`], except that seed 3 panics in its 40th second.
struct PanickingRunner;

impl PanickingRunner {
    fn run(
        run: Run,
        seed: u64,
        watcher: &mut impl Observer,
        on_step: &mut dyn FnMut(Checkpoint) -> ControlFlow<()>,
    ) -> Finished {
        run.finish(watcher, &mut |checkpoint| {
            let enough = on_step(checkpoint);
            assert!(seed != 3 || checkpoint.at.as_ns() < 40_000_000_000, "planted");
            enough
        })
    }
}

impl Runner for PanickingRunner {
    type World = ();

    fn start_up(&self, _: &Arc<Scenario>, _: u64, _: &mut impl Observer) {}

    fn run(
        &self,
        (): &(),
        case: &Case,
        watcher: &mut impl Observer,
        on_checkpoint: &mut dyn FnMut(Checkpoint) -> ControlFlow<()>,
    ) -> Finished {
        let run = Run::new(case.scenario.clone(), case.seeds, &case.schedule);
        Self::run(run, case.seeds.faults, watcher, on_checkpoint)
    }
}

impl Subject for PanickingRunner {
    type Error = std::convert::Infallible;

    fn run(
        &self,
        scenario: &Scenario,
        seeds: Seeds,
        schedule: &Schedule,
        on_checkpoint: &mut dyn FnMut(Checkpoint) -> ControlFlow<()>,
    ) -> Result<Outcome, Self::Error> {
        let mut no_observer = |_: &models::observation::Observed| {};
        let run = Run::new(scenario.clone(), seeds, schedule);
        Ok(Self::run(run, seeds.faults, &mut no_observer, on_checkpoint).outcome)
    }
}

fn small_spec() -> Spec {
    let mut scenario = library::find("stretch-cluster").unwrap().scenario().unwrap();
    scenario.phases.faults = models::time::Span::from_secs(10);
    (scenario.workload.topics, scenario.workload.partitions, scenario.workload.records_per_second) = (1, 2, 20);
    Spec {
        build: sim::build_identity(),
        name: scenario.name.clone(),
        scenario: scenario.to_yaml(),
        profile: Profile::Everything,
        configuration: Configuration::Drawn,
        strategy: Strategy::Random,
        from: 0,
        to: Some(8),
        shard: (1, 1),
    }
}

fn collect(runner: &impl Runner) -> BTreeMap<u64, (CaseResult, Option<Box<Record>>)> {
    let spec = small_spec();
    let mut found = BTreeMap::new();
    let stop = AtomicBool::new(false);
    let collected = campaign::run(&spec, &spec.swarm().unwrap(), runner, 2, &|_| false, &stop, &mut |event| {
        if let CampaignEvent::Finished(result, record) = event {
            found.insert(result.seed, (result, record));
        }
        Ok::<(), std::convert::Infallible>(())
    });
    let Ok(()) = collected;
    found
}

#[test]
fn a_panic_is_a_replayable_failure_and_the_campaign_continues() {
    let planted = collect(&PanickingRunner);
    let baseline = collect(&Forks);
    assert_eq!(planted.len(), 8);
    for (seed, (result, record)) in &planted {
        if *seed != 3 {
            // A case that runs from the start equals the one forked from the shared warm-up.
            assert_eq!(result, &baseline[seed].0);
            continue;
        }
        let failure = result.failure.as_ref().expect("a panic is a failure");
        assert_eq!(failure.law, PANIC);
        assert!(failure.what.contains(file!()) && failure.what.contains("planted"), "{}", failure.what);
        let record = record.as_ref().expect("a failure has a record");
        assert_eq!(record.checkpoints.len(), 40);
        let Ok(verdict) = player::replay(record, &Guarded(PanickingRunner));
        assert!(matches!(verdict, Verdict::Same { checkpoints: 40, .. }), "{verdict:?}");
        // A build without the panic diverges from the recording at that point.
        let Ok(verdict) = player::replay(record, &Guarded(Simulator));
        assert!(matches!(verdict, Verdict::Diverged(_)), "{verdict:?}");
        // A panic shrinks like any other failure. This one needs no fault.
        let violation = record.outcome.violation.as_ref().expect("a panic is a violation");
        let target = Target { law: PANIC.to_owned(), signature: Some(violation.signature()), seeds: record.seeds };
        let budget = Budget { runs: Some(200), over: &|| false, jobs: 2 };
        let shrunk = shrink(&replay::shrink::Case::from(&**record), &target, &Guarded(PanickingRunner), &budget, &());
        let shrunk = shrunk.expect("it still panics");
        assert!(!record.schedule.faults.is_empty() && shrunk.case.scenario.faults.is_empty(), "{shrunk:?}");
        assert_eq!((&*shrunk.broken.law, shrunk.broken.signature()), (PANIC, violation.signature()));
    }
}

#[test]
fn a_hunt_counts_only_the_failures_that_its_bug_causes() {
    let dir = test_dir();
    let fixed = ["--within", "8", "--at-least", "8", "--shrink", "0s", "--topics", "1", "--rate", "5"];
    let hunt = |args: &[&str]| sim(dir.path(), &[&["defects", "hunt"], args, &fixed].concat());
    assert_exit(&hunt(&["no-min-isr"]), 0);
    // The same failures, while hunting an unrelated bug.
    let scenario = library::find("stretch-cluster").expect("it is the default").scenario();
    let mut scenario = scenario.unwrap_or_else(|errors| panic!("{errors:?}"));
    scenario.cluster.kafka.defects = scenario.cluster.kafka.defects.with(models::defect::Defect::NoMinIsr);
    write(dir.path(), "both.yaml", scenario.to_yaml());
    let other = hunt(&["late-update-metadata", "--scenario", "both.yaml", "--partitions", "10"]);
    assert_exit(&other, 1);
    assert!(all_output(&other).contains("more also failed without the bug"), "{}", all_output(&other));
    // This bug implies `hw-truncation`, which violates its own invariants in half of these schedules. The hunt ignores
    // those invariants, but not the ones that `hw-truncation` violates only incidentally.
    let implied = hunt(&["reset-to-start-on-out-of-range"]);
    assert_exit(&implied, 1);
    assert!(all_output(&implied).contains("0 of 8"), "{}", all_output(&implied));
    let incidental = all_output(&implied).split_once(" more also failed without the bug").map_or(0, |(before, _)| {
        before.rsplit('(').next().and_then(|number| number.parse::<u32>().ok()).expect("a number")
    });
    assert!(incidental <= 2, "{}", all_output(&implied));
}

#[test]
fn the_load_is_varied_unless_the_user_sets_it() {
    let dir = test_dir();
    let shown = |options: &str| all_output(&sim_line(dir.path(), &format!("fuzz --seeds 9..10 --show{options}")));
    let varied = shown("");
    assert!(varied.contains("bursts:") && !varied.contains("\n  records_per_second: 100\n"), "{varied}");
    for (options, rate) in [(" --steady", 100), (" --rate 70", 70), (" --partitions 4", 100)] {
        let steady = shown(options);
        assert!(steady.contains(&format!("\n  records_per_second: {rate}\n")), "{steady}");
        assert!(!steady.contains("bursts:") && steady.contains("faults: 2m"), "{steady}");
    }
}

#[test]
fn a_varied_failure_repeats_from_its_scenario_and_its_replay_file() {
    let dir = test_dir();
    assert_exit(&sim_line(dir.path(), "fuzz --seeds 24..32 --defect no-min-isr --out out --json out.json"), 1);
    let json: serde_json::Value = serde_json::from_slice(&fs::read(dir.path().join("out.json")).unwrap()).unwrap();
    assert_eq!((json["configuration"].as_str(), json["load"].as_str()), (Some("drawn"), Some("varied")));
    let seed = &json["groups"][0]["smallest_seed"];
    let what = json["groups"][0]["what"].as_str().unwrap();
    let seed = seed.as_u64().unwrap();
    let replayed = all_output(&sim_line(dir.path(), &format!("replay out/failures/{seed}.flt --format json")));
    assert!(replayed.contains(r#""same":true"#), "{replayed}");
    let shown = sim_line(dir.path(), &format!("fuzz --seeds {seed}..{} --defect no-min-isr --show", seed + 1));
    write(dir.path(), "case.yaml", &shown.stdout);
    let run = format!("run case.yaml --seed {seed} --start-up-seed 3 --format json --no-observations");
    let run = all_output(&sim_line(dir.path(), &run));
    assert!(run.contains(what), "{what}\n{run}");
}

#[test]
fn a_campaign_that_was_stored_with_a_steady_load_resumes_with_it() {
    let dir = test_dir();
    let command = "fuzz --seeds 0..2 --duration 20s --defect no-min-isr --out out";
    let steady = all_output(&sim_line(dir.path(), &format!("{command} --steady")));
    let results = dir.path().join("out/results.jsonl");
    let first = fs::read_to_string(&results).unwrap().lines().next().unwrap().to_owned();
    fs::write(&results, first + "\n").unwrap();
    let resumed = all_output(&sim_line(dir.path(), command));
    let last = |text: &str| text.lines().find(|line| line.starts_with("campaign fingerprint")).map(str::to_owned);
    assert_eq!(last(&resumed).expect("it has a fingerprint"), last(&steady).unwrap());
    assert!(resumed.contains("this command ran 1 schedule ") && resumed.contains(" --steady --seeds "), "{resumed}");
}

#[test]
fn a_hunt_reports_the_cpu_time_of_bugs_in_every_mode() {
    let dir = test_dir();
    // A bug of MirrorMaker takes ten times as long to find as the other two.
    let bugs = &["no-min-isr", "leader-resumes-same-epoch", "commit-before-flush"][..sweeps::either(2, 3)];
    let (count, bugs) = (bugs.len() as i32, bugs.join(" "));
    let output =
        sim_line(dir.path(), &format!("defects hunt {bugs} --campaigns 2 --at-least 1 --shrink 0s --format json"));
    assert_exit(&output, 0);
    let lines = parse_lines(&text(&output));
    let (summary, defects) = lines.split_last().unwrap();
    let seconds = |line: &serde_json::Value| line["cpu_seconds"].as_f64().unwrap();
    for defect in defects {
        let each: Vec<f64> = defect["campaigns"].as_array().unwrap().iter().map(seconds).collect();
        assert!(each.len() == 2 && each.iter().all(|seconds| *seconds > 0.0), "{defect}");
        assert!((seconds(defect) * 2.0 - each[0] - each[1]).abs() < 1e-6, "{defect}");
    }
    assert_eq!(summary["found"], count);
    assert!((seconds(summary).powi(count) / defects.iter().map(seconds).product::<f64>() - 1.0).abs() < 1e-6);
}

#[test]
fn a_kept_schedule_keeps_its_steps_and_gets_more_faults() {
    let shown = |extra: &[&str]| {
        let args = ["fuzz", "--scenario", "lower-min-isr-after-site-loss", "--seeds", "3..4", "--show"];
        let yaml = text(&sim(test_dir().path(), &[&args, extra].concat()));
        Scenario::parse("shown.yaml", &yaml).unwrap_or_else(|errors| panic!("{errors:?}\n{yaml}"))
    };
    let steps = |scenario: &Scenario| {
        scenario.faults.iter().filter_map(|planned| planned.fault.operation().cloned()).collect::<Vec<_>>()
    };
    let own = Scenario::library("lower-min-isr-after-site-loss").unwrap();
    let kept = shown(&["--keep-schedule"]);
    assert_eq!(steps(&kept), steps(&own));
    assert!(kept.faults.len() > own.faults.len());
    assert_eq!(steps(&shown(&["--keep-configuration"])), []);
    assert_ne!(steps(&shown(&["--keep-configuration", "--profile", "operations"])), []);
}

#[test]
fn applications_are_generated_for_any_version_and_needed_in_a_kept_cluster() {
    let show = |extra: &[&str]| {
        fuzz(test_dir().path(), &[&["kraft-stretch-cluster", "--profile", "applications", "--show"], extra].concat())
    };
    let generated = show(&["--kafka-version", "fixed"]);
    let scenario = Scenario::parse("shown.yaml", &text(&generated)).unwrap();
    assert!(scenario.workload.internal_topics().next().is_some() && scenario.cluster.kafka.version == "fixed");
    let kept = show(&["--keep-configuration"]);
    assert!(
        kept.status.code() == Some(2) && all_output(&kept).contains("--set transactions=true"),
        "{}",
        all_output(&kept)
    );
}

#[test]
fn the_report_counts_how_the_migrations_ended() {
    let dir = test_dir();
    let steps = |seeds: &str| {
        let report = text(&fuzz(dir.path(), &["--profile=migration", "--topics=1", "--seeds", seeds]));
        report.lines().find_map(|line| Some(line.strip_prefix("  Steps")?.trim().to_owned())).expect("it has the row")
    };
    assert_eq!(steps("4..5"), "The migration was rolled back in 1 schedule.");
    // The operator of this seed has left an empty /migration, so the metadata is never copied.
    assert_eq!(steps("1..2"), "The migration had a step that did not succeed in 1 schedule.");
}

#[test]
fn a_shard_shows_its_own_first_seed() {
    let dir = test_dir();
    let shown = text(&fuzz(dir.path(), &["--seeds=0..32", "--shard=2/2", "--show"]));
    assert!(shown.starts_with("# Seed 8 of "), "{shown}");
}
