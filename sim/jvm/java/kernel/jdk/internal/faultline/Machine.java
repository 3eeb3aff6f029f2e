package jdk.internal.faultline;

/** A place for one process at a time, with its host's clocks and its own directory. */
public final class Machine {
  public final int index;
  public final String name;
  public final Disk disk = new Disk(this);
  public final Stalls stalls = new Stalls();

  /** The process, or null while it is down. */
  public SimulatedProcess process;

  Clock clock = new Clock(0, 0, 0, 0);
  boolean isPaused;

  /** The time by which its timers are late while it is starved of CPU. */
  long starvation;

  /** Creates a machine whose host name is {@code name}. */
  public Machine(int index, String name) {
    this.index = index;
    this.name = name;
  }

  /** Applies the engine's view of the host. */
  public void update(Clock clock, boolean isPaused, long starvation) {
    this.clock = clock;
    this.isPaused = isPaused;
    this.starvation = starvation;
  }

  /** Returns the true time at which one of its threads can run next. It may lie in the past. */
  long due() {
    if (process == null || isPaused) {
      return Scheduler.NEVER;
    }
    if (!process.runnable.isEmpty()) {
      return 0;
    }
    Fiber first = process.timers.first();
    return first == null ? Scheduler.NEVER : clock.trueTime(first.deadline) + starvation;
  }
}
