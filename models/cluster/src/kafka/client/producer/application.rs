//! An application that hands records over at a steady pace.

use std::hash::Hash;
use std::sync::Arc;

use faultline_types::defect::Defects;
use faultline_types::fingerprint::Fingerprint;
use faultline_types::id::{TopicPartition, ValueId};
use faultline_types::observation::Observation;
use faultline_types::process::{Loss, Process};
use faultline_types::random::Random;
use faultline_types::time::Span;

use super::KafkaProducer;
use crate::kafka::client::{ClientId, ClientSpec, ClientTimer, Wake};
use crate::kafka::config::ProducerConfig;
use crate::kafka::{Addresses, Timer as KafkaTimer};
use crate::world::{Ctx, In, Message, Timer};

/// Values of one client are numbered with this many bits; the bits above hold [`ProducerSpec::client`].
const VALUE_BITS: u32 = ValueId::BITS_OF_PRODUCER;
/// A pace of zero would never let time pass.
const SHORTEST_INTERVAL: Span = Span::from_us(1);

/// What a producer is to do.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct ProducerSpec {
    /// Its options.
    pub config: Arc<ProducerConfig>,
    /// The brokers: where it begins, and where it finds those that metadata name.
    pub bootstrap: Addresses,
    /// The partitions it writes to, round robin. Order and repetitions do not matter.
    pub partitions: Arc<[TopicPartition]>,
    /// Whether its metadata requests may create topics. A real producer's always may; here nobody's do unless the workload says
    /// that topics come about this way.
    pub creates_topics: bool,
    /// Out of a million records, how many go to the first partition, whoever's turn it is.
    pub skew_ppm: u32,
    /// Between two records of this producer; at least 1 us.
    pub interval: Span,
    /// Each interval is longer or shorter by up to this much.
    pub jitter: Span,
    /// Bytes of a record's payload.
    pub record_size: u32,
    /// Until the first record, counted from the start of the first incarnation.
    pub start_after: Span,
    /// Makes the values of this producer its own: below 2^24, and no two producers of a run share it.
    pub client: u64,
    /// Which defects it has.
    pub defects: Defects,
}

/// A producing application.
#[derive(Clone, Debug, Hash)]
pub struct Producer {
    spec: ProducerSpec,
    client: KafkaProducer,
    next_partition: u32,
    /// Survives a crash: a value is never used twice.
    next_value: u64,
    stopped: bool,
}

impl Producer {
    /// A producer that has not started.
    ///
    /// # Panics
    /// If `client` is 2^24 or more.
    pub fn new(spec: ProducerSpec) -> Self {
        assert!(spec.client >> (64 - VALUE_BITS) == 0, "a client's number has to fit above its values");
        let client = ClientSpec {
            number: ClientId(0),
            config: Arc::clone(&spec.config),
            bootstrap: Arc::clone(&spec.bootstrap),
            partitions: Arc::clone(&spec.partitions),
            defects: spec.defects,
        };
        let client = KafkaProducer::new(client, spec.creates_topics);
        Self { client, next_partition: 0, next_value: 0, stopped: false, spec }
    }

    /// Says whether the name of its bootstrap servers leads to another cluster by now. It matters when it is looked up again.
    pub const fn name_leads_elsewhere(&mut self, elsewhere: bool) {
        self.client.name_leads_elsewhere(elsewhere);
    }

    /// Hands over no further records, also after a restart; what is under way goes on.
    pub fn stop_sending(&mut self) {
        self.stopped = true;
    }

    /// Whether the outcome of every record that was handed over in this incarnation is known.
    pub fn is_drained(&self) -> bool {
        self.client.is_drained()
    }

    /// The application's next turn. A blocked one misses its turns, as a thread in `send()` does.
    fn on_application(&mut self, ctx: &mut Ctx<'_>) {
        if self.stopped || self.spec.partitions.is_empty() {
            return;
        }
        let jitter = self.spec.jitter.min(self.spec.interval);
        let pause = match jitter {
            Span::ZERO => self.spec.interval,
            _ => ctx.random.span(self.spec.interval - jitter, self.spec.interval + jitter),
        };
        ctx.set_timer(pause.max(SHORTEST_INTERVAL), Timer::Kafka(KafkaTimer::Client(ClientTimer::Application)));
        if self.client.is_blocked() {
            return;
        }
        let partition = self.choose_partition(ctx);
        let value = ValueId((self.spec.client << VALUE_BITS) | self.next_value);
        self.next_value += 1;
        self.client.send(ctx, partition, value, self.spec.record_size);
    }

    /// Round robin, but for the records that are drawn to the hottest partition.
    fn choose_partition(&mut self, ctx: &mut Ctx<'_>) -> u32 {
        if self.spec.skew_ppm > 0 && ctx.random.below(1_000_000) < u64::from(self.spec.skew_ppm) {
            return 0;
        }
        let partition = self.next_partition;
        self.next_partition = (partition + 1) % self.client.partitions().len() as u32;
        partition
    }
}

impl Process for Producer {
    type Message = Message;
    type Timer = Timer;

    fn on_input(&mut self, input: In, ctx: &mut Ctx<'_>) {
        let was_blocked = self.client.is_blocked();
        let timed_out = matches!(
            input,
            In::Timer { timer: Timer::Kafka(KafkaTimer::Client(ClientTimer::Wake(_, Wake::MaxBlock))), .. }
        );
        match input {
            In::Start => {
                self.client.start(ctx);
                let application = Timer::Kafka(KafkaTimer::Client(ClientTimer::Application));
                ctx.set_timer(self.spec.start_after, application);
            }
            In::Timer { timer: Timer::Kafka(KafkaTimer::Client(ClientTimer::Application)), .. } => {
                self.on_application(ctx);
            }
            input => self.client.on_input(ctx, input),
        }
        self.client.run(ctx);
        match (was_blocked, self.client.blocked) {
            (false, Some(blocked)) => ctx.observe(Observation::SendBlocked { for_memory: blocked.for_memory }),
            (true, None) => ctx.observe(Observation::SendUnblocked { timed_out }),
            _ => {}
        }
    }

    fn crash(&mut self, _loss: Loss, _random: &mut Random) -> bool {
        let spec = ProducerSpec { start_after: Span::ZERO, ..self.spec.clone() };
        *self = Self { next_value: self.next_value, stopped: self.stopped, ..Self::new(spec) };
        false
    }

    fn fold_state(&self, into: &mut Fingerprint) {
        self.hash(into);
    }
}
