import faultline.runtime.Logs;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;

/** The programs of {@code incidents.rs}. */
final class IncidentCases {
  private static final Object MONITOR = new Object();
  private static final ReentrantLock LOCK = new ReentrantLock();

  private IncidentCases() {}

  static void failing() throws Exception {
    Runnable body =
        () -> {
          throw new IllegalStateException("boom");
        };
    new Thread(body, "worker").start();
    Thread.sleep(1_000);
    Runtime.getRuntime().halt(2);
  }

  static void closedByLock() throws Exception {
    Case.start(() -> lockFirst(1_000)).setName("other");
    monitorFirst(2_000, LOCK::lock);
  }

  static void closedByMonitor() throws Exception {
    Case.start(() -> lockFirst(2_000)).setName("other");
    monitorFirst(1_000, LOCK::lock);
  }

  static void timedCycle() throws Exception {
    Case.start(() -> lockFirst(2_000));
    monitorFirst(1_000, () -> LOCK.tryLock(5, TimeUnit.SECONDS));
  }

  private static void monitorFirst(long millis, Case.Body takeLock) throws Exception {
    synchronized (MONITOR) {
      Thread.sleep(millis);
      takeLock.run();
    }
  }

  private static void lockFirst(long millis) throws Exception {
    LOCK.lock();
    Thread.sleep(millis);
    synchronized (MONITOR) {
      LOCK.unlock();
    }
  }

  static void logging() throws Exception {
    for (int i = 0; i < 15; i++) {
      String message = "error " + i;
      if (Logs.isWanted("a.B", Logs.ERROR)) {
        Logs.write("a.B", Logs.ERROR, () -> message, null);
      }
      Thread.sleep(100);
    }
  }
}
