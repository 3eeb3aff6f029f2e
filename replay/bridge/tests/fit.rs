//! Runs that are fitted to an inventory, and to measurements of its hosts.

use std::collections::BTreeMap;

use faultline_bridge::inventory::{Inventory, Transport, draft};
use faultline_bridge::observe::duties::{assign, hidden_hosts};
use faultline_bridge::plan::calibrate::Measurements;
use faultline_bridge::plan::fit::{Fitted, fit, leave_to_observer};
use faultline_bridge::plan::{self, Plan};
use faultline_scenario::Scenario;
use faultline_scenario::schedule::Schedule;
use faultline_types::id::HostId;
use faultline_types::time::Span;

/// Returns two sites with a broker each, a ZooKeeper server in the first, and a producer in the second.
fn scenario(faults: &str) -> Scenario {
    let text = format!(
        "name: s
topology:
  sites: [a, b]
  hosts: {{k1: {{site: a}}, k2: {{site: b}}, app: {{site: b}}}}
  links: [{{between: [a, b], delay: 15ms}}]
cluster:
  zookeeper: {{version: fixed, servers: {{1: {{host: k1}}}}}}
  kafka: {{version: 3.9.1, brokers: {{1: {{host: k1}}, 2: {{host: k2}}}}}}
workload: {{topics: 1, partitions: 1, replication_factor: 2, records_per_second: 1, admin: app, producers: [{{host: app}}],
  consumers: []}}
schedule: {{faults: [{faults}]}}"
    );
    Scenario::parse("s.yaml", &text).expect("it is valid")
}

/// Returns an inventory of the servers, which have no observer, and of these other hosts.
fn inventory(others: &str) -> Inventory {
    let text = format!(
        "hosts:
  k1: {{ssh: k1, address: 192.0.2.1, processes: {{broker1: {{systemd: kafka}}, zk1: {{systemd: zk}}}}}}
  k2: {{ssh: k2, address: 192.0.2.2, processes: {{broker2: {{systemd: kafka}}}}}}
  {others}"
    );
    Inventory::parse("h.yaml", &text).expect("it is valid")
}

const APP: &str = "app: {ssh: app, address: 192.0.2.3, observer: built-in}";

fn planned(scenario: &Scenario, seed: u64, inventory: &Inventory) -> (Fitted, Plan) {
    let fitted = fit(scenario, &Schedule::draw(scenario, seed), inventory);
    let mut plan = plan::compile(&fitted.scenario, &fitted.schedule, &fitted.inventory).expect("all hosts are there");
    leave_to_observer(&mut plan, &fitted.schedule, &fitted.inventory);
    (fitted, plan)
}

fn faults(fitted: &Fitted) -> Vec<String> {
    fitted.schedule.faults.iter().map(|it| format!("{} {}", it.at.as_ms(), it.text(&fitted.scenario))).collect()
}

#[test]
fn a_fault_that_no_host_can_apply_gets_a_stated_substitute() {
    for (fault, substitute) in [
        ("fault: stall-disk, host: k2", "pause broker2"),
        ("fault: lose-disk, process: controller", "kill controller"),
        ("fault: cpu, process: broker1, delay: 30ms", "pauses of broker1: 120ms every 240ms"),
        ("fault: flap, between: [a, b], down: 50ms, up: 1s", "flap a <-> b: 100ms down, 2s up"),
        ("fault: dns, host: k1, name: k2, answer: error", "cut k1 -> k2 (new connections refused)"),
    ] {
        let (fitted, plan) = planned(&scenario(&format!("{{at: 0s, for: 10s, {fault}}}")), 0, &inventory(APP));
        assert_eq!((faults(&fitted), plan.refused), (vec![format!("0 {substitute}")], Vec::new()));
        assert!(matches!(&fitted.notes[..], [note] if note.contains(&format!("becomes `{substitute}`"))), "{fitted:?}");
    }
}

#[test]
fn an_impairment_is_split_around_one_that_it_cannot_be_combined_with() {
    let both = "{at: 0s, for: 10s, fault: delay, between: [a, b], delay: 1s, jitter: 5ms}, \
                {at: 2s, for: 3s, fault: duplicate, between: [a, b], percent: 5%}";
    let (fitted, plan) = planned(&scenario(both), 0, &inventory(APP));
    let times = Vec::from_iter(fitted.schedule.faults.iter().map(|it| (it.at.as_ms(), it.end().as_ms())));
    assert_eq!((times, plan.refused), (vec![(0, 2_000), (2_000, 5_000), (5_000, 10_000)], Vec::new()));
}

