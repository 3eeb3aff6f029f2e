//! Summarises a simulated run as the lab summarised a real one.

use std::collections::{BTreeMap, BTreeSet};

use faultline_cluster::world::{Message, Timer};
use faultline_engine::kernel::trace::{TraceEntry, What};
use faultline_scenario::deployment::{Deployment, ProcessKind};
use faultline_types::id::{BrokerId, ProcessId, Topic, TopicPartition};
use faultline_types::kafka::admin::AdminRequest;
use faultline_types::kafka::kraft::records::Record;
use faultline_types::kafka::protocol::{Body, ErrorCode, Frame, Response};
use faultline_types::observation::{Observation, Observed, QuorumRole, StepOutcome};
use faultline_types::process::Input;
use faultline_types::time::Instant;

use super::events::{Consumer, Fetch, Move, Request, Role, RunEvents, Stall, Subject};
use super::rig::Rig;
use crate::fidelity::simulate::ms;

/// The partition that is moved or fetched.
pub(super) const PARTITION: TopicPartition = TopicPartition { topic: Topic(0), partition: 0 };
const MEGABYTE: u64 = 1_000_000;

pub(super) struct Recorder<'a> {
    rig: &'a Rig,
    measured: &'a Subject,
    deployment: Deployment,
    /// The quorum leader when the network partition began.
    controller: Option<BrokerId>,
    has_election: bool,
    fenced: Option<f64>,
    unfenced: Option<f64>,
    /// Offset up to which metadata records were processed; every node reports each of them.
    metadata_offset: u64,
    reassignment: Move,
    /// The target of the request in flight; the inner `None` cancels.
    asked: Option<Option<Vec<Role>>>,
    /// End offset of each replica's log.
    log_ends: BTreeMap<ProcessId, u64>,
    acknowledgements: Vec<f64>,
    readers: BTreeMap<ProcessId, Reader>,
}

/// A consumer since its last start.
#[derive(Default)]
struct Reader {
    has_rack: bool,
    polls: Vec<f64>,
    position: u64,
    duplicates: u64,
    metadata: Vec<f64>,
    errors: BTreeSet<String>,
}

impl<'a> Recorder<'a> {
    pub(super) fn new(rig: &'a Rig, measured: &'a Subject) -> Self {
        let deployment = rig.scenario.deployment();
        let readers = deployment.processes.iter().filter_map(|process| match &process.kind {
            ProcessKind::Consumer { config, .. } => {
                Some((process.id, Reader { has_rack: config.client_rack.is_some(), ..Reader::default() }))
            }
            _ => None,
        });
        Self {
            rig,
            measured,
            readers: readers.collect(),
            deployment,
            controller: None,
            has_election: false,
            fenced: None,
            unfenced: None,
            metadata_offset: 0,
            reassignment: Move::default(),
            asked: None,
            log_ends: BTreeMap::new(),
            acknowledgements: Vec::new(),
        }
    }

    /// Converts a time to ms after the start of the network partition.
    fn time(&self, at: Instant) -> f64 {
        ms(at - Instant::ZERO) - ms(self.rig.cut - Instant::ZERO)
    }

    fn roles(&self, nodes: &[BrokerId]) -> Vec<Role> {
        nodes.iter().filter_map(|node| self.rig.role(*node)).collect()
    }

    fn megabytes(&self, records: u64) -> u64 {
        records * u64::from(self.rig.scenario.workload.record_size) / MEGABYTE
    }

    pub(super) fn observe(&mut self, seen: &Observed) {
        let at = self.time(seen.at);
        match &seen.what {
            Observation::QuorumRole { role: QuorumRole::Leader, leader, .. } if at < 0.0 => self.controller = *leader,
            Observation::QuorumRole { role: QuorumRole::Leader, .. } => self.has_election = true,
            Observation::MetadataCommitted { base_offset, records, .. } if *base_offset >= self.metadata_offset => {
                self.metadata_offset = base_offset + records.len() as u64;
                records.iter().for_each(|record| self.on_record(at, record));
            }
            Observation::AdminCall { request } => {
                if let AdminRequest::Reassign(moves) = &**request {
                    self.asked = moves.first().map(|(_, target)| target.as_deref().map(|nodes| self.roles(nodes)));
                }
            }
            Observation::StepEnd { outcome, detail, .. } => {
                if let Some(target) = self.asked.take() {
                    let result =
                        if *outcome == StepOutcome::Done { ErrorCode::None.name() } else { detail.to_string() };
                    self.on_result(seen.at, target, result);
                }
            }
            Observation::Append { partition: PARTITION, base_offset, values, .. } => {
                self.on_append(seen, base_offset + values.len() as u64);
            }
            Observation::LogDeleted { partition: PARTITION, .. } => {
                let records = self.log_ends.remove(&seen.process).unwrap_or(0);
                if self.megabytes(records) > 0 {
                    self.reassignment.log_deleted.get_or_insert(at);
                }
            }
            Observation::SendOk { partition: PARTITION, latency, .. }
                if seen.at >= Instant::ZERO + self.rig.scenario.phases.warm_up =>
            {
                self.acknowledgements.push(at);
                self.reassignment.slowest_write = self.reassignment.slowest_write.max(ms(*latency));
            }
            Observation::SendFail { partition: PARTITION, .. }
            | Observation::SendUnknown { partition: PARTITION, .. }
                if at >= 0.0 =>
            {
                self.reassignment.failed_writes += 1;
            }
            Observation::Up => {
                if let Some(reader) = self.readers.get_mut(&seen.process) {
                    *reader = Reader { has_rack: reader.has_rack, ..Reader::default() };
                }
            }
            Observation::Poll { base_offset, values, .. } => {
                if let Some(reader) = self.readers.get_mut(&seen.process) {
                    let end = base_offset + values.len() as u64;
                    reader.duplicates += reader.position.min(end).saturating_sub(*base_offset);
                    reader.position = reader.position.max(end);
                    reader.polls.push(at);
                }
            }
            _ => {}
        }
    }

