import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.errors.UnknownMemberIdException;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.serialization.StringDeserializer;

/**
 * The write that expires a KIP-848 member times out. Its retry expires the member again, although
 * it has rejoined meanwhile.
 */
record ExpiryRetryEndsSession(Network network, Admin admin, KafkaConsumer<?, ?> consumer) {
  private static final String GROUP = "billing";
  private static final Map<String, String> SETTINGS =
      Map.of(
          "offsets.topic.num.partitions", "1",
          "group.consumer.session.timeout.ms", "10000",
          "group.consumer.min.session.timeout.ms", "10000",
          // Frequent heartbeats make the time of the expiry predictable.
          "group.consumer.heartbeat.interval.ms", "300",
          "group.consumer.min.heartbeat.interval.ms", "300");

  public static void main(String[] args) {
    Experiment.run(ExpiryRetryEndsSession::run);
  }

  private static boolean run() throws Exception {
    var cluster = new Cluster(List.of(11), List.of(1, 2), SETTINGS);
    var network = new Network();
    cluster.routeThrough(network);
    cluster.formatAndStart();
    var admin = cluster.admin(1);
    Topic.create(admin, "__consumer_offsets", 1, 2);
    Topic.create(admin, "orders", 1);

    var properties = cluster.clientOf(1);
    properties.putAll(
        Map.of("group.id", GROUP, "group.protocol", "consumer", "enable.auto.commit", "false"));
    var text = new StringDeserializer();
    var consumer = new KafkaConsumer<>(properties, text, text);
    consumer.subscribe(List.of("orders"));

    var experiment = new ExpiryRetryEndsSession(network, admin, consumer);
    experiment.settle();
    // A coordinator's write times out after 5 s, and is retried 0.5 s later.
    Experiment.require(experiment.expiries(3_500) == 1, "the control did not expire once");
    return experiment.expiries(6_500) > 1;
  }

  /** Lets the session expire once, with a write of this length, and counts the expiries. */
  private int expiries(int writeMillis) throws Exception {
    final int before = groupEpoch();
    final var replication =
        network.hold(it -> it.api() == ApiKeys.FETCH && it.client() == 2 && it.server() == 1);
    var heartbeats = network.hold(it -> it.api() == ApiKeys.CONSUMER_GROUP_HEARTBEAT);

    // The member rejoins 2 s after its expiry.
    poll(12_000);
    heartbeats.release();
    poll(writeMillis - 2_000);
    replication.release();
    settle();

    // Each expiry and each join raises the group's epoch.
    int expiries = (groupEpoch() - before) / 2;
    System.out.printf("Expiries with a write of %d ms: %d%n", writeMillis, expiries);
    return expiries;
  }

  private void settle() throws Exception {
    Experiment.await(
        "the assignment",
        () -> {
          poll(4_000);
          return !consumer.assignment().isEmpty();
        });
  }

  /** Polls the empty topic. The consumer rejoins only while it is polled. */
  private void poll(int millis) {
    long end = System.nanoTime() + Duration.ofMillis(millis).toNanos();
    while (System.nanoTime() < end) {
      try {
        consumer.poll(Duration.ofMillis(50));
      } catch (UnknownMemberIdException e) {
        // The consumer has fetched its offsets before a heartbeat told it of the second expiry.
        System.out.println("poll threw " + e);
      }
    }
  }

  private int groupEpoch() throws Exception {
    var groups = admin.describeConsumerGroups(List.of(GROUP)).all().get();
    return groups.get(GROUP).groupEpoch().orElseThrow();
  }
}
