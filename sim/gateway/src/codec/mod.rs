//! Translates between Kafka's wire protocol and the models' messages, without I/O.
//!
//! [`Codec::decode`] turns a frame into a [`Call`]: the requests for the simulated broker, and a function that encodes
//! its responses. Every answered call makes at least one round trip, so even what the codec answers by itself is
//! delayed by the virtual network and stays in order.

mod api;
#[cfg(feature = "server")]
pub(crate) mod authenticator;
mod backlogs;
mod batch;
mod encodings;
mod errors;
mod features;
mod fetch_sessions;
mod legacy;
pub mod log;
mod message_sets;
pub mod mirrored;
mod names;
mod pattern;
mod properties;
pub mod reader;
mod records;
mod retries;
mod shape;
mod store;
mod versions;

use std::collections::{BTreeMap, BTreeSet};
use std::fmt;
use std::sync::Arc;

use bytes::{BufMut, Bytes, BytesMut};
use faultline_audit_core::advice::real_clients::Library;
use faultline_scenario::Scenario;
use faultline_types::application::{Backlog, Socket};
use faultline_types::id::{BrokerId, Group, ProcessId, Topic, TopicPartition, ValueId};
use faultline_types::kafka::config::BrokerConfig;
use faultline_types::kafka::dynamic_config::DynamicConfigs;
use faultline_types::kafka::protocol::{Request, Response};
use faultline_types::observation::{Observation, Observed};
use faultline_types::time::Instant;
use kafka_protocol::ResponseError;
use kafka_protocol::messages::{ApiKey, RequestHeader, ResponseHeader};
use kafka_protocol::protocol::{Decodable, Encodable, HeaderVersion};

#[cfg(feature = "server")]
pub(crate) use self::api::admin_code;
use self::backlogs::Backlogs;
pub use self::errors::modelled_error;
use self::fetch_sessions::FetchSessions;
use self::mirrored::Mirrored;
use self::names::Topics;
use self::reader::Reader;
use self::retries::{Attempt, Retries};
use self::shape::APIS;
use self::store::Store;
use self::versions::Versions;

/// Maximum number of distinct notes. Their text can contain names that a client chose.
const MAX_NOTES: usize = 50;

/// The reason why a frame closes its connection.
#[derive(Debug, thiserror::Error)]
pub enum BadFrame {
    /// It has no complete request header.
    #[error("the frame is too short for a request header")]
    NoHeader,
    /// An API or version that was not advertised.
    #[error("API key {0} version {1} is not supported")]
    Unsupported(i16, i16),
    /// A length or count exceeds the frame.
    #[error("the {0:?} request (version {1}) is truncated or has a wrong length")]
    Truncated(ApiKey, i16),
    /// It has too many array elements.
    #[error("the {0:?} request has more than {1} array elements")]
    TooManyElements(ApiKey, usize),
    /// `kafka-protocol` could not decode the request or encode its response.
    #[error("{0}")]
    Protocol(String),
}

/// The addresses under which clients reach the brokers.
#[derive(Clone, Debug, Default)]
pub struct Endpoints {
    /// The advertised host.
    pub host: String,
    /// The port of each broker, for each site with clients. The sites repeat for each further cluster.
    pub ports: Vec<BTreeMap<BrokerId, u16>>,
}

/// The sender and the receiver of a request.
#[derive(Clone, Copy, Debug)]
pub struct Caller {
    /// The client's index.
    pub client: u16,
    /// Its site, as an index into [`Endpoints::ports`].
    pub site: usize,
    /// Its connection.
    pub socket: Socket,
    /// The broker that it is connected to.
    pub broker: BrokerId,
}

type Respond = Box<dyn FnOnce(&mut Codec, Vec<Response>) -> Result<Bytes, BadFrame>>;

