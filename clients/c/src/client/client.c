#include "client/client.h"

#include <stdlib.h>

void client_retain(lic_client *client) { atomic_add(&client->references, 1); }

void client_release(lic_client *client) {
  if (atomic_add(&client->references, -1) > 1) return;
  triads_free(client->triads);
  disk_free(&client->disk);
  refresher_free(&client->refresher);
  hosted_keys_free(&client->hosted);
  poster_free(&client->poster);
  activations_free(&client->activations);
  sources_free(&client->sources);
  site_free(&client->site);
  log_free(&client->log);
  trust_free(&client->trust);
  waker_close(client->waker);
  sockets_stop();
  monitor_free(&client->monitor);
  monitor_free(&client->borrowing);
  monitor_free(&client->marking);
  process_mark_free(&client->process);
  free(client);
}

bool client_is_forked(const lic_client *client) { return process_mark_is_forked(&client->process); }

void client_lock(lic_client *client) {
  monitor_lock(&client->monitor);
  client->clock.now = system_now();
}

void client_unlock(lic_client *client) {
  monitor_unlock(&client->monitor);
  waker_wake(client->waker);
}

/** It lives on the stack of the waiting thread. */
struct waiter {
  struct waiter *next;
  struct waiter *previous;
  client_condition *condition;
  const void *subject;
  struct condition woken;
};

static void sleep_until(lic_client *client, struct waiter *waiter, int64_t until_ms) {
  struct clock *clock = &client->clock;
  condition_init(&waiter->woken);
  if (clock->wake_at_ms <= clock->now.monotonic_ms) waker_wake(client->waker);
  while (!waiter->condition(client, waiter->subject) && clock->now.monotonic_ms < until_ms) {
    condition_wait(&waiter->woken, &client->monitor, until_ms - clock->now.monotonic_ms);
    clock->now = system_now();
  }
  condition_free(&waiter->woken);
}

void client_await(lic_client *client, client_condition *condition, const void *subject, int64_t until_ms) {
  struct waiter waiter = {.next = client->waiters, .condition = condition, .subject = subject};
  if (waiter.next != NULL) waiter.next->previous = &waiter;
  client->waiters = &waiter;
  sleep_until(client, &waiter, until_ms);
  *(waiter.previous == NULL ? &client->waiters : &waiter.previous->next) = waiter.next;
  if (waiter.next != NULL) waiter.next->previous = waiter.previous;
}

void client_await_call(lic_client *client, struct call *call, client_condition *condition, const void *subject) {
  struct waiter waiter = {.condition = condition, .subject = subject};
  call->waiter = &waiter;
  sleep_until(client, &waiter, NEVER_MS);
  call->waiter = NULL;
}

static void wake_if_due(const lic_client *client, struct waiter *waiter) {
  if (waiter->condition(client, waiter->subject)) condition_notify_all(&waiter->woken);
}

void client_wake_waiters(const lic_client *client) {
  for (struct waiter *waiter = client->waiters; waiter != NULL; waiter = waiter->next) wake_if_due(client, waiter);
  for (const struct triad *triad = client->triads; triad != NULL; triad = triad->next) {
    for (const struct call *call = calls_first_to_review(&triad->engine.calls); call != NULL; call = call->next) {
      if (call->waiter != NULL) wake_if_due(client, call->waiter);
    }
  }
}

bool client_is_in_use(const lic_client *client) {
  const lic_seat *seat = client->seats;
  while (seat != NULL && atomic_get(&seat->state) == LIC_ENDED) seat = seat->next;
  return !client->is_closed && (client->refresher.call_count > 0 || seat != NULL);
}

struct release_wait {
  client_condition *condition;
  const void *subject;
  int64_t since_ms;
};

static bool is_reconnect_over(const lic_client *client, const void *subject) {
  const struct release_wait *wait = subject;
  const struct triad *triad = client->triads;
  while (triad != NULL && !engine_is_reconnecting(&triad->engine, wait->since_ms)) triad = triad->next;
  return triad == NULL || wait->condition(client, wait->subject);
}

void client_await_release(lic_client *client, client_condition *condition, const void *subject) {
  struct release_wait wait = {condition, subject, client->clock.now.monotonic_ms};
  for (const struct triad *triad = client->triads; triad != NULL; triad = triad->next) {
    wait.since_ms = lesser(wait.since_ms, calls_releasing_since_ms(&triad->engine.calls));
  }
  client_await(client, condition, subject, wait.since_ms + RELEASE_WAIT_MS);
  client_await(client, is_reconnect_over, &wait, wait.since_ms + RECONNECTING_RELEASE_WAIT_MS);
}

int library_enter(void) { return thread_defer_cancellation(); }

void library_leave(int entry) {
  crypto_leave_thread();
  thread_restore_cancellation(entry);
}
