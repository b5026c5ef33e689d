#include "api/refresher.h"

#include "activation/refresh_claim.h"
#include "activation/service.h"
#include "api/hosted_refresh.h"
#include "api/retake.h"
#include "api/waiting.h"
#include "base/failure.h"
#include "json/write.h"
#include "local/attempts.h"

enum { REVIEW_EVERY_MS = 600000, DENIED_RETRY_MS = 10000, LACKING_WAIT_MS = 1000 };

enum cause {
  CAUSE_DUE,
  /** The activation is spent, and has denied a call. */
  CAUSE_DENIED,
  /** It lacks what a call wants, which the user may just have paid for. */
  CAUSE_LACKING,
};

/** The automatic refreshes of one activation. Times are monotonic, except for `at_ms`. */
struct refresh {
  struct refresh *next;
  char id[NAME_SIZE];
  /** Each activation adds a thread to a pool, so a slow request delays no other. */
  struct worker_thread worker;
  struct lic_canceller canceller;
  /** The causes that have come up at `at_ms`. The thread that begins the refresh clears them. */
  bool is_due;
  bool is_denied;
  bool is_lacking;
  int64_t at_ms;
  bool is_running;
  /** Until when a call that is not denied waits for it. */
  int64_t awaited_until_ms;
  /** When the client last saw a request end. */
  int64_t ended_ms;
};

static struct refresh *find(const lic_client *client, const char *id) {
  struct refresh *refresh = client->refresher.first;
  while (refresh != NULL && !text_equal(refresh->id, id)) refresh = refresh->next;
  return refresh;
}

static bool is_busy(const struct refresh *refresh) {
  return refresh->is_due || refresh->is_denied || refresh->is_lacking || refresh->is_running;
}

static bool has_just_ended(const lic_client *client, const struct refresh *refresh) {
  return refresh != NULL && client->clock.now.monotonic_ms < refresh->ended_ms + DENIED_RETRY_MS;
}

bool refresher_is_in_use(const lic_client *client) {
  const lic_seat *seat = client->seats;
  while (seat != NULL && atomic_get(&seat->state) == LIC_ENDED) seat = seat->next;
  return !client->is_closed && (client->refresher.call_count > 0 || seat != NULL);
}

struct record *refresher_accept(lic_client *client, const struct buffer *answer, const struct record *old,
                                lic_error *error) {
  struct record *record = activations_accept(&client->activations, answer, old, error);
  if (record == NULL || error->status == LIC_OK) return record;
  client_lock(client);
  log_add(&client->log, "activation %s kept in memory: %s", record->id, error->message);
  client_unlock(client);
  if (old != NULL) return record;
  records_free(record);
  return NULL;
}

bool refresher_request(lic_client *client, const struct refresh_claim *claim, const lic_canceller *canceller,
                       lic_error *error) {
  const struct record *old = claim->record;
  struct exchange exchange = {.path = "/v1/refresh", .canceller = canceller, .is_hurried = claim->is_hurried};
  json_open(&exchange.body, NULL, '{');
  json_put_text(&exchange.body, "token", json_text(&old->fields, "token"));
  service_put_key_ids(&exchange.body, client->trust.vendor_keys);
  if (!old->is_hosted) record_put_host(&exchange.body, error);
  json_close(&exchange.body, '}');
  struct record *record =
      poster_exchange(client, &exchange, error) ? refresher_accept(client, &exchange.answer, old, error) : NULL;
  bool is_done = record != NULL;
  buffer_free(&exchange.answer);
  refresh_claim_finish(claim, record, error);
  records_free(record);
  client_lock(client);
  if (is_done) log_add(&client->log, "activation %s refreshed", old->id);
  if (!is_done) log_add(&client->log, "refresh of %s failed: %s: %s", old->id, error->code, error->message);
  client_unlock(client);
  return is_done;
}

bool refresher_refresh(lic_client *client, const struct record *old, const lic_canceller *canceller, lic_error *error) {
  struct refresh_claim claim = {.activations = &client->activations, .record = old, .at_ms = system_now().wall_ms};
  bool is_done = refresher_request(client, &claim, canceller, error);
  refresher_review(client);
  if (old->is_hosted) hosted_keys_read(client, NULL);
  return is_done;
}

