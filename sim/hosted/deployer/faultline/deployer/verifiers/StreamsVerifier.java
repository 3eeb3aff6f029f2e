package faultline.deployer.verifiers;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Properties;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.streams.KafkaStreams;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.errors.StreamsUncaughtExceptionHandler.StreamThreadExceptionResponse;
import org.apache.kafka.streams.kstream.Materialized;
import org.apache.kafka.streams.state.Stores;

/**
 * Two instances of Kafka Streams count the records of each key exactly once, and one of them is
 * replaced now and then. Each count must follow the previous one, and belong to another record.
 */
final class StreamsVerifier extends Verifier {
  private static final int PARTITIONS = 2;
  private static final int KEYS = 4;

  private final String input = task.unique("input");
  private final String output = task.unique("output");

  /** Whether the brokers assign the tasks (KIP-1071). */
  private boolean hasStreamsProtocol;

  StreamsVerifier(Task task) {
    super(task);
  }

  @Override
  void setUp() throws Exception {
    createTopic(input, PARTITIONS, Map.of());
    createTopic(output, PARTITIONS, Map.of());
  }

  @Override
  void begin() {
    hasStreamsProtocol = task.has("streams_protocol") && Chance.oneIn(2);
    int standbys = hasStreamsProtocol ? 0 : Chance.below(2);
    spawn("writer", this::write);
    spawn("reader", this::read);
    spawn("lasting", () -> runInstance("lasting", standbys, Integer.MAX_VALUE));
    spawn(
        "replaced",
        () -> {
          for (int number = 0; isBusy(); number++) {
            runInstance("replaced-" + number, standbys, Chance.between(8_000, 60_000));
          }
        });
  }

  private void write() throws Exception {
    KafkaProducer<String, String> producer =
        producer("enable.idempotence", true, "max.block.ms", 1_000);
    for (long number = 1; isBusy(); number++) {
      var record = new ProducerRecord<>(input, "key" + Chance.below(KEYS), "" + number);
      attempt("send", () -> producer.send(record));
      Thread.sleep(Chance.between(50, 1_000));
    }
    producer.close(Duration.ZERO);
  }

  private void runInstance(String name, int standbys, long lifetimeMs) throws Exception {
    Properties properties =
        task.client(
            "application.id", task.unique("counter"),
            "processing.guarantee", "exactly_once_v2",
            "state.dir", task.shared().get("directory").asText() + "/" + task.unique(name),
            "replication.factor", task.replicationFactor(),
            "num.standby.replicas", standbys,
            "commit.interval.ms", Chance.between(100, 2_000),
            "cache.max.bytes.buffering", 0,
            "statestore.cache.max.bytes", 0,
            "default.key.serde", Serdes.StringSerde.class.getName(),
            "default.value.serde", Serdes.StringSerde.class.getName());
    if (hasStreamsProtocol) {
      properties.put("group.protocol", "streams");
    } else {
      properties.put("session.timeout.ms", "10000");
    }

    StreamsBuilder builder = new StreamsBuilder();
    // RocksDB is native code, whose files outlive a simulated crash.
    builder
        .<String, String>stream(input)
        .groupByKey()
        .aggregate(
            () -> "0 0",
            (key, number, total) -> (Long.parseLong(total.split(" ")[0]) + 1) + " " + number,
            Materialized.as(Stores.inMemoryKeyValueStore("counts")))
        .toStream()
        .to(output);

    KafkaStreams streams = new KafkaStreams(builder.build(), properties);
    streams.setUncaughtExceptionHandler(
        (Throwable error) -> {
          onError("a stream thread", error);
          return StreamThreadExceptionResponse.REPLACE_THREAD;
        });
    streams.start();
    for (long age = 0; age < lifetimeMs && isBusy(); age += 500) {
      Thread.sleep(500);
    }
    streams.close(Duration.ofSeconds(5));
  }

  private void read() throws Exception {
    KafkaConsumer<String, String> consumer = consumer("isolation.level", "read_committed");
    consumer.assign(partitions(output, PARTITIONS));
    Map<String, String> last = new HashMap<>();
    while (isBusy()) {
      attempt("poll", () -> consumer.poll(BRIEF).forEach(record -> check(record, last)));
    }
    close(consumer);
  }

  /** Checks a result, which is a count and the number of the last counted record. */
  private void check(ConsumerRecord<String, String> record, Map<String, String> last) {
    String[] before = last.getOrDefault(record.key(), "0 0").split(" ");
    String[] now = record.value().split(" ");
    last.put(record.key(), record.value());
    if (Long.parseLong(now[0]) != Long.parseLong(before[0]) + 1) {
      violation("Kafka Streams emitted the count " + now[0] + " after " + before[0]);
    } else if (now[1].equals(before[1])) {
      violation("Kafka Streams counted record " + now[1] + " twice");
    }
  }
}
