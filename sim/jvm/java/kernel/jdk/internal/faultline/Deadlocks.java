package jdk.internal.faultline;

import java.util.ArrayList;
import java.util.concurrent.locks.AbstractOwnableSynchronizer;
import java.util.concurrent.locks.LockSupport;
import jdk.internal.misc.Unsafe;

/**
 * Finds threads that wait for each other's monitors and exclusive locks without a timeout, as
 * {@code ThreadMXBean.findDeadlockedThreads} does.
 */
final class Deadlocks {
  private Deadlocks() {}

  /** Reports the cycle that the calling thread closes by the wait that it is about to begin. */
  static void check(Fiber self) {
    Fiber owner = self.isLogging ? null : awaitedOwner(self);
    if (owner == null) {
      return;
    }

    ArrayList<Fiber> cycle = new ArrayList<>();
    cycle.add(self);
    // A chain may also lead into an older cycle, which has been reported.
    while (owner != null && waitsForever(owner) && !cycle.contains(owner)) {
      cycle.add(owner);
      owner = awaitedOwner(owner);
    }
    if (owner == self) {
      Incidents.report(Incidents.DEADLOCK, () -> names(cycle), () -> stacks(cycle));
    }
  }

  private static boolean waitsForever(Fiber fiber) {
    return fiber.isBlocked && fiber.timerIndex < 0;
  }

  /** Returns the thread that has the lock which a thread waits for, or null. */
  static Fiber awaitedOwner(Fiber fiber) {
    if (fiber.wanted != null) {
      return fiber.process.monitors.holder(fiber.wanted);
    }
    Object blocker = fiber.isParked ? LockSupport.getBlocker(fiber.thread) : null;
    if (!(blocker instanceof AbstractOwnableSynchronizer)) {
      return null;
    }

    // Only subclasses can ask for the owner.
    Unsafe unsafe = Unsafe.getUnsafe();
    long field =
        unsafe.objectFieldOffset(AbstractOwnableSynchronizer.class, "exclusiveOwnerThread");
    return unsafe.getReference(blocker, field) instanceof Thread owner
        ? Threads.fiberOf(owner)
        : null;
  }

  private static String names(ArrayList<Fiber> cycle) {
    ArrayList<String> names = new ArrayList<>();
    for (Fiber fiber : cycle) {
      names.add(fiber.thread.getName());
    }
    return String.join(", ", names);
  }

  private static String stacks(ArrayList<Fiber> cycle) {
    StringBuilder text = new StringBuilder();
    for (int i = 0; i < cycle.size(); i++) {
      Fiber fiber = cycle.get(i);
      text.append(fiber.thread.getName()).append(" waits for a lock of ");
      text.append(cycle.get((i + 1) % cycle.size()).thread.getName()).append('\n');
      text.append(
          Incidents.frames(i == 0 ? new Throwable().getStackTrace() : fiber.getStackTrace()));
    }
    return text.toString();
  }
}
