import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/**
 * Weak configurations, and the real faults that expose them. The clients read the same files as
 * {@code sim}. A fault's method repairs the fault before it returns.
 */
class Weaknesses extends Cluster {
  static final String PRODUCER = "producer.properties";
  static final String CONSUMER = "consumer.properties";
  static final String GROUP = "billing";
  static final String OFFSETS = "__consumer_offsets";
  /** More than twice the brokers' session of 6 s, and less than the default lag time of 30 s. */
  static final Duration LIMIT = Duration.ofSeconds(20);

  /** The effect of a fault on a client. */
  record Outcome(boolean isHarmful, String text) {}

  /** Writes a client's file. */
  static void configure(String file, String... lines) throws IOException {
    var servers = "bootstrap.servers=kafka1:9092,kafka2:9092,kafka3:9092,kafka4:9092\n";
    Files.writeString(WORK.resolve(file), servers + String.join("\n", lines) + "\n");
  }

  void allowUncleanElections(String topic) throws Exception {
    setConfig(ConfigResource.Type.TOPIC, topic, "unclean.leader.election.enable", true);
  }

  /** Creates the offsets topic as a cluster's first broker does, with every partition on itself. */
  void createOffsetsOnOneBroker() throws Exception {
    var replicas = Map.of(0, List.of(1), 1, List.of(1), 2, List.of(1));
    var request = new NewTopic(OFFSETS, replicas).configs(Map.of("cleanup.policy", "compact"));
    admin.createTopics(List.of(request)).all().get();
  }

  void shortenDeliveryTimeout() throws IOException {
    configure(PRODUCER, "acks=all", "request.timeout.ms=2000", "delivery.timeout.ms=3000");
  }

  /** Stops or kills the leader, and writes a record. */
  Outcome writeWithoutLeader(String topic, String action) throws Exception {
    var outcome = writeAfter(topic, lab -> control(action, 1));
    restart(1);
    return outcome;
  }

  Outcome writeWithFollowerCutOff(String topic) throws Exception {
    var outcome = writeAfter(topic, lab -> partition("kafka1/kafka2"));
    heal();
    return outcome;
  }

  /** Kills both in-sync replicas, and starts the one that missed the last writes before them. */
  Outcome returnStaleReplicaFirst(String topic) throws Exception {
    control("kill", 3);
    awaitLive(3, false);
    produce(topic, 100);
    control("kill", 1, 2);
    awaitLive(1, false);
    restart(3);
    // An unclean election is part of the change that unfences the broker.
    poll(Duration.ofSeconds(3), () -> leader(topic) == 3);
    restart(1, 2);
    int missing = countMissing(topic);
    forgetAcknowledged(topic);
    return new Outcome(missing > 0, missing + " of 100 acknowledged records lost");
  }

  /** Kills the group's coordinator, and then reads a new record and commits its offset. */
  Outcome commitWithoutCoordinator(String topic) throws Exception {
    var strings = new StringDeserializer();
    var consumer = new KafkaConsumer<>(load(CONSUMER), strings, strings);
    consumer.subscribe(List.of(topic));
    await("an assignment", () -> {
      consumer.poll(Duration.ofMillis(200));
      return !consumer.assignment().isEmpty();
    });
    consumer.assignment().forEach(consumer::position);
    consumer.commitSync();
    var group = admin.describeConsumerGroups(List.of(GROUP)).all().get().get(GROUP);
    if (group.coordinator().id() != 1) {
      throw new IllegalStateException("the coordinator is " + group.coordinator());
    }

    long started = System.nanoTime();
    control("kill", 1);
    produce(topic, 1);
    Outcome outcome;
    try {
      await("the record", () -> !consumer.poll(Duration.ofMillis(200)).isEmpty());
      consumer.commitSync(LIMIT);
      outcome = within(started, "commit");
    } catch (org.apache.kafka.common.errors.TimeoutException stalled) {
      outcome = new Outcome(true, "no commit within " + LIMIT.toSeconds() + " s");
    }
    restart(1);
    consumer.close();
    return outcome;
  }

  /** Writes a record at once after the fault, with a producer that was already connected. */
  private Outcome writeAfter(String topic, Experiment<Lab> fault) throws Exception {
    var strings = new StringSerializer();
    var producer = new KafkaProducer<>(load(PRODUCER), strings, strings);
    try {
      producer.send(new ProducerRecord<>(topic, "before")).get();
      fault.run(this);
      long started = System.nanoTime();
      try {
        var sent = producer.send(new ProducerRecord<>(topic, "after"));
        sent.get(LIMIT.toSeconds(), TimeUnit.SECONDS);
        return within(started, "write");
      } catch (TimeoutException stalled) {
        return new Outcome(true, "no write within " + LIMIT.toSeconds() + " s");
      } catch (ExecutionException failed) {
        return new Outcome(true, "the send failed: " + failed.getCause().getMessage());
      }
    } finally {
      producer.close(Duration.ZERO);
    }
  }

  private static Outcome within(long started, String operation) {
    var taken = Duration.ofNanos(System.nanoTime() - started);
    var text = "a %s after %.1f s".formatted(operation, taken.toMillis() / 1000.0);
    return new Outcome(taken.compareTo(LIMIT) > 0, text);
  }

  /** Starts brokers once their sessions have expired, and waits until they are live. */
  private void restart(int... ids) throws Exception {
    for (int id : ids) {
      awaitLive(id, false);
    }
    control("start", ids);
    for (int id : ids) {
      awaitLive(id, true);
    }
  }

  private static Properties load(String file) throws IOException {
    var properties = new Properties();
    try (var reader = Files.newBufferedReader(WORK.resolve(file))) {
      properties.load(reader);
    }
    return properties;
  }
}
