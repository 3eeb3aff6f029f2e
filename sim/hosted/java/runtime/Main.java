package faultline.hosted;

import static faultline.adapter.Json.object;

import faultline.adapter.Json;
import faultline.adapter.replication.LogDirectory;
import faultline.hosted.broker.BrokerMachine;
import faultline.hosted.controller.ControllerMachine;
import java.io.BufferedReader;
import java.io.ByteArrayOutputStream;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.utils.internals.Exit;

/**
 * Runs machines for the simulator, which writes lines of the form {@code MACHINE MODE NOW WALL KIND
 * JSON}. The clocks are in nanoseconds. The modes are those of {@code jvm.rs}, and an answer is one
 * line with the {@code Reply} of {@code machine.rs}.
 */
public final class Main {
  private final Map<String, Machine> machines = new HashMap<>();

  /** The first failure. If its line gets no answer, the next answer reports it. */
  private String failure;

  private Main() {}

  /** Serves the standard input until it ends. */
  public static void main(String[] arguments) throws Exception {
    // A developer's patch may print.
    System.setOut(System.err);
    Determinism.install();
    Exit.setExitProcedure(Main::exit);
    Exit.setHaltProcedure(Main::exit);

    var main = new Main();
    var input = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
    var output = new FileOutputStream(FileDescriptor.out);
    var answer = new ByteArrayOutputStream();
    for (String line = input.readLine(); line != null; line = input.readLine()) {
      String[] words = line.split(" ", 6);
      KafkaLog.setEnabled(words[1].equals("l"));
      Map<Object, Object> reply = main.handle(words);
      if (words[1].equals("a") || words[1].equals("l")) {
        answer.reset();
        Json.MAPPER.writeValue(answer, reply);
        answer.write('\n');
        answer.writeTo(output);
      }
    }
    Runtime.getRuntime().halt(0);
  }

  private Map<Object, Object> handle(String[] words) {
    Map<Object, Object> reply = null;
    try {
      if (words[1].equals("d")) {
        machines.remove(words[0]).discard();
      } else {
        Machine machine = machines.computeIfAbsent(words[0], id -> create(id, words[4]));
        reply =
            machine.step(
                Long.parseLong(words[2]),
                Long.parseLong(words[3]),
                words[4],
                Json.MAPPER.readTree(words[5]));
      }
    } catch (Throwable e) {
      failure = failure == null ? Failures.describe(e) : failure;
    }
    return failure == null ? reply : object("effects", List.of(), "failure", failure);
  }

  private static Machine create(String id, String firstInput) {
    var directory = new LogDirectory(Path.of(id).toAbsolutePath());
    return firstInput.equals("start_controller")
        ? new ControllerMachine(directory)
        : new BrokerMachine(directory);
  }

  private static void exit(int status, String message) {
    throw EventLoop.current().abortForCaller("Kafka exits with status " + status);
  }
}
