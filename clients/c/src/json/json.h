// A strict JSON parser, and access to the values that it returns.
#ifndef LIC_JSON_JSON_H
#define LIC_JSON_JSON_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

/** The largest whole number that JSON carries exactly. */
#define JSON_WHOLE_MAX INT64_C(9007199254740991)

enum {
  /** The nesting that a message may have. The parser is recursive, so this bounds its use of the stack. */
  JSON_DEPTH_MAX = 64,
  /** Bounds the memory of one document. The largest license has fewer than a third as many values. */
  JSON_VALUES_MAX = 1000000,
};

enum json_type { JSON_NULL, JSON_FALSE, JSON_TRUE, JSON_NUMBER, JSON_STRING, JSON_ARRAY, JSON_OBJECT };

/** A value owns its strings and its items. All zeros is null. */
struct json {
  enum json_type type;
  /** Set if the value is a member of an object. */
  char *key;
  char *text;
  double number;
  /** The members of an object are in the order of RFC 8785. */
  struct json *items;
  size_t count;
};

/** Both dialects refuse duplicate keys and invalid UTF-8. */
enum json_dialect {
  /** Half of a surrogate pair becomes U+FFFD, since messages repeat the names that other clients have sent. */
  JSON_MESSAGE,
  /** The rules of docs/reference/license-file.md, The form. */
  JSON_LICENSE,
};

/** Parses a whole text. Free the value with json_free(); after a failure it is null. */
bool json_parse(struct json *value, const char *text, size_t length, enum json_dialect dialect);

/** Parses the first of several documents, and advances `text` to the next one, to `end`, or to the mistake. */
bool json_parse_next(struct json *value, const char **text, const char *end, enum json_dialect dialect);

/** The first character that is no white space, or `end`. */
const char *json_skip_space(const char *text, const char *end, enum json_dialect dialect);

/** Frees what the value owns, and leaves it null. */
void json_free(struct json *value);

/** Orders keys by their UTF-16 code units. */
int json_compare_keys(const char *one, const char *other);

// The accessors accept NULL and values of any type, so lookups can be chained.

/** NULL if there is no such member. */
const struct json *json_member(const struct json *object, const char *key);

/** The member if it is an array, otherwise an empty array. */
const struct json *json_list(const struct json *object, const char *key);

/** The member if it is a string, otherwise `fallback`. */
const char *json_text_or(const struct json *object, const char *key, const char *fallback);

/** The member if it is a string, otherwise "". */
const char *json_text(const struct json *object, const char *key);

double json_number_or(const struct json *object, const char *key, double fallback);

/** The member if it is a number, otherwise 0. */
double json_number(const struct json *object, const char *key);

/** The same without the fraction, and at most JSON_WHOLE_MAX away from zero. */
int64_t json_whole_or(const struct json *object, const char *key, int64_t fallback);
int64_t json_whole(const struct json *object, const char *key);

bool json_is_true(const struct json *object, const char *key);

/** Whether the member is this string. */
bool json_is(const struct json *object, const char *key, const char *text);

/** Whether the array has this string. */
bool json_includes(const struct json *array, const char *text);

/** NULL equals only NULL. */
bool json_equal(const struct json *one, const struct json *other);

/** Whether a member is missing, or null. */
static inline bool json_is_absent(const struct json *member) { return member == NULL || member->type == JSON_NULL; }

#endif
