// The health of a client, which is the best of its sources' (clients/README.md, Watching the servers). Files may come
// and go, so a thread checks the sources again and again.
#include "api/perform.h"
#include "base/failure.h"
#include "client/triad.h"
#include "client/waiting.h"
#include "client/worker.h"
#include "order/order.h"
#include "seats/transaction.h"

enum {
  CHECK_EVERY_MS = 5000,
  ROUND_CHECKS_MIN = 12,
  ROUND_CHECKS_MAX = 16 * ROUND_CHECKS_MIN,
};

static bool check_local_license(lic_client *client, const struct local_source *source, lic_error *error) {
  const struct json *features = json_list(source->file, "features");
  struct local_time time;
  if (!transaction_peek(client, source, &time, error)) return false;
  failure_clear(error);
  for (size_t i = 0; i < features->count; i++) {
    if (time.at_ms < local_end_ms(&features->items[i], time.first_use_ms)) return true;
  }
  fail(error, "EXPIRED", "All features of the license have expired. Ask the vendor for a new license.");
  error->status = LIC_DENIED;
  return false;
}

/** No result is final, since the servers of all sources are watched. */
static bool check_source(void *context, struct attempt *attempt) {
  lic_client *client = context;
  if (attempt->triad == NULL) {
    check_local_license(client, attempt->local, &attempt->error);
    return false;
  }
  client_lock(client);
  waiting_find_proxies(client, attempt->triad);
  triad_watch(client, attempt->triad);
  if (attempt->triad->engine.watch.state == LIC_HEALTH_UNAVAILABLE) {
    triad_explain_outage(attempt->triad, &attempt->error);
    triad_note_result(attempt->triad, &attempt->error);
  }
  client_unlock(client);
  return false;
}

static bool is_usable_license(const struct attempt *attempt) {
  return attempt->local != NULL && attempt_has_succeeded(attempt);
}

/** With the lock. */
static void forget_gone_triads(const lic_client *client, const struct attempts *attempts) {
  for (struct triad *triad = client->triads; triad != NULL; triad = triad->next) {
    const struct attempt *attempt = attempts->first;
    while (attempt != NULL && attempt->triad != triad) attempt = attempt->next;
    triad->is_gone = attempt == NULL;
    if (triad->is_gone) triad->engine.watch.is_started = false;
  }
}

/** `argument` is the order's purpose. */
static bool check_sources(lic_client *client, void *argument, lic_error *error) {
  struct order order = {.client = client, .ask = check_source, .context = client};
  order.purpose = *(const enum order_purpose *)argument;
  order.refreshes = order.purpose == ORDER_CHECK;
  if (order_run(&order, error)) failure_clear(error);
  client_lock(client);
  forget_gone_triads(client, &order.attempts);
  client->health.has_local_license = attempts_have(&order.attempts, is_usable_license);
  client->health.failure = *error;
  client_unlock(client);
  attempts_free(&order.attempts);
  return error->status == LIC_OK;
}

static bool is_check_due(const lic_client *client) {
  return !client->is_closed && client->clock.now.monotonic_ms >= client->health.due_ms;
}

/** A service that has answered round after round, as for a sale that has ended, is asked less and less often. */
static void begin_round(struct health *health, bool was_answered) {
  health->checks_left = greater(was_answered ? health->answered_round_checks : 0, ROUND_CHECKS_MIN);
  health->answered_round_checks = was_answered ? lesser(2 * health->checks_left, ROUND_CHECKS_MAX) : 0;
}

static void check(lic_client *client) {
  enum order_purpose purpose = client->health.checks_left == 0 ? ORDER_CHECK : ORDER_QUIET_CHECK;
  uint64_t answer_count = client->poster.answer_count;
  lic_error error;
  client->health.due_ms = NEVER_MS;
  monitor_unlock(&client->monitor);
  if (purpose == ORDER_CHECK) {
    // Requests to the service run only during a call.
    client_perform(client, check_sources, &purpose, &error);
  } else {
    check_sources(client, &purpose, &error);
  }
  client_lock(client);
  if (purpose == ORDER_CHECK) begin_round(&client->health, client->poster.answer_count != answer_count);
  client->health.checks_left--;
  client->health.due_ms = client->clock.now.monotonic_ms + CHECK_EVERY_MS;
  waker_wake(client->waker);
}

