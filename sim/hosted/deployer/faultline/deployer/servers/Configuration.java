package faultline.deployer.servers;

import faultline.deployer.Json;
import java.io.IOException;
import java.io.InputStream;
import java.lang.reflect.InvocationTargetException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Properties;

/**
 * Reports why a server will reject its configuration, which its main class only logs. If a release
 * lacks the parser that is called here, the server's exit status has to do.
 */
final class Configuration {
  private static final boolean IS_CHECKED = Boolean.getBoolean("faultline.check");

  private Configuration() {}

  static Properties load(String file) throws IOException {
    Properties properties = new Properties();
    try (InputStream in = Files.newInputStream(Path.of(file))) {
      properties.load(in);
    }
    return properties;
  }

  static void checkKafka(String file) throws IOException {
    check(
        () ->
            Class.forName("kafka.server.KafkaConfig")
                .getMethod("fromProps", Properties.class, boolean.class)
                .invoke(null, load(file), false));
  }

  static void checkZooKeeper(String file) throws IOException {
    check(
        () -> {
          Class<?> type = Class.forName("org.apache.zookeeper.server.quorum.QuorumPeerConfig");
          type.getMethod("parse", String.class).invoke(type.getConstructor().newInstance(), file);
        });
  }

  /** Reports an exception with the messages of its causes. */
  static void reject(Throwable error) {
    StringBuilder message = new StringBuilder(String.valueOf(error.getMessage()));
    for (Throwable cause = error.getCause(); cause != null; cause = cause.getCause()) {
      message.append(": ").append(cause.getMessage());
    }
    Json.emit("rejected", "message", message);
  }

  private static void check(Parser parser) throws IOException {
    if (!IS_CHECKED) {
      return;
    }
    try {
      parser.parse();
    } catch (InvocationTargetException error) {
      reject(error.getCause());
    } catch (ReflectiveOperationException error) {
      System.err.println("The configuration was not checked in advance: " + error);
    }
  }

  private interface Parser {
    void parse() throws IOException, ReflectiveOperationException;
  }
}
