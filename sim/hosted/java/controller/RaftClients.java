package org.apache.kafka.raft;

import faultline.adapter.controller.Controllers;
import faultline.hosted.EventLoop;
import faultline.hosted.controller.Quorum;
import java.nio.ByteBuffer;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.memory.MemoryPool;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.utils.internals.LogContext;
import org.apache.kafka.metadata.MetadataRecordSerde;
import org.apache.kafka.raft.internals.BatchMemoryPool;
import org.apache.kafka.server.common.ApiMessageAndVersion;
import org.apache.kafka.server.common.Feature;

/**
 * Access to the state of KafkaRaftClient and to the constructor that takes its queue and
 * randomness, which Kafka keeps within its package.
 */
public final class RaftClients {
  /** Kafka asks for 8 MiB per batch, but grows a buffer that is too small. */
  private static final MemoryPool SMALL_BUFFERS =
      new BatchMemoryPool(0, KafkaRaftClient.MAX_BATCH_SIZE_BYTES) {
        @Override
        public ByteBuffer tryAllocate(int size) {
          return ByteBuffer.allocate(1024);
        }

        @Override
        public void release(ByteBuffer buffer) {}
      };

  /** The private constant of that name in KafkaRaftClient. */
  private static final int MAX_FETCH_WAIT_MS = 500;

  private RaftClients() {}

  /** Returns a client's state, or null before it is initialised. */
  public static QuorumState state(KafkaRaftClient<?> client) {
    return client.quorum();
  }

  /** Creates a controller's client, as KafkaRaftManager does. */
  public static KafkaRaftClient<ApiMessageAndVersion> create(
      EventLoop loop, Quorum quorum, NetworkChannel channel, RaftMessageQueue queue, RaftLog log) {
    return new KafkaRaftClient<>(
        OptionalInt.of(quorum.self.id()),
        quorum.self.directoryId().orElseThrow(),
        MetadataRecordSerde.INSTANCE,
        channel,
        queue,
        log,
        SMALL_BUFFERS,
        loop.clock,
        new Expirations(loop),
        MAX_FETCH_WAIT_MS,
        true,
        Controllers.CLUSTER_ID,
        quorum.bootstrapServers(),
        quorum.endpoints(quorum.self.id()),
        Feature.KRAFT_VERSION.supportedVersionRange(),
        new LogContext(),
        loop.random,
        quorum.config);
  }

  private record Expirations(EventLoop loop) implements ExpirationService {
    @Override
    public <T> CompletableFuture<T> failAfter(long delayMs) {
      var future = new CompletableFuture<T>();
      loop.scheduleAt(
          loop.after(delayMs),
          future::isDone,
          () -> future.completeExceptionally(Errors.REQUEST_TIMED_OUT.exception()));
      return future;
    }
  }
}
