package lic.client.internal.license;

import java.util.Arrays;
import java.util.StringJoiner;
import java.util.regex.Pattern;

/** Versions of features: one to eight numbers, of which a missing one is 0. */
public final class Versions {
  private static final int PARTS_MAX = 8;
  private static final Pattern VERSION = Pattern.compile("\\d{1,9}(?:\\.\\d{1,9}){0,7}");

  private Versions() {}

  /** Whether the text is a version. */
  public static boolean isValid(String text) {
    return VERSION.matcher(text).matches();
  }

  /** One spelling for all spellings of a version. */
  public static String normalized(String text) {
    if (!isValid(text)) {
      return "not a version: " + text;
    }
    var spelling = new StringJoiner(".");
    for (int number : numbers(text)) {
      spelling.add(Integer.toString(number));
    }
    return spelling.toString();
  }

  /** False also if one of the texts is no version. */
  static boolean isAtLeast(String version, String lowest) {
    return isValid(version) && isValid(lowest) && compare(version, lowest) >= 0;
  }

  /** Both texts must be versions. */
  static int compare(String one, String other) {
    return Arrays.compare(numbers(one), numbers(other));
  }

  private static int[] numbers(String text) {
    int[] numbers = new int[PARTS_MAX];
    String[] parts = text.split("\\.");
    for (int at = 0; at < parts.length; at++) {
      numbers[at] = Integer.parseInt(parts[at]);
    }
    return numbers;
  }
}
