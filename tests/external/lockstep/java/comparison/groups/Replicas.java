package faultline.lockstep.groups;

import com.fasterxml.jackson.databind.JsonNode;
import faultline.adapter.groups.OffsetsLogs;
import faultline.lockstep.Report;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.RecordBatch;

/**
 * A broker's logs of Kafka's records, which follow the model's replicas.
 *
 * <p>The two coordinators write different numbers of records. So Kafka's batches are tied to the
 * first batch that the model wrote for the same input, and are replicated or lost with it.
 */
final class Replicas implements OffsetsLogs.Storage {
  /** The identity of one of the model's batches, on any broker. */
  record Place(int partition, int leaderEpoch, long baseOffset) {}

  private static final class Log {
    final List<RecordBatch> loaded = new ArrayList<>();

    /** Kafka's batches of the current input. */
    final List<RecordBatch> fresh = new ArrayList<>();

    /** Kafka's end offset after each write, by the model's base offset. */
    final TreeMap<Long, Long> ends = new TreeMap<>(Map.of(-1L, 0L));

    long modelEnd;
    long end;
    long committed;

    long highWatermark(JsonNode model) {
      return ends.lowerEntry(model.get("high_watermark").asLong()).getValue();
    }
  }

  final OffsetsLogs adapter = new OffsetsLogs(this);
  private final Map<Integer, Log> logs = new HashMap<>();
  private final Map<Integer, JsonNode> modelLogs = new TreeMap<>();
  private final Map<Place, List<RecordBatch>> written;
  private final Report report;
  private Errors refusal;

  Replicas(Map<Place, List<RecordBatch>> written, Report report) {
    this.written = written;
    this.report = report;
  }

  /** Takes the model's logs after an input, and the error of an append in its step, or null. */
  void beginInput(JsonNode after, Errors refusal) {
    this.refusal = refusal;
    modelLogs.clear();
    for (JsonNode log : after) {
      modelLogs.put(log.get("partition").asInt(), log);
    }
  }

  /** Collects Kafka's batches for a new leader's log, and returns the leader epoch. */
  int elect(int partition, JsonNode batches) {
    Log log = new Log();
    for (JsonNode model : batches) {
      var place =
          new Place(
              partition, model.get("leader_epoch").asInt(), model.get("base_offset").asLong());
      for (RecordBatch batch : written.getOrDefault(place, List.of())) {
        log.loaded.add(batch);
        log.end += batch.countOrNull();
        log.ends.put(place.baseOffset(), log.end);
      }
    }
    log.modelEnd = modelLogs.get(partition).get("end").asLong();
    logs.put(partition, log);
    return modelLogs.get(partition).get("leader_epoch").asInt();
  }

  void finishLoad(int partition) {
    Log log = logs.get(partition);
    log.committed = log.highWatermark(modelLogs.get(partition));
    adapter.finishLoad(partition, log.loaded, log.committed);
  }

  void advanceHighWatermarks() {
    modelLogs.forEach(
        (partition, model) -> {
          Log log = logs.get(partition);
          if (log.highWatermark(model) > log.committed) {
            log.committed = log.highWatermark(model);
            adapter.commit(partition, log.committed);
          }
        });
  }

  boolean isCommitted(int partition) {
    JsonNode model = modelLogs.get(partition);
    boolean isLingering = model != null && model.get("is_lingering").asBoolean();
    return !isLingering && logs.get(partition).committed == logs.get(partition).end;
  }

  @Override
  public long append(int partition, RecordBatch batch) {
    if (refusal != null && !hasModelWritten(partition)) {
      report.adopt("the replica refuses an append with " + refusal);
      throw refusal.exception();
    }
    Log log = logs.get(partition);
    log.fresh.add(batch);
    log.end += batch.countOrNull();
    return log.end;
  }

  private boolean hasModelWritten(int partition) {
    JsonNode model = modelLogs.get(partition);
    return model != null && model.get("end").asLong() > logs.get(partition).modelEnd;
  }

  /** Checks that both coordinators have written or neither, and ties their batches together. */
  void endInput(Verdicts verdicts) {
    modelLogs.forEach(
        (partition, model) -> {
          Log log = logs.get(partition);
          if (hasModelWritten(partition) || !log.fresh.isEmpty()) {
            verdicts.compare(
                "write",
                "partition " + partition,
                hasModelWritten(partition),
                !log.fresh.isEmpty());
            tie(partition, model, log);
          }
        });
  }

  private void tie(int partition, JsonNode model, Log log) {
    int epoch = model.get("leader_epoch").asInt();
    long modelEnd = model.get("end").asLong();
    // Several timers can expire in one input. Their batches are replicated one by one.
    boolean isOneToOne = log.fresh.size() == modelEnd - log.modelEnd;
    // A transactional write first ends the batch of the writes that linger.
    long lastBatch = model.get("last_batch").asLong();
    boolean isPair = log.fresh.size() == 2 && lastBatch > log.modelEnd;
    long end = log.end - log.fresh.stream().mapToLong(RecordBatch::countOrNull).sum();

    for (int index = 0; index < log.fresh.size(); index++) {
      long baseOffset = log.modelEnd + (isOneToOne ? index : 0);
      if (isPair && index == 1) {
        baseOffset = lastBatch;
      }
      List<RecordBatch> batches =
          isOneToOne || isPair ? log.fresh.subList(index, index + 1) : log.fresh;
      end += log.fresh.get(index).countOrNull();
      written.put(new Place(partition, epoch, baseOffset), List.copyOf(batches));
      log.ends.put(baseOffset, end);
    }
    log.modelEnd = modelEnd;
    log.fresh.clear();
  }
}
