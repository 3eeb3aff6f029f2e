//! Renders an audit as an HTML page.

use faultline_analysis::timeline::{about, many};
use faultline_audit_core::analysis::{Affected, Weakness};
use faultline_audit_core::classes::{Class, Fate, Loss};
use faultline_audit_core::layout::voters;
use faultline_report::html::audit::{self, Entry, Page, Part, PartitionRow, Site};
use faultline_report::html::sheet::{Cell, Grid, Row, Tone};
use faultline_types::options::OptionValue as _;
use faultline_types::time::Span;

use super::report::{Cluster, Report, Rows, Stage};
use super::sections::{COMMANDS, Section};

/// The headline of an audit without runs.
pub(super) const NOT_SIMULATED: &str = "the failures have yet to be simulated";

/// Renders what is known of an audit as one HTML file.
pub fn html(report: &Report) -> String {
    let has_runs = report.stage != Stage::Analysed;
    let mut parts = Vec::new();
    for cluster in &report.clusters {
        parts.push(topology(cluster, has_runs));
        let mut sections = if has_runs || report.is_withheld() { report.sections(cluster, true) } else { Vec::new() };
        // The reader wants the fix's commands before the long tables.
        let is_fix = |section: &mut Section| match section {
            Section::List(_, rows) => rows.iter().any(|(label, _)| *label == "Change"),
            Section::Table(_) => false,
        };
        parts.extend(sections.extract_if(.., is_fix).map(part));
        if has_runs {
            parts.extend([Part::Grid(classes(cluster)), partitions(cluster)]);
        }
        parts.extend(sections.into_iter().map(part));
    }

    if !report.remarks.is_empty() {
        parts.push(Part::List {
            title: "Input".to_owned(),
            entries: entries(vec![("Remarks", report.remarks.clone())]),
        });
    }

    let ((badge, headline), rows) = match report.stage {
        Stage::Analysed if report.is_withheld() => (report.lead(), Vec::new()),
        Stage::Analysed => ((audit::PENDING, NOT_SIMULATED.to_owned()), Vec::new()),
        Stage::Simulated => (report.lead(), report.simulated(false)),
        Stage::Complete => (report.lead(), [report.simulated(false), report.advice()].concat()),
    };
    audit::html(&Page {
        title: format!("Audit of {}", report.title),
        badge,
        headline,
        clean: report.meets_goal() && report.violations() == 0 && report.denied().is_empty(),
        entries: entries([report.analysed(), rows].concat()),
        parts,
        commands: report.commands.clone(),
    })
}

pub(super) fn part(section: Section) -> Part {
    match section {
        Section::List(title, rows) => Part::List { title, entries: entries(rows) },
        Section::Table(grid) => Part::Grid(grid),
    }
}

/// Converts labelled lines, and drops the labels without any.
pub fn entries(rows: Rows) -> Vec<Entry> {
    let rows = rows.into_iter().filter(|(_, lines)| !lines.is_empty());
    rows.map(|(label, lines)| Entry { label, lines, is_code: COMMANDS.contains(&label) }).collect()
}

pub(super) fn topology(cluster: &Cluster, has_runs: bool) -> Part {
    let scenario = &cluster.subject.scenario;
    let topology = &scenario.topology;
    let site = |id| {
        let name = topology.site_name(id);
        let brokers = cluster.analysis.layout.brokers.iter().filter(|(_, site)| **site == id);
        let voters = voters(scenario).into_iter().filter(|(_, host)| topology.site_name_of(*host) == name);
        let links = topology.links.iter().filter(|link| link.from == id && link.to != id);
        let mut runs = cluster.matrix.outcomes.iter().zip(&cluster.matrix.losses);
        let is_needed = cluster.subject.relies_on_mirror
            || cluster.analysis.findings.iter().any(|weakness| weakness.losses.contains(&Loss::Site(id)))
            || runs.any(|(outcome, loss)| *loss == Some(Loss::Site(id)) && outcome.meets_goal == Some(false));
        Site {
            name: name.to_owned(),
            brokers: brokers.map(|(id, _)| id.0).collect(),
            voters: voters.map(|(id, _)| id).collect(),
            links: links
                .map(|link| format!("{} to {}", about(link.netem.delay), topology.site_name(link.to)))
                .collect(),
            // Only the runs can show that the cluster does without a site.
            is_needed: if is_needed || has_runs { Some(is_needed) } else { None },
        }
    };

    let voters = if scenario.is_kraft() { "Controllers" } else { "ZooKeeper servers" };
    Part::Sites { title: cluster.labelled("Topology"), voters, sites: topology.site_ids().map(site).collect() }
}

