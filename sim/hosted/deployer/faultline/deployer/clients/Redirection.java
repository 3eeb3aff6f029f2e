package faultline.deployer.clients;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.apache.kafka.common.Metric;
import org.apache.kafka.common.MetricName;

/**
 * Ends an application whose bootstrap name leads to another cluster, once its client would look the
 * name up again (KIP-899, KIP-1102). The run then starts its counterpart in that cluster.
 *
 * <p>A client does not announce a rebootstrap, so its metrics stand in: it has no connection, or
 * has had no response for {@code metadata.recovery.rebootstrap.trigger.ms}.
 */
final class Redirection {
  private static final long SAMPLE_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

  private final JsonNode properties;
  private final Supplier<Map<MetricName, ? extends Metric>> metrics;
  private volatile boolean isRedirected;
  private boolean isWatching;

  Redirection(JsonNode properties, Supplier<Map<MetricName, ? extends Metric>> metrics) {
    this.properties = properties;
    this.metrics = metrics;
  }

  /** Handles the commands {@code redirect} and {@code restore}. */
  void onCommand(String command) {
    if (!command.equals("redirect") && !command.equals("restore")) {
      throw new IllegalArgumentException("unknown command: " + command);
    }
    isRedirected = command.equals("redirect");
    String strategy = properties.path("metadata.recovery.strategy").asText();
    if (!isWatching && strategy.equals("rebootstrap")) {
      isWatching = true;
      Applications.start("redirection", this::watch);
    }
  }

  private void watch() {
    long triggerMs = properties.get("metadata.recovery.rebootstrap.trigger.ms").asLong();
    double responses = 0;
    long respondedAt = System.nanoTime();
    while (true) {
      Applications.sleep(SAMPLE_NANOS);
      double total = metric("response-total");
      if (total != responses) {
        responses = total;
        respondedAt = System.nanoTime();
      }

      boolean isLate = System.nanoTime() - respondedAt > TimeUnit.MILLISECONDS.toNanos(triggerMs);
      if (isRedirected && (isLate || metric("connection-count") == 0)) {
        System.err.println("The name of the bootstrap servers resolves to another cluster.");
        Runtime.getRuntime().halt(1);
      }
    }
  }

  /** Returns a metric of the whole client; -1 while there is no client. */
  private double metric(String name) {
    for (Map.Entry<MetricName, ? extends Metric> entry : metrics.get().entrySet()) {
      MetricName key = entry.getKey();
      if (key.name().equals(name) && !key.tags().containsKey("node-id")) {
        return ((Number) entry.getValue().metricValue()).doubleValue();
      }
    }
    return -1;
  }
}
