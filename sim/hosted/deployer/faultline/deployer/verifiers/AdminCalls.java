package faultline.deployer.verifiers;

import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewPartitionReassignment;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.ElectionType;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.TopicPartitionReplica;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.quota.ClientQuotaAlteration;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.quota.ClientQuotaFilter;

/**
 * Random calls of the admin client. They change only the verifier's own things and the numbers of
 * the brokers' threads.
 *
 * @param name the verifier's group, transactional id and client id
 * @param logDirs the log directories of each broker, by its id
 */
record AdminCalls(Admin client, String name, Map<Integer, List<String>> logDirs) {
  /** Starts a call that concerns a topic. */
  Future<?> onTopic(String topic) throws ReflectiveOperationException {
    TopicPartition partition = new TopicPartition(topic, 0);
    ConfigResource resource = new ConfigResource(ConfigResource.Type.TOPIC, topic);
    return switch (Chance.below(12)) {
      case 0 -> client.createPartitions(Map.of(topic, NewPartitions.increaseTo(3))).all();
      case 1 -> set(resource, "segment.ms", Chance.between(500, 50_000));
      case 2 -> set(resource, "cleanup.policy", Chance.of("delete", "compact,delete"));
      case 3 -> client.deleteRecords(Map.of(partition, RecordsToDelete.beforeOffset(-1))).all();
      case 4 -> client.electLeaders(ElectionType.PREFERRED, Set.of(partition)).partitions();
      case 5 -> client.describeConfigs(List.of(resource)).all();
      case 6 -> client.listOffsets(Map.of(partition, offset())).all();
      case 7 -> newer("describeProducers", "all", List.of(partition));
      case 8, 9 -> {
        int broker = Chance.among(brokers());
        String directory = Chance.among(logDirs.get(broker));
        var replica = new TopicPartitionReplica(topic, 0, broker);
        yield client.alterReplicaLogDirs(Map.of(replica, directory)).all();
      }
      default -> client.alterPartitionReassignments(Map.of(partition, target())).all();
    };
  }

  /** Starts a call that concerns the group with its offsets in a topic, or the transactional id. */
  @SuppressWarnings("removal") // `listGroups` needs 4.1.
  Future<?> onCoordinator(String topic) throws ReflectiveOperationException {
    TopicPartition partition = new TopicPartition(topic, 0);
    var offsets = Map.of(partition, new OffsetAndMetadata(0));
    return switch (Chance.below(10)) {
      case 0, 1 -> client.alterConsumerGroupOffsets(name, offsets).all();
      case 2 -> client.listConsumerGroupOffsets(name).partitionsToOffsetAndMetadata();
      case 3 -> client.deleteConsumerGroupOffsets(name, Set.of(partition)).all();
      case 4 -> client.deleteConsumerGroups(List.of(name)).all();
      case 5 -> client.describeConsumerGroups(List.of(name)).all();
      case 6 -> client.listConsumerGroups().all();
      case 7 -> newer("fenceProducers", "all", List.of(name));
      case 8 -> newer("describeTransactions", "all", List.of(name));
      default -> newer("listTransactions", "all");
    };
  }

  /** Starts a call that concerns the cluster. */
  Future<?> onCluster() throws ReflectiveOperationException {
    var broker = new ConfigResource(ConfigResource.Type.BROKER, "" + Chance.among(brokers()));
    return switch (Chance.below(10)) {
      case 0, 1 -> {
        var entity = new ClientQuotaEntity(Map.of(ClientQuotaEntity.CLIENT_ID, name));
        var rate = new ClientQuotaAlteration.Op("producer_byte_rate", Chance.of(1e6, 200.0, null));
        var change = new ClientQuotaAlteration(entity, List.of(rate));
        yield client.alterClientQuotas(List.of(change)).all();
      }
      case 2 -> set(broker, "num.replica.fetchers", Chance.of(1, 2));
      case 3 -> client.describeConfigs(List.of(broker)).all();
      case 4 -> client.describeLogDirs(brokers()).allDescriptions();
      case 5 -> client.listPartitionReassignments().reassignments();
      case 6 -> client.describeClientQuotas(ClientQuotaFilter.all()).entities();
      case 7 -> client.describeFeatures().featureMetadata();
      case 8 -> newer("describeMetadataQuorum", "quorumInfo");
      default -> client.describeCluster().nodes();
    };
  }

  private List<Integer> brokers() {
    return new ArrayList<>(logDirs.keySet());
  }

  private Future<?> set(ConfigResource resource, String property, Object value) {
    var entry = new ConfigEntry(property, value.toString());
    var change = List.of(new AlterConfigOp(entry, AlterConfigOp.OpType.SET));
    return client.incrementalAlterConfigs(Map.of(resource, change)).all();
  }

  private static OffsetSpec offset() {
    long time = System.currentTimeMillis() - Chance.between(1, 20_000);
    return Chance.of(OffsetSpec.earliest(), OffsetSpec.latest(), OffsetSpec.forTimestamp(time));
  }

  /** Returns the replicas of a reassignment, or nothing to cancel one. */
  private Optional<NewPartitionReassignment> target() {
    List<Integer> replicas = brokers();
    Collections.rotate(replicas, Chance.below(replicas.size()));
    var target =
        new NewPartitionReassignment(replicas.subList(0, 1 + Chance.below(replicas.size())));
    return Chance.oneIn(4) ? Optional.empty() : Optional.of(target);
  }

  /** Calls a method and then one of its result, unless the release lacks the first. */
  private Future<?> newer(String call, String future, Object... arguments)
      throws ReflectiveOperationException {
    for (Method method : Admin.class.getMethods()) {
      if (method.getName().equals(call) && method.getParameterCount() == arguments.length) {
        try {
          Object result = method.invoke(client, arguments);
          return (Future<?>) result.getClass().getMethod(future).invoke(result);
        } catch (InvocationTargetException error) {
          return CompletableFuture.failedFuture(error.getCause());
        }
      }
    }
    return CompletableFuture.completedFuture(null);
  }
}
