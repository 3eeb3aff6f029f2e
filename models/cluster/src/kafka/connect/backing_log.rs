//! `KafkaBasedLog`: a topic that holds a worker's persistent state. Its writer also reads it from the beginning and
//! keeps tailing it.

use std::hash::Hash;
use std::sync::Arc;

use faultline_types::id::{TopicPartition, ValueId};
use faultline_types::time::{Instant, Span};

use crate::kafka::client::{ClientSpec, Fetched, KafkaConsumer, KafkaProducer, Subscribed};
use crate::kafka::config::{ConsumerConfig, ProducerConfig};
use crate::messages::{Ctx, In};

/// Retry interval for end offset requests.
const END_OFFSETS_RETRY: Span = Span::from_ms(500);

/// Reads a topic from the beginning and detects when it has caught up.
#[derive(Clone, Debug, Hash)]
pub(super) struct LogReader {
    consumer: KafkaConsumer,
    partitions: Arc<[TopicPartition]>,
    /// Start time of the current read to the end, and time of the last end offset request.
    waits: Option<(Instant, Instant)>,
}

impl LogReader {
    pub(super) fn new(spec: ClientSpec<ConsumerConfig>) -> Self {
        let partitions = Arc::clone(&spec.partitions);
        Self { consumer: KafkaConsumer::new(spec, &Subscribed::Manually).with_buffer(), partitions, waits: None }
    }

    pub(super) fn start(&mut self, ctx: &mut Ctx<'_>) {
        self.consumer.start(ctx);
    }

    pub(super) fn close(&mut self, ctx: &mut Ctx<'_>) {
        self.consumer.close(ctx);
    }

    /// `readToEnd`: returns true once the reader has reached the end offsets, which the first call requests. The caller
    /// must poll at least once a second.
    pub(super) fn is_read_to_end(&mut self, ctx: &mut Ctx<'_>) -> bool {
        let (since, asked) = match self.waits {
            Some((since, asked)) => (since, Some(asked)),
            None => (ctx.now, None),
        };
        let fetched_end = |partition| {
            self.consumer.last_end_offset(partition).filter(|(fetched_end, _)| *fetched_end > since).map(|(_, end)| end)
        };
        let is_read = self.partitions.iter().all(|partition| {
            let position = self.consumer.position(*partition);
            fetched_end(*partition).is_some_and(|end| position.is_some_and(|position| position >= end))
        });
        if is_read {
            self.waits = None;
            return true;
        }
        let has_end_offsets = self.partitions.iter().all(|partition| fetched_end(*partition).is_some());
        let asks = !has_end_offsets && asked.is_none_or(|asked| ctx.now >= asked + END_OFFSETS_RETRY);
        if asks {
            self.consumer.ask_end_offsets(ctx);
        }
        self.waits = Some((since, if asks { ctx.now } else { asked.unwrap_or(ctx.now) }));
        false
    }

    /// Takes the records received since the last call.
    pub(super) fn take_records(&mut self) -> Vec<Fetched> {
        self.consumer.take_records()
    }

    pub(super) fn takes(&self, input: &In) -> bool {
        self.consumer.takes(input)
    }

    pub(super) fn on_input(&mut self, ctx: &mut Ctx<'_>, input: In) {
        self.consumer.on_input(ctx, input);
    }

    /// Must be called after each input and after taking records.
    pub(super) fn run(&mut self, ctx: &mut Ctx<'_>) {
        self.consumer.run(ctx);
    }
}

/// A topic with its reader and its writer, which are given the same partitions.
#[derive(Clone, Debug, Hash)]
pub(super) struct BackingLog {
    reader: LogReader,
    writer: KafkaProducer,
}

impl BackingLog {
    pub(super) fn new(reader: ClientSpec<ConsumerConfig>, writer: ClientSpec<ProducerConfig>) -> Self {
        assert_eq!(reader.partitions, writer.partitions, "the reader and the writer must use the same partitions");
        Self { reader: LogReader::new(reader), writer: KafkaProducer::new(writer, false) }
    }

    pub(super) fn start(&mut self, ctx: &mut Ctx<'_>) {
        self.reader.start(ctx);
        self.writer.start(ctx);
    }

    pub(super) fn close(&mut self, ctx: &mut Ctx<'_>) {
        self.reader.close(ctx);
        self.writer.close(ctx);
    }

    /// See [`LogReader::is_read_to_end`].
    pub(super) fn is_read_to_end(&mut self, ctx: &mut Ctx<'_>) -> bool {
        self.reader.is_read_to_end(ctx)
    }

    /// Writes a record of `size` bytes to the partition with that index in the list. Returns false if the producer is
    /// blocked on metadata or memory.
    pub(super) fn write(&mut self, ctx: &mut Ctx<'_>, partition: u32, value: ValueId, size: u32) -> bool {
        let takes = !self.writer.is_blocked();
        if takes {
            self.writer.send(ctx, partition, value, size);
        }
        takes
    }

    /// Returns whether all writes have completed.
    pub(super) fn is_written(&self) -> bool {
        self.writer.is_drained()
    }

    /// Takes the records received since the last call.
    pub(super) fn take_records(&mut self) -> Vec<Fetched> {
        self.reader.take_records()
    }

    pub(super) fn takes(&self, input: &In) -> bool {
        self.reader.takes(input) || self.writer.takes(input)
    }

    pub(super) fn on_input(&mut self, ctx: &mut Ctx<'_>, input: In) {
        if self.reader.takes(&input) {
            self.reader.on_input(ctx, input);
        } else {
            self.writer.on_input(ctx, input);
        }
    }

    /// Must be called after each input and after taking records.
    pub(super) fn run(&mut self, ctx: &mut Ctx<'_>) {
        self.reader.run(ctx);
        self.writer.run(ctx);
    }
}
