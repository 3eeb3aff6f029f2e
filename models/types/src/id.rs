//! Identifier newtypes, so that a broker id cannot be confused with an offset.

use std::cmp::Ordering;
use std::fmt;
use std::sync::Arc;

use serde::{Deserialize, Serialize};

macro_rules! id {
    ($(#[$doc:meta])* $name:ident($inner:ty), $show:literal) => {
        $(#[$doc])*
        #[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
        #[serde(transparent)]
        pub struct $name(pub $inner);

        impl fmt::Display for $name {
            fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
                write!(f, $show, self.0)
            }
        }
    };
}

id!(
    /// A process of the deployment: its position in the scenario's list of processes.
    ProcessId(u16), "p{}"
);
id!(
    /// A cluster (ZooKeeper servers, brokers and their clients), identified by its position among the scenario's
    /// clusters.
    ClusterId(u8), "{}"
);
id!(
    /// A host of the topology: its position in the scenario's list of hosts.
    HostId(u16), "h{}"
);
id!(
    /// One end of a connection or datagram exchange on a host, like a TCP port.
    Port(u16), "{}"
);
id!(
    /// A connection id, local to one process. Each end has its own id, and a process never reuses one.
    ConnId(u32), "c{}"
);
id!(
    /// A timer set by a process; never reused by that process.
    TimerId(u64), "t{}"
);
id!(
    /// Identifies a disk request. The process chooses the number.
    DiskToken(u64), "d{}"
);
id!(
    /// `broker.id`.
    BrokerId(i32), "{}"
);
id!(
    /// A ZooKeeper server's `myid`.
    Sid(u8), "{}"
);
id!(
    /// A ZooKeeper session id; 0 means "none yet".
    SessionId(u64), "0x{:x}"
);
id!(
    /// The identity of a record's payload. It is unique within a partition, and a producer's retries keep it.
    ValueId(u64), "v{}"
);
id!(
    /// A producer id; -1 in the real protocol is `None` here.
    ProducerId(u64), "{}"
);
id!(
    /// A fault's position in the schedule.
    FaultId(u32), "f{}"
);
id!(
    /// The id that a group coordinator gives to a member; a UUID in the real protocol.
    MemberId(u64), "m{:x}"
);

impl ValueId {
    /// Number of low bits that hold a producer's value counter. The bits above hold the producer number.
    pub const PRODUCER_SHIFT: u32 = 40;
    /// Former name of [`Self::PRODUCER_SHIFT`].
    #[doc(hidden)]
    pub const BITS_OF_PRODUCER: u32 = Self::PRODUCER_SHIFT;
    /// Bit position of the cluster id within a producer number, when one topic holds records from several clusters.
    pub const BITS_OF_CLUSTER: u32 = 16;

    /// Returns the value of a transaction marker. Markers have the highest producer number, which no client has.
    pub const fn marker(unique: u64) -> Self {
        Self(u64::MAX << Self::PRODUCER_SHIFT | unique)
    }

    /// Returns whether this is the value of a transaction marker.
    pub const fn is_marker(self) -> bool {
        self.0 >= Self::marker(0).0
    }

    /// Returns the cluster whose producer wrote the value, if producer numbers encode it.
    pub const fn home(self) -> ClusterId {
        ClusterId((self.0 >> (Self::PRODUCER_SHIFT + Self::BITS_OF_CLUSTER)) as u8)
    }
}

/// A consumer group, by its `group.id`.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[serde(transparent)]
pub struct Group(pub Arc<str>);

impl fmt::Display for Group {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.0)
    }
}

/// A topic, identified by a number that encodes its name; see [`Topic::name`].
///
/// | numbers | topics |
/// |---|---|
/// | below [`Topic::MOST`] | workload topics: `topic-3` |
/// | then as many for each of five clusters | remote topics: `A.topic-3` is mirrored from the first cluster |
/// | then four numbers for each cluster | MirrorMaker 2 topics: source offsets, offset syncs, checkpoints, heartbeats |
/// | [`Topic::HEARTBEATS`] | MirrorMaker 2 heartbeats |
/// | from [`Topic::FIRST_INTERNAL`] on | broker-internal topics |
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[serde(transparent)]
pub struct Topic(pub u16);

