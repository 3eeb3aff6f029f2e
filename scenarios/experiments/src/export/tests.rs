use std::collections::{BTreeMap, BTreeSet};

use faultline_scenario::chaos::ChaosProfile;
use faultline_scenario::fault::{Fault, Ports, Route};
use faultline_scenario::library;
use faultline_scenario::netem::Distribution;
use faultline_scenario::scenario::Scenario;
use faultline_scenario::schedule::Schedule;
use faultline_scenario::units::Share;
use faultline_types::id::HostId;
use faultline_types::time::Span;

use super::{Deed, Does, Options, Target, deeds, write};
use crate::{Given, Severity, onto, read, recognise};

/// Schedules that go there and back for each tool, unless the variable `SEEDS` says how many.
const SEEDS: u64 = 20;

fn cluster() -> Scenario {
    let entry = library::find("stretch-cluster").unwrap();
    let scenario = entry.scenario().unwrap();
    Scenario { faults: Vec::new(), chaos: Some(ChaosProfile::default()), ..scenario }
}

/// What is there twice at the same time is there once: a second cut of the same packets adds nothing.
fn united(mut times: Vec<(Span, Span)>) -> Vec<(Span, Span)> {
    times.sort_unstable();
    let mut united: Vec<(Span, Span)> = Vec::new();
    for (at, end) in times {
        match united.last_mut().filter(|last| at <= last.1) {
            Some(last) => last.1 = last.1.max(end),
            None => united.push((at, end)),
        }
    }
    united
}

/// A fault without settings that do nothing: a correlation of a jitter that is none, the cells of an unlimited line.
fn plain(mut fault: Fault) -> Fault {
    if let Fault::Impair { netem, .. } = &mut fault {
        if netem.jitter == Span::ZERO {
            (netem.correlation, netem.distribution) = (Share::NONE, Distribution::Uniform);
        }
        netem.keep_order &= netem.jitter != Span::ZERO && netem.rate.is_none();
        if netem.rate.is_none() {
            (netem.overhead, netem.cell) = (0, 0);
        }
        if netem.reorder.share == Share::NONE || netem.gap == 1 {
            netem.gap = 0;
        }
    }
    fault
}

/// What a schedule means, whichever faults say it: who is hit by what, and when.
fn meaning(deeds: &[Deed]) -> BTreeMap<String, Vec<(Span, Span)>> {
    let mut all: BTreeMap<String, Vec<(Span, Span)>> = BTreeMap::new();
    let mut add = |text: String, deed: &Deed| {
        // What is over at once has no end of its own.
        let momentary = ["ResetConnections", "DeleteController", "Restart"].iter().any(|word| text.contains(word));
        all.entry(text).or_default().push((deed.at, if momentary { deed.at } else { deed.end }));
    };
    for deed in deeds {
        match &deed.does {
            Does::Packets { pairs, fault } => {
                let ports = super::deeds::ports(fault);
                // Packets of either side are meant, so each side and port may be a fault of its own.
                let src = ports.src.iter().map(|port| Ports { src: vec![*port], ..Ports::default() });
                let dst = ports.dst.iter().map(|port| Ports { dst: vec![*port], ..Ports::default() });
                let mut each: Vec<Ports> = src.chain(dst).collect();
                if each.is_empty() {
                    each.push(Ports::default());
                }
                for ports in each {
                    let fault = plain(fault.with_route(|route| *route = Route { ports, ..Route::default() }));
                    let both_ends = matches!(fault, Fault::ResetConnections(_));
                    // Both ends of a connection are told, whichever sent first.
                    let pair = |(a, b): &(HostId, HostId)| if both_ends { (*a.min(b), *a.max(b)) } else { (*a, *b) };
                    pairs.iter().for_each(|one| add(format!("{:?} {fault:?}", pair(one)), deed));
                }
            }
            Does::Process { process, fault } => add(format!("{process:?} {fault:?}"), deed),
            Does::Host { host, fault } => add(format!("{host:?} {fault:?}"), deed),
            Does::Operator(fault) => add(format!("{fault:?}"), deed),
        }
    }
    all.into_iter().map(|(what, times)| (what, united(times))).collect()
}

/// The schedule in whole seconds, since some tools know no others.
fn in_seconds(mut schedule: Schedule) -> Schedule {
    let rounded = |span: Span| Span::from_secs(span.as_ns().div_ceil(1_000_000_000));
    for timed in &mut schedule.faults {
        (timed.at, timed.duration) = (rounded(timed.at), rounded(timed.duration));
    }
    schedule
}

/// How hosts are called outside, and who is meant by that: by addresses, which some tools want.
fn called(scenario: &Scenario) -> (Options, Given) {
    let hosts = || {
        scenario
            .topology
            .host_ids()
            .map(|host| (format!("10.0.0.{}", host.0 + 1), scenario.topology.host_name(host).to_owned()))
    };
    let names = hosts().map(|(address, host)| (host, address)).collect();
    (Options { names, ..Options::default() }, Given { targets: hosts().collect(), ..Given::default() })
}

/// The schedule without the faults of which an export says that the tool does them otherwise or not at all.
fn sayable(target: Target, scenario: &Scenario, mut schedule: Schedule, options: &Options) -> Schedule {
    loop {
        let told = write(target, scenario, &schedule, options).notes;
        // A script's own list of faults is exact, and a caveat about the tool changes nothing that is written.
        let is_listed = matches!(target, Target::Shell | Target::ChaosToolkit);
        let is_caveat = |why: &str| {
            [super::DEFAULT_QUEUE, "assumes that", "`rate` needs"].iter().any(|start| why.starts_with(start))
        };
        let told = told.iter().filter(|note| note.missing || !(is_listed || is_caveat(&note.why)));
        let told: BTreeSet<usize> = told.map(|note| note.fault).collect();
        if told.is_empty() {
            return schedule;
        }
        let kept = schedule.faults.iter().enumerate().filter(|(index, _)| !told.contains(index));
        schedule.faults = kept.map(|(_, timed)| timed.clone()).collect();
    }
}

