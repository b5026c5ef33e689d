// The one assertion of the tests. Unlike assert, it also runs in an optimized build.
#ifndef LIC_TESTS_CHECK_H
#define LIC_TESTS_CHECK_H

#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>

static inline _Noreturn void check_failed(const char *condition, const char *about, const char *file, int line) {
  fprintf(stderr, "%s:%d: failed: %s\n  %s\n", file, line, condition, about);
  abort();
}

/** `about` is shown after a failure, such as the input of a case or the message of an error. */
#define CHECK_FOR(about, condition) ((condition) ? (void)0 : check_failed(#condition, about, __FILE__, __LINE__))
#define CHECK(condition) CHECK_FOR("", condition)

#endif
