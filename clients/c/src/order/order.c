#include "order/order.h"
#include <string.h>
#include "activation/advice.h"
#include "base/failure.h"
#include "client/client.h"
#include "order/discovery.h"
#include "order/hosted_source.h"
#include "order/refresh_wait.h"
#include "refresh/hosted_refresh.h"
#include "seats/transaction.h"

/** The states of many addresses are cut to this length, which leaves room for their origin. */
enum { STATES_BYTES_MAX = 640 };

/** With the lock. */
static void name_origin(struct attempt *attempt) {
  const struct address_list *list = &attempt->triad->addresses;
  lic_error *error = &attempt->error;
  if (list->count == 0 || !text_is_among(error->code, "NO_SERVER NO_QUORUM SERVER_NOT_TRUSTED")) return;
  char states[STATES_BYTES_MAX];
  struct buffer notes = {0};
  text_copy(states, sizeof states, error->message);
  for (size_t i = 0; failure_is(error, "NO_SERVER") && i < list->count; i++) {
    const char *host = list->addresses[i].host;
    if (is_license_name(host))
      BUFFER_JOIN(&notes, " ", host, " was treated as a host name because no such file exists.");
  }
  bool has_stop = text_equal(strrchr(states, '.'), ".");
  text_format(error->message, sizeof error->message, "%s%s The addresses are from %s.%s", states, has_stop ? "" : ".",
              attempt->place, buffer_text(&notes));
  buffer_free(&notes);
}

static bool ask_usable(const struct order *order, struct attempt *attempt) {
  failure_clear(&attempt->error);
  bool is_final = order->ask(order->context, attempt) || attempt->error.status == LIC_CANCELLED;
  if (attempt->triad == NULL || attempt_has_succeeded(attempt)) return is_final;
  monitor_lock(&order->client->monitor);
  attempt->is_foreign = failure_is(&attempt->error, "SERVER_NOT_TRUSTED") && attempt->triad->is_foreign;
  name_origin(attempt);
  monitor_unlock(&order->client->monitor);
  return is_final;
}

static struct hosted_call hosted_call_of(const struct order *order) {
  return (struct hosted_call){order->client, order->canceller, order->is_repeated, order->due_wait_until_ms};
}

static bool ask_hosted(const struct order *order, struct attempt *attempt) {
  struct hosted_call call = hosted_call_of(order);
  attempt->awaits_refresh = false;
  if (!hosted_source_prepare(&call, attempt)) return attempt->error.status == LIC_CANCELLED;
  bool is_final = ask_usable(order, attempt);
  hosted_source_conclude(&call, attempt);
  return is_final;
}

/** Returns whether the result is that of the call. */
static bool ask(const struct order *order, struct attempt *attempt) {
  attempt->has_result = true;
  if (attempt->key != NULL) return ask_hosted(order, attempt);
  return (attempt->local != NULL || attempt->triad != NULL) && ask_usable(order, attempt);
}

static bool recall_failure(lic_client *client, struct attempt *attempt) {
  client_lock(client);
  if (client->clock.now.monotonic_ms < attempt->triad->failing_until_ms) {
    attempt->has_result = attempt->is_remembered = true;
    attempt->error = attempt->triad->failure;
    attempt->is_foreign = attempt->triad->is_foreign;
    name_origin(attempt);
  }
  monitor_unlock(&client->monitor);
  return attempt->has_result;
}

static bool recall_answer(const struct attempts *earlier, struct attempt *attempt) {
  for (const struct attempt *one = earlier->first; one != NULL; one = one->next) {
    bool is_same = attempt->key == NULL ? one->triad == attempt->triad : one->key == attempt->key;
    if (!is_same || !one->has_result || !attempt_is_answered(one)) continue;
    attempt->triad = one->triad;
    attempt->has_result = true;
    attempt->error = one->error;
  }
  return attempt->has_result;
}

static bool recall(lic_client *client, const struct attempts *earlier, struct attempt *attempt) {
  if (attempt->key != NULL && (recall_answer(earlier, attempt) || hosted_source_recall(client, attempt))) return true;
  return attempt->triad != NULL && (recall_answer(earlier, attempt) || recall_failure(client, attempt));
}

// Each of the following passes returns the attempt whose result is that of the call, or NULL.

static const struct attempt *ask_settings(const struct order *order, const struct attempts *earlier) {
  for (struct attempt *one = order->attempts.first; one != NULL && one->kind != ATTEMPT_TRIAL; one = one->next) {
    if (order->needs_servers && one->kind != ATTEMPT_SERVERS) continue;
    if (order->purpose == ORDER_CALL && recall(order->client, earlier, one)) continue;
    if (ask(order, one)) return one;
  }
  return NULL;
}

static const struct attempt *ask_trial(const struct order *order) {
  enum trial_use use = order->needs_servers ? TRIAL_NOT_USED : attempts_trial_use(&order->attempts);
  for (struct attempt *one = order->attempts.first; one != NULL && use != TRIAL_NOT_USED; one = one->next) {
    if (one->kind != ATTEMPT_TRIAL || one->has_result) continue;
    bool is_allowed =
        use == TRIAL_MAY_START || (one->local != NULL && transaction_has_begun(order->client, one->local));
    if (is_allowed && ask(order, one)) return one;
  }
  return NULL;
}

