package faultline.adapter.replication;

import java.io.File;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import kafka.server.ReplicaManager;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.storage.internals.checkpoint.OffsetCheckpointFile;

/** A broker's log directory, which outlives its processes. */
public record LogDirectory(Path path) {
  /** Bytes of a batch's base offset and length, which the length does not count. */
  private static final int LOG_OVERHEAD = 12;

  /**
   * Cuts a log in the middle of the batch at {@code end}, as a power loss does. Indexes, leader
   * epochs and producer snapshots stay, so that Kafka's recovery has to repair them. Returns
   * whether anything was cut.
   */
  public boolean tear(TopicPartition partition, long end) throws IOException {
    File log = path.resolve(partition.toString()).toFile();
    if (!log.exists()) {
      return false;
    }
    boolean isTorn = false;
    for (File segment : log.listFiles((parent, name) -> name.endsWith(".log"))) {
      try (var file = new RandomAccessFile(segment, "rw")) {
        long length = file.length();
        tearSegment(file, end);
        isTorn |= file.length() < length;
      }
    }
    return isTorn;
  }

  private static void tearSegment(RandomAccessFile file, long end) throws IOException {
    ByteBuffer header = ByteBuffer.allocate(LOG_OVERHEAD);
    long position = 0;
    while (file.getChannel().read(header.clear(), position) == LOG_OVERHEAD) {
      long size = LOG_OVERHEAD + header.getInt(Long.BYTES);
      if (header.getLong(0) >= end) {
        file.setLength(Math.min(file.length(), position + size / 2));
        return;
      }
      position += size;
    }
  }

  /** Replaces the checkpoint of the offsets from which the logs are recovered. */
  public void setRecoveryPoints(Map<TopicPartition, Long> points) throws IOException {
    Files.createDirectories(path);
    File file = path.resolve("recovery-point-offset-checkpoint").toFile();
    new OffsetCheckpointFile(file, null).write(points);
  }

  /** Deletes the directory with all its logs. */
  public void erase() throws IOException {
    Utils.delete(path.toFile());
  }

  Path highWatermarks() {
    return path.resolve(ReplicaManager.HighWatermarkFilename());
  }
}
