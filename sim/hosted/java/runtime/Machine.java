package faultline.hosted;

import static faultline.adapter.Json.object;

import com.fasterxml.jackson.databind.JsonNode;
import faultline.adapter.replication.LogDirectory;
import java.io.IOException;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import org.apache.kafka.server.metrics.KafkaYammerMetrics;

/**
 * A server with its disk. It shares no state with other machines, so its inputs alone determine it.
 */
public abstract class Machine {
  protected final LogDirectory directory;

  /** The running process, or null. */
  protected EventLoop loop;

  /** The data that a crash loses, as {@code Loss} in the simulator. */
  public enum Loss {
    MEMORY,
    PAGECACHE,
    UNSYNCED,
    DISK;

    /** Returns the offset up to which a log survives a power loss. */
    public long survivingEnd(long synced, long end, Random random) {
      return this == PAGECACHE
          ? synced + Math.floorMod(random.nextLong(), end - synced + 1)
          : synced;
    }
  }

  /** Creates a machine with an empty disk. */
  protected Machine(LogDirectory directory) {
    this.directory = directory;
  }

  /** Starts the process. */
  protected abstract void start(JsonNode settings) throws Exception;

  /** Handles an input of the running process. */
  protected abstract void handle(String kind, JsonNode input) throws Exception;

  /** Releases the files of the process, which may have started only in part. */
  protected abstract void kill() throws IOException;

  /** Applies a power loss or the loss of the disk. Returns whether any data was lost. */
  protected abstract boolean damage(Loss loss, Random random) throws IOException;

  /** Returns the answer to a question, if there is one, without changing anything. */
  protected List<Object> inspect(JsonNode question) {
    return List.of();
  }

  final Map<Object, Object> step(long nowNs, long wallNs, String kind, JsonNode input)
      throws Throwable {
    if (kind.equals("crash")) {
      return object("effects", List.of(crash(input)));
    }
    if (kind.equals("inspect")) {
      loop.enter();
      return object("effects", inspect(input));
    }

    boolean isStart = kind.startsWith("start_");
    if (isStart) {
      loop = new EventLoop(input.get("seed").asLong());
    }
    loop.enter();
    loop.clock.set(nowNs, wallNs);
    if (isStart) {
      loop.run(() -> start(input));
    } else if (!kind.equals("wake")) {
      loop.run(() -> handle(kind, input));
    }
    long wakeNs = loop.runDue();

    Map<Object, Object> reply = object("effects", loop.takeEffects());
    if (loop.failure() != null) {
      if (!Failures.isKafkas(loop.failure())) {
        throw loop.failure();
      }
      reply.put("exception", Failures.trace(loop.failure()));
    } else if (wakeNs != Long.MAX_VALUE) {
      reply.put("wake", wakeNs);
    }
    KafkaLog.take().ifPresent(lines -> reply.put("log", lines));
    return reply;
  }

  private boolean crash(JsonNode input) throws IOException {
    endProcess();
    Loss loss = Loss.valueOf(input.get(0).asText().toUpperCase(Locale.ROOT));
    if (loss == Loss.DISK) {
      directory.erase();
    }
    return loss != Loss.MEMORY && damage(loss, new Random(input.get(1).asLong()));
  }

  final void discard() throws IOException {
    endProcess();
    directory.erase();

    // Kafka registers its gauges globally, where they would keep the machine in memory.
    var registry = KafkaYammerMetrics.defaultRegistry();
    List.copyOf(registry.allMetrics().keySet()).forEach(registry::removeMetric);
  }

  private void endProcess() throws IOException {
    if (loop != null) {
      // A killed process writes nothing more, so the files are closed before its threads unwind.
      KafkaLog.setEnabled(false);
      loop.enter();
      kill();
      loop.killFibers();
      loop = null;
    }
  }
}
