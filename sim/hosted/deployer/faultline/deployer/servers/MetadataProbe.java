package faultline.deployer.servers;

import faultline.deployer.Json;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Reports the metadata that a broker serves, and the start offsets of the logs that it leads. */
final class MetadataProbe {
  private static final int PORT = 9092;
  private static final int TIMEOUT_MS = 10_000;

  private final int id = Integer.getInteger("faultline.id");
  private final long intervalMs = Long.getLong("faultline.interval.ms", 0);
  private final List<String> topics = Server.split(System.getProperty("faultline.topics", ""));

  /** The partitions of internal topics that matter, since a client has its coordinator there. */
  private final List<String> coordinated =
      Server.split(System.getProperty("faultline.coordinated", ""));

  private final Map<String, Metadata.Partition> known = new TreeMap<>();
  private final Map<String, LogStart> logStarts = new TreeMap<>();
  private List<Integer> brokers;

  /** Returns the last served state of the partitions, without those of internal topics. */
  List<Metadata.Partition> partitions() {
    return known.values().stream().filter(partition -> !isInternal(partition)).toList();
  }

  void run() throws IOException, InterruptedException {
    byte[] request = Metadata.request(topics);
    while (true) {
      Thread.sleep(intervalMs);
      try (Socket socket = new Socket(System.getProperty("faultline.host"), PORT)) {
        poll(socket, request);
      } catch (IOException error) {
        // The broker does not listen yet, or no longer.
        continue;
      }
    }
  }

  private void poll(Socket socket, byte[] request) throws IOException, InterruptedException {
    socket.setSoTimeout(TIMEOUT_MS);
    socket.setTcpNoDelay(true);
    DataInputStream in = new DataInputStream(socket.getInputStream());
    byte[] last = null;
    while (true) {
      socket.getOutputStream().write(request);
      byte[] response = new byte[in.readInt()];
      in.readFully(response);
      if (!Arrays.equals(response, last)) {
        reportChanges(Metadata.parse(ByteBuffer.wrap(response)));
        last = response;
      }

      logStarts.forEach((partition, start) -> start.reportChange(partition));
      Thread.sleep(intervalMs);
    }
  }

  private void reportChanges(Metadata metadata) {
    List<Object> changed = new ArrayList<>();
    for (Metadata.Partition partition : metadata.partitions()) {
      String name = partition.name();
      boolean matters = !isInternal(partition) || coordinated.contains(name);
      if (!matters || partition.equals(known.put(name, partition))) {
        continue;
      }

      changed.add(
          Json.object(
              "partition", name,
              "leader", partition.leader() < 0 ? null : partition.leader(),
              "leader_epoch", partition.epoch(),
              "replicas", partition.replicas(),
              "isr", partition.isr()));
      if (partition.leader() != id || isInternal(partition)) {
        logStarts.remove(name);
      } else if (!logStarts.containsKey(name)) {
        logStarts.put(name, new LogStart(partition));
      }
    }

    if (!changed.isEmpty() || !metadata.brokers().equals(brokers)) {
      brokers = metadata.brokers();
      Json.emit("serves", "brokers", brokers, "partitions", changed);
    }
  }

  private static boolean isInternal(Metadata.Partition partition) {
    return partition.topic().startsWith("__");
  }

  /** The offset below which retention or an operator has deleted a log's records. */
  private static final class LogStart {
    private final Gauge gauge;
    private long reported;

    LogStart(Metadata.Partition partition) {
      String tags = "topic=" + partition.topic() + ",partition=" + partition.index();
      gauge = new Gauge("kafka.log:type=Log,name=LogStartOffset," + tags, "Value");
    }

    void reportChange(String partition) {
      long offset = gauge.read();
      if (offset > reported) {
        reported = offset;
        Json.emit("log_start", "partition", partition, "offset", offset);
      }
    }
  }
}
