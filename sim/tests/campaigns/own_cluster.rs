//! `sim fuzz` on a user's own cluster, with and without a fault budget.

use std::collections::BTreeSet;
use std::ops::ControlFlow;
use std::sync::Arc;

use faultline_campaigns::fuzz::extent::Extent;
use faultline_campaigns::fuzz::own::{Cases, Options};
use scenarios::Scenario;
use scenarios::swarm::{Configuration, Profile, Swarm};
use sim::run::Run;

use crate::common::{
    FIX_RERUNS, assert_contains, assert_exit, assert_refused, command, line_with, parse_lines, sim_line, test_dir,
    write,
};

const RECIPE: &str =
    "fuzz mine.yaml --fault-budget one-site --allow known-bugs,isr-in-one-site --max-lost 0 --seeds 24..48";
const SOUND: &str = "base: two-sites-witness\nname: mine\n";
const MISPLACED: &str = "base: two-sites-witness
workload:
  topics: [{name: payments, partitions: 1, replication_factor: 3, assignment: [[1, 2, 3]]}]
";

#[test]
fn the_recipe_passes_a_sound_cluster_and_fails_each_weakness() {
    let dir = test_dir();
    let line = sweeps::either(RECIPE.replace("24..48", "24..36"), RECIPE.to_owned());
    let recipe = |flags: &str, status| assert_exit(&sim_line(dir.path(), &format!("{line}{flags}")), status);
    write(dir.path(), "mine.yaml", SOUND);
    assert_contains(
        &recipe(" -v", 0),
        &[
            "fault budget one-site",
            "(--allow isr-in-one-site)",
            "--steady runs the full load",
            "Covered",
            "instead of 30 s",
        ],
    );
    assert_contains(&recipe(" --set acks=1", 1), &["DATA LOSS", "acks=1", "in 1 site at once"]);
    let unclean = recipe(" --set min.insync.replicas=1 --set unclean.leader.election.enable=true", 1);
    assert_contains(&unclean, &["DATA LOSS", "unclean.leader.election.enable"]);
    write(dir.path(), "mine.yaml", MISPLACED);
    assert_contains(&recipe("", 1), &["NO RECOVERY", "payments"]);
    write(dir.path(), "mine.yaml", SOUND);
    assert_contains(&recipe(" --set offsets.topic.replication.factor=3", 1), &["offsets.topic.replication.factor=3"]);
}

#[test]
fn the_fix_for_a_single_replica_passes_the_campaign() {
    let dir = test_dir();
    for id in 1..=3 {
        let properties =
            format!("broker.id={id}\nlisteners=PLAINTEXT://kafka{id}:9092\nzookeeper.connect=zk1,zk2,zk3\n");
        write(dir.path(), &format!("{id}.properties"), &properties);
    }
    let cluster = "--cluster 1.properties 2.properties 3.properties --kafka-version 3.6.2";
    let recipe = format!("fuzz {cluster} --fault-budget one-host --allow known-bugs --max-lost 0");
    let line = format!("{recipe} --seeds 1..2");
    let red = assert_exit(&command(dir.path()).env(FIX_RERUNS, "1").args(line.split(' ')).output().unwrap(), 1);
    assert_contains(&red, &["acknowledged records lost", "The only replica of the partition"]);
    line_with(&red, &["Raise the replication factor", "min.insync.replicas=2", "-> 0"]);

    let fix = "--replication-factor 3 --set min.insync.replicas=2";
    let green = assert_exit(&sim_line(dir.path(), &format!("{recipe} {fix} --seeds 0..12")), 0);
    assert_contains(&green, &["permanent loss", "Untested"]);

    let audit = sim_line(dir.path(), &format!("audit {cluster} {fix} --survive broker-killed --seeds 1 --rate 2"));
    line_with(&assert_exit(&audit, 0), &["GOAL MET", "outside the goal, DATA LOSS"]);
}

#[test]
fn a_green_campaign_names_the_sites_that_it_never_lost() {
    let dir = test_dir();
    let fuzz = |seeds: &str| {
        let recipe = "fuzz three-zones --kafka-version fixed --fault-budget one-site --max-lost 0";
        assert_exit(&sim_line(dir.path(), &format!("{recipe} --seeds {seeds}")), 0)
    };
    assert_contains(&fuzz("8..10"), &["The permanent loss of", "run more seeds"]);
    assert!(!fuzz("8..56").contains("run more seeds"));
}

