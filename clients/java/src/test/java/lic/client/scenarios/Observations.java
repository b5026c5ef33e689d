package lic.client.scenarios;

import static org.junit.jupiter.api.Assertions.assertNotNull;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import lic.client.internal.json.JsonObject;
import lic.client.internal.json.JsonWriter;

/** What the client has done, and the values that a scenario refers to with {@code $}. */
final class Observations {
  final List<JsonObject> list = new ArrayList<>();
  final Map<String, Object> named = new HashMap<>();

  Observations(JsonObject values) {
    values.names().forEach(name -> named.put(name, values.value(name)));
  }

  static JsonObject of(String type) {
    return JsonObject.EMPTY.with("t", type);
  }

  /** The oldest match, or null. */
  JsonObject find(JsonObject pattern) {
    var resolved = (JsonObject) resolve(pattern);
    return list.stream().filter(one -> matches(one, resolved)).findFirst().orElse(null);
  }

  /** Replaces all references. */
  Object resolve(Object value) {
    if (value instanceof String text && text.startsWith("$")) {
      String[] path = text.substring(1).split("\\.", 2);
      Object found = named.get(path[0]);
      found = found instanceof JsonObject object && path.length > 1 ? object.value(path[1]) : found;
      assertNotNull(found, text);
      return found;
    } else if (value instanceof List<?> items) {
      return items.stream().map(this::resolve).toList();
    } else if (value instanceof JsonObject object) {
      JsonObject resolved = object;
      for (String name : object.names()) {
        resolved = resolved.with(name, resolve(object.value(name)));
      }
      return resolved;
    }
    return value;
  }

  private static boolean matches(JsonObject observation, JsonObject pattern) {
    if (!pattern.textsIfAny("says").stream().allMatch(observation.text("message", "")::contains)) {
      return false;
    }
    return pattern.without("says").names().stream()
        .allMatch(
            name ->
                JsonWriter.canonical(pattern.value(name))
                    .equals(JsonWriter.canonical(observation.value(name))));
  }
}
