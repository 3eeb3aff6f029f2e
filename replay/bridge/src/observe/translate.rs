//! Converts history entries to the models' observations.
//!
//! Most entries map directly. Two things are inferred from ZooKeeper:
//!
//! - Controller elections, which write `/controller` and `/controller_epoch` in one transaction.
//! - The version of the partition state that a broker serves, which the broker's responses omit.

use std::collections::BTreeMap;
use std::sync::Arc;

use faultline_invariants::Visibility;
use faultline_scenario::Scenario;
use faultline_scenario::deployment::{Deployment, ProcessKind};
use faultline_types::id::{BrokerId, ClusterId, FaultId, ProcessId, TopicPartition, ValueId, Zxid};
use faultline_types::kafka::config::ProducerConfig;
use faultline_types::kafka::protocol::LeaderAndIsr;
use faultline_types::kafka::znode::{self, ControllerZnode, PartitionStateZnode};
use faultline_types::observation::{DownCause, Observation, Observed, ServedState};
use faultline_types::time::{Instant, Span};
use faultline_types::zk::protocol::{Data, Path, Txn, TxnBody};

use super::ensemble::Ensemble;
use super::history::{Clock, Entry, Phase, RUN, Saw};
use super::protocol::{Output, ProtocolTranslator};

/// Placeholder for the broker that served a poll, since real consumers do not learn which replica served them.
const UNKNOWN_BROKER: BrokerId = BrokerId(-1);

/// Leader, leader epoch and ISR of a partition.
type State = (Option<BrokerId>, i32, Arc<[BrokerId]>);

/// The winner of the last controller election.
#[derive(Clone, Copy, Debug)]
struct Elected {
    process: ProcessId,
    epoch: i32,
    /// Whether its gauge has been read as 0 since then.
    denied: bool,
}

/// The observations derived from an entry.
#[derive(Clone, Debug, Default)]
pub struct Translated {
    /// Observations for the invariants.
    pub seen: Vec<Observed>,
    /// Leader and ISR observations synthesised from ZooKeeper, for timelines and metrics. They did not come from the
    /// leaders, so invariants must not use them.
    pub retold: Vec<Observed>,
}

/// Converts entries to observations, keeping the state needed to do so.
#[derive(Clone, Debug)]
pub struct Translator {
    deployment: Deployment,
    clock: Clock,
    /// Number of starts of each process.
    starts: Vec<u32>,
    /// The zxids that created and last modified each znode, by path.
    znodes: BTreeMap<String, (Zxid, Zxid)>,
    /// The stored state of each partition, with its version.
    stored: BTreeMap<TopicPartition, (State, i32)>,
    /// The metadata that each broker serves.
    reported: BTreeMap<(TopicPartition, ProcessId), State>,
    controller: Option<(Zxid, BrokerId)>,
    controller_epoch: Option<(Zxid, i32)>,
    elected: Option<Elected>,
    ensembles: BTreeMap<ClusterId, Ensemble>,
    /// Converts the entries of the built-in observer.
    protocol: Option<ProtocolTranslator>,
}

impl Translator {
    /// Creates a translator for a history with no entries yet.
    pub fn new(deployment: &Deployment, clock: Clock) -> Self {
        Self {
            starts: vec![0; deployment.processes.len()],
            deployment: deployment.clone(),
            clock,
            znodes: BTreeMap::new(),
            stored: BTreeMap::new(),
            reported: BTreeMap::new(),
            controller: None,
            controller_epoch: None,
            elected: None,
            ensembles: deployment.processes.iter().map(|process| (process.cluster, Ensemble::default())).collect(),
            protocol: None,
        }
    }

    /// Also converts the entries that come from Kafka's protocol, if `visibility` has any.
    pub(super) fn over_the_protocol(self, scenario: &Scenario, visibility: Visibility) -> Self {
        let translator = || ProtocolTranslator::new(scenario, &self.deployment, visibility);
        Self { protocol: visibility.intersects(Visibility::SERVED | Visibility::MEMBERS).then(translator), ..self }
    }

