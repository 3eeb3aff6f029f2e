package faultline.hosted.controller;

import faultline.adapter.Fields;
import faultline.hosted.EventLoop;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.TreeMap;
import org.apache.kafka.clients.ApiVersions;
import org.apache.kafka.clients.BootstrapConfiguration;
import org.apache.kafka.clients.ManualMetadataUpdater;
import org.apache.kafka.clients.MetadataRecoveryStrategy;
import org.apache.kafka.clients.NetworkClient;
import org.apache.kafka.common.network.ChannelState;
import org.apache.kafka.common.network.NetworkReceive;
import org.apache.kafka.common.network.NetworkSend;
import org.apache.kafka.common.network.Selectable;
import org.apache.kafka.common.utils.internals.ExponentialBackoff;
import org.apache.kafka.common.utils.internals.LogContext;
import org.apache.kafka.raft.KafkaNetworkChannel;

/**
 * The thread that sends the Raft client's requests: Kafka's NetworkClient over simulated sockets.
 */
final class RaftNetwork implements Selectable, EventLoop.Worker {
  /** The reconnect backoff of KafkaRaftManager.buildNetworkClient. */
  private static final long BACKOFF_MS = 50;

  private static final long BACKOFF_MAX_MS = 500;

  final KafkaNetworkChannel channel;

  private final EventLoop loop;
  private final Quorum quorum;

  /** The id that NetworkClient has for each open socket. */
  private final Map<Integer, String> sockets = new TreeMap<>();

  private Events arrived = new Events();
  private Events polled = new Events();
  private int lastSocket;
  private long dueNs;

  private static final class Events {
    final List<String> connected = new ArrayList<>();
    final List<NetworkReceive> received = new ArrayList<>();
    final Map<String, ChannelState> disconnected = new TreeMap<>();
  }

  RaftNetwork(EventLoop loop, Quorum quorum) {
    this.loop = loop;
    this.quorum = quorum;
    int timeoutMs = quorum.config.requestTimeoutMs();
    long setupMs = quorum.start.get("setup_timeouts_ms").get(0).asLong();
    long setupMaxMs = quorum.start.get("setup_timeouts_ms").get(1).asLong();
    var client =
        new NetworkClient(
            this,
            new ManualMetadataUpdater(),
            "raft-client-" + quorum.self.id(),
            1,
            BACKOFF_MS,
            BACKOFF_MAX_MS,
            USE_DEFAULT_BUFFER_SIZE,
            USE_DEFAULT_BUFFER_SIZE,
            timeoutMs,
            setupMs,
            setupMaxMs,
            loop.clock,
            true,
            new ApiVersions(),
            new LogContext(),
            MetadataRecoveryStrategy.NONE,
            BootstrapConfiguration.DISABLED,
            false);

    Object states = Fields.get(client, "connectionStates");
    Fields.set(states, "reconnectBackoff", seededBackoff(BACKOFF_MS, BACKOFF_MAX_MS));
    Fields.set(states, "connectionSetupTimeout", seededBackoff(setupMs, setupMaxMs));
    channel = new KafkaNetworkChannel(loop.clock, Quorum.LISTENER, client, timeoutMs, "raft");
  }

  /** Kafka draws its jitter of 20 % from ThreadLocalRandom, which cannot be seeded. */
  private ExponentialBackoff seededBackoff(long firstMs, long maxMs) {
    return new ExponentialBackoff(firstMs, 2, maxMs, 0) {
      @Override
      public long backoff(long attempts) {
        double jitter = firstMs < maxMs ? 0.8 + 0.4 * loop.random.nextDouble() : 1;
        return Math.min(maxMs, (long) (super.backoff(attempts) * jitter));
      }
    };
  }

  void onConnected(int socket) {
    arrived.connected.add(sockets.get(socket));
    wakeup();
  }

  void onReceived(int socket, ByteBuffer message) {
    arrived.received.add(new NetworkReceive(sockets.get(socket), message));
    wakeup();
  }

  void onClosed(int socket) {
    if (sockets.containsKey(socket)) {
      arrived.disconnected.put(sockets.remove(socket), ChannelState.NOT_CONNECTED);
      wakeup();
    }
  }

  @Override
  public long dueNs() {
    return dueNs;
  }

  @Override
  public void run() {
    channel.pollOnce();
  }

  /** Never blocks. After an event or a timeout, one more round computes the time to sleep. */
  @Override
  public void poll(long timeoutMs) {
    polled = arrived;
    arrived = new Events();
    boolean isIdle =
        dueNs == 0
            && polled.connected.isEmpty()
            && polled.received.isEmpty()
            && polled.disconnected.isEmpty();
    dueNs = isIdle ? loop.after(Math.max(1, timeoutMs)) : 0;
  }

  @Override
  public void wakeup() {
    dueNs = 0;
  }

  @Override
  public void connect(String id, InetSocketAddress address, int sendBuffer, int receiveBuffer) {
    sockets.put(--lastSocket, id);
    loop.emit("connect", lastSocket, quorum.nodeAt(address));
  }

  @Override
  public void send(NetworkSend send) {
    socketOf(send.destinationId()).ifPresent(socket -> loop.emit("send", socket, Bytes.of(send)));
  }

  @Override
  public void close(String id) {
    socketOf(id).ifPresent(socket -> loop.emit("close", socket));
    sockets.values().remove(id);
    wakeup();
  }

  @Override
  public void close() {}

  private OptionalInt socketOf(String id) {
    for (var socket : sockets.entrySet()) {
      if (socket.getValue().equals(id)) {
        return OptionalInt.of(socket.getKey());
      }
    }
    return OptionalInt.empty();
  }

  @Override
  public boolean isChannelReady(String id) {
    return sockets.containsValue(id);
  }

  /** NetworkClient needs these only for requests without a response, and Raft has none. */
  @Override
  public List<NetworkSend> completedSends() {
    return List.of();
  }

  @Override
  public Collection<NetworkReceive> completedReceives() {
    return polled.received;
  }

  @Override
  public Map<String, ChannelState> disconnected() {
    return polled.disconnected;
  }

  @Override
  public List<String> connected() {
    return polled.connected;
  }

  @Override
  public void mute(String id) {}

  @Override
  public void unmute(String id) {}

  @Override
  public void muteAll() {}

  @Override
  public void unmuteAll() {}
}
