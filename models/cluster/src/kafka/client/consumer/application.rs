//! An application that reads all the time. What it is given counts as processed at once.

use std::hash::Hash;
use std::sync::Arc;

use faultline_types::defect::Defects;
use faultline_types::fingerprint::Fingerprint;
use faultline_types::id::TopicPartition;
use faultline_types::process::{Loss, Process};
use faultline_types::random::Random;
use faultline_types::time::Span;

use super::{KafkaConsumer, Subscribed};
use crate::kafka::client::{ClientId, ClientSpec, ClientTimer};
use crate::kafka::config::ConsumerConfig;
use crate::kafka::{Addresses, Timer as KafkaTimer};
use crate::world::{Ctx, In, Message, Timer};

/// What a consumer is to do.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct ConsumerSpec {
    /// Its options.
    pub config: Arc<ConsumerConfig>,
    /// The brokers: where it begins, and where it finds those that metadata name.
    pub bootstrap: Addresses,
    /// The partitions it reads; in a group all partitions of the topics that it subscribes to. Order and repetitions do not
    /// matter.
    pub partitions: Arc<[TopicPartition]>,
    /// How it came to them.
    pub subscribed: Subscribed,
    /// Until the first poll, counted from the start of the first incarnation.
    pub start_after: Span,
    /// How often it asks for the ends of its partitions, as lag monitors do; never if unset.
    pub end_offsets_every: Option<Span>,
    /// Which defects it has.
    pub defects: Defects,
}

/// A consuming application.
#[derive(Clone, Debug, Hash)]
pub struct Consumer {
    spec: ConsumerSpec,
    client: KafkaConsumer,
}

impl Consumer {
    /// A consumer that has not started.
    pub fn new(spec: ConsumerSpec) -> Self {
        let client = ClientSpec {
            number: ClientId(0),
            config: Arc::clone(&spec.config),
            bootstrap: Arc::clone(&spec.bootstrap),
            partitions: Arc::clone(&spec.partitions),
            defects: spec.defects,
        };
        Self { client: KafkaConsumer::new(client, &spec.subscribed), spec }
    }

    /// Says whether the name of its bootstrap servers leads to another cluster by now. It matters when it is looked up again.
    pub const fn name_leads_elsewhere(&mut self, elsewhere: bool) {
        self.client.name_leads_elsewhere(elsewhere);
    }

    /// The offset that it reads next, `None` before it is known.
    pub fn position(&self, partition: TopicPartition) -> Option<u64> {
        self.client.position(partition)
    }

    /// Whether the partition is among those that it reads now.
    pub fn reads(&self, partition: TopicPartition) -> bool {
        self.client.reads(partition)
    }

    /// Sets the timer for the next question for the ends of its partitions, if it is to ask at all.
    fn schedule_end_question(&self, ctx: &mut Ctx<'_>) {
        if let Some(interval) = self.spec.end_offsets_every {
            ctx.set_timer(interval, Timer::Kafka(KafkaTimer::Client(ClientTimer::EndOffsets)));
        }
    }
}

impl Process for Consumer {
    type Message = Message;
    type Timer = Timer;

    fn on_input(&mut self, input: In, ctx: &mut Ctx<'_>) {
        match input {
            In::Start => {
                let application = Timer::Kafka(KafkaTimer::Client(ClientTimer::Application));
                ctx.set_timer(self.spec.start_after, application);
            }
            In::Timer { timer: Timer::Kafka(KafkaTimer::Client(ClientTimer::Application)), .. } => {
                self.client.start(ctx);
                self.schedule_end_question(ctx);
            }
            In::Timer { timer: Timer::Kafka(KafkaTimer::Client(ClientTimer::EndOffsets)), .. } => {
                self.schedule_end_question(ctx);
                self.client.ask_end_offsets(ctx);
            }
            input => self.client.on_input(ctx, input),
        }
        self.client.run(ctx);
    }

    fn crash(&mut self, _loss: Loss, _random: &mut Random) -> bool {
        *self = Self::new(ConsumerSpec { start_after: Span::ZERO, ..self.spec.clone() });
        false
    }

    fn fold_state(&self, into: &mut Fingerprint) {
        self.hash(into);
    }
}
