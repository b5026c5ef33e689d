// Fills in a lic_error. The functions that fail return false, so that a caller can write `return fail(...)`.
#ifndef LIC_BASE_FAILURE_H
#define LIC_BASE_FAILURE_H

#include <stdbool.h>

#include "base/text.h"
#include "lic.h"

void failure_clear(lic_error *error);

/** The status follows from the code. */
bool fail(lic_error *error, const char *code, const char *format, ...) PRINTF_LIKE(3);

/** `problem` continues a sentence that begins with the argument's name. */
bool fail_argument(lic_error *error, const char *argument, const char *problem);

bool fail_without_memory(lic_error *error);

bool failure_is(const lic_error *error, const char *code);

#endif
