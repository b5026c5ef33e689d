#include "activation/advice.h"

#include "base/failure.h"
#include "local/attempts.h"

static void explain_end(const struct record *record, const struct last_attempt *last, lic_error *error) {
  text_format(error->message, sizeof error->message,
              "This machine's license file expired on %s, and could not be refreshed. %s%s",
              date_format_day(record_expiry_ms(record) - 1).text,
              text_equal(last->code, "ACTIVATION_UNAVAILABLE") ? "Go online, and try again. " : "", last->message);
}

/** Returns false if no activation has denied the call as EXPIRED. */
static bool blame_activation(struct activations *activations, const struct attempts *attempts, lic_error *telling) {
  struct record *records = activations_read(activations);
  bool is_found = false;
  for (const struct record *record = records; record != NULL; record = record->next) {
    const struct attempt *denial = record_expiry_among(record, attempts, system_now().wall_ms);
    if (denial == NULL) continue;
    struct last_attempt last = activations_attempt(activations, record);
    if (is_found && last.refusal[0] != '\0') continue;
    is_found = true;
    *telling = denial->error;
    if (last.code[0] != '\0') explain_end(record, &last, telling);
    if (last.refusal[0] == '\0') break;
  }
  records_free(records);
  return is_found;
}

static bool blame_trial(const struct attempts *attempts, const char *advice, lic_error *telling) {
  for (const struct attempt *one = attempts->first; one != NULL; one = one->next) {
    if (one->kind != ATTEMPT_TRIAL || !one->has_result || !failure_is(&one->error, "EXPIRED")) continue;
    *telling = one->error;
    text_format(telling->message, sizeof telling->message, "%s %s", one->error.message, advice);
    return true;
  }
  return false;
}

void advice_add(struct activations *activations, const struct attempts *attempts, lic_error *error) {
  if (activations->url.length == 0) return;
  const char *advice = activations->sources->advice;
  lic_error telling = *error;
  if (attempts->first == NULL) {
    text_format(error->message, sizeof error->message, "This product is not activated. %s %s", advice, telling.message);
  } else if (failure_is(error, "EXPIRED") &&
             (blame_activation(activations, attempts, &telling) || blame_trial(attempts, advice, &telling))) {
    *error = telling;
    attempts_list_sources(attempts, &telling, error);
  }
}
