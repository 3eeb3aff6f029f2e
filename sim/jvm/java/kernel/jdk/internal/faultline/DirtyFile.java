package jdk.internal.faultline;

import java.io.FileDescriptor;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.util.ArrayList;

/** The writes to a file that are only in the page cache, with what undoes them. */
final class DirtyFile {
  /** The age at which a closed file is durable on a disk without write-back. */
  private static final long CLOSED_EXPIRY = 30_000 * Scheduler.MILLISECOND;

  /** A write, with its true time, the file's size before it and the bytes that it replaced. */
  private record Write(long number, long at, long position, long length, long size, byte[] old) {}

  /** A descriptor of its own, which follows the file through renames and the end of its process. */
  private final RandomAccessFile file;

  private final ArrayList<Write> writes = new ArrayList<>();

  /** The path of the first write, which decides the file's directory. It may be null. */
  final String path;

  /** The descriptor of the last write. */
  private FileDescriptor writer;

  DirtyFile(String link, String path) throws IOException {
    file = new RandomAccessFile(link, "rw");
    this.path = path;
  }

  /** Records a write that is about to happen. Returns the bytes by which it grows the file. */
  long record(FileDescriptor by, long number, long position, long length) throws IOException {
    writer = by;
    long size = file.length();
    byte[] old = new byte[(int) Math.clamp(size - position, 0, length)];
    if (old.length > 0) {
      file.seek(position);
      file.readFully(old);
    }
    writes.add(new Write(number, Scheduler.now(), position, length, size, old));
    return length - old.length;
  }

  /** Makes the writes up to and including {@code number} durable. */
  void sync(long number) {
    writes.removeIf(write -> write.number <= number);
  }

  /** Makes the writes durable that are at least {@code age} old. */
  void writeBack(long age) {
    int old = 0;
    while (old < writes.size() && Scheduler.now() - writes.get(old).at >= age) {
      old++;
    }
    writes.subList(0, old).clear();
  }

  /**
   * Makes an old file durable if its writer has closed it. Even without write-back only logs stay
   * at risk, as in the models: no server would start without the files that it wrote long ago.
   */
  void writeBackIfClosed() {
    if (!isClean() && !writer.valid() && writes.getLast().at + CLOSED_EXPIRY <= Scheduler.now()) {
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
