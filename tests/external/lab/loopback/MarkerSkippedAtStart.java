import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import kafka.server.KafkaConfig;
import kafka.server.KafkaServer;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListOffsetsOptions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.serialization.StringSerializer;
import org.apache.kafka.common.utils.Time;
import org.apache.zookeeper.server.ServerCnxnFactory;
import org.apache.zookeeper.server.ZooKeeperServer;
import scala.Option;

/**
 * A restarted coordinator loads a decided transaction before a new controller has told it of an
 * offline partition. It takes that partition for deleted, and skips its marker.
 */
final class MarkerSkippedAtStart {
  /** The controller announces offline partitions only after it has handled all of them. */
  private static final int OTHER_PARTITIONS = 300;

  private final Path root = Files.createTempDirectory("cluster");
  private final Map<Integer, Integer> ports = new HashMap<>();
  private final Map<Integer, KafkaServer> running = new HashMap<>();
  private final ServerCnxnFactory zooKeeper =
      ServerCnxnFactory.createFactory(new InetSocketAddress(Network.HOST, 0), 10);

  private MarkerSkippedAtStart() throws Exception {
    var data = root.resolve("zookeeper").toFile();
    zooKeeper.startup(new ZooKeeperServer(data, data, 2_000));
    for (int broker : List.of(1, 2)) {
      try (var free = Network.listen()) {
        ports.put(broker, free.getLocalPort());
      }
      start(broker);
    }
  }

  public static void main(String[] args) {
    Experiment.run(() -> new MarkerSkippedAtStart().run());
  }

  private boolean run() throws Exception {
    Admin admin = Admin.create(client());
    Topic.create(admin, "__transaction_state", 1);
    var assignment = new HashMap<Integer, List<Integer>>();
    for (int partition = 0; partition < OTHER_PARTITIONS; partition++) {
      assignment.put(partition, List.of(2));
    }
    admin.createTopics(List.of(new NewTopic("others", assignment))).all().get();

    Experiment.require(!hangs(Topic.create(admin, "control", 2), false), "the control hangs");
    return hangs(Topic.create(admin, "orders", 2), true);
  }

  /** Commits a record while its broker is stopped, and returns whether it stays unreadable. */
  private boolean hangs(Topic topic, boolean restartsCoordinator) throws Exception {
    var properties = client();
    properties.put("transactional.id", topic.name());
    var text = new StringSerializer();
    try (var producer = new KafkaProducer<>(properties, text, text)) {
      producer.initTransactions();
      producer.beginTransaction();
      producer.send(new ProducerRecord<>(topic.name(), "A")).get();
      running.remove(2).shutdown();
      producer.commitTransaction();
    }
    if (restartsCoordinator) {
      running.remove(1).shutdown();
      start(1);
    }
    Thread.sleep(5_000);
    start(2);

    // This outlasts the transaction's timeout.
    boolean isReadable = Experiment.holdsWithin(80, () -> lastStableOffset(topic) > 0);
    var described = topic.admin().describeTransactions(List.of(topic.name()));
    System.out.printf(
        "%s: the transaction is %s, and the last stable offset is %d.%n",
        topic.name(), described.description(topic.name()).get().state(), lastStableOffset(topic));
    return !isReadable;
  }

  private static long lastStableOffset(Topic topic) throws Exception {
    var options = new ListOffsetsOptions(IsolationLevel.READ_COMMITTED);
    var latest = topic.admin().listOffsets(Map.of(topic.partition(), OffsetSpec.latest()), options);
    return latest.partitionResult(topic.partition()).get().offset();
  }

  private Map<String, Object> client() {
    return new HashMap<>(Map.of("bootstrap.servers", Network.HOST + ":" + ports.get(1)));
  }

  private void start(int broker) {
    var properties = new Properties();
    properties.put("broker.id", Integer.toString(broker));
    properties.put("zookeeper.connect", Network.HOST + ":" + zooKeeper.getLocalPort());
    properties.put("listeners", "PLAINTEXT://" + Network.HOST + ":" + ports.get(broker));
    properties.put("log.dirs", root.resolve("node" + broker).toString());
    properties.put("transaction.state.log.num.partitions", "1");
    var config = KafkaConfig.fromProps(properties, false);
    var server = new KafkaServer(config, Time.SYSTEM, Option.empty(), false);
    server.startup();
    running.put(broker, server);
  }
}
