// What holds for every source of seats. LIC_SOURCE names its kind.
#include <fcntl.h>
#include <sys/wait.h>
#include <unistd.h>

#include "host.h"

static const lic_request hour = {
    .size = sizeof hour, .feature = "many", .borrow_file = "hour.borrow", .borrow_ms = 3600000};
static sem_t syncing, may_sync;

static bool is_source(const char *kind) {
  const char *given = getenv("LIC_SOURCE");
  return given != NULL && strcmp(given, kind) == 0;
}

static lic_seat *take_from_source(lic_client *client) {
  lic_seat *seat = is_source("borrow") ? NULL : take_seat(client);
  CHECK(seat != NULL || lic_borrow(client, &hour, &seat, NULL) == LIC_OK);
  CHECK(is_source(lic_seat_source(seat)));
  return seat;
}

/** Makes the log a full pipe that nobody reads. Returns its reading end. */
static int stall_log(void) {
  static const char page[4096];
  int ends[2];
  CHECK(setenv("LIC_LOG", "stderr", 1) == 0 && pipe2(ends, O_NONBLOCK) == 0);
  while (write(ends[1], page, sizeof page) > 0) continue;
  // The messages of failed checks must still get out.
  stderr = stdout;
  CHECK(fcntl(ends[1], F_SETFL, 0) == 0 && dup2(ends[1], STDERR_FILENO) >= 0 && close(ends[1]) == 0);
  return ends[0];
}

static void hang(void) {
  faults.before_sync = NULL;
  sem_post(&syncing);
  CHECK(sem_wait(&may_sync) == 0);
}

void test_stalled_writes(void) {
  int descriptors = count_descriptors(0);
  int log = stall_log();
  CHECK(sem_init(&syncing, 0, 0) == 0 && sem_init(&may_sync, 0, 0) == 0);
  lic_client *client = open_client();
  lic_seat *seat = take_from_source(client);
  // The seat outlasts its lease, or the borrow's mark becomes due.
  for (pass(client, is_source("borrow") ? 30 : 90000); !lic_holds(seat);) pass(client, 0);
  faults.before_sync = hang;
  lic_close(client);
  lic_checkin(seat);
  CHECK(is_source("server") || sem_wait(&syncing) == 0);
  // The threads that were left behind free the client once their writes return.
  CHECK(sem_post(&may_sync) == 0 && close(log) == 0 && unsetenv("LIC_LOG") == 0);
  while (count_descriptors(0) > descriptors) usleep(1000);
  client = open_client();
  if (is_source("borrow")) {
    CHECK(lic_return_borrow(client, hour.borrow_file, NULL) == LIC_OK);
  } else {
    lic_checkin(take_from_source(client));
  }
  lic_close(client);
}

/** As the destructors of a C++ program do it. The license has several seats. */
void test_hung_checkins(void) {
  int descriptors = count_descriptors(0);
  CHECK(sem_init(&syncing, 0, 0) == 0 && sem_init(&may_sync, 0, 0) == 0);
  lic_client *client = open_client();
  lic_seat *seats[] = {take(client, one), take(client, one), take(client, one)};
  faults.before_sync = hang;
  lic_checkin_nowait(seats[0], NULL);
  CHECK(sem_wait(&syncing) == 0);
  lic_checkin(seats[1]);
  waits = 0;
  lic_checkin(seats[2]);
  lic_close(client);
  CHECK(waits == 0 && sem_post(&may_sync) == 0);
  while (count_descriptors(0) > descriptors) usleep(1000);
  CHECK(!file_has("host.store", "seenMs"));
}

/** The seat of a server is freed by its own rules: see test_orphan(). */
void test_exit(void) {
  if (fork() == 0) {
    take_from_source(open_client());
    exit(EXIT_SUCCESS);
  }
  int status = -1;
  CHECK(wait(&status) > 0 && status == 0);
  lic_client *client = open_client();
  lic_seat *seat = NULL;
  CHECK((is_source("borrow") ? lic_open_borrow(client, &hour, &seat, NULL) : lic_checkout(client, &one, &seat, NULL)) ==
        LIC_OK);
  lic_checkin(seat);
  CHECK(!is_source("borrow") || lic_return_borrow(client, hour.borrow_file, NULL) == LIC_OK);
  lic_close(client);
}