/// Exports and imports what `seed` draws; returns how many faults came back, and of how many.
fn there_and_back(target: Target, file: &str, scenario: &Scenario, seed: u64) -> (usize, usize) {
    let drawn = Schedule::draw(scenario, seed);
    let by_address = matches!(target, Target::ChaosBlade | Target::Toxiproxy);
    let (options, given) = if by_address { called(scenario) } else { Default::default() };
    let timed = if by_address { in_seconds(drawn.clone()) } else { drawn.clone() };
    let schedule = sayable(target, scenario, timed, &options);
    if schedule.faults.is_empty() {
        return (0, drawn.faults.len());
    }
    let text = write(target, scenario, &schedule, &options).text;
    let tool = recognise(file, &text).unwrap_or_else(|| panic!("{target:?} {seed}: nobody's\n{text}"));
    let experiment = read(tool, &text, &given).unwrap_or_else(|problem| panic!("{seed}: {problem}\n{text}"));
    let wrong: Vec<_> = experiment
        .steps
        .iter()
        .filter(|step| step.remarks.iter().any(|remark| remark.severity == Severity::Error))
        .collect();
    assert!(wrong.is_empty(), "{target:?} {seed}: {wrong:#?}\n{text}");
    let back =
        onto(&experiment, scenario, &given).unwrap_or_else(|asked| panic!("{target:?} {seed}: {asked:?}\n{text}"));
    let (before, _) = deeds(scenario, &schedule);
    let (after, lost) = deeds(&back.scenario, &Schedule::draw(&back.scenario, 0));
    assert!(lost.is_empty(), "{lost:?}");
    let (before, after) = (meaning(&before), meaning(&after));
    let differ = || {
        let only = |a: &BTreeMap<String, Vec<(Span, Span)>>, b: &BTreeMap<String, Vec<(Span, Span)>>| {
            a.iter()
                .filter(|(key, value)| b.get(*key) != Some(value))
                .map(|(k, v)| format!("{k} {v:?}"))
                .collect::<Vec<_>>()
        };
        format!("before {:#?}\nafter {:#?}", only(&before, &after), only(&after, &before))
    };
    assert!(before == after, "{target:?} {seed}\n{}\n{text}", differ());
    (schedule.faults.len(), drawn.faults.len())
}

/// Sends schedules there and back; at least so many percent of the faults have to come back, the others have to be told.
fn comes_back(target: Target, file: &str, percent: usize) {
    let scenario = cluster();
    #[expect(clippy::disallowed_methods, reason = "whoever runs the test says how much it does")]
    let seeds = std::env::var("SEEDS").map_or(SEEDS, |seeds| seeds.parse().unwrap());
    let (mut back, mut all) = (0, 0);
    for seed in 0..seeds {
        let (came, drawn) = there_and_back(target, file, &scenario, seed);
        back += came;
        all += drawn;
    }
    assert!(back * 100 >= all * percent, "{target:?}: {back} of {all}");
}

// Most roles are known to nobody outside, most disks are not prepared, and a proxy does not know who connects.

#[test]
fn a_shell_script_says_what_the_schedule_says() {
    comes_back(Target::Shell, "x.sh", 40);
}

#[test]
fn chaos_mesh_is_told_what_the_schedule_says() {
    comes_back(Target::ChaosMesh, "x.yaml", 30);
}

#[test]
fn the_chaos_toolkit_is_told_what_the_schedule_says() {
    comes_back(Target::ChaosToolkit, "x.json", 40);
}

#[test]
fn pumba_is_told_what_the_schedule_says() {
    comes_back(Target::Pumba, "x.sh", 30);
}

#[test]
fn chaosblade_is_told_what_the_schedule_says() {
    comes_back(Target::ChaosBlade, "x.sh", 20);
}

#[test]
fn toxiproxy_is_told_what_the_schedule_says() {
    comes_back(Target::Toxiproxy, "x.sh", 0);
}

#[test]
fn what_a_tool_cannot_say_is_told() {
    let scenario = cluster();
    let schedule = Schedule::draw(&scenario, 3);
    for (word, target) in Target::WORDS {
        let exported = write(*target, &scenario, &schedule, &Options::default());
        let (deeds, roles) = deeds(&scenario, &schedule);
        let missing: BTreeSet<usize> =
            exported.notes.iter().filter(|note| note.missing).map(|note| note.fault).collect();
        let written: BTreeSet<usize> =
            deeds.iter().map(|deed| deed.fault).filter(|fault| !missing.contains(fault)).collect();
        assert!(missing.len() >= roles.len(), "{word}");
        assert_eq!(missing.len() + written.len(), schedule.faults.len(), "{word}: {:?}", exported.notes);
    }
}

#[test]
fn names_from_outside_stay_text() {
    let mut scenario = cluster();
    scenario.name = "x\nrm -rf /tmp/x".to_owned();
    let text = write(Target::Shell, &scenario, &Schedule::default(), &Options::default()).text;
    assert!(!text.lines().any(|line| line.starts_with("rm")), "{text}");
    assert_eq!(super::quoted("a'b"), "'a'\\''b'");
}

#[test]
fn a_name_for_a_broker_is_one_for_its_machine() {
    let scenario = cluster();
    let names = [("broker1".to_owned(), "kafka-0".to_owned())].into();
    let filled = Options { names, ..Options::default() }.filled(&scenario);
    assert_eq!((filled.name("kafka1.lon"), filled.name("kafka2.lon")), ("kafka-0", "kafka2.lon"));
}