impl Topic {
    /// Maximum number of workload topics.
    pub const MOST: u16 = 10_000;
    /// Maximum number of clusters that can take part in mirroring.
    pub const MIRRORED_CLUSTERS: u8 = 5;
    /// First number of the broker-internal topics, above all workload topics.
    pub const FIRST_INTERNAL: u16 = u16::MAX - 3;
    /// The topic that stores group metadata and committed offsets (`Topic.GROUP_METADATA_TOPIC_NAME`).
    pub const CONSUMER_OFFSETS: Self = Self(u16::MAX);
    /// The topic that stores the state of transactional ids (`Topic.TRANSACTION_STATE_TOPIC_NAME`).
    pub const TRANSACTION_STATE: Self = Self(u16::MAX - 1);

    const FIRST_MIRROR_INTERNAL: u16 = (Self::MIRRORED_CLUSTERS as u16 + 1) * Self::MOST;
    /// The heartbeats topic of a mirrored cluster, which ensures that there is always something to replicate
    /// (`MirrorClientConfig.HEARTBEATS_TOPIC`).
    pub const HEARTBEATS: Self =
        Self(Self::FIRST_MIRROR_INTERNAL + Self::MIRRORED_CLUSTERS as u16 * MirrorTopic::ALL.len() as u16);

    /// Returns whether the topic is broker-internal.
    pub const fn is_internal(self) -> bool {
        self.0 >= Self::FIRST_INTERNAL
    }

    /// Returns the partition of an internal topic that stores a group or a transactional id, by Java's hash of `key`.
    pub(crate) fn partition_for(self, key: &str, partitions: u32) -> TopicPartition {
        let hash = key.encode_utf16().fold(0i32, |hash, unit| hash.wrapping_mul(31).wrapping_add(unit.into()));
        // `Utils.abs` maps `i32::MIN` to 0.
        let hash = hash.checked_abs().unwrap_or(0).unsigned_abs();
        TopicPartition { topic: self, partition: (hash % partitions.max(1)) as u16 }
    }

    /// Returns the remote topic that `DefaultReplicationPolicy` names for a workload topic or [`Topic::HEARTBEATS`].
    /// Returns `None` for other topics, or if `source` is beyond the limit of mirrored clusters.
    pub fn mirrored_from(self, source: ClusterId) -> Option<Self> {
        if self == Self::HEARTBEATS && source.0 < Self::MIRRORED_CLUSTERS {
            return Some(Self::of_mirror(MirrorTopic::Heartbeats, source));
        }
        let is_possible = self.0 < Self::MOST && source.0 < Self::MIRRORED_CLUSTERS;
        is_possible.then(|| Self((u16::from(source.0) + 1) * Self::MOST + self.0))
    }

    /// Returns the source cluster if this is a remote topic.
    pub fn source(self) -> Option<ClusterId> {
        let is_copy = (Self::MOST..Self::FIRST_MIRROR_INTERNAL).contains(&self.0);
        is_copy.then(|| ClusterId((self.0 / Self::MOST - 1) as u8))
    }

    /// Returns the source topic of a remote topic, or the topic itself otherwise.
    pub fn original(self) -> Self {
        if self.source().is_some() { Self(self.0 % Self::MOST) } else { self }
    }

    /// Returns a MirrorMaker 2 internal topic. `other` is the cluster at the other end of the flow.
    pub fn of_mirror(purpose: MirrorTopic, other: ClusterId) -> Self {
        Self(Self::FIRST_MIRROR_INTERNAL + u16::from(Self::MIRRORED_CLUSTERS) * purpose as u16 + u16::from(other.0))
    }

    /// Returns whether this is a mirror's topic of offset syncs.
    pub fn is_offset_syncs(self) -> bool {
        let first = |purpose| Self::of_mirror(purpose, ClusterId(0));
        (first(MirrorTopic::OffsetSyncs)..first(MirrorTopic::Checkpoints)).contains(&self)
    }

    /// Returns whether this is a remote topic of [`Topic::HEARTBEATS`].
    pub fn is_copy_of_heartbeats(self) -> bool {
        let first = Self::of_mirror(MirrorTopic::Heartbeats, ClusterId(0));
        (first.0..Self::HEARTBEATS.0).contains(&self.0)
    }

    /// Returns the name used in znodes and reports.
    pub fn name(self) -> String {
        self.to_string()
    }

