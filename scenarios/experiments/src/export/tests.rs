use std::collections::{BTreeMap, BTreeSet};

use faultline_scenario::chaos::ChaosProfile;
use faultline_scenario::fault::{Fault, HostSelector, Mode, Place, Ports, Route};
use faultline_scenario::library;
use faultline_scenario::netem::{Distribution, Netem};
use faultline_scenario::scenario::Scenario;
use faultline_scenario::schedule::{Planned, Schedule};
use faultline_scenario::units::Share;
use faultline_types::id::HostId;
use faultline_types::time::Span;

use super::{Does, Exported, Options, ResolvedFault, Target, deeds, write};
use crate::{Given, Severity, onto, read, recognise};

/// Number of schedules to round-trip for each tool, unless the variable `SEEDS` is set.
const SEEDS: u64 = 20;

fn cluster() -> Scenario {
    let entry = library::find("stretch-cluster").unwrap();
    let scenario = entry.scenario().unwrap();
    Scenario { faults: Vec::new(), chaos: Some(ChaosProfile::default()), ..scenario }
}

/// Merges overlapping intervals: a second cut of the same packets adds nothing.
fn merge_intervals(mut times: Vec<(Span, Span)>) -> Vec<(Span, Span)> {
    times.sort_unstable();
    let mut merge_intervals: Vec<(Span, Span)> = Vec::new();
    for (at, end) in times {
        match merge_intervals.last_mut().filter(|last| at <= last.1) {
            Some(last) => last.1 = last.1.max(end),
            None => merge_intervals.push((at, end)),
        }
    }
    merge_intervals
}

/// Removes settings that have no effect, such as a correlation without jitter or a cell size without a rate.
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

/// Returns the intervals of each effect on each target, regardless of which faults cause it.
fn meaning(resolved_faults: &[ResolvedFault]) -> BTreeMap<String, Vec<(Span, Span)>> {
    let mut all: BTreeMap<String, Vec<(Span, Span)>> = BTreeMap::new();
    let mut add = |text: String, resolved_fault: &ResolvedFault| {
        // An instantaneous fault has no separate end.
        let momentary = ["ResetConnections", "DeleteController", "Restart"].iter().any(|word| text.contains(word));
        all.entry(text)
            .or_default()
            .push((resolved_fault.at, if momentary { resolved_fault.at } else { resolved_fault.end }));
    };
    for resolved_fault in resolved_faults {
        match &resolved_fault.does {
            Does::Packets { pairs, fault } => {
                let ports = super::resolved::ports(fault);
                // Ports on either side match, so each side and port may become a separate fault.
                let src = ports.src.iter().map(|port| Ports { src: vec![*port], ..Ports::default() });
                let dst = ports.dst.iter().map(|port| Ports { dst: vec![*port], ..Ports::default() });
                let mut each: Vec<Ports> = src.chain(dst).collect();
                if each.is_empty() {
                    each.push(Ports::default());
                }
                for ports in each {
                    let fault = plain(fault.with_route(|route| *route = Route { ports, ..Route::default() }));
                    let both_ends = matches!(fault, Fault::ResetConnections(_));
                    // Both ends of a connection are reset, whichever sent first.
                    let pair = |(a, b): &(HostId, HostId)| if both_ends { (*a.min(b), *a.max(b)) } else { (*a, *b) };
                    pairs.iter().for_each(|one| add(format!("{:?} {fault:?}", pair(one)), resolved_fault));
                }
            }
            Does::Process { process, fault } => add(format!("{process:?} {fault:?}"), resolved_fault),
            Does::Host { host, fault } => add(format!("{host:?} {fault:?}"), resolved_fault),
            Does::Operator(fault) => add(format!("{fault:?}"), resolved_fault),
        }
    }
    all.into_iter().map(|(what, times)| (what, merge_intervals(times))).collect()
}

/// Rounds the schedule up to whole seconds, which some tools require.
fn in_seconds(mut schedule: Schedule) -> Schedule {
    let rounded = |span: Span| Span::from_secs(span.as_ns().div_ceil(1_000_000_000));
    for timed in &mut schedule.faults {
        (timed.at, timed.duration) = (rounded(timed.at), rounded(timed.duration));
    }
    schedule
}

/// Names hosts by IP address, as some tools require, and returns the mapping in both directions.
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

/// Returns the schedule without the faults that the export skips or approximates.
fn exactly_exportable(target: Target, scenario: &Scenario, mut schedule: Schedule, options: &Options) -> Schedule {
    loop {
        let reported = write(target, scenario, &schedule, options).notes;
        // Two kinds of approximation still round-trip: any in a script that embeds its exact list of faults, and
        // caveats about the tool that do not change the output.
        let is_listed = matches!(target, Target::Shell | Target::ChaosToolkit);
        let is_caveat = |why: &str| {
            [super::DEFAULT_QUEUE, "assumes that", "`rate` needs"].iter().any(|start| why.starts_with(start))
        };
        let reported = reported.iter().filter(|note| note.missing || !(is_listed || is_caveat(&note.why)));
        let reported: BTreeSet<usize> = reported.map(|note| note.fault).collect();
        if reported.is_empty() {
            return schedule;
        }
        let kept = schedule.faults.iter().enumerate().filter(|(index, _)| !reported.contains(index));
        schedule.faults = kept.map(|(_, timed)| timed.clone()).collect();
    }
}

