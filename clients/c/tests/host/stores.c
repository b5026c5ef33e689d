// A single seat over time, and beside other writers of its store. Its license lasts 30 days, with one day of grace.
#include <glob.h>
#include <sys/stat.h>
#include <unistd.h>

#include "host.h"

#define STORE "host.store"
#define DRAFT "." STORE ".draft."

enum { STALLED_DRAFTS = 20 };

static void write_file(const char *path, const char *content) {
  FILE *file = fopen(path, "we");
  CHECK(file != NULL && fputs(content, file) >= 0 && fclose(file) == 0);
}

/** Of a process on another machine, whose end this one can't see. */
static void add_draft(const char *content) {
  static int count;
  char path[64];
  snprintf(path, sizeof path, DRAFT "0123456789abcdef-1.%d", count++);
  write_file(path, content);
}

static size_t remove_drafts(void) {
  glob_t found = {0};
  glob(DRAFT "*", 0, NULL, &found);
  size_t count = found.gl_pathc;
  for (size_t i = 0; i < count; i++) CHECK(unlink(found.gl_pathv[i]) == 0);
  globfree(&found);
  return count;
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
  write_file("damaged", "damaged");
  CHECK(losses == 0 && rename("damaged", STORE) == 0);
  for (pass(client, 3600); !lic_holds(seat);) pass(client, 0);
  lic_checkin(seat);
  expect_failure(client, "LICENSE_STORE_INVALID");
  CHECK(file_has(STORE, "damaged"));
  lic_close(client);
}

void test_trial_store(void) {
  lic_client *client = open_client();
  set_disk_full(true);
  lic_error error = expect_failure(client, "STORE_FAILED");
  CHECK_FOR(error.message, strstr(error.message, STORE " can't be used: File too large. Free up disk space") != NULL);
  CHECK(remove_drafts() == 0);
  set_disk_full(false);
  finish(client, take_seat(client));
}

static void start_on_day(long day) {
  faults.wall_jump_s = day * DAY_S;
  lic_client *client = open_client();
  finish(client, take_seat(client));
}

/** Ten days pass under a clock that is a year ahead. */
void test_trial_clock(void) {
  start_on_day(365);
  start_on_day(375);
  start_on_day(10);
  start_on_day(30);
  faults.wall_jump_s = 32L * DAY_S;
  lic_client *client = open_client();
  lic_error error = expect_failure(client, "EXPIRED");
  char id[LIC_HOST_ID_SIZE];
  CHECK_FOR(error.message, strstr(error.message, lic_host_id(id, NULL) == LIC_OK ? id : "no host id") != NULL);
  CHECK_FOR(error.message, strstr(error.message, "This machine's date is") != NULL);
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
  for (int i = 0; i < STALLED_DRAFTS; i++) add_draft("");
  faults.before_listing = pass_two_seconds;
  lic_seat *seat = take_seat(client);
  faults.before_listing = NULL;
  // The first listing finds them, a later one removes them, and the last follows the own draft.
  CHECK(listings >= 3 && listings <= 5 && remove_drafts() == 0);
  finish(client, seat);
}

/** How many seconds a checkout waits for a writer that never finishes its sync. */
static int patience_s(lic_client *client) {
  add_draft("content");
  listings = 0;
  faults.before_listing = pass_two_seconds;
  lic_seat *seat = take_seat(client);
  faults.before_listing = NULL;
  lic_checkin(seat);
  return 2 * (listings - 2);
}

static void sync_slowly(void) {
  faults.before_sync = NULL;
  suspend_for(14);
}

/** The real pauses between the listings count too, so the waits are somewhat shorter than 20 s and 42 s. */
void test_slow_writer(void) {
  lic_client *client = open_client();
  int at_first_s = patience_s(client);
  CHECK(at_first_s > 7 && at_first_s <= 20);
  lic_seat *seat = take_seat(client);
  faults.before_sync = sync_slowly;
  lic_checkin(seat);
  while (file_has(STORE, "seenMs")) pass(client, 0);
  CHECK(patience_s(client) > 20);
  lic_close(client);
}

static void begin_another_write(void) {
  add_draft("");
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
