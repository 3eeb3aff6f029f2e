package faultline.adapter.replication;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Consumer;
import kafka.cluster.Partition;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.requests.DeleteRecordsRequest;
import org.apache.kafka.common.requests.ListOffsetsRequest;
import org.apache.kafka.server.common.RequestLocal;
import org.apache.kafka.server.common.TransactionVersion;
import org.apache.kafka.storage.internals.log.AppendOrigin;
import org.apache.kafka.storage.internals.log.VerificationGuard;
import scala.Option;
import scala.jdk.javaapi.CollectionConverters;

/** The parts of KafkaApis that pass writes and offset queries on to the ReplicaManager. */
public record Apis(Broker broker) {
  /** The first number of the models' internal topics. */
  private static final int FIRST_INTERNAL_TOPIC = 65_532;

  /** ListOffsetsRequest.DEBUGGING_REPLICA_ID, which followers answer too. */
  private static final int DEBUGGING_REPLICA = -2;

  /** One partition's result. An offset or epoch that it lacks is -1. */
  public record Result(Errors error, long offset, int epoch) {
    static Result failed(Errors error) {
      return new Result(error, -1, -1);
    }
  }

  /** Handles Produce. The response may come later, and with acks=0 there is none. */
  public void produce(JsonNode request, Consumer<Map<TopicPartition, Result>> respond) {
    Map<TopicPartition, Result> results = new HashMap<>();
    Map<TopicIdPartition, MemoryRecords> batches = new LinkedHashMap<>();
    for (JsonNode pair : request.get("batches")) {
      TopicPartition partition = Wire.partition(pair.get(0));
      if (broker.cache.contains(partition)) {
        batches.put(
            broker.replicas.topicIdPartition(partition),
            Wire.records(pair.get(1), Wire.Keys.EMPTY));
      } else {
        results.put(partition, Result.failed(Errors.UNKNOWN_TOPIC_OR_PARTITION));
      }
    }

    int acks = acks(request.get("acks").asText());
    long timeoutMs = request.get("timeout").asLong() / Wire.NS_PER_MS;
    append(
        batches,
        acks,
        timeoutMs,
        AppendOrigin.CLIENT,
        appended -> {
          results.putAll(appended);
          if (acks != 0) {
            respond.accept(results);
          }
        });
  }

  /** Handles one partition of Produce. The result may come later, and comes even with acks=0. */
  public void producePartition(
      JsonNode request, TopicPartition partition, MemoryRecords batch, Consumer<Result> done) {
    if (!broker.cache.contains(partition)) {
      done.accept(Result.failed(Errors.UNKNOWN_TOPIC_OR_PARTITION));
      return;
    }
    append(
        Map.of(broker.replicas.topicIdPartition(partition), batch),
        acks(request.get("acks").asText()),
        request.get("timeout").asLong() / Wire.NS_PER_MS,
        AppendOrigin.CLIENT,
        results -> done.accept(results.get(partition)));
  }

  private static int acks(String name) {
    return switch (name) {
      case "None" -> 0;
      case "Leader" -> 1;
      default -> -1;
    };
  }

  /** Appends a batch that a coordinator has written or verified, without awaiting replication. */
  public Result appendAdmitted(JsonNode partition, JsonNode batch) {
    boolean isInternal = partition.get("topic").asInt() >= FIRST_INTERNAL_TOPIC;
    boolean isMarker = batch.get("transaction").has("Marker");
    var origin = isInternal || isMarker ? AppendOrigin.COORDINATOR : AppendOrigin.CLIENT;

    TopicIdPartition id = broker.replicas.topicIdPartition(Wire.partition(partition));
    Map<TopicPartition, Result> results = new HashMap<>();
    append(Map.of(id, Wire.records(batch, Wire.Keys.EMPTY)), 1, 0, origin, results::putAll);
    return results.get(id.topicPartition());
  }

  /** Lets a leader check its high watermark, as it does after a duplicate batch. */
  public void appendNothing(TopicPartition partition) {
    TopicIdPartition id = broker.replicas.topicIdPartition(partition);
    append(Map.of(id, MemoryRecords.EMPTY), 1, 0, AppendOrigin.CLIENT, results -> {});
  }

  private void append(
      Map<TopicIdPartition, MemoryRecords> batches,
      int acks,
      long timeoutMs,
      AppendOrigin origin,
      Consumer<Map<TopicPartition, Result>> respond) {
    Map<TopicPartition, VerificationGuard> guards = Map.of();
    broker.replicas.appendRecords(
        timeoutMs,
        (short) acks,
        false,
        origin,
        CollectionConverters.asScala(batches),
        responses -> {
          Map<TopicPartition, Result> results = new HashMap<>();
          responses.forEach(
              (id, it) ->
                  results.put(id.topicPartition(), new Result(it.error, it.baseOffset, -1)));
          respond.accept(results);
          return null;
        },
        stats -> null,
        RequestLocal.noCaching(),
        CollectionConverters.asScala(guards),
        TransactionVersion.TV_1.featureLevel());
    broker.replicas.tryCompleteActions();
  }

  /** Answers one partition of OffsetsForLeaderEpoch. */
  public Result epochEnd(JsonNode query) {
    try {
      Partition partition = broker.replicas.getPartitionOrException(Wire.partitionOf(query));
      var end =
          partition.lastOffsetForLeaderEpoch(
              Wire.epoch(query.get("current_leader_epoch")),
              query.get("leader_epoch").asInt(),
              true);
      return new Result(Errors.forCode(end.errorCode()), end.endOffset(), end.leaderEpoch());
    } catch (ApiException e) {
      return Result.failed(Errors.forException(e));
    }
  }

  /** Answers one partition of ListOffsets. */
  public Result listOffset(JsonNode query) {
    String at = query.get("at").asText();
    long timestamp =
        at.equals("Earliest")
            ? ListOffsetsRequest.EARLIEST_TIMESTAMP
            : ListOffsetsRequest.LATEST_TIMESTAMP;
    var isolation =
        at.equals("LastStable") ? IsolationLevel.READ_COMMITTED : IsolationLevel.READ_UNCOMMITTED;
    try {
      var holder =
          broker.replicas.fetchOffsetForTimestamp(
              Wire.partitionOf(query),
              timestamp,
              query.hasNonNull("replica") ? Option.empty() : Option.apply(isolation),
              Wire.epoch(query.get("current_leader_epoch")),
              query.get("replica").asInt() != DEBUGGING_REPLICA);
      var found = holder.timestampAndOffsetOpt().orElseThrow();
      return new Result(Errors.NONE, found.offset, found.leaderEpoch.orElse(-1));
    } catch (ApiException e) {
      return Result.failed(Errors.forException(e));
    }
  }

  /** Applies DeleteRecords on the leader, and drops the response. */
  public void deleteRecords(JsonNode request) {
    Map<TopicPartition, Object> offsets = new LinkedHashMap<>();
    for (JsonNode pair : request.get("offsets")) {
      offsets.put(
          Wire.partition(pair.get(0)), pair.get(1).asLong(DeleteRecordsRequest.HIGH_WATERMARK));
    }
    broker.replicas.deleteRecords(0, CollectionConverters.asScala(offsets), results -> null, false);
  }
}
