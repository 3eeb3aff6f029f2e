//! The verdict on clients whose attempts to connect fail.

use faultline_report::result::answer::Status;
use faultline_report::result::gates::Gates;
use faultline_report::result::limits::Limits;
use faultline_run::run::live::Reachability;
use faultline_types::application::{Applications, Socket};
use faultline_types::id::BrokerId;
use faultline_types::time::Span;
use kafka_protocol::messages::ApiVersionsRequest;

use super::requests::{Compression, batch_with};
use super::{KRAFT, LONDON, Rig, assert_prints, text};
use crate::evaluation::{Evaluation, FindingKind};

const ALL: [i32; 4] = [1, 2, 3, 4];
/// Faults that keep a client in London from its bootstrap servers, without their closing brace.
const BARRIERS: [(&str, &[i32]); 6] = [
    (r#"{"fault": "cut", "between": ["CLIENT", "brokers"], "mode": "reset""#, &ALL),
    (r#"{"fault": "cut", "between": ["CLIENT", "brokers"], "mode": "refuse""#, &ALL),
    (r#"{"fault": "cut", "between": ["CLIENT", "brokers"], "mode": "new-only""#, &ALL),
    (r#"{"fault": "cut", "between": ["CLIENT", "brokers"]"#, &ALL),
    (r#"{"fault": "kill", "process": "broker4""#, &[4]),
    (r#"{"fault": "host-crash", "host": "host-of broker4""#, &[4]),
];

impl Rig {
    /// Writes a record with a producer that exits, and then begins a fault of 45 s.
    fn behind(barrier: &str) -> Self {
        let mut rig = Self::new(KRAFT);
        let socket = rig.create(LONDON, &[1, 2], &[]);
        rig.write_now(socket);
        rig.exit();
        rig.sleep(1);

        let scenario = rig.session.recording().run.scenario;
        let host = &scenario.topology.hosts[usize::from(scenario.applications.as_ref().unwrap().clients[0].host.0)];
        let fault = barrier.replace("CLIENT", &host.name) + r#", "for": "45s"}"#;
        rig.session.fault(fault.as_bytes()).unwrap();
        rig
    }

    fn write_now(&mut self, socket: Socket) {
        let now = self.now_ms();
        assert_eq!(self.write(socket, -1, batch_with(&[&now.to_string()], Compression::None, now, None)).0, 0);
    }

    /// Tries one of `brokers` every 3 s, as the gateway's ports would show it.
    fn knock(&mut self, brokers: &[i32], seconds: usize) {
        for broker in brokers.iter().cycle().take(seconds / 3) {
            let reachability = self.session.reachability(LONDON, BrokerId(*broker));
            let socket = self.connect(LONDON, *broker);
            if reachability == Reachability::Refused {
                self.session.mark_refused(socket);
            }
            match reachability {
                Reachability::Silent => self.session.on_ignored_attempt(LONDON, BrokerId(*broker)),
                _ => self.send(socket, 3, &ApiVersionsRequest::default()),
            }
            self.sleep(3);
            self.session.close(socket);
        }
    }

    /// Waits until a broker is back, and connects to it and to the leader.
    fn bootstrap(&mut self, broker: i32) -> Socket {
        self.sleep(2);
        for _ in 0..30 {
            if self.session.reachability(LONDON, BrokerId(broker)) != Reachability::Open {
                self.sleep(1);
            }
        }
        let first = self.connect(LONDON, broker);
        self.call(first, 3, &ApiVersionsRequest::default());
        // As librdkafka does, once it knows the brokers.
        self.session.close(first);
        let leader = self.connect(LONDON, 1);
        self.call(leader, 3, &ApiVersionsRequest::default());
        leader
    }

    fn under(&self, gates: Gates) -> Evaluation {
        Evaluation::of(self.session.recording(), 0, &gates).unwrap()
    }
}

const LIMIT: Option<Span> = Some(Span::from_secs(30));

fn max_outage() -> Gates {
    Limits { max_outage: LIMIT, ..Limits::default() }.into()
}

#[test]
fn the_time_in_which_a_new_client_cannot_connect_is_an_outage() {
    for (barrier, brokers) in BARRIERS {
        for is_producer in [true, false] {
            let mut rig = Rig::behind(barrier);
            rig.knock(brokers, 45);
            let leader = rig.bootstrap(brokers[0]);
            // The producer's older records have expired, so no timestamp shows the wait.
            let verdict = if is_producer {
                rig.write_now(leader);
                rig.under(max_outage())
            } else {
                rig.read(leader, 0);
                rig.under(Gates { max_read_outage: LIMIT, ..Gates::default() })
            };

            let result = &verdict.report.result;
            let outage = if is_producer { result.impact.write_outage() } else { result.impact.read_outage() };
            assert!((45..60).contains(&(outage.as_ms() / 1_000)), "{barrier}: {}", text(&verdict));
            assert_eq!(result.status(), Status::Fail, "{barrier}");
            let blames_bootstrap = result.review.findings.iter().any(|one| one.kind == FindingKind::SingleBootstrap);
            assert_eq!(blames_bootstrap, brokers.len() == 1, "{barrier}: {}", text(&verdict));
        }
    }
}

#[test]
fn a_new_client_that_gives_up_is_not_measured() {
    for (barrier, brokers) in BARRIERS {
        // It exits during the fault, or it outlives the fault with an empty queue.
        for seconds in [9, 45] {
            let mut rig = Rig::behind(barrier);
            rig.knock(brokers, seconds);
            if seconds == 45 {
                rig.bootstrap(brokers[0]);
            }
            let verdict = rig.under(max_outage());
            assert_eq!(verdict.report.result.status(), Status::CannotJudge, "{barrier}: {}", text(&verdict));
            assert_prints(&verdict, &["were not measured", "Keep the client and the session running"]);
            assert!(!text(&verdict).contains("is met"), "{}", text(&verdict));
        }
    }
}

#[test]
fn another_process_with_the_same_name_does_not_hide_a_client_that_gave_up() {
    let mut rig = Rig::behind(BARRIERS[4].0);
    rig.knock(&[4], 9);
    let leader = rig.bootstrap(1);
    rig.read(leader, 0);
    assert_prints(&rig.finds(&[FindingKind::UnmeasuredClient]), &["tried only broker 4", "bootstrap.servers"]);
}

#[test]
fn a_running_producer_that_cannot_reconnect_has_an_outage() {
    let mut rig = Rig::behind(BARRIERS[0].0);
    rig.session.heal();
    let leader = rig.bootstrap(2);
    rig.write_now(leader);
    rig.session.fault(br#"{"fault": "kill", "process": "brokers", "for": "45s"}"#).unwrap();
    rig.sleep(1);
    rig.knock(&ALL, 42);
    rig.bootstrap(2);
    let verdict = rig.under(max_outage());
    assert_prints(&verdict, &["FAIL", "(limit: --max-outage 30s)"]);
}

#[test]
fn a_client_that_has_or_soon_finds_a_working_broker_is_not_locked_out() {
    for (barrier, _) in &BARRIERS[4..] {
        let mut rig = Rig::behind(barrier);
        rig.knock(&[4], 3);
        let leader = rig.bootstrap(1);
        rig.write_now(leader);
        rig.knock(&[4], 39);
        rig.write_now(leader);
        assert!(rig.finds(&[]).report.result.impact.write_outage() < Span::from_secs(6));
    }
}

#[test]
fn timestamps_show_the_wait_of_a_producer_whose_attempts_went_unseen() {
    let mut rig = Rig::behind(BARRIERS[3].0);
    rig.sleep(1);
    let began = rig.now_ms();
    rig.sleep(44);
    let leader = rig.bootstrap(1);
    rig.write(leader, -1, batch_with(&["held"], Compression::None, began, None));
    assert_eq!(rig.under(max_outage()).report.result.status(), Status::Fail);
}

#[test]
fn a_session_without_lockouts_is_stored_as_before() {
    let stored = r#"{"clients":[],"topics":[],"notes":[],"missed_faults":0,"backlogs":[],"journal":[]}"#;
    let opened: Applications = serde_json::from_str(stored).unwrap();
    assert_eq!(serde_json::to_string(&opened).unwrap(), stored);
}
