//! Permanent faults of any kind violate no invariant in a sound cluster without known bugs. They fail its health check
//! only if they leave it without a quorum, or with two controllers.

use models::random::Random;
use serde_json::{Value, json};
use sweeps::property_seeds;

use crate::properties::cluster::Cluster;
use crate::properties::harness::{ensure, for_each_seed};

#[test]
fn a_permanent_fault_raises_no_false_alarm() {
    for_each_seed("permanent", property_seeds(2, 120), |case| {
        let mut cluster = Cluster::generate(&mut case.random);
        make_light(&mut cluster);

        // The checks that an imported cluster gets.
        let mut healthy = json!({"controllers": 1, "brokers": cluster.brokers});
        if !cluster.is_kraft {
            healthy["zookeeper_leaders"] = json!(1);
        }
        cluster.file["expect"]["at_end"] = healthy;

        let faults = Vec::from_iter((0..case.random.within(1, 2)).map(|_| fault(&cluster, &mut case.random)));
        // A cluster that stays impaired has not recovered, and two stops may end the writes.
        let report = case.run(&cluster.scenario(10, &faults), &["--allow=not-recovered,unsafe-stop"])?;
        let headline = report.summary()["headline"].as_str().unwrap();
        ensure!(report.lines.iter().all(|line| line["outcome"] != "broken"), "{headline}");

        // The quorum survives one fault. A broker in ZooKeeper mode that is slow, or cannot reach ZooKeeper, does not
        // learn that another has become the controller.
        let lacks_quorum = ["controllers 1; measured 0", "zookeeper_leaders 1; measured 0"];
        let is_true_alarm = faults.len() == 2 && lacks_quorum.iter().any(|text| headline.contains(text))
            || !cluster.is_kraft && headline.contains("controllers 1; measured 2");
        ensure!(report.exit == 0 || is_true_alarm, "{headline}");
        Ok(())
    });
}

fn make_light(cluster: &mut Cluster) {
    let file = &mut cluster.file;
    file["phases"]["quiet_hold"] = json!("10s");
    file["workload"]["records_per_second"] = json!(2);
    file["cluster"]["kafka"]["version"] = json!("fixed");
    file["cluster"]["kafka"]["options"]["offsets.topic.num.partitions"] = json!(2);
}

fn fault(cluster: &Cluster, random: &mut Random) -> Value {
    let id = random.within(1, 3);
    let (process, host) = match random.below(3) {
        0 if cluster.is_kraft => (format!("controller10{id}"), format!("q{id}")),
        0 => (format!("zk{id}"), format!("q{id}")),
        _ => (format!("broker{id}"), format!("n{id}")),
    };

    let mut fault = match random.below(4) {
        0 => of_process(&process, random),
        1 => of_host(&host, random),
        _ => of_route(&host, random),
    };
    fault["at"] = json!(format!("{}ms", random.within(1_000, 9_000)));
    fault["for"] = json!("forever");
    fault
}

fn of_process(process: &str, random: &mut Random) -> Value {
    let faults = [
        json!({"fault": "kill"}),
        json!({"fault": "stop"}),
        json!({"fault": "pause"}),
        json!({"fault": "lose-disk"}),
        json!({"fault": "gc", "pause": "25s", "period": "30s"}),
        json!({"fault": "cpu", "delay": "2s"}),
    ];
    let mut fault = random.pick(&faults).clone();
    fault["process"] = json!(process);
    fault
}

fn of_host(host: &str, random: &mut Random) -> Value {
    let faults = [
        json!({"fault": "host-crash"}),
        json!({"fault": "link-down"}),
        json!({"fault": "slow-disk", "latency": "5s"}),
        json!({"fault": "limit-disk", "write": "1kB/s"}),
        json!({"fault": "stall-disk"}),
        json!({"fault": "fail-disk"}),
        json!({"fault": "fill-disk"}),
        json!({"fault": "clock-jump", "by": "1h"}),
        json!({"fault": "clock-drift", "by": "100ppm"}),
        json!({"fault": "clock-strobe", "by": "1m", "period": "1s"}),
    ];
    let mut fault = random.pick(&faults).clone();
    fault["host"] = json!(host);
    fault
}

fn of_route(host: &str, random: &mut Random) -> Value {
    let faults = [
        json!({"fault": "cut"}),
        json!({"fault": "cut", "mode": "reset"}),
        json!({"fault": "cut", "mode": "refuse"}),
        json!({"fault": "cut", "mode": "new-only"}),
        json!({"fault": "cut", "ports": [random.pick(&[9092, 9093, 2181])]}),
        json!({"fault": "route-lost", "kind": "unreachable"}),
        json!({"fault": "flap", "down": "25s", "up": "10s"}),
        json!({"fault": "loss", "percent": random.pick(&["30%", "70%", "100%"])}),
        json!({"fault": "corrupt", "percent": "100%"}),
        json!({"fault": "delay", "delay": "10s"}),
        json!({"fault": "rate", "rate": "8kbit"}),
        json!({"fault": "mtu-hole", "above": "200B"}),
        json!({"fault": "flow-loss", "flows": random.pick(&["50%", "100%"]), "packets": "100%"}),
    ];
    let mut fault = random.pick(&faults).clone();

    // The fault hits a host or a site, and its links to all others or to one site.
    let end = if random.chance(1, 4) { "c" } else { host };
    fault["from"] = json!(end);
    fault["direction"] = json!(random.pick(&["to", "both"]));
    if end == "c" && random.chance(1, 2) {
        fault["to"] = json!("a");
    }
    fault
}
