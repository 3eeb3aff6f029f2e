//! `sim serve` over real sockets on loopback. `tests/external/clients` has the runs with real Kafka clients.

use std::io::{BufRead, ErrorKind, Read, Write};
use std::net::{SocketAddr, TcpStream};
use std::process::Stdio;
use std::time::Duration;

use serde_json::Value;

use crate::common::server::Server;
use crate::common::{assert_contains, assert_refused, errors, sim, test_dir, text, write};

/// ApiVersions version 0 with correlation id 7 and the client id `<b>`.
const API_VERSIONS: &[u8] = b"\0\0\0\x0d\0\x12\0\0\0\0\0\x07\0\x03<b>";
const PATIENCE: Duration = Duration::from_secs(60);

fn connect(address: SocketAddr) -> TcpStream {
    let stream = TcpStream::connect_timeout(&address, PATIENCE).unwrap();
    stream.set_read_timeout(Some(PATIENCE)).unwrap();
    stream
}

#[track_caller]
fn assert_answers(mut stream: &TcpStream) {
    stream.write_all(API_VERSIONS).unwrap();
    let mut length = [0; 4];
    stream.read_exact(&mut length).unwrap();
    let mut response = vec![0; u32::from_be_bytes(length) as usize];
    stream.read_exact(&mut response).unwrap();
    assert_eq!(response[..6], [0, 0, 0, 7, 0, 0]);
}

