// Replaces functions of the C library, so that tests can move the clocks and make calls fail.
#include <dirent.h>
#include <dlfcn.h>
#include <errno.h>
#include <netdb.h>
#include <pthread.h>
#include <sys/socket.h>
#include <sys/syscall.h>
#include <time.h>
#include <unistd.h>

#include "host.h"

struct faults faults;
_Atomic int waits;
static _Atomic long slept_s;

void *__libc_realloc(void *ptr, size_t size);

void suspend_for(long seconds) { slept_s += seconds; }

void suspend(void) { suspend_for(90000); }

static bool fails(_Atomic int *count, int error_number) {
  if (*count <= 0) return false;
  --*count;
  errno = error_number;
  return true;
}

int clock_gettime(clockid_t clock_id, struct timespec *tp) {
  int result = (int)syscall(SYS_clock_gettime, clock_id, tp);
  if (clock_id == CLOCK_BOOTTIME) tp->tv_sec += slept_s;
  if (clock_id == CLOCK_REALTIME) tp->tv_sec += slept_s + faults.wall_jump_s;
  return result;
}

void *realloc(void *ptr, size_t size) { return fails(&faults.allocations, ENOMEM) ? NULL : __libc_realloc(ptr, size); }

/** It syncs nothing, so that a busy disk can't make a thread outlast its client. */
int fsync(int fd) {
  (void)fd;
  void (*before_sync)(void) = faults.before_sync;
  if (before_sync != NULL) before_sync();
  return 0;
}

DIR *opendir(const char *name) {
  __typeof__(opendir) *real = dlsym(RTLD_NEXT, "opendir");
  void (*before_listing)(void) = faults.before_listing;
  DIR *directory = real(name);
  // The license directories are missing, so only the store's listings count.
  if (directory != NULL && before_listing != NULL) before_listing();
  return directory;
}

int socket(int domain, int type, int protocol) {
  return fails(&faults.sockets, EMFILE) ? -1 : (int)syscall(SYS_socket, domain, type, protocol);
}

ssize_t send(int fd, const void *buf, size_t n, int flags) {
  return faults.drops_packets ? (ssize_t)n : sendto(fd, buf, n, flags, NULL, 0);
}

int pthread_create(pthread_t *newthread, const pthread_attr_t *attr, void *(*start_routine)(void *), void *arg) {
  __typeof__(pthread_create) *real = dlsym(RTLD_NEXT, "pthread_create");
  return fails(&faults.threads, EAGAIN) ? EAGAIN : real(newthread, attr, start_routine, arg);
}

int pthread_cond_timedwait(pthread_cond_t *cond, pthread_mutex_t *mutex, const struct timespec *abstime) {
  waits++;
  return pthread_cond_clockwait(cond, mutex, CLOCK_MONOTONIC, abstime);
}

int pthread_rwlock_wrlock(pthread_rwlock_t *rwlock) {
  static _Atomic int count;
  __typeof__(pthread_rwlock_wrlock) *real = dlsym(RTLD_NEXT, "pthread_rwlock_wrlock");
  int result = real(rwlock);
  if (faults.under_lock != NULL && ++count % 200 == 0) faults.under_lock();
  return result;
}

/** Its mutex stands for the one inside the C library, which a test can't reach. */
int getaddrinfo(const char *name, const char *service, const struct addrinfo *req, struct addrinfo **pai) {
  static pthread_mutex_t mutex = PTHREAD_MUTEX_INITIALIZER;
  __typeof__(getaddrinfo) *real = dlsym(RTLD_NEXT, "getaddrinfo");
  pthread_mutex_lock(&mutex);
  if (faults.under_lock != NULL) faults.under_lock();
  pthread_mutex_unlock(&mutex);
  return real(name, service, req, pai);
}
