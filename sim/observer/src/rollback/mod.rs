//! Undoes a run's changes to its clusters, at the end of the run or in `sim bridge clean`.

pub(crate) mod clean;
pub(crate) mod journal;
pub(crate) mod properties;

use std::collections::BTreeMap;
use std::path::Path;
use std::rc::Rc;
use std::time::Duration;

use kafka_protocol::ResponseError;
use kafka_protocol::messages::create_topics_request::CreatableTopic;
use kafka_protocol::messages::{CreateTopicsRequest, DeleteTopicsRequest, TopicName};
use tokio::task::JoinSet;
use tokio::time::sleep;

use crate::admin::{API_TIMEOUT, SERVER_TIMEOUT_MS};
use crate::brokers::Brokers;
use crate::cluster::retry;
use crate::connection::text;
use crate::error::{Error, check};
use crate::output::report;
use journal::{Changes, Journal};

/// Time for MirrorMaker to notice that a source topic is gone. Until then it would create the remote topic again.
const MIRROR_DELAY: Duration = Duration::from_secs(4);

/// The brokers of every cluster in a journal, by the cluster's name.
pub(crate) type Clusters = BTreeMap<String, Rc<Brokers>>;

/// Fails if another run has changed properties of this cluster, whose values would be mistaken for the old ones.
pub(crate) fn refuse_unfinished(cluster_id: &str, own: Option<&Path>) -> Result<(), Error> {
    for path in journal::all()?.into_iter().filter(|path| Some(path.as_path()) != own) {
        let record = journal::read(&path)?.unwrap_or_default();
        let changes = record.clusters.values().filter(|changes| changes.cluster_id == cluster_id);
        if let Some(property) = changes.flat_map(|changes| &changes.properties).next() {
            return Err(Error::Invalid(format!(
                "another run has yet to restore {property}; wait for it, or roll it back with `sim bridge clean`"
            )));
        }
    }
    Ok(())
}

/// Fails if another run from this host uses the cluster. Together, their faults could exceed what either one planned.
pub(crate) fn refuse_active(cluster_id: &str) -> Result<(), Error> {
    for path in journal::all()? {
        let record = journal::read(&path)?.unwrap_or_default();
        if record.clusters.values().any(|changes| changes.cluster_id == cluster_id) && journal::is_active(&path)? {
            return Err(Error::Invalid(format!(
                "another run is using this cluster (its observer has pid {}); wait for it, or stop it with `sim bridge clean`",
                record.pid
            )));
        }
    }
    Ok(())
}

/// Undoes and verifies everything in a journal, and then deletes it. Returns a message for each change that may remain.
pub(crate) async fn undo(mut journal: Journal, clusters: &Clusters) -> Vec<String> {
    let mut left = restore_properties(&mut journal, clusters).await;
    if !left.is_empty() {
        // Unlike the journal, the topics show everyone who checks the cluster that this run is unfinished.
        left.push("the run's topics are kept until its properties are restored".to_owned());
        return left;
    }
    let all: Vec<(&Brokers, &Changes)> =
        journal.record.clusters.iter().map(|(name, it)| (&*clusters[name], it)).collect();
    for (brokers, changes) in &all {
        left.extend(delete_topics(brokers, &changes.topics).await.err());
    }
    for (brokers, changes) in all.iter().filter(|(_, changes)| !changes.remote_topics.is_empty()) {
        sleep(MIRROR_DELAY).await;
        left.extend(delete_topics(brokers, &changes.remote_topics).await.err());
    }
    if left.is_empty() && all.iter().any(|(_, changes)| !changes.remote_topics.is_empty()) {
        sleep(MIRROR_DELAY).await;
        for (brokers, changes) in &all {
            left.extend(stay_deleted(brokers, changes).await.err());
        }
    }
    if left.is_empty() {
        left.extend(journal.delete().err().map(|error| error.to_string()));
    }
    left
}

