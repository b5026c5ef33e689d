#include "api/client.h"

#include <stdlib.h>

#include "api/arguments.h"
#include "api/discovery.h"
#include "api/log_writer.h"
#include "api/seat.h"
#include "base/failure.h"

enum { TIMEOUT_MS_DEFAULT = 10000 };

const char *lic_version(void) { return LIC_VERSION; }

void client_retain(lic_client *client) { atomic_add(&client->references, 1); }

void client_release(lic_client *client) {
  if (atomic_add(&client->references, -1) > 1) return;
  triads_free(client->triads);
  disk_free(&client->disk);
  refresher_free(&client->refresher);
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
  client_condition *condition;
  const void *subject;
  struct condition woken;
};

void client_await(lic_client *client, client_condition *condition, const void *subject, int64_t until_ms) {
  struct clock *clock = &client->clock;
  struct waiter waiter = {.next = client->waiters, .condition = condition, .subject = subject};
  condition_init(&waiter.woken);
  client->waiters = &waiter;
  if (clock->wake_at_ms <= clock->now.monotonic_ms) waker_wake(client->waker);
  while (!condition(client, subject) && clock->now.monotonic_ms < until_ms) {
    condition_wait(&waiter.woken, &client->monitor, until_ms - clock->now.monotonic_ms);
    clock->now = system_now();
  }
  struct waiter **at = &client->waiters;
  while (*at != &waiter) at = &(*at)->next;
  *at = waiter.next;
  condition_free(&waiter.woken);
}

void client_wake_waiters(const lic_client *client) {
  for (struct waiter *waiter = client->waiters; waiter != NULL; waiter = waiter->next) {
    if (waiter->condition(client, waiter->subject)) condition_notify_all(&waiter->woken);
  }
}

int64_t client_release_deadline_ms(const lic_client *client) {
  int64_t since_ms = client->clock.now.monotonic_ms;
  for (const struct triad *triad = client->triads; triad != NULL; triad = triad->next) {
    since_ms = lesser(since_ms, calls_releasing_since_ms(&triad->engine.calls));
  }
  return since_ms + RELEASE_WAIT_MS;
}

int library_enter(void) { return thread_defer_cancellation(); }

void library_leave(int entry) {
  crypto_leave_thread();
  thread_restore_cancellation(entry);
}

static bool may_wait(lic_client *client, lic_error *error) {
  if (client == NULL) return fail_argument(error, "client", "must not be NULL");
  if (client_is_forked(client)) {
    return fail(error, "FORKED", "This client belongs to the parent process. Open a new one after a fork.");
  }
  monitor_lock(&client->monitor);
  bool is_callback = callbacks_are_calling(client);
  monitor_unlock(&client->monitor);
  return !is_callback || fail_argument(error, "on_change", "must not wait for the servers");
}

lic_status client_perform(lic_client *client, client_action *action, void *argument, lic_error *error) {
  lic_error own;
  if (error == NULL) error = &own;
  if (may_wait(client, error)) {
    int entry = library_enter();
    client_retain(client);
    monitor_lock(&client->monitor);
    client->refresher.call_count++;
    monitor_unlock(&client->monitor);
    if (action(client, argument, error)) failure_clear(error);
    client_lock(client);
    client->refresher.call_count--;
    refresher_settle_and_unlock(client);
    client_release(client);
    library_leave(entry);
  }
  return error->status;
}

/** Logs the license files. A broken setting is fatal if it is meant for this product, and no source comes before it. */
static bool check_sources(lic_client *client, lic_error *error) {
  struct attempts attempts = {0};
  bool is_usable = discovery_list_sources(client, &attempts, error);
  const struct attempt *first = attempts.first;
  if (is_usable && first != NULL && first->kind == ATTEMPT_SERVERS && first->triad == NULL &&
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
  client->retakes = options->retake != 0;
  client->timeout_ms = options->timeout_ms == 0 ? TIMEOUT_MS_DEFAULT : options->timeout_ms;
  return disk_init(&client->disk, options->license_store, error) && trust_init(&client->trust, options, error) &&
         arguments_read_identity(&client->identity, options, error) &&
         arguments_check_duration(options->timeout_ms, "timeout_ms", error) &&
         proxy_parse(&client->proxy, options->proxy, error) && poster_init(&client->poster, options, error) &&
         activations_configure(&client->activations, options->activation, error) &&
         site_find(&client->site, options, error);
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
  client->is_closed = true;
  seats_end_all(client);
  refresher_cancel_unused(client);
  for (struct triad *triad = client->triads; triad != NULL; triad = triad->next) engine_say_goodbye(&triad->engine);
  client_wake_waiters(client);
}

static bool is_all_answered(const lic_client *client, const void *unused) {
  for (const struct triad *triad = client->triads; triad != NULL; triad = triad->next) {
    if (calls_are_pending(&triad->engine.calls)) return false;
  }
  return refresher_is_idle(client) && disk_is_idle(client, unused) && log_writer_is_idle(client);
}

/** False if the client is closed already: a running `on_change` can't know that another thread is closing it. */
static bool end_session(lic_client *client) {
  client_lock(client);
  bool was_open = !client->is_closed;
  if (was_open) {
    client_begin_closing(client);
    client_await(client, is_all_answered, NULL, client_release_deadline_ms(client));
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
    disk_stop(client);
    refresher_stop(client);
    poster_stop(client);
    callbacks_stop(client);
    client_release(client);
  }
  library_leave(entry);
}
