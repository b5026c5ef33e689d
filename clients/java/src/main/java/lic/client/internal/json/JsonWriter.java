package lic.client.internal.json;

import java.math.BigDecimal;
import java.math.MathContext;
import java.math.RoundingMode;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Writes JSON as JavaScript's {@code JSON.stringify} does. */
public final class JsonWriter {
  private static final RoundingMode[] NEAREST_FIRST = {
    RoundingMode.HALF_EVEN, RoundingMode.UP, RoundingMode.DOWN
  };

  private final StringBuilder text = new StringBuilder();
  private final boolean sortsKeys;

  private JsonWriter(boolean sortsKeys) {
    this.sortsKeys = sortsKeys;
  }

  /** The text of a value, with keys in their order. */
  public static String text(Object value) {
    return new JsonWriter(false).value(value).toString();
  }

  /** The form of a value that is signed (RFC 8785). */
  public static String canonical(Object value) {
    return new JsonWriter(true).value(value).toString();
  }

  private StringBuilder value(Object value) {
    if (value instanceof JsonObject object) {
      return members(sortsKeys ? new TreeMap<>(object.members()) : object.members());
    } else if (value instanceof List<?> list) {
      return elements(list);
    } else if (value instanceof String string) {
      return string(string);
    }
    return text.append(value instanceof Number number ? number(number.doubleValue()) : value);
  }

  private StringBuilder members(Map<String, Object> members) {
    text.append('{');
    String separator = "";
    for (var member : members.entrySet()) {
      text.append(separator);
      string(member.getKey()).append(':');
      value(member.getValue());
      separator = ",";
    }
    return text.append('}');
  }

  private StringBuilder elements(List<?> elements) {
    text.append('[');
    String separator = "";
    for (Object element : elements) {
      text.append(separator);
      value(element);
      separator = ",";
    }
    return text.append(']');
  }

  private StringBuilder string(String string) {
    text.append('"');
    for (int at = 0; at < string.length(); ) {
      int code = string.codePointAt(at);
      at += Character.charCount(code);
      int escape = "\"\\\b\f\n\r\t".indexOf(code);
      if (escape >= 0) {
        text.append('\\').append("\"\\bfnrt".charAt(escape));
      } else if (code < ' ' || code >= Character.MIN_SURROGATE && code <= Character.MAX_SURROGATE) {
        text.append("\\u").append(HexFormat.of().toHexDigits((char) code));
      } else {
        text.appendCodePoint(code);
      }
    }
    return text.append('"');
  }

  private static String number(double value) {
    double size = Math.abs(value);
    if (value == Math.rint(value) && size <= JsonObject.WHOLE_MAX) {
      return Long.toString((long) value);
    }
    BigDecimal decimal = shortest(size);
    String sign = value < 0 ? "-" : "";
    if (size >= 1e-6 && size < 1e21) {
      return sign + decimal.toPlainString();
    }
    int exponent = decimal.precision() - decimal.scale() - 1;
    return sign
        + decimal.scaleByPowerOfTen(-exponent).toPlainString()
        + (exponent < 0 ? "e" : "e+")
        + exponent;
  }

  /** Before Java 19, {@code Double.toString} may give more digits than are needed. */
  private static BigDecimal shortest(double value) {
    var exact = new BigDecimal(value);
    for (int digits = 1; ; digits++) {
      for (RoundingMode mode : NEAREST_FIRST) {
        BigDecimal rounded = exact.round(new MathContext(digits, mode));
        if (Double.parseDouble(rounded.toString()) == value) {
          return rounded.stripTrailingZeros();
        }
      }
    }
  }
}