bool refresher_pause(void *canceller, int64_t pause_ms) {
  return waiting_pause(((lic_canceller *)canceller)->client, canceller, system_now().monotonic_ms + pause_ms);
}

/** Returns whether this process has made a request. */
static bool claim_and_request(lic_client *client, struct refresh *refresh, struct refresh_claim *claim) {
  lic_error ignored;
  struct record *records = activations_read(&client->activations);
  const struct record *record = claim->record = records_find(records, refresh->id);
  bool has_cause = record != NULL &&
                   (claim->is_outdated || (claim->is_denied ? record_is_spent : record_is_due)(record, claim->at_ms));
  bool is_taken = has_cause && refresh_claim_take(claim);
  if (is_taken) refresher_request(client, claim, &refresh->canceller, &ignored);
  records_free(records);
  return is_taken;
}

static struct refresh *first_queued(const lic_client *client) {
  struct refresh *refresh = client->refresher.first;
  while (refresh != NULL && (refresh->is_running || !is_busy(refresh))) refresh = refresh->next;
  return refresh;
}

static bool has_work(const lic_client *client) { return first_queued(client) != NULL; }

static void work(lic_client *client) {
  struct refresh *refresh = first_queued(client);
  struct refresh_claim claim = {.activations = &client->activations, .pause = refresher_pause};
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
static bool is_served(const lic_client *client, const struct refresh *refresh, enum cause cause, int64_t since_ms) {
  if (cause == CAUSE_DENIED) return refresh->ended_ms >= since_ms || has_just_ended(client, refresh);
  // The millisecond in which the call began may be that in which an earlier call's request ended.
  return is_busy(refresh) || (cause == CAUSE_LACKING && refresh->ended_ms > since_ms);
}

/** `since_ms` is when the call began that has the cause. Returns whether it has queued a refresh. */
static bool queue(lic_client *client, const char *id, enum cause cause, int64_t since_ms) {
  if (client->site.is_offline) return false;
  lic_error ignored;
  client_lock(client);
  struct refresh *refresh = find(client, id);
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
  bool is_queued = refresher_is_in_use(client) && !is_served(client, refresh, cause, since_ms);
  if (is_queued) {
    if (!is_busy(refresh))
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
  while (lost != NULL && !(lost->holder == holder && retake_is_wanted(lost))) lost = lost->next;
  if (holder->source != record->source && source_issued_ms(record->source) >= source_issued_ms(holder->source)) {
    holder->source = record->source;
    // A lease ends with the old file, so it is renewed at once.
    if (lost != NULL || !is_never(holder->due_ms)) holder->due_ms = LONG_AGO_MS;
  }
  bool is_paid = client->clock.now.wall_ms < json_whole_or(&record->fields, "paidUntilMs", NEVER_MS);
  // Even without hope, a seat waits for one request: the vendor may have extended the sale.
  bool gives_up = (!is_paid || last->refusal[0] != '\0') && has_just_ended(client, find(client, record->id));
  if (gives_up && lost != NULL && !is_never(holder->retakes_from_ms)) holder->due_ms = LONG_AGO_MS;
  holder->retakes_from_ms = gives_up ? NEVER_MS : record_spent_ms(record);
  return lost != NULL;
}

/** Returns how many activations are spent. */
static size_t review(lic_client *client, bool starts_due) {
  struct record *records = activations_read(&client->activations);
  size_t spent_count = 0;
  for (const struct record *record = records; record != NULL; record = record->next) {
    struct last_attempt last = activations_attempt(&client->activations, record);
    client_lock(client);
    struct instant now = client->clock.now;
    bool has_lost_seat = continue_seats(client, record, &last);
    client_unlock(client);
    spent_count += record_is_spent(record, now.wall_ms);
    if (has_lost_seat && record_is_spent(record, now.wall_ms))
      queue(client, record->id, CAUSE_DENIED, now.monotonic_ms);
    if (starts_due && record_is_due(record, now.wall_ms) && !last_attempt_takes_hour(&last, now.wall_ms))
      queue(client, record->id, CAUSE_DUE, now.monotonic_ms);
  }
  client_lock(client);
  for (struct local_holder *holder = client->disk.holders; holder != NULL; holder = holder->next) {
    if (records_find(records, json_text(holder->source->file, "id")) == NULL) holder->retakes_from_ms = NEVER_MS;
  }
  monitor_unlock(&client->monitor);
  records_free(records);
  return spent_count;
}

void refresher_review(lic_client *client) {
  client_lock(client);
  int64_t now_ms = client->clock.now.monotonic_ms;
  bool is_due = client->refresher.due_ms <= now_ms;
  if (is_due) client->refresher.due_ms = refresher_is_in_use(client) ? now_ms + REVIEW_EVERY_MS : NEVER_MS;
  monitor_unlock(&client->monitor);
  review(client, is_due);
}

struct refresh_wait {
  const struct refresh *refresh;
  const lic_canceller *canceller;
};

static bool is_wait_over(const lic_client *client, const void *subject) {
  const struct refresh_wait *wait = subject;
  lic_error ignored;
  return wait->refresh == NULL || !is_busy(wait->refresh) || !waiting_may_continue(client, wait->canceller, &ignored);
}

struct refresher_call refresher_await_due(lic_client *client, const lic_canceller *canceller) {
  struct refresher_call call = {.canceller = canceller, .began_ms = system_now().monotonic_ms};
  lic_error ignored;
  if (client->poster.post == NULL || client->site.is_offline) return call;
  disk_start(client, &ignored);
  call.spent_count = review(client, true);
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

bool refresher_await_denied(lic_client *client, const struct refresher_call *call, const struct attempts *attempts,
                            lic_error *error) {
  struct record *records = client->site.is_offline ? NULL : activations_read(&client->activations);
  int64_t wall_ms = system_now().wall_ms;
  size_t other_count = 0;
  for (const struct record *one = records; one != NULL; one = one->next) {
    if (has_denied(one, attempts, wall_ms)) queue(client, one->id, CAUSE_DENIED, call->began_ms);
  }
  bool is_denied = false;
  client_lock(client);
  for (const struct record *one = records; one != NULL; one = one->next) {
    if (has_denied(one, attempts, wall_ms)) {
      is_denied = true;
      client_await(client, is_wait_over, &(struct refresh_wait){find(client, one->id), call->canceller}, NEVER_MS);
    } else {
      other_count += record_is_spent(one, wall_ms);
    }
  }
  // Another process may have refreshed a spent activation just after it has denied the call.
  bool tries_again =
      (is_denied || other_count < call->spent_count) && waiting_may_continue(client, call->canceller, error);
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

bool refresher_await_lacking(lic_client *client, const struct refresher_call *call, const struct attempts *attempts,
                             lic_error *error) {
  struct record *records = client->site.is_offline ? NULL : activations_read(&client->activations);
  struct instant now = system_now();
  bool is_lacking = false;
  bool is_queued = false;
  for (const struct record *one = records; one != NULL; one = one->next) {
    if (record_lack_among(one, attempts, now.wall_ms) == NULL) continue;
    is_lacking = true;
    struct last_attempt last = activations_attempt(&client->activations, one);
    if (!last_attempt_is_paused(&last, now.wall_ms) && queue(client, one->id, CAUSE_LACKING, call->began_ms))
      is_queued = true;
  }
  client_lock(client);
  for (const struct record *one = records; is_queued && one != NULL; one = one->next) {
    if (record_lack_among(one, attempts, now.wall_ms) == NULL) continue;
    struct refresh_wait wait = {find(client, one->id), call->canceller};
    client_await(client, is_wait_over, &wait, now.monotonic_ms + LACKING_WAIT_MS);
  }
  bool may_continue = is_lacking && waiting_may_continue(client, call->canceller, error);
  monitor_unlock(&client->monitor);
  records_free(records);
  return may_continue && has_changed(client, attempts);
}

void refresher_cancel_unused(lic_client *client) {
  if (client->hosted.first != NULL && !refresher_is_in_use(client)) hosted_refresh_cancel(client);
  for (struct refresh *one = client->refresher.first; one != NULL; one = one->next) {
    if (!is_busy(one) || refresher_is_in_use(client)) continue;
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
  return client->is_closed || refresher_is_idle(client) || refresher_is_in_use(client);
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

void refresher_free(struct refresher *refresher) {
  for (struct refresh *next = NULL; refresher->first != NULL; refresher->first = next) {
    next = refresher->first->next;
    free(refresher->first);
  }
}
