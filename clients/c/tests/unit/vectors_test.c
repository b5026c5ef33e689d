// The vectors that all clients share: packages/core/vectors and packages/protocol/conversations.
#include "base/dates.h"
#include "base/failure.h"
#include "base/instant.h"
#include "check.h"
#include "license/tally.h"
#include "license/token.h"
#include "unit.h"

/** A step of a case of coverage.json. */
struct step {
  struct wanted wanted;
  struct covered covered;
  struct tally_entry *counted;
};

static void read_wanted(struct wanted *wanted, const struct json *request) {
  text_copy(wanted->feature, NAME_SIZE, json_text(request, "feature"));
  text_copy(wanted->version, NAME_SIZE, json_text(request, "version"));
  text_copy(wanted->released_at, NAME_SIZE, json_text(request, "releasedAt"));
  text_copy(wanted->display, NAME_SIZE, json_text(request, "display"));
  text_copy(wanted->share_key, NAME_SIZE, json_text(request, "shareKey"));
  text_copy(wanted->holder.user, NAME_SIZE, json_text(request, "user"));
  wanted->count = (int32_t)json_number(request, "count");
  wanted->count_min = (int32_t)json_number_or(request, "countMin", wanted->count);
}

static enum claim_kind kind_of(const struct json *claim) {
  if (json_is(claim, "kind", "consumption")) return CLAIM_CONSUMPTION;
  if (json_is(claim, "kind", "borrow")) return CLAIM_BORROW;
  return json_is(claim, "kind", "renewal") ? CLAIM_RENEWAL : CLAIM_GRANT;
}

static bool expects_text(const struct json *expect, const char *key, const char *text) {
  return json_member(expect, key) == NULL || json_is(expect, key, text);
}

static bool expects_time(const struct json *expect, const char *key, int64_t ms) {
  return json_member(expect, key) == NULL || json_whole_or(expect, key, NEVER_MS) == ms;
}

static bool expects_takes(const struct json *takes, const struct covered *covered) {
  if (takes == NULL || takes->type == JSON_NULL) return takes == NULL || !covered->takes;
  return covered->takes && json_is(takes, "feature", covered->use.feature) &&
         json_is(takes, "version", covered->use.version) && json_number(takes, "count") == covered->use.amount;
}

static void check_values(const char *name, const struct json *expect, const struct covered *covered) {
  CHECK_FOR(name, expects_text(expect, "licenseId", covered->license_id));
  CHECK_FOR(name, expects_text(expect, "licensee", covered->licensee));
  CHECK_FOR(name, expects_text(expect, "vendorData", covered->vendor_data));
  CHECK_FOR(name, expects_time(expect, "expiresAtMs", covered->expires_at_ms));
  CHECK_FOR(name, expects_time(expect, "validUntilMs", covered->valid_until_ms));
  CHECK_FOR(name, expects_takes(json_member(expect, "takes"), covered));
  bool is_shared = covered->use.share.fields != 0;
  CHECK_FOR(name, json_member(expect, "isShared") == NULL || json_is_true(expect, "isShared") == is_shared);
}

static void play_claim(const struct json *vector, const struct entitlements *entitlements, struct tally *held,
                       struct step *steps, size_t index) {
  const char *name = json_text(vector, "name");
  const struct json *given = json_member(&json_list(vector, "steps")->items[index], "claim");
  const struct json *expect = json_member(&json_list(vector, "steps")->items[index], "expect");
  struct step *step = &steps[index];
  struct offer offer;
  struct refusal refusal;
  read_wanted(&step->wanted, json_member(given, "request"));
  offer_read(&offer, json_member(given, "answer"));
  struct claim claim = {kind_of(given), &step->wanted, &offer, date_start_ms(json_text(vector, "now")), held};
  if (coverage_check(entitlements, &claim, &step->covered, &refusal)) {
    CHECK_FOR(name, json_is_true(expect, "isCovered"));
    check_values(name, expect, &step->covered);
    if (claim.kind != CLAIM_RENEWAL) step->counted = tally_add(held, &step->covered.use);
  } else {
    lic_error error;
    fail_not_covered(&error, name, &refusal);
    CHECK_FOR(error.message, json_is(expect, "reason", error.reason));
  }
}

void test_coverage_case(const struct json *vector) {
  const struct json *list = json_list(vector, "steps");
  struct step *steps = calloc(list->count, sizeof *steps);
  struct tally held = {0};
  CHECK(steps != NULL);
  for (size_t i = 0; i < list->count; i++) {
    if (json_member(&list->items[i], "claim") != NULL) {
      const struct json *active_files = json_member(&list->items[i], "licenses") == NULL ? vector : &list->items[i];
      struct entitlements entitlements;
      CHECK(entitlements_read(&entitlements, json_list(active_files, "licenses")));
      play_claim(vector, &entitlements, &held, steps, i);
      entitlements_free(&entitlements);
    } else {
      const struct step *released = &steps[(size_t)json_number(&list->items[i], "release")];
      tally_remove(released->counted, &released->covered.use);
    }
  }
  tally_free(&held);
  free(steps);
}

static struct trust trust_of(const struct json *vector) {
  struct trust trust;
  lic_error error;
  CHECK(trust_init(&trust, &(lic_options){.vendor_keys = json_text(vector, "vendorKey")}, &error));
  return trust;
}

void test_welcome_case(const struct json *vector) {
  struct trust trust = trust_of(vector);
  struct greeting greeting = {"", ""};
  lic_error error;
  text_copy(greeting.nonce, sizeof greeting.nonce, json_text(vector, "nonce"));
  bool is_trusted = trust_check_welcome(&trust, json_member(vector, "welcome"), &greeting, &error) != NULL;
  CHECK_FOR(json_text(vector, "name"), is_trusted == json_is_true(vector, "isTrusted"));
  // The vectors were sent without TLS, so none of them signs a certificate.
  text_copy(greeting.certificate_hash, HASH_SIZE, "00");
  CHECK(trust_check_welcome(&trust, json_member(vector, "welcome"), &greeting, &error) == NULL);
  trust_free(&trust);
}

static bool is_usable(const struct json *vector, const struct trust *trust, struct token *token, lic_error *error) {
  if (!token_verify(token, json_text(vector, "token"), trust, error)) return false;
  struct wanted wanted = {.count = token->offer.count, .count_min = token->offer.count};
  text_copy(wanted.feature, NAME_SIZE, json_text(vector, "feature"));
  text_copy(wanted.version, NAME_SIZE, json_text(vector, "version"));
  struct token_check check = {trust, json_text(vector, "host"), &wanted, token->offer.since_ms};
  struct covered covered;
  if (!token_check(token, &check, &covered, error)) return false;
  return json_whole(vector, "nowMs") < token->offer.until_ms || fail(error, "BORROW_OVER", "It has expired.");
}

void test_token_case(const struct json *vector) {
  struct trust trust = trust_of(vector);
  struct token token;
  lic_error error;
  const char *code = is_usable(vector, &trust, &token, &error) ? NULL : error.code;
  CHECK_FOR(json_text(vector, "name"), json_is(vector, "error", code));
  token_free(&token);
  trust_free(&trust);
}
