#include "local/attempts.h"
#include <stdlib.h>
#include <string.h>
#include "base/failure.h"
#include "json/write.h"

struct attempt *attempts_add(struct attempts *attempts, enum attempt_kind kind, const char *place,
                             const lic_error *failure) {
  struct attempt **end = &attempts->first;
  while (*end != NULL) end = &(*end)->next;
  size_t size = strlen(place) + 1;
  struct attempt *attempt = *end = calloc(1, sizeof *attempt + size);
  if (attempt == NULL) {
    attempts->lacks_memory = true;
    return NULL;
  }
  attempt->kind = kind;
  if (failure != NULL) attempt->error = *failure;
  memcpy(attempt->place, place, size);
  return attempt;
}

void attempts_remove(struct attempt **at) {
  struct attempt *attempt = *at;
  *at = attempt->next;
  free(attempt);
}

void attempts_free(struct attempts *attempts) {
  while (attempts->first != NULL) attempts_remove(&attempts->first);
}

bool attempts_have(const struct attempts *attempts, attempt_test *test) {
  const struct attempt *attempt = attempts->first;
  while (attempt != NULL && !(attempt->has_result && test(attempt))) attempt = attempt->next;
  return attempt != NULL;
}

bool attempt_has_succeeded(const struct attempt *attempt) { return attempt->error.status == LIC_OK; }

static bool has_key_failed(const struct attempt *attempt) {
  const char *code = attempt->error.code;
  return attempt->key != NULL &&
         (text_starts_with(code, "LICENSE_KEY_") || text_is_among(code, "SALE_ENDED ACTIVATION_UNAVAILABLE"));
}

bool attempt_is_unreached(const struct attempt *attempt) {
  return text_is_among(attempt->error.code, "NO_SERVER SERVER_NOT_TRUSTED CRYPTO_UNSUPPORTED") ||
         has_key_failed(attempt);
}

bool attempt_is_not_licensed(const struct attempt *attempt) {
  return text_is_among(attempt->error.code, "UNKNOWN_FEATURE VERSION_NOT_LICENSED RELEASE_NOT_COVERED");
}

bool attempt_is_answered(const struct attempt *attempt) {
  return attempt->triad != NULL && !attempt_is_unreached(attempt);
}

bool attempt_is_full(const struct attempt *attempt) {
  return attempt->local != NULL && failure_is(&attempt->error, "NO_SEATS");
}

/** Whether the source might serve the request if it worked. */
static bool is_out_of_order(const struct attempt *attempt) {
  return !attempt_has_succeeded(attempt) && !attempt->is_foreign && !attempt_is_not_licensed(attempt);
}

/** A server of this vendor counts even if it is not trusted, as with a revoked license. */
static bool rules_out_trial(const struct attempt *attempt) {
  if (attempt->triad == NULL) return attempt_is_full(attempt);
  // As with a desktop's key, the hosted seats of one product don't rule out the trial of another.
  if (attempt->key != NULL && !is_out_of_order(attempt)) return false;
  return !attempt->is_foreign && !failure_is(&attempt->error, "NO_SERVER") && !has_key_failed(attempt);
}

enum trial_use attempts_trial_use(const struct attempts *attempts) {
  if (attempts_have(attempts, rules_out_trial)) return TRIAL_NOT_USED;
  return attempts_have(attempts, is_out_of_order) ? TRIAL_GOES_ON : TRIAL_MAY_START;
}

static bool is_outage(const struct attempt *attempt) {
  return text_is_among(attempt->error.code, "NO_SERVER NO_QUORUM") || has_key_failed(attempt);
}

static bool is_decided(const struct attempt *attempt) { return attempt_is_answered(attempt) && !is_outage(attempt); }

static bool has_own_servers(const struct attempt *attempt) { return attempt->triad != NULL && !attempt->is_foreign; }

bool attempts_allow_borrow(const struct attempts *attempts) {
  if (attempts_have(attempts, is_decided)) return false;
  return attempts_have(attempts, is_outage) || !attempts_have(attempts, has_own_servers);
}

static int weight_of(const struct attempt *attempt) {
  if (attempt->kind == ATTEMPT_SERVERS && attempt->is_foreign) return 0;
  if (failure_is(&attempt->error, "LICENSE_SIGNATURE")) return 1;
  if (failure_is(&attempt->error, "UNKNOWN_FEATURE")) return 2;
  return text_is_among(attempt->error.code, "NO_SEATS WAIT_OVER") ? 4 : 3;
}

static bool tells_more(const struct attempt *one, const struct attempt *other) {
  return weight_of(one) == weight_of(other) ? one->kind > other->kind : weight_of(one) > weight_of(other);
}

static void describe(const struct attempt *attempt, struct buffer *names, struct buffer *details) {
  static const char *const kinds[] = {[ATTEMPT_FILE] = "file", [ATTEMPT_SERVERS] = "server", [ATTEMPT_TRIAL] = "trial"};
  bool is_file = attempt->kind == ATTEMPT_FILE;
  BUFFER_JOIN(names, names->length == 0 ? "" : ", ", is_file ? attempt->place : kinds[attempt->kind], " (",
              attempt->error.code, ")");
  json_open(details, NULL, '{');
  json_put_text(details, "kind", kinds[attempt->kind]);
  if (is_file) json_put_text(details, "path", attempt->place);
  json_put_text(details, "code", attempt->error.code);
  json_put_text(details, "message", attempt->error.message);
  json_close(details, '}');
}

void attempts_list_sources(const struct attempts *attempts, const lic_error *telling, lic_error *error) {
  struct buffer names = {0};
  struct buffer details = {0};
  buffer_add_text(&details, "{\"sources\":[");
  for (const struct attempt *attempt = attempts->first; attempt != NULL; attempt = attempt->next) {
    if (attempt->has_result) describe(attempt, &names, &details);
  }
  text_format(error->message, sizeof error->message, "%s Tried: %s.", telling->message, buffer_text(&names));
  bool has_facts = strlen(telling->details) > strlen("{}");
  BUFFER_JOIN(&details, has_facts ? "]," : "]}", has_facts ? telling->details + 1 : "");
  bool fits = !details.has_failed && details.length < sizeof error->details;
  if (fits) text_copy(error->details, sizeof error->details, details.bytes);
  buffer_free(&names);
  buffer_free(&details);
}

void attempts_explain(const struct attempts *attempts, lic_error *error) {
  const struct attempt *telling = NULL;
  size_t count = 0;
  for (const struct attempt *attempt = attempts->first; attempt != NULL; attempt = attempt->next) {
    if (!attempt->has_result) continue;
    if (telling == NULL || tells_more(attempt, telling)) telling = attempt;
    count++;
  }
  if (telling == NULL) return;
  *error = telling->error;
  if (count > 1 || telling->kind != ATTEMPT_SERVERS) attempts_list_sources(attempts, &telling->error, error);
}
