import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.protocol.ApiKeys;

/**
 * A new coordinator answers OffsetFetch as of its high watermark, which may precede a commit that
 * the previous coordinator has acknowledged.
 */
final class OffsetsReadTooEarly {
  private static final String GROUP = "billing";

  public static void main(String[] args) {
    Experiment.run(OffsetsReadTooEarly::run);
  }

  private static boolean run() throws Exception {
    var settings = Map.of("offsets.topic.num.partitions", "1", "min.insync.replicas", "2");
    var cluster = new Cluster(List.of(11), List.of(1, 2, 3), settings);
    var network = new Network();
    cluster.routeThrough(network);
    cluster.formatAndStart();
    final Topic offsets = Topic.create(cluster.admin(2), "__consumer_offsets", 1, 2, 3);
    Topic orders = Topic.create(offsets.admin(), "orders", 2);
    commit(orders, 10).get();
    Thread.sleep(2_000);

    // Broker 2 replicates the next commit first, and does not learn that broker 3 has it too.
    var slowFollower = network.hold(it -> isFetch(it, 3, 1));
    final KafkaFuture<Void> second = commit(orders, 20);
    Thread.sleep(2_000);
    network.hold(it -> isFetch(it, 2, 1));
    slowFollower.release();
    second.get();
    Experiment.require(committed(orders) == 20, "broker 1 does not return its own commit");

    // The new leader's high watermark waits for the first fetch of broker 3.
    final var firstFetch = network.hold(it -> isFetch(it, 3, 2));
    cluster.stop(1);
    Experiment.await("the new coordinator", () -> offsets.leader() == 2);
    long early = committed(orders);
    System.out.printf("Broker 1 acknowledged offset 20, and broker 2 returned %d.%n", early);

    firstFetch.release();
    Experiment.await("the control, in which broker 3 has fetched", () -> committed(orders) == 20);
    System.out.println("Once broker 3 had fetched from it, broker 2 returned 20.");
    return early < 20;
  }

  private static boolean isFetch(Network.Message message, int follower, int leader) {
    return message.api() == ApiKeys.FETCH
        && message.client() == follower
        && message.server() == leader;
  }

  private static KafkaFuture<Void> commit(Topic topic, long offset) {
    var offsets = Map.of(topic.partition(), new OffsetAndMetadata(offset));
    return topic.admin().alterConsumerGroupOffsets(GROUP, offsets).all();
  }

  private static long committed(Topic topic) throws Exception {
    var offsets = topic.admin().listConsumerGroupOffsets(GROUP).partitionsToOffsetAndMetadata();
    return offsets.get().get(topic.partition()).offset();
  }
}