#[test]
fn nearly_all_generated_schedules_plan_whole_and_stay_valid() {
    use faultline_scenario::fault::Fault;
    use faultline_scenario::swarm::{Configuration, Profile, Swarm};

    let scenario = Scenario::parse("s.yaml", include_str!("../../../tests/external/lab/scenarios/seeds/cluster.yaml"));
    let scenario = scenario.expect("it is valid");
    let inventory = Inventory::parse("h.yaml", &draft(&scenario, Transport::Ssh)).expect("a draft is valid");
    let swarm = Swarm { base: scenario, profile: Profile::Everything, configuration: Configuration::Kept };
    for seed in 0..50 {
        let case = swarm.case(seed);
        let (fitted, plan) = planned(&case.schedule.written_into(&case.scenario), seed, &inventory);
        let applied = plan::as_applied(&fitted.schedule, &plan).written_into(&fitted.scenario);
        assert!(Scenario::parse("s.yaml", &applied.to_yaml()).is_ok(), "{seed}: {}", applied.to_yaml());
        // A cut replaces a failed lookup, unless a host looks up its own name.
        let deployment = fitted.scenario.deployment();
        for refusal in &plan.refused {
            let timed = fitted.schedule.faults.iter().find(|timed| timed.id == refusal.fault).unwrap();
            let is_own_name =
                matches!(timed.fault, Fault::Dns { host, name, .. } if host.fixed(&deployment) == Some(name));
            assert!(is_own_name, "{seed}: {refusal:?}");
        }
    }
}

#[test]
fn clients_and_their_faults_move_to_the_machine_that_they_share() {
    let shared = inventory("app: {ssh: k2, address: 192.0.2.2, observer: built-in}");
    let (fitted, plan) = planned(&scenario("{at: 0s, for: 1s, fault: cut, between: [app, k1]}"), 0, &shared);
    assert_eq!(faults(&fitted), ["0 cut k2 <-> k1"]);
    assert_eq!(fitted.scenario.workload.producers[0].host, HostId(1));
    let [post] = &assign(&fitted.scenario, &fitted.inventory)[..] else { panic!("expected one observer") };
    assert_eq!((&post.duties.host[..], post.duties.probes.len()), ("k2", 3));
    let warnings = hidden_hosts(&fitted.scenario, &fitted.inventory, &plan);
    assert!(matches!(&warnings[..], [warning] if warning.ends_with("to k1")), "{warnings:?}");
}

#[test]
fn an_observer_that_the_scenario_lacks_polls_the_servers() {
    let spare = inventory(&format!("{APP}\n  spare: {{ssh: spare, address: 192.0.2.4, observer: built-in}}"));
    let posts = assign(&scenario(""), &spare);
    let duties = Vec::from_iter(posts.iter().map(|it| (it.id.0, it.duties.probes.len(), it.duties.administers.len())));
    assert_eq!(duties, [(2, 0, 1), (3, 3, 0)]);
}

#[test]
fn measurements_replace_the_assumptions_and_the_rest_is_named() {
    let round_trips = [("broker1".to_owned(), Span::from_us(4_040)), ("broker2".to_owned(), Span::from_us(200))];
    let measurements = Measurements {
        worker_start_ups: Vec::new(),
        round_trips: BTreeMap::from([(HostId(9), round_trips.into())]),
        sessions_ms: BTreeMap::from([("zk1".to_owned(), (6_000, 60_000))]),
        start_ups: vec![Span::from_ms(6_140), Span::from_ms(4_000)],
    };
    let mut measured = scenario("");
    let lines = measurements.apply(&mut measured);
    assert!(lines.iter().all(|line| line.starts_with("measured: ")) && measured.round_trips(), "{lines:?}");
    assert!(measured.topology.links.iter().all(|link| link.netem.delay == Span::from_ms(2)));
    assert_eq!(measured.cluster.zookeeper.config.tick(), Span::from_secs(3));
    assert_eq!(measured.broker_start_up, Some((Span::from_secs(4), Span::from_ms(6_100))));

    let mut assumed = scenario("");
    let lines = Measurements::default().apply(&mut assumed);
    assert!(lines.len() == 3 && lines.iter().all(|line| line.starts_with("not measured: ")), "{lines:?}");
    assert_eq!(assumed, scenario(""));
}

#[test]
fn a_mirror_gets_the_mean_start_up_of_its_workers() {
    let mut scenario = faultline_scenario::library::find("mirror-wan-cut").unwrap().scenario().unwrap();
    let worker_start_ups = vec![vec![Span::from_secs(14), Span::from_secs(18)]];
    let lines = Measurements { worker_start_ups, ..Measurements::default() }.apply(&mut scenario);
    assert_eq!(scenario.mirrors[0].config.connect.deployment_start_up_ms, 16_000);
    assert!(lines.last().unwrap().ends_with("starts in 16 s"), "{lines:?}");
}
