package faultline.adapter;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/** Helpers for the JSON in which the models' messages arrive. */
public final class Json {
  public static final ObjectMapper MAPPER = new ObjectMapper();

  private Json() {}

  /** Converts each item of a JSON array or of a collection. */
  public static <A, B> List<B> map(Iterable<A> items, Function<A, B> convert) {
    List<B> converted = new ArrayList<>();
    for (A item : items) {
      converted.add(convert.apply(item));
    }
    return converted;
  }

  /** Returns an object from alternating names and values, which may be null. */
  public static Map<Object, Object> object(Object... pairs) {
    Map<Object, Object> fields = new LinkedHashMap<>();
    for (int index = 0; index < pairs.length; index += 2) {
      fields.put(pairs[index], pairs[index + 1]);
    }
    return fields;
  }

  /** Returns the numbers of an array. */
  public static List<Integer> ints(JsonNode array) {
    return map(array, JsonNode::asInt);
  }
}
