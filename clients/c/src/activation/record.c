#include "activation/record.h"

#include <string.h>

#include "base/failure.h"
#include "json/shape.h"
#include "json/write.h"
#include "license/host_id.h"
#include "local/attempts.h"
#include "local/machine_id.h"
#include "logic/access.h"
#include "logic/address.h"
#include "system/files.h"
#include "system/machine.h"

enum { TOKEN_CHARS_MAX = 1024 };

#define PURCHASABLE_DENIALS "UNKNOWN_FEATURE VERSION_NOT_LICENSED RELEASE_NOT_COVERED NO_SEATS COUNT_TOO_HIGH"

static const struct field shape[] = {
    {"license", FIELD_TEXT, FIELD_REQUIRED, NULL},        {"hostId", FIELD_TEXT, FIELD_REQUIRED, NULL},
    {"licensee", FIELD_TEXT, FIELD_REQUIRED, NULL},       {"token", FIELD_TEXT, FIELD_REQUIRED, NULL},
    {"issuedAtMs", FIELD_NUMBER, FIELD_REQUIRED, NULL},   {"refreshAtMs", FIELD_NUMBER, FIELD_REQUIRED, NULL},
    {"urgentAtMs", FIELD_NUMBER, FIELD_REQUIRED, NULL},   {"paidUntilMs", FIELD_NUMBER, FIELD_OPTIONAL, NULL},
    {"fileEndsAtMs", FIELD_NUMBER, FIELD_OPTIONAL, NULL}, {0},
};

static const struct field hosted_shape[] = {
    {"licensee", FIELD_TEXT, FIELD_REQUIRED, NULL},     {"token", FIELD_TEXT, FIELD_REQUIRED, NULL},
    {"issuedAtMs", FIELD_NUMBER, FIELD_REQUIRED, NULL}, {"refreshAtMs", FIELD_NUMBER, FIELD_REQUIRED, NULL},
    {"addresses", FIELD_TEXTS, FIELD_REQUIRED, NULL},   {0},
};

/** Checks the fields but for the id and the token's length, which have the rules of every record. */
static bool has_hosted_shape(const struct json *fields) {
  size_t count = json_list(fields, "addresses")->count;
  if (!json_has_shape(fields, hosted_shape) || count == 0 || count > ADDRESSES_MAX) return false;
  const struct json *paid_until = json_member(fields, "paidUntilMs");
  if (!json_is_absent(paid_until) && paid_until->type != JSON_NUMBER) return false;
  const struct json *access = json_member(fields, "access");
  if (json_is_absent(access)) return true;
  const char *secret = json_text_or(access, "secret", NULL);
  return text_is_name(json_text(access, "id")) && secret != NULL && strlen(secret) < ACCESS_SECRET_SIZE;
}

static bool is_id(const char *text) { return text_is_name(text) && text_consists_of(text, LETTERS DIGITS "._-"); }

struct record *record_parse(const struct buffer *text) {
  struct record *record = calloc(1, sizeof *record);
  if (record == NULL) return NULL;
  struct json *fields = &record->fields;
  json_parse(fields, buffer_text(text), text->length, JSON_MESSAGE);
  record->id = json_text(fields, "licenseId");
  const char *key_id = json_text(fields, "keyId");
  record->is_hosted = json_is(fields, "kind", "hosted");
  bool has_shape = record->is_hosted ? has_hosted_shape(fields) : json_has_shape(fields, shape) && is_id(key_id);
  if (!has_shape || !is_id(record->id) || strlen(json_text(fields, "token")) > TOKEN_CHARS_MAX) {
    records_free(record);
    return NULL;
  }
  if (record->is_hosted) {
    text_format(record->stem, sizeof record->stem, HOSTED_PREFIX "%s", record->id);
  } else {
    text_format(record->stem, sizeof record->stem, RECORD_PREFIX "%s.%s", record->id, key_id);
  }
  return record;
}

bool record_check(struct record *record, struct sources *sources, const struct site *site, size_t directory) {
  record->directory = directory;
  record->is_usable = record->is_hosted;
  if (record->is_hosted) return true;
  struct buffer path = {0};
  BUFFER_JOIN(&path, buffer_text(&site->directories[directory]), SLASH, record->stem, ".lic");
  record->source = path.has_failed ? NULL : sources_check(sources, path.bytes, json_text(&record->fields, "license"));
  buffer_free(&path);
  if (record->source == NULL) return false;
  const struct json *file = record->source->file;
  record->is_usable = json_is(file, "id", record->id) && json_is(file, "vendor", sources->trust->vendor) &&
                      json_list(file, "servers")->count == 0 && record->source->license->files.count == 1;
  return true;
}

