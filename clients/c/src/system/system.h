// What the client needs from the operating system, except for sockets and files. Each system has its own sources.
#ifndef LIC_SYSTEM_SYSTEM_H
#define LIC_SYSTEM_SYSTEM_H

#include <stdbool.h>

#include "base/buffer.h"
#include "base/instant.h"

#ifndef _WIN32
#include <pthread.h>
#endif

/** The monotonic clock continues while the machine sleeps. */
struct instant system_now(void);

/** Each of these adds nothing if the value is unknown. */
void system_variable(const char *name, struct buffer *value);
void system_user_name(struct buffer *name);
void system_host_name(struct buffer *name);
#ifndef _WIN32
/** From the user database, whatever HOME says. */
void system_home_directory(struct buffer *path);
#endif

/** Text that can be returned by value. */
struct system_message {
  char text[160];
};

/** Describes an error number of a socket or a file. */
struct system_message system_describe(int error_number);

/** A number that threads and signal handlers share without a lock. MSVC lacks the atomics of C11. */
struct atomic {
#ifdef _WIN32
  int64_t value;
#else
  _Atomic int64_t value;
#endif
};

/** All are sequentially consistent, and return the value before the call. */
int64_t atomic_get(const struct atomic *atomic);
int64_t atomic_set(struct atomic *atomic, int64_t value);
int64_t atomic_add(struct atomic *atomic, int64_t amount);

struct condition {
#ifdef _WIN32
  /** A CONDITION_VARIABLE. Like an SRWLOCK it is one pointer, which spares all users the slow windows.h. */
  void *handle;
#else
  pthread_cond_t handle;
#endif
};

/** A mutex with a condition variable. */
struct monitor {
#ifdef _WIN32
  void *mutex;
#else
  pthread_mutex_t mutex;
#endif
  struct condition condition;
};

void monitor_init(struct monitor *monitor);
void monitor_free(struct monitor *monitor);
void monitor_lock(struct monitor *monitor);
void monitor_unlock(struct monitor *monitor);
void monitor_notify_all(struct monitor *monitor);

/** Releases the mutex while it waits. It may return early. The timeout may be NEVER_MS. */
void monitor_wait(struct monitor *monitor, int64_t timeout_ms);

/** A further condition of a monitor, so that its threads can be woken one by one. */
void condition_init(struct condition *condition);
void condition_free(struct condition *condition);
void condition_notify_all(struct condition *condition);
void condition_wait(struct condition *condition, struct monitor *monitor, int64_t timeout_ms);

/** It must stay in place until its function has begun. */
struct thread {
  void (*run)(void *argument);
  void *argument;
#ifdef _WIN32
  void *handle;
  unsigned id;
#else
  pthread_t handle;
#endif
};

/** The thread blocks all signals. Join or detach it later. */
bool thread_start(struct thread *thread, void (*run)(void *argument), void *argument);
void thread_join(struct thread *thread);
void thread_detach(struct thread *thread);
/**
 * Unblocks the signals that a managed runtime needs in each thread that runs its code: faults, which it turns into
 * exceptions, and the real-time signals with a handler, by which it stops threads to collect garbage.
 */
void thread_accept_runtime_signals(void);
bool thread_is_current(const struct thread *thread);

/** A thread that pthread_cancel() ended inside the library would keep its locks. Returns the state to restore. */
int thread_defer_cancellation(void);
void thread_restore_cancellation(int state);

/** Keeps the shared object that contains this library loaded forever, since threads may outlast its unloading. */
void system_pin_library(void);

/** The same for the shared object that contains this address, if there is one. */
void system_pin_library_at(const void *address);

/** Tells a forked child from the process that has made the mark. */
struct process_mark {
  /** A page that the kernel clears in a child, which saves a system call; NULL if the kernel can't. */
  volatile char *page;
  long process_id;
};

void process_mark_init(struct process_mark *mark);
void process_mark_free(struct process_mark *mark);
bool process_mark_is_forked(const struct process_mark *mark);

#endif