    /// Returns the history's time base.
    pub fn clock(&self) -> Clock {
        self.clock
    }

    /// Appends the observations for an entry: none if it has nothing new, several if more can be inferred.
    pub fn translate(&mut self, entry: &Entry, out: &mut Translated) {
        let at = self.clock.instant(entry.at_us);
        let named = self.deployment.named(&entry.of);
        self.translate_common(at, named.unwrap_or_default(), entry, out);
        let Some(protocol) = &mut self.protocol else { return };
        let mut more = Output::default();
        protocol.translate(named.and_then(|id| self.deployment.process(id)), &entry.saw, &mut more);
        out.seen.extend(more.seen.into_iter().map(|(process, what)| self.observed(at, process, what)));
        out.retold.extend(more.retold.into_iter().map(|(process, what)| self.observed(at, process, what)));
    }

    fn translate_common(&mut self, at: Instant, process: ProcessId, entry: &Entry, out: &mut Translated) {
        let kind = self.deployment.process(process).map(|process| &process.kind);
        if entry.saw != Saw::Unreachable || matches!(kind, Some(ProcessKind::ZooKeeper { .. })) {
            let cluster = self.deployment.process(process).filter(|_| entry.of != RUN).map(|process| process.cluster);
            let concerned = self.ensembles.iter_mut().filter(|(id, _)| cluster.is_none_or(|cluster| **id == cluster));
            let changes = Vec::from_iter(concerned.flat_map(|(_, ensemble)| ensemble.take(at, process, &entry.saw)));
            for (server, role) in changes {
                self.see(at, server, role, out);
            }
        }
        match &entry.saw {
            Saw::Started => {
                self.starts[usize::from(process.0)] += 1;
                self.see(at, process, Observation::Up, out);
            }
            Saw::Znode { path, created, zxid, version, data, owner } => {
                let known = self.znodes.insert(path.clone(), (*created, *zxid));
                if let Some(known) = known.filter(|(_, last)| last > zxid || last == zxid && data.is_some()) {
                    self.znodes.insert(path.clone(), known);
                    return;
                }
                let mut read = |zxid: Zxid, body| {
                    let txn = Txn { zxid, session: *owner, time: at, body };
                    self.see(at, process, Observation::ZkRead { txn: Arc::new(txn) }, out);
                };
                let path: Path = path.as_str().into();
                match data.as_deref().map(Data::from) {
                    None => read(*zxid, TxnBody::Delete { path: path.clone() }),
                    Some(data) => {
                        if known.is_none_or(|(before, _)| before != *created) {
                            let path = path.clone();
                            let data = data.clone();
                            let ephemeral = owner.0 != 0;
                            read(*created, TxnBody::Create { path, data, ephemeral, parent_cversion: 0 });
                        }
                        if *version > 0 {
                            read(*zxid, TxnBody::SetData { path: path.clone(), data, version: *version });
                        }
                    }
                }
                self.conclude(at, &path, data.as_deref(), *zxid, *version, out);
            }
            Saw::Tells { partition, leader, leader_epoch, isr } => {
                let reported: State =
                    (leader.map(BrokerId), *leader_epoch, isr.iter().copied().map(BrokerId).collect());
                let served = self.served(partition.0, &reported);
                self.reported.insert((partition.0, process), reported);
                self.see(at, process, served, out);
            }
            Saw::Controller { active } if self.protocol.is_none() => {
                self.see(at, process, Observation::ActiveController { active: *active }, out);
                // An election winner writes the znode before it sets the gauge, so a 0 in between is not a resignation.
                if let Some(elected) = self.elected.as_mut().filter(|elected| elected.process == process) {
                    let epoch = elected.epoch;
                    if std::mem::replace(&mut elected.denied, !active) && *active {
                        self.see(at, process, Observation::ControllerBegin { epoch }, out);
                    }
                }
            }
            saw => {
                if let Some(what) = self.plain(saw, process) {
                    self.see(at, process, what, out);
                }
            }
        }
    }

