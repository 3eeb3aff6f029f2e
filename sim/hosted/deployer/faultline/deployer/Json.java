package faultline.deployer;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import faultline.runtime.Console;
import java.io.UncheckedIOException;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Properties;

/** The JSON in which the programs get their tasks and report what they see. */
public final class Json {
  private Json() {}

  /** Returns an object from its names and values, which alternate. */
  public static Map<String, Object> object(Object... namesAndValues) {
    Map<String, Object> object = new LinkedHashMap<>();
    for (int i = 0; i < namesAndValues.length; i += 2) {
      object.put((String) namesAndValues[i], namesAndValues[i + 1]);
    }
    return object;
  }

  /** Reports a variant of a Rust enum, with the names and values of its fields. */
  public static void emit(String variant, Object... namesAndValues) {
    emitValue(namesAndValues.length == 0 ? variant : Map.of(variant, object(namesAndValues)));
  }

  /** Reports a value that consists of maps, collections, strings, numbers, booleans and nulls. */
  public static void emitValue(Object value) {
    StringBuilder line = new StringBuilder();
    write(value, line);
    Console.emit(line.toString());
  }

  /** Parses a task. */
  public static JsonNode parse(String text) {
    try {
      return new ObjectMapper().readTree(text);
    } catch (JsonProcessingException error) {
      throw new UncheckedIOException(error);
    }
  }

  /** Returns the fields of an object as a client's properties. */
  public static Properties properties(JsonNode object) {
    Properties properties = new Properties();
    object.fieldNames().forEachRemaining(name -> properties.put(name, object.get(name).asText()));
    return properties;
  }

  /** Does without Jackson, whose caches all processes and runs of a JVM would share. */
  private static void write(Object value, StringBuilder out) {
    if (value instanceof Map<?, ?> map) {
      out.append('{');
      String separator = "";
      for (Map.Entry<?, ?> entry : map.entrySet()) {
        write(entry.getKey().toString(), out.append(separator));
        write(entry.getValue(), out.append(':'));
        separator = ",";
      }
      out.append('}');
    } else if (value instanceof Iterable<?> items) {
      out.append('[');
      String separator = "";
      for (Object item : items) {
        write(item, out.append(separator));
        separator = ",";
      }
      out.append(']');
    } else if (value == null || value instanceof Number || value instanceof Boolean) {
      out.append(value);
    } else {
      out.append('"');
      for (char letter : value.toString().toCharArray()) {
        if (letter < ' ' || letter == '"' || letter == '\\') {
          out.append(String.format("\\u%04x", (int) letter));
        } else {
          out.append(letter);
        }
      }
      out.append('"');
    }
  }
}
