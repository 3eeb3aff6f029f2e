package faultline.deployer.clients;

import com.fasterxml.jackson.databind.JsonNode;
import faultline.deployer.Json;
import faultline.runtime.Console;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Properties;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.protocol.Errors;

/** The threads, names and properties that all applications of the workload have in common. */
final class Applications {
  /** The pause before a failed call is repeated, since a call may fail without taking any time. */
  static final long RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

  private Applications() {}

  /** Runs a thread's work. An exception that leaves it is our error, and ends the run. */
  static void run(Runnable work) {
    try {
      work.run();
    } catch (RuntimeException | LinkageError error) {
      error.printStackTrace();
      String cause = error.getCause() == null ? "" : ": " + error.getCause();
      Json.emit("broken", "why", error + cause);
    }
  }

  /** Starts a daemon thread. */
  static void start(String name, Runnable work) {
    Thread thread = new Thread(() -> run(work), name);
    thread.setDaemon(true);
    thread.start();
  }

  /** Passes each of the deployer's commands to a handler, on a thread of its own. */
  static void listen(Consumer<String> handler) {
    start(
        "commands",
        () -> {
          try {
            while (true) {
              handler.accept(Console.take());
            }
          } catch (InterruptedException error) {
            throw new IllegalStateException("nothing interrupts an application", error);
          }
        });
  }

  static void sleep(long nanos) {
    try {
      TimeUnit.NANOSECONDS.sleep(nanos);
    } catch (InterruptedException error) {
      throw new IllegalStateException("nothing interrupts an application", error);
    }
  }

  /** Returns true in this many of a million calls. */
  static boolean chance(int ppm) {
    return ppm > 0 && ThreadLocalRandom.current().nextInt(1_000_000) < ppm;
  }

  /** Returns the properties that the release's client knows. */
  static Properties known(JsonNode object, Set<String> names) {
    Properties properties = Json.properties(object);
    properties.keySet().retainAll(names);
    return properties;
  }

  /** Returns the protocol's name of an exception or of its cause; null for null. */
  static String errorName(Throwable error) {
    if (error == null) {
      return null;
    }
    Errors code = Errors.forException(error);
    boolean isWrapper = code == Errors.UNKNOWN_SERVER_ERROR && error.getCause() != null;
    return isWrapper ? errorName(error.getCause()) : code.name();
  }

  /** Parses a name such as {@code topic-0-3}. */
  static TopicPartition partition(JsonNode name) {
    String text = name.asText();
    int dash = text.lastIndexOf('-');
    return new TopicPartition(text.substring(0, dash), Integer.parseInt(text.substring(dash + 1)));
  }

  static List<TopicPartition> partitions(JsonNode names) {
    List<TopicPartition> partitions = new ArrayList<>();
    names.forEach(name -> partitions.add(partition(name)));
    return partitions;
  }

  static List<String> topics(Collection<TopicPartition> partitions) {
    return partitions.stream().map(TopicPartition::topic).distinct().toList();
  }
}