#[test]
fn a_session_follows_the_api_and_its_recording_replays_but_does_not_shrink() {
    let dir = test_dir();
    let server = Server::start(dir.path(), &["--record", "session.flt", "--addresses", "addresses.json"]);
    let written: Value = serde_json::from_slice(&std::fs::read(dir.path().join("addresses.json")).unwrap()).unwrap();
    assert_eq!(written["sites"], server.addresses["sites"]);
    assert_answers(&connect(server.broker("3")));

    server.ok("POST /cut?site=frankfurt", "");
    server.ok("POST /faults", r#"{"fault": "kill", "process": "broker1"}"#);
    let attempt = |id| {
        TcpStream::connect_timeout(&server.broker(id), Duration::from_millis(500)).map(drop).map_err(|it| it.kind())
    };
    assert_eq!(attempt("1"), Err(ErrorKind::ConnectionRefused));
    if cfg!(target_os = "linux") {
        assert_eq!(attempt("3"), Err(ErrorKind::TimedOut));
    }
    assert_answers(&connect(server.broker("2")));
    assert_eq!(server.ok("POST /heal", "")["faults"], serde_json::json!([0, 1]));
    assert_answers(&connect(server.broker("3")));
    assert_eq!(server.ok("GET /verdict", "")["clients"][0]["client_id"], "<b>");

    let (status, lines) = server.stop();
    let verdict = lines.last().unwrap();
    assert_eq!((status, &verdict["type"], &verdict["replay"]), (Some(0), &"verdict".into(), &"session.flt".into()));
    assert!(lines.iter().any(|line| line["text"] == "f0 begins: cut frankfurt <-> london"), "{lines:?}");
    let replay = sim(dir.path(), &["replay", "session.flt"]);
    assert_contains(&text(&replay), &[&format!("fingerprint {} over", verdict["fingerprint"].as_str().unwrap())]);
    assert!(sim(dir.path(), &["replay", "session.flt", "--at", "0.1s"]).status.success());
    assert!(sim(dir.path(), &["report", "session.flt", "-o", "page.html"]).status.success());
    let page = std::fs::read_to_string(dir.path().join("page.html")).unwrap();
    assert!(page.contains("@london: no records written or read") && page.contains("Not checked"));
    assert!(!std::fs::read_to_string(dir.path().join("page.html")).unwrap().contains("<b>@"));
    for command in ["shrink", "odds"] {
        let refused = sim(dir.path(), &[command, "session.flt"]);
        assert!(refused.status.code() == Some(2) && errors(&refused).contains("depend on earlier responses"));
    }
}

#[test]
fn one_fault_can_be_healed_and_recovery_awaited() {
    let dir = test_dir();
    let server =
        Server::start(dir.path(), &["three-zones", "--topic=orders:2", "--topic=a:1:3:cleanup.policy=compact"]);
    let leaders = server.ok("GET /status", "")["leaders"].clone();
    assert_eq!(Vec::from_iter(leaders.as_object().unwrap().keys()), ["orders-0", "orders-1", "a-0"]);
    server.ok("POST /recover?timeout=0s", "");
    server.ok("POST /cut?site=zone-a", "");
    server.ok("POST /cut?site=zone-b&for=1h", "");
    let (status, answer) = server.request("POST /recover?timeout=0s", "", "");
    assert_eq!(
        (status, &answer["error"]),
        (504, &"the cluster did not recover within 0s: fault f1 has not ended".into())
    );
    assert_eq!(server.ok("POST /heal?faults=1", "")["faults"], serde_json::json!([1]));
    assert_eq!(server.ok("GET /status", "")["faults"][0]["fault"], 0);
    for line in ["POST /heal?faults=2", "POST /heal?faults=", "POST /recover?timeout=1", "POST /recover?faults=1"] {
        assert_eq!(server.request(line, "", "").0, 400, "{line}");
    }
}

#[test]
fn a_fixture_ends_with_its_test_or_its_parent_and_keeps_the_files_of_a_failure() {
    // The test's result, whether a client connects, the flags, and then the exit status and the number of files.
    let table: [(&str, bool, &[&str], i32, usize); 6] = [
        ("skipped\n", false, &[], 0, 0),
        ("passed\n", true, &[], 0, 0),
        ("failed\n", true, &[], 0, 2),
        ("", true, &[], 0, 2),
        ("passed\n", false, &[], 1, 2),
        ("passed\n", false, &["--allow=no-clients"], 0, 0),
    ];
    for (result, connects, flags, status, files) in table {
        let dir = test_dir();
        let mut command = crate::common::program();
        command.current_dir(dir.path()).args(["serve", "--fixture=../a test[1.5]", "--site=zone-b"]).args(flags);
        let mut server = Server::spawn(command.stdin(Stdio::piped()));
        let own = &server.addresses["environment"]["KAFKA_BOOTSTRAP_SERVERS"];
        assert_eq!(own, &server.addresses["sites"][1]["bootstrap_servers"]);
        if connects {
            assert_answers(&connect(server.broker("1")));
        }
        server.child.stdin.take().unwrap().write_all(result.as_bytes()).unwrap();
        let printed = std::io::read_to_string(&mut server.output).unwrap();
        assert_eq!(server.child.wait().unwrap().code(), Some(status), "{printed}");
        assert_eq!(printed.starts_with("CANNOT JUDGE  no client connected"), status == 1, "{printed}");
        let kept = Vec::from_iter(dir.path().join("faultline-failures").read_dir().into_iter().flatten().flatten());
        assert_eq!(kept.len(), files, "{printed}");
        assert!(kept.iter().all(|file| file.file_name().to_string_lossy().starts_with("a-test-1-5-")));
    }
}

#[test]
fn tests_on_a_shared_cluster_get_their_own_verdicts_and_no_invented_topics() {
    let dir = test_dir();
    let mut command = crate::common::program();
    command.current_dir(dir.path()).args(["serve", "--fixture=run", "--fixture-protocol=2"]);
    let mut server = Server::spawn(command.stdin(Stdio::piped()));
    assert_eq!(server.ok("GET /status", "")["leaders"].to_string(), "{}");

    // Whether the test injects a fault and has a connection rejected, and whether it passes.
    for (name, has_fault, is_rejected, passes) in
        [("plain", false, true, true), ("guilty", true, true, false), ("innocent", true, false, true)]
    {
        let mut stream = connect(server.broker("1"));
        assert_answers(&stream);
        if is_rejected {
            stream.write_all(b"\0\0\0\x0a\0\x7f\0\x01\0\0\0\x07\0\0").unwrap();
            assert_eq!(stream.read(&mut [0]).unwrap(), 0);
        }
        if has_fault {
            server.ok("POST /faults", r#"{"fault": "pause", "process": "broker3"}"#);
        }
        writeln!(server.child.stdin.as_ref().unwrap(), "passed {name}").unwrap();
        let answer: Value = serde_json::from_str(&(&mut server.output).lines().next().unwrap().unwrap()).unwrap();
        assert_eq!(answer["passed"], passes, "{name}: {answer}");
        assert_eq!(server.ok("GET /status", "")["faults"].to_string(), "[]");
    }

    assert!(server.child.wait().unwrap().success());
    let kept = Vec::from_iter(dir.path().join("faultline-failures").read_dir().unwrap().flatten());
    assert!(kept.len() == 2 && kept.iter().all(|file| file.file_name().to_string_lossy().starts_with("guilty")));
}

#[test]
fn a_fault_outlives_a_test_that_did_not_begin_it() {
    let dir = test_dir();
    let mut server = Server::fixture(dir.path(), &[]);
    assert_answers(&connect(server.broker("1")));
    // Its end is within the time that a wait for recovery looks ahead.
    server.ok("POST /faults", r#"{"fault": "kill", "process": "broker3", "for": "55s"}"#);
    for _ in 0..2 {
        server.report("begin test");
        server.ok("POST /faults", r#"{"fault": "pause", "process": "broker2"}"#);
        server.report("passed test");
        let faults = server.ok("GET /status", "")["faults"].take();
        assert!(faults[0]["fault"] == 0 && faults[1].is_null(), "{faults}");
    }

    // Once its owner has healed it, the next test gets a recovered cluster.
    server.ok("POST /heal?faults=0", "");
    server.report("begin test");
    server.ok("POST /recover?timeout=0s", "");
}

#[test]
fn a_session_refuses_what_it_would_leave_out() {
    let dir = test_dir();
    write(dir.path(), "own.yaml", "base: three-zones\nexpect: {write_outage: '<= 5s'}\n");
    write(dir.path(), "inherited.yaml", "base: consumer-group-wan-cut\n");
    assert_refused(&sim(dir.path(), &["serve", "own.yaml", "--", "true"]), "has expectations");
    assert_refused(&sim(dir.path(), &["serve", "--fault", "kill producer-london-1", "--", "true"]), "--no-faults");
    assert_contains(&text(&sim(dir.path(), &["serve", "inherited.yaml", "--", "true"])), &["no client connected"]);
}

#[cfg(target_os = "linux")]
#[test]
fn a_client_that_a_silent_port_ignores_leaves_the_session_without_a_verdict() {
    let dir = test_dir();
    let server = Server::start(dir.path(), &[]);
    server.ok("POST /cut?site=frankfurt", "");
    let has_finding = || server.ok("GET /verdict", "")["findings"][0]["kind"] == "unmeasured-client";
    let attempt = || TcpStream::connect_timeout(&server.broker("3"), Duration::from_secs(2)).is_err();
    assert!((0..30).any(|_| attempt() && has_finding()));
    assert_eq!(server.stop().0, Some(2));
}

#[test]
fn only_a_test_without_a_client_gets_a_warning() {
    let dir = test_dir();
    let mut server = Server::fixture(dir.path(), &["one-broker"]);
    assert_contains(&server.report("passed without a client"), &["\nWARNING  No client connected"]);
    assert!(!server.report("skipped test").contains("WARNING"));
    let client = connect(server.broker("1"));
    assert_answers(&client);
    assert!(!server.report("passed with a client").contains("WARNING"));
    assert!(!server.report("passed with an idle client").contains("WARNING"));

    drop(client);
    assert!((0..1_000).any(|_| server.ok("GET /status", "")["connections"] == 0));
    assert_contains(&server.report("passed after the client has left"), &["WARNING"]);
    writeln!(server.child.stdin.as_ref().unwrap(), "passed").unwrap();
    assert_eq!(std::io::read_to_string(&mut server.output).unwrap(), "PASS  No invariant was violated.\n");
}

#[test]
fn an_imported_cluster_lists_a_default_topic_once_it_is_named() {
    let dir = test_dir();
    let files = concat!(env!("CARGO_MANIFEST_DIR"), "/../tests/compat/props");
    let server = Server::start(dir.path(), &["--quiet", "--cluster", files]);
    assert_eq!(server.ok("GET /status", "")["leaders"].to_string(), "{}");
    server.ok("POST /faults", r#"{"fault": "pause", "process": "leader-of topic-0-0"}"#);
    let leaders = server.ok("GET /status", "")["leaders"].take();
    assert!(leaders["topic-0-9"].is_string() && leaders["topic-1-0"].is_null(), "{leaders}");
}

#[test]
fn a_bad_frame_closes_only_its_own_connection() {
    let dir = test_dir();
    let server = Server::start(dir.path(), &[]);
    let bystander = connect(server.broker("1"));
    assert_answers(&bystander);
    let table: [(&[u8], &str); 5] = [
        (b"\x7f\xff\xff\xff", "outside the limit"),
        (b"\x16\x03\x01\x02", "looks like TLS"),
        (b"\x06\0\0\0half", "in the middle of a frame"),
        (b"\0\0\0\x0e\0\x03\0\x01\0\0\0\x07\0\0\x7f\xff\xff\xff", "Metadata request (version 1) is truncated"),
        (b"\0\0\0\x0a\0\x7f\0\x01\0\0\0\x07\0\0", "API key 127 version 1 is not supported"),
    ];
    for (bytes, why) in table {
        let mut stream = connect(server.broker("1"));
        stream.write_all(bytes).unwrap();
        if why.contains("middle") {
            stream.shutdown(std::net::Shutdown::Write).unwrap();
        }
        assert_eq!(stream.read(&mut [0]).unwrap(), 0, "{why}");
        assert_answers(&bystander);
    }
    let (status, lines) = server.stop();
    let verdict = lines.last().unwrap();
    assert_eq!((status, &verdict["status"]), (Some(0), &"degraded".into()));
    // A client that is killed may stop anywhere.
    assert!(!verdict.to_string().contains("middle of a frame"), "{verdict}");
    for (_, why) in table {
        assert!(
            lines.iter().any(|line| line["text"].as_str().is_some_and(|text| text.contains(why))),
            "{why}: {lines:?}"
        );
    }
}

#[test]
fn a_secured_cluster_rejects_plaintext_and_keeps_its_passwords_in_the_client_files() {
    let dir = test_dir();
    std::fs::write(dir.path().join("users"), "# Accounts\norders=h\"orse\u{e9}-battery\n").unwrap();
    let flags = ["--mtls", "--sasl", "plain", "--sasl-users", "users", "--credentials", "keys"];
    let server = Server::start(dir.path(), &flags);
    let properties = std::fs::read_to_string(dir.path().join("keys/client.properties")).unwrap();
    assert_contains(
        &properties,
        &["security.protocol=SASL_SSL", r#"password="h\\"orse\u00e9-battery";"#, "keystore.p12"],
    );
    let mut stream = connect(server.broker("1"));
    stream.write_all(API_VERSIONS).unwrap();
    assert_eq!(stream.read(&mut [0]).unwrap(), 0);
    let addresses = server.addresses.to_string();
    let (_, lines) = server.stop();
    assert_contains(lines.last().unwrap()["headline"].as_str().unwrap(), &["set security.protocol=SASL_SSL"]);
    assert!(!format!("{addresses} {lines:?}").contains("battery"));
    assert_contains(&errors(&sim(dir.path(), &["serve", "--tls", "--credentials", "."])), &["holds other files"]);
}

#[test]
fn every_cluster_of_every_process_has_its_own_id_and_ports() {
    let dir = test_dir();
    let servers = [(); 2].map(|()| Server::start(dir.path(), &["two-clusters"]));
    let clusters = servers.iter().flat_map(|server| server.addresses["clusters"].as_array().unwrap());
    let ids: std::collections::BTreeSet<_> = clusters.map(|it| it["cluster_id"].as_str().unwrap()).collect();
    assert_eq!(ids.len(), 4);
    let [server, _] = servers;
    server.ok("POST /faults", r#"{"fault": "kill", "process": "east.broker1"}"#);
    let east = |id: &str| server.addresses["clusters"][1]["sites"][0]["brokers"][id].as_str().unwrap().parse().unwrap();
    assert_answers(&connect(server.broker("1")));
    assert_answers(&connect(east("2")));
    assert_eq!(TcpStream::connect(east("1")).unwrap_err().kind(), ErrorKind::ConnectionRefused);
    assert_eq!(server.ok("GET /verdict", "")["clients"][1]["client_id"], "east/<b>");
}

#[test]
fn the_api_refuses_web_pages_and_misplaced_arguments() {
    let dir = test_dir();
    let server = Server::start(dir.path(), &[]);
    for headers in [
        "Origin: https://example.com\r\n",
        "Origin: null\r\n",
        "Sec-Fetch-Site: cross-site\r\n",
        "Host: example.com\r\n",
    ] {
        assert_eq!(server.request("POST /cut", headers, "").0, 403, "{headers}");
    }
    let table = [("GET /cut", "", 404), ("POST /cut?sight=london", "", 400), ("POST /cut", r#"{"for": "1s"}"#, 400)];
    for (line, body, status) in table {
        assert_eq!(server.request(line, "", body).0, status, "{line}");
    }
    assert_eq!(server.ok("GET /status", "")["faults"], serde_json::json!([]));
}

#[cfg(unix)]
#[test]
fn a_command_gets_its_sites_addresses_and_its_failure_fails_the_session() {
    let dir = test_dir();
    let script = r#"test "$KAFKA_BOOTSTRAP_SERVERS" = "$KAFKA_BOOTSTRAP_SERVERS_FRANKFURT" && echo "$FAULTLINE_API""#;
    let run = |site, gate| sim(dir.path(), &["serve", "--site", site, gate, "--", "sh", "-c", script]);
    let passed = run("frankfurt", "--allow=no-clients");
    assert!(passed.status.success() && text(&passed).starts_with("http://127.0.0.1:"), "{}", errors(&passed));
    assert!(text(&passed).contains("DEGRADED  no client connected"));
    assert_eq!(run("frankfurt", "--seed=0").status.code(), Some(2));
    let failed = run("london", "--allow=no-clients");
    assert!(failed.status.code() == Some(1) && text(&failed).contains("FAIL  the command failed (exit status: 1)"));
}

#[test]
fn bad_arguments_are_refused_before_anything_is_served() {
    let dir = test_dir();
    let taken = std::net::TcpListener::bind("127.0.0.1:0").unwrap();
    let port = taken.local_addr().unwrap().port().to_string();
    let table: [(&[&str], &str); 11] = [
        (&["--topic", "orders:0"], "expected NAME[:PARTITIONS"),
        (&["--topic", "orders:1:9"], "9 replicas need 9 brokers"),
        (&["--topic", "orders", "--topic", "orders"], "--topic: "),
        (&["--topic", "orders:cleanup.policy=never"], "cleanup.policy"),
        (&["--fixture", "test", "--fixture-protocol", "4"], "this build supports up to 3"),
        (&["--site", "londn"], "did you mean `london`?"),
        (&["--bind", "0.0.0.0"], "add --advertise"),
        (&["--port", &port], "cannot listen on 127.0.0.1:"),
        (&["--record", "missing/session.flt"], "expected a file in an existing directory"),
        (&["--sasl", "plain", "--sasl-users", "missing"], "--sasl-users missing: "),
        (&["--", "./no-such-program"], "cannot start ./no-such-program"),
    ];
    for (flags, expected) in table {
        let refused = sim(dir.path(), &[&["serve"], flags].concat());
        assert!(refused.status.code() == Some(2) && errors(&refused).contains(expected), "{}", errors(&refused));
    }
}
