package faultline.runtime;

import java.net.InetSocketAddress;
import java.net.SocketTimeoutException;
import java.util.ArrayList;
import jdk.internal.faultline.Scheduler;

/** A listener or a connection, for which threads and selectors can wait. */
abstract class Endpoint {
  final ArrayList<VirtualSelector> selectors = new ArrayList<>(1);

  /** Null until it is bound. */
  InetSocketAddress local;

  boolean isClosed;

  private final Waiters waiters = new Waiters();

  /** Returns the operations of {@code SelectionKey} that would not block. */
  abstract int readyOps();

  abstract void close();

  final void changed() {
    waiters.wake();
    for (int i = 0; i < selectors.size(); i++) {
      selectors.get(i).poke();
    }
  }

  /** Waits for a change. Callers loop. */
  final void await(long deadline) throws SocketTimeoutException {
    if (Scheduler.hasPassed(deadline)) {
      throw new SocketTimeoutException("timed out");
    }
    waiters.await(deadline);
  }
}
