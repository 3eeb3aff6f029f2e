//! The details of KIP-848 members that the models do not have, including subscriptions by pattern.
//!
//! The models know topics only by number. A pattern therefore becomes the list of all names that match, whether or not
//! their topics exist. The coordinator's own metadata then decides which of them have partitions to assign.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use faultline_types::id::{Group, MemberId, Topic};
use kafka_protocol::ResponseError;
use kafka_protocol::messages::ConsumerGroupHeartbeatRequest;

use super::Refusal;
use crate::codec::{Codec, pattern};

/// A member as it has described itself.
#[derive(Clone, Debug, Default)]
pub(super) struct ConsumerDetails {
    /// The member id that it generated.
    pub(super) id: String,
    pub(super) client_id: String,
    pub(super) rack: Option<String>,
    /// The topics to which it has subscribed by name.
    pub(super) named: BTreeSet<Topic>,
    /// Empty if it has none.
    pub(super) pattern: String,
    matched: Vec<Topic>,
    /// Number of topic names that have been compared with the pattern. Names are never removed.
    compared: usize,
}

/// The members of all groups.
#[derive(Debug, Default)]
pub(super) struct Consumers {
    members: BTreeMap<(Group, MemberId), ConsumerDetails>,
    /// Their approximate size.
    pub(super) bytes: u64,
}

impl ConsumerDetails {
    fn bytes(&self) -> usize {
        let texts =
            self.id.len() + self.client_id.len() + self.pattern.len() + self.rack.as_ref().map_or(0, String::len);
        size_of::<Self>() + texts + size_of::<Topic>() * (self.named.len() + self.matched.len())
    }
}

impl Consumers {
    pub(super) fn get(&self, group: &Group, member: MemberId) -> Option<&ConsumerDetails> {
        self.members.get(&(group.clone(), member))
    }

    pub(super) fn remove(&mut self, group: &Group, member: MemberId) {
        self.bytes -= self.members.remove(&(group.clone(), member)).map_or(0, |it| it.bytes() as u64);
    }

    fn insert(&mut self, group: &Group, member: MemberId, details: ConsumerDetails) {
        self.remove(group, member);
        self.bytes += details.bytes() as u64;
        self.members.insert((group.clone(), member), details);
    }
}

impl Codec {
    /// Records the details in a heartbeat. Returns the member's whole subscription, if it may have changed.
    pub(super) fn update_consumer(
        &mut self,
        group: &Group,
        member: MemberId,
        client_id: &str,
        request: &ConsumerGroupHeartbeatRequest,
    ) -> Result<Option<Arc<[Topic]>>, Refusal> {
        let known = self.groups.consumers.get(group, member);
        let stored = known.map_or(0, ConsumerDetails::bytes);
        let mut details = known.cloned().unwrap_or_default();
        details.id = request.member_id.to_string();
        details.client_id = client_id.to_owned();
        details.rack = request.rack_id.as_deref().map(str::to_owned).or(details.rack);
        if let Some(names) = &request.subscribed_topic_names {
            // A topic that does not exist yet gets its number now.
            details.named =
                names.iter().filter_map(|name| self.topics.get(name).or_else(|| self.reserve(name, 0).ok())).collect();
        }
        let is_new_pattern = request.subscribed_topic_regex.is_some();
        if let Some(pattern) = &request.subscribed_topic_regex {
            (details.pattern, details.matched, details.compared) = (pattern.to_string(), Vec::new(), 0);
        }
        let names = self.topics.count();
        if !details.pattern.is_empty() && (is_new_pattern || details.compared < names) {
            let invalid = |error| (ResponseError::InvalidRegularExpression, format!("the pattern is invalid: {error}"));
            let pattern = pattern::compile(&details.pattern).map_err(invalid)?;
            details.matched = self.topics.readable().filter(|it| pattern.is_match(it.1)).map(|it| it.0).collect();
            details.compared = names;
        }
        if details.bytes() > stored && !self.has_room(details.bytes() - stored) {
            return Err((ResponseError::UnknownServerError, "sim serve has reached --max-stored".to_owned()));
        }
        // The matches go with every heartbeat, since the one that first had them may be lost.
        let is_sent = request.subscribed_topic_names.is_some() || is_new_pattern || !details.pattern.is_empty();
        let topics: BTreeSet<Topic> = details.named.iter().chain(&details.matched).copied().collect();
        self.groups.consumers.insert(group, member, details);
        Ok(is_sent.then(|| topics.into_iter().collect()))
    }
}
