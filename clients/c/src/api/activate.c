// The calls for license keys (docs/reference/activation.md).
#include "activation/choice.h"
#include "activation/record_files.h"
#include "activation/service.h"
#include "api/perform.h"
#include "base/failure.h"
#include "json/write.h"
#include "refresh/hosted_keys.h"
#include "refresh/poster.h"
#include "refresh/refresh_request.h"
#include "refresh/refresher.h"

/** The arguments of any of the calls. */
struct activation_call {
  const char *key;
  const char *id_or_feature;
  const lic_canceller *canceller;
  lic_activation_function *on_activation;
  void *context;
  char *text;
};

static bool check_option(const lic_client *client, lic_error *error) {
  return client->poster.post != NULL || fail_argument(error, "activation", "must be set in the options for this call");
}

/** `host` gets the reason why the request has no host id, or else LIC_OK. */
static bool write_request(const lic_client *client, const char *key, struct buffer *body, lic_error *host,
                          lic_error *error) {
  failure_clear(host);
  if (!check_option(client, error)) return false;
  if (key == NULL) return fail_argument(error, "key", "must not be NULL");
  if (!activations_begin_request(&client->activations, key, client->identity.host, body, error)) return false;
  if (record_put_host(body, host)) failure_clear(host);
  json_close(body, '}');
  return true;
}

/** A key for hosted seats needs no host id. Any other key does, and no retry would help it. */
static bool post_key(lic_client *client, const char *key, struct exchange *exchange, lic_error *error) {
  lic_error host;
  if (!write_request(client, key, &exchange->body, &host, error)) return false;
  if (poster_exchange(client, exchange, error)) return true;
  if (host.status == LIC_OK || error->status == LIC_CANCELLED) return false;
  const lic_error cause = *error;
  *error = host;
  if (failure_is(&cause, "LICENSE_KEY_WRONG_KIND")) return false;
  return fail(error, host.code, "%s A key for hosted seats needs no host id. %s", host.message, cause.message);
}

static void show(lic_client *client, const struct record *record, const struct activation_call *call) {
  const struct json *fields = &record->fields;
  struct last_attempt last = activations_attempt(&client->activations, record);
  int64_t wall_ms = system_now().wall_ms;
  bool is_urgent = wall_ms >= json_whole(fields, "urgentAtMs") || record_is_expired(record, wall_ms);
  int64_t file_ends_at_ms = record->is_hosted ? NEVER_MS : json_whole_or(fields, "fileEndsAtMs", NEVER_MS);
  bool ends_early = file_ends_at_ms < json_whole_or(fields, "paidUntilMs", NEVER_MS);
  lic_activation activation = {
      .size = sizeof activation,
      .license_id = record->id,
      .licensee = json_text(fields, "licensee"),
      .problem = last_attempt_problem(&last, wall_ms),
      .paid_until_ms = json_whole(fields, "paidUntilMs"),
      .file_ends_at_ms = is_never(file_ends_at_ms) ? 0 : file_ends_at_ms,
      .is_running_out = ends_early && is_urgent && last.refusal[0] == '\0',
      .is_hosted = record->is_hosted,
  };
  call->on_activation(call->context, &activation);
}

static bool activate(lic_client *client, void *argument, lic_error *error) {
  const struct activation_call *call = argument;
  struct exchange exchange = {
      .path = "/v1/activate", .canceller = call->canceller, .retries = RETRIES_AFTER_INTERRUPTION};
  bool is_answered = post_key(client, call->key, &exchange, error);
  struct record *record = is_answered ? refresh_request_accept(client, &exchange.answer, NULL, error) : NULL;
  refresher_review(client);
  hosted_keys_read(client, NULL);
  buffer_free(&exchange.body);
  buffer_free(&exchange.answer);
  if (record == NULL) return false;
  // The new record may have the `issuedAtMs` of one that was refused.
  struct last_attempt last = activations_attempt(&client->activations, record);
  // The attempts of a replaced hosted key must not delay a refresh under the new one.
  struct last_attempt cleared = {.at_ms = record->is_hosted ? 0 : last.at_ms};
  if (last.at_ms != LONG_AGO_MS) activations_save_attempt(&client->activations, record, &cleared);
  if (call->on_activation != NULL) show(client, record, call);
  records_free(record);
  return true;
}

lic_status lic_activate(lic_client *client, const char *key, lic_canceller *canceller,
                        lic_activation_function *on_activation, void *context, lic_error *error) {
  struct activation_call call = {
      .key = key, .canceller = canceller, .on_activation = on_activation, .context = context};
  return client_perform(client, activate, &call, error);
}

static bool list(lic_client *client, void *argument, lic_error *error) {
  const struct activation_call *call = argument;
  if (!check_option(client, error)) return false;
  if (call->on_activation == NULL) return fail_argument(error, "on_activation", "must not be NULL");
  struct record *records = activations_read_all(&client->activations);
  for (const struct record *record = records; record != NULL; record = record->next) show(client, record, call);
  records_free(records);
  return true;
}

lic_status lic_list_activations(lic_client *client, lic_activation_function *on_activation, void *context,
                                lic_error *error) {
  struct activation_call call = {.on_activation = on_activation, .context = context};
  return client_perform(client, list, &call, error);
}

