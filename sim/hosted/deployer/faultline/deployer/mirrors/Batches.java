package faultline.deployer.mirrors;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/** Reads record batches (KIP-98). Kafka's own classes for them are not public. */
final class Batches {
  /** A record; its key and value may be null. */
  record Entry(long offset, ByteBuffer key, ByteBuffer value, boolean isAborted) {}

  /** An aborted transaction that overlaps a response. */
  record Aborted(long producerId, long firstOffset) {}

  // The positions of a batch's fields.
  private static final int LENGTH = 8;
  private static final int AFTER_LENGTH = 12;
  private static final int MAGIC = 16;
  private static final int ATTRIBUTES = 21;
  private static final int LAST_OFFSET_DELTA = 23;
  private static final int PRODUCER_ID = 43;
  private static final int RECORDS = 61;

  // The bits of its attributes.
  private static final int COMPRESSION = 0x07;
  private static final int CONTROL = 0x20;

  /** The streams that decompress, from compression type 1 on. */
  private static final List<String> CODECS =
      List.of(
          "java.util.zip.GZIPInputStream",
          "org.xerial.snappy.SnappyInputStream",
          "net.jpountz.lz4.LZ4FrameInputStream",
          "com.github.luben.zstd.ZstdInputStream");

  private Batches() {}

  /** Returns the records of the complete batches, and moves the cursor past them. */
  static List<Entry> read(ByteBuffer batches, List<Aborted> aborted, Cursor cursor) {
    List<Entry> entries = new ArrayList<>();
    while (batches.remaining() >= AFTER_LENGTH) {
      int size = AFTER_LENGTH + batches.getInt(batches.position() + LENGTH);
      // A response may end within a batch.
      if (size > batches.remaining()) {
        break;
      }
      ByteBuffer batch = take(batches, size);
      if (batch.get(MAGIC) != 2) {
        throw new IllegalStateException(cursor.name() + " has a message format before 0.11");
      }

      long base = batch.getLong(0);
      long producer = batch.getLong(PRODUCER_ID);
      List<Aborted> own =
          aborted.stream()
              .filter(it -> it.producerId() == producer && it.firstOffset() <= base)
              .toList();
      if ((batch.getShort(ATTRIBUTES) & CONTROL) != 0) {
        aborted.removeAll(own);
      } else {
        ByteBuffer records = decompress(batch);
        while (records.hasRemaining()) {
          entries.add(readRecord(take(records, (int) readVarint(records)), base, !own.isEmpty()));
        }
      }
      cursor.position = base + batch.getInt(LAST_OFFSET_DELTA) + 1;
    }
    return entries;
  }

  /** Consumes bytes of a buffer, and returns them. A negative size stands for null. */
  static ByteBuffer take(ByteBuffer buffer, int size) {
    if (size < 0) {
      return null;
    }
    ByteBuffer part = buffer.slice(buffer.position(), size);
    buffer.position(buffer.position() + size);
    return part;
  }

  /** Returns the records of a batch. */
  private static ByteBuffer decompress(ByteBuffer batch) {
    int type = batch.getShort(ATTRIBUTES) & COMPRESSION;
    batch.position(RECORDS);
    if (type == 0) {
      return batch;
    }

    InputStream compressed =
        new ByteArrayInputStream(batch.array(), batch.arrayOffset() + RECORDS, batch.remaining());
    try (InputStream plain =
        Class.forName(CODECS.get(type - 1))
            .asSubclass(InputStream.class)
            .getConstructor(InputStream.class)
            .newInstance(compressed)) {
      return ByteBuffer.wrap(plain.readAllBytes());
    } catch (IOException | ReflectiveOperationException error) {
      throw new IllegalStateException("cannot decompress a batch: " + error, error);
    }
  }

  private static Entry readRecord(ByteBuffer record, long baseOffset, boolean isAborted) {
    record.get(); // attributes
    readVarint(record); // timestampDelta
    long offset = baseOffset + readVarint(record);
    ByteBuffer key = take(record, (int) readVarint(record));
    return new Entry(offset, key, take(record, (int) readVarint(record)), isAborted);
  }

  private static long readVarint(ByteBuffer buffer) {
    long zigzag = 0;
    for (int shift = 0; ; shift += 7) {
      byte next = buffer.get();
      zigzag |= (next & 0x7fL) << shift;
      if (next >= 0) {
        return (zigzag >>> 1) ^ -(zigzag & 1);
      }
    }
  }
}
