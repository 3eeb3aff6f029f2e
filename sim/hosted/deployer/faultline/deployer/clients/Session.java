package faultline.deployer.clients;

import com.fasterxml.jackson.databind.JsonNode;
import faultline.deployer.Json;
import java.util.List;

/**
 * An application that holds one ZooKeeper session, owns an ephemeral node, and creates new nodes
 * one after another. It never repeats a write, and opens a new session after an expiry.
 */
public final class Session {
  private final JsonNode task;
  private final String writes;
  private final String ephemeral;
  private ZooKeeperHandle handle;
  private long number;
  private long began;
  private boolean hasParents;
  private boolean hasEphemeral;
  private volatile boolean isFinal;

  private Session(JsonNode task) {
    this.task = task;
    writes = task.get("writes").asText();
    ephemeral = task.get("ephemeral").asText();
    number = task.get("number").asLong();
    isFinal = task.get("is_final").asBoolean();
  }

  /** Runs the task in the only argument. */
  public static void main(String[] arguments) {
    Applications.run(() -> new Session(Json.parse(arguments[0])).run());
  }

  private void run() {
    Applications.listen(command -> isFinal = true);
    connect();
    while (!isFinal) {
      if (handle.hasExpired()) {
        connect();
      }

      long zxid = 0;
      String error = null;
      try {
        zxid = write();
      } catch (ZooKeeperHandle.Failure failure) {
        error = failure.getMessage();
      }
      long took = Math.max(System.nanoTime() - began, 0);
      Json.emit("wrote", "took_ns", took, "zxid", zxid, "error", error);
      Applications.sleep(task.get("pause_ns").asLong());
    }
    Applications.sleep(Long.MAX_VALUE);
  }

  private void connect() {
    handle = new ZooKeeperHandle(task.get("servers").asText(), task.get("timeout_ms").asInt());
    hasEphemeral = false;
  }

  /** Creates the next node, after any that it needs. Returns its zxid. */
  private long write() throws ZooKeeperHandle.Failure {
    began = System.nanoTime();
    if (!hasParents) {
      for (String path : List.of(parent(writes), parent(ephemeral), writes)) {
        handle.createIfAbsent(path, "PERSISTENT");
      }
      hasParents = true;
    }
    if (!hasEphemeral) {
      // If an earlier session still owns the node, the write goes ahead and the next one retries.
      hasEphemeral = handle.createIfAbsent(ephemeral, "EPHEMERAL") || handle.owns(ephemeral);
    }

    number++;
    Json.emit("writes", "number", number);
    began = System.nanoTime();
    return handle.create(writes + "/" + number, "PERSISTENT");
  }

  private static String parent(String path) {
    return path.substring(0, path.lastIndexOf('/'));
  }
}
