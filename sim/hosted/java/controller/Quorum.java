package faultline.hosted.controller;

import static faultline.adapter.Json.object;

import com.fasterxml.jackson.databind.JsonNode;
import faultline.adapter.Json;
import faultline.adapter.controller.Controllers;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.network.ListenerName;
import org.apache.kafka.metadata.storage.Formatter;
import org.apache.kafka.raft.DynamicVoter;
import org.apache.kafka.raft.DynamicVoters;
import org.apache.kafka.raft.Endpoints;
import org.apache.kafka.raft.MetadataLogConfig;
import org.apache.kafka.raft.QuorumConfig;
import org.apache.kafka.raft.ReplicaKey;
import org.apache.kafka.raft.VoterSet;

/**
 * A controller's view of the quorum's configuration. A node's address is its position in the list,
 * as a port that is never opened.
 */
public final class Quorum {
  static final ListenerName LISTENER = new ListenerName("CONTROLLER");
  static final TopicPartition PARTITION = Topic.CLUSTER_METADATA_TOPIC_PARTITION;

  /** A literal address needs no name lookup. */
  private static final String HOST = "127.0.0.1";

  public final ReplicaKey self;
  public final QuorumConfig config;

  final AbstractConfig logConfig;
  final JsonNode start;

  private final List<Integer> nodes;

  Quorum(JsonNode start) {
    this.start = start;
    self = key(start.get("replica"));
    nodes = Json.ints(start.get("controllers"));

    Map<String, String> properties = new HashMap<>();
    start
        .get("properties")
        .properties()
        .forEach(property -> properties.put(property.getKey(), property.getValue().asText()));
    config = new QuorumConfig(new AbstractConfig(QuorumConfig.CONFIG_DEF, properties, false));
    logConfig = new AbstractConfig(MetadataLogConfig.CONFIG_DEF, properties, false);
  }

  /** Converts a node id with the number of its disk. */
  static ReplicaKey key(JsonNode replica) {
    int node = replica.get("node").asInt();
    return ReplicaKey.of(node, new Uuid(node + 1L, replica.get("directory").asLong()));
  }

  /** Converts a voter set to the models' form. */
  static List<Object> describe(VoterSet voters) {
    return Json.map(
        new TreeSet<>(voters.voterKeys()),
        voter ->
            object(
                "node",
                voter.id(),
                "directory",
                voter.directoryId().orElse(Uuid.ZERO_UUID).getLeastSignificantBits()));
  }

  /** Returns a node's listener. */
  public Endpoints endpoints(int node) {
    return Endpoints.fromInetSocketAddresses(Map.of(LISTENER, address(node)));
  }

  /** Returns {@code controller.quorum.bootstrap.servers}. */
  public List<InetSocketAddress> bootstrapServers() {
    return isDynamic()
        ? Json.map(start.get("bootstrap"), node -> address(node.asInt()))
        : List.of();
  }

  /** Returns {@code controller.quorum.voters}. */
  Map<Integer, InetSocketAddress> staticVoters() {
    Map<Integer, InetSocketAddress> voters = new TreeMap<>();
    if (!isDynamic()) {
      nodes.forEach(node -> voters.put(node, address(node)));
    }
    return voters;
  }

  int nodeAt(InetSocketAddress address) {
    return nodes.get(address.getPort() - 1);
  }

  /**
   * Does what {@code kafka-storage.sh format} does. Only the first disks of the first voters list
   * them.
   */
  void format(Path directory) {
    List<ReplicaKey> first = Json.map(start.get("initial_voters"), Quorum::key);
    Optional<DynamicVoters> listed = Optional.empty();
    if (first.contains(self)) {
      listed =
          Optional.of(
              new DynamicVoters(
                  Json.map(
                      first,
                      key ->
                          new DynamicVoter(
                              key.directoryId().orElseThrow(),
                              key.id(),
                              HOST,
                              address(key.id()).getPort()))));
    }
    short kraftVersion = (short) (isDynamic() ? 1 : 0);
    Formatter.writeBoostrapSnapshot(
        directory.toString(),
        Controllers.bootstrap(start.get("settings")),
        listed,
        kraftVersion,
        LISTENER.value());
  }

  private boolean isDynamic() {
    return start.hasNonNull("initial_voters");
  }

  private InetSocketAddress address(int node) {
    return InetSocketAddress.createUnresolved(HOST, nodes.indexOf(node) + 1);
  }
}
