#include "activation/activations.h"

#include "activation/record_files.h"
#include "activation/service.h"
#include "api/client.h"
#include "base/failure.h"

enum { PAUSE_MS = 3600000 };

struct activation_note {
  struct activation_note *next;
  char id[NAME_SIZE];
  /** The text of a record that no directory has taken, and where it belongs. */
  struct buffer unsaved;
  size_t directory;
  /** By the wall clock. */
  int64_t paused_at_ms;
  lic_error problem;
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
  if (*at == NULL) return NULL;
  text_copy((*at)->id, NAME_SIZE, id);
  (*at)->paused_at_ms = LONG_AGO_MS;
  return *at;
}

static void remove_note(struct activation_note **at) {
  struct activation_note *note = *at;
  if (note == NULL) return;
  *at = note->next;
  buffer_free(&note->unsaved);
  free(note);
}

void activations_init(struct activations *activations) {
  monitor_init(&activations->saving);
  monitor_init(&activations->monitor);
}

void activations_free(struct activations *activations) {
  while (activations->notes != NULL) remove_note(&activations->notes);
  monitor_free(&activations->saving);
  monitor_free(&activations->monitor);
}

struct record *activations_read(lic_client *client) {
  struct record *first = NULL;
  if (client->poster.post == NULL) return NULL;
  monitor_lock(&client->activations.monitor);
  for (const struct activation_note *note = client->activations.notes; note != NULL; note = note->next) {
    struct record *record = record_parse(&note->unsaved);
    if (record != NULL && record_check(record, &client->sources, &client->site, note->directory)) {
      records_add(&first, record);
    } else {
      records_free(record);
    }
  }
  monitor_unlock(&client->activations.monitor);
  for (size_t i = 0; i < DIRECTORY_COUNT; i++) record_files_read(&first, &client->sources, &client->site, i);
  return first;
}

/** Forgets the pause and the problem, and remembers `unsaved` unless it is NULL. Returns false without memory. */
static bool start_over(lic_client *client, const struct record *record, const struct buffer *unsaved) {
  struct activations *activations = &client->activations;
  record_files_write_pause(&client->site, record->id, LONG_AGO_MS);
  struct buffer copy = {0};
  if (unsaved != NULL) buffer_add(&copy, unsaved->bytes, unsaved->length);
  monitor_lock(&activations->monitor);
  if (unsaved == NULL) remove_note(find_note(activations, record->id));
  struct activation_note *note = copy.length == 0 ? NULL : note_of(activations, record->id);
  buffer_free(note == NULL ? &copy : &note->unsaved);
  if (note != NULL) {
    note->unsaved = copy;
    note->directory = record->directory;
    note->paused_at_ms = LONG_AGO_MS;
    failure_clear(&note->problem);
  }
  monitor_unlock(&activations->monitor);
  return unsaved == NULL || note != NULL;
}

static bool check_answer(lic_client *client, struct record *record, const struct record *old, lic_error *error) {
  const char *url = client->poster.url.bytes;
  size_t directory = client->site.directories[OF_USER].length > 0 ? OF_USER : OF_MACHINE;
  if (!record_check(record, &client->sources, &client->site, old == NULL ? directory : old->directory))
    return fail_without_memory(error);
  if (record->source->file == NULL) {
    *error = record->source->failure;
    return false;
  }
  bool is_expected =
      record->is_usable && record_is_of_this_machine(record) && (old == NULL || text_equal(old->id, record->id));
  return is_expected || service_fail(url, "the answer has another license", error);
}

