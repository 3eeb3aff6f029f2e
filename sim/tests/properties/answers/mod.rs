//! Fuzzes the program's answers: asks it random questions as a user does, and looks for contradictions in its output.
//!
//! `PROPERTY_SEEDS` selects the questions, `ANSWERS_ONLY` the properties, and `ANSWERS_PROGRAM` another build of `sim`.

mod agreement;
mod audit;
mod blame;
pub(super) mod class;
mod conservation;
mod files;
mod fix;
pub(super) mod gates;
mod mirrors;
mod never_green;
mod partitions;
pub(super) mod phrases;
mod probes;
pub(super) mod question;
mod quiet;
mod releases;
mod restarts;
mod sizes;
mod spellings;

use std::collections::BTreeMap;
use std::env;
use std::ops::Range;

use sweeps::property_seeds;

use self::question::{Answer, Question};

/// A property's result on one question; an error is a counterexample.
type Checked = Result<Outcome, String>;
type Property = (&'static str, fn(&Question, &Answer) -> Checked);

#[derive(PartialEq, Eq)]
enum Outcome {
    Holds,
    DoesNotApply,
}

#[derive(Default)]
struct Tally {
    applied: u64,
    failed: u64,
}

const PROPERTIES: [Property; 9] = [
    ("gates", gates::check),
    ("fix", fix::check),
    ("class", class::check_line),
    ("blame", blame::check_blamed),
    ("story", blame::check_story),
    ("one-answer", agreement::check),
    ("audit", audit::check),
    ("conservation", conservation::check),
    ("description", quiet::check_description),
];

#[test]
fn the_program_does_not_contradict_itself() {
    fuzz(property_seeds(24, 96), Question::generate, &PROPERTIES);
}

#[test]
fn no_single_setting_helps_a_run_whose_class_excuses_the_cluster() {
    let properties: [Property; 3] =
        [("class", class::check_line), ("excuse", class::check_excuse), ("fix", fix::check)];
    fuzz(property_seeds(6, 32), class::question, &properties);
}

#[test]
fn answers_about_mirrors_match_the_observations() {
    let properties: [Property; 4] = [
        ("mirror-lag", mirrors::check_lag),
        ("failover", mirrors::check_failover),
        ("fewer-topics", mirrors::check_fewer_topics),
        ("one-answer", agreement::check),
    ];
    fuzz(property_seeds(4, 48), mirrors::question, &properties);
}

#[test]
fn answers_about_mirrors_hold_for_added_partitions() {
    // The mirror restarts just as its target gets the partitions, and a broker's metadata still lacks them.
    fuzz(25..26, mirrors::question, &[("mirror-lag", mirrors::check_lag)]);
    // The group skips their first records, fails over, and passes the copies of those too.
    fuzz(28..29, mirrors::question, &[("failover", mirrors::check_failover)]);
    // It does the same, but the source is lost with the records that were skipped there.
    fuzz(40..41, mirrors::question, &[("failover", mirrors::check_failover)]);
}

#[test]
fn answers_about_probes_follow_from_their_timers() {
    let properties: [Property; 5] = [
        ("probes", probes::check),
        ("gates", gates::check),
        ("fix", fix::check),
        ("one-answer", agreement::check),
        ("conservation", conservation::check),
    ];
    fuzz(property_seeds(6, 32), probes::question, &properties);
}

#[test]
fn checks_and_samples_agree_with_whole_runs_on_restarts() {
    let properties: [Property; 2] =
        [("maintenance", restarts::check_maintenance), ("samples", restarts::check_samples)];
    fuzz(property_seeds(3, 32), restarts::question, &properties);
}

#[test]
fn no_broker_catches_up_faster_than_its_disk_or_its_copy_rate() {
    fuzz(property_seeds(4, 32), sizes::outage, &[("return", sizes::check_return)]);
}

#[test]
fn no_copy_is_faster_than_its_link_or_its_throttle() {
    fuzz(property_seeds(6, 48), sizes::question, &[("speed", sizes::check_speed), ("never", sizes::check_never)]);
}

#[test]
fn equivalent_spellings_of_a_fault_give_the_same_status_and_blame() {
    spellings::fuzz(property_seeds(12, 200));
    // A total loss after it has ended or under a later cut, and two one-way cuts of which each direction waits for its own.
    for seed in [20_689, 20_851, 20_999, 40_183] {
        spellings::fuzz(seed..seed + 1);
    }
}

#[test]
fn a_cause_names_no_bystander() {
    // A second power loss, a stalled disk, an ensemble that no broker used, and a restart that was long over.
    for (seed, blamed, bystander) in [
        (40_985, "host crash of broker1's host", "cut"),
        (41_140, "stall", "pause"),
        (41_611, "host crash", "ensemble"),
        (41_721, "still acted as controller", "restart"),
    ] {
        let question = Question::generate(seed);
        let answer = question.measure().unwrap();
        let cause = question::word(&answer.cause().unwrap()["text"]);
        assert!(cause.contains(blamed) && !cause.contains(bystander), "{seed}: {cause}");
    }
}

#[test]
fn a_stale_leader_is_blamed_on_the_cut_that_outlasts_its_isolation() {
    let answer = Question::generate(80).measure().unwrap();
    let cause = question::word(&answer.cause().unwrap()["text"]);
    assert!(cause.contains("lost the leadership") && cause.contains("broker1's host <-> broker2's host"), "{cause}");
}

#[test]
fn requests_that_queue_at_a_distant_broker_have_a_cause() {
    let question = quiet::queueing();
    let answer = question.measure().unwrap();
    assert_eq!(answer.cause().map(|cause| &cause["id"]), Some(&"overload".into()), "{}", answer.headline());
}

#[test]
fn a_cluster_without_faults_passes_or_names_a_cause() {
    fuzz(property_seeds(6, 40), quiet::question, &[("quiet", quiet::check)]);
}

fn fuzz(seeds: Range<u64>, generate: fn(u64) -> Question, properties: &[Property]) {
    let only = env::var_os("ANSWERS_ONLY").map(|names| names.to_string_lossy().into_owned());
    let is_selected = |name: &str| only.as_ref().is_none_or(|only| only.split(',').any(|wanted| wanted == name));
    let mut tallies: BTreeMap<&str, Tally> = BTreeMap::new();
    let (mut red, mut with_cause, mut with_class, mut with_fix) = (0, 0, 0, 0);

    for seed in seeds.clone() {
        let question = generate(seed);
        let answer = match question.ask() {
            Ok(answer) => answer,
            Err(why) => {
                println!("no answer: {why}\n  {question}");
                tallies.entry("no answer").or_default().failed += 1;
                continue;
            }
        };
        // A program that said nothing would never contradict itself.
        if answer.is_red() {
            red += 1;
            with_cause += u64::from(answer.cause().is_some());
            if class::of(&answer).is_some() {
                with_class += 1;
            } else {
                println!("no class: {}\n  {question}", answer.line("class"));
            }
            with_fix += u64::from(fix::works(&question, &answer));
        }

        let mut has_failed = false;
        for &(name, check) in properties.iter().filter(|(name, _)| is_selected(name)) {
            let tally = tallies.entry(name).or_default();
            let checked = check(&question, &answer);
            tally.applied += u64::from(checked != Ok(Outcome::DoesNotApply));
            let Err(why) = checked else { continue };
            // Shrinking takes many runs, and further counterexamples often have the same cause.
            let (smallest, why) =
                if tally.failed == 0 { shrink(&question, why, check) } else { (question.clone(), why) };
            println!("{name}: {why}\n  {smallest}");
            tally.failed += 1;
            has_failed = true;
        }
        if !has_failed {
            std::fs::remove_dir_all(&question.directory).unwrap();
        }
    }

    println!("seeds {seeds:?}: {red} red, {with_cause} with a cause, {with_class} with a class");
    println!("{with_fix} red runs have a working fix");
    for (name, Tally { applied, failed }) in &tallies {
        println!("{name}: {failed} counterexamples in {applied} cases");
    }
    assert!(tallies.values().all(|tally| tally.failed == 0), "see the counterexamples above");
    if seeds.count() >= 24 {
        assert!(tallies.values().all(|tally| tally.applied > 0), "a property applied to no case");
        assert!(with_cause * 4 >= red * 3, "too few red runs have a cause");
        // In a small sample, one more run may lack a class.
        assert!((with_class + 1) * 100 >= red * 95, "too few red runs have a class");
        // Most random faults outlast any setting, so only about one red run in ten has a working fix.
        assert!(red < 30 || with_fix > 0, "no red run has a working fix");
    }
}

/// Removes faults and gates for as long as the property fails.
fn shrink(question: &Question, mut why: String, check: fn(&Question, &Answer) -> Checked) -> (Question, String) {
    let mut smallest = question.clone();
    let mut try_to = |smaller: Question, smallest: &mut Question| {
        if let Ok(answer) = smaller.ask()
            && let Err(reason) = check(&smaller, &answer)
        {
            (*smallest, why) = (smaller, reason);
        }
    };
    for fault in &question.faults {
        try_to(smallest.with_faults(|other| other != fault), &mut smallest);
    }
    for index in (0..question.gates.len()).rev() {
        let mut smaller = smallest.clone();
        smaller.gates.remove(index);
        try_to(smaller, &mut smallest);
    }
    (smallest, why)
}
