//! Sockets and selectors on the engine's network, and the absence of real ones.

use std::io::ErrorKind;
use std::net::TcpListener;

use faultline_engine::net::rule::{Effect, PortFilter, Rule};
use faultline_types::id::{HostId, ProcessId};

use super::world::{DELAY, World, assert_prints};

#[test]
fn a_selector_and_a_blocking_socket_exchange_more_than_a_window_in_order() {
    let Some(mut world) = World::new(0, &["SocketCases echo", "SocketCases transfer 6000000"]) else { return };
    assert_eq!(world.run_until(60_000).lines(1), ["connected", "echoed 6000000", "exit 0"]);
    assert_eq!(world.timed_lines(1)[0].0, 100 + 2 * DELAY.as_ms());
    assert_eq!(world.lines(0), ["accepted host1", "end of stream"]);
}

#[test]
fn only_a_loop_that_gets_equal_responses_is_slowed_down() {
    for (differ, expected) in [(true, 0..1_000), (false, 4_000..5_000)] {
        let Some(mut world) = World::new(0, &[&format!("SocketCases retry {differ}")]) else { return };
        let lines = world.run_until(60_000).timed_lines(0);
        assert!(matches!(lines[..], [_accepted, (at, "done"), ..] if expected.contains(&at)), "{lines:?}");
    }
}

#[test]
fn a_selector_times_out_as_late_as_on_linux() {
    let Some(mut world) = World::new(0, &["SocketCases idle"]) else { return };
    assert_eq!(world.run_until(5_000).lines(0), ["3003", "exit 0"]);
}

#[test]
fn a_writer_blocks_while_its_peer_does_not_read() {
    let Some(mut world) = World::new(0, &["SocketCases deaf", "SocketCases flood"]) else { return };
    assert_eq!(world.run_until(60_000).lines(1), ["full after 384 KiB", "exit 0"]);
}

#[test]
fn a_connection_fails_for_the_reason_that_the_network_gives() {
    let expected = ["Connection refused", "nowhere: Name or service not known", "No route to host", "exit 0"];
    assert_prints("SocketCases failures", &expected);
}

#[test]
fn a_killed_peer_ends_the_stream_and_a_partition_times_out_a_read() {
    let Some(mut world) = World::new(0, &["SocketCases echo", "SocketCases ping"]) else { return };
    let mut cut = world.run_until(1_500).fork();
    world.act(|sim| sim.kill(ProcessId(0))).run_until(20_000);
    assert_eq!(world.lines(1), ["pong", "pong", "closed", "exit 0"]);

    let rule = Rule { from: vec![HostId(1)], to: vec![HostId(0)], ports: PortFilter::default(), effect: Effect::Cut };
    cut.act(|sim| _ = sim.add_rule(rule)).run_until(20_000);
    assert_eq!(cut.lines(1), ["pong", "pong", "timed out", "exit 0"]);
}

#[test]
fn neither_java_nor_native_code_reaches_a_real_listener() {
    let listener = TcpListener::bind("127.0.0.1:0").unwrap();
    listener.set_nonblocking(true).unwrap();
    let program = format!("SocketCases escape {}", listener.local_addr().unwrap().port());

    assert_prints(&program, &["Connection refused", "native socket: -1", "exit 0"]);
    assert_eq!(listener.accept().unwrap_err().kind(), ErrorKind::WouldBlock);
}
