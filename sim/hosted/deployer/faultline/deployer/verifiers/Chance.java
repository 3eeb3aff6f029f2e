package faultline.deployer.verifiers;

import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.ThreadLocalRandom;

/** Random choices. They also depend on the time, so that seeds with the same warm-up differ. */
final class Chance {
  private Chance() {}

  private static SplittableRandom random() {
    return new SplittableRandom(ThreadLocalRandom.current().nextLong() ^ System.nanoTime());
  }

  static int below(int bound) {
    return random().nextInt(bound);
  }

  static boolean oneIn(int count) {
    return below(count) == 0;
  }

  /** Returns a number in a range, of which each order of magnitude is equally likely. */
  static int between(int low, int high) {
    return (int) (low * StrictMath.pow((double) high / low, random().nextDouble()));
  }

  static <T> T among(List<T> values) {
    return values.get(below(values.size()));
  }

  @SafeVarargs
  static <T> T of(T... values) {
    return values[below(values.length)];
  }
}
