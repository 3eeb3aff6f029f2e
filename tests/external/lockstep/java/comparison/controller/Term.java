package faultline.lockstep.controller;

import com.fasterxml.jackson.databind.JsonNode;
import faultline.adapter.HostClock;
import faultline.adapter.controller.Controllers;
import faultline.adapter.controller.Requests;
import faultline.lockstep.Report;
import java.io.IOException;
import java.util.OptionalInt;
import org.apache.kafka.controller.Internals;
import org.apache.kafka.controller.QuorumController;

/** One term of an active controller, which Kafka's controller follows step by step. */
final class Term {
  static final String ACTIVATION = "activation";

  private final HostClock clock = new HostClock();
  private final Report report;
  private final ModelLog log;
  private final ModelPlacer placer;
  private final Internals kafka;
  private final Requests requests;
  private final Tasks tasks;
  private final ModelState state;
  private final Answers answers;
  private boolean hasDiverged;

  /** Whether the model ends the current request as Kafka does after an exception. */
  private boolean expectsFault;

  Term(JsonNode line, Report report) throws Exception {
    this.report = report;
    clock.set(line.get("now").asLong(), line.get("wall").asLong());
    log = new ModelLog(line.get("end").asLong());
    placer = new ModelPlacer(report);
    QuorumController controller =
        Controllers.builder(Controllers.NODE_ID, line.get(ACTIVATION))
            .setTime(clock)
            .setRaftClient(log.client())
            .setReplicaPlacer(placer)
            .setFatalFaultHandler(this::onFault)
            .setNonFatalFaultHandler(this::onFault)
            .build();
    kafka = new Internals(controller);
    requests = new Requests(controller);
    tasks = new Tasks(kafka, clock, report);
    state = new ModelState(kafka, report);
    answers = new Answers(report);

    Restore.all(kafka, line.get(ACTIVATION), line.path("changes"));
    log.commit(0);
    log.elect(OptionalInt.of(Controllers.NODE_ID));
    kafka.queue().drain();
    hasDiverged |= !state.agreesAfter(ACTIVATION, line.path("changes"));
  }

  private RuntimeException onFault(String message, Throwable cause) {
    var fault = new IllegalStateException(message, cause);
    if (!expectsFault) {
      report.exception(fault);
      hasDiverged = true;
    }
    return fault;
  }

  void step(JsonNode line) throws IOException {
    JsonNode input = line.path("input");
    String kind = input.path("kind").asText("commit");
    if (hasDiverged || kind.equals("other")) {
      report.skipStep(hasDiverged ? "after a difference" : "with a request that has no adapter");
      return;
    }
    report.countStep();

    long start = line.get("start").asLong();
    long end = line.get("end").asLong();
    clock.set(line.get("now").asLong(), line.get("wall").asLong());
    kafka.setNextOffset(start);
    boolean leads = line.get("leads").asBoolean();
    log.beginStep(end, leads);
    if (line.has("request")) {
      String answer = line.path("answers").path(line.get("request").asText()).asText();
      expectsFault = answer.equals("UNKNOWN_SERVER_ERROR");
      placer.expect(input, line.path("changes"));
      answers.expect(line.get("request").asText(), input, requests.submit(input));
      kafka.queue().drain();
    } else if (line.has("input")) {
      tasks.run(kind, line);
    }

    // A controller that steps down discards what it has not committed.
    boolean isActive = line.get("active").asBoolean();
    if (leads && line.has("input") && (end > start) != log.hasWritten()) {
      report.differ("write for " + kind, "writes records", end > start, log.hasWritten());
    }
    if (isActive && (line.has("changes") || log.hasWritten() && !kind.equals("writeNoOpRecord"))) {
      hasDiverged |= !state.agreesAfter(kind, line.path("changes"));
    }

    if (line.has("committed")) {
      log.commit(line.get("committed").asLong());
    }
    if (!isActive) {
      log.elect(OptionalInt.empty());
    }
    kafka.queue().drain();
    answers.compare(line.path("answers"));
  }
}
