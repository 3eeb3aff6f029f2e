package faultline.adapter.controller;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.controller.Internals;
import org.apache.kafka.metadata.BrokerRegistration;
import org.apache.kafka.metadata.PartitionRegistration;
import org.apache.kafka.metadata.Replicas;

/**
 * The brokers' log directories. A simulated heartbeat names failed replicas, and Kafka's names
 * failed directories. So a replica gets its directory only when it fails.
 */
public final class LogDirs {
  /** Directories per broker. Each failure in a controller's term takes a new one. */
  private static final int COUNT = 32;

  private final Internals kafka;
  private final Map<Integer, Integer> failures = new HashMap<>();

  LogDirs(Internals kafka) {
    this.kafka = kafka;
  }

  /** Returns a broker's directories. The first is reserved for failures before the term. */
  public static List<Uuid> of(int broker) {
    return IntStream.range(0, COUNT).mapToObj(number -> new Uuid(broker + 1, number)).toList();
  }

  /**
   * Puts the replicas that are still online into one directory, and returns it if there are any.
   */
  List<Uuid> fail(int broker, JsonNode partitions) {
    BrokerRegistration registration = kafka.brokers().get(broker);
    List<Uuid> failed = new ArrayList<>();
    for (JsonNode name : partitions) {
      TopicPartition id = Names.partition(name.asText());
      PartitionRegistration partition = kafka.partition(id);
      boolean isReplica = partition != null && Replicas.contains(partition.replicas, broker);
      if (registration == null
          || !isReplica
          || !registration.hasOnlineDir(partition.directory(broker))) {
        continue;
      }

      if (failed.isEmpty()) {
        failed.add(of(broker).get(failures.merge(broker, 1, Integer::sum)));
      }
      PartitionState state = PartitionState.of(partition);
      List<Uuid> directories = new ArrayList<>(List.of(partition.directories));
      directories.set(state.replicas().indexOf(broker), failed.get(0));
      kafka.replay(state.toRecord(kafka.topicId(id.topic()), id.partition(), directories), 0);
    }
    return failed;
  }
}