    /// Returns the topic whose [`Topic::name`] is `name`.
    pub fn parse(name: &str) -> Option<Self> {
        if name == CONSUMER_OFFSETS_NAME {
            return Some(Self::CONSUMER_OFFSETS);
        }
        if name == TRANSACTION_STATE_NAME {
            return Some(Self::TRANSACTION_STATE);
        }
        if name == HEARTBEATS_NAME {
            return Some(Self::HEARTBEATS);
        }
        for purpose in MirrorTopic::ALL {
            let (before, behind) = purpose.affixes();
            if let Some(other) = name.strip_prefix(before).and_then(|rest| rest.strip_suffix(behind)) {
                return cluster(other).map(|other| Self::of_mirror(purpose, other));
            }
        }
        if let Some((source, topic)) = name.split_once('.') {
            return Self::parse(topic)?.mirrored_from(cluster(source)?);
        }
        name.strip_prefix("topic-")?.parse().ok().map(Self)
    }
}

impl fmt::Display for Topic {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        if *self == Self::CONSUMER_OFFSETS {
            return f.write_str(CONSUMER_OFFSETS_NAME);
        }
        if *self == Self::TRANSACTION_STATE {
            return f.write_str(TRANSACTION_STATE_NAME);
        }
        if *self == Self::HEARTBEATS {
            return f.write_str(HEARTBEATS_NAME);
        }
        let letter = |cluster: u16| char::from(b'A' + cluster as u8);
        if let Some(ClusterId(source)) = self.source() {
            return write!(f, "{}.topic-{}", letter(source.into()), self.0 % Self::MOST);
        }
        let clusters = u16::from(Self::MIRRORED_CLUSTERS);
        let of_mirror =
            self.0.checked_sub(Self::FIRST_MIRROR_INTERNAL).map(|number| (number / clusters, number % clusters));
        match of_mirror.and_then(|(purpose, other)| Some((MirrorTopic::ALL.get(usize::from(purpose))?, other))) {
            Some((purpose, other)) => {
                let (before, behind) = purpose.affixes();
                write!(f, "{before}{}{behind}", letter(other))
            }
            None => write!(f, "topic-{}", self.0),
        }
    }
}

/// Distinguishes the incarnations of a topic that is deleted and created again (KIP-516). A topic's first incarnation
/// has id 0.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[serde(transparent)]
pub struct TopicId(pub u32);

impl TopicId {
    /// The id of a topic's first incarnation.
    pub const FIRST: Self = Self(0);

    /// Matches every incarnation, in a fetch that names its topics (before version 13).
    pub const ANY: Self = Self(u32::MAX);

    /// Returns an id that differs from those that an operator's steps assign, which count up from 1.
    pub fn random(random: &mut crate::random::Random) -> Self {
        Self(random.word() as u32 | 1 << 31)
    }

    /// Returns whether this is [`TopicId::FIRST`].
    pub fn is_first(&self) -> bool {
        *self == Self::FIRST
    }
}

/// The kinds of MirrorMaker 2 internal topic.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum MirrorTopic {
    /// On the target: the source offsets that the tasks have reached.
    Offsets = 0,
    /// On the source: mappings from source offsets to target offsets.
    OffsetSyncs = 1,
    /// On the target: translated offsets of the source's consumer groups.
    Checkpoints = 2,
    /// On the target: the source's mirrored heartbeats.
    Heartbeats = 3,
}

impl MirrorTopic {
    const ALL: [Self; 4] = [Self::Offsets, Self::OffsetSyncs, Self::Checkpoints, Self::Heartbeats];

    /// Returns the prefix and suffix around the other cluster's alias in the topic name.
    const fn affixes(self) -> (&'static str, &'static str) {
        match self {
            Self::Offsets => ("mm2-offsets.", ".internal"),
            Self::OffsetSyncs => ("mm2-offset-syncs.", ".internal"),
            Self::Checkpoints => ("", ".checkpoints.internal"),
            Self::Heartbeats => ("", ".heartbeats"),
        }
    }
}

const CONSUMER_OFFSETS_NAME: &str = "__consumer_offsets";
const TRANSACTION_STATE_NAME: &str = "__transaction_state";
const HEARTBEATS_NAME: &str = "heartbeats";

/// Returns the cluster for an alias letter; `A` is the first.
fn cluster(letter: &str) -> Option<ClusterId> {
    let [letter] = letter.as_bytes() else { return None };
    let number = letter.checked_sub(b'A')?;
    (number < Topic::MIRRORED_CLUSTERS).then_some(ClusterId(number))
}