/** Tries each activation, and then fails with the first error. Beside a success, a final refusal is none. */
static bool refresh(lic_client *client, void *argument, lic_error *error) {
  const struct activation_call *call = argument;
  if (!check_option(client, error)) return false;
  struct record *records = activations_read_all(&client->activations);
  bool is_done = records != NULL || fail(error, "NOT_ACTIVATED", "This machine has no activation.");
  bool is_refreshed = false;
  lic_error first_other = {.status = LIC_OK};
  for (const struct record *record = records; record != NULL; record = record->next) {
    lic_error failure;
    if (refresher_refresh(client, record, call->canceller, &failure)) {
      is_refreshed = true;
      continue;
    }
    if (is_done) *error = failure;
    if (first_other.status == LIC_OK && !service_is_final_refusal(&failure)) first_other = failure;
    is_done = false;
  }
  records_free(records);
  if (is_refreshed) *error = first_other;
  return is_refreshed ? error->status == LIC_OK : is_done;
}

lic_status lic_refresh(lic_client *client, lic_canceller *canceller, lic_error *error) {
  struct activation_call call = {.canceller = canceller};
  return client_perform(client, refresh, &call, error);
}

static bool release(lic_client *client, const struct record *record, const lic_canceller *canceller, lic_error *error) {
  // The service records no machines for hosted seats.
  if (record->is_hosted) return activations_remove(&client->activations, record, error);
  struct exchange exchange = {.path = "/v1/deactivate", .canceller = canceller, .retries = RETRIES_AFTER_INTERRUPTION};
  struct json answer;
  json_open(&exchange.body, NULL, '{');
  json_put_text(&exchange.body, "token", json_text(&record->fields, "token"));
  json_close(&exchange.body, '}');
  bool is_answered = poster_exchange(client, &exchange, error);
  json_parse(&answer, buffer_text(&exchange.answer), exchange.answer.length, JSON_MESSAGE);
  bool is_released = json_is_true(&answer, "isReleased");
  json_free(&answer);
  buffer_free(&exchange.answer);
  if (!is_answered) return false;
  if (!is_released)
    return service_fail(client->activations.url.bytes, "the response does not confirm the release", error);
  return activations_remove(&client->activations, record, error);
}

/** Refreshes the hosted records that an older client has saved without their features. Fails only if cancelled. */
static bool learn_hosted_features(lic_client *client, const lic_canceller *canceller, lic_error *error) {
  struct record *records = activations_read_hosted(&client->activations);
  bool is_cancelled = false;
  for (const struct record *record = records; record != NULL && !is_cancelled; record = record->next) {
    lic_error failure;
    if (json_list(&record->fields, "features")->count > 0) continue;
    is_cancelled = !refresher_refresh(client, record, canceller, &failure) && failure.status == LIC_CANCELLED;
    if (is_cancelled) *error = failure;
  }
  records_free(records);
  return !is_cancelled;
}

static bool is_license_id(lic_client *client, const char *text) {
  struct record *records = activations_read_all(&client->activations);
  bool is_id = activation_with_id(records, text) != NULL;
  records_free(records);
  return is_id;
}

static bool deactivate(lic_client *client, void *argument, lic_error *error) {
  const struct activation_call *call = argument;
  const char *wanted = call->id_or_feature;
  if (!check_option(client, error)) return false;
  if (wanted != NULL) {
    if (!text_is_name(wanted)) return fail_argument(error, "id_or_feature", "must be a license id or a feature");
    if (!is_license_id(client, wanted) && !learn_hosted_features(client, call->canceller, error)) return false;
  }
  struct record *records = activations_read_all(&client->activations);
  const struct record *record = activation_choose(records, wanted, error);
  // A released place would stop the other users of a machine whose record stays.
  bool is_released = record != NULL && record_files_check_removal(&client->site, record, error) &&
                     release(client, record, call->canceller, error);
  records_free(records);
  return is_released;
}

lic_status lic_deactivate(lic_client *client, const char *id_or_feature, lic_canceller *canceller, lic_error *error) {
  struct activation_call call = {.id_or_feature = id_or_feature, .canceller = canceller};
  return client_perform(client, deactivate, &call, error);
}

static bool copy_request(lic_client *client, void *argument, lic_error *error) {
  const struct activation_call *call = argument;
  if (call->text == NULL) return fail_argument(error, "text", "must not be NULL");
  struct buffer body = {0};
  lic_error host;
  bool is_written = write_request(client, call->key, &body, &host, error);
  if (host.status != LIC_OK) *error = host;
  bool is_done =
      is_written && host.status == LIC_OK && (!body.has_failed || fail_without_memory(error)) &&
      (body.length < LIC_ACTIVATION_REQUEST_SIZE || fail_argument(error, "vendor_keys", "has too many keys"));
  if (is_done) text_copy(call->text, LIC_ACTIVATION_REQUEST_SIZE, body.bytes);
  buffer_free(&body);
  return is_done;
}

lic_status lic_activation_request(lic_client *client, const char *key, char text[LIC_ACTIVATION_REQUEST_SIZE],
                                  lic_error *error) {
  if (text != NULL) text[0] = '\0';
  return client_perform(client, copy_request, &(struct activation_call){.key = key, .text = text}, error);
}
