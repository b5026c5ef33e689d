#include "license/login.h"

#include <string.h>

enum { CAPITAL_I_WITH_DOT = 0x130 };

/** The library has no Unicode tables, so all characters that a policy may fold count as the same one. */
static bool may_be_folded(uint32_t character) {
  return (character >= 0x80 && character <= 0x58F) || (character >= 0x1E00 && character <= 0x1FFF) ||
         character == 0x2C65 || character == 0x2C66;
}

void login_of(char login[NAME_SIZE], const char *user) {
  const char *backslash = strrchr(user, '\\');
  const char *at = backslash == NULL ? user : backslash + 1;
  const char *end = at + strcspn(at, "@");
  while (at < end) {
    uint32_t character = 0;
    size_t length = utf8_decode(at, (size_t)(end - at), &character);
    if (length == 0) break;
    if (character == CAPITAL_I_WITH_DOT) *login++ = 'i';
    if (may_be_folded(character)) {
      *login++ = '?';
    } else {
      for (size_t i = 0; i < length; i++) *login++ = text_lower(at[i]);
    }
    at += length;
  }
  *login = '\0';
}
