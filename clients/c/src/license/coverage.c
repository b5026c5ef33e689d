#include "license/coverage.h"

#include <math.h>

#include "base/dates.h"
#include "base/failure.h"
#include "base/instant.h"
#include "license/tally.h"

/** The client's clock may be ahead of license time by this much. */
#define CLOCK_AHEAD_MS_MAX (2 * DAY_MS)

PRINTF_LIKE(3) static bool refuse(struct refusal *refusal, enum refusal_reason reason, const char *format, ...) {
  refusal->reason = reason;
  va_list arguments;
  va_start(arguments, format);
  text_format_list(refusal->message, sizeof refusal->message, format, arguments);
  va_end(arguments);
  return false;
}

static bool is_sufficient(const char *version, const char *lowest) {
  struct version granted;
  struct version asked;
  if (lowest[0] == '\0' || text_equal(version, lowest)) return true;
  return version_parse(&granted, version) && version_parse(&asked, lowest) && version_compare(&granted, &asked) >= 0;
}

bool coverage_check_request(const struct claim *claim, struct refusal *refusal) {
  const struct wanted *wanted = claim->wanted;
  const struct offer *offer = claim->offer;
  if (!text_equal(offer->feature, wanted->feature)) {
    return refuse(refusal, REFUSAL_REQUEST, "\"%s\" was requested, not \"%s\".", wanted->feature, offer->feature);
  }
  if (!is_sufficient(offer->version, wanted->version)) {
    return refuse(refusal, REFUSAL_REQUEST, "Version %s of \"%s\" was requested, not %s.", wanted->version,
                  wanted->feature, offer->version);
  }
  if (offer->count >= wanted->count_min && offer->count <= wanted->count) return true;
  return refuse(refusal, REFUSAL_REQUEST, "Seats requested: at %s %d, granted: %d.",
                offer->count > wanted->count ? "most" : "least",
                offer->count > wanted->count ? wanted->count : wanted->count_min, offer->count);
}

static bool check_kind(const struct json *terms, const struct claim *claim, struct refusal *refusal) {
  bool is_metered = json_member(terms, "metered") != NULL;
  if (is_metered == (claim->kind == CLAIM_CONSUMPTION)) return true;
  return refuse(refusal, REFUSAL_FEATURE, "\"%s\" is licensed as %s.", claim->offer->feature,
                is_metered ? "units, not seats" : "seats, not units");
}

static bool check_release(const struct json *terms, const struct claim *claim, struct refusal *refusal) {
  const char *supported_until = json_text_or(terms, "supportedUntil", NULL);
  const char *released_at = claim->wanted->released_at;
  bool has_date = released_at[0] != '\0';
  // A borrow may be opened by a program that does not state its release.
  if (supported_until == NULL || (claim->kind == CLAIM_BORROW && !has_date)) return true;
  int64_t until_ms = date_end_ms(supported_until);
  if (until_ms != NO_DATE && date_start_ms(released_at) < until_ms) return true;
  return refuse(refusal, REFUSAL_RELEASE, "\"%s\" is licensed for releases until %s, not for %s%s.",
                claim->offer->feature, date_format_end(until_ms).text,
                has_date ? "the release of " : "a release without a date", released_at);
}

static bool check_expiry(struct pool pool, const struct claim *claim, struct refusal *refusal) {
  int64_t ends_at_ms = pool_last_part(pool)->ends_at_ms;
  if (claim->now_ms < ends_at_ms + CLOCK_AHEAD_MS_MAX) return true;
  return refuse(refusal, REFUSAL_EXPIRED,
                "The license for \"%s\" expired on %s, and this machine's date is %s. If that date is wrong, correct "
                "the clock.",
                pool.parts->name, date_format_end(ends_at_ms).text, date_format_day(claim->now_ms).text);
}

static bool check_borrow(struct pool pool, const struct claim *claim, const struct use *use, struct refusal *refusal) {
  if (claim->kind != CLAIM_BORROW) return true;
  const struct offer *offer = claim->offer;
  const struct json *terms = json_member(pool.parts->terms, "borrow");
  int64_t ends_at_ms = pool_last_part(pool)->ends_at_ms;
  double longest_seconds = json_number(terms, "longestSeconds");
  double count_max = json_number(terms, "countMax");
  if (terms == NULL) return refuse(refusal, REFUSAL_BORROW, "\"%s\" may not be borrowed.", offer->feature);
  if (offer->until_ms > ends_at_ms) {
    return refuse(refusal, REFUSAL_BORROW, "\"%s\" can't be borrowed past %s.", offer->feature,
                  date_format_end(ends_at_ms).text);
  }
  if ((double)(offer->until_ms - offer->since_ms) > longest_seconds * 1000) {
    return refuse(refusal, REFUSAL_BORROW, "\"%s\" may be borrowed for up to %.0f s.", offer->feature, longest_seconds);
  }
  if (use->amount <= count_max) return true;
  return refuse(refusal, REFUSAL_BORROW, "The borrow limit for \"%s\" is %.0f.", use->feature, count_max);
}

static bool check_named_user(const struct json *terms, const struct use *use, double sharers, struct refusal *refusal) {
  if (json_member(terms, "named") == NULL) return true;
  if (use->amount > 1) {
    return refuse(refusal, REFUSAL_COUNT, "\"%s\" allows one seat per named user; got %.0f.", use->feature,
                  use->amount);
  }
  double uses_max = json_number_or(terms, "sharersMax", INFINITY);
  if (sharers <= uses_max) return true;
  return refuse(refusal, REFUSAL_COUNT, "\"%s\" allows %.0f checkouts per named user.", use->feature, uses_max);
}

