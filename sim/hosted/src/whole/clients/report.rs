//! The lines that the clients' programs emit.

use std::collections::BTreeMap;

use faultline_bridge::observe::names::{Partition, ProtocolError};
use faultline_types::kafka::transaction::Outcome;
use faultline_types::kafka::transaction::events::Call;
use faultline_types::observation::ZkClientState;
use serde::Deserialize;

/// A line of any client.
#[derive(Debug, Deserialize)]
#[serde(untagged)]
pub(super) enum Report {
    Write(WriteReport),
    Read(ReadReport),
    Session(SessionReport),
    Broken { broken: Broken },
}

/// An exception that our own program has not handled, such as a `ConfigException`.
#[derive(Debug, Deserialize)]
pub(super) struct Broken {
    pub(super) why: String,
}

/// An event at a producer.
#[derive(Debug, Deserialize)]
#[serde(rename_all = "snake_case")]
pub(super) enum WriteReport {
    Sent {
        partition: Partition,
        record: u64,
    },
    Acknowledged {
        record: u64,
        offset: Option<u64>,
    },
    /// A send failed. If it `is_refused`, the record never reached the producer's buffer.
    Failed {
        record: u64,
        error: ProtocolError,
        is_refused: bool,
    },
    Blocked {
        for_memory: bool,
    },
    Unblocked {
        timed_out: bool,
    },
    /// The application begins the next call of its script.
    Called,
    Began,
    Returned {
        call: Call,
        error: Option<ProtocolError>,
        is_fatal: bool,
        took_ns: u64,
    },
    Ended {
        outcome: Option<Outcome>,
        error: Option<ProtocolError>,
    },
    Stopped {
        error: ProtocolError,
    },
    Transformed {
        partition: Partition,
        offset: u64,
        output: u64,
    },
}

/// An event at a consumer.
#[derive(Debug, Deserialize)]
#[serde(rename_all = "snake_case")]
pub(super) enum ReadReport {
    /// The application begins to poll.
    Polls,
    /// A poll returned records at consecutive offsets.
    Read {
        partition: Partition,
        offset: u64,
        records: Vec<u64>,
    },
    /// A position became known, or changed without a record.
    Moved {
        partition: Partition,
        offset: u64,
    },
    /// A position is missing or invalid, and the next one comes from a reset.
    Resets {
        partition: Partition,
    },
    /// A position is missing or invalid, and `auto.offset.reset` is `none`.
    Halted {
        partition: Partition,
    },
    /// The member drops its positions, and continues from the committed offsets.
    Rewound,
    /// A query of end offsets returned. It `is_final` if it began during the final read.
    Ends {
        offsets: BTreeMap<Partition, u64>,
        is_final: bool,
    },
    Joined {
        member: u64,
        generation: i32,
        partitions: Vec<Partition>,
    },
    Revoked {
        partitions: Vec<Partition>,
        lost: bool,
    },
    /// A commit has succeeded.
    Committed {
        offsets: BTreeMap<Partition, u64>,
    },
    CommitFailed {
        error: ProtocolError,
    },
    Fatal {
        error: Option<ProtocolError>,
    },
}

/// An event at a ZooKeeper client.
#[derive(Debug, Deserialize)]
#[serde(rename_all = "snake_case")]
pub(super) enum SessionReport {
    /// The state of the session changed. Java's ids are signed.
    Session { state: ZkClientState, session: i64 },
    /// The client begins to create the node with this number.
    Writes { number: u64 },
    /// That write ended, or a call before the next one failed. The error is a `KeeperException.Code`.
    Wrote { took_ns: u64, zxid: u64, error: Option<String> },
}

#[test]
fn each_line_goes_to_its_own_part_of_the_client() {
    let parse = |line| serde_json::from_str::<Report>(line).expect(line);

    assert!(matches!(parse(r#""began""#), Report::Write(WriteReport::Began)));
    assert!(matches!(
        parse(r#"{"returned":{"call":{"end":"abort"},"error":null,"is_fatal":false,"took_ns":1}}"#),
        Report::Write(WriteReport::Returned { call: Call::End(Outcome::Abort), .. })
    ));
    assert!(matches!(parse(r#"{"committed":{"offsets":{"topic-0-3":7}}}"#), Report::Read(_)));
    assert!(matches!(parse(r#"{"broken":{"why":"x"}}"#), Report::Broken { .. }));
}