static const struct attempt *ask_failing_servers(const struct order *order) {
  const struct attempts *attempts = &order->attempts;
  if (attempts_have(attempts, attempt_has_succeeded)) return NULL;
  bool is_answered = attempts_have(attempts, attempt_is_answered);
  bool has_asked = false;
  for (struct attempt *one = attempts->first; one != NULL; one = one->next) {
    // Hosted seats are another license than that of the servers that have answered.
    if (!one->is_remembered || (is_answered && one->key == NULL && !order->needs_issuer)) continue;
    if (ask(order, one)) return one;
    has_asked = true;
  }
  // The servers may have turned out to be another vendor's.
  return has_asked ? ask_trial(order) : NULL;
}

static bool awaits_refresh(const struct attempt *attempt) { return attempt->awaits_refresh; }

/** After the refreshes, asks hosted seats again whose record has changed. `last` has ended the call, or is NULL. */
static const struct attempt *ask_refreshed(const struct order *order, const struct attempt *last) {
  const struct attempts *attempts = &order->attempts;
  if (attempts_have(attempts, attempt_has_succeeded) || !attempts_have(attempts, awaits_refresh)) return last;
  if (last != NULL && !last->awaits_refresh) return last;
  if (order->has_borrow != NULL && attempts_allow_borrow(attempts) && order->has_borrow(order->context)) return last;
  struct hosted_call call = hosted_call_of(order);
  int64_t until_ms = system_now().monotonic_ms + REFRESH_WAIT_MS;
  for (struct attempt *one = attempts->first; one != NULL; one = one->next) {
    if (!one->awaits_refresh || (last != NULL && one != last)) continue;
    hosted_source_await(&call, one, until_ms);
    if (one->error.status == LIC_CANCELLED) return one;
    if (!hosted_source_has_changed(order->client, one)) continue;
    bool is_final = ask(order, one);
    if (one->awaits_refresh) hosted_source_await(&call, one, until_ms);
    if (is_final || one->error.status == LIC_CANCELLED) return one;
  }
  // The license at the new addresses may have turned out to lack the feature.
  return last == NULL ? ask_trial(order) : last;
}

static bool ask_all(const struct order *order, const struct attempts *earlier, lic_error *error) {
  const struct attempt *last = ask_settings(order, earlier);
  if (last == NULL) last = ask_trial(order);
  if (last == NULL && !order->is_repeated) last = ask_failing_servers(order);
  if (!order->is_repeated) last = ask_refreshed(order, last);
  if (last != NULL) {
    *error = last->error;
    return attempt_has_succeeded(last);
  }
  if (attempts_have(&order->attempts, attempt_has_succeeded)) return true;
  fail(error, "SERVERS_NOT_CONFIGURED", "This operation requires license servers, but none are configured.");
  if (order->attempts.first == NULL) *error = order->client->site.absence;
  attempts_explain(&order->attempts, error);
  if (!order->needs_servers) advice_add(&order->client->activations, &order->attempts, error);
  return false;
}

static bool run(struct order *order, lic_error *error) {
  struct attempts earlier = order->attempts;
  order->attempts = (struct attempts){0};
  order->is_repeated = earlier.first != NULL || order->purpose == ORDER_QUIET_CHECK;
  order->due_wait_until_ms = system_now().monotonic_ms + HOSTED_DUE_WAIT_MS;
  bool is_done = discovery_list_sources(order->client, &order->attempts, error) && ask_all(order, &earlier, error);
  attempts_free(&earlier);
  return is_done;
}

bool order_run(struct order *order, lic_error *error) {
  if (!order->refreshes) return run(order, error);
  order->refreshes = false;
  struct refresher_call call = refresh_wait_for_due(order->client, order->canceller);
  if (run(order, error)) return true;
  if (error->status == LIC_CANCELLED || order->needs_servers) return false;
  if (refresh_wait_for_denied(order->client, &call, &order->attempts, error) && run(order, error)) return true;
  return error->status != LIC_CANCELLED && refresh_wait_for_lacking(order->client, &call, &order->attempts, error) &&
         run(order, error);
}

static bool has_servers(const struct attempt *attempt) { return attempt->triad != NULL || attempt->key != NULL; }

bool order_check_servers(lic_client *client, lic_error *error) {
  struct order order = {.client = client, .needs_servers = true};
  bool is_listed = discovery_list_sources(client, &order.attempts, error);
  const struct attempt *usable = order.attempts.first;
  while (usable != NULL && !has_servers(usable)) usable = usable->next;
  // Without such a source, the order asks nobody, and only explains that.
  bool is_usable = is_listed && (usable != NULL || ask_all(&order, &order.attempts, error));
  attempts_free(&order.attempts);
  return is_usable;
}

bool order_run_once(struct order order, lic_error *error) {
  bool is_done = order_run(&order, error);
  attempts_free(&order.attempts);
  return is_done;
}
