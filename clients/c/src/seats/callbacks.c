#include "seats/callbacks.h"

#include "base/failure.h"
#include "seats/seat.h"

/** For this long after a block, checkins and the closing wait until `on_change` is told of the losses. */
enum { LOSS_WAIT_MS = 1000 };

static lic_seat *first_changed(lic_seat *seat) {
  while (seat != NULL && !seat_has_change(seat)) seat = seat->next;
  return seat;
}

static void announce(lic_client *client, lic_seat *seat) {
  lic_state state = seat->announced = seat->owes_loss ? LIC_LOST : (lic_state)atomic_get(&seat->state);
  seat->owes_loss = false;
  atomic_set(&seat->was_seen_lost, false);
  client->callbacks.changing = seat;
  monitor_unlock(&client->monitor);
  seat->on_change(seat->context, seat, state);
  client_lock(client);
  client->callbacks.changing = NULL;
  if (state == LIC_ENDED && seat->holding != NULL) {
    seat->holding->awaits_product = false;
    clock_step_again(&client->clock);
  }
  bool is_abandoned = seat->is_abandoned;
  client_wake_waiters(client);
  client_unlock(client);
  if (is_abandoned) seat_free(seat);
  client_lock(client);
}

void callbacks_announce(lic_client *client) {
  while (!client->is_closed) {
    lic_seat *seat = first_changed(client->callbacks.resume_at);
    if (seat == NULL) seat = first_changed(client->seats);
    client->callbacks.resume_at = seat;
    client->callbacks.is_due = seat != NULL;
    if (seat == NULL) return;
    announce(client, seat);
  }
}

static bool are_losses_announced(const lic_client *client, const void *unused) {
  (void)unused;
  const lic_seat *seat = client->seats;
  while (seat != NULL && !(seat->on_change != NULL && seat->owes_loss)) seat = seat->next;
  return seat == NULL || client->is_closed;
}

void callbacks_await_losses(lic_client *client) {
  int64_t now_ms = client->clock.now.monotonic_ms;
  int64_t until_ms = blocked_time_ended_ms(&client->clock.blocked, now_ms) + LOSS_WAIT_MS;
  if (now_ms >= until_ms || callbacks_are_calling(client)) return;
  for (lic_seat *seat = client->seats; seat != NULL; seat = seat->next) seat_notice_loss(seat);
  client_wake_waiters(client);
  client_await(client, are_losses_announced, NULL, until_ms);
}

static bool has_work(const lic_client *client, const void *unused) {
  (void)unused;
  return client->is_closed || client->callbacks.is_due;
}

static void run(void *argument) {
  lic_client *client = argument;
  thread_accept_runtime_signals();
  client_lock(client);
  while (!client->is_closed) {
    client_await(client, has_work, NULL, NEVER_MS);
    callbacks_announce(client);
  }
  monitor_unlock(&client->monitor);
  client_release(client);
}

bool callbacks_start(lic_client *client, lic_error *error) {
  struct callbacks *callbacks = &client->callbacks;
  monitor_lock(&client->monitor);
  if (!callbacks->has_thread && !client->is_closed && thread_start(&callbacks->thread, run, client)) {
    callbacks->has_thread = true;
    client_retain(client);
  }
  bool is_ready = callbacks->has_thread || client->is_closed;
  monitor_unlock(&client->monitor);
  return is_ready || fail(error, "SYSTEM", "The license client can't start the thread for its callbacks.");
}

void callbacks_stop(lic_client *client) {
  struct thread *thread = &client->callbacks.thread;
  if (!client->callbacks.has_thread) return;
  if (thread_is_current(thread)) {
    thread_detach(thread);
  } else {
    thread_join(thread);
  }
}

bool callbacks_are_calling(const lic_client *client) {
  return client->callbacks.changing != NULL && thread_is_current(&client->callbacks.thread);
}
