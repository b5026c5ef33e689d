// The shared vectors of license files as mail programs and editors change them.
#include "license/license_text.h"
#include <string.h>
#include "base/text.h"
#include "check.h"
#include "license/license.h"
#include "unit.h"

static struct buffer from_base64(const char *text) {
  static const char alphabet[] = LETTERS DIGITS "+/";
  struct buffer bytes = {0};
  for (uint32_t bits = 0, count = 0; *text != '\0' && *text != '='; text++) {
    bits = bits << 6U | (uint32_t)(strchr(alphabet, *text) - alphabet);
    count += 6;
    if (count >= 8) buffer_add_char(&bytes, (char)(bits >> (count - 8)));
    count %= 8;
  }
  return bytes;
}

void test_license_text_case(const struct json *vector) {
  const struct json *all = json_list(vector, "expect");
  const char *name = json_text(vector, "name");
  struct buffer text = from_base64(json_text(vector, "base64"));
  text_decode(&text);
  struct license_finder finder = {.text = buffer_text(&text)};
  struct buffer one = {0};
  lic_error error;
  for (size_t i = 0; i < all->count; i++) {
    const struct json *expected = &all->items[i];
    CHECK_FOR(name, license_text_next(&finder, &one, &error));
    struct license *license =
        error.status == LIC_OK ? license_verify(one.bytes, json_text(vector, "vendorKey"), &error) : NULL;
    const struct json *file = license == NULL ? NULL : license->files.items;
    const char *line = strstr(error.message, "line ");
    CHECK_FOR(name, text_equal(error.code, json_text(expected, "code")));
    CHECK_FOR(name, json_equal(json_member(file, "id"), json_member(expected, "id")));
    CHECK_FOR(name, json_equal(json_member(file, "licensee"), json_member(expected, "licensee")));
    CHECK_FOR(name, json_member(expected, "line") == NULL ||
                        (line != NULL && strtol(line + strlen("line "), NULL, 10) == json_whole(expected, "line")));
    license_free(license);
  }
  CHECK_FOR(name, !license_text_next(&finder, &one, &error));
  buffer_free(&text);
}
