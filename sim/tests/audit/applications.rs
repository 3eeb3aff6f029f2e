//! The supervision of a user's command, and the input of `sim audit -- COMMAND`. `tests/external/clients/audit` has the
//! audits of a real application.
#![cfg(unix)]

use crate::common::{assert_contains, assert_exit, errors, parse_lines, sim, skipped, test_dir, text, write};

#[cfg(target_os = "linux")]
#[test]
fn no_descendant_outlives_sim_however_it_ends() {
    use std::io::{BufRead, BufReader, Read};
    use std::process::{Command, Stdio};

    // One grandchild stays in the process group, and one leaves it. The pipe ends when the last process has.
    let script =
        r#"exec >pipe; late='echo started; sleep 60; echo survived'; sh -c "$late" & setsid sh -c "$late" & wait"#;
    for command in ["serve", "audit"] {
        for (signal, status) in [("TERM", Some(143)), ("KILL", None)] {
            let dir = test_dir();
            let pipe = dir.path().join("pipe");
            assert!(Command::new("mkfifo").arg(&pipe).status().unwrap().success());
            let mut sim = crate::common::program();
            sim.current_dir(dir.path()).args([command, "three-zones", "--", "sh", "-c", script]);
            let mut sim = sim.stdout(Stdio::null()).stderr(Stdio::null()).spawn().unwrap();
            let mut pipe = BufReader::new(std::fs::File::open(pipe).unwrap());
            assert_eq!(pipe.by_ref().lines().take(2).count(), 2);
            let kill = format!("kill -s {signal} {}", sim.id());
            assert!(Command::new("sh").args(["-c", &kill]).status().unwrap().success());
            assert_eq!(std::io::read_to_string(pipe).unwrap(), "", "{command} after SIG{signal}");
            assert_eq!(sim.wait().unwrap().code(), status);
        }
    }
}

#[test]
fn an_application_that_cannot_start_is_not_tested_and_its_output_stays_text() {
    let dir = test_dir();
    let script = r#"printf '</script><b>%s in %s\033\n' "$FAULTLINE_INSTANCE" "$FAULTLINE_SITE"; exit 7"#;
    let flags = [
        "audit",
        "three-zones",
        "--site=zone-b",
        "--page=page.html",
        "--junit=junit.xml",
        "--allow=no-steady-traffic",
        "--",
        "sh",
        "-c",
        script,
    ];
    let output = sim(dir.path(), &flags);
    assert_eq!(output.status.code(), Some(2), "{}", errors(&output));
    assert_contains(
        &text(&output),
        &["CANNOT JUDGE  the application could not be tested", "exit status: 7", "<b>0 in zone-b"],
    );
    for file in ["page.html", "junit.xml"] {
        let content = std::fs::read_to_string(dir.path().join(file)).unwrap();
        assert!(content.contains("0 in zone-b") && !content.contains("</script><b>") && !content.contains('\x1b'));
    }
    let replayed = sim(dir.path(), &["replay", "audit-1/baseline/session.flt"]);
    assert_eq!(replayed.status.code(), Some(1), "{}", errors(&replayed));
    assert_contains(&text(&replayed), &["APP-FAILED", "exit status: 7"]);
}

#[test]
fn an_application_that_writes_only_dead_letters_is_not_tested() {
    if !std::process::Command::new("python3").arg("--version").output().is_ok_and(|output| output.status.success()) {
        return skipped("the audited service needs python3");
    }
    let dir = test_dir();
    write(dir.path(), "service.py", include_str!("../readme/service.py"));
    // The service writes everything to `invoices`.
    let audit = |outputs: &str| {
        let line = format!(
            "audit one-broker --partitions 1 --rate 2 --input-topic orders {outputs} --failures backlog-at-start \
             --page page.html --junit junit.xml -- python3 service.py"
        );
        sim(dir.path(), &Vec::from_iter(line.split(' ')))
    };

    for (outputs, main) in [
        ("--output-topic shipped --output-topic invoices", "shipped"),
        ("--output-file a --output-topic invoices", "a"),
    ] {
        let printed = assert_exit(&audit(outputs), 2);
        assert!(printed.starts_with("CANNOT JUDGE"), "{printed}");
        assert_contains(&printed, &[&format!("baseline: 0 in {main}, "), "[empty-output]", "--input-value"]);
        assert!(printed.find("--output-file") < printed.find("--output-topic"), "the order must be repeated");
        let read = |file| std::fs::read_to_string(dir.path().join(file)).unwrap();
        assert_contains(&read("junit.xml"), &["<error", "empty-output"]);
        assert_contains(&read("page.html"), &["CANNOT JUDGE", "stayed empty"]);
    }

    let lines = parse_lines(&assert_exit(&audit("--output-topic invoices --output-topic dead --format json"), 0));
    assert_eq!(lines[0]["outputs"][0]["results"], lines[0]["records"]);
    assert_eq!(lines[0]["outputs"][1], serde_json::json!({"name": "dead", "results": 0}));
}

#[test]
fn bad_flags_are_refused_before_anything_runs() {
    let dir = test_dir();
    std::fs::write(dir.path().join("precious"), "").unwrap();
    for (flags, expected) in [
        ("--failures zone-a-lots", "did you mean `zone-a-lost`?"),
        ("--site zone-d", "zone-a, zone-b, zone-c"),
        ("--output invoices", "--output-topic names the output"),
        ("--output-topic invoices", "--input-topic"),
        ("--input-topic a --output-topic a", "expected another topic"),
        ("--input-topic a/b", "topics are invalid"),
        ("--input-topic a --rate 0", "expected 1 to 1000"),
        ("--input-topic a --output-file ../b", "within FAULTLINE_RUN_DIR"),
        ("--timeout 1s", "expected 10s to"),
        ("--junit missing/junit.xml", "existing directory"),
        ("--out-dir .", "new or empty directory"),
    ] {
        let words: Vec<&str> =
            ["audit", "three-zones"].into_iter().chain(flags.split(' ')).chain(["--", "true"]).collect();
        let refused = sim(dir.path(), &words);
        assert!(
            refused.status.code() == Some(2) && errors(&refused).contains(expected),
            "{flags}: {}",
            errors(&refused)
        );
    }
    assert_eq!(dir.path().read_dir().unwrap().count(), 1);
}

#[test]
fn a_scenario_may_still_follow_the_double_dash() {
    let shown = sim(test_dir().path(), &["audit", "--show", "zone-a-lost", "--", "three-zones"]);
    assert!(shown.status.success() && text(&shown).contains("host-crash"), "{}", errors(&shown));
    let shown = sim(test_dir().path(), &["fuzz", "--show", "--", "three-zones"]);
    assert!(shown.status.success() && text(&shown).contains("zone-a"), "{}", errors(&shown));
}