#[test]
fn a_budget_loses_the_followers_and_then_the_data_of_its_victims() {
    let dir = test_dir();
    let fuzz = |flags: &str, status| {
        assert_exit(&sim_line(dir.path(), &format!("fuzz --max-lost 0 --seeds 21..22 --fault-budget {flags}")), status)
    };
    let lax = fuzz("one-host three-zones --set min.insync.replicas=1", 1);
    assert_contains(&lax, &["DATA LOSS", "1 host in 1 site at once", "`--allow min-isr-1` leaves that out"]);
    assert_contains(
        &fuzz("one-host three-zones --set min.insync.replicas=1 --allow min-isr-1", 0),
        &["(--allow min-isr-1)"],
    );
    assert_contains(
        &fuzz("one-host three-zones", 0),
        &["Untested   The permanent loss of", "A voter that returns with an empty disk."],
    );
    assert_contains(&fuzz("one-host three-zones --kafka-version 3.9.1", 0), &["Untested", "KIP-966"]);

    let gathered = fuzz("one-site two-sites-witness", 1);
    assert_contains(&gathered, &["DATA LOSS", "in 1 site at once", "`--allow isr-in-one-site` leaves that out"]);
}

#[test]
fn a_run_that_times_its_own_incidents_repeats_from_its_schedule() {
    let dir = test_dir();
    assert_exit(&sim_line(dir.path(), "fuzz three-zones --fault-budget one-site --seeds 0..8 --out campaign"), 0);
    let spec = faultline_campaigns::fuzz::store::read_spec(&dir.path().join("campaign")).unwrap().unwrap();
    let swarm = spec.swarm().unwrap();
    let options = Options::of(&spec);
    let configuration = Arc::new(swarm.world(0));
    let mut cases = Cases::new(&swarm, options, configuration.clone());

    let mut repeated = 0;
    for result in parse_lines(&std::fs::read_to_string(dir.path().join("campaign/results.jsonl")).unwrap()) {
        let seed = result["seed"].as_u64().unwrap();
        let budget = options.fault_budget.unwrap();
        if faultline_scenario::budget::incidents(&configuration, swarm.profile, budget, options.accepted, seed).len()
            > 1
        {
            let case = cases.case(seed);
            let run = Run::new(case.scenario, case.seeds, &case.schedule);
            let fresh = run.finish(&mut |_: &_| {}, &mut |_| ControlFlow::Continue(()));
            assert_eq!(result["fingerprint"], fresh.outcome.fingerprint, "seed {seed}");
            repeated += 1;
        }
    }
    assert!(repeated > 1, "only {repeated} seeds have several incidents");
}

#[test]
fn most_seeds_run_a_sample_of_a_large_cluster_that_keeps_its_misplaced_partition() {
    let dir = test_dir();
    let mut topics = "Topic: orders\tPartitionCount: 60\tReplicationFactor: 3\tConfigs: \n".to_owned();
    for partition in 0..60 {
        // Brokers 6 and 9 are in the same zone.
        let ids = if partition == 47 { [9, 6, 10] } else { [0, 1, 2].map(|step| (partition + step) % 12) };
        let [leader, second, third] = ids;
        let replicas = format!("{leader},{second},{third}");
        topics += &format!(
            "\tTopic: orders\tPartition: {partition}\tLeader: {leader}\tReplicas: {replicas}\tIsr: {replicas}\n"
        );
    }
    write(dir.path(), "topics.txt", topics);
    for id in 0..12 {
        let properties = format!(
            "process.roles=broker\nnode.id={id}\nbroker.rack=zone-{}\nmin.insync.replicas=2\n\
             controller.quorum.voters=901@c.zone-0:9093,902@c.zone-1:9093,903@c.zone-2:9093\n\
             controller.listener.names=CONTROLLER\nlisteners=PLAINTEXT://kafka{id}:9092\n",
            id % 3
        );
        write(dir.path(), &format!("broker{id}.properties"), properties);
    }
    let show = |seeds: &str| {
        let line = format!("fuzz --cluster . --fault-budget one-site --show --seeds {seeds}");
        Scenario::parse("", &assert_exit(&sim_line(dir.path(), &line), 0)).unwrap()
    };
    let (whole, sample) = (show("0..1"), show("8..9"));
    assert_eq!([&whole, &sample].map(|it| it.cluster.kafka.brokers.len()), [12, 6]);
    assert!(sample.workload.partition_count() < whole.workload.partition_count());
    assert!(sample.phases.quiet_hold < whole.phases.quiet_hold);

    let misplaced = sample.workload.named_topics.iter().find(|topic| topic.name == "orders.p47").unwrap();
    let zones: Vec<i32> = misplaced.assignment[0].iter().map(|id| id.0 % 3).collect();
    assert_eq!(zones, [0, 0, 1]);
}

