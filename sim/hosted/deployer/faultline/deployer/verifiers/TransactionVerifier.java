package faultline.deployer.verifiers;

import faultline.deployer.verifiers.Verifiers.Work;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListMap;
import org.apache.kafka.clients.consumer.ConsumerGroupMetadata;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.TimeoutException;

/**
 * Each transaction of several writers sends its number to two partitions, and commits it as a
 * group's offset. A {@code read_committed} consumer must get all committed transactions once and in
 * order, and no other.
 */
final class TransactionVerifier extends Verifier {
  private static final Duration PATIENCE = Duration.ofSeconds(5);

  /** A fault meets each writer in one state, so several slow ones test more than a fast one. */
  private static final int WRITERS = 3;

  /** What is known of a transaction. */
  private enum Outcome {
    /** The application has not asked for its commit. */
    UNCOMMITTED,
    /** The application has asked for its commit, and has had no answer. */
    UNKNOWN,
    COMMITTED
  }

  private final String topic = task.unique("topic");
  private final List<TopicPartition> partitions = partitions(topic, 2);

  /** The writers, by their name, which is the key of their records. */
  private final Map<String, Writer> writers = new HashMap<>();

  TransactionVerifier(Task task) {
    super(task);
  }

  @Override
  void setUp() throws Exception {
    createTopic(topic, partitions.size(), Map.of());
  }

  @Override
  void begin() {
    for (int i = 0; i < WRITERS; i++) {
      Writer writer = new Writer(task.unique("writer-" + i));
      writers.put(writer.name, writer);
      spawn("writer-" + i, writer::run);
    }
    spawn("reader", this::read);
  }

  @Override
  void checkFinally() throws Exception {
    for (Writer writer : writers.values()) {
      KafkaConsumer<String, String> consumer = writer.offsetReader();
      if (isHealthy(List.of("__consumer_offsets")) && writer.isBehind(consumer)) {
        violation("a group has lost the offset of committed transaction " + writer.committed);
      }
      close(consumer);
    }
  }

  private void read() throws Exception {
    KafkaConsumer<String, String> consumer = consumer("isolation.level", "read_committed");
    consumer.assign(partitions);
    while (isBusy()) {
      attempt("poll", () -> consumer.poll(BRIEF).forEach(it -> writers.get(it.key()).check(it)));
    }
    close(consumer);
  }

  /** After a timeout, the only permitted call is the same one. */
  private static void repeatAfterTimeout(Runnable call) {
    try {
      call.run();
    } catch (TimeoutException error) {
      call.run();
    }
  }

  /** One transactional id, with a group of the same name. */
  private final class Writer {
    private final String name;
    private final NavigableMap<Long, Outcome> outcomes = new ConcurrentSkipListMap<>();

    /** The last transaction that the reader has got from each partition. */
    private final Map<Integer, Long> lastRead = new HashMap<>();

    /** The longest time for which it computes before the end of a transaction. */
    private final int workMs = Chance.between(100, 2_000);

    /** The last transaction whose commit has returned. */
    private volatile long committed;

    /** Whether an offset was behind that. A deposed coordinator may have answered. */
    private boolean isSuspect;

    Writer(String name) {
      this.name = name;
    }

    KafkaConsumer<String, String> offsetReader() {
      return consumer(
          "group.id", name, "isolation.level", "read_committed", "retry.backoff.ms", 20);
    }

    void run() throws Exception {
      KafkaConsumer<String, String> offsets = offsetReader();
      while (isBusy() && !isSuspect) {
        KafkaProducer<String, String> producer =
            producer(
                "transactional.id", name,
                "transaction.timeout.ms", Chance.of(5_000, 20_000),
                "retry.backoff.ms", Chance.of(10, 100),
                "max.block.ms", 10_000,
                "request.timeout.ms", Chance.between(200, 3_000));
        boolean isUsable = attempt("initTransactions", producer::initTransactions);
        while (isUsable && isBusy() && !isSuspect) {
          isUsable = attempt("a transaction", () -> transact(producer));
          if (Chance.oneIn(3)) {
            attempt("committed", () -> isSuspect = isBehind(offsets));
          }
        }
        producer.close(Duration.ZERO);
      }
      close(offsets);
    }

    @SuppressWarnings("removal") // A group without members has no other source of its metadata.
    private void transact(KafkaProducer<String, String> producer) throws Exception {
      long number = outcomes.isEmpty() ? 1 : outcomes.lastKey() + 1;
      outcomes.put(number, Outcome.UNCOMMITTED);
      List<Work> calls = new ArrayList<>();
      for (TopicPartition partition : partitions) {
        var record = new ProducerRecord<>(topic, partition.partition(), name, "" + number);
        calls.add(() -> producer.send(record));
      }
      var offset = Map.of(partitions.get(0), new OffsetAndMetadata(number));
      calls.add(() -> producer.sendOffsetsToTransaction(offset, new ConsumerGroupMetadata(name)));
      Collections.rotate(calls, Chance.below(calls.size()));

      producer.beginTransaction();
      for (Work call : calls) {
        call.run();
        Thread.sleep(Chance.below(workMs / 10));
      }

      // The other requests are idempotent or have sequence numbers, so faults should meet the last.
      Thread.sleep(Chance.below(workMs));
      if (Chance.oneIn(2)) {
        repeatAfterTimeout(producer::abortTransaction);
        return;
      }
      outcomes.put(number, Outcome.UNKNOWN);
      repeatAfterTimeout(producer::commitTransaction);
      outcomes.put(number, Outcome.COMMITTED);
      committed = number;
    }

    /** Checks the group's offset, and returns whether it is behind the last commit. */
    boolean isBehind(KafkaConsumer<String, String> consumer) {
      TopicPartition partition = partitions.get(0);
      OffsetAndMetadata stored = consumer.committed(Set.of(partition), PATIENCE).get(partition);
      // The offsets of a group without members expire.
      if (stored == null) {
        return false;
      }
      if (outcomes.get(stored.offset()) == Outcome.UNCOMMITTED) {
        violation("a group has the offset of transaction " + stored.offset() + ", which aborted");
      }
      return stored.offset() < committed;
    }

    /** Checks one of its records that the reader has got. */
    void check(ConsumerRecord<String, String> record) {
      long number = Long.parseLong(record.value());
      long before = lastRead.getOrDefault(record.partition(), 0L);
      lastRead.put(record.partition(), number);
      if (outcomes.get(number) == Outcome.UNCOMMITTED) {
        violation("a read_committed consumer read transaction " + number + ", which aborted");
      } else if (number <= before) {
        violation("a read_committed consumer read transaction " + number + " after " + before);
      } else if (outcomes.subMap(before, false, number, false).containsValue(Outcome.COMMITTED)) {
        violation("a read_committed consumer missed a committed transaction before " + number);
      }
      // The other partition must have it too.
      outcomes.replace(number, Outcome.UNKNOWN, Outcome.COMMITTED);
    }
  }
}
