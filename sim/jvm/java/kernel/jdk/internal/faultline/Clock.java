package jdk.internal.faultline;

/**
 * A host's clocks as a function of true time, as the engine has stated it. Times are in
 * nanoseconds.
 *
 * @param since the true time from which the formula holds
 * @param start the monotonic clock at that time
 * @param driftPpb the drift since then, in parts per billion
 * @param wallOffset the wall clock minus the monotonic clock
 */
public record Clock(long since, long start, int driftPpb, long wallOffset) {
  private static final long BILLION = 1_000_000_000;

  long monotonic(long trueTime) {
    long passed = trueTime - since;
    long drift = passed / BILLION * driftPpb + Math.floorDiv(passed % BILLION * driftPpb, BILLION);
    return start + passed + drift;
  }

  /** Returns a true time at which the monotonic clock has just reached a value. */
  long trueTime(long monotonic) {
    if (driftPpb == 0) {
      return since + monotonic - start;
    }
    double estimate = (monotonic - start) * (BILLION / (double) (BILLION + driftPpb));
    if (estimate > Scheduler.FAR) {
      return Scheduler.FAR;
    }
    long time = since + Math.max(0, (long) estimate);
    for (long step = 1; monotonic(time) < monotonic; step *= 2) {
      time += step;
    }
    return time;
  }
}
