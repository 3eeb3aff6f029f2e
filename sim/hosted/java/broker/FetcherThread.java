package faultline.hosted.broker;

import static faultline.adapter.Json.object;

import com.fasterxml.jackson.databind.JsonNode;
import faultline.adapter.Fields;
import faultline.adapter.replication.Wire;
import faultline.hosted.EventLoop;
import faultline.hosted.Fiber;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import kafka.server.BlockingSend;
import kafka.server.FailedPartitions;
import kafka.server.OffsetTruncationState;
import kafka.server.RemoteLeaderEndPoint;
import kafka.server.ReplicaFetcherThread;
import org.apache.kafka.clients.ClientResponse;
import org.apache.kafka.clients.FetchSessionHandler;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.internals.PartitionStates;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.ListOffsetsResponseData;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.FetchRequest;
import org.apache.kafka.common.requests.FetchResponse;
import org.apache.kafka.common.requests.ListOffsetsRequest;
import org.apache.kafka.common.requests.ListOffsetsResponse;
import org.apache.kafka.common.utils.internals.LogContext;
import org.apache.kafka.server.PartitionFetchState;
import org.apache.kafka.server.common.MetadataVersion;
import org.apache.kafka.server.network.BrokerEndPoint;

/**
 * Kafka's fetcher thread as a fiber. It blocks for a response, and while it has nothing to fetch.
 */
final class FetcherThread extends ReplicaFetcherThread {
  final PartitionStates<PartitionFetchState> states = Fields.get(this, "partitionStates");

  private final HostedBroker broker;
  private final Sender sender;
  private boolean isIdle;

  FetcherThread(HostedBroker broker, int number, BrokerEndPoint source, FailedPartitions failed) {
    this(
        broker,
        new Sender(broker.loop, source, number),
        "ReplicaFetcherThread-" + number + "-" + source.id(),
        failed);
  }

  private FetcherThread(HostedBroker broker, Sender sender, String name, FailedPartitions failed) {
    super(
        name,
        new RemoteLeaderEndPoint(
            name + " ",
            sender,
            new FetchSessionHandler(new LogContext(), sender.source.id()),
            broker.replicas.config(),
            broker.replicas,
            broker.followerQuota,
            MetadataVersion::latestProduction,
            () -> broker.epoch),
        broker.replicas.config(),
        failed,
        broker.replicas,
        broker.followerQuota,
        name + " ");
    this.broker = broker;
    this.sender = sender;
    Fields.set(
        this,
        "partitionMapCond",
        Proxy.newProxyInstance(null, new Class<?>[] {Condition.class}, this::onCondition));
  }

  @Override
  public void start() {
    sender.fiber = new Fiber(broker.loop, this::doWork);
  }

  /**
   * Returns whether it waits for a response while it holds its lock, as it does for ListOffsets.
   */
  boolean blocksPublisher() {
    return partitionMapLock().isLocked();
  }

  /** Takes the response to its request, or JSON's null if the connection is lost. */
  void onResponse(JsonNode response) {
    if (!isIdle) {
      sender.response = response;
      sender.fiber.wake();
    }
  }

  /** Stands for the two methods that Kafka calls: a timed await, and signalAll. */
  private Object onCondition(Object condition, Method method, Object[] arguments) {
    if (method.getName().equals("await")) {
      partitionMapLock().unlock();
      isIdle = true;
      try {
        sender.fiber.park(
            broker.loop.after(
                Math.max(1, ((TimeUnit) arguments[1]).toMillis((long) arguments[0]))));
      } finally {
        isIdle = false;
        partitionMapLock().lock();
      }
    } else if (isIdle) {
      sender.fiber.wake();
    }
    return false;
  }

  @Override
  public void truncate(TopicPartition id, OffsetTruncationState to) {
    // Only a replica without a leader epoch has to truncate before it fetches.
    boolean isNew = fetchState(id).exists(state -> state.isTruncating());
    String reason =
        isNew ? "high_watermark" : sender.hasListedOffsets ? "out_of_range" : "diverging_epoch";
    broker.observeTruncation(id, reason, () -> super.truncate(id, to));
  }

  @Override
  public void truncateFullyAndStartAt(TopicPartition id, long offset) {
    broker.observeTruncation(id, "full", () -> super.truncateFullyAndStartAt(id, offset));
  }

  /** Sends over a connection that the simulator manages, in place of BrokerBlockingSender. */
  private static final class Sender implements BlockingSend {
    private final EventLoop loop;
    private final BrokerEndPoint source;
    private final List<Integer> id;
    private Fiber fiber;
    private JsonNode response;
    private boolean hasListedOffsets;

    Sender(EventLoop loop, BrokerEndPoint source, int number) {
      this.loop = loop;
      this.source = source;
      id = List.of(source.id(), number);
    }

    @Override
    public ClientResponse sendRequest(AbstractRequest.Builder<? extends AbstractRequest> builder) {
      AbstractRequest request = builder.build();
      hasListedOffsets = request instanceof ListOffsetsRequest;
      try {
        return Messages.received(
            request,
            hasListedOffsets
                ? listOffsets((ListOffsetsRequest) request)
                : fetch((FetchRequest) request));
      } catch (UncheckedIOException e) {
        throw e;
      } catch (RuntimeException e) {
        // Kafka would take a failure of the harness for one of the connection, and retry forever.
        throw loop.abort(e);
      }
    }

    private JsonNode exchange(String api, Object request) {
      loop.emit(api, id, request);
      fiber.park(Long.MAX_VALUE);
      if (response.isNull()) {
        throw new UncheckedIOException(
            new IOException("Connection to " + source.id() + " failed or timed out"));
      }
      return response.get(api);
    }

    private FetchResponse fetch(FetchRequest request) {
      JsonNode answer = exchange("fetch", Messages.fetch(request));
      var partitions = new LinkedHashMap<TopicIdPartition, FetchResponseData.PartitionData>();
      for (JsonNode item : answer.get("partitions")) {
        Uuid topicId = Messages.topicId(item.get("partition"));
        partitions.put(
            new TopicIdPartition(topicId, Wire.partitionOf(item)),
            Wire.fetched(item, Wire.Keys.IDS));
      }
      return FetchResponse.of(
          Wire.errorOf(answer), 0, answer.get("session").asInt(), partitions, List.of());
    }

    private ListOffsetsResponse listOffsets(ListOffsetsRequest request) {
      var query = request.topics().get(0).partitions().get(0);
      var partition = new TopicPartition(request.topics().get(0).name(), query.partitionIndex());
      String at = query.timestamp() == ListOffsetsRequest.LATEST_TIMESTAMP ? "Latest" : "Earliest";
      JsonNode answer =
          exchange(
                  "list_offsets",
                  object(
                      "partition",
                      Messages.partition(partition),
                      "current_leader_epoch",
                      query.currentLeaderEpoch(),
                      "at",
                      at,
                      "replica",
                      request.replicaId()))
              .get(0);
      var topic =
          ListOffsetsResponse.singletonListOffsetsTopicResponse(
              partition,
              Wire.errorOf(answer),
              -1,
              answer.get("offset").asLong(),
              answer.get("epoch").asInt());
      return new ListOffsetsResponse(new ListOffsetsResponseData().setTopics(List.of(topic)));
    }

    @Override
    public BrokerEndPoint brokerEndPoint() {
      return source;
    }

    @Override
    public void initiateClose() {
      fiber.kill();
    }

    @Override
    public void close() {
      loop.emit("close_fetcher", id);
    }
  }
}
