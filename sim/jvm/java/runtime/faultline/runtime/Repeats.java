package faultline.runtime;

import java.util.Arrays;
import jdk.internal.faultline.Scheduler;

/**
 * Recognises a client that retries without a backoff, by the equal responses that it gets. Such a
 * loop can make ten thousand rounds a second for a whole outage, and each would be simulated.
 */
final class Repeats {
  /** The time by which each further equal response is late. */
  static final long DELAY = 20 * Scheduler.MILLISECOND;

  /** The number of equal responses in a row that make a loop, if they arrive within the window. */
  private static final int LIMIT = 200;

  private static final long WINDOW = 1_000 * Scheduler.MILLISECOND;

  /** A response begins with its length and its request's number, in Kafka and in ZooKeeper. */
  private static final int HEADER = 8;

  /** The last few different responses, since a round may have several requests. */
  private final byte[][] recent = new byte[4][];

  private int next;
  private int count;
  private long since;
  private long last;

  /** Adds a response, and returns whether it continues a loop. */
  boolean isLoop(byte[] bytes) {
    long now = Scheduler.now();
    boolean hasPaused = now - last > 2 * DELAY;
    last = now;
    if (!isRepeated(bytes)) {
      recent[next] = bytes;
      next = (next + 1) % recent.length;
      count = 0;
    } else if (hasPaused || count < LIMIT && now - since > WINDOW) {
      count = 0;
    }

    if (count == 0) {
      since = now;
    }
    count = Math.min(count + 1, LIMIT);
    return count == LIMIT;
  }

  private boolean isRepeated(byte[] bytes) {
    for (byte[] other : recent) {
      if (other != null
          && other.length == bytes.length
          && bytes.length > HEADER
          && Arrays.equals(bytes, HEADER, bytes.length, other, HEADER, other.length)) {
        return true;
      }
    }
    return false;
  }
}
