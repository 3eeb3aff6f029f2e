package faultline.deployer.admin;

import com.fasterxml.jackson.databind.JsonNode;
import faultline.deployer.Json;
import faultline.runtime.Console;
import java.util.Properties;

/** The admin process of a cluster: it creates the topics, and then runs an operator's tools. */
public final class Operator {
  /** The job of a thread. */
  private interface Job {
    void run() throws Exception;
  }

  private Operator() {}

  /** Takes its configuration as JSON, and then one command per line from the console. */
  public static void main(String[] arguments) throws Exception {
    JsonNode config = Json.parse(arguments[0]);
    Properties brokers = Json.properties(config.get("client"));
    if (!config.get("topics").isEmpty()) {
      start("topics", new Topics(brokers, config)::create);
    }

    Requests requests = new Requests(brokers);
    Thread request = null;
    Thread shell = null;
    while (true) {
      JsonNode command = Json.parse(Console.take());
      switch (command.get("tool").asText()) {
        case "request" -> {
          if (request != null) {
            request.interrupt();
          }
          request = start("request", () -> requests.answer(command));
        }
        case "quorum" -> start("quorum", () -> Quorum.change(command));
        case "delete_controller" -> {
          if (shell == null || !shell.isAlive()) {
            String servers = command.get("servers").asText();
            shell = start("zookeeper-shell", () -> ZooKeeperShell.delete(servers, "/controller"));
          }
        }
        default -> Json.emit("broken", "why", "unknown command " + command);
      }
    }
  }

  private static Thread start(String name, Job job) {
    Thread thread = new Thread(() -> run(job), name);
    thread.start();
    return thread;
  }

  private static void run(Job job) {
    try {
      job.run();
    } catch (InterruptedException replaced) {
      System.err.println("The operator has abandoned a request");
    } catch (Exception | LinkageError error) {
      error.printStackTrace();
      Json.emit("broken", "why", error.toString());
    }
  }
}
