//! An admin client that reads and writes committed group offsets without joining the group (`listConsumerGroupOffsets`,
//! `alterConsumerGroupOffsets`). It makes one call at a time.

use std::collections::VecDeque;
use std::hash::Hash;
use std::sync::Arc;

use faultline_types::chunked_map::ChunkedMap;
use faultline_types::id::{BrokerId, Group, MemberId, TopicPartition};
use faultline_types::observation::Observation;
use faultline_types::time::{Instant, Span};

use crate::kafka::Timer as KafkaTimer;
use crate::kafka::channel::ChannelLimits;
use crate::kafka::client::alarm::Alarm;
use crate::kafka::client::backoff::Backoff;
use crate::kafka::client::metadata::Metadata;
use crate::kafka::client::network::{Network, NetworkEvent, Node};
use crate::kafka::client::recovery::Recovery;
use crate::kafka::client::{ClientSpec, ClientTimer, Wake};
use crate::kafka::config::ConsumerConfig;
use crate::kafka::group::messages::{
    CommittedOffsets, GroupRequest, GroupResponse, Membership, OffsetCommit, Position,
};
use crate::kafka::protocol::{ErrorCode, Request, Response};
use crate::messages::{Ctx, In, Timer};

/// `request.timeout.ms` of the admin client.
const REQUEST_TIMEOUT: Span = Span::from_secs(30);
/// `admin.timeout.ms`: the total time a call may take.
const ADMIN_TIMEOUT: Span = Span::from_secs(60);
const RETRY_BACKOFF: Span = Span::from_ms(100);
const METADATA_MAX_AGE: Span = Span::from_secs(300);
const LIMITS: ChannelLimits = ChannelLimits {
    setup_timeout: Span::from_secs(10),
    setup_timeout_max: Span::from_secs(30),
    backoff: Span::from_ms(50),
    backoff_max: Span::from_secs(1),
    max_in_flight: 1,
    blocking: None,
};

/// An admin call to a group's coordinator.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(super) enum AdminCall {
    /// Fetch the committed offsets of these partitions.
    Read(Arc<[TopicPartition]>),
    /// Check whether any of these partitions has a committed offset.
    Find(Arc<[TopicPartition]>),
    /// Commit these offsets.
    Write(Arc<[(TopicPartition, Position)]>),
}

/// The result of an admin call.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(super) enum Answer {
    Read(Group, CommittedOffsets),
    Found(Group, bool),
    /// The commit succeeded, or was rejected because the group has members.
    Wrote(Group, Result<(), ErrorCode>),
    /// The call timed out.
    Failed(Group),
}

#[derive(Clone, Debug, Hash)]
struct PendingCall {
    group: Group,
    call: AdminCall,
    until: Instant,
    under_way: Option<(Node, u32)>,
}

/// The client.
#[derive(Clone, Debug, Hash)]
pub(super) struct GroupOffsets {
    network: Network,
    coordinators: ChunkedMap<Group, BrokerId>,
    waiting: VecDeque<(Group, AdminCall)>,
    asked: Option<PendingCall>,
    not_before: Instant,
    answers: Vec<Answer>,
    alarm: Alarm,
}

impl GroupOffsets {
    /// An admin client that rebootstraps as the consumer `client` would.
    pub(super) fn new(client: ClientSpec<ConsumerConfig>) -> Self {
        let ClientSpec { number, config: like, bootstrap, .. } = client;
        let recovery = Recovery::new(like.metadata_recovery_strategy, like.metadata_recovery_rebootstrap_trigger_ms);
        let metadata = Metadata::new(Arc::from([]), false, Backoff::constant(RETRY_BACKOFF), METADATA_MAX_AGE);
        Self {
            network: Network::new(number, bootstrap, LIMITS, REQUEST_TIMEOUT, metadata).recovering(recovery),
            coordinators: ChunkedMap::new(),
            waiting: VecDeque::new(),
            asked: None,
            not_before: Instant::ZERO,
            answers: Vec::new(),
            alarm: Alarm::new(number, Wake::Retry),
        }
    }

    pub(super) fn start(&mut self, ctx: &mut Ctx<'_>) {
        self.network.start(ctx);
    }

    pub(super) fn close(&mut self, ctx: &mut Ctx<'_>) {
        self.network.shut(ctx);
        self.alarm.cancel(ctx);
    }

    /// Queues a call behind all earlier ones.
    pub(super) fn ask(&mut self, group: Group, call: AdminCall) {
        self.waiting.push_back((group, call));
    }

    /// Returns whether no call is queued or in progress.
    pub(super) fn is_idle(&self) -> bool {
        self.asked.is_none() && self.waiting.is_empty()
    }

    pub(super) fn take_answers(&mut self) -> Vec<Answer> {
        std::mem::take(&mut self.answers)
    }

    pub(super) fn takes(&self, input: &In) -> bool {
        self.network.takes(input)
    }

