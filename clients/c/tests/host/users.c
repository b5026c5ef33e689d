// Several users of one machine, with the default stores. It needs root, and changes only a mount namespace of its own.
// The license is LIC_TRIAL, with the permanent feature `one` and the feature `days`.
#include <pwd.h>
#include <sched.h>
#include <sys/mount.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>

#include "host.h"

#define MACHINES "/var/lib/acme/license-store"
#define BELOW_HOME "/.local/state/acme/license-store/licenses.store"

struct user {
  uid_t id;
  const char *home;
  /** The store that the product names, or NULL. */
  const char *store;
};

/** The user database has neither. */
static const struct user ann = {54321, "/home/ann", NULL}, bob = {54322, "/home/bob", NULL};

/** `mode` is that of the machine's directory; 0 for none. */
static void set_up_machine(mode_t mode) {
  CHECK(unshare(CLONE_NEWNS) == 0 && mount(NULL, "/", NULL, MS_REC | MS_PRIVATE, NULL) == 0);
  const char *emptied[] = {"/var/lib", "/home", "/root"};
  for (size_t i = 0; i < sizeof emptied / sizeof *emptied; i++)
    CHECK(mount("none", emptied[i], "tmpfs", 0, "mode=755") == 0);
  umask(0);
  CHECK(mkdir(ann.home, 0755) == 0 && chown(ann.home, ann.id, ann.id) == 0);
  CHECK(mkdir(bob.home, 0755) == 0 && chown(bob.home, bob.id, bob.id) == 0);
  CHECK(mode == 0 || (mkdir("/var/lib/acme", 0755) == 0 && mkdir(MACHINES, mode) == 0));
}

/** Takes a seat twice as that user, and exits with it. `failure` is a part of the expected message, or else NULL. */
static void start(struct user user, const char *feature, const char *failure) {
  if (fork() != 0) {
    int status = -1;
    CHECK_FOR(user.home, wait(&status) > 0 && status == 0);
    return;
  }
  umask(077);
  CHECK(setenv("HOME", user.home, 1) == 0 && unsetenv("XDG_STATE_HOME") == 0 && unsetenv("XDG_CONFIG_HOME") == 0);
  CHECK(setgid(user.id) == 0 && setuid(user.id) == 0);
  lic_request request = {.size = sizeof request, .feature = feature};
  lic_seat *seat = NULL;
  lic_error error;
  for (int i = 0; i < 2; i++) {
    lic_checkin(seat);
    lic_checkout(open_with_store(user.store), &request, &seat, &error);
    CHECK_FOR(error.message, failure == NULL ? lic_holds(seat) : strstr(error.message, failure) != NULL);
  }
  _exit(EXIT_SUCCESS);
}

static bool exists(const char *path) { return access(path, F_OK) == 0; }

static void start_both(mode_t mode) {
  set_up_machine(mode);
  start(ann, "days", NULL);
  start(bob, "days", NULL);
}

void test_machine_store(void) {
  start_both(0777);
  CHECK(exists(MACHINES "/licenses.store") && !exists("/home/ann/.local") && !exists("/home/bob/.local"));
  start_both(0755);
  CHECK(exists("/home/ann" BELOW_HOME) && exists("/home/bob" BELOW_HOME));
  start_both(01777);
  CHECK(!exists("/home/ann/.local") && exists("/home/bob" BELOW_HOME));
  // The user's store starts from the machine's first use.
  CHECK(unlink("/home/bob" BELOW_HOME) == 0 && chmod(MACHINES, 0755) == 0);
  faults.wall_jump_s = 31L * DAY_S;
  start(bob, "days", "expired");
}

void test_root_first(void) {
  set_up_machine(0);
  start((struct user){0, ann.home, NULL}, "days", NULL);
  CHECK(exists("/root" BELOW_HOME) && !exists("/home/ann/.local"));
  start(ann, "days", NULL);
  start((struct user){0, ann.home, NULL}, "days", NULL);
  start(ann, "days", NULL);
  start((struct user){0, bob.home, "/home/bob/a/b/store"}, "days", NULL);
  start((struct user){bob.id, bob.home, "/home/bob/a/b/store"}, "days", NULL);
}

void test_closed_home(void) {
  set_up_machine(0);
  start((struct user){ann.id, bob.home, NULL}, "one", NULL);
  start((struct user){ann.id, bob.home, NULL}, "days", "Permission denied");
  start((struct user){ann.id, "", NULL}, "one", NULL);
  start((struct user){ann.id, "", NULL}, "days", "no home directory");
  CHECK(mount(NULL, "/home", NULL, MS_REMOUNT | MS_RDONLY, NULL) == 0);
  start(ann, "one", NULL);
  start(ann, "days", "Read-only file system");
}

static void expect_name(struct user user, const char *variable, const char *expected) {
  CHECK(setenv("USER", variable, 1) == 0);
  start(user, "one", NULL);
  CHECK_FOR(expected, file_has(MACHINES "/licenses.store", expected));
}

void test_user_name(void) {
  set_up_machine(0777);
  CHECK(getpwuid(ann.id) == NULL && setenv("LOGNAME", "second", 1) == 0);
  expect_name((struct user){0, "/root", NULL}, "first", "\"user\":\"root\"");
  expect_name(ann, "first", "\"user\":\"first\"");
  expect_name(ann, "", "\"user\":\"second\"");
  CHECK(unsetenv("LOGNAME") == 0);
  expect_name(ann, "", "\"user\":\"unknown\"");
}
