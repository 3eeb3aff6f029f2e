package jdk.internal.faultline;

import jdk.internal.misc.VM;

/** The hooks for clocks. A real thread sees the real ones. */
public final class Clocks {
  private static final long SECOND = 1_000_000_000;

  /** The uptime that {@code nanoTime} adds, since programs take 0 for "never". */
  private static final long UPTIME = 1_000 * SECOND;

  private Clocks() {}

  /** Replaces {@link System#nanoTime} in the JDK. */
  public static long nanoTime() {
    return Scheduler.isSimulated() ? Scheduler.monotonic + UPTIME : System.nanoTime();
  }

  /** Replaces {@link System#currentTimeMillis} in the JDK. */
  public static long currentTimeMillis() {
    return Scheduler.isSimulated() ? wall() / Scheduler.MILLISECOND : System.currentTimeMillis();
  }

  /** Replaces the source of {@code Instant.now}. */
  public static long getNanoTimeAdjustment(long seconds) {
    if (!Scheduler.isSimulated()) {
      return VM.getNanoTimeAdjustment(seconds);
    }
    return wall() - seconds * SECOND;
  }

  /** Replaces {@link System#nanoTime} in an application, which may spin on it. */
  public static long pollNanoTime() {
    charge();
    return nanoTime();
  }

  /** Replaces {@link System#currentTimeMillis} in an application, which may spin on it. */
  public static long pollCurrentTimeMillis() {
    charge();
    return currentTimeMillis();
  }

  private static long wall() {
    return Math.max(0, Scheduler.monotonic + Scheduler.current.process.machine.clock.wallOffset());
  }

  private static void charge() {
    if (!Scheduler.isSimulated()) {
      return;
    }
    Fiber self = Scheduler.current;
    if (!self.isLogging && ++self.clockReads >= self.spin.limit() && Scheduler.isInProcess()) {
      self.clockReads = 0;
      Scheduler.delay(self.spin.charge());
    }
  }
}
