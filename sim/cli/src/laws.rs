//! `sim laws`: the list, and what there is to know of one.

use std::io::Write;

use clap::Args;
use faultline_invariants::{Law, NOT_JUDGED};
use faultline_scenario::nearest::hint;
use faultline_types::defect::Defect;

use super::args::Format;
use super::{Exit, Failure, defects, output};

/// `sim laws`.
#[derive(Debug, Args)]
pub struct LawsArgs {
    /// Explain this law: what breaks with it, where the rule comes from, and which known defects break it.
    pub law: Option<String>,
}

/// What the first letter of a law's name stands for, and what it means to an operator if such a law is broken.
const CONCERNS: &[(&str, &str, &str)] = &[
    ("J-", "what applications see", "An application lost, doubled or misread records that Kafka had promised to keep."),
    ("I-", "idempotent producers", "Retries left a gap or a copy in the log, although the producer is idempotent."),
    ("R-", "replication", "Replicas of a partition may part, or a leader may lack records that were acknowledged."),
    (
        "C-",
        "the controller and its metadata",
        "Brokers may act on what an old controller says, or on a state that nobody stored.",
    ),
    ("G-", "consumer groups", "Committed offsets, or the division of partitions among members, cannot be relied on."),
    (
        "Z-",
        "the ZooKeeper ensemble",
        "Servers may hold different histories, and whatever Kafka keeps there may be lost.",
    ),
    (
        "K-",
        "the metadata quorum of KRaft mode",
        "Controllers may follow different histories, and whatever the cluster knows of itself may be lost.",
    ),
    (
        "M-",
        "copies in another cluster",
        "Who fails over to the other cluster misses records, or reads more again than was expected.",
    ),
    (
        "L-",
        "coming back",
        "Faults are over, and the cluster does not recover by itself: somebody has to restart something.",
    ),
];

/// Prints every law with what it says and where it comes from, then those of the catalogue that are not judged; or one law.
///
/// # Errors
/// There is no such law, or the output cannot be written.
pub(super) fn laws(args: &LawsArgs) -> Result<Exit, Failure> {
    let mut out = output::report(Format::Text);
    if let Some(name) = &args.law {
        return explain(&mut out, &name.trim().to_uppercase());
    }
    for law in Law::ALL {
        writeln!(out, "{:<26} {}{}", law.label(), law.says(), other_id(*law))?;
        writeln!(out, "{:<26}   {}", "", law.source())?;
    }
    writeln!(out, "\nNot judged, and what it would need")?;
    for (name, needs) in NOT_JUDGED {
        writeln!(out, "{name:<26} {needs}")?;
    }
    Ok(Exit::Clean)
}

/// Names the id of a renamed invariant, which JSON and stored files keep.
fn other_id(law: Law) -> String {
    if law.name() == law.label() { String::new() } else { format!(" (id in JSON: {})", law.name()) }
}

fn explain(out: &mut impl Write, name: &str) -> Result<Exit, Failure> {
    if let Some((name, needs)) = NOT_JUDGED.iter().find(|(known, _)| *known == name) {
        writeln!(out, "{name} is not judged. It would need {needs}.")?;
        return Ok(Exit::Clean);
    }
    let Some(law) = Law::named(name) else {
        let near = hint(name, Law::ALL.iter().map(|law| law.label()));
        return Err(Failure::Input(format!("there is no law `{name}`{near}; `sim laws` names them all")));
    };
    let name = law.label();
    writeln!(out, "{name}: {}{}", law.says(), other_id(law))?;
    if let Some((_, concern, broken)) = CONCERNS.iter().find(|(prefix, ..)| name.starts_with(prefix)) {
        writeln!(out, "\nAbout       {concern}")?;
        writeln!(out, "If broken   {broken}")?;
    }
    writeln!(out, "Source      {}", law.source())?;
    let breaks = |defect: &&Defect| defect.facts().laws.contains(&law.name());
    let known: Vec<_> = Defect::ALL.iter().filter(breaks).collect();
    if !known.is_empty() {
        writeln!(out, "\nKnown defects that break it")?;
    }
    for defect in known {
        let facts = defect.facts();
        writeln!(out, "  {:<36} {}; fixed in: {}", facts.word, facts.ticket, facts.fixed_in)?;
        for scenario in defects::scenarios_about(*defect)? {
            writeln!(out, "  {:<36} sim run {scenario}", "")?;
        }
    }
    writeln!(out, "\nA run goes on past it with --known-breach {name}, past all laws with --keep-going.")?;
    Ok(Exit::Clean)
}

#[test]
fn every_law_can_be_explained() {
    for law in Law::ALL {
        let mut out = Vec::new();
        let done = explain(&mut out, law.name());
        let text = String::from_utf8(out).expect("text");
        assert!(matches!(done, Ok(Exit::Clean)) && text.contains("If broken"), "{}: {text}", law.name());
    }
    let Err(Failure::Input(error)) = explain(&mut Vec::new(), "Z-LEADERSHP") else { panic!("it is no law") };
    assert_eq!(error, "there is no law `Z-LEADERSHP`; did you mean `Z-LEADERSHIP`?; `sim laws` names them all");
}
