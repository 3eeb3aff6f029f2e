//! The audit's analysis and simulation agree, it names a planted weakness and no other, and its advice works.

mod files;

use std::fs;
use std::path::Path;

use serde_json::Value;
use sweeps::property_seeds;

use self::files::Deployment;
use crate::properties::harness::{Report, ensure, for_each_seed};

#[test]
fn the_audit_names_a_planted_weakness_and_its_advice_meets_the_goal() {
    let mut compared = 0;
    for_each_seed("audit", property_seeds(2, 16), |case| {
        let mut deployment = Deployment::generate(&mut case.random);
        let planted = (case.seed % 2 == 1).then(|| deployment.plant(case.seed / 2, &mut case.random));
        let directory = &case.directory;
        fs::remove_dir_all(directory).and_then(|()| fs::create_dir(directory)).unwrap();
        deployment.write(directory);
        let report = audit(directory, &deployment, case.seed)?;
        compared += compare(&report)?;
        let headline = &verdict(&report)["headline"];
        let recommendation = report.of_type("recommendation").next();
        let Some((id, name)) = planted else {
            ensure!(verdict(&report)["goal_met"] == true && recommendation.is_none(), "a sound cluster: {headline}");
            ensure!(report.of_type("finding").next().is_none(), "a sound cluster has a finding");
            return Ok(());
        };
        let names_it = |finding: &Value| finding["id"] == id && finding["text"].as_str().unwrap().contains(&name);
        ensure!(report.of_type("finding").all(names_it), "{id}, {name}: {headline}");
        ensure!(report.of_type("finding").next().is_some(), "{id}, {name}: no finding");

        // Running clients survive without their bootstrap servers, so that finding only qualifies the verdict.
        if id == "bootstrap-servers" {
            ensure!(headline.as_str().unwrap().contains(&name), "{headline}");
            return Ok(());
        }
        ensure!(verdict(&report)["goal_met"] == false, "{id}, {name}: {headline}");
        let recommendation = recommendation.ok_or(format!("{id}, {name}: no recommendation"))?;
        deployment.apply(recommendation, directory);
        let after = audit(directory, &deployment, case.seed)?;
        ensure!(
            verdict(&after)["goal_met"] == true,
            "after {}: {}",
            recommendation["text"],
            verdict(&after)["headline"]
        );
        Ok(())
    });
    println!("audit: {compared} pairs of a class and a failure agree");
    assert!(compared > 0);
}

fn verdict(report: &Report) -> &Value {
    report.of_type("audit").next().expect("every audit has a verdict")
}

fn audit(directory: &Path, deployment: &Deployment, seed: u64) -> Result<Report, String> {
    let mut sim = crate::common::program();
    sim.current_dir(directory).args(["audit", "--cluster", ".", "--format", "json", "--jobs", "1"]);
    sim.args(["--goal-only", "--survive", "site-lost,broker-killed"]);
    sim.args(["--kafka-version", deployment.version, "--seeds", &format!("{seed}..{}", seed + 1)]);
    Report::of(&sim.output().unwrap())
}

/// Checks each class against each loss, and returns the number of pairs.
fn compare(report: &Report) -> Result<usize, String> {
    let mut pairs = 0;
    for class in report.of_type("class") {
        for result in class["results"].as_array().unwrap() {
            let run = &result["simulation"];
            let is_hit = !class["replicas"][result["without"].as_str().unwrap()].is_null();
            let fate = result["analysis"].as_str().unwrap();
            let stalls = matches!(fate, "offline" | "below-min-isr") || is_hit && result["has_controller"] == false;
            let may_lose = matches!(fate, "offline" | "loses-writes");
            ensure!(
                run["is_blocked"] == stalls && (may_lose || run["lost_records"] == 0),
                "{}: {result}",
                class["replicas"]
            );
            pairs += 1;
        }
    }
    Ok(pairs)
}
