package jdk.internal.faultline;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Properties;
import jdk.internal.misc.Signal;

/** The hooks for the state and the end of a process. */
public final class Processes {
  /** The heap that every process believes it has, in bytes. */
  private static final long HEAP = 1L << 30;

  private Processes() {}

  /** Ends the caller's process at once. */
  public static void halt(Runtime runtime, int status) {
    Incidents.exiting(status);
    stop(status);
  }

  private static void stop(int status) {
    Scheduler.process().haltStatus = status;
    blockForever();
  }

  /** Runs the shutdown hooks, and ends the caller's process. A second caller waits for that. */
  public static void exit(Runtime runtime, int status) {
    if (!Scheduler.process().isShuttingDown) {
      Incidents.exiting(status);
    }
    shutDown(status);
  }

  /** Like {@link #exit}, for an end that the program has not asked for. */
  static void shutDown(int status) {
    SimulatedProcess process = Scheduler.process();
    if (process.isShuttingDown) {
      blockForever();
    }
    process.isShuttingDown = true;

    ArrayList<Thread> hooks = new ArrayList<>(process.shutdownHooks);
    hooks.forEach(Thread::start);
    for (Thread hook : hooks) {
      while (hook.isAlive()) {
        try {
          hook.join();
        } catch (InterruptedException ignored) {
          // The JDK keeps waiting too.
        }
      }
    }
    stop(status);
  }

  private static void blockForever() {
    while (true) {
      Scheduler.block(Scheduler.NEVER);
    }
  }

  /** Registers a shutdown hook. */
  public static void addShutdownHook(Runtime runtime, Thread hook) {
    hooks().add(hook);
  }

  /** Removes a shutdown hook. */
  public static boolean removeShutdownHook(Runtime runtime, Thread hook) {
    return hooks().remove(hook);
  }

  private static ArrayList<Thread> hooks() {
    SimulatedProcess process = Scheduler.process();
    if (process.isShuttingDown) {
      throw new IllegalStateException("Shutdown in progress");
    }
    return process.shutdownHooks;
  }

  /** Ignores a signal handler. SIGTERM always runs the shutdown hooks. */
  public static Signal.Handler handle(Signal signal, Signal.Handler handler) {
    return Signal.Handler.SIG_DFL;
  }

  /** Refuses to start a real process, which would run in real time. */
  public static Process start(ProcessBuilder builder) throws IOException {
    throw new IOException("a simulated process cannot start a real one");
  }

  /** Sets the handler of the process's uncaught exceptions. */
  public static void setDefaultUncaughtExceptionHandler(Thread.UncaughtExceptionHandler handler) {
    Scheduler.process().defaultHandler = handler;
  }

  /** Returns the handler of the process's uncaught exceptions. */
  public static Thread.UncaughtExceptionHandler getDefaultUncaughtExceptionHandler() {
    return Scheduler.process().defaultHandler;
  }

  /** Returns the system properties. */
  public static Properties getProperties() {
    return Scheduler.process().properties;
  }

  /** Returns a system property. */
  public static String getProperty(String key) {
    return getProperties().getProperty(key);
  }

  /** Returns a system property, or a default. */
  public static String getProperty(String key, String otherwise) {
    return getProperties().getProperty(key, otherwise);
  }

  /** Sets a system property. */
  public static String setProperty(String key, String value) {
    return (String) getProperties().setProperty(key, value);
  }

  /** Removes a system property. */
  public static String clearProperty(String key) {
    return (String) getProperties().remove(key);
  }

  /** Replaces each of the sizes of the heap that {@link Runtime} reports. */
  public static long heapSize(Runtime runtime) {
    return HEAP;
  }
}
