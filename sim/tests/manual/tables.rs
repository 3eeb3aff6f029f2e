//! The generated tables of commands, invariants and known bugs.

use clap::CommandFactory;
use faultline_audit::catalog::{self, Class};
use faultline_types::defect::description;
use models::defect::{Defect, System};
use models::invariants::{Invariant, NOT_CHECKED};
use sim::cli::args::Cli;

use super::made;

/// Appends a table row for each visible leaf command.
fn commands(command: &clap::Command, typed: &str, table: &mut String) {
    let typed = format!("{typed} {}", command.get_name()).trim().to_owned();
    let inner: Vec<_> = command.get_subcommands().filter(|inner| !inner.is_hide_set()).collect();
    if inner.is_empty() {
        let places = command.get_positionals().filter(|place| !place.is_hide_set()).map(|place| {
            let name = place.get_value_names().map_or_else(|| place.get_id().to_string(), |names| names[0].to_string());
            let name = name.to_uppercase().replace('|', "\\|");
            let name = if place.is_required_set() { name } else { format!("[{name}]") };
            if matches!(place.get_action(), clap::ArgAction::Append) {
                format!(" {name}...")
            } else {
                format!(" {name}")
            }
        });
        let about = command.get_about().map(ToString::to_string).unwrap_or_default().replace('|', "\\|");
        *table += &format!("| `{typed}{}` | {about} |\n", places.collect::<String>());
    }
    inner.into_iter().for_each(|inner| commands(inner, &typed, table));
}

#[test]
fn the_table_of_commands_matches_the_program() {
    let mut table = "| command | what it does |\n|---|---|\n".to_owned();
    commands(&Cli::command(), "", &mut table);
    made::assert_generated("reference/commands.md", "commands", &table);
}

/// Formats a row of a Markdown table.
fn row(cells: &[&str]) -> String {
    let cells: Vec<_> = cells.iter().map(|cell| cell.replace('|', "\\|")).collect();
    format!("| {} |\n", cells.join(" | "))
}

#[test]
fn the_list_of_findings_matches_the_program() {
    let mut text = String::new();
    for class in catalog::all().chunk_by(|one, other| one.class.title() == other.class.title()) {
        // These have pages of their own.
        if matches!(class[0].class, Class::Invariant(_) | Class::Bug(_)) {
            continue;
        }
        text += &format!("\n## {}\n\n| id | severity | meaning |\n|---|---|---|\n", class[0].class.title());
        for entry in class {
            text += &row(&[&format!("`{}`", entry.id), &entry.severity.to_string(), &entry.text]);
        }
    }
    made::assert_generated("reference/findings.md", "findings", &text);
}

/// The prefixes of invariant ids, each with the heading of its section.
const FAMILIES: &[(&str, &str)] = &[
    ("J-", "Client-visible guarantees"),
    ("I-", "Idempotent producers"),
    ("T-", "Transactions"),
    ("G-", "Consumer groups"),
    ("R-", "Replication"),
    ("C-", "The controller"),
    ("K-", "The KRaft quorum"),
    ("Z-", "ZooKeeper"),
    ("M-", "MirrorMaker 2"),
    ("O-", "Operator steps"),
    ("L-", "Liveness"),
];

#[test]
fn the_list_of_invariants_matches_the_program() {
    let mut text = format!("There are {} invariants.\n", Invariant::ALL.len());
    let mut listed = 0;
    for (prefix, heading) in FAMILIES {
        text += &format!("\n## {heading}\n\n| id | statement | source |\n|---|---|---|\n");
        for invariant in Invariant::ALL.iter().filter(|invariant| invariant.label().starts_with(prefix)) {
            let mut id = format!("`{}`", invariant.label());
            if invariant.name() != invariant.label() {
                id += &format!(" (`{}` in JSON)", invariant.name());
            }
            text += &row(&[&id, invariant.description(), invariant.source()]);
            listed += 1;
        }
    }
    assert_eq!(listed, Invariant::ALL.len(), "a prefix is missing from FAMILIES");
    text += "\n## Not checked\n\n| id | checking would need |\n|---|---|\n";
    for (id, needs) in NOT_CHECKED {
        text += &row(&[&format!("`{id}`"), needs]);
    }
    made::assert_generated("reference/invariants.md", "invariants", &text);
}

fn known_bug(defect: Defect) -> String {
    let info = defect.facts();
    let mut description = description(defect);
    if !info.ticket.split(", ").all(|ticket| description.contains(ticket)) {
        description += &format!(" ({})", info.ticket);
    }
    let invariant = info.laws.first().map(|id| format!("`{id}`")).unwrap_or_default();
    row(&[&format!("`{defect}`"), &description, info.since.unwrap_or_default(), info.fixed_in, &invariant])
}

#[test]
fn the_list_of_known_bugs_matches_the_program() {
    let mut text = format!("There are {} known bugs.\n", Defect::ALL.len());
    for system in [System::Kafka, System::ZooKeeper] {
        text += &format!("\n## {system:?}\n\n");
        text += "| name | description | since | fixed in | invariant |\n|---|---|---|---|---|\n";
        text.extend(Defect::ALL.iter().copied().filter(|defect| defect.facts().system == system).map(known_bug));
    }
    made::assert_generated("reference/known-bugs.md", "known bugs", &text);
}
