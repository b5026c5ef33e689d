// dladdr needs this definition, which would change strerror_r in posix.c.
#ifndef _GNU_SOURCE
#define _GNU_SOURCE
#endif

#include <dlfcn.h>

#include "system/system.h"

void system_pin_library(void) {
  static const char inside = 0;
  Dl_info object;
  if (dladdr(&inside, &object) == 0) return;
  // It fails for the main program, which is never unloaded. The program's next dlerror() must not report that.
  if (dlopen(object.dli_fname, RTLD_LAZY | RTLD_NOLOAD | RTLD_NODELETE) == NULL) dlerror();
}
