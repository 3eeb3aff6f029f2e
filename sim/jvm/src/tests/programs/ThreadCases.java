import java.nio.channels.Selector;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.Timer;
import java.util.TimerTask;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;

/** The programs of {@code threads.rs}. */
final class ThreadCases {
  private static int count;

  private ThreadCases() {}

  private static synchronized void increment() throws InterruptedException {
    int before = count;
    Thread.sleep(1);
    count = before + 1;
  }

  private static void inThreads(int number, Case.Body body) throws InterruptedException {
    List<Thread> threads = new ArrayList<>();
    for (int i = 0; i < number; i++) {
      threads.add(Case.start(body));
    }
    for (Thread thread : threads) {
      thread.join();
    }
  }

  static void exclusion() throws Exception {
    inThreads(
        20,
        () -> {
          increment();
          synchronized (ThreadCases.class) {
            int before = count;
            increment();
            Thread.sleep(1);
            count = before + 1;
          }
        });
    Case.say("count " + count);
  }

  static void waiting() throws Exception {
    Object lock = new Object();
    Thread main = Thread.currentThread();
    synchronized (lock) {
      Case.start(
          () -> {
            synchronized (lock) {
              lock.notify();
            }
          });
      lock.wait();
      Case.say("notified");

      long start = System.nanoTime();
      lock.wait(500);
      Case.say("timed out after " + (System.nanoTime() - start) / 1_000_000);

      Case.start(main::interrupt);
      try {
        lock.wait();
      } catch (InterruptedException expected) {
        Case.say(Thread.holdsLock(lock) ? "interrupted" : "lost the monitor");
      }
    }
    try {
      lock.notifyAll();
    } catch (IllegalMonitorStateException expected) {
      Case.say("not owner");
    }
  }

  static void blockingInMap() throws Exception {
    ConcurrentHashMap<String, String> map = new ConcurrentHashMap<>();
    Case.start(
        () ->
            map.computeIfAbsent(
                "key",
                unused -> {
                  LockSupport.parkNanos(1_000_000_000);
                  return "first";
                }));
    Thread.sleep(1);
    Case.say(map.computeIfAbsent("key", unused -> "second") + " " + map.get("key"));
  }

  static void executors() throws Exception {
    Timer timer = new Timer(true);
    timer.schedule(
        new TimerTask() {
          @Override
          public void run() {
            Case.say("timer");
          }
        },
        2_000);
    try (var executor = Executors.newSingleThreadScheduledExecutor()) {
      executor.schedule(() -> Case.say("scheduled"), 1, TimeUnit.SECONDS);
      var future = new CompletableFuture<String>().orTimeout(3, TimeUnit.SECONDS);
      Case.say(future.exceptionallyAsync(unused -> "future timed out").get());
    }
  }

  private static AtomicBoolean setSoon() {
    AtomicBoolean flag = new AtomicBoolean();
    Case.start(
        () -> {
          Thread.sleep(3);
          flag.set(true);
        });
    return flag;
  }

  static void spinning() throws Exception {
    for (long end = System.nanoTime() + 50_000_000_000L; System.nanoTime() < end; ) {
      Thread.onSpinWait();
    }
    Case.say("clock");

    for (AtomicBoolean flag = setSoon(); !flag.get(); ) {
      Thread.yield();
    }
    Case.say("yield");

    try (Selector selector = Selector.open()) {
      for (AtomicBoolean flag = setSoon(); !flag.get(); ) {
        selector.selectNow();
      }
    }
    Case.say("selector");

    AtomicBoolean flag = setSoon();
    Semaphore ping = new Semaphore(0);
    Semaphore pong = new Semaphore(0);
    Case.start(() -> bounce(ping, pong, flag));
    bounce(pong, ping, flag);
    Case.say("ping-pong");
  }

  private static void bounce(Semaphore in, Semaphore out, AtomicBoolean end) throws Exception {
    while (!end.get()) {
      out.release();
      in.acquire();
      in.drainPermits();
    }
    out.release();
  }

  static void race() throws Exception {
    StringBuilder order = new StringBuilder();
    inThreads(
        5,
        () -> {
          for (int i = 0; i < 3; i++) {
            order.append(Thread.currentThread().getName().substring("Thread-".length()));
            Thread.sleep(10);
          }
        });
    Case.say(order);
    Case.say(randomValues() + Set.of("a", "b", "c", "d") + new Object().hashCode());
  }

  private static String randomValues() {
    long local = ThreadLocalRandom.current().nextLong();
    return UUID.randomUUID() + " " + new Random().nextLong() + " " + Math.random() + " " + local;
  }

  static void draws() throws Exception {
    Case.start(
        () -> {
          Thread.sleep(10);
          Case.say(randomValues());
        });
    inThreads(Integer.parseInt(Case.arguments[0]), ThreadCases::randomValues);
  }

  /** Reports a value that depends on the earlier runs of the JVM. */
  static void leak() throws Exception {
    Case.say(java.lang.management.ManagementFactory.getRuntimeMXBean().getUptime());
    Thread.sleep(1_000);
  }
}
