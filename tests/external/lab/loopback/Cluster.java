import java.io.IOException;
import java.io.PrintStream;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.StringJoiner;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.FutureTask;
import kafka.server.KafkaConfig;
import kafka.server.KafkaRaftServer;
import kafka.tools.StorageTool;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.utils.Time;

/** A KRaft cluster with dedicated controllers, whose servers run in this JVM. */
final class Cluster {
  private final Path root = Files.createTempDirectory("cluster");
  private final List<Integer> controllers;
  private final List<Integer> brokers;
  private final Map<String, String> overrides;
  // Each port stays bound until its server starts, so that no other socket gets it.
  private final Map<Integer, ServerSocket> ports = new HashMap<>();
  private final Map<Integer, Integer> relayPorts = new HashMap<>();
  private final Map<Integer, List<Path>> disks = new HashMap<>();
  private final Map<Integer, KafkaRaftServer> running = new ConcurrentHashMap<>();

  Cluster(List<Integer> controllers, List<Integer> brokers, Map<String, String> overrides)
      throws IOException {
    this.controllers = controllers;
    this.brokers = brokers;
    this.overrides = overrides;
    for (var nodes : List.of(controllers, brokers)) {
      for (int node : nodes) {
        ports.put(node, Network.listen());
      }
    }
  }

  /** Puts each server behind a relay. Call this before {@link #formatAndStart}. */
  void routeThrough(Network network) throws IOException {
    for (int node : ports.keySet()) {
      relayPorts.put(node, network.relay(node, ports.get(node).getLocalPort()));
    }
  }

  /** Gives a broker log directories apart from its metadata. Call this before it is formatted. */
  List<Path> useDisks(int broker, int count) {
    var paths = new ArrayList<Path>();
    for (int disk = 1; disk <= count; disk++) {
      paths.add(root.resolve("node" + broker + "-disk" + disk));
    }
    disks.put(broker, paths);
    return paths;
  }

  void formatAndStart() throws Exception {
    String clusterId = Uuid.randomUuid().toString();
    for (int node : ports.keySet()) {
      Path file = root.resolve(node + ".properties");
      try (var writer = Files.newBufferedWriter(file)) {
        properties(node).store(writer, null);
      }
      String[] arguments = {"format", "--cluster-id=" + clusterId, "--config=" + file};
      Experiment.require(runStorageTool(arguments) == 0, "cannot format " + file);
    }

    // A controller's start can wait for a quorum.
    var starts = new ArrayList<FutureTask<KafkaRaftServer>>();
    for (int node : controllers) {
      var task = new FutureTask<>(() -> start(node));
      starts.add(task);
      new Thread(task).start();
    }
    for (var task : starts) {
      task.get();
    }
    for (int node : brokers) {
      start(node);
    }
  }

  KafkaRaftServer start(int node) throws IOException {
    var server = new KafkaRaftServer(KafkaConfig.fromProps(properties(node), false), Time.SYSTEM);
    ports.get(node).close();
    server.startup();
    running.put(node, server);
    return server;
  }

  void stop(int node) {
    running.remove(node).shutdown();
  }

  Path directory(int node) {
    return root.resolve("node" + node);
  }

  /** Returns the properties of a client that is on this broker's side of any network partition. */
  Map<String, Object> clientOf(int broker) {
    return new HashMap<>(
        Map.of("bootstrap.servers", address(broker), "client.id", "client-" + broker));
  }

  Admin admin(int broker) {
    return Admin.create(clientOf(broker));
  }

  private static int runStorageTool(String[] arguments) throws ReflectiveOperationException {
    try {
      var execute = StorageTool.class.getMethod("execute", String[].class, PrintStream.class);
      return (int) execute.invoke(null, arguments, System.err);
    } catch (NoSuchMethodException e) {
      // Kafka 3.7 takes no stream.
      var execute = StorageTool.class.getMethod("execute", String[].class);
      return (int) execute.invoke(null, (Object) arguments);
    }
  }

  private String address(int node) {
    return Network.HOST + ":" + relayPorts.getOrDefault(node, ports.get(node).getLocalPort());
  }

  private Properties properties(int node) {
    var voters = new StringJoiner(",");
    for (int controller : controllers) {
      voters.add(controller + "@" + address(controller));
    }

    var properties = new Properties();
    properties.put("node.id", Integer.toString(node));
    properties.put("process.roles", controllers.contains(node) ? "controller" : "broker");
    properties.put("controller.quorum.voters", voters.toString());
    properties.put("controller.listener.names", "CONTROLLER");
    properties.put("log.dirs", directory(node).toString());
    if (disks.containsKey(node)) {
      List<String> paths = disks.get(node).stream().map(Path::toString).toList();
      properties.put("log.dirs", String.join(",", paths));
      properties.put("metadata.log.dir", directory(node).toString());
    }
    // The default takes 128 MiB of the shared heap for each broker.
    properties.put("log.cleaner.dedupe.buffer.size", "2097152");

    String scheme = controllers.contains(node) ? "CONTROLLER://" : "PLAINTEXT://";
    properties.put("listeners", scheme + Network.HOST + ":" + ports.get(node).getLocalPort());
    if (relayPorts.containsKey(node)) {
      properties.put("advertised.listeners", scheme + address(node));
    }
    properties.putAll(overrides);
    return properties;
  }
}
