#include "activation/refresher.h"

#include <string.h>

#include "activation/service.h"
#include "api/waiting.h"
#include "base/failure.h"
#include "json/write.h"

enum { ROUND_EVERY_MS = 600000, WAIT_MS = 5000, SPENT_RETRY_MS = 10000 };

void refresher_init(struct refresher *refresher) {
  refresher->due_ms = refresher->in_flight_since_ms = NEVER_MS;
  refresher->began_ms = refresher->succeeded_ms = LONG_AGO_MS;
}

bool refresher_refresh(lic_client *client, const struct record *old, const lic_canceller *canceller, lic_error *error) {
  struct exchange exchange = {.path = "/v1/refresh", .canceller = canceller};
  json_open(&exchange.body, NULL, '{');
  json_put_text(&exchange.body, "token", json_text(&old->fields, "token"));
  service_put_key_ids(&exchange.body, client->trust.vendor_keys);
  json_close(&exchange.body, '}');
  client_lock(client);
  client->refresher.began_ms = client->clock.now.monotonic_ms;
  monitor_unlock(&client->monitor);
  struct record *record =
      poster_exchange(client, &exchange, error) ? activations_accept(client, &exchange.answer, old, error) : NULL;
  bool is_done = record != NULL;
  records_free(record);
  buffer_free(&exchange.answer);
  if (!is_done && error->status != LIC_CANCELLED) activations_pause(client, old->id, error);
  client_lock(client);
  if (is_done) {
    client->refresher.succeeded_ms = client->clock.now.monotonic_ms;
    log_add(&client->log, "activation %s refreshed", old->id);
  } else {
    log_add(&client->log, "refresh of %s failed: %s: %s", old->id, error->code, error->message);
  }
  client_unlock(client);
  return is_done;
}

static bool is_round_due(const lic_client *client) {
  return !client->is_closed && client->refresher.due_ms <= client->clock.now.monotonic_ms;
}

static void run_round(lic_client *client) {
  struct refresher *refresher = &client->refresher;
  monitor_unlock(&client->monitor);
  struct record *records = activations_read(client);
  for (struct record *one = records; one != NULL; one = one->next)
    one->is_paused = activations_is_paused(client, one->id);
  // The choice is made with the lock, so it also serves the calls that have asked for a round meanwhile.
  client_lock(client);
  struct instant now = client->clock.now;
  for (struct record *one = records; one != NULL; one = one->next) {
    enum record_stage stage = record_stage(one, now.wall_ms);
    one->is_chosen = one->is_paused ? stage == RECORD_SPENT && refresher->is_forced : stage >= RECORD_DUE;
    if (one->is_chosen) refresher->in_flight_since_ms = now.monotonic_ms;
  }
  refresher->is_forced = false;
  refresher->due_ms = now.monotonic_ms + ROUND_EVERY_MS;
  client_unlock(client);
  for (const struct record *one = records; one != NULL; one = one->next) {
    lic_error ignored;
    if (one->is_chosen) refresher_refresh(client, one, NULL, &ignored);
  }
  records_free(records);
  client_lock(client);
  refresher->in_flight_since_ms = NEVER_MS;
}

static bool is_wait_over(const lic_client *client, const void *canceller) {
  lic_error ignored;
  return (!client->refresher.worker.is_working && !is_round_due(client)) ||
         !waiting_may_continue(client, canceller, &ignored);
}

/** Joins the refresh in flight, or asks for a round. Returns false if the wait was in vain. */
static bool await_round(lic_client *client, const lic_canceller *canceller, bool is_forced) {
  struct refresher *refresher = &client->refresher;
  client_lock(client);
  int64_t now_ms = client->clock.now.monotonic_ms;
  if (is_never(refresher->in_flight_since_ms) && !(is_forced && now_ms - refresher->began_ms < SPENT_RETRY_MS)) {
    refresher->due_ms = now_ms;
    if (is_forced) refresher->is_forced = true;
    client_wake_waiters(client);
  }
  client_await(client, is_wait_over, canceller, lesser(now_ms, refresher->in_flight_since_ms) + WAIT_MS);
  bool is_over = is_wait_over(client, canceller);
  monitor_unlock(&client->monitor);
  return is_over;
}

static bool start_rounds(lic_client *client) {
  lic_error ignored;
  if (client->poster.post == NULL || client->site.is_offline ||
      !worker_start(&client->refresher.worker, client, (struct job){is_round_due, run_round}, &ignored)) {
    return false;
  }
  client_lock(client);
  if (is_never(client->refresher.due_ms)) client->refresher.due_ms = LONG_AGO_MS;
  client_unlock(client);
  return true;
}

static bool is_awaited(lic_client *client, const struct record *record, enum record_stage stage) {
  return record_stage(record, system_now().wall_ms) >= stage &&
         (stage == RECORD_SPENT || !activations_is_paused(client, record->id));
}

static void await_stage(lic_client *client, const lic_canceller *canceller, enum record_stage stage) {
  struct record *records = start_rounds(client) ? activations_read(client) : NULL;
  const struct record *one = records;
  while (one != NULL && !is_awaited(client, one, stage)) one = one->next;
  bool is_in_vain = one != NULL && !await_round(client, canceller, stage == RECORD_SPENT);
  for (; is_in_vain && one != NULL; one = one->next) {
    if (is_awaited(client, one, stage)) activations_pause(client, one->id, NULL);
  }
  records_free(records);
}

void refresher_await_urgent(lic_client *client, const lic_canceller *canceller) {
  await_stage(client, canceller, RECORD_URGENT);
}

bool refresher_await_spent(lic_client *client, const lic_canceller *canceller, int64_t since_ms) {
  if (client->poster.post == NULL) return false;
  await_stage(client, canceller, RECORD_SPENT);
  lic_error ignored;
  monitor_lock(&client->monitor);
  // The next try reports a cancellation.
  bool has_news = client->refresher.succeeded_ms >= since_ms || !waiting_may_continue(client, canceller, &ignored);
  monitor_unlock(&client->monitor);
  return has_news;
}

void refresher_explain(lic_client *client, lic_error *error) {
  struct record *records = failure_is(error, "EXPIRED") ? activations_read(client) : NULL;
  const struct record *spent = records;
  while (spent != NULL && !is_awaited(client, spent, RECORD_SPENT)) spent = spent->next;
  if (spent != NULL) {
    lic_error problem;
    monitor_lock(&client->monitor);
    bool is_in_flight = client->refresher.worker.is_working;
    monitor_unlock(&client->monitor);
    if (!activations_problem(client, spent->id, &problem) && is_in_flight)
      service_fail(client->poster.url.bytes, "there is no answer after 5 s", &problem);
    size_t length = strlen(error->message);
    if (problem.status != LIC_OK) {
      text_format(error->message + length, sizeof error->message - length,
                  " The license could not be refreshed (%s): %s", problem.code, problem.message);
    }
  }
  records_free(records);
}
