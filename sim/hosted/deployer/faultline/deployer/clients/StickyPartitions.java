package faultline.deployer.clients;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ThreadLocalRandom;
import org.apache.kafka.common.PartitionInfo;

/**
 * Chooses the partitions of records without keys: a random one that has a leader, for one batch
 * (KIP-480) or for {@code batch.size} bytes (KIP-794).
 *
 * <p>The producer's own partitioner reveals its choice only with the acknowledgement, and the
 * history needs it with the send.
 */
final class StickyPartitions {
  private final long maxRecords;
  private final long maxNanos;
  private final Map<String, Choice> choices = new HashMap<>();

  private record Choice(int partition, long since, long records) {}

  StickyPartitions(JsonNode limits) {
    maxRecords = limits.get("records").asLong();
    maxNanos = limits.get("nanos").asLong(Long.MAX_VALUE);
  }

  int choose(String topic, List<PartitionInfo> listed) {
    long now = System.nanoTime();
    Choice choice = choices.get(topic);
    if (choice == null
        || choice.records() >= maxRecords
        || now - choice.since() > maxNanos
        || choice.partition() >= listed.size()) {
      List<PartitionInfo> led = listed.stream().filter(info -> info.leader() != null).toList();
      List<PartitionInfo> candidates = led.isEmpty() ? listed : led;
      int index = ThreadLocalRandom.current().nextInt(candidates.size());
      choice = new Choice(candidates.get(index).partition(), now, 0);
    }
    choices.put(topic, new Choice(choice.partition(), choice.since(), choice.records() + 1));
    return choice.partition();
  }
}
