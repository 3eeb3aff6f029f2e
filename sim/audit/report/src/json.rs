//! Renders an audit as JSON Lines.

use std::collections::BTreeMap;

use faultline_audit_core::Matrix;
use faultline_audit_core::analysis::{Affected, Weakness};
use faultline_audit_core::classes::{Class, Loss};
use faultline_audit_core::unread::remedies;
use faultline_scenario::advice::Risk;
use faultline_scenario::census::Fact;
use faultline_types::options::OptionValue as _;
use serde_json::{Value, json};

use super::capacity::Replication;
use super::confirm::Confirmation;
use super::report::{Cluster, Report};

/// Returns the lines of a complete audit.
pub fn lines(report: &Report) -> Vec<Value> {
    let clusters = || report.clusters.iter();
    let mut lines: Vec<Value> = clusters().flat_map(|cluster| of_cluster(cluster, report.is_withheld())).collect();
    for cluster in &report.assumed {
        for mut line in cluster.fact_lines() {
            line["cluster"] = json!(cluster.name);
            lines.push(line);
        }
    }
    lines.extend(report.replication.iter().map(Replication::json));
    for failover in &report.failovers {
        let mut line = json!(failover);
        line["type"] = json!("failover");
        lines.push(line);
    }

    lines.push(json!({
        "type": "audit", "scenario": report.scenario.name, "goal": report.goal, "goal_met": report.meets_goal(),
        "undecided": report.is_undecided(), "unread": Vec::from_iter(clusters().flat_map(unread)),
        "settle_command": settle_command(&report.commands),
        "headline": report.headline(), "first_line": report.first_line(),
        "violations": report.violations(), "denied": report.denied(),
        "seeds": format!("{}..{}", report.seeds.0, report.seeds.1),
        "variants_tried": clusters().map(|cluster| cluster.search.tried).sum::<usize>(),
        "search_hit_limit": clusters().any(|cluster| cluster.search.hit_limit), "not_simulated": report.not_simulated,
        "partitions": clusters().map(|cluster| cluster.subject.partitions()).sum::<u64>(),
        "assumptions": Vec::from_iter(clusters().flat_map(|cluster| &cluster.subject.census.guesses)),
    }));
    lines
}

/// Returns the command that settles all unread parts, if it is among these.
pub(super) fn settle_command(commands: &[faultline_report::html::Command]) -> Option<&str> {
    commands.iter().find(|command| command.what == crate::settle::SETTLE_ALL).map(|command| &*command.text)
}

/// Returns the unread parts of a cluster's input that rule out runs and advice.
pub(super) fn unread(cluster: &Cluster) -> impl Iterator<Item = Value> {
    cluster.unread.iter().map(|unread| {
        let facts =
            Vec::from_iter(Fact::WORDS.into_iter().filter(|(_, fact)| unread.affects(*fact)).map(|(word, _)| word));
        let remedy = remedies(std::slice::from_ref(unread)).concat();
        json!({"place": unread.place, "problem": unread.problem, "remedy": remedy, "facts": facts})
    })
}

fn of_cluster(cluster: &Cluster, is_withheld: bool) -> Vec<Value> {
    let mut lines = failures(&cluster.matrix);
    for (line, outcome) in lines.iter_mut().zip(&cluster.matrix.outcomes) {
        line["type"] = json!("failure");
        line["emergency"] = json!(cluster.emergencies.iter().find(|emergency| emergency.failure == outcome.failure));
    }
    lines.extend(cluster.confirmation.iter().map(Confirmation::json));

    lines.extend(cluster.analysis.findings.iter().map(|weakness| of_weakness(cluster, weakness)));
    if !is_withheld {
        lines.extend(cluster.analysis.classes.iter().enumerate().map(|(index, class)| of_class(cluster, index, class)));
        lines.extend(recommendation(cluster));
        for Risk { id, cause, fix } in cluster.analysis.risks(&cluster.subject) {
            lines.push(json!({"type": "risk", "id": id, "cause": cause, "fix": fix, "simulated": false}));
        }
    }

    lines.extend(cluster.host_line());
    lines.extend(cluster.fact_lines());
    if !cluster.name.is_empty() {
        for line in &mut lines {
            line["cluster"] = json!(cluster.name);
        }
    }
    lines
}

fn failures(matrix: &Matrix) -> Vec<Value> {
    let mut lines: Vec<Value> = matrix.outcomes.iter().map(|outcome| json!(outcome)).collect();
    for (line, more) in lines.iter_mut().zip(&matrix.more) {
        more.add_to(line);
    }
    for (line, length) in lines.iter_mut().zip(&matrix.without_deliveries) {
        line["without_deliveries_ns"] = json!(length);
    }
    lines
}

fn of_weakness(cluster: &Cluster, weakness: &Weakness) -> Value {
    let subject = &cluster.subject;
    let affected = &weakness.affected;
    let topics: BTreeMap<_, _> = affected.names(subject).into_iter().zip(affected.topics.values()).collect();
    let witness = cluster
        .matrix
        .witness(weakness)
        .map(|(outcome, seed)| json!({"show": cluster.slug(&outcome.failure), "seed": seed}));
    json!({
        "type": "finding", "id": weakness.problem.id(), "misses_goal": weakness.misses_goal,
        "without": Vec::from_iter(weakness.losses.iter().map(|loss| loss.name(subject))),
        "text": weakness.text(), "fix": weakness.fix, "partitions": affected.count(subject), "topics": topics,
        "run": witness,
    })
}

fn of_class(cluster: &Cluster, index: usize, class: &Class) -> Value {
    let subject = &cluster.subject;
    let shape = &class.shape;
    let affected = Affected::of(index, class);
    let [replicas, observers]: [BTreeMap<_, _>; 2] = [&shape.replicas, &shape.observers]
        .map(|counts| counts.iter().map(|(site, count)| (Loss::Site(*site).name(subject), count)).collect());
    let result = |loss: &Loss| {
        json!({
            "without": loss.name(subject), "analysis": shape.fate(*loss),
            "has_controller": !cluster.analysis.stops_controller(*loss),
            "simulation": cluster.matrix.measured(index, *loss),
        })
    };
    json!({
        "type": "class", "replicas": replicas, "observers": observers, "min_isr": shape.min_isr, "acks": shape.acks.show(),
        "unclean_election": shape.is_unclean, "partitions": affected.count(subject), "topics": affected.names(subject),
        "results": Vec::from_iter(cluster.analysis.losses.iter().map(result)),
    })
}

fn recommendation(cluster: &Cluster) -> Option<Value> {
    let (found, fixed) = cluster.search.recommendation.as_ref().zip(cluster.fixed.as_ref())?;
    let instructions = &cluster.instructions;
    let mut line = json!({
        "type": "recommendation", "changes": found.changes, "text": cluster.changes(), "price": cluster.price(found),
        "after": failures(&fixed.matrix), "scenario": fixed.subject.to_yaml(),
        "everyday": cluster.side_effects.comparisons, "blocks_stops": cluster.side_effects.blocks_stops,
        "moved_replicas": instructions.moved_replicas, "weaknesses": cluster.new_risks(fixed),
    });
    for (name, value) in instructions.json() {
        line[name] = value;
    }
    Some(line)
}
