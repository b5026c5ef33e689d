#include <math.h>
#include <stdlib.h>
#include <string.h>

#include "base/text.h"
#include "json/json.h"
#include "json/number.h"

enum { LICENSE_DEPTH_MAX = 16 };

struct parser {
  const char *at;
  const char *end;
  enum json_dialect dialect;
  int depth_left;
  size_t values_left;
};

static bool parse_value(struct parser *parser, struct json *value);

static size_t bytes_left(const struct parser *parser) { return (size_t)(parser->end - parser->at); }

/** Licenses may also have the spaces that mail programs insert. */
static bool is_space(const struct parser *parser, uint32_t character) {
  if (character == ' ' || character == '\n' || character == '\r' || character == '\t') return true;
  return parser->dialect == JSON_LICENSE && (character == 0xA0 || (character >= 0x2000 && character <= 0x200B) ||
                                             character == 0x202F || character == 0x3000 || character == 0xFEFF);
}

static void skip_space(struct parser *parser) {
  for (;;) {
    uint32_t character = 0;
    size_t length = utf8_decode(parser->at, bytes_left(parser), &character);
    if (length == 0 || !is_space(parser, character)) return;
    parser->at += length;
  }
}

const char *json_skip_space(const char *text, const char *end, enum json_dialect dialect) {
  struct parser parser = {.at = text, .end = end, .dialect = dialect};
  skip_space(&parser);
  return parser.at;
}

/** Consumes the text if it comes next. */
static bool take(struct parser *parser, const char *text) {
  size_t length = strlen(text);
  if (bytes_left(parser) < length || memcmp(parser->at, text, length) != 0) return false;
  parser->at += length;
  return true;
}

static bool take_token(struct parser *parser, const char *token) {
  skip_space(parser);
  return take(parser, token);
}

/** Consumes an escape such as \u20ac if it comes next. */
static bool take_code_unit(struct parser *parser, uint32_t *unit) {
  char digits[5] = "";
  if (bytes_left(parser) < 6 || memcmp(parser->at, "\\u", 2) != 0) return false;
  memcpy(digits, parser->at + 2, 4);
  if (strspn(digits, DIGITS "abcdefABCDEF") != 4) return false;
  *unit = (uint32_t)strtoul(digits, NULL, 16);
  parser->at += 6;
  return true;
}

static bool add_code_unit(struct parser *parser, uint32_t unit, struct buffer *out) {
  if (unit < 0xD800 || unit > 0xDFFF) {
    utf8_add(out, unit);
    return true;
  }
  struct parser ahead = *parser;
  uint32_t low = 0;
  if (unit < 0xDC00 && take_code_unit(&ahead, &low) && low >= 0xDC00 && low <= 0xDFFF) {
    *parser = ahead;
    utf8_add(out, 0x10000 + ((unit - 0xD800) << 10U) + (low - 0xDC00));
    return true;
  }
  utf8_add(out, REPLACEMENT_CHARACTER);
  return parser->dialect == JSON_MESSAGE;
}

static bool parse_escape(struct parser *parser, struct buffer *out) {
  static const char names[] = "\"\\/bfnrt";
  static const char meanings[] = "\"\\/\b\f\n\r\t";
  uint32_t unit = 0;
  if (take_code_unit(parser, &unit)) return add_code_unit(parser, unit, out);
  if (!take(parser, "\\") || bytes_left(parser) == 0) return false;
  const char *name = memchr(names, *parser->at++, sizeof names - 1);
  if (name != NULL) buffer_add_char(out, meanings[name - names]);
  return name != NULL;
}

/** Copies the characters before the next quote, backslash, control character or invalid byte. */
static void copy_plain_text(struct parser *parser, struct buffer *out) {
  const char *start = parser->at;
  for (;;) {
    uint32_t character = 0;
    size_t length = utf8_decode(parser->at, bytes_left(parser), &character);
    if (length == 0 || character < 0x20 || character == '"' || character == '\\') break;
    parser->at += length;
  }
  buffer_add(out, start, (size_t)(parser->at - start));
}

