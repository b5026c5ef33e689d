#include <pthread.h>
#include <stdlib.h>
#include <unistd.h>

#include "system/forks.h"

// The library's only global variables, since the handlers of a fork take no argument.
static pthread_mutex_t mutex = PTHREAD_MUTEX_INITIALIZER;
static int *descriptors;
static size_t descriptor_count;

void forks_block(void) { pthread_mutex_lock(&mutex); }

void forks_unblock(void) { pthread_mutex_unlock(&mutex); }

static void begin_child(void) {
  while (descriptor_count > 0) close(descriptors[--descriptor_count]);
  forks_unblock();
}

/** At the first call it would be too late for a fork that another thread has begun. */
__attribute__((constructor)) static void install_handlers(void) {
  pthread_atfork(forks_block, forks_unblock, begin_child);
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
