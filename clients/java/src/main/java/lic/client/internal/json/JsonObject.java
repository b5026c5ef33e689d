package lic.client.internal.json;

import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * An immutable JSON object. Its getters throw {@link MalformedException} if a member has another
 * type, or is missing and has no default. A member that is null counts as missing.
 */
public final class JsonObject {
  /** The object without members. */
  public static final JsonObject EMPTY = new JsonObject(Map.of());

  /** The largest whole number that JSON carries exactly. */
  public static final long WHOLE_MAX = (1L << 53) - 1;

  private final Map<String, Object> members;

  JsonObject(Map<String, Object> members) {
    this.members = members;
  }

  /** A copy with this member, unless the value is null. */
  public JsonObject with(String name, Object value) {
    if (value == null) {
      return this;
    }
    var copy = new LinkedHashMap<>(members);
    copy.put(name, value);
    return new JsonObject(copy);
  }

  /** A copy with the members of both objects. */
  public JsonObject with(JsonObject other) {
    var copy = new LinkedHashMap<>(members);
    copy.putAll(other.members);
    return new JsonObject(copy);
  }

  /** A copy without these members. */
  public JsonObject without(String... names) {
    var copy = new LinkedHashMap<>(members);
    for (String name : names) {
      copy.remove(name);
    }
    return new JsonObject(copy);
  }

  /** The names of all members. */
  public Set<String> names() {
    return Collections.unmodifiableSet(members.keySet());
  }

  /** Whether the member exists and is not null. */
  public boolean has(String name) {
    return members.get(name) != null;
  }

  /** Whether the member has this value. */
  public boolean has(String name, Object value) {
    return value.equals(members.get(name));
  }

  /** A member of any type, or null. */
  public Object value(String name) {
    return members.get(name);
  }

  /** A required string. */
  public String text(String name) {
    return cast(members.get(name), String.class, name);
  }

  /** An optional string. */
  public String text(String name, String otherwise) {
    return has(name) ? text(name) : otherwise;
  }

  /** A required number. */
  public double number(String name) {
    return cast(members.get(name), Number.class, name).doubleValue();
  }

  /** An optional number. */
  public double number(String name, double otherwise) {
    return has(name) ? number(name) : otherwise;
  }

  /** A required whole number within these bounds. */
  public long whole(String name, long min, long max) {
    double value = number(name);
    if (value != Math.rint(value) || value < min || value > max) {
      throw new MalformedException(name + " is out of range");
    }
    return (long) value;
  }

  /** A required whole number that is not negative. */
  public long whole(String name) {
    return whole(name, 0, WHOLE_MAX);
  }

  /** An optional boolean, by default false. */
  public boolean flag(String name) {
    return has(name) && cast(members.get(name), Boolean.class, name);
  }

  /** A required object. */
  public JsonObject object(String name) {
    return cast(members.get(name), JsonObject.class, name);
  }

  /** A required array of objects. */
  public List<JsonObject> objects(String name) {
    return list(name, JsonObject.class);
  }

  /** An optional array of objects. */
  public List<JsonObject> objectsIfAny(String name) {
    return has(name) ? objects(name) : List.of();
  }

  /** An optional array of strings. */
  public List<String> textsIfAny(String name) {
    return has(name) ? list(name, String.class) : List.of();
  }

  /** A required array of whole numbers. Those beyond the range of a long become its bounds. */
  public List<Long> wholes(String name) {
    List<Number> numbers = list(name, Number.class);
    if (numbers.stream().anyMatch(one -> one.doubleValue() != Math.rint(one.doubleValue()))) {
      throw new MalformedException(name + " has a fraction");
    }
    return numbers.stream().map(Number::longValue).toList();
  }

  /**
   * The members as maps, lists, strings, booleans, longs and doubles, without those that are null.
   */
  public Map<String, Object> toMap() {
    var map = new LinkedHashMap<String, Object>();
    for (var member : members.entrySet()) {
      if (member.getValue() != null) {
        map.put(member.getKey(), plain(member.getValue()));
      }
    }
    return Collections.unmodifiableMap(map);
  }

  @Override
  public String toString() {
    return JsonWriter.text(this);
  }

  Map<String, Object> members() {
    return members;
  }

  static <T> T cast(Object value, Class<T> type, String name) {
    if (!type.isInstance(value)) {
      throw new MalformedException(name + " is missing, or of another type");
    }
    return type.cast(value);
  }

  private <T> List<T> list(String name, Class<T> type) {
    var list = new ArrayList<T>();
    for (Object element : cast(members.get(name), List.class, name)) {
      list.add(cast(element, type, name));
    }
    return list;
  }

  private static Object plain(Object value) {
    if (value instanceof JsonObject object) {
      return object.toMap();
    } else if (value instanceof List<?> list) {
      return list.stream().map(JsonObject::plain).toList();
    } else if (value instanceof Double number && number == number.longValue()) {
      return number.longValue();
    }
    return value;
  }
}
