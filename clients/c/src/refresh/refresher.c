#include "refresh/refresher.h"

#include "activation/refresh_claim.h"
#include "client/worker.h"
#include "refresh/hosted_refresh.h"
#include "refresh/poster.h"
#include "refresh/refresh_request.h"

enum { DENIED_RETRY_MS = 10000 };

static bool has_just_ended(const lic_client *client, const struct refresh *refresh) {
  return refresh != NULL && client->clock.now.monotonic_ms < refresh->ended_ms + DENIED_RETRY_MS;
}

bool refresher_refresh(lic_client *client, const struct record *old, const lic_canceller *canceller, lic_error *error) {
  struct refresh_claim claim = {.activations = &client->activations, .record = old, .at_ms = system_now().wall_ms};
  bool is_done = refresh_request_send(client, &claim, canceller, error);
  refresher_review(client);
  if (old->is_hosted) hosted_keys_read(client, NULL);
  return is_done;
}

/** Returns whether this process has made a request. */
static bool claim_and_request(lic_client *client, struct refresh *refresh, struct refresh_claim *claim) {
  lic_error ignored;
  struct record *records = activations_read(&client->activations);
  const struct record *record = claim->record = records_find(records, refresh->id);
  bool has_cause = record != NULL &&
                   (claim->is_outdated || (claim->is_denied ? record_is_expired : record_is_due)(record, claim->at_ms));
  bool is_taken = has_cause && refresh_claim_take(claim);
  if (is_taken) refresh_request_send(client, claim, &refresh->canceller, &ignored);
  records_free(records);
  return is_taken;
}

static struct refresh *first_queued(const lic_client *client) {
  struct refresh *refresh = client->refresher.first;
  while (refresh != NULL && (refresh->is_running || !refresh_is_busy(refresh))) refresh = refresh->next;
  return refresh;
}

static bool has_work(const lic_client *client) { return first_queued(client) != NULL; }

static void work(lic_client *client) {
  struct refresh *refresh = first_queued(client);
  struct refresh_claim claim = {.activations = &client->activations, .pause = refresh_request_pause};
  claim.context = &refresh->canceller;
  claim.at_ms = refresh->at_ms;
  claim.is_denied = refresh->is_denied;
  claim.is_outdated = refresh->is_lacking && !refresh->is_denied;
  refresh->is_due = refresh->is_denied = refresh->is_lacking = false;
  refresh->is_running = true;
  atomic_set(&refresh->canceller.is_cancelled, false);
  monitor_unlock(&client->monitor);
  bool has_ended = claim_and_request(client, refresh, &claim) || claim.is_denied;
  client_lock(client);
  if (has_ended && !atomic_get(&refresh->canceller.is_cancelled)) {
    refresh->ended_ms = client->clock.now.monotonic_ms;
    refresh->is_denied = false;
  }
  monitor_unlock(&client->monitor);
  refresher_review(client);
  client_lock(client);
  refresh->is_running = false;
  client_wake_waiters(client);
}

/** With the lock: whether a request that runs or has ended makes another needless. */
static bool is_served(const lic_client *client, const struct refresh *refresh, enum refresh_cause cause,
                      int64_t since_ms) {
  if (cause == CAUSE_DENIED) return refresh->ended_ms >= since_ms || has_just_ended(client, refresh);
  // The millisecond in which the call began may be that in which an earlier call's request ended.
  return refresh_is_busy(refresh) || (cause == CAUSE_LACKING && refresh->ended_ms > since_ms);
}

bool refresher_queue(lic_client *client, const char *id, enum refresh_cause cause, int64_t since_ms) {
  if (client->site.is_offline) return false;
  lic_error ignored;
  client_lock(client);
  struct refresh *refresh = refresh_find(&client->refresher, id);
  if (refresh == NULL && !client->is_closed && (refresh = calloc(1, sizeof *refresh)) != NULL) {
    text_copy(refresh->id, sizeof refresh->id, id);
    refresh->canceller.client = client;
    refresh->ended_ms = LONG_AGO_MS;
    refresh->next = client->refresher.first;
    client->refresher.first = refresh;
  }
  monitor_unlock(&client->monitor);
  if (refresh == NULL || !worker_start(&refresh->worker, client, (struct job){has_work, work}, &ignored)) return false;
  client_lock(client);
  struct instant now = client->clock.now;
  bool is_queued = client_is_in_use(client) && !is_served(client, refresh, cause, since_ms);
  if (is_queued) {
    if (!refresh_is_busy(refresh))
      refresh->awaited_until_ms = cause == CAUSE_DUE ? now.monotonic_ms + REFRESH_WAIT_MS : LONG_AGO_MS;
    refresh->at_ms = now.wall_ms;
    if (cause == CAUSE_DUE) refresh->is_due = true;
    if (cause == CAUSE_DENIED) refresh->is_denied = true;
    if (cause == CAUSE_LACKING) refresh->is_lacking = true;
    client_wake_waiters(client);
  }
  monitor_unlock(&client->monitor);
  return is_queued;
}

