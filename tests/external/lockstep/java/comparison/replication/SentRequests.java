package faultline.lockstep.replication;

import com.fasterxml.jackson.databind.JsonNode;
import faultline.adapter.Json;
import faultline.adapter.replication.Fetcher;
import faultline.adapter.replication.SteppedBroker;
import faultline.adapter.replication.Wire;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.FetchRequest;
import org.apache.kafka.common.requests.FetchResponse;
import org.apache.kafka.metadata.LeaderAndIsr;
import org.apache.kafka.server.PartitionFetchState;

/** Compares a broker's fetches and ISR changes, and passes their responses on to Kafka. */
final class SentRequests {
  private record Position(
      long offset, long logStart, int leaderEpoch, Optional<Integer> lastFetchedEpoch) {}

  private record Proposal(int leaderEpoch, int partitionEpoch, Map<Integer, Long> brokerEpochs) {}

  /** A fetcher's connection to a leader. */
  private static final class Connection {
    final Map<TopicPartition, FetchRequest.PartitionData> session = new HashMap<>();
    Fetcher fetcher;

    /** The offset that the ListOffsets in flight asks for. */
    String lookup;

    /** The results of ListOffsets since the last fetch. */
    final Map<TopicPartition, Map<String, JsonNode>> offsets = new HashMap<>();
  }

  private final SteppedBroker kafka;
  private final Checks checks;
  private final Map<Long, Connection> connections = new HashMap<>();

  SentRequests(SteppedBroker kafka, Checks checks) {
    this.kafka = kafka;
    this.checks = checks;
  }

  void onRequest(long conn, JsonNode request) {
    Connection connection = connections.computeIfAbsent(conn, id -> new Connection());
    JsonNode items = request.get("partitions");
    switch (request.get("api").asText()) {
      case "fetch" -> compareFetch(connection, request);
      case "list_offsets" -> connection.lookup = items.get(0).get("at").asText();
      case "alter_partition" -> items.forEach(this::compareProposal);
      default -> throw new IllegalArgumentException("unexpected request " + request);
    }
  }

  void onResponse(long conn, JsonNode response) {
    Connection connection = connections.get(conn);
    if (connection == null) {
      return;
    }
    JsonNode items = response.get("partitions");
    switch (response.get("api").asText()) {
      case "fetch" -> onFetched(connection, items);
      case "list_offsets" -> onOffset(connection, items.get(0));
      case "alter_partition" -> items.forEach(kafka.proposals::answer);
      default -> throw new IllegalArgumentException("unexpected response " + response);
    }
  }

  void onClosed(long conn) {
    connections.remove(conn);
  }

  private void compareFetch(Connection connection, JsonNode request) {
    if (request.get("session").get("epoch").asInt() == 0) {
      connection.session.clear();
    }
    for (JsonNode item : request.get("partitions")) {
      connection.session.put(Wire.partitionOf(item), Wire.position(item, Uuid.ZERO_UUID));
    }
    for (JsonNode id : request.get("forgotten")) {
      connection.session.remove(Wire.partition(id));
    }
    connection.offsets.clear();

    Map<TopicPartition, Position> model = new HashMap<>();
    Map<TopicPartition, Position> real = new HashMap<>();
    for (var entry : connection.session.entrySet()) {
      TopicPartition id = entry.getKey();
      var sent = entry.getValue();
      model.put(
          id,
          new Position(
              sent.fetchOffset,
              sent.logStartOffset,
              sent.currentLeaderEpoch.orElse(-1),
              sent.lastFetchedEpoch));

      Fetcher fetcher = kafka.fetcherOf(id);
      if (fetcher != null) {
        connection.fetcher = fetcher;
        PartitionFetchState state = fetcher.fetchState(id).get();
        real.put(
            id,
            new Position(
                state.fetchOffset(),
                fetcher.logStartOffset(id),
                state.currentLeaderEpoch(),
                state.lastFetchedEpoch()));
      }
    }
    checks.adopt("the time of a fetch, and the partitions that back off");
    checks.compare("positions of a Fetch", request, model, real);
  }

  private static void onFetched(Connection connection, JsonNode items) {
    Map<TopicPartition, FetchResponseData.PartitionData> response = new LinkedHashMap<>();
    for (JsonNode item : items) {
      response.put(Wire.partitionOf(item), Wire.fetched(item, Wire.Keys.EMPTY));
    }
    connection.fetcher.handle(connection.session, response, Map.of());
  }

  /** Kafka's thread blocks for ListOffsets. Here it gets the error again with each new result. */
  private static void onOffset(Connection connection, JsonNode result) {
    TopicPartition id = Wire.partitionOf(result);
    var offsets = connection.offsets.computeIfAbsent(id, key -> new HashMap<>());
    offsets.put(connection.lookup, result);
    var error = FetchResponse.partitionResponse(id.partition(), Errors.OFFSET_OUT_OF_RANGE);
    connection.fetcher.handle(connection.session, Map.of(id, error), offsets);
  }

  private void compareProposal(JsonNode item) {
    var model =
        new Proposal(
            item.get("leader_epoch").asInt(), item.get("partition_epoch").asInt(), new TreeMap<>());
    for (int member : Json.ints(item.get("isr"))) {
      // The model sends the leader's epoch only once, for the whole request.
      long epoch = item.get("broker_epochs").path(String.valueOf(member)).asLong(-1);
      model.brokerEpochs.put(member, member == kafka.id ? kafka.epoch : epoch);
    }

    LeaderAndIsr state = kafka.proposals.get(Wire.partitionOf(item));
    Proposal real = null;
    if (state != null) {
      real = new Proposal(state.leaderEpoch(), state.partitionEpoch(), new TreeMap<>());
      for (var member : state.isrWithBrokerEpoch()) {
        real.brokerEpochs.put(member.brokerId(), member.brokerEpoch());
      }
    }
    checks.compare("AlterPartition", Wire.partitionOf(item), model, real);
  }
}
