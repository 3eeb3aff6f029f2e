//! Follows the partition for the whole run, and then checks that no acknowledged order is missing.

use std::collections::BTreeSet;
use std::time::Duration;

use faultline_guest::{self as guest, Phase};
use samsa::prelude::{Consumer, ConsumerBuilder, PartitionOffsets, Result, TopicPartitionsBuilder};
use tokio::time::{sleep, timeout};

use crate::connection::{Connection, bootstrap_server};
use crate::{Acknowledged, PARTITION, TIMEOUT, TOPIC};

/// Delay before the consumer looks for the leader again.
const BACKOFF: Duration = Duration::from_millis(250);
/// Time to catch up after the producer has stopped.
const DRAIN: Duration = Duration::from_secs(5);
/// Time for which the leader holds a fetch while there are no records, in milliseconds.
const MAX_WAIT_MS: i32 = 1_000;

pub(crate) async fn run() -> guest::Result {
    let mut read = BTreeSet::new();
    let drained = async {
        guest::reached(Phase::Final).await;
        sleep(DRAIN).await;
    };
    tokio::select! {
        result = consume(&mut read) => result?,
        () = drained => {}
    }
    let missing: Vec<u64> = guest::with_shared(|Acknowledged(ids)| ids.difference(&read).copied().collect());
    guest::invariant("acknowledged-orders-are-read", missing.is_empty(), || {
        format!("acknowledged orders that were never read: {}, starting with order {}", missing.len(), missing[0])
    });
    Ok(())
}

/// Adds the id of each order to `read`. Returns only if an option or a record is invalid.
async fn consume(read: &mut BTreeSet<u64>) -> guest::Result {
    let mut offsets = PartitionOffsets::new();
    guest::reached(Phase::Faults).await;
    loop {
        if let Ok(Ok(mut consumer)) = timeout(TIMEOUT, connect(bootstrap_server()?, &offsets)).await {
            // samsa neither refreshes its metadata nor reports a partition's error code, so a former leader looks like
            // an idle one. Any fetch that does not advance the offset therefore leads to a new consumer.
            while let Ok(Ok((orders, next))) = timeout(TIMEOUT, consumer.next_batch()).await
                && next != offsets
            {
                for order in orders {
                    read.insert(str::from_utf8(&order.value)?.parse()?);
                    guest::count("consumed");
                }
                offsets = next;
            }
        }
        sleep(BACKOFF).await;
    }
}

async fn connect(bootstrap: String, offsets: &PartitionOffsets) -> Result<Consumer<Connection>> {
    let assignment = TopicPartitionsBuilder::new().assign(TOPIC.into(), vec![PARTITION]).build();
    Ok(ConsumerBuilder::new(bootstrap, assignment).await?.seek(offsets).min_bytes(1).max_wait_ms(MAX_WAIT_MS).build())
}
