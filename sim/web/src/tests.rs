//! Requests as the page sends them. `tests/external/browser` has the tests of the page itself.

use std::collections::BTreeMap;
use std::path::Path;

use base64::prelude::{BASE64_STANDARD, BASE64_URL_SAFE_NO_PAD, Engine as _};
use faultline_record::file;
use serde_json::{Value, json};

use crate::catalogue::{BUGS, LAYOUTS, QUESTIONS};

const BROKER: &str = "process.roles=broker,controller\nnode.id=1\ncontroller.quorum.voters=1@one:9093\n\
                      listeners=PLAINTEXT://one:9092,CONTROLLER://one:9093\ncontroller.listener.names=CONTROLLER\n";

fn ask(request: &Value) -> Result<Value, String> {
    crate::handle(&request.to_string(), &|_| {})
}

fn files(files: &[(&str, &str)]) -> Value {
    let encoded: BTreeMap<_, _> = files.iter().map(|(path, text)| (path, BASE64_STANDARD.encode(text))).collect();
    json!({"files": encoded})
}

fn open(source: &Value) -> Result<Value, String> {
    Ok(ask(&json!({"type": "open", "source": source}))?["experiment"].take())
}

fn layout(name: &str) -> Value {
    open(&json!({"library": name})).unwrap()
}

/// Applies an edit without running the result.
fn edit(experiment: &Value, edit: &Value) -> Result<Value, String> {
    let edit: crate::edit::Edit = serde_json::from_value(edit.clone()).unwrap();
    Ok(json!(edit.apply(&serde_json::from_value(experiment.clone()).unwrap())?))
}

fn faults(experiment: &Value) -> Vec<(u64, String)> {
    let plan = serde_json::from_value::<crate::Experiment>(experiment.clone()).unwrap().plan().unwrap();
    plan.schedule.faults.iter().map(|timed| (timed.at.as_ms(), timed.text(&plan.scenario))).collect()
}

fn changes(before: &Value, after: &Value) -> Vec<String> {
    serde_json::from_value(ask(&json!({"type": "changes", "before": before, "after": after})).unwrap()).unwrap()
}

/// Returns the figures of a run by their labels.
fn figures(experiment: &Value) -> BTreeMap<String, String> {
    let figures = ask(&json!({"type": "verdict", "experiment": experiment})).unwrap()["figures"].take();
    serde_json::from_value::<Vec<(String, String)>>(figures).unwrap().into_iter().collect()
}

/// Returns the sentences of each story in the report of a run.
fn stories(experiment: &Value) -> BTreeMap<String, Vec<String>> {
    let ran = ask(&json!({"type": "run", "experiment": experiment})).unwrap();
    let data = ran["html"].as_str().unwrap().split("application/json\">").nth(1).unwrap().split("</script>").next();
    let page: Value = serde_json::from_str(data.unwrap()).unwrap();
    let text = |value: &Value| value.as_str().unwrap().to_owned();
    let steps = |scene: &Value| scene["steps"].as_array().unwrap().iter().map(|step| text(&step["text"])).collect();
    page["header"]["scenes"].as_array().unwrap().iter().map(|scene| (text(&scene["id"]), steps(scene))).collect()
}

fn question(name: &str) -> Value {
    open(&json!({"question": name})).unwrap()
}

fn add(target: &Value, action: &str, at: u32) -> Value {
    json!({"type": "add", "target": target, "action": action, "period": {"at": at, "duration": 40_000}})
}

#[test]
fn the_catalogue_has_the_serious_bugs() {
    let findings = include_str!("../../../docs/findings/kafka-defects.md");
    let sections = findings.split("\n## ").filter(|section| section.starts_with("Serious bugs"));
    let rows = sections.flat_map(str::lines).filter(|line| line.starts_with("| [`"));
    let serious: Vec<&str> = rows.filter_map(|row| row.split('`').nth(1)).collect();
    assert_eq!(BUGS[..], serious);
    assert_eq!(ask(&json!({"type": "catalogue"})).unwrap()["bugs"].as_array().unwrap().len(), BUGS.len());
}

