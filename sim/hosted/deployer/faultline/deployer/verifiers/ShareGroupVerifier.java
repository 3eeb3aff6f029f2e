package faultline.deployer.verifiers;

import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.UnknownServerException;
import org.apache.kafka.common.serialization.StringDeserializer;

/**
 * The members of a share group come and go, and accept, release or reject records (KIP-932). A
 * record is not delivered again once its acceptance is confirmed, nor more often than the limit.
 * After the recovery, every partition delivers a new record.
 */
final class ShareGroupVerifier extends Verifier {
  private static final int PARTITIONS = 2;

  /** The default of {@code group.share.delivery.count.limit}. */
  private static final int DELIVERY_LIMIT = 5;

  /** The time for the last records. The sessions and the locks of earlier members must expire. */
  private static final long FINAL_NANOS = TimeUnit.SECONDS.toNanos(90);

  private final String topic = task.unique("topic");
  private final String group = task.unique("group");

  /** The number of the delivery whose acceptance was confirmed, by the position of its record. */
  private final Map<String, Integer> accepted = new ConcurrentHashMap<>();

  ShareGroupVerifier(Task task) {
    super(task);
  }

  @Override
  void setUp() throws Exception {
    createTopic(topic, PARTITIONS, Map.of());
    var earliest = new ConfigEntry("share.auto.offset.reset", "earliest");
    var change = List.of(new AlterConfigOp(earliest, AlterConfigOp.OpType.SET));
    var resource = new ConfigResource(ConfigResource.Type.GROUP, group);
    admin.incrementalAlterConfigs(Map.of(resource, change)).all().get();
  }

  @Override
  void begin() {
    spawn("writer", this::write);
    for (int longestMs : List.of(120_000, 30_000)) {
      spawn(
          "member-" + longestMs,
          () -> {
            while (isBusy()) {
              runMember(Chance.between(10_000, longestMs));
            }
          });
    }
  }

  private void write() throws Exception {
    KafkaProducer<String, String> producer = producer("max.block.ms", 1_000);
    while (isBusy()) {
      var record = new ProducerRecord<>(topic, Chance.below(PARTITIONS), "", "");
      attempt("send", () -> producer.send(record));
      Thread.sleep(Chance.between(20, 1_000));
    }
    producer.close(Duration.ZERO);
  }

  private KafkaShareConsumer<String, String> member() {
    var properties =
        task.client(
            "group.id", group,
            "share.acknowledgement.mode", "explicit",
            "max.poll.records", Chance.of(1, 500),
            "request.timeout.ms", Chance.between(2_000, 30_000));
    var consumer =
        new KafkaShareConsumer<>(properties, new StringDeserializer(), new StringDeserializer());
    consumer.subscribe(List.of(topic));
    return consumer;
  }

  private void runMember(long lifetimeMs) throws Exception {
    KafkaShareConsumer<String, String> consumer = member();
    long end = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(lifetimeMs);
    boolean isUsable = true;
    while (isUsable && isBusy() && System.nanoTime() - end < 0) {
      isUsable = attempt("a poll or its acknowledgements", () -> process(consumer));
    }
    attempt("close", () -> consumer.close(Duration.ofSeconds(2)));
  }

  private void process(KafkaShareConsumer<String, String> consumer) {
    Map<String, Integer> accepting = new HashMap<>();
    for (ConsumerRecord<String, String> record : consumer.poll(BRIEF)) {
      String position = record.partition() + "@" + record.offset();
      int count = record.deliveryCount().orElse((short) 1);
      check(position, count);
      AcknowledgeType type =
          Chance.oneIn(4)
              ? Chance.of(AcknowledgeType.RELEASE, AcknowledgeType.REJECT)
              : AcknowledgeType.ACCEPT;
      consumer.acknowledge(record, type);
      if (type == AcknowledgeType.ACCEPT) {
        accepting.put(position, count);
      }
    }
    if (accepting.isEmpty()) {
      return;
    }

    consumer
        .commitSync(Duration.ofSeconds(10))
        .forEach(
            (partition, error) -> {
              // The client reports a lost connection as an unknown error of the server.
              error
                  .filter(it -> !(it instanceof UnknownServerException))
                  .ifPresent(it -> onError("an acknowledgement", it));
              accepting.forEach(
                  (position, count) -> {
                    if (error.isEmpty() && position.startsWith(partition.partition() + "@")) {
                      accepted.putIfAbsent(position, count);
                    }
                  });
            });
  }

  private void check(String position, int count) {
    // An earlier delivery may have waited in a buffer while its lock expired.
    if (count > accepted.getOrDefault(position, Integer.MAX_VALUE)) {
      violation("a share group delivered a record again after its acceptance was confirmed");
    } else if (count > DELIVERY_LIMIT) {
      violation("a share group delivered a record " + count + " times, which is above its limit");
    }
  }

  @Override
  void checkFinally() throws Exception {
    List<String> needed = List.of(topic, "__consumer_offsets", "__share_group_state");
    if (!isHealthy(needed)) {
      return;
    }
    Set<Integer> silent = new HashSet<>();
    try (KafkaProducer<String, String> producer = producer()) {
      for (int partition = 0; partition < PARTITIONS; partition++) {
        producer.send(new ProducerRecord<>(topic, partition, "", "last")).get();
        silent.add(partition);
      }
    }

    try (KafkaShareConsumer<String, String> consumer = member()) {
      long end = System.nanoTime() + FINAL_NANOS;
      while (!silent.isEmpty() && System.nanoTime() - end < 0) {
        for (ConsumerRecord<String, String> record : consumer.poll(Duration.ofSeconds(1))) {
          consumer.acknowledge(record);
          silent.removeIf(it -> it == record.partition() && record.value().equals("last"));
        }
      }
    }
    if (!silent.isEmpty() && isHealthy(needed)) {
      violation("a share group delivered no new record of a partition after the recovery");
    }
  }
}
