package faultline.deployer.mirrors;

import java.lang.reflect.InvocationTargetException;
import java.util.Arrays;

/** Starts programs by name, since a release need not have their classes. */
final class Programs {
  private Programs() {}

  /** Calls a main class with its arguments in this process. */
  static void run(String[] command) throws Throwable {
    Object arguments = Arrays.copyOfRange(command, 1, command.length);
    try {
      Class.forName(command[0]).getMethod("main", String[].class).invoke(null, arguments);
    } catch (InvocationTargetException error) {
      throw error.getCause();
    }
  }
}
