package faultline.hosted.broker;

import static faultline.adapter.Json.object;

import com.fasterxml.jackson.databind.JsonNode;
import faultline.adapter.Json;
import faultline.adapter.replication.Apis;
import faultline.adapter.replication.FetchApi;
import faultline.adapter.replication.Wire;
import faultline.hosted.EventLoop;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.FetchResponse;
import org.apache.kafka.server.quota.QuotaFactory;
import org.apache.kafka.server.quota.ReplicaQuota;

/** Serves the requests of clients and followers. A connection has one request at a time. */
final class ClientApis {
  /**
   * Kafka answers a consumer above the high watermark at once, and it asks again at once. Like the
   * model, this slows that loop down.
   */
  private static final long EMPTY_FETCH_DELAY_MS = 100;

  private final HostedBroker broker;
  private final EventLoop loop;
  private final Apis apis;
  private final Map<Integer, FetchApi> sessions = new HashMap<>();

  ClientApis(HostedBroker broker) {
    this.broker = broker;
    loop = broker.loop;
    apis = new Apis(broker);
  }

  void onClosed(int conn) {
    sessions.remove(conn);
  }

  /**
   * Appends each partition by itself, so that the invariants see its state at the moment of its
   * result.
   */
  void produce(int conn, JsonNode request) {
    JsonNode acks = request.get("acks");
    boolean wantsResponse = !acks.asText().equals("None");
    List<Object> results = new ArrayList<>();
    List<Errors> errors = new ArrayList<>();
    for (JsonNode pair : request.get("batches")) {
      TopicPartition id = Wire.partition(pair.get(0));
      apis.producePartition(
          request,
          id,
          Wire.records(pair.get(1), Wire.Keys.IDS),
          result -> {
            results.add(Messages.offset(pair.get(0), result));
            if (result.error() != Errors.NONE) {
              errors.add(result.error());
            } else if (wantsResponse) {
              broker
                  .views
                  .get(id)
                  .onAcknowledged(result.offset(), pair.get(1).get("values").size(), acks);
            }

            if (results.size() < request.get("batches").size()) {
              return;
            }
            if (wantsResponse || errors.isEmpty()) {
              loop.emit("respond", conn, wantsResponse ? object("produce", results) : null);
            } else {
              loop.emit("hang_up", conn);
            }
          });
    }
  }

  void fetch(int conn, JsonNode request) {
    if (!sessions.containsKey(conn) && request.get("session").get("epoch").asInt() != 0) {
      respondToFetch(conn, Errors.FETCH_SESSION_ID_NOT_FOUND, 0, List.of());
      return;
    }
    boolean isFollower = request.hasNonNull("replica");
    ReplicaQuota quota = isFollower ? broker.leaderQuota : QuotaFactory.UNBOUNDED_QUOTA;
    long askedNs = loop.clock.nanoseconds();
    sessions
        .computeIfAbsent(conn, key -> new FetchApi(broker, quota))
        .fetch(
            request,
            response -> {
              List<Object> partitions = fetched(response, quota, FetchApi.readsCommitted(request));
              if (partitions.isEmpty() && !isFollower && loop.clock.nanoseconds() == askedNs) {
                long delayMs =
                    Math.min(
                        EMPTY_FETCH_DELAY_MS, request.get("max_wait").asLong() / Wire.NS_PER_MS);
                loop.schedule(
                    delayMs,
                    () -> respondToFetch(conn, response.error(), response.sessionId(), partitions));
              } else {
                respondToFetch(conn, response.error(), response.sessionId(), partitions);
              }
            });
  }

  private List<Object> fetched(FetchResponse response, ReplicaQuota quota, boolean readsCommitted) {
    List<Object> partitions = new ArrayList<>();
    for (var topic : response.data().responses()) {
      for (var read : topic.partitions()) {
        boolean isNamed = topic.topicId().equals(Uuid.ZERO_UUID);
        TopicPartition id =
            isNamed
                ? new TopicPartition(topic.topic(), read.partitionIndex())
                : Wire.partition(topic.topicId(), read.partitionIndex());
        partitions.add(Messages.fetched(id, read, readsCommitted));
        if (quota.isThrottled(id)) {
          quota.record(FetchResponse.recordsSize(read));
        }
        if (FetchResponse.isPreferredReplica(read)) {
          broker.views.get(id).report();
          broker
              .views
              .get(id)
              .observe("read_replica_offered", "replica", read.preferredReadReplica());
        }
      }
    }
    return partitions;
  }

  private void respondToFetch(int conn, Errors error, int session, List<Object> partitions) {
    // Session ids are random, so the client learns only whether it has one.
    loop.emit(
        "respond",
        conn,
        object(
            "fetch",
            object(
                "error", error.name(), "session", Math.min(session, 1), "partitions", partitions)));
  }

  void listOffsets(int conn, JsonNode queries) {
    List<Object> results = new ArrayList<>();
    for (JsonNode query : queries) {
      Apis.Result result = apis.listOffset(query);
      results.add(Messages.offset(query.get("partition"), result));
      if (result.error() == Errors.NONE
          && !query.hasNonNull("replica")
          && query.get("at").asText().equals("Latest")) {
        loop.observe(
            "end_offset_answer",
            "partition",
            query.get("partition"),
            "leader_epoch",
            result.epoch(),
            "offset",
            result.offset());
      }
    }
    loop.emit("respond", conn, object("list_offsets", results));
  }

  void epochEnds(int conn, JsonNode queries) {
    loop.emit(
        "respond",
        conn,
        object(
            "epoch_ends",
            Json.map(
                queries, query -> Messages.offset(query.get("partition"), apis.epochEnd(query)))));
  }
}
