package faultline.deployer.servers;

import faultline.deployer.Json;
import faultline.runtime.Console;
import java.lang.reflect.InvocationTargetException;
import java.util.Arrays;
import java.util.List;

/** Runs a server's own main class, with probes in the same process that report its state. */
public final class Server {
  private Server() {}

  /** Takes the server's main class and its configuration file. */
  public static void main(String[] arguments) throws Throwable {
    String file = arguments[1];
    boolean isKafka = arguments[0].startsWith("kafka.");
    if (isKafka) {
      Configuration.checkKafka(file);
      startKafkaProbes();
    } else {
      Configuration.checkZooKeeper(file);
      start("role", new RoleProbe()::run);
    }

    Json.emit("launched");
    callMain(arguments[0], file);
  }

  private static void startKafkaProbes() {
    GaugeProbe gauges = new GaugeProbe();
    start("gauges", gauges::run);
    if (Boolean.getBoolean("faultline.broker")) {
      start("metadata", new MetadataProbe()::run);
    }
    // The only order is one to report the gauges.
    start(
        "orders",
        () -> {
          while (true) {
            Console.take();
            gauges.report();
          }
        });
  }

  static void callMain(String className, String... arguments) throws Throwable {
    try {
      Class.forName(className).getMethod("main", String[].class).invoke(null, (Object) arguments);
    } catch (InvocationTargetException error) {
      throw error.getCause();
    }
  }

  /** Returns the items of a list that is separated by commas. */
  static List<String> split(String list) {
    return list.isEmpty() ? List.of() : Arrays.asList(list.split(","));
  }

  private static void start(String name, Probe probe) {
    Runnable body =
        () -> {
          try {
            probe.run();
          } catch (Throwable error) {
            // Without its probe, a server would seem never to change.
            error.printStackTrace();
            Json.emit("probe_failed", "message", error.toString());
          }
        };
    Thread thread = new Thread(body, "faultline-probe-" + name);
    thread.setDaemon(true);
    thread.start();
  }

  private interface Probe {
    void run() throws Exception;
  }
}
