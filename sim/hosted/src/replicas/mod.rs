//! A broker's replicas that run Kafka's code.

mod fetchers;

use std::collections::{BTreeMap, BTreeSet, VecDeque};
use std::sync::Arc;

use faultline_cluster::hosted::{BrokerAction, BrokerEvent, HostedReplicas};
use faultline_cluster::kafka::broker::BrokerSpec;
use faultline_cluster::messages::{Ctx, In};
use faultline_types::id::{BrokerId, ConnId, DiskToken, TopicPartition};
use faultline_types::kafka::cleanup::messages::as_produce;
use faultline_types::kafka::dynamic_config::Throttle;
use faultline_types::kafka::kraft::image::Image;
use faultline_types::kafka::metrics::Metric;
use faultline_types::kafka::protocol::{AlterPartitionRequest, FetchRequest, OffsetQuery, Origin, Request};
use faultline_types::observation::Observation;
use faultline_types::process::{Input, Loss};
use faultline_types::random::Random;
use faultline_types::waits::{Leader, Replica};
use serde::{Deserialize, Serialize};
use serde_json::json;

use self::fetchers::{FetcherId, Fetchers};
use crate::jvm::Pool;
use crate::machine::{Machine, WAKE};
use crate::wire::metadata;
use crate::wire::replication::{Answer, Proposal};

/// The token of the replicas' fsyncs. The models count theirs upwards from far below.
const FSYNC: DiskToken = DiskToken(u64::MAX);

/// An effect of `BrokerMachine.java`.
#[derive(Deserialize)]
#[serde(rename_all = "snake_case")]
enum Effect {
    Respond(u32, Option<Answer>),
    HangUp(u32),
    Fetch(FetcherId, Box<FetchRequest>),
    ListOffsets(FetcherId, OffsetQuery),
    CloseFetcher(FetcherId),
    AlterPartition { broker: BrokerId, broker_epoch: i64, partitions: Vec<Proposal> },
    Fsync,
    Gauge(Metric, u64),
    Mark(Metric),
    Observe(Observation),
}

/// The machine's answer about a replica that has a role.
#[derive(Deserialize)]
#[serde(rename_all = "snake_case")]
enum Wait {
    Leader { epoch: i32, high_watermark: u64, in_sync: usize, awaited: Vec<BrokerId>, is_changing_isr: bool },
    Follower { epoch: i32, is_backing_off: bool },
}

#[derive(Clone, Debug)]
pub(crate) struct Replicas {
    machine: Machine,
    state: State,
}

/// The state that ends with the process.
#[derive(Clone, Debug, Default)]
struct State {
    spec: Option<BrokerSpec>,
    /// The metadata that Kafka has been given.
    image: Image,
    /// The last request of each connection that Kafka serves: its correlation id, and the partitions that it writes to
    /// until it is answered.
    requests: BTreeMap<ConnId, (u32, Vec<TopicPartition>)>,
    /// The connections of the modelled fetchers. Only the first fetch of a session must name its topics.
    modelled: BTreeSet<ConnId>,
    fetchers: Fetchers,
    actions: VecDeque<BrokerAction>,
}

impl Replicas {
    pub(crate) fn new(pool: Arc<Pool>) -> Self {
        Self { machine: Machine::new(pool), state: State::default() }
    }

    fn step(&mut self, ctx: &mut Ctx<'_>, kind: &str, input: &impl Serialize) {
        self.machine.step(ctx, kind, input, |ctx, effect| {
            self.state.apply(ctx, effect);
            Ok(())
        });
    }

    fn publish(&mut self, ctx: &mut Ctx<'_>, spec: &BrokerSpec, image: &Image) {
        let me = BrokerId(spec.config.broker_id);
        let configs = image.configs();
        let config = configs.of_broker(me, &spec.config);
        let Some(mut change) = metadata::change(&self.state.image, image, &config, |topic| !topic.is_internal()) else {
            return;
        };
        for (name, side) in [("leader_throttle", Throttle::Leader), ("follower_throttle", Throttle::Follower)] {
            let throttled = image.partitions().map(|(id, _)| id).filter(|id| configs.is_throttled(side, *id, me));
            change[name] = json!({"rate": configs.throttle_rate(side, me), "partitions": Vec::from_iter(throttled)});
        }
        change["fetchers"] = config.num_replica_fetchers.into();
        self.state.image = image.clone();
        self.step(ctx, "metadata", &change);
    }
}

