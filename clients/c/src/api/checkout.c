// Takes seats.
#include <stdlib.h>

#include "api/arguments.h"
#include "api/perform.h"
#include "base/failure.h"
#include "client/waiting.h"
#include "order/order.h"
#include "seats/disk.h"
#include "seats/seat.h"
#include "seats/seat_handle.h"
#include "seats/transaction.h"

enum { LOCAL_RETRY_MS = 500 };

struct checkout {
  lic_client *client;
  /** The caller's array, whose elements have the size that the first one names. */
  const lic_request *given;
  size_t count;
  lic_seat **seats;
  /** A copy of the first request. */
  lic_request first;
  /** Has the items. Each triad gets a copy. */
  const struct call *call;
  /** The end of the wait, monotonic. */
  int64_t until_ms;
  /** When it first had to wait, monotonic; NEVER_MS until then. */
  int64_t queued_ms;
};

static bool check_repeated(const char *given, const char *first, const char *argument, lic_error *error) {
  return given == NULL || text_equal(given, first) ||
         fail_argument(error, argument, "must be that of the first request");
}

/** The servers know one holder for all features, so another one would be lost. */
static bool read_holder(struct holder *holder, const lic_request *first, const lic_request *request, lic_error *error) {
  return arguments_read_holder(holder, first, error) && check_repeated(request->user, first->user, "user", error) &&
         check_repeated(request->project, first->project, "project", error) &&
         check_repeated(request->label, holder->label, "label", error);
}

static bool read_item(const struct checkout *checkout, struct call *call, size_t index, lic_error *error) {
  lic_request request;
  const void *given = (const char *)checkout->given + index * checkout->first.size;
  struct wanted *wanted = &call->items[index].wanted;
  if (!arguments_read_request(&request, given, error) || !arguments_read_feature(wanted, &request, error)) return false;
  if (!read_holder(&wanted->holder, &checkout->first, &request, error)) return false;
  if (checkout->count > 1 && (request.wait_ms != 0 || request.borrow_file != NULL)) {
    return fail_argument(error, request.wait_ms != 0 ? "wait_ms" : "borrow_file",
                         "is not possible for several features");
  }
  for (size_t i = 0; i < index; i++) {
    if (text_equal(call->items[i].wanted.feature, wanted->feature)) {
      return fail_argument(error, "feature", "must be different in each request");
    }
  }
  checkout->seats[index] = seat_new(checkout->client, &request, error);
  return checkout->seats[index] != NULL;
}

/** Also makes the seats. NULL after a failure. */
static struct call *make_call(const lic_client *client, const struct checkout *checkout, lic_error *error) {
  struct call *call = waiting_new_call(client, CALL_CHECKOUT, checkout->count, error);
  if (call == NULL) return NULL;
  for (size_t i = 0; i < checkout->count; i++) {
    if (read_item(checkout, call, i, error)) continue;
    free(call);
    return NULL;
  }
  return call;
}

/** With the lock: how many seats the borrow has left for the request; 0 if too few. */
static int32_t seats_left(const lic_client *client, const struct borrowed *borrowed, const struct wanted *wanted) {
  int32_t left = borrowed->token.offer.count;
  for (const lic_seat *seat = client->seats; seat != NULL; seat = seat->next) {
    const struct borrowed *other = seat->borrowed;
    bool is_in_use = other != NULL && other->is_for_checkout && other->end_reason == NULL;
    if (is_in_use && text_equal(other->token.id, borrowed->token.id)) left -= seat->count;
  }
  if (left < wanted->count_min) return 0;
  return left < wanted->count ? left : wanted->count;
}

/** The borrow if it can serve the request, otherwise NULL. */
static struct borrowed *usable_borrow(lic_client *client, const char *file, const struct wanted *wanted) {
  lic_error ignored;
  struct borrowed *borrowed = file == NULL ? NULL : borrowed_load(client, file, &ignored);
  if (borrowed == NULL) return NULL;
  monitor_lock(&client->marking);
  bool has_expired = borrowed_record_expiry(borrowed, system_now());
  monitor_unlock(&client->marking);
  client_lock(client);
  bool is_usable =
      !has_expired && borrowed_check(borrowed, client, wanted, &ignored) && seats_left(client, borrowed, wanted);
  monitor_unlock(&client->monitor);
  if (is_usable) return borrowed;
  borrowed_free(borrowed);
  return NULL;
}

static bool take_borrowed(lic_client *client, lic_seat *seat, struct borrowed *borrowed, const struct wanted *wanted) {
  lic_error ignored;
  monitor_lock(&client->marking);
  bool is_open = disk_start(client, &ignored) && borrowed_open(borrowed, system_now(), &ignored);
  client_lock(client);
  int32_t count = seats_left(client, borrowed, wanted);
  borrowed->is_for_checkout = true;
  bool is_taken = count > 0 && !client->is_closed && is_open;
  if (is_taken) seat_open_borrowed(seat, client, borrowed, count);
  client_unlock(client);
  monitor_unlock(&client->marking);
  return is_taken;
}

/** With a borrow to fall back on, the checkout does not wait for servers to come back. */
static bool has_borrow(const void *context) {
  const struct checkout *checkout = context;
  struct borrowed *borrowed =
      usable_borrow(checkout->client, checkout->first.borrow_file, &checkout->call->items[0].wanted);
  bool is_usable = borrowed != NULL;
  borrowed_free(borrowed);
  return is_usable;
}

