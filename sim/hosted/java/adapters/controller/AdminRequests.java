package faultline.adapter.controller;

import com.fasterxml.jackson.databind.JsonNode;
import faultline.adapter.Json;
import java.util.AbstractMap.SimpleEntry;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.clients.admin.AlterConfigOp.OpType;
import org.apache.kafka.common.ElectionType;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.AlterPartitionReassignmentsRequestData;
import org.apache.kafka.common.message.AlterPartitionReassignmentsRequestData.ReassignablePartition;
import org.apache.kafka.common.message.AlterPartitionReassignmentsRequestData.ReassignableTopic;
import org.apache.kafka.common.message.CreatePartitionsRequestData.CreatePartitionsTopic;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableReplicaAssignment;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopic;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopicConfig;
import org.apache.kafka.common.message.ElectLeadersRequestData;
import org.apache.kafka.common.message.ListPartitionReassignmentsRequestData;
import org.apache.kafka.common.message.ListPartitionReassignmentsResponseData;
import org.apache.kafka.common.message.UpdateFeaturesRequestData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.controller.QuorumController;
import org.apache.kafka.controller.ResultOrError;
import org.apache.kafka.server.common.MetadataVersion;
import org.apache.kafka.storage.internals.log.LogConfig;

/** The requests that operators send to the controller. */
final class AdminRequests {
  private final QuorumController controller;

  AdminRequests(QuorumController controller) {
    this.controller = controller;
  }

  CompletableFuture<?> createTopics(JsonNode request) {
    var data = new CreateTopicsRequestData();
    for (JsonNode topic : request.get("topics")) {
      data.topics().add(creatable(topic));
    }
    return Release.createTopics(controller, data)
        .thenApply(
            response -> Json.map(response.topics(), topic -> Names.error(topic.errorCode())));
  }

  private static CreatableTopic creatable(JsonNode definition) {
    var topic = new CreatableTopic().setName(definition.get("topic").asText());
    for (JsonNode replicas : definition.path("assignment")) {
      var assignment =
          new CreatableReplicaAssignment()
              .setPartitionIndex(topic.assignments().size())
              .setBrokerIds(Json.ints(replicas));
      topic.assignments().add(assignment);
    }
    for (var property : definition.path("properties").properties()) {
      var config =
          new CreatableTopicConfig()
              .setName(property.getKey())
              .setValue(property.getValue().asText());
      topic.configs().add(config);
    }

    // Kafka has -1 for the default, and demands it next to an assignment. The models have 0.
    boolean isManual = !topic.assignments().isEmpty();
    int partitions = definition.get("partitions").asInt();
    short factor = definition.get("replication_factor").shortValue();
    return topic
        .setNumPartitions(isManual || partitions == 0 ? -1 : partitions)
        .setReplicationFactor(isManual || factor == 0 ? -1 : factor);
  }

  CompletableFuture<?> deleteTopic(JsonNode request) {
    String name = request.get("topic").asText();
    return controller
        .findTopicIds(Requests.CONTEXT, List.of(name))
        .thenCompose(found -> delete(found.get(name)));
  }

  private CompletableFuture<String> delete(ResultOrError<Uuid> found) {
    if (found.isError()) {
      return CompletableFuture.completedFuture(found.error().error().name());
    }
    Uuid id = found.result();
    return controller
        .deleteTopics(Requests.CONTEXT, List.of(id))
        .thenApply(results -> results.get(id).error().name());
  }

  CompletableFuture<?> createPartitions(JsonNode request) {
    var topic =
        new CreatePartitionsTopic()
            .setName(request.get("topic").asText())
            .setCount(request.get("count").asInt())
            .setAssignments(null);
    return controller
        .createPartitions(Requests.CONTEXT, List.of(topic), false)
        .thenApply(results -> Names.error(results.get(0).errorCode()));
  }

  CompletableFuture<?> alterConfigs(JsonNode request) {
    Map<String, Map.Entry<OpType, String>> changes = new TreeMap<>();
    for (var change : request.get("changes").properties()) {
      String value = change.getValue().textValue();
      changes.put(
          change.getKey(), new SimpleEntry<>(value == null ? OpType.DELETE : OpType.SET, value));
    }
    ConfigResource resource = Names.resource(request.get("resource"));
    if (resource.type() == ConfigResource.Type.TOPIC && !areValid(changes)) {
      return CompletableFuture.completedFuture(Errors.INVALID_CONFIG.name());
    }
    return Release.alterConfigs(controller, resource, changes)
        .thenApply(results -> results.get(resource).error().name());
  }

