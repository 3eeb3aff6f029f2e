package faultline.deployer.admin;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;

/** A command of {@code zookeeper-shell}. It uses reflection, because Kafka 4 has no ZooKeeper. */
final class ZooKeeperShell {
  /** The default {@code -timeout} of {@code ZooKeeperMain}. */
  private static final int SESSION_TIMEOUT_MS = 30_000;

  private static final int ANY_VERSION = -1;

  private ZooKeeperShell() {}

  /** Deletes a znode, if it exists, in a session of its own. */
  static void delete(String servers, String path) throws Exception {
    Class<?> client = Class.forName("org.apache.zookeeper.ZooKeeper");
    Class<?> watcher = Class.forName("org.apache.zookeeper.Watcher");
    Object session =
        client
            .getConstructor(String.class, int.class, watcher)
            .newInstance(servers, SESSION_TIMEOUT_MS, ignoring(watcher));
    try {
      while (!attempt(session, path)) {
        Thread.sleep(Deadline.RETRY_BACKOFF_MS);
      }
    } finally {
      client.getMethod("close").invoke(session);
    }
  }

  /** Returns false if the outcome is unknown. At worst a retry deletes the next such znode. */
  private static boolean attempt(Object session, String path) throws ReflectiveOperationException {
    try {
      session
          .getClass()
          .getMethod("delete", String.class, int.class)
          .invoke(session, path, ANY_VERSION);
      System.err.println("Deleted " + path);
      return true;
    } catch (InvocationTargetException failure) {
      Throwable error = failure.getCause();
      if (!Class.forName("org.apache.zookeeper.KeeperException").isInstance(error)) {
        throw failure;
      }
      System.err.println("Cannot delete " + path + ": " + error);
      return !error.getClass().getSimpleName().equals("ConnectionLossException");
    }
  }

  private static Object ignoring(Class<?> watcher) {
    InvocationHandler handler =
        (proxy, method, arguments) -> {
          return switch (method.getName()) {
            case "equals" -> proxy == arguments[0];
            case "hashCode" -> 0;
            case "toString" -> "zookeeper-shell";
            default -> null;
          };
        };
    return Proxy.newProxyInstance(watcher.getClassLoader(), new Class<?>[] {watcher}, handler);
  }
}
