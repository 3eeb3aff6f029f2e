//! Tests of `guests:` and `expect.guests:`.

use crate::Scenario;

const TOPOLOGY: &str = "name: x\ntopology: {sites: [dc], hosts: {a: {site: dc}, b: {site: dc}}}\n";

fn parse(rest: &str) -> Result<Scenario, String> {
    Scenario::parse("x.yaml", &format!("{TOPOLOGY}{rest}")).map_err(|errors| errors[0].to_string())
}

#[test]
fn every_key_survives_a_round_trip() {
    let scenario = parse(
        "guests:
  a: {program: store, roles: [leader, backup], start: 2s, options: {note: 'a: \"b\"'}}
  spare: {host: b, program: store, start: standby}
  user: {host: b, client: true}
guest_options: {bug: none, fast: TRUE}
schedule:
  chaos: default
  faults:
    - {at: 1s, for: 1s, fault: kill, process: leader}
    - {at: 2s, for: 1s, fault: pause, process: {any: 1, of: [store]}}
    - {at: 3s, for: 1s, fault: cut, from: host-of backup, ports: [8080]}
    - {at: 4s, for: 1s, fault: link-down, host: host-of store}
expect:
  guests:
    - {name: up time, metric: put, success: '>= 99.5%', from: 1s, until: 1m, severity: warning}
    - {metric: leader, value: 1, for: 5s}
    - {metric: leader, value: 1, at: 0s}
    - {metric: leader, value: 1, at: end}
",
    );
    let scenario = scenario.unwrap();
    assert!(scenario.round_trips() && !scenario.has_cluster(), "{}", scenario.to_yaml());
    let changed = scenario.with_settings(&[("guest.note", "c")]).unwrap().guests;
    assert!(changed.processes.iter().all(|guest| changed.option(guest, "note") == Some("c")));
    assert!(scenario.with_settings(&[("tickTime", "100")]).unwrap_err().contains("no cluster"));
    assert_eq!(scenario.guests.options["fast"], "true");
    assert!(!scenario.setting_values().contains_key("tickTime"));
    let error = scenario.with_settings(&[("guest.bugs", "on")]).unwrap_err();
    assert!(error.contains("no option `bugs`") && error.contains("guest.bug"), "{error}");
}

#[test]
fn errors_name_the_line_and_what_is_valid() {
    let expect = |check: &str| format!("guests: {{a: {{}}}}\nexpect: {{guests: [{{metric: m, {check}}}]}}");
    for (rest, expected) in [
        (&*expect("count: 0, name: \"a\\nPASS\""), "without control characters"),
        ("guests: {}", "x.yaml:3:9: guests: expected at least one guest"),
        ("guests: {api: {}}", "guests.api: field `host` is missing"),
        ("guests: {a: {host: b}}", "`a` is also the name of another host"),
        ("guests: {'a b': {host: b}}", "`a b` is not a valid name"),
        ("guests: {brokers: {host: b}}", "already in use"),
        ("guests: {a: {roles: [a]}}", "the role `a` has the name of a guest"),
        ("guests: {a: {start: later}}", "expected `standby` or"),
        ("guests: {a: {options: {x: [1]}}}", "expected a single value"),
        ("guests: {a: {}}\nworkload: {topics: 1}", "`workload` needs a `cluster`"),
        ("guests: {a: {}}\nexpect: {recovery: 1s}", "`expect` can only contain `guests`"),
        ("guests: {a: {client: true}}\nschedule: {chaos: default}", "a guest that is not a client"),
        ("guests: {a: {}}\nschedule: {chaos: {weights: {rough-sync: 1}}}", "need a cluster"),
        (
            "guests: {a: {roles: [leader]}}\nschedule: {faults: [{at: 1s, for: 1s, fault: kill, process: controller}]}",
            "valid: a, leader",
        ),
        (&expect("max: 1s, p99: 1s"), "x.yaml:4:19: expect.guests[0]: expected exactly one of count,"),
        (&expect("success: 99"), "including the % sign"),
        (&expect("count: 1, at: 1s"), "apply only to `value`"),
        (&expect("value: 1, at: 1s, for: 1s"), "`at` cannot be combined"),
        (&expect("count: 1, from: 2s, until: 1s"), "`until` must come after `from`"),
    ] {
        let error = parse(rest).unwrap_err();
        assert!(error.contains(expected), "{rest}: {error}");
    }
    let with_clients = Scenario::parse("x.yaml", "base: stretch-cluster\nguests: {api: {host: zk4.fra}}").unwrap_err();
    assert!(with_clients[0].message.starts_with("guests replace the simulated Kafka clients"), "{with_clients:?}");
}
