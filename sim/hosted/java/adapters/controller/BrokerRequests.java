package faultline.adapter.controller;

import com.fasterxml.jackson.databind.JsonNode;
import faultline.adapter.Json;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.AllocateProducerIdsRequestData;
import org.apache.kafka.common.message.AlterPartitionRequestData;
import org.apache.kafka.common.message.AlterPartitionResponseData;
import org.apache.kafka.common.message.BrokerHeartbeatRequestData;
import org.apache.kafka.common.message.BrokerRegistrationRequestData;
import org.apache.kafka.controller.Internals;
import org.apache.kafka.controller.QuorumController;
import org.apache.kafka.controller.QuorumFeatures;

/** The requests that brokers send to the controller. */
final class BrokerRequests {
  private final QuorumController controller;
  private final Internals kafka;
  private final LogDirs logDirs;

  BrokerRequests(QuorumController controller) {
    this.controller = controller;
    kafka = new Internals(controller);
    logDirs = new LogDirs(kafka);
  }

  CompletableFuture<?> register(JsonNode request) {
    int broker = request.get("broker").asInt();
    var data =
        new BrokerRegistrationRequestData()
            .setBrokerId(broker)
            .setClusterId(Controllers.CLUSTER_ID)
            .setLogDirs(LogDirs.of(broker))
            .setRack(request.path("rack").textValue())
            .setIncarnationId(Names.incarnation(request.get("incarnation")))
            .setPreviousBrokerEpoch(request.get("previous_epoch").asLong());
    data.listeners()
        .add(
            new BrokerRegistrationRequestData.Listener()
                .setName("INTERNAL")
                .setHost("broker")
                .setPort(9092));
    for (var entry : QuorumFeatures.defaultSupportedFeatureMap(false).entrySet()) {
      var feature =
          new BrokerRegistrationRequestData.Feature()
              .setName(entry.getKey())
              .setMinSupportedVersion(entry.getValue().min())
              .setMaxSupportedVersion(entry.getValue().max());
      data.features().add(feature);
    }
    return controller
        .registerBroker(Requests.CONTEXT, data)
        .thenApply(reply -> Map.of("epoch", reply.epoch()));
  }

  CompletableFuture<?> heartbeat(JsonNode request) {
    int broker = request.get("broker").asInt();
    var data =
        new BrokerHeartbeatRequestData()
            .setBrokerId(broker)
            .setBrokerEpoch(request.get("epoch").asLong())
            .setCurrentMetadataOffset(request.get("offset").asLong())
            .setWantFence(request.get("want_fence").asBoolean())
            .setWantShutDown(request.get("want_shut_down").asBoolean())
            .setOfflineLogDirs(logDirs.fail(broker, request.get("offline")));
    return controller
        .processBrokerHeartbeat(Requests.CONTEXT, data)
        .thenApply(
            reply ->
                Map.of(
                    "caught_up", reply.isCaughtUp(),
                    "fenced", reply.isFenced(),
                    "shut_down", reply.shouldShutDown()));
  }

  CompletableFuture<?> allocateProducerIds(JsonNode request) {
    var data =
        new AllocateProducerIdsRequestData()
            .setBrokerId(request.get("broker").asInt())
            .setBrokerEpoch(request.get("epoch").asLong());
    return controller
        .allocateProducerIds(Requests.CONTEXT, data)
        .thenApply(
            block -> Map.of("start", block.producerIdStart(), "length", block.producerIdLen()));
  }

  CompletableFuture<?> alterPartition(JsonNode request) {
    var data =
        new AlterPartitionRequestData()
            .setBrokerId(request.get("broker").asInt())
            .setBrokerEpoch(request.get("epoch").asLong())
            .setTopics(Json.map(request.get("partitions"), this::proposal));
    return controller
        .alterPartition(Requests.CONTEXT, data)
        .thenApply(response -> Json.map(response.topics(), BrokerRequests::result));
  }

  /** Gives each partition an entry of its own, so that the results keep the request's order. */
  private AlterPartitionRequestData.TopicData proposal(JsonNode item) {
    TopicPartition id = Names.partition(item.get("partition").asText());
    var partition =
        new AlterPartitionRequestData.PartitionData()
            .setPartitionIndex(id.partition())
            .setLeaderEpoch(item.get("leader_epoch").asInt())
            .setPartitionEpoch(item.get("partition_epoch").asInt())
            .setLeaderRecoveryState((byte) item.get("recovering").asInt());
    for (JsonNode member : item.get("isr")) {
      var state =
          new AlterPartitionRequestData.BrokerState()
              .setBrokerId(member.get("broker").asInt())
              .setBrokerEpoch(member.get("epoch").asLong());
      partition.newIsrWithEpochs().add(state);
    }

    boolean isCurrent = item.get("has_current_topic_id").asBoolean();
    return new AlterPartitionRequestData.TopicData()
        .setTopicId(isCurrent ? kafka.topicId(id.topic()) : Names.UNKNOWN_TOPIC)
        .setPartitions(List.of(partition));
  }

  private static Object result(AlterPartitionResponseData.TopicData topic) {
    var partition = topic.partitions().get(0);
    if (partition.errorCode() != 0) {
      return Names.error(partition.errorCode());
    }
    return Map.of(
        "leader", partition.leaderId(),
        "leader_epoch", partition.leaderEpoch(),
        "isr", partition.isr(),
        "partition_epoch", partition.partitionEpoch(),
        "recovering", partition.leaderRecoveryState() == 1);
  }
}
