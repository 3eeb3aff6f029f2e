//! With one harmful fault and several harmless ones, the first cause names the harmful one and no other.

use models::random::Random;
use serde_json::{Value, json};
use sweeps::property_seeds;

use crate::properties::cluster::Cluster;
use crate::properties::harness::{ensure, for_each_seed};

/// Shortest outage that the harmless faults cannot cause, in nanoseconds.
const OUTAGE: u64 = 3_000_000_000;

#[test]
fn the_first_cause_names_the_harmful_fault() {
    let mut outages = 0;
    let mut unknown = 0;
    for_each_seed("true-cause", property_seeds(15, 30), |case| {
        let mut cluster = Cluster::generate(&mut case.random);
        vary_clients(&mut cluster, &mut case.random);
        let seconds = case.random.log_uniform(6, 70);
        let mut culprit = harmful(&mut cluster, &mut case.random);
        culprit["id"] = json!("culprit");
        culprit["at"] = json!("4s");
        culprit["for"] = json!(format!("{seconds}s"));
        let fault = culprit.to_string();
        let mut faults = vec![culprit];
        for index in 0..case.random.within(2, 4) {
            let mut fault = harmless(&cluster, &mut case.random);
            fault["id"] = json!(format!("bystander{index}"));
            fault["at"] = json!(format!("{}s", case.random.within(1, 6)));
            fault["for"] = json!(format!("{seconds}s"));
            faults.push(fault);
        }
        case.random.shuffle(&mut faults);

        let report = case.run(&cluster.scenario(seconds + 6, &faults), &[])?;
        let summary = report.summary();
        let has_outage =
            ["write_outage_ns", "read_outage_ns"].iter().any(|field| summary[field].as_u64() >= Some(OUTAGE));
        // A violation is explained first, by a bug.
        if !has_outage || summary["status"] == "fail" {
            return Ok(());
        }
        outages += 1;
        let first = &summary["causes"][0];
        let text = first["text"].as_str().unwrap_or("no cause");
        if first["id"] == "stuck" {
            unknown += 1;
            println!("seed {}, {fault}: {text}", case.seed);
            return Ok(());
        }
        ensure!(text.contains("culprit") && !text.contains("bystander"), "{fault}: {text}");
        Ok(())
    });
    println!("true-cause: {outages} outages, {unknown} with an unknown cause");
    assert!(outages > 0 && unknown * 50 < outages);
}

#[test]
fn no_cause_or_waiver_claims_that_a_temporary_fault_was_permanent() {
    let mut unrecovered = 0;
    for_each_seed("temporary-faults", property_seeds(4, 30), |case| {
        // The clock steps back while a follower waits to repeat a fetch.
        let cluster = Cluster::generate(&mut case.random);
        let ahead = format!("{}m", case.random.within(20, 600));
        let faults = [
            json!({"id": "culprit", "at": "1s", "for": "5500ms", "fault": "clock-jump", "host": "n1", "by": ahead}),
            json!({"at": "4s", "for": "4s", "fault": "cut", "between": ["n1", ["n2", "n3"]], "mode": "reset"}),
        ];

        let report = case.run(&cluster.scenario(10, &faults), &[])?;
        for line in &report.lines {
            ensure!(!line.to_string().contains("a permanent fault"), "{line}");
        }
        let causes = report.summary()["causes"].as_array().unwrap();
        if let Some(cause) = causes.iter().find(|cause| cause["explains"] == "no_recovery") {
            unrecovered += 1;
            ensure!(cause["text"].as_str().unwrap().contains("culprit"), "{cause}");
        }
        Ok(())
    });
    assert!(unrecovered > 0);
}

pub(super) fn vary_clients(cluster: &mut Cluster, random: &mut Random) {
    let workload = &mut cluster.file["workload"];
    if workload["consumers"][0]["group"].is_string() {
        workload["consumers"][0]["count"] = json!(random.within(1, 2));
        workload["consumers"][0]["options"]["enable.auto.commit"] = json!(random.chance(2, 3));
    }
    if workload["producers"][0]["client"] == "java" && random.chance(1, 5) {
        workload["producers"][0]["transactions"] = json!(true);
    } else if random.chance(1, 8) {
        workload["producers"][0]["options"]["acks"] = json!(1);
    }
}

pub(super) fn harmful(cluster: &mut Cluster, random: &mut Random) -> Value {
    let number = random.within(1, 3);
    let host = format!("n{number}");
    let process = json!(random.pick(&[&format!("broker{number}"), "broker1", "consumer-b-1"]));
    let between = match random.below(6) {
        0 => json!(["writer", "n1"]),
        1 => json!(["reader", "n1"]),
        2 => json!(["n1", ["n2", "n3"]]),
        3 => json!(["n1", "n2"]),
        4 => json!(["n1", ["q1", "q2", "q3"]]),
        _ => json!(["a", random.pick(&["b", "c"])]),
    };
    match random.below(17) {
        0 => json!({"fault": "kill", "process": process}),
        1 => json!({"fault": "pause", "process": process}),
        2 => json!({"fault": "gc", "process": process, "pause": "5s", "period": "7s"}),
        3 => json!({"fault": "cpu", "process": process, "delay": "400ms"}),
        4 => json!({"fault": "host-crash", "host": host}),
        5 => json!({"fault": "link-down", "host": host}),
        6 => json!({"fault": "fail-disk", "host": host}),
        7 => {
            cluster.file["cluster"]["kafka"]["options"]["log.flush.interval.messages"] = json!(1);
            json!({"fault": "stall-disk", "host": host})
        }
        8 => json!({"fault": "cut", "between": between, "mode": random.pick(&["silent", "reset"])}),
        9 => json!({"fault": "cut", "between": between, "ports": [2181, 9092, 9093]}),
        10 => json!({"fault": "cut", "from": between[0], "to": between[1]}),
        11 => json!({"fault": "flap", "between": between, "down": "4s", "up": "1s"}),
        12 => json!({"fault": "loss", "between": between, "percent": "60%"}),
        13 => json!({"fault": "delay", "between": between, "delay": "2s"}),
        14 => json!({"fault": "rate", "between": between, "rate": "4kbit"}),
        15 => json!({"fault": "mtu-hole", "between": between, "above": "250B"}),
        _ => json!({"fault": "partition", "groups": ["a", ["b", "c"]]}),
    }
}

/// Returns a fault that is too mild to stall a client, often on the path of the harmful one.
fn harmless(cluster: &Cluster, random: &mut Random) -> Value {
    let number = random.within(1, cluster.brokers as u64);
    let host = format!("n{number}");
    let voter = if cluster.is_kraft { "controller102" } else { "zk2" };
    match random.below(9) {
        0 => json!({"fault": "delay", "between": ["writer", host], "delay": "3ms"}),
        1 => json!({"fault": "delay", "between": ["a", "b"], "delay": "10ms"}),
        2 => json!({"fault": "loss", "between": ["a", "b"], "percent": "0.1%"}),
        3 => json!({"fault": "slow-disk", "host": host, "latency": "2ms"}),
        4 => json!({"fault": "cpu", "process": random.pick(&[&format!("broker{number}"), voter]), "delay": "20us"}),
        5 => json!({"fault": "clock-jump", "host": host, "by": "2s"}),
        6 => json!({"fault": "cut", "between": ["writer", ["reader", "q1"]]}),
        7 => json!({"fault": "cut", "between": ["writer", host], "ports": [2181]}),
        _ => json!({"fault": "rate", "between": ["a", "c"], "rate": "1gbit"}),
    }
}
