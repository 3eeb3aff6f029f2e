package faultline.deployer.servers;

import com.yammer.metrics.core.MetricName;
import com.yammer.metrics.core.MetricsRegistry;
import java.util.List;

/**
 * The gauge {@code ActiveControllerCount}. Kafka unregisters its MBean at SIGTERM, although a
 * controller stays active during its controlled shutdown. From then on the gauge is read from the
 * registry, as a metrics reporter would.
 */
final class ControllerGauge {
  private static final String GROUP = "kafka.controller";
  private static final String TYPE = "KafkaController";
  private static final String NAME = "ActiveControllerCount";
  private static final String BEAN = GROUP + ":type=" + TYPE + ",name=" + NAME;

  /** The owner of the registry, which has moved between releases. */
  private static final List<String> OWNERS =
      List.of(
          "org.apache.kafka.server.metrics.KafkaYammerMetrics", "kafka.metrics.KafkaYammerMetrics");

  private final Gauge bean = new Gauge(BEAN, "Value");
  private boolean wasRegistered;

  boolean isActive() {
    if (bean.exists()) {
      wasRegistered = true;
      return bean.read() == 1;
    }
    // Older releases leave the gauge at 1 after the controller has resigned, but reset its counts.
    return wasRegistered && readRegistry(NAME) == 1 && readRegistry("GlobalTopicCount") > 0;
  }

  private static long readRegistry(String gaugeName) {
    String bean = GROUP + ":type=" + TYPE + ",name=" + gaugeName;
    MetricName name = new MetricName(GROUP, TYPE, gaugeName, null, bean);
    for (String owner : OWNERS) {
      try {
        Object registry = Class.forName(owner).getMethod("defaultRegistry").invoke(null);
        Object metric = ((MetricsRegistry) registry).allMetrics().get(name);
        return metric instanceof com.yammer.metrics.core.Gauge<?> gauge
                && gauge.value() instanceof Number number
            ? number.longValue()
            : 0;
      } catch (ReflectiveOperationException error) {
        continue;
      }
    }
    return 0;
  }
}
