//! Pairs the requests of Kafka's protocol with their responses, and passes each to the part that reads its API.

use std::collections::{BTreeMap, VecDeque};

use bytes::{Buf as _, Bytes};
use faultline_invariants::Source;
use faultline_observer::kafka_protocol::protocol::Decodable;
use faultline_types::id::{Port, ProcessId, TopicPartition};
use faultline_types::kafka::config::Acks;
use faultline_types::kafka::transaction::events::StateCause;
use faultline_types::observation::ControlRequestKind;
use faultline_types::ports::CONTROLLER_PORT;

use super::frames::Frames;
use crate::whole::tap::cluster::{Cluster, Server};
use crate::whole::tap::commits::Commit;
use crate::whole::tap::fields::Fields;
use crate::whole::tap::metadata::controllers::ControlRequest;
use crate::whole::tap::metadata::quorum::Position;
use crate::whole::tap::seen::{Seen, Tick};

/// The APIs that are read.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Api {
    Produce,
    Fetch,
    ListOffsets,
    Control(ControlRequestKind),
    OffsetCommit,
    OffsetFetch,
    /// InitProducerId or EndTxn.
    EndsTransaction(StateCause),
    OffsetForLeaderEpoch,
    WriteTxnMarkers,
    Vote,
    AlterPartition,
}

impl Api {
    /// Returns the API with a key, its first flexible version, its newest known version, and what it shows.
    const fn of(key: i16) -> Option<(Self, i16, i16, Source)> {
        Some(match key {
            0 => (Self::Produce, 9, 13, Source::Replication),
            1 => (Self::Fetch, 12, 18, Source::Replication),
            2 => (Self::ListOffsets, 6, 11, Source::EndOffsets),
            4 => (Self::Control(ControlRequestKind::LeaderAndIsr), 4, 7, Source::ControlRequests),
            5 => (Self::Control(ControlRequestKind::StopReplica), 2, 4, Source::ControlRequests),
            6 => (Self::Control(ControlRequestKind::UpdateMetadata), 6, 8, Source::ControlRequests),
            8 => (Self::OffsetCommit, 8, 10, Source::Commits),
            9 => (Self::OffsetFetch, 6, 10, Source::Commits),
            // No invariant depends on these two, and only their first field is read.
            22 => (Self::EndsTransaction(StateCause::Fencing), 2, i16::MAX, Source::Replication),
            26 => (Self::EndsTransaction(StateCause::Request), 3, i16::MAX, Source::Replication),
            23 => (Self::OffsetForLeaderEpoch, 4, 4, Source::Replication),
            27 => (Self::WriteTxnMarkers, 1, 2, Source::Replication),
            52 => (Self::Vote, 0, 2, Source::Votes),
            56 => (Self::AlterPartition, 0, 3, Source::IsrChanges),
            _ => return None,
        })
    }
}

/// The body of a request or a response.
pub(super) struct Message {
    pub(super) version: i16,
    is_flexible: bool,
    body: Bytes,
}

impl Message {
    pub(super) fn decode<T: Decodable>(&self) -> Option<T> {
        T::decode(&mut self.body.clone(), self.version).ok()
    }

    pub(super) fn fields(&self) -> Fields<'_> {
        Fields::new(&self.body, self.is_flexible)
    }

    /// Skips the tagged fields at the end of the header.
    fn after_header(mut self) -> Option<Self> {
        let mut fields = self.fields();
        fields.tags()?;
        self.body.advance(self.body.len() - fields.rest.0.len());
        Some(self)
    }
}

/// The part of a request with which its response is interpreted.
#[derive(Clone, Debug)]
pub(super) enum Request {
    /// Its response is not read.
    Ignored,
    /// The number of records for each partition.
    Produce(Acks, BTreeMap<TopicPartition, u64>),
    Fetch {
        is_follower: bool,
    },
    MetadataFetch(Position),
    /// The partitions whose high watermark it asks for.
    EndOffsets(Vec<TopicPartition>),
    Control(ControlRequest),
    Commit(Commit),
    /// The group of a request before version 8, whose response does not name it.
    CommittedOffsets(String),
    Markers,
    /// The epoch and the candidate.
    Vote(i32, i32),
    /// The leader epoch of each partition.
    IsrChanges(BTreeMap<TopicPartition, i32>),
}

#[derive(Clone, Debug)]
struct Pending {
    correlation_id: i32,
    version: i16,
    is_flexible: bool,
    source: Source,
    asked: Tick,
    request: Request,
}

/// A server's end of a connection, and its view of the run.
pub(super) struct End<'a> {
    pub(super) server: Server,
    /// The process at the other end of an incoming connection; `None` for an outgoing one.
    pub(super) client: Option<ProcessId>,
    /// The leader epoch and the offset of each partition in the fetch session (KIP-227). A client starts a new session
    /// with each connection.
    pub(super) session: &'a mut BTreeMap<TopicPartition, (i32, u64)>,
    pub(super) cluster: &'a mut Cluster,
    pub(super) seen: &'a mut Seen,
}

/// A broker's or a controller's end of a connection.
#[derive(Clone, Debug)]
pub(super) struct KafkaConnection {
    server: Server,
    client: Option<ProcessId>,
    is_to_controller: bool,
    requests: Frames,
    responses: Frames,
    pending: VecDeque<Pending>,
    session: BTreeMap<TopicPartition, (i32, u64)>,
}

