package faultline.deployer.mirrors;

import com.fasterxml.jackson.databind.JsonNode;
import faultline.deployer.Json;
import java.util.Arrays;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;

/** Delays the first start of a worker, as an operator who sets up a mirror would. */
public final class FirstStart {
  private static final long POLL_MS = 500;

  private FirstStart() {}

  /** Takes the task, and then the worker's main class and arguments. */
  public static void main(String[] args) throws Throwable {
    JsonNode task = Json.parse(args[0]);
    Set<String> topics = new HashSet<>();
    task.get("topics").forEach(topic -> topics.add(topic.asText()));

    // A connector that misses a topic looks again only after refresh.topics.interval.seconds.
    if (!topics.isEmpty()) {
      try (Admin admin = Admin.create(Json.properties(task.get("source")))) {
        while (!hasAll(admin, topics)) {
          Thread.sleep(POLL_MS);
        }
      }
    }
    Thread.sleep(task.get("delay_ms").asLong());
    Programs.run(Arrays.copyOfRange(args, 1, args.length));
  }

  private static boolean hasAll(Admin admin, Set<String> topics) throws InterruptedException {
    try {
      return admin.listTopics().names().get().containsAll(topics);
    } catch (ExecutionException unreachable) {
      return false;
    }
  }
}
