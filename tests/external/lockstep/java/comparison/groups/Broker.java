package faultline.lockstep.groups;

import com.fasterxml.jackson.databind.JsonNode;
import faultline.adapter.Fields;
import faultline.adapter.HostClock;
import faultline.adapter.Json;
import faultline.adapter.groups.ClassicRequests;
import faultline.adapter.groups.ConsumerRequests;
import faultline.adapter.groups.MemberIds;
import faultline.adapter.groups.OffsetRequests;
import faultline.adapter.groups.OffsetsLogs;
import faultline.adapter.groups.Protocol;
import faultline.adapter.groups.Topics;
import faultline.lockstep.Report;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.requests.TransactionResult;
import org.apache.kafka.coordinator.group.Group;
import org.apache.kafka.coordinator.group.GroupCoordinatorConfig;
import org.apache.kafka.coordinator.group.HostedCoordinator;
import org.apache.kafka.coordinator.group.classic.ClassicGroup;
import org.apache.kafka.coordinator.group.classic.ClassicGroupMember;
import org.apache.kafka.coordinator.group.modern.consumer.ConsumerGroup;
import org.apache.kafka.coordinator.group.modern.consumer.ConsumerGroupMember;
import org.apache.kafka.image.TopicImage;

/** Kafka's coordinator for one incarnation of a modelled broker. */
final class Broker {
  private final HostClock clock = new HostClock();
  private final Answers answers = new Answers();
  private final Report report;
  private final Verdicts verdicts;
  private final Replicas replicas;
  private final HostedCoordinator kafka;

  // The model's state by group. The recorder prints each part only when it changes.
  private JsonNode groups;
  private JsonNode sessions;
  private JsonNode offsets;

  /** The time for which the model's timer is set. */
  private long modelTimer = Long.MAX_VALUE;

  /** The model's members after the current ConsumerGroupHeartbeat. */
  private JsonNode consumers;

  Broker(
      JsonNode properties,
      Map<Replicas.Place, List<RecordBatch>> written,
      Report report,
      Verdicts verdicts) {
    this.report = report;
    this.verdicts = verdicts;
    replicas = new Replicas(written, report);
    var config = GroupCoordinatorConfig.fromProps(Json.MAPPER.convertValue(properties, Map.class));
    Fields.set(
        config,
        "consumerGroupAssignors",
        Json.map(
            config.consumerGroupAssignors(),
            own -> new ModelAssignor(own, () -> consumers, report, verdicts)));
    kafka = new HostedCoordinator(config, clock, replicas.adapter);
  }

  /** Gives Kafka the inputs of a step, and compares the answers and the groups. */
  void follow(JsonNode step) {
    clock.set(step.get("now").asLong(), step.get("wall").asLong());
    // A timeout that the model lacks must show. But an overdue timer races with the other inputs
    // after a pause, and then Kafka's timers wait for the model's.
    // The model may have set that timer only after its last input was recorded.
    long timerAfterInput = step.get("input").path(0).path("timer").asLong(Long.MAX_VALUE);
    if (Math.min(modelTimer, timerAfterInput) > clock.nanoseconds()) {
      kafka.runTimers();
    }

    // A broker that exits on a failed write does not tell its coordinator any more.
    boolean exits = step.get("exits").asBoolean();
    Errors refusal = exits ? Errors.KAFKA_STORAGE_ERROR : refusal(step);
    for (JsonNode entry : step.get("input")) {
      groups = entry.hasNonNull("groups") ? entry.get("groups") : groups;
      sessions = entry.hasNonNull("sessions") ? entry.get("sessions") : sessions;
      offsets = entry.hasNonNull("offsets") ? entry.get("offsets") : offsets;
      modelTimer = entry.get("timer").asLong(Long.MAX_VALUE);

      replicas.beginInput(entry.get("logs"), refusal);
      if (entry.hasNonNull("topics")) {
        kafka.publish(Topics.delta(kafka.image(), entry.get("topics")));
      }
      apply(entry.get("event"), step);
      kafka.runEvents();
      replicas.endInput(verdicts);
      groups.fieldNames().forEachRemaining(this::orderMembers);
    }

    if (exits) {
      return;
    }
    answers.compare(step.get("answers"), verdicts, report);
    groups.fieldNames().forEachRemaining(this::compareGroup);
  }

  private static Errors refusal(JsonNode step) {
    for (JsonNode entry : step.get("input")) {
      JsonNode event = entry.get("event");
      if (event.get("kind").asText().equals("refused")) {
        return Protocol.parseError(event.get("error").asText());
      }
    }
    return null;
  }

