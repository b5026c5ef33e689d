#include "borrow/borrow_clock.h"

#include "base/dates.h"
#include "base/failure.h"
#include "client/waiting.h"

enum {
  /** A smaller difference is neither reported nor refused. */
  TOLERANCE_MS = 600000,
  /** A clock that is ahead may cost at most one part in so many of a borrow. */
  COST_DIVISOR = 10,
};

struct comparison {
  /** NO_DATE if the servers don't tell. */
  int64_t servers_ms;
  int64_t own_ms;
};

static bool compare(const struct borrowing *borrowing, struct comparison *comparison) {
  struct call *call = waiting_new_call(borrowing->client, CALL_STATUS, 0, borrowing->error);
  if (call == NULL) return false;
  client_lock(borrowing->client);
  bool is_answered = waiting_run(borrowing->client, borrowing->triad, call, &borrowing->request, borrowing->error);
  *comparison = (struct comparison){call->servers_time_ms, call->own_time_ms};
  client_unlock(borrowing->client);
  return is_answered;
}

bool borrow_clock_reach_server(const struct borrowing *borrowing) {
  struct comparison ignored;
  return compare(borrowing, &ignored);
}

static bool refuse(lic_error *error, int64_t ahead_ms) {
  int64_t minutes = (ahead_ms + 30000) / 60000;
  fail(error, "CLOCK_AHEAD",
       "This machine's clock is %d h %d min ahead of the license servers, so the borrow would expire early. "
       "Correct the clock and borrow again. "
       "If the clock is right, retry in ten minutes: the servers may have just restarted after a long outage.",
       (int)(minutes / 60), (int)(minutes % 60));
  text_format(error->details, sizeof error->details, "{\"aheadMs\":%.0f}", (double)ahead_ms);
  return false;
}

bool borrow_clock_check(const struct borrowing *borrowing) {
  const lic_request *request = &borrowing->request;
  struct comparison times;
  if (!compare(borrowing, &times)) return false;
  int64_t ahead_ms = times.own_ms - times.servers_ms;
  if (times.servers_ms == NO_DATE || llabs(ahead_ms) <= TOLERANCE_MS) return true;
  int64_t duration_ms = request->borrow_ms > 0 ? request->borrow_ms : request->borrow_until_ms - times.servers_ms;
  *borrowing->clock_ahead_ms = ahead_ms;
  return duration_ms <= 0 || ahead_ms <= duration_ms / COST_DIVISOR || refuse(borrowing->error, ahead_ms);
}
