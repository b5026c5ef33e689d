#include "activation/activations.h"

#include <string.h>

#include "activation/hosted_record.h"
#include "activation/record_files.h"
#include "activation/service.h"
#include "base/failure.h"
#include "json/write.h"
#include "system/files.h"

enum { ATTEMPT_BYTES_MAX = 65536 };

/** The texts that no directory has taken. */
struct activation_note {
  struct activation_note *next;
  char id[NAME_SIZE];
  struct buffer unsaved;
  /** Where the record belongs. */
  size_t directory;
  struct buffer attempt;
};

/** Where the list has the id's note, or else its end. */
static struct activation_note **find_note(struct activations *activations, const char *id) {
  struct activation_note **at = &activations->notes;
  while (*at != NULL && !text_equal((*at)->id, id)) at = &(*at)->next;
  return at;
}

/** Adds the note if it is missing. Returns NULL if there is no memory. */
static struct activation_note *note_of(struct activations *activations, const char *id) {
  struct activation_note **at = find_note(activations, id);
  if (*at != NULL) return *at;
  *at = calloc(1, sizeof **at);
  if (*at != NULL) text_copy((*at)->id, NAME_SIZE, id);
  return *at;
}

static void remove_note(struct activation_note **at) {
  struct activation_note *note = *at;
  if (note == NULL) return;
  *at = note->next;
  buffer_free(&note->unsaved);
  buffer_free(&note->attempt);
  free(note);
}

void activations_init(struct activations *activations, struct sources *sources, const struct site *site) {
  activations->sources = sources;
  activations->site = site;
  monitor_init(&activations->saving);
  monitor_init(&activations->monitor);
}

void activations_free(struct activations *activations) {
  while (activations->notes != NULL) remove_note(&activations->notes);
  buffer_free(&activations->url);
  monitor_free(&activations->saving);
  monitor_free(&activations->monitor);
}

bool activations_configure(struct activations *activations, const char *url, lic_error *error) {
  if (url == NULL) return true;
  size_t length = strlen(url);
  while (url[length - 1] == '/') length--;
  buffer_add(&activations->url, url, length);
  sources_advise(activations->sources, buffer_text(&activations->url));
  const char *keys = activations->sources->trust->vendor_keys;
  service_next_key_id(&keys, activations->key_id);
  return (!activations->url.has_failed && activations->key_id[0] != '\0') || fail_without_memory(error);
}

bool activations_begin_request(const struct activations *activations, const char *key, const char *host,
                               struct buffer *body, lic_error *error) {
  const struct trust *trust = activations->sources->trust;
  if (key[0] == '\0' || strlen(key) > LICENSE_KEY_BYTES_MAX)
    return fail(error, "LICENSE_KEY_INVALID", "The license key is %s.", key[0] == '\0' ? "empty" : "too long");
  json_open(body, NULL, '{');
  json_put_whole(body, "licActivation", 1);
  json_put_text(body, "vendor", trust->vendor);
  json_put_text(body, "key", key);
  json_put_text(body, "name", host);
  service_put_key_ids(body, trust->vendor_keys);
  json_put_flag(body, "hosted", true);
  return true;
}

/** Adds the records whose files have this prefix to a list, and returns that. */
static struct record *add_records(struct record *first, struct activations *activations, const char *prefix) {
  if (activations->url.length == 0) return NULL;
  monitor_lock(&activations->monitor);
  for (const struct activation_note *note = activations->notes; note != NULL; note = note->next) {
    struct record *record = record_parse(&note->unsaved);
    if (record != NULL && text_starts_with(record->stem, prefix) &&
        record_check(record, activations->sources, activations->site, note->directory)) {
      records_add(&first, record);
    } else {
      records_free(record);
    }
  }
  monitor_unlock(&activations->monitor);
  for (size_t i = 0; i < DIRECTORY_COUNT; i++)
    record_files_read(&first, activations->sources, activations->site, i, prefix);
  return first;
}

struct record *activations_read(struct activations *activations) {
  return add_records(NULL, activations, RECORD_PREFIX);
}

struct record *activations_read_hosted(struct activations *activations) {
  return add_records(NULL, activations, HOSTED_PREFIX);
}

struct record *activations_read_all(struct activations *activations) {
  return add_records(activations_read(activations), activations, HOSTED_PREFIX);
}

bool activations_has(struct activations *activations, const struct record *record, bool is_same_edition) {
  struct record *records = (record->is_hosted ? activations_read_hosted : activations_read)(activations);
  const struct record *present = records_find(records, record->id);
  bool has = present != NULL && (!is_same_edition || (record_issued_ms(present) == record_issued_ms(record) &&
                                                      present->is_usable == record->is_usable));
  // A hosted record with another token is that of a new key, which the answer for the old one must not touch.
  if (has && record->is_hosted) has = json_is(&present->fields, "token", json_text(&record->fields, "token"));
  records_free(records);
  return has;
}

/** Replaces the note's record or attempt by a copy of `text`, which may be NULL. Returns false without memory. */
static bool remember(struct activations *activations, const struct record *record, bool is_attempt,
                     const struct buffer *text) {
  monitor_lock(&activations->monitor);
  struct activation_note *note = text == NULL ? *find_note(activations, record->id) : note_of(activations, record->id);
  bool is_done = text == NULL;
  if (note != NULL) {
    struct buffer *kept = is_attempt ? &note->attempt : &note->unsaved;
    buffer_free(kept);
    if (text != NULL) buffer_add(kept, text->bytes, text->length);
    if (!is_attempt) note->directory = record->directory;
    is_done = !kept->has_failed;
  }
  monitor_unlock(&activations->monitor);
  return is_done;
}

