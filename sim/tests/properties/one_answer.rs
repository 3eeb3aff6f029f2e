//! Every command gives a run the same status, headline, first cause and first fix, whichever gate it misses.

use std::process::Output;

use sweeps::property_seeds;

use crate::common::{command, text};
use crate::properties::harness::{Report, ensure, for_each_seed};
use crate::properties::necessary::Experiment;

const GATES: [&[&str]; 8] = [
    &["--max-outage", "3s"],
    &["--max-read-outage", "3s"],
    &["--max-lost", "0"],
    &["--max-duplicates", "0"],
    &["--min-availability", "95%"],
    &["--fail-on", "degraded"],
    &["--fail-on", "split-brain"],
    &["--fail-on", "no-recovery"],
];

/// Returns the exit status, the verdict's line, and the first cause and fix.
fn answer(output: &Output) -> (Option<i32>, [Option<String>; 3]) {
    let text = text(output);
    let lines = || text.lines().map(|line| line.trim().trim_start_matches("Verdict").trim());
    let verdict = lines().find(|line| ["PASS  ", "DEGRADED  ", "FAIL  "].iter().any(|status| line.starts_with(status)));
    let row = |label| Some(lines().find_map(|line| line.strip_prefix(label))?.trim());
    (output.status.code(), [verdict, row("Cause ").or(row("Why ")), row("Fix ")].map(|line| line.map(str::to_owned)))
}

#[test]
fn a_run_its_json_its_explanation_and_its_replay_file_agree() {
    let mut failed = 0;
    for_each_seed("one-answer", property_seeds(8, 32), |case| {
        let scenario = Experiment::generate(case).scenario();
        let gate = GATES[case.seed as usize % GATES.len()];
        // `explain` has a larger budget by default, and so may find a fix where the others stop.
        let sim =
            |words: &[&str]| command(&case.directory).env("FAULTLINE_FIX_RERUNS", "3").args(words).output().unwrap();
        std::fs::write(case.directory.join("case.yaml"), scenario).unwrap();
        let seed = case.seed.to_string();
        let run = [&["run", "case.yaml", "--seed", &seed, "--record", "run.flt"], gate].concat();

        let expected = answer(&sim(&run));
        let replayed = answer(&sim(&["replay", "run.flt"]));
        ensure!(replayed == expected, "{gate:?}: run {expected:#?}, replay {replayed:#?}");
        if expected.0 == Some(0) {
            return Ok(());
        }
        failed += 1;

        let expected = answer(&sim(&[&run[..], &["-v"]].concat()));
        let explained = answer(&sim(&["explain", "run.flt"]));
        ensure!(explained == expected, "{gate:?}: run {expected:#?}, explain {explained:#?}");

        let json = Report::of(&sim(&[&run[..], &["--format", "json", "--no-observations"]].concat()))?;
        let summary = json.summary();
        let verdict = json.of_type("headline").next().unwrap()["summary"].as_str().unwrap().to_owned();
        let cause = summary["causes"][0]["text"].as_str().map(str::to_owned);
        let in_json = (Some(json.exit), [Some(verdict), cause, expected.1[2].clone()]);
        ensure!(in_json == expected, "{gate:?}: text {expected:#?}, JSON {in_json:#?}");
        Ok(())
    });
    assert!(failed > 0);
}
