package faultline.hosted.broker;

import static faultline.adapter.Json.object;

import com.fasterxml.jackson.databind.JsonNode;
import faultline.hosted.EventLoop;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import kafka.cluster.Partition;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.server.partition.PartitionState;
import org.apache.kafka.server.partition.PendingPartitionChange;
import org.apache.kafka.server.storage.log.FetchIsolation;
import org.apache.kafka.storage.internals.log.UnifiedLog;
import scala.jdk.javaapi.CollectionConverters;

/**
 * The state of a replica that the invariants have been told. Comparing it with Kafka's yields the
 * observations. It outlives the process.
 */
final class ReplicaView {
  final TopicPartition id;

  /** Kafka's replica in the running process, once it is loaded. */
  Partition replica;

  long end;

  /** The offset up to which the log survives a power loss. */
  long synced;

  private final Object name;
  private long start;
  private long highWatermark;
  private int ledEpoch = -1;
  private int partitionEpoch;
  private PartitionState isr;

  ReplicaView(TopicPartition id) {
    this.id = id;
    name = Messages.partition(id);
  }

  /** Reports an observation about this replica. */
  void observe(String kind, Object... fields) {
    Object[] all = Arrays.copyOf(fields, fields.length + 2);
    all[fields.length] = "partition";
    all[fields.length + 1] = name;
    EventLoop.current().observe(kind, all);
  }

  void onExit() {
    replica = null;
    ledEpoch = -1;
  }

  /** Reports what recovery has left of the log. */
  void onLoaded(Partition loaded) {
    replica = loaded;
    onTruncated("recovery", -1);
    start = log().logStartOffset();
    highWatermark = log().highWatermark();
    observe("log_loaded", "log_start", start, "leo", end, "high_watermark", highWatermark);
  }

  void onTruncated(String reason, int leaderEpoch) {
    long to = log().logEndOffset();
    if (to != end || reason.equals("full")) {
      observe(
          "truncate",
          "from",
          end,
          "to",
          to,
          "high_watermark",
          highWatermark,
          "leader_epoch",
          leaderEpoch,
          "role",
          "follower",
          "reason",
          reason);
    }
    end = to;
    synced = Math.min(synced, to);
  }

  void onDeleted() {
    reportLeadership(-1);
    observe("log_deleted", "topic_id", 0);
  }

  void onAcknowledged(long baseOffset, int records, JsonNode acks) {
    report();
    observe(
        "acknowledge",
        "base_offset",
        baseOffset,
        "records",
        records,
        "acks",
        acks,
        "high_watermark",
        highWatermark,
        "maximal_isr",
        replica.partitionState().maximalIsr().size(),
        "min_isr",
        Math.min(log().config().minInSyncReplicas, replica.assignmentState().replicationFactor()));
  }

  /**
   * Reports the changes since the last call, in the order in which one operation can cause them.
   */
  void report() {
    boolean leads = replica.isLeader();
    reportLeadership(leads ? replica.getLeaderEpoch() : -1);
    if (leads && isr != replica.partitionState()) {
      reportIsr(replica.partitionState());
    }

    UnifiedLog log = log();
    String role = leads ? "leader" : "follower";
    while (end < log.logEndOffset()) {
      reportAppends(role);
    }
    if (highWatermark != log.highWatermark()) {
      highWatermark = log.highWatermark();
      observe(
          "high_watermark",
          "value",
          highWatermark,
          "leader_epoch",
          replica.getLeaderEpoch(),
          "role",
          role);
    }
    if (start != log.logStartOffset()) {
      start = log.logStartOffset();
      observe("log_start", "log_start", start);
    }
    synced = Math.min(end, Math.max(synced, log.recoveryPoint()));
  }

  private void reportLeadership(int epoch) {
    if (epoch == ledEpoch) {
      return;
    }
    if (ledEpoch >= 0) {
      observe("leader_end", "leader_epoch", ledEpoch);
    }
    if (epoch >= 0) {
      observe("leader_begin", "leader_epoch", epoch, "leo", end);
    }
    ledEpoch = epoch;
    isr = null;
  }

  private void reportIsr(PartitionState state) {
    var committed = new TreeSet<>(state.isr());
    if (isr != null && isr.isInflight()) {
      Integer stored =
          replica.getPartitionEpoch() > partitionEpoch ? replica.getPartitionEpoch() : null;
      observe("isr_change_end", "leader_epoch", ledEpoch, "isr", committed, "stored", stored);
    }
    isr = state;
    partitionEpoch = replica.getPartitionEpoch();

    Set<Integer> proposed = new TreeSet<>();
    if (state instanceof PendingPartitionChange pending) {
      proposed.addAll(pending.sentLeaderAndIsr().isr());
      observe("isr_change", "leader_epoch", ledEpoch, "isr", proposed);
    }
    observe(
        "isr_local",
        "leader_epoch",
        ledEpoch,
        "isr",
        committed,
        "maximal_isr",
        new TreeSet<>(state.maximalIsr()),
        "partition_epoch",
        partitionEpoch);
    for (int follower : proposed) {
      if (!committed.contains(follower) && replica.getReplica(follower).isDefined()) {
        long offset = replica.getReplica(follower).get().stateSnapshot().logEndOffset();
        observe(
            "isr_join",
            "leader_epoch",
            ledEpoch,
            "follower",
            follower,
            "fetch_offset",
            Math.max(0, offset));
      }
    }
  }

  /** Reads new records back from the files, so that the invariants see what Kafka stored. */
  private void reportAppends(String role) {
    try {
      for (var batch :
          Messages.batches(
              log().read(end, Integer.MAX_VALUE, FetchIsolation.LOG_END, true).records)) {
        observe(
            "append",
            "base_offset",
            batch.get("base_offset"),
            "leader_epoch",
            batch.get("leader_epoch"),
            "values",
            batch.get("values"),
            "producer",
            batch.get("producer"),
            "role",
            role);
        end = (long) batch.get("base_offset") + ((List<?>) batch.get("values")).size();
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Describes what a leader's high watermark waits for. */
  Object leaderWait() {
    Set<Integer> awaited = new TreeSet<>();
    Set<Integer> outsiders = new TreeSet<>();
    long nowMs = EventLoop.current().clock.milliseconds();
    for (var follower : CollectionConverters.asJava(replica.remoteReplicas())) {
      var state = follower.stateSnapshot();
      if (highWatermark == end || state.logEndOffset() > highWatermark) {
        continue;
      }
      if (isr.maximalIsr().contains(follower.brokerId())) {
        awaited.add(follower.brokerId());
      } else if (state.isCaughtUp(end, nowMs, replica.replicaLagTimeMaxMs())) {
        outsiders.add(follower.brokerId());
      }
    }
    return object(
        "epoch",
        ledEpoch,
        "high_watermark",
        highWatermark,
        "in_sync",
        isr.isr().size(),
        "awaited",
        awaited.isEmpty() ? outsiders : awaited,
        "is_changing_isr",
        isr.isInflight());
  }

  private UnifiedLog log() {
    return replica.localLogOrException();
  }
}
