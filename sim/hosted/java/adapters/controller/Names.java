package faultline.adapter.controller;

import com.fasterxml.jackson.databind.JsonNode;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.protocol.Errors;

/** Kafka's identifiers for those of the models. */
public final class Names {
  /** The id of a topic that does not exist. */
  public static final Uuid UNKNOWN_TOPIC = new Uuid(-1, -1);

  private Names() {}

  /** Parses {@code TOPIC-PARTITION}. */
  public static TopicPartition partition(String name) {
    int dash = name.lastIndexOf('-');
    return new TopicPartition(name.substring(0, dash), Integer.parseInt(name.substring(dash + 1)));
  }

  /** Parses {@code "cluster"}, or an object with a broker or a topic. */
  public static ConfigResource resource(JsonNode resource) {
    if (resource.has("topic")) {
      return new ConfigResource(ConfigResource.Type.TOPIC, resource.get("topic").asText());
    }
    return new ConfigResource(ConfigResource.Type.BROKER, resource.path("broker").asText());
  }

  /** Returns the id of a broker's incarnation. */
  public static Uuid incarnation(JsonNode number) {
    return new Uuid(1, number.asLong());
  }

  static String error(short code) {
    return Errors.forCode(code).name();
  }
}
