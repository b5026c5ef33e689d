package lic.client.internal.json;

import java.util.ArrayList;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Parses JSON (RFC 8259) into {@link JsonObject}, lists, strings, doubles, booleans and null. A key
 * that occurs twice is refused, because parsers differ in which value they use. All methods throw
 * {@link MalformedException}.
 */
public final class JsonParser {
  /**
   * Nesting of objects and arrays. The parser is recursive, so this bounds its use of the stack.
   */
  static final int DEPTH_MAX = 64;

  private static final Pattern NUMBER =
      Pattern.compile("-?(?:0|[1-9]\\d*)(?:\\.\\d+)?(?:[eE][+-]?\\d+)?");

  private final String text;
  private final Matcher number;
  private final int firstLine;
  private int at;

  private JsonParser(String text, int firstLine) {
    this.firstLine = firstLine;
    this.text = text;
    number = NUMBER.matcher(text);
  }

  /** Parses exactly one value. */
  public static Object parse(String text) {
    return parse(text, 1);
  }

  /** Parses exactly one value, which begins in this line of a file. */
  public static Object parse(String text, int firstLine) {
    var parser = new JsonParser(text, firstLine);
    Object value = parser.value(0);
    if (!parser.isAtEnd()) {
      throw parser.expected("the end of the text");
    }
    return value;
  }

  /** Parses exactly one object. */
  public static JsonObject object(String text) {
    return JsonObject.cast(parse(text), JsonObject.class, "the text");
  }

  /** Parses objects that follow each other, as the files of a license set do. */
  public static List<JsonObject> objects(String text) {
    var parser = new JsonParser(text, 1);
    var objects = new ArrayList<JsonObject>();
    while (!parser.isAtEnd()) {
      objects.add(JsonObject.cast(parser.value(0), JsonObject.class, "the text"));
    }
    return objects;
  }

  private Object value(int depth) {
    if (depth > DEPTH_MAX) {
      throw expected("at most " + DEPTH_MAX + " levels of nesting");
    } else if (accept("{")) {
      return members(depth + 1);
    } else if (accept("[")) {
      return elements(depth + 1);
    } else if (accept("\"")) {
      return string();
    } else if (accept("true")) {
      return true;
    } else if (accept("false")) {
      return false;
    }
    return accept("null") ? null : number();
  }

  private JsonObject members(int depth) {
    var members = new LinkedHashMap<String, Object>();
    if (!accept("}")) {
      do {
        require("\"");
        String name = string();
        if (members.containsKey(name)) {
          throw expected("each key once");
        }
        require(":");
        members.put(name, value(depth));
      } while (accept(","));
      require("}");
    }
    return new JsonObject(members);
  }

  private List<Object> elements(int depth) {
    var elements = new ArrayList<Object>();
    if (!accept("]")) {
      do {
        elements.add(value(depth));
      } while (accept(","));
      require("]");
    }
    return elements;
  }

  private String string() {
    var string = new StringBuilder();
    for (char next = next(); next != '"'; next = next()) {
      if (next < ' ') {
        at--;
        throw expected("no line break or control character inside a string");
      }
      string.append(next == '\\' ? escaped() : next);
    }
    return string.toString();
  }

  private char escaped() {
    char letter = next();
    if (letter != 'u') {
      int index = "\"\\/bfnrt".indexOf(letter);
      if (index < 0) {
        throw expected("an escape sequence");
      }
      return "\"\\/\b\f\n\r\t".charAt(index);
    }
    int code = 0;
    for (int count = 0; count < 4; count++) {
      char digit = next();
      if (!HexFormat.isHexDigit(digit)) {
        throw expected("a hexadecimal digit");
      }
      code = 16 * code + HexFormat.fromHexDigit(digit);
    }
    return (char) code;
  }

  private Double number() {
    if (!number.region(at, text.length()).lookingAt()) {
      throw expected("a value");
    }
    double value = Double.parseDouble(number.group());
    if (Double.isInfinite(value)) {
      throw expected("a finite number");
    }
    at = number.end();
    return value;
  }

  private char next() {
    if (at == text.length()) {
      throw expected("the end of a string");
    }
    return text.charAt(at++);
  }

  private void require(String token) {
    if (!accept(token)) {
      throw expected(token);
    }
  }

  private boolean accept(String token) {
    if (isAtEnd() || !text.startsWith(token, at)) {
      return false;
    }
    at += token.length();
    return true;
  }

  /** Skips white space first. */
  private boolean isAtEnd() {
    while (at < text.length() && isSpace(text.charAt(at))) {
      at++;
    }
    return at == text.length();
  }

  /** Includes the spaces that mail programs put into license files, and the byte order mark. */
  public static boolean isSpace(char character) {
    return switch (character) {
      case ' ', '\t', '\r', '\n', 0xa0, 0x202f, 0x3000, 0xfeff -> true;
      default -> character >= 0x2000 && character <= 0x200b;
    };
  }

  private MalformedException expected(String what) {
    long line = firstLine + text.chars().limit(at).filter(one -> one == '\n').count();
    return new MalformedException("expected " + what + " at line " + line);
  }
}
