// Numbers as JSON writes them. strtod and printf never see a decimal point here, since it depends on the locale.
#ifndef LIC_JSON_NUMBER_H
#define LIC_JSON_NUMBER_H

#include <stdbool.h>

#include "base/buffer.h"

/** Reads a finite number, and advances `text` past it. */
bool json_number_read(const char **text, const char *end, double *number);

/** Writes a finite number as ECMAScript does (RFC 8785, section 3.2.2.3). */
void json_number_write(struct buffer *out, double number);

/** Whether the number has no fraction, and is at most JSON_WHOLE_MAX away from zero. */
bool json_number_is_whole(double number);

#endif
