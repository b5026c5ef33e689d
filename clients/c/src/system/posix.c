#include <signal.h>
#include <stdatomic.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <time.h>
#include <unistd.h>

#include "base/text.h"
#include "system/system.h"

#ifdef __APPLE__
// This is mach_continuous_time(). The clock of the same name on Linux stops during sleep.
#define CLOCK_WITH_SLEEP CLOCK_MONOTONIC_RAW
#else
#define CLOCK_WITH_SLEEP CLOCK_BOOTTIME
#endif

enum { WAIT_MS_MAX = 86400000 };

static int64_t read_clock_ms(clockid_t clock) {
  struct timespec time = {0};
  clock_gettime(clock, &time);
  return (int64_t)time.tv_sec * 1000 + time.tv_nsec / 1000000;
}

struct instant system_now(void) {
  for (;;) {
    struct instant now = {read_clock_ms(CLOCK_WITH_SLEEP), read_clock_ms(CLOCK_REALTIME)};
    // A thread that was stopped between the two readings would take its pause for a jump of the clock.
    if (read_clock_ms(CLOCK_WITH_SLEEP) - now.monotonic_ms < CLOCK_SKEW_MS_MAX / 4) return now;
  }
}

void system_variable(const char *name, struct buffer *value) {
  const char *text = getenv(name);
  if (text != NULL) buffer_add_text(value, text);
}

void system_host_name(struct buffer *name) {
  char text[256] = "";
  if (gethostname(text, sizeof text - 1) == 0) buffer_add_text(name, text);
}

struct system_message system_describe(int error_number) {
  struct system_message message;
  if (strerror_r(error_number, message.text, sizeof message.text) != 0) {
    text_format(message.text, sizeof message.text, "error %d", error_number);
  }
  return message;
}

int64_t atomic_get(const struct atomic *atomic) { return atomic_load(&atomic->value); }

int64_t atomic_set(struct atomic *atomic, int64_t value) { return atomic_exchange(&atomic->value, value); }

int64_t atomic_add(struct atomic *atomic, int64_t amount) { return atomic_fetch_add(&atomic->value, amount); }

void condition_init(struct condition *condition) {
  pthread_condattr_t attributes;
  pthread_condattr_init(&attributes);
#ifndef __APPLE__
  pthread_condattr_setclock(&attributes, CLOCK_MONOTONIC);
#endif
  pthread_cond_init(&condition->handle, &attributes);
  pthread_condattr_destroy(&attributes);
}

void condition_free(struct condition *condition) { pthread_cond_destroy(&condition->handle); }

void condition_notify_all(struct condition *condition) { pthread_cond_broadcast(&condition->handle); }

void monitor_init(struct monitor *monitor) {
  condition_init(&monitor->condition);
  pthread_mutex_init(&monitor->mutex, NULL);
}

void monitor_free(struct monitor *monitor) {
  condition_free(&monitor->condition);
  pthread_mutex_destroy(&monitor->mutex);
}

void monitor_lock(struct monitor *monitor) { pthread_mutex_lock(&monitor->mutex); }

void monitor_unlock(struct monitor *monitor) { pthread_mutex_unlock(&monitor->mutex); }

void monitor_notify_all(struct monitor *monitor) { condition_notify_all(&monitor->condition); }

void monitor_wait(struct monitor *monitor, int64_t timeout_ms) {
  condition_wait(&monitor->condition, monitor, timeout_ms);
}

static struct timespec timespec_of(int64_t ms) {
  return (struct timespec){.tv_sec = ms / 1000, .tv_nsec = ms % 1000 * 1000000};
}

/** Setting the wall clock must not prolong a wait. macOS has no other clock for deadlines, but it takes a duration. */
void condition_wait(struct condition *condition, struct monitor *monitor, int64_t timeout_ms) {
  int64_t wait_ms = lesser(greater(timeout_ms, 0), WAIT_MS_MAX) + 1;
#ifdef __APPLE__
  struct timespec duration = timespec_of(wait_ms);
  pthread_cond_timedwait_relative_np(&condition->handle, &monitor->mutex, &duration);
#else
  struct timespec until = timespec_of(read_clock_ms(CLOCK_MONOTONIC) + wait_ms);
  pthread_cond_timedwait(&condition->handle, &monitor->mutex, &until);
#endif
}

static void *run_thread(void *argument) {
  const struct thread *thread = argument;
  thread->run(thread->argument);
  return NULL;
}

bool thread_start(struct thread *thread, void (*run)(void *argument), void *argument) {
  thread->run = run;
  thread->argument = argument;
  // A new thread inherits the mask, so no signal can reach it even at its start.
  sigset_t all;
  sigset_t before;
  sigfillset(&all);
  pthread_sigmask(SIG_SETMASK, &all, &before);
  bool is_started = pthread_create(&thread->handle, NULL, run_thread, thread) == 0;
  pthread_sigmask(SIG_SETMASK, &before, NULL);
  return is_started;
}

void thread_join(struct thread *thread) { pthread_join(thread->handle, NULL); }

void thread_detach(struct thread *thread) { pthread_detach(thread->handle); }

void thread_accept_runtime_signals(void) {
  static const int faults[] = {SIGSEGV, SIGBUS, SIGFPE, SIGILL, SIGTRAP};
  sigset_t accepted;
  sigemptyset(&accepted);
  for (size_t i = 0; i < sizeof faults / sizeof *faults; i++) sigaddset(&accepted, faults[i]);
#ifdef SIGRTMIN
  for (int number = SIGRTMIN; number <= SIGRTMAX; number++) {
    struct sigaction action;
    if (sigaction(number, NULL, &action) == 0 && action.sa_handler != SIG_DFL) sigaddset(&accepted, number);
  }
#endif
  pthread_sigmask(SIG_UNBLOCK, &accepted, NULL);
}

bool thread_is_current(const struct thread *thread) { return pthread_equal(thread->handle, pthread_self()) != 0; }

int thread_defer_cancellation(void) {
  int state = PTHREAD_CANCEL_ENABLE;
  pthread_setcancelstate(PTHREAD_CANCEL_DISABLE, &state);
  return state;
}

void thread_restore_cancellation(int state) { pthread_setcancelstate(state, &state); }

void process_mark_init(struct process_mark *mark) {
  *mark = (struct process_mark){.process_id = getpid()};
#ifdef MADV_WIPEONFORK
  char *page = mmap(NULL, 1, PROT_READ | PROT_WRITE, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0);
  if (page == MAP_FAILED) return;
  if (madvise(page, 1, MADV_WIPEONFORK) == 0) {
    *page = 1;
    mark->page = page;
  } else {
    munmap(page, 1);
  }
#endif
}

void process_mark_free(struct process_mark *mark) {
  if (mark->page != NULL) munmap((void *)mark->page, 1);
}

bool process_mark_is_forked(const struct process_mark *mark) {
  return mark->page == NULL ? mark->process_id != getpid() : *mark->page == 0;
}
