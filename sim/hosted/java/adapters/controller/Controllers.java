package faultline.adapter.controller;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.security.token.delegation.internals.DelegationTokenCache;
import org.apache.kafka.controller.QuorumController;
import org.apache.kafka.controller.QuorumFeatures;
import org.apache.kafka.metadata.KafkaConfigSchema;
import org.apache.kafka.metadata.bootstrap.BootstrapMetadata;
import org.apache.kafka.server.common.MetadataVersion;
import org.apache.kafka.server.config.ServerTopicConfigSynonyms;
import org.apache.kafka.storage.internals.log.LogConfig;

/** Builds Kafka's controller from a simulated controller's configuration. */
public final class Controllers {
  public static final int NODE_ID = 9999;
  public static final String CLUSTER_ID = "faultline";

  private static final KafkaConfigSchema SCHEMA =
      new KafkaConfigSchema(
          Map.of(
              ConfigResource.Type.TOPIC,
              LogConfig.configDefCopy(),
              ConfigResource.Type.BROKER,
              LogConfig.SERVER_CONFIG_DEF),
          ServerTopicConfigSynonyms.ALL_TOPIC_CONFIG_SYNONYMS);

  private Controllers() {}

  /** Returns the records with which the cluster was formatted. */
  public static BootstrapMetadata bootstrap(JsonNode config) {
    var plain = BootstrapMetadata.fromVersion(MetadataVersion.latestProduction(), CLUSTER_ID);
    if (!config.get("eligible_replicas").asBoolean()) {
      return plain;
    }
    return plain.copyWithFeatureRecord("eligible.leader.replicas.version", (short) 1);
  }

  /** Returns a builder that still needs its clock, its Raft client and its fault handlers. */
  public static QuorumController.Builder builder(int node, JsonNode config) {
    var features = QuorumFeatures.defaultSupportedFeatureMap(false);
    return new QuorumController.Builder(node, CLUSTER_ID)
        .setConfigSchema(SCHEMA)
        .setBootstrapMetadata(bootstrap(config))
        .setQuorumFeatures(new QuorumFeatures(node, features, List.of(node)))
        .setStaticConfig(
            Map.of(
                "min.insync.replicas", config.get("min_isr").asText(),
                "unclean.leader.election.enable", config.get("unclean_elections").asText()))
        .setDelegationTokenCache(new DelegationTokenCache(List.of()))
        .setDelegationTokenExpiryCheckIntervalMs(3_600_000)
        .setDefaultNumPartitions(config.get("partitions").asInt())
        .setDefaultReplicationFactor(config.get("replication_factor").shortValue())
        .setSessionTimeoutNs(intervalNs(config.get("session_ms")).orElseThrow())
        .setMaxIdleIntervalNs(intervalNs(config.get("idle_ms")))
        .setLeaderImbalanceCheckIntervalNs(intervalNs(config.get("balance_ms")));
  }

  private static OptionalLong intervalNs(JsonNode ms) {
    return ms.asLong() == 0 ? OptionalLong.empty() : OptionalLong.of(ms.asLong() * 1_000_000);
  }
}