impl State {
    fn apply(&mut self, ctx: &mut Ctx<'_>, effect: Effect) {
        let spec = self.spec.as_ref().expect("only a started broker has effects");
        match effect {
            Effect::Respond(conn, answer) => {
                // The client may have closed the connection meanwhile.
                if let Some((correlation, written)) = self.requests.get_mut(&ConnId(conn)) {
                    written.clear();
                    let origin = Origin { conn: ConnId(conn), correlation: *correlation };
                    self.actions.push_back(BrokerAction::Respond(origin, answer.map(Into::into)));
                }
            }
            Effect::HangUp(conn) => {
                self.requests.remove(&ConnId(conn));
                self.actions.push_back(BrokerAction::HangUp(ConnId(conn)));
            }
            Effect::Fetch(id, fetch) => self.fetchers.send(ctx, spec, id, Request::Fetch(fetch)),
            Effect::ListOffsets(id, query) => self.fetchers.send(ctx, spec, id, Request::ListOffsets(vec![query])),
            Effect::CloseFetcher(id) => self.fetchers.close(ctx, id),
            Effect::AlterPartition { broker, broker_epoch, partitions } => {
                let partitions = partitions.into_iter().map(Into::into).collect();
                self.actions.push_back(BrokerAction::AlterPartition(AlterPartitionRequest {
                    broker,
                    broker_epoch,
                    partitions,
                }));
            }
            Effect::Fsync => ctx.fsync(FSYNC),
            Effect::Gauge(metric, value) => self.actions.push_back(BrokerAction::Gauge(metric, value)),
            Effect::Mark(metric) => self.actions.push_back(BrokerAction::Mark(metric)),
            Effect::Observe(observation) => ctx.observe(observation),
        }
    }

    /// Returns whether a request is for the models: it concerns no replica, or those of the coordinators' topics.
    fn is_modelled(&mut self, conn: ConnId, request: &Request) -> bool {
        match request {
            Request::Fetch(fetch) => {
                if fetch.partitions.iter().any(|read| read.partition.topic.is_internal()) {
                    self.modelled.insert(conn);
                }
                self.modelled.contains(&conn)
            }
            Request::ListOffsets(queries) => queries.iter().any(|query| query.partition.topic.is_internal()),
            Request::OffsetsForLeaderEpoch(queries) => queries.iter().any(|query| query.partition.topic.is_internal()),
            Request::Produce(_)
            | Request::KeyedProduce(_)
            | Request::Transaction(_)
            | Request::DeleteRecords(_)
            | Request::OffsetsForTimes(_)
            | Request::SearchTimestamps(_) => false,
            _ => true,
        }
    }
}

impl HostedReplicas for Replicas {
    fn intercept(&mut self, input: In, ctx: &mut Ctx<'_>) -> Option<In> {
        if let Some(id) = self.state.fetchers.owner(&input) {
            let response = self.state.fetchers.on_input(ctx, id, input)?;
            self.step(ctx, "response", &(id, response.map(Answer::for_fetcher)));
            return None;
        }
        match input {
            Input::Timer { timer: WAKE, .. } => {
                self.machine.on_alarm();
                self.step(ctx, "wake", &());
            }
            Input::Disk { result: Err(_), .. } => self.machine.refuse("a disk error"),
            Input::Disk { token: FSYNC, .. } => self.step(ctx, "synced", &()),
            Input::Closed { conn, .. } => {
                self.state.modelled.remove(&conn);
                if self.state.requests.remove(&conn).is_some() {
                    self.step(ctx, "closed", &conn.0);
                }
                return Some(input);
            }
            _ => return Some(input),
        }
        None
    }

