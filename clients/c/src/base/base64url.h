// Base64url without padding (RFC 4648, section 5).
#ifndef LIC_BASE_BASE64URL_H
#define LIC_BASE_BASE64URL_H

#include <stdbool.h>
#include <stddef.h>

#include "base/text.h"

#define BASE64URL_ALPHABET LETTERS DIGITS "-_"

/** `text` needs room for (4 * length + 2) / 3 characters and a zero byte. */
void base64url_encode(char *text, const unsigned char *bytes, size_t length);

/** Returns the number of bytes, or 0 if they don't fit or the text is not their only valid spelling. */
size_t base64url_decode(unsigned char *bytes, size_t size, const char *text);

#endif