/** The servers of the settings are watched even before the first check. */
static bool watch(lic_client *client, lic_error *error) {
  client_lock(client);
  if (!client->health.is_watched) {
    client->health.is_watched = true;
    for (struct triad *triad = client->triads; triad != NULL; triad = triad->next) triad_watch(client, triad);
    waker_wake(client->waker);
  }
  monitor_unlock(&client->monitor);
  return worker_start(&client->health.worker, client, (struct job){is_check_due, check}, error);
}

/** With the lock: the first triad among the sources that is in this state, or NULL. */
static struct triad *find_triad(const lic_client *client, lic_health_state state) {
  struct triad *triad = client->triads;
  while (triad != NULL && (triad->is_gone || triad->engine.watch.state != state)) triad = triad->next;
  return triad;
}

/** With the lock. `failure` is why the sources were not usable, or LIC_OK if that is not known. */
static lic_health_state read_health(const lic_client *client, const lic_error *failure, char *server,
                                    lic_error *error) {
  if (client->is_closed) return LIC_HEALTH_CLOSED;
  const struct triad *available = find_triad(client, LIC_HEALTH_AVAILABLE);
  if (available != NULL && server != NULL)
    text_format(server, LIC_NAME_SIZE, "%s", available->engine.watch.leader_name);
  if (available != NULL || client->health.has_local_license) return LIC_HEALTH_AVAILABLE;
  if (find_triad(client, LIC_HEALTH_RECONNECTING) != NULL) return LIC_HEALTH_RECONNECTING;
  if (find_triad(client, LIC_HEALTH_CONNECTING) != NULL) return LIC_HEALTH_CONNECTING;
  struct triad *unavailable = find_triad(client, LIC_HEALTH_UNAVAILABLE);
  if (failure->status != LIC_OK) {
    *error = *failure;
  } else if (unavailable != NULL) {
    triad_explain_outage(unavailable, error);
  }
  return error->status == LIC_OK ? LIC_HEALTH_CONNECTING : LIC_HEALTH_UNAVAILABLE;
}

lic_health_state lic_health(lic_client *client, char *server, lic_error *error) {
  lic_error own;
  if (error == NULL) error = &own;
  failure_clear(error);
  if (server != NULL) server[0] = '\0';
  if (client == NULL || client_is_forked(client)) return LIC_HEALTH_CLOSED;
  int entry = library_enter();
  lic_error without_thread;
  const lic_error *failure = watch(client, &without_thread) ? &client->health.failure : &without_thread;
  client_lock(client);
  lic_health_state state = read_health(client, failure, server, error);
  monitor_unlock(&client->monitor);
  library_leave(entry);
  return state;
}

int lic_is_ready(lic_client *client) {
  lic_health_state state = lic_health(client, NULL, NULL);
  return state == LIC_HEALTH_AVAILABLE || state == LIC_HEALTH_RECONNECTING;
}

struct connecting {
  lic_client *client;
  lic_request request;
};

static bool connect_to_servers(const struct connecting *connecting, struct triad *triad, lic_error *error) {
  lic_client *client = connecting->client;
  struct call *call = waiting_new_call(client, CALL_CONNECT, 0, error);
  if (call == NULL) return false;
  client_lock(client);
  triad_watch(client, triad);
  bool is_connected = waiting_run(client, triad, call, &connecting->request, error);
  client_unlock(client);
  return is_connected;
}

static bool connect_to_source(void *context, struct attempt *attempt) {
  const struct connecting *connecting = context;
  lic_client *client = connecting->client;
  if (attempt->triad != NULL) return connect_to_servers(connecting, attempt->triad, &attempt->error);
  if (!check_local_license(client, attempt->local, &attempt->error)) return false;
  client_lock(client);
  bool is_usable = waiting_may_continue(client, connecting->request.canceller, &attempt->error);
  client->health.has_local_license = true;
  monitor_unlock(&client->monitor);
  return is_usable;
}

static bool connect_client(lic_client *client, void *canceller, lic_error *error) {
  struct connecting connecting = {client, {.canceller = canceller}};
  struct order order = {.client = client, .ask = connect_to_source, .context = &connecting, .refreshes = true};
  order.canceller = canceller;
  return watch(client, error) && order_run_once(order, error);
}

lic_status lic_connect(lic_client *client, lic_canceller *canceller, lic_error *error) {
  return client_perform(client, connect_client, canceller, error);
}
