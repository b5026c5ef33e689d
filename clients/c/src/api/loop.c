#include "api/loop.h"

#include "client/client.h"
#include "client/triad.h"
#include "refresh/hosted_refresh.h"
#include "refresh/refresher.h"
#include "seats/seat.h"
#include "seats/seat_step.h"

enum {
  /** The pause between full steps grows with their cost. With fewer grants and queued calls, each step is full. */
  ITEMS_PER_PAUSE_MS = 100,
  FULL_STEP_PAUSE_MS_MAX = 250,
};

/** A full step looks at every seat and queued call, and a brief one only at what has changed. */
static void choose_extent(lic_client *client) {
  struct clock *clock = &client->clock;
  clock->is_brief = !client->is_closed && !clock_reached(clock, client->full_step_ms);
  if (clock->is_brief) return;
  size_t count = 0;
  for (const struct triad *triad = client->triads; triad != NULL; triad = triad->next) {
    count += triad->engine.holdings.by_id.count + triad->engine.calls.queued.count;
  }
  client->full_step_ms =
      clock->now.monotonic_ms + lesser((int64_t)(count / ITEMS_PER_PAUSE_MS), FULL_STEP_PAUSE_MS_MAX);
}

static void prepare_next_step(lic_client *client) {
  client->clock.is_brief = !client->is_closed && client->clock.now.monotonic_ms < client->full_step_ms;
  if (!client->clock.is_brief) return;
  for (struct triad *triad = client->triads; triad != NULL; triad = triad->next) holdings_rest(&triad->engine.holdings);
}

static void notice_block(lic_client *client) {
  int64_t blocked_ms = blocked_time_note_step(&client->clock.blocked, client->clock.now.monotonic_ms);
  if (blocked_ms < BLOCK_NOTABLE_MS_MIN) return;
  log_add(&client->log, "the client's thread was blocked or suspended for at least %d s", (int)(blocked_ms / 1000));
}

/** The product sees that a seat has ended before the servers do (guarantee L5 Ending grants). */
void client_step(lic_client *client) {
  notice_block(client);
  client->clock.wake_at_ms = NEVER_MS;
  choose_extent(client);
  seats_visit(client, seat_notice_loss);
  seats_visit(client, seat_report_activity);
  for (struct triad *triad = client->triads; triad != NULL; triad = triad->next) triad_step(client, triad);
  hosted_refresh_step(client);
  seats_visit(client, seat_step);
  for (const struct local_holder *holder = client->disk.holders; holder != NULL; holder = holder->next) {
    // Sets the alarm, so that a step wakes the thread of the disk.
    clock_reached(&client->clock, holder->due_ms);
  }
  clock_reached(&client->clock, client->refresher.due_ms);
  if (client->health.is_watched) clock_reached(&client->clock, client->health.due_ms);
  refresher_cancel_unused(client);
  client_wake_waiters(client);
  prepare_next_step(client);
  blocked_time_expect_step(&client->clock.blocked, client->clock.wake_at_ms);
}

/** Sleeps without the lock until the alarm, or until a socket or the waker is ready. */
static void await_events(lic_client *client, struct watch watches[WATCHES_MAX]) {
  size_t count = 0;
  watches[count++] = (struct watch){.handle = client->waker.watched};
  // Connections come first, so that the dials to one triad can't crowd out the session with another.
  for (struct triad *triad = client->triads; triad != NULL; triad = triad->next) {
    count += network_watch_connections(&triad->network, watches + count, WATCHES_MAX - count);
  }
  for (const struct triad *triad = client->triads; triad != NULL; triad = triad->next) {
    count += network_watch_dials(&triad->network, watches + count, WATCHES_MAX - count);
  }
  int64_t wake_at_ms = client->clock.wake_at_ms;
  monitor_unlock(&client->monitor);
  sockets_wait(watches, count, wake_at_ms - system_now().monotonic_ms);
  if (watches[0].is_ready) waker_reset(client->waker);
  client_lock(client);
}

void client_run_loop(void *argument) {
  lic_client *client = argument;
  struct watch watches[WATCHES_MAX];
  client_lock(client);
  for (;;) {
    client_step(client);
    for (struct triad *triad = client->triads; triad != NULL; triad = triad->next) network_act(&triad->network);
    // Only now, so that a goodbye is sent even if lic_close() does not wait for its answer.
    if (client->is_stopping) break;
    await_events(client, watches);
    for (struct triad *triad = client->triads; triad != NULL; triad = triad->next) network_report(&triad->network);
  }
  for (struct triad *triad = client->triads; triad != NULL; triad = triad->next) {
    engine_stop(&triad->engine);
    network_free(&triad->network);
  }
  monitor_unlock(&client->monitor);
  crypto_leave_thread();
}
