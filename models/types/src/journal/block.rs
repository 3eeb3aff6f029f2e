//! The requests whose number grows with the traffic, compressed.

use miniz_oxide::deflate::compress_to_vec;
use miniz_oxide::inflate::decompress_to_vec_with_limit;
use serde::{Deserialize, Serialize};
use serde_bytes::ByteBuf;

use super::Entry;
use crate::application::{Action, ClientInput, Socket};
use crate::kafka::cleanup::messages::KeyedProduce;
use crate::kafka::group::messages::{GroupRequest, OffsetCommit};
use crate::kafka::protocol::{FetchRequest, ProduceRequest, Request};
use crate::time::Instant;

/// Deflate level. Real clients wait while a block is compressed.
const LEVEL: u8 = 3;
/// Maximum size of a block before compression, which bounds the memory that a damaged file can ask for.
const MAX_BYTES: usize = 256 << 20;

/// Requests as deflated JSON. Like the rest of a replay file, it names its fields and so survives changes to the models.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(try_from = "ByteBuf", into = "ByteBuf")]
pub struct Block(Box<[u8]>);

/// Time, client, connection and request.
type Row = (Instant, u16, Socket, Frequent);

#[derive(Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
enum Frequent {
    Produce(ProduceRequest),
    KeyedProduce(Box<KeyedProduce>),
    Fetch(Box<FetchRequest>),
    Commit(OffsetCommit),
}

fn row((at, action): &Entry) -> Option<Row> {
    let Action::Client(client, ClientInput::Request(socket, request)) = action else { return None };
    let request = match request {
        Request::Produce(produce) => Frequent::Produce(produce.clone()),
        Request::KeyedProduce(keyed) => Frequent::KeyedProduce(keyed.clone()),
        Request::Fetch(fetch) => Frequent::Fetch(fetch.clone()),
        Request::Group(request) => match &**request {
            GroupRequest::Commit(commit) => Frequent::Commit(commit.clone()),
            _ => return None,
        },
        _ => return None,
    };
    Some((*at, *client, *socket, request))
}

fn entry((at, client, socket, request): Row) -> Entry {
    let request = match request {
        Frequent::Produce(produce) => Request::Produce(produce),
        Frequent::KeyedProduce(keyed) => Request::KeyedProduce(keyed),
        Frequent::Fetch(fetch) => Request::Fetch(fetch),
        Frequent::Commit(commit) => Request::Group(Box::new(GroupRequest::Commit(commit))),
    };
    (at, Action::Client(client, ClientInput::Request(socket, request)))
}

impl Block {
    /// Moves the frequent requests out of `entries`. Changes nothing if there are none, or if they are too large.
    pub(super) fn extract(entries: &mut Vec<Entry>) -> Option<Self> {
        let rows: Vec<Row> = entries.iter().filter_map(row).collect();
        let json = serde_json::to_vec(&rows).expect("these requests hold no maps");
        if rows.is_empty() || json.len() > MAX_BYTES {
            return None;
        }
        entries.retain(|(at, _)| rows.binary_search_by_key(at, |row| row.0).is_err());
        Some(Self(compress_to_vec(&json, LEVEL).as_slice().into()))
    }

    pub(super) fn entries(&self) -> impl DoubleEndedIterator<Item = Entry> {
        self.rows().expect("a block is checked when it is read").into_iter().map(entry)
    }

    fn rows(&self) -> Result<Vec<Row>, String> {
        let json = decompress_to_vec_with_limit(&self.0, MAX_BYTES).map_err(|error| error.to_string())?;
        serde_json::from_slice(&json).map_err(|error| error.to_string())
    }
}

impl TryFrom<ByteBuf> for Block {
    type Error = String;

    fn try_from(bytes: ByteBuf) -> Result<Self, String> {
        let block = Self(bytes.into_vec().into());
        block.rows().map_err(|why| format!("invalid block of requests: {why}"))?;
        Ok(block)
    }
}

impl From<Block> for ByteBuf {
    fn from(block: Block) -> Self {
        Self::from(block.0.into_vec())
    }
}