/// A decoded request.
pub struct Call {
    /// The requests to send to the broker, in order.
    pub requests: Vec<Request>,
    /// `None` for `acks=0`.
    respond: Option<Respond>,
    /// The batches of a Produce request.
    attempts: Vec<Attempt>,
    /// The batches that [`Codec::reject_next_batch`] has taken out of it.
    rejected: Vec<(TopicPartition, Bytes)>,
    /// The permanent error of a batch that the gateway has refused by itself.
    pub refusal: Option<ResponseError>,
    /// The changes of topics that must reach the broker before it responds.
    pub awaited: Vec<Awaited>,
}

/// A change for which a broker in ZooKeeper mode delays its response (`DelayedCreatePartitions`, `DelayedDeleteTopics`).
#[derive(Clone, Copy, Debug)]
pub struct Awaited {
    /// The index of its request in the call.
    pub request: usize,
    /// The topic.
    pub topic: Topic,
    /// The number of partitions that must have a leader; 0 if the topic must be gone.
    pub partitions: usize,
    /// The end of the request's timeout.
    pub deadline: Instant,
}

/// The records of one partition in a Produce request.
#[derive(Clone, Debug)]
pub struct Payload {
    /// The partition.
    pub partition: TopicPartition,
    /// The ids by which the models know the records; `None` if the batch was rejected on purpose.
    pub values: Option<Arc<[ValueId]>>,
    /// The batch.
    pub bytes: Bytes,
}

impl fmt::Debug for Call {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Call").field("requests", &self.requests).finish_non_exhaustive()
    }
}

impl Call {
    fn new(requests: Vec<Request>, respond: Option<Respond>) -> Self {
        Self { requests, respond, attempts: Vec::new(), rejected: Vec::new(), refusal: None, awaited: Vec::new() }
    }

    /// Iterates over the batches of a Produce request.
    pub fn payloads(&self) -> impl Iterator<Item = Payload> {
        let sent = self.attempts.iter().map(|attempt| Payload {
            partition: attempt.partition,
            values: Some(Arc::clone(&attempt.values)),
            bytes: attempt.batch.bytes.clone(),
        });
        sent.chain(self.rejected.iter().cloned().map(|(partition, bytes)| Payload { partition, values: None, bytes }))
    }

    /// Returns whether the client expects a response.
    pub fn is_answered(&self) -> bool {
        self.respond.is_some()
    }
}

/// A request's header, and its caller.
#[derive(Clone, Debug)]
struct Header {
    caller: Caller,
    client_id: String,
    key: ApiKey,
    version: i16,
    correlation: i32,
}

impl Header {
    /// Creates a call whose response `respond` builds from the broker's responses to `requests`.
    fn call<R: Encodable + HeaderVersion>(
        &self,
        mut requests: Vec<Request>,
        respond: impl FnOnce(&mut Codec, Vec<Response>) -> R + 'static,
    ) -> Call {
        let Self { key, version, correlation, .. } = *self;
        let wanted = requests.len();
        requests.extend((wanted == 0).then_some(Request::ApiVersions));
        let respond = move |codec: &mut Codec, mut responses: Vec<Response>| {
            responses.truncate(wanted);
            let mut frame = BytesMut::new();
            frame.put_i32(0);
            let header = ResponseHeader::default().with_correlation_id(correlation);
            let known = version.max(legacy::oldest(key));
            header.encode(&mut frame, R::header_version(known)).map_err(protocol_error)?;
            let start = frame.len();
            respond(codec, responses).encode(&mut frame, known).map_err(protocol_error)?;
            if version < known
                && let Some(fields) = legacy::response(key)
            {
                let body = legacy::convert(&frame.split_off(start), fields, known, version);
                frame.extend(body.expect("a response has its layout"));
            }
            let length = (frame.len() - 4) as i32;
            frame[..4].copy_from_slice(&length.to_be_bytes());
            Ok(frame.freeze())
        };
        Call::new(requests, Some(Box::new(respond)))
    }
}

fn protocol_error(error: impl fmt::Display) -> BadFrame {
    BadFrame::Protocol(error.to_string())
}

