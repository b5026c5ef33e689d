// The public functions for borrows.
#include <stdlib.h>

#include "api/arguments.h"
#include "api/perform.h"
#include "base/failure.h"
#include "borrow/borrowing.h"
#include "client/waiting.h"
#include "local/borrow_file.h"
#include "order/order.h"
#include "seats/disk.h"
#include "seats/seat.h"
#include "seats/seat_handle.h"

/** 366 days. */
#define BORROW_MS_MAX 31622400000

struct arguments {
  const lic_request *request;
  lic_seat **seat;
  int64_t clock_ahead_ms;
};

/** Two simultaneous operations could both find a file empty, and borrow twice. */
static bool run_alone(struct borrowing *borrowing, const char *file, bool (*run)(const struct borrowing *)) {
  char *path = borrow_file_path(file, borrowing->error);
  if (path == NULL) return false;
  borrowing->path = path;
  monitor_lock(&borrowing->client->borrowing);
  bool is_done = order_check_servers(borrowing->client, borrowing->error) && run(borrowing);
  monitor_unlock(&borrowing->client->borrowing);
  free(path);
  return is_done;
}

static bool open_seat(lic_client *client, lic_seat *seat, struct borrowed *borrowed, lic_error *error) {
  monitor_lock(&client->marking);
  bool is_open = disk_start(client, error) && borrowed_open(borrowed, system_now(), error);
  client_lock(client);
  is_open = waiting_may_continue(client, NULL, error) && is_open;
  if (is_open) seat_open_borrowed(seat, client, borrowed, borrowed->token.offer.count);
  client_unlock(client);
  monitor_unlock(&client->marking);
  return is_open;
}

static bool open_borrow(lic_client *client, void *argument, lic_error *error) {
  const struct arguments *arguments = argument;
  lic_request request;
  struct wanted wanted;
  if (arguments->seat == NULL) return fail_argument(error, "seat", "must not be NULL");
  if (!arguments_read_request(&request, arguments->request, error) ||
      !arguments_read_wanted(&wanted, &request, error)) {
    return false;
  }
  struct borrowed *borrowed = borrowed_load(client, request.borrow_file, error);
  if (borrowed == NULL) return false;
  borrowed->clock_ahead_ms = arguments->clock_ahead_ms;
  lic_seat *seat = borrowed_check(borrowed, client, &wanted, error) ? seat_new(client, &request, error) : NULL;
  if (seat != NULL && open_seat(client, seat, borrowed, error)) {
    *arguments->seat = seat;
    return true;
  }
  free(seat);
  borrowed_free(borrowed);
  return false;
}

static bool check_period(const lic_request *request, lic_error *error) {
  if (request->borrow_until_ms == 0) {
    if (request->borrow_ms >= 1 && request->borrow_ms <= BORROW_MS_MAX) return true;
    return fail_argument(error, "borrow_ms", "must be from 1 to 31622400000, 366 days");
  }
  bool is_time = request->borrow_until_ms > 0 && request->borrow_until_ms <= JSON_WHOLE_MAX;
  if (is_time && request->borrow_ms == 0) return true;
  return fail_argument(error, "borrow_until_ms", "must be milliseconds since 1970, and excludes \"borrow_ms\"");
}

static bool borrow(lic_client *client, void *argument, lic_error *error) {
  struct arguments *arguments = argument;
  struct borrowing borrowing = {.client = client, .clock_ahead_ms = &arguments->clock_ahead_ms, .error = error};
  lic_request *request = &borrowing.request;
  if (!arguments_read_request(request, arguments->request, error) ||
      !arguments_read_feature(&borrowing.wanted, request, error) || !check_period(request, error)) {
    return false;
  }
  borrowing.wanted.count_min = borrowing.wanted.count;
  if (!run_alone(&borrowing, request->borrow_file, borrowing_take)) return false;
  return arguments->seat == NULL || open_borrow(client, argument, error);
}

static bool return_borrow(lic_client *client, void *file, lic_error *error) {
  struct borrowing borrowing = {.client = client, .error = error};
  return run_alone(&borrowing, *(const char **)file, borrowing_return);
}

static bool present_borrow(lic_client *client, void *file, lic_error *error) {
  struct borrowing borrowing = {.client = client, .error = error};
  return run_alone(&borrowing, *(const char **)file, borrowing_present);
}

lic_status lic_borrow(lic_client *client, const lic_request *request, lic_seat **seat, lic_error *error) {
  if (seat != NULL) *seat = NULL;
  return client_perform(client, borrow, &(struct arguments){request, seat, 0}, error);
}

lic_status lic_open_borrow(lic_client *client, const lic_request *request, lic_seat **seat, lic_error *error) {
  if (seat != NULL) *seat = NULL;
  return client_perform(client, open_borrow, &(struct arguments){request, seat, 0}, error);
}

lic_status lic_return_borrow(lic_client *client, const char *borrow_file, lic_error *error) {
  return client_perform(client, return_borrow, &borrow_file, error);
}

lic_status lic_present_borrow(lic_client *client, const char *borrow_file, lic_error *error) {
  return client_perform(client, present_borrow, &borrow_file, error);
}
