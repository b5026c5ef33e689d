// Finds the licenses in a text, such as a mail. Defined by packages/core/vectors/license-texts.json.
#ifndef LIC_LICENSE_LICENSE_TEXT_H
#define LIC_LICENSE_LICENSE_TEXT_H

#include "base/buffer.h"
#include "lic.h"

enum { TEXT_LICENSES_MAX = 256 };

/** It begins with only `text`, in UTF-8. */
struct license_finder {
  const char *text;
  size_t offset;
  size_t count;
};

/**
 * Replaces `one` by the next license and clears the error, or sets LICENSE_INVALID with a clause such as "its JSON is
 * broken in line 7". A text without a license has one such result. After the last, it frees `one` and returns false.
 */
bool license_text_next(struct license_finder *finder, struct buffer *one, lic_error *error);

#endif
