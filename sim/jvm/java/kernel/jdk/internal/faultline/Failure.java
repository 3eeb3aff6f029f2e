package jdk.internal.faultline;

import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.PrintStream;

/** Ends the JVM when a run cannot continue faithfully. The engine then gives no verdict. */
public final class Failure {
  private static final int STATUS = 3;

  private Failure() {}

  /** Prints the reason with a stack trace, and halts. The result only lets a caller throw. */
  public static Error abort(String reason, Throwable cause) {
    Fiber fiber = Scheduler.isSimulated() ? Scheduler.current : null;
    Scheduler.carrier = null;

    PrintStream errors = new PrintStream(new FileOutputStream(FileDescriptor.err));
    errors.println(reason);
    if (fiber != null) {
      errors.println("in thread " + fiber.thread.getName() + " of " + fiber.process.machine.name);
    }
    if (cause != null) {
      cause.printStackTrace(errors);
    }
    errors.flush();
    Runtime.getRuntime().halt(STATUS);
    return new AssertionError(reason);
  }
}
