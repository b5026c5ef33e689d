#include "api/client.h"

#include <stdlib.h>

#include "api/arguments.h"
#include "api/discovery.h"
#include "api/seat.h"
#include "base/failure.h"

enum { TIMEOUT_MS_DEFAULT = 10000 };

const char *lic_version(void) { return LIC_VERSION; }

void client_retain(lic_client *client) { atomic_fetch_add(&client->references, 1); }

void client_release(lic_client *client) {
  if (atomic_fetch_sub(&client->references, 1) > 1) return;
  engine_free(&client->engine);
  trust_free(&client->trust);
  if (client->waker != NO_SOCKET) socket_close(client->waker, false);
  sockets_stop();
  monitor_free(&client->monitor);
  monitor_free(&client->borrowing);
  process_mark_free(&client->process);
  free(client);
}

bool client_is_forked(const lic_client *client) { return process_mark_is_forked(&client->process); }

void client_lock(lic_client *client) {
  monitor_lock(&client->monitor);
  client->engine.clock.now = system_now();
}

void client_unlock(lic_client *client) {
  monitor_unlock(&client->monitor);
  waker_wake(client->waker);
}

bool client_await_step(lic_client *client, double until_ms) {
  struct clock *clock = &client->engine.clock;
  if (clock->now.monotonic_ms >= until_ms) return false;
  if (clock->wake_at_ms <= clock->now.monotonic_ms) waker_wake(client->waker);
  monitor_wait(&client->monitor, until_ms - clock->now.monotonic_ms);
  clock->now = system_now();
  return true;
}

static bool may_wait(const lic_client *client, lic_error *error) {
  if (client == NULL) return fail_argument(error, "client", "must not be NULL");
  if (client_is_forked(client)) {
    return fail(error, "FORKED", "This client belongs to the parent process. Open a new one after a fork.");
  }
  return !thread_is_current(&client->thread) || fail_argument(error, "on_change", "must not wait for the servers");
}

lic_status client_perform(lic_client *client, client_action *action, void *argument, lic_error *error) {
  lic_error own;
  if (error == NULL) error = &own;
  if (may_wait(client, error)) {
    client_retain(client);
    if (action(client, argument, error)) failure_clear(error);
    client_release(client);
  }
  return error->status;
}

static bool configure(lic_client *client, const lic_options *options, lic_error *error) {
  struct identity identity;
  struct address_list addresses;
  if (!trust_init(&client->trust, options, error) || !arguments_read_identity(&identity, options, error) ||
      !arguments_check_duration(options->timeout_ms, "timeout_ms", error) ||
      !discovery_find_servers(&addresses, options, error)) {
    return false;
  }
  client->timeout_ms = options->timeout_ms == 0 ? TIMEOUT_MS_DEFAULT : options->timeout_ms;
  engine_init(&client->engine, &client->trust, &identity, &addresses);
  return true;
}

static bool start(lic_client *client, lic_error *error) {
  int cause = waker_open(&client->waker);
  if (cause != 0) return fail(error, "SYSTEM", "The license client can't start: %s.", system_describe(cause).text);
  network_init(&client->network, &client->engine, client->waker);
  // The thread takes the lock first, so it sees its own handle.
  monitor_lock(&client->monitor);
  bool is_started = thread_start(&client->thread, client_run_loop, client);
  monitor_unlock(&client->monitor);
  return is_started || fail(error, "SYSTEM", "The license client can't start its thread.");
}

static bool open_client(const lic_options *given, lic_client **result, lic_error *error) {
  lic_options options;
  if (result == NULL) return fail_argument(error, "client", "must not be NULL");
  *result = NULL;
  if (!arguments_read_options(&options, given, error)) return false;
  lic_client *client = calloc(1, sizeof *client);
  if (client == NULL) return fail_without_memory(error);
  if (!crypto_start() || sockets_start() != 0) {
    free(client);
    return fail(error, "SYSTEM", "The license client can't start OpenSSL or the network.");
  }
  atomic_init(&client->references, 1);
  client->waker = NO_SOCKET;
  process_mark_init(&client->process);
  monitor_init(&client->borrowing);
  monitor_init(&client->monitor);
  if (!configure(client, &options, error) || !start(client, error)) {
    client_release(client);
    return false;
  }
  *result = client;
  return true;
}

lic_status lic_open(const lic_options *options, lic_client **client, lic_error *error) {
  lic_error own;
  if (error == NULL) error = &own;
  if (open_client(options, client, error)) failure_clear(error);
  return error->status;
}

void lic_close(lic_client *client) {
  // A forked child frees nothing either: another thread may have been changing the client during the fork.
  if (client == NULL || client_is_forked(client) || thread_is_current(&client->thread)) return;
  client_lock(client);
  client->is_closed = true;
  seats_end_all(client);
  engine_say_goodbye(&client->engine);
  monitor_notify_all(&client->monitor);
  double until_ms = client->engine.clock.now.monotonic_ms + RELEASE_WAIT_MS;
  while (calls_are_pending(&client->engine.calls) && client_await_step(client, until_ms)) continue;
  client->is_stopping = true;
  client_unlock(client);
  thread_join(&client->thread);
  client_release(client);
}
