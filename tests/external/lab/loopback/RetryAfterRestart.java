import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Future;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/**
 * A restarted leader remembers only the last batch of a producer. It rejects the retry of an
 * earlier one, which the producer then writes again under a new epoch.
 */
final class RetryAfterRestart {
  private static final List<String> SENT = List.of("A", "B", "C", "D");

  public static void main(String[] args) {
    Experiment.run(RetryAfterRestart::run);
  }

  private static boolean run() throws Exception {
    var settings = Map.of("min.insync.replicas", "2", "controlled.shutdown.enable", "false");
    var cluster = new Cluster(List.of(11), List.of(1, 2), settings);
    var network = new Network();
    cluster.routeThrough(network);
    cluster.formatAndStart();

    List<String> control = read(cluster, write(cluster, network, "control", false));
    System.out.println("Without a restart, the partition holds " + control + ".");
    Experiment.require(control.equals(SENT), "the control has other records than were sent");
    List<String> stored = read(cluster, write(cluster, network, "orders", true));
    System.out.println("After a restart, the partition holds " + stored + ".");
    return stored.size() > SENT.size();
  }

  /** Writes with a default producer while the follower is away, and waits for every success. */
  private static Topic write(Cluster cluster, Network network, String name, boolean restarts)
      throws Exception {
    Topic topic = Topic.create(cluster.admin(2), name, 1, 2);
    var text = new StringSerializer();
    try (var producer = new KafkaProducer<>(cluster.clientOf(2), text, text)) {
      producer.send(new ProducerRecord<>(name, SENT.get(0))).get();
      final var away = network.hold(it -> it.api() == ApiKeys.FETCH && it.server() == 1);
      var sends = new ArrayList<Future<?>>();
      for (String value : SENT.subList(1, SENT.size())) {
        sends.add(producer.send(new ProducerRecord<>(name, value)));
        Thread.sleep(500);
      }

      Experiment.await("the shrink of the ISR", () -> topic.isr().size() == 1);
      if (restarts) {
        cluster.stop(1);
        cluster.start(1);
      }
      away.release();
      for (Future<?> send : sends) {
        send.get();
      }
    }
    return topic;
  }

  private static List<String> read(Cluster cluster, Topic topic) {
    var text = new StringDeserializer();
    var values = new ArrayList<String>();
    try (var consumer = new KafkaConsumer<>(cluster.clientOf(2), text, text)) {
      var partitions = List.of(topic.partition());
      consumer.assign(partitions);
      consumer.seekToBeginning(partitions);
      long end = consumer.endOffsets(partitions).get(topic.partition());
      for (int poll = 0; poll < 30 && values.size() < end; poll++) {
        consumer.poll(Duration.ofSeconds(1)).forEach(record -> values.add(record.value()));
      }
    }
    return values;
  }
}
