package faultline.hosted;

import java.lang.reflect.Field;
import java.security.Provider;
import java.security.SecureRandomSpi;
import java.security.Security;

/** Removes the JDK's own sources of randomness. {@code jvm.options} removes identity hashes. */
public final class Determinism {
  private Determinism() {}

  /** The source of topic ids, which draws from the current process's stream. */
  public static final class SeededRandom extends SecureRandomSpi {
    private static final long serialVersionUID = 1;

    @Override
    protected void engineNextBytes(byte[] bytes) {
      EventLoop.current().random.nextBytes(bytes);
    }

    @Override
    protected byte[] engineGenerateSeed(int length) {
      return new byte[length];
    }

    @Override
    protected void engineSetSeed(byte[] seed) {}
  }

  static void install() throws ReflectiveOperationException {
    Provider provider = new Provider("faultline", "1", "seeded randomness") {};
    provider.put("SecureRandom.Seeded", SeededRandom.class.getName());
    Security.insertProviderAt(provider, 1);

    // Set.of and Map.of iterate in an order that each JVM draws at its start, and no option fixes
    // it.
    overwrite("SALT32L", "putLong", long.class, 1L);
    overwrite("REVERSE", "putBoolean", boolean.class, false);
  }

  private static void overwrite(String constant, String setter, Class<?> type, Object value)
      throws ReflectiveOperationException {
    Class<?> access = Class.forName("jdk.internal.misc.Unsafe");
    Object unsafe = access.getMethod("getUnsafe").invoke(null);
    Class<?> owner = Class.forName("java.util.ImmutableCollections");
    Object offset =
        access
            .getMethod("staticFieldOffset", Field.class)
            .invoke(unsafe, owner.getDeclaredField(constant));
    access.getMethod(setter, Object.class, long.class, type).invoke(unsafe, owner, offset, value);
  }
}
