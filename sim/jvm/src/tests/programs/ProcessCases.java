import faultline.runtime.Console;
import faultline.runtime.Logs;
import java.lang.management.ManagementFactory;
import java.lang.ref.Cleaner;
import java.util.EnumSet;
import java.util.UUID;
import javax.management.MBeanServer;
import javax.management.ObjectName;

/** The programs of {@code processes.rs}. */
final class ProcessCases {
  private static int count;

  private ProcessCases() {}

  private enum Kind {
    ONLY;

    int uses;
  }

  private static final class Broken {
    static final int VALUE = Integer.parseInt("no number");
  }

  static void state() throws Exception {
    MBeanServer beans = ManagementFactory.getPlatformMBeanServer();
    ObjectName name = new ObjectName("test:type=Bean");
    final String before =
        "property " + System.setProperty("key", "value") + " bean " + beans.isRegistered(name);
    beans.registerMBean(new Object(), name);
    count++;
    Kind.valueOf("ONLY").uses++;
    Thread.sleep(1_000);
    int uses = EnumSet.allOf(Kind.class).iterator().next().uses;
    Case.say("count " + count + " uses " + (uses == Kind.ONLY.uses ? uses : -1) + " " + before);
  }

  static void initialiser() {
    for (int i = 0; i < 2; i++) {
      try {
        Case.say(Broken.VALUE);
      } catch (LinkageError error) {
        Case.say(error.getClass().getSimpleName());
      }
    }
  }

  static void server() throws Exception {
    Case.Body hook =
        () -> {
          Thread.sleep(2_000);
          Case.say("hook");
        };
    Runtime.getRuntime().addShutdownHook(new Thread(() -> Case.sayError(hook)));
    try {
      Thread.sleep(5_000);
    } finally {
      Case.say("finally");
    }
  }

  static void failing() {
    Case.start(
        () -> {
          Thread.sleep(1_000);
          Case.say("worker");
        });
    throw new IllegalStateException();
  }

  static void subprocess() {
    Case.sayError(() -> new ProcessBuilder("true").start());
  }

  /** Lets the JDK's cleaner, which is a real thread, run code of the program. */
  static void realThread() throws Exception {
    Cleaner.create().register(new Object(), () -> Case.say("cleaned"));
    for (int i = 0; i < 1_000; i++) {
      System.gc();
      Thread.sleep(10);
    }
  }

  static void echo() throws Exception {
    Case.say(Console.take());
  }

  static void logging() throws Exception {
    Object lock = new Object();
    synchronized (lock) {
      Case.start(
          () -> {
            synchronized (lock) {
              Case.say("entered");
            }
          });
      Thread.sleep(2_000);
    }
    for (String logger : new String[] {"a.b.C", "a.bc"}) {
      if (Logs.isWanted(logger, Logs.TRACE)) {
        Logs.write(logger, Logs.TRACE, () -> UUID.randomUUID().toString(), null);
      }
    }
    Case.say(UUID.randomUUID());
  }
}