#[test]
fn every_process_of_every_layout_takes_every_fault() {
    for (name, ..) in LAYOUTS {
        let experiment = layout(name);
        let plan = serde_json::from_value::<crate::Experiment>(experiment.clone()).unwrap().plan().unwrap();
        let actions = ["kill", "pause", "power-loss", "cut", "slow"].into_iter().cycle();
        for (process, action) in plan.scenario.deployment().processes.iter().zip(actions) {
            if matches!(process.kind, faultline_scenario::deployment::ProcessKind::Admin) {
                continue;
            }
            let edited = edit(&experiment, &add(&json!({"type": "process", "name": process.name}), action, 1_000));
            let edited = edited.unwrap_or_else(|why| panic!("{name}: {action} {}: {why}", process.name));
            assert_eq!(faults(&edited).len(), plan.schedule.faults.len() + 1);
        }
    }
}

#[test]
fn faults_are_added_moved_and_deleted_by_their_ids() {
    let link = json!({"type": "link", "from": "frankfurt", "to": "london"});
    let one = edit(&layout("stretch-cluster"), &add(&link, "one-way", 200_000)).unwrap();
    let two = edit(&one, &add(&json!({"type": "process", "name": "broker2"}), "kill", 5_000)).unwrap();
    let cut = || "cut frankfurt -> london".to_owned();
    assert_eq!(faults(&two), [(5_000, "kill broker2".to_owned()), (200_000, cut())]);
    let moved = edit(&two, &json!({"type": "move", "faults": [1], "period": {"at": 100, "duration": null}})).unwrap();
    assert_eq!(faults(&edit(&moved, &json!({"type": "delete", "faults": [1]})).unwrap()), [(100, cut())]);
    let refused = edit(&two, &json!({"type": "set", "settings": "min.insync.replica=2"})).unwrap_err();
    assert!(refused.contains("min.insync.replicas"), "{refused}");
}

#[test]
fn a_bug_is_named_by_a_rerun_and_its_fix_passes() {
    let experiment = layout("misrouted-connection");
    let fixes = ask(&json!({"type": "explain", "experiment": experiment})).unwrap()["fixes"].take();
    assert_eq!(changes(&experiment, &fixes[0]["experiment"]), ["Fixed the bug `misrouted-connection`"]);
    let fixed = ask(&json!({"type": "run", "experiment": fixes[0]["experiment"]})).unwrap();
    assert_ne!(fixed["verdict"]["header"]["status"], "fail");
}

#[test]
fn a_link_and_a_replay_file_open_the_same_run() {
    let experiment = edit(&layout("three-zones"), &json!({"type": "seed", "seed": u64::MAX.to_string()})).unwrap();
    let link = ask(&json!({"type": "share", "experiment": experiment})).unwrap();
    assert_eq!(ask(&json!({"type": "follow", "link": link})).unwrap()["experiment"], experiment);
    let recorded = ask(&json!({"type": "record", "experiment": experiment})).unwrap();
    let bytes = BASE64_STANDARD.decode(recorded["file"].as_str().unwrap()).unwrap();
    assert_eq!(file::from_bytes(Path::new("run.flt"), &bytes).unwrap().seeds.faults, u64::MAX);
    assert_eq!(open(&json!({"files": {"run.flt": recorded["file"]}})).unwrap(), experiment);
}

#[test]
fn a_link_of_f5854cfa_opens_with_its_scenario_seeds_and_build() {
    let link = include_str!("../../../tests/compat/f5854cfa/stored/link.txt").trim();
    let opened = ask(&json!({"type": "follow", "link": link})).unwrap();
    assert_eq!(opened["build"], "0.1.0 (f5854cf)");
    let experiment = &opened["experiment"];
    assert_eq!([&experiment["seed"], &experiment["start_up_seed"]], ["7", "3"]);
    assert_eq!(experiment["scenario"], include_str!("../../../tests/compat/f5854cfa/stored/migration.yaml"));
}

#[test]
fn an_audit_link_of_24b14831_opens_with_its_cluster_and_goal() {
    let link = include_str!("../../../tests/compat/24b14831/stored/link.txt").trim();
    let opened = ask(&json!({"type": "follow-audit", "link": link})).unwrap();
    assert_eq!(
        opened["goal"],
        json!({"survive": ["broker-killed"], "max_outage": "60s", "max_lost": "0", "migration": false})
    );
    let experiment = open(&files(&[("shared.yaml", opened["scenario"].as_str().unwrap())])).unwrap();
    assert!(experiment["scenario"].as_str().unwrap().contains("observerPromotionPolicy"), "{experiment}");
}

