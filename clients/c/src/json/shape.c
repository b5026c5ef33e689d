#include "json/shape.h"

#include <string.h>

#include "base/text.h"
#include "json/number.h"

static bool is_number(const struct json *value, double least) {
  return value->type == JSON_NUMBER && value->number >= least && value->number <= JSON_WHOLE_MAX;
}

static bool is_whole(const struct json *value, double least) {
  return is_number(value, least) && json_number_is_whole(value->number);
}

static bool is_list(const struct json *value, const struct field *field) {
  if (value->type != JSON_ARRAY) return false;
  for (size_t i = 0; i < value->count; i++) {
    const struct json *item = &value->items[i];
    if (field->kind == FIELD_TEXTS ? item->type != JSON_STRING : !json_has_shape(item, field->shape)) return false;
  }
  return true;
}

static bool fits(const struct json *value, const struct field *field) {
  switch (field->kind) {
    case FIELD_TEXT:
      return value->type == JSON_STRING;
    case FIELD_NAME:
      return value->type == JSON_STRING && value->text[0] != '\0' && strlen(value->text) < NAME_SIZE;
    case FIELD_FLAG:
      return value->type == JSON_TRUE || value->type == JSON_FALSE;
    case FIELD_NUMBER:
      return is_number(value, -JSON_WHOLE_MAX);
    case FIELD_DURATION:
      return is_number(value, 0);
    case FIELD_WHOLE:
      return is_whole(value, 0);
    case FIELD_ORDINAL:
      return is_whole(value, 1);
    case FIELD_COUNT:
      return is_whole(value, 1) && value->number <= (double)COUNT_MAX;
    case FIELD_OBJECT:
      return json_has_shape(value, field->shape);
    case FIELD_TEXTS:
    case FIELD_OBJECTS:
      return is_list(value, field);
  }
  return false;
}

bool json_has_shape(const struct json *value, const struct field *shape) {
  if (value->type != JSON_OBJECT) return false;
  for (const struct field *field = shape; field != NULL && field->key != NULL; field++) {
    const struct json *member = json_member(value, field->key);
    if (member == NULL ? field->presence == FIELD_REQUIRED : !fits(member, field)) return false;
  }
  return true;
}