#[test]
fn every_topic_has_a_unique_name() {
    let own = [0, 7, Topic::MOST - 1].map(Topic);
    let clusters = || (0..Topic::MIRRORED_CLUSTERS).map(ClusterId);
    let copies = clusters().flat_map(|source| own.map(|topic| topic.mirrored_from(source).unwrap()));
    let kept = clusters().flat_map(|other| MirrorTopic::ALL.map(|purpose| Topic::of_mirror(purpose, other)));
    let all: Vec<Topic> = own
        .into_iter()
        .chain(copies)
        .chain(kept)
        .chain([Topic::CONSUMER_OFFSETS, Topic::TRANSACTION_STATE, Topic::HEARTBEATS])
        .collect();
    assert!(all.iter().all(|topic| Topic::parse(&topic.name()) == Some(*topic)), "{all:?}");
    let names: std::collections::BTreeSet<String> = all.iter().map(|topic| topic.name()).collect();
    assert_eq!(names.len(), all.len());
    let copy = Topic(3).mirrored_from(ClusterId(1)).unwrap();
    assert_eq!((copy.name().as_str(), copy.source(), Topic(3).source()), ("B.topic-3", Some(ClusterId(1)), None));
    assert_eq!((copy.original(), Topic(3).original()), (Topic(3), Topic(3)));
    let kept = MirrorTopic::ALL.map(|purpose| Topic::of_mirror(purpose, ClusterId(0)).name());
    assert_eq!(
        kept,
        ["mm2-offsets.A.internal", "mm2-offset-syncs.A.internal", "A.checkpoints.internal", "A.heartbeats"]
    );
    let copy = Topic::HEARTBEATS.mirrored_from(ClusterId(4)).unwrap();
    assert_eq!((copy.name().as_str(), copy.is_copy_of_heartbeats(), copy.source()), ("E.heartbeats", true, None));
    assert!(
        !Topic::HEARTBEATS.is_copy_of_heartbeats()
            && !Topic::of_mirror(MirrorTopic::Checkpoints, ClusterId(4)).is_copy_of_heartbeats()
    );
    assert_eq!(Topic::parse("A.B.topic-3"), None, "a remote topic is not mirrored again");
    assert_eq!((Topic(Topic::MOST).mirrored_from(ClusterId(0)), Topic(0).mirrored_from(ClusterId(5))), (None, None));
}

/// A process and the port it listens on.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Address {
    /// The listening process.
    pub process: ProcessId,
    /// The listening port.
    pub port: Port,
}

/// A ZooKeeper transaction id: the epoch in the high 32 bits, a counter in the low ones (`ZxidUtils`).
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[serde(transparent)]
pub struct Zxid(pub u64);

impl Zxid {
    /// Precedes every transaction.
    pub const ZERO: Self = Self(0);

    /// Builds a zxid from `epoch` and `counter`.
    pub const fn new(epoch: u32, counter: u32) -> Self {
        Self(((epoch as u64) << 32) | counter as u64)
    }

    /// Returns the epoch of the leader that proposed the transaction.
    pub const fn epoch(self) -> u32 {
        (self.0 >> 32) as u32
    }

    /// Returns the counter within the epoch; 0 is the epoch's NEWLEADER.
    pub const fn counter(self) -> u32 {
        self.0 as u32
    }

    /// Returns the next zxid of the same epoch.
    pub const fn next(self) -> Self {
        Self(self.0 + 1)
    }
}

impl fmt::Display for Zxid {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "({},{})", self.epoch(), self.counter())
    }
}

/// A partition of a topic.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct TopicPartition {
    /// The topic.
    pub topic: Topic,
    /// The partition's number within the topic, from 0.
    pub partition: u16,
}

impl TopicPartition {
    /// Packs both fields into one number, because partitions are compared on the hot path.
    #[inline]
    const fn rank(self) -> u32 {
        (self.topic.0 as u32) << 16 | self.partition as u32
    }
}

impl PartialOrd for TopicPartition {
    #[inline]
    fn partial_cmp(&self, other: &Self) -> Option<Ordering> {
        Some(self.cmp(other))
    }
}

impl Ord for TopicPartition {
    #[inline]
    fn cmp(&self, other: &Self) -> Ordering {
        self.rank().cmp(&other.rank())
    }
}

impl fmt::Display for TopicPartition {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}-{}", self.topic, self.partition)
    }
}