#[test]
fn a_damaged_or_oversized_link_is_refused() {
    let link = ask(&json!({"type": "share", "experiment": layout("three-zones")})).unwrap();
    let link = link.as_str().unwrap();
    let with = |scenario: &[u8]| {
        format!("v1//0/0/{}", BASE64_URL_SAFE_NO_PAD.encode(miniz_oxide::deflate::compress_to_vec_zlib(scenario, 1)))
    };
    for (link, expected) in [
        (link[..link.len() - 8].to_owned(), "incomplete or damaged"),
        (link.replacen("v1", "v2", 1), "reads only format v1"),
        (link.replacen("/0/0/", "/x/0/", 1), "--seed: expected a whole number"),
        ("x".repeat(1_000_001), "at most 1000000 characters"),
        (with(&vec![b' '; 16_000_001]), "at most 16000000 bytes"),
        (with(b"topology: 3"), "scenario:1:"),
        (
            with(b"base: stretch-cluster\nworkload: {records_per_second: 100000}\nphases: {faults: 100h}"),
            "GB of memory",
        ),
    ] {
        let error = ask(&json!({"type": "follow", "link": link})).unwrap_err();
        assert!(error.contains(expected), "{error}");
    }
}

#[test]
fn dropped_files_refer_to_each_other_by_relative_paths() {
    let compose = "services:\n  kafka:\n    image: apache/kafka:4.1.1\n    env_file: ./env/../env/kafka.env\n";
    let variables = BROKER.lines().filter_map(|line| line.split_once('='));
    let variables = variables.map(|(key, value)| format!("KAFKA_{}={value}\n", key.to_uppercase().replace('.', "_")));
    let variables = String::from_iter(variables).replace("one:", "kafka:") + "KAFKA_LOG_SEGMENT_BYTES=7654321\n";
    let project = files(&[("app/compose.yaml", compose), ("app/env/kafka.env", &variables), ("app/main.py", "pass")]);
    assert!(open(&project).unwrap()["scenario"].as_str().unwrap().contains("7654321"));
    let scenarios = files(&[("a.yaml", "base: ./b.yaml\nname: child"), ("b.yaml", "base: three-zones\nname: parent")]);
    assert!(open(&scenarios).unwrap()["scenario"].as_str().unwrap().contains("name: child"));
}

#[test]
fn an_imported_cluster_starts_healthy_and_shows_the_loss_of_an_internal_topic() {
    let voters = "controller.quorum.voters=1@k1:9093,2@k2:9093,3@k3:9093";
    let broker = |id: u8| {
        format!(
            "process.roles=broker,controller\nnode.id={id}\n{voters}\nbroker.rack=az{id}\ndefault.replication.factor=3\n\
             listeners=PLAINTEXT://k{id}:9092,CONTROLLER://k{id}:9093\ncontroller.listener.names=CONTROLLER\n\
             offsets.topic.replication.factor=1\n"
        )
    };
    let [a, b, c] = [1, 2, 3].map(broker);
    let experiment = open(&files(&[("1.properties", &a), ("2.properties", &b), ("3.properties", &c)])).unwrap();
    assert_eq!(faults(&experiment), []);
    let mut lost = add(&json!({"type": "site", "name": "az1"}), "power-loss", 10_000);
    lost["period"]["duration"] = Value::Null;
    let run = ask(&json!({"type": "run", "experiment": experiment, "edit": lost})).unwrap();
    assert_ne!(run["verdict"]["header"]["status"], "pass");
}