static bool ask_servers(struct checkout *checkout, struct triad *triad, lic_error *error) {
  lic_client *client = checkout->client;
  lic_request request = checkout->first;
  if (has_borrow(checkout)) request.fail_fast = 1;
  struct call *call = waiting_new_call(client, CALL_CHECKOUT, checkout->count, error);
  if (call == NULL) return false;
  for (size_t i = 0; i < checkout->count; i++) call->items[i] = checkout->call->items[i];
  client_lock(client);
  if (request.wait_ms > 0) call->wait_ms = greater(checkout->until_ms - client->clock.now.monotonic_ms, 1);
  call->queued_ms = checkout->queued_ms;
  bool is_granted = waiting_run(client, triad, call, &request, error);
  checkout->queued_ms = call->queued_ms;
  for (size_t i = 0; is_granted && i < checkout->count; i++) {
    checkout->seats[i]->triad = triad;
    checkout->seats[i]->waited_ms = call->waited_ms;
    seat_open_granted(checkout->seats[i], client, call->items[i].holding);
  }
  client_unlock(client);
  return is_granted;
}

/** For a source that has no queue. Only a checkout of one feature can wait. */
static void note_wait(const struct checkout *checkout) {
  checkout->seats[0]->waited_ms = greater(system_now().monotonic_ms - checkout->queued_ms, 0);
}

static bool ask_source(void *context, struct attempt *attempt) {
  struct checkout *checkout = context;
  if (attempt->triad != NULL) return ask_servers(checkout, attempt->triad, &attempt->error);
  note_wait(checkout);
  struct local_request request = {checkout->call, checkout->seats, checkout->first.canceller};
  if (!disk_start(checkout->client, &attempt->error)) return false;
  if (!transaction_run(checkout->client, attempt->local, &request, &attempt->error)) return false;
  failure_clear(&attempt->error);
  return true;
}

/** If the borrow can't be used either, the error stays that of the other sources. */
static bool ask_borrow(const struct checkout *checkout, const struct attempts *attempts) {
  if (!attempts_allow_borrow(attempts)) return false;
  const struct wanted *wanted = &checkout->call->items[0].wanted;
  struct borrowed *borrowed = usable_borrow(checkout->client, checkout->first.borrow_file, wanted);
  note_wait(checkout);
  if (borrowed != NULL && take_borrowed(checkout->client, checkout->seats[0], borrowed, wanted)) return true;
  borrowed_free(borrowed);
  return false;
}

/** A local license has no queue, so a checkout that waits for one asks again and again. */
static bool ask_until_served(struct checkout *checkout, struct order *order, lic_error *error) {
  const lic_request *request = &checkout->first;
  for (bool is_first = true;; is_first = false) {
    if (order_run(order, error)) return true;
    if (error->status == LIC_CANCELLED) return false;
    if (ask_borrow(checkout, &order->attempts)) return true;
    if (request->wait_ms == 0 || !attempts_have(&order->attempts, attempt_is_full)) return false;
    int64_t now_ms = system_now().monotonic_ms;
    if (now_ms >= checkout->until_ms || failure_is(error, "WAIT_OVER")) break;
    checkout->queued_ms = lesser(checkout->queued_ms, now_ms);
    if (is_first && request->on_queued != NULL) request->on_queued(request->context, 1);
    waiting_pause(checkout->client, request->canceller, lesser(now_ms + LOCAL_RETRY_MS, checkout->until_ms));
  }
  text_copy(error->code, sizeof error->code, "WAIT_OVER");
  return false;
}

static bool ask_sources(lic_client *client, struct checkout *checkout, const struct call *call, lic_error *error) {
  struct order order = {.client = client, .ask = ask_source, .context = checkout, .refreshes = true};
  order.canceller = checkout->first.canceller;
  order.has_borrow = has_borrow;
  checkout->call = call;
  checkout->queued_ms = NEVER_MS;
  checkout->until_ms = system_now().monotonic_ms + checkout->first.wait_ms;
  bool is_done = ask_until_served(checkout, &order, error);
  attempts_free(&order.attempts);
  return is_done;
}

static bool check_out(lic_client *client, void *argument, lic_error *error) {
  struct checkout *checkout = argument;
  if (checkout->seats == NULL) return fail_argument(error, "seat", "must not be NULL");
  if (checkout->count < 1 || checkout->count > FEATURES_MAX)
    return fail_argument(error, "count", "must be from 1 to 32");
  if (!arguments_read_request(&checkout->first, checkout->given, error) ||
      !arguments_check_duration(checkout->first.wait_ms, "wait_ms", error)) {
    return false;
  }
  struct call *call = make_call(client, checkout, error);
  bool is_done = call != NULL && ask_sources(client, checkout, call, error);
  if (call != NULL && !is_done) {
    client_lock(client);
    log_add(&client->log, "checkout of %s failed: %s: %s", checkout->first.feature, error->code, error->message);
    client_unlock(client);
  }
  free(call);
  for (size_t i = 0; !is_done && i < checkout->count; i++) {
    free(checkout->seats[i]);
    checkout->seats[i] = NULL;
  }
  return is_done;
}

lic_status lic_checkout_all(lic_client *client, const lic_request *requests, size_t count, lic_seat **seats,
                            lic_error *error) {
  for (size_t i = 0; seats != NULL && i < count; i++) seats[i] = NULL;
  struct checkout checkout = {.client = client, .given = requests, .count = count, .seats = seats};
  return client_perform(client, check_out, &checkout, error);
}

lic_status lic_checkout(lic_client *client, const lic_request *request, lic_seat **seat, lic_error *error) {
  return lic_checkout_all(client, request, 1, seat, error);
}
