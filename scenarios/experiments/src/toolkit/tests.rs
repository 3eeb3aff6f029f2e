use faultline_scenario::fault::Fault;
use faultline_types::time::Span;

use super::read;
use crate::{Experiment, Given, Severity, Tool, Verdict, recognise};

fn file(text: &str) -> Experiment {
    read(text, &Given::default()).unwrap()
}

fn errors(experiment: &Experiment, severity: Severity) -> Vec<&str> {
    let all = experiment.steps.iter().flat_map(|step| &step.remarks);
    all.filter(|remark| remark.severity == severity).map(|remark| remark.text.as_str()).collect()
}

/// Returns an experiment with a probe that can fail, so that only what a test adds is wrong.
fn experiment(method: &str, rest: &str) -> String {
    format!(
        r#"{{
  "title": "t", "description": "d",
  "configuration": {{"wait": 20, "host": {{"type": "env", "key": "HOST", "default": "broker1"}}}},
  "steady-state-hypothesis": {{"title": "h", "probes": [
    {{"type": "probe", "name": "up", "tolerance": 0, "provider": {{"type": "process", "path": "nc", "arguments": "-z a 9092"}}}}
  ]}},
  "method": [{method}]{rest}
}}"#
    )
}

const UNDO: &str = r#", "rollbacks": [{"type": "action", "name": "undo",
  "provider": {"type": "process", "path": "ssh", "arguments": ["${host}", "systemctl start kafka"]}}]"#;

#[test]
fn processes_are_read_like_lines_of_a_script() {
    let stop = r#"{"type": "action", "name": "stop", "pauses": {"before": 5, "after": "${wait}"},
  "provider": {"type": "process", "path": "ssh", "arguments": ["${host}", "systemctl stop kafka"]}}"#;
    let text = experiment(stop, UNDO);
    assert_eq!(recognise("x.json", &text), Some(Tool::ChaosToolkit));
    let found = file(&text);
    assert_eq!(errors(&found, Severity::Error), [""; 0]);
    let [hit] = &found.hits[..] else { panic!("{found:?}") };
    assert!(matches!(hit.fault, Fault::Stop { .. }));
    assert_eq!((hit.at, hit.until), (Span::from_secs(5), Some(Span::from_secs(25))));
    assert_eq!(hit.whom.names, ["broker1"]);
}

#[test]
fn functions_of_known_packages_are_faults() {
    let call = |module: &str, function: &str, arguments: &str| {
        format!(
            r#"{{"type": "action", "name": "a", "provider": {{"type": "python", "module": "{module}", "func": "{function}", "arguments": {{{arguments}}}}}}}"#
        )
    };
    for (module, function, arguments) in [
        ("chaosk8s.pod.actions", "terminate_pods", r#""label_selector": "app=kafka", "rand": true"#),
        ("chaosk8s.chaosmesh.network.actions", "add_latency", r#""label_selectors": "app=kafka", "latency": "100ms""#),
        (
            "chaostoxi.toxic.actions",
            "create_latency_toxic",
            r#""for_proxy": "kafka", "toxic_name": "l", "latency": 500"#,
        ),
        ("chaostoxi.proxy.actions", "disable_proxy", r#""proxy_name": "kafka""#),
    ] {
        let found = file(&experiment(&call(module, function, arguments), UNDO));
        assert_eq!(found.hits.len(), 1, "{function}: {found:?}");
    }
    let own = file(&experiment(&call("my.code", "kill_services", "\"num\": 1"), UNDO));
    assert!(own.steps.iter().any(|step| matches!(&step.verdict, Verdict::Differs(how) if how.contains("Python code"))));
}

#[test]
fn checks_that_cannot_hold_or_cannot_fail_are_reported() {
    let stop = r#"{"type": "action", "name": "stop", "provider": {"type": "process", "path": "true"}}"#;
    let found = file(&experiment(stop, r#", "rollback": []"#));
    assert!(errors(&found, Severity::Error)[0].contains("did you mean `rollbacks`"), "{found:?}");
    assert!(errors(&found, Severity::Warning)[0].contains("no `rollbacks`"), "{found:?}");
    for (tolerance, expected) in [
        ("true", "never holds for a process"),
        ("0.5", "fractions are not valid"),
        (r#"{"type": "regex", "pattern": ".*"}"#, "cannot fail"),
        (r#"{"type": "range", "range": [2, 1]}"#, "ends before it begins"),
    ] {
        let text = experiment(stop, UNDO).replace("\"tolerance\": 0", &format!("\"tolerance\": {tolerance}"));
        let found = file(&text);
        let all = [errors(&found, Severity::Error), errors(&found, Severity::Warning)].concat();
        assert!(all.iter().any(|text| text.contains(expected)), "{tolerance}: {all:?}");
    }
    let found = file(&experiment(r#"{"ref": "up "}, {"ref": "dwon"}"#, UNDO));
    assert!(errors(&found, Severity::Error).iter().any(|text| text.contains("no activity is called")), "{found:?}");
}
