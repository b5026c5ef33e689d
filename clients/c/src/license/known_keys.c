#include "license/known_keys.h"

#include "base/text.h"

/** The keys of the objects in a field. */
static const char *keys_in(const char *field) {
  static const struct {
    const char *field;
    const char *keys;
  } objects[] = {
      {"", "lic id vendor licensee issuedAt supersedes servers hostId features signature"},
      {"servers", "rank name address key hostId"},
      {"signature", "alg keyId value"},
      {"features",
       "name version count package suite partOf tokens metered startsAt expiresAt days graceDays overdraft sharedBy "
       "sharersMax named lingerSeconds minimumSeconds borrow supportedUntil leaseSeconds reclaim vendorData"},
      {"package", "name version seats"},
      {"suite", "name version"},
      {"tokens", "name version tokens"},
      {"named", "changesMax per"},
      {"borrow", "longestSeconds countMax returnsMax returnsPer"},
  };
  for (size_t i = 0; i < sizeof objects / sizeof *objects; i++) {
    if (text_equal(objects[i].field, field)) return objects[i].keys;
  }
  return "";
}

static bool is_known(const struct json *value, const char *field) {
  const char *keys = value->type == JSON_OBJECT ? keys_in(field) : NULL;
  for (size_t i = 0; i < value->count; i++) {
    const struct json *item = &value->items[i];
    if (keys != NULL && !text_is_among(item->key, keys)) return false;
    if (!is_known(item, keys == NULL ? field : item->key)) return false;
  }
  return true;
}

bool known_keys_cover(const struct json *file) { return is_known(file, ""); }
