// dladdr needs this definition, which would change strerror_r in posix.c.
#ifndef _GNU_SOURCE
#define _GNU_SOURCE
#endif

#include <dlfcn.h>

#include "system/system.h"

void system_pin_library(void) {
  static const char inside = 0;
  system_pin_library_at(&inside);
}

void system_pin_library_at(const void *address) {
  Dl_info object;
  if (dladdr(address, &object) == 0) return;
  // It fails for the main program, which is never unloaded. The program's next dlerror() must not report that.
  // Some versions of glibc before 2.24 crash if it fails with RTLD_NODELETE, so the first call is without.
  int flags = RTLD_LAZY | RTLD_NOLOAD;
  if (dlopen(object.dli_fname, flags) == NULL || dlopen(object.dli_fname, flags | RTLD_NODELETE) == NULL) dlerror();
}
