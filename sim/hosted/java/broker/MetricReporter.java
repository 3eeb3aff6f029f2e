package faultline.hosted.broker;

import com.yammer.metrics.core.Meter;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;
import org.apache.kafka.server.PartitionFetchState;

/**
 * Reports the metrics of a ReplicaManager. Kafka's own registry is global, so it would mix those of
 * all brokers.
 */
final class MetricReporter {
  private static final String[] GAUGES = {
    "PartitionCount",
    "LeaderCount",
    "UnderReplicatedPartitions",
    "UnderMinIsrPartitionCount",
    "AtMinIsrPartitionCount",
    "MaxLag",
    "FailedPartitionsCount"
  };

  private final HostedBroker broker;
  private long[] reported = new long[GAUGES.length];

  MetricReporter(HostedBroker broker) {
    this.broker = broker;
  }

  /** Runs a task, and reports the outcomes of ISR changes that Kafka counts meanwhile. */
  void countIsrChanges(Runnable task) {
    Map<String, Meter> meters =
        new TreeMap<>(
            Map.of(
                "IsrShrinksPerSec",
                broker.replicas.isrShrinkRate(),
                "IsrExpandsPerSec",
                broker.replicas.isrExpandRate(),
                "FailedIsrUpdatesPerSec",
                broker.replicas.failedIsrUpdatesRate()));
    Map<String, Long> before = new HashMap<>();
    meters.forEach((name, meter) -> before.put(name, meter.count()));
    task.run();
    for (var meter : meters.entrySet()) {
      for (long count = before.get(meter.getKey()); count < meter.getValue().count(); count++) {
        broker.loop.emit("mark", meter.getKey());
      }
    }
  }

  void reportGauges() {
    long led = 0;
    long underReplicated = 0;
    long underMin = 0;
    long atMin = 0;
    for (ReplicaView view : broker.views.values()) {
      if (view.replica.isLeader()) {
        led++;
        underReplicated += view.replica.isUnderReplicated() ? 1 : 0;
        underMin += view.replica.isUnderMinIsr() ? 1 : 0;
        atMin += view.replica.isAtMinIsr() ? 1 : 0;
      }
    }
    long maxLag = 0;
    for (FetcherThread thread : broker.fetchers.values()) {
      for (PartitionFetchState state : thread.states.partitionStateMap().values()) {
        maxLag = Math.max(maxLag, state.lag().orElse(0L));
      }
    }

    long failed = broker.replicas.replicaFetcherManager().failedPartitions().size();
    long[] values = {broker.views.size(), led, underReplicated, underMin, atMin, maxLag, failed};
    for (int index = 0; index < GAUGES.length; index++) {
      if (values[index] != reported[index]) {
        broker.loop.emit("gauge", GAUGES[index], values[index]);
      }
    }
    reported = values;
  }
}
