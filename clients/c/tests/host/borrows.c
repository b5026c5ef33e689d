// Borrows on a machine with odd settings, a wrong clock or a bad disk.
#include <fenv.h>
#include <locale.h>
#include <unistd.h>

#include "host.h"

#define FILE_NAME "host.borrow"
#define HOUR_S 3600L
#define HOUR_MS INT64_C(3600000)

/** It takes more than half of the seats, so it fails if an earlier attempt has left its seats taken. */
static const lic_request day = {
    .size = sizeof day, .feature = "many", .count = 60, .borrow_file = FILE_NAME, .borrow_ms = 24 * HOUR_MS};

static lic_error error;

/** The expected code is empty for a success. */
#define EXPECT(expected, call) ((void)(call), CHECK_FOR(error.message, strcmp(error.code, expected) == 0))

static void open_and_close(lic_client *client) {
  lic_seat *seat = NULL;
  if (lic_open_borrow(client, &day, &seat, &error) == LIC_OK) CHECK(lic_holds(seat));
  lic_checkin(seat);
}

static void store(const char *content) {
  FILE *file = fopen(FILE_NAME, "w");
  CHECK(file != NULL && fputs(content, file) >= 0 && fclose(file) == 0);
}

static void return_and_close(lic_client *client) {
  EXPECT("", lic_return_borrow(client, FILE_NAME, &error));
  lic_close(client);
}

/** The environment names a locale with a decimal comma. */
void test_numbers(void) {
  const int traps = FE_INVALID | FE_DIVBYZERO | FE_OVERFLOW | FE_UNDERFLOW;
  CHECK(setlocale(LC_ALL, "") != NULL && strcmp(localeconv()->decimal_point, ",") == 0);
  CHECK(fesetround(FE_UPWARD) == 0);
  // Some ARM CPUs have no traps, but all have the flags.
  feenableexcept(traps);
  lic_client *client = open_client();
  lic_checkin(take_seat(client));
  store("[1e-999,1e999]");
  EXPECT("BORROW_INVALID", open_and_close(client));
  store("");
  EXPECT("", lic_borrow(client, &day, NULL, &error));
  EXPECT("", open_and_close(client));
  return_and_close(client);
  CHECK(fetestexcept(traps) == 0 && fegetround() == FE_UPWARD);
}

static bool is_about(int64_t ms, int64_t hours) { return llabs(ms - hours * HOUR_MS) < HOUR_MS / 10; }

void test_wrong_clock(void) {
  lic_client *client = open_client();
  lic_seat *seat = NULL;
  faults.wall_jump_s = 3 * HOUR_S;
  EXPECT("CLOCK_AHEAD", lic_borrow(client, &day, NULL, &error));
  CHECK(strstr(error.details, "aheadMs") != NULL && access(FILE_NAME, F_OK) != 0);
  for (long hours = -2; hours <= 2; hours += 2) {
    faults.wall_jump_s = hours * HOUR_S;
    EXPECT("", lic_return_borrow(client, FILE_NAME, &error));
    EXPECT("", lic_borrow(client, &day, &seat, &error));
    CHECK(hours == 0 ? lic_seat_clock_ahead_ms(seat) == 0 : is_about(lic_seat_clock_ahead_ms(seat), hours));
    CHECK(is_about(lic_seat_borrow_left_ms(seat), hours > 0 ? 24 - hours : 24));
    lic_checkin(seat);
  }
  EXPECT("", lic_open_borrow(client, &day, &seat, &error));
  faults.wall_jump_s = HOUR_S * 24 * 365;
  CHECK(!lic_holds(seat));
  lic_checkin(seat);
  EXPECT("BORROW_OVER", open_and_close(client));
  CHECK_FOR(error.message, strstr(error.message, "or the clock is wrong") != NULL);
  EXPECT("CLOCK_AHEAD", lic_borrow(client, &day, NULL, &error));
  faults.wall_jump_s = 0;
  EXPECT("", open_and_close(client));
  return_and_close(client);
}

void test_full_disk(void) {
  lic_options options = {.size = sizeof options, .vendor_keys = getenv("LIC_VENDOR_KEY"), .offline = 1};
  lic_client *offline = NULL;
  lic_seat *seat = NULL;
  lic_client *client = open_client();
  EXPECT("", lic_open(&options, &offline, &error));
  EXPECT("", lic_borrow(client, &day, NULL, &error));
  set_disk_full(true);
  faults.wall_jump_s = 25 * HOUR_S;
  EXPECT("BORROW_OVER", open_and_close(offline));
  faults.wall_jump_s = HOUR_S;
  EXPECT("", lic_open_borrow(offline, &day, &seat, &error));
  EXPECT("NO_SERVER", lic_return_borrow(offline, FILE_NAME, &error));
  finish(offline, seat);
  EXPECT("", lic_return_borrow(client, FILE_NAME, &error));
  EXPECT("SYSTEM", lic_borrow(client, &day, NULL, &error));
  set_disk_full(false);
  EXPECT("", lic_borrow(client, &day, NULL, &error));
  return_and_close(client);
}

static void fill_disk_once_disabled(void) { set_disk_full(file_has("kept.borrow", "\"returning\"")); }

/** The license allows one early return of `kept`, and only the servers know that it is used up. */
void test_refused_return(void) {
  lic_request kept = {.size = sizeof kept, .feature = "kept", .borrow_file = "kept.borrow", .borrow_ms = HOUR_MS};
  lic_client *client = open_client();
  do {
    EXPECT("", lic_borrow(client, &kept, NULL, &error));
  } while (lic_return_borrow(client, kept.borrow_file, &error) == LIC_OK);
  for (int is_full_at_first = 1; is_full_at_first >= 0; is_full_at_first--) {
    lic_seat *seat = NULL;
    set_disk_full(is_full_at_first);
    faults.before_sync = is_full_at_first ? NULL : fill_disk_once_disabled;
    EXPECT("BORROW_NOT_RETURNABLE", lic_return_borrow(client, kept.borrow_file, &error));
    EXPECT("", lic_open_borrow(client, &kept, &seat, &error));
    CHECK(lic_holds(seat) && access("kept.borrow.returning", F_OK) != 0);
    lic_checkin(seat);
  }
  lic_close(client);
}

void test_damaged_file(void) {
  lic_client *client = open_client();
  store("{\"token\":\"{");
  EXPECT("BORROW_INVALID", lic_borrow(client, &day, NULL, &error));
  store("{\"token\":\"{\\\"untilMs\\\":9000000000000}\",\"markMs\":1}");
  EXPECT("BORROW_INVALID", lic_borrow(client, &day, NULL, &error));
  store("{\"token\":\"{\\\"untilMs\\\":9}\",\"markMs\":1}");
  EXPECT("", lic_borrow(client, &day, NULL, &error));
  return_and_close(client);
}

void test_expired_fallback(void) {
  lic_client *client = open_client();
  EXPECT("", lic_borrow(client, &day, NULL, &error));
  faults.wall_jump_s = 48 * HOUR_S;
  lic_checkin(take(client, (lic_request){.feature = "one", .borrow_file = FILE_NAME}));
  faults.wall_jump_s = 0;
  EXPECT("BORROW_OVER", open_and_close(client));
  return_and_close(client);
}
