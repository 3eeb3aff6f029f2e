package faultline.deployer.servers;

import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/** A response to version 7 of the Metadata request, which is the oldest with leader epochs. */
record Metadata(List<Integer> brokers, List<Partition> partitions) {
  private static final int API_KEY = 3;
  private static final int VERSION = 7;

  /** The state of a partition. Its leader is -1 if it has none. */
  record Partition(
      String topic, int index, int leader, int epoch, List<Integer> replicas, List<Integer> isr) {
    String name() {
      return topic + "-" + index;
    }
  }

  /** Returns a request with its size. It does not create the topics. */
  static byte[] request(List<String> topics) throws IOException {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    DataOutputStream out = new DataOutputStream(bytes);
    out.writeInt(0); // size
    out.writeShort(API_KEY);
    out.writeShort(VERSION);
    out.writeInt(0); // correlation_id
    out.writeUTF("faultline-probe");
    out.writeInt(topics.size());
    for (String topic : topics) {
      out.writeUTF(topic);
    }
    out.writeBoolean(false); // allow_auto_topic_creation

    return ByteBuffer.wrap(bytes.toByteArray()).putInt(0, bytes.size() - Integer.BYTES).array();
  }

  /** Parses a response without its size. */
  static Metadata parse(ByteBuffer in) {
    in.getInt(); // correlation_id
    in.getInt(); // throttle_time_ms
    List<Integer> brokers = new ArrayList<>();
    for (int left = in.getInt(); left > 0; left--) {
      brokers.add(in.getInt());
      string(in); // host
      in.getInt(); // port
      string(in); // rack
    }
    Collections.sort(brokers);

    string(in); // cluster_id
    in.getInt(); // controller_id
    List<Partition> partitions = new ArrayList<>();
    for (int left = in.getInt(); left > 0; left--) {
      parseTopic(in, partitions);
    }
    return new Metadata(brokers, partitions);
  }

  private static void parseTopic(ByteBuffer in, List<Partition> partitions) {
    in.getShort(); // error_code
    String topic = string(in);
    in.get(); // is_internal
    for (int left = in.getInt(); left > 0; left--) {
      in.getShort(); // error_code
      partitions.add(new Partition(topic, in.getInt(), in.getInt(), in.getInt(), ids(in), ids(in)));
      ids(in); // offline_replicas
    }
  }

  private static String string(ByteBuffer in) {
    byte[] bytes = new byte[Math.max(in.getShort(), 0)];
    in.get(bytes);
    return new String(bytes, StandardCharsets.UTF_8);
  }

  private static List<Integer> ids(ByteBuffer in) {
    List<Integer> ids = new ArrayList<>();
    for (int left = in.getInt(); left > 0; left--) {
      ids.add(in.getInt());
    }
    return ids;
  }
}
