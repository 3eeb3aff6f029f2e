import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.serialization.StringDeserializer;

/** A KIP-848 group gets no assignment while its last one is dated after the coordinator's clock. */
final class AssignmentOnWallClock {
  public static void main(String[] args) {
    Experiment.run(AssignmentOnWallClock::run);
  }

  private static boolean run() throws Exception {
    var cluster = new Cluster(List.of(11), List.of(1), Map.of("offsets.topic.num.partitions", "1"));
    cluster.formatAndStart();
    var admin = cluster.admin(1);
    Topic.create(admin, "__consumer_offsets", 1);
    Topic.create(admin, "orders", 1);

    final var control = join(cluster, "control");
    Experiment.require(isAssigned(control, 30), "no assignment with the right clock");
    // See step_clock.c.
    Path ahead = Files.createFile(Path.of(System.getenv("CLOCK_AHEAD")));
    var billing = join(cluster, "billing");
    Experiment.require(isAssigned(billing, 30), "no assignment with the clock ahead");

    Files.delete(ahead);
    System.out.println("The clock has stepped back by 10 minutes.");
    Experiment.require(takesOver(cluster, "control", control), "the control got no assignment");
    return !takesOver(cluster, "billing", billing);
  }

  /** Replaces a member. The two overlap, because an empty group forgets its last assignment. */
  private static boolean takesOver(Cluster cluster, String group, KafkaConsumer<?, ?> previous)
      throws Exception {
    var next = join(cluster, group);
    isAssigned(next, 3);
    previous.close();
    boolean isAssigned = isAssigned(next, 60);
    System.out.printf("The new member of %s got the partition: %b%n", group, isAssigned);
    return isAssigned;
  }

  private static KafkaConsumer<?, ?> join(Cluster cluster, String group) {
    var properties = cluster.clientOf(1);
    properties.putAll(
        Map.of("group.id", group, "group.protocol", "consumer", "enable.auto.commit", "false"));
    var text = new StringDeserializer();
    var consumer = new KafkaConsumer<>(properties, text, text);
    consumer.subscribe(List.of("orders"));
    return consumer;
  }

  private static boolean isAssigned(KafkaConsumer<?, ?> consumer, int seconds) throws Exception {
    return Experiment.holdsWithin(
        seconds,
        () -> {
          consumer.poll(Duration.ZERO);
          return !consumer.assignment().isEmpty();
        });
  }
}
