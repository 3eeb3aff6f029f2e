package faultline.hosted.controller;

import static faultline.adapter.Json.object;

import com.fasterxml.jackson.databind.JsonNode;
import faultline.adapter.Fields;
import faultline.adapter.controller.Controllers;
import faultline.hosted.EventLoop;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.feature.Features;
import org.apache.kafka.common.message.ApiMessageType;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.FetchSnapshotResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.protocol.SendBuilder;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.ApiVersionsResponse;
import org.apache.kafka.common.requests.FetchResponse;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.image.TopicsImage;
import org.apache.kafka.raft.KafkaRaftClient;
import org.apache.kafka.raft.RaftLog;
import org.apache.kafka.raft.RaftUtil;
import org.apache.kafka.raft.ReplicaKey;
import org.apache.kafka.server.common.Feature;
import org.apache.kafka.server.common.KRaftVersion;
import org.apache.kafka.server.common.OffsetAndEpoch;

/** The parts of ControllerApis that pass requests on to the Raft client. */
record RaftApis(EventLoop loop, Quorum quorum, RaftThread thread, RaftLog log, History history) {
  private static final ApiMessage VERSIONS =
      new ApiVersionsResponse.Builder()
          .setApiVersions(
              ApiVersionsResponse.filterApis(ApiMessageType.ListenerType.CONTROLLER, false, false))
          .setSupportedFeatures(
              Features.supportedFeatures(
                  Map.of(KRaftVersion.FEATURE_NAME, Feature.KRAFT_VERSION.supportedVersionRange())))
          .setFinalizedFeatures(Map.of())
          .build()
          .data();

  /** The models' outcomes for REQUEST_TIMED_OUT, by a part of Kafka's message. */
  private static final Map<String, String> TIMEOUTS =
      Map.of(
          "handle previous",
          "other_under_way",
          "establish HWM",
          "epoch_not_committed",
          "commit the latest",
          "last_not_committed",
          "not ready",
          "unreachable",
          "API_VERSIONS",
          "unreachable",
          "lagging behind",
          "lagging");

  /** Serves another controller's request. */
  void serve(int socket, ByteBuffer bytes) {
    RequestHeader header = RequestHeader.parse(bytes);
    short version = header.apiVersion();
    Consumer<ApiMessage> respond =
        response ->
            loop.emit(
                "send",
                socket,
                Bytes.of(
                    SendBuilder.buildResponseSend(header.toResponseHeader(), response, version)));
    if (header.apiKey() == ApiKeys.API_VERSIONS) {
      respond.accept(VERSIONS);
    } else {
      thread.serve(
          AbstractRequest.parseRequest(header.apiKey(), version, new ByteBufferAccessor(bytes))
              .request
              .data(),
          version,
          respond);
    }
  }

  /** Serves a modelled broker's Fetch. */
  void fetch(JsonNode number, JsonNode fetch) {
    long offset = fetch.get("offset").asLong();
    var request =
        RaftUtil.singletonFetchRequest(
            Quorum.PARTITION,
            Uuid.METADATA_TOPIC_ID,
            position ->
                position
                    .setCurrentLeaderEpoch(fetch.get("epoch").asInt())
                    .setFetchOffset(offset)
                    .setLastFetchedEpoch(fetch.get("last_epoch").asInt())
                    .setHighWatermark(fetch.get("high_watermark").asLong(-1)));
    request
        .setMaxWaitMs(fetch.get("max_wait_ms").asInt())
        .setMaxBytes(KafkaRaftClient.MAX_BATCH_SIZE_BYTES)
        .replicaState()
        .setReplicaId(fetch.get("replica").asInt());
    thread.serve(
        request,
        request.highestSupportedVersion(),
        response -> {
          var result = ((FetchResponseData) response).responses().get(0).partitions().get(0);
          answer(
              number,
              result.errorCode(),
              result.currentLeader().leaderEpoch(),
              result.currentLeader().leaderId(),
              content(offset, result));
        });
  }

