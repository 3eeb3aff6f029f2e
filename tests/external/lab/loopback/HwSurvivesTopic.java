import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/**
 * A broker that crashes just after a topic was created again restores the high watermark of the
 * deleted topic, and serves records that are not committed.
 */
final class HwSurvivesTopic {
  public static void main(String[] args) {
    Experiment.run(HwSurvivesTopic::run);
  }

  private static boolean run() throws Exception {
    var settings = Map.of("min.insync.replicas", "2", "controlled.shutdown.enable", "false");
    var cluster = new Cluster(List.of(11), List.of(1, 2), settings);
    final Path disk = cluster.useDisks(1, 1).get(0);
    cluster.formatAndStart();
    Topic control = Topic.create(cluster.admin(1), "control", 1, 2);
    Topic orders = Topic.create(cluster.admin(1), "orders", 1, 2);
    write(cluster, control);
    write(cluster, orders);
    awaitCheckpoint(disk, "control 0 1");
    awaitCheckpoint(disk, "orders 0 1");

    // Below the min ISR, no record commits.
    cluster.stop(2);
    Experiment.await("the shrink of the ISR", () -> orders.isr().size() == 1);
    createAgain(cluster, control);
    awaitCheckpoint(disk, "control 0 0");
    createAgain(cluster, orders);
    crashAndRestart(cluster, disk);

    int afterCheckpoint = read(cluster, control);
    System.out.println("Records served after a checkpoint and a crash: " + afterCheckpoint);
    Experiment.require(afterCheckpoint == 0, "the control serves an uncommitted record");
    int served = read(cluster, orders);
    System.out.println("Records served after a crash before the checkpoint: " + served);
    return served > 0;
  }

  private static void awaitCheckpoint(Path disk, String line) throws Exception {
    Path file = disk.resolve("replication-offset-checkpoint");
    Experiment.await("the checkpoint " + line, () -> Files.readAllLines(file).contains(line));
  }

  private static void createAgain(Cluster cluster, Topic topic) throws Exception {
    var admin = topic.admin();
    admin.deleteTopics(List.of(topic.name())).all().get();
    var created = admin.createTopics(List.of(new NewTopic(topic.name(), Map.of(0, List.of(1, 2)))));
    var id = created.topicId(topic.name()).get();
    Experiment.await(
        "the new " + topic.name(),
        () -> admin.listTopics().listings().get().stream().anyMatch(it -> it.topicId().equals(id)));
    write(cluster, topic);
  }

  /** Restarts broker 1 from a copy of its live logs, since a kill would end the whole JVM. */
  private static void crashAndRestart(Cluster cluster, Path disk) throws IOException {
    Path copy = disk.resolveSibling("crashed");
    try (var files = Files.walk(disk)) {
      for (Path file : files.toList()) {
        Files.copy(file, copy.resolve(disk.relativize(file)));
      }
    }

    cluster.stop(1);
    Files.move(disk, disk.resolveSibling("stopped"));
    Files.move(copy, disk);
    cluster.start(1);
  }

  private static void write(Cluster cluster, Topic topic) throws Exception {
    var properties = cluster.clientOf(1);
    properties.put("acks", "1");
    var text = new StringSerializer();
    try (var producer = new KafkaProducer<>(properties, text, text)) {
      producer.send(new ProducerRecord<>(topic.name(), "record")).get();
    }
  }

  private static int read(Cluster cluster, Topic topic) throws Exception {
    Experiment.await("the leader of " + topic.name(), () -> topic.leader() == 1);
    var text = new StringDeserializer();
    try (var consumer = new KafkaConsumer<>(cluster.clientOf(1), text, text)) {
      consumer.assign(List.of(topic.partition()));
      consumer.seek(topic.partition(), 0);
      return consumer.poll(Duration.ofSeconds(10)).count();
    }
  }
}
