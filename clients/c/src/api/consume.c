// Uses up units of a metered feature, which only servers count.
#include "api/arguments.h"
#include "api/perform.h"
#include "client/waiting.h"
#include "order/order.h"

struct consume {
  lic_client *client;
  const lic_request *given;
  lic_consumption *result;
  lic_request request;
  struct wanted wanted;
};

static bool ask_servers(void *context, struct attempt *attempt) {
  const struct consume *consume = context;
  struct call *call = waiting_new_call(consume->client, CALL_CONSUME, 1, &attempt->error);
  if (call == NULL) return true;
  call->items[0].wanted = consume->wanted;
  call->timeout_ms = lesser(call->timeout_ms, CONSUME_MS_MAX);
  client_lock(consume->client);
  bool is_used = waiting_run(consume->client, attempt->triad, call, &consume->request, &attempt->error);
  lic_consumption used = {sizeof used, call->units.count, (int64_t)call->units_left, call->units.resets_at_ms};
  // A consumption gets its id when it is first sent. Other servers must not count it again.
  bool may_be_counted = call->id[0] != '\0' && (attempt->error.status != LIC_DENIED || attempt_is_unreached(attempt));
  client_unlock(consume->client);
  if (is_used && consume->result != NULL) arguments_write_consumption(consume->result, &used);
  return is_used || may_be_counted;
}

static bool consume_units(lic_client *client, void *argument, lic_error *error) {
  struct consume *consume = argument;
  struct order order = {.client = client, .ask = ask_servers, .context = consume, .needs_servers = true};
  if (!arguments_read_request(&consume->request, consume->given, error) ||
      !arguments_read_feature(&consume->wanted, &consume->request, error) ||
      !arguments_read_holder(&consume->wanted.holder, &consume->request, error) ||
      !arguments_check_consumption(consume->result, error)) {
    return false;
  }
  order.refreshes = true;
  order.canceller = consume->request.canceller;
  return order_run_once(order, error);
}

lic_status lic_consume(lic_client *client, const lic_request *request, lic_consumption *consumption, lic_error *error) {
  struct consume consume = {.client = client, .given = request, .result = consumption};
  return client_perform(client, consume_units, &consume, error);
}
