#include "network/lookup.h"

#include <stdlib.h>

#ifdef _WIN32
#include <ws2tcpip.h>
#else
#include <netdb.h>
#include <sys/socket.h>
#endif

#include "base/text.h"
#include "system/forks.h"
#include "system/system.h"

/** The owner frees a lookup that is done. One that is abandoned earlier is freed by its thread. */
struct lookup {
  struct address address;
  struct waker waker;
  struct thread thread;
  bool has_thread;
  struct monitor monitor;
  // Guarded by the monitor.
  struct addrinfo *found;
  int error;
  bool is_done;
  bool is_abandoned;
};

static struct addrinfo *resolve(const struct address *address, int flags, int *error) {
  char port[8];
  text_format(port, sizeof port, "%d", address->port);
  struct addrinfo hints = {.ai_flags = flags, .ai_socktype = SOCK_STREAM};
  struct addrinfo *found = NULL;
  *error = getaddrinfo(address->host, port, &hints, &found);
  return *error == 0 ? found : NULL;
}

static void destroy(struct lookup *lookup) {
  if (lookup->found != NULL) freeaddrinfo(lookup->found);
  monitor_free(&lookup->monitor);
  free(lookup);
}

static void run(void *argument) {
  struct lookup *lookup = argument;
  int error = 0;
  struct addrinfo *found = resolve(&lookup->address, 0, &error);
  monitor_lock(&lookup->monitor);
  lookup->found = found;
  lookup->error = error;
  lookup->is_done = true;
  bool is_abandoned = lookup->is_abandoned;
  if (!is_abandoned) waker_wake(lookup->waker);
  monitor_unlock(&lookup->monitor);
  if (!is_abandoned) return;
  destroy(lookup);
  forks_end_lookup();
}

/** The resolver takes its lock once more when the thread exits. */
static void join(struct lookup *lookup) {
  if (!lookup->has_thread) return;
  thread_join(&lookup->thread);
  lookup->has_thread = false;
  forks_end_lookup();
}

struct lookup *lookup_start(const struct address *address, struct waker waker) {
  struct lookup *lookup = malloc(sizeof *lookup);
  if (lookup == NULL) return NULL;
  forks_begin_lookup();
  *lookup = (struct lookup){.address = *address, .waker = waker};
  lookup->found = resolve(address, AI_NUMERICHOST, &lookup->error);
  monitor_init(&lookup->monitor);
  lookup->has_thread = lookup->found == NULL;
  lookup->is_done = !lookup->has_thread;
  if (lookup->has_thread && thread_start(&lookup->thread, run, lookup)) return lookup;
  forks_end_lookup();
  if (lookup->is_done) return lookup;
  destroy(lookup);
  return NULL;
}

bool lookup_is_done(struct lookup *lookup) {
  monitor_lock(&lookup->monitor);
  bool is_done = lookup->is_done;
  monitor_unlock(&lookup->monitor);
  if (is_done) join(lookup);
  return is_done;
}

size_t lookup_count(const struct lookup *lookup) {
  size_t count = 0;
  for (const struct addrinfo *address = lookup->found; address != NULL; address = address->ai_next) count++;
  return count;
}

bool lookup_is_unknown(const struct lookup *lookup) { return lookup->error == EAI_NONAME; }

/** The first address from `address` on that has, or has not, this family. */
static const struct addrinfo *next_of(const struct addrinfo *address, int family, bool has_family) {
  while (address != NULL && (address->ai_family == family) != has_family) address = address->ai_next;
  return address;
}

const struct addrinfo *lookup_address(const struct lookup *lookup, size_t index) {
  int family = lookup->found->ai_family;
  const struct addrinfo *next[2] = {lookup->found, next_of(lookup->found, family, false)};
  for (size_t i = 0;; i++) {
    size_t side = next[i % 2] == NULL ? 1 - i % 2 : i % 2;
    if (i == index || next[side] == NULL) return next[side];
    next[side] = next_of(next[side]->ai_next, family, side == 0);
  }
}

void lookup_free(struct lookup *lookup) {
  if (lookup == NULL) return;
  monitor_lock(&lookup->monitor);
  bool is_done = lookup->is_done;
  lookup->is_abandoned = !is_done;
  if (!is_done) thread_detach(&lookup->thread);
  monitor_unlock(&lookup->monitor);
  if (!is_done) return;
  join(lookup);
  destroy(lookup);
}
