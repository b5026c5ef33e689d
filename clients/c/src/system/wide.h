// Windows takes and returns UTF-16.
#ifndef LIC_SYSTEM_WIDE_H
#define LIC_SYSTEM_WIDE_H

#include <wchar.h>

#include "base/buffer.h"

/** The caller frees the result. NULL if the text is not UTF-8, or there is no memory. */
wchar_t *wide_from_text(const char *text);

void wide_add_to(struct buffer *buffer, const wchar_t *wide);

#endif
