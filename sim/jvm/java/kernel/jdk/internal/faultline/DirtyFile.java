package jdk.internal.faultline;

import java.io.FileDescriptor;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.util.ArrayList;

/** The writes to a file that are only in the page cache, with what undoes them. */
final class DirtyFile {
  /** The age at which Linux usually writes a file back ({@code vm.dirty_expire_centisecs}). */
  private static final long EXPIRY = 30_000 * Scheduler.MILLISECOND;

  /** A write, with the file's size before it and the bytes that it replaced. */
  private record Write(long number, long position, long length, long size, byte[] old) {}

  /** A descriptor of its own, which follows the file through renames and the end of its process. */
  private final RandomAccessFile file;

  private final ArrayList<Write> writes = new ArrayList<>();

  /** The descriptor and the true time of the last write. */
  private FileDescriptor writer;

  private long writtenAt;

  DirtyFile(String path) throws IOException {
    file = new RandomAccessFile(path, "rw");
  }

  /** Records a write that is about to happen. Returns the bytes by which it grows the file. */
  long record(FileDescriptor by, long number, long position, long length) throws IOException {
    writeBack();
    writer = by;
    writtenAt = Scheduler.now();
    long size = file.length();
    byte[] old = new byte[(int) Math.clamp(size - position, 0, length)];
    if (old.length > 0) {
      file.seek(position);
      file.readFully(old);
    }
    writes.add(new Write(number, position, length, size, old));
    return length - old.length;
  }

  /** Makes the writes up to and including {@code number} durable. */
  void sync(long number) {
    writes.removeIf(write -> write.number <= number);
  }

  /**
   * Makes an old file durable if its writer has closed it. An open one is a log, whose writes stay
   * at risk until an fsync, as in the models. Linux promises no more.
   */
  void writeBack() {
    if (writer != null && !writer.valid() && writtenAt + EXPIRY <= Scheduler.now()) {
      writes.clear();
    }
  }

  boolean isClean() {
    return writes.isEmpty();
  }

  /**
   * Undoes the writes as a power loss does. With a random stream, a prefix of them survives half of
   * the time, and may end within an append. Returns whether any byte was lost.
   */
  boolean losePower(RandomStream random, FileWatch watch) throws IOException {
    boolean keepsSome = random != null && !writes.isEmpty() && random.below(2) == 0;
    int kept = keepsSome ? (int) random.below(writes.size() + 1) : 0;
    long firstLost = Long.MAX_VALUE;
    for (int i = writes.size() - 1; i >= kept; i--) {
      Write write = writes.get(i);
      boolean isTorn = keepsSome && i == kept && write.position == write.size;
      long size = write.size + (isTorn ? random.below(write.length) : 0);
      // A later truncation has survived.
      size = Math.min(size, file.length());
      file.setLength(size);
      file.seek(write.position);
      file.write(write.old, 0, Math.clamp(size - write.position, 0, write.old.length));
      firstLost = Math.min(firstLost, isTorn ? size : write.position);
    }
    if (kept < writes.size()) {
      watch.cut(OpenFile.of(file.getFD()), firstLost);
    }
    return kept < writes.size();
  }

  void close() throws IOException {
    file.close();
  }
}
