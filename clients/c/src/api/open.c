#include "api/open.h"

#include <stdlib.h>

#include "api/arguments.h"
#include "api/loop.h"
#include "base/failure.h"
#include "client/disk_queue.h"
#include "client/log_writer.h"
#include "client/worker.h"
#include "order/discovery.h"
#include "refresh/hosted_keys.h"
#include "refresh/poster.h"
#include "refresh/refresher.h"
#include "seats/callbacks.h"
#include "seats/disk.h"
#include "seats/seat_step.h"

enum { TIMEOUT_MS_DEFAULT = 10000 };

const char *lic_version(void) { return LIC_VERSION; }

/** Logs the license files. A broken setting is fatal if it is meant for this product, and no source comes before it. */
static bool check_sources(lic_client *client, lic_error *error) {
  struct attempts attempts = {0};
  bool is_usable = discovery_list_sources(client, &attempts, error);
  const struct attempt *first = attempts.first;
  if (is_usable && first != NULL && first->kind == ATTEMPT_SERVERS && first->triad == NULL && first->key == NULL &&
      !client->site.settings[0].is_general) {
    *error = client->site.settings[0].failure;
    is_usable = error->status == LIC_OK;
  }
  for (const struct attempt *one = first; one != NULL; one = one->next) {
    if (one->triad == NULL) log_add(&client->log, "source %s %s", one->place, one->error.message);
  }
  attempts_free(&attempts);
  return is_usable;
}

static bool configure(lic_client *client, const lic_options *options, lic_error *error) {
  log_init(&client->log);
  sources_init(&client->sources, &client->trust, options->local_licenses != 0);
  activations_init(&client->activations, &client->sources, &client->site);
  client->refresher.due_ms = NEVER_MS;
  client->routing = (struct routing_settings){.for_servers = &client->proxy, .for_hosted = &client->poster.proxies};
  client->retakes = options->retake != 0;
  client->timeout_ms = options->timeout_ms == 0 ? TIMEOUT_MS_DEFAULT : options->timeout_ms;
  return disk_init(&client->disk, options->license_store, error) && trust_init(&client->trust, options, error) &&
         arguments_read_identity(&client->identity, options, error) &&
         arguments_check_duration(options->timeout_ms, "timeout_ms", error) &&
         proxy_parse(&client->proxy, options->proxy, "proxy", error) && poster_init(&client->poster, options, error) &&
         activations_configure(&client->activations, options->activation, error) &&
         site_find(&client->site, options, error) && hosted_keys_init(client, error);
}

static bool start(lic_client *client, lic_error *error) {
  int cause = waker_open(&client->waker);
  if (cause != 0) return fail(error, "SYSTEM", "The license client can't start: %s.", system_describe(cause).text);
  if (!check_sources(client, error)) return false;
  return thread_start(&client->thread, client_run_loop, client) ||
         fail(error, "SYSTEM", "The license client can't start its thread.");
}

static bool open_client(const lic_options *given, lic_client **result, lic_error *error) {
  lic_options options;
  if (result == NULL) return fail_argument(error, "client", "must not be NULL");
  *result = NULL;
  if (!arguments_read_options(&options, given, error)) return false;
  if (options.activation != NULL) options.local_licenses = 1;
  lic_client *client = calloc(1, sizeof *client);
  if (client == NULL) return fail_without_memory(error);
  system_pin_library();
  if (!crypto_start() || sockets_start() != 0) {
    free(client);
    return fail(error, "SYSTEM", "The license client can't start its cryptography or the network.");
  }
  atomic_set(&client->references, 1);
  client->waker = (struct waker){NO_SOCKET, NO_SOCKET};
  process_mark_init(&client->process);
  monitor_init(&client->borrowing);
  monitor_init(&client->marking);
  monitor_init(&client->monitor);
  if (!configure(client, &options, error) || !start(client, error)) {
    client_release(client);
    return false;
  }
  if (!log_writer_start(client, error)) {
    lic_close(client);
    return false;
  }
  client->poster.free_context = options.free_post_context;
  *result = client;
  return true;
}

lic_status lic_open(const lic_options *options, lic_client **client, lic_error *error) {
  lic_error own;
  if (error == NULL) error = &own;
  int entry = library_enter();
  if (open_client(options, client, error)) failure_clear(error);
  library_leave(entry);
  return error->status;
}

void client_begin_closing(lic_client *client) {
  callbacks_await_losses(client);
  client->is_closed = true;
  client->clock.is_brief = false;
  seats_end_all(client);
  refresher_cancel_unused(client);
  for (struct triad *triad = client->triads; triad != NULL; triad = triad->next) engine_say_goodbye(&triad->engine);
  client_wake_waiters(client);
}

static bool is_all_answered(const lic_client *client, const void *unused) {
  for (const struct triad *triad = client->triads; triad != NULL; triad = triad->next) {
    if (calls_are_pending(&triad->engine.calls)) return false;
  }
  return !client->health.worker.is_working && refresher_is_idle(client) && disk_is_idle(client, unused) &&
         log_writer_is_idle(client);
}

/** False if the client is closed already: a running `on_change` can't know that another thread is closing it. */
static bool end_session(lic_client *client) {
  client_lock(client);
  bool was_open = !client->has_closer;
  client->has_closer = true;
  if (was_open) {
    client_begin_closing(client);
    client_await_release(client, is_all_answered, NULL);
    client->is_stopping = true;
  }
  client_unlock(client);
  return was_open;
}

void lic_close(lic_client *client) {
  // A forked child frees nothing either: another thread may have been changing the client during the fork.
  if (client == NULL || client_is_forked(client)) return;
  int entry = library_enter();
  if (end_session(client)) {
    thread_join(&client->thread);
    worker_stop(&client->health.worker);
    disk_stop(client);
    refresher_stop(client);
    poster_stop(client);
    callbacks_stop(client);
    client_release(client);
  }
  library_leave(entry);
}
