package faultline.hosted.controller;

import static faultline.adapter.Json.object;

import com.fasterxml.jackson.databind.util.RawValue;
import faultline.adapter.Json;
import faultline.adapter.controller.PartitionState;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.metadata.BrokerRegistrationChangeRecord;
import org.apache.kafka.common.metadata.ClearElrRecord;
import org.apache.kafka.common.metadata.ConfigRecord;
import org.apache.kafka.common.metadata.PartitionChangeRecord;
import org.apache.kafka.common.metadata.PartitionRecord;
import org.apache.kafka.common.metadata.ProducerIdsRecord;
import org.apache.kafka.common.metadata.RegisterBrokerRecord;
import org.apache.kafka.common.metadata.RemoveTopicRecord;
import org.apache.kafka.common.metadata.TopicRecord;
import org.apache.kafka.common.metadata.UnregisterBrokerRecord;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.record.internal.ControlRecordType;
import org.apache.kafka.common.record.internal.ControlRecordUtils;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.image.TopicImage;
import org.apache.kafka.image.TopicsDelta;
import org.apache.kafka.image.TopicsImage;
import org.apache.kafka.metadata.MetadataRecordSerde;
import org.apache.kafka.raft.VoterSet;
import org.apache.kafka.snapshot.RawSnapshotReader;

/**
 * Translates metadata records for the modelled brokers and the invariants. Their records carry a
 * partition's whole state, and Kafka's only what changed.
 */
final class Translation {
  private static final String NO_OP = "no_op";

  /** The topics after the records so far. */
  TopicsImage topics;

  Translation(TopicsImage topics) {
    this.topics = topics;
  }

  /** Returns exactly one record for each of the batch, so that offsets agree. */
  List<Object> of(RecordBatch batch) {
    return Json.map(
        batch,
        record ->
            batch.isControlBatch()
                ? control(record)
                : data(
                    MetadataRecordSerde.INSTANCE
                        .read(new ByteBufferAccessor(record.value()), record.valueSize())
                        .message()));
  }

  /** Returns records that rebuild the state of a snapshot. */
  List<Object> ofSnapshot(RawSnapshotReader snapshot) {
    List<Object> records = new ArrayList<>();
    snapshot.records().batches().forEach(batch -> records.addAll(of(batch)));
    // The models' record for a new partition has no eligible or moving replicas.
    records.addAll(partitions());
    return records;
  }

  /** Returns a hash of all partitions' states. */
  int stateHash() {
    return partitions().toString().hashCode();
  }

  private List<Object> partitions() {
    List<Object> records = new ArrayList<>();
    for (TopicImage topic : new TreeMap<>(topics.topicsByName()).values()) {
      for (int index : new TreeSet<>(topic.partitions().keySet())) {
        records.add(partition("reassignment", topic.id(), index));
      }
    }
    return records;
  }

  private static Object control(Record record) {
    return switch (ControlRecordType.parse(record.key())) {
      case LEADER_CHANGE ->
          object(
              "leader_change",
              object(
                  "leader", ControlRecordUtils.deserializeLeaderChangeMessage(record).leaderId()));
      case KRAFT_VOTERS ->
          object(
              "voters",
              Quorum.describe(
                  VoterSet.fromVotersRecord(ControlRecordUtils.deserializeVotersRecord(record))));
      default -> NO_OP;
    };
  }

  private Object data(ApiMessage record) {
    if (record instanceof TopicRecord topic) {
      apply(delta -> delta.replay(topic));
      return object("topic", Integer.parseInt(topic.name()));
    }
    if (record instanceof PartitionRecord created) {
      apply(delta -> delta.replay(created));
      return partition("partition", created.topicId(), created.partitionId());
    }
    if (record instanceof PartitionChangeRecord change) {
      apply(delta -> delta.replay(change));
      boolean moves =
          change.replicas() != null
              || change.addingReplicas() != null
              || change.removingReplicas() != null;
      return partition(
          moves ? "reassignment" : "partition_change", change.topicId(), change.partitionId());
    }
    if (record instanceof ClearElrRecord clear) {
      apply(delta -> delta.replay(clear));
      return object(
          "clear_eligible",
          object("topic", clear.topicName().isEmpty() ? null : Integer.valueOf(clear.topicName())));
    }
    if (record instanceof ConfigRecord config) {
      String kind = config.resourceType() == ConfigResource.Type.TOPIC.id() ? "topic" : "broker";
      Object resource =
          config.resourceName().isEmpty()
              ? "cluster"
              : object(kind, Integer.parseInt(config.resourceName()));
      return object(
          "config", object("resource", resource, "changes", object(config.name(), config.value())));
    }
    if (record instanceof RemoveTopicRecord) {
      throw new UnsupportedOperationException("the deletion of a topic is not hosted");
    }
    return ofBrokers(record);
  }

  private static Object ofBrokers(ApiMessage record) {
    if (record instanceof RegisterBrokerRecord broker) {
      var incarnation =
          new RawValue(Long.toUnsignedString(broker.incarnationId().getLeastSignificantBits()));
      return object(
          "register_broker",
          object(
              "broker",
              broker.brokerId(),
              "broker_epoch",
              broker.brokerEpoch(),
              "incarnation",
              incarnation,
              "fenced",
              broker.fenced(),
              "shutting_down",
              broker.inControlledShutdown()));
    }
    if (record instanceof BrokerRegistrationChangeRecord change) {
      return object(
          "broker_change",
          object(
              "broker",
              change.brokerId(),
              "broker_epoch",
              change.brokerEpoch(),
              "fenced",
              change.fenced() == 0 ? null : change.fenced() > 0,
              "shutting_down",
              change.inControlledShutdown() > 0));
    }
    if (record instanceof UnregisterBrokerRecord broker) {
      return object("unregister_broker", broker.brokerId());
    }
    if (record instanceof ProducerIdsRecord block) {
      return object(
          "producer_ids", object("broker", block.brokerId(), "next", block.nextProducerId()));
    }
    // The others are the feature levels of the first leader, and the transaction around them.
    return NO_OP;
  }

  private void apply(Consumer<TopicsDelta> change) {
    var delta = new TopicsDelta(topics);
    change.accept(delta);
    topics = delta.apply();
  }

  /**
   * Returns the fields of all three kinds of record. The simulator ignores those that a kind lacks.
   */
  private Object partition(String kind, Uuid topic, int index) {
    var known = PartitionState.of(topics.getPartition(topic, index));
    var state =
        object(
            "leader",
            known.leader() < 0 ? null : known.leader(),
            "leader_epoch",
            known.leaderEpoch(),
            "isr",
            known.isr(),
            "partition_epoch",
            known.partitionEpoch(),
            "recovering",
            known.recovering());
    return object(
        kind,
        object(
            "partition",
            object("topic", Integer.parseInt(topics.getTopic(topic).name()), "partition", index),
            "replicas",
            known.replicas(),
            "assignment",
            object(
                "replicas",
                known.replicas(),
                "adding",
                known.adding(),
                "removing",
                known.removing()),
            "state",
            state,
            "eligible",
            new TreeSet<>(known.elr()),
            "last_known_leader",
            known.lastKnownElr().isEmpty() ? null : known.lastKnownElr().get(0)));
  }
}
