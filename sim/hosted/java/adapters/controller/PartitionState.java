package faultline.adapter.controller;

import java.util.List;
import java.util.Set;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.metadata.PartitionRecord;
import org.apache.kafka.metadata.LeaderRecoveryState;
import org.apache.kafka.metadata.PartitionRegistration;
import org.apache.kafka.metadata.Replicas;

/** The fields of a partition's registration that the models have too. */
public record PartitionState(
    List<Integer> replicas,
    List<Integer> adding,
    List<Integer> removing,
    List<Integer> isr,
    int leader,
    int leaderEpoch,
    int partitionEpoch,
    boolean recovering,
    Set<Integer> elr,
    List<Integer> lastKnownElr) {

  /** Converts Kafka's registration. */
  public static PartitionState of(PartitionRegistration partition) {
    return new PartitionState(
        Replicas.toList(partition.replicas),
        Replicas.toList(partition.addingReplicas),
        Replicas.toList(partition.removingReplicas),
        Replicas.toList(partition.isr),
        partition.leader,
        partition.leaderEpoch,
        partition.partitionEpoch,
        partition.leaderRecoveryState == LeaderRecoveryState.RECOVERING,
        Replicas.toSet(partition.elr),
        Replicas.toList(partition.lastKnownElr));
  }

  /** Returns the record that creates or overwrites a partition with this state. */
  public PartitionRecord toRecord(Uuid topicId, int partition, List<Uuid> directories) {
    return new PartitionRecord()
        .setTopicId(topicId)
        .setPartitionId(partition)
        .setReplicas(replicas)
        .setAddingReplicas(adding)
        .setRemovingReplicas(removing)
        .setIsr(isr)
        .setLeader(leader)
        .setLeaderEpoch(leaderEpoch)
        .setPartitionEpoch(partitionEpoch)
        .setLeaderRecoveryState((byte) (recovering ? 1 : 0))
        .setEligibleLeaderReplicas(List.copyOf(elr))
        .setLastKnownElr(lastKnownElr)
        .setDirectories(directories);
  }
}
