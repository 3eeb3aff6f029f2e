package faultline.adapter.controller;

import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.clients.admin.AlterConfigOp.OpType;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.message.CreateTopicsResponseData;
import org.apache.kafka.common.requests.ApiError;
import org.apache.kafka.controller.QuorumController;

/** The calls whose signatures are specific to Kafka 4.4. */
public final class Release {
  public static final String NAME = "4.4";

  private Release() {}

  static CompletableFuture<CreateTopicsResponseData> createTopics(
      QuorumController controller, CreateTopicsRequestData request) {
    return controller.createTopics(Requests.CONTEXT, request, Set.of(), true);
  }

  static CompletableFuture<Map<ConfigResource, ApiError>> alterConfigs(
      QuorumController controller,
      ConfigResource resource,
      Map<String, Map.Entry<OpType, String>> changes) {
    return controller.incrementalAlterConfigs(
        Requests.CONTEXT, Map.of(resource, changes), false, true);
  }
}
