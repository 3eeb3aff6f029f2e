package faultline.hosted.broker;

import com.fasterxml.jackson.databind.JsonNode;
import faultline.adapter.Json;
import faultline.adapter.replication.Broker;
import faultline.adapter.replication.Wire;
import faultline.hosted.EventLoop;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import kafka.cluster.Partition;
import kafka.server.FailedPartitions;
import kafka.server.ReplicaFetcherThread;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.metrics.Metrics;
import org.apache.kafka.common.metrics.Quota;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.server.PartitionFetchState;
import org.apache.kafka.server.config.ReplicationQuotaManagerConfig;
import org.apache.kafka.server.network.BrokerEndPoint;
import org.apache.kafka.server.quota.QuotaType;
import org.apache.kafka.server.quota.ReplicationQuotaManager;

/**
 * One incarnation of a broker's ReplicaManager, whose timers and fetchers run by themselves in
 * virtual time.
 */
final class HostedBroker extends Broker {
  final EventLoop loop;
  final ReplicationQuotaManager leaderQuota;
  final ReplicationQuotaManager followerQuota;
  final Map<TopicPartition, ReplicaView> views;

  /** The newest thread for each source and number. */
  final Map<List<Integer>, FetcherThread> fetchers = new LinkedHashMap<>();

  private int fetchersPerSource = replicas.config().numReplicaFetchers();

  HostedBroker(
      EventLoop loop,
      Properties properties,
      long epoch,
      Surroundings around,
      Map<TopicPartition, ReplicaView> views) {
    super(properties, epoch, around);
    this.loop = loop;
    this.views = views;
    leaderQuota = quota(QuotaType.LEADER_REPLICATION, loop.clock);
    followerQuota = around.followerQuota();
  }

  static ReplicationQuotaManager quota(QuotaType type, Time clock) {
    return new ReplicationQuotaManager(
        new ReplicationQuotaManagerConfig(), new Metrics(clock), type, clock);
  }

  @Override
  protected ReplicaFetcherThread newFetcher(
      int number, BrokerEndPoint source, FailedPartitions failed) {
    var thread = new FetcherThread(this, number, source, failed);
    fetchers.put(List.of(source.id(), number), thread);
    return thread;
  }

  @Override
  public void publish(JsonNode change, JsonNode racks) throws Exception {
    super.publish(change, racks);
    replicas.startHighWatermarkCheckPointThread();
    if (change.get("fetchers").asInt() != fetchersPerSource) {
      fetchersPerSource = change.get("fetchers").asInt();
      replicas.resizeFetcherThreadPool(fetchersPerSource);
    }
    throttle(leaderQuota, change.get("leader_throttle"), change.get("topics"));
    throttle(followerQuota, change.get("follower_throttle"), change.get("topics"));
    fetchers.values().removeIf(thread -> !thread.isRunning());

    for (ReplicaView view : List.copyOf(views.values())) {
      Partition replica = partition(view.id);
      if (replica == null) {
        views.remove(view.id).onDeleted();
      } else if (view.replica == null) {
        view.onLoaded(replica);
      }
    }
    for (TopicPartition id : Json.map(change.get("partitions"), Wire::partitionOf)) {
      if (!views.containsKey(id) && partition(id) != null) {
        var view = new ReplicaView(id);
        view.replica = partition(id);
        view.observe("log_created", "topic_id", 0);
        views.put(id, view);
      }
    }
  }

  /** Applies the dynamic properties of a replication throttle, as Kafka's ConfigHandlers do. */
  private static void throttle(ReplicationQuotaManager quota, JsonNode throttle, JsonNode topics) {
    quota.updateQuota(Quota.upperBound(throttle.get("rate").asLong(Long.MAX_VALUE)));
    topics.forEach(topic -> quota.removeThrottle(Wire.topicName(topic.get("topic"))));
    Map<String, List<Integer>> throttled = new HashMap<>();
    for (TopicPartition id : Json.map(throttle.get("partitions"), Wire::partition)) {
      throttled.computeIfAbsent(id.topic(), topic -> new ArrayList<>()).add(id.partition());
    }
    throttled.forEach(quota::markThrottled);
  }

  void observeTruncation(TopicPartition id, String reason, Runnable truncation) {
    ReplicaView view = views.get(id);
    view.report();
    truncation.run();
    view.onTruncated(reason, view.replica.getLeaderEpoch());
  }

  /** Returns the state of a partition in the thread that fetches it, or null. */
  PartitionFetchState fetchState(TopicPartition id) {
    for (FetcherThread thread : fetchers.values()) {
      // The accessor would wait for a lock that a parked thread may hold.
      PartitionFetchState state = thread.states.stateValue(id);
      if (state != null) {
        return state;
      }
    }
    return null;
  }
}
