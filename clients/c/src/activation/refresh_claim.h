// Decides among a user's processes which one refreshes an activation, and tells the others the result.
#ifndef LIC_ACTIVATION_REFRESH_CLAIM_H
#define LIC_ACTIVATION_REFRESH_CLAIM_H

#include "activation/activations.h"

struct refresh_claim {
  struct activations *activations;
  const struct record *record;
  /** By the wall clock. A denied call's claim sets it when it is taken. */
  int64_t at_ms;
  /** The activation has denied a call, so the claim ignores the hour, and waits for another process's request. */
  bool is_denied;
  /**
   * Hosted seats have failed, or a desktop lacks what a call wants. So the claim obeys the pause instead of the hour,
   * and writes the next one.
   */
  bool is_outdated;
  /** With `is_outdated`: a call has failed after the hosted server refused its proof. */
  bool has_refused_call;
  /** A hosted seat is lost, so the pause stays short if the request gets no answer. */
  bool has_lost_seat;
  /** The request has less time. */
  bool is_hurried;
  /** Sleeps, and returns false if the claim should be given up. */
  bool (*pause)(void *context, int64_t pause_ms);
  void *context;
  /** Empty until refresh_claim_take() is called. */
  char process_id[PROCESS_ID_SIZE];
};

/** Returns whether this process has to make the request. */
bool refresh_claim_take(struct refresh_claim *claim);

/** Writes the result of a request, which needs no claim. `fresh` is the new record, or NULL after the failure. */
void refresh_claim_finish(const struct refresh_claim *claim, const struct record *fresh, const lic_error *failure);

#endif
