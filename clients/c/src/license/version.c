#include "license/version.h"

#include <stdlib.h>
#include <string.h>

#include "base/text.h"

enum { PART_DIGITS_MAX = 9 };

bool version_parse(struct version *version, const char *text) {
  *version = (struct version){0};
  for (size_t part = 0; part < VERSION_PARTS_MAX; part++) {
    size_t digits = strspn(text, DIGITS);
    if (digits == 0 || digits > PART_DIGITS_MAX) return false;
    version->parts[part] = (uint32_t)strtoul(text, NULL, 10);
    if (text[digits] != '.') return text[digits] == '\0';
    text += digits + 1;
  }
  return false;
}

int version_compare(const struct version *one, const struct version *other) {
  for (size_t part = 0; part < VERSION_PARTS_MAX; part++) {
    if (one->parts[part] != other->parts[part]) return one->parts[part] < other->parts[part] ? -1 : 1;
  }
  return 0;
}

bool version_is_same(const char *one, const char *other) {
  struct version first;
  struct version second;
  return version_parse(&first, one) && version_parse(&second, other) && version_compare(&first, &second) == 0;
}

bool version_is_below(const char *one, const char *other) {
  struct version first;
  struct version second;
  return version_parse(&first, one) && version_parse(&second, other) && version_compare(&first, &second) < 0;
}
