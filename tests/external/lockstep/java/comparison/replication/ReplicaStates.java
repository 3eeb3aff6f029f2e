package faultline.lockstep.replication;

import com.fasterxml.jackson.databind.JsonNode;
import faultline.adapter.Json;
import faultline.adapter.replication.Fetcher;
import faultline.adapter.replication.SteppedBroker;
import faultline.adapter.replication.Wire;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import kafka.cluster.Partition;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.server.partition.PartitionState;
import org.apache.kafka.server.partition.PendingPartitionChange;
import org.apache.kafka.storage.internals.log.UnifiedLog;
import scala.Tuple2;

/** Compares all replicas of a broker after each step. Only changes count as decisions. */
final class ReplicaStates {
  private record Offsets(long logStart, long lastStable, long highWatermark, long logEnd) {}

  /** The {@code source} is the broker that the replica fetches from, or -1. */
  private record Role(int leader, int leaderEpoch, int source) {}

  private record Isr(
      int partitionEpoch, Set<Integer> committed, Set<Integer> maximal, Set<Integer> proposed) {}

  private record State(Offsets offsets, Role role, Isr isr) {}

  /** A replica at its last comparison. */
  private record Compared(State model, Partition partition, PartitionState isr) {
    /** A cheap test for what can change without new metadata. Kafka's ISR objects are immutable. */
    boolean hasChangedInKafka() {
      if (partition == null || model == ABSENT) {
        return false;
      }
      UnifiedLog log = partition.localLogOrException();
      return partition.partitionState() != isr
          || log.logStartOffset() != model.offsets.logStart
          || log.highWatermark() != model.offsets.highWatermark
          || log.logEndOffset() != model.offsets.logEnd;
    }
  }

  private static final State ABSENT = new State(null, null, null);
  private static final Compared UNKNOWN = new Compared(ABSENT, null, null);

  private final SteppedBroker kafka;
  private final Checks checks;
  private final Map<TopicPartition, Compared> replicas = new HashMap<>();
  private final Set<TopicPartition> throttled = new HashSet<>();
  private final List<JsonNode> acknowledged = new ArrayList<>();
  private boolean hasNewMetadata;
  private int fetchedPartitions;

  ReplicaStates(SteppedBroker kafka, Checks checks) {
    this.kafka = kafka;
    this.checks = checks;
  }

  /** Returns whether the model applies the leader's replication quota to a partition. */
  boolean isThrottled(TopicPartition partition) {
    return throttled.contains(partition);
  }

  /** Notes an acks=all success. Those for coordinators and transactions have no other check. */
  void onAcknowledged(JsonNode event) {
    acknowledged.add(event);
  }

  void onMetadata() {
    hasNewMetadata = true;
  }

  void compare(JsonNode line) throws IOException {
    for (JsonNode id : line.path("gone")) {
      update(Wire.partition(id), ABSENT);
    }
    for (JsonNode replica : line.path("changed")) {
      TopicPartition id = Wire.partitionOf(replica);
      update(id, ofModel(replica));
      if (replica.has("is_segment_closed")) {
        closeSegment(kafka.partition(id));
      }
      if (replica.has("is_throttled")) {
        throttled.add(id);
      } else {
        throttled.remove(id);
      }
    }

    // The remaining replicas must not have changed in Kafka either.
    boolean checksAll = hasNewMetadata || fetchedPartitions != kafka.fetchedPartitions();
    if (checksAll) {
      for (TopicPartition id : kafka.replicas.allPartitions().keySet()) {
        replicas.putIfAbsent(id, UNKNOWN);
      }
    }
    for (var entry : replicas.entrySet()) {
      if (checksAll || entry.getValue().hasChangedInKafka()) {
        update(entry.getKey(), entry.getValue().model);
      }
    }
    hasNewMetadata = false;
    fetchedPartitions = kafka.fetchedPartitions();
    compareAcknowledgements();
  }

  /** A rejected batch can end a segment, and Kafka is given no rejected transactional batches. */
  private void closeSegment(Partition partition) throws IOException {
    if (partition != null && partition.localLogOrException().activeSegment().size() > 0) {
      checks.adopt("a rejected transactional batch ends a segment");
      partition.localLogOrException().roll();
    }
  }

