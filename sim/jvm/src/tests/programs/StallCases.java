import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.ReentrantLock;

/** The programs of {@code stalls.rs}. Each counter but the last loses updates in a race. */
final class StallCases {
  private static final int ROUNDS = 200;

  private final ConcurrentHashMap<String, Integer> map = new ConcurrentHashMap<>();
  private final ReentrantLock lock = new ReentrantLock();
  private volatile int shared;
  private int guarded;
  private int locked;

  private StallCases() {}

  private void field() {
    int before = shared;
    shared = before + 1;
  }

  private synchronized int read() {
    return guarded;
  }

  private synchronized void write(int value) {
    guarded = value;
  }

  private void library() {
    int before = map.getOrDefault("", 0);
    map.put("", before + 1);
  }

  private void sound() {
    lock.lock();
    int before = locked;
    map.containsKey("");
    locked = before + 1;
    lock.unlock();
  }

  private void count() throws InterruptedException {
    for (int i = 0; i < ROUNDS; i++) {
      Thread.sleep(5);
      field();
      write(read() + 1);
      library();
      sound();
    }
  }

  static void counters() throws Exception {
    StallCases counters = new StallCases();
    Thread other = Case.start(counters::count);
    counters.count();
    other.join();

    String[] names = {"field", "monitor", "library", "sound"};
    int[] counts = {counters.shared, counters.guarded, counters.map.get(""), counters.locked};
    for (int i = 0; i < names.length; i++) {
      if (counts[i] != 2 * ROUNDS) {
        Case.say(names[i]);
      }
    }
  }
}
