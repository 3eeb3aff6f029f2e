//! A row of the audit agrees with the run that the audit offers for it.

use super::question::{Answer, Question, list, number, word};
use super::{Checked, Outcome};
use crate::common::write;
use crate::properties::harness::ensure;

const FAILURES: [&str; 6] =
    ["broker-killed", "site-lost", "controller-killed", "one-way-cut", "rolling-restart", "site-isolated"];
/// An audit takes several runs, so only one question in this many gets one.
const INTERVAL: u64 = 24;
/// Its question reads files, so the shortest run includes an audit.
const FIRST_SEED: u64 = 8;

pub(super) fn check(question: &Question, _: &Answer) -> Checked {
    if question.seed % INTERVAL != FIRST_SEED || !question.reads_files() {
        return Ok(Outcome::DoesNotApply);
    }
    let kind = FAILURES[(question.seed / INTERVAL) as usize % FAILURES.len()];
    let audit = |flags: &[&str]| {
        let mut sim = question.program();
        sim.arg("audit").args(&question.options).args(["--survive", kind]).args(flags).output().unwrap()
    };
    let report = Answer::of(&audit(&["--goal-only", "--seeds=1", "--jobs=1", "--format=json"]))?;
    let row = report.line("failure");
    let (name, seed) = (word(&row["failure"]), number(&row["worst_seed"]));

    write(&question.directory, "row.yaml", audit(&["--show", &name.replace(' ', "-")]).stdout);
    let mut sim = question.program();
    sim.args(["run", "row.yaml", "--keep-going", "--format=json", "--no-observations", "--record=other.flt"]);
    let run = Answer::of(&sim.arg(format!("--seed={seed}")).output().unwrap())?;
    let headline = run.headline();

    ensure!(row["status"] == run.summary()["status"], "`{name}` is {}, and its run {headline}", row["status"]);
    // The failure of a site gets a second seed, and the row has the worse figure of the two.
    for field in ["write_outage_ns", "lost_records", "failed_sends", "split_brain_ns"] {
        if field == "write_outage_ns" && row[field].is_null() {
            let is_endless = list(&run.summary()["open_outages"]).iter().any(|side| side == "writes");
            ensure!(is_endless, "`{name}` has a permanent outage, and its run is {headline}");
            continue;
        }
        let (of_row, of_run) = (number(&row[field]), run.figure(field));
        let agrees = if kind.starts_with("site-") { of_row >= of_run } else { of_row == of_run };
        ensure!(agrees, "`{name}` has {field} {of_row}, and its run {of_run}");
    }
    if let Some(cause) = run.cause() {
        let is_listed = list(&row["causes"]).iter().any(|listed| listed["id"] == cause["id"]);
        ensure!(is_listed, "`{name}` lacks the cause {}", cause["text"]);
    }
    let has_missed = run.figure("lost_records") > 0 || run.summary()["recovered"] == false;
    ensure!(!has_missed || row["meets_goal"] == false, "`{name}` meets the goal, and its run is {headline}");
    Ok(Outcome::Holds)
}
