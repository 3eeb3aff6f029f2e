//! No command exits with 0 if one of its runs lost a record or left the cluster down, and nothing accepts that.
//!
//! The oracle rebuilds the final state from a run's observations, and reads no figure or finding of the program.

use std::collections::{BTreeMap, BTreeSet};
use std::process::Output;

use models::random::{Purpose, Random, named};
use serde_json::Value;
use sweeps::property_seeds;

use super::files::Cluster;
use super::phrases;
use super::question::{Question, list, number, word};
use crate::common::{all_output, parse_lines, text, write};
use crate::properties::harness::ensure;

/// Faults that often harm a cluster, which the usual ones seldom do.
const SEVERE: [&str; 7] = [
    "isolate north for 40s",
    "host-crash north forever",
    "host-crash north,south for 10s",
    "host-crash north,south forever",
    "kill broker1,broker2,broker3 forever",
    "host-crash broker1,broker2,broker3 for 5s",
    "cut broker1 broker2,broker3 for 50s",
];

/// Flags that accept something, but neither a loss nor a cluster that stays down.
const NO_EXCUSES: [&[&str]; 4] = [&[], &[], &["--allow=known-bugs"], &["--allow=unsafe-stop,skipped-records"]];

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum Harm {
    LostRecord,
    ClusterDown,
}

