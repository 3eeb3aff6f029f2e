package faultline.adapter.replication;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.Properties;
import kafka.server.FailedPartitions;
import kafka.server.ReplicaFetcherThread;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.server.network.BrokerEndPoint;

/** A broker whose caller decides when each timer fires and each fetch is answered. */
public final class SteppedBroker extends Broker {
  public final ManualScheduler scheduler;
  public final IsrProposals proposals;
  public final ManualTimer produceTimer;
  public final ManualTimer fetchTimer;
  public final FetchPurgatory delayedFetches;

  private final LogDirectory directory;
  private final List<Fetcher> fetchers = new ArrayList<>();
  private byte[] unsyncedCheckpoint;

  /** Whether a change of the metadata has not got past its first stage, the deletions. */
  private boolean isDeleting;

  /** Creates a registered broker. It loads its logs with the first metadata. */
  public SteppedBroker(
      int id, long epoch, JsonNode properties, LogDirectory directory, Time clock) {
    this(
        Configs.ofBroker(id, directory, properties),
        epoch,
        directory,
        new Surroundings(
            clock,
            new ManualScheduler(),
            new IsrProposals(),
            new ManualTimer(clock),
            new FetchPurgatory(new ManualTimer(clock), id),
            new ManualTimer(clock),
            null));
  }

  private SteppedBroker(
      Properties properties, long epoch, LogDirectory directory, Surroundings around) {
    super(withPassiveFetchers(properties), epoch, around);
    this.directory = directory;
    scheduler = (ManualScheduler) around.scheduler();
    proposals = (IsrProposals) around.isrChanges();
    produceTimer = (ManualTimer) around.produceTimer();
    delayedFetches = (FetchPurgatory) around.delayedFetches();
    fetchTimer = delayedFetches.timer;
  }

  /** Leaves it to the caller when to fetch, and over which connection. */
  private static Properties withPassiveFetchers(Properties properties) {
    properties.put("num.replica.fetchers", "1");
    properties.put("replica.fetch.backoff.ms", "0");
    return properties;
  }

  @Override
  protected ReplicaFetcherThread newFetcher(
      int number, BrokerEndPoint source, FailedPartitions failed) {
    var fetcher = new Fetcher(source, failed, replicas);
    fetchers.add(fetcher);
    return fetcher;
  }

  @Override
  protected void beforeAssignment() {
    // The fetches of a deleted replica must end before a new one takes its name.
    if (isDeleting) {
      isDeleting = false;
      delayedFetches.checkWoken();
    }
  }

  @Override
  public void publish(JsonNode change, JsonNode racks) throws Exception {
    isDeleting = true;
    super.publish(change, racks);
    fetchers.removeIf(fetcher -> !fetcher.isRunning());
    fetchers.forEach(Fetcher::truncateNewPartitions);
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
}
