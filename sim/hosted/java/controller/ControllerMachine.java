package faultline.hosted.controller;

import com.fasterxml.jackson.databind.JsonNode;
import faultline.adapter.Fields;
import faultline.adapter.controller.Controllers;
import faultline.adapter.controller.ManualEventQueue;
import faultline.adapter.controller.Requests;
import faultline.adapter.replication.LogDirectory;
import faultline.hosted.EventLoop;
import faultline.hosted.Machine;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.metrics.Metrics;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.controller.Internals;
import org.apache.kafka.controller.QuorumController;
import org.apache.kafka.image.loader.MetadataLoader;
import org.apache.kafka.image.publisher.SnapshotEmitter;
import org.apache.kafka.image.publisher.SnapshotGenerator;
import org.apache.kafka.metadata.placement.StripedReplicaPlacer;
import org.apache.kafka.raft.MetadataLogConfig;
import org.apache.kafka.server.fault.FaultHandlerException;
import org.apache.kafka.server.fault.LoggingFaultHandler;

/** A controller, assembled as SharedServer and ControllerServer do it. */
public final class ControllerMachine extends Machine {
  /** The time that KafkaRaftClientDriver gives a leader to hand over. */
  private static final int SHUTDOWN_TIMEOUT_MS = 5000;

  private History history = new History();
  private RaftStorage storage;
  private RaftNetwork network;
  private RaftThread thread;
  private RaftApis raftApis;
  private RoleReporter roles;

  /** These two are null until the Raft client has started, which takes an fsync. */
  private QuorumController controller;

  private Requests requests;

  private record QueueThread(ManualEventQueue queue, Time clock) implements EventLoop.Worker {
    @Override
    public long dueNs() {
      return queue.dueNs();
    }

    @Override
    public void run() {
      queue.runDue(clock.nanoseconds());
    }
  }

  /** Creates a controller whose disk is formatted at its first start. */
  public ControllerMachine(LogDirectory directory) {
    super(directory);
  }

  @Override
  protected void start(JsonNode settings) throws IOException {
    var quorum = new Quorum(settings);
    loop.describe("controller" + quorum.self.id(), this::reportRoles);
    storage = new RaftStorage(loop, quorum, directory.path(), history);
    network = new RaftNetwork(loop, quorum);
    loop.add(network);
    thread = new RaftThread(loop, quorum, network.channel, storage.observedLog());
    roles = new RoleReporter(loop, thread.client, history);
    raftApis = new RaftApis(loop, quorum, thread, storage.log, history);
    storage.attach(thread, roles);
    thread.start(() -> initialize(quorum), roles::report);
  }

  private void initialize(Quorum quorum) throws Exception {
    thread.client.initialize(
        quorum.staticVoters(), storage, new Metrics(loop.clock), ignored -> {});
    startSnapshots(quorum);
    controller =
        Controllers.builder(quorum.self.id(), quorum.start.get("settings"))
            .setTime(loop.clock)
            .setRaftClient(thread.client)
            .setReplicaPlacer(new StripedReplicaPlacer(loop.random))
            .setFatalFaultHandler(this::onFatalFault)
            .setNonFatalFaultHandler(new LoggingFaultHandler("quorum controller", () -> {}))
            .build();
    requests = new Requests(controller);
    loop.add(new QueueThread(new Internals(controller).queue(), loop.clock));
  }

  private void startSnapshots(Quorum quorum) {
    int node = quorum.self.id();
    var emitter =
        new SnapshotEmitter.Builder().setNodeId(node).setRaftClient(thread.client).build();
    long intervalMs =
        quorum.logConfig.getLong(MetadataLogConfig.METADATA_SNAPSHOT_MAX_INTERVAL_MS_CONFIG);
    var generator =
        new SnapshotGenerator.Builder(emitter)
            .setNodeId(node)
            .setTime(loop.clock)
            .setFaultHandler(new LoggingFaultHandler("metadata publishing", () -> {}))
            .setMaxBytesSinceLastSnapshot(
                quorum.logConfig.getLong(
                    MetadataLogConfig.METADATA_SNAPSHOT_MAX_NEW_RECORD_BYTES_CONFIG))
            .setMaxTimeSinceLastSnapshotNs(TimeUnit.MILLISECONDS.toNanos(intervalMs))
            .build();
    var loader =
        new MetadataLoader.Builder()
            .setNodeId(node)
            .setTime(loop.clock)
            .setFaultHandler(this::onFatalFault)
            .setHighWaterMarkAccessor(thread.client::highWatermark)
            .build();

    loader.installPublishers(List.of(generator));
    thread.client.register(loader);
    loop.add(new QueueThread(Fields.get(loader, "eventQueue"), loop.clock));
    loop.add(new QueueThread(Fields.get(generator, "eventQueue"), loop.clock));
  }

  private RuntimeException onFatalFault(String message, Throwable cause) {
    return cause == null
        ? loop.abortForCaller(message)
        : loop.abort(new FaultHandlerException(message, cause));
  }

  private void reportRoles() {
    roles.report();
    if (controller != null) {
      roles.reportClaim(controller.curClaimEpoch());
    }
  }

  @Override
  protected void handle(String kind, JsonNode input) {
    switch (kind) {
      case "received" -> receive(input.get(0).asInt(), Bytes.parse(input.get(1)));
      case "connected" -> network.onConnected(input.asInt());
      case "closed" -> network.onClosed(input.asInt());
      case "synced" -> thread.onSynced();
      case "fetch" -> raftApis.fetch(input.get(0), input.get(1));
      case "fetch_snapshot" -> raftApis.fetchSnapshot(input.get(0), input.get(1));
      case "change_voters" -> raftApis.changeVoters(input);
      case "request" -> serve(input.get(0), input.get(1));
      case "terminate" -> {
        if (!thread.client.isShuttingDown()) {
          thread.client.shutdown(SHUTDOWN_TIMEOUT_MS);
        }
      }
      default -> throw new IllegalArgumentException("unknown input " + kind);
    }
  }

  private void receive(int socket, ByteBuffer message) {
    if (socket < 0) {
      network.onReceived(socket, message);
    } else {
      raftApis.serve(socket, message);
    }
  }

  private void serve(JsonNode number, JsonNode request) {
    if (controller == null) {
      loop.emit("answer", number, Errors.NOT_CONTROLLER.name());
    } else {
      requests.submit(request).thenAccept(answer -> loop.emit("answer", number, answer));
    }
  }

  @Override
  protected void kill() {
    // Kafka recovers this log at every start, so closing it makes no difference to the next one.
    if (storage != null) {
      storage.log.close();
    }
    storage = null;
    controller = null;
  }

  @Override
  protected boolean damage(Loss loss, Random random) throws IOException {
    if (loss == Loss.DISK) {
      boolean hadRecords = history.end() > 0;
      history = new History();
      return hadRecords;
    }
    long end = loss.survivingEnd(history.synced, history.end(), random);
    // Whatever survives is on the disk, and the next start finds where it ends.
    history.synced = history.end();
    return directory.tear(Quorum.PARTITION, end);
  }
}