/// The state that the models leave to the gateway: names, payloads and addresses.
#[derive(Debug)]
pub struct Codec {
    /// The id in Metadata responses.
    pub(crate) cluster_id: String,
    /// The library of each client that has named one, by its index.
    pub(crate) libraries: BTreeMap<u16, Library>,
    versions: Versions,
    endpoints: Endpoints,
    /// Addresses that are the same from every site. They take precedence over `endpoints`.
    addresses: BTreeMap<BrokerId, (String, u16)>,
    /// Each broker's `server.properties`, and the dynamic configuration that it has applied.
    brokers: BTreeMap<BrokerId, (Arc<BrokerConfig>, Arc<DynamicConfigs>)>,
    /// The broker that each process runs.
    processes: BTreeMap<ProcessId, BrokerId>,
    topics: Topics,
    admin: api::admin::AdminState,
    /// Partitions that clients have asked for, by topic.
    partitions: BTreeMap<Topic, u32>,
    /// The last topic id that was assigned; 0 until a topic has been deleted.
    last_topic_id: u32,
    groups: api::groups::Groups,
    /// Checksums of the names whose coordinator clients have looked up, with the internal topic that stores them.
    coordinated: BTreeMap<u32, Topic>,
    store: Store,
    mirrored: Mirrored,
    fetch_sessions: FetchSessions,
    retries: Retries,
    backlogs: Backlogs,
    /// The unanswered batches of topics with `LogAppendTime`, by their first record, each with the time of its append.
    append_times: BTreeMap<ValueId, Option<Instant>>,
    /// The topic whose next batch is to be rejected.
    to_reject: Option<Topic>,
    max_stored: u64,
    notes: Vec<String>,
    /// Virtual time, and the wall clock at that time.
    now: Instant,
    wall: Instant,
}

impl Codec {
    /// Creates a codec for the cluster of `scenario` that stores at most `max_stored` bytes of records and metadata.
    pub fn new(scenario: &Scenario, endpoints: Endpoints, max_stored: u64) -> Self {
        let deployment = scenario.deployment();
        let brokers = &scenario.cluster.kafka.brokers;
        let processes =
            |id| [deployment.broker(id), deployment.replacement(id)].into_iter().flatten().map(move |it| (it, id));
        Self {
            // A valid `Uuid` in Kafka's text form, and the same in every run, as guests need it.
            cluster_id: format!("FaultlineSimulated{}AAA", char::from(b'A' + scenario.cluster_id.0 % 26)),
            libraries: BTreeMap::new(),
            versions: Versions::of(&scenario.cluster.kafka),
            endpoints,
            addresses: BTreeMap::new(),
            brokers: brokers.iter().map(|it| (it.id, (Arc::new(it.config.clone()), Arc::default()))).collect(),
            processes: brokers.iter().flat_map(|broker| processes(broker.id)).collect(),
            topics: Topics::new(scenario),
            admin: api::admin::AdminState::new(scenario),
            partitions: BTreeMap::new(),
            last_topic_id: 0,
            groups: api::groups::Groups::default(),
            coordinated: BTreeMap::new(),
            store: Store::default(),
            mirrored: Mirrored::new(scenario),
            retries: Retries::in_cluster(scenario.cluster_id),
            fetch_sessions: FetchSessions::default(),
            backlogs: Backlogs::new(Instant::ZERO + scenario.phases.warm_up),
            append_times: BTreeMap::new(),
            to_reject: None,
            max_stored,
            notes: Vec::new(),
            now: Instant::ZERO,
            wall: Instant::ZERO,
        }
    }

    /// Creates a codec for guests, which reach each broker under its own name and port in `addresses`. It needs no
    /// observations, and therefore keeps all records and does not see dynamic configuration.
    pub fn for_guests(scenario: &Scenario, addresses: BTreeMap<BrokerId, (String, u16)>, max_stored: u64) -> Self {
        Self { addresses, store: Store::unobserved(), ..Self::new(scenario, Endpoints::default(), max_stored) }
    }

