package faultline.deployer.admin;

import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.protocol.Errors;

/** The time limit that all requests of one run of a tool share. */
final class Deadline {
  /** The default of {@code retry.backoff.ms}. */
  static final long RETRY_BACKOFF_MS = 100;

  /** The default of {@code default.api.timeout.ms}. */
  private static final long TIMEOUT_S = 60;

  private final long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(TIMEOUT_S);

  /** Returns the result of a request, and fails at the deadline as the admin client would. */
  <T> T await(Future<T> result) throws ExecutionException, InterruptedException {
    try {
      return result.get(Math.max(0, end - System.nanoTime()), TimeUnit.NANOSECONDS);
    } catch (java.util.concurrent.TimeoutException late) {
      throw new ExecutionException(new TimeoutException("No response in " + TIMEOUT_S + " s"));
    }
  }

  /** Waits for a request, and returns the protocol's name of its error, or {@code NONE}. */
  String outcome(Future<?> result) throws InterruptedException {
    try {
      await(result);
      return errorName(null);
    } catch (ExecutionException failure) {
      return errorName(failure.getCause());
    }
  }

  /** Returns the protocol's name of an error, which may be null, and logs its message. */
  static String errorName(Throwable error) {
    if (error == null) {
      return Errors.NONE.name();
    }
    System.err.println("A request failed: " + error);
    return Errors.forException(error).name();
  }
}
