package faultline.deployer.clients;

import com.fasterxml.jackson.databind.JsonNode;
import faultline.deployer.Json;
import java.util.Map;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.errors.ProducerFencedException;
import org.apache.kafka.common.errors.TimeoutException;

/**
 * The transactions of an application, with the error handling that KafkaProducer's documentation
 * prescribes: repeat a call that timed out, abort after an abortable error, and close the producer
 * after a fatal error.
 */
final class Transactions {
  private static final Object INIT = "init";
  private static final Object SEND_OFFSETS = "send_offsets";
  private static final Object COMMIT = Map.of("end", "commit");
  private static final Object ABORT = Map.of("end", "abort");

  private enum State {
    UNINITIALIZED,
    READY,
    OPEN,
    STOPPED
  }

  private final JsonNode settings;
  private final Writer writer;
  private State state = State.UNINITIALIZED;
  private long dueAt;

  Transactions(JsonNode settings, Writer writer) {
    this.settings = settings;
    this.writer = writer;
  }

  boolean isUninitialized() {
    return state == State.UNINITIALIZED;
  }

  boolean isOpen() {
    return state == State.OPEN;
  }

  /** Returns whether the application has stopped after a fatal error. */
  boolean isStopped() {
    return state == State.STOPPED;
  }

  /** Returns the time until the open transaction must end, which is at once if it has failed. */
  long nanosUntilDue() {
    if (!isOpen()) {
      return Long.MAX_VALUE;
    }
    return writer.failure() != null ? 0 : Math.max(dueAt - System.nanoTime(), 0);
  }

  /** Calls initTransactions, on a new producer if the application has used this one. */
  void init() {
    while (true) {
      if (!isUninitialized()) {
        writer.replace();
      }
      state = State.READY;
      RuntimeException error = call(INIT, writer.producer()::initTransactions);
      if (error == null || stopAfter(error)) {
        return;
      }
      Applications.sleep(Applications.RETRY_NANOS);
    }
  }

  /** Begins a transaction unless one is open. Returns whether one is open now. */
  boolean begin() {
    if (state != State.READY) {
      return isOpen();
    }
    try {
      writer.producer().beginTransaction();
    } catch (KafkaException | IllegalStateException error) {
      error.printStackTrace();
      onFatal(error);
      return false;
    }

    writer.forgetFailure();
    state = State.OPEN;
    dueAt = System.nanoTime() + settings.get("commit_interval_ns").asLong();
    Json.emit("began");
    return true;
  }

  /** Returns whether the application wants to commit the open transaction. */
  boolean chooseCommit() {
    return !Applications.chance(settings.get("abort_ppm").asInt());
  }

  /**
   * Ends the open transaction, after {@code sendOffsets} unless that is null. Returns whether it is
   * known to be committed.
   */
  boolean end(boolean wantsCommit, Runnable sendOffsets) {
    Exception error = sendOffsets == null ? null : call(SEND_OFFSETS, sendOffsets);
    boolean triesCommit = wantsCommit && error == null;
    if (triesCommit) {
      error = call(COMMIT, writer.producer()::commitTransaction);
      if (error == null) {
        ended("commit", null);
        return true;
      }
    } else if (error == null) {
      // Records that never leave the producer would not test the abort.
      writer.producer().flush();
      error = writer.failure();
    }

    Exception fatal = isFenced(error) ? error : call(ABORT, writer.producer()::abortTransaction);
    // A commit that has failed fatally may still have reached the coordinator.
    ended(fatal != null && triesCommit ? null : "abort", error == null ? fatal : error);
    if (fatal != null) {
      onFatal(fatal);
    }
    return false;
  }

  private void ended(String outcome, Exception error) {
    state = State.READY;
    Json.emit("ended", "outcome", outcome, "error", Applications.errorName(error));
  }

  private void onFatal(Exception error) {
    if (!stopAfter(error)) {
      init();
    }
  }

  /** Stops the application unless it survives this fatal error. Returns whether it has stopped. */
  private boolean stopAfter(Exception error) {
    String name = Applications.errorName(error);
    // A new producer would request the same timeout.
    if (settings.get("stops_on_fatal").asBoolean() || name.equals("INVALID_TRANSACTION_TIMEOUT")) {
      state = State.STOPPED;
      writer.close();
      Json.emit("stopped", "error", name);
    }
    return isStopped();
  }

  /** Makes a blocking call until it does not time out. Returns its exception, or null. */
  private RuntimeException call(Object name, Runnable call) {
    while (true) {
      long began = System.nanoTime();
      RuntimeException error = null;
      try {
        call.run();
      } catch (KafkaException | IllegalStateException thrown) {
        System.err.println(name + " failed: " + thrown);
        error = thrown;
      }

      boolean hasTimedOut = error instanceof TimeoutException;
      boolean isLastResort = name == INIT || name == ABORT;
      Json.emit(
          "returned",
          "call",
          name,
          "error",
          Applications.errorName(error),
          "is_fatal",
          error != null && !hasTimedOut && (isLastResort || isFenced(error)),
          "took_ns",
          Math.max(System.nanoTime() - began, 0));
      if (!hasTimedOut) {
        return error;
      }
      Applications.sleep(Applications.RETRY_NANOS);
    }
  }

  /** Other fatal errors differ between releases, and show themselves when the abort fails. */
  private static boolean isFenced(Exception error) {
    return error instanceof ProducerFencedException;
  }
}
