package faultline.deployer.mirrors;

import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Sends Fetch requests to one broker. */
final class Fetcher {
  /** A partition's part of a response. */
  record Fetched(Cursor cursor, long logStart, long highWatermark, List<Batches.Entry> entries) {}

  private static final short FETCH = 1;

  /** The first version that may return zstd. Every release since 2.1 supports it. */
  private static final short VERSION = 10;

  private static final int CONSUMER = -1;
  private static final int MAX_BYTES = 1 << 20;

  /** TOPIC_AUTHORIZATION_FAILED and UNSUPPORTED_VERSION. */
  private static final Set<Integer> PERMANENT_ERRORS = Set.of(29, 35);

  private final String host;
  private final int port;
  private final boolean readCommitted;
  private SocketChannel channel;

  Fetcher(String host, int port, boolean readCommitted) {
    this.host = host;
    this.port = port;
    this.readCommitted = readCommitted;
  }

  /** Returns the next records, and advances the cursors. A cursor that gets an error goes idle. */
  List<Fetched> fetch(List<Cursor> cursors, int maxWaitMs) throws IOException {
    try {
      if (channel == null) {
        channel = SocketChannel.open();
        channel.connect(new InetSocketAddress(host, port));
      }
      ByteBuffer request = request(cursors, maxWaitMs);
      while (request.hasRemaining()) {
        channel.write(request);
      }
      return parse(read(read(Integer.BYTES).getInt()), cursors);
    } catch (IOException error) {
      SocketChannel broken = channel;
      channel = null;
      if (broken != null) {
        broken.close();
      }
      throw error;
    }
  }

  static String readString(ByteBuffer buffer) {
    byte[] bytes = new byte[buffer.getShort()];
    buffer.get(bytes);
    return new String(bytes, StandardCharsets.UTF_8);
  }

  private ByteBuffer request(List<Cursor> cursors, int maxWaitMs) throws IOException {
    Map<String, List<Cursor>> topics = new LinkedHashMap<>();
    for (Cursor cursor : cursors) {
      topics.computeIfAbsent(cursor.topic, topic -> new ArrayList<>()).add(cursor);
    }

    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    DataOutputStream out = new DataOutputStream(bytes);
    out.writeInt(0); // The size, which is set below.
    out.writeShort(FETCH);
    out.writeShort(VERSION);
    out.writeInt(0); // correlation_id
    out.writeUTF("faultline-log-reader");
    out.writeInt(CONSUMER);
    out.writeInt(maxWaitMs);
    out.writeInt(1); // min_bytes
    out.writeInt(MAX_BYTES);
    out.writeBoolean(readCommitted);
    out.writeInt(0); // session_id
    out.writeInt(-1); // session_epoch, for no session
    out.writeInt(topics.size());
    for (Map.Entry<String, List<Cursor>> topic : topics.entrySet()) {
      out.writeUTF(topic.getKey());
      out.writeInt(topic.getValue().size());
      for (Cursor cursor : topic.getValue()) {
        out.writeInt(cursor.partition);
        out.writeInt(-1); // current_leader_epoch
        out.writeLong(cursor.position);
        out.writeLong(-1); // log_start_offset, which only followers have
        out.writeInt(MAX_BYTES);
      }
    }
    out.writeInt(0); // forgotten_topics_data
    return ByteBuffer.wrap(bytes.toByteArray()).putInt(0, bytes.size() - Integer.BYTES);
  }

  private ByteBuffer read(int size) throws IOException {
    ByteBuffer buffer = ByteBuffer.allocate(size);
    while (buffer.hasRemaining()) {
      if (channel.read(buffer) < 0) {
        throw new EOFException();
      }
    }
    return buffer.flip();
  }

  private static List<Fetched> parse(ByteBuffer response, List<Cursor> cursors) {
    Map<String, Cursor> byName = new HashMap<>();
    cursors.forEach(cursor -> byName.put(cursor.name(), cursor));

    response.getInt(); // correlation_id
    response.getInt(); // throttle_time_ms
    response.getShort(); // error_code, which concerns sessions
    response.getInt(); // session_id
    List<Fetched> all = new ArrayList<>();
    for (int topics = response.getInt(); topics > 0; topics--) {
      String topic = readString(response);
      for (int partitions = response.getInt(); partitions > 0; partitions--) {
        parsePartition(response, byName.get(topic + "-" + response.getInt()), all);
      }
    }
    return all;
  }

  private static void parsePartition(ByteBuffer response, Cursor cursor, List<Fetched> all) {
    final int error = response.getShort();
    final long highWatermark = response.getLong();
    response.getLong(); // last_stable_offset
    final long logStart = response.getLong();
    List<Batches.Aborted> aborted = new ArrayList<>();
    for (int count = response.getInt(); count > 0; count--) {
      aborted.add(new Batches.Aborted(response.getLong(), response.getLong()));
    }
    ByteBuffer batches = Batches.take(response, Math.max(0, response.getInt()));

    if (PERMANENT_ERRORS.contains(error)) {
      throw new IllegalStateException("a fetch of " + cursor.name() + " got error " + error);
    }
    if (error != 0) {
      cursor.position = Cursor.IDLE;
      return;
    }
    all.add(new Fetched(cursor, logStart, highWatermark, Batches.read(batches, aborted, cursor)));
  }
}
