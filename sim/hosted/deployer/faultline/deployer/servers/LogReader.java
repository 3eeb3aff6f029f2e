package faultline.deployer.servers;

import faultline.deployer.Json;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import java.util.zip.GZIPInputStream;

/**
 * Reports a broker's replicas from their segment files, in the documented format of record batches.
 * A Fetch request would hide the records above the high watermark, which are not lost.
 */
final class LogReader {
  /** Size of the base offset and the length, which a batch's length does not count. */
  private static final int LOG_OVERHEAD = 12;

  private static final int HEADER_SIZE = 61;
  private static final int LENGTH_AT = 8;
  private static final int LEADER_EPOCH_AT = 12;
  private static final int MAGIC_AT = 16;
  private static final int ATTRIBUTES_AT = 21;
  private static final int PRODUCER_ID_AT = 43;
  private static final int PRODUCER_EPOCH_AT = 51;
  private static final int BASE_SEQUENCE_AT = 53;
  private static final int COUNT_AT = 57;
  private static final int MAGIC = 2;
  private static final int COMPRESSION_MASK = 0x07;
  private static final int GZIP = 1;
  private static final int CONTROL_FLAG = 0x20;

  private LogReader() {}

  static void report(List<String> directories, List<Metadata.Partition> partitions) {
    for (Metadata.Partition partition : partitions) {
      for (String directory : directories) {
        Path log = Path.of(directory, partition.name());
        try {
          if (Files.isDirectory(log)) {
            report(log, partition);
          }
        } catch (IOException error) {
          System.err.println("Cannot read the final log " + log + ": " + error);
        }
      }
    }
    Json.emit("logs_read");
  }

  private static void report(Path log, Metadata.Partition partition) throws IOException {
    List<Path> segments;
    try (Stream<Path> files = Files.list(log)) {
      segments = files.filter(file -> file.toString().endsWith(".log")).sorted().toList();
    }

    List<Object> batches = new ArrayList<>();
    long lastBase = 0;
    for (Path segment : segments) {
      lastBase = Long.parseLong(segment.getFileName().toString().replace(".log", ""));
      ByteBuffer in = ByteBuffer.wrap(Files.readAllBytes(segment));
      while (in.remaining() >= HEADER_SIZE) {
        int size = LOG_OVERHEAD + in.getInt(in.position() + LENGTH_AT);
        // The rest is preallocated, or a write that is not complete.
        if (size < HEADER_SIZE || size > in.remaining()) {
          break;
        }
        batches.add(batch(in.slice(in.position(), size)));
        in.position(in.position() + size);
      }
    }

    Json.emit(
        "log",
        "partition",
        partition.name(),
        "leads",
        partition.leader() == Integer.getInteger("faultline.id"),
        "leader_epoch",
        partition.epoch(),
        "isr",
        partition.isr(),
        "last_segment",
        lastBase,
        "batches",
        batches);
  }

  private static Object batch(ByteBuffer batch) throws IOException {
    if (batch.get(MAGIC_AT) != MAGIC) {
      throw new IOException("it has an old message format");
    }

    boolean isControl = (batch.getShort(ATTRIBUTES_AT) & CONTROL_FLAG) != 0;
    ByteBuffer in = records(batch);
    List<Object> records = new ArrayList<>();
    for (int left = batch.getInt(COUNT_AT); left > 0; left--) {
      ByteBuffer record = bytes(in);
      record.get(); // attributes
      varint(record); // timestampDelta
      long offset = batch.getLong(0) + varint(record);
      records.add(Arrays.asList(offset, isControl ? null : number(record)));
    }

    Object producer = null;
    if (batch.getLong(PRODUCER_ID_AT) >= 0 && batch.getInt(BASE_SEQUENCE_AT) >= 0) {
      producer =
          Json.object(
              "id", batch.getLong(PRODUCER_ID_AT),
              "epoch", batch.getShort(PRODUCER_EPOCH_AT),
              "base_sequence", batch.getInt(BASE_SEQUENCE_AT));
    }
    return Json.object(
        "leader_epoch", batch.getInt(LEADER_EPOCH_AT), "producer", producer, "records", records);
  }

  private static ByteBuffer records(ByteBuffer batch) throws IOException {
    ByteBuffer records = batch.slice(HEADER_SIZE, batch.limit() - HEADER_SIZE);
    int compression = batch.getShort(ATTRIBUTES_AT) & COMPRESSION_MASK;
    if (compression == 0) {
      return records;
    }
    if (compression != GZIP) {
      throw new IOException("it is compressed with another codec than gzip");
    }

    byte[] compressed = new byte[records.remaining()];
    records.get(compressed);
    try (InputStream in = new GZIPInputStream(new ByteArrayInputStream(compressed))) {
      return ByteBuffer.wrap(in.readAllBytes());
    }
  }

  /** Returns the number of a workload's record: the start of its value, or a tombstone's header. */
  private static Long number(ByteBuffer record) throws IOException {
    bytes(record); // key
    ByteBuffer value = bytes(record);
    for (long left = varint(record); left > 0; left--) {
      String name = StandardCharsets.UTF_8.decode(bytes(record)).toString();
      ByteBuffer header = bytes(record);
      if (value == null && name.equals("id")) {
        value = header;
      }
    }
    if (value == null || value.remaining() < Long.BYTES) {
      throw new IOException("it has a record that the workload did not write");
    }
    return value.getLong();
  }

  private static ByteBuffer bytes(ByteBuffer in) {
    int size = (int) varint(in);
    if (size < 0) {
      return null;
    }
    ByteBuffer bytes = in.slice(in.position(), size);
    in.position(in.position() + size);
    return bytes;
  }

  /** Reads a number in the zigzag encoding of Protocol Buffers. */
  private static long varint(ByteBuffer in) {
    long bits = 0;
    for (int shift = 0; ; shift += 7) {
      byte next = in.get();
      bits |= (next & 0x7fL) << shift;
      if (next >= 0) {
        return (bits >>> 1) ^ -(bits & 1);
      }
    }
  }
}