/// Restores the brokers concurrently, so that one that is down delays only its own properties.
async fn restore_properties(journal: &mut Journal, clusters: &Clusters) -> Vec<String> {
    let mut tasks = JoinSet::new();
    for (name, changes) in &journal.record.clusters {
        let mut by_owner: BTreeMap<_, Vec<_>> = BTreeMap::new();
        changes.properties.iter().for_each(|it| by_owner.entry(it.broker).or_default().push(it.clone()));
        for mut pending in by_owner.into_values() {
            let name = name.clone();
            let brokers = Rc::clone(&clusters[&name]);
            tasks.spawn_local(async move {
                // In ZooKeeper mode, concurrent changes to one resource overwrite each other.
                let mut results = Vec::new();
                while let Some(property) = pending.pop() {
                    let restore = async || {
                        // A broker that was down has no known listener yet.
                        brokers.live().await?;
                        properties::restore(&brokers, &property).await
                    };
                    let result = retry(API_TIMEOUT, restore).await;
                    if let Err(Error::Unavailable(_)) = result {
                        results.extend(pending.drain(..).map(|other| (other, result.clone())));
                    }
                    results.push((property, result));
                }
                (name, results)
            });
        }
    }
    let mut left = Vec::new();
    for (name, results) in tasks.join_all().await {
        for (property, result) in results {
            let result = result.map_err(|error| error.about(format_args!("could not restore {property}")));
            let result =
                result.and_then(|()| journal.update(&name, |it| it.properties.retain(|other| *other != property)));
            left.extend(result.err().map(|error| error.to_string()));
        }
    }
    left
}

/// Deletes topics, and waits until the cluster no longer lists them.
async fn delete_topics(brokers: &Brokers, names: &[String]) -> Result<(), String> {
    let which = match names {
        [] => return Ok(()),
        [only] => format!("topic {only}"),
        [first, ..] => format!("{} topics ({first}, ...)", names.len()),
    };
    let unknown = ResponseError::UnknownTopicOrPartition.code();
    let request = DeleteTopicsRequest::default()
        .with_topic_names(names.iter().map(|name| TopicName(text(name))).collect())
        .with_timeout_ms(SERVER_TIMEOUT_MS);
    let delete = async || {
        let response = brokers.call_controller(5, &request).await?;
        if response.responses.iter().any(|it| it.error_code == unknown) && is_any_stored(brokers, names).await? {
            return Err(Error::Unavailable("the controller has not loaded the topics yet".to_owned()));
        }
        let mut results = response.responses.iter().filter(|it| it.error_code != unknown);
        let deleted = results.try_for_each(|it| check(it.error_code, it.error_message.as_deref()));
        let are_gone = brokers.metadata(Some(names)).await?.topics.iter().all(|it| it.error_code == unknown);
        match deleted {
            Ok(()) | Err(Error::Invalid(_)) if are_gone => Ok(()),
            Ok(()) => Err(Error::Unavailable("the deletion has not finished".to_owned())),
            Err(error) => Err(error),
        }
    };
    retry(API_TIMEOUT, delete).await.map_err(|error| format!("could not delete {which}: {error}"))?;
    report(&format!("note deleted {which}"));
    Ok(())
}

/// Fails if a mirror has brought back a deleted topic. Its consumer keeps asking for a source topic, which a broker with
/// `auto.create.topics.enable` then creates, so deleting it again would not help.
async fn stay_deleted(brokers: &Brokers, changes: &Changes) -> Result<(), String> {
    let names = [changes.topics.as_slice(), &changes.remote_topics].concat();
    let listed = retry(API_TIMEOUT, async || brokers.metadata(Some(&names)).await).await;
    let listed = listed.map_err(|error| format!("could not verify that the topics stay deleted: {error}"))?;
    let unknown = ResponseError::UnknownTopicOrPartition.code();
    match listed.topics.iter().filter(|it| it.error_code != unknown).find_map(|it| it.name.as_ref()) {
        None => Ok(()),
        Some(name) => Err(format!(
            "topic {} was created again, as MirrorMaker's clients do; set `allow.auto.create.topics=false` for the \
             mirror's consumer, restart the mirror, and run `sim bridge clean`",
            name.as_str()
        )),
    }
}

/// Returns whether one of the topics exists and is not being deleted.
///
/// In ZooKeeper mode a restarted broker that has just become the controller answers DeleteTopics and Metadata from an
/// empty cache. A dry run of CreateTopics reads ZooKeeper instead (`AdminZkClient.validateTopicCreate`).
async fn is_any_stored(brokers: &Brokers, names: &[String]) -> Result<bool, Error> {
    let topic = |name: &String| {
        CreatableTopic::default().with_name(TopicName(text(name))).with_num_partitions(1).with_replication_factor(1)
    };
    let request = CreateTopicsRequest::default()
        .with_topics(names.iter().map(topic).collect())
        .with_timeout_ms(SERVER_TIMEOUT_MS)
        .with_validate_only(true);
    for result in brokers.call_controller(5, &request).await?.topics {
        let message = result.error_message.as_deref();
        if result.error_code == ResponseError::TopicAlreadyExists.code() {
            if !message.is_some_and(|text| text.contains("marked for deletion")) {
                return Ok(true);
            }
        } else if let Err(error @ Error::Unavailable(_)) = check(result.error_code, message) {
            return Err(error);
        }
    }
    Ok(false)
}
