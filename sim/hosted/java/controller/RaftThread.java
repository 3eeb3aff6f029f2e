package faultline.hosted.controller;

import faultline.hosted.EventLoop;
import faultline.hosted.Fiber;
import java.util.ArrayDeque;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.raft.KafkaRaftClient;
import org.apache.kafka.raft.NetworkChannel;
import org.apache.kafka.raft.RaftClients;
import org.apache.kafka.raft.RaftLog;
import org.apache.kafka.raft.RaftMessage;
import org.apache.kafka.raft.RaftMessageQueue;
import org.apache.kafka.raft.RaftRequest;
import org.apache.kafka.server.common.ApiMessageAndVersion;

/**
 * The thread of the Raft client (KafkaRaftClientDriver). It blocks for messages and for fsyncs,
 * while the controller runs on.
 */
final class RaftThread implements RaftMessageQueue {
  /**
   * Kafka repeats a refused fetch at once, thousands of times a second. Like the model, this slows
   * that loop down.
   */
  private static final long REFUSAL_DELAY_MS = 20;

  /**
   * Successive polls without a timeout, after which the thread counts as spinning. An observer
   * without a leader does that.
   */
  private static final int MAX_SPINS = 20;

  /**
   * A spinning thread sleeps for 1 ms more each time, up to this. Messages still wake it at once.
   */
  private static final long MAX_SPIN_PAUSE_MS = 100;

  final KafkaRaftClient<ApiMessageAndVersion> client;

  private final EventLoop loop;
  private final Queue<QueueEntry> inbox = new ArrayDeque<>();
  private Fiber fiber;
  private boolean isInitialized;
  private boolean isWoken;
  private boolean isSyncing;
  private int spins;

  private record Entry(RaftMessage message, CompletableFuture<RaftMessage> future)
      implements QueueEntry {}

  RaftThread(EventLoop loop, Quorum quorum, NetworkChannel channel, RaftLog log) {
    this.loop = loop;
    client = RaftClients.create(loop, quorum, channel, this, log);
  }

  /** Starts the thread, which calls {@code afterPoll} after each message. */
  void start(EventLoop.Task initialize, EventLoop.Task afterPoll) {
    fiber =
        new Fiber(
            loop,
            () -> {
              if (!isInitialized) {
                initialize.run();
                isInitialized = true;
              } else if (client.isRunning()) {
                client.poll();
              } else {
                // The network thread may still have an EndQuorumEpoch to send.
                loop.schedule(0, () -> loop.emit("exit"));
                isSyncing = true;
                fiber.park(Long.MAX_VALUE);
              }
              afterPoll.run();
            });
  }

  /** Blocks the thread for an fsync. */
  void sync(long bytes) {
    loop.emit("fsync", bytes);
    isSyncing = true;
    fiber.park(Long.MAX_VALUE);
  }

  void onSynced() {
    isSyncing = false;
    fiber.wake();
  }

  /** Queues a request. An exception in {@code respond} ends the process. */
  void serve(ApiMessage request, short version, Consumer<ApiMessage> respond) {
    client
        .handle(
            new RaftRequest.Inbound(
                Quorum.LISTENER, 0, version, request, loop.clock.milliseconds()))
        .thenAccept(response -> respond.accept(response.data()))
        .exceptionally(
            failure -> {
              throw loop.abort(failure);
            });
  }

  @Override
  public Optional<QueueEntry> poll(long timeoutMs) {
    spins = timeoutMs > 0 ? 0 : spins + 1;
    long sleepMs = timeoutMs > 0 ? timeoutMs : Math.min(spins - MAX_SPINS, MAX_SPIN_PAUSE_MS);
    if (inbox.isEmpty() && !isWoken && sleepMs > 0) {
      fiber.park(loop.after(sleepMs));
    }
    isWoken = false;
    return Optional.ofNullable(inbox.poll());
  }

  @Override
  public CompletionStage<RaftMessage> add(RaftMessage message) {
    var entry = new Entry(message, new CompletableFuture<>());
    if (isFutileRefusal(message.data())) {
      loop.schedule(REFUSAL_DELAY_MS, () -> enqueue(entry));
    } else {
      enqueue(entry);
    }
    return entry.future;
  }

  private void enqueue(Entry entry) {
    inbox.add(entry);
    wakeup();
  }

  /** Returns whether a message refuses a fetch without any news of an epoch or a leader. */
  private boolean isFutileRefusal(ApiMessage message) {
    if (!(message instanceof FetchResponseData fetch) || fetch.responses().isEmpty()) {
      return false;
    }
    var result = fetch.responses().get(0).partitions().get(0);
    int epochsAhead = result.currentLeader().leaderEpoch() - RaftClients.state(client).epoch();
    boolean namesNewLeader =
        result.currentLeader().leaderId() >= 0 && !RaftClients.state(client).hasLeader();
    return result.errorCode() != 0 && (epochsAhead < 0 || epochsAhead == 0 && !namesNewLeader);
  }

  @Override
  public boolean isEmpty() {
    return inbox.isEmpty();
  }

  @Override
  public void wakeup() {
    isWoken = true;
    if (!isSyncing) {
      fiber.wake();
    }
  }
}