    fn see(&self, at: Instant, process: ProcessId, what: Observation, out: &mut Translated) {
        out.seen.push(self.observed(at, process, what));
    }

    fn observed(&self, at: Instant, process: ProcessId, what: Observation) -> Observed {
        Observed { at, process, incarnation: self.starts[usize::from(process.0)].max(1), what }
    }

    /// Infers observations from a znode's data.
    fn conclude(
        &mut self,
        at: Instant,
        path: &str,
        data: Option<&str>,
        zxid: Zxid,
        version: i32,
        out: &mut Translated,
    ) {
        if path == znode::CONTROLLER {
            let content = data.and_then(znode::decode::<ControllerZnode>);
            self.controller = content.map(|content| (zxid, BrokerId(content.brokerid)));
            self.look_for_election(at, out);
        } else if path == znode::CONTROLLER_EPOCH {
            self.controller_epoch = data.and_then(|data| Some((zxid, data.parse().ok()?)));
            self.look_for_election(at, out);
        } else if let Some(partition) = znode::parse_partition_state_path(path) {
            let Some(content) = data.and_then(znode::decode::<PartitionStateZnode>) else { return };
            let state = content.state(version);
            out.retold.extend(self.synthesize(at, partition, &state));
            self.stored.insert(partition, ((state.leader, state.leader_epoch, state.isr), version));
            // A broker keeps serving its last reported state, which may now match the stored one.
            let first = (partition, ProcessId(0));
            let reported = self.reported.range(first..=(partition, ProcessId(u16::MAX)));
            let reported: Vec<_> =
                reported.map(|((_, broker), reported)| (*broker, self.served(partition, reported))).collect();
            for (broker, served) in reported {
                self.see(at, broker, served, out);
            }
        }
    }

    /// Synthesises the leader's observations of a partition's new state.
    fn synthesize(&self, at: Instant, partition: TopicPartition, state: &LeaderAndIsr) -> Vec<Observed> {
        let Some(leader) = state.leader.and_then(|broker| self.deployment.broker(broker)) else { return Vec::new() };
        let LeaderAndIsr { leader_epoch, partition_epoch, .. } = *state;
        let is_new = self.stored.get(&partition).is_none_or(|((_, epoch, _), _)| *epoch != leader_epoch);
        let begins = is_new.then_some(Observation::LeaderBegin { partition, leader_epoch, leo: 0 });
        let isr = state.isr.clone();
        let maximal_isr = state.isr.clone();
        let has = Observation::IsrLocal { partition, leader_epoch, isr, maximal_isr, partition_epoch };
        begins.into_iter().chain([has]).map(|what| self.observed(at, leader, what)).collect()
    }

    fn look_for_election(&mut self, at: Instant, out: &mut Translated) {
        let (Some((won, broker)), Some((counted, epoch))) = (self.controller, self.controller_epoch) else { return };
        let Some(process) = self.deployment.broker(broker).filter(|_| won == counted) else { return };
        self.elected = Some(Elected { process, epoch, denied: false });
        self.see(at, process, Observation::ControllerBegin { epoch }, out);
    }

    /// Returns the observation of the partition state that a broker serves. Its version is -1 if that is not the stored
    /// state.
    fn served(&self, partition: TopicPartition, reported: &State) -> Observation {
        let (leader, leader_epoch, isr) = reported.clone();
        let stored = self.stored.get(&partition).filter(|(state, _)| same(state, reported));
        // The order of an ISR is irrelevant here. Use the stored order, as brokers do.
        let isr = stored.map_or(isr, |((_, _, isr), _)| isr.clone());
        let partition_epoch = stored.map_or(-1, |(_, version)| *version);
        let state = ServedState { partition, leader, leader_epoch, isr, partition_epoch };
        Observation::MetadataServed { states: [state].into() }
    }