  /**
   * Checks only the changed values, since a scenario's topic may start with very small segments.
   */
  private static boolean areValid(Map<String, Map.Entry<OpType, String>> changes) {
    Map<String, String> values = new TreeMap<>();
    changes.forEach((name, change) -> values.put(name, change.getValue()));
    values.values().removeIf(Objects::isNull);
    try {
      LogConfig.configDefCopy().parse(values);
      return true;
    } catch (ConfigException e) {
      return false;
    }
  }

  CompletableFuture<?> electLeaders(JsonNode request) {
    boolean isUnclean = request.get("election").asText().equals("unclean");
    var data =
        new ElectLeadersRequestData()
            .setElectionType((isUnclean ? ElectionType.UNCLEAN : ElectionType.PREFERRED).value);
    for (JsonNode name : request.get("partitions")) {
      TopicPartition id = Names.partition(name.asText());
      var entry =
          new ElectLeadersRequestData.TopicPartitions()
              .setTopic(id.topic())
              .setPartitions(List.of(id.partition()));
      data.topicPartitions().add(entry);
    }
    return controller
        .electLeaders(Requests.CONTEXT, data)
        .thenApply(
            response ->
                Json.map(
                    response.replicaElectionResults(),
                    topic -> Names.error(topic.partitionResult().get(0).errorCode())));
  }

  CompletableFuture<?> reassign(JsonNode request) {
    var data = new AlterPartitionReassignmentsRequestData();
    for (JsonNode move : request.get("moves")) {
      TopicPartition id = Names.partition(move.get("partition").asText());
      JsonNode target = move.get("target");
      var partition =
          new ReassignablePartition()
              .setPartitionIndex(id.partition())
              .setReplicas(target.isNull() ? null : Json.ints(target));
      data.topics()
          .add(new ReassignableTopic().setName(id.topic()).setPartitions(List.of(partition)));
    }
    return controller
        .alterPartitionReassignments(Requests.CONTEXT, data)
        .thenApply(
            response ->
                Json.map(
                    response.responses(),
                    topic -> Names.error(topic.partitions().get(0).errorCode())));
  }

  CompletableFuture<?> listReassignments() {
    var all = new ListPartitionReassignmentsRequestData().setTopics(null);
    return controller
        .listPartitionReassignments(Requests.CONTEXT, all)
        .thenApply(AdminRequests::moves);
  }

  private static Map<String, Object> moves(ListPartitionReassignmentsResponseData response) {
    Map<String, Object> moves = new TreeMap<>();
    for (var topic : response.topics()) {
      for (var partition : topic.partitions()) {
        var lists =
            Map.of(
                "replicas", partition.replicas(),
                "adding", partition.addingReplicas(),
                "removing", partition.removingReplicas());
        moves.put(topic.name() + "-" + partition.partitionIndex(), lists);
      }
    }
    return moves;
  }

  CompletableFuture<?> unregister(JsonNode request) {
    return controller
        .unregisterBroker(Requests.CONTEXT, request.get("broker").asInt())
        .thenApply(done -> Errors.NONE.name());
  }

  CompletableFuture<?> finalizeUpgrade(JsonNode request) {
    // A newer release has a level that this one does not know.
    short level = Short.MAX_VALUE;
    for (MetadataVersion version : MetadataVersion.values()) {
      if (version.isProduction()
          && version.shortVersion().equals(request.get("release").asText())) {
        level = version.featureLevel();
      }
    }
    var update =
        new UpdateFeaturesRequestData.FeatureUpdateKey()
            .setFeature(MetadataVersion.FEATURE_NAME)
            .setMaxVersionLevel(level);
    var data = new UpdateFeaturesRequestData();
    data.featureUpdates().add(update);
    return controller
        .updateFeatures(Requests.CONTEXT, data)
        .thenApply(response -> Names.error(response.errorCode()));
  }
}
