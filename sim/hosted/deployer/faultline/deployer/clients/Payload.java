package faultline.deployer.clients;

import com.fasterxml.jackson.databind.JsonNode;
import java.nio.ByteBuffer;
import java.util.concurrent.ThreadLocalRandom;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.header.Header;

/**
 * The content of a record. Its id is in the first 8 bytes of the value, or in a tombstone's header.
 *
 * @param id the id, which is unique within the run
 * @param key the key as a number; null if the record has none
 * @param size the bytes of the value; 0 for a tombstone
 */
record Payload(long id, Long key, int size) {
  private static final String ID_HEADER = "id";

  /** Creates a record as {@code record.keys} and {@code record.tombstone.ratio} prescribe. */
  static Payload of(long id, boolean hasKey, JsonNode task) {
    int size = Math.max(task.get("record_size").asInt(), Long.BYTES);
    JsonNode keys = task.get("record_keys");
    if (keys.isNull()) {
      return new Payload(id, hasKey ? Long.valueOf(id) : null, size);
    }
    if (keys.asLong() == 0) {
      return new Payload(id, null, size);
    }

    long key = ThreadLocalRandom.current().nextLong(keys.asLong());
    boolean isTombstone = Applications.chance(task.get("tombstone_ppm").asInt());
    return new Payload(id, key, isTombstone ? 0 : size);
  }

  /** Returns the id of a record that a consumer has read. */
  static long idOf(ConsumerRecord<byte[], byte[]> record) {
    Header header = record.headers().lastHeader(ID_HEADER);
    byte[] bytes = record.value() == null && header != null ? header.value() : record.value();
    if (bytes == null || bytes.length < Long.BYTES) {
      throw new UnsupportedOperationException("no application wrote " + record);
    }
    return ByteBuffer.wrap(bytes).getLong();
  }

  boolean isTombstone() {
    return size == 0;
  }

  ProducerRecord<byte[], byte[]> toRecord(TopicPartition partition) {
    ProducerRecord<byte[], byte[]> record =
        new ProducerRecord<>(
            partition.topic(),
            partition.partition(),
            key == null ? null : bytes(key, Long.BYTES),
            isTombstone() ? null : bytes(id, size));
    if (isTombstone()) {
      record.headers().add(ID_HEADER, bytes(id, Long.BYTES));
    }
    return record;
  }

  private static byte[] bytes(long number, int length) {
    return ByteBuffer.allocate(length).putLong(number).array();
  }
}
