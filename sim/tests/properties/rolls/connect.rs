//! The verdict on the stop of a voter, for brokers that list only some of the voters.

use faultline_types::random::{Purpose, Random, named};
use serde_json::json;
use sweeps::property_seeds;

use super::{answer, run};

/// Returns a scenario with three brokers' hosts and three voters' hosts.
fn scenario(cluster: &str) -> String {
    format!(
        "topology: {{sites: [dc], hosts: {{k1: &h {{site: dc}}, k2: *h, k3: *h, v1: *h, v2: *h, v3: *h, app: *h}}}}
cluster: {cluster}
workload: {{topics: [{{name: orders, assignment: [[1, 2, 3]]}}], records_per_second: 1,
  producers: [{{host: app}}], consumers: []}}
phases: {{quiet_hold: 2s}}
start: {{partitions: {{orders: {{size: 1MB}}}}}}
"
    )
}

/// Returns a scenario in which each broker has one of these values of `zookeeper.connect`.
fn with_zookeeper(lists: [&[u8]; 3]) -> String {
    let brokers = (1..).zip(lists).map(|(id, list)| format!("{id}: {{host: k{id}, zookeeper.connect: {list:?}}}"));
    scenario(&format!(
        "{{zookeeper: {{version: 3.8.4, servers: {{1: v1, 2: v2, 3: v3}}}}, kafka: {{version: 3.6.2, brokers: {{{}}}}}}}",
        Vec::from_iter(brokers).join(", ")
    ))
}

#[test]
fn no_broker_loses_its_session_in_a_safe_stop_of_a_zookeeper_server() {
    const LISTS: [&[u8]; 5] = [&[1], &[2], &[1, 2], &[2, 3], &[1, 2, 3]];
    for seed in property_seeds(6, 100) {
        let random = &mut Random::new(seed, Purpose::Schedule, named("connect"));
        let lists = [(); 3].map(|()| *random.pick(&LISTS));
        let (server, seconds) = (*random.pick(&[1, 2]), *random.pick(&[1, 30, 40]));
        let (yaml, stop) = (with_zookeeper(lists), format!("stop zk{server} for {seconds}s"));

        let verdict = answer(&yaml, &stop).unwrap();
        if verdict["verdict"] != "SAFE" {
            assert!(lists.contains(&&[server][..]), "seed {seed}: {}\n{yaml}", verdict["headline"]);
            continue;
        }
        let history = run(&yaml, &stop, seed).unwrap();
        let mut later = history.observations.iter().filter(|seen| seen["at"].as_u64() > Some(history.start));
        let again = later.find(|seen| seen["what"]["kind"] == "registered");
        assert_eq!(again, None, "seed {seed}: `{stop}` is SAFE, but a broker had to register again\n{yaml}");
    }
}

#[test]
fn a_broker_that_lists_only_the_stopped_voter_counts_as_lost() {
    let all = answer(&with_zookeeper([&[1]; 3]), "stop zk1 for 30s").unwrap();
    assert_eq!(all["stops"][0]["stranded"], json!([1, 2, 3]));
    assert_eq!(all["stops"][0]["affected"]["offline"]["orders"], json!([0]));

    let kraft = scenario(
        "{kafka: {mode: kraft, version: 3.9.1, controllers: {101: v1, 102: v2, 103: v3}, bootstrap_controllers: [101],
  brokers: {1: k1, 2: k2, 3: k3}}}",
    );
    let roll = answer(&kraft, "rolling-restart").unwrap();
    assert_eq!(roll["verdict"], "UNSAFE");
    for stop in roll["stops"].as_array().unwrap() {
        assert_eq!(stop["stranded"], if stop["nodes"] == json!([101]) { json!([1, 2, 3]) } else { json!([]) });
    }
}