  private void apply(JsonNode event, JsonNode step) {
    int partition = event.path("partition").asInt();
    switch (event.get("kind").asText()) {
      case "request" -> request(event, step);
      case "transactional_commit" ->
          answers.expect(
              event,
              "TxnOffsetCommit",
              new OffsetRequests(kafka)
                  .commitInTransaction(event.get("producer"), event.get("commit")));
      case "marker" -> {
        // Only the log checks the marker's epochs and version, and the model's has accepted them.
        var result = TransactionResult.forId(event.get("outcome").asText().equals("commit"));
        kafka
            .service()
            .completeTransaction(
                OffsetsLogs.partition(partition),
                event.get("producer").asLong(),
                (short) 0,
                0,
                result,
                (short) 0);
      }
      case "elected" ->
          kafka.service().onElection(partition, replicas.elect(partition, event.get("batches")));
      case "loaded" -> finishLoad(partition);
      case "resigned" -> {
        JsonNode epoch = event.get("leader_epoch");
        kafka
            .service()
            .onResignation(
                partition, epoch.isNull() ? OptionalInt.empty() : OptionalInt.of(epoch.asInt()));
      }
      case "timer" -> kafka.runTimers();
      case "high_watermarks" -> replicas.advanceHighWatermarks();
      case "refused", "topics_deleted" -> {
        // Kafka has learned of these from its append and from the metadata.
      }
      default -> throw new IllegalArgumentException("unknown input " + event);
    }
  }

  private void request(JsonNode event, JsonNode step) {
    String api = event.get("request").fieldNames().next();
    JsonNode body = event.get("request").get(api);
    String group = body.path("group").asText();
    if (api.equals("Join")) {
      adoptMemberId(event.get("id"), body, step);
    } else if (api.equals("ConsumerHeartbeat")) {
      consumers = groups.get(group).path("consumer").path("members");
    }
    answers.expect(event, api, send(api, group, body));
  }

  private void finishLoad(int partition) {
    replicas.finishLoad(partition);
    kafka.runEvents();
    for (var group : groups.properties()) {
      String name = group.getKey();
      if (kafka.service().partitionFor(name) == partition && holdsRecreatedTopic(name)) {
        verdicts.end("after a KIP-848 group was loaded with an earlier topic of the same name");
      }
    }
  }

  /** The model's records have no topic ids, so its next coordinator takes two topics for one. */
  private boolean holdsRecreatedTopic(String name) {
    if (!(kafka.group(name) instanceof ConsumerGroup group)) {
      return false;
    }
    Set<Uuid> held = new HashSet<>();
    for (ConsumerGroupMember member : group.members().values()) {
      held.addAll(group.targetAssignment(member.memberId()).partitions().keySet());
      held.addAll(member.assignedPartitions().keySet());
      held.addAll(member.partitionsPendingRevocation().keySet());
    }
    for (Uuid id : held) {
      TopicImage current = kafka.image().topics().getTopic(Topics.name(id));
      if (current != null && !current.id().equals(id)) {
        return true;
      }
    }
    return false;
  }

  private CompletableFuture<Object> send(String api, String group, JsonNode body) {
    return switch (api) {
      case "Join" -> new ClassicRequests(kafka).join(body);
      case "Sync" -> new ClassicRequests(kafka).sync(body);
      case "Heartbeat" -> new ClassicRequests(kafka).heartbeat(body);
      case "Leave" -> new ClassicRequests(kafka).leave(body);
      case "ConsumerHeartbeat" -> new ConsumerRequests(kafka).heartbeat(body);
      case "Commit" -> new OffsetRequests(kafka).commit(body);
      case "Fetch" -> new OffsetRequests(kafka).fetch(group, body.get("partitions"), false);
      case "FetchStable" -> new OffsetRequests(kafka).fetch(group, body.get("partitions"), true);
      default -> throw new IllegalArgumentException("no translation for the request " + api);
    };
  }

  private void adoptMemberId(JsonNode id, JsonNode join, JsonNode step) {
    if (join.get("is_direct").asBoolean()) {
      MemberIds.generateNext(join.get("member"));
      report.adopt("member id");
    }
    for (JsonNode answer : step.get("answers")) {
      if (answer.get("id").equals(id) && answer.get("body").hasNonNull("member")) {
        MemberIds.generateNext(answer.get("body").get("member"));
        report.adopt("member id");
      }
    }
  }

  /**
   * Kafka's next group leader is the first in hash order of the random ids, the model's the lowest.
   */
  private void orderMembers(String name) {
    if (kafka.group(name) instanceof ClassicGroup group) {
      Map<String, ClassicGroupMember> members = Fields.get(group, "members");
      if (!(members instanceof TreeMap)) {
        Map<String, ClassicGroupMember> ordered = new TreeMap<>(MemberIds.order());
        ordered.putAll(members);
        Fields.set(group, "members", ordered);
        report.adopt("order of a classic group's members");
      }
    }
  }

  private void compareGroup(String name) {
    Group group = kafka.group(name);
    if (group == null && groups.get(name).isNull()) {
      return;
    }
    String kind = group instanceof ConsumerGroup ? "consumer group" : "classic group";
    verdicts.compareState(
        "state of a " + kind,
        name,
        GroupStates.ofModel(groups.get(name)),
        GroupStates.describe(group));
    verdicts.compareState(
        "sessions of a " + kind, name, sessions.get(name), GroupStates.sessions(kafka, group));

    // The model keeps no snapshots. While writes are pending, only the answers to fetches count.
    if (replicas.isCommitted(kafka.service().partitionFor(name))) {
      var committed = new OffsetRequests(kafka).fetch(name, null, false);
      kafka.runEvents();
      verdicts.compareState(
          "committed offsets", name, Map.of("offsets", offsets.get(name)), committed.getNow(null));
    }
  }
}