/** Parses the rest of a string after its opening quote. */
static bool parse_string(struct parser *parser, char **text) {
  struct buffer out = {0};
  do {
    copy_plain_text(parser, &out);
    if (take(parser, "\"")) {
      *text = buffer_take(&out);
      return *text != NULL;
    }
  } while (parse_escape(parser, &out));
  buffer_free(&out);
  return false;
}

/** Appends a null. The capacity of a container is its count, rounded up to a power of two. */
static struct json *add_item(struct json *container) {
  size_t count = container->count;
  if ((count & (count - 1)) == 0) {
    struct json *items = realloc(container->items, (count == 0 ? 1 : 2 * count) * sizeof *items);
    if (items == NULL) return NULL;
    container->items = items;
  }
  container->items[container->count++] = (struct json){0};
  return &container->items[count];
}

static bool parse_key(struct parser *parser, struct json *member) {
  if (!take_token(parser, "\"") || !parse_string(parser, &member->key)) return false;
  if (parser->dialect == JSON_LICENSE && text_equal(member->key, "__proto__")) return false;
  return take_token(parser, ":");
}

static bool parse_items(struct parser *parser, struct json *container, const char *closer) {
  if (take_token(parser, closer)) return true;
  do {
    struct json *item = add_item(container);
    if (item == NULL || (container->type == JSON_OBJECT && !parse_key(parser, item))) return false;
    if (!parse_value(parser, item)) return false;
  } while (take_token(parser, ","));
  return take_token(parser, closer);
}

static int compare_members(const void *one, const void *other) {
  return json_compare_keys(((const struct json *)one)->key, ((const struct json *)other)->key);
}

/** Returns false if a key occurs twice. */
static bool sort_members(struct json *object) {
  if (object->count > 1) qsort(object->items, object->count, sizeof *object->items, compare_members);
  for (size_t i = 1; i < object->count; i++) {
    if (text_equal(object->items[i - 1].key, object->items[i].key)) return false;
  }
  return true;
}

static bool parse_container(struct parser *parser, struct json *value, enum json_type type) {
  value->type = type;
  if (parser->depth_left-- == 0 || !parse_items(parser, value, type == JSON_OBJECT ? "}" : "]")) return false;
  parser->depth_left++;
  return type == JSON_ARRAY || sort_members(value);
}

static bool parse_number(struct parser *parser, struct json *value) {
  value->type = JSON_NUMBER;
  if (!json_number_read(&parser->at, parser->end, &value->number)) return false;
  return parser->dialect == JSON_MESSAGE || fabs(value->number) <= JSON_WHOLE_MAX;
}

static bool parse_word(struct parser *parser, struct json *value, const char *word, enum json_type type) {
  value->type = type;
  return take(parser, word);
}

/** After a failure the value has what was parsed so far, for the caller to free. */
static bool parse_value(struct parser *parser, struct json *value) {
  if (parser->values_left-- == 0) return false;
  if (take_token(parser, "{")) return parse_container(parser, value, JSON_OBJECT);
  if (take(parser, "[")) return parse_container(parser, value, JSON_ARRAY);
  if (parse_word(parser, value, "\"", JSON_STRING)) return parse_string(parser, &value->text);
  return parse_word(parser, value, "true", JSON_TRUE) || parse_word(parser, value, "false", JSON_FALSE) ||
         parse_word(parser, value, "null", JSON_NULL) || parse_number(parser, value);
}

bool json_parse_next(struct json *value, const char **text, const char *end, enum json_dialect dialect) {
  int depth_max = dialect == JSON_LICENSE ? LICENSE_DEPTH_MAX : JSON_DEPTH_MAX;
  struct parser parser = {*text, end, dialect, depth_max, JSON_VALUES_MAX};
  *value = (struct json){0};
  if (!parse_value(&parser, value)) {
    json_free(value);
    *text = parser.at;
    return false;
  }
  skip_space(&parser);
  *text = parser.at;
  return true;
}

bool json_parse(struct json *value, const char *text, size_t length, enum json_dialect dialect) {
  const char *end = text + length;
  if (json_parse_next(value, &text, end, dialect) && text == end) return true;
  json_free(value);
  return false;
}
