// Dates (2026-12-31) and instants (2026-12-31T12:00:00Z) as licenses write them, in UTC milliseconds.
#ifndef LIC_BASE_DATES_H
#define LIC_BASE_DATES_H

#include "base/instant.h"

#define DAY_MS INT64_C(86400000)

/** The result for a text that is not a date. It is later than any date. */
#define NO_DATE (NEVER_MS + 1)

/** The first millisecond of a date or an instant; NO_DATE for other text. */
int64_t date_start_ms(const char *text);

/** The first millisecond after a date, or an instant itself; NO_DATE for other text. */
int64_t date_end_ms(const char *text);

/** Text that can be returned by value. */
struct date_text {
  char text[40];
};

/** Such as "2026-12-31 UTC". */
struct date_text date_format_day(int64_t ms);

/** Formats a start: the first day, or the time if it is not the beginning of a day. */
struct date_text date_format_start(int64_t ms);

/** Formats an expiry: the last day, or the time if it is not the end of a day. */
struct date_text date_format_end(int64_t ms);

#endif
