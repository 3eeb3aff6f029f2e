package faultline.adapter.replication;

import com.fasterxml.jackson.databind.JsonNode;
import com.yammer.metrics.reporting.JmxReporter;
import faultline.adapter.Fields;
import java.io.IOException;
import java.lang.reflect.Method;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.Set;
import kafka.cluster.Partition;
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
import org.apache.kafka.server.purgatory.DelayedOperation;
import org.apache.kafka.server.purgatory.DelayedOperationPurgatory;
import org.apache.kafka.server.quota.QuotaFactory;
import org.apache.kafka.server.quota.ReplicationQuotaManager;
import org.apache.kafka.server.util.timer.Timer;
import org.apache.kafka.storage.internals.log.LogDirFailureChannel;
import org.apache.kafka.storage.internals.log.LogManager;
import org.apache.kafka.storage.internals.log.UnifiedLog;
import org.apache.kafka.storage.log.metrics.BrokerTopicStats;
import scala.Option;
import scala.Tuple2;

/** One incarnation of Kafka's ReplicaManager and LogManager, on the caller's thread and clock. */
public final class Broker {
  static {
    // Registering each log's gauges as MBeans would take most of the time.
    Fields.<JmxReporter>get(KafkaYammerMetrics.INSTANCE, "jmxReporter").shutdown();
  }

  public final ManualScheduler scheduler = new ManualScheduler();
  public final IsrProposals proposals = new IsrProposals();
  public final ManualTimer produceTimer;
  public final ManualTimer fetchTimer;
  public final FetchPurgatory delayedFetches;
  public final ReplicaManager replicas;
  public final int id;
  public final long epoch;

  final KRaftMetadataCache cache;
  final FetchManager sessions;

  private final LogDirectory directory;
  private final LogManager logs;
  private final Map<String, Properties> topicConfigs = new HashMap<>();
  private final List<Fetcher> fetchers = new ArrayList<>();
  private byte[] unsyncedCheckpoint;

  /** Whether a change of the metadata has not got past its first stage, the deletions. */
  private boolean isDeleting;

  /** Creates a registered broker. It loads its logs with the first metadata. */
  public Broker(int id, long epoch, JsonNode properties, LogDirectory directory, Time clock) {
    this.id = id;
    this.epoch = epoch;
    this.directory = directory;
    produceTimer = new ManualTimer(clock);
    fetchTimer = new ManualTimer(clock);
    delayedFetches = new FetchPurgatory(fetchTimer, id);
    cache = new KRaftMetadataCache(id, () -> KRaftVersion.KRAFT_VERSION_0);

    // The models never evict a session.
    var shard = new FetchSessionCacheShard(Integer.MAX_VALUE, Long.MAX_VALUE, Integer.MAX_VALUE, 0);
    sessions = new FetchManager(clock, new FetchSession.FetchSessionCache(List.of(shard)));

    KafkaConfig config = Configs.ofBroker(id, directory, properties);
    var stats = new BrokerTopicStats(false);
    var failures = new LogDirFailureChannel(1);
    logs =
        kafka.log.LogManager.apply(
            config,
            Set.of(),
            topic -> topicConfigs.getOrDefault(topic.name(), new Properties()),
            scheduler,
            clock,
            stats,
            failures);
    replicas = newReplicaManager(config, clock, stats, failures);
  }

  private ReplicaManager newReplicaManager(
      KafkaConfig config, Time clock, BrokerTopicStats stats, LogDirFailureChannel failures) {
    var quotas =
        new QuotaFactory.QuotaManagers(null, null, null, null, null, null, null, Optional.empty());
    var idle = new ManualTimer(clock);
    return new ReplicaManager(
        config,
        new Metrics(clock),
        clock,
        scheduler,
        logs,
        Option.empty(),
        quotas,
        cache,
        failures,
        proposals,
        stats,
        purgatory(produceTimer),
        Option.apply(delayedFetches),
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
        // The fetches of a deleted replica must end before a new one takes its name.
        if (isDeleting) {
          isDeleting = false;
          delayedFetches.checkWoken();
        }
        return super.getOrCreatePartition(partition, delta, topicId);
      }

      @Override
      public ReplicaFetcherManager createReplicaFetcherManager(
          Metrics metrics, Time time, ReplicationQuotaManager quota) {
        return new ReplicaFetcherManager(
            config(), this, metrics, time, quota, cache::metadataVersion, () -> epoch) {
          @Override
          public ReplicaFetcherThread createFetcherThread(int number, BrokerEndPoint source) {
            var fetcher = new Fetcher(source, failedPartitions(), replicas);
            fetchers.add(fetcher);
            return fetcher;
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
      isDeleting = true;
      replicas.applyDelta(delta.topicsDelta(), image);
    }
    for (String topic : reconfigured) {
      logs.updateTopicConfig(topic, topicConfigs.get(topic), false, false);
    }

    fetchers.removeIf(fetcher -> !fetcher.isRunning());
    fetchers.forEach(Fetcher::truncateNewPartitions);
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

  /** Returns the thread that fetches a partition, or null. */
  public Fetcher fetcherOf(TopicPartition partition) {
    for (Fetcher fetcher : fetchers) {
      if (fetcher.fetchState(partition).isDefined()) {
        return fetcher;
      }
    }
    return null;
  }

  /** Returns the number of partitions that all threads fetch. */
  public int fetchedPartitions() {
    int count = 0;
    for (Fetcher fetcher : fetchers) {
      count += fetcher.partitionCount();
    }
    return count;
  }

  /**
   * Runs the task isr-expiration. ReplicaManager.startup schedules it, but also starts a thread.
   */
  public void shrinkIsrs() throws ReflectiveOperationException {
    Method task = ReplicaManager.class.getDeclaredMethod("maybeShrinkIsr");
    task.setAccessible(true);
    task.invoke(replicas);
  }

  /** Checkpoints the high watermarks. The old file stays until {@link #finishCheckpoint}. */
  public void beginCheckpoint() throws IOException {
    byte[] old = Files.readAllBytes(directory.highWatermarks());
    replicas.checkpointHighWatermarks();
    unsyncedCheckpoint = Files.readAllBytes(directory.highWatermarks());
    Files.write(directory.highWatermarks(), old);
  }

  /** Makes the last checkpoint of the high watermarks durable. */
  public void finishCheckpoint() throws IOException {
    Files.write(directory.highWatermarks(), unsyncedCheckpoint);
  }

  /** Closes the logs, and marks the shutdown as clean. */
  public void shutDown() throws IOException {
    logs.shutdown(epoch);
  }

  /** Releases all files without writing to them. */
  public void kill() throws IOException {
    for (UnifiedLog log : logs.allLogs()) {
      log.closeQuietly();
    }
    for (var lock : logs.dirLocks()) {
      lock.destroy();
    }
  }
}
