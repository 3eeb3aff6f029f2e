package faultline.deployer.clients;

import com.fasterxml.jackson.databind.JsonNode;
import faultline.deployer.Json;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.KafkaException;

/** An application that consumes continuously, with assigned partitions or in a group. */
public final class Consuming {
  /** The delay before a new consumer replaces one that has failed, as in the models. */
  private static final long RESTART_NANOS = TimeUnit.SECONDS.toNanos(5);

  /** The longest wait for the application on SIGTERM, which is the timeout of close(). */
  private static final long CLOSE_SECONDS = 30;

  private final JsonNode task;
  private final boolean isInGroup;
  private final EndOffsets endOffsets;
  private final Redirection redirection;
  private final CountDownLatch closed = new CountDownLatch(1);

  /** Null unless this is a consume-transform-produce application. */
  private final Transformer transformer;

  private volatile Reader reader;
  private volatile boolean isClosing;

  private Consuming(JsonNode task) {
    this.task = task;
    JsonNode properties = task.get("properties");
    isInGroup = properties.has("group.id");
    endOffsets = new EndOffsets(task);
    redirection =
        new Redirection(properties, () -> reader == null ? Map.of() : reader.consumer().metrics());
    transformer = task.get("transform").isNull() ? null : new Transformer(task.get("transform"));
  }

  /** Runs the task in the only argument. */
  public static void main(String[] arguments) {
    Applications.run(
        () -> {
          JsonNode task = Json.parse(arguments[0]);
          Applications.sleep(task.get("start_after_ns").asLong());
          new Consuming(task).run();
        });
  }

  private void run() {
    Applications.listen(this::onCommand);
    if (task.get("is_final").asBoolean()) {
      onCommand("final");
    }
    endOffsets.start();
    Json.emit("polls");

    if (isInGroup) {
      readInGroup();
    } else {
      readAssigned();
    }
  }

  private void onCommand(String command) {
    if (!command.equals("final")) {
      redirection.onCommand(command);
    } else if (transformer != null) {
      transformer.hurry();
    } else if (!isInGroup) {
      endOffsets.beginFinalRead();
    }
  }

  private void readAssigned() {
    reader = new Reader(task);
    reader.assign(Applications.partitions(task.get("partitions")));
    while (!task.get("partitions").isEmpty()) {
      try {
        reader.poll();
      } catch (KafkaException error) {
        // The invariants report a consumer that does not get past the error.
        System.err.println("The poll failed: " + error);
        Applications.sleep(Applications.RETRY_NANOS);
      }
    }
    Applications.sleep(Long.MAX_VALUE);
  }

  private void readInGroup() {
    if (transformer != null) {
      transformer.start();
    }
    if (task.get("closes").asBoolean()) {
      Runtime.getRuntime().addShutdownHook(new Thread(this::awaitClose, "close"));
    }
    while (isRunning()) {
      runMember();
    }

    closed.countDown();
    // An application that has stopped keeps its process, which the supervisor would restart.
    Applications.sleep(Long.MAX_VALUE);
  }

  /** Runs one consumer until it fails or the application stops. */
  private void runMember() {
    reader = new Reader(task);
    Member member = new Member(task, reader, transformer);
    try {
      while (isRunning()) {
        member.poll();
      }
    } catch (KafkaException | IllegalStateException error) {
      member.fail(error);
      Applications.sleep(isClosing ? 0 : RESTART_NANOS);
      return;
    }
    member.close();
  }

  private boolean isRunning() {
    return !isClosing && (transformer == null || !transformer.isStopped());
  }

  private void awaitClose() {
    isClosing = true;
    try {
      closed.await(CLOSE_SECONDS, TimeUnit.SECONDS);
    } catch (InterruptedException error) {
      Thread.currentThread().interrupt();
    }
  }
}