/** Returns whether a seat of the record's license waits to be taken again. */
static bool continue_seats(lic_client *client, const struct record *record, const struct last_attempt *last) {
  struct local_holder *holder = record->is_usable ? local_holder_find(client->disk.holders, record->source) : NULL;
  if (holder == NULL) return false;
  const lic_seat *lost = client->seats;
  while (lost != NULL && !(lost->holder == holder && seat_wants_retake(lost))) lost = lost->next;
  if (holder->source != record->source && source_issued_ms(record->source) >= source_issued_ms(holder->source)) {
    holder->source = record->source;
    // A lease ends with the old file, so it is renewed immediately.
    if (lost != NULL || !is_never(holder->due_ms)) holder->due_ms = LONG_AGO_MS;
  }
  bool is_paid = client->clock.now.wall_ms < json_whole_or(&record->fields, "paidUntilMs", NEVER_MS);
  // Even without hope, a seat waits for one request: the vendor may have extended the sale.
  bool gives_up =
      (!is_paid || last->refusal[0] != '\0') && has_just_ended(client, refresh_find(&client->refresher, record->id));
  if (gives_up && lost != NULL && !is_never(holder->retakes_from_ms)) holder->due_ms = LONG_AGO_MS;
  holder->retakes_from_ms = gives_up ? NEVER_MS : record_expiry_ms(record);
  return lost != NULL;
}

/** Returns how many activations are expired. */
static size_t review(lic_client *client, bool starts_due) {
  struct record *records = activations_read(&client->activations);
  size_t expired_count = 0;
  for (const struct record *record = records; record != NULL; record = record->next) {
    struct last_attempt last = activations_attempt(&client->activations, record);
    client_lock(client);
    struct instant now = client->clock.now;
    bool has_lost_seat = continue_seats(client, record, &last);
    client_unlock(client);
    expired_count += record_is_expired(record, now.wall_ms);
    if (has_lost_seat && record_is_expired(record, now.wall_ms))
      refresher_queue(client, record->id, CAUSE_DENIED, now.monotonic_ms);
    if (starts_due && record_is_due(record, now.wall_ms) && !last_attempt_takes_hour(&last, now.wall_ms))
      refresher_queue(client, record->id, CAUSE_DUE, now.monotonic_ms);
  }
  client_lock(client);
  for (struct local_holder *holder = client->disk.holders; holder != NULL; holder = holder->next) {
    if (records_find(records, json_text(holder->source->file, "id")) == NULL) holder->retakes_from_ms = NEVER_MS;
  }
  monitor_unlock(&client->monitor);
  records_free(records);
  return expired_count;
}

void refresher_review(lic_client *client) {
  client_lock(client);
  int64_t now_ms = client->clock.now.monotonic_ms;
  bool is_due = client->refresher.due_ms <= now_ms;
  if (is_due) client->refresher.due_ms = client_is_in_use(client) ? now_ms + REVIEW_EVERY_MS : NEVER_MS;
  monitor_unlock(&client->monitor);
  review(client, is_due);
}

size_t refresher_start_due(lic_client *client) { return review(client, true); }

void refresher_cancel_unused(lic_client *client) {
  if (client->hosted.first != NULL && !client_is_in_use(client)) hosted_refresh_cancel(client);
  for (struct refresh *one = client->refresher.first; one != NULL; one = one->next) {
    if (!refresh_is_busy(one) || client_is_in_use(client)) continue;
    one->is_due = one->is_denied = one->is_lacking = false;
    if (!atomic_set(&one->canceller.is_cancelled, true)) client->poster.cancelled_ms = client->clock.now.monotonic_ms;
    client_wake_waiters(client);
  }
}

bool refresher_is_idle(const lic_client *client) {
  const struct refresh *one = client->refresher.first;
  while (one != NULL && !one->is_running && !one->worker.is_working) one = one->next;
  return one == NULL && hosted_refresh_is_idle(client) && client->poster.running_count == 0;
}

static bool is_settled(const lic_client *client, const void *unused) {
  (void)unused;
  return client->is_closed || refresher_is_idle(client) || client_is_in_use(client);
}

void refresher_settle_and_unlock(lic_client *client) {
  refresher_cancel_unused(client);
  if (!is_settled(client, NULL)) client_await(client, is_settled, NULL, client->poster.cancelled_ms + RELEASE_WAIT_MS);
  poster_reap_and_unlock(client, false);
}

void refresher_stop(lic_client *client) {
  for (struct refresh *one = client->refresher.first; one != NULL; one = one->next) worker_stop(&one->worker);
  hosted_refresh_stop(client);
}
