// A library for LD_PRELOAD. It moves the clocks and delays each sync by the seconds in a file that machine.ts changes at
// any time. The file is mapped, because libfaketime's parsing at each reading of a clock costs more than a whole case.
#define _GNU_SOURCE
#include <fcntl.h>
#include <stdint.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <sys/syscall.h>
#include <sys/time.h>
#include <time.h>
#include <unistd.h>

struct faults {
  int32_t wall_s;
  int32_t slept_s;
  int32_t sync_s;
};

static const struct faults none;
static const volatile struct faults *faults = &none;

__attribute__((constructor)) static void map_faults(void) {
  int file = open("/run/time-faults", O_RDONLY | O_CLOEXEC);
  faults = mmap(NULL, sizeof *faults, PROT_READ, MAP_SHARED, file, 0);
  if (faults == MAP_FAILED) abort();
  close(file);
}

int clock_gettime(clockid_t clock, struct timespec *now) {
  if (syscall(SYS_clock_gettime, clock, now) != 0) return -1;
  if (clock == CLOCK_REALTIME || clock == CLOCK_REALTIME_COARSE) now->tv_sec += faults->wall_s;
  if (clock == CLOCK_BOOTTIME) now->tv_sec += faults->slept_s;
  return 0;
}

int gettimeofday(struct timeval *now, void *zone) {
  if (syscall(SYS_gettimeofday, now, zone) != 0) return -1;
  now->tv_sec += faults->wall_s;
  return 0;
}

int fsync(int file) {
  struct timespec left = {.tv_sec = faults->sync_s};
  while (left.tv_sec > 0 && nanosleep(&left, &left) != 0) continue;
  return (int)syscall(SYS_fsync, file);
}

int fdatasync(int file) { return fsync(file); }
