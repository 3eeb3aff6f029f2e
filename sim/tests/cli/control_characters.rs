//! Names in users' files can neither start a line nor command a terminal or a CI runner.

use crate::common::{all_output, sim_line, test_dir, write};

/// A name as a quoted string of YAML.
const NAME: &str = r#""one\n::notice::MARK \e[31m\r##[error]""#;
const KAFKA: &str = "apiVersion: kafka.strimzi.io/v1beta2\nkind: Kafka\nmetadata: {name: shop}\n\
                     spec: {zookeeper: {replicas: 3}, kafka: {replicas: 3, config: {}}}\n";

#[test]
fn a_name_stays_on_its_line() {
    let connect = format!("apiVersion: kafka.strimzi.io/v1beta2\nkind: KafkaConnect\nmetadata: {{name: {NAME}}}\n");
    let mut cases = vec![
        ("kafka.yaml", format!("{KAFKA}---\n{connect}")),
        ("kafka.yaml", KAFKA.replace("{}", &format!("{{{NAME}: 1}}"))),
    ];
    if cfg!(unix) {
        cases.push(("one\n::notice::MARK \x1b[31m.yaml", KAFKA.replace("{}", "{min.insync.replicas: '${ISR}'}")));
    }
    for (file, text) in cases {
        let dir = test_dir();
        write(dir.path(), &format!("conf/{file}"), text);
        for line in ["import conf -o out.yaml", "audit --cluster conf -v --seeds 1 --goal-only --survive broker-killed"]
        {
            let printed = all_output(&sim_line(dir.path(), line));
            assert!(printed.contains(r"one\n::notice::MARK \u001b[31m"), "{line}: {printed}");
            for forbidden in ["one\n:", "one\n\\", "\x1b", "\r", "##["] {
                assert!(!printed.contains(forbidden), "{line}: {forbidden:?} is in {printed}");
            }
        }
    }
}

#[test]
fn no_line_of_an_error_is_a_workflow_command() {
    let printed = all_output(&sim_line(test_dir().path(), "audit --cluster ::notice::\x07"));
    assert!(printed.starts_with(r"\::notice::\u0007: no such file"), "{printed}");
}
