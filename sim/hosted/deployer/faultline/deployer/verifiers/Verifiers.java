package faultline.deployer.verifiers;

import com.fasterxml.jackson.databind.JsonNode;
import faultline.deployer.Json;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;

/** Starts the verifiers of a process, and lets them follow the phases of the run. */
public final class Verifiers {
  /** The phases of a run. */
  enum Phase {
    WARM_UP,
    FAULTS,
    RECOVERY,
    FINAL
  }

  /** The class of each verifier. Some exist only with the jars that they need. */
  private static final Map<String, String> CLASSES =
      Map.of(
          "producer", "ProducerVerifier",
          "group", "GroupVerifier",
          "consumer", "ConsumerVerifier",
          "transactions", "TransactionVerifier",
          "admin", "AdminVerifier",
          "share-group", "ShareGroupVerifier",
          "streams", "StreamsVerifier");

  private static final List<CountDownLatch> BEGUN = new ArrayList<>();
  private static volatile Phase phase = Phase.WARM_UP;

  static {
    for (Phase unused : Phase.values()) {
      BEGUN.add(new CountDownLatch(1));
    }
  }

  private Verifiers() {}

  /** Starts those in the system property {@code faultline.verifiers}, if there is one. */
  public static void start() {
    String text = System.getProperty("faultline.verifiers");
    if (text == null) {
      return;
    }
    JsonNode task = Json.parse(text);
    Json.emit("verifier_started", "count", task.get("verifiers").size());
    List<Thread> threads = new ArrayList<>();
    for (JsonNode name : task.get("verifiers")) {
      threads.add(spawn("verifier-" + name.asText(), () -> create(name.asText(), task).run()));
    }
    spawn(
        "verifiers",
        () -> {
          for (Thread thread : threads) {
            thread.join();
          }
          Json.emit("verifier_done", "count", threads.size());
        });
  }

  /** Handles the start of a phase. A process that starts late may miss the earlier ones. */
  public static void enter(String name) {
    phase = Phase.valueOf(name);
    BEGUN.subList(0, phase.ordinal() + 1).forEach(CountDownLatch::countDown);
  }

  static boolean hasBegun(Phase other) {
    return phase.compareTo(other) >= 0;
  }

  static void await(Phase other) throws InterruptedException {
    BEGUN.get(other.ordinal()).await();
  }

  private static Verifier create(String name, JsonNode task) throws ReflectiveOperationException {
    Class<?> type = Class.forName(Verifiers.class.getPackageName() + "." + CLASSES.get(name));
    return (Verifier) type.getDeclaredConstructor(Task.class).newInstance(new Task(name, task));
  }

  /** Starts a daemon thread. An exception that leaves it is our error, and ends the run. */
  static Thread spawn(String name, Work work) {
    Runnable body =
        () -> {
          try {
            work.run();
          } catch (Exception | LinkageError error) {
            error.printStackTrace();
            Json.emit("verifier_broken", "why", name + ": " + error + ": " + error.getCause());
          }
        };
    Thread thread = new Thread(body, name);
    thread.setDaemon(true);
    thread.start();
    return thread;
  }

  /** The work of a thread, or a call of Kafka's API. */
  interface Work {
    void run() throws Exception;
  }
}
