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

/** Reports the metadata that a broker serves. */
final class MetadataProbe {
  private static final int PORT = 9092;
  private static final int TIMEOUT_MS = 10_000;

  private final long intervalMs = Long.getLong("faultline.interval.ms", 0);
  private final List<String> topics = Server.split(System.getProperty("faultline.topics", ""));

  private final Map<String, Metadata.Partition> known = new TreeMap<>();
  private List<Integer> brokers;

  void run() throws IOException, InterruptedException {
    byte[] request = Metadata.request(topics);
    while (true) {
      Thread.sleep(intervalMs);
      try (ProbeSocket probe = new ProbeSocket(PORT, request)) {
        poll(probe);
      } catch (IOException error) {
        // The broker does not listen yet, or no longer, or its name resolves wrongly.
        continue;
      }
    }
  }

  private void poll(ProbeSocket probe) throws IOException, InterruptedException {
    Socket socket = probe.socket;
    socket.setSoTimeout(TIMEOUT_MS);
    socket.setTcpNoDelay(true);
    DataInputStream in = new DataInputStream(socket.getInputStream());
    byte[] last = null;
    while (true) {
      probe.send();
      byte[] response = new byte[in.readInt()];
      in.readFully(response);
      probe.checkPeer();
      if (!Arrays.equals(response, last)) {
        reportChanges(Metadata.parse(ByteBuffer.wrap(response)));
        last = response;
      }

      Thread.sleep(intervalMs);
    }
  }

  private void reportChanges(Metadata metadata) {
    List<Object> changed = new ArrayList<>();
    for (Metadata.Partition partition : metadata.partitions()) {
      String name = partition.name();
      if (partition.equals(known.put(name, partition))) {
        continue;
      }

      changed.add(
          Json.object(
              "partition", name,
              "leader", partition.leader() < 0 ? null : partition.leader(),
              "leader_epoch", partition.epoch(),
              "replicas", partition.replicas(),
              "isr", partition.isr()));
    }

    if (!changed.isEmpty() || !metadata.brokers().equals(brokers)) {
      brokers = metadata.brokers();
      Json.emit("serves", "brokers", brokers, "partitions", changed);
    }
  }
}
