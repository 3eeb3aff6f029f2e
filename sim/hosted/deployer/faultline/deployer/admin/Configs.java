package faultline.deployer.admin;

import com.fasterxml.jackson.databind.JsonNode;
import faultline.deployer.Json;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.ConfigEntry.ConfigSource;
import org.apache.kafka.common.config.ConfigResource;

/** Reads dynamic properties, to find out what became of a change that has failed. */
final class Configs {
  /** Time for a change that is still on its way to reach the brokers. */
  private static final long SETTLE_MS = 5_000;

  private Configs() {}

  /** Reports a resource's own values, as soon as a broker serves them. */
  static void read(Properties client, JsonNode command) throws InterruptedException {
    ConfigResource resource = resource(command.get("resource"));
    Admin admin = Admin.create(client);
    Config config = null;
    while (config == null) {
      Thread.sleep(SETTLE_MS);
      try {
        config = admin.describeConfigs(List.of(resource)).all().get().get(resource);
      } catch (ExecutionException failure) {
        System.err.println("Cannot describe " + resource + " yet: " + failure.getCause());
      }
    }

    Map<String, String> stored = new LinkedHashMap<>();
    for (JsonNode name : command.get("names")) {
      ConfigEntry entry = config.get(name.asText());
      boolean isOwn = entry != null && entry.source() == source(resource);
      stored.put(name.asText(), isOwn ? entry.value() : null);
    }
    Json.emit("configs", "id", command.get("id").asLong(), "stored", stored);
    Requests.close(admin);
  }

  /** Converts the owner of dynamic properties. */
  static ConfigResource resource(JsonNode resource) {
    ConfigResource.Type type = ConfigResource.Type.valueOf(resource.get("type").asText());
    return new ConfigResource(type, resource.get("name").asText());
  }

  private static ConfigSource source(ConfigResource resource) {
    if (resource.type() == ConfigResource.Type.TOPIC) {
      return ConfigSource.DYNAMIC_TOPIC_CONFIG;
    }
    return resource.isDefault()
        ? ConfigSource.DYNAMIC_DEFAULT_BROKER_CONFIG
        : ConfigSource.DYNAMIC_BROKER_CONFIG;
  }
}
