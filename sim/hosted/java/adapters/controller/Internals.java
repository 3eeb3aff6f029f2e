package org.apache.kafka.controller;

import faultline.adapter.Fields;
import faultline.adapter.controller.ManualEventQueue;
import faultline.adapter.controller.Names;
import faultline.adapter.controller.PartitionState;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.metadata.BrokerRegistration;
import org.apache.kafka.metadata.PartitionRegistration;

/** Access to the state of a controller, which Kafka keeps within its package. */
public record Internals(QuorumController controller) {
  /** Returns the queue on which the controller does all its work. */
  public ManualEventQueue queue() {
    return Fields.get(controller, "queue");
  }

  /** Returns the registered brokers. */
  public Map<Integer, BrokerRegistration> brokers() {
    return controller.clusterControl().brokerRegistrations();
  }

  /** Returns a topic's id, or {@link Names#UNKNOWN_TOPIC}. */
  public Uuid topicId(String name) {
    return Objects.requireNonNullElse(
        controller.replicationControl().getTopicId(name), Names.UNKNOWN_TOPIC);
  }

  /** Returns a partition, or null. */
  public PartitionRegistration partition(TopicPartition id) {
    return controller.replicationControl().getPartition(topicId(id.topic()), id.partition());
  }

  /** Returns all partitions, with the changes that are not committed yet. */
  public Map<TopicPartition, PartitionState> partitions() {
    Map<String, Uuid> topics = Fields.get(controller.replicationControl(), "topicsByName");
    Map<TopicPartition, PartitionState> all = new HashMap<>();
    for (String topic : topics.keySet()) {
      var id = new TopicPartition(topic, 0);
      while (partition(id) != null) {
        all.put(id, PartitionState.of(partition(id)));
        id = new TopicPartition(topic, id.partition() + 1);
      }
    }
    return all;
  }

  /** Returns the controller's own table of each session's last heartbeat, in nanoseconds. */
  public Map<BrokerIdAndEpoch, Long> sessions() {
    return Fields.get(controller.clusterControl().heartbeatManager().tracker(), "contactTimes");
  }

  /** Returns the sessions that the controller considers expired. */
  public List<BrokerIdAndEpoch> expiredSessions() {
    var tracker = controller.clusterControl().heartbeatManager().tracker();
    return sessions().keySet().stream().filter(id -> !tracker.hasValidSession(id)).toList();
  }

  /** Lists a broker in the index of ELRs, without changing the partition. */
  public void indexAsEligible(int broker, Uuid topic, int partition) {
    BrokersToElrs index = Fields.get(controller.replicationControl(), "brokersToElrs");
    index.update(topic, partition, null, new int[] {broker});
  }

  /** Sets the offset that the controller expects for its next record. */
  public void setNextOffset(long offset) {
    Fields.set(Fields.get(controller, "offsetControl"), "nextWriteOffset", offset);
  }

  /** Applies a record to the controller's state, without writing it. */
  public void replay(ApiMessage record, long offset) {
    try {
      var replay =
          QuorumController.class.getDeclaredMethod(
              "replay", ApiMessage.class, Optional.class, long.class);
      replay.setAccessible(true);
      replay.invoke(controller, record, Optional.empty(), offset);
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException(e);
    }
  }
}
