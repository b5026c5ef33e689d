#include "api.h"
#include "system/files.h"

/** With a directory that does not exist yet, and a letter outside ASCII. */
#define FILE_NAME              \
  "borrows/gr\xC3\xB6\xC3\x9F" \
  "e.borrow"

static lic_request borrow_request(int32_t count) {
  lic_request request = request_for("many");
  request.count = count;
  request.borrow_file = FILE_NAME;
  request.borrow_ms = 3600000;
  return request;
}

static void note_end(void *signal, lic_seat *seat, lic_state state) {
  CHECK(state == LIC_ENDED && text_equal(lic_seat_end_reason(seat), "checkedIn"));
  signal_raise(signal);
}

/** LIC_DEAD_SERVER names a port that accepts no connections. */
static void checkouts_without_a_server_share_the_borrowed_seats(void) {
  lic_client *client = open_client(getenv("LIC_DEAD_SERVER"));
  lic_request request = borrow_request(2);
  request.count_min = 1;
  lic_seat *seats[3] = {take(client, &request), take(client, &request), NULL};
  CHECK(lic_seat_count(seats[0]) == 2 && lic_seat_count(seats[1]) == 1);
  CHECK(lic_holds(seats[1]) && lic_seat_borrowed_until_ms(seats[1]) > 0);
  lic_error error;
  request.fail_fast = 1;
  CHECK(lic_checkout(client, &request, &seats[2], &error) == LIC_UNAVAILABLE && failure_is(&error, "NO_SERVER"));
  lic_checkin(seats[0]);
  lic_checkin(take(client, &request));
  lic_close(client);
  lic_checkin(seats[1]);
}

static void a_checkout_with_a_server_leaves_the_borrow_alone(lic_client *client) {
  lic_request request = borrow_request(1);
  lic_seat *seat = take(client, &request);
  CHECK(lic_seat_borrowed_until_ms(seat) == 0);
  lic_checkin(seat);
}

static void a_return_without_a_server_disables_the_borrow(void) {
  lic_options options = {.size = sizeof options, .vendor_keys = getenv("LIC_VENDOR_KEY"), .offline = 1};
  lic_request request = borrow_request(1);
  lic_client *client = NULL;
  lic_seat *seat = NULL;
  lic_error error;
  CHECK(lic_open(&options, &client, NULL) == LIC_OK && lic_return_borrow(client, FILE_NAME, NULL) == LIC_UNAVAILABLE);
  CHECK(lic_open_borrow(client, &request, &seat, &error) == LIC_FAILED && failure_is(&error, "BORROW_UNKNOWN"));
  lic_close(client);
}

struct blocked {
  struct signal called, released, freed;
};

static void block(void *context, lic_seat *seat, lic_state state) {
  struct blocked *blocked = context;
  signal_raise(&blocked->called);
  signal_await(&blocked->released, 1);
  CHECK(state == LIC_ENDED && text_equal(lic_seat_feature(seat), "many"));
  lic_checkin(seat);
}

static void note_freed(void *blocked) { signal_raise(&((struct blocked *)blocked)->freed); }

static void a_seat_outlives_its_checkin_while_its_callback_runs(lic_client *client) {
  struct blocked blocked;
  signal_init(&blocked.called);
  signal_init(&blocked.released);
  signal_init(&blocked.freed);
  lic_request request = borrow_request(1);
  request.on_change = block;
  request.context = &blocked;
  lic_seat *seat = NULL;
  CHECK(lic_borrow(client, &request, &seat, NULL) == LIC_OK && lic_return_borrow(client, FILE_NAME, NULL) == LIC_OK);
  signal_await(&blocked.called, 1);
  lic_checkin_nowait(seat, note_freed);
  signal_raise(&blocked.released);
  signal_await(&blocked.freed, 1);
}

void test_borrows(void) {
  lic_client *client = open_client(NULL);
  struct signal ended;
  signal_init(&ended);
  lic_request request = borrow_request(3);
  request.on_change = note_end;
  request.context = &ended;
  lic_seat *seat = NULL;
  lic_error error;
  CHECK_FOR(error.message, lic_borrow(client, &request, &seat, &error) == LIC_OK && lic_holds(seat));
  CHECK(lic_borrow(client, &request, NULL, &error) == LIC_FAILED && failure_is(&error, "BORROW_EXISTS"));
  CHECK_FOR(error.message, lic_present_borrow(client, FILE_NAME, &error) == LIC_OK);
  checkouts_without_a_server_share_the_borrowed_seats();
  a_checkout_with_a_server_leaves_the_borrow_alone(client);
  CHECK_FOR(error.message, lic_return_borrow(client, FILE_NAME, &error) == LIC_OK);
  CHECK(!lic_holds(seat) && !file_exists(FILE_NAME));
  signal_await(&ended, 1);
  lic_checkin(seat);
  a_seat_outlives_its_checkin_while_its_callback_runs(client);
  // The second borrow of more than half of the seats succeeds only if it first completes the interrupted return.
  request = borrow_request(60);
  CHECK_FOR(error.message, lic_borrow(client, &request, NULL, &error) == LIC_OK);
  a_return_without_a_server_disables_the_borrow();
  CHECK_FOR(error.message, lic_borrow(client, &request, NULL, &error) == LIC_OK);
  CHECK_FOR(error.message, lic_return_borrow(client, FILE_NAME, &error) == LIC_OK);
  lic_close(client);
}
