import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/** The load of {@code three-brokers.yaml} on real brokers: {@code Load BOOTSTRAP}. */
public final class Load {
  private static final int RECORDS = 6_000;

  private Load() {}

  /** Writes 10 records per second for at most ten minutes, and prints a line for each one read. */
  public static void main(String[] arguments) throws InterruptedException {
    Map<String, Object> writer = Map.of("bootstrap.servers", arguments[0]);
    Map<String, Object> reader = Map.of("bootstrap.servers", arguments[0], "group.id", "readers");
    var bytes = new ByteArrayDeserializer();
    try (var producer =
            new KafkaProducer<>(writer, new ByteArraySerializer(), new ByteArraySerializer());
        var consumer = new KafkaConsumer<>(reader, bytes, bytes)) {
      consumer.subscribe(List.of("topic-0"));
      for (int i = 0; i < RECORDS; i++) {
        producer.send(new ProducerRecord<>("topic-0", i % 3, null, new byte[1_000]));
        Thread.sleep(100);
        consumer.poll(Duration.ZERO).forEach(record -> System.out.println(record.offset()));
      }
    }
  }
}
