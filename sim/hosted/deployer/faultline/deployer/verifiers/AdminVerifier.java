package faultline.deployer.verifiers;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.Node;

/**
 * Two threads share an admin client. They create and delete topics, and make {@link AdminCalls}.
 * Each call ends within its timeout, and a topic that was created exists until it is deleted.
 */
final class AdminVerifier extends Verifier {
  private static final int TIMEOUT_MS = 10_000;
  private static final int MAX_TOPICS = 2;

  /** A topic with records, which is never deleted. */
  private final String lasting = task.unique("lasting");

  /** The topics whose creation was acknowledged, and whose deletion nobody has asked for. */
  private final Set<String> existing = Collections.synchronizedSet(new HashSet<>());

  /** The log directories of each broker, by its id. */
  private final Map<Integer, List<String>> logDirs = new TreeMap<>();

  private Admin client;

  AdminVerifier(Task task) {
    super(task);
  }

  @Override
  void setUp() throws Exception {
    createTopic(lasting, 2, Map.of("segment.ms", "2000", "min.cleanable.dirty.ratio", "0.01"));
    List<Integer> brokers = admin.describeCluster().nodes().get().stream().map(Node::id).toList();
    var described = admin.describeLogDirs(brokers).allDescriptions().get();
    described.forEach((id, own) -> logDirs.put(id, own.keySet().stream().sorted().toList()));
  }

  @Override
  void begin() {
    int requestMs = Chance.between(500, TIMEOUT_MS);
    client =
        Admin.create(
            task.client("default.api.timeout.ms", TIMEOUT_MS, "request.timeout.ms", requestMs));
    spawn("writer", this::write);
    spawn(
        "first",
        () -> {
          Thread second = Verifiers.spawn(task.unique("second"), () -> operate("b"));
          operate("a");
          second.join();
          client.close(BRIEF);
        });
  }

  private void write() throws Exception {
    KafkaProducer<String, String> producer = producer("max.block.ms", 1_000, "client.id", lasting);
    while (isBusy()) {
      var record = new ProducerRecord<>(lasting, Chance.below(2), "key" + Chance.below(3), "");
      attempt("send", () -> producer.send(record));
      Thread.sleep(500);
    }
    producer.close(Duration.ZERO);
  }

  private void operate(String prefix) throws Exception {
    AdminCalls calls = new AdminCalls(client, lasting, logDirs);
    List<String> own = new ArrayList<>();
    for (int step = 0; isBusy(); step++) {
      String fresh = task.unique(prefix + step);
      String topic = own.isEmpty() || Chance.oneIn(2) ? lasting : Chance.among(own);
      attempt(
          "a call of the admin client",
          () -> {
            switch (Chance.below(6)) {
              case 0 -> createOrDelete(own, fresh);
              case 1 -> await(calls.onCluster());
              case 2 -> await(calls.onCoordinator(topic));
              default -> await(calls.onTopic(topic));
            }
          });
      Thread.sleep(Chance.between(50, 1_500));
    }
  }

  private void createOrDelete(List<String> own, String fresh) throws Exception {
    if (own.size() < MAX_TOPICS && Chance.oneIn(own.size() + 1)) {
      own.add(fresh);
      await(client.createTopics(List.of(new NewTopic(fresh, 1, task.replicationFactor()))).all());
      existing.add(fresh);
    } else {
      String topic = own.remove(0);
      existing.remove(topic);
      await(client.deleteTopics(List.of(topic)).all());
    }
  }

  /** Waits in several turns, so that a pause of the process is not taken for a call that hangs. */
  private void await(Future<?> result) throws ExecutionException, InterruptedException {
    for (int turn = 0; turn < 6; turn++) {
      try {
        result.get(TIMEOUT_MS, TimeUnit.MILLISECONDS);
        return;
      } catch (TimeoutException late) {
        System.err.println("A call of the admin client has outlasted its timeout");
      }
    }
    report("a call of the admin client outlasted six times its timeout", null, false);
  }

  @Override
  void checkFinally() throws Exception {
    // A broker that is cut off permanently may know nothing of the topics.
    if (admin.describeCluster().nodes().get().size() < logDirs.size()
        || !isHealthy(List.of(lasting))) {
      return;
    }
    if (!admin.listTopics().names().get().containsAll(existing)) {
      violation("a topic whose creation was acknowledged does not exist");
    }
  }
}
