//! A fix addresses the headline, holds with other seeds, and states the harm that it does.

use serde_json::{Value, json};

use super::questions::sim;
use crate::common::{assert_contains, parse_lines};

const STANDBY: &str = "--cluster @standby/east @standby/west @standby/mm2.properties --kafka-version 3.9.1 --seed 0";

/// Returns the `fix` lines of a run.
fn fixes(line: &str, status: i32) -> Vec<Value> {
    let lines = parse_lines(&sim(&format!("run {line} --format json --no-observations"), true, status));
    lines.into_iter().filter(|line| line["type"] == "fix").collect()
}

fn price(fix: &Value) -> &str {
    fix["price"].as_str().unwrap()
}

#[test]
fn a_fix_after_which_a_broker_cannot_be_stopped_says_so_and_comes_last() {
    let faults = "--fault 'stop broker2 at 10s for 40s' --fault 'kill broker1 at 40s for 30s'";
    let all = fixes(
        &format!(
            "--cluster @unclean --kafka-version 3.9.1 --rate 4 --seed 0 {faults} --max-lost 0 --allow unsafe-stop"
        ),
        1,
    );
    let [first, last] = &all[..] else { panic!("{all:?}") };

    assert_eq!(first["set"], json!(["topic.metrics.unclean.leader.election.enable=false"]));
    assert_eq!(last["set"], json!(["topic.metrics.min.insync.replicas=2"]));
    assert_eq!([&first["blocks_stops"], &last["blocks_stops"]], [false, true]);
    assert_contains(price(last), &["After this, brokers 1, 2 cannot be stopped without stopping writes to metrics."]);
    for (fix, is_worse) in [(first, false), (last, true)] {
        let everyday = fix["everyday"].as_array().unwrap();
        assert_eq!(Vec::from_iter(everyday.iter().map(|failure| &failure["worse"])), [is_worse; 3]);
    }
}

#[test]
fn a_timeout_that_expired_is_made_longer() {
    let all = fixes("@lossy-transactions.yaml --kafka-version fixed --seed 5", 1);
    let timeout = all[0]["set"][0].as_str().unwrap().strip_prefix("producer.transaction.timeout.ms=").unwrap();
    assert!(timeout.parse::<u64>().unwrap() > 60_000, "{all:?}");
}

#[test]
fn a_failover_gets_synced_offsets_with_its_reset() {
    let faults = "--fault 'host-crash east forever' --fault 'fail-over west at 60s'";
    let all = fixes(&format!("{STANDBY} --rate 3 {faults} --deny skipped-records"), 1);
    let both = ["mirror.sync.group.offsets.enabled=true", "consumer.auto.offset.reset=earliest"];
    assert_eq!(all[0]["set"], json!(both));
    assert_contains(&all[0]["costs"].to_string(), &["reread_records"]);
    assert_contains(price(&all[0]), &["records again", "which in production is the whole retention"]);
}

#[test]
fn a_mirror_with_idle_workers_gets_more_tasks() {
    let load = "--wan 80ms --partitions 9 --rate 30 --set record.size=100kB --set mirror.workers=3 --duration 30s";
    let all = fixes(&format!("{STANDBY} {load} --fault 'pause east.broker1 for 10ms' --max-mirror-lag 10s"), 1);
    assert!(all.iter().any(|fix| fix["set"] == json!(["mirror.tasks.max=9"])), "{all:?}");
}

#[test]
fn a_violation_gets_no_fix_for_the_sends_that_failed_next_to_it() {
    let line = "--cluster @witness --kafka-version 3.9.1 --rate 4 --seed 1 --fault 'cut ams par for 80s' \
                --set delivery.timeout.ms=60000 --max-outage 60s";
    let report = sim(&format!("run {line} -v"), true, 1);
    assert_contains(&report, &["L-METADATA-CONVERGES violated", "sends failed"]);
    assert!(!report.contains("Set delivery.timeout.ms"), "{report}");
}

#[test]
fn a_split_brain_gets_a_fix_that_removes_it() {
    let all = fixes("@../../../web/src/questions/split-brain.yaml", 0);
    assert_eq!([&all[0]["gains"][0]["figure"], &all[0]["gains"][0]["after"]], [&json!("split_brain_ns"), &json!(0)]);
}
