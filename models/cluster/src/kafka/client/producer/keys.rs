//! The keys and tombstones of a modelled application (`record.keys`, `record.tombstone.ratio`).

use faultline_types::fingerprint::Fingerprint;
use faultline_types::id::ValueId;
use faultline_types::kafka::cleanup::Key;
use faultline_types::kafka::cleanup::messages::produce_request;

use crate::kafka::config::ProducerConfig;
use crate::kafka::protocol::{ProduceRequest, Request};

/// Adds the keys to a request. A key is a function of the record's id, so that a retry has the same one.
pub(super) fn with_keys(request: ProduceRequest, config: &ProducerConfig) -> Request {
    let Some(count) = config.record_keys else { return Request::Produce(request) };
    let key = |value: &ValueId| {
        let hash = Fingerprint::of(&(value, count));
        let is_tombstone = hash >> 32 < config.record_tombstone_ratio.of(1 << 32);
        (hash as u32).checked_rem(count).map_or(Key::NULL, |id| Key::new(id.into(), is_tombstone))
    };
    let keys = request.batches.iter().flat_map(|(_, batch)| batch.values.iter()).map(key).collect();
    produce_request(request, keys)
}