/// Exports and re-imports the schedule of `seed`. Returns the number of faults that round-trip, and the total.
fn round_trip(target: Target, file: &str, scenario: &Scenario, seed: u64) -> (usize, usize) {
    let generated = Schedule::draw(scenario, seed);
    let by_address = target == Target::ChaosBlade;
    let (options, given) = if by_address { called(scenario) } else { Default::default() };
    let timed = if by_address { in_seconds(generated.clone()) } else { generated.clone() };
    let schedule = exactly_exportable(target, scenario, timed, &options);
    if schedule.faults.is_empty() {
        return (0, generated.faults.len());
    }
    let text = write(target, scenario, &schedule, &options).text;
    let tool = recognise(file, &text).unwrap_or_else(|| panic!("{target:?} {seed}: format not recognised\n{text}"));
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
    (schedule.faults.len(), generated.faults.len())
}

/// Asserts that at least `percent` of the faults round-trip. The others must have a note.
fn assert_round_trips(target: Target, file: &str, percent: usize) {
    let scenario = cluster();
    #[expect(clippy::disallowed_methods, reason = "the number of seeds is set from outside")]
    let seeds = std::env::var("SEEDS").map_or(SEEDS, |seeds| seeds.parse().unwrap());
    let mut back = 0;
    let mut all = 0;
    for seed in 0..seeds {
        let (came, generated) = round_trip(target, file, &scenario, seed);
        back += came;
        all += generated;
    }
    assert!(back * 100 >= all * percent, "{target:?}: {back} of {all}");
}

// The required percentages are low, because most roles are only known at run time and most disks are not prepared for
// faults.

#[test]
fn a_shell_export_round_trips() {
    assert_round_trips(Target::Shell, "x.sh", 40);
}

#[test]
fn a_chaos_mesh_export_round_trips() {
    assert_round_trips(Target::ChaosMesh, "x.yaml", 30);
}

#[test]
fn a_chaos_toolkit_export_round_trips() {
    assert_round_trips(Target::ChaosToolkit, "x.json", 40);
}

#[test]
fn a_pumba_export_round_trips() {
    assert_round_trips(Target::Pumba, "x.sh", 30);
}

#[test]
fn a_chaosblade_export_round_trips() {
    assert_round_trips(Target::ChaosBlade, "x.sh", 20);
}

/// A proxy affects every client of one port, so Toxiproxy only approximates faults and none of them round-trips.
#[test]
fn toxiproxy_gets_a_toxic_for_each_fault_that_it_can_express() {
    let scenario = cluster();
    let broker = Place::Host(HostSelector::Host(scenario.cluster.kafka.brokers[0].host));
    let route = || Route { from: vec![broker], ..Route::default() };
    let impair = |netem| Fault::Impair { route: route(), netem };
    for (fault, toxic) in [
        (impair(Netem::delay(Span::from_ms(100))), Some("-t latency -a latency=100 -a jitter=0")),
        (impair(Netem { rate: Some(8_000_000), ..Netem::default() }), Some("-t bandwidth -a rate=1000")),
        (Fault::Cut { route: route(), mode: Mode::Silent }, Some("-t timeout -a timeout=0")),
        (Fault::Cut { route: route(), mode: Mode::Reset }, Some("-t reset_peer -a timeout=0")),
        (Fault::ResetConnections(route()), Some("-t reset_peer -a timeout=0")),
        (impair(Netem::loss(Share::from_ppm(100_000))), None),
    ] {
        let schedule = Schedule::new(vec![Planned::new(Span::ZERO, Span::from_secs(10), fault)]);
        let Exported { text, notes } = write(Target::Toxiproxy, &scenario, &schedule, &Options::default());
        assert_eq!(notes.iter().any(|note| note.missing), toxic.is_none(), "{notes:?}");
        let Some(toxic) = toxic else {
            assert!(!text.contains("toxic add"), "{text}");
            continue;
        };
        let add = format!("toxiproxy-cli toxic add --downstream -n fault-1-down {toxic} broker1");
        let remove = "toxiproxy-cli toxic remove -n fault-1-down broker1";
        assert!(text.ends_with(&format!("{add}\nsleep 10\n{remove}\n")), "{text}");
    }
}

#[test]
fn faults_that_a_tool_cannot_express_are_reported() {
    let scenario = cluster();
    let schedule = Schedule::draw(&scenario, 3);
    for (word, target) in Target::WORDS {
        let exported = write(*target, &scenario, &schedule, &Options::default());
        let (resolved_faults, roles) = deeds(&scenario, &schedule);
        let missing: BTreeSet<usize> =
            exported.notes.iter().filter(|note| note.missing).map(|note| note.fault).collect();
        let written: BTreeSet<usize> = resolved_faults
            .iter()
            .map(|resolved_fault| resolved_fault.fault)
            .filter(|fault| !missing.contains(fault))
            .collect();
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

#[test]
fn steps_and_faults_of_standby_brokers_are_reported_as_skipped() {
    let text = "base: three-zones\ntopology: {hosts: {spare: {site: zone-a}}}\n\
                cluster: {kafka: {brokers: {9: {host: spare, begins: by-hand}}}}\n\
                schedule: {faults: [{at: 9s, for: 5s, fault: kill, process: broker9}], steps: [{step: add-broker, broker: 9}]}";
    let scenario = Scenario::parse("runbook.yaml", text).unwrap();
    for (word, target) in Target::WORDS {
        let notes = write(*target, &scenario, &Schedule::draw(&scenario, 0), &Options::default()).notes;
        assert!(notes.len() == 2 && notes.iter().all(|it| it.missing && it.why.contains("operator's step")), "{word}");
    }
}