#[test]
fn a_red_campaign_shrinks_its_worst_failure() {
    let dir = test_dir();
    let line = "fuzz --defect no-min-isr --seeds 0..2 --out campaign --json summary.json";
    let output = command(dir.path()).env(FIX_RERUNS, "1").args(line.split(' ')).output().unwrap();
    let report = assert_exit(&output, 1);
    let summary: serde_json::Value =
        serde_json::from_slice(&std::fs::read(dir.path().join("summary.json")).unwrap()).unwrap();
    let replay = summary["shrunk"]["replay"].as_str().unwrap();
    line_with(&report, &["shrunk  to", replay]);
    let faults = summary["shrunk"]["faults"].as_array().unwrap();
    assert_eq!(faults.len(), 1, "{report}");
    assert_contains(&report, &[faults[0].as_str().unwrap()]);
    assert_contains(&assert_exit(&sim_line(dir.path(), &format!("replay {replay}")), 1), &["R-ACK-RULE"]);
}

#[test]
fn a_loss_behind_an_allowed_bug_is_reported_as_that_loss() {
    let dir = test_dir();
    write(dir.path(), "mine.yaml", format!("{SOUND}expect: {{permitted_losses: 1000000}}\n"));
    let recipe = RECIPE.replace("24..48", "24..31");
    let line = format!("{recipe} --set acks=1 --defect hw-before-truncation --out campaign");
    let report = assert_exit(&sim_line(dir.path(), &line), 1);
    assert!(report.contains("cause   acks=1") && !report.contains("cause   Known bug"), "{report}");
    let results = std::fs::read_to_string(dir.path().join("campaign/results.jsonl")).unwrap();
    assert_contains(&results, &["they fail this seed earlier"]);
}

#[test]
fn a_file_keeps_its_cluster_unless_generated_ones_are_requested() {
    let dir = test_dir();
    write(dir.path(), "mine.yaml", SOUND);
    let show = |flags: &str| assert_exit(&sim_line(dir.path(), &format!("fuzz --scenario mine.yaml --show{flags}")), 0);
    assert_contains(&show(""), &["kafka3.dc2", "replication_factor: 4", "bursts:"]);
    assert!(!show(" --steady").contains("bursts:"));
    assert_ne!(show(" --generate-configuration --steady"), show(" --steady"));
}

#[test]
fn a_budget_belongs_to_its_campaign_and_must_fit_the_cluster() {
    let dir = test_dir();
    let fuzz = |flags: &str| sim_line(dir.path(), &format!("fuzz three-zones --seeds 0..1 --fault-budget {flags}"));
    assert_exit(&fuzz("one-host --out campaign"), 0);
    assert_refused(&fuzz("one-site --out campaign"), "fault budget: was one-host, now one-site");
    assert_refused(&fuzz("3-sites"), "fewer than the 3 sites");
    assert_refused(&fuzz("one-rack"), "expected one-host, one-site");
}

#[test]
fn a_budget_puts_one_incident_among_the_steps_and_generates_only_safe_ones() {
    let dir = test_dir();
    write(
        dir.path(),
        "roll.yaml",
        "base: three-zones\nschedule: {faults: [], steps: [{at: 5s, step: rolling-restart}]}\n",
    );
    let show = |flags: &str, seed: u64| {
        let line = format!("fuzz {flags} --fault-budget one-host --show --seeds {seed}..{}", seed + 1);
        Scenario::parse("", &assert_exit(&sim_line(dir.path(), &line), 0)).unwrap().faults
    };
    let (steps, faults): (Vec<_>, Vec<_>) =
        show("roll.yaml --keep-schedule", 0).into_iter().partition(|it| it.fault.operation().is_some());
    assert_eq!(steps.len(), 1);
    assert!(!faults.is_empty() && faults.iter().all(|fault| !fault.is_permanent()));

    let generated = (0..12).flat_map(|seed| show("three-zones --profile operations", seed));
    let words: BTreeSet<&str> = generated.filter_map(|planned| Some(planned.fault.operation()?.word())).collect();
    assert!(words.contains("reassign"), "{words:?}");
    assert!(words.iter().all(|word| !["set-config", "delete-topic", "replace-broker"].contains(word)), "{words:?}");

    let fuzz = |flags: &str| {
        let line = format!("fuzz roll.yaml --keep-schedule --rate 8 --fault-budget one-host --max-lost 0 {flags}");
        sim_line(dir.path(), &line)
    };
    assert_contains(&assert_exit(&fuzz("--seeds 0..4"), 0), &["one incident"]);
    assert_contains(&assert_exit(&fuzz("--seeds 8..16 --set acks=1"), 1), &["DATA LOSS"]);
}

