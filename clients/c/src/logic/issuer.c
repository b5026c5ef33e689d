#include "logic/issuer.h"

enum {
  /** A standby may apply a reload later than it relays the first grant under the new license. */
  RELAY_LAG_MS = 500,
  RETRY_PAUSE_MS_MAX = 1000,
};

void issuer_init(struct issuer *issuer, const struct trust *trust, struct clock *clock) {
  *issuer = (struct issuer){.trust = trust};
  link_init(&issuer->fetch_link, clock);
}

static bool is_connected(const struct issuer *issuer) {
  return issuer->link != NULL && issuer->link->stage == LINK_TRUSTED && issuer->link->dials == issuer->link_dials;
}

void issuer_use(struct issuer *issuer, const struct link *link) {
  if (issuer->link == link && is_connected(issuer)) return;
  issuer->link = link;
  issuer->link_dials = link->dials;
  issuer->serial++;
  issuer->license = link->view.license;
  issuer->fetch_wanted = issuer->fetch_begun = issuer->fetch_done = 0;
  issuer->fetch_at_ms = NEVER_MS;
  text_copy(issuer->key, sizeof issuer->key, link->view.key);
  link_close(&issuer->fetch_link);
  link_forgive(&issuer->fetch_link);
}

static void end_fetch(struct issuer *issuer, const struct license *license, const char *distrust) {
  // One name may lead to several servers of the triad, so the license has to name the key of the first connection.
  issuer->license = license != NULL && license_names_server(license, issuer->key) ? license : NULL;
  text_copy(issuer->distrust, sizeof issuer->distrust, distrust);
  issuer->fetch_done = issuer->fetch_begun;
  link_close(&issuer->fetch_link);
  link_forgive(&issuer->fetch_link);
}

static void begin_fetch(struct issuer *issuer) {
  struct link *link = &issuer->fetch_link;
  if (issuer->fetch_at_ms == NEVER_MS) {
    int64_t delay_ms = link_is_in_control(issuer->link) ? lesser(link->pause_ms, RETRY_PAUSE_MS_MAX) : RELAY_LAG_MS;
    issuer->fetch_at_ms = link->clock->now.monotonic_ms + delay_ms;
    issuer->fetch_begun++;
  }
  if (!clock_reached(link->clock, issuer->fetch_at_ms)) return;
  issuer->fetch_at_ms = NEVER_MS;
  link->address = issuer->link->address;
  link_dial(link);
}

void issuer_step(struct issuer *issuer) {
  struct link *link = &issuer->fetch_link;
  if (link->stage == LINK_TRUSTED) {
    end_fetch(issuer, link->view.license, "its license does not list its identity key");
  } else if (text_is_among(link->failure.code, "SERVER_NOT_TRUSTED CRYPTO_UNSUPPORTED")) {
    end_fetch(issuer, NULL, link->failure.message);
    clock_step_again(link->clock);
  } else if (!is_connected(issuer)) {
    link_close(link);
  } else if (link->stage == LINK_CLOSED && issuer->fetch_wanted > issuer->fetch_done) {
    begin_fetch(issuer);
  }
}

struct origin origin_of(const struct issuer *issuer, const char *license_hash) {
  struct origin origin = {.issuer_serial = issuer->serial};
  // The array is one byte longer than a hash needs, so a longer text is never cut down to a valid one.
  text_copy(origin.license_hash, sizeof origin.license_hash, license_hash);
  return origin;
}

const struct license *origin_license(const struct origin *origin, const struct issuer *issuer) {
  if (origin->license_hash[0] == '\0') return issuer->license;
  const struct license *license = trust_license(issuer->trust, origin->license_hash);
  return license != NULL && license_names_server(license, issuer->key) ? license : NULL;
}

bool origin_fetch(struct origin *origin, struct issuer *issuer) {
  if (origin->fetch == 0) origin->fetch = issuer->fetch_wanted = issuer->fetch_begun + 1;
  return issuer->fetch_done >= origin->fetch;
}
