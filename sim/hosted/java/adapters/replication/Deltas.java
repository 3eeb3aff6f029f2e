package faultline.adapter.replication;

import com.fasterxml.jackson.databind.JsonNode;
import faultline.adapter.Json;
import java.util.Map;
import java.util.TreeMap;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.metadata.FeatureLevelRecord;
import org.apache.kafka.common.metadata.PartitionRecord;
import org.apache.kafka.common.metadata.RegisterBrokerRecord;
import org.apache.kafka.common.metadata.RemoveTopicRecord;
import org.apache.kafka.common.metadata.TopicRecord;
import org.apache.kafka.common.metadata.UnregisterBrokerRecord;
import org.apache.kafka.image.MetadataDelta;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.server.common.MetadataVersion;

/** Converts a change of the models' metadata to Kafka's records. */
final class Deltas {
  private Deltas() {}

  /** Returns the delta for a change, which lists all brokers and topics and some partitions. */
  static MetadataDelta of(MetadataImage old, JsonNode change, JsonNode racks) {
    MetadataDelta delta = new MetadataDelta.Builder().setImage(old).build();
    delta.replay(
        new FeatureLevelRecord()
            .setName(MetadataVersion.FEATURE_NAME)
            .setFeatureLevel(MetadataVersion.latestProduction().featureLevel()));

    for (int broker : old.cluster().brokers().keySet()) {
      delta.replay(new UnregisterBrokerRecord().setBrokerId(broker));
    }
    for (JsonNode broker : change.get("brokers")) {
      delta.replay(registration(broker, racks));
    }

    Map<String, Uuid> topics = new TreeMap<>();
    for (JsonNode topic : change.get("topics")) {
      topics.put(
          Wire.topicName(topic.get("topic")), Wire.topicId(topic.get("topic"), topic.get("id")));
    }
    for (Uuid id : old.topics().topicsById().keySet()) {
      if (!topics.containsValue(id)) {
        delta.replay(new RemoveTopicRecord().setTopicId(id));
      }
    }
    for (var topic : topics.entrySet()) {
      if (old.topics().getTopic(topic.getValue()) == null) {
        delta.replay(new TopicRecord().setName(topic.getKey()).setTopicId(topic.getValue()));
      }
    }

    for (JsonNode item : change.get("partitions")) {
      delta.replay(partition(item, topics));
    }
    return delta;
  }

  private static RegisterBrokerRecord registration(JsonNode broker, JsonNode racks) {
    var record =
        new RegisterBrokerRecord()
            .setBrokerId(broker.get("id").asInt())
            .setBrokerEpoch(broker.get("epoch").asLong())
            .setFenced(broker.get("fenced").asBoolean())
            .setInControlledShutdown(broker.get("shutting_down").asBoolean())
            .setRack(racks.path(broker.get("id").asText()).textValue());
    var endpoint = new RegisterBrokerRecord.BrokerEndpoint().setName("PLAINTEXT");
    record.endPoints().add(endpoint.setHost("broker" + record.brokerId()).setPort(1));
    return record;
  }

  private static PartitionRecord partition(JsonNode item, Map<String, Uuid> topics) {
    TopicPartition id = Wire.partitionOf(item);
    JsonNode state = item.get("state");
    return new PartitionRecord()
        .setTopicId(topics.get(id.topic()))
        .setPartitionId(id.partition())
        .setReplicas(Json.ints(item.get("replicas")))
        .setIsr(Json.ints(state.get("isr")))
        .setLeader(state.get("leader").asInt(-1))
        .setLeaderEpoch(state.get("leader_epoch").asInt())
        .setPartitionEpoch(state.get("partition_epoch").asInt())
        .setLeaderRecoveryState((byte) state.get("recovering").asInt());
  }
}
