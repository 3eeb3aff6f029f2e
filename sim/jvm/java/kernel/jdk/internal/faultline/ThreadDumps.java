package jdk.internal.faultline;

/** Describes what the threads of a process wait for. It runs between turns, and changes nothing. */
public final class ThreadDumps {
  private ThreadDumps() {}

  /** Returns a paragraph for each thread of a machine's process; none while that is down. */
  public static String of(Machine machine) {
    StringBuilder text = new StringBuilder();
    if (machine.process == null) {
      return "";
    }
    for (Fiber fiber : machine.process.fibers) {
      if (!fiber.isDone) {
        StackTraceElement[] stack = fiber.getStackTrace();
        text.append(fiber.thread.getName()).append(' ').append(state(fiber, stack)).append('\n');
        text.append(Incidents.frames(stack)).append('\n');
      }
    }
    return text.toString();
  }

  private static String state(Fiber fiber, StackTraceElement[] stack) {
    if (!fiber.isBlocked) {
      return "can run";
    }
    Fiber owner = Deadlocks.awaitedOwner(fiber);
    if (owner != null) {
      return "waits for a lock of ".concat(owner.thread.getName());
    }
    for (StackTraceElement frame : stack) {
      if (frame.getClassName().equals(Disk.class.getName())) {
        return "waits for the disk";
      }
    }
    return "waits";
  }
}