static bool keep(lic_client *client, struct record *record, const struct buffer *text, bool is_refresh,
                 lic_error *error) {
  struct buffer causes = {0};
  struct record elsewhere = *record;
  elsewhere.directory = is_refresh ? OF_USER : OF_MACHINE;
  bool is_saved =
      record_files_save(&client->site, record, text, &causes) ||
      (elsewhere.directory != record->directory && record_files_save(&client->site, &elsewhere, text, &causes));
  if (!is_saved) {
    fail(error, "STORE_FAILED", "The license can't be saved, so it lasts only until this program ends.%s",
         buffer_text(&causes));
    client_lock(client);
    log_add(&client->log, "activation %s kept in memory: %s", record->id, error->message);
    client_unlock(client);
  }
  buffer_free(&causes);
  if (!start_over(client, record, is_saved ? NULL : text)) return fail_without_memory(error);
  if (record_stage(record, system_now().wall_ms) >= RECORD_DUE) activations_pause(client, record->id, NULL);
  return is_saved || is_refresh;
}

struct record *activations_accept(lic_client *client, const struct buffer *answer, const struct record *old,
                                  lic_error *error) {
  struct record *record = record_parse(answer);
  if (record == NULL) {
    service_fail(client->poster.url.bytes, "the answer is no activation, as from a network's login page", error);
    return NULL;
  }
  monitor_lock(&client->activations.saving);
  struct record *present = activations_read(client);
  bool is_removed = old != NULL && records_find(present, old->id) == NULL;
  bool is_done =
      check_answer(client, record, old, error) && (is_removed || keep(client, record, answer, old != NULL, error));
  monitor_unlock(&client->activations.saving);
  records_free(present);
  activations_continue_seats(client);
  if (is_done) return record;
  records_free(record);
  return NULL;
}

bool activations_remove(lic_client *client, const struct record *record, lic_error *error) {
  struct buffer causes = {0};
  monitor_lock(&client->activations.saving);
  record_files_remove(&client->site, record, &causes);
  start_over(client, record, NULL);
  monitor_unlock(&client->activations.saving);
  bool is_removed = (causes.length == 0 && !causes.has_failed) ||
                    fail(error, "STORE_FAILED", "This machine's place is released, but its files can't be removed.%s",
                         buffer_text(&causes));
  buffer_free(&causes);
  return is_removed;
}

void activations_continue_seats(lic_client *client) {
  struct record *records = activations_read(client);
  for (const struct record *record = records; record != NULL; record = record->next) {
    if (!record->is_usable) continue;
    client_lock(client);
    struct local_holder *holder = local_holder_find(client->disk.holders, record->source);
    if (holder != NULL && holder->source != record->source &&
        source_issued_ms(record->source) >= source_issued_ms(holder->source)) {
      holder->source = record->source;
      // A lease ends with the old file, so it is renewed at once.
      if (!is_never(holder->due_ms)) holder->due_ms = LONG_AGO_MS;
    }
    client_unlock(client);
  }
  records_free(records);
}

void activations_pause(lic_client *client, const char *id, const lic_error *problem) {
  int64_t wall_ms = system_now().wall_ms;
  record_files_write_pause(&client->site, id, wall_ms);
  monitor_lock(&client->activations.monitor);
  struct activation_note *note = note_of(&client->activations, id);
  if (note != NULL) note->paused_at_ms = wall_ms;
  if (note != NULL && problem != NULL) note->problem = *problem;
  monitor_unlock(&client->activations.monitor);
}

static bool is_recent(int64_t paused_at_ms) {
  int64_t age_ms = system_now().wall_ms - paused_at_ms;
  return age_ms >= 0 && age_ms < PAUSE_MS;
}

bool activations_is_paused(lic_client *client, const char *id) {
  monitor_lock(&client->activations.monitor);
  const struct activation_note *note = *find_note(&client->activations, id);
  bool is_paused = note != NULL && is_recent(note->paused_at_ms);
  monitor_unlock(&client->activations.monitor);
  return is_paused || is_recent(record_files_read_pause(&client->site, id));
}

bool activations_problem(lic_client *client, const char *id, lic_error *problem) {
  failure_clear(problem);
  monitor_lock(&client->activations.monitor);
  const struct activation_note *note = *find_note(&client->activations, id);
  if (note != NULL) *problem = note->problem;
  monitor_unlock(&client->activations.monitor);
  return problem->status != LIC_OK;
}
