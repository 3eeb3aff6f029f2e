package faultline.adapter.replication;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.Properties;
import org.apache.kafka.server.config.ServerTopicConfigSynonyms;

/** Converts the models' properties to the configurations of a broker and its topics. */
public final class Configs {
  private Configs() {}

  /** Returns the properties of a broker that opens no socket and runs no cleaner. */
  public static Properties ofBroker(int id, LogDirectory directory, JsonNode model) {
    var properties = new Properties();
    model.properties().forEach(it -> properties.put(it.getKey(), it.getValue().asText()));
    // The segment size is set per topic, where it may be small. Flushes are the simulation's.
    properties.remove("log.segment.bytes");
    properties.remove("log.flush.interval.messages");

    // The addresses only pass validation: no socket is opened.
    properties.put("node.id", String.valueOf(id));
    properties.put("process.roles", "broker");
    properties.put("listeners", "PLAINTEXT://127.0.0.1:1");
    properties.put("controller.listener.names", "CONTROLLER");
    properties.put("controller.quorum.voters", Integer.MAX_VALUE + "@127.0.0.1:2");

    properties.put("log.dirs", directory.path().toString());
    properties.put("log.index.size.max.bytes", "1048576");
    properties.put("log.cleaner.enable", "false");
    properties.put("num.recovery.threads.per.data.dir", "1");
    properties.put("transaction.partition.verification.enable", "false");
    return properties;
  }

  /** Converts a topic's effective configuration, which has the names of broker properties. */
  static Properties ofTopic(JsonNode model) {
    var properties = new Properties();
    for (var entry : ServerTopicConfigSynonyms.ALL_TOPIC_CONFIG_SYNONYMS.entrySet()) {
      // The synonyms are in order of precedence.
      for (var synonym : entry.getValue()) {
        if (model.has(synonym.name())) {
          String value = model.get(synonym.name()).asText();
          properties.putIfAbsent(entry.getKey(), synonym.converter().apply(value));
        }
      }
    }
    properties.put("internal.segment.bytes", properties.remove("segment.bytes"));
    properties.remove("flush.messages");
    return properties;
  }
}