    fn serve(&mut self, Origin { conn, correlation }: Origin, request: &Request, ctx: &mut Ctx<'_>) -> bool {
        if self.state.is_modelled(conn, request) {
            return false;
        }
        // Keys matter only to compaction, which is not hosted.
        let produce = as_produce(request);
        let written = produce.iter().flat_map(|produce| &produce.batches).map(|(id, _)| *id).collect();
        self.state.requests.insert(conn, (correlation, written));

        match (request, produce) {
            (_, Some(produce)) if produce.sender.0.is_none() => self.step(ctx, "produce", &(conn.0, produce)),
            (Request::Fetch(fetch), _) => self.step(ctx, "fetch", &(conn.0, fetch)),
            (Request::ListOffsets(queries), _) => self.step(ctx, "list_offsets", &(conn.0, queries)),
            (Request::OffsetsForLeaderEpoch(queries), _) => self.step(ctx, "epoch_ends", &(conn.0, queries)),
            (Request::Transaction(_), _) | (_, Some(_)) => self.machine.refuse("a transaction"),
            (Request::DeleteRecords(_), _) => self.machine.refuse("the deletion of records"),
            _ => self.machine.refuse("a search by timestamp"),
        }
        true
    }

    fn on_event(&mut self, event: BrokerEvent<'_>, ctx: &mut Ctx<'_>) {
        match event {
            BrokerEvent::Metadata { spec, broker_epoch, has_random_timers, image } => {
                if self.state.spec.is_none() {
                    self.state.spec = Some(spec.clone());
                    self.machine.power_on();
                    let start = json!({
                        "seed": ctx.random.word() as i64,
                        "id": spec.config.broker_id,
                        "epoch": broker_epoch,
                        "properties": metadata::properties(&spec.config),
                        "racks": BTreeMap::from_iter(spec.racks.iter().map(|(broker, rack)| (broker.0, rack))),
                        "has_random_timers": has_random_timers,
                    });
                    self.step(ctx, "start_broker", &start);
                }
                self.publish(ctx, spec, image);
            }
            BrokerEvent::IsrAnswer(answer) => {
                self.step(ctx, "isr_answer", &json!({"error": answer.error, "partitions": answer.partitions}));
            }
            BrokerEvent::Leaving => self.step(ctx, "leave", &()),
            BrokerEvent::Stopping => self.step(ctx, "stop", &()),
            BrokerEvent::Flushed => self.step(ctx, "close_logs", &()),
        }
    }

    fn next_action(&mut self) -> Option<BrokerAction> {
        if self.machine.is_running() { self.state.actions.pop_front() } else { None }
    }

    fn crash(&mut self, loss: Loss, random: &mut Random) -> bool {
        self.state = State::default();
        self.machine.crash(loss, random)
    }

    fn wait(&self, partition: TopicPartition) -> Replica {
        // No request waits for an fsync, since `flush.messages` is not hosted.
        let is_flushing = false;
        match self.machine.inspect(&partition) {
            Some(Wait::Leader { epoch, high_watermark, in_sync, awaited, is_changing_isr }) => {
                Replica::Leader(Leader {
                    epoch,
                    high_watermark,
                    in_sync,
                    awaited,
                    is_changing_isr,
                    writes_isr: false,
                    is_flushing,
                })
            }
            Some(Wait::Follower { epoch, is_backing_off }) => Replica::Follower { epoch, is_flushing, is_backing_off },
            None => Replica::Idle,
        }
    }

    fn delayed_produce(&self, is_clients: &dyn Fn(ConnId) -> bool) -> Option<TopicPartition> {
        let requests = self.state.requests.iter().filter(|(conn, _)| is_clients(**conn));
        let mut written = requests.flat_map(|(_, (_, written))| written).copied();
        let awaits_follower =
            |id: &TopicPartition| matches!(self.wait(*id), Replica::Leader(leader) if !leader.awaited.is_empty());
        written.clone().find(awaits_follower).or(written.next())
    }

    fn fork(&self) -> Box<dyn HostedReplicas> {
        Box::new(self.clone())
    }
}
