//! `sim run --cluster conf/* --fault "..."`.

use super::terminal::{Terminal, assert_verdict, fingerprint, reason};
use crate::common::assert_contains;

#[test]
fn a_fault_on_the_users_cluster_is_explained_and_its_commands_repeat_the_run() {
    let terminal = Terminal::with_cluster(2);
    let run = terminal.run("sim run --cluster conf/* --fault 'kill broker1' --rate 5", 0);
    assert_verdict(&run, "PASS  Nothing was lost, but writes stalled");
    assert_contains(reason(&run), &["broker1 was killed", "broker.session.timeout.ms=9000"]);

    assert_eq!(fingerprint(&terminal.follow(&run, "timeline", 0)), fingerprint(&run));
    let report = terminal.follow(&run, "HTML report", 0);
    assert_contains(&terminal.open_page(&report), &[reason(&run), "orders", "dublin"]);
}
