#include "activation/hosted_record.h"

#include "json/write.h"
#include "license/license.h"

enum { PAUSE_MS_MIN = 10000 };

void hosted_record_addresses(const struct record *record, struct address_list *list) {
  const struct json *texts = json_list(&record->fields, "addresses");
  list->count = 0;
  for (size_t i = 0; i < texts->count; i++) {
    struct address address;
    if (address_parse(&address, texts->items[i].text) == ADDRESS_TLS && !address_list_has(list, &address))
      list->addresses[list->count++] = address;
  }
}

struct access hosted_record_access(const struct record *record) {
  const struct json *fields = json_member(&record->fields, "access");
  struct access access = {"", ""};
  text_copy(access.id, sizeof access.id, json_text(fields, "id"));
  text_copy(access.secret, sizeof access.secret, json_text(fields, "secret"));
  return access;
}

void hosted_record_write(struct buffer *text, const struct record *record, const char *url, const char *vendor_keys) {
  const char *known = "kind licenseId licensee token issuedAtMs refreshAtMs paidUntilMs features addresses access";
  json_open(text, NULL, '{');
  for (size_t i = 0; i < record->fields.count; i++) {
    const struct json *member = &record->fields.items[i];
    if (!json_is_absent(member) && text_is_among(member->key, known)) json_put_member(text, member);
  }
  json_open(text, "service", '{');
  json_put_text(text, "url", url);
  json_open(text, "vendorKeys", '[');
  char key[KEY_SIZE];
  while (text_next_entry(&vendor_keys, KEY_SEPARATORS, key, sizeof key)) json_put_text(text, NULL, key);
  json_close(text, ']');
  json_close(text, '}');
  json_close(text, '}');
}

static int64_t with_jitter(int64_t pause_ms) { return pause_ms - crypto_random_up_to(pause_ms / 5); }

int64_t hosted_record_kept_pause_ms(const struct last_attempt *last, int64_t wall_ms) {
  return last_attempt_takes_hour(last, wall_ms) ? last->pause_ms : 0;
}

bool hosted_record_is_paused(const struct last_attempt *last, bool has_refused_call, int64_t wall_ms) {
  if (has_refused_call && wall_ms >= last->at_ms + PAUSE_MS_MIN) return false;
  return last_attempt_is_paused(last, wall_ms);
}

int64_t hosted_record_next_pause_ms(const struct last_attempt *last, int64_t wall_ms) {
  if (hosted_record_is_moving(last)) return with_jitter(PAUSE_MS_MIN);
  if (last_attempt_is_paused(last, wall_ms)) return last->pause_ms;
  // The last pause has its own jitter, which must not add up with this one.
  int64_t least_ms = lesser(2 * hosted_record_kept_pause_ms(last, wall_ms), HOSTED_PAUSE_MS_MAX);
  int64_t full_ms = PAUSE_MS_MIN;
  while (full_ms < least_ms) full_ms *= 2;
  return with_jitter(lesser(full_ms, HOSTED_PAUSE_MS_MAX));
}

bool hosted_record_is_moving(const struct last_attempt *last) { return text_equal(last->code, "NEEDS_CLERK"); }

void hosted_record_note_failure(struct last_attempt *last, bool has_lost_seat) {
  bool is_cut_off = has_lost_seat && text_equal(last->code, "ACTIVATION_UNAVAILABLE");
  if (is_cut_off || hosted_record_is_moving(last)) last->pause_ms = with_jitter(PAUSE_MS_MIN);
}