  private void update(TopicPartition id, State model) throws IOException {
    State before = replicas.getOrDefault(id, UNKNOWN).model;
    refreshAfterTruncation(id, before);
    State real = ofKafka(id);
    if (hasRoundedHighWatermark(id, model, real)) {
      checks.abandon("after a high watermark inside a batch");
    }
    compareChange("role", id, before.role, model.role, real.role);
    compareChange("ISR", id, before.isr, model.isr, real.isr);
    String kind = before == ABSENT ? "offsets of a new or loaded log" : "offsets of a log";
    compareChange(kind, id, before.offsets, model.offsets, real.offsets);

    Partition partition = kafka.partition(id);
    replicas.put(
        id, new Compared(model, partition, partition == null ? null : partition.partitionState()));
  }

  /**
   * Returns whether Kafka has moved the high watermark back to the start of its batch. Only the
   * checkpoint of an earlier log puts it inside a batch.
   */
  private boolean hasRoundedHighWatermark(TopicPartition id, State model, State real)
      throws IOException {
    if (model == ABSENT
        || real == ABSENT
        || real.offsets.highWatermark >= model.offsets.highWatermark) {
      return false;
    }
    UnifiedLog log = kafka.partition(id).localLogOrException();
    long batchStart = log.maybeConvertToOffsetMetadata(model.offsets.highWatermark).messageOffset;
    return real.offsets.highWatermark == batchStart;
  }

  /** Kafka corrects the last stable offset of a truncated log only with its next high watermark. */
  private void refreshAfterTruncation(TopicPartition id, State before) {
    Partition partition = kafka.partition(id);
    if (partition == null || before == ABSENT) {
      return;
    }

    UnifiedLog log = partition.localLogOrException();
    if (log.logEndOffset() < before.offsets.logEnd) {
      checks.adopt("the last stable offset follows a truncation at once");
      try {
        log.updateHighWatermark(log.highWatermark());
      } catch (IOException error) {
        throw new UncheckedIOException(error);
      }
    }
  }

  private void compareChange(
      String kind, TopicPartition id, Object before, Object after, Object real) {
    if (!Objects.equals(after, before) || !Objects.equals(after, real)) {
      checks.compare(kind, id, after, real);
    }
  }

  private void compareAcknowledgements() {
    for (JsonNode event : acknowledged) {
      Partition partition = kafka.partition(Wire.partitionOf(event));
      var verdict = partition.checkEnoughReplicasReachOffset(event.get("end").asLong());
      checks.compare("acknowledgement", event, new Tuple2<>(true, Errors.NONE), verdict);
    }
    acknowledged.clear();
  }

  private static State ofModel(JsonNode replica) {
    return new State(
        new Offsets(
            replica.get("log_start").asLong(),
            replica.get("last_stable").asLong(),
            replica.get("high_watermark").asLong(),
            replica.get("log_end").asLong()),
        new Role(
            replica.get("leader").asInt(-1),
            replica.get("leader_epoch").asInt(),
            replica.path("source").asInt(-1)),
        new Isr(
            replica.get("partition_epoch").asInt(),
            brokers(replica.path("isr")),
            brokers(replica.path("maximal_isr")),
            brokers(replica.path("proposed_isr"))));
  }

  private static Set<Integer> brokers(JsonNode ids) {
    return new HashSet<>(Json.ints(ids));
  }

  private State ofKafka(TopicPartition id) {
    Partition partition = kafka.partition(id);
    if (partition == null) {
      return ABSENT;
    }
    UnifiedLog log = partition.localLogOrException();
    Fetcher fetcher = kafka.fetcherOf(id);
    int source = fetcher == null ? -1 : fetcher.leader().brokerEndPoint().id();
    PartitionState isr = partition.partitionState();
    Set<Integer> proposed =
        isr instanceof PendingPartitionChange pending
            ? new HashSet<>(pending.sentLeaderAndIsr().isr())
            : Set.of();
    return new State(
        new Offsets(
            log.logStartOffset(), log.lastStableOffset(), log.highWatermark(), log.logEndOffset()),
        new Role((int) partition.leaderReplicaIdOpt().get(), partition.getLeaderEpoch(), source),
        new Isr(partition.getPartitionEpoch(), isr.isr(), isr.maximalIsr(), proposed));
  }
}