  private Object content(long offset, FetchResponseData.PartitionData result) {
    if (result.snapshotId().epoch() >= 0) {
      return object(
          "behind", List.of(result.snapshotId().epoch(), result.snapshotId().endOffset()));
    }
    long end =
        FetchResponse.recordsOrFail(result).lastBatch().map(RecordBatch::nextOffset).orElse(offset);
    var diverging = result.divergingEpoch();
    return object(
        "records",
        object(
            "high_watermark",
            result.highWatermark() < 0 ? null : result.highWatermark(),
            "diverging",
            diverging.epoch() < 0 ? null : List.of(diverging.epoch(), diverging.endOffset()),
            "batches",
            history.between(offset, end)));
  }

  /** Serves a modelled broker's FetchSnapshot, which takes a snapshot in one piece. */
  void fetchSnapshot(JsonNode number, JsonNode fetch) {
    var id = new OffsetAndEpoch(fetch.get("id").get(1).asLong(), fetch.get("id").get(0).asInt());
    var replica = ReplicaKey.of(fetch.get("replica").asInt(), ReplicaKey.NO_DIRECTORY_ID);
    var request =
        RaftUtil.singletonFetchSnapshotRequest(
            Controllers.CLUSTER_ID,
            replica,
            Quorum.PARTITION,
            fetch.get("epoch").asInt(),
            id,
            Integer.MAX_VALUE,
            0);
    thread.serve(
        request,
        request.highestSupportedVersion(),
        response -> {
          var result = ((FetchSnapshotResponseData) response).topics().get(0).partitions().get(0);
          Object content = "no_snapshot";
          if (result.errorCode() == 0) {
            var state = new Translation(TopicsImage.EMPTY);
            List<Object> records = state.ofSnapshot(log.readSnapshot(id).orElseThrow());
            content =
                object(
                    "snapshot",
                    object(
                        "id",
                        fetch.get("id"),
                        "digest",
                        History.digest(id.epoch(), state.stateHash()),
                        "records",
                        records));
          }
          // For the models, an answer without a snapshot means this error.
          short error =
              result.errorCode() == Errors.SNAPSHOT_NOT_FOUND.code() ? 0 : result.errorCode();
          answer(
              number,
              error,
              result.currentLeader().leaderEpoch(),
              result.currentLeader().leaderId(),
              content);
        });
  }

  private void answer(JsonNode number, short error, int epoch, int leader, Object content) {
    loop.emit(
        "fetched",
        number,
        object(
            "error",
            Errors.forCode(error).name(),
            "epoch",
            epoch,
            "leader",
            leader < 0 ? null : leader,
            "content",
            content));
  }

  /** Serves an operator's AddRaftVoter or RemoveRaftVoter. */
  void changeVoters(JsonNode change) {
    ReplicaKey voter = Quorum.key(change.elements().next());
    ApiMessage request =
        change.has("add")
            ? RaftUtil.addVoterRequest(
                Controllers.CLUSTER_ID,
                quorum.config.requestTimeoutMs(),
                voter,
                quorum.endpoints(voter.id()),
                true)
            : RaftUtil.removeVoterRequest(Controllers.CLUSTER_ID, voter);
    thread.serve(
        request,
        request.highestSupportedVersion(),
        response -> {
          // The two responses have the same fields, but no common interface.
          String end =
              outcome(
                  Errors.forCode(Fields.<Short>get(response, "errorCode")),
                  Fields.get(response, "errorMessage"));
          loop.observe("quorum_voter_change", "change", change, "end", end);
        });
  }

  private static String outcome(Errors error, String message) {
    for (var timeout : TIMEOUTS.entrySet()) {
      if (message != null && message.contains(timeout.getKey())) {
        return timeout.getValue();
      }
    }
    return switch (error) {
      case NONE -> "done";
      case UNSUPPORTED_VERSION -> "unsupported";
      case DUPLICATE_VOTER -> "duplicate";
      case VOTER_NOT_FOUND -> "not_found";
      case NOT_LEADER_OR_FOLLOWER -> "leader_gone";
      default -> "not_committed";
    };
  }
}
