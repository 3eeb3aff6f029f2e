package faultline.lockstep.replication;

import com.fasterxml.jackson.databind.JsonNode;
import faultline.adapter.HostClock;
import faultline.adapter.replication.LogDirectory;
import faultline.adapter.replication.SteppedBroker;
import faultline.adapter.replication.Wire;
import faultline.lockstep.Report;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.storage.internals.log.LogManager;
import org.apache.kafka.storage.internals.log.UnifiedLog;

/** Passes the steps of one broker to Kafka, through all its restarts. */
final class BrokerComparison {
  private final HostClock clock = new HostClock();
  private final Checks checks;
  private final LogDirectory directory;
  private final JsonNode racks;
  private final Map<TopicPartition, Long> tornAt = new HashMap<>();
  private long epoch;
  private boolean hasFailedDirectory;

  /** Kafka's broker, or null while the logs are not loaded. The next three belong to it. */
  private SteppedBroker kafka;

  private ReplicaStates states;
  private ServedRequests served;
  private SentRequests sent;

  BrokerComparison(Report report, LogDirectory directory, JsonNode racks) {
    this.checks = new Checks(report);
    this.directory = directory;
    this.racks = racks;
  }

  void step(JsonNode line) throws Exception {
    clock.set(line.get("now").asLong(), line.get("wall").asLong());
    checkSupport(line);

    for (JsonNode event : line.get("events")) {
      if (!checks.isFollowed()) {
        break;
      }
      if (kafka == null) {
        onStartUp(event);
      } else {
        served.setStep(line);
        onEvent(event);
      }
    }

    if (kafka != null && checks.isFollowed()) {
      kafka.delayedFetches.checkWoken();
      kafka.scheduler.runImmediate();
      states.compare(line);
      served.compareWaits();
    }
    checks.endStep();
  }

  /** Ends the process without a write, unless it has closed its logs. */
  void exit(boolean losesDisk) throws IOException {
    if (kafka != null) {
      if (!losesDisk) {
        keepLogStarts();
      }
      kafka.kill();
      kafka = null;
    }
    if (losesDisk) {
      directory.erase();
    }
    hasFailedDirectory = false;
  }

  /** The model's log start offsets are durable at once. Kafka checkpoints them every minute. */
  private void keepLogStarts() {
    LogManager logs = kafka.replicas.logManager();
    for (UnifiedLog log : logs.allLogs()) {
      if (log.logStartOffset() > log.logSegments().iterator().next().baseOffset()) {
        checks.adopt("a log start offset inside a segment survives a crash");
      }
    }
    logs.checkpointLogStartOffsets();
  }

  private void checkSupport(JsonNode line) {
    if (hasFailedDirectory) {
      checks.abandon("after one of several log directories has failed");
    }
    for (JsonNode event : line.get("events")) {
      String name = event.get("event").asText();
      if (name.equals("unsupported")) {
        checks.abandon(event.get("reason").asText());
      } else if (name.equals("dir_failed")) {
        // Kafka still takes the step, for the writes that preceded the failure.
        hasFailedDirectory = true;
        checks.skipStep("a disk write fails");
      }
    }

    JsonNode events = line.get("events");
    String api = events.path(0).path("body").path("api").asText();
    if (api.equals("transactional_produce") && events.size() == 1 && !line.has("changed")) {
      checks.skipStep("a transactional batch is refused or awaits its verification");
    }
  }

  private void onStartUp(JsonNode event) throws IOException {
    switch (event.get("event").asText()) {
      case "registered" -> epoch = event.get("epoch").asLong();
      case "torn" -> {
        checks.adopt("the end of a log after a power loss or a failed write");
        directory.tear(Wire.partitionOf(event), event.get("end").asLong());
        tornAt.put(Wire.partitionOf(event), event.get("end").asLong());
      }
      case "loaded" -> {
        adoptRecoveryPoints(event.get("recovery_points"));
        kafka =
            new SteppedBroker(
                event.get("broker").asInt(), epoch, event.get("config"), directory, clock);
        states = new ReplicaStates(kafka, checks);
        served = new ServedRequests(kafka, checks, states);
        sent = new SentRequests(kafka, checks);
      }
      default -> checks.skipStep("the logs are not loaded");
    }
  }

  private void adoptRecoveryPoints(JsonNode pairs) throws IOException {
    checks.adopt("the recovery points");
    Map<TopicPartition, Long> points = new HashMap<>();
    for (JsonNode pair : pairs) {
      TopicPartition partition = Wire.partition(pair.get(0));
      long end = tornAt.getOrDefault(partition, Long.MAX_VALUE);
      points.put(partition, Math.min(pair.get(1).asLong(), end));
    }
    directory.setRecoveryPoints(points);
    tornAt.clear();
  }

  private void onEvent(JsonNode event) throws Exception {
    long conn = event.path("conn").asLong();
    switch (event.get("event").asText()) {
      case "metadata" -> {
        kafka.publish(event, racks);
        states.onMetadata();
      }
      case "controlled_shutdown" -> kafka.replicas.beginControlledShutdown();
      case "logs_closed" -> closeLogs(event.get("clean").asBoolean());
      case "dir_failed" -> checks.adopt("the failure of a log directory");
      case "isr_timer" -> kafka.shrinkIsrs();
      case "retention_timer" -> kafka.scheduler.run("kafka-log-retention");
      case "produce_timer" -> kafka.produceTimer.expire();
      case "fetch_timer" -> kafka.fetchTimer.expire();
      case "checkpoint_begun" -> kafka.beginCheckpoint();
      case "checkpoint_synced" -> kafka.finishCheckpoint();
      case "request" -> served.onRequest(conn, event.get("body"));
      case "response" -> served.onResponse(conn, event.get("body"));
      case "flushing" -> served.onFlushing();
      case "paced" -> served.onPaced(conn);
      case "append" -> served.onAppend(event);
      case "acknowledged" -> {
        states.onAcknowledged(event);
        served.onAcknowledged(event);
      }
      case "sent" -> sent.onRequest(conn, event.get("body"));
      case "received" -> sent.onResponse(conn, event.get("body"));
      case "closed" -> {
        served.onClosed(conn);
        sent.onClosed(conn);
      }
      default -> throw new IllegalArgumentException("unexpected event " + event);
    }
  }

  private void closeLogs(boolean isClean) throws IOException {
    kafka.replicas.checkpointHighWatermarks();
    if (isClean) {
      kafka.shutDown();
      kafka = null;
    }
  }
}
