package faultline.hosted.broker;

import static faultline.adapter.Json.object;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.IntNode;
import faultline.adapter.Json;
import faultline.adapter.replication.Apis;
import faultline.adapter.replication.Wire;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.ClientResponse;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.FileRecords;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.record.internal.Records;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.FetchRequest;
import org.apache.kafka.common.requests.FetchResponse;
import org.apache.kafka.common.requests.RequestHeader;

/**
 * Converts Kafka's identifiers, errors and batches to the models'. {@link Wire} does the opposite.
 */
final class Messages {
  private Messages() {}

  static int topic(TopicPartition id) {
    return Integer.parseInt(id.topic().substring("topic".length()));
  }

  static Object partition(TopicPartition id) {
    return object("topic", topic(id), "partition", id.partition());
  }

  static Object partition(Uuid topicId, int index) {
    return partition(Wire.partition(topicId, index));
  }

  /** Returns the id of a partition's topic. A hosted run deletes no topic, so it is the first. */
  static Uuid topicId(JsonNode partition) {
    return Wire.topicId(partition.get("topic"), IntNode.valueOf(0));
  }

  /** Returns a number, or null for Kafka's -1. */
  static Long optional(long number) {
    return number < 0 ? null : number;
  }

  static Object offset(JsonNode partition, Apis.Result result) {
    return object(
        "partition",
        partition,
        "error",
        result.error().name(),
        "offset",
        result.offset(),
        "epoch",
        result.epoch());
  }

  /** Reads the complete batches of a part of a log, with one system call. */
  static List<Map<Object, Object>> batches(Records records) {
    if (records.sizeInBytes() == 0) {
      return List.of();
    }
    ByteBuffer bytes = ByteBuffer.allocate(records.sizeInBytes());
    try {
      ((FileRecords) records).readInto(bytes, 0);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return Json.map(MemoryRecords.readableRecords(bytes).batches(), Messages::batch);
  }

  private static Map<Object, Object> batch(RecordBatch batch) {
    Object producer =
        batch.hasProducerId()
            ? object(
                "id",
                batch.producerId(),
                "epoch",
                batch.producerEpoch(),
                "base_sequence",
                batch.baseSequence())
            : null;
    return object(
        "base_offset",
        batch.baseOffset(),
        "leader_epoch",
        batch.partitionLeaderEpoch(),
        "producer",
        producer,
        "values",
        Json.map(batch, record -> record.key().getLong()),
        "size",
        batch.sizeInBytes(),
        "timestamp",
        batch.maxTimestamp() * Wire.NS_PER_MS);
  }

  static Object fetched(
      TopicPartition id, FetchResponseData.PartitionData read, boolean readsCommitted) {
    var fields =
        object(
            "partition",
            partition(id),
            "error",
            Errors.forCode(read.errorCode()).name(),
            "high_watermark",
            Math.max(0, read.highWatermark()),
            "log_start",
            Math.max(0, read.logStartOffset()),
            "batches",
            batches(FetchResponse.recordsOrFail(read)));
    if (FetchResponse.isDivergingEpoch(read)) {
      fields.put(
          "diverging",
          object(
              "epoch", read.divergingEpoch().epoch(), "offset", read.divergingEpoch().endOffset()));
    }
    if (FetchResponse.isPreferredReplica(read)) {
      fields.put("preferred", read.preferredReadReplica());
    }
    if (readsCommitted) {
      fields.put("last_stable", optional(read.lastStableOffset()));
    }
    return fields;
  }

  /** Converts a follower's fetch. */
  static Object fetch(FetchRequest request) {
    List<Object> partitions = new ArrayList<>();
    for (var topic : request.data().topics()) {
      for (var position : topic.partitions()) {
        partitions.add(
            object(
                "partition",
                partition(topic.topicId(), position.partition()),
                "topic_id",
                topic.topicId().getLeastSignificantBits(),
                "current_leader_epoch",
                optional(position.currentLeaderEpoch()),
                "fetch_offset",
                position.fetchOffset(),
                "last_fetched_epoch",
                optional(position.lastFetchedEpoch()),
                "log_start_offset",
                position.logStartOffset(),
                "max_bytes",
                position.partitionMaxBytes()));
      }
    }
    List<Object> forgotten = new ArrayList<>();
    for (var topic : request.data().forgottenTopicsData()) {
      topic.partitions().forEach(index -> forgotten.add(partition(topic.topicId(), index)));
    }
    return object(
        "replica",
        request.replicaId(),
        "replica_epoch",
        optional(request.replicaEpoch()),
        "max_wait",
        request.maxWait() * Wire.NS_PER_MS,
        "min_bytes",
        request.minBytes(),
        "max_bytes",
        request.maxBytes(),
        "session",
        object("id", request.metadata().sessionId(), "epoch", request.metadata().epoch()),
        "partitions",
        partitions,
        "forgotten",
        forgotten);
  }

  /** Wraps a response as NetworkClient returns it. */
  static ClientResponse received(AbstractRequest request, AbstractResponse response) {
    return new ClientResponse(
        new RequestHeader(request.apiKey(), request.version(), "", 0),
        null,
        "",
        0,
        0,
        false,
        null,
        null,
        response);
  }
}
