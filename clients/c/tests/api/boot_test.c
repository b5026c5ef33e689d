// Which real processes count as dead, and the scope in which their ids are valid.
#include <string.h>

#ifdef _WIN32
#include <windows.h>
#else
#include <pthread.h>
#include <signal.h>
#include <sys/wait.h>
#include <unistd.h>
#endif
#ifdef __linux__
#include <sys/prctl.h>
#endif

#include "api.h"
#include "base/text.h"
#include "system/boot.h"
#include "system/files.h"

#ifdef _WIN32
static void a_process_is_dead_while_its_handle_is_still_open(void) {
  wchar_t path[MAX_PATH];
  STARTUPINFOW startup = {.cb = sizeof startup};
  PROCESS_INFORMATION child;
  CHECK(GetModuleFileNameW(NULL, path, MAX_PATH) > 0);
  CHECK(CreateProcessW(path, NULL, NULL, NULL, FALSE, CREATE_SUSPENDED, NULL, NULL, &startup, &child));
  CHECK(!boot_process_is_dead((long)child.dwProcessId));
  CHECK(TerminateProcess(child.hProcess, 1) && WaitForSingleObject(child.hProcess, INFINITE) == WAIT_OBJECT_0);
  CHECK(boot_process_is_dead((long)child.dwProcessId));
  CloseHandle(child.hThread);
  CloseHandle(child.hProcess);
}
#else
/** It ends by itself if the test fails. */
static void *sleep_and_exit(void *unused) {
  (void)unused;
  sleep(60);
  _exit(EXIT_SUCCESS);
}

static pid_t start_child(void *(*run)(void *)) {
  pid_t child = fork();
  CHECK(child >= 0);
  if (child == 0) run(NULL);
  return child;
}

static void signal_and_await(pid_t child, int number, int state) {
  siginfo_t change;
  CHECK(kill(child, number) == 0 && waitid(P_PID, (id_t)child, &change, state | WNOWAIT) == 0);
}

static void kill_and_expect_death(pid_t child) {
  signal_and_await(child, SIGKILL, WEXITED);
  CHECK_FOR("a zombie", kill(child, 0) == 0 && boot_process_is_dead(child));
  CHECK(waitpid(child, NULL, 0) == child && boot_process_is_dead(child));
}

static void a_stopped_process_lives_and_a_zombie_is_dead(void) {
  pid_t child = start_child(sleep_and_exit);
  CHECK(!boot_process_is_dead(child));
  signal_and_await(child, SIGSTOP, WSTOPPED);
  CHECK(!boot_process_is_dead(child));
  kill_and_expect_death(child);
  CHECK_FOR("the first process, which is usually another user's", !boot_process_is_dead(1));
}
#endif

#ifdef __linux__
/** Waits until /proc/PID/stat has this text. The kernel offers no event for it. */
static void await_status(pid_t child, const char *text) {
  char path[NAME_SIZE];
  text_format(path, sizeof path, "/proc/%d/stat", child);
  for (bool is_shown = false; !is_shown; sched_yield()) {
    struct buffer status = {0};
    CHECK(file_read(path, 4096, &status) == 0);
    is_shown = strstr(buffer_text(&status), text) != NULL;
    buffer_free(&status);
  }
}

static void *leave_to_another_thread(void *unused) {
  pthread_t thread;
  CHECK(pthread_create(&thread, NULL, sleep_and_exit, unused) == 0);
  pthread_exit(NULL);
}

static void a_process_outlives_its_main_thread(void) {
  pid_t child = start_child(leave_to_another_thread);
  await_status(child, ") Z ");
  CHECK(!boot_process_is_dead(child));
  kill_and_expect_death(child);
}

static void *sleep_under_a_misleading_name(void *unused) {
  CHECK(prctl(PR_SET_NAME, "a) Z 1 1 1") == 0);
  return sleep_and_exit(unused);
}

static void a_name_is_not_taken_for_the_state(void) {
  pid_t child = start_child(sleep_under_a_misleading_name);
  await_status(child, "(a) Z");
  CHECK(!boot_process_is_dead(child));
  kill_and_expect_death(child);
}

static void the_scope_is_the_boot_the_namespace_and_the_host(void) {
  struct buffer expected = {0};
  struct buffer scope = {0};
  char namespace_id[NAME_SIZE] = "";
  CHECK(file_read("/proc/sys/kernel/random/boot_id", NAME_SIZE, &expected) == 0);
  CHECK(readlink("/proc/self/ns/pid", namespace_id, sizeof namespace_id - 1) > 0);
  BUFFER_JOIN(&expected, namespace_id, "\n");
  system_host_name(&expected);
  CHECK(boot_add_scope(&scope) && text_equal(buffer_text(&scope), buffer_text(&expected)));
  buffer_free(&expected);
  buffer_free(&scope);
}
#else
static void the_scope_stays_and_has_no_namespace(void) {
  struct buffer first = {0};
  struct buffer second = {0};
  CHECK(boot_add_scope(&first) && boot_add_scope(&second) && text_equal(buffer_text(&first), buffer_text(&second)));
  CHECK(strcspn(buffer_text(&first), "\n") >= 36 && strstr(buffer_text(&first), "\n\n") != NULL);
  buffer_free(&first);
  buffer_free(&second);
}
#endif

void test_boot(void) {
#ifdef _WIN32
  a_process_is_dead_while_its_handle_is_still_open();
#else
  a_stopped_process_lives_and_a_zombie_is_dead();
#endif
#ifdef __linux__
  a_process_outlives_its_main_thread();
  a_name_is_not_taken_for_the_state();
  the_scope_is_the_boot_the_namespace_and_the_host();
#else
  the_scope_stays_and_has_no_namespace();
#endif
}
