package faultline.deployer;

/** A program that does nothing. */
public final class Idle {
  private Idle() {}

  /** Waits forever. */
  public static void main(String[] arguments) throws InterruptedException {
    Thread.sleep(Long.MAX_VALUE);
  }
}
