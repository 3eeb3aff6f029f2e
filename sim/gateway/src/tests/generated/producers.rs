//! Plain, idempotent and transactional producers. They keep to the rules for sequence numbers and epochs.

use bytes::Bytes;
use kafka_protocol::ResponseError;
use kafka_protocol::messages::*;

use super::{Call, Client, PARTITIONS, World, call};
use crate::tests::NOW_MS;
use crate::tests::requests::{Compression, Producer, batch_of, produce};

#[derive(Default)]
pub(super) struct Writer {
    /// Its `transactional.id`, which another client may use too. It is empty without transactions.
    pub(super) name: &'static str,
    is_v2: bool,
    producer: Option<Producer>,
    sequences: [i32; PARTITIONS as usize],
    /// The partitions in its transaction, followed by that of the group.
    added: [bool; PARTITIONS as usize + 1],
    /// Whether the request in flight may change the producer's state.
    is_busy: bool,
}

impl Writer {
    pub(super) fn new(world: &mut World) -> Self {
        let is_v2 = world.supports(ApiKey::EndTxn, 5) && world.random.chance(1, 2);
        let name = ["", "first", "second", "third"][world.random.below(4) as usize];
        Self { name, is_v2, ..Self::default() }
    }

    fn restart(&mut self, producer: Option<Producer>) {
        *self = Self { name: self.name, is_v2: self.is_v2, producer, ..Self::default() };
    }

    pub(super) fn on_abandoned(&mut self) {
        if self.is_busy {
            self.restart(None);
        }
    }

    /// Returns whether a request succeeded. A producer that cannot continue is replaced.
    fn succeeded(&mut self, error: i16) -> bool {
        use ResponseError::{ConcurrentTransactions, IllegalGeneration, UnknownMemberId};
        self.is_busy = false;
        if error != 0
            && ![ConcurrentTransactions, IllegalGeneration, UnknownMemberId].iter().any(|it| it.code() == error)
        {
            self.restart(None);
        }
        error == 0
    }
}

impl World {
    pub(super) fn write(&mut self, client: &mut Client) -> Call {
        if self.random.chance(1, 6) {
            return self.write_plainly();
        }
        client.writer.is_busy = true;
        let Some(producer) = client.writer.producer.filter(|_| self.random.chance(29, 30)) else {
            return self.init(client);
        };
        match self.random.below(if producer.name.is_empty() { 1 } else { 4 }) {
            0 | 1 => self.send(client, producer),
            2 => self.send_offsets(client, producer),
            _ if client.writer.added.contains(&true) || self.random.chance(1, 8) => self.end(client, producer),
            _ => self.send(client, producer),
        }
    }

    /// Encodes records with a few keys, some of them tombstones, so that compaction has work.
    fn batch(&mut self, count: u8, timestamp: i64, producer: Option<(i64, i32)>) -> Bytes {
        let record = |index: u8| {
            let (key, value_length) = (*self.random.pick(b"abc"), *self.random.pick(&[0, 0, 0, 1]));
            [14, 0, 2 * index, 2 * index, 2, key, value_length, 0]
        };
        let plain: Vec<u8> = (0..count).flat_map(record).collect();
        let compression = if producer.is_some() { Compression::None } else { *self.random.pick(&Compression::ALL) };
        batch_of(&plain, count.into(), compression, timestamp, producer)
    }

    fn write_plainly(&mut self) -> Call {
        let (partition, leader) = self.partition();
        let timestamp = *self.random.pick(&[-1, 0, NOW_MS, NOW_MS, i64::MAX - 5]);
        let batch = self.batch(2, timestamp, None);
        let mut request = produce(*self.random.pick(&[-1, 1]), batch).with_timeout_ms(self.timeout(3_000));
        request.topic_data[0].partition_data[0].index = partition;
        call(leader, 8, &request, |_, _| {})
    }

    fn init(&mut self, client: &Client) -> Call {
        let name = client.writer.name;
        let current = client.writer.producer.unwrap_or(Producer { name, id: -1, epoch: -1 });
        let mut request = current.init().with_transaction_timeout_ms(self.timeout(10_000));
        request.transactional_id.take_if(|_| name.is_empty());
        call(client.coordinators[1], 4, &request, move |client, response| {
            let producer = Producer { name, id: response.producer_id.0, epoch: response.producer_epoch };
            client.writer.restart((response.error_code == 0).then_some(producer));
            client.follow(1, response.error_code);
        })
    }

    fn send(&mut self, Client { writer, coordinators, .. }: &Client, producer: Producer) -> Call {
        let (partition, leader) = self.partition();
        let index = partition as usize;
        if !producer.name.is_empty() && !writer.is_v2 && !writer.added[index] {
            return call(coordinators[1], 3, &producer.add_partitions(&[partition]), move |client, response| {
                let error = response.results_by_topic_v3_and_below[0].results_by_partition[0].partition_error_code;
                client.writer.added[index] = client.writer.succeeded(error);
            });
        }
        let count = self.random.within(1, 3) as u8;
        let batch = self.batch(count, self.rig.now_ms(), Some((producer.id, writer.sequences[index])));
        let mut request = match producer.name {
            "" => produce(-1, producer.sign(0, &batch)),
            name => produce(-1, producer.sign(0x10, &batch)).with_transactional_id(Some(TransactionalId(name.into()))),
        };
        request.topic_data[0].partition_data[0].index = partition;
        request.timeout_ms = self.timeout(3_000);
        call(leader, if writer.is_v2 { 12 } else { 8 }, &request, move |Client { writer, .. }, response| {
            if writer.succeeded(response.responses[0].partition_responses[0].error_code) {
                writer.sequences[index] += i32::from(count);
                writer.added[index] = true;
            }
        })
    }

    fn send_offsets(&mut self, Client { writer, member, coordinators, .. }: &Client, producer: Producer) -> Call {
        let index = PARTITIONS as usize;
        if !writer.is_v2 && !writer.added[index] {
            return call(coordinators[1], 3, &producer.add_offsets(), move |client, response| {
                client.writer.added[index] = client.writer.succeeded(response.error_code);
            });
        }
        let mut request = producer.commit_offset(self.offset());
        if self.random.chance(1, 3) {
            (request.member_id, request.generation_id_or_member_epoch) = (member.id.clone(), member.generation);
        }
        call(coordinators[0], if writer.is_v2 { 5 } else { 3 }, &request, move |client, response| {
            let error = response.topics[0].partitions[0].error_code;
            client.writer.added[index] = client.writer.succeeded(error);
            client.follow(0, error);
        })
    }

    fn end(&mut self, client: &Client, producer: Producer) -> Call {
        let request = producer.end(self.random.chance(3, 4));
        let version = if client.writer.is_v2 { 5 } else { 3 };
        call(client.coordinators[1], version, &request, move |Client { writer, .. }, response| {
            let next = Producer { id: response.producer_id.0, epoch: response.producer_epoch, ..producer };
            match response.error_code {
                0 if writer.is_v2 => writer.restart(Some(next)),
                0 => (writer.added, writer.is_busy) = Default::default(),
                _ => writer.restart(None),
            }
        })
    }
}
