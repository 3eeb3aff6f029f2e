package faultline.hosted;

import java.util.concurrent.Semaphore;

/**
 * A thread that can block in the middle of Kafka's code. It runs only while the event loop waits
 * for it.
 */
public final class Fiber implements EventLoop.Worker {
  private final EventLoop loop;
  private final Semaphore resumed = new Semaphore(0);
  private final Semaphore parked = new Semaphore(0);
  private long dueNs;
  private boolean isKilled;

  /** Unwinds a killed fiber. */
  private static final class Killed extends Error {
    private static final long serialVersionUID = 1;
  }

  /** Creates a fiber that is due at once, and repeats {@code round} until it is killed. */
  public Fiber(EventLoop loop, EventLoop.Task round) {
    this.loop = loop;
    loop.add(this);
    loop.fibers.add(this);
    var thread = new Thread(() -> repeat(round), "fiber");
    thread.setDaemon(true);
    thread.start();
  }

  private void repeat(EventLoop.Task round) {
    resumed.acquireUninterruptibly();
    try {
      while (!isKilled) {
        round.run();
      }
    } catch (Throwable e) {
      if (!isKilled) {
        loop.abort(e);
      }
    }
    loop.remove(this);
    loop.fibers.remove(this);
    parked.release();
  }

  /** Blocks this fiber, which must be the caller, until a monotonic time or until {@link #wake}. */
  public void park(long untilNs) {
    if (!isKilled) {
      dueNs = untilNs;
      parked.release();
      resumed.acquireUninterruptibly();
    }
    if (isKilled) {
      throw new Killed();
    }
  }

  /** Lets it continue after the current task. */
  public void wake() {
    dueNs = 0;
  }

  /** Unwinds it now, unless it has ended. */
  public void kill() {
    if (loop.fibers.contains(this)) {
      isKilled = true;
      run();
    }
  }

  @Override
  public long dueNs() {
    return dueNs;
  }

  @Override
  public void run() {
    resumed.release();
    parked.acquireUninterruptibly();
  }
}
