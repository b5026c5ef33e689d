// The time of one step of the logic. Each question about a future time also sets the alarm for it, so the client's
// thread sleeps exactly until some answer changes.
#ifndef LIC_LOGIC_CLOCK_H
#define LIC_LOGIC_CLOCK_H

#include <stdbool.h>

#include "base/instant.h"
#include "logic/blocked_time.h"

struct clock {
  struct instant now;
  /** When the next step is due, monotonic. */
  int64_t wake_at_ms;
  struct blocked_time blocked;
  /** Steps skip the grants that rest and the calls in the servers' queue. A full step follows soon. */
  bool is_brief;
};

/** Whether the monotonic clock has reached this time. If not, a step is due then. */
static inline bool clock_reached(struct clock *clock, int64_t at_ms) {
  if (clock->now.monotonic_ms >= at_ms) return true;
  clock->wake_at_ms = lesser(clock->wake_at_ms, at_ms);
  return false;
}

/** The same for the end of a wait for an answer, which the blocks since its start postpone. */
static inline bool clock_waited(struct clock *clock, int64_t since_ms, int64_t until_ms) {
  return clock_reached(clock, until_ms + blocked_time_extension_ms(&clock->blocked, since_ms));
}

/** Like clock_reached(), for the wall clock. */
static inline bool clock_reached_wall(struct clock *clock, int64_t wall_ms) {
  if (clock->now.wall_ms >= wall_ms) return true;
  clock->wake_at_ms = lesser(clock->wake_at_ms, wall_ms - instant_offset_ms(clock->now));
  return false;
}

/** Asks for another step immediately, after a change that an earlier part of the step has to see. */
static inline void clock_step_again(struct clock *clock) {
  clock->wake_at_ms = clock->now.monotonic_ms;
  blocked_time_expect_step(&clock->blocked, clock->wake_at_ms);
}

#endif
