package jdk.internal.faultline;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** Reports the changes of some of a machine's files to its deployer. */
public final class FileWatch {
  /** A change, by its code on the link. */
  public enum Kind {
    CREATED,
    WRITTEN,
    CUT,
    SYNCED,
    RENAMED
  }

  private static final byte[] NONE = new byte[0];

  private final Machine machine;

  /** The parts of paths that make a file watched. */
  private List<String> parts = List.of();

  FileWatch(Machine machine) {
    this.machine = machine;
  }

  /** Watches the files whose path in the machine's directory contains one of these parts. */
  public void setParts(List<String> watched) {
    parts = watched;
  }

  /** Returns whether the file with this absolute path is watched. */
  boolean covers(String path) {
    if (path == null || parts.isEmpty()) {
      return false;
    }
    String own = relative(path);
    for (String part : parts) {
      if (own.contains(part)) {
        return true;
      }
    }
    return false;
  }

  void created(String path) {
    report(Kind.CREATED, path, 0, NONE);
  }

  void written(OpenFile file, long position, byte[] bytes) throws IOException {
    report(Kind.WRITTEN, name(file), position, bytes);
  }

  /** Reports that a file keeps none of its content from {@code position} on. */
  void cut(OpenFile file, long position) throws IOException {
    report(Kind.CUT, name(file), position, NONE);
  }

  void synced(OpenFile file) throws IOException {
    report(Kind.SYNCED, name(file), 0, NONE);
  }

  void renamed(String from, String to) {
    report(Kind.RENAMED, from, 0, relative(to).getBytes(UTF_8));
  }

  private void report(Kind kind, String path, long position, byte[] bytes) {
    if (covers(path) || kind == Kind.RENAMED) {
      Scheduler.environment.fileChanged(machine, kind, relative(path), position, bytes);
    }
  }

  /** Returns the current path of an open file, which may have been renamed since. */
  private static String name(OpenFile file) throws IOException {
    return Files.readSymbolicLink(Path.of(file.link())).toString();
  }

  /** Returns a path within the machine's directory, or an empty one for a file elsewhere. */
  private String relative(String path) {
    String root = path.startsWith(Disk.ROOT) ? Disk.ROOT : FileHooks.realRoot();
    int start = root.length() + machine.name.length() + 2;
    boolean isInside = path.startsWith(root) && path.startsWith(machine.name, root.length() + 1);
    return isInside && start < path.length() ? path.substring(start) : "";
  }
}
