// Checks JSON from outside against a table of its fields. Other fields pass, since newer versions may add some.
#ifndef LIC_JSON_SHAPE_H
#define LIC_JSON_SHAPE_H

#include <stdbool.h>

#include "json/json.h"

enum {
  /** The most seats or units of one request. */
  COUNT_MAX = 1000000,
};

enum field_kind {
  FIELD_TEXT,
  /** A string that is not empty, and fits into NAME_SIZE. */
  FIELD_NAME,
  FIELD_TEXTS,
  FIELD_FLAG,
  /** At most JSON_WHOLE_MAX away from zero, like all numbers here. */
  FIELD_NUMBER,
  /** A number that is not negative. */
  FIELD_DURATION,
  /** A whole number from 0. */
  FIELD_WHOLE,
  /** A whole number from 1. */
  FIELD_ORDINAL,
  /** A whole number from 1 to COUNT_MAX. */
  FIELD_COUNT,
  FIELD_OBJECT,
  FIELD_OBJECTS,
};

enum field_presence { FIELD_REQUIRED, FIELD_OPTIONAL };

/** A shape is an array of fields that ends with `{0}`. */
struct field {
  const char *key;
  enum field_kind kind;
  enum field_presence presence;
  /** The shape of an object, or of the objects in an array; NULL for any. */
  const struct field *shape;
};

/** Whether the value is an object of this shape. */
bool json_has_shape(const struct json *value, const struct field *shape);

#endif
