package faultline.deployer.mirrors;

import com.fasterxml.jackson.databind.JsonNode;
import faultline.deployer.Json;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import javax.management.JMException;
import javax.management.JMRuntimeException;
import javax.management.MBeanServer;
import javax.management.ObjectName;

/**
 * Reports the committed records of the partitions that its broker leads.
 *
 * <p>It runs inside the broker and connects to no other, so no fault of a network or of another
 * host delays it. A consumer would ask other brokers for metadata.
 */
final class LogReader implements Runnable {
  /** Longest wait of a fetch, and so the longest time until a new leadership is noticed. */
  private static final int MAX_WAIT_MS = 500;

  private static final long LOOK_INTERVAL_NS = 250_000_000;

  private final MBeanServer gauges = ManagementFactory.getPlatformMBeanServer();
  private final int id;
  private final Fetcher fetcher;
  private final List<Cursor> cursors = new ArrayList<>();
  private final String checkpoints;
  private final String statuses;

  LogReader(JsonNode task) {
    id = task.get("id").asInt();
    checkpoints = task.get("checkpoints").asText();
    statuses = task.get("statuses").asText();
    fetcher =
        new Fetcher(
            task.get("host").asText(),
            task.get("port").asInt(),
            task.get("read_committed").asBoolean());
    for (JsonNode partition : task.get("partitions")) {
      cursors.add(new Cursor(partition.get(0).asText(), partition.get(1).asInt()));
    }
  }

  @Override
  public void run() {
    try {
      while (true) {
        updateLeaderships();
        long until = System.nanoTime() + LOOK_INTERVAL_NS;
        while (System.nanoTime() - until < 0) {
          fetch();
        }
      }
    } catch (InterruptedException | RuntimeException | LinkageError error) {
      report("failed", error.toString());
    }
  }

  private void updateLeaderships() {
    for (Cursor cursor : cursors) {
      // Only a leader counts its in-sync replicas.
      if (gauge(cursor.inSyncReplicas) <= 0) {
        cursor.position = Cursor.IDLE;
      } else if (cursor.position == Cursor.IDLE) {
        // The log may have been truncated since this broker last led, so all of it is read again.
        long start = gauge(cursor.logStartOffset);
        long end = gauge(cursor.logEndOffset);
        if (start >= 0 && end >= 0) {
          cursor.position = start;
          report("leads", Json.object("partition", cursor.name(), "end", end));
        }
      }
    }
  }

  /** Returns the value of a gauge, or -1 if its partition or log is gone. */
  private long gauge(ObjectName name) {
    try {
      return gauges.isRegistered(name)
          ? ((Number) gauges.getAttribute(name, "Value")).longValue()
          : -1;
    } catch (JMException | JMRuntimeException removed) {
      return -1;
    }
  }

  private void fetch() throws InterruptedException {
    List<Cursor> led = cursors.stream().filter(it -> it.position != Cursor.IDLE).toList();
    if (led.isEmpty()) {
      Thread.sleep(MAX_WAIT_MS);
      return;
    }
    try {
      fetcher.fetch(led, MAX_WAIT_MS).forEach(this::handle);
    } catch (IOException notListening) {
      Thread.sleep(MAX_WAIT_MS);
    }
  }

  private void handle(Fetcher.Fetched fetched) {
    Cursor cursor = fetched.cursor();
    List<Object> records = new ArrayList<>();
    for (Batches.Entry entry : fetched.entries()) {
      if (entry.value() == null || entry.value().remaining() < Long.BYTES) {
        continue;
      }
      if (cursor.topic.equals(checkpoints)) {
        reportCheckpoint(entry.key(), entry.value());
      } else if (cursor.topic.equals(statuses)) {
        reportStatus(entry.value());
      } else {
        records.add(List.of(entry.offset(), entry.value().getLong(), entry.isAborted()));
      }
    }

    boolean hasDeleted = fetched.logStart() > cursor.reportedStart;
    if (!records.isEmpty() || hasDeleted && !cursor.topic.equals(statuses)) {
      cursor.reportedStart = fetched.logStart();
      report(
          "fetched",
          Json.object(
              "partition", cursor.name(),
              "start", fetched.logStart(),
              "high_watermark", fetched.highWatermark(),
              "records", records));
    }
  }

  /** Reports a record in the format of KIP-382. */
  private void reportCheckpoint(ByteBuffer key, ByteBuffer value) {
    String group = Fetcher.readString(key);
    String partition = Fetcher.readString(key) + "-" + key.getInt();
    long upstream = value.getLong(Short.BYTES);
    report("checkpoint", Json.object("group", group, "partition", partition, "upstream", upstream));
  }

  /** Reports a record of Connect's status topic, if it is about a failure. */
  private void reportStatus(ByteBuffer value) {
    JsonNode status = Json.parse(StandardCharsets.UTF_8.decode(value).toString());
    if (status.path("state").asText().equals("FAILED")) {
      report("crashed", status.path("trace").asText());
    }
  }

  private void report(String variant, Object fields) {
    Json.emit("mirror_log", "reader", id, "report", Map.of(variant, fields));
  }
}
