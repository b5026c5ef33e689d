#include "activation/refresh_claim.h"

#include "activation/hosted_record.h"
#include "activation/record_files.h"
#include "activation/service.h"
#include "license/crypto.h"
#include "system/files.h"

/** After WAIT_MS_MAX, a claim waits for no lock and no process any longer. */
enum { LOOK_EVERY_MS = 100, WAIT_MS_MAX = 60000 };

/** Returns false if the lock is another process's. Without a directory that works, there is nothing to lock. */
static bool try_lock(struct store_lock *lock) {
  return lock->draft.length == 0 || file_make_directory(lock->directory.bytes, DIRECTORY_OF_USER) != 0 ||
         store_lock_try(lock) != 0 || lock->is_held;
}

/** Whether the last attempt spares a request that no denied call waits for. */
static bool is_spared(const struct refresh_claim *claim, const struct last_attempt *last, int64_t wall_ms) {
  if (!claim->is_outdated) return last_attempt_takes_hour(last, wall_ms);
  if (last_attempt_is_running(last, claim->process_id, wall_ms)) return true;
  if (claim->record->is_hosted) return hosted_record_is_paused(last, claim->has_refused_call, wall_ms);
  return last_attempt_is_paused(last, wall_ms);
}

static bool await_turn(const struct refresh_claim *claim, struct store_lock *lock) {
  int64_t until_ms = system_now().monotonic_ms + WAIT_MS_MAX;
  for (bool has_watched = false, is_locked = false;;) {
    struct last_attempt last = activations_attempt(claim->activations, claim->record);
    struct instant now = system_now();
    bool is_running = claim->is_denied && last_attempt_is_running(&last, claim->process_id, now.wall_ms);
    if (claim->is_denied ? has_watched && last.code[0] != '\0' : is_spared(claim, &last, now.wall_ms)) return false;
    // A process saves its record before its result, so the record is read after the attempt.
    if (!is_running && !activations_has(claim->activations, claim->record, true)) return false;
    if ((is_locked && !is_running) || now.monotonic_ms >= until_ms) return true;
    store_lock_release(lock);
    has_watched = has_watched || is_running;
    is_locked = !is_running && try_lock(lock);
    int64_t pause_ms = is_running ? LOOK_EVERY_MS : crypto_random_up_to(LOOK_EVERY_MS);
    if (!claim->pause(claim->context, is_locked ? 0 : pause_ms)) return false;
  }
}

/** A new attempt, which keeps the last one's final refusal, and its pause as far as that is carried over. */
static struct last_attempt follow(const struct refresh_claim *claim, const struct last_attempt *last) {
  struct last_attempt next = {.at_ms = claim->at_ms, .pause_ms = last->pause_ms, .is_unsuccessful = true};
  if (claim->record->is_hosted) next.pause_ms = hosted_record_kept_pause_ms(last, system_now().wall_ms);
  text_copy(next.refusal, sizeof next.refusal, last->refusal);
  return next;
}

static int64_t next_pause_ms(const struct refresh_claim *claim, const struct last_attempt *last) {
  if (claim->record->is_hosted) return hosted_record_next_pause_ms(last, claim->at_ms);
  return last_attempt_next_pause_ms(last, claim->at_ms);
}

bool refresh_claim_take(struct refresh_claim *claim) {
  struct activations *activations = claim->activations;
  struct record_path path = record_files_attempt_path(activations->site, claim->record, activations->key_id);
  struct store_lock lock = {0};
  bool is_taken = store_process_id(claim->process_id) &&
                  (path.text[0] == '\0' || store_lock_init(&lock, path.text, claim->process_id, 0)) &&
                  await_turn(claim, &lock);
  if (is_taken) {
    if (claim->is_denied || claim->is_outdated) claim->at_ms = system_now().wall_ms;
    struct last_attempt last = activations_attempt(activations, claim->record);
    struct last_attempt next = follow(claim, &last);
    if (claim->is_outdated) next.pause_ms = next_pause_ms(claim, &last);
    text_copy(next.process_id, sizeof next.process_id, claim->process_id);
    activations_save_attempt(activations, claim->record, &next);
  }
  store_lock_free(&lock);
  return is_taken;
}

void refresh_claim_finish(const struct refresh_claim *claim, const struct record *fresh, const lic_error *failure) {
  struct last_attempt last = activations_attempt(claim->activations, claim->record);
  struct last_attempt next = follow(claim, &last);
  if (fresh != NULL) {
    bool ends_pause = !fresh->is_hosted && !record_has_same_features(claim->record, fresh);
    next = (struct last_attempt){.at_ms = claim->at_ms, .pause_ms = ends_pause ? 0 : next.pause_ms};
  } else if (failure->status == LIC_CANCELLED) {
    if (last.process_id[0] == '\0' || !text_equal(last.process_id, claim->process_id) || last.at_ms != claim->at_ms)
      return;
  } else {
    text_copy(next.code, sizeof next.code, failure->code);
    text_copy(next.message, sizeof next.message, failure->message);
    if (service_is_final_refusal(failure)) text_copy(next.refusal, sizeof next.refusal, failure->code);
    if (claim->record->is_hosted) hosted_record_note_failure(&next, claim->has_lost_seat);
  }
  activations_save_attempt(claim->activations, claim->record, &next);
}
