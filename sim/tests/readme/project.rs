//! `sim import conf --project`, after which CI needs no flags.

use super::terminal::{Terminal, assert_verdict};
use crate::common::{assert_contains, line_with, write};

#[test]
fn a_project_passes_until_its_files_allow_a_loss() {
    let terminal = Terminal::with_cluster(2);
    let import = terminal.run("sim import conf --project", 0);
    let quoted = line_with(&import, &["Wrote faultline.yaml"]).split('`').skip(1).step_by(2);
    let [audit, fuzz] = Vec::from_iter(quoted)[..] else { panic!("expected two commands:\n{import}") };
    let fuzz = format!("{fuzz} --seeds 0..4");
    assert_verdict(&terminal.run(&format!("{audit} --seeds 1 --goal-only"), 0), "GOAL MET");
    assert_verdict(&terminal.run(&fuzz, 0), "PASS");

    write(terminal.path(), "conf/producer.properties", "bootstrap.servers=k1:9092,k2:9092,k3:9092\nacks=1\n");
    let campaign = terminal.run(&fuzz, 1);
    assert_verdict(&campaign, "FAIL");
    assert_contains(&terminal.follow(&campaign, "repeat", 1), &["DATA LOSS", "acks=1", "orders"]);
}
