package faultline.deployer.clients;

import faultline.deployer.Json;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.Locale;

/** One ZooKeeper session. It uses reflection, because Kafka 4 has no ZooKeeper jar. */
final class ZooKeeperHandle {
  /** The error code of a KeeperException, such as {@code CONNECTIONLOSS}, as the message. */
  static final class Failure extends Exception {
    private static final long serialVersionUID = 1;

    Failure(String code) {
      super(code);
    }
  }

  /** A reflective call. */
  private interface Call<T> {
    T run() throws ReflectiveOperationException;
  }

  private final Object client;
  private volatile boolean hasExpired;

  ZooKeeperHandle(String servers, int timeoutMs) {
    // The first event may arrive before the constructor has returned.
    synchronized (this) {
      try {
        Class<?> type = type("Watcher");
        Object watcher =
            Proxy.newProxyInstance(
                type.getClassLoader(),
                new Class<?>[] {type},
                (proxy, method, arguments) -> onWatcherCall(method, arguments));
        client =
            type("ZooKeeper")
                .getConstructor(String.class, int.class, type)
                .newInstance(servers, timeoutMs, watcher);
      } catch (ReflectiveOperationException error) {
        throw new IllegalStateException("cannot create a ZooKeeper client", error);
      }
    }
  }

  boolean hasExpired() {
    return hasExpired;
  }

  /** Creates an empty node with the CreateMode of this name. Returns its zxid. */
  long create(String path, String mode) throws Failure {
    return call(
        () -> {
          Class<?> modes = type("CreateMode");
          Object stat = type("data.Stat").getConstructor().newInstance();
          Object acl = type("ZooDefs$Ids").getField("OPEN_ACL_UNSAFE").get(null);
          Object value = modes.getMethod("valueOf", String.class).invoke(null, mode);
          client
              .getClass()
              .getMethod("create", String.class, byte[].class, List.class, modes, stat.getClass())
              .invoke(client, path, new byte[0], acl, value, stat);
          return (Long) get(stat, "getCzxid");
        });
  }

  /** Creates a node unless it exists. Returns whether it did. */
  boolean createIfAbsent(String path, String mode) throws Failure {
    try {
      create(path, mode);
      return true;
    } catch (Failure failure) {
      if (failure.getMessage().equals("NODEEXISTS")) {
        return false;
      }
      throw failure;
    }
  }

  /** Returns whether a node exists and belongs to this session. */
  boolean owns(String path) throws Failure {
    return call(
        () -> {
          Method exists = client.getClass().getMethod("exists", String.class, boolean.class);
          Object stat = exists.invoke(client, path, false);
          return stat != null && get(stat, "getEphemeralOwner").equals(get(client, "getSessionId"));
        });
  }

  private Object onWatcherCall(Method method, Object[] arguments)
      throws ReflectiveOperationException {
    return switch (method.getName()) {
      case "process" -> onState(get(arguments[0], "getState").toString());
      case "hashCode" -> 0;
      case "equals" -> false;
      default -> "watcher";
    };
  }

  private synchronized Object onState(String state) throws ReflectiveOperationException {
    hasExpired |= state.equals("Expired");
    if (List.of("SyncConnected", "Disconnected", "Expired").contains(state)) {
      String name = state.replace("Sync", "").toLowerCase(Locale.ROOT);
      Json.emit("session", "state", name, "session", get(client, "getSessionId"));
    }
    return null;
  }

  private static <T> T call(Call<T> call) throws Failure {
    try {
      try {
        return call.run();
      } catch (InvocationTargetException error) {
        if (type("KeeperException").isInstance(error.getCause())) {
          throw new Failure(get(error.getCause(), "code").toString());
        }
        throw error;
      }
    } catch (ReflectiveOperationException error) {
      throw new IllegalStateException("cannot call the ZooKeeper client", error);
    }
  }

  private static Object get(Object target, String getter) throws ReflectiveOperationException {
    return target.getClass().getMethod(getter).invoke(target);
  }

  private static Class<?> type(String name) throws ClassNotFoundException {
    return Class.forName("org.apache.zookeeper." + name);
  }
}
