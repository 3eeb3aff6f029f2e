//! Writes numbered orders, one at a time, until the final phase.

use std::io::ErrorKind;
use std::time::Duration;

use faultline_guest::{self as guest, Phase};
use samsa::prelude::protocol::ProduceResponse;
use samsa::prelude::protocol::produce::request::Attributes;
use samsa::prelude::{BrokerConnection, ClusterMetadata, Error, KafkaCode, ProduceMessage, Result, produce};
use tokio::time::{sleep, timeout};

use crate::connection::{Connection, bootstrap_server};
use crate::{Acknowledged, PARTITION, TIMEOUT, TOPIC};

const CLIENT_ID: &str = "producer";
/// One request is in flight at a time, so responses need not be told apart.
const CORRELATION_ID: i32 = 1;
const INTERVAL: Duration = Duration::from_millis(250);
/// Time for which the leader waits for its followers, in milliseconds.
const REPLICATION_TIMEOUT_MS: i32 = 1_000;

pub(crate) async fn run() -> guest::Result {
    let acks = match guest::option("acks").as_deref() {
        Some("all") => -1,
        Some("1") => 1,
        _ => return Err("the option `acks` must be `all` or `1`".into()),
    };
    guest::reached(Phase::Faults).await;
    let mut leader = None;
    for id in (0..).take_while(|_| guest::phase() < Phase::Final) {
        let bootstrap = bootstrap_server()?;
        // After a failure `leader` stays empty, so the next order refreshes the metadata.
        let attempt = async {
            let connection = match leader.take() {
                Some(connection) => connection,
                None => find_leader(bootstrap).await?,
            };
            send(connection.clone(), acks, id).await?;
            leader = Some(connection);
            Ok(())
        };
        let attempt = async { timeout(TIMEOUT, attempt).await.unwrap_or(Err(Error::IoError(ErrorKind::TimedOut))) };
        if guest::measure("produce", attempt).await.is_ok() {
            guest::with_shared(|Acknowledged(ids)| ids.insert(id));
        }
        sleep(INTERVAL).await;
    }
    Ok(())
}

async fn find_leader(bootstrap: String) -> Result<Connection> {
    let mut cluster = ClusterMetadata::new(bootstrap, CORRELATION_ID, CLIENT_ID.into(), vec![TOPIC.into()]).await?;
    let leader = cluster.get_leader_id_for_topic_partition(TOPIC, PARTITION);
    leader
        .and_then(|id| cluster.broker_connections.remove(&id))
        .ok_or_else(|| Error::NoLeaderForTopicPartition(TOPIC.into(), PARTITION))
}

async fn send(mut leader: Connection, acks: i16, id: u64) -> Result<()> {
    let value = Some(id.to_string().into());
    let orders =
        vec![ProduceMessage { topic: TOPIC.into(), partition_id: PARTITION, key: None, value, headers: vec![] }];
    let attributes = Attributes::new(None);
    let sent = produce(leader.clone(), CORRELATION_ID, CLIENT_ID, acks, REPLICATION_TIMEOUT_MS, &orders, attributes);
    let response = match sent.await? {
        Some(response) => response,
        // samsa 0.1.8 reads a response only if `acks` is positive, and `all` is -1.
        None => ProduceResponse::try_from(leader.receive_response().await?.freeze())?,
    };
    let partition = response.responses.iter().flat_map(|topic| &topic.partition_responses).next();
    match partition.ok_or(Error::NotFound)?.error_code {
        KafkaCode::None => Ok(()),
        code => Err(Error::KafkaError(code)),
    }
}
