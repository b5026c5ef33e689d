// ISO C has no way to set a variable.
#include <stdlib.h>

#include "api.h"

void set_key_variable(const char *value) {
#ifdef _WIN32
  CHECK(_putenv_s("ACME_LICENSE_KEY", value) == 0);
#else
  CHECK(setenv("ACME_LICENSE_KEY", value, 1) == 0);
#endif
}
