package faultline.adapter.controller;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.message.RequestHeaderData;
import org.apache.kafka.common.requests.ApiError;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.controller.ControllerRequestContext;
import org.apache.kafka.controller.QuorumController;

/** Passes the models' requests to Kafka's controller, in place of {@code ControllerApis}. */
public final class Requests {
  /** Below version 3 of a registration, every restart would count as unclean. */
  static final ControllerRequestContext CONTEXT =
      new ControllerRequestContext(
          new RequestHeaderData().setRequestApiVersion((short) 3),
          KafkaPrincipal.ANONYMOUS,
          OptionalLong.empty());

  private final BrokerRequests brokers;
  private final AdminRequests admin;

  /** Creates the interface of one controller. */
  public Requests(QuorumController controller) {
    brokers = new BrokerRequests(controller);
    admin = new AdminRequests(controller);
  }

  /** Queues a request. Its answer consists of lists and maps, or is the name of an error. */
  public CompletableFuture<Object> submit(JsonNode request) {
    try {
      return dispatch(request)
          .handle((answer, failure) -> failure == null ? answer : nameOf(failure));
    } catch (ApiException e) {
      // A standby refuses a heartbeat without queueing it.
      return CompletableFuture.completedFuture(nameOf(e));
    }
  }

  private static String nameOf(Throwable failure) {
    return ApiError.fromThrowable(failure).error().name();
  }

  private CompletableFuture<?> dispatch(JsonNode request) {
    return switch (request.get("kind").asText()) {
      case "register" -> brokers.register(request);
      case "heartbeat" -> brokers.heartbeat(request);
      case "allocate_producer_ids" -> brokers.allocateProducerIds(request);
      case "alter_partition" -> brokers.alterPartition(request);
      case "create_topics" -> admin.createTopics(request);
      case "delete_topic" -> admin.deleteTopic(request);
      case "create_partitions" -> admin.createPartitions(request);
      case "alter_configs" -> admin.alterConfigs(request);
      case "elect_leaders" -> admin.electLeaders(request);
      case "reassign" -> admin.reassign(request);
      case "list_reassignments" -> admin.listReassignments();
      case "unregister" -> admin.unregister(request);
      case "finalize" -> admin.finalizeUpgrade(request);
      default -> throw new IllegalArgumentException("unknown request " + request);
    };
  }
}
