#include "license/claim.h"

void offer_read(struct offer *offer, const struct json *object) {
  const struct json *takes = json_member(object, "takes");
  *offer = (struct offer){
      .count = (int32_t)json_number(object, "count"),
      .resets_at_ms = json_whole(object, "resetsAtMs"),
      .since_ms = json_whole(object, "sinceMs"),
      .until_ms = json_whole(object, "untilMs"),
  };
  text_copy(offer->feature, sizeof offer->feature, json_text(object, "feature"));
  text_copy(offer->version, sizeof offer->version, json_text(object, "version"));
  text_copy(offer->takes_feature, sizeof offer->takes_feature, json_text(takes, "feature"));
  text_copy(offer->takes_version, sizeof offer->takes_version, json_text(takes, "version"));
}
