#include "base/dates.h"

#include <string.h>

#include "base/instant.h"
#include "base/text.h"

/** 9999-12-31T23:59:59Z. Later times are shown as this one. */
#define LATEST_MS 253402300799000

static int days_in_month(int year, int month) {
  static const int days[] = {31, 28, 31, 30, 31, 30, 31, 31, 30, 31, 30, 31};
  bool is_leap = year % 4 == 0 && (year % 100 != 0 || year % 400 == 0);
  return days[month - 1] + (month == 2 && is_leap);
}

/** The days from 1970-01-01 to the first of a month, in a year from 1 on. */
static int days_until(int year, int month) {
  int past = year - 1;
  int days = 365 * past + past / 4 - past / 100 + past / 400 - 719162;
  for (int earlier = 1; earlier < month; earlier++) days += days_in_month(year, earlier);
  return days;
}

/** Reads `prefix` and a number of exactly `digits` digits. Returns -1 if they don't come next. */
static int read_field(const char **at, const char *prefix, size_t digits) {
  if (!text_starts_with(*at, prefix) || strspn(*at + strlen(prefix), DIGITS) != digits) return -1;
  int number = 0;
  for (*at += strlen(prefix); digits > 0; digits--) number = 10 * number + (*(*at)++ - '0');
  return number;
}

static int64_t time_of_day_ms(const char *at) {
  int hour = read_field(&at, "T", 2);
  int minute = read_field(&at, ":", 2);
  bool has_seconds = *at == ':';
  int second = has_seconds ? read_field(&at, ":", 2) : 0;
  if (hour < 0 || hour > 23 || minute < 0 || minute > 59 || second < 0 || second > 59) return NO_DATE;
  int ms = 0;
  size_t decimals = has_seconds && *at == '.' ? strspn(at + 1, DIGITS) : 0;
  if (decimals >= 1 && decimals <= 3) ms = read_field(&at, ".", decimals);
  for (; decimals < 3; decimals++) ms *= 10;
  return text_equal(at, "Z") ? ((hour * 60 + minute) * 60 + second) * 1000 + ms : NO_DATE;
}

int64_t date_start_ms(const char *text) {
  int year = read_field(&text, "", 4);
  int month = read_field(&text, "-", 2);
  int day = read_field(&text, "-", 2);
  if (year < 1 || month < 1 || month > 12 || day < 1 || day > days_in_month(year, month)) return NO_DATE;
  int64_t time_ms = *text == '\0' ? 0 : time_of_day_ms(text);
  return time_ms == NO_DATE ? NO_DATE : (days_until(year, month) + day - 1) * DAY_MS + time_ms;
}

int64_t date_end_ms(const char *text) {
  int64_t start_ms = date_start_ms(text);
  return start_ms != NO_DATE && strchr(text, 'T') == NULL ? start_ms + DAY_MS : start_ms;
}

static struct date_text format(int64_t ms, bool with_time) {
  int64_t minutes = lesser(greater(ms, 0), LATEST_MS) / 60000;
  int days = (int)(minutes / 1440);
  int year = 1970 + days / 366;
  while (days_until(year + 1, 1) <= days) year++;
  int month = 12;
  while (days_until(year, month) > days) month--;
  char time[8] = "";
  if (with_time) text_format(time, sizeof time, " %02d:%02d", (int)(minutes / 60 % 24), (int)(minutes % 60));
  struct date_text date;
  text_format(date.text, sizeof date.text, "%04d-%02d-%02d%s UTC", year, month, days - days_until(year, month) + 1,
              time);
  return date;
}

struct date_text date_format_day(int64_t ms) {
  return format(ms, false);
}

struct date_text date_format_start(int64_t ms) {
  return format(ms, ms % DAY_MS != 0);
}

struct date_text date_format_end(int64_t ms) {
  bool ends_a_day = ms > 0 && ms <= LATEST_MS + 1000 && ms % DAY_MS == 0;
  return ends_a_day ? format(ms - DAY_MS, false) : format(ms, true);
}
