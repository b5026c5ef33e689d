package lic.client.internal.license;

import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.ZoneOffset;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import lic.client.internal.json.MalformedException;

/**
 * Dates and instants as licenses write them. Times are UTC milliseconds, and infinite for "never".
 */
public final class Dates {
  /** The length of a day. */
  public static final double DAY_MS = 86_400_000;

  private static final Pattern DATE =
      Pattern.compile(
          "(\\d{4})-(\\d\\d)-(\\d\\d)(?:T(\\d\\d):(\\d\\d)(?::(\\d\\d)(?:\\.(\\d{1,3}))?)?Z)?");

  private Dates() {}

  /** The first millisecond of a date or an instant. Throws {@link MalformedException}. */
  public static double startMs(String text) {
    Matcher date = DATE.matcher(text);
    if (!date.matches()) {
      throw new MalformedException(text + " is neither a date nor an instant");
    }
    try {
      var time =
          LocalDateTime.of(
              part(date, 1),
              part(date, 2),
              part(date, 3),
              part(date, 4),
              part(date, 5),
              part(date, 6));
      String fraction = date.group(7) == null ? "000" : (date.group(7) + "00").substring(0, 3);
      return time.toEpochSecond(ZoneOffset.UTC) * 1000.0 + Integer.parseInt(fraction);
    } catch (DateTimeException cause) {
      throw new MalformedException(text + " is not in the calendar");
    }
  }

  /** The instant of a time. */
  public static Instant instant(double ms) {
    return Instant.ofEpochMilli((long) ms);
  }

  /** Empty for an infinite time. */
  public static Optional<Instant> instantIfEver(double ms) {
    return Double.isInfinite(ms) ? Optional.empty() : Optional.of(instant(ms));
  }

  /** The first millisecond after a date, or an instant itself. Infinite for null. */
  static double endMs(String text) {
    return text == null
        ? Double.POSITIVE_INFINITY
        : startMs(text) + (text.contains("T") ? 0 : DAY_MS);
  }

  /** Formats a start: the first day, or the instant if it is not the beginning of a day. */
  static String startText(double ms) {
    return ms % DAY_MS == 0 ? dayText(ms) : instant(ms).toString();
  }

  /** Formats an expiry: the last day, or the instant if it is not the end of a day. */
  public static String endText(double ms) {
    return ms % DAY_MS == 0 ? dayText(ms - DAY_MS) : instant(ms).toString();
  }

  /** The day of a time, for people. */
  public static String dayText(double ms) {
    return LocalDate.ofInstant(instant(ms), ZoneOffset.UTC) + " UTC";
  }

  private static int part(Matcher date, int group) {
    return date.group(group) == null ? 0 : Integer.parseInt(date.group(group));
  }
}
