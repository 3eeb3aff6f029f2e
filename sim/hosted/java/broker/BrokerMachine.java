package faultline.hosted.broker;

import static faultline.adapter.Json.object;

import com.fasterxml.jackson.databind.JsonNode;
import faultline.adapter.Json;
import faultline.adapter.replication.Broker;
import faultline.adapter.replication.Configs;
import faultline.adapter.replication.LogDirectory;
import faultline.adapter.replication.Wire;
import faultline.hosted.LoopScheduler;
import faultline.hosted.Machine;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledFuture;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.server.PartitionFetchState;
import org.apache.kafka.server.partition.DefaultAlterPartitionManager;
import org.apache.kafka.server.purgatory.DelayedOperationPurgatory;
import org.apache.kafka.server.quota.QuotaType;

/** A broker's replicas, assembled as BrokerServer does it. */
public final class BrokerMachine extends Machine {
  private final Map<TopicPartition, ReplicaView> views = new LinkedHashMap<>();

  /** The replicas that were lost with a disk since the last start. */
  private final List<ReplicaView> vanished = new ArrayList<>();

  private final Queue<JsonNode> unpublished = new ArrayDeque<>();
  private final Queue<Runnable> flushes = new ArrayDeque<>();
  private HostedBroker broker;
  private ClientApis clients;
  private ControllerChannel controller;
  private MetricReporter metrics;
  private JsonNode racks;

  /** Whether the logs are loaded, and the shutdown has not reached them. */
  private boolean isServing;

  /** Creates a broker with an empty disk. */
  public BrokerMachine(LogDirectory directory) {
    super(directory);
  }

  @Override
  protected void start(JsonNode settings) {
    int id = settings.get("id").asInt();
    final long epoch = settings.get("epoch").asLong();
    loop.describe("broker" + id, this::afterEachTask);
    racks = settings.get("racks");
    controller = new ControllerChannel(loop);
    LoopScheduler scheduler = newScheduler();
    var around =
        new Broker.Surroundings(
            loop.clock,
            scheduler,
            new DefaultAlterPartitionManager(controller, scheduler, id, () -> epoch),
            scheduler,
            new DelayedOperationPurgatory<>("Fetch", scheduler, id, false),
            scheduler,
            HostedBroker.quota(QuotaType.FOLLOWER_REPLICATION, loop.clock));
    broker =
        new HostedBroker(
            loop,
            Configs.ofBroker(id, directory, settings.get("properties")),
            epoch,
            around,
            views);
    clients = new ClientApis(broker);
    metrics = new MetricReporter(broker);

    long periodMs = Math.max(1, broker.replicas.config().replicaLagTimeMaxMs() / 2);
    long firstMs =
        settings.get("has_random_timers").asBoolean()
            ? Math.floorMod(loop.random.nextLong(), periodMs)
            : 0;
    scheduler.repeat(loop.after(firstMs), periodMs, new CompletableFuture<>(), broker::shrinkIsrs);

    // The broker does not notice that these are gone, but the invariants must.
    vanished.forEach(
        view -> view.observe("log_loaded", "log_start", 0, "leo", 0, "high_watermark", 0));
    vanished.clear();
  }

  /** Returns a scheduler on which the flush of a rolled segment waits for the simulated disk. */
  private LoopScheduler newScheduler() {
    return new LoopScheduler(loop) {
      @Override
      public ScheduledFuture<?> schedule(String name, Runnable task, long delayMs, long periodMs) {
        return super.schedule(
            name, name.equals("flush-log") ? () -> beginFlush(task) : task, delayMs, periodMs);
      }
    };
  }

  private void beginFlush(Runnable flush) {
    flushes.add(flush);
    loop.emit("fsync");
  }

  @Override
  protected void handle(String kind, JsonNode input) throws Exception {
    switch (kind) {
      case "metadata" -> unpublished.add(input);
      case "stop" -> stop();
      case "close_logs" -> {
        broker.shutDown();
        views.values().forEach(view -> view.synced = view.end);
        loop.stop();
      }
      default -> {
        if (isServing) {
          serve(kind, input);
        }
      }
    }
  }

  private void serve(String kind, JsonNode input) {
    switch (kind) {
      case "produce" -> clients.produce(input.get(0).asInt(), input.get(1));
      case "fetch" -> clients.fetch(input.get(0).asInt(), input.get(1));
      case "list_offsets" -> clients.listOffsets(input.get(0).asInt(), input.get(1));
      case "epoch_ends" -> clients.epochEnds(input.get(0).asInt(), input.get(1));
      case "closed" -> clients.onClosed(input.asInt());
      case "response" -> broker.fetchers.get(Json.ints(input.get(0))).onResponse(input.get(1));
      case "isr_answer" -> metrics.countIsrChanges(() -> controller.onResponse(input));
      case "synced" -> flushes.remove().run();
      case "leave" -> broker.replicas.beginControlledShutdown();
      default -> throw new IllegalArgumentException("unknown input " + kind);
    }
  }

  private void afterEachTask() throws Exception {
    report();
    // The publisher would wait for a fetcher's lock, but the event loop must not.
    while (!unpublished.isEmpty()
        && broker.fetchers.values().stream().noneMatch(FetcherThread::blocksPublisher)) {
      broker.publish(unpublished.remove(), racks);
      isServing = true;
      report();
    }
  }

  private void report() throws IOException {
    if (broker.hasFailedDirectory()) {
      throw new IOException("an operation on the files of broker " + broker.id + " has failed");
    }
    if (isServing) {
      views.values().forEach(ReplicaView::report);
      metrics.reportGauges();
    }
  }

  /** Does what ReplicaManager.shutdown does, apart from ending threads that were never started. */
  private void stop() throws IOException {
    broker.replicas.replicaFetcherManager().shutdown();
    broker.replicas.checkpointHighWatermarks();
    report();
    isServing = false;
    unpublished.clear();
    loop.stop();
  }

  @Override
  protected List<Object> inspect(JsonNode partition) {
    ReplicaView view = views.get(Wire.partition(partition));
    if (!isServing || view == null) {
      return List.of();
    }
    if (view.replica.isLeader()) {
      return List.of(object("leader", view.leaderWait()));
    }
    PartitionFetchState state = broker.fetchState(view.id);
    if (state == null) {
      return List.of();
    }
    return List.of(
        object(
            "follower",
            object("epoch", state.currentLeaderEpoch(), "is_backing_off", state.isDelayed())));
  }

  @Override
  protected void kill() throws IOException {
    if (broker != null) {
      broker.kill();
    }
    broker = null;
    isServing = false;
    unpublished.clear();
    flushes.clear();
    views.values().forEach(ReplicaView::onExit);
  }

  @Override
  protected boolean damage(Loss loss, Random random) throws IOException {
    boolean hasLost = false;
    for (ReplicaView view : List.copyOf(views.values())) {
      if (loss == Loss.DISK) {
        hasLost |= view.end > 0;
        vanished.add(views.remove(view.id));
      } else {
        hasLost |= directory.tear(view.id, loss.survivingEnd(view.synced, view.end, random));
        // Whatever survives is on the disk, and the next start finds where it ends.
        view.synced = view.end;
      }
    }
    return hasLost;
  }
}