    /// Handles an input. Must be followed by [`GroupOffsets::run`].
    pub(super) fn on_input(&mut self, ctx: &mut Ctx<'_>, input: In) {
        let event = match input {
            In::Timer { timer: Timer::Kafka(KafkaTimer::Client(ClientTimer::Wake(_, wake))), .. } => {
                return match wake {
                    Wake::Metadata => self.network.on_metadata_timer(),
                    _ => self.alarm.fired(),
                };
            }
            In::Timer { timer: Timer::Kafka(KafkaTimer::Channel(timer)), .. } => {
                self.network.on_channel_timer(ctx, timer)
            }
            input => self.network.on_input(ctx, input),
        };
        self.on_network(ctx, event);
    }

    fn on_network(&mut self, ctx: &Ctx<'_>, event: NetworkEvent) {
        match event {
            NetworkEvent::Answer { from, correlation, response: Response::Group(response) } => {
                let is_ours = |asked: &&mut PendingCall| asked.under_way == Some((from, correlation));
                if let Some(asked) = self.asked.as_mut().filter(is_ours) {
                    asked.under_way = None;
                    self.on_answer(ctx, response);
                }
            }
            NetworkEvent::Lost { from, .. } => {
                if let Some(asked) = &mut self.asked
                    && asked.under_way.take_if(|(node, _)| *node == from).is_some()
                {
                    self.coordinators.remove(&asked.group);
                    self.not_before = ctx.now + RETRY_BACKOFF;
                }
            }
            _ => {}
        }
    }

    fn on_answer(&mut self, ctx: &Ctx<'_>, response: GroupResponse) {
        let Some(PendingCall { group, call, .. }) = &self.asked else { return };
        let group = group.clone();
        let answer = match response {
            GroupResponse::Coordinator(Ok(broker)) => {
                self.coordinators.insert(group, broker);
                return;
            }
            GroupResponse::Fetch(Ok(positions)) if matches!(call, AdminCall::Find(_)) => {
                Ok(Answer::Found(group, positions.iter().any(|(_, position)| position.is_some())))
            }
            GroupResponse::Fetch(Ok(positions)) => Ok(Answer::Read(group, positions)),
            GroupResponse::Commit(ErrorCode::None) => Ok(Answer::Wrote(group, Ok(()))),
            GroupResponse::Commit(error @ ErrorCode::UnknownMemberId) => Ok(Answer::Wrote(group, Err(error))),
            _ => Err(group),
        };
        match answer {
            Ok(answer) => {
                self.answers.push(answer);
                self.asked = None;
            }
            // The coordinator has moved or is loading, so look it up again.
            Err(group) => {
                self.coordinators.remove(&group);
                self.not_before = ctx.now + RETRY_BACKOFF;
            }
        }
    }

    /// Sends the next request if possible.
    pub(super) fn run(&mut self, ctx: &mut Ctx<'_>) {
        self.step(ctx);
        let events = self.network.poll(ctx);
        if !events.is_empty() {
            events.into_iter().for_each(|event| self.on_network(ctx, event));
            self.run(ctx);
        }
    }

    fn step(&mut self, ctx: &mut Ctx<'_>) {
        if let Some(asked) = self.asked.take_if(|asked| ctx.now >= asked.until) {
            self.answers.push(Answer::Failed(asked.group));
        }
        if self.asked.is_none() {
            let next = self.waiting.pop_front();
            let until = ctx.now + ADMIN_TIMEOUT;
            self.asked = next.map(|(group, call)| PendingCall { group, call, until, under_way: None });
        }
        let Some(PendingCall { group, call, until, under_way }) = &mut self.asked else { return };
        self.alarm.at(ctx, *until);
        if under_way.is_some() {
            return;
        }
        if ctx.now < self.not_before {
            return self.alarm.at(ctx, self.not_before);
        }
        let request = match self.coordinators.get(group) {
            None => {
                // If no node is ready yet, the next channel event retries this.
                if let Some(node) = self.network.least_loaded_ready(ctx) {
                    let request = GroupRequest::FindCoordinator { group: group.clone() };
                    *under_way = Some((node, self.network.send(ctx, node, Request::Group(Box::new(request)))));
                }
                return;
            }
            Some(broker) if !self.network.ready_for_admin(ctx, *broker) => return,
            Some(broker) => (Node::Broker(*broker), call.request(group)),
        };
        let (node, request) = request;
        if let GroupRequest::Commit(OffsetCommit { membership, offsets }) = &request {
            let group = membership.group.clone();
            let generation = membership.generation;
            let offsets = offsets.iter().map(|(partition, position)| (*partition, position.offset)).collect();
            ctx.observe(Observation::Commit { group, generation, offsets });
        }
        *under_way = Some((node, self.network.send(ctx, node, Request::Group(Box::new(request)))));
    }
}

impl AdminCall {
    fn request(&self, group: &Group) -> GroupRequest {
        match self {
            Self::Read(partitions) | Self::Find(partitions) => {
                GroupRequest::Fetch { group: group.clone(), partitions: Arc::clone(partitions) }
            }
            Self::Write(offsets) => {
                let membership = Membership {
                    group: group.clone(),
                    member: MemberId(0),
                    generation: -1,
                    instance: Default::default(),
                };
                GroupRequest::Commit(OffsetCommit { membership, offsets: Arc::clone(offsets) })
            }
        }
    }
}