fn fate(cluster: &Cluster, class: &Class, loss: Loss) -> Option<&'static str> {
    match class.shape.fate(loss) {
        Fate::Offline => Some("offline"),
        Fate::BelowMinIsr => Some("below min ISR"),
        _ if cluster.analysis.stops_controller(loss) => Some("no failover"),
        Fate::LosesWrites => Some("can lose records"),
        Fate::Survives => None,
    }
}

fn describe(cluster: &Cluster, class: &Class) -> String {
    let shape = &class.shape;
    let name = |site| Loss::Site(site).name(&cluster.subject);
    let observers =
        shape.observers.iter().map(|(site, count)| format!("{} in {}", many(*count as u64, "observer"), name(*site)));
    let sites = shape.replicas.iter().map(|(site, count)| format!("{count} in {}", name(*site))).chain(observers);
    let unclean = if shape.is_unclean { ", unclean elections" } else { "" };
    format!("{}; min ISR {}, acks={}{unclean}", Vec::from_iter(sites).join(", "), shape.min_isr, shape.acks.show())
}

fn classes(cluster: &Cluster) -> Grid {
    let head = cluster.analysis.losses.iter().map(|loss| format!("without {}", loss.name(&cluster.subject))).collect();
    let rows = class_rows(cluster).into_iter().map(|(_, row)| row).collect();
    Grid { title: cluster.labelled("Partition classes by failure"), corner: "class", head, rows }
}

/// Returns the row of each class with the class's index, those at risk first.
pub(super) fn class_rows(cluster: &Cluster) -> Vec<(usize, Row)> {
    let losses = &cluster.analysis.losses;
    let mut rows = Vec::new();
    for (index, class) in cluster.analysis.classes.iter().enumerate() {
        let name = Affected::of(index, class).text(&cluster.subject);
        let cells = losses.iter().map(|loss| class_cell(cluster, index, *loss)).collect();
        rows.push((index, Row { name, about: describe(cluster, class), cells }));
    }
    rows.sort_by_key(|(_, row)| row.cells.iter().all(|cell| cell.tone == Tone::Good));
    rows
}

/// Shows the analysed fate of the class with this index, above the result of its worst run.
fn class_cell(cluster: &Cluster, index: usize, loss: Loss) -> Cell {
    let measured = cluster.matrix.measured(index, loss);
    let run = match measured {
        None => "not simulated".to_owned(),
        Some(run) if run.lost_records > 0 => {
            format!("{} lost (seed {})", many(run.lost_records, "record"), run.seed)
        }
        Some(run) if run.is_blocked => format!("writes stopped (seed {})", run.seed),
        Some(run) if run.write_outage_ns == Span::ZERO => "no stall".to_owned(),
        Some(run) => format!("writes stalled for {}", about(run.write_outage_ns)),
    };

    let has_failed = measured.is_some_and(|run| run.is_blocked || run.lost_records > 0);
    let harm = fate(cluster, &cluster.analysis.classes[index], loss).or(has_failed.then_some("failed in a run"));
    let tone = if harm.is_some() { Tone::Bad } else { Tone::Good };
    Cell { text: format!("{}\n{run}", harm.unwrap_or("survives")), tone, ..Cell::default() }
}

fn partitions(cluster: &Cluster) -> Part {
    let Cluster { subject, analysis, .. } = cluster;
    let mut classes = Vec::new();
    let mut rows = Vec::new();
    for (index, class) in analysis.classes.iter().enumerate() {
        let harm = |loss: &Loss| Some(format!("{} without {}", fate(cluster, class, *loss)?, loss.name(subject)));
        classes.push((describe(cluster, class), Vec::from_iter(analysis.losses.iter().filter_map(harm)).join("; ")));
        for member in &class.members {
            let topic = &subject.census.topics[member.topic];
            let concerns = |weakness: &&Weakness| {
                let Some(numbers) = weakness.affected.topics.get(&member.topic) else { return false };
                member.partition.is_none_or(|number| numbers.binary_search(&number).is_ok())
            };
            let today = cluster.current().find(concerns).map_or("", |weakness| weakness.problem.id());
            let replicas = member.partition.iter().flat_map(|number| &topic.placement[*number].replicas);
            rows.push(PartitionRow(member.topic, member.partition, index, replicas.map(|id| id.0).collect(), today));
        }
    }

    rows.sort_by_key(|PartitionRow(topic, number, class, _, today)| {
        (today.is_empty(), classes[*class].1.is_empty(), *topic, *number)
    });
    rows.dedup();
    let topics = subject.census.topics.iter().map(|topic| topic.name.clone()).collect();
    Part::Partitions { title: cluster.labelled("Partitions"), topics, classes, rows }
}