static double seats_at(struct pool pool, const struct claim *claim, int64_t at_ms) {
  double seats = 0;
  for (const struct part *part = pool.parts; part < pool.parts + pool.count; part++) {
    // Overdraft seats are never borrowed.
    double overdraft = claim->kind == CLAIM_BORROW ? 0 : part->overdraft;
    if (part->starts_at_ms <= at_ms && at_ms < part->ends_at_ms) seats += part->seats + overdraft;
  }
  return seats;
}

/** The highest count at any one time from now on. The clock may be behind, so a later start counts too. */
static double most_at_once(struct pool pool, const struct claim *claim) {
  double most = 0;
  for (size_t i = 0; i < pool.count; i++) {
    double seats = seats_at(pool, claim, greater(claim->now_ms - CLOCK_AHEAD_MS_MAX, pool.parts[i].starts_at_ms));
    if (seats > most) most = seats;
  }
  return most;
}

static bool check_count(struct pool pool, const struct claim *claim, const struct use *use, struct refusal *refusal) {
  struct tallied tallied = tally_with(claim->held, use);
  if (!check_named_user(pool.parts->terms, use, tallied.sharers, refusal)) return false;
  // A grant that only shares held seats adds none, even if a smaller license has fewer than are held.
  double count = tallied.added == 0 ? use->amount : tallied.seats;
  double licensed = most_at_once(pool, claim);
  if (count <= licensed) return true;
  return refuse(refusal, REFUSAL_COUNT, "The license limit for \"%s\" is %.0f; this client would hold %.0f.",
                use->feature, licensed, count);
}

static bool check_source(const struct source *source, const struct claim *claim, struct refusal *refusal) {
  struct pool pool = source->pool;
  if (claim->kind == CLAIM_RENEWAL) return check_expiry(pool, claim, refusal);
  struct use use = use_of(source, claim);
  return check_kind(pool.parts->terms, claim, refusal) && check_release(pool.parts->terms, claim, refusal) &&
         check_expiry(pool, claim, refusal) && check_borrow(pool, claim, &use, refusal) &&
         check_count(pool, claim, &use, refusal);
}

static struct covered covered_by(const struct source *source, const struct claim *claim) {
  const struct part *last = pool_last_part(source->pool);
  struct covered covered = {
      .license_id = json_text(last->file, "id"),
      .licensee = json_text(last->file, "licensee"),
      .vendor_data = json_text_or(last->terms, "vendorData", NULL),
      .valid_until_ms = lesser(last->ends_at_ms + CLOCK_AHEAD_MS_MAX, NEVER_MS),
      .takes = source->price > 0,
      .use = use_of(source, claim),
  };
  for (size_t i = 0; i < source->pool.count; i++) {
    covered.expires_at_ms = greater(covered.expires_at_ms, source->pool.parts[i].expires_at_ms);
  }
  return covered;
}

/** The source that the server names comes first, then the feature's own pool, then the others in the files' order. */
static double rank_of(const struct source *source, const struct offer *offer) {
  const struct part *part = source->pool.parts;
  if (text_equal(part->name, offer->takes_feature) && version_is_same(part->version_text, offer->takes_version)) {
    return -2;
  }
  return source->price == 0 ? -1 : (double)part->order;
}

static bool refuse_unlicensed(const struct entitlements *entitlements, const struct offer *offer,
                              struct refusal *refusal) {
  struct source source = {0};
  if (!entitlements_next_source(entitlements, offer->feature, NULL, &source)) {
    return refuse(refusal, REFUSAL_FEATURE, "\"%s\" is not licensed.", offer->feature);
  }
  return refuse(refusal, REFUSAL_VERSION, "Version %s of \"%s\" is not licensed.", offer->version, offer->feature);
}

/** Checks the sources of one version, of which there must be at least one. */
static bool check_version(const struct entitlements *entitlements, const struct claim *claim, const char *version,
                          struct covered *covered, struct refusal *refusal) {
  const struct offer *offer = claim->offer;
  double best_rank = INFINITY;
  bool has_refusal = false;
  for (struct source source = {0}; entitlements_next_source(entitlements, offer->feature, version, &source);) {
    struct refusal own;
    if (rank_of(&source, offer) >= best_rank) continue;
    if (check_source(&source, claim, &own)) {
      *covered = covered_by(&source, claim);
      best_rank = rank_of(&source, offer);
    } else if (!has_refusal || own.reason > refusal->reason) {
      // The source that has passed the most checks gives the best reason.
      *refusal = own;
      has_refusal = true;
    }
  }
  return best_rank < INFINITY;
}

bool coverage_check(const struct entitlements *entitlements, const struct claim *claim, struct covered *covered,
                    struct refusal *refusal) {
  if (claim->kind != CLAIM_RENEWAL && !coverage_check_request(claim, refusal)) return false;
  const struct offer *offer = claim->offer;
  const char *version = entitlements_serving_version(entitlements, offer->feature, offer->version);
  if (version == NULL) return refuse_unlicensed(entitlements, offer, refusal);
  while (version != NULL && !check_version(entitlements, claim, version, covered, refusal)) {
    // Any higher version may continue a held grant.
    version = claim->kind == CLAIM_RENEWAL ? entitlements_next_version(entitlements, offer->feature, version) : NULL;
  }
  return version != NULL;
}

bool fail_not_covered(lic_error *error, const char *subject, const struct refusal *refusal) {
  static const char *const names[] = {"REQUEST", "FEATURE", "VERSION", "RELEASE", "EXPIRED", "BORROW", "COUNT"};
  fail(error, "NOT_COVERED", "The license does not cover %s. %s", subject, refusal->message);
  text_copy(error->reason, sizeof error->reason, names[refusal->reason]);
  return false;
}
