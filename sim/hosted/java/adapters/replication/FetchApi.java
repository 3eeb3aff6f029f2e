package faultline.adapter.replication;

import com.fasterxml.jackson.databind.JsonNode;
import faultline.adapter.Json;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.replica.ClientMetadata;
import org.apache.kafka.common.requests.FetchMetadata;
import org.apache.kafka.common.requests.FetchRequest;
import org.apache.kafka.common.requests.FetchResponse;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.server.FetchContext;
import org.apache.kafka.server.common.MetadataVersion;
import org.apache.kafka.server.quota.ReplicaQuota;
import org.apache.kafka.server.storage.log.FetchIsolation;
import org.apache.kafka.server.storage.log.FetchParams;
import org.apache.kafka.server.storage.log.FetchPartitionData;
import scala.Tuple2;
import scala.jdk.javaapi.CollectionConverters;

/**
 * KafkaApis.handleFetchRequest for one connection. Session ids are random, so this class keeps the
 * id and the epoch in place of the client.
 */
public final class FetchApi {
  private static final short VERSION = MetadataVersion.latestProduction().fetchRequestVersion();

  /** The last version that names its topics, and the models' topic id for it. */
  private static final short VERSION_WITH_NAMES = 12;

  private static final long ANY_TOPIC_ID = 0xffff_ffffL;

  private final Broker broker;
  private final ReplicaQuota quota;
  private final Map<TopicPartition, Uuid> topicIds = new HashMap<>();
  private FetchMetadata next = FetchMetadata.INITIAL;
  private short version = VERSION;

  /** Creates the handler of a connection without a session. */
  public FetchApi(Broker broker, ReplicaQuota quota) {
    this.broker = broker;
    this.quota = quota;
  }

  /** Handles a fetch. The response may come later. */
  public void fetch(JsonNode request, Consumer<FetchResponse> respond) {
    FetchContext context = updateSession(request);
    List<Tuple2<TopicIdPartition, FetchRequest.PartitionData>> reads = new ArrayList<>();
    var results = new LinkedHashMap<TopicIdPartition, FetchResponseData.PartitionData>();
    context.foreachPartition(
        (id, position) -> {
          if (id.topic() == null) {
            results.put(id, FetchResponse.partitionResponse(id, Errors.UNKNOWN_TOPIC_ID));
          } else if (!broker.cache.contains(id.topicPartition())) {
            results.put(id, FetchResponse.partitionResponse(id, Errors.UNKNOWN_TOPIC_OR_PARTITION));
          } else {
            reads.add(new Tuple2<>(id, position));
          }
        });

    broker.replicas.fetchMessages(
        params(request),
        CollectionConverters.asScala(reads),
        quota,
        fetched -> {
          for (var pair : CollectionConverters.asJava(fetched)) {
            results.put(pair._1(), partitionData(pair._1(), pair._2()));
          }
          FetchResponse response = context.updateAndGenerateResponseData(results, List.of());
          int session = response.sessionId();
          next =
              session == FetchMetadata.INVALID_SESSION_ID
                  ? FetchMetadata.INITIAL
                  : new FetchMetadata(session, next.epoch() + 1);
          respond.accept(response);
          return null;
        });
    broker.replicas.tryCompleteActions();
  }

  /** Returns whether a fetch has the isolation level read_committed. */
  public static boolean readsCommitted(JsonNode request) {
    return request.get("isolation").asText().equals("ReadCommitted");
  }

  private FetchContext updateSession(JsonNode request) {
    if (request.get("session").get("epoch").asInt() == 0) {
      next = new FetchMetadata(next.sessionId(), FetchMetadata.INITIAL_EPOCH);
      topicIds.clear();
    }

    Map<TopicIdPartition, FetchRequest.PartitionData> wanted = new LinkedHashMap<>();
    List<TopicIdPartition> forgotten = new ArrayList<>();
    for (JsonNode item : request.get("partitions")) {
      boolean isNamed = item.get("topic_id").asLong() == ANY_TOPIC_ID;
      version = isNamed ? VERSION_WITH_NAMES : VERSION;
      Uuid topicId =
          isNamed
              ? Uuid.ZERO_UUID
              : Wire.topicId(item.get("partition").get("topic"), item.get("topic_id"));
      TopicPartition partition = Wire.partitionOf(item);
      wanted.put(resolve(topicId, partition), Wire.position(item, topicId));

      // FetchSessionHandler forgets the partition of a topic's previous incarnation.
      Uuid replaced = topicIds.put(partition, topicId);
      if (replaced != null && !replaced.equals(topicId)) {
        forgotten.add(resolve(replaced, partition));
      }
    }
    for (TopicPartition partition : Json.map(request.get("forgotten"), Wire::partition)) {
      forgotten.add(resolve(topicIds.remove(partition), partition));
    }
    return broker.sessions.newContext(
        version,
        next,
        request.hasNonNull("replica"),
        wanted,
        forgotten,
        broker.cache.topicIdsToNames());
  }

  private TopicIdPartition resolve(Uuid topicId, TopicPartition partition) {
    String name =
        version == VERSION_WITH_NAMES
            ? partition.topic()
            : broker.cache.topicIdsToNames().get(topicId);
    return new TopicIdPartition(topicId, partition.partition(), name);
  }

  private static FetchParams params(JsonNode request) {
    int replica = request.get("replica").asInt(-1);
    var isolation =
        readsCommitted(request) ? IsolationLevel.READ_COMMITTED : IsolationLevel.READ_UNCOMMITTED;
    var client =
        new ClientMetadata.DefaultClientMetadata(
            request.get("rack").asText(""),
            "",
            InetAddress.getLoopbackAddress(),
            KafkaPrincipal.ANONYMOUS,
            "PLAINTEXT");
    return new FetchParams(
        replica,
        request.get("replica_epoch").asLong(-1),
        request.get("max_wait").asLong() / Wire.NS_PER_MS,
        request.get("min_bytes").asInt(),
        request.get("max_bytes").asInt(),
        FetchIsolation.of(replica, isolation),
        Optional.of(client));
  }

  private static FetchResponseData.PartitionData partitionData(
      TopicIdPartition id, FetchPartitionData read) {
    var data =
        FetchResponse.partitionResponse(id, read.error)
            .setHighWatermark(read.highWatermark)
            .setLogStartOffset(read.logStartOffset)
            .setLastStableOffset(read.lastStableOffset.orElse(-1))
            .setAbortedTransactions(read.abortedTransactions.orElse(List.of()))
            .setPreferredReadReplica(read.preferredReadReplica.orElse(-1))
            .setRecords(read.records);
    read.divergingEpoch.ifPresent(data::setDivergingEpoch);
    return data;
  }
}