    /// Converts an entry that maps directly to one observation.
    fn plain(&self, saw: &Saw, process: ProcessId) -> Option<Observation> {
        Some(match saw {
            Saw::Phase(Phase::LastRead) => Observation::LastRead,
            Saw::FaultBegins { fault, kind, text } => Observation::FaultBegin {
                fault: FaultId(*fault),
                name: kind.as_str().into(),
                text: text.as_str().into(),
                scope: Box::default(),
            },
            Saw::FaultEnds { fault } => Observation::FaultEnd { fault: FaultId(*fault) },
            // A process exit loses no data, since its writes are already in the kernel's page cache.
            Saw::Killed => Observation::Down { lossy: false, cause: DownCause::Killed },
            Saw::Exited { why } => Observation::Down { lossy: false, cause: DownCause::Exited(why.as_str().into()) },
            Saw::Paused => Observation::Pause,
            Saw::Resumed => Observation::Resume,
            Saw::Sent { partition, record } => {
                let config = producer_config(&self.deployment.process(process)?.kind)?;
                Observation::Send {
                    partition: partition.0,
                    value: ValueId(*record),
                    acks: config.acks,
                    idempotent: config.enable_idempotence,
                    max_in_flight: config.max_in_flight_requests_per_connection,
                }
            }
            Saw::Acknowledged { partition, record, offset, took_us } => {
                let config = producer_config(&self.deployment.process(process)?.kind)?;
                let latency = Span::from_us((*took_us).min(u64::MAX / 1_000));
                let partition = partition.0;
                let value = ValueId(*record);
                Observation::SendOk { partition, value, offset: *offset, acks: config.acks, latency }
            }
            Saw::Failed { partition, record, error, certainly } => {
                let partition = partition.0;
                let value = ValueId(*record);
                let error = error.code();
                match certainly {
                    true => Observation::SendFail { partition, value, error },
                    false => Observation::SendUnknown { partition, value, error },
                }
            }
            Saw::Assigned { partitions } => {
                Observation::Assign { partitions: partitions.iter().map(|partition| partition.0).collect() }
            }
            Saw::Begins { partition, offset } => Observation::FirstPosition { partition: partition.0, offset: *offset },
            Saw::Read { partition, offset, records } => Observation::Poll {
                partition: partition.0,
                base_offset: *offset,
                values: records.iter().copied().map(ValueId).collect(),
                replica: UNKNOWN_BROKER,
            },
            Saw::End { partition, offset } => Observation::EndOffset { partition: partition.0, offset: *offset },
            Saw::Session { state, session } => Observation::ZkClient { state: *state, session: *session },
            Saw::Registered { epoch } => {
                let ProcessKind::Broker { broker } = self.deployment.process(process)?.kind else { return None };
                Observation::Registered { broker, broker_epoch: *epoch }
            }
            &Saw::Reset { partition, from, to } => Observation::PositionReset { partition: partition.0, from, to },
            &Saw::Blocked { for_memory } => Observation::SendBlocked { for_memory },
            &Saw::Unblocked { timed_out } => Observation::SendUnblocked { timed_out },
            _ => return None,
        })
    }
}

/// Creates a translator that also converts the entries that come from Kafka's protocol.
pub fn protocol_translator(
    scenario: &Scenario,
    deployment: &Deployment,
    clock: Clock,
    visibility: Visibility,
) -> Translator {
    Translator::new(deployment, clock).over_the_protocol(scenario, visibility)
}

/// Returns the properties of an application's producer, if it has one.
fn producer_config(kind: &ProcessKind) -> Option<&ProducerConfig> {
    match kind {
        ProcessKind::Producer { config, .. } => Some(config),
        ProcessKind::Consumer { transform, .. } => Some(&transform.as_ref()?.producer),
        _ => None,
    }
}

fn same((leader, epoch, isr): &State, (other_leader, other_epoch, other_isr): &State) -> bool {
    let sorted = |isr: &[BrokerId]| {
        let mut isr = isr.to_vec();
        isr.sort_unstable();
        isr
    };
    (leader, epoch) == (other_leader, other_epoch) && sorted(isr) == sorted(other_isr)
}

// Former names, kept for compatibility.
#[doc(hidden)]
pub use self::Translated as Told;
