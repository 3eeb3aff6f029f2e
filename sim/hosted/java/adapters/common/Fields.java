package faultline.adapter;

import java.lang.reflect.Field;
import java.util.HashMap;
import java.util.Map;

/** Access to the private fields of Kafka's classes. */
public final class Fields {
  /** The fields found so far. A hosted controller reads some at every step. */
  private static final ClassValue<Map<String, Field>> FOUND =
      new ClassValue<>() {
        @Override
        protected Map<String, Field> computeValue(Class<?> type) {
          return new HashMap<>();
        }
      };

  private Fields() {}

  /** Returns the value of a field, which may be inherited. */
  @SuppressWarnings("unchecked")
  public static <T> T get(Object owner, String name) {
    try {
      return (T) find(owner.getClass(), name).get(owner);
    } catch (IllegalAccessException e) {
      throw new IllegalStateException(e);
    }
  }

  /** Replaces the value of a field, which may be inherited. */
  public static void set(Object owner, String name, Object value) {
    try {
      find(owner.getClass(), name).set(owner, value);
    } catch (IllegalAccessException e) {
      throw new IllegalStateException(e);
    }
  }

  private static Field find(Class<?> type, String name) {
    return FOUND.get(type).computeIfAbsent(name, key -> search(type, name));
  }

  private static Field search(Class<?> type, String name) {
    try {
      Field field = type.getDeclaredField(name);
      field.setAccessible(true);
      return field;
    } catch (NoSuchFieldException e) {
      if (type.getSuperclass() == null) {
        throw new IllegalStateException("this Kafka release has no field " + name, e);
      }
      return search(type.getSuperclass(), name);
    }
  }
}
