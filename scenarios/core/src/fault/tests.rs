//! Checks that the fault table agrees with the parser and the generator.

use std::collections::{BTreeMap, BTreeSet};

use faultline_types::observation::{FaultClass, StepClass};

use super::{Fault, Hits, Kind, Length};
use crate::Scenario;
use crate::chaos::{ChaosKind, ChaosProfile, Group, Needs};
use crate::operation::table::StepKind;

/// Parses an entry with these fields and returns all its errors as one string.
fn errors_of(kind: &Kind, fields: &str) -> String {
    let scenario = Scenario::library("two-clusters").unwrap().seen_from(Default::default());
    let text = format!("{{at: 1s, fault: {}{fields}}}", kind.word);
    let errors = crate::yaml::read_fault(&scenario, &text).err().unwrap_or_default();
    errors.iter().map(|error| format!("{}: {}\n", error.field, error.message)).collect()
}

#[test]
fn each_kind_reads_the_fields_that_its_row_lists() {
    for kind in Kind::ALL {
        for param in kind.params {
            let messages = errors_of(kind, &format!(", {}: x", param.name));
            assert!(!messages.contains(&format!("unknown field `{}`", param.name)), "{}: {messages}", kind.word);
        }
        let messages = errors_of(kind, ", nobody-asks: 1");
        let valid =
            messages.lines().find_map(|line| line.split_once("unknown field `nobody-asks`")?.1.split_once("valid: "));
        // Errors omit long lists of valid fields.
        let Some((_, valid)) = valid else {
            assert!(kind.params.len() > 12, "{}: {messages}", kind.word);
            continue;
        };
        let of_all: &[&str] = &["id", "at", "after", "for", "fault", "cluster"];
        let of_length: &[&str] = if kind.length == Length::Restart { &["restart_after", "restart-after"] } else { &[] };
        let of_victim: &[&str] = match kind.hits {
            Hits::Route => &["between", "from", "to", "direction", "ports"],
            Hits::Groups => &["groups", "shape", "hosts"],
            Hits::Host => &["host", "every"],
            Hits::Process => &["process", "every"],
            Hits::Servers | Hits::Cluster => &[],
        };
        let named = kind.params.iter().map(|param| param.name);
        let known: BTreeSet<&str> =
            [of_all, of_length, of_victim].into_iter().flatten().copied().chain(named).collect();
        let unnamed: Vec<&str> = valid.split(", ").filter(|field| !known.contains(field)).collect();
        // The parser reads `write` only to explain why it is unsupported.
        let excused = if kind.word == "slow-disk" { vec!["write"] } else { vec![] };
        assert_eq!(unnamed, excused, "the row of `{}` leaves these out", kind.word);
    }
}

#[test]
fn kind_names_are_unique() {
    let mut seen = BTreeSet::new();
    for kind in Kind::ALL {
        for word in [kind.word].iter().chain(kind.aliases) {
            assert!(seen.insert(*word), "{word}");
            assert_eq!(Kind::named(word).map(|kind| kind.word), Some(kind.word));
        }
        assert!(!kind.does.is_empty() && !kind.does.contains(['\n', '|']), "{}", kind.word);
    }
}

/// Generates faults of this kind in a scenario that meets its prerequisite.
fn generated_faults(kind: ChaosKind) -> Vec<Fault> {
    let library = |name| Scenario::library(name).unwrap();
    let scenario = match kind.needs() {
        Needs::Mirrors => library("mirror-wan-cut"),
        Needs::Voters => library("two-of-five-controllers-lost"),
        Needs::Upgrade => library("kraft-stretch-cluster"),
        Needs::Coordinators | Needs::Transactions => crate::yaml::transaction_tests::pipeline(),
        _ => library("stretch-cluster"),
    };
    let weights = [(kind, 1)].into_iter().collect();
    let profile = ChaosProfile { faults: (1, 1), weights, ..ChaosProfile::default() };
    (0..20).flat_map(|seed| profile.draw(&scenario, seed)).map(|planned| planned.fault).collect()
}

#[test]
fn faults_are_generated_by_the_kinds_that_their_rows_name() {
    let mut by_word: BTreeMap<&str, (&[ChaosKind], BTreeSet<ChaosKind>)> = BTreeMap::new();
    for kind in ChaosKind::ALL {
        let is_compound =
            kind.groups().iter().any(|(group, _)| *group == Group::Stories) || *kind == ChaosKind::RoughRebalance;
        for fault in generated_faults(*kind) {
            let named = fault.drawn_as();
            // A compound fault consists of faults of other kinds.
            assert!(is_compound || named.contains(kind), "{kind:?} draws {fault:?}");
            by_word.entry(fault.word()).or_insert((named, BTreeSet::new())).1.insert(*kind);
        }
    }
    for (word, (named, by)) in &by_word {
        let missing: Vec<_> = named.iter().filter(|kind| !by.contains(kind)).collect();
        assert!(missing.is_empty(), "{missing:?} never draw `{word}`, as its row says");
    }
    let written: BTreeSet<&str> = Kind::ALL.iter().map(|kind| kind.word).collect();
    let never: Vec<&str> = written.into_iter().filter(|word| !by_word.contains_key(word)).collect();
    // These are shorthands for a cut or an impairment, one-off operator actions, or added by a campaign.
    let others = [
        "corrupt",
        "delay",
        "duplicate",
        "fail-back",
        "fail-over",
        "loss",
        "rate",
        "reconfigure",
        "redirect",
        "refuse",
        "reorder",
        "slot",
        "stall-threads",
        "start",
    ];
    assert_eq!(never, others, "seeds never draw these");
}

#[test]
fn every_word_of_a_fault_or_step_has_a_class() {
    for kind in Kind::ALL {
        assert!(!matches!(FaultClass::of(kind.word), FaultClass::Unknown | FaultClass::Step(_)), "{}", kind.word);
    }
    // Only observations have these two.
    assert_eq!(["one-way-cut", "disk-rate"].map(FaultClass::of), ["cut", "limit-disk"].map(FaultClass::of));

    let steps = BTreeSet::from_iter(StepKind::ALL.iter().map(|kind| StepClass::of(kind.word).expect(kind.word)));
    assert_eq!(steps.len(), StepKind::ALL.len());
}
