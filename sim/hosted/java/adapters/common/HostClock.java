package faultline.adapter;

import java.util.function.Supplier;
import org.apache.kafka.common.utils.Time;

/** The two clocks of a simulated host. They move only when they are set. */
public final class HostClock implements Time {
  private long monotonicNs;
  private long wallNs;

  /** Sets the monotonic clock, and the wall clock in nanoseconds since 1970. */
  public void set(long monotonicNs, long wallNs) {
    this.monotonicNs = monotonicNs;
    this.wallNs = wallNs;
  }

  @Override
  public long nanoseconds() {
    return monotonicNs;
  }

  @Override
  public long milliseconds() {
    return wallNs / 1_000_000;
  }

  @Override
  public void sleep(long ms) {
    throw new UnsupportedOperationException("the only thread must not sleep");
  }

  @Override
  public void waitObject(Object monitor, Supplier<Boolean> condition, long deadlineMs) {
    throw new UnsupportedOperationException("the only thread must not wait");
  }
}
