#include "local/store_lock.h"
#include <string.h>
#include "license/crypto.h"
#include "system/files.h"
#include "system/machine.h"
#include "system/system.h"

enum {
  /** The writer of an empty draft waits for no sync. */
  EMPTY_DRAFT_MS_MAX = 5000,
  PATIENCE_MS_MIN = 20000,
  PATIENCE_MS_MAX = 120000,
  /** With the hyphen. */
  SCOPE_CHARS = 17,
};

bool store_process_id(char id[PROCESS_ID_SIZE]) {
  struct buffer scope = {0};
  char hash[HASH_SIZE] = "";
  machine_process_scope(&scope);
  bool is_hashed = !scope.has_failed && crypto_hash(hash, scope.bytes, scope.length);
  buffer_free(&scope);
  text_format(id, PROCESS_ID_SIZE, "%.16s-%ld", hash, machine_process_id());
  return is_hashed;
}

bool store_lock_init(struct store_lock *lock, const char *path, const char *process_id, int64_t sync_ms) {
  int64_t patience_ms = lesser(greater(3 * sync_ms, PATIENCE_MS_MIN), PATIENCE_MS_MAX);
  *lock = (struct store_lock){.process_id = process_id, .patience_ms = patience_ms};
  char random[ID_SIZE];
  crypto_random_id(random, sizeof random);
  const char *name = strrchr(path, SLASH[0]) + 1;
  buffer_add(&lock->directory, path, (size_t)(name - path));
  BUFFER_JOIN(&lock->prefix, ".", name, ".draft.");
  BUFFER_JOIN(&lock->draft, buffer_text(&lock->directory), buffer_text(&lock->prefix), lock->process_id, ".", random);
  return !lock->directory.has_failed && !lock->prefix.has_failed && !lock->draft.has_failed;
}

void store_lock_release(struct store_lock *lock) {
  if (lock->is_held) file_remove_draft(lock->draft.bytes);
  lock->is_held = false;
}

void store_lock_free(struct store_lock *lock) {
  store_lock_release(lock);
  buffer_free(&lock->directory);
  buffer_free(&lock->prefix);
  buffer_free(&lock->draft);
  buffer_free(&lock->rivals);
}

bool store_process_has_ended(const char *own_id, const char *process_id) {
  if (strncmp(process_id, own_id, SCOPE_CHARS) != 0) return false;
  long id = strtol(process_id + SCOPE_CHARS, NULL, 10);
  return id > 0 && id < INT32_MAX && machine_process_has_ended(id);
}

struct rival {
  /** What follows the prefix in the name of its draft. */
  char writer[NAME_SIZE];
  int64_t since_ms;
};

/** Removes another writer's draft if it is abandoned, and otherwise adds it to `found`. */
static int meet_rival(const struct store_lock *lock, const char *name, struct buffer *found) {
  int64_t now_ms = system_now().monotonic_ms;
  struct rival rival = {.since_ms = now_ms};
  text_copy(rival.writer, sizeof rival.writer, name + lock->prefix.length);
  const struct rival *known = (const void *)lock->rivals.bytes;
  for (size_t i = 0; i < lock->rivals.length / sizeof *known; i++) {
    if (text_equal(known[i].writer, rival.writer)) rival.since_ms = known[i].since_ms;
  }
  struct buffer path = {0};
  BUFFER_JOIN(&path, lock->directory.bytes, name);
  int64_t limit_ms = file_is_empty(buffer_text(&path)) ? EMPTY_DRAFT_MS_MAX : lock->patience_ms;
  bool is_abandoned = !path.has_failed &&
                      (now_ms - rival.since_ms >= limit_ms || store_process_has_ended(lock->process_id, rival.writer));
  int cause = is_abandoned ? file_remove_draft(path.bytes) : 0;
  if (!is_abandoned) buffer_add(found, &rival, sizeof rival);
  buffer_free(&path);
  return cause;
}

static int look_for_rivals(struct store_lock *lock) {
  struct buffer names = {0};
  struct buffer found = {0};
  const char *own = lock->draft.bytes + lock->directory.length;
  int cause = file_list(lock->directory.bytes, &names);
  if (file_is_missing(cause)) cause = 0;
  for (size_t at = 0; cause == 0 && at < names.length; at += strlen(names.bytes + at) + 1) {
    const char *name = names.bytes + at;
    if (text_starts_with(name, lock->prefix.bytes) && !text_equal(name, own)) cause = meet_rival(lock, name, &found);
  }
  buffer_free(&names);
  buffer_free(&lock->rivals);
  lock->rivals = found;
  lock->is_held = cause == 0 && found.length == 0 && !found.has_failed;
  return cause;
}

int store_lock_try(struct store_lock *lock) {
  int cause = look_for_rivals(lock);
  if (!lock->is_held) return cause;
  cause = file_create_draft(lock->draft.bytes);
  if (cause == 0) cause = look_for_rivals(lock);
  int removal = lock->is_held ? 0 : file_remove_draft(lock->draft.bytes);
  return cause != 0 ? cause : removal;
}
