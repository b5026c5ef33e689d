// What a user's processes know about the last refresh of an activation (clients/README.md, The last
// attempt).
#ifndef LIC_ACTIVATION_LAST_ATTEMPT_H
#define LIC_ACTIVATION_LAST_ATTEMPT_H

#include "activation/record.h"
#include "local/store_lock.h"

/** How long a call waits for a request that it does not depend on. */
enum { REFRESH_WAIT_MS = 5000 };

/** The longest pause of a hosted record. That of a desktop's record is an hour. */
enum { HOSTED_PAUSE_MS_MAX = 300000 };

/** Absent texts are empty. */
struct last_attempt {
  /** By the wall clock; LONG_AGO_MS if there was none. */
  int64_t at_ms;
  /** For how long after `at_ms` no denial and no failure of hosted seats causes a request; 0 without a pause. */
  int64_t pause_ms;
  /** It was meant to replace the present record. Otherwise the members below are empty. */
  bool is_unsuccessful;
  char process_id[PROCESS_ID_SIZE];
  char code[64];
  char message[1024];
  char refusal[64];
};

/** A damaged text counts as no attempt. */
struct last_attempt last_attempt_parse(const struct buffer *text, const struct record *record);
void last_attempt_write(struct buffer *text, const struct last_attempt *attempt, const struct record *record);

bool last_attempt_takes_hour(const struct last_attempt *attempt, int64_t wall_ms);
bool last_attempt_is_paused(const struct last_attempt *attempt, int64_t wall_ms);
bool last_attempt_is_running(const struct last_attempt *attempt, const char *own_process_id, int64_t wall_ms);

/** The pause that a request after a desktop's denial begins. */
int64_t last_attempt_next_pause_ms(const struct last_attempt *attempt, int64_t wall_ms);

/** The code of the activation's `problem`, or NULL. */
const char *last_attempt_problem(const struct last_attempt *attempt, int64_t wall_ms);

#endif