#[test]
fn bad_files_get_the_errors_of_the_command_line() {
    let invalid = format!("{BROKER}min.insync.replicas=two\n");
    for (given, expected) in [
        (vec![("server.properties", invalid.as_str())], "server.properties:6"),
        (vec![("empty.txt", "")], "empty.txt: the file is empty"),
        (vec![("run.py", "print()")], "run.py: programs cannot be imported"),
        (vec![("run.flt", "FAULTLIN")], "run.flt: damaged replay file"),
        (vec![("mine.yaml", "base: three-zones\nschedul: {}")], "mine.yaml:2:"),
        (vec![("mine.yaml", "base: three-zones"), ("server.properties", BROKER)], "either the scenario or"),
    ] {
        let error = open(&files(&given)).unwrap_err();
        assert!(error.contains(expected), "{error}");
    }
}

#[test]
fn a_search_finds_and_shrinks_the_loss_of_a_cluster_with_weak_acks() {
    let weak = edit(&layout("three-zones"), &json!({"type": "set", "settings": "enable.idempotence=false\nacks=1"}));
    let search = json!({"type": "search", "experiment": weak.unwrap(), "wanted": "data-loss", "budget": "one-host", "first_seed": 0});
    let found = ask(&search).unwrap()["found"].take();
    assert_eq!(found["faults"], faults(&found["experiment"]).len());
    assert!(found["faults"].as_u64() <= found["faults_before"].as_u64(), "{found}");
    let run = ask(&json!({"type": "run", "experiment": found["experiment"]})).unwrap();
    assert!(run["verdict"]["header"]["headline"].as_str().unwrap().contains("lost"), "{}", run["verdict"]["header"]);
}

#[test]
fn every_question_has_the_story_that_answers_it() {
    let answers = ["two controllers were active", "which is no quorum", "With acks=1", "(the RPO)"];
    for (asked, answer) in QUESTIONS.iter().zip(answers) {
        let stories = stories(&question(asked.name));
        assert!(stories[asked.story].iter().any(|step| step.contains(answer)), "{}: {stories:#?}", asked.name);
    }
}

#[test]
fn the_fix_for_a_lost_site_adds_a_witness_and_meets_the_goal() {
    let experiment = question("lost-site");
    let before = figures(&experiment);
    assert_eq!([&before["Goal"], &before["Write outage"]], ["missed", "permanent"]);
    let fixed = ask(&json!({"type": "explain", "experiment": experiment})).unwrap()["fixes"][0]["experiment"].take();
    let changes = changes(&experiment, &fixed);
    assert!(changes.contains(&"Added zk5 in witness".to_owned()), "{changes:?}");
    assert_eq!(figures(&fixed)["Goal"], "met");
}

#[test]
fn a_mirror_fails_over_and_back() {
    let site = |name| json!({"type": "site", "name": name});
    let lost = edit(&layout("dr-active-passive"), &add(&site("london"), "power-loss", 20_000)).unwrap();
    let refused = edit(&lost, &add(&site("london"), "fail-back", 50_000)).unwrap_err();
    assert!(refused.contains("needs a failover"), "{refused}");
    let away = edit(&lost, &add(&site("frankfurt"), "fail-over", 30_000)).unwrap();
    assert_ne!(figures(&away)["Write outage"], "permanent");
    let back = edit(&away, &add(&site("london"), "fail-back", 150_000)).unwrap();
    let figures = figures(&back);
    // The operator acts after 10 s, and the clients start within 5 to 10 s.
    let rto: u64 = figures["RTO"].trim_end_matches(" s").parse().unwrap();
    assert!((15..=21).contains(&rto) && figures["RTO of the failback"] != "never", "{figures:?}");
}

#[test]
fn an_added_server_is_listed_and_a_lost_site_takes_it_too() {
    let experiment = question("lost-site");
    let add = |server, site| edit(&experiment, &json!({"type": "add-server", "server": server, "site": site})).unwrap();
    assert_eq!(changes(&experiment, &add("voter", "paris")), ["Added zk5 in paris"]);
    assert_eq!(faults(&add("broker", "london")).len(), faults(&experiment).len() + 1);
}

