package faultline.deployer.clients;

import faultline.runtime.Console;

/** Precedes an application until the deployer reports that its topics exist. */
public final class AwaitTopics {
  private AwaitTopics() {}

  /** Returns at the command {@code begin}. The deployer repeats any earlier one after it. */
  public static void main(String[] arguments) throws InterruptedException {
    String command = Console.take();
    while (!command.equals("begin")) {
      command = Console.take();
    }
  }
}
