//! The numbers by which the models know topics, and bytes that they need not read.

use std::cell::RefCell;
use std::collections::{BTreeMap, BTreeSet};

use faultline_scenario::Scenario;
use faultline_scenario::applications::topic_names;
use faultline_types::application::Blob;
use faultline_types::id::{Topic, TopicId, TopicPartition};
use kafka_protocol::ResponseError;
use uuid::Uuid;

/// The internal topics that clients can see.
pub(super) const INTERNAL: [Topic; 2] = [Topic::CONSUMER_OFFSETS, Topic::TRANSACTION_STATE];

/// The first half of every topic id. It keeps them clear of the ids that Kafka reserves.
const UUID_PREFIX: u64 = u64::from_be_bytes(*b"faultlin");

/// The names of the scenario's topics and of those that clients have asked to create.
#[derive(Debug)]
pub(super) struct Topics {
    names: Vec<String>,
    /// The topics that the scenario's mirrors write, named by `DefaultReplicationPolicy`.
    remote: BTreeMap<Topic, String>,
    numbers: BTreeMap<String, Topic>,
    /// The incarnation of each topic in the latest Metadata response.
    pub(super) incarnations: BTreeMap<Topic, TopicId>,
    /// Number of the scenario's topics.
    initial: usize,
    /// The topics that no listing shows. Every request that names a topic looks it up, so the lookup takes it from here.
    unlisted: RefCell<BTreeSet<Topic>>,
}

impl Topics {
    pub(super) fn new(scenario: &Scenario) -> Self {
        let names = topic_names(scenario);
        let mut remote = BTreeMap::new();
        for mirror in scenario.mirrors.iter().filter(|it| it.to == scenario.cluster_id && !it.keeps_names()) {
            let source = scenario.seen_from(mirror.from);
            let name = |copy: Topic| format!("{}.{}", source.cluster_name, source.workload.topic_name(copy.original()));
            remote.extend(scenario.mirrored(mirror).1.iter().map(|copy| (copy.topic, name(copy.topic))));
        }
        let internal = INTERNAL.map(|topic| (topic.name(), topic));
        let copies = remote.iter().map(|(topic, name)| (name.clone(), *topic));
        let numbers = names.iter().cloned().zip((0..).map(Topic)).chain(internal).chain(copies).collect();
        Self {
            initial: names.len(),
            names,
            remote,
            numbers,
            incarnations: BTreeMap::new(),
            unlisted: RefCell::default(),
        }
    }

    /// Leaves each of the scenario's topics out of listings until its name is looked up.
    pub(super) fn unlist_initial(&mut self) {
        self.unlisted.get_mut().extend((0..self.initial as u16).map(Topic));
    }

    pub(super) fn is_listed(&self, topic: Topic) -> bool {
        !self.unlisted.borrow().contains(&topic)
    }

    /// Frees the name of an unlisted topic, since a client that cannot see the topic must be able to create its own.
    pub(super) fn free_if_unlisted(&mut self, name: &str) {
        if let Some(&topic) = self.numbers.get(name)
            && !self.is_listed(topic)
        {
            self.numbers.remove(name);
            // Faults are parsed against all names, which must be distinct.
            self.names[usize::from(topic.0)] = format!("{name}.replaced");
        }
    }

    /// Returns whether clients can see a topic. Those that the scenario's mirrors keep for themselves have no payloads.
    pub(super) fn is_visible(&self, topic: Topic) -> bool {
        self.is_listed(topic) && (topic.0 < Topic::MOST || topic.is_internal() || self.remote.contains_key(&topic))
    }

    /// Returns the topic of this name, which is listed from now on.
    pub(super) fn get(&self, name: &str) -> Option<Topic> {
        let topic = *self.numbers.get(name)?;
        self.unlisted.borrow_mut().remove(&topic);
        Some(topic)
    }

    /// Returns the name of a topic in a request, which has either that or an id (KIP-516).
    pub(super) fn resolve(&self, name: &str, id: Uuid) -> Result<String, ResponseError> {
        if id.is_nil() {
            return Ok(name.to_owned());
        }
        let (topic, _) = incarnation(id).ok_or(ResponseError::UnknownTopicId)?;
        let name = self.name(topic);
        if self.get(&name) == Some(topic) { Ok(name) } else { Err(ResponseError::UnknownTopicId) }
    }

    /// Returns the id by which clients know a topic.
    pub(super) fn id(&self, topic: Topic) -> Uuid {
        uuid(topic, self.incarnations.get(&topic).copied().unwrap_or_default())
    }

    /// Returns a partition of a known topic. Whether it exists is for a broker to say.
    pub(super) fn partition(&self, name: &str, index: i32) -> Result<TopicPartition, ResponseError> {
        let found = self.get(name).zip(u16::try_from(index).ok());
        found
            .map(|(topic, partition)| TopicPartition { topic, partition })
            .ok_or(ResponseError::UnknownTopicOrPartition)
    }

