#include <process.h>
#include <stdlib.h>
#include <windows.h>

#include "base/text.h"
#include "system/forks.h"
#include "system/system.h"
#include "system/wide.h"

/** From 1601, where the time of Windows begins, to 1970. */
#define EPOCH_MS 11644473600000

enum { WAIT_MS_MAX = 86400000, NAME_UNITS_MAX = 257 };

wchar_t *wide_from_text(const char *text) {
  int count = MultiByteToWideChar(CP_UTF8, MB_ERR_INVALID_CHARS, text, -1, NULL, 0);
  wchar_t *wide = count == 0 ? NULL : calloc((size_t)count, sizeof *wide);
  if (wide != NULL) MultiByteToWideChar(CP_UTF8, 0, text, -1, wide, count);
  return wide;
}

void wide_add_to(struct buffer *buffer, const wchar_t *wide) {
  for (; *wide != 0; wide++) {
    bool is_pair = IS_SURROGATE_PAIR(wide[0], wide[1]);
    utf8_add(buffer, is_pair ? 0x10000 + ((wide[0] - 0xD800U) << 10U) + (wide[1] - 0xDC00U) : wide[0]);
    wide += is_pair;
  }
}

struct instant system_now(void) {
  for (;;) {
    FILETIME time;
    int64_t monotonic_ms = (int64_t)GetTickCount64();
    GetSystemTimeAsFileTime(&time);
    int64_t wall_ms = (int64_t)((uint64_t)time.dwHighDateTime << 32U | time.dwLowDateTime) / 10000 - EPOCH_MS;
    // A thread that was stopped between the two readings would take its pause for a jump of the clock.
    if ((int64_t)GetTickCount64() - monotonic_ms < CLOCK_SKEW_MS_MAX / 4)
      return (struct instant){monotonic_ms, wall_ms};
  }
}

void system_variable(const char *name, struct buffer *value) {
  wchar_t *wide_name = wide_from_text(name);
  DWORD count = wide_name == NULL ? 0 : GetEnvironmentVariableW(wide_name, NULL, 0);
  wchar_t *wide = count == 0 ? NULL : calloc(count, sizeof *wide);
  if (wide != NULL && GetEnvironmentVariableW(wide_name, wide, count) < count) wide_add_to(value, wide);
  free(wide);
  free(wide_name);
}

void system_user_name(struct buffer *name) {
  wchar_t wide[NAME_UNITS_MAX];
  DWORD count = NAME_UNITS_MAX;
  if (GetUserNameW(wide, &count)) wide_add_to(name, wide);
}

void system_host_name(struct buffer *name) {
  wchar_t wide[NAME_UNITS_MAX];
  DWORD count = NAME_UNITS_MAX;
  if (GetComputerNameExW(ComputerNameDnsHostname, wide, &count)) wide_add_to(name, wide);
}

struct system_message system_describe(int error_number) {
  wchar_t wide[NAME_UNITS_MAX] = L"";
  DWORD flags = FORMAT_MESSAGE_FROM_SYSTEM | FORMAT_MESSAGE_IGNORE_INSERTS | FORMAT_MESSAGE_MAX_WIDTH_MASK;
  DWORD count = FormatMessageW(flags, NULL, (DWORD)error_number, 0, wide, NAME_UNITS_MAX, NULL);
  while (count > 0 && (wide[count - 1] == L' ' || wide[count - 1] == L'.')) wide[--count] = 0;
  struct buffer text = {0};
  wide_add_to(&text, wide);
  struct system_message message;
  text_format(message.text, sizeof message.text, "%s%serror %d", buffer_text(&text), count > 0 ? ", " : "",
              error_number);
  buffer_free(&text);
  return message;
}

int64_t atomic_get(const struct atomic *atomic) { return InterlockedCompareExchange64((LONG64 *)&atomic->value, 0, 0); }

int64_t atomic_set(struct atomic *atomic, int64_t value) { return InterlockedExchange64(&atomic->value, value); }

int64_t atomic_add(struct atomic *atomic, int64_t amount) { return InterlockedExchangeAdd64(&atomic->value, amount); }

void monitor_init(struct monitor *monitor) {
  InitializeSRWLock((SRWLOCK *)&monitor->mutex);
  condition_init(&monitor->condition);
}

void monitor_free(struct monitor *monitor) { (void)monitor; }

void monitor_lock(struct monitor *monitor) { AcquireSRWLockExclusive((SRWLOCK *)&monitor->mutex); }

void monitor_unlock(struct monitor *monitor) { ReleaseSRWLockExclusive((SRWLOCK *)&monitor->mutex); }

void monitor_notify_all(struct monitor *monitor) { condition_notify_all(&monitor->condition); }

void monitor_wait(struct monitor *monitor, int64_t timeout_ms) {
  condition_wait(&monitor->condition, monitor, timeout_ms);
}

void condition_init(struct condition *condition) {
  InitializeConditionVariable((CONDITION_VARIABLE *)&condition->handle);
}

void condition_free(struct condition *condition) { (void)condition; }

void condition_notify_all(struct condition *condition) {
  WakeAllConditionVariable((CONDITION_VARIABLE *)&condition->handle);
}

void condition_wait(struct condition *condition, struct monitor *monitor, int64_t timeout_ms) {
  DWORD wait_ms = (DWORD)lesser(greater(timeout_ms, 0), WAIT_MS_MAX) + 1;
  SleepConditionVariableSRW((CONDITION_VARIABLE *)&condition->handle, (SRWLOCK *)&monitor->mutex, wait_ms, 0);
}

static unsigned __stdcall run_thread(void *argument) {
  const struct thread *thread = argument;
  thread->run(thread->argument);
  return 0;
}

bool thread_start(struct thread *thread, void (*run)(void *argument), void *argument) {
  thread->run = run;
  thread->argument = argument;
  thread->handle = (HANDLE)_beginthreadex(NULL, 0, run_thread, thread, 0, &thread->id);
  return thread->handle != NULL;
}

void thread_join(struct thread *thread) {
  WaitForSingleObject(thread->handle, INFINITE);
  thread_detach(thread);
}

void thread_detach(struct thread *thread) { CloseHandle(thread->handle); }

void thread_accept_runtime_signals(void) {}

bool thread_is_current(const struct thread *thread) { return thread->id == GetCurrentThreadId(); }

void system_pin_library(void) {
  static const wchar_t inside[] = L"";
  system_pin_library_at(inside);
}

void system_pin_library_at(const void *address) {
  HMODULE module = NULL;
  GetModuleHandleExW(GET_MODULE_HANDLE_EX_FLAG_FROM_ADDRESS | GET_MODULE_HANDLE_EX_FLAG_PIN, address, &module);
}

static SRWLOCK global_lock = SRWLOCK_INIT;

void forks_block(void) { AcquireSRWLockExclusive(&global_lock); }

void forks_unblock(void) { ReleaseSRWLockExclusive(&global_lock); }

// Windows has no cancellation of threads, and no fork.

int thread_defer_cancellation(void) { return 0; }

void thread_restore_cancellation(int state) { (void)state; }

void forks_begin_lookup(void) {}

void forks_end_lookup(void) {}

void process_mark_init(struct process_mark *mark) { *mark = (struct process_mark){0}; }

void process_mark_free(struct process_mark *mark) { (void)mark; }

bool process_mark_is_forked(const struct process_mark *mark) {
  (void)mark;
  return false;
}
