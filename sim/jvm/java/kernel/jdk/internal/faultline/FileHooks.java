package jdk.internal.faultline;

import java.io.File;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.io.SyncFailedException;
import java.nio.ByteBuffer;
import java.nio.MappedByteBuffer;
import java.nio.channels.ClosedByInterruptException;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.FileChannel;
import java.util.Arrays;
import sun.nio.ch.FileChannelImpl;

/**
 * The hooks for files. Each {@code write} precedes the JDK's method of that name, and gets the
 * private descriptor and path after that method's arguments.
 */
public final class FileHooks {
  /** The modification time of every file, in milliseconds: 2026-01-01, when a run begins. */
  private static final long MODIFIED = 1_767_225_600_000L;

  /** The root under its real name, for programs that resolve links. */
  private static String realRoot;

  private FileHooks() {}

  /** Tells the hooks the canonical path of {@link Disk#ROOT}. */
  public static void setRealRoot(String path) {
    realRoot = path;
  }

  private static boolean isTracked(String path) {
    return Scheduler.isSimulated()
        && path != null
        && (path.startsWith(Disk.ROOT) || path.startsWith(realRoot));
  }

  private static void record(FileDescriptor file, String path, long position, long length)
      throws IOException {
    // The JDK reports a closed file or a bad argument itself.
    if (file.valid() && position >= 0 && length > 0) {
      Scheduler.process().machine.disk.write(OpenFile.of(file), path, position, length);
    }
  }

  /** Records a channel's write at its position. */
  public static void write(
      FileChannelImpl channel, ByteBuffer bytes, FileDescriptor file, String path)
      throws IOException {
    if (isTracked(path)) {
      record(file, path, channel.position(), bytes.remaining());
    }
  }

  /** Records a channel's write at a given position. */
  public static void write(
      FileChannelImpl channel, ByteBuffer bytes, long position, FileDescriptor file, String path)
      throws IOException {
    if (isTracked(path)) {
      record(file, path, position, bytes.remaining());
    }
  }

  /** Records a channel's gathering write. */
  public static void write(
      FileChannelImpl channel,
      ByteBuffer[] buffers,
      int first,
      int count,
      FileDescriptor file,
      String path)
      throws IOException {
    if (isTracked(path)) {
      long length = 0;
      for (int i = first; i < first + count; i++) {
        length += buffers[i].remaining();
      }
      record(file, path, channel.position(), length);
    }
  }

  /** Records a stream's write of one byte. */
  public static void write(FileOutputStream stream, int value, FileDescriptor file, String path)
      throws IOException {
    write(stream, null, 0, 1, file, path);
  }

  /** Records a stream's write of an array. */
  public static void write(FileOutputStream stream, byte[] bytes, FileDescriptor file, String path)
      throws IOException {
    write(stream, bytes, 0, bytes.length, file, path);
  }

  /** Records a stream's write of a range. */
  public static void write(
      FileOutputStream stream, byte[] bytes, int first, int count, FileDescriptor file, String path)
      throws IOException {
    if (!isTracked(path) || !file.valid()) {
      return;
    }
    // Only the channel knows the position, and an interrupt would close it, unlike the stream.
    boolean isInterrupted = Thread.interrupted();
    long position = stream.getChannel().position();
    if (isInterrupted) {
      Thread.currentThread().interrupt();
    }
    record(file, path, position, count);
  }

  /** Records a write of one byte. */
  public static void write(RandomAccessFile access, int value, FileDescriptor file, String path)
      throws IOException {
    writeBytes(access, null, 0, 1, file, path);
  }

  /** Records a write of a range. */
  public static void writeBytes(
      RandomAccessFile access, byte[] bytes, int first, int count, FileDescriptor file, String path)
      throws IOException {
    if (isTracked(path) && file.valid()) {
      record(file, path, access.getFilePointer(), count);
    }
  }

  /** Replaces {@link FileChannel#force}. */
  public static void force(
      FileChannelImpl channel, boolean metadata, FileDescriptor file, String path)
      throws IOException {
    if (!channel.isOpen()) {
      throw new ClosedChannelException();
    }
    Scheduler.process().machine.disk.sync(OpenFile.of(file), path);
    if (Thread.currentThread().isInterrupted()) {
      channel.close();
      throw new ClosedByInterruptException();
    }
  }

  /** Replaces {@link FileDescriptor#sync}. */
  public static void sync(FileDescriptor file) throws SyncFailedException {
    try {
      if (!file.valid()) {
        throw new ClosedChannelException();
      }
      Scheduler.process().machine.disk.sync(OpenFile.of(file), null);
    } catch (IOException error) {
      throw new SyncFailedException("sync failed");
    }
  }

  /** Gives a channel that has just been opened to the caller's process. */
  public static FileChannel open(FileChannel channel) {
    if (Scheduler.isInProcess()) {
      Scheduler.process().opened(channel);
    }
    return channel;
  }

  /** Gives a new mapping to the caller's process. */
  public static MappedByteBuffer map(MappedByteBuffer mapping, String path) {
    if (isTracked(path)) {
      Scheduler.process().mappings.add(mapping);
      Scheduler.process().machine.disk.mapped(path);
    }
    return mapping;
  }

  /** Sorts the names in a directory, whose real order depends on the file system. */
  public static String[] normalizedList(String[] names) {
    if (names != null) {
      Arrays.sort(names);
    }
    return names;
  }

  /** Returns the same time for every file that exists. */
  public static long lastModified(File file) {
    return file.exists() ? MODIFIED : 0;
  }

  /** Returns the same free space on every machine. */
  public static long getUsableSpace(File file) {
    return 1L << 39;
  }

  /** Returns the same capacity on every machine. */
  public static long getTotalSpace(File file) {
    return 1L << 40;
  }
}
