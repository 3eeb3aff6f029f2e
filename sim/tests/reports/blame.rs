//! A fault is blamed by what it does, and a cause has a kind of its own.

use super::questions::sim;
use crate::common::{assert_contains, of_type, parse_lines};

const LIGHT: &str = "run three-zones --topics 1 --partitions 3 --rate 2 --seed 1";

#[test]
fn every_spelling_of_a_cut_is_blamed_for_the_records_that_it_kept_from_the_followers() {
    for cut in [
        "cut kafka1.a kafka2.b,kafka3.c",
        "cut kafka1.a to kafka2.b,kafka3.c",
        "partition kafka1.a kafka2.b,kafka3.c",
        "route-lost kafka1.a kafka2.b,kafka3.c",
    ] {
        let faults = format!("--fault '{cut} at 5s for 10s' --fault 'kill broker1 at 15010ms for 30s'");
        let report = sim(&format!("{LIGHT} --set acks=1 {faults} --format json --no-observations"), false, 1);
        let lines = parse_lines(&report);
        let cause = &of_type(&lines, "summary")["causes"][0];
        assert_eq!(cause["explains"], "lost_records", "{cut}");
        assert_contains(cause["text"].as_str().unwrap(), &["f0 \"", "f1 \""]);
    }
}

#[test]
fn a_cut_that_stops_no_packet_tests_nothing() {
    for cut in ["cut zone-a zone-b", "cut zone-a to zone-b", "refuse zone-a zone-b"] {
        let report = sim(&format!("{LIGHT} --fault '{cut} ports=2181 for 10s'"), false, 2);
        assert_contains(&report, &["the run tested nothing"]);
    }
}

#[test]
fn a_limited_disk_is_blamed_for_the_crash_loop_that_it_causes() {
    let report = sim(
        "run @limited-disk.yaml --topics 1 --partitions 3 --rate 2 --set start.size=1GB --seed 1 --format json --no-observations",
        false,
        0,
    );
    let lines = parse_lines(&report);
    let cause = &of_type(&lines, "summary")["causes"][0];
    assert_eq!([&cause["id"], &cause["kind"]], ["process-fault", "crash-loop"]);
    assert_contains(cause["text"].as_str().unwrap(), &["A fault affected its disk", "f0 \"", "f1 \""]);
}

#[test]
fn log_recovery_has_a_kind_apart_from_overload() {
    let logs = "--set start.size=1GB --set start.other_logs=60x1GB";
    let report =
        sim(&format!("{LIGHT} {logs} --fault 'kill brokers for 1s' --format json --no-observations"), false, 0);
    let lines = parse_lines(&report);
    let cause = &of_type(&lines, "summary")["causes"][0];
    assert_eq!([&cause["id"], &cause["kind"]], ["overload", "log-recovery"]);
}
