#include "license/license.h"

#include <stdlib.h>
#include <string.h>

#include "base/failure.h"
#include "json/shape.h"
#include "json/write.h"
#include "license/known_keys.h"

static const struct field server_shape[] = {{"key", FIELD_NAME, FIELD_REQUIRED, NULL}, {0}};
static const struct field signature_shape[] = {{"value", FIELD_TEXT, FIELD_REQUIRED, NULL}, {0}};
static const struct field signed_shape[] = {{"signature", FIELD_OBJECT, FIELD_REQUIRED, signature_shape}, {0}};

/** The vendor's tools have checked the terms before they signed, so only the structure is checked here. */
static const struct field file_shape[] = {
    {"lic", FIELD_WHOLE, FIELD_REQUIRED, NULL},        {"id", FIELD_TEXT, FIELD_REQUIRED, NULL},
    {"vendor", FIELD_TEXT, FIELD_REQUIRED, NULL},      {"licensee", FIELD_TEXT, FIELD_REQUIRED, NULL},
    {"supersedes", FIELD_TEXTS, FIELD_OPTIONAL, NULL}, {"servers", FIELD_OBJECTS, FIELD_REQUIRED, server_shape},
    {"features", FIELD_OBJECTS, FIELD_REQUIRED, NULL}, {0},
};

static bool parse_files(struct json *files, const char *text) {
  const char *end = text + strlen(text);
  *files = (struct json){.type = JSON_ARRAY, .items = calloc(LICENSE_FILES_MAX, sizeof *files->items)};
  if (files->items == NULL || end - text > LICENSE_BYTES_MAX) return false;
  while (files->count < LICENSE_FILES_MAX) {
    struct json *file = &files->items[files->count++];
    if (!json_parse_next(file, &text, end, JSON_LICENSE)) return false;
    if (!json_has_shape(file, signed_shape)) return false;
    if (text == end) return true;
  }
  return false;
}

static bool is_signed(const struct json *file, const char *vendor_keys) {
  const struct json *signature = json_member(file, "signature");
  struct buffer message = {0};
  json_write_canonical(&message, file, json_member(signature, "value"), NULL);
  char key[KEY_SIZE];
  bool is_valid = false;
  while (!is_valid && text_next_entry(&vendor_keys, KEY_SEPARATORS, key, sizeof key)) {
    is_valid = crypto_verifies(key, &message, json_text(signature, "value"));
  }
  buffer_free(&message);
  return is_valid;
}

static bool hash_file(char hash[HASH_SIZE], const struct json *file) {
  struct buffer text = {0};
  json_write_canonical(&text, file, NULL, NULL);
  bool is_done = !text.has_failed && crypto_hash(hash, text.bytes, text.length);
  buffer_free(&text);
  return is_done;
}

static int compare_lines(const void *one, const void *other) { return memcmp(one, other, HASH_SIZE); }

/** The hash of several files is that of their sorted hashes, each on a line. */
static bool hash_files(char hash[HASH_SIZE], const struct json *files) {
  if (files->count == 1) return hash_file(hash, &files->items[0]);
  char lines[LICENSE_FILES_MAX][HASH_SIZE];
  for (size_t i = 0; i < files->count; i++) {
    if (!hash_file(lines[i], &files->items[i])) return false;
    lines[i][HASH_SIZE - 1] = '\n';
  }
  qsort(lines, files->count, HASH_SIZE, compare_lines);
  return crypto_hash(hash, lines, files->count * HASH_SIZE);
}

static bool names_server(const struct json *file, const char *key) {
  const struct json *servers = json_list(file, "servers");
  for (size_t i = 0; i < servers->count; i++) {
    if (json_is(&servers->items[i], "key", key)) return true;
  }
  return false;
}

/** How many servers of one file the other names too. */
static size_t common_servers(const struct json *one, const struct json *other) {
  const struct json *servers = json_list(one, "servers");
  size_t count = 0;
  for (size_t i = 0; i < servers->count; i++) count += names_server(other, json_text(&servers->items[i], "key"));
  return count;
}

/** Refuses what servers would not load together. A file that is there twice would double its seats. */
static bool belong_together(const struct json *one, const struct json *other) {
  size_t common = common_servers(one, other);
  return !json_is(one, "id", json_text(other, "id")) && json_is(one, "vendor", json_text(other, "vendor")) &&
         common == json_list(one, "servers")->count && common == json_list(other, "servers")->count;
}

static bool check_files(const struct json *files, const char *vendor_keys, lic_error *error) {
  for (size_t i = 0; i < files->count; i++) {
    if (!is_signed(&files->items[i], vendor_keys)) {
      if (!crypto_check_offered(vendor_keys, error)) return false;
      return fail(error, "LICENSE_SIGNATURE", "its license is not signed by this product's vendor");
    }
    if (!json_has_shape(&files->items[i], file_shape)) {
      return fail(error, "LICENSE_INVALID", "its license is missing or malformed");
    }
    if (json_number(&files->items[i], "lic") != 1 || !known_keys_cover(&files->items[i])) {
      return fail(error, "LICENSE_INVALID", "its license has terms that this product is too old for");
    }
    for (size_t j = 0; j < i; j++) {
      if (belong_together(&files->items[i], &files->items[j])) continue;
      return fail(error, "LICENSE_SET", "its license files repeat an id, or differ in their vendor or servers");
    }
  }
  return true;
}

static bool read_license(struct license *license, const char *text, const char *vendor_keys, lic_error *error) {
  if (!parse_files(&license->files, text)) return fail(error, "LICENSE_INVALID", "its license is missing or malformed");
  if (!check_files(&license->files, vendor_keys, error)) return false;
  if (!entitlements_read(&license->entitlements, &license->files)) {
    return fail(error, "LICENSE_SET", "the features of its license files don't add up");
  }
  return hash_files(license->hash, &license->files) || fail_without_memory(error);
}

struct license *license_verify(const char *text, const char *vendor_keys, lic_error *error) {
  struct license *license = calloc(1, sizeof *license);
  if (license == NULL) {
    fail_without_memory(error);
    return NULL;
  }
  if (read_license(license, text, vendor_keys, error)) return license;
  license_free(license);
  return NULL;
}

void license_free(struct license *license) {
  if (license == NULL) return;
  entitlements_free(&license->entitlements);
  json_free(&license->files);
  free(license);
}

bool license_names_server(const struct license *license, const char *key) {
  return names_server(&license->files.items[0], key);
}

bool license_succeeds(const struct license *license, const struct license *earlier) {
  for (size_t i = 0; i < earlier->files.count; i++) {
    const struct json *file = &earlier->files.items[i];
    if (is_active_file(&earlier->files, file) && !is_active_file(&license->files, file)) return true;
  }
  return common_servers(&license->files.items[0], &earlier->files.items[0]) > 0;
}

bool license_has_id(const struct license *license, const char *id) {
  for (size_t i = 0; i < license->files.count; i++) {
    const struct json *file = &license->files.items[i];
    if (json_is(file, "id", id) && is_active_file(&license->files, file)) return true;
  }
  return false;
}