/// The number of harmful cases that each command has answered.
type Tally = BTreeMap<(&'static str, Harm), u64>;

#[test]
fn no_command_exits_with_0_after_a_loss_or_without_recovery() {
    let seeds = property_seeds(24, 200);
    let (mut tally, mut failures) = (Tally::new(), Vec::new());
    for seed in seeds.clone() {
        let random = &mut Random::new(seed, Purpose::Schedule, named("never green"));
        let cluster = Cluster::generate(random);
        let mut question = Question::about(&cluster, "never-green", seed);
        question.has_random_faults = true;
        let flags = *random.pick(&NO_EXCUSES);

        // An audit takes as long as ten runs.
        let checked = match seed % 12 {
            0 => check_audit(&question, flags, random, &mut tally),
            1..=3 => check_campaign(&question, flags, &mut tally),
            _ => {
                question.options.push("--rate=4".to_owned());
                if random.chance(1, 4) {
                    question.faults = phrases::generate(&cluster, random);
                    // A record that an operator deletes is not lost.
                    question.faults.retain(|fault| !fault.text.starts_with("delete-"));
                }
                question.options.push(format!("--fault={}", random.pick(&SEVERE)));
                check_runs(&question, flags, &mut tally)
            }
        };
        match checked {
            Ok(()) => std::fs::remove_dir_all(&question.directory).unwrap(),
            Err(why) => failures.push(format!("{why}\n  {question}")),
        }
    }

    println!("seeds {seeds:?}: {} counterexamples; harmful cases: {tally:?}", failures.len());
    assert!(failures.is_empty(), "{}", failures.join("\n"));
    for harm in [Harm::LostRecord, Harm::ClusterDown] {
        assert!(seeds.clone().count() < 24 || tally.contains_key(&("run", harm)), "no run had {harm:?}");
    }
}

/// Puts one scenario and seed to `run`, `replay`, `survey` and `compare`.
fn check_runs(question: &Question, flags: &[&str], tally: &mut Tally) -> Result<(), String> {
    let observed = question.output("run", &["--format=json", "--keep-going", "--record=observed.flt"]);
    let Some(harm) = unexcused_harm(&observed, flags) else { return Ok(()) };

    let seeds = format!("--seeds={}..{}", question.seed, question.seed + 1);
    let of_seeds = |command, more: &[&str]| {
        question.program().arg(command).args(question.arguments()).arg(&seeds).args(flags).args(more).output().unwrap()
    };
    let answers = [
        ("run", question.output("run", &[flags, &["--record=run.flt"]].concat())),
        ("replay", question.program().args(["replay", "run.flt"]).output().unwrap()),
        ("survey", of_seeds("survey", &[])),
        // The first variant is the same cluster, since that value is the default.
        ("compare", of_seeds("compare", &["--vary=replica.lag.time.max.ms=30000,30001"])),
    ];
    answers.iter().try_for_each(|(command, output)| expect_failure(command, output, harm, tally))
}

fn check_campaign(question: &Question, flags: &[&str], tally: &mut Tally) -> Result<(), String> {
    let seeds = format!("--seeds={}..{}", question.seed, question.seed + 1);
    let fuzz = |more: &[&str]| {
        question.program().arg("fuzz").args(&question.options[..2]).arg(&seeds).args(more).output().unwrap()
    };

    let shown = fuzz(&["--show"]);
    ensure!(shown.status.success(), "fuzz --show: {}", all_output(&shown));
    let scenario = text(&shown);
    let command = scenario.lines().nth(1).and_then(|line| line.split('`').nth(1)).expect("a comment has the command");
    let seed_flags = Vec::from_iter(command.split(' ').skip_while(|word| !word.starts_with("--")));
    match unexcused_harm(&observe(question, &scenario, &seed_flags), flags) {
        Some(harm) => expect_failure("fuzz", &fuzz(flags), harm, tally),
        None => Ok(()),
    }
}

fn check_audit(question: &Question, flags: &[&str], random: &mut Random, tally: &mut Tally) -> Result<(), String> {
    let audit = |more: &[&str]| {
        question.program().arg("audit").args(&question.options).arg("--seeds=1").args(more).output().unwrap()
    };

    let failure = *random.pick(&["north-lost", "south-lost", "north-isolated"]);
    let shown = audit(&["--show", failure]);
    ensure!(shown.status.success(), "audit --show: {}", all_output(&shown));
    match unexcused_harm(&observe(question, &text(&shown), &["--seed=0"]), flags) {
        Some(harm) => expect_failure("audit", &audit(flags), harm, tally),
        None => Ok(()),
    }
}

fn observe(question: &Question, scenario: &str, seed_flags: &[&str]) -> Output {
    write(&question.directory, "shown.yaml", scenario);
    let mut run = question.program();
    run.args(["run", "shown.yaml", "--format=json", "--keep-going", "--record=observed.flt"]).args(seed_flags);
    run.output().unwrap()
}

fn expect_failure(command: &'static str, output: &Output, harm: Harm, tally: &mut Tally) -> Result<(), String> {
    *tally.entry((command, harm)).or_default() += 1;
    ensure!(output.status.code() == Some(1), "{command} has {harm:?} and {}:\n{}", output.status, all_output(output));
    Ok(())
}

/// Returns the harm that a run's observations show, unless `flags` may excuse it.
fn unexcused_harm(observed: &Output, flags: &[&str]) -> Option<Harm> {
    let lines = parse_lines(&text(observed));
    let mut state = State::default();
    for line in lines.iter().filter(|line| line["type"] == "observation") {
        state.observe(line);
    }

    if state.has_lost_record() {
        return Some(Harm::LostRecord);
    }
    // A known bug may keep a cluster down, and that is no loss.
    let may_be_bug = flags.contains(&"--allow=known-bugs") && lines.iter().any(|line| line["outcome"] == "broken");
    (state.is_down() && !may_be_bug).then_some(Harm::ClusterDown)
}

/// The logs and leaders of the first topic, and the processes that run.
#[derive(Default)]
struct State {
    /// The values at each offset, by partition and process.
    logs: BTreeMap<(u64, u64), BTreeMap<u64, u64>>,
    /// The highest leader epoch of each partition, with its process.
    leaders: BTreeMap<u64, (u64, u64)>,
    acknowledged: Vec<(u64, u64)>,
    down: BTreeSet<u64>,
    controllers: BTreeSet<u64>,
}

impl State {
    fn observe(&mut self, line: &Value) {
        let (what, Some(process)) = (&line["what"], line["process"].as_u64()) else { return };
        match word(&what["kind"]) {
            "up" => _ = self.down.remove(&process),
            "down" => {
                self.down.insert(process);
                self.controllers.remove(&process);
            }
            "controller_begin" => _ = self.controllers.insert(process),
            "controller_end" => _ = self.controllers.remove(&process),
            _ if what["partition"]["topic"] == 0 => self.observe_partition(process, what),
            _ => {}
        }
    }

    fn observe_partition(&mut self, process: u64, what: &Value) {
        let partition = number(&what["partition"]["partition"]);
        let log = self.logs.entry((partition, process)).or_default();
        match word(&what["kind"]) {
            "append" => {
                let base = number(&what["base_offset"]);
                log.split_off(&base);
                log.extend((base..).zip(list(&what["values"]).iter().map(number)));
            }
            "leader_begin" => {
                log.split_off(&number(&what["leo"]));
                let leader = (number(&what["leader_epoch"]), process);
                let newest = self.leaders.entry(partition).or_insert(leader);
                *newest = leader.max(*newest);
            }
            "send_ok" => self.acknowledged.push((partition, number(&what["value"]))),
            _ => {}
        }
    }

    fn has_lost_record(&self) -> bool {
        let mut kept = BTreeSet::new();
        for (&partition, &(_, leader)) in &self.leaders {
            kept.extend(self.logs[&(partition, leader)].values().map(|value| (partition, *value)));
        }
        self.acknowledged.iter().any(|record| !kept.contains(record))
    }

    /// Returns whether no controller is active, or a partition's last leader is down. A refused command has neither.
    fn is_down(&self) -> bool {
        let lacks_controller = self.controllers.is_empty() && !self.leaders.is_empty();
        lacks_controller || self.leaders.values().any(|(_, leader)| self.down.contains(leader))
    }
}
