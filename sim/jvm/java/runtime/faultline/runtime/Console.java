package faultline.runtime;

/** A program's channel to its deployer. It does not use the simulated network. */
public final class Console {
  private Console() {}

  /** Reports a line, which the deployer gets at the current time. */
  public static void emit(String line) {
    Unit unit = Unit.current();
    unit.effects.line(unit.machine, line);
  }

  /**
   * Returns whether a connection of the caller's process to itself has begun with this data, since
   * the last such call. A wrong answer of DNS can lead one to another process.
   */
  public static boolean hasReachedItself(byte[] data) {
    return Network.current().loopbackOpenings.remove(Network.opening(data));
  }

  /** Waits for the deployer's next line. */
  public static String take() throws InterruptedException {
    return Unit.current().takeLine();
  }
}