    /// Like [`Self::partition`], for writing records. The models keep internal topics in another form.
    pub(super) fn data_partition(&self, name: &str, index: i32) -> Result<TopicPartition, ResponseError> {
        self.partition(name, index)
            .and_then(|it| if it.topic.is_internal() { Err(ResponseError::InvalidTopicException) } else { Ok(it) })
    }

    /// Like [`Self::partition`], for fetching records. The gateway cannot encode those of `__transaction_state`.
    pub(super) fn readable_partition(&self, name: &str, index: i32) -> Result<TopicPartition, ResponseError> {
        let id = self.partition(name, index)?;
        if id.topic == Topic::TRANSACTION_STATE { Err(ResponseError::InvalidTopicException) } else { Ok(id) }
    }

    /// Returns the number of a valid name, assigning one if needed; `None` if there are too many.
    pub(super) fn register(&mut self, name: &str) -> Option<Topic> {
        self.get(name).or_else(|| {
            let topic = Some(Topic(self.names.len() as u16)).filter(|topic| topic.0 < Topic::MOST)?;
            self.names.push(name.to_owned());
            self.numbers.insert(name.to_owned(), topic);
            Some(topic)
        })
    }

    pub(super) fn name(&self, topic: Topic) -> String {
        self.names.get(usize::from(topic.0)).or(self.remote.get(&topic)).cloned().unwrap_or_else(|| topic.name())
    }

    /// Iterates over the topics that clients can read, with their names.
    pub(super) fn readable(&self) -> impl Iterator<Item = (Topic, &str)> {
        let all = self.numbers.iter().map(|(name, topic)| (*topic, name.as_str()));
        all.filter(|(topic, _)| *topic != Topic::TRANSACTION_STATE && self.is_listed(*topic))
    }

    /// Returns the number of listed names, which never falls.
    pub(super) fn count(&self) -> usize {
        self.names.len() + self.remote.len() + INTERNAL.len() - self.unlisted.borrow().len()
    }

    /// Returns the other topics whose metrics would have the same names (`Topic.hasCollision`).
    pub(super) fn colliding(&self, name: &str) -> Vec<Topic> {
        let unify = |byte| if byte == b'.' { b'_' } else { byte };
        let collides = |other: &str| other != name && other.bytes().map(unify).eq(name.bytes().map(unify));
        self.numbers.iter().filter(|(other, _)| collides(other)).map(|(_, topic)| *topic).collect()
    }

    /// Returns the names that the scenario lacks, in the order of their numbers.
    pub(super) fn added(&self) -> &[String] {
        &self.names[self.initial..]
    }
}

/// Returns the id by which clients know an incarnation of a topic (KIP-516).
pub(super) fn uuid(topic: Topic, id: TopicId) -> Uuid {
    Uuid::from_u64_pair(UUID_PREFIX, u64::from(topic.0) << 32 | u64::from(id.0))
}

/// Reverses [`uuid`].
pub(super) fn incarnation(uuid: Uuid) -> Option<(Topic, TopicId)> {
    let (UUID_PREFIX, rest) = uuid.as_u64_pair() else { return None };
    Some((Topic(u16::try_from(rest >> 32).ok()?), TopicId(rest as u32)))
}

/// Returns whether Kafka accepts a topic name (`Topic.validate`).
pub(super) fn is_valid(name: &str) -> bool {
    let is_legal = |byte: u8| byte.is_ascii_alphanumeric() || b"._-".contains(&byte);
    (1..=249).contains(&name.len()) && name != "." && name != ".." && name.bytes().all(is_legal)
}

/// Returns as much of a client's text as a message may quote. A string of the protocol has at most 32,767 bytes.
pub(super) fn shortened(text: &str) -> &str {
    text.char_indices().nth(250).map_or(text, |(end, _)| &text[..end])
}

/// Numbers distinct values from 1.
#[derive(Debug)]
pub(super) struct Blobs<T> {
    values: Vec<T>,
    numbers: BTreeMap<T, Blob>,
    /// Total size of the values.
    pub(super) bytes: u64,
}

impl<T> Default for Blobs<T> {
    fn default() -> Self {
        Self { values: Vec::new(), numbers: BTreeMap::new(), bytes: 0 }
    }
}

impl<T: Clone + Ord> Blobs<T> {
    /// Returns the number of a value that takes `bytes` of memory.
    pub(super) fn insert(&mut self, value: T, bytes: usize) -> Blob {
        *self.numbers.entry(value).or_insert_with_key(|value| {
            self.bytes += bytes as u64;
            self.values.push(value.clone());
            Blob(self.values.len() as u32)
        })
    }

    pub(super) fn get(&self, blob: Blob) -> Option<&T> {
        self.values.get((blob.0 as usize).checked_sub(1)?)
    }
}
