// Time, in whole milliseconds. Floating-point times would depend on the traps and the rounding of the program.
#ifndef LIC_BASE_INSTANT_H
#define LIC_BASE_INSTANT_H

#include <stdbool.h>
#include <stdint.h>
#include <stdlib.h>

/**
 * Later and earlier than any time. Numbers from outside are below 2^53, so adding some of them to these neither
 * overflows nor gives a time that a clock could show.
 */
#define NEVER_MS (INT64_C(1) << 60)
#define LONG_AGO_MS (-NEVER_MS)

enum {
  /** If the two clocks diverge by more, the machine slept or a clock was set (guarantee L4 Lost). */
  CLOCK_SKEW_MS_MAX = 1000,
};

/** A reading of both clocks. */
struct instant {
  int64_t monotonic_ms;
  int64_t wall_ms;
};

/** Also true for NEVER_MS with durations added or subtracted. */
static inline bool is_never(int64_t ms) { return ms > NEVER_MS / 2; }

static inline int64_t lesser(int64_t one, int64_t other) { return one < other ? one : other; }

static inline int64_t greater(int64_t one, int64_t other) { return one > other ? one : other; }

/** How far the wall clock is ahead of the monotonic clock. It stays the same while nothing disturbs them. */
static inline int64_t instant_offset_ms(struct instant instant) { return instant.wall_ms - instant.monotonic_ms; }

static inline bool instant_is_skewed(struct instant instant, int64_t offset_ms) {
  return llabs(instant_offset_ms(instant) - offset_ms) > CLOCK_SKEW_MS_MAX;
}

#endif