static bool check_answer(struct activations *activations, struct record *record, const struct record *old,
                         lic_error *error) {
  size_t directory = activations->site->directories[OF_USER].length > 0 ? OF_USER : OF_MACHINE;
  if (!record_check(record, activations->sources, activations->site, old == NULL ? directory : old->directory))
    return fail_without_memory(error);
  if (old != NULL && (old->is_hosted || record->is_hosted)) {
    bool is_same = old->is_hosted == record->is_hosted && text_equal(old->id, record->id);
    return is_same || service_fail(activations->url.bytes, HOSTED_UNEXPECTED_ANSWER, error);
  }
  if (record->is_hosted) return true;
  // The activation has taken a place, which only a record can free.
  if (old == NULL && failure_is(&record->source->failure, "LICENSE_TERM_UNSUPPORTED")) {
    struct record *records = activations_read(activations);
    const struct record *present = records_find(records, record->id);
    bool has_usable = present != NULL && present->is_usable;
    records_free(records);
    if (!has_usable) return true;
  }
  if (record->source->file == NULL) {
    *error = record->source->failure;
    return false;
  }
  bool is_expected =
      record->is_usable && record_is_of_this_machine(record) && (old == NULL || text_equal(old->id, record->id));
  return is_expected || service_fail(activations->url.bytes, "the response contains a different license", error);
}

static bool keep(struct activations *activations, const struct record *record, const struct buffer *text,
                 bool is_refresh, lic_error *error) {
  const struct site *site = activations->site;
  struct buffer causes = {0};
  struct record elsewhere = *record;
  elsewhere.directory = is_refresh ? OF_USER : OF_MACHINE;
  bool is_saved = record_files_save(site, record, text, &causes) ||
                  (elsewhere.directory != record->directory && record_files_save(site, &elsewhere, text, &causes));
  if (!is_saved) {
    fail(error, "STORE_FAILED", "The license can't be saved, so it lasts only until this program exits.%s",
         buffer_text(&causes));
  }
  buffer_free(&causes);
  if (!remember(activations, record, false, is_saved ? NULL : text)) return fail_without_memory(error);
  if (!record->is_usable) *error = record->source->failure;
  return record->is_usable;
}

static bool keep_answer(struct activations *activations, const struct record *record, const struct buffer *answer,
                        bool is_refresh, lic_error *error) {
  if (!record->is_hosted) return keep(activations, record, answer, is_refresh, error);
  struct buffer text = {0};
  hosted_record_write(&text, record, activations->url.bytes, activations->sources->trust->vendor_keys);
  bool is_kept = text.has_failed ? fail_without_memory(error) : keep(activations, record, &text, is_refresh, error);
  buffer_free(&text);
  return is_kept;
}

struct record *activations_accept(struct activations *activations, const struct buffer *answer,
                                  const struct record *old, lic_error *error) {
  struct record *record = record_parse(answer);
  if (record == NULL) {
    service_fail(activations->url.bytes, "the response is not an activation (a captive portal may have sent it)",
                 error);
    return NULL;
  }
  failure_clear(error);
  monitor_lock(&activations->saving);
  bool is_removed = old != NULL && !activations_has(activations, old, false);
  bool is_done = check_answer(activations, record, old, error) &&
                 (is_removed || keep_answer(activations, record, answer, old != NULL, error));
  monitor_unlock(&activations->saving);
  if (is_done) return record;
  records_free(record);
  return NULL;
}

bool activations_remove(struct activations *activations, const struct record *record, lic_error *error) {
  struct buffer causes = {0};
  monitor_lock(&activations->saving);
  record_files_remove(activations->site, record, &causes);
  monitor_lock(&activations->monitor);
  remove_note(find_note(activations, record->id));
  monitor_unlock(&activations->monitor);
  monitor_unlock(&activations->saving);
  bool is_removed =
      (causes.length == 0 && !causes.has_failed) ||
      fail(error, "STORE_FAILED", "%s%s",
           record->is_hosted ? "The activation's files can't be removed. Ask an administrator to remove them."
                             : "This machine's activation slot was released, but its files can't be removed.",
           buffer_text(&causes));
  buffer_free(&causes);
  return is_removed;
}

struct last_attempt activations_attempt(struct activations *activations, const struct record *record) {
  struct buffer text = {0};
  monitor_lock(&activations->monitor);
  const struct activation_note *note = *find_note(activations, record->id);
  if (note != NULL && note->attempt.length > 0) buffer_add_text(&text, note->attempt.bytes);
  monitor_unlock(&activations->monitor);
  struct record_path path = record_files_attempt_path(activations->site, record, activations->key_id);
  if (text.length == 0) file_read(path.text, ATTEMPT_BYTES_MAX, &text);
  struct last_attempt attempt = last_attempt_parse(&text, record);
  buffer_free(&text);
  return attempt;
}

void activations_save_attempt(struct activations *activations, const struct record *record,
                              const struct last_attempt *attempt) {
  struct record_path path = record_files_attempt_path(activations->site, record, activations->key_id);
  struct buffer text = {0};
  last_attempt_write(&text, attempt, record);
  monitor_lock(&activations->saving);
  if (!text.has_failed && activations_has(activations, record, attempt->is_unsuccessful))
    remember(activations, record, true, record_files_write_attempt(activations->site, path.text, &text) ? NULL : &text);
  monitor_unlock(&activations->saving);
  buffer_free(&text);
}
