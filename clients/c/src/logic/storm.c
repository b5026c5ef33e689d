#include "logic/storm.h"

enum {
  /** The shortest lease that a license can have. It is assumed for a queue entry until a server names the real one. */
  LEASE_MS_MIN = 10000,
  IDLE_WAIT_MS_MAX = 10000,
  WAIT_MS_MIN = 1000,
  LAST_TRIES_MS_MAX = 15000,
};

static int64_t lease_ms(const struct session *session) {
  int64_t shortest_ms = session_lease_ms(session);
  return (shortest_ms > 0 ? shortest_ms : LEASE_MS_MIN) + holdings_extension_ms(session->calls->holdings);
}

int64_t storm_ms(const struct session *session) { return lesser(session->return_over_ms, lease_ms(session) / 2); }

int64_t storm_pick_delay_ms(const struct session *session) {
  int64_t spread_ms = lesser(session->spread_over_ms, lease_ms(session) / 4);
  return spread_ms > 0 ? crypto_random_up_to(spread_ms) : 0;
}

int64_t storm_delay_limit_ms(const struct session *session) {
  return holdings_first_expiry_ms(session->calls->holdings) - lease_ms(session) / 2;
}

int64_t storm_last_tries_from_ms(const struct session *session) {
  return holdings_first_expiry_ms(session->calls->holdings) - lesser(lease_ms(session) / 4, LAST_TRIES_MS_MAX);
}

int64_t storm_idle_wait_ms(const struct session *session) { return lesser(IDLE_WAIT_MS_MAX, lease_ms(session) / 6); }

int64_t storm_wait_limit_ms(const struct session *session, int64_t since_ms) {
  return greater((holdings_first_expiry_ms(session->calls->holdings) - since_ms) / 2, WAIT_MS_MIN);
}
