// Takes seats and units.
#include <stdlib.h>

#include "api/arguments.h"
#include "api/seat.h"
#include "api/transaction.h"
#include "api/waiting.h"
#include "base/failure.h"
#include "local/attempts.h"

enum { LOCAL_RETRY_MS = 500 };

struct checkout {
  lic_client *client;
  /** The caller's array, whose elements have the size that the first one names. */
  const lic_request *given;
  size_t count;
  lic_seat **seats;
  /** A copy of the first request. */
  lic_request first;
};

static bool read_item(const struct checkout *checkout, struct call *call, size_t index, lic_error *error) {
  lic_request request;
  const void *given = (const char *)checkout->given + index * checkout->first.size;
  struct wanted *wanted = &call->items[index].wanted;
  if (!arguments_read_request(&request, given, error) || !arguments_read_feature(wanted, &request, error)) return false;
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
  call->wait_ms = checkout->first.wait_ms;
  for (size_t i = 0; i < checkout->count; i++) {
    if (read_item(checkout, call, i, error)) continue;
    free(call);
    return NULL;
  }
  return call;
}

static bool ask_servers(lic_client *client, const struct checkout *checkout, struct call *call, lic_error *error) {
  client_lock(client);
  bool is_granted = waiting_run(client, call, &checkout->first, error);
  for (size_t i = 0; is_granted && i < checkout->count; i++) {
    seat_open_granted(checkout->seats[i], client, call->items[i].holding);
  }
  client_unlock(client);
  return is_granted;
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
  struct borrowed *borrowed = borrowed_load(client, file, &ignored);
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

/** A denial of the servers is final. If the borrow can't be used either, the error is that of the servers. */
static bool ask_servers_or_borrow(lic_client *client, struct checkout *checkout, struct call *call, lic_error *error) {
  struct wanted wanted = call->items[0].wanted;
  struct borrowed *borrowed = usable_borrow(client, checkout->first.borrow_file, &wanted);
  if (borrowed != NULL) checkout->first.fail_fast = 1;
  bool is_granted = ask_servers(client, checkout, call, error);
  bool has_no_server = failure_is(error, "NO_SERVER") || failure_is(error, "NO_QUORUM");
  if (has_no_server && borrowed != NULL && take_borrowed(client, checkout->seats[0], borrowed, &wanted)) return true;
  borrowed_free(borrowed);
  return is_granted;
}

static bool ask_files(const struct checkout *checkout, const struct call *call, struct attempts *attempts,
                      lic_error *error) {
  struct local_request request = {call, checkout->seats, checkout->first.canceller};
  for (struct local_source *source = checkout->client->sources; source != NULL; source = source->next) {
    if (transaction_run(checkout->client, source, &request, error)) return true;
    attempts_add(attempts, source, error);
  }
  return false;
}

static bool ask_borrow(const struct checkout *checkout, const struct wanted *wanted) {
  if (checkout->first.borrow_file == NULL) return false;
  struct borrowed *borrowed = usable_borrow(checkout->client, checkout->first.borrow_file, wanted);
  if (borrowed != NULL && take_borrowed(checkout->client, checkout->seats[0], borrowed, wanted)) return true;
  borrowed_free(borrowed);
  return false;
}

static bool is_cancelled(const lic_client *client, const void *canceller) {
  lic_error ignored;
  return !waiting_may_continue(client, canceller, &ignored);
}

static bool ask_without_servers(const struct checkout *checkout, const struct call *call, lic_error *error) {
  const lic_request *request = &checkout->first;
  int64_t until_ms = system_now().monotonic_ms + request->wait_ms;
  for (bool is_first = true;; is_first = false) {
    struct attempts attempts = {0};
    bool is_done = ask_files(checkout, call, &attempts, error) ||
                   (attempts.telling.status != LIC_CANCELLED && ask_borrow(checkout, &call->items[0].wanted));
    if (attempts_end(&attempts, is_done, error) || request->wait_ms == 0 || !failure_is(error, "NO_SEATS"))
      return is_done;
    int64_t now_ms = system_now().monotonic_ms;
    if (now_ms >= until_ms) break;
    if (is_first && request->on_queued != NULL) request->on_queued(request->context, 1);
    client_lock(checkout->client);
    client_await(checkout->client, is_cancelled, request->canceller, lesser(now_ms + LOCAL_RETRY_MS, until_ms));
    monitor_unlock(&checkout->client->monitor);
  }
  text_copy(error->code, sizeof error->code, "WAIT_OVER");
  return false;
}

/** Takes the call. */
static bool ask_sources(lic_client *client, struct checkout *checkout, struct call *call, lic_error *error) {
  struct attempts attempts = {0};
  bool is_done =
      client->is_local_only ? ask_without_servers(checkout, call, error) : ask_files(checkout, call, &attempts, error);
  if (is_done || client->is_local_only) {
    free(call);
    return is_done && attempts_end(&attempts, true, error);
  }
  is_done = checkout->first.borrow_file == NULL ? ask_servers(client, checkout, call, error)
                                                : ask_servers_or_borrow(client, checkout, call, error);
  if (!is_done) attempts_add(&attempts, NULL, error);
  return attempts_end(&attempts, is_done, error);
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

struct consume {
  const lic_request *given;
  lic_consumption *result;
};

static bool consume_units(lic_client *client, void *argument, lic_error *error) {
  const struct consume *consume = argument;
  lic_request request;
  struct wanted wanted;
  if (!arguments_read_request(&request, consume->given, error) || !arguments_read_feature(&wanted, &request, error) ||
      !arguments_check_consumption(consume->result, error)) {
    return false;
  }
  struct call *call = waiting_new_call(client, CALL_CONSUME, 1, error);
  if (call == NULL) return false;
  call->items[0].wanted = wanted;
  call->timeout_ms = lesser(call->timeout_ms, CONSUME_MS_MAX);
  client_lock(client);
  bool is_used = waiting_run(client, call, &request, error);
  lic_consumption used = {sizeof used, call->units.count, (int64_t)call->units_left, call->units.resets_at_ms};
  client_unlock(client);
  if (is_used && consume->result != NULL) arguments_write_consumption(consume->result, &used);
  return is_used;
}

lic_status lic_consume(lic_client *client, const lic_request *request, lic_consumption *consumption, lic_error *error) {
  struct consume consume = {request, consumption};
  return client_perform(client, consume_units, &consume, error);
}
