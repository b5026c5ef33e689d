#include <stdlib.h>

#include "base/text.h"
#include "json/json.h"

void json_free(struct json *value) {
  for (size_t i = 0; i < value->count; i++) json_free(&value->items[i]);
  free(value->items);
  free(value->key);
  free(value->text);
  *value = (struct json){0};
}

/** UTF-16 orders like UTF-8, except that U+E000 to U+FFFF come last. U+0000 is stored as C0 80. */
static int rank_of(unsigned char byte) {
  if (byte == 0) return -1;
  if (byte == 0xC0) return 0;
  return byte == 0xEE || byte == 0xEF ? byte + 0x100 : byte;
}

int json_compare_keys(const char *one, const char *other) {
  size_t at = 0;
  while (one[at] != '\0' && one[at] == other[at]) at++;
  return rank_of((unsigned char)one[at]) - rank_of((unsigned char)other[at]);
}

static int compare_with_member(const void *key, const void *member) {
  return json_compare_keys(key, ((const struct json *)member)->key);
}

const struct json *json_member(const struct json *object, const char *key) {
  if (object == NULL || object->type != JSON_OBJECT || object->count == 0) return NULL;
  return bsearch(key, object->items, object->count, sizeof *object->items, compare_with_member);
}

static const struct json *member_of_type(const struct json *object, const char *key, enum json_type type) {
  const struct json *member = json_member(object, key);
  return member != NULL && member->type == type ? member : NULL;
}

const struct json *json_list(const struct json *object, const char *key) {
  static const struct json empty = {.type = JSON_ARRAY};
  const struct json *member = member_of_type(object, key, JSON_ARRAY);
  return member == NULL ? &empty : member;
}

const char *json_text_or(const struct json *object, const char *key, const char *fallback) {
  const struct json *member = member_of_type(object, key, JSON_STRING);
  return member == NULL ? fallback : member->text;
}

const char *json_text(const struct json *object, const char *key) { return json_text_or(object, key, ""); }

double json_number_or(const struct json *object, const char *key, double fallback) {
  const struct json *member = member_of_type(object, key, JSON_NUMBER);
  return member == NULL ? fallback : member->number;
}

double json_number(const struct json *object, const char *key) { return json_number_or(object, key, 0); }

int64_t json_whole_or(const struct json *object, const char *key, int64_t fallback) {
  const struct json *member = member_of_type(object, key, JSON_NUMBER);
  if (member == NULL) return fallback;
  if (member->number > JSON_WHOLE_MAX) return JSON_WHOLE_MAX;
  return member->number < -JSON_WHOLE_MAX ? -JSON_WHOLE_MAX : (int64_t)member->number;
}

int64_t json_whole(const struct json *object, const char *key) { return json_whole_or(object, key, 0); }

bool json_is_true(const struct json *object, const char *key) { return member_of_type(object, key, JSON_TRUE) != NULL; }

bool json_is(const struct json *object, const char *key, const char *text) {
  return text_equal(json_text_or(object, key, NULL), text);
}

bool json_includes(const struct json *array, const char *text) {
  for (size_t i = 0; i < array->count; i++) {
    if (text_equal(array->items[i].text, text)) return true;
  }
  return false;
}

bool json_equal(const struct json *one, const struct json *other) {
  if (one == NULL || other == NULL) return one == other;
  if (one->type != other->type || one->count != other->count) return false;
  for (size_t i = 0; i < one->count; i++) {
    const struct json *item = &one->items[i];
    if (!text_equal(item->key, other->items[i].key) || !json_equal(item, &other->items[i])) return false;
  }
  return one->number == other->number && text_equal(one->text, other->text);
}
