#include "license/local_count.h"
#include "base/failure.h"
#include "license/version.h"

struct taken {
  const struct json *pool;
  const char *user;
  const char *host;
  int64_t seats;
};

/** How far a candidate gets: the denials in the order of their checks, and then the grants from the worst. */
enum fit { NO_FEATURE, NO_VERSION, NO_RELEASE, TOO_LATE, TOO_EARLY, TOO_SMALL, FULL, FITS_PARTLY, FITS, SHARES };

struct candidate {
  struct local_grant grant;
  bool is_suite;
  enum fit fit;
};

static void add(struct local_count *count, const struct json *pool, int64_t seats) {
  struct taken *taken = (void *)count->taken.bytes;
  bool is_shared = json_member(pool, "suite") != NULL;
  for (size_t i = 0; is_shared && i < count->taken.length / sizeof *taken; i++) {
    if (taken[i].pool != pool || !text_equal(taken[i].user, count->user) || !text_equal(taken[i].host, count->host))
      continue;
    taken[i].seats = greater(taken[i].seats, seats);
    return;
  }
  buffer_add(&count->taken, &(struct taken){pool, count->user, count->host, seats}, sizeof *taken);
}

const struct json *local_pool_of(const struct json *features, const char *feature, const char *version) {
  const struct json *lowest = NULL;
  for (size_t i = 0; i < features->count; i++) {
    const struct json *pool = &features->items[i];
    const char *own = json_text(pool, "version");
    if (!json_is(pool, "name", feature) || json_member(pool, "partOf") != NULL || version_is_below(own, version))
      continue;
    if (lowest == NULL || version_is_below(own, json_text(lowest, "version"))) lowest = pool;
  }
  return lowest;
}

void local_count_add(struct local_count *count, const char *feature, const char *version, int64_t seats) {
  const struct json *pool = local_pool_of(count->features, feature, version);
  if (pool != NULL) add(count, pool, seats);
}

static enum fit fit_seats(const struct local_count *count, const struct wanted *wanted, struct local_grant *grant) {
  const struct taken *taken = (const void *)count->taken.bytes;
  int64_t left = json_is(grant->pool, "count", "uncounted") ? JSON_WHOLE_MAX : json_whole(grant->pool, "count");
  int64_t shared = 0;
  if (left < wanted->count_min) return TOO_SMALL;
  for (size_t i = 0; i < count->taken.length / sizeof *taken; i++) {
    if (taken[i].pool != grant->pool) continue;
    left -= taken[i].seats;
    bool is_own = text_equal(taken[i].user, count->user) && text_equal(taken[i].host, count->host);
    if (is_own && json_member(grant->pool, "suite") != NULL) shared = taken[i].seats;
  }
  grant->count = (int32_t)lesser(greater(left, 0) + shared, wanted->count);
  if (grant->count < wanted->count_min) return FULL;
  if (shared >= wanted->count) return SHARES;
  return grant->count == wanted->count ? FITS : FITS_PARTLY;
}

bool local_count_has_room(const struct local_count *count, const struct json *pool, int32_t seats) {
  struct wanted wanted = {.count = seats, .count_min = seats};
  return fit_seats(count, &wanted, &(struct local_grant){.pool = pool}) >= FITS;
}

static enum fit fit_of(const struct local_count *count, const struct wanted *wanted, struct local_grant *grant) {
  const char *supported = json_text_or(grant->pool, "supportedUntil", NULL);
  const char *start = json_text_or(grant->pool, "startsAt", NULL);
  if (version_is_below(grant->version, wanted->version)) return NO_VERSION;
  if (supported != NULL && date_start_ms(wanted->released_at) >= date_end_ms(supported)) return NO_RELEASE;
  if (start != NULL && count->time.at_ms < date_start_ms(start)) return TOO_EARLY;
  if (count->time.at_ms >= local_end_ms(grant->pool, count->time.first_use_ms)) return TOO_LATE;
  return fit_seats(count, wanted, grant);
}

static bool is_better(const struct candidate *one, const struct candidate *other) {
  if (one->fit != other->fit) return one->fit > other->fit;
  return one->is_suite == other->is_suite ? version_is_below(one->grant.version, other->grant.version)
                                          : other->is_suite;
}

static bool deny(const struct local_count *count, const struct candidate *best, const char *feature, lic_error *error) {
  static const char *const denials[][2] = {
      [NO_FEATURE] = {"UNKNOWN_FEATURE", "is not in the license"},
      [NO_VERSION] = {"VERSION_NOT_LICENSED", "is licensed only in an older version"},
      [NO_RELEASE] = {"RELEASE_NOT_COVERED", "is licensed only for releases until "},
      [TOO_LATE] = {"EXPIRED", "expired on "},
      [TOO_EARLY] = {"NOT_STARTED", "is licensed from "},
      [TOO_SMALL] = {"COUNT_TOO_HIGH", "is licensed for fewer seats than were requested"},
      [FULL] = {"NO_SEATS", "has too few free seats on this machine"},
  };
  const struct json *pool = best->grant.pool;
  struct date_text date = {""};
  if (best->fit == NO_RELEASE) date = date_format_end(date_end_ms(json_text(pool, "supportedUntil")));
  if (best->fit == TOO_LATE) date = date_format_end(local_expiry_ms(pool, count->time.first_use_ms));
  if (best->fit == TOO_EARLY) date = date_format_start(date_start_ms(json_text(pool, "startsAt")));
  char today[SENTENCE_SIZE] = "";
  if (best->fit == TOO_LATE || best->fit == TOO_EARLY)
    text_format(today, sizeof today, " This machine's date is %s.", date_format_day(count->time.wall_ms).text);
  fail(error, denials[best->fit][0], "\"%s\" %s%s.%s", feature, denials[best->fit][1], date.text, today);
  error->status = LIC_DENIED;
  return false;
}

bool local_count_take(struct local_count *count, const struct wanted *wanted, struct local_grant *grant,
                      lic_error *error) {
  if (count->taken.has_failed) return fail_without_memory(error);
  struct candidate best = {.fit = NO_FEATURE};
  for (size_t i = 0; i < count->features->count; i++) {
    const struct json *pool = &count->features->items[i];
    const struct json *suite = json_list(pool, "suite");
    for (size_t j = 0; j <= suite->count && json_member(pool, "partOf") == NULL; j++) {
      const struct json *served = j == 0 ? pool : &suite->items[j - 1];
      if (!json_is(served, "name", wanted->feature)) continue;
      struct candidate one = {.grant = {pool, json_text(served, "version"), 0}, .is_suite = j > 0};
      one.fit = fit_of(count, wanted, &one.grant);
      if (is_better(&one, &best)) best = one;
    }
  }
  if (best.fit < FITS_PARTLY) return deny(count, &best, wanted->feature, error);
  *grant = best.grant;
  add(count, grant->pool, grant->count);
  return true;
}
