//! Plans of `kafka-reassign-partitions`.

use scenarios::Scenario;
use scenarios::operation::Operation;

use super::projects::project;
use super::{Import, sim, try_import};
use crate::common::{test_dir, write};

/// Returns a plan with one entry per line, from line 2.
fn plan(entries: &[(&str, u16, &str)]) -> String {
    let entry = |(topic, number, ids): &(&str, u16, &str)| {
        format!("\n{{\"topic\":\"{topic}\",\"partition\":{number},\"replicas\":[{ids}]}}")
    };
    format!("{{\"version\":1,\"partitions\":[{}]}}\n", entries.iter().map(entry).collect::<Vec<_>>().join(","))
}

/// Returns the topics `a`, `b` and `c` with eight partitions each. Only the last one is not on brokers 1 and 2.
fn listing() -> String {
    let mut text = String::new();
    for topic in ["a", "b", "c"] {
        text += &format!("Topic: {topic} PartitionCount: 8 ReplicationFactor: 2 Configs:\n");
        for number in 0..8 {
            let ids = if number == 7 { "2,3" } else { "1,2" };
            text += &format!("Topic: {topic} Partition: {number} Leader: 2 Replicas: {ids} Isr: {ids}\n");
        }
    }
    text
}

fn with_plan(plan: &str, more: &[&str]) -> Result<Import, String> {
    let args = [&["plan.json", "topics.txt", "--on", "three-zones"], more].concat();
    try_import(&[("plan.json", plan), ("topics.txt", &listing())], &args)
}

/// Returns each move with the replicas before and after it.
fn moves(scenario: &Scenario) -> Vec<String> {
    let steps: Vec<_> = scenario.faults.iter().map(|planned| planned.fault.operation()).collect();
    let [Some(Operation::Reassign { moves, .. }), Some(Operation::VerifyReassignment { .. })] = steps[..] else {
        panic!("{steps:?}")
    };
    let mut all = Vec::new();
    for (id, to) in moves {
        let from = scenario.workload.spec(id.topic).and_then(|it| it.assignment.get(usize::from(id.partition)));
        let [from, to] = [from, Some(to)].map(|ids| ids.into_iter().flatten().map(|id| id.0).collect::<Vec<_>>());
        all.push(format!("{} {from:?} {to:?}", scenario.workload.partition_name(*id)));
    }
    all
}

#[test]
fn the_output_of_generate_gives_the_topic_and_the_moves() {
    let scenario = project("reassignment-output", &["plan.txt", "--on", "three-zones"]).scenario();
    assert_eq!(moves(&scenario), ["stock-0 [1, 2] [3, 1]", "stock-1 [2, 3] [1, 2]"]);
}

#[test]
fn a_listing_takes_precedence_over_an_outdated_current_assignment() {
    let text = format!(
        "$ docker exec k kafka-reassign-partitions --generate\nCurrent partition replica assignment\n\n{}\
         Proposed partition reassignment configuration\n{}$ \n",
        plan(&[("b", 0, "3,2")]),
        plan(&[("b", 0, "3,1")])
    );
    let import = with_plan(&text, &[]).unwrap();
    assert_eq!(moves(&import.scenario()), ["b-0 [1, 2] [3, 1]"]);
    import.reports("differs from the cluster's");
}

#[test]
fn moves_outside_the_sample_are_restored_reported_or_refused() {
    let text = plan(&[("a", 2, "3,1"), ("a", 7, "1,3"), ("c", 6, "3")]);
    let limited = |limit: &str| with_plan(&text, &["--max-partitions", limit]);
    let all = ["a-2 [1, 2] [3, 1]", "a-7 [2, 3] [1, 3]", "c-6 [1, 2] [3]"];
    assert_eq!(moves(&limited("16").unwrap().scenario()), all);
    let partial = limited("8").unwrap();
    assert_eq!(moves(&partial.scenario()), all[..2]);
    assert!(partial.yaml.contains("The moves of c count as done"), "{}", partial.yaml);
    partial.reports("a run omits 1 move");
    assert_eq!(partial.scenario().not_simulated()[0].setting, "moves of c");
    assert!(limited("4").err().unwrap().contains("lacks partitions of a, c (change with --max-partitions"));
}

#[test]
fn a_plan_may_move_internal_topics() {
    for topic in ["__consumer_offsets", "__transaction_state", "_schemas"] {
        let scenario = with_plan(&plan(&[(topic, 0, "3,2,1")]), &[]).unwrap().scenario();
        assert_eq!(moves(&scenario), [format!("{topic}-0 [] [3, 2, 1]")]);
    }
}

#[test]
fn a_plan_that_is_invalid_or_does_not_fit_is_refused_with_its_line() {
    let valid = plan(&[("a", 0, "1")]);
    for (text, expected) in [
        (plan(&[("a", 8, "1")]), "plan.json:2: `a` has no partition 8"),
        (plan(&[("stock", 0, "1")]), "plan.json:2: the cluster has no topic `stock`"),
        (plan(&[("a", 0, "1,99")]), "plan.json:2: the cluster runs no broker 99"),
        (plan(&[("a", 0, "1,1")]), "plan.json:2: `replicas` of a-0"),
        (plan(&[("a", 0, "1"), ("a", 0, "2")]), "plan.json:3: a-0 is listed twice"),
        (plan(&[]), "plan.json:1: the plan lists no partition"),
        (valid.replace("[1]", "[1"), "plan.json:2: not valid JSON"),
        (format!("Current partition replica assignment\n{valid}"), "plan.json:1: no proposed assignment"),
        (format!("{valid}Proposed partition reassignment configuration\n{valid}"), "plan.json:1: expected the line"),
        (plan(&vec![("a", 0, "1,2,3"); 25_000]), "plan.json:3: a-0 is listed twice"),
    ] {
        let error = with_plan(&text, &[]).err().unwrap();
        assert!(error.contains(expected), "{error}");
    }
}

#[test]
fn commands_take_a_plan_in_place_of_a_scenario() {
    let directory = test_dir();
    write(directory.path(), "plan.json", plan(&[("stock", 1, "3,1")]));
    write(directory.path(), "server.properties", "broker.id=1\nzookeeper.connect=z\ndefault.replication.factor=3\n");
    let run = |args: &[&str]| sim(directory.path(), &[&["run", "--seed", "1", "--duration", "10s"], args].concat());
    let report = run(&["plan.json", "--cluster", "server.properties"]).unwrap();
    assert!(report.contains("reassign stock-1 to brokers 3, 1"), "{report}");
    assert!(run(&["plan.json"]).unwrap_err().contains("needs its cluster"));
    assert!(run(&["--cluster", "server.properties", "plan.json"]).unwrap_err().contains("before all options"));
}