    fn on_record(&mut self, at: f64, record: &Record) {
        if let Some((PARTITION, state)) = record.partition_state() {
            self.reassignment.leader = state.leader.and_then(|node| self.rig.role(node));
            self.reassignment.leader_epoch = state.leader_epoch;
        }
        match record {
            Record::BrokerChange { broker, fenced: Some(fenced), .. }
                if at >= 0.0 && self.rig.role(*broker) == Some(Role::CutOff) =>
            {
                if *fenced { &mut self.fenced } else { &mut self.unfenced }.get_or_insert(at);
            }
            Record::Reassignment { partition: PARTITION, assignment, .. } => {
                self.reassignment.replicas = self.roles(&assignment.replicas);
                self.reassignment.unlisted = (!assignment.is_moving()).then_some(at);
            }
            _ => {}
        }
    }

    fn on_append(&mut self, seen: &Observed, end: u64) {
        self.log_ends.insert(seen.process, end);
        if self.deployment.broker(self.rig.nodes[Role::CutOff as usize]) != Some(seen.process) {
            return;
        }
        if seen.at < self.rig.heal {
            self.reassignment.copied_before_cut = Some(self.megabytes(end));
            return;
        }
        let at = self.time(seen.at);
        self.reassignment.copy_resumed.get_or_insert(at);
        if self.log_ends.values().all(|other| *other <= end) {
            self.reassignment.copy_ended.get_or_insert(at);
        }
    }

    /// Records the result of a request.
    pub(super) fn on_result(&mut self, at: Instant, target: Option<Vec<Role>>, result: String) {
        self.asked = None;
        let at = self.time(at);
        self.reassignment.requests.push(Request { at, target, result });
    }

    /// Records a response that a consumer has received.
    pub(super) fn on_trace(&mut self, entry: &TraceEntry<Message, Timer>) {
        let What::Input(Input::Message {
            message: Message::Kafka(Frame { body: Body::Response(response), .. }), ..
        }) = &entry.what
        else {
            return;
        };
        let at = self.time(entry.at);
        let Some(reader) = self.readers.get_mut(&entry.process) else { return };
        let errors: Vec<ErrorCode> = match response {
            Response::Metadata(metadata) => {
                reader.metadata.push(at);
                metadata.partitions.iter().map(|it| it.error).collect()
            }
            Response::Fetch(fetch) => fetch.partitions.iter().map(|it| it.error).chain([fetch.error]).collect(),
            Response::ListOffsets(answers) => answers.iter().map(|it| it.error).collect(),
            Response::OffsetsForLeaderEpoch(answers) => answers.iter().map(|it| it.error).collect(),
            _ => return,
        };
        let errors = errors.into_iter().filter(|error| *error != ErrorCode::None && at >= 0.0);
        reader.errors.extend(errors.map(ErrorCode::name));
    }

    /// Returns whether the node is unfenced and the reassignment is over, or all consumers read again.
    pub(super) fn is_settled(&self) -> bool {
        let heal = self.time(self.rig.heal);
        self.unfenced.is_some()
            && match self.measured {
                Subject::Move(_) => self.reassignment.unlisted.is_some(),
                Subject::Fetch(_) => self.readers.values().all(|it| it.polls.last().is_some_and(|at| *at > heal)),
            }
    }

    /// Returns the summary of a run that was observed until `end`.
    pub(super) fn finish(self, end: Instant) -> Result<RunEvents, String> {
        if self.controller.and_then(|node| self.rig.role(node)) != Some(Role::Controller) {
            return Err("the intended node was not the active controller when the fault began".to_owned());
        }
        let (heal, end) = (self.time(self.rig.heal), self.time(end));
        let subject = match self.measured {
            Subject::Move(_) => Subject::Move(self.reassignment),
            Subject::Fetch(measured) => {
                let (in_rack, others): (Vec<_>, Vec<_>) = self.readers.into_values().partition(|it| it.has_rack);
                let consumer = |Reader { polls, metadata, errors, duplicates, .. }| Consumer {
                    stall: Stall::among(&polls, end),
                    metadata,
                    errors,
                    duplicates,
                };
                Subject::Fetch(Fetch {
                    metadata_max_age: measured.metadata_max_age,
                    consumers: in_rack.into_iter().map(consumer).collect(),
                    without_rack: Stall::among(others.first().map_or(&[], |it| &it.polls), end),
                    writes: Stall::among(&self.acknowledgements, end),
                })
            }
        };
        Ok(RunEvents { has_election: self.has_election, heal, fenced: self.fenced, unfenced: self.unfenced, subject })
    }
}
