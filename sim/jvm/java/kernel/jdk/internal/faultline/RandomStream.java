package jdk.internal.faultline;

/** A seeded stream of random numbers (SplitMix64). */
final class RandomStream {
  private static final long GAMMA = 0x9E3779B97F4A7C15L;

  private long state;

  RandomStream(long key) {
    state = key;
  }

  /** Returns a hash of two numbers, from which a further key or a single choice is taken. */
  static long mix(long key, long value) {
    long bits = key + (value + 1) * GAMMA;
    bits = (bits ^ bits >>> 30) * 0xBF58476D1CE4E5B9L;
    bits = (bits ^ bits >>> 27) * 0x94D049BB133111EBL;
    return bits ^ bits >>> 31;
  }

  long next() {
    state += GAMMA;
    return mix(state, 0);
  }

  long below(long bound) {
    return (next() >>> 1) % bound;
  }
}
