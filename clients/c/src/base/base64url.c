#include "base/base64url.h"

#include <string.h>

static const char alphabet[] = BASE64URL_ALPHABET;

void base64url_encode(char *text, const unsigned char *bytes, size_t length) {
  unsigned bits = 0;
  unsigned bit_count = 0;
  for (size_t i = 0; i < length; i++) {
    bits = (bits << 8U | bytes[i]) & 0xFFFFU;
    for (bit_count += 8; bit_count >= 6; bit_count -= 6) *text++ = alphabet[bits >> (bit_count - 6) & 63U];
  }
  if (bit_count > 0) *text++ = alphabet[bits << (6 - bit_count) & 63U];
  *text = '\0';
}

size_t base64url_decode(unsigned char *bytes, size_t size, const char *text) {
  unsigned bits = 0;
  unsigned bit_count = 0;
  size_t length = 0;
  for (; *text != '\0'; text++) {
    const char *found = strchr(alphabet, *text);
    if (found == NULL) return 0;
    bits = bits << 6U | (unsigned)(found - alphabet);
    bit_count += 6;
    if (bit_count < 8) continue;
    if (length == size) return 0;
    bit_count -= 8;
    bytes[length++] = (unsigned char)(bits >> bit_count);
    bits &= (1U << bit_count) - 1;
  }
  return bits == 0 && bit_count < 6 ? length : 0;
}
