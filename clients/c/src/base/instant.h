// Time. All times are doubles in milliseconds: INFINITY means "never", and no number from a server can overflow them.
#ifndef LIC_BASE_INSTANT_H
#define LIC_BASE_INSTANT_H

#include <math.h>
#include <stdbool.h>

enum {
  /** If the two clocks diverge by more, the machine slept or a clock was set (guarantee L4 Lost). */
  CLOCK_SKEW_MS_MAX = 1000,
};

/** A reading of both clocks. */
struct instant {
  double monotonic_ms;
  double wall_ms;
};

static inline double lesser(double one, double other) { return one < other ? one : other; }

static inline double greater(double one, double other) { return one > other ? one : other; }

/** How far the wall clock is ahead of the monotonic clock. It stays the same while nothing disturbs them. */
static inline double instant_offset_ms(struct instant instant) { return instant.wall_ms - instant.monotonic_ms; }

static inline bool instant_is_skewed(struct instant instant, double offset_ms) {
  return fabs(instant_offset_ms(instant) - offset_ms) > CLOCK_SKEW_MS_MAX;
}

#endif
