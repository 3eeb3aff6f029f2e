package faultline.deployer.verifiers;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.TopicPartition;

/**
 * Two threads share a producer, and write to two topics with small segments. A record must arrive
 * unchanged in its own partition, at the offset in its callback. That is called once, and before
 * {@code flush} returns. A search by time finds no earlier record.
 */
final class ProducerVerifier extends Verifier {
  private static final int PARTITIONS = 2;

  /** The acknowledged bytes after which values are small. Each byte costs time and memory. */
  private static final long MAX_BYTES = 24 << 20;

  /** The time after which a burst without an acknowledgement is followed by another. */
  private static final long BURST_MS = 120;

  private final List<TopicPartition> partitions = new ArrayList<>();
  private final AtomicLong ids = new AtomicLong();
  private final AtomicLong bytes = new AtomicLong();

  /** The id of the record at each position, as a callback or the consumer has reported it. */
  private final Map<String, Long> positions = new ConcurrentHashMap<>();

  ProducerVerifier(Task task) {
    super(task);
  }

  @Override
  void setUp() throws Exception {
    partitions.clear();
    for (String topic : List.of(task.unique("a"), task.unique("b"))) {
      Map<String, String> settings = new HashMap<>();
      settings.put("segment.ms", "" + Chance.between(200, 20_000));
      settings.put("index.interval.bytes", "" + Chance.of(1, 4096));
      settings.put("retention.ms", "" + Chance.of(-1, 3_000));
      settings.put("message.timestamp.type", Chance.of("CreateTime", "LogAppendTime"));
      createTopic(topic, PARTITIONS, settings);
      partitions.addAll(partitions(topic, PARTITIONS));
    }
  }

  @Override
  void begin() {
    spawn("writer", this::write);
    spawn("reader", this::read);
  }

  private void write() throws Exception {
    // Only a burst of large records fills the sockets, so that a request is sent in several parts.
    boolean isBulk = Chance.oneIn(2);
    int batchBytes = isBulk ? Chance.between(300_000, 700_000) : Chance.between(100, 100_000);
    int lingerMs = Chance.of(0, 5, 100);
    // A batch is in flight only briefly, so it takes short timeouts to expire one there.
    int requestMs = Chance.between(isBulk ? 150 : 500, isBulk ? 1_000 : 10_000);
    KafkaProducer<String, String> producer =
        producer(
            "enable.idempotence", Chance.of(true, false),
            "compression.type", isBulk ? "none" : Chance.of("none", "gzip"),
            "batch.size", batchBytes,
            "linger.ms", lingerMs,
            "buffer.memory", Chance.between(2, isBulk ? 5 : 100) * batchBytes + 10_000,
            "send.buffer.bytes", Chance.between(1024, 131_072),
            "max.in.flight.requests.per.connection", Chance.of(1, 5),
            "max.block.ms", Chance.between(500, 5_000),
            "retry.backoff.ms", Chance.of(10, 100),
            "request.timeout.ms", requestMs,
            "delivery.timeout.ms", requestMs + lingerMs + Chance.between(1, requestMs));

    int valueBytes = batchBytes / Chance.between(4, isBulk ? 6 : 100);
    Thread second = Verifiers.spawn(task.unique("second"), () -> send(producer, valueBytes));
    send(producer, valueBytes);
    second.join();
    producer.close(Duration.ofSeconds(5));
  }

  private void send(KafkaProducer<String, String> producer, int valueBytes) throws Exception {
    List<Future<RecordMetadata>> sent = new ArrayList<>();
    while (isBusy()) {
      // An application keeps sending through an outage, and then waits for the producer's memory.
      TopicPartition to = Chance.among(partitions);
      AtomicBoolean isAcknowledged = new AtomicBoolean();
      while (isBusy() && !isAcknowledged.get()) {
        int length = bytes.get() < MAX_BYTES ? valueBytes : 10;
        for (int i = Chance.between(3, 9); i > 0; i--) {
          attempt("send", () -> sent.add(sendOne(producer, to, length, isAcknowledged)));
        }
        Thread.sleep(BURST_MS);
      }
      if (Chance.oneIn(30) && attempt("flush", producer::flush)) {
        if (!sent.stream().allMatch(Future::isDone)) {
          report("flush returned before an earlier send had completed", null, false);
        }
        sent.clear();
      }
      Thread.sleep(Chance.between(300, 4_000));
    }
  }

  private Future<RecordMetadata> sendOne(
      KafkaProducer<String, String> producer,
      TopicPartition to,
      int length,
      AtomicBoolean isAcknowledged) {
    long id = ids.incrementAndGet();
    AtomicBoolean wasCalled = new AtomicBoolean();
    return producer.send(
        new ProducerRecord<>(to.topic(), to.partition(), to + " " + id, value(id, length)),
        (metadata, error) -> {
          if (wasCalled.getAndSet(true)) {
            report("the callback of a send was called twice", error, false);
          } else if (error != null) {
            onError("a send", error);
          } else {
            isAcknowledged.set(true);
            bytes.addAndGet(length);
            if (metadata.hasOffset()) {
              onPosition(to, metadata.offset(), id);
            }
          }
        });
  }

  private static String value(long id, int length) {
    return Character.toString('a' + (int) (id % 26)).repeat(length);
  }

  private void onPosition(TopicPartition partition, long offset, long id) {
    Long other = positions.putIfAbsent(partition + "@" + offset, id);
    if (other != null && other != id) {
      violation("offset " + offset + " was reported for two records, " + other + " and " + id);
    }
  }

  private void read() throws Exception {
    KafkaConsumer<String, String> consumer =
        consumer(
            "max.partition.fetch.bytes", Chance.between(100, 1 << 20),
            "max.poll.records", Chance.of(1, 500),
            "default.api.timeout.ms", 5_000,
            "request.timeout.ms", 4_000);
    consumer.assign(partitions);
    while (isBusy()) {
      attempt("poll", () -> consumer.poll(BRIEF).forEach(this::check));
      if (Chance.oneIn(5)) {
        attempt("offsetsForTimes", () -> search(consumer));
      }
    }
    close(consumer);
  }

  private void check(ConsumerRecord<String, String> record) {
    TopicPartition partition = new TopicPartition(record.topic(), record.partition());
    String[] key = record.key().split(" ");
    long id = Long.parseLong(key[1]);
    if (!key[0].equals(partition.toString())) {
      report("a record for " + key[0] + " was read from " + partition, null, false);
    } else if (!record.value().equals(value(id, record.value().length()))) {
      report("a record was read with another value than it was sent with", null, false);
    } else {
      onPosition(partition, record.offset(), id);
    }
  }

  private void search(KafkaConsumer<String, String> consumer) {
    long time = System.currentTimeMillis() - Chance.between(1, 20_000);
    Map<TopicPartition, Long> times = new HashMap<>();
    partitions.forEach(partition -> times.put(partition, time));
    for (var found : consumer.offsetsForTimes(times).values()) {
      if (found != null && found.timestamp() < time) {
        violation("offsetsForTimes found a record from before the given time");
      }
    }
  }
}
