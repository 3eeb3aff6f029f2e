use super::{Kind, Machines, Origin, kind, shell};

/// Runs a script, and returns the lines of the `server.properties` that it writes, and the remarks.
fn written(script: &str) -> (String, Vec<String>) {
    let mut machines = Machines::new(&[], &|_| None);
    let origin = Origin::new("setup.sh", 1);
    shell::follow(&mut machines, "", script, &origin);
    let text = machines.read("", "server.properties", &origin).unwrap().plain();
    (text, machines.remarks.into_iter().map(|remark| remark.text).collect())
}

#[test]
fn division_truncates_toward_zero() {
    let script = "echo num.partitions=$(( 10 + (0-7)/2 )) > server.properties";
    assert_eq!(written(script), ("num.partitions=7".to_owned(), Vec::new()));
}

#[test]
fn a_brace_range_may_descend() {
    let script = "for i in {3..1}; do echo broker.id=$i; done > server.properties";
    assert_eq!(written(script), ("broker.id=3\nbroker.id=2\nbroker.id=1".to_owned(), Vec::new()));
}

#[test]
fn the_backtracking_limit_is_reported_and_leaves_the_file_unchanged() {
    let line = "a".repeat(40);
    for command in [r"sed -E -i 's/(a|a|\ba)*\bb/x/'", r"grep -E '(a|a|\ba)*\bb'"] {
        let (text, remarks) = written(&format!("echo {line} > server.properties\n{command} server.properties"));
        assert_eq!(text, line);
        assert!(remarks[0].starts_with("limit reached: a regular expression"), "{remarks:?}");
    }
}

#[test]
fn a_script_that_edits_a_broker_file_with_an_unknown_tool_is_a_setup_script() {
    assert_eq!(kind("a.sh", "perl -pi -e 's/1/2/' config/server.properties\n"), Some(Kind::Broker));
    assert_eq!(kind("a.sh", "perl -pi -e 's/1/2/' notes.txt\n"), None);
}
