//! The supported APIs, and the layout of their requests.
//!
//! `kafka-protocol` allocates arrays and strings by the count on the wire, so a frame of a few bytes could ask for
//! gigabytes. [`Api::check`] first walks the frame without allocating, which proves that every count is real.

use std::ops::RangeInclusive;

use kafka_protocol::messages::ApiKey;

use self::Field::{Array, Bytes, Filled, Fixed, In, Optional, Since, Text};
use super::BadFrame;
use super::reader::Reader;

/// Maximum number of array elements and tagged fields in one request. A decoded element takes up to 150 bytes.
const MAX_ELEMENTS: usize = 250_000;

/// A field of a request.
#[derive(Debug)]
pub(super) enum Field {
    /// This many bytes.
    Fixed(usize),
    Text,
    Bytes,
    /// An array. In a flexible version, its elements end with tagged fields unless they are plain strings or
    /// integers.
    Array(&'static [Field]),
    /// A structure that may be null.
    Optional(&'static [Field]),
    /// A field that only these versions have.
    In(RangeInclusive<i16>, &'static Field),
    /// A field that this version and all later ones have.
    Since(i16, &'static Field),
    /// A field that only these versions have, with the bytes that it gets in a conversion from another version.
    Filled(RangeInclusive<i16>, &'static [u8]),
}

/// An API that the gateway advertises.
#[derive(Debug)]
pub(super) struct Api {
    pub(super) key: ApiKey,
    pub(super) versions: RangeInclusive<i16>,
    pub(super) fields: &'static [Field],
}

const INTS: Field = Array(&[Fixed(4)]);
const NAMES: Field = Array(&[Text]);
/// Topic names, each with partition numbers.
const PARTITIONS: Field = Array(&[Text, INTS]);
/// Marks an array's element as a structure, although it has only one field.
const STRUCTURE: Field = Fixed(0);
/// An ACL, or a filter for ACLs.
const ACL: &[Field] = &[Fixed(1), Text, Filled(1..=3, LITERAL), Text, Text, Fixed(2)];
/// `PatternType.LITERAL`.
const LITERAL: &[u8] = &[3];
const UUID: Field = Fixed(16);
/// A producer id and its epoch.
const PRODUCER: Field = Fixed(10);

/// The versions are those of all releases together; `versions` narrows them to one.
#[rustfmt::skip]
pub(super) const APIS: &[Api] = &[
    Api { key: ApiKey::Produce, versions: 0..=13, fields: &[
        Since(3, &Text), Fixed(6), Array(&[In(0..=12, &Text), Since(13, &UUID), Array(&[Fixed(4), Bytes])]),
    ] },
    Api { key: ApiKey::Fetch, versions: 0..=18, fields: &[
        In(0..=14, &Fixed(4)), Fixed(8), Filled(3..=18, &i32::MAX.to_be_bytes()), Filled(4..=18, &[0]), Since(7, &Fixed(8)),
        Array(&[
            In(0..=12, &Text), Since(13, &UUID),
            Array(&[Fixed(16), Since(5, &Fixed(8)), Since(9, &Fixed(4)), Since(12, &Fixed(4))]),
        ]),
        In(7..=12, &PARTITIONS), Since(13, &Array(&[UUID, INTS])), Since(11, &Text),
    ] },
    Api { key: ApiKey::ListOffsets, versions: 0..=11, fields: &[
        Fixed(4), Since(2, &Fixed(1)), Array(&[Text, Array(&[Fixed(12), In(0..=0, &Fixed(4)), Since(4, &Fixed(4))])]),
        Since(10, &Fixed(4)),
    ] },
    Api { key: ApiKey::DeleteRecords, versions: 0..=2, fields: &[Array(&[Text, Array(&[Fixed(12)])]), Fixed(4)] },
    Api { key: ApiKey::Metadata, versions: 0..=13, fields: &[
        Array(&[Since(10, &UUID), Text]), Since(4, &Fixed(1)), In(8..=10, &Fixed(1)), Since(8, &Fixed(1)),
    ] },
    Api { key: ApiKey::OffsetCommit, versions: 0..=10, fields: &[
        Text, Fixed(4), Text, Since(7, &Text), Filled(2..=4, &[0xff; 8]),
        Array(&[In(0..=9, &Text), Since(10, &UUID), Array(&[Fixed(12), In(1..=1, &Fixed(8)), Since(6, &Fixed(4)), Text])]),
    ] },
    Api { key: ApiKey::OffsetFetch, versions: 0..=10, fields: &[
        In(0..=7, &Text), In(0..=7, &PARTITIONS),
        Since(8, &Array(&[Text, Since(9, &Text), Since(9, &Fixed(4)), Array(&[In(8..=9, &Text), Since(10, &UUID), INTS])])),
        Since(7, &Fixed(1)),
    ] },
    Api { key: ApiKey::FindCoordinator, versions: 0..=6, fields: &[In(0..=3, &Text), Since(1, &Fixed(1)), Since(4, &NAMES)] },
    Api { key: ApiKey::JoinGroup, versions: 0..=9, fields: &[
        Text, Fixed(4), Since(1, &Fixed(4)), Text, Since(5, &Text), Text, Array(&[Text, Bytes]), Since(8, &Text),
    ] },
    Api { key: ApiKey::SaslHandshake, versions: 0..=1, fields: &[Text] },
    Api { key: ApiKey::SaslAuthenticate, versions: 0..=2, fields: &[Bytes] },
    Api { key: ApiKey::Heartbeat, versions: 0..=4, fields: &[Text, Fixed(4), Text, Since(3, &Text)] },
    Api { key: ApiKey::LeaveGroup, versions: 0..=5, fields: &[
        Text, In(0..=2, &Text), Since(3, &Array(&[Text, Text, Since(5, &Text)])),
    ] },
    Api { key: ApiKey::SyncGroup, versions: 0..=5, fields: &[
        Text, Fixed(4), Text, Since(3, &Text), Since(5, &Text), Since(5, &Text), Array(&[Text, Bytes]),
    ] },
    Api { key: ApiKey::ConsumerGroupHeartbeat, versions: 0..=1, fields: &[
        Text, Text, Fixed(4), Text, Text, Fixed(4), NAMES, In(1..=1, &Text), Text, Array(&[Fixed(16), INTS]),
    ] },
    Api { key: ApiKey::DescribeGroups, versions: 0..=6, fields: &[NAMES, In(3..=6, &Fixed(1))] },
    Api { key: ApiKey::ListGroups, versions: 0..=5, fields: &[In(4..=5, &NAMES), In(5..=5, &NAMES)] },
    Api { key: ApiKey::ApiVersions, versions: 0..=5, fields: &[
        Since(3, &Text), Since(3, &Text), Since(5, &Text), Since(5, &Fixed(4)),
    ] },
    Api { key: ApiKey::CreateTopics, versions: 0..=7, fields: &[
        Array(&[Text, Fixed(6), Array(&[Fixed(4), INTS]), Array(&[Text, Text])]), Fixed(4), Filled(1..=7, &[0]),
    ] },
    Api { key: ApiKey::DeleteTopics, versions: 0..=6, fields: &[
        In(0..=5, &NAMES), Since(6, &Array(&[Text, UUID])), Fixed(4),
    ] },
    Api { key: ApiKey::InitProducerId, versions: 0..=5, fields: &[Text, Fixed(4), In(3..=5, &PRODUCER)] },
    Api { key: ApiKey::AddPartitionsToTxn, versions: 0..=5, fields: &[Text, PRODUCER, PARTITIONS] },
    Api { key: ApiKey::AddOffsetsToTxn, versions: 0..=4, fields: &[Text, PRODUCER, Text] },
    Api { key: ApiKey::EndTxn, versions: 0..=5, fields: &[Text, PRODUCER, Fixed(1)] },
    Api { key: ApiKey::TxnOffsetCommit, versions: 0..=6, fields: &[
        Text, Text, PRODUCER, Since(3, &Fixed(4)), Since(3, &Text), Since(3, &Text),
        Array(&[In(0..=5, &Text), Since(6, &UUID), Array(&[Fixed(12), Since(2, &Fixed(4)), Text])]),
    ] },
    Api { key: ApiKey::OffsetForLeaderEpoch, versions: 0..=4, fields: &[
        Since(3, &Fixed(4)), Array(&[Text, Array(&[Fixed(4), Filled(2..=4, &[0xff; 4]), Fixed(4)])]),
    ] },
    Api { key: ApiKey::DescribeConfigs, versions: 0..=4, fields: &[
        Array(&[Fixed(1), Text, NAMES]), Filled(1..=4, &[0]), Since(3, &Fixed(1)),
    ] },
    Api { key: ApiKey::CreatePartitions, versions: 0..=3, fields: &[Array(&[Text, Fixed(4), Array(&[INTS])]), Fixed(5)] },
    Api { key: ApiKey::AlterConfigs, versions: 0..=2, fields: &[
        Array(&[Fixed(1), Text, Array(&[Text, Text])]), Fixed(1),
    ] },
    Api { key: ApiKey::ListConfigResources, versions: 0..=1, fields: &[In(1..=1, &Array(&[Fixed(1)]))] },
    Api { key: ApiKey::ConsumerGroupDescribe, versions: 0..=1, fields: &[NAMES, Fixed(1)] },
    Api { key: ApiKey::OffsetDelete, versions: 0..=0, fields: &[Text, PARTITIONS] },
    Api { key: ApiKey::DescribeTopicPartitions, versions: 0..=0, fields: &[
        Array(&[Text, STRUCTURE]), Fixed(4), Optional(&[Text, Fixed(4)]),
    ] },
    Api { key: ApiKey::ElectLeaders, versions: 0..=2, fields: &[In(1..=2, &Fixed(1)), PARTITIONS, Fixed(4)] },
    Api { key: ApiKey::AlterPartitionReassignments, versions: 0..=1, fields: &[
        Fixed(4), In(1..=1, &Fixed(1)), Array(&[Text, Array(&[Fixed(4), INTS])]),
    ] },
    Api { key: ApiKey::ListPartitionReassignments, versions: 0..=0, fields: &[Fixed(4), PARTITIONS] },
    Api { key: ApiKey::DescribeLogDirs, versions: 0..=5, fields: &[PARTITIONS] },
    Api { key: ApiKey::AlterReplicaLogDirs, versions: 0..=2, fields: &[Array(&[Text, PARTITIONS])] },
    Api { key: ApiKey::DescribeQuorum, versions: 0..=2, fields: &[Array(&[Text, Array(&[Fixed(4), STRUCTURE])])] },
    Api { key: ApiKey::UnregisterBroker, versions: 0..=0, fields: &[Fixed(4)] },
    Api { key: ApiKey::UpdateFeatures, versions: 0..=2, fields: &[
        Fixed(4), Array(&[Text, Fixed(3)]), In(1..=2, &Fixed(1)),
    ] },
    Api { key: ApiKey::DescribeProducers, versions: 0..=0, fields: &[PARTITIONS] },
    Api { key: ApiKey::ListTransactions, versions: 0..=2, fields: &[
        NAMES, Array(&[Fixed(8)]), In(1..=2, &Fixed(8)), In(2..=2, &Text),
    ] },
    Api { key: ApiKey::DescribeTransactions, versions: 0..=0, fields: &[NAMES] },
    Api { key: ApiKey::WriteTxnMarkers, versions: 0..=2, fields: &[
        Array(&[PRODUCER, Fixed(1), PARTITIONS, Fixed(4), Since(2, &Fixed(1))]),
    ] },
    Api { key: ApiKey::DescribeClientQuotas, versions: 0..=1, fields: &[Array(&[Text, Fixed(1), Text]), Fixed(1)] },
    Api { key: ApiKey::AlterClientQuotas, versions: 0..=1, fields: &[
        Array(&[Array(&[Text, Text]), Array(&[Text, Fixed(9)])]), Fixed(1),
    ] },
    Api { key: ApiKey::DescribeAcls, versions: 0..=3, fields: ACL },
    Api { key: ApiKey::CreateAcls, versions: 0..=3, fields: &[Array(ACL)] },
    Api { key: ApiKey::DeleteAcls, versions: 0..=3, fields: &[Array(ACL)] },
    Api { key: ApiKey::DescribeUserScramCredentials, versions: 0..=0, fields: &[Array(&[Text, STRUCTURE])] },
    Api { key: ApiKey::AlterUserScramCredentials, versions: 0..=0, fields: &[
        Array(&[Text, Fixed(1)]), Array(&[Text, Fixed(5), Bytes, Bytes]),
    ] },
    Api { key: ApiKey::AddRaftVoter, versions: 0..=1, fields: &[
        Text, Fixed(24), Array(&[Text, Text, Fixed(2)]), Since(1, &Fixed(1)),
    ] },
    Api { key: ApiKey::RemoveRaftVoter, versions: 0..=0, fields: &[Text, Fixed(20)] },
    Api { key: ApiKey::ShareGroupHeartbeat, versions: 1..=1, fields: &[Text, Text, Fixed(4), Text, NAMES] },
    Api { key: ApiKey::DeleteGroups, versions: 0..=3, fields: &[NAMES] },
    Api { key: ApiKey::IncrementalAlterConfigs, versions: 0..=1, fields: &[
        Array(&[Fixed(1), Text, Array(&[Text, Fixed(1), Text])]), Fixed(1),
    ] },
    Api { key: ApiKey::DescribeCluster, versions: 0..=2, fields: &[Fixed(1), In(1..=2, &Fixed(1)), In(2..=2, &Fixed(1))] },
];

impl Api {
    /// Returns whether a version is answered. The others are advertised only because Kafka has them.
    pub(super) fn is_served(&self, version: i16) -> bool {
        match self.key {
            // Version 0 keeps offsets in ZooKeeper.
            ApiKey::OffsetCommit | ApiKey::OffsetFetch => version >= 1,
            // Only brokers send the others.
            ApiKey::WriteTxnMarkers => version >= 1,
            ApiKey::AddPartitionsToTxn => version <= 3,
            _ => true,
        }
    }

    /// Checks that `frame` holds a header and a complete request of this API. Like Kafka, it allows trailing bytes.
    pub(super) fn check(&self, frame: &[u8], version: i16) -> Result<(), BadFrame> {
        let is_flexible = self.key.request_header_version(version) >= 2;
        let mut walk = Walk { reader: Reader(frame), version, is_flexible, elements: 0 };
        let walked = walk.header().and_then(|()| walk.fields(self.fields)).and_then(|()| walk.tags());
        match walked {
            Some(()) => Ok(()),
            None if walk.elements > MAX_ELEMENTS => Err(BadFrame::TooManyElements(self.key, MAX_ELEMENTS)),
            None => Err(BadFrame::Truncated(self.key, version)),
        }
    }
}

struct Walk<'a> {
    reader: Reader<'a>,
    version: i16,
    is_flexible: bool,
    elements: usize,
}

impl Walk<'_> {
    fn header(&mut self) -> Option<()> {
        self.reader.take(8)?;
        self.reader.text()?;
        self.tags()
    }

    fn fields(&mut self, fields: &[Field]) -> Option<()> {
        fields.iter().try_for_each(|field| self.field(field))
    }

    fn field(&mut self, field: &Field) -> Option<()> {
        match field {
            Fixed(bytes) => self.reader.take(*bytes).map(drop),
            Text if !self.is_flexible => self.reader.text().map(drop),
            // Kafka limits a compact string like any other.
            Text => self
                .length()
                .filter(|bytes| i16::try_from(*bytes).is_ok())
                .and_then(|bytes| self.reader.take(bytes))
                .map(drop),
            Bytes => self.length().and_then(|bytes| self.reader.take(bytes)).map(drop),
            Array(element) => (0..self.length()?).try_for_each(|_| {
                self.count()?;
                self.fields(element)?;
                if matches!(element, [Text | Fixed(1 | 4 | 8)]) { Some(()) } else { self.tags() }
            }),
            Optional(fields) => match self.reader.take(1)? {
                [1] => self.fields(fields).and_then(|()| self.tags()),
                [0xff] => Some(()),
                _ => None,
            },
            In(versions, field) if versions.contains(&self.version) => self.field(field),
            Since(first, field) if self.version >= *first => self.field(field),
            Filled(versions, bytes) if versions.contains(&self.version) => self.reader.take(bytes.len()).map(drop),
            In(..) | Since(..) | Filled(..) => Some(()),
        }
    }

    /// Reads a length; that of a null value is 0.
    fn length(&mut self) -> Option<usize> {
        match self.is_flexible {
            true => Some(self.reader.length_varint()?.saturating_sub(1)),
            false => Some(self.reader.int()?.max(0) as usize),
        }
    }

    fn tags(&mut self) -> Option<()> {
        for _ in 0..if self.is_flexible { self.reader.length_varint()? } else { 0 } {
            self.count()?;
            self.reader.length_varint()?;
            let bytes = self.reader.length_varint()?;
            self.reader.take(bytes)?;
        }
        Some(())
    }

    fn count(&mut self) -> Option<()> {
        self.elements += 1;
        (self.elements <= MAX_ELEMENTS).then_some(())
    }
}