#[test]
fn a_search_finds_a_split_brain_and_otherwise_returns_the_worst_run() {
    let search = |experiment: Value, wanted, budget, seed: u64| {
        let request =
            json!({"type": "search", "experiment": experiment, "wanted": wanted, "budget": budget, "first_seed": seed});
        ask(&request).unwrap()
    };
    let found = search(layout("three-zones"), "split-brain", "one-host", 0)["found"].take();
    assert_ne!(figures(&found["experiment"])["Split brain"], "none");
    // The widest search includes the narrower ones. It starts shortly before a seed that loses a site permanently.
    assert_eq!(search(layout("stretch-cluster"), "no-recovery", "", 36)["found"]["is_wanted"], true);

    // This search runs all its schedules, so it gets an almost idle cluster.
    let settings = "topics=1\npartitions=1\nrate=1\nreplica.fetch.wait.max.ms=5000\nfetch.max.wait.ms=5000";
    let idle = edit(&layout("stretch-cluster"), &json!({"type": "set", "settings": settings})).unwrap();
    let nothing = search(idle, "data-loss", "one-host", 0);
    assert!(nothing["found"].is_null());
    assert_ne!(figures(&nothing["worst"])["Write outage"], "none");
}

#[test]
fn a_link_to_an_audit_has_its_cluster_and_goal_but_no_password() {
    let source = files(&[("server.properties", &format!("{BROKER}ssl.key.password=hunter2\nmin.insync.replicas=1\n"))]);
    let goal = json!({"survive": ["broker-killed"], "max_outage": "5s", "max_lost": "0", "migration": false});
    let shared = ask(&json!({"type": "share-audit", "source": source, "goal": goal})).unwrap();
    let opened = ask(&json!({"type": "follow-audit", "link": shared["link"]})).unwrap();
    assert_eq!((&opened["goal"], &opened["scenario"]), (&goal, &shared["scenario"]));
    let scenario = opened["scenario"].as_str().unwrap();
    assert!(!scenario.contains("hunter2"));
    let headline = |source| ask(&json!({"type": "audit", "source": source, "goal": goal})).unwrap()["headline"].take();
    assert_eq!(headline(files(&[("shared.yaml", scenario)])), headline(source));
}

#[test]
fn the_fix_for_the_split_brain_ends_it_and_is_the_one_above_the_button() {
    let experiment = question("split-brain");
    let explained = ask(&json!({"type": "explain", "experiment": experiment})).unwrap();
    let fix = &explained["fixes"][0];
    assert_eq!(figures(&fix["experiment"])["Split brain"], "none");
    let block = explained["header"]["block"].as_str().unwrap();
    assert!(block.contains(fix["text"].as_str().unwrap()) && !block.contains("(not simulated)"), "{block}");
}

#[test]
fn the_advice_for_a_lagging_mirror_is_about_the_mirror() {
    let explained = ask(&json!({"type": "explain", "experiment": question("lagging-mirror")})).unwrap();
    let block = explained["header"]["block"].as_str().unwrap();
    assert!(block.contains("The mirror from active to standby") && !block.contains("Place replicas"), "{block}");
}

#[test]
fn the_edits_of_a_fix_name_the_dropped_files() {
    let properties = [1, 2, 3].map(|id| {
        format!(
            "broker.id={id}\nlisteners=PLAINTEXT://kafka{id}:9092\nzookeeper.connect=zk1,zk2,zk3\n\
             zookeeper.session.timeout.ms=80000\ndefault.replication.factor=3\n"
        )
    });
    let [one, two, three] = properties.each_ref().map(String::as_str);
    // By default, ZooKeeper would shorten that session to 40 s.
    let ensemble = "dataDir=/data\ntickTime=2000\ninitLimit=10\nsyncLimit=5\nmaxSessionTimeout=80000\n\
                    server.1=zk1:2888:3888\nserver.2=zk2:2888:3888\nserver.3=zk3:2888:3888\n";
    let source = files(&[("1.properties", one), ("2.properties", two), ("3.properties", three), ("zoo.cfg", ensemble)]);
    let broker = json!({"type": "process", "name": "broker1"});
    let kill = json!({"type": "add", "target": broker, "action": "kill", "period": {"at": 10_000, "duration": 90_000}});
    let experiment = edit(&open(&source).unwrap(), &kill).unwrap();
    let explained = ask(&json!({"type": "explain", "experiment": experiment, "source": source})).unwrap();
    let rows = explained["fixes"][0]["rows"].to_string();
    assert!(rows.contains("2.properties:4: zookeeper.session.timeout.ms="), "{rows} {}", explained["header"]["block"]);
}
