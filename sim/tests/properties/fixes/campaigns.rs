//! A campaign tests its fix on a sample of the cluster, but the instructions must fit the whole one.

use serde_json::Value;
use sweeps::property_seeds;

use super::deployment::{Deployment, has_role, properties};
use super::operator::{self, Obstacle};
use super::{Case, generate};
use crate::common::{FIX_RERUNS, all_output};
use crate::properties::answers::question::{list, word};
use crate::properties::harness::ensure;

const GOAL: [&str; 4] = ["--fault-budget=one-site", "--max-outage-outside=60s", "--max-lost=0", "--allow=known-bugs"];
const SCHEDULES: u64 = 4;
/// The case of a quick run. Its fix concerns a partition that the sample has under another name.
const FIRST_CASE: u64 = 20;

#[test]
fn a_campaigns_fix_can_be_carried_out_on_the_whole_cluster() {
    let (mut applied, mut failures) = (0, 0);
    let seeds = property_seeds(1, 16);
    for seed in seeds.clone() {
        let case = generate::case("campaign", FIRST_CASE + seed);
        let failed_before = failures;
        for fix in tested_fixes(&case) {
            match carry_out(&case.deployment, &fix) {
                Ok(()) => applied += 1,
                Err(Obstacle::Refused(why)) => {
                    println!("{why}\n  fix: {fix}\n  in {}", case.question.directory.display());
                    failures += 1;
                }
                Err(obstacle) => println!("not applied: {obstacle:?}"),
            }
        }
        if failures == failed_before {
            case.remove_files();
        }
    }

    println!("seeds {seeds:?}: {applied} fixes were applied, and {failures} were wrong");
    assert_eq!(failures, 0, "see the counterexamples above");
    assert!(applied > 0, "no fix was applied");
}

/// Fuzzes a case's cluster, and returns the fix of each group of failures that has one.
fn tested_fixes(case: &Case) -> Vec<Value> {
    // The goal of one site does not fit two clusters in one site each.
    if case.deployment.clusters.len() > 1 {
        return Vec::new();
    }

    let question = &case.question;
    let cluster = question.options.iter().filter(|it| it.starts_with("--cluster") || it.starts_with("--kafka-version"));
    let seeds = format!("--seeds={}..{}", question.seed * SCHEDULES, (question.seed + 1) * SCHEDULES);
    let mut sim = question.program();
    sim.env(FIX_RERUNS, "3").arg("fuzz").args(cluster).args(GOAL).args([&seeds, "--jobs=1", "--json=summary.json"]);
    let output = sim.output().unwrap();
    assert!(matches!(output.status.code(), Some(0 | 1)), "{}", all_output(&output));

    let summary = std::fs::read(question.directory.join("summary.json")).unwrap();
    let summary: Value = serde_json::from_slice(&summary).unwrap();
    list(&summary["groups"]).iter().map(|group| group["tested_fix"].clone()).filter(Value::is_object).collect()
}

/// Follows a fix's instructions, and checks that they make the change that it states.
fn carry_out(before: &Deployment, fix: &Value) -> Result<(), Obstacle> {
    let mut after = before.clone();
    operator::follow_instructions(&mut after, fix)?;
    Ok(check_effect(before, &after, word(&fix["text"]))?)
}

fn check_effect(before: &Deployment, after: &Deployment, text: &str) -> Result<(), String> {
    ensure!(!before.acts_like(after), "nothing has changed");

    // Topics that no file lists are assumed to have the brokers' default.
    if before.clusters[0].topics.is_empty() && text.contains("Raise the replication factor of topic-") {
        let default = |deployment: &Deployment| {
            let (_, file) = deployment.files.iter().find(|(path, file)| has_role(path, file, "broker"))?;
            properties(file).remove("default.replication.factor")
        };
        ensure!(default(before) != default(after), "default.replication.factor has not changed");
    }
    Ok(())
}
