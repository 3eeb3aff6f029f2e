package faultline.deployer.admin;

import com.fasterxml.jackson.databind.JsonNode;
import faultline.deployer.Json;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.DescribeTopicsResult;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.errors.InvalidReplicaAssignmentException;
import org.apache.kafka.common.errors.InvalidReplicationFactorException;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.errors.TopicExistsException;
import org.apache.kafka.common.errors.UnknownServerException;

/** Creates the scenario's topics once all initial brokers are live. */
final class Topics {
  /** Partitions per request. A KRaft controller refuses more than 10,000 records at once. */
  private static final int BATCH_PARTITIONS = 2_000;

  /** Attempts after which an error counts although a change of the cluster could explain it. */
  private static final int MAX_DOUBTFUL_ATTEMPTS = 20;

  private final Properties client;
  private final int brokers;
  private final Map<String, JsonNode> missing = new LinkedHashMap<>();
  private final Map<String, Integer> doubtfulAttempts = new TreeMap<>();

  Topics(Properties client, JsonNode config) {
    this.client = client;
    brokers = config.get("brokers").asInt();
    config.get("topics").forEach(topic -> missing.put(topic.get("name").asText(), topic));
  }

  /** Retries until every topic exists or has been rejected. */
  void create() throws InterruptedException, ReflectiveOperationException {
    Admin admin = Admin.create(client);
    while (!missing.isEmpty()) {
      int before = missing.size();
      if (hasAllBrokers(admin)) {
        createBatch(admin);
      }
      if (missing.size() == before) {
        Thread.sleep(Deadline.RETRY_BACKOFF_MS);
      }
    }
    Json.emit("created");
    Requests.close(admin);
  }

  private boolean hasAllBrokers(Admin admin) throws InterruptedException {
    try {
      return admin.describeCluster().nodes().get().size() >= brokers;
    } catch (ExecutionException failure) {
      System.err.println("Waiting for the brokers: " + failure.getCause());
      return false;
    }
  }

  private void createBatch(Admin admin) throws InterruptedException, ReflectiveOperationException {
    List<NewTopic> batch = new ArrayList<>();
    int partitions = 0;
    for (JsonNode topic : missing.values()) {
      partitions += topic.get("partitions").asInt();
      if (partitions > BATCH_PARTITIONS && !batch.isEmpty()) {
        break;
      }
      batch.add(definition(topic));
    }

    Map<String, KafkaFuture<Void>> results = admin.createTopics(batch).values();
    for (NewTopic topic : batch) {
      try {
        results.get(topic.name()).get();
        missing.remove(topic.name());
      } catch (ExecutionException failure) {
        onFailure(admin, topic.name(), failure.getCause());
      }
    }
  }

  private void onFailure(Admin admin, String name, Throwable error)
      throws InterruptedException, ReflectiveOperationException {
    System.err.println("Cannot create " + name + ": " + error);
    if (error instanceof TopicExistsException) {
      checkExisting(admin, name);
      return;
    }

    // The controller may have lost a broker that is still listed, or its ZooKeeper session.
    boolean isDoubtful =
        error instanceof InvalidReplicationFactorException
            || error instanceof InvalidReplicaAssignmentException
            || error instanceof UnknownServerException;
    if (error instanceof RetriableException
        || isDoubtful && doubtfulAttempts.merge(name, 1, Integer::sum) < MAX_DOUBTFUL_ATTEMPTS) {
      return;
    }
    reject(name, error.toString());
  }

  /** Accepts the topic of an earlier attempt, but not one that has the brokers' defaults. */
  private void checkExisting(Admin admin, String name)
      throws InterruptedException, ReflectiveOperationException {
    try {
      int actual = describe(admin, List.of(name)).get(name).get().partitions().size();
      int wanted = missing.get(name).get("partitions").asInt();
      if (actual == wanted) {
        missing.remove(name);
      } else {
        reject(name, "it already exists, with " + actual + " instead of " + wanted + " partitions");
      }
    } catch (ExecutionException failure) {
      System.err.println("Cannot describe " + name + " yet: " + failure.getCause());
    }
  }

  private void reject(String name, String why) {
    Json.emit("rejected", "topic", name, "why", why);
    missing.remove(name);
  }

  /** Converts the definition of a topic. */
  static NewTopic definition(JsonNode topic) {
    Map<Integer, List<Integer>> assignment = new TreeMap<>();
    topic.get("assignment").forEach(replicas -> assignment.put(assignment.size(), ids(replicas)));
    Map<String, String> configs = new TreeMap<>();
    Json.properties(topic.get("properties"))
        .forEach((name, value) -> configs.put((String) name, (String) value));

    String name = topic.get("name").asText();
    if (!assignment.isEmpty()) {
      return new NewTopic(name, assignment).configs(configs);
    }
    short factor = topic.get("replication_factor").shortValue();
    return new NewTopic(name, topic.get("partitions").asInt(), factor).configs(configs);
  }

  /** Converts a list of brokers. */
  static List<Integer> ids(JsonNode brokers) {
    List<Integer> ids = new ArrayList<>();
    brokers.forEach(id -> ids.add(id.asInt()));
    return ids;
  }

  /** Describes topics. Kafka 3.1 renamed the method that returns the results. */
  @SuppressWarnings("unchecked")
  static Map<String, KafkaFuture<TopicDescription>> describe(Admin admin, List<String> names)
      throws ReflectiveOperationException {
    DescribeTopicsResult result = admin.describeTopics(names);
    Object values;
    try {
      values = DescribeTopicsResult.class.getMethod("topicNameValues").invoke(result);
    } catch (NoSuchMethodException older) {
      values = DescribeTopicsResult.class.getMethod("values").invoke(result);
    }
    return (Map<String, KafkaFuture<TopicDescription>>) values;
  }
}
