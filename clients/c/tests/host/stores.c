// A single seat over time, and beside other writers of its store. Its license lasts 30 days, with one day of grace.
#include <glob.h>
#include <sys/stat.h>
#include <unistd.h>

#include "host.h"

#define STORE "host.store"
#define DRAFT "." STORE ".draft."

enum { DAY_S = 86400, STALLED_DRAFTS = 20 };

static void write_file(const char *path) {
  FILE *file = fopen(path, "we");
  CHECK(file != NULL && fputs("damaged", file) >= 0 && fclose(file) == 0);
}

/** Of a process on another machine, whose end this one can't see. */
static void add_draft(void) {
  static int count;
  char path[64];
  snprintf(path, sizeof path, DRAFT "0123456789abcdef-1.%d", count++);
  write_file(path);
}

static size_t remove_drafts(void) {
  glob_t found = {0};
  glob(DRAFT "*", 0, NULL, &found);
  size_t count = found.gl_pathc;
  for (size_t i = 0; i < count; i++) CHECK(unlink(found.gl_pathv[i]) == 0);
  globfree(&found);
  return count;
}

static void expect_failure(lic_client *client, const char *code) {
  lic_seat *seat = NULL;
  lic_error error;
  CHECK_FOR(error.message, lic_checkout(client, &one, &seat, &error) != LIC_OK && strcmp(error.code, code) == 0);
}

/** A cancellation wakes the client's thread, which then reads the clocks. */
static void pass(lic_client *client, long seconds) {
  lic_canceller *canceller = lic_canceller_new(client);
  suspend_for(seconds);
  lic_cancel(canceller);
  lic_canceller_free(canceller);
  usleep(1000);
}

static bool is_replaced(void) {
  struct stat status;
  return stat(STORE, &status) == 0 && status.st_nlink == 1;
}

void test_local_renewal(void) {
  lic_client *client = open_client();
  lic_seat *seat = take_seat(client);
  CHECK(link(STORE, "first") == 0);
  for (pass(client, 30); !is_replaced();) pass(client, 0);
  // No further renewal succeeds, so only that one can carry the seat beyond its first lease.
  write_file("damaged");
  CHECK(losses == 0 && link(STORE, "renewed") == 0 && rename("damaged", STORE) == 0);
  for (pass(client, 31); !lic_holds(seat);) pass(client, 0);
  pass(client, 30);
  CHECK(lic_seat_state(seat) == LIC_LOST && rename("renewed", STORE) == 0);
  while (!lic_holds(seat)) pass(client, 1);
  lic_checkin(seat);
  lic_close(client);
}

void test_local_expiry(void) {
  lic_client *client = open_client();
  lic_seat *seat = take_seat(client);
  for (pass(client, 30L * DAY_S + 1); !lic_holds(seat);) pass(client, 0);
  pass(client, DAY_S);
  while (lic_seat_state(seat) == LIC_LOST) pass(client, 0);
  CHECK(lic_seat_state(seat) == LIC_ENDED && strcmp(lic_seat_end_reason(seat), "expired") == 0);
  lic_checkin(seat);
  expect_failure(client, "EXPIRED");
  lic_close(client);

  faults.wall_jump_s = -10L * DAY_S;
  client = open_client();
  expect_failure(client, "EXPIRED");
  lic_close(client);
}

static _Atomic int listings;

static void pass_two_seconds(void) {
  listings++;
  suspend_for(2);
}

void test_stalled_drafts(void) {
  lic_client *client = open_client();
  for (int i = 0; i < STALLED_DRAFTS; i++) add_draft();
  faults.before_listing = pass_two_seconds;
  lic_seat *seat = take_seat(client);
  faults.before_listing = NULL;
  // The first listing finds them, a later one removes them, and the last follows the own draft.
  CHECK(listings >= 3 && listings <= 5 && remove_drafts() == 0);
  finish(client, seat);
}

static void begin_another_write(void) {
  add_draft();
  suspend_for(10);
}

void test_store_in_use(void) {
  lic_client *client = open_client();
  faults.before_listing = begin_another_write;
  expect_failure(client, "STORE_IN_USE");
  faults.before_listing = NULL;
  CHECK(remove_drafts() == 1 && access(STORE, F_OK) != 0);
  finish(client, take_seat(client));
}

static lic_client *rival;
static lic_seat *rivals_seat;

static void be_overtaken(void) {
  faults.before_sync = NULL;
  faults.before_listing = pass_two_seconds;
  rivals_seat = take_seat(rival);
  faults.before_listing = NULL;
}

void test_overtaken_writer(void) {
  lic_client *client = open_client();
  rival = open_client();
  faults.before_sync = be_overtaken;
  expect_failure(client, "NO_SEATS");
  lic_close(client);
  finish(rival, rivals_seat);
}
