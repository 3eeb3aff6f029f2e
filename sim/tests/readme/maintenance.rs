//! `sim run --bootstrap-server ... --fault "stop broker3"`, with `sim serve` as the running cluster.

use super::terminal::{Terminal, assert_verdict};
use crate::common::server::Server;
use crate::common::{assert_contains, line_with};

#[test]
fn a_stop_is_unsafe_until_the_replica_that_the_check_names_is_back() {
    let terminal = Terminal::new();
    let cluster = Server::start(terminal.path(), &["three-zones", "--topic=orders:1"]);
    let check = format!("sim run --bootstrap-server {} --fault 'stop broker3'", cluster.broker("1"));
    cluster.ok("POST /faults", r#"{"fault": "stop", "process": "broker2"}"#);
    cluster.ok("POST /recover", "");

    let answer = terminal.run(&check, 1);
    assert_verdict(&answer, "UNSAFE");
    assert_contains(line_with(&answer, &["Wait"]), &["broker 2", "orders"]);

    cluster.ok("POST /heal", "");
    cluster.ok("POST /recover", "");
    assert_verdict(&terminal.run(&check, 0), "SAFE");
}
