package faultline.adapter.replication;

import com.fasterxml.jackson.databind.JsonNode;
import faultline.adapter.Json;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.TimestampType;
import org.apache.kafka.common.record.internal.ControlRecordType;
import org.apache.kafka.common.record.internal.DefaultRecordBatch;
import org.apache.kafka.common.record.internal.EndTransactionMarker;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.requests.FetchRequest;
import org.apache.kafka.common.requests.FetchResponse;

/** Converts the models' identifiers, errors and batches to Kafka's. */
public final class Wire {
  public static final long NS_PER_MS = 1_000_000;

  private static final Map<String, Errors> ERRORS = new HashMap<>();
  private static final Map<Integer, String> TOPIC_NAMES = new HashMap<>();

  /** The content of the records' keys. */
  public enum Keys {
    /** Nothing, so that even the smallest batch keeps its size. */
    EMPTY,
    /** The id of the model's record, by which the invariants recognise it. */
    IDS;

    private byte[] of(JsonNode id) {
      return this == EMPTY
          ? new byte[0]
          : ByteBuffer.allocate(Long.BYTES).putLong(id.asLong()).array();
    }
  }

  private Wire() {}

  /** Returns the name of a numbered topic. Internal topics get ordinary names too. */
  public static String topicName(JsonNode number) {
    return topicName(number.asInt());
  }

  private static String topicName(int number) {
    return TOPIC_NAMES.computeIfAbsent(number, key -> "topic" + key);
  }

  /** Returns the id of one incarnation of a numbered topic. */
  public static Uuid topicId(JsonNode number, JsonNode incarnation) {
    return new Uuid(number.asLong() + 1, incarnation.asLong());
  }

  /** Converts a partition. */
  public static TopicPartition partition(JsonNode id) {
    return new TopicPartition(topicName(id.get("topic")), id.get("partition").asInt());
  }

  /** Returns the partition with an id from {@link #topicId}, even if its topic is deleted. */
  public static TopicPartition partition(Uuid topicId, int index) {
    return new TopicPartition(topicName((int) topicId.getMostSignificantBits() - 1), index);
  }

  /** Returns the partition that an item of a message is about. */
  public static TopicPartition partitionOf(JsonNode item) {
    return partition(item.get("partition"));
  }

  /** Returns the error of a message or of its item. */
  public static Errors errorOf(JsonNode item) {
    return error(item.get("error"));
  }

  /** Converts an error, which the models write in camel case. */
  public static Errors error(JsonNode code) {
    return ERRORS.computeIfAbsent(
        code.asText(),
        name -> Errors.valueOf(name.replaceAll("(?<=.)(?=[A-Z])", "_").toUpperCase(Locale.ROOT)));
  }

  /** Converts an epoch that may be absent. */
  public static Optional<Integer> epoch(JsonNode epoch) {
    return epoch.asInt(-1) < 0 ? Optional.empty() : Optional.of(epoch.asInt());
  }

  /** Converts one partition of a fetch request. */
  public static FetchRequest.PartitionData position(JsonNode item, Uuid topicId) {
    return new FetchRequest.PartitionData(
        topicId,
        item.get("fetch_offset").asLong(),
        item.get("log_start_offset").asLong(),
        item.get("max_bytes").asInt(),
        epoch(item.get("current_leader_epoch")),
        epoch(item.get("last_fetched_epoch")));
  }

  /** Converts one partition of a fetch response, for a follower. */
  public static FetchResponseData.PartitionData fetched(JsonNode item, Keys keys) {
    List<MemoryRecords> batches =
        Json.map(
            item.get("batches"),
            batch ->
                records(
                    batch,
                    keys,
                    batch.get("base_offset").asLong(),
                    batch.get("leader_epoch").asInt()));
    ByteBuffer bytes =
        ByteBuffer.allocate(batches.stream().mapToInt(MemoryRecords::sizeInBytes).sum());
    batches.forEach(batch -> bytes.put(batch.buffer()));

    return FetchResponse.partitionResponse(partitionOf(item).partition(), errorOf(item))
        .setHighWatermark(item.get("high_watermark").asLong())
        .setLogStartOffset(item.get("log_start").asLong())
        .setDivergingEpoch(diverging(item))
        .setRecords(MemoryRecords.readableRecords(bytes.flip()));
  }

  /** Returns the diverging epoch of one partition of a fetch response. */
  public static FetchResponseData.EpochEndOffset diverging(JsonNode item) {
    JsonNode end = item.path("diverging");
    return new FetchResponseData.EpochEndOffset()
        .setEpoch(end.path("epoch").asInt(-1))
        .setEndOffset(end.path("offset").asLong(-1));
  }

  /** Converts a batch as its producer sends it, without an offset or a leader epoch. */
  public static MemoryRecords records(JsonNode batch, Keys keys) {
    return records(batch, keys, 0, RecordBatch.NO_PARTITION_LEADER_EPOCH);
  }

  private static MemoryRecords records(JsonNode batch, Keys keys, long offset, int leaderEpoch) {
    long timestamp = batch.get("timestamp").asLong() / NS_PER_MS;
    JsonNode producer = batch.get("producer");
    long producerId = producer.path("id").asLong(-1);
    short epoch = (short) producer.path("epoch").asInt(-1);

    JsonNode marker = batch.get("transaction").get("Marker");
    if (marker != null) {
      boolean commits = marker.get("outcome").asText().equals("commit");
      var type = commits ? ControlRecordType.COMMIT : ControlRecordType.ABORT;
      var end = new EndTransactionMarker(type, marker.get("coordinator_epoch").asInt());
      return MemoryRecords.withEndTransactionMarker(
          offset, timestamp, leaderEpoch, producerId, epoch, end);
    }
    return MemoryRecords.withRecords(
        RecordBatch.CURRENT_MAGIC_VALUE,
        offset,
        Compression.NONE,
        TimestampType.CREATE_TIME,
        producerId,
        epoch,
        producer.path("base_sequence").asInt(-1),
        leaderEpoch,
        batch.hasNonNull("transaction"),
        padded(batch.get("values"), keys, batch.get("size").asInt(), timestamp));
  }

  /** Returns records whose batch has the model's size, since sizes decide rolls and reads. */
  private static SimpleRecord[] padded(JsonNode values, Keys keys, int size, long timestamp) {
    var records = new SimpleRecord[values.size()];
    Arrays.setAll(
        records, index -> new SimpleRecord(timestamp, keys.of(values.get(index)), new byte[0]));

    // Lengths are varints, so padding can add more than itself. Later rounds take that back.
    int padding = 0;
    for (int round = 0; round < 3; round++) {
      int missing = size - DefaultRecordBatch.sizeInBytes(Arrays.asList(records));
      if (missing == 0) {
        break;
      }
      padding = Math.max(0, padding + missing);
      records[0] = new SimpleRecord(timestamp, keys.of(values.get(0)), new byte[padding]);
    }
    return records;
  }
}
