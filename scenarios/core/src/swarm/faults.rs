//! Generates the chaos profile of a configuration: fault kinds, counts,
//! durations and severities.

use faultline_types::random::Random;
use faultline_types::time::Span;

use super::Profile;
use crate::chaos::{ChaosKind, ChaosProfile, Group, Weights};
use crate::scenario::Scenario;
use crate::units::Share;

/// RNG stream for a configuration's chaos profile.
pub(super) const STREAM: u64 = 0;

/// Maximum number of compound faults in a configuration that has no other kinds.
const MAX_COMPOUND_FAULTS: u32 = 3;

/// Maximum number of faults in a schedule with operations.
const MAX_FAULTS_WITH_OPERATIONS: u32 = 6;
/// Maximum number of faults in a schedule of [`Profile::Applications`]. Under more, few transactions would even begin.
const MAX_FAULTS_OF_APPLICATIONS: u32 = 8;
/// Number of operations in a schedule of [`Profile::Operations`].
const OPERATIONS: (u32, u32) = (1, 3);

/// Returns all kinds in the profile that the scenario supports.
pub(super) fn every_kind(profile: Profile, scenario: &Scenario) -> Weights {
    let all = match profile {
        Profile::Wan => Group::Wan.kinds(),
        Profile::Disk => Group::Disk.kinds(),
        Profile::Clock => Group::Clock.kinds(),
        Profile::Flap => Group::Flap.kinds(),
        Profile::Everything | Profile::Operations => {
            of([Group::Wan, Group::Machines, Group::Disk, Group::Clock, Group::Stories, Group::Mirrors])
        }
        Profile::Applications => {
            of([Group::Wan, Group::Machines, Group::Disk, Group::Clock, Group::Stories, Group::Applications])
        }
    };
    all.into_iter().filter(|(kind, _)| kind.is_possible(scenario)).collect()
}

/// Concatenates the kinds of several groups.
fn of<const N: usize>(groups: [Group; N]) -> Vec<(ChaosKind, u32)> {
    groups.into_iter().flat_map(Group::kinds).collect()
}

/// Picks the candidate fault kinds of a configuration, with their weights. With sixty kinds enabled, any two would
/// rarely occur together, so most configurations of the `everything` profile use only related kinds.
fn kinds(profile: Profile, random: &mut Random) -> Vec<(ChaosKind, u32)> {
    let mut kinds = match profile {
        Profile::Wan => Group::Wan.kinds(),
        Profile::Disk => Group::Disk.kinds(),
        Profile::Clock => Group::Clock.kinds(),
        Profile::Flap => Group::Flap.kinds(),
        Profile::Everything | Profile::Operations => match random.weighted(&[32, 18, 8, 12, 30]) {
            0 => of([Group::Wan, Group::Machines, Group::Disk, Group::Clock, Group::Stories]),
            1 => Group::Control.kinds(),
            2 => Group::Wan.kinds(),
            4 => Group::Stories.kinds(),
            _ => of([Group::Machines, Group::Disk]),
        },
        Profile::Applications => match random.weighted(&[68, 14, 9, 9]) {
            0 => Group::Applications.kinds(),
            1 => of([Group::Applications, Group::Wan, Group::Machines]),
            2 => of([Group::Applications, Group::Stories]),
            _ => of([Group::Applications, Group::Machines, Group::Disk, Group::Clock]),
        },
    };
    kinds.sort_by_key(|(kind, weight)| (*kind, std::cmp::Reverse(*weight)));
    kinds.dedup_by_key(|(kind, _)| *kind);
    kinds
}