    /// Sets the virtual time, and the wall clock in nanoseconds since 1970.
    pub fn set_time(&mut self, now: Instant, wall: Instant) {
        (self.now, self.wall) = (now, wall);
    }

    /// Returns the times at which records waited inside their clients.
    pub fn backlogs(&self) -> Vec<Backlog> {
        self.backlogs.to_vec()
    }

    /// Returns the `client.id` in a frame's header.
    ///
    /// # Errors
    /// The frame is too short.
    pub fn client_id(frame: &[u8]) -> Result<String, BadFrame> {
        let mut reader = Reader(frame);
        let id = reader.take(8).and_then(|_| reader.text()).ok_or(BadFrame::NoHeader)?;
        Ok(String::from_utf8_lossy(id).into_owned())
    }

    /// Decodes a frame without its length prefix.
    ///
    /// # Errors
    /// The frame is malformed, or its API is not supported. The caller should close the connection, as Kafka does.
    pub fn decode(&mut self, caller: Caller, mut frame: Bytes) -> Result<Call, BadFrame> {
        let mut reader = Reader(&frame);
        let mut start = || Some((reader.short()?, reader.short()?, reader.int()?));
        let (key, version, correlation) = start().ok_or(BadFrame::NoHeader)?;
        let client_id = Self::client_id(&frame)?;
        let header = |key| Header { caller, client_id, key, version, correlation };
        let api = match self.versions.get(key) {
            Some((api, versions)) if api.key == ApiKey::ApiVersions && version > *versions.end() => {
                return Ok(api::cluster::unsupported_api_versions(header(api.key)));
            }
            Some((api, versions))
                if !versions.contains(&version) || self.versions.is_kafka_4 && version < legacy::oldest(api.key) =>
            {
                return Err(protocol_error(format_args!(
                    "this Kafka release does not support version {version} of {:?}",
                    api.key
                )));
            }
            Some((api, _)) if api.is_served(version) => *api,
            _ => {
                if let Ok(api) = ApiKey::try_from(key) {
                    self.note(format!("version {version} of {api:?}, for which a client's connection was closed"));
                }
                return Err(BadFrame::Unsupported(key, version));
            }
        };
        api.check(&frame, version)?;
        RequestHeader::decode(&mut frame, api.key.request_header_version(version)).map_err(protocol_error)?;
        if version < legacy::oldest(api.key) {
            let body = legacy::convert(&frame, api.fields, version, legacy::oldest(api.key));
            frame = body.ok_or(BadFrame::Truncated(api.key, version))?.into();
        }
        let header = header(api.key);
        tracing::trace!(client = header.client_id, broker = %caller.broker, api = ?api.key, version, "request");
        api::dispatch(self, api.key, &header, frame)
    }

    /// Encodes the response to a call, with its length prefix. `responses` answer [`Call::requests`].
    ///
    /// # Errors
    /// The response cannot be encoded in the request's version, or the call has none.
    pub fn respond(&mut self, call: Call, responses: Vec<Response>) -> Result<Bytes, BadFrame> {
        let respond = call.respond.ok_or_else(|| protocol_error("a request with acks=0 has no response"))?;
        respond(self, responses)
    }

    /// Drops a call whose connection has closed.
    pub fn abandon(&mut self, call: &Call) {
        for attempt in &call.attempts {
            self.retries.on_ended(attempt, true, self.now);
            self.append_times.remove(&attempt.values[0]);
        }
    }

    /// Makes the next batch for a topic fail with INVALID_RECORD, which no producer retries by itself.
    pub fn reject_next_batch(&mut self, topic: Option<Topic>) {
        self.to_reject = topic;
    }

    /// Iterates over the groups that have sent a heartbeat or a commit since a time.
    pub fn groups_active_since(&self, since: Instant) -> impl Iterator<Item = &Group> {
        self.groups.active.iter().filter(move |(_, at)| **at > since).map(|(group, _)| group)
    }

