#include <fenv.h>
#include <signal.h>
#include <sys/prctl.h>
#include <sys/wait.h>
#include <unistd.h>
#include "host.h"

static sem_t ended, syncing, may_sync;

static void note_end(void *context, lic_seat *seat, lic_state state) {
  (void)context;
  (void)seat;
  if (state == LIC_ENDED) sem_post(&ended);
}

static lic_client *open_local(bool retakes) {
  lic_options options = {
      .size = sizeof options,
      .vendor = "acme",
      .vendor_keys = getenv("LIC_VENDOR_KEY"),
      .local_licenses = 1,
      .retake = retakes,
      .license_store = "host.store",
  };
  lic_client *client = NULL;
  CHECK(lic_open(&options, &client, NULL) == LIC_OK);
  return client;
}

static void sleep_and_ask(const lic_seat *seat, sem_t *outcome) {
  suspend();
  lic_holds(seat);
  CHECK(sem_wait(outcome) == 0);
}

/** Another program takes the seat, and is stopped until it is killed. Its clock is ahead, as after a sleep. */
static pid_t start_rival(void) {
  int status = 0;
  pid_t rival = fork();
  if (rival == 0) {
    CHECK(prctl(PR_SET_PDEATHSIG, SIGKILL) == 0);
    suspend();
    take_seat(open_local(false));
    raise(SIGSTOP);
  }
  CHECK(rival > 0 && waitpid(rival, &status, WUNTRACED) == rival && WIFSTOPPED(status));
  return rival;
}

static void end_rival(pid_t rival) { CHECK(kill(rival, SIGKILL) == 0 && waitpid(rival, NULL, 0) == rival); }

void test_local_sleep(void) {
  feenableexcept(FE_INVALID | FE_DIVBYZERO | FE_OVERFLOW | FE_UNDERFLOW);
  CHECK(sem_init(&ended, 0, 0) == 0);
  lic_client *client = open_local(false);
  lic_seat *seat = take_seat(client);
  sleep_and_ask(seat, &held_again);
  CHECK(unlink("host.store") == 0);
  sleep_and_ask(seat, &held_again);
  CHECK(access("host.store", F_OK) == 0);
  finish(client, seat);

  client = open_local(false);
  seat = take(client, (lic_request){.feature = "one", .on_change = note_end});
  pid_t rival = start_rival();
  sleep_and_ask(seat, &ended);
  CHECK(strcmp(lic_seat_end_reason(seat), "reclaimed") == 0);
  end_rival(rival);
  lic_checkin(seat);
  lic_close(client);

  client = open_local(true);
  seat = take_seat(client);
  rival = start_rival();
  suspend();
  expect_failure(client, "NO_SEATS");
  CHECK(lic_seat_state(seat) == LIC_LOST);
  end_rival(rival);
  while (!lic_holds(seat)) pass(client, 1);
  finish(client, seat);
}

static void stall(void) {
  faults.before_sync = NULL;
  sem_post(&syncing);
  CHECK(sem_wait(&may_sync) == 0);
}

void test_stalled_disk(void) {
  CHECK(sem_init(&syncing, 0, 0) == 0 && sem_init(&may_sync, 0, 0) == 0);
  lic_client *client = open_client();
  lic_request request = {
      .size = sizeof request, .feature = "many", .borrow_file = "stalled.borrow", .borrow_ms = 3600000};
  lic_seat *borrowed = NULL;
  CHECK(lic_borrow(client, &request, &borrowed, NULL) == LIC_OK);
  faults.wall_jump_s += 100;
  faults.before_sync = stall;
  lic_checkin_nowait(borrowed, NULL);
  CHECK(sem_wait(&syncing) == 0);
  lic_seat *seat = take_seat(client);
  sem_post(&may_sync);
  CHECK(lic_return_borrow(client, request.borrow_file, NULL) == LIC_OK);
  finish(client, seat);
}
