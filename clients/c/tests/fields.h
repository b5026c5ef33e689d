// Shared data may gain fields. A test that ignored one would pass without testing it.
#ifndef LIC_TESTS_FIELDS_H
#define LIC_TESTS_FIELDS_H

#include "base/text.h"
#include "json/json.h"

/** The first key of the object that is not among these, which spaces separate; NULL if there is none. */
static inline const char *unknown_field(const struct json *object, const char *keys) {
  for (size_t i = 0; i < object->count; i++) {
    char key[NAME_SIZE];
    bool is_known = false;
    for (const char *rest = keys; !is_known && text_next_entry(&rest, " ", key, sizeof key);) {
      is_known = text_equal(key, object->items[i].key);
    }
    if (!is_known) return object->items[i].key;
  }
  return NULL;
}

#endif
