// The results and the schedule of the checks of a client's sources. health.c makes them.
#ifndef LIC_STATE_HEALTH_STATE_H
#define LIC_STATE_HEALTH_STATE_H

#include "state/worker_state.h"

/** Guarded by the client's lock. */
struct health {
  /** The product has called lic_health() or lic_connect(). */
  bool is_watched;
  struct worker_thread worker;
  /** When the next check is due, monotonic. */
  int64_t due_ms;
  /** Only the first check of each round may ask the vendor's service. This many are left of the present round. */
  int64_t checks_left;
  /** The length of the next round, if the service answers then. */
  int64_t answered_round_checks;
  /** The last check has found a license without servers that a checkout could use. */
  bool has_local_license;
  /** Why it has found no usable source; LIC_OK if it has found one. */
  lic_error failure;
};

#endif