bool record_is_of_this_machine(const struct record *record) {
  if (record->is_hosted) return true;
  const char *host_id = json_text(&record->fields, "hostId");
  // The verdict on the license is remembered, which spares each checkout a look at the hardware.
  if (json_is(record->source->file, "hostId", host_id)) return true;
  struct host_facts facts = machine_facts();
  bool matches = host_id_matches(host_id, &facts);
  host_facts_free(&facts);
  return matches;
}

bool record_put_host(struct buffer *body, lic_error *error) {
  char host_id[LIC_HOST_ID_SIZE];
  if (!machine_host_id(host_id, error)) return false;
  struct host_facts facts = machine_facts();
  json_put_text(body, "hostId", host_id);
  json_put_flag(body, "cardsVary", host_facts_cards_vary(&facts));
  host_facts_free(&facts);
  return true;
}

int64_t record_issued_ms(const struct record *record) { return json_whole(&record->fields, "issuedAtMs"); }

int64_t record_expiry_ms(const struct record *record) {
  if (record->is_hosted) return NEVER_MS;
  return record->is_usable ? json_whole_or(&record->fields, "fileEndsAtMs", NEVER_MS) : LONG_AGO_MS;
}

bool record_is_expired(const struct record *record, int64_t wall_ms) { return wall_ms >= record_expiry_ms(record); }

bool record_is_due(const struct record *record, int64_t wall_ms) {
  return record_is_expired(record, wall_ms) || wall_ms >= json_whole(&record->fields, "refreshAtMs");
}

const struct attempt *record_expiry_among(const struct record *record, const struct attempts *attempts,
                                          int64_t wall_ms) {
  for (const struct attempt *one = attempts->first; one != NULL && record_is_expired(record, wall_ms);
       one = one->next) {
    bool is_own = one->kind == ATTEMPT_FILE && one->local != NULL && json_is(one->local->file, "id", record->id);
    if (is_own && record->is_usable && failure_is(&one->error, "EXPIRED")) return one;
  }
  return NULL;
}

const struct attempt *record_lack_among(const struct record *record, const struct attempts *attempts, int64_t wall_ms) {
  if (record_is_expired(record, wall_ms)) return NULL;
  for (const struct attempt *one = attempts->first; one != NULL; one = one->next) {
    bool is_own = one->kind == ATTEMPT_FILE && one->local != NULL && json_is(one->local->file, "id", record->id);
    if (is_own && one->has_result && text_is_among(one->error.code, PURCHASABLE_DENIALS)) return one;
  }
  return NULL;
}

static void write_undated_features(struct buffer *out, const struct record *record) {
  const struct json *features = json_list(record->source->file, "features");
  for (const struct json *one = features->items; one != NULL && one < features->items + features->count; one++) {
    json_write_canonical(out, one, json_member(one, "startsAt"), json_member(one, "expiresAt"));
  }
}

bool record_has_same_features(const struct record *one, const struct record *other) {
  struct buffer ones = {0};
  struct buffer others = {0};
  write_undated_features(&ones, one);
  write_undated_features(&others, other);
  bool is_same = text_equal(buffer_text(&ones), buffer_text(&others));
  buffer_free(&ones);
  buffer_free(&others);
  return is_same;
}

static bool outranks(const struct record *one, const struct record *other) {
  if (one->is_usable != other->is_usable) return one->is_usable;
  return record_issued_ms(one) > record_issued_ms(other);
}

void records_add(struct record **first, struct record *record) {
  struct record **at = first;
  while (*at != NULL && strcmp((*at)->id, record->id) < 0) at = &(*at)->next;
  struct record *rival = *at != NULL && text_equal((*at)->id, record->id) ? *at : NULL;
  if (rival != NULL && !outranks(record, rival)) {
    records_free(record);
    return;
  }
  record->next = rival == NULL ? *at : rival->next;
  *at = record;
  if (rival != NULL) rival->next = NULL;
  records_free(rival);
}

const struct record *records_find(const struct record *first, const char *id) {
  while (first != NULL && !text_equal(first->id, id)) first = first->next;
  return first;
}

void records_free(struct record *first) {
  for (struct record *next = NULL; first != NULL; first = next) {
    next = first->next;
    json_free(&first->fields);
    free(first);
  }
}
