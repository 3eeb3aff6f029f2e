package faultline.runtime;

import java.util.ArrayList;
import jdk.internal.faultline.Fiber;
import jdk.internal.faultline.Scheduler;

/** The threads that wait for one thing to change. */
final class Waiters {
  private final ArrayList<Fiber> fibers = new ArrayList<>(2);

  /** Waits for a change, an interrupt or the deadline. */
  void await(long deadline) {
    Fiber self = Scheduler.fiber();
    fibers.add(self);
    Scheduler.block(deadline);
    fibers.remove(self);
  }

  void wake() {
    for (int i = 0; i < fibers.size(); i++) {
      Scheduler.wake(fibers.get(i));
    }
  }

  void clear() {
    fibers.clear();
  }
}
