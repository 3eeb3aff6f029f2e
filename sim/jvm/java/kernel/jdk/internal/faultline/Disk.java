package jdk.internal.faultline;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * A machine's directory. Its files are real, but the engine decides how long an fsync takes, which
 * writes fail, and when the power is lost.
 *
 * <p>Creations, renames, truncations, deletions and stores to mapped files are durable at once.
 */
public final class Disk {
  /** The parent of all directories, by a name that is the same in every JVM. */
  public static final String ROOT = "/proc/self/cwd/disk";

  /** The engine's errors, by their code on the link. */
  private static final String[] ERRORS = {null, "No space left on device", "Input/output error"};

  private static final int FULL = 1;
  private static final int IO = 2;

  /** The number of dirty files at which the clean ones among them are first closed. */
  private static final int FIRST_SWEEP = 64;

  /** The bytes that have been written and freed since the engine last heard of it. */
  public long written;

  public long freed;

  /** The files whose changes the deployer gets. */
  public final FileWatch watch;

  private final Machine machine;

  /** By inode, in the order of their first write, since inode numbers differ between JVMs. */
  private final Map<Object, DirtyFile> dirty = new LinkedHashMap<>();

  private final Map<Integer, Sync> syncs = new HashMap<>();

  /** The paths of mapped files. They are sparse, so their size says nothing about used space. */
  private final List<String> mapped = new ArrayList<>();

  private List<String> dirs = List.of();
  private long free;
  private long used;
  private int writeError;
  private long failingDirs;

  /** The age from which writes are durable without an fsync; negative without write-back. */
  private long writeBackAge = -1;

  private long writes;
  private int tokens;
  private int sweepAt = FIRST_SWEEP;

  /** An fsync in progress. */
  private static final class Sync {
    Fiber fiber;
    Integer error;
  }

  Disk(Machine machine) {
    this.machine = machine;
    watch = new FileWatch(machine);
  }

  /** Returns the directory. */
  public File directory() {
    return new File(ROOT, machine.name);
  }

  /** Applies the engine's view of the disk. */
  public void update(long freeBytes, int error, long failing, long age) {
    if (failing != failingDirs || age != writeBackAge) {
      // A fault does not undo what was written back before it.
      writeBack();
    }
    writeBackAge = age;
    free = freeBytes;
    writeError = error;
    failingDirs = failing;
  }

  /** Names the subdirectories that can fail by themselves. */
  public void setDirs(List<String> names) {
    dirs = names;
  }

  /** Checks and records a write that is about to happen. */
  void write(OpenFile file, String path, long position, long length) throws IOException {
    checkDir(path);
    if (length > free) {
      reclaim();
    }
    if (writeError != 0 || length > free) {
      throw failure(writeError != 0 ? writeError : FULL);
    }

    DirtyFile known = dirty.get(file.inode());
    if (known == null) {
      sweep();
      known = new DirtyFile(file.link(), path);
      dirty.put(file.inode(), known);
    } else if (writeBackAge < 0) {
      known.writeBackIfClosed();
    }
    long growth = known.record(file.descriptor().get(), ++writes, position, length);
    written += growth;
    used += growth;
    free -= growth;
  }

  /** Waits for the engine to complete an fsync. The path may be null. */
  void sync(OpenFile file, String path) throws IOException {
    checkDir(path);
    Sync sync = new Sync();
    sync.fiber = Scheduler.fiber();
    syncs.put(++tokens, sync);
    Scheduler.environment.requestSync(machine, tokens);
    long covered = writes;
    while (sync.error == null) {
      Scheduler.block(Scheduler.NEVER);
    }
    if (sync.error != 0) {
      throw failure(sync.error);
    }

    DirtyFile known = dirty.get(file.inode());
    if (known != null) {
      known.sync(covered);
    }
    if (watch.covers(path) && file.isOpen()) {
      watch.synced(file);
    }
  }

  /** Completes an fsync. One of a process that has ended is ignored. */
  public void synced(int token, int error) {
    Sync sync = syncs.remove(token);
    if (sync != null) {
      sync.error = error;
      Scheduler.wake(sync.fiber);
    }
  }

  void mapped(String path) {
    mapped.add(path);
  }

  private static IOException failure(int error) {
    Scheduler.process().hadDiskError = true;
    return new IOException(ERRORS[error]);
  }

  private void checkDir(String path) throws IOException {
    if (isInFailingDir(path)) {
      throw failure(IO);
    }
  }

  private boolean isInFailingDir(String path) {
    for (int i = 0; failingDirs != 0 && path != null && i < Math.min(dirs.size(), 64); i++) {
      boolean isInside = (path + "/").contains("/" + machine.name + "/" + dirs.get(i) + "/");
      if (isInside && (failingDirs >>> i & 1) != 0) {
        return true;
      }
    }
    return false;
  }

  /** Finds the space of deleted files. It matters only once the disk is full. */
  private void reclaim() {
    long gone = used - size(directory());
    if (gone > 0) {
      used -= gone;
      free += gone;
      freed += gone;
    }
  }

  private long size(File file) {
    File[] children = file.listFiles();
    if (children == null) {
      return mapped.stream().anyMatch(file.getPath()::startsWith) ? 0 : file.length();
    }
    long sum = 0;
    for (File child : children) {
      sum += size(child);
    }
    return sum;
  }

  /** Closes the descriptors of files that have nothing left to lose. */
  private void sweep() throws IOException {
    if (dirty.size() < sweepAt) {
      return;
    }
    for (Iterator<DirtyFile> files = dirty.values().iterator(); files.hasNext(); ) {
      DirtyFile file = files.next();
      writeBack(file);
      if (file.isClean()) {
        file.close();
        files.remove();
      }
    }
    sweepAt = 2 * dirty.size() + FIRST_SWEEP;
  }

  /** Writes back what the kernel would have. It must precede a kill, which closes all files. */
  public void writeBack() {
    for (DirtyFile file : dirty.values()) {
      writeBack(file);
    }
  }

  private void writeBack(DirtyFile file) {
    if (writeBackAge < 0) {
      file.writeBackIfClosed();
    } else if (!isInFailingDir(file.path)) {
      file.writeBack(writeBackAge);
    }
  }

  /** Forgets the fsyncs of a process that has ended. Its writes stay in the page cache. */
  public void processEnded() {
    syncs.clear();
    mapped.clear();
  }

  /** Loses the page cache, of which a random part may survive. Returns whether data was lost. */
  public boolean losePower(boolean keepsSome, long seed) throws IOException {
    RandomStream random = keepsSome ? new RandomStream(seed) : null;
    boolean hasLost = false;
    for (DirtyFile file : dirty.values()) {
      hasLost |= file.losePower(random, watch);
    }
    closeAll();
    return hasLost;
  }

  /** Deletes the directory. Returns whether a process had written to it. */
  public boolean erase() throws IOException {
    closeAll();
    delete(directory());
    final boolean hadData = used > 0;
    used = 0;
    written = 0;
    freed = 0;
    return hadData;
  }

  private void closeAll() throws IOException {
    for (DirtyFile file : dirty.values()) {
      file.close();
    }
    dirty.clear();
  }

  /** Deletes a file, or a directory with all below it. */
  public static void delete(File file) throws IOException {
    File[] children = Files.isSymbolicLink(file.toPath()) ? null : file.listFiles();
    for (int i = 0; children != null && i < children.length; i++) {
      delete(children[i]);
    }
    Files.deleteIfExists(file.toPath());
  }
}
