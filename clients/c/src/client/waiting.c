#include "client/waiting.h"

#include "base/failure.h"
#include "client/triad.h"

struct call *waiting_new_call(const lic_client *client, enum call_kind kind, size_t item_count, lic_error *error) {
  struct call *call = call_new(kind, item_count);
  if (call == NULL) {
    fail_without_memory(error);
    return NULL;
  }
  call->timeout_ms = client->timeout_ms;
  return call;
}

bool waiting_may_continue(const lic_client *client, const lic_canceller *canceller, lic_error *error) {
  if (client->is_closed) return fail(error, "CLOSED", "The client is closed.");
  if (canceller == NULL) return true;
  if (canceller->client != client) return fail_argument(error, "canceller", "belongs to another client");
  return !atomic_get(&canceller->is_cancelled) || fail(error, "CANCELLED", "The call was cancelled.");
}

static bool is_cancelled(const lic_client *client, const void *canceller) {
  lic_error ignored;
  return !waiting_may_continue(client, canceller, &ignored);
}

bool waiting_pause(lic_client *client, const lic_canceller *canceller, int64_t until_ms) {
  client_lock(client);
  client_await(client, is_cancelled, canceller, until_ms);
  bool continues = !is_cancelled(client, canceller);
  monitor_unlock(&client->monitor);
  return continues;
}

static void announce_position(lic_client *client, const lic_request *request, int32_t position) {
  monitor_unlock(&client->monitor);
  request->on_queued(request->context, position);
  client_lock(client);
}

struct call_wait {
  const struct call *call;
  const lic_request *request;
  /** The last one that `on_queued` was told. */
  int32_t position;
};

static bool has_new_position(const struct call_wait *wait) {
  return wait->call->position != wait->position && wait->request->on_queued != NULL;
}

static bool has_news(const lic_client *client, const void *subject) {
  const struct call_wait *wait = subject;
  lic_error ignored;
  return wait->call->has_result || has_new_position(wait) ||
         !waiting_may_continue(client, wait->request->canceller, &ignored);
}

void waiting_find_proxies(lic_client *client, struct triad *triad) {
  struct routing *routing = &triad->network.routing;
  if (!access_is_set(&triad->engine.access) || !routing_need_system(routing)) return;
  struct address_list addresses = triad->addresses;
  monitor_unlock(&client->monitor);
  struct proxy *proxies = routing_ask_system(client->routing.for_hosted, &addresses);
  client_lock(client);
  routing_adopt_system(routing, proxies);
}

bool waiting_run(lic_client *client, struct triad *triad, struct call *call, const lic_request *request,
                 lic_error *error) {
  waiting_find_proxies(client, triad);
  int64_t began_ms = client->clock.now.monotonic_ms;
  call->has_caller = true;
  call->fails_fast = request->fail_fast != 0;
  engine_begin(&triad->engine, call);
  for (struct call_wait wait = {call, request, 0}; !call->has_result;) {
    if (!waiting_may_continue(client, request->canceller, &call->error)) {
      calls_abandon(&triad->engine.calls, call);
    } else if (has_new_position(&wait)) {
      wait.position = call->position;
      announce_position(client, request, wait.position);
    } else {
      client_await_call(client, call, has_news, &wait);
    }
  }
  call->has_caller = false;
  *error = call->error;
  network_advise(&triad->network, began_ms, error);
  triad_note_result(triad, error);
  return error->status == LIC_OK;
}
