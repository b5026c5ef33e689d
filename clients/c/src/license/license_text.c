#include "license/license_text.h"
#include <string.h>
#include "base/failure.h"
#include "json/json.h"

/** The first brace before a quote; NULL without one. */
static const char *find_start(const char *text) {
  const char *end = text + strlen(text);
  const char *brace = strchr(text, '{');
  while (brace != NULL && *json_skip_space(brace + 1, end, JSON_LICENSE) != '"') brace = strchr(brace + 1, '{');
  return brace;
}

/** After the matching brace, or else at the end of the text. */
static const char *find_end(const char *at) {
  size_t depth = 0;
  for (bool is_in_string = false; *at != '\0'; at++) {
    if (*at == '"') is_in_string = !is_in_string;
    if (is_in_string) {
      at += at[0] == '\\' && at[1] != '\0';
    } else if (*at == '{') {
      depth++;
    } else if (*at == '}' && --depth == 0) {
      return at + 1;
    }
  }
  return at;
}

/** CR CR LF, which two conversions in a row produce, is one line end. */
static int line_of(const char *text, const char *place) {
  int line = 1;
  for (int returns = 0; text < place; text++) {
    if (*text == '\n') line += 1 - returns;
    if (*text == '\r') line++;
    returns = *text == '\r' ? returns + 1 : 0;
  }
  return line;
}

static bool check_json(const char *text, const char *at, const char *end, lic_error *error) {
  struct json parsed;
  bool is_valid = json_parse_next(&parsed, &at, end, JSON_LICENSE);
  json_free(&parsed);
  if (is_valid) return true;
  const char *cause = "";
  if (*at == '\r' || *at == '\n') cause = ", where a mail program may have wrapped it";
  if (at == end) cause = *at == '\0' && at[-1] != '}' ? ", where it is cut off" : "";
  return fail(error, "LICENSE_INVALID", "its JSON is broken in line %d%s", line_of(text, at), cause);
}

bool license_text_next(struct license_finder *finder, struct buffer *one, lic_error *error) {
  const char *start = finder->count > TEXT_LICENSES_MAX ? NULL : find_start(finder->text + finder->offset);
  buffer_free(one);
  if (start == NULL && finder->count > 0) return false;
  failure_clear(error);
  finder->count++;
  if (start == NULL) {
    fail(error, "LICENSE_INVALID", "it has no license");
  } else if (finder->count > TEXT_LICENSES_MAX) {
    fail(error, "LICENSE_INVALID", "it has more than %d licenses", TEXT_LICENSES_MAX);
  } else {
    const char *end = find_end(start);
    finder->offset = (size_t)(end - finder->text);
    if (check_json(finder->text, start, end, error)) buffer_add(one, start, (size_t)(end - start));
    if (one->has_failed) fail_without_memory(error);
  }
  return true;
}
