package faultline.lockstep.replication;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import faultline.adapter.replication.Apis;
import faultline.adapter.replication.FetchApi;
import faultline.adapter.replication.SteppedBroker;
import faultline.adapter.replication.Wire;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Function;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.server.purgatory.TopicPartitionOperationKey;
import org.apache.kafka.server.quota.ReplicaQuota;

/** Compares a broker's responses, and the steps in which it sends them. */
final class ServedRequests {
  private static final String WAITING = "no response yet";
  private static final String PRODUCE = "response to Produce";

  private final SteppedBroker kafka;
  private final Apis apis;
  private final Checks checks;
  private final ReplicaStates states;
  private final Map<Long, Connection> connections = new HashMap<>();
  private JsonNode step;
  private boolean isFlushing;

  /** An accepted connection, which has one request at a time. */
  private final class Connection implements ReplicaQuota {
    final long id;
    final FetchApi fetches = new FetchApi(kafka, this);
    String kind;
    JsonNode request;
    boolean isPaced;

    /** Kafka's response, until the model has sent its own. */
    Object response = WAITING;

    Connection(long id) {
      this.id = id;
    }

    /** The rate is the model's: it is exceeded unless this step sends records or an error. */
    @Override
    public boolean isThrottled(TopicPartition partition) {
      if (!states.isThrottled(partition)) {
        return false;
      }
      checks.adopt("whether a replication quota is exceeded");
      return !modelSendsRecords(id, partition);
    }

    @Override
    public boolean isQuotaExceeded() {
      return true;
    }

    @Override
    public void record(long bytes) {}
  }

  ServedRequests(SteppedBroker kafka, Checks checks, ReplicaStates states) {
    this.kafka = kafka;
    this.apis = new Apis(kafka);
    this.checks = checks;
    this.states = states;
  }

  void setStep(JsonNode line) {
    step = line;
  }

  void onRequest(long conn, JsonNode request) {
    kafka.delayedFetches.checkWoken();
    Connection connection = connections.computeIfAbsent(conn, Connection::new);
    connection.request = request;
    switch (request.get("api").asText()) {
      case "produce" -> {
        connection.kind = PRODUCE;
        apis.produce(request, results -> connection.response = results);
      }
      case "fetch" -> {
        connection.kind =
            request.hasNonNull("replica")
                ? "response to a follower's Fetch"
                : "response to a consumer's Fetch";
        fetch(connection, request);
      }
      case "epoch_ends" -> {
        connection.kind = "response to OffsetsForLeaderEpoch";
        connection.response = byPartition(request, apis::epochEnd);
      }
      case "list_offsets" -> {
        connection.kind = "response to ListOffsets";
        connection.response = byPartition(request, apis::listOffset);
      }
      case "delete_records" -> apis.deleteRecords(request);
      case "transactional_produce" -> checks.adopt("the admission of a transactional request");
      default -> throw new IllegalArgumentException("unexpected request " + request);
    }
  }

  void onResponse(long conn, JsonNode response) {
    Connection connection = connections.get(conn);
    Object model;
    if (response.get("api").asText().equals("fetch")) {
      kafka.delayedFetches.checkWoken();
      if (connection.isPaced) {
        repeatFetch(connection);
      }
      model = Fetched.ofModel(response);
    } else {
      model = byPartition(response, ServedRequests::result);
    }
    checks.compare(connection.kind, connection.request, model, connection.response);
    connection.response = WAITING;
  }

  void onAppend(JsonNode event) {
    checks.adopt("a batch from a coordinator or of a transaction");
    JsonNode batch = event.get("batch");
    var model = new Apis.Result(Errors.NONE, batch.get("base_offset").asLong(), -1);
    checks.compare(
        "append of an admitted batch",
        event,
        model,
        apis.appendAdmitted(event.get("partition"), batch));
  }

  /** Checks that the model slows a consumer down only where Kafka answers at once with nothing. */
  void onPaced(long conn) {
    Connection connection = connections.get(conn);
    checks.adopt("the pace of a spinning consumer");
    checks.compare(connection.kind, connection.request, Fetched.EMPTY, connection.response);
    connection.response = WAITING;
    connection.isPaced = true;
  }

  /** Repeats the effects of a transactional retry, which appends nothing. */
  void onAcknowledged(JsonNode event) {
    if (step.at("/events/0/body/api").asText().equals("transactional_produce")) {
      apis.appendNothing(Wire.partitionOf(event));
      kafka.delayedFetches.checkAndComplete(
          new TopicPartitionOperationKey(Wire.partitionOf(event)));
    }
  }

  void onFlushing() {
    isFlushing = true;
  }

  void onClosed(long conn) {
    connections.remove(conn);
  }

  /** Reports the responses that only Kafka has sent by the end of a step. */
  void compareWaits() {
    for (Connection connection : connections.values()) {
      if (connection.response == WAITING) {
        continue;
      }
      if (isFlushing && connection.kind.equals(PRODUCE)) {
        checks.adopt("a response waits for an fsync");
      } else {
        checks.compare(connection.kind, connection.request, WAITING, connection.response);
      }
    }
    isFlushing = false;
  }

  private static void fetch(Connection connection, JsonNode request) {
    boolean readsCommitted = FetchApi.readsCommitted(request);
    connection.fetches.fetch(
        request, response -> connection.response = Fetched.ofKafka(response, readsCommitted));
  }

  /** Sends the fetch that a spinning consumer would send at this moment. */
  private static void repeatFetch(Connection connection) {
    ObjectNode request = connection.request.deepCopy();
    request.put("max_wait", 0).putArray("forgotten");
    fetch(connection, request);
    connection.isPaced = false;
  }

  private boolean modelSendsRecords(long conn, TopicPartition partition) {
    for (JsonNode event : step.get("events")) {
      if (event.get("event").asText().equals("response") && event.get("conn").asLong() == conn) {
        var hasRecords =
            byPartition(
                event.get("body"),
                item -> !item.path("batches").isEmpty() || Wire.errorOf(item) != Errors.NONE);
        return hasRecords.getOrDefault(partition, false);
      }
    }
    return false;
  }

  private static Apis.Result result(JsonNode item) {
    return new Apis.Result(
        Wire.errorOf(item), item.get("offset").asLong(-1), item.get("epoch").asInt(-1));
  }

  private static <T> Map<TopicPartition, T> byPartition(
      JsonNode message, Function<JsonNode, T> convert) {
    Map<TopicPartition, T> results = new HashMap<>();
    for (JsonNode item : message.get("partitions")) {
      results.put(Wire.partitionOf(item), convert.apply(item));
    }
    return results;
  }
}
