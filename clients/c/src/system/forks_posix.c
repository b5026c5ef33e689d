#include <pthread.h>
#include <stdlib.h>
#include <unistd.h>

#include "system/forks.h"
#include "system/system.h"

enum { LOOKUP_WAIT_MS = 2000 };

// These are global, since the handlers of a fork take no argument.
static pthread_mutex_t mutex = PTHREAD_MUTEX_INITIALIZER;
static int *descriptors;
static size_t descriptor_count;
static size_t lookup_count;
static int64_t newest_lookup_ms;

void forks_block(void) { pthread_mutex_lock(&mutex); }

void forks_unblock(void) { pthread_mutex_unlock(&mutex); }

void forks_begin_lookup(void) {
  forks_block();
  lookup_count++;
  newest_lookup_ms = system_now().monotonic_ms;
  forks_unblock();
}

void forks_end_lookup(void) {
  forks_block();
  lookup_count--;
  forks_unblock();
}

/** It polls, since a child could not use a condition variable on which another thread was waiting. */
static void prepare_fork(void) {
  int cancellation = thread_defer_cancellation();
  int64_t began_ms = system_now().monotonic_ms;
  forks_block();
  while (lookup_count > 0 && system_now().monotonic_ms < lesser(began_ms, newest_lookup_ms) + LOOKUP_WAIT_MS) {
    forks_unblock();
    usleep(1000);
    forks_block();
  }
  thread_restore_cancellation(cancellation);
}

static void begin_child(void) {
  lookup_count = 0;
  while (descriptor_count > 0) close(descriptors[--descriptor_count]);
  forks_unblock();
}

/** At the first call it would be too late for a fork that another thread has begun. */
__attribute__((constructor)) static void install_handlers(void) {
  pthread_atfork(prepare_fork, forks_unblock, begin_child);
}

bool forks_add_descriptor(int descriptor) {
  int *grown = realloc(descriptors, (descriptor_count + 1) * sizeof *grown);
  if (grown == NULL) return false;
  descriptors = grown;
  descriptors[descriptor_count++] = descriptor;
  return true;
}

void forks_remove_descriptor(int descriptor) {
  for (size_t i = 0; i < descriptor_count; i++) {
    if (descriptors[i] == descriptor) descriptors[i] = descriptors[--descriptor_count];
  }
}
