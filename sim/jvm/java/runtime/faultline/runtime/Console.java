package faultline.runtime;

/** A program's channel to its deployer. It does not use the simulated network. */
public final class Console {
  private Console() {}

  /** Reports a line, which the deployer gets at the current time. */
  public static void emit(String line) {
    Unit unit = Unit.current();
    unit.effects.line(unit.machine, line);
  }

  /** Returns the number of connections that the caller's process has accepted from itself. */
  public static int loopbacks() {
    return Network.current().loopbacks;
  }

  /** Waits for the deployer's next line. */
  public static String take() throws InterruptedException {
    return Unit.current().takeLine();
  }
}
