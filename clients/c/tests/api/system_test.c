// The promises of the system layer, which each operating system keeps in its own way.
#include <string.h>

#ifdef _WIN32
#include <windows.h>
// It needs the types of windows.h.
#include <sddl.h>
#else
#include <fcntl.h>
#include <pwd.h>
#include <sys/stat.h>
#include <unistd.h>
#endif

#include "api.h"
#include "system/files.h"
#include "system/machine.h"
#include "system/sockets.h"

static bool is_woken(struct waker waker, int64_t timeout_ms) {
  struct watch watches[] = {{.handle = NO_SOCKET}, {.handle = waker.watched}};
  sockets_wait(watches, 2, timeout_ms);
  CHECK(!watches[0].is_ready);
  return watches[1].is_ready;
}

static void a_waker_never_blocks(void) {
  struct waker waker = {NO_SOCKET, NO_SOCKET};
  CHECK(sockets_start() == 0 && waker_open(&waker) == 0);
  waker_reset(waker);
  CHECK(!is_woken(waker, 0));
  for (int i = 0; i < 10000; i++) waker_wake(waker);
  CHECK(is_woken(waker, NEVER_MS));
  while (is_woken(waker, 0)) waker_reset(waker);
  waker_wake(waker);
  CHECK(is_woken(waker, NEVER_MS));
  waker_close(waker);
  sockets_stop();
}

/** A deadline on the wrong clock would end each wait immediately, or never. */
static void a_timed_wait_takes_its_time(void) {
  struct monitor monitor;
  monitor_init(&monitor);
  monitor_lock(&monitor);
  int waits = 0;
  for (int64_t until_ms = system_now().monotonic_ms + 50; system_now().monotonic_ms < until_ms; waits++)
    monitor_wait(&monitor, 50);
  CHECK(waits < 10);
  monitor_wait(&monitor, LONG_AGO_MS);
  monitor_unlock(&monitor);
  monitor_free(&monitor);
}

static void atomics_have_64_bits(void) {
  static struct atomic number;
  CHECK(atomic_set(&number, NEVER_MS) == 0 && atomic_add(&number, -1) == NEVER_MS);
  CHECK(atomic_get(&number) == NEVER_MS - 1);
}

static void only_a_missing_process_has_ended(void) {
  CHECK(!machine_process_has_ended(machine_process_id()) && machine_process_has_ended(INT32_MAX - 3));
}

static void a_draft_is_committed_once_and_beside_a_reader(void) {
  struct buffer path = {0};
  struct buffer draft = {0};
  struct buffer content = {0};
  CHECK(file_absolute_path("./scanned", &path) == 0 && file_absolute_path("scanned.draft", &draft) == 0);
  CHECK_FOR(path.bytes, text_starts_with(draft.bytes, path.bytes));
  CHECK(file_create_draft(draft.bytes) == 0);
  CHECK(file_create_draft(draft.bytes) != 0);
#ifdef _WIN32
  // As a virus scanner opens each new file.
  DWORD sharing = FILE_SHARE_READ | FILE_SHARE_WRITE | FILE_SHARE_DELETE;
  CHECK(CreateFileA("scanned.draft", GENERIC_READ, sharing, NULL, OPEN_EXISTING, 0, NULL) != INVALID_HANDLE_VALUE);
#endif
  int64_t sync_ms = -1;
  CHECK(file_is_empty(draft.bytes) && file_commit_draft(path.bytes, draft.bytes, &path, &sync_ms) == 0);
  CHECK(sync_ms >= 0 && !file_is_empty(path.bytes));
  CHECK(file_is_missing(file_commit_draft(path.bytes, draft.bytes, &draft, &sync_ms)));
  CHECK(file_read(path.bytes, path.length, &content) == 0 && text_equal(content.bytes, path.bytes));
  buffer_free(&path);
  buffer_free(&draft);
  buffer_free(&content);
}

#ifdef _WIN32
/** Whether Everyone, Users or Authenticated Users have an entry. Wine derives the ACL from the file's mode. */
static bool is_open_to_others(const char *path) {
  DWORD descriptor[1024];
  DWORD size = 0;
  char *sddl = NULL;
  SECURITY_INFORMATION part = DACL_SECURITY_INFORMATION;
  CHECK(GetFileSecurityA(path, part, descriptor, sizeof descriptor, &size));
  CHECK(ConvertSecurityDescriptorToStringSecurityDescriptorA(descriptor, SDDL_REVISION_1, part, &sddl, NULL));
  bool is_open =
      sddl == NULL || strstr(sddl, ";WD)") != NULL || strstr(sddl, ";BU)") != NULL || strstr(sddl, ";AU)") != NULL;
  LocalFree(sddl);
  return is_open;
}
#else
static bool is_open_to_others(const char *path) {
  struct stat status;
  return stat(path, &status) != 0 || (status.st_mode & (S_IRWXG | S_IRWXO)) != 0;
}
#endif

static void a_replaced_file_and_a_new_log_are_private(void) {
  struct buffer path = {0};
  struct buffer draft = {0};
  struct buffer content = {0};
  CHECK(file_absolute_path("private", &path) == 0 && file_absolute_path("private.draft", &draft) == 0);
  CHECK(file_publish(path.bytes, draft.bytes, &path) == 0 && file_replace(path.bytes, draft.bytes, &path) == 0);
  CHECK(!is_open_to_others(path.bytes));
  CHECK(file_remove(path.bytes) == 0);
  file_append(path.bytes, &path);
  file_append(path.bytes, &path);
  CHECK(!is_open_to_others(path.bytes));
  CHECK(file_read(path.bytes, 2 * path.length, &content) == 0 && content.length == 2 * path.length);
  buffer_free(&path);
  buffer_free(&draft);
  buffer_free(&content);
}

/** A service may have no variables, and must find the store of the other clients all the same. */
static void the_store_has_a_place_without_variables(void) {
  struct buffer users = {0};
  struct buffer machines = {0};
#ifdef _WIN32
  CHECK(SetEnvironmentVariableA("ProgramData", NULL) && SetEnvironmentVariableA("LOCALAPPDATA", NULL));
  const char *expected = "\\AppData\\Local";
#else
  CHECK(unsetenv("HOME") == 0 && unsetenv("XDG_STATE_HOME") == 0);
  const struct passwd *user = getpwuid(geteuid());
  const char *expected = user == NULL ? "" : user->pw_dir;
#endif
  machine_state_directory(&users, false);
  machine_state_directory(&machines, true);
  CHECK(strstr(buffer_text(&users), expected) != NULL && machines.length > 0);
  buffer_free(&users);
  buffer_free(&machines);
}

#ifndef _WIN32
static void a_socket_is_not_inherited_and_raises_no_sigpipe(void) {
  struct waker pair = {NO_SOCKET, NO_SOCKET};
  size_t length = 1;
  CHECK(waker_open(&pair) == 0 && fcntl(pair.written, F_GETFD) == FD_CLOEXEC);
  socket_close(pair.watched, false);
  CHECK(socket_send(pair.written, "", &length) != 0);
  socket_close(pair.written, false);
}
#endif

void test_system(void) {
  a_waker_never_blocks();
  a_timed_wait_takes_its_time();
  atomics_have_64_bits();
  only_a_missing_process_has_ended();
  a_draft_is_committed_once_and_beside_a_reader();
  a_replaced_file_and_a_new_log_are_private();
  the_store_has_a_place_without_variables();
#ifndef _WIN32
  a_socket_is_not_inherited_and_raises_no_sigpipe();
#endif
}
