package faultline.hosted.broker;

import static faultline.adapter.Json.object;

import com.fasterxml.jackson.databind.JsonNode;
import faultline.adapter.Json;
import faultline.adapter.replication.Wire;
import faultline.hosted.EventLoop;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.clients.NodeApiVersions;
import org.apache.kafka.common.message.AlterPartitionResponseData;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AlterPartitionRequest;
import org.apache.kafka.common.requests.AlterPartitionResponse;
import org.apache.kafka.server.common.ControllerRequestCompletionHandler;
import org.apache.kafka.server.common.NodeToControllerChannelManager;

/**
 * Carries the requests of Kafka's AlterPartitionManager, which has one in flight at most. The
 * simulator finds the controller and retries.
 */
final class ControllerChannel implements NodeToControllerChannelManager {
  private final EventLoop loop;
  private AlterPartitionRequest request;
  private ControllerRequestCompletionHandler handler;

  ControllerChannel(EventLoop loop) {
    this.loop = loop;
  }

  @Override
  public void sendRequest(
      AbstractRequest.Builder<? extends AbstractRequest> builder,
      ControllerRequestCompletionHandler handler) {
    request = (AlterPartitionRequest) builder.build();
    this.handler = handler;
    List<Object> partitions = new ArrayList<>();
    for (var topic : request.data().topics()) {
      for (var change : topic.partitions()) {
        partitions.add(
            object(
                "partition",
                Messages.partition(topic.topicId(), change.partitionIndex()),
                "leader_epoch",
                change.leaderEpoch(),
                "partition_epoch",
                change.partitionEpoch(),
                "recovering",
                change.leaderRecoveryState() != 0,
                "isr",
                Json.map(
                    change.newIsrWithEpochs(),
                    member -> List.of(member.brokerId(), member.brokerEpoch()))));
      }
    }
    loop.emit(
        "alter_partition",
        object(
            "broker",
            request.data().brokerId(),
            "broker_epoch",
            request.data().brokerEpoch(),
            "partitions",
            partitions));
  }

  void onResponse(JsonNode answer) {
    var response = new AlterPartitionResponseData().setErrorCode(Wire.errorOf(answer).code());
    for (JsonNode pair : answer.get("partitions")) {
      var result =
          new AlterPartitionResponseData.PartitionData()
              .setPartitionIndex(pair.get(0).get("partition").asInt());
      JsonNode state = pair.get(1).get("Ok");
      if (state == null) {
        result.setErrorCode(Wire.error(pair.get(1).get("Err")).code());
      } else {
        result
            .setLeaderId(state.get("leader").asInt(-1))
            .setLeaderEpoch(state.get("leader_epoch").asInt())
            .setIsr(Json.ints(state.get("isr")))
            .setPartitionEpoch(state.get("partition_epoch").asInt())
            .setLeaderRecoveryState((byte) state.get("recovering").asInt());
      }
      response
          .topics()
          .add(
              new AlterPartitionResponseData.TopicData()
                  .setTopicId(Messages.topicId(pair.get(0)))
                  .setPartitions(List.of(result)));
    }
    handler.onComplete(Messages.received(request, new AlterPartitionResponse(response)));
  }

  @Override
  public Optional<NodeApiVersions> controllerApiVersions() {
    return Optional.empty();
  }

  @Override
  public long getTimeoutMs() {
    return Long.MAX_VALUE;
  }

  @Override
  public void start() {}

  @Override
  public void shutdown() {}
}
