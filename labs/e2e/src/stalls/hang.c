// A library for LD_PRELOAD. Calls on a path or host name hang while it contains a line of the file $HANG, as they do on
// a dead network disk or name server. Each such call is noted in the file $HUNG. Every name resolves to loopback.
#define _GNU_SOURCE
#include <dlfcn.h>
#include <netdb.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#define REAL(name) ((__typeof__(&name))dlsym(RTLD_NEXT, #name))

static bool is_listed(const char *subject) {
  FILE *list = fopen(getenv("HANG"), "re");
  if (list == NULL) return false;
  char line[256];
  bool is_found = false;
  while (!is_found && fscanf(list, "%255s", line) == 1) is_found = strstr(subject, line) != NULL;
  fclose(list);
  return is_found;
}

static void hang(const char *subject) {
  if (!is_listed(subject)) return;
  FILE *notes = fopen(getenv("HUNG"), "ae");
  if (notes != NULL) {
    fprintf(notes, "%s\n", subject);
    fclose(notes);
  }
  while (is_listed(subject)) usleep(50000);
}

static void hang_on(int descriptor) {
  char link[64];
  char path[4096] = {0};
  snprintf(link, sizeof link, "/proc/self/fd/%d", descriptor);
  if (readlink(link, path, sizeof path - 1) > 0 && path[0] == '/') hang(path);
}

int open64(const char *path, int flags, mode_t mode) {
  hang(path);
  return REAL(open64)(path, flags, mode);
}

int scandir64(const char *path, void *entries, void *filter, void *compare) {
  hang(path);
  return REAL(scandir64)(path, entries, filter, compare);
}

ssize_t write(int descriptor, const void *bytes, size_t count) {
  hang_on(descriptor);
  return REAL(write)(descriptor, bytes, count);
}

ssize_t pwrite64(int descriptor, const void *bytes, size_t count, off64_t at) {
  hang_on(descriptor);
  return REAL(pwrite64)(descriptor, bytes, count, at);
}

int getaddrinfo(const char *name, const char *service, const struct addrinfo *hints, struct addrinfo **found) {
  hang(name);
  return REAL(getaddrinfo)("127.0.0.1", service, hints, found);
}
