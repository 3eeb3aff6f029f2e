package faultline.adapter.replication;

import com.fasterxml.jackson.databind.JsonNode;
import com.yammer.metrics.reporting.JmxReporter;
import faultline.adapter.Fields;
import java.io.IOException;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.Set;
import kafka.cluster.Partition;
import kafka.server.DelayedFetch;
import kafka.server.FailedPartitions;
import kafka.server.KafkaConfig;
import kafka.server.ReplicaFetcherManager;
import kafka.server.ReplicaFetcherThread;
import kafka.server.ReplicaManager;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.metrics.Metrics;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.image.MetadataDelta;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.image.MetadataProvenance;
import org.apache.kafka.image.TopicsDelta;
import org.apache.kafka.metadata.KRaftMetadataCache;
import org.apache.kafka.server.DelayedActionQueue;
import org.apache.kafka.server.FetchManager;
import org.apache.kafka.server.FetchSession;
import org.apache.kafka.server.FetchSessionCacheShard;
import org.apache.kafka.server.common.DirectoryEventHandler;
import org.apache.kafka.server.common.KRaftVersion;
import org.apache.kafka.server.metrics.KafkaYammerMetrics;
import org.apache.kafka.server.network.BrokerEndPoint;
import org.apache.kafka.server.partition.AlterPartitionManager;
import org.apache.kafka.server.purgatory.DelayedOperation;
import org.apache.kafka.server.purgatory.DelayedOperationPurgatory;
import org.apache.kafka.server.quota.QuotaFactory;
import org.apache.kafka.server.quota.ReplicationQuotaManager;
import org.apache.kafka.server.util.Scheduler;
import org.apache.kafka.server.util.timer.Timer;
import org.apache.kafka.storage.internals.log.LogDirFailureChannel;
import org.apache.kafka.storage.internals.log.LogManager;
import org.apache.kafka.storage.internals.log.UnifiedLog;
import org.apache.kafka.storage.log.metrics.BrokerTopicStats;
import scala.Option;
import scala.Tuple2;

/** One incarnation of Kafka's ReplicaManager and LogManager, on the caller's thread and clock. */
public abstract class Broker {
  static {
    // Registering each log's gauges as MBeans would take most of the time.
    Fields.<JmxReporter>get(KafkaYammerMetrics.INSTANCE, "jmxReporter").shutdown();
  }

  public final ReplicaManager replicas;
  public final int id;
  public final long epoch;

  final KRaftMetadataCache cache;
  final FetchManager sessions;

  private final LogDirFailureChannel failures = new LogDirFailureChannel(1);
  private final LogManager logs;
  private final Map<String, Properties> topicConfigs = new HashMap<>();
  private boolean isShutDown;

  /** The parts of a broker that would have threads or sockets. The quota may be null. */
  public record Surroundings(
      Time clock,
      Scheduler scheduler,
      AlterPartitionManager isrChanges,
      Timer produceTimer,
      DelayedOperationPurgatory<DelayedFetch> delayedFetches,
      Timer otherTimer,
      ReplicationQuotaManager followerQuota) {}

  /** Creates a registered broker. It loads its logs with the first metadata. */
  protected Broker(Properties properties, long epoch, Surroundings around) {
    KafkaConfig config = KafkaConfig.fromProps(properties, false);
    id = config.nodeId();
    this.epoch = epoch;
    cache = new KRaftMetadataCache(id, () -> KRaftVersion.KRAFT_VERSION_0);

    // The models never evict a session.
    var shard = new FetchSessionCacheShard(Integer.MAX_VALUE, Long.MAX_VALUE, Integer.MAX_VALUE, 0);
    sessions = new FetchManager(around.clock, new FetchSession.FetchSessionCache(List.of(shard)));

    var stats = new BrokerTopicStats(false);
    logs =
        kafka.log.LogManager.apply(
            config,
            Set.of(),
            topic -> topicConfigs.getOrDefault(topic.name(), new Properties()),
            around.scheduler,
            around.clock,
            stats,
            failures);
    replicas = newReplicaManager(config, around, stats);
  }

  /** Creates a fetcher, whose {@code start} must not start a free-running thread. */
  protected abstract ReplicaFetcherThread newFetcher(
      int number, BrokerEndPoint source, FailedPartitions failed);

  /** Is called before a change of the metadata gives a replica its role. */
  protected void beforeAssignment() {}

  /** Returns whether an operation on the real files has failed. */
  public boolean hasFailedDirectory() {
    return failures.hasOfflineLogDir(replicas.config().logDirs().get(0));
  }

