package faultline.deployer.clients;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.PartitionInfo;
import org.apache.kafka.common.TopicPartition;

/**
 * Serves a producer's partitions in turn, including those that are added later. For a record
 * without a key, the turn selects only the topic.
 *
 * <p>A send blocks on a deleted topic for {@code max.block.ms}. After that timeout the topic is
 * skipped until the metadata lists it again.
 */
final class RoundRobin {
  private final Writer writer;
  private final List<TopicPartition> turns;
  private final int skewPpm;

  /** Null if records have keys. */
  private final StickyPartitions sticky;

  /** The number of partitions of each topic that the metadata has listed. */
  private final Map<String, Integer> counts = new HashMap<>();

  private final Set<TopicPartition> known;
  private final Set<String> skipped = ConcurrentHashMap.newKeySet();
  private int next;

  RoundRobin(JsonNode task, Writer writer) {
    this.writer = writer;
    this.turns = Applications.partitions(task.get("partitions"));
    this.known = new HashSet<>(turns);
    this.skewPpm = task.get("skew_ppm").asInt();
    this.sticky = task.get("sticky").isNull() ? null : new StickyPartitions(task.get("sticky"));
  }

  int size() {
    return turns.size();
  }

  /** Sends the next record. Those that the skew sends to the first partition always have a key. */
  void send() {
    boolean isHot = Applications.chance(skewPpm);
    TopicPartition turn = isHot ? turns.get(0) : nextTurn();
    String topic = turn.topic();
    if (skipped.contains(topic)) {
      return;
    }

    boolean hasKey = isHot || sticky == null;
    // Every incarnation of a topic has partition 0.
    TopicPartition fallback = new TopicPartition(topic, 0);
    if (!writer.send(fallback, listed -> choose(turn, listed, hasKey), hasKey)) {
      onMissing(topic);
    }
  }

  /** Advances past the partitions that a re-created topic no longer has. */
  private TopicPartition nextTurn() {
    while (true) {
      TopicPartition turn = turns.get(next);
      next = (next + 1) % turns.size();
      if (turn.partition() < counts.getOrDefault(turn.topic(), Integer.MAX_VALUE)) {
        return turn;
      }
    }
  }

  private int choose(TopicPartition turn, List<PartitionInfo> listed, boolean hasKey) {
    int count = Math.max(listed.size(), 1);
    Integer before = counts.put(turn.topic(), count);
    for (int number = before == null ? 0 : before; number < count; number++) {
      TopicPartition partition = new TopicPartition(turn.topic(), number);
      if (known.add(partition)) {
        turns.add(partition);
      }
    }

    if (!hasKey && !listed.isEmpty()) {
      return sticky.choose(turn.topic(), listed);
    }
    return turn.partition() < count ? turn.partition() : 0;
  }

  private void onMissing(String topic) {
    if (counts.isEmpty()) {
      // Without any metadata, the brokers may be unreachable. Another topic can tell.
      for (int i = 0; i < turns.size() && turns.get(next).topic().equals(topic); i++) {
        next = (next + 1) % turns.size();
      }
      return;
    }
    skipped.add(topic);
    Applications.start("await-" + topic, () -> awaitListing(topic));
  }

  private void awaitListing(String topic) {
    while (skipped.contains(topic)) {
      try {
        writer.producer().partitionsFor(topic);
        skipped.remove(topic);
      } catch (KafkaException | IllegalStateException error) {
        Applications.sleep(Applications.RETRY_NANOS);
      }
    }
  }
}
