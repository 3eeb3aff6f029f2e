package faultline.runtime;

/**
 * Keeps the heap near the size of its live objects. Left alone, the serial collector grows its old
 * generation up to the maximum before it collects it, and a campaign would take gigabytes.
 */
final class Heap {
  /** The bytes in use below which a full collection is not worth its time. */
  private static final long FLOOR = 512L << 20;

  /** The number of requests between two looks at the heap, which take a lock in the JVM. */
  private static final int INTERVAL = 1_024;

  private long limit = FLOOR;
  private int requests;

  /** Counts a request, and collects all garbage if there may be much of it. */
  void afterRequest() {
    if (++requests % INTERVAL == 0 && used() > limit) {
      System.gc();
      limit = Math.max(FLOOR, 2 * used());
    }
  }

  private static long used() {
    Runtime runtime = Runtime.getRuntime();
    return runtime.totalMemory() - runtime.freeMemory();
  }
}
