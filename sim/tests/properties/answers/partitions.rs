//! The page's leaders and ISRs equal those of `replay --at`, in the replica view and in the partitions' lanes.

use std::collections::{BTreeMap, BTreeSet};

use models::random::{Purpose, Random, named};
use serde_json::Value;
use sweeps::property_seeds;

use super::phrases::Phrase;
use super::question::{Question, list, number, word};
use crate::common::{all_output, page_data, text};
use crate::properties::harness::ensure;

/// Number of changes on the page, at and just before each of which the two are compared.
const CHANGES: usize = 10;
/// Each leaves a controller in office while its successor is elected.
const SPLIT_BRAINS: [&str; 2] = ["cut controller zookeepers for 30s", "pause controller for 25s"];

/// The leaders of a partition, by epoch, and the ids in its ISR in ascending order.
#[derive(Debug, Default, PartialEq, Eq)]
struct State {
    leaders: BTreeMap<u64, String>,
    isr: Vec<u64>,
}

/// The output of `replay --at`, by partition. One of which no broker has a log is not listed.
type Board<'a> = BTreeMap<&'a str, State>;

/// Counts the comparisons, by the kind of state that they met.
type Coverage = BTreeMap<&'static str, u64>;

#[test]
fn the_page_has_the_leaders_and_isrs_of_the_replay() {
    let seeds = property_seeds(8, 64);
    let mut coverage = Coverage::new();
    let mut failures = 0;
    for seed in seeds.clone() {
        let question = question(seed);
        match check(&question, &mut coverage) {
            Ok(()) => std::fs::remove_dir_all(&question.directory).unwrap(),
            Err(why) => {
                println!("partitions: {why}\n  {question}");
                failures += 1;
            }
        }
    }

    println!("partitions: {failures} counterexamples in the seeds {seeds:?}; {coverage:?}");
    assert_eq!(failures, 0, "see the counterexamples above");
    if seeds.count() >= 8 {
        for kind in ["replica view", "lane", "split brain", "no leader", "two leaders"] {
            assert!(coverage.contains_key(kind), "no case had `{kind}`");
        }
    }
}

fn question(seed: u64) -> Question {
    let mut question = Question::generate_as("partitions", seed);
    question.gates.clear();
    // Leadership does not depend on the load, and a replica must be right before its first record.
    question.options.retain(|option| !option.starts_with("--rate="));
    question.options.push("--rate=1".to_owned());

    if seed.is_multiple_of(2) && question.directory.join("conf/zoo.cfg").exists() {
        let text = SPLIT_BRAINS[usize::from(seed.is_multiple_of(4))].to_owned();
        question.faults.insert(0, Phrase { text, at_ms: 1_000 });
    }
    question
}

fn check(question: &Question, coverage: &mut Coverage) -> Result<(), String> {
    let run = question.output("run", &["--quiet", "--record=run.flt"]);
    ensure!(matches!(run.status.code(), Some(0..=2)), "run: {}", all_output(&run));
    let report = question.program().args(["report", "run.flt", "--out=page.html"]).output().unwrap();
    ensure!(matches!(report.status.code(), Some(0..=2)), "report: {}", all_output(&report));
    let page = page_data(&question.directory.join("page.html"));

    let moments = moments(&page, question.seed);
    let flags = moments.iter().map(|at| format!("--at={at}ms"));
    let replay = question.program().args(["replay", "run.flt"]).args(flags).output().unwrap();
    let printed = format!("\n{}", text(&replay));
    let boards = Vec::from_iter(printed.split("\nAt ").skip(1));
    ensure!(boards.len() == moments.len(), "replay: {}", all_output(&replay));

    for compare in [compare_views, compare_lanes] {
        for (at, board) in moments.iter().zip(&boards) {
            compare(&page, *at, &states_of_board(board), coverage).map_err(|why| format!("at {at} ms, {why}"))?;
        }
    }
    Ok(())
}

fn count(coverage: &mut Coverage, kind: &'static str, is_met: bool) {
    if is_met {
        *coverage.entry(kind).or_default() += 1;
    }
}

fn compare_views(page: &Value, at: i64, board: &Board<'_>, coverage: &mut Coverage) -> Result<(), String> {
    let absent = State::default();
    for scene in list(&page["header"]["scenes"]) {
        for partition in list(&scene["partitions"]) {
            let name = word(&partition["name"]);
            let (shown, expected) = (state_of_view(page, partition, at), board.get(name).unwrap_or(&absent));
            ensure!(shown == *expected, "the replica view of {name} has {shown:?}, and the replay {expected:?}");
            count(coverage, "replica view", true);
            count(coverage, "split brain", scene["id"] == "split-brain");
        }
    }
    Ok(())
}

