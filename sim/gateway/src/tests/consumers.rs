//! The verdict on groups that stop, skip or repeat records.

use faultline_analysis::impact::served::GroupLag;
use faultline_report::result::gates::Gates;
use faultline_types::application::Socket;
use faultline_types::id::{ClusterId, Group};
use faultline_types::time::Span;
use kafka_protocol::messages::*;
use kafka_protocol::protocol::StrBytes;

use super::requests::{WHOLE_TOPIC, batch, commit, fetch, group, join, list_offsets, produce, sync};
use super::{FRANKFURT, KRAFT, LONDON, Rig, assert_prints};
use crate::evaluation::{Evaluation, FindingKind};

/// The most that a consumer does each second. Each level includes those before it.
#[derive(Clone, Copy, PartialEq, PartialOrd)]
enum Does {
    Nothing,
    Heartbeat,
    Fetch,
    Commit,
}

/// A producer, and the only member of a group.
struct Service {
    rig: Rig,
    producer: Socket,
    leader: Socket,
    coordinator: Socket,
    member: StrBytes,
    generation: i32,
    position: i64,
}

impl Service {
    fn new() -> Self {
        let options = "schedule: {faults: []}\ncluster: {kafka: {options: {offsets.topic.num.partitions: 1}}}";
        let mut rig = Rig::with(KRAFT, options, u64::MAX);
        let producer = rig.create(FRANKFURT, &[1, 2, 3, 4], &[]);
        let (leader, coordinator) = (rig.connect(LONDON, 1), rig.coordinator(1).1);
        Self { rig, producer, leader, coordinator, member: StrBytes::default(), generation: 0, position: 0 }
    }

    fn running(does: Does) -> Self {
        let mut service = Self::new();
        service.join(-2);
        service.run(5, does);
        service
    }

    /// Joins as a new member, and resets its position to `timestamp`.
    fn join(&mut self, timestamp: i64) {
        let request = join(&"".into(), "").with_session_timeout_ms(30_000).with_rebalance_timeout_ms(60_000);
        self.rig.send(self.coordinator, 2, &request);
        for _ in 0..40 {
            if self.rig.received.get(&self.coordinator).is_none_or(Vec::is_empty) {
                self.run(1, Does::Nothing);
            }
        }
        let joined = self.rig.response::<JoinGroupRequest>(self.coordinator, 2);
        (self.member, self.generation) = (joined.member_id, joined.generation_id);
        self.rig.call(self.coordinator, 1, &sync(&self.member, self.generation, WHOLE_TOPIC));
        self.position = self.rig.call(self.leader, 5, &list_offsets(timestamp)).topics[0].partitions[0].offset;
    }

    fn leave(&mut self) {
        let request = LeaveGroupRequest::default().with_group_id(group()).with_member_id(self.member.clone());
        self.rig.send(self.coordinator, 2, &request);
        self.rig.receive(self.coordinator);
    }

    fn run(&mut self, seconds: u64, does: Does) {
        let Self { rig, member, .. } = self;
        for _ in 0..seconds {
            rig.send(self.producer, 8, &produce(-1, batch(&["order"])).with_timeout_ms(30_000));
            rig.sleep(1);
            if does >= Does::Heartbeat {
                let request = HeartbeatRequest::default().with_group_id(group()).with_member_id(member.clone());
                rig.call(self.coordinator, 3, &request.with_generation_id(self.generation));
            }
            if does >= Does::Fetch {
                self.position = rig.read(self.leader, self.position).high_watermark;
            }
            if does >= Does::Commit {
                let request = commit(self.position, "").with_member_id(member.clone());
                rig.call(self.coordinator, 7, &request.with_generation_id_or_member_epoch(self.generation));
            }
        }
    }
}

#[test]
fn a_member_that_stops_fetching_or_committing_is_found_unless_it_resumes() {
    for (does, cause) in [(Does::Heartbeat, "had paused them"), (Does::Fetch, "stopped processing or committing")] {
        let mut service = Service::running(Does::Commit);
        service.run(20, does);
        assert_prints(&service.rig.finds(&[FindingKind::StoppedConsumer]), &["ended 20 records behind", cause]);
        service.run(1, Does::Commit);
        assert_eq!(service.rig.finds(&[]).report.result.review.lags[0].records, 0);
    }
}

