package faultline.deployer.mirrors;

import com.fasterxml.jackson.databind.JsonNode;
import faultline.deployer.Json;
import java.util.Arrays;

/** Runs a broker together with the readers of its mirrored partitions. */
public final class WatchedBroker {
  private WatchedBroker() {}

  /** Takes the tasks of the readers, and then the broker's main class and arguments. */
  public static void main(String[] args) throws Throwable {
    for (JsonNode task : Json.parse(args[0])) {
      Thread reader = new Thread(new LogReader(task), "faultline-log-reader");
      reader.setDaemon(true);
      reader.start();
    }
    Programs.run(Arrays.copyOfRange(args, 1, args.length));
  }
}