fn compare_lanes(page: &Value, at: i64, board: &Board<'_>, coverage: &mut Coverage) -> Result<(), String> {
    let absent = State::default();
    for lane in list(&page["partitions"]) {
        let name = word(&lane["name"]);
        let expected = board.get(name).unwrap_or(&absent);
        let intervals = list(&lane["leaders"]);
        let Some(interval) = intervals.iter().find(|one| (ms(&one["from"])..ms(&one["to"])).contains(&at)) else {
            ensure!(*expected == absent, "the lane of {name} is empty, and the replay has {expected:?}");
            continue;
        };

        // A lane has only the newest leader, so it has none while only a deposed one acts.
        let newest = expected.leaders.range(number(&interval["epoch"])..).next_back();
        let shown = interval["leader"].as_str().map(|leader| (number(&interval["epoch"]), leader));
        let mut isr = Vec::from_iter(list(&interval["isr"]).iter().map(number));
        isr.sort_unstable();
        ensure!(
            shown == newest.map(|(epoch, leader)| (*epoch, leader.as_str())) && isr == expected.isr,
            "the lane of {name} has {interval}, and the replay {expected:?}"
        );
        count(coverage, "lane", true);
        count(coverage, "no leader", expected.leaders.is_empty());
        count(coverage, "two leaders", expected.leaders.len() > 1);
    }
    Ok(())
}

/// Returns the steps of the stories, some changes of leaders and ISRs, and the milliseconds before those.
fn moments(page: &Value, seed: u64) -> Vec<i64> {
    let mut moments = BTreeSet::new();
    let mut changes = BTreeSet::new();
    for scene in list(&page["header"]["scenes"]) {
        moments.extend(list(&scene["steps"]).iter().map(|step| ms(&step["at"])));
        for replica in list(&scene["partitions"]).iter().flat_map(|partition| list(&partition["replicas"])) {
            changes.extend(list(&replica["standing"]).iter().map(|change| ms(&change[0])));
        }
    }
    for lane in list(&page["partitions"]) {
        changes.extend(list(&lane["leaders"]).iter().map(|interval| ms(&interval["from"])));
    }

    let random = &mut Random::new(seed, Purpose::Schedule, named("moments"));
    let mut changes = Vec::from_iter(changes);
    random.shuffle(&mut changes);
    moments.extend(changes.into_iter().take(CHANGES).flat_map(|at| [at - 1, at]));

    // The page could also omit a change.
    let (from, to) = (ms(&page["from"]), ms(&page["to"]));
    for _ in 0..CHANGES {
        moments.insert(from + i64::try_from(random.below(to.abs_diff(from))).unwrap());
    }
    moments.range(from..to).copied().collect()
}

/// Parses lines such as `partition    topic-0-0: broker2 (epoch 0) and broker4 (epoch 2), ISR 4,3; LEO/HW ...`.
fn states_of_board(board: &str) -> Board<'_> {
    let mut states = BTreeMap::new();
    for line in board.lines().filter_map(|line| line.strip_prefix("  partition    ")) {
        let (name, rest) = line.split_once(": ").expect("the generated clusters have few partitions");
        let (leaders, rest) = rest.split_once(", ISR ").unwrap();
        let mut state = State::default();
        for (leader, epoch) in leaders.split(" and ").filter_map(|leader| leader.split_once(" (epoch ")) {
            state.leaders.insert(first_number(epoch), leader.to_owned());
        }
        state.isr.extend(rest.split_once(';').unwrap().0.split_terminator(',').map(first_number));
        state.isr.sort_unstable();
        states.insert(name, state);
    }
    states
}

/// Reads the replica view as `replicas.js` does.
fn state_of_view(page: &Value, partition: &Value, at: i64) -> State {
    let mut state = State::default();
    for replica in list(&partition["replicas"]) {
        let Some(change) = list(&replica["standing"]).iter().rfind(|change| ms(&change[0]) <= at) else { continue };
        let name = word(&page["lanes"][number(&replica["lane"]) as usize]["name"]);
        if let Some(epoch) = change[1]["leads"].as_u64() {
            state.leaders.insert(epoch, name.to_owned());
        }
        if change[1]["is_in_sync"] == true {
            state.isr.push(first_number(name));
        }
    }
    state.isr.sort_unstable();
    state
}

fn first_number(text: &str) -> u64 {
    text.split(|c: char| !c.is_ascii_digit()).find_map(|digits| digits.parse().ok()).expect("the text has a number")
}

fn ms(seconds: &Value) -> i64 {
    (seconds.as_f64().expect("the field is a time") * 1_000.0).round() as i64
}
