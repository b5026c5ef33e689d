#include "host.h"

#include <fcntl.h>
#include <signal.h>
#include <sys/resource.h>
#include <unistd.h>

enum { DESCRIPTORS_MAX = 256 };

_Atomic int losses;
sem_t held_again;

/** The library has a function of this name too. */
void json_parse(void) { abort(); }

static void note_change(void *context, lic_seat *seat, lic_state state) {
  (void)context;
  (void)seat;
  if (state == LIC_LOST) losses++;
  if (state == LIC_HOLDING) sem_post(&held_again);
}

const lic_request one = {.size = sizeof one, .feature = "one"};

lic_client *open_client(void) { return open_with_store("host.store"); }

lic_client *open_with_store(const char *store) {
  lic_options options = {.size = sizeof options, .vendor = "acme", .vendor_keys = getenv("LIC_VENDOR_KEY")};
  options.local_licenses = 1;
  options.license_store = store;
  options.trial = getenv("LIC_TRIAL");
  options.timeout_ms = 60000;
  lic_client *client = NULL;
  CHECK(lic_open(&options, &client, NULL) == LIC_OK);
  return client;
}

lic_seat *take(lic_client *client, lic_request request) {
  request.size = sizeof request;
  request.wait_ms = 60000;
  lic_seat *seat = NULL;
  lic_error error;
  CHECK_FOR(error.message, lic_checkout(client, &request, &seat, &error) == LIC_OK);
  return seat;
}

lic_seat *take_seat(lic_client *client) {
  return take(client, (lic_request){.feature = "one", .on_change = note_change});
}

void finish(lic_client *client, lic_seat *seat) {
  CHECK(lic_holds(seat));
  lic_checkin(seat);
  lic_close(client);
}

lic_error expect_failure(lic_client *client, const char *code) {
  lic_seat *seat = NULL;
  lic_error error;
  CHECK_FOR(error.message, lic_checkout(client, &one, &seat, &error) != LIC_OK && strcmp(error.code, code) == 0);
  return error;
}

/** A cancellation wakes the client's thread. */
void pass(lic_client *client, long seconds) {
  lic_canceller *canceller = lic_canceller_new(client);
  suspend_for(seconds);
  lic_cancel(canceller);
  lic_canceller_free(canceller);
  usleep(1000);
}

void set_disk_full(bool is_full) {
  struct rlimit limit;
  CHECK(signal(SIGXFSZ, SIG_IGN) != SIG_ERR && getrlimit(RLIMIT_FSIZE, &limit) == 0);
  limit.rlim_cur = is_full ? 0 : limit.rlim_max;
  CHECK(setrlimit(RLIMIT_FSIZE, &limit) == 0);
}

bool file_has(const char *path, const char *text) {
  char content[4096] = "";
  FILE *file = fopen(path, "re");
  CHECK_FOR(path, file != NULL && fread(content, 1, sizeof content - 1, file) > 0 && fclose(file) == 0);
  return strstr(content, text) != NULL;
}

int count_descriptors(int flags) {
  int count = 0;
  for (int descriptor = 0; descriptor < DESCRIPTORS_MAX; descriptor++) {
    int found = fcntl(descriptor, F_GETFD);
    count += found >= 0 && (found & flags) == flags;
  }
  return count;
}

static const struct {
  const char *name;
  void (*run)(void);
} tests[] = {
    {"openssl", test_openssl},
    {"process", test_process},
    {"suspend", test_suspend},
    {"cancellation", test_cancellation},
    {"shortage", test_shortage},
    {"silence", test_silence},
    {"workers", test_workers},
    {"fork", test_fork},
    {"fork-at-start", test_fork_at_start},
    {"orphan", test_orphan},
    {"blocked-callback", test_blocked_callback},
    {"exit-in-callback", test_exit_in_callback},
    {"close-in-callback", test_close_in_callback},
    {"local-sleep", test_local_sleep},
    {"local-renewal", test_local_renewal},
    {"local-expiry", test_local_expiry},
    {"stalled-drafts", test_stalled_drafts},
    {"store-in-use", test_store_in_use},
    {"overtaken-writer", test_overtaken_writer},
    {"stalled-disk", test_stalled_disk},
    {"numbers", test_numbers},
    {"wrong-clock", test_wrong_clock},
    {"full-disk", test_full_disk},
    {"damaged-file", test_damaged_file},
    {"expired-fallback", test_expired_fallback},
    {"refused-return", test_refused_return},
    {"slow-writer", test_slow_writer},
    {"trial-clock", test_trial_clock},
    {"trial-store", test_trial_store},
    {"stalled-writes", test_stalled_writes},
    {"hung-checkins", test_hung_checkins},
    {"exit", test_exit},
    {"paid-full-disk", test_paid_full_disk},
    {"paid-without-store", test_paid_without_store},
    {"wrong-year", test_wrong_year},
    {"new-edition", test_new_edition},
    {"machine-store", test_machine_store},
    {"root-first", test_root_first},
    {"closed-home", test_closed_home},
    {"user-name", test_user_name},
};

int main(int argc, char **argv) {
  CHECK(argc == 2 && sem_init(&held_again, 0, 0) == 0);
  alarm(SECONDS_MAX);
  int descriptors = count_descriptors(0);
  for (size_t i = 0; i < sizeof tests / sizeof *tests; i++) {
    if (strcmp(argv[1], tests[i].name) != 0) continue;
    tests[i].run();
    CHECK(count_descriptors(0) == descriptors);
    return EXIT_SUCCESS;
  }
  return EXIT_FAILURE;
}