#[test]
fn a_gate_on_a_duration_gets_the_exact_pace_and_a_stored_campaign_keeps_its_own() {
    let dir = test_dir();
    let fuzz = |flags: &str| {
        assert_exit(&sim_line(dir.path(), &format!("fuzz three-zones --fault-budget none --seeds 8..9 {flags}")), 0)
    };
    let pace = |flags: &str| {
        let scenario = Scenario::parse("", &fuzz(&format!("{flags} --show"))).unwrap();
        (scenario.workload.records_per_second, scenario.cluster.kafka.brokers[0].config.replica_fetch_wait_max_ms)
    };
    assert_eq!(pace("--max-lost 0"), (2, 2_000));
    assert_eq!(pace("--max-lost 0 --set replica.fetch.wait.max.ms=321"), (2, 321));
    assert_eq!(pace("--max-outage 10m"), (8, 500));

    assert_contains(&fuzz("--max-lost 0 --out campaign -v"), &["1 of 1 schedule", "longer idle polls"]);
    assert_contains(&fuzz("--max-outage 10m --out campaign"), &["keeps its sparse pace"]);
    // The commands of that report name this file, which must repeat the stored run.
    let line = "fuzz campaign/campaign-scenario.yaml --seeds 8..9 --max-outage 10m --out again";
    assert_contains(&assert_exit(&sim_line(dir.path(), line), 0), &["keeps its sparse pace"]);
    let fingerprint = |name: &str| {
        let results = std::fs::read_to_string(dir.path().join(name).join("results.jsonl")).unwrap();
        parse_lines(&results)[0]["fingerprint"].clone()
    };
    assert_eq!(fingerprint("again"), fingerprint("campaign"));
}

#[test]
fn a_seed_without_a_diagnosis_has_the_metrics_of_a_run_with_one() {
    let dir = test_dir();
    let campaign = "fuzz three-zones --fault-budget one-site --max-lost 0";
    assert_exit(&sim_line(dir.path(), &format!("{campaign} --seeds 8..12 --out campaign")), 0);
    let results = parse_lines(&std::fs::read_to_string(dir.path().join("campaign/results.jsonl")).unwrap());
    assert!(results.iter().any(|result| result["metrics"]["write_outage_ns"] != 0));
    for result in results {
        let seed = result["seed"].as_u64().unwrap();
        let line = format!("{campaign} --seeds {seed}..{} --show", seed + 1);
        write(dir.path(), "case.yaml", assert_exit(&sim_line(dir.path(), &line), 0));
        let line = format!("run case.yaml --seed {seed} --start-up-seed 1 --format json");
        let lines = parse_lines(&assert_exit(&sim_line(dir.path(), &line), 0));
        let diagnosed = lines.iter().find(|line| line.get("write_outage_ns").is_some()).unwrap();
        for metric in ["status", "write_outage_ns", "read_outage_ns", "recovery_ns", "availability_ppm"] {
            assert_eq!(result["metrics"][metric], diagnosed[metric], "{metric} of seed {seed}");
        }
    }
}

#[test]
fn schedules_reach_their_budget_and_never_exceed_it() {
    let mut base = Scenario::library("two-sites-witness").unwrap();
    base.limit_topics(1, 4);
    base.workload.records_per_second = 4;
    base.workload.consumers.clear();
    let swarm = Swarm { base, profile: Profile::Everything, configuration: Configuration::Kept };
    let most = |budget: Option<&str>| {
        let options =
            Options { fault_budget: budget.map(|text| text.parse().unwrap()), light_load: true, ..Options::default() };
        (0..sweeps::either(10, 24)).fold((0, 0), |(hosts, sites), number| {
            let case = Cases::new(&swarm, options, Arc::new(swarm.world(number))).case(number * 8);
            Scenario::parse("", &case.scenario.to_yaml()).unwrap();
            let extent = Extent::of(Run::new(case.scenario, case.seeds, &case.schedule));
            (extent.hosts.max(hosts), extent.sites.max(sites))
        })
    };
    assert_eq!(most(Some("one-host")), (1, 1));
    assert_eq!(most(Some("one-site")), (3, 1));
    assert!(most(None).1 > 1, "without a budget, several sites fail at once");
}

#[test]
fn a_group_that_can_no_longer_commit_has_not_recovered() {
    let dir = test_dir();
    let is_stuck = |brokers: &[u8; 2]| {
        let faults = brokers.map(|id| format!("{{at: 1s, for: forever, fault: kill, process: broker{id}}}")).join(", ");
        write(dir.path(), "lost.yaml", format!("{SOUND}schedule: {{faults: [{faults}]}}\n"));
        let output = sim_line(dir.path(), "run lost.yaml --rate 8 --set offsets.topic.replication.factor=3");
        crate::common::text(&output).contains("NO RECOVERY")
    };
    // One of the sites has two of the group's three replicas.
    assert_eq!([[1, 2], [3, 4]].into_iter().filter(is_stuck).count(), 1);
}
