#include "refresh/hosted_keys.h"

#include <string.h>

#include "activation/hosted_record.h"
#include "base/failure.h"
#include "client/triad.h"
#include "local/attempts.h"
#include "system/machine.h"

/** With the lock. NULL if there is no memory. */
static struct hosted_key *add_key(lic_client *client, const char *id) {
  struct hosted_key *key = calloc(1, sizeof *key);
  if (key == NULL) return NULL;
  text_copy(key->id, sizeof key->id, id);
  text_format(key->name, sizeof key->name, "activation %s", id);
  key->canceller.client = client;
  key->outage_until_ms = key->next_look_ms = key->last.at_ms = LONG_AGO_MS;
  key->next = client->hosted.first;
  client->hosted.first = key;
  return key;
}

/** With the lock. The id of the key in the variable is empty. */
static struct hosted_key *find_key(const lic_client *client, const char *id) {
  struct hosted_key *key = client->hosted.first;
  while (key != NULL && !text_equal(key->id, id)) key = key->next;
  return key;
}

bool hosted_keys_init(lic_client *client, lic_error *error) {
  if (client->poster.post == NULL || client->site.is_offline || machine_is_privileged()) return true;
  char variable[NAME_SIZE];
  struct buffer value = {0};
  site_name_variable(variable, client->trust.vendor, "KEY");
  system_variable(variable, &value);
  const char *text = buffer_text(&value) + strspn(buffer_text(&value), WHITE_SPACE);
  size_t length = strlen(text);
  while (length > 0 && strchr(WHITE_SPACE, text[length - 1]) != NULL) length--;
  struct hosted_key *key = length == 0 ? NULL : add_key(client, "");
  if (key != NULL) {
    text_format(key->name, sizeof key->name, "the key in %s", variable);
    buffer_add(&client->hosted.variable, text, length);
  }
  bool has_memory = !value.has_failed && !client->hosted.variable.has_failed && (length == 0 || key != NULL);
  buffer_free(&value);
  return has_memory || fail_without_memory(error);
}

bool hosted_key_adopt(lic_client *client, struct hosted_key *key, const struct record *record) {
  struct address_list addresses;
  struct access access = hosted_record_access(record);
  hosted_record_addresses(record, &addresses);
  struct triad *triad = addresses.count == 0 ? NULL : triad_of_key(client, &addresses, key);
  if (triad == NULL && addresses.count > 0) return false;
  bool has_followed = triad != NULL && triad_follow(client, triad, &addresses, &access);
  bool is_changed = has_followed || triad != key->triad;
  // The service's refusal was that of an earlier record, as before the user has typed a new key.
  if (is_changed || key->issued_ms != record_issued_ms(record))
    key->last = (struct last_attempt){.at_ms = key->last.at_ms, .pause_ms = key->last.pause_ms};
  key->has_record = true;
  key->issued_ms = record_issued_ms(record);
  key->refresh_at_ms = json_whole(&record->fields, "refreshAtMs");
  key->triad = triad;
  if (!is_changed) return true;
  key->edition++;
  key->outage_until_ms = LONG_AGO_MS;
  waker_wake(client->waker);
  return true;
}

/** `key` is NULL if there was no memory for it. */
static void add_attempt(struct attempts *attempts, struct hosted_key *key) {
  if (attempts == NULL) return;
  struct attempt *attempt = key == NULL ? NULL : attempts_add(attempts, ATTEMPT_SERVERS, key->name, NULL);
  if (attempt != NULL) attempt->key = key;
  if (attempt == NULL) attempts->lacks_memory = true;
}

void hosted_keys_read(lic_client *client, struct attempts *attempts) {
  if (client->poster.post == NULL || client->site.is_offline) return;
  client_lock(client);
  uint64_t reading = ++client->hosted.readings;
  monitor_unlock(&client->monitor);
  struct record *records = activations_read_hosted(&client->activations);
  client_lock(client);
  if (client->hosted.variable.length > 0) add_attempt(attempts, find_key(client, ""));
  for (const struct record *record = records; record != NULL; record = record->next) {
    struct hosted_key *key = find_key(client, record->id);
    if (key == NULL) key = add_key(client, record->id);
    // A slow thread must not bring back the record that a refresh has replaced meanwhile.
    if (key != NULL && key->reading < reading) {
      key->reading = reading;
      if (!hosted_key_adopt(client, key, record)) key = NULL;
    }
    add_attempt(attempts, key);
  }
  monitor_unlock(&client->monitor);
  records_free(records);
}
