#include "order/refresh_wait.h"

#include "client/waiting.h"
#include "refresh/refresher.h"
#include "seats/disk.h"

enum { LACKING_WAIT_MS = 1000 };

struct refresh_wait {
  const struct refresh *refresh;
  const lic_canceller *canceller;
};

static bool is_wait_over(const lic_client *client, const void *subject) {
  const struct refresh_wait *wait = subject;
  lic_error ignored;
  return wait->refresh == NULL || !refresh_is_busy(wait->refresh) ||
         !waiting_may_continue(client, wait->canceller, &ignored);
}

struct refresher_call refresh_wait_for_due(lic_client *client, const lic_canceller *canceller) {
  struct refresher_call call = {.canceller = canceller, .began_ms = system_now().monotonic_ms};
  lic_error ignored;
  if (client->poster.post == NULL || client->site.is_offline) return call;
  disk_start(client, &ignored);
  call.expired_count = refresher_start_due(client);
  client_lock(client);
  client->refresher.due_ms = call.began_ms + REVIEW_EVERY_MS;
  for (const struct refresh *one = client->refresher.first; one != NULL; one = one->next)
    client_await(client, is_wait_over, &(struct refresh_wait){one, canceller}, one->awaited_until_ms);
  client_unlock(client);
  return call;
}

static bool has_denied(const struct record *record, const struct attempts *attempts, int64_t wall_ms) {
  return !record->is_usable || record_expiry_among(record, attempts, wall_ms) != NULL;
}

bool refresh_wait_for_denied(lic_client *client, const struct refresher_call *call, const struct attempts *attempts,
                             lic_error *error) {
  struct record *records = client->site.is_offline ? NULL : activations_read(&client->activations);
  int64_t wall_ms = system_now().wall_ms;
  size_t other_count = 0;
  for (const struct record *one = records; one != NULL; one = one->next) {
    if (has_denied(one, attempts, wall_ms)) refresher_queue(client, one->id, CAUSE_DENIED, call->began_ms);
  }
  bool is_denied = false;
  client_lock(client);
  for (const struct record *one = records; one != NULL; one = one->next) {
    if (has_denied(one, attempts, wall_ms)) {
      is_denied = true;
      client_await(client, is_wait_over,
                   &(struct refresh_wait){refresh_find(&client->refresher, one->id), call->canceller}, NEVER_MS);
    } else {
      other_count += record_is_expired(one, wall_ms);
    }
  }
  // Another process may have refreshed an expired activation just after it has denied the call.
  bool tries_again =
      (is_denied || other_count < call->expired_count) && waiting_may_continue(client, call->canceller, error);
  monitor_unlock(&client->monitor);
  records_free(records);
  return tries_again;
}

/** Whether an activation that has lacked what the call wants has another license by now. */
static bool has_changed(lic_client *client, const struct attempts *attempts) {
  struct record *records = activations_read(&client->activations);
  bool is_changed = false;
  for (const struct record *one = records; one != NULL && !is_changed; one = one->next) {
    const struct attempt *denial = record_lack_among(one, attempts, system_now().wall_ms);
    is_changed = denial != NULL && !text_equal(denial->local->text, one->source->text);
  }
  records_free(records);
  return is_changed;
}

bool refresh_wait_for_lacking(lic_client *client, const struct refresher_call *call, const struct attempts *attempts,
                              lic_error *error) {
  struct record *records = client->site.is_offline ? NULL : activations_read(&client->activations);
  struct instant now = system_now();
  bool is_lacking = false;
  bool is_queued = false;
  for (const struct record *one = records; one != NULL; one = one->next) {
    if (record_lack_among(one, attempts, now.wall_ms) == NULL) continue;
    is_lacking = true;
    struct last_attempt last = activations_attempt(&client->activations, one);
    if (!last_attempt_is_paused(&last, now.wall_ms) && refresher_queue(client, one->id, CAUSE_LACKING, call->began_ms))
      is_queued = true;
  }
  client_lock(client);
  for (const struct record *one = records; is_queued && one != NULL; one = one->next) {
    if (record_lack_among(one, attempts, now.wall_ms) == NULL) continue;
    struct refresh_wait wait = {refresh_find(&client->refresher, one->id), call->canceller};
    client_await(client, is_wait_over, &wait, now.monotonic_ms + LACKING_WAIT_MS);
  }
  bool may_continue = is_lacking && waiting_may_continue(client, call->canceller, error);
  monitor_unlock(&client->monitor);
  records_free(records);
  return may_continue && has_changed(client, attempts);
}