#[test]
fn a_group_that_leaves_during_a_fault_has_stopped() {
    let mut service = Service::running(Does::Commit);
    service.rig.session.fault(br#"{"fault": "pause", "process": "broker4", "for": "4s"}"#).unwrap();
    service.run(3, Does::Nothing);
    service.leave();
    service.run(45, Does::Nothing);
    assert_prints(&service.rig.finds(&[FindingKind::StoppedConsumer]), &["and none joined again"]);
}

#[test]
fn a_finished_batch_job_passes_unless_its_lag_is_limited() {
    let mut service = Service::running(Does::Commit);
    service.leave();
    service.run(20, Does::Nothing);
    assert_prints(&service.rig.finds(&[]), &["group billing ended 20 records behind"]);
    for (limit, expected) in [(20, "PASS"), (19, "FAIL  group billing ended with a lag of 20 records")] {
        let gates = Gates { max_lag: Some(limit), ..Gates::default() };
        assert_prints(&Evaluation::of(service.rig.session.recording(), 0, &gates).unwrap(), &[expected]);
    }

    // The limit applies to the group that is furthest behind.
    let lag =
        |name: &str, records| GroupLag { cluster: ClusterId(0), group: Group(name.into()), records, idle: Span::ZERO };
    let mut result = service.rig.verdict().report.result;
    result.review.lags = vec![lag("near", 1), lag("far", 9)];
    result.enforce(&Gates { max_lag: Some(5), ..Gates::default() });
    assert!(result.headline().contains("group far ended"), "{}", result.headline());
}

#[test]
fn a_group_whose_host_loses_power_is_found() {
    let mut service = Service::running(Does::Commit);
    let scenario = service.rig.session.recording().run.scenario;
    let host = &scenario.topology.hosts[usize::from(scenario.applications.as_ref().unwrap().clients[0].host.0)].name;
    service.rig.session.fault(format!(r#"{{"fault": "host-crash", "host": "{host}"}}"#).as_bytes()).unwrap();
    service.run(20, Does::Nothing);
    service.rig.finds(&[FindingKind::ClientDown]);
}

#[test]
fn a_group_that_starts_at_the_end_skips_what_was_written_while_it_joined() {
    let mut service = Service::new();
    service.join(-1);
    let skipped = service.position as u64;
    service.run(2, Does::Commit);
    assert_eq!(service.rig.finds(&[FindingKind::SkippedStart]).report.result.review.findings[0].records, Some(skipped));
}

#[test]
fn a_group_without_commits_is_found_once_it_starts_over() {
    let mut service = Service::running(Does::Fetch);
    service.run(20, Does::Fetch);
    service.rig.finds(&[]);
    let read = service.position as u64;
    service.leave();
    service.join(-2);
    service.run(1, Does::Fetch);
    assert_eq!(service.rig.finds(&[FindingKind::NoCommits]).report.result.review.findings[0].records, Some(read));
}

#[test]
fn a_rebalance_that_waits_for_a_former_member_is_a_read_stall_with_that_cause() {
    let mut service = Service::running(Does::Commit);
    service.join(-2);
    service.run(1, Does::Commit);
    let verdict = service.rig.finds(&[]);
    assert!((27_000..31_000).contains(&verdict.report.result.impact.read_outage().as_ms()));
    assert_prints(&verdict, &["the rebalance waited for its session to expire (30000 ms)"]);
}

#[test]
fn a_member_that_is_silent_for_less_than_its_session_causes_no_rebalance() {
    let mut service = Service::running(Does::Commit);
    // A silent consumer counts as waiting only while it has a fetch in flight.
    service.rig.send(service.leader, 11, &fetch(service.position).with_max_wait_ms(20_000).with_min_bytes(1 << 20));
    service.run(20, Does::Nothing);
    service.rig.response::<FetchRequest>(service.leader, 11);
    service.run(1, Does::Commit);
    assert_prints(&service.rig.finds(&[]), &["A silent member keeps its partitions"]);
}
