package faultline.deployer.admin;

import com.fasterxml.jackson.databind.JsonNode;
import faultline.deployer.Json;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.DeletedRecords;
import org.apache.kafka.clients.admin.ListTopicsOptions;
import org.apache.kafka.clients.admin.NewPartitionReassignment;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.ElectionType;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.TopicPartitionInfo;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.NotControllerException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;

/** One request of an operator. Its responses are the variants of {@code Response} in Rust. */
final class Call {
  private final Admin admin;
  private final Deadline deadline;

  Call(Admin admin, Deadline deadline) {
    this.admin = admin;
    this.deadline = deadline;
  }

  /** Returns the response to a request, unless that fails as a whole. */
  Object send(JsonNode request)
      throws ExecutionException, InterruptedException, ReflectiveOperationException {
    String topic = request.path("topic").asText();
    return switch (request.get("api").asText()) {
      case "describe" -> describe();
      case "create_topics" -> createTopics(request.get("topics"));
      case "delete_topic" -> done(admin.deleteTopics(List.of(topic)).all());
      case "create_partitions" -> {
        NewPartitions count = NewPartitions.increaseTo(request.get("count").asInt());
        yield done(admin.createPartitions(Map.of(topic, count)).all());
      }
      case "alter_configs" -> alterConfigs(request);
      case "elect_leaders" -> electLeaders(request);
      case "reassign" -> reassign(request.get("moves"));
      case "list_reassignments" -> listReassignments();
      case "delete_records" -> deleteRecords(request);
      case "unregister_broker" -> done(admin.unregisterBroker(request.get("broker").asInt()).all());
      case "update_metadata_version" ->
          done(Features.update(admin, deadline, "metadata.version", request.get("level")));
      default -> throw new IllegalArgumentException("unknown request " + request);
    };
  }

  private Object done(Future<?> result) throws ExecutionException, InterruptedException {
    deadline.await(result);
    return Map.of("outcome", Deadline.errorName(null));
  }

  private Object describe()
      throws ExecutionException, InterruptedException, ReflectiveOperationException {
    Future<Collection<Node>> brokers = admin.describeCluster().nodes();
    Set<String> names =
        deadline.await(admin.listTopics(new ListTopicsOptions().listInternal(true)).names());

    List<Object> partitions = new ArrayList<>();
    for (var result : Topics.describe(admin, List.copyOf(names)).values()) {
      try {
        TopicDescription topic = deadline.await(result);
        topic.partitions().forEach(partition -> partitions.add(state(topic.name(), partition)));
      } catch (ExecutionException failure) {
        // A topic can be deleted after it was listed, or be unknown to the next broker.
        if (!(failure.getCause() instanceof UnknownTopicOrPartitionException)) {
          throw failure;
        }
      }
    }
    return Map.of(
        "description",
        Json.object("brokers", ids(deadline.await(brokers)), "partitions", partitions));
  }

  private static Object state(String topic, TopicPartitionInfo partition) {
    Node leader = partition.leader();
    return Json.object(
        "partition",
        new TopicPartition(topic, partition.partition()),
        "leader",
        leader == null || leader.id() < 0 ? null : leader.id(),
        "replicas",
        ids(partition.replicas()),
        "isr",
        ids(partition.isr()));
  }

  private Object createTopics(JsonNode definitions) throws InterruptedException {
    List<NewTopic> topics = new ArrayList<>();
    definitions.forEach(topic -> topics.add(Topics.definition(topic)));
    return Map.of("topics", outcomes(admin.createTopics(topics).values()));
  }

  private Object alterConfigs(JsonNode request) throws ExecutionException, InterruptedException {
    List<AlterConfigOp> changes = new ArrayList<>();
    for (JsonNode change : request.get("changes")) {
      String value = change.get(1).textValue();
      var type = value == null ? AlterConfigOp.OpType.DELETE : AlterConfigOp.OpType.SET;
      changes.add(new AlterConfigOp(new ConfigEntry(change.get(0).asText(), value), type));
    }
    JsonNode owner = request.get("resource");
    ConfigResource.Type type = ConfigResource.Type.valueOf(owner.get("type").asText());
    ConfigResource resource = new ConfigResource(type, owner.get("name").asText());
    return done(admin.incrementalAlterConfigs(Map.of(resource, changes)).all());
  }

  private Object electLeaders(JsonNode request) throws ExecutionException, InterruptedException {
    ElectionType type = ElectionType.valueOf(request.get("election").asText());
    Set<TopicPartition> partitions = new LinkedHashSet<>();
    request.get("partitions").forEach(name -> partitions.add(partition(name)));

    Map<TopicPartition, String> outcomes = new LinkedHashMap<>();
    var results = deadline.await(admin.electLeaders(type, partitions).partitions());
    for (var result : results.entrySet()) {
      Throwable error = result.getValue().orElse(null);
      // The admin client follows a new controller by itself for all other requests.
      if (error instanceof NotControllerException) {
        throw new ExecutionException(error);
      }
      outcomes.put(result.getKey(), Deadline.errorName(error));
    }
    return Map.of("partitions", outcomes);
  }

  private Object reassign(JsonNode moves) throws InterruptedException {
    Map<TopicPartition, Optional<NewPartitionReassignment>> targets = new LinkedHashMap<>();
    for (JsonNode move : moves) {
      Optional<JsonNode> target = Optional.of(move.get(1)).filter(JsonNode::isArray);
      targets.put(
          partition(move.get(0)), target.map(Topics::ids).map(NewPartitionReassignment::new));
    }
    return Map.of("partitions", outcomes(admin.alterPartitionReassignments(targets).values()));
  }

  private Object listReassignments() throws ExecutionException, InterruptedException {
    Map<TopicPartition, Object> moves = new LinkedHashMap<>();
    var listed = deadline.await(admin.listPartitionReassignments().reassignments());
    for (var entry : listed.entrySet()) {
      var move = entry.getValue();
      moves.put(
          entry.getKey(), List.of(move.replicas(), move.addingReplicas(), move.removingReplicas()));
    }
    return Map.of("reassignments", moves);
  }

  private Object deleteRecords(JsonNode request) throws InterruptedException {
    // The protocol's -1 stands for the high watermark.
    RecordsToDelete records = RecordsToDelete.beforeOffset(request.get("offset").asLong(-1));
    Map<TopicPartition, RecordsToDelete> partitions = new LinkedHashMap<>();
    request.get("partitions").forEach(name -> partitions.put(partition(name), records));

    var results = admin.deleteRecords(partitions).lowWatermarks();
    results.forEach((name, result) -> result.whenComplete((it, error) -> onDeleted(name, it)));
    return Map.of("partitions", outcomes(results));
  }

  private static void onDeleted(TopicPartition partition, DeletedRecords deleted) {
    if (deleted != null) {
      Json.emit("deleted", "partition", partition, "below", deleted.lowWatermark());
    }
  }

  private <K> Map<K, String> outcomes(Map<K, ? extends Future<?>> results)
      throws InterruptedException {
    Map<K, String> outcomes = new LinkedHashMap<>();
    for (var result : results.entrySet()) {
      outcomes.put(result.getKey(), deadline.outcome(result.getValue()));
    }
    return outcomes;
  }

  private static TopicPartition partition(JsonNode name) {
    String text = name.asText();
    int dash = text.lastIndexOf('-');
    return new TopicPartition(text.substring(0, dash), Integer.parseInt(text.substring(dash + 1)));
  }

  private static List<Integer> ids(Collection<Node> nodes) {
    return nodes.stream().map(Node::id).toList();
  }
}