  private ReplicaManager newReplicaManager(
      KafkaConfig config, Surroundings around, BrokerTopicStats stats) {
    var quotas =
        new QuotaFactory.QuotaManagers(
            null, null, null, null, null, around.followerQuota, null, Optional.empty());
    Timer idle = around.otherTimer;
    return new ReplicaManager(
        config,
        new Metrics(around.clock),
        around.clock,
        around.scheduler,
        logs,
        Option.empty(),
        quotas,
        cache,
        failures,
        around.isrChanges,
        stats,
        purgatory(around.produceTimer),
        Option.apply(around.delayedFetches),
        purgatory(idle),
        purgatory(idle),
        purgatory(idle),
        purgatory(idle),
        () -> epoch,
        Option.empty(),
        DirectoryEventHandler.NOOP,
        new DelayedActionQueue()) {
      @Override
      public Option<Tuple2<Partition, Object>> getOrCreatePartition(
          TopicPartition partition, TopicsDelta delta, Uuid topicId) {
        beforeAssignment();
        return super.getOrCreatePartition(partition, delta, topicId);
      }

      @Override
      public ReplicaFetcherManager createReplicaFetcherManager(
          Metrics metrics, Time time, ReplicationQuotaManager quota) {
        return new ReplicaFetcherManager(
            config(), this, metrics, time, quota, cache::metadataVersion, () -> epoch) {
          @Override
          public ReplicaFetcherThread createFetcherThread(int number, BrokerEndPoint source) {
            return newFetcher(number, source, failedPartitions());
          }
        };
      }
    };
  }

  private <T extends DelayedOperation> Option<DelayedOperationPurgatory<T>> purgatory(Timer timer) {
    return Option.apply(new DelayedOperationPurgatory<T>("purgatory", timer, id, false));
  }

  /** Publishes a change of the metadata, in the order of BrokerMetadataPublisher. */
  public void publish(JsonNode change, JsonNode racks) throws Exception {
    MetadataImage old = cache.getImage();
    MetadataDelta delta = Deltas.of(old, change, racks);
    MetadataImage image = delta.apply(new MetadataProvenance(old.offset() + 1, 0, 0, true));
    cache.setImage(image);
    final List<String> reconfigured = storeConfigs(change.get("topics"));

    if (old == MetadataImage.EMPTY) {
      logs.startup(cache.getAllTopics(), log -> isStray(log, image));
      readTimestamps();
    }
    if (delta.topicsDelta() != null) {
      replicas.applyDelta(delta.topicsDelta(), image);
    }
    for (String topic : reconfigured) {
      logs.updateTopicConfig(topic, topicConfigs.get(topic), false, false);
    }
  }

  /** Stores the topics' configurations, and returns the known topics in which they changed. */
  private List<String> storeConfigs(JsonNode topics) {
    List<String> changed = new ArrayList<>();
    for (JsonNode topic : topics) {
      if (topic.hasNonNull("config")) {
        String name = Wire.topicName(topic.get("topic"));
        Properties config = Configs.ofTopic(topic.get("config"));
        Properties before = topicConfigs.put(name, config);
        if (before != null && !before.equals(config)) {
          changed.add(name);
        }
      }
    }
    return changed;
  }

  /**
   * Reads each segment's largest timestamp now. Otherwise a small segment loses it in a truncation,
   * and retention falls back to the file's modification time, which is not simulated.
   */
  private void readTimestamps() throws IOException {
    for (UnifiedLog log : logs.allLogs()) {
      for (var segment : log.logSegments()) {
        segment.maxTimestampSoFar();
      }
    }
  }

  private boolean isStray(UnifiedLog log, MetadataImage image) {
    if (log.topicId().isEmpty()) {
      return true;
    }
    int index = log.topicPartition().partition();
    return LogManager.isStrayReplica(
        image.topics().partitionReplicas(log.topicId().get(), index), id, log);
  }

  /** Returns an online replica, or null. */
  public Partition partition(TopicPartition partition) {
    Option<Partition> found = replicas.onlinePartition(partition);
    return found.isEmpty() ? null : found.get();
  }

  /**
   * Runs the task isr-expiration. ReplicaManager.startup schedules it, but also starts a thread.
   */
  public void shrinkIsrs() throws ReflectiveOperationException {
    Method task = ReplicaManager.class.getDeclaredMethod("maybeShrinkIsr");
    task.setAccessible(true);
    task.invoke(replicas);
  }

  /** Closes the logs, and marks the shutdown as clean. */
  public void shutDown() throws IOException {
    logs.shutdown(epoch);
    isShutDown = true;
  }

  /** Releases all files without writing to them. */
  public void kill() throws IOException {
    if (isShutDown) {
      return;
    }
    for (UnifiedLog log : logs.allLogs()) {
      log.closeQuietly();
    }
    for (var lock : logs.dirLocks()) {
      lock.destroy();
    }
  }
}
