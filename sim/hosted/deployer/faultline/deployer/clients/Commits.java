package faultline.deployer.clients;

import faultline.deployer.Json;
import java.util.HashMap;
import java.util.Map;
import org.apache.kafka.clients.consumer.ConsumerInterceptor;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;

/** Reports a consumer's successful commits, including automatic ones, which have no callback. */
public final class Commits implements ConsumerInterceptor<Object, Object> {
  /** Creates the interceptor. Only the consumer calls this. */
  public Commits() {}

  private static Map<TopicPartition, Long> numbers(Map<TopicPartition, OffsetAndMetadata> offsets) {
    Map<TopicPartition, Long> numbers = new HashMap<>();
    offsets.forEach((partition, offset) -> numbers.put(partition, offset.offset()));
    return numbers;
  }

  static void report(Map<TopicPartition, OffsetAndMetadata> offsets) {
    if (!offsets.isEmpty()) {
      Json.emit("committed", "offsets", numbers(offsets));
    }
  }

  @Override
  public void onCommit(Map<TopicPartition, OffsetAndMetadata> offsets) {
    report(offsets);
  }

  @Override
  public ConsumerRecords<Object, Object> onConsume(ConsumerRecords<Object, Object> records) {
    return records;
  }

  @Override
  public void configure(Map<String, ?> properties) {}

  @Override
  public void close() {}
}
