package faultline.deployer.verifiers;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.Properties;

/**
 * The task of one verifier.
 *
 * @param name its name in scenario files
 * @param shared the part that all verifiers of the process have in common
 */
record Task(String name, JsonNode shared) {
  /** Returns a name for a topic, a group or a client that no other start or verifier uses. */
  String unique(String suffix) {
    return "verifier-" + name + "-" + shared.get("incarnation").asInt() + "-" + suffix;
  }

  /** Returns whether servers and clients have a feature, such as {@code streams_protocol}. */
  boolean has(String feature) {
    return shared.get("has_" + feature).asBoolean();
  }

  short replicationFactor() {
    return shared.get("replication_factor").shortValue();
  }

  /** Returns a client's properties. Their names and values alternate. */
  Properties client(Object... namesAndValues) {
    Properties properties = new Properties();
    properties.put("bootstrap.servers", shared.get("bootstrap").asText());
    for (int i = 0; i < namesAndValues.length; i += 2) {
      properties.put(namesAndValues[i], namesAndValues[i + 1].toString());
    }
    return properties;
  }
}
