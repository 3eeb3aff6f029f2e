package faultline.hosted.controller;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.util.Base64;
import org.apache.kafka.common.network.Send;
import org.apache.kafka.common.network.TransferableChannel;
import org.apache.kafka.common.utils.Utils;

/** Collects the bytes that Kafka would write to a socket. */
final class Bytes implements TransferableChannel {
  private final ByteArrayOutputStream written = new ByteArrayOutputStream(256);

  /** Returns a message with its length, which JSON carries in Base64. */
  static byte[] of(Send send) {
    var sink = new Bytes();
    try {
      while (!send.completed()) {
        send.writeTo(sink);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return sink.written.toByteArray();
  }

  /** Returns a message without its length. */
  static ByteBuffer parse(JsonNode base64) {
    return ByteBuffer.wrap(Base64.getDecoder().decode(base64.asText()))
        .position(Integer.BYTES)
        .slice();
  }

  @Override
  public int write(ByteBuffer source) {
    byte[] bytes = new byte[source.remaining()];
    source.get(bytes);
    written.writeBytes(bytes);
    return bytes.length;
  }

  @Override
  public long write(ByteBuffer[] sources, int offset, int length) {
    long total = 0;
    for (int index = offset; index < offset + length; index++) {
      total += write(sources[index]);
    }
    return total;
  }

  @Override
  public long write(ByteBuffer[] sources) {
    return write(sources, 0, sources.length);
  }

  @Override
  public long transferFrom(FileChannel file, long position, long count) throws IOException {
    ByteBuffer content = ByteBuffer.allocate((int) count);
    Utils.readFullyOrFail(file, content, position, "records");
    return write(content.flip());
  }

  @Override
  public boolean hasPendingWrites() {
    return false;
  }

  @Override
  public boolean isOpen() {
    return true;
  }

  @Override
  public void close() {}
}
