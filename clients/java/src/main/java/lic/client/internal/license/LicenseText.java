package lic.client.internal.license;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import lic.client.internal.json.JsonObject;
import lic.client.internal.json.JsonParser;
import lic.client.internal.json.MalformedException;

/**
 * One license of a file, without the text that a mail puts around it. {@code line} is where it
 * begins.
 */
public record LicenseText(String text, int line) {
  private static final int LICENSES_MAX = 256;
  private static final Pattern LINE_ENDS = Pattern.compile("\r+\n?");

  /** The licenses in a file's text. Throws {@link MalformedException} for none or too many. */
  public static List<LicenseText> findAll(String content) {
    // CR CR LF, which two conversions in a row produce, is one line end.
    String text =
        LINE_ENDS
            .matcher(content)
            .replaceAll(
                ends -> ends.group().endsWith("\n") ? "\n" : ends.group().replace('\r', '\n'));
    var found = new ArrayList<LicenseText>();
    int line = 1;
    int end = 0;
    for (int at = 0; at < text.length(); at++) {
      if (at >= end && begins(text, at)) {
        end = endOf(text, at);
        found.add(new LicenseText(text.substring(at, end), line));
      }
      line += text.charAt(at) == '\n' ? 1 : 0;
    }
    if (found.size() > LICENSES_MAX) {
      throw new MalformedException("the text has more than " + LICENSES_MAX + " licenses");
    } else if (found.isEmpty()) {
      // The parser names the line in which quotes were changed, as by a word processor.
      int from = Math.max(0, text.indexOf('{'));
      JsonParser.parse(text.substring(from), text.substring(0, from).split("\n", -1).length);
      throw new MalformedException("the text has no license");
    }
    return found;
  }

  /** Throws {@link MalformedException}, with the line in the file. */
  public JsonObject parse() {
    return (JsonObject) JsonParser.parse(text, line);
  }

  /** The vendor that a license names, which is not verified. Empty if it names none. */
  public static String claimedVendor(String text) {
    try {
      return findAll(text).get(0).parse().text("vendor");
    } catch (MalformedException unknown) {
      return "";
    }
  }

  private static boolean begins(String text, int from) {
    if (text.charAt(from) != '{') {
      return false;
    }
    int at = from + 1;
    while (at < text.length() && JsonParser.isSpace(text.charAt(at))) {
      at++;
    }
    return text.startsWith("\"", at);
  }

  /** The offset after the matching brace, or else the end of the text. */
  private static int endOf(String text, int from) {
    int depth = 0;
    boolean isInString = false;
    for (int at = from; at < text.length(); at++) {
      char next = text.charAt(at);
      if (next == '"') {
        isInString = !isInString;
      } else if (isInString) {
        at += next == '\\' ? 1 : 0;
      } else if (next == '{') {
        depth++;
      } else if (next == '}' && --depth == 0) {
        return at + 1;
      }
    }
    return text.length();
  }
}
