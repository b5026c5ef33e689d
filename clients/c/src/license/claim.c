#include "license/claim.h"

#include <string.h>

#include "base/instant.h"

static void hash_vendor_data(char hash[HASH_SIZE], const char *vendor_data) {
  hash[0] = '\0';
  if (vendor_data != NULL) crypto_hash(hash, vendor_data, strlen(vendor_data));
}

void offer_read(struct offer *offer, const struct json *object) {
  const struct json *takes = json_member(object, "takes");
  *offer = (struct offer){
      .count = (int32_t)json_number(object, "count"),
      .takes_count = json_number(takes, "count"),
      .expires_at_ms = json_whole_or(object, "expiresAtMs", NEVER_MS),
      .resets_at_ms = json_whole(object, "resetsAtMs"),
      .since_ms = json_whole(object, "sinceMs"),
      .until_ms = json_whole(object, "untilMs"),
  };
  text_copy(offer->feature, sizeof offer->feature, json_text(object, "feature"));
  text_copy(offer->version, sizeof offer->version, json_text(object, "version"));
  text_copy(offer->takes_feature, sizeof offer->takes_feature, json_text(takes, "feature"));
  text_copy(offer->takes_version, sizeof offer->takes_version, json_text(takes, "version"));
  hash_vendor_data(offer->vendor_data_hash, json_text_or(object, "vendorData", NULL));
}

bool offer_has_vendor_data(const struct offer *offer, const char *vendor_data) {
  char hash[HASH_SIZE];
  hash_vendor_data(hash, vendor_data);
  return text_equal(hash, offer->vendor_data_hash);
}
