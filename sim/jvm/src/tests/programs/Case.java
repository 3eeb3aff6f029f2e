import faultline.runtime.Console;
import java.lang.reflect.InvocationTargetException;
import java.util.Arrays;

/** Runs one test program: {@code Case CLASS METHOD ARGUMENT...}. */
public final class Case {
  /** The arguments after the method. */
  static String[] arguments;

  private Case() {}

  /** Code that may throw. */
  interface Body {
    void run() throws Exception;
  }

  /** Calls the method. */
  public static void main(String[] words) throws Throwable {
    arguments = Arrays.copyOfRange(words, 2, words.length);
    try {
      Class.forName(words[0]).getDeclaredMethod(words[1]).invoke(null);
    } catch (InvocationTargetException error) {
      throw error.getCause();
    }
  }

  static void say(Object line) {
    Console.emit(String.valueOf(line));
  }

  /** Starts a thread, which reports any exception. */
  static Thread start(Body body) {
    Thread thread = new Thread(() -> sayError(body));
    thread.start();
    return thread;
  }

  /** Runs code, and reports the message of its exception. */
  static void sayError(Body body) {
    try {
      body.run();
    } catch (Exception error) {
      say(error.getMessage());
    }
  }
}