impl KafkaConnection {
    pub(super) fn new(server: Server, client: Option<ProcessId>, port: Port) -> Self {
        Self {
            server,
            client,
            is_to_controller: port == CONTROLLER_PORT,
            requests: Frames::default(),
            responses: Frames::default(),
            pending: VecDeque::new(),
            session: BTreeMap::new(),
        }
    }

    pub(super) fn on_bytes(&mut self, bytes: &[u8], is_sent: bool, cluster: &mut Cluster, seen: &mut Seen) {
        if is_sent == self.client.is_none() {
            self.requests.push(bytes);
            while let Some(frame) = self.requests.pop() {
                self.on_request(frame, cluster, seen);
            }
        } else {
            self.responses.push(bytes);
            while let Some(frame) = self.responses.pop() {
                self.on_response(frame, cluster, seen);
            }
        }
    }

    /// Returns `None` for a request that is not read.
    fn on_request(&mut self, mut frame: Bytes, cluster: &mut Cluster, seen: &mut Seen) -> Option<()> {
        let mut header = Fields::new(&frame, false);
        let (key, version, correlation_id) = (header.short()?, header.short()?, header.int()?);
        let (api, first_flexible, newest, source) = Api::of(key)?;
        let _client_id = header.rest.text()?;
        frame.advance(frame.len() - header.rest.0.len());

        let is_flexible = version >= first_flexible;
        let message = Message { version, is_flexible, body: frame }.after_header().filter(|_| version <= newest);
        let mut end = End { server: self.server, client: self.client, session: &mut self.session, cluster, seen };
        match message.and_then(|message| end.on_request(api, self.is_to_controller, &message)) {
            None => seen.cannot_read(self.server.process, source),
            Some(Request::Ignored) => {}
            Some(request) => {
                let asked = seen.tick;
                self.pending.push_back(Pending { correlation_id, version, is_flexible, source, asked, request });
            }
        }
        Some(())
    }

    /// Returns `None` for a response that is not read.
    fn on_response(&mut self, mut frame: Bytes, cluster: &mut Cluster, seen: &mut Seen) -> Option<()> {
        let correlation_id = frame.try_get_i32().ok()?;
        let index = self.pending.iter().position(|pending| pending.correlation_id == correlation_id)?;
        let Pending { version, is_flexible, source, asked, request, .. } = self.pending.drain(..=index).next_back()?;

        let message = Message { version, is_flexible, body: frame }.after_header();
        let mut end = End { server: self.server, client: self.client, session: &mut self.session, cluster, seen };
        if message.and_then(|message| end.on_response(request, asked, &message)).is_none() {
            seen.cannot_read(self.server.process, source);
        }
        Some(())
    }
}

/// Each method returns `None` if a message has an unknown format.
impl End<'_> {
    fn on_request(&mut self, api: Api, is_to_controller: bool, message: &Message) -> Option<Request> {
        match (api, self.client) {
            (Api::Fetch, _) if is_to_controller => self.on_metadata_fetch(message),
            (Api::Fetch, _) => self.on_fetch(message),
            (Api::Vote, _) => self.on_vote(message),
            (Api::OffsetForLeaderEpoch, None) => self.on_epoch_query(message),
            (Api::AlterPartition, None) => self.on_isr_changes(message),
            (Api::Produce, Some(_)) => self.on_produce(message),
            (Api::ListOffsets, Some(_)) => self.on_list_offsets(message),
            (Api::Control(kind), Some(_)) => self.on_control(kind, message),
            (Api::OffsetCommit, Some(sender)) => self.on_commit(sender, message),
            (Api::OffsetFetch, Some(_)) => Self::on_offset_fetch(message),
            (Api::EndsTransaction(cause), Some(_)) => self.on_transaction_end(cause, message),
            (Api::WriteTxnMarkers, Some(_)) => Some(Request::Markers),
            _ => Some(Request::Ignored),
        }
    }

    fn on_response(&mut self, request: Request, asked: Tick, message: &Message) -> Option<()> {
        match request {
            Request::Ignored => Some(()),
            Request::Produce(acks, counts) => self.on_produced(acks, &counts, asked, message),
            Request::Fetch { is_follower } => self.on_fetched(is_follower, asked, message),
            Request::MetadataFetch(position) => self.on_metadata_fetched(position, asked, message),
            Request::EndOffsets(partitions) => self.on_offsets_listed(&partitions, asked, message),
            Request::Control(request) => self.on_controlled(request, message),
            Request::Commit(commit) => self.on_committed(commit, asked, message),
            Request::CommittedOffsets(group) => self.on_offsets_fetched(&group, asked, message),
            Request::Markers => self.on_markers_written(asked, message),
            Request::Vote(epoch, candidate) => self.on_voted(epoch, candidate, message),
            Request::IsrChanges(epochs) => self.on_isrs_changed(&epochs, message),
        }
    }
}

#[test]
fn the_known_versions_are_those_that_the_library_decodes() {
    use faultline_observer::kafka_protocol::messages::ApiKey;

    for key in [0, 1, 2, 8, 9, 23, 52] {
        let (_, first_flexible, newest, _) = Api::of(key).unwrap();
        let api = ApiKey::try_from(key).unwrap();
        assert_eq!(api.valid_versions().max, newest, "{api:?}");
        assert_eq!(api.request_header_version(first_flexible), 2, "{api:?}");
        assert!(first_flexible == 0 || api.request_header_version(first_flexible - 1) == 1, "{api:?}");
    }
}
