#include "api/about.h"
#include <string.h>
#include "api/perform.h"
#include "base/failure.h"
#include "client/waiting.h"
#include "local/machine_id.h"
#include "order/order.h"
#include "seats/transaction.h"

static int compare_features(const void *first, const void *second) {
  const lic_feature *one = first;
  const lic_feature *other = second;
  int order = strcmp(one->feature, other->feature);
  if (order == 0)
    order = version_is_below(other->version, one->version) - version_is_below(one->version, other->version);
  return order != 0 ? order : (one->expires_at_ms > other->expires_at_ms) - (one->expires_at_ms < other->expires_at_ms);
}

static void add_part(struct buffer *list, const struct part *part, const struct local_source *source,
                     int64_t first_use_ms) {
  const struct json *served = json_list(part->terms, json_member(part->terms, "suite") == NULL ? "tokens" : "suite");
  lic_feature entry = {
      .size = sizeof entry,
      .feature = part->name,
      .version = part->version_text,
      .vendor_data = json_text_or(part->terms, "vendorData", NULL),
      .licensee = json_text(part->file, "licensee"),
      .license_id = json_text(part->file, "id"),
      .source = source_kind(source),
      .source_path = source == NULL ? NULL : source->path,
      .expires_at_ms = source == NULL ? part->expires_at_ms : local_expiry_ms(part->terms, first_use_ms),
  };
  buffer_add(list, &entry, sizeof entry);
  for (size_t i = 0; i < served->count; i++) {
    entry.feature = json_text(&served->items[i], "name");
    entry.version = json_text(&served->items[i], "version");
    buffer_add(list, &entry, sizeof entry);
  }
}

bool about_list(const struct listing *listing, const struct license *license, const struct local_source *source,
                int64_t first_use_ms, lic_error *error) {
  struct buffer list = {0};
  for (size_t i = 0; i < license->entitlements.count; i++)
    add_part(&list, &license->entitlements.parts[i], source, first_use_ms);
  lic_feature *entries = (void *)list.bytes;
  size_t count = list.has_failed ? 0 : list.length / sizeof *entries;
  if (count > 0) qsort(entries, count, sizeof *entries, compare_features);
  for (size_t i = 0; i < count; i++) {
    if (entries[i].expires_at_ms == NEVER_MS) entries[i].expires_at_ms = 0;
    listing->on_feature(listing->context, &entries[i]);
  }
  buffer_free(&list);
  return count > 0 || fail_without_memory(error);
}

static bool show_servers(lic_client *client, struct triad *triad, const struct listing *listing, lic_error *error) {
  struct call *call = waiting_new_call(client, CALL_STATUS, 0, error);
  if (call == NULL) return false;
  client_lock(client);
  bool is_answered = waiting_run(client, triad, call, &(lic_request){0}, error);
  const struct license *license = triad->engine.issuer.license;
  client_unlock(client);
  if (!is_answered) return false;
  if (license == NULL) return fail(error, "SERVER_NOT_TRUSTED", "The server's current license is not trusted.");
  return about_list(listing, license, NULL, 0, error);
}

struct survey {
  lic_client *client;
  const struct listing *listing;
  /** The features that sources other than the trial have listed, each with its zero byte. */
  struct buffer names;
};

static void show_feature(void *context, const lic_feature *feature) {
  struct survey *survey = context;
  struct buffer *names = &survey->names;
  if (text_equal(feature->source, "trial")) {
    for (size_t at = 0; at < names->length; at += strlen(names->bytes + at) + 1) {
      if (text_equal(names->bytes + at, feature->feature)) return;
    }
  } else {
    buffer_add(names, feature->feature, strlen(feature->feature) + 1);
  }
  survey->listing->on_feature(survey->listing->context, feature);
}

/** No result is final, since the list has the features of all sources. */
static bool show_source(void *context, struct attempt *attempt) {
  lic_client *client = ((const struct survey *)context)->client;
  struct listing listing = {show_feature, context};
  struct local_time time;
  if (attempt->triad != NULL) {
    show_servers(client, attempt->triad, &listing, &attempt->error);
  } else if (transaction_peek(client, attempt->local, &time, &attempt->error)) {
    failure_clear(&attempt->error);
    about_list(&listing, attempt->local->license, attempt->local, time.first_use_ms, &attempt->error);
  }
  return false;
}

static bool list_features(lic_client *client, void *argument, lic_error *error) {
  struct survey survey = {.client = client, .listing = argument};
  if (survey.listing->on_feature == NULL) return fail_argument(error, "on_feature", "must not be NULL");
  struct order order = {.client = client, .ask = show_source, .context = &survey, .refreshes = true};
  bool is_done = order_run_once(order, error);
  buffer_free(&survey.names);
  return is_done;
}

lic_status lic_list_features(lic_client *client, void (*on_feature)(void *context, const lic_feature *feature),
                             void *context, lic_error *error) {
  return client_perform(client, list_features, &(struct listing){on_feature, context}, error);
}

static bool find_host_id(char *id, lic_error *error) {
  if (id == NULL) return fail_argument(error, "id", "must not be NULL");
  id[0] = '\0';
  system_pin_library();
  if (!crypto_start()) return fail(error, "SYSTEM", "The license client can't start its cryptography.");
  return machine_host_id(id, error);
}

lic_status lic_host_id(char id[LIC_HOST_ID_SIZE], lic_error *error) {
  lic_error own;
  if (error == NULL) error = &own;
  int entry = library_enter();
  if (find_host_id(id, error)) failure_clear(error);
  library_leave(entry);
  return error->status;
}
