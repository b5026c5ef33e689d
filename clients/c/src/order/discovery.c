#include "order/discovery.h"

#include <string.h>

#include "base/failure.h"
#include "client/client.h"
#include "client/triad.h"
#include "local/license_files.h"
#include "refresh/hosted_keys.h"
#include "seats/transaction.h"
#include "system/files.h"

/** Settings with the same addresses share one attempt. */
static void add_triad(lic_client *client, struct attempts *attempts, const struct address_list *addresses,
                      const char *origin) {
  monitor_lock(&client->monitor);
  struct triad *triad = triad_of(client, addresses);
  monitor_unlock(&client->monitor);
  if (triad == NULL) attempts->lacks_memory = true;
  struct attempt *attempt = attempts->first;
  while (attempt != NULL && attempt->triad != triad) attempt = attempt->next;
  if (attempt == NULL) attempt = attempts_add(attempts, ATTEMPT_SERVERS, origin, NULL);
  if (attempt != NULL) attempt->triad = triad;
}

/** Replaces the licenses with servers by one attempt for all addresses. `setting` is NULL for the directories. */
static void add_servers(lic_client *client, struct attempts *attempts, const struct site_setting *setting) {
  struct address_list addresses = {0};
  struct buffer origin = {0};
  if (setting != NULL) {
    addresses = setting->entries.servers;
    buffer_add_text(&origin, setting->name);
  }
  for (struct attempt **at = &attempts->first; *at != NULL;) {
    size_t count = addresses.count;
    if ((*at)->local != NULL && source_add_servers((*at)->local, &addresses)) {
      if (addresses.count > count) BUFFER_JOIN(&origin, origin.length == 0 ? "" : " and ", (*at)->place);
      attempts_remove(at);
    } else {
      at = &(*at)->next;
    }
  }
  if (addresses.count > 0) add_triad(client, attempts, &addresses, buffer_text(&origin));
  buffer_free(&origin);
}

/** A license that can't be used is left to its file if that exists, so that its error appears only once. */
static void add_activations(lic_client *client, struct attempts *attempts) {
  struct record *records = activations_read(&client->activations);
  for (const struct record *record = records; record != NULL; record = record->next) {
    const struct local_source *source = record->source;
    if (!record->is_usable && (source->file != NULL || file_exists(source->path))) continue;
    struct attempt *attempt = attempts_add(attempts, ATTEMPT_FILE, source->path, &source->failure);
    if (attempt != NULL && record->is_usable) attempt->local = source;
    if (attempt != NULL) attempt->is_foreign = source->is_foreign;
  }
  records_free(records);
}

static void add_directories(lic_client *client, struct attempts *attempts) {
  add_activations(client, attempts);
  for (size_t i = 0; i < DIRECTORY_COUNT; i++) {
    const struct buffer *directory = &client->site.directories[i];
    if (directory->length > 0) license_files_add_optional(attempts, &client->sources, directory->bytes);
  }
  add_servers(client, attempts, NULL);
}

static void add_setting(lic_client *client, struct attempts *attempts, const struct site_setting *setting) {
  if (setting->failure.status != LIC_OK) {
    attempts_add(attempts, ATTEMPT_SERVERS, setting->name, &setting->failure);
    return;
  }
  const struct buffer *paths = &setting->entries.paths;
  for (size_t at = 0; at < paths->length; at += strlen(paths->bytes + at) + 1) {
    license_files_add_path(attempts, &client->sources, paths->bytes + at);
  }
  add_servers(client, attempts, setting);
}

/** The first attempt with the latest edition of this local license. The trial may be ruled out, so it hides no file. */
static const struct attempt *latest_edition(const struct attempts *attempts, const struct json *file) {
  const struct attempt *latest = NULL;
  for (const struct attempt *one = attempts->first; one != NULL; one = one->next) {
    const struct json *other = one->local == NULL ? NULL : one->local->file;
    if (!json_is(other, "id", json_text(file, "id")) || !json_is(other, "vendor", json_text(file, "vendor"))) continue;
    if (latest != NULL && latest->kind != one->kind) break;
    if (latest == NULL || source_issued_ms(one->local) > source_issued_ms(latest->local)) latest = one;
  }
  return latest;
}

static void keep_latest_editions(lic_client *client, struct attempts *attempts) {
  for (struct attempt **at = &attempts->first; *at != NULL;) {
    const struct local_source *local = (*at)->local;
    if (local != NULL && latest_edition(attempts, local->file) != *at) {
      attempts_remove(at);
      continue;
    }
    if (local != NULL) transaction_continue(client, local);
    at = &(*at)->next;
  }
}

bool discovery_list_sources(lic_client *client, struct attempts *attempts, lic_error *error) {
  const struct site *site = &client->site;
  if (site->is_offline) {
    // Without addresses, every call fails immediately with NO_SERVER.
    add_triad(client, attempts, &(struct address_list){0}, "");
  } else {
    add_directories(client, attempts);
    hosted_keys_read(client, attempts);
  }
  for (size_t i = 0; i < site->setting_count; i++) add_setting(client, attempts, &site->settings[i]);
  if (site->trial.length > 0) license_files_add_text(attempts, &client->sources, NULL, site->trial.bytes);
  if (attempts->lacks_memory) return fail_without_memory(error);
  keep_latest_editions(client, attempts);
  return true;
}
