// Dates (2026-12-31) and instants (2026-12-31T12:00:00Z) as licenses write them, in UTC milliseconds.
#ifndef LIC_LICENSE_DATES_H
#define LIC_LICENSE_DATES_H

#define DAY_MS 86400000.0

/** The first millisecond of a date or an instant; NAN for other text. */
double date_start_ms(const char *text);

/** The first millisecond after a date, or an instant itself; NAN for other text. */
double date_end_ms(const char *text);

/** Text that can be returned by value. */
struct date_text {
  char text[40];
};

/** Such as "2026-12-31 UTC". */
struct date_text date_format_day(double ms);

/** Formats an expiry: the last day, or the time if it is not the end of a day. */
struct date_text date_format_end(double ms);

#endif
