package faultline.hosted;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import org.apache.kafka.common.config.ConfigException;

/** Tells an exception of Kafka's from a failure of the harness or of its surroundings. */
final class Failures {
  private Failures() {}

  /** Returns whether a real server could have thrown this too. */
  static boolean isKafkas(Throwable thrown) {
    Throwable root = rootOf(thrown);
    // No disk error is simulated, so one is the real disk's.
    if (root instanceof LinkageError
        || root instanceof ReflectiveOperationException
        || root instanceof OutOfMemoryError
        || root instanceof InternalError
        || root instanceof IOException
        || root instanceof ConfigException) {
      return false;
    }
    return !isFromHarness(root);
  }

  /** Returns whether an exception that Kafka has caught shows a faulty class or harness. */
  static boolean spoilsRun(Throwable caught) {
    Throwable root = rootOf(caught);
    return root instanceof LinkageError || root instanceof RuntimeException && isFromHarness(root);
  }

  /** Decides by the innermost frame outside the libraries. An ApiException has no frames. */
  private static boolean isFromHarness(Throwable root) {
    for (StackTraceElement frame : root.getStackTrace()) {
      String name = frame.getClassName();
      if (name.startsWith("kafka.") || name.startsWith("org.apache.kafka.")) {
        return false;
      }
      if (name.startsWith("faultline.")) {
        return true;
      }
    }
    return false;
  }

  /** Describes a failure that is no finding about Kafka. */
  static String describe(Throwable thrown) {
    Throwable root = rootOf(thrown);
    if (root instanceof ConfigException) {
      return "Kafka refuses the scenario's settings: " + root.getMessage();
    }
    if (root instanceof LinkageError || root instanceof ReflectiveOperationException) {
      return "the classes of --kafka-jars do not fit each other, this JDK or the harness: " + root;
    }
    if (root instanceof IOException) {
      return "Kafka cannot use its temporary logs; if their disk is full, set TMPDIR: "
          + trace(root);
    }
    return "the harness has failed, which is a bug in Faultline: " + trace(thrown);
  }

  /** Returns a stack trace that does not depend on the name of the temporary directory. */
  static String trace(Throwable thrown) {
    var text = new StringWriter();
    thrown.printStackTrace(new PrintWriter(text));
    return KafkaLog.withoutScratch(text.toString()).stripTrailing();
  }

  private static Throwable rootOf(Throwable thrown) {
    return thrown.getCause() == null ? thrown : rootOf(thrown.getCause());
  }
}
