package faultline.deployer.servers;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Properties;
import java.util.stream.Stream;

/** Formats a KRaft node's storage, as a start script does, if any of its directories is new. */
public final class Format {
  private Format() {}

  /** Takes the configuration file, and further arguments of {@code kafka-storage.sh format}. */
  public static void main(String[] arguments) throws Throwable {
    String file = arguments[0];
    List<String> directories = directories(Configuration.load(file));
    if (!needsFormat(directories)) {
      return;
    }
    // The tool flushes only some of its files, but a cluster was set up long before its faults.
    if (Boolean.getBoolean("faultline.check")) {
      Runtime.getRuntime().addShutdownHook(new Thread(() -> directories.forEach(Format::flush)));
    }

    Configuration.checkKafka(file);
    List<String> command = new ArrayList<>(List.of("format", "--ignore-formatted", "-c"));
    command.addAll(List.of(arguments));
    try {
      Server.callMain("kafka.tools.StorageTool", command.toArray(String[]::new));
    } catch (RuntimeException error) {
      Configuration.reject(error);
      throw error;
    }
  }

  private static void flush(String directory) {
    try (Stream<Path> paths = Files.walk(Path.of(directory))) {
      for (Path path : paths.filter(Files::isRegularFile).sorted().toList()) {
        try (FileChannel channel = FileChannel.open(path, StandardOpenOption.WRITE)) {
          channel.force(true);
        }
      }
    } catch (IOException error) {
      throw new UncheckedIOException(error);
    }
  }

  private static List<String> directories(Properties properties) {
    List<String> directories = new ArrayList<>(Server.split(properties.getProperty("log.dirs")));
    directories.addAll(Server.split(properties.getProperty("metadata.log.dir", "")));
    return directories;
  }

  private static boolean needsFormat(List<String> directories) {
    boolean hasNew = false;
    for (String name : directories) {
      Path directory = Path.of(name);
      if (Files.exists(directory.resolve("meta.properties"))) {
        continue;
      }
      try {
        Files.delete(Files.createFile(Files.createDirectories(directory).resolve("writable")));
        hasNew = true;
      } catch (IOException error) {
        // The tool would give up at a failed directory, whereas a broker may run without it.
        return false;
      }
    }
    return hasNew;
  }
}
