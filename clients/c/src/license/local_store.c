#include "license/local_store.h"
#include <string.h>
#include "json/shape.h"
#include "json/write.h"
#include "license/crypto.h"

#define HEADER "lic-license-store 1 "
#define SHARED "shared:"

static const struct field times_shape[] = {
    {"firstUseMs", FIELD_NUMBER, FIELD_REQUIRED, NULL},
    {"markMs", FIELD_NUMBER, FIELD_REQUIRED, NULL},
    {0},
};
static const struct field shared_shape[] = {
    {"floorMs", FIELD_NUMBER, FIELD_REQUIRED, NULL},
    {"holders", FIELD_OBJECT, FIELD_REQUIRED, NULL},
    {0},
};
static const struct field seat_shape[] = {
    {"feature", FIELD_TEXT, FIELD_REQUIRED, NULL},
    {"version", FIELD_TEXT, FIELD_REQUIRED, NULL},
    {"count", FIELD_COUNT, FIELD_REQUIRED, NULL},
    {0},
};
static const struct field holder_shape[] = {
    {"processId", FIELD_TEXT, FIELD_OPTIONAL, NULL},      {"user", FIELD_TEXT, FIELD_REQUIRED, NULL},
    {"host", FIELD_TEXT, FIELD_REQUIRED, NULL},           {"seenMs", FIELD_NUMBER, FIELD_REQUIRED, NULL},
    {"seats", FIELD_OBJECTS, FIELD_REQUIRED, seat_shape}, {0},
};

static bool is_shared_record(const struct json *record) {
  if (!json_has_shape(record, times_shape) || !json_has_shape(record, shared_shape)) return false;
  const struct json *holders = json_member(record, "holders");
  for (size_t i = 0; i < holders->count; i++) {
    if (!json_has_shape(&holders->items[i], holder_shape)) return false;
  }
  return true;
}

bool local_store_parse(struct local_store *store, const struct buffer *text, const char *vendor, const char *id) {
  *store = (struct local_store){0};
  text_format(store->shared_key, sizeof store->shared_key, SHARED "%s %s", vendor, id);
  if (text->length == 0) return true;
  size_t start = strlen(HEADER) + HASH_SIZE;
  char hash[HASH_SIZE];
  if (text->length < start || !text_starts_with(text->bytes, HEADER) || text->bytes[start - 1] != '\n') return false;
  if (!crypto_hash(hash, text->bytes + start, text->length - start) ||
      !text_starts_with(text->bytes + strlen(HEADER), hash))
    return false;
  if (!json_parse(&store->content, text->bytes + start, text->length - start, JSON_MESSAGE)) return false;
  store->shared = json_member(&store->content, store->shared_key);
  store->ledger = json_member(&store->content, store->shared_key + strlen(SHARED));
  return store->content.type == JSON_OBJECT && (store->shared == NULL || is_shared_record(store->shared)) &&
         (store->ledger == NULL || json_has_shape(store->ledger, times_shape));
}

bool local_store_has_record(const struct local_store *store) { return store->shared != NULL || store->ledger != NULL; }

/** Sums of stored times may leave the range that a reader accepts. */
static void put_time(struct buffer *out, const char *key, int64_t ms) {
  json_put_whole(out, key, greater(lesser(ms, JSON_WHOLE_MAX), -JSON_WHOLE_MAX));
}

static void open_record(struct buffer *out, const char *key, const struct time_record *times) {
  json_open(out, key, '{');
  put_time(out, "firstUseMs", times->first_use_ms);
  put_time(out, "markMs", times->mark_ms);
}

void local_store_write(struct buffer *out, const struct local_store *store, const struct time_record *times,
                       const struct buffer *holders) {
  struct buffer body = {0};
  json_open(&body, NULL, '{');
  for (size_t i = 0; i < store->content.count; i++) {
    const struct json *record = &store->content.items[i];
    if (record != store->shared && record != store->ledger) json_put_member(&body, record);
  }
  if (store->ledger != NULL) {
    open_record(&body, store->ledger->key, times);
    json_put_members_but(&body, store->ledger, "firstUseMs markMs");
    json_close(&body, '}');
  }
  open_record(&body, store->shared_key, times);
  put_time(&body, "floorMs", times->floor_ms);
  if (times->used_ms != LONG_AGO_MS) put_time(&body, "usedMs", times->used_ms);
  if (times->ended_ms != LONG_AGO_MS) put_time(&body, "endedMs", times->ended_ms);
  if (times->jump_ms != 0) put_time(&body, "jumpMs", times->jump_ms);
  json_put_members_but(&body, store->shared, "firstUseMs markMs floorMs usedMs endedMs jumpMs holders");
  json_open(&body, "holders", '{');
  BUFFER_JOIN(&body, buffer_text(holders), "}}}");
  char hash[HASH_SIZE] = "";
  out->has_failed = holders->has_failed || body.has_failed || !crypto_hash(hash, body.bytes, body.length);
  BUFFER_JOIN(out, HEADER, hash, "\n", buffer_text(&body));
  buffer_free(&body);
}
