import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.*;
import java.util.concurrent.Future;
import org.apache.kafka.clients.admin.*;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.*;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/**
 * Clients of brokers 1 to 4, which run in ZooKeeper mode before Kafka 4.0 and in KRaft mode from then on. Broker 4 is
 * the controller and is never faulted. The methods use only partition 0 of a topic.
 */
class Cluster extends Lab {
    static final int CONTROLLER = 4;
    static final int NO_LEADER = -1;

    final boolean kraft = !Files.exists(WORK.resolve("zk1"));
    Admin admin;
    private final Map<String, Set<String>> acknowledged = new HashMap<>();
    private int nextKey;

    static void run(Experiment<Cluster> experiment) {
        conduct(new Cluster(), experiment);
    }

    @Override
    void prepare() throws Exception {
        admin = Admin.create(client("request.timeout.ms", "2000", "default.api.timeout.ms", "20000"));
        await("the controller", () -> admin.describeCluster().controller().get() != null);
        control("start", 1, 2, 3);
        await("all brokers", () -> liveBrokers().size() == CONTROLLER);
    }

    Map<String, Object> client(String... keysAndValues) {
        var config = new HashMap<String, Object>(Map.of("bootstrap.servers", "kafka" + CONTROLLER + ":9092"));
        for (int i = 0; i < keysAndValues.length; i += 2) {
            config.put(keysAndValues[i], keysAndValues[i + 1]);
        }
        return config;
    }

    KafkaProducer<String, String> producer(String... keysAndValues) {
        return new KafkaProducer<>(client(keysAndValues), new StringSerializer(), new StringSerializer());
    }

    /** Shuts the broker down cleanly, and waits until it has exited. */
    void stop(int id) throws Exception {
        control("stop", id);
        awaitLive(id, false);
    }

    /** Pauses the broker, and waits until its session has expired. */
    void pause(int id) throws Exception {
        control("pause", id);
        awaitLive(id, false);
    }

    void awaitLive(int id, boolean live) throws Exception {
        await("broker " + id + (live ? " to join" : " to leave"), () -> liveBrokers().contains(id) == live);
    }

    private List<Integer> liveBrokers() throws Exception {
        return ids(admin.describeCluster().nodes().get());
    }

    void createTopic(String topic, List<Integer> replicas, int minIsr) throws Exception {
        var request = new NewTopic(topic, Map.of(0, replicas)).configs(Map.of("min.insync.replicas", "" + minIsr));
        admin.createTopics(List.of(request)).all().get();
        await("topic " + topic, () -> describe(topic).isr().size() == replicas.size());
    }

    void setConfig(ConfigResource.Type type, String name, String key, Object value) throws Exception {
        var operation = new AlterConfigOp(new ConfigEntry(key, value.toString()), AlterConfigOp.OpType.SET);
        admin.incrementalAlterConfigs(Map.of(new ConfigResource(type, name), List.of(operation))).all().get();
    }

    /** Describes the partition as an arbitrary live broker sees it, which can lag behind the controller. */
    TopicPartitionInfo describe(String topic) throws Exception {
        return admin.describeTopics(List.of(topic)).allTopicNames().get().get(topic).partitions().get(0);
    }

    int leader(String topic) throws Exception {
        return leader(describe(topic));
    }

    static int leader(TopicPartitionInfo partition) {
        return partition.leader() == null ? NO_LEADER : partition.leader().id();
    }

    static List<Integer> ids(Collection<Node> nodes) {
        return nodes.stream().map(Node::id).toList();
    }

    /** Returns whether the partition gets a leader within 15 s. */
    boolean getsLeader(String topic) throws Exception {
        return poll(Duration.ofSeconds(15), () -> leader(topic) != NO_LEADER);
    }

    Errors elect(ElectionType type, String topic) throws Exception {
        var partition = new TopicPartition(topic, 0);
        var error = admin.electLeaders(type, Set.of(partition)).partitions().get().get(partition);
        var result = error.map(Errors::forException).orElse(Errors.NONE);
        print("%s election: %s", type, result);
        return result;
    }

    void reassign(String topic, List<Integer> replicas) throws Exception {
        var target = Optional.of(new NewPartitionReassignment(replicas));
        admin.alterPartitionReassignments(Map.of(new TopicPartition(topic, 0), target)).all().get();
        await("the reassignment of " + topic, () -> ids(describe(topic).replicas()).equals(replicas));
    }

    /** Writes records of 1 kB with acks=all, and fails unless all are acknowledged. */
    void produce(String topic, int count) throws Exception {
        var keys = acknowledged.computeIfAbsent(topic, name -> new HashSet<>());
        try (var producer = producer("acks", "all", "request.timeout.ms", "5000", "delivery.timeout.ms", "30000")) {
            var sent = new HashMap<String, Future<?>>();
            for (int i = 0; i < count; i++) {
                String key = "" + nextKey++;
                sent.put(key, producer.send(new ProducerRecord<>(topic, 0, key, "x".repeat(1000))));
            }
            for (var record : sent.entrySet()) {
                record.getValue().get();
                keys.add(record.getKey());
            }
        }
        print("%d %s acknowledged with acks=all", count, count == 1 ? "record" : "records");
    }

    /** Makes {@link #countMissing} count only later records. */
    void forgetAcknowledged(String topic) {
        acknowledged.remove(topic);
    }

    boolean hasFullIsr(String topic) throws Exception {
        var partition = describe(topic);
        return partition.isr().size() == partition.replicas().size();
    }

    /** Waits for a full ISR, reads the whole partition, and counts the acknowledged records that it lacks. */
    int countMissing(String topic) throws Exception {
        await("a full ISR", () -> hasFullIsr(topic));
        var missing = new HashSet<>(acknowledged.get(topic));
        read(topic).forEach(record -> missing.remove(record.key()));
        print("%d of %d acknowledged records are missing", missing.size(), acknowledged.get(topic).size());
        return missing.size();
    }

    /** Reads the partition from its log start offset to its high watermark. */
    List<ConsumerRecord<String, String>> read(String topic) throws Exception {
        var records = new ArrayList<ConsumerRecord<String, String>>();
        var partition = new TopicPartition(topic, 0);
        try (var consumer = new KafkaConsumer<>(client(), new StringDeserializer(), new StringDeserializer())) {
            consumer.assign(List.of(partition));
            consumer.seekToBeginning(List.of(partition));
            long end = consumer.endOffsets(List.of(partition)).get(partition);
            await("the end of the log", () -> {
                consumer.poll(Duration.ofMillis(200)).forEach(records::add);
                return consumer.position(partition) >= end;
            });
        }
        return records;
    }

    /** Reads the partition, and prints and returns its values, separated by spaces. */
    String values(String topic) throws Exception {
        var values = String.join(" ", read(topic).stream().map(ConsumerRecord::value).toList());
        print("a new consumer reads: %s", values);
        return values;
    }

    /** Lists the broker's directories for the partition, including those that are renamed for deletion. */
    List<String> directories(int id, String topic) throws IOException {
        try (var files = Files.list(logDirectory(id))) {
            return files.map(file -> file.getFileName().toString()).filter(name -> name.startsWith(topic + "-0")).toList();
        }
    }
}
