package jdk.internal.faultline;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Objects;

/**
 * The hooks for {@code synchronized}, {@code wait} and {@code notify}.
 *
 * <p>A monitor belongs to a process, even if its object is a class that all processes share. Only a
 * thread that has left the carrier can hold one against the running thread, so objects need no
 * state, and entering usually costs one check.
 */
public final class Monitors {
  private Monitors() {}

  /** The threads of a process that are involved with monitors while they do not run. */
  static final class Table {
    private final ArrayList<Fiber> holders = new ArrayList<>();
    private final ArrayList<Fiber> contenders = new ArrayList<>();
    private final ArrayList<Fiber> waiters = new ArrayList<>();

    void resumes(Fiber fiber) {
      if (fiber.holdsAny()) {
        holders.remove(fiber);
      }
    }

    void leaves(Fiber fiber) {
      if (fiber.holdsAny()) {
        holders.add(fiber);
      }
    }

    void clear() {
      holders.clear();
      contenders.clear();
      waiters.clear();
    }

    /** Returns the thread that holds a monitor, or null. */
    Fiber holder(Object lock) {
      // No thread runs during a thread dump.
      Fiber running = Scheduler.current;
      return running != null && running.holds(lock) ? running : otherHolder(lock);
    }

    private Fiber otherHolder(Object lock) {
      for (int i = 0; i < holders.size(); i++) {
        if (holders.get(i).holds(lock)) {
          return holders.get(i);
        }
      }
      return null;
    }

    private void acquire(Fiber self, Object lock) {
      while (otherHolder(lock) != null) {
        self.wanted = lock;
        contenders.add(self);
        Deadlocks.check(self);
        Scheduler.block(Scheduler.NEVER);
        contenders.remove(self);
        self.wanted = null;
      }
    }

    private void offer(Object lock) {
      for (Fiber contender : contenders) {
        if (contender.wanted == lock) {
          Scheduler.wake(contender);
        }
      }
    }
  }

  /** Enters a monitor. */
  public static void enter(Object lock) {
    if (!Scheduler.isSimulated()) {
      return;
    }
    Objects.requireNonNull(lock);
    Fiber self = Scheduler.current;
    Table table = self.process.monitors;
    if (!table.holders.isEmpty() && !self.isLogging) {
      table.acquire(self, lock);
    }
    if (self.depth == self.held.length) {
      self.held = Arrays.copyOf(self.held, self.depth * 2);
    }
    self.held[self.depth++] = lock;
  }

  /** Exits the innermost monitor, which compilers always pass here. */
  public static void exit(Object lock) {
    exit();
  }

  /** Exits the innermost monitor. */
  public static void exit() {
    if (!Scheduler.isSimulated()) {
      return;
    }
    Fiber self = Scheduler.current;
    Object lock = self.held[--self.depth];
    self.held[self.depth] = null;
    Table table = self.process.monitors;
    if (!table.contenders.isEmpty() && !self.isLogging && !self.holds(lock)) {
      table.offer(lock);
    }
  }

  /** Replaces {@link Thread#holdsLock}. */
  public static boolean holdsLock(Object lock) {
    return Scheduler.fiber().holds(lock);
  }

  /** Replaces {@link Object#wait()}. */
  public static void await(Object lock) throws InterruptedException {
    await(lock, 0);
  }

  /** Replaces {@link Object#wait(long, int)}. */
  public static void await(Object lock, long millis, int nanos) throws InterruptedException {
    await(lock, nanos > 0 && millis < Long.MAX_VALUE ? millis + 1 : millis);
  }

  /** Replaces {@link Object#wait(long)}. */
  public static void await(Object lock, long millis) throws InterruptedException {
    if (millis < 0) {
      throw new IllegalArgumentException("timeout value is negative");
    }
    Fiber self = owner(lock);
    Threads.checkInterrupt();

    Table table = self.process.monitors;
    self.released = lock;
    self.isNotified = false;
    table.waiters.add(self);
    table.offer(lock);
    long deadline = Scheduler.afterMillis(millis);
    while (!self.isNotified && !Scheduler.hasPassed(deadline) && !self.thread.isInterrupted()) {
      Scheduler.block(deadline);
    }

    table.waiters.remove(self);
    table.acquire(self, lock);
    self.released = null;
    // A thread that was both notified and interrupted must not swallow the notification.
    if (!self.isNotified) {
      Threads.checkInterrupt();
    }
  }

  /** Replaces {@link Object#notify}. It wakes the longest waiter, as HotSpot does. */
  public static void signal(Object lock) {
    notifyWaiters(lock, false);
  }

  /** Replaces {@link Object#notifyAll}. */
  public static void signalAll(Object lock) {
    notifyWaiters(lock, true);
  }

  private static void notifyWaiters(Object lock, boolean all) {
    for (Fiber waiter : owner(lock).process.monitors.waiters) {
      if (waiter.released == lock && !waiter.isNotified) {
        waiter.isNotified = true;
        Scheduler.wake(waiter);
        if (!all) {
          return;
        }
      }
    }
  }

  private static Fiber owner(Object lock) {
    Fiber self = Scheduler.fiber();
    if (!self.holds(Objects.requireNonNull(lock))) {
      throw new IllegalMonitorStateException("current thread is not owner");
    }
    return self;
  }
}
