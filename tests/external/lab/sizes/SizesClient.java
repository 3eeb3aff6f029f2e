import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewPartitionReassignment;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/** Runs each line of its input as a command on the newest topic, and answers with a number. */
final class SizesClient {
  private final String bootstrap;
  private final Admin admin;
  private String topic;
  private int partitions;
  private FutureTask<Integer> writer;
  private volatile boolean stopping;

  private SizesClient(String bootstrap) {
    this.bootstrap = bootstrap;
    admin = Admin.create(Map.of("bootstrap.servers", bootstrap));
  }

  public static void main(String[] args) throws Exception {
    var client = new SizesClient(args[0]);
    var input = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
    for (String line = input.readLine(); line != null; line = input.readLine()) {
      System.out.println(client.execute(line.split(" ")));
    }
  }

  private long execute(String[] words) throws Exception {
    switch (words[0]) {
      case "create" -> create(words[1], Integer.parseInt(words[2]), brokers(words[3]), words[4]);
      case "delete" -> admin.deleteTopics(List.of(topic)).all().get();
      case "set" -> set(ConfigResource.Type.valueOf(words[1]), words[2], words[3], words[4]);
      case "move" -> move(brokers(words[1]));
      case "write" ->
          startWriter(
              Integer.parseInt(words[1]), Integer.parseInt(words[2]), Long.parseLong(words[3]));
      case "stop-writer" -> stopping = true;
      case "await-writer" -> {
        return writer.get(5, TimeUnit.MINUTES);
      }
      case "in-sync" -> {
        return partitionsInSync(Integer.parseInt(words[1]));
      }
      default -> throw new IllegalArgumentException("unknown command " + words[0]);
    }
    return 0;
  }

  private static List<Integer> brokers(String ids) {
    return Arrays.stream(ids.split(",")).map(Integer::valueOf).toList();
  }

  private void create(String name, int count, List<Integer> replicas, String segmentBytes)
      throws Exception {
    topic = name;
    partitions = count;
    var assignment = new HashMap<Integer, List<Integer>>();
    for (int partition = 0; partition < partitions; partition++) {
      assignment.put(partition, replicas);
    }
    var request = new NewTopic(topic, assignment).configs(Map.of("segment.bytes", segmentBytes));
    admin.createTopics(List.of(request)).all().get();
  }

  private void set(ConfigResource.Type type, String name, String key, String value)
      throws Exception {
    var change = new AlterConfigOp(new ConfigEntry(key, value), AlterConfigOp.OpType.SET);
    var resource = new ConfigResource(type, name);
    admin.incrementalAlterConfigs(Map.of(resource, List.of(change))).all().get();
  }

  private void move(List<Integer> replicas) throws Exception {
    var target = Optional.of(new NewPartitionReassignment(replicas));
    var moves = new HashMap<TopicPartition, Optional<NewPartitionReassignment>>();
    for (int partition = 0; partition < partitions; partition++) {
      moves.put(new TopicPartition(topic, partition), target);
    }
    admin.alterPartitionReassignments(moves).all().get();
  }

  private long partitionsInSync(int broker) throws Exception {
    var description = admin.describeTopics(List.of(topic)).allTopicNames().get().get(topic);
    return description.partitions().stream()
        .filter(partition -> partition.isr().stream().anyMatch(node -> node.id() == broker))
        .count();
  }

  private void startWriter(int records, int recordBytes, long intervalNanos) {
    stopping = false;
    writer = new FutureTask<>(() -> write(records, recordBytes, intervalNanos));
    var thread = new Thread(writer);
    thread.setDaemon(true);
    thread.start();
  }

  /** Writes to the partitions in turn, and returns the number of records. Fails if a send does. */
  private int write(int records, int recordBytes, long intervalNanos) throws Exception {
    var value = new byte[recordBytes];
    new Random(0).nextBytes(value);
    var sends = new ArrayList<Future<?>>();
    var serializer = new ByteArraySerializer();
    Map<String, Object> properties = Map.of("bootstrap.servers", bootstrap);

    try (var producer = new KafkaProducer<>(properties, serializer, serializer)) {
      long start = System.nanoTime();
      for (int i = 0; i < records && !stopping; i++) {
        TimeUnit.NANOSECONDS.sleep(start + i * intervalNanos - System.nanoTime());
        sends.add(producer.send(new ProducerRecord<>(topic, i % partitions, null, value)));
      }
    }
    for (var send : sends) {
      send.get();
    }
    return sends.size();
  }
}