    /// Follows the brokers' logs and configuration.
    pub fn observe(&mut self, seen: &Observed) {
        self.store.observe(seen);
        self.versions.features.observe(&seen.what);
        if let (Observation::Down { .. }, Some(broker)) = (&seen.what, self.processes.get(&seen.process)) {
            self.fetch_sessions.forget(*broker);
        }
        let broker = self.processes.get(&seen.process).and_then(|id| self.brokers.get_mut(id));
        match (&seen.what, broker) {
            (Observation::ConfigsApplied { configs }, Some((_, dynamic))) => *dynamic = Arc::clone(configs),
            (Observation::Append { values, .. }, _) => {
                if let Some(time) = values.first().and_then(|first| self.append_times.get_mut(first)) {
                    time.get_or_insert(self.wall + seen.at.since(self.now));
                }
            }
            (Observation::Reconfigured { config, .. }, Some((file, _))) => *file = Arc::clone(config),
            _ => {}
        }
    }

    /// Returns the internal topic that stores a group or a transactional id, if a client has used that name.
    pub fn topic_of_coordinator(&self, name: &str) -> Option<Topic> {
        self.coordinated.get(&crc32c::crc32c(name.as_bytes())).copied()
    }

    /// Returns the bytes of records, group metadata and commit metadata that are stored.
    pub fn stored_bytes(&self) -> u64 {
        self.store.bytes() + self.mirrored.bytes + self.groups.bytes()
    }

    /// Returns whether `bytes` more may be stored, and adds a note if not.
    fn has_room(&mut self, bytes: usize) -> bool {
        let has_room = self.stored_bytes() + bytes as u64 <= self.max_stored;
        if !has_room {
            let limit = faultline_scenario::units::show_size(self.max_stored);
            self.note(format!("requests failed with UNKNOWN_SERVER_ERROR because {limit} were stored; raise --max-stored, or lower retention"));
        }
        has_room
    }

    /// Records a limit that was reached, or an unsupported feature that a client asked for.
    pub fn note(&mut self, text: String) {
        let text = if self.notes.len() < MAX_NOTES { text } else { "further notes were left out".to_owned() };
        if !self.notes.contains(&text) {
            self.notes.push(text);
        }
    }

    /// Iterates over the ids of the cluster's brokers.
    pub(crate) fn broker_ids(&self) -> impl Iterator<Item = BrokerId> {
        self.brokers.keys().copied()
    }

    /// Returns the notes, oldest first.
    pub fn notes(&self) -> &[String] {
        &self.notes
    }

    /// Returns the name of a topic.
    pub fn topic_name(&self, topic: Topic) -> String {
        self.topics.name(topic)
    }

    /// Leaves each of the scenario's topics out of listings until a request names it.
    pub fn unlist_topics(&mut self) {
        self.topics.unlist_initial();
    }

    /// Lists the topic of this name from now on, if there is one.
    pub fn list_topic(&mut self, name: &str) {
        self.topics.get(name);
    }

    /// Returns whether listings show a topic.
    pub fn is_listed(&self, topic: Topic) -> bool {
        self.topics.is_listed(topic)
    }

    /// Returns the topic names that the scenario lacks, in the order of their numbers.
    pub fn added_topics(&self) -> &[String] {
        self.topics.added()
    }

    /// Returns a broker's configuration with its dynamic properties.
    fn config(&self, broker: BrokerId) -> BrokerConfig {
        self.brokers.get(&broker).map(|(file, dynamic)| dynamic.of_broker(broker, file)).unwrap_or_default()
    }
}

/// Returns the APIs of the newest Kafka version, each with the lowest and the highest version that is answered.
pub fn advertised() -> BTreeSet<(i16, i16, i16)> {
    let range = |api: &shape::Api| {
        let mut served = (legacy::oldest(api.key)..=*api.versions.end()).filter(|version| api.is_served(*version));
        Some((api.key as i16, served.clone().next()?, served.next_back()?))
    };
    APIS.iter().filter_map(range).collect()
}
