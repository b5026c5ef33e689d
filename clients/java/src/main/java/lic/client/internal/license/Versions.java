package lic.client.internal.license;

import java.util.Arrays;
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

  /** A text that is equal for all spellings of a version. */
  public static String normalized(String text) {
    return isValid(text) ? Arrays.toString(numbers(text)) : "not a version: " + text;
  }

  /** False also if one of the texts is no version. */
  static boolean isAtLeast(String version, String lowest) {
    return isValid(version)
        && isValid(lowest)
        && Arrays.compare(numbers(version), numbers(lowest)) >= 0;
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
