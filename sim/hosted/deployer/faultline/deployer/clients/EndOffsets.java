package faultline.deployer.clients;

import com.fasterxml.jackson.databind.JsonNode;
import faultline.deployer.Json;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.consumer.ConsumerConfig;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.PartitionInfo;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;

/**
 * Queries end offsets periodically, as a lag monitor does, and during the final read. It has its
 * own consumer, because a query blocks its thread.
 */
final class EndOffsets {
  private static final Duration TIMEOUT = Duration.ofSeconds(5);
  private static final long FINAL_INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

  private final JsonNode task;
  private final Set<TopicPartition> partitions;
  private volatile boolean isFinal;
  private boolean hasStarted;

  EndOffsets(JsonNode task) {
    this.task = task;
    this.partitions = new HashSet<>(Applications.partitions(task.get("partitions")));
  }

  /** Begins the periodic queries, if the scenario has any. */
  void start() {
    if (!task.get("end_offsets_every_ns").isNull()) {
      startThread();
    }
  }

  void beginFinalRead() {
    isFinal = true;
    startThread();
  }

  private synchronized void startThread() {
    if (!hasStarted) {
      hasStarted = true;
      Applications.start("end-offsets", this::run);
    }
  }

  private void run() {
    Properties properties =
        Applications.known(task.get("properties"), ConsumerConfig.configNames());
    properties.keySet().removeIf(name -> name.toString().startsWith("group."));
    properties.put(ConsumerConfig.ENABLE_AUTO_COMMIT_CONFIG, "false");
    // An open transaction holds the last stable offset below records that are committed.
    properties.put(ConsumerConfig.ISOLATION_LEVEL_CONFIG, "read_uncommitted");
    properties.merge(ConsumerConfig.CLIENT_ID_CONFIG, "-end-offsets", (id, end) -> "" + id + end);
    KafkaConsumer<byte[], byte[]> consumer =
        new KafkaConsumer<>(properties, new ByteArrayDeserializer(), new ByteArrayDeserializer());
    // The consumer warns of each end offset of a partition that is not assigned. It never polls.
    consumer.assign(partitions);

    long interval = task.get("end_offsets_every_ns").asLong();
    while (true) {
      long dueAt = System.nanoTime() + interval;
      while (!isFinal && dueAt - System.nanoTime() > 0) {
        Applications.sleep(Math.min(dueAt - System.nanoTime(), FINAL_INTERVAL_NANOS));
      }
      query(consumer);
      if (isFinal) {
        Applications.sleep(FINAL_INTERVAL_NANOS);
      }
    }
  }

  private void query(KafkaConsumer<byte[], byte[]> consumer) {
    boolean beganInFinalRead = isFinal;
    try {
      // One partition without a leader would fail the query for all.
      List<TopicPartition> led = new ArrayList<>();
      Map<String, List<PartitionInfo>> topics = consumer.listTopics(TIMEOUT);
      for (PartitionInfo info : topics.values().stream().flatMap(List::stream).toList()) {
        TopicPartition partition = new TopicPartition(info.topic(), info.partition());
        if (info.leader() != null && partitions.contains(partition)) {
          led.add(partition);
        }
      }
      Map<TopicPartition, Long> ends = consumer.endOffsets(led, TIMEOUT);
      Json.emit("ends", "offsets", ends, "is_final", beganInFinalRead);
    } catch (KafkaException error) {
      System.err.println("The query of end offsets failed: " + error);
    }
  }
}