/// Generates a chaos profile for a configuration.
pub(super) fn generate(profile: Profile, has_steps: bool, scenario: &Scenario, random: &mut Random) -> ChaosProfile {
    let mut kinds = kinds(profile, random);
    let migrates = profile == Profile::Operations && scenario.cluster.kafka.migrates();
    if migrates {
        kinds = super::migration::kinds();
        kinds.sort_by_key(|(kind, weight)| (*kind, std::cmp::Reverse(*weight)));
        kinds.dedup_by_key(|(kind, _)| *kind);
    }
    if matches!(profile, Profile::Everything | Profile::Operations) {
        kinds.extend(Group::Mirrors.kinds());
    }
    kinds.retain(|(kind, _)| kind.is_possible(scenario));
    if kinds.is_empty() {
        // A single site has no WAN, so fall back to host-level network faults.
        kinds = vec![(ChaosKind::Isolate, 1), (ChaosKind::PairCut, 1)];
    }
    // Several log directories matter only when one of them fails.
    let has_jbod = scenario.cluster.kafka.brokers.iter().any(|broker| broker.config.log_dirs.paths().len() > 1);
    let fails_dirs = has_jbod && every_kind(profile, scenario).of(ChaosKind::FailDisk) > 0 && !migrates;
    let always = *random.pick(&kinds);
    // Enable each kind with a probability of at most 1/2, so that kinds do not mask each other. Bugs that need the same
    // kind two or three times show up when few other kinds are enabled.
    let one_of = *random.pick(&[2, 5, 12]);
    let mut on: Weights = kinds.into_iter().filter(|_| random.chance(1, one_of)).collect();
    if on.is_empty() {
        on = [always].into_iter().collect();
    }
    if fails_dirs && random.chance(1, 2) {
        on = on.iter().chain([(ChaosKind::FailDisk, 20)]).collect();
    }
    let short = profile == Profile::Flap;
    let max_faults = random.log_uniform(if short { 4 } else { 3 }, if short { 30 } else { 24 }) as u32;
    // A compound fault already has several parts, and is easiest to understand on its own.
    let only_compound = on.iter().all(|(kind, _)| kind.groups().iter().any(|(group, _)| *group == Group::Stories));
    let has_operations = has_steps && scenario.cluster.has_kafka();
    // Under many faults, most steps would simply time out.
    let max_faults = if has_operations { max_faults.min(MAX_FAULTS_WITH_OPERATIONS) } else { max_faults };
    let max_faults =
        if profile == Profile::Applications { max_faults.min(MAX_FAULTS_OF_APPLICATIONS) } else { max_faults };
    ChaosProfile {
        operations: if migrates {
            (0, 1)
        } else if has_operations {
            OPERATIONS
        } else {
            (0, 0)
        },
        faults: (1, if only_compound { max_faults.min(MAX_COMPOUND_FAULTS) } else { max_faults }),
        lengths: lengths(short, scenario.phases.faults, random),
        loss: loss(random),
        delay: spread((Span::from_ms(20), Span::from_secs(8)), random),
        disk_latency: spread((Span::from_ms(2), Span::from_secs(15)), random),
        stretch: stretch(scenario.phases.faults, random),
        victims: victims(random),
        weights: on,
    }
}

/// In two configurations out of three, confines faults to a window of 1 to 60 s.
fn stretch(phase: Span, random: &mut Random) -> Option<(Span, Span)> {
    let close = random.chance(2, 3);
    close.then(|| (Span::from_secs(1).min(phase), Span::from_secs(60).min(phase)))
}

/// In two configurations out of three, confines a schedule's faults to a few processes.
fn victims(random: &mut Random) -> Option<(u32, u32)> {
    [None, Some((1, 2)), Some((1, 4))][random.weighted(&[1, 1, 1])]
}

/// Picks the range of fault durations. Outages about as long as a timeout often break clusters, so the range varies by
/// orders of magnitude between configurations.
fn lengths(short: bool, phase: Span, random: &mut Random) -> (Span, Span) {
    let (low, high) = match if short { 0 } else { random.weighted(&[20, 25, 25, 30]) } {
        0 => (Span::from_ms(50), Span::from_secs(8)),
        1 => (Span::from_secs(2), Span::from_secs(30)),
        2 => (Span::from_secs(15), Span::from_secs(90)),
        _ => (Span::from_ms(100), Span::from_secs(120)),
    };
    let high = high.min(phase);
    (low.min(high), high)
}

/// Picks a log-uniform subrange, in whole milliseconds.
fn spread((low, high): (Span, Span), random: &mut Random) -> (Span, Span) {
    let mut draw = || Span::from_ms(random.log_uniform(low.as_ms().max(1), high.as_ms().max(1)));
    let (a, b) = (draw(), draw());
    (a.min(b), a.max(b))
}

/// Picks a range of packet loss rates, in whole percent.
fn loss(random: &mut Random) -> (Share, Share) {
    let mut draw = || Share::from_ppm(random.log_uniform(1, 60) as u32 * 10_000);
    let (a, b) = (draw(), draw());
    if a < b { (a, b) } else { (b, a) }
}
