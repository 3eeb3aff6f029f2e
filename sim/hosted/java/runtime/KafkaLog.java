package faultline.hosted;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.helpers.MessageFormatter;

/** Collects what Kafka logs at its default level, INFO, with virtual times. */
public final class KafkaLog {
  private static final String SCRATCH =
      Pattern.quote(Path.of("").toAbsolutePath().toString()) + "/\\d+";
  private static final List<String> LEVELS = List.of("info", "warn", "error");
  private static final StringBuffer LINES = new StringBuffer();
  private static boolean isEnabled;

  private KafkaLog() {}

  /** Returns a logger. */
  public static Logger logger(String name) {
    InvocationHandler handler = (proxy, method, arguments) -> invoke(name, method, arguments);
    return (Logger)
        Proxy.newProxyInstance(
            Logger.class.getClassLoader(), new Class<?>[] {Logger.class}, handler);
  }

  private static Object invoke(String logger, Method method, Object[] arguments) {
    if (LEVELS.contains(method.getName())) {
      // Kafka logs many exceptions and continues, so this one would show only as its misbehaviour.
      if (arguments[arguments.length - 1] instanceof Throwable e && Failures.spoilsRun(e)) {
        EventLoop.current().abort(e);
      }
      if (isEnabled) {
        append(logger, method, arguments);
      }
    }
    return switch (method.getName()) {
      case "isTraceEnabled", "isDebugEnabled" -> false;
      case "isInfoEnabled", "isWarnEnabled" -> isEnabled;
      case "isErrorEnabled" -> true;
      case "getName", "toString" -> logger;
      default -> null;
    };
  }

  private static void append(String logger, Method method, Object[] arguments) {
    // A marker may precede the format.
    int format = method.getParameterTypes()[0] == String.class ? 0 : 1;
    Object[] values =
        method.isVarArgs()
            ? (Object[]) arguments[format + 1]
            : Arrays.copyOfRange(arguments, format + 1, arguments.length);
    var message = MessageFormatter.arrayFormat((String) arguments[format], values);

    EventLoop loop = EventLoop.current();
    String level = method.getName().toUpperCase(Locale.ROOT);
    LINES.append(
        String.format(
            Locale.ROOT,
            "%.6f %s %s %s: %s\n",
            loop.clock.nanoseconds() / 1e9,
            loop.name,
            level,
            logger,
            message.getMessage()));
    if (message.getThrowable() != null) {
      LINES.append(Failures.trace(message.getThrowable())).append('\n');
    }
  }

  static void setEnabled(boolean isEnabled) {
    KafkaLog.isEnabled = isEnabled;
  }

  static Optional<String> take() {
    if (LINES.isEmpty()) {
      return Optional.empty();
    }
    String lines = withoutScratch(LINES.toString());
    LINES.setLength(0);
    return Optional.of(lines);
  }

  static String withoutScratch(String text) {
    return text.replaceAll(SCRATCH, "/logs");
  }
}
