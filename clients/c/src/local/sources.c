#include "local/sources.h"
#include <string.h>
#include "base/failure.h"
#include "system/files.h"
#include "system/machine.h"
#include "system/system.h"

enum { FILE_BYTES_MAX = 1250000, DIRECTORY_FILES_MAX = 256, RANK_MAX = 9 };

#define SUPPORTED_TERMS "name version count suite partOf startsAt expiresAt days graceDays supportedUntil vendorData"

struct reader {
  struct local_source **first;
  struct address_list *servers;
  const lic_options *options;
  const struct trust *trust;
  bool lacks_memory;
};

const char *source_kind(const struct local_source *source) {
  if (source == NULL) return "server";
  return source->path == NULL ? "trial" : "file";
}

const char *source_name(const struct local_source *source) {
  return source == NULL || source->path == NULL ? source_kind(source) : source->path;
}

static void remove_source(struct local_source **at) {
  struct local_source *source = *at;
  *at = source->next;
  license_free(source->license);
  buffer_free(&source->store_path);
  free(source->path);
  free(source);
}

void sources_free(struct local_source *first) {
  while (first != NULL) remove_source(&first);
}

/** NULL if there is no memory. */
static struct local_source *append(struct reader *reader, const char *path, const lic_error *failure) {
  struct local_source **end = reader->first;
  while (*end != NULL) end = &(*end)->next;
  struct local_source *source = *end = malloc(sizeof *source);
  if (source != NULL) {
    *source = (struct local_source){
        .path = path == NULL ? NULL : text_duplicate(path), .failure = *failure, .due_ms = NEVER_MS};
  }
  if (source == NULL || (path != NULL && source->path == NULL)) reader->lacks_memory = true;
  return source;
}

static bool add_servers(struct address_list *list, const struct json *servers, lic_error *error) {
  bool has_address = false;
  for (int rank = 1; rank <= RANK_MAX; rank++) {
    for (size_t i = 0; i < servers->count; i++) {
      const struct json *server = &servers->items[i];
      struct address address;
      if (json_whole(server, "rank") != rank || address_parse(&address, json_text(server, "address")) != ADDRESS_TLS)
        continue;
      size_t at = 0;
      while (at < list->count && !address_equal(&list->addresses[at], &address)) at++;
      if (at == list->count && at < ADDRESSES_MAX) list->addresses[list->count++] = address;
      has_address = true;
    }
  }
  return has_address ||
         fail(error, "ADDRESS_INVALID", "This product connects only with TLS, and the license has no tls:// address.");
}

static bool check_terms(const struct json *features, lic_error *error) {
  for (size_t i = 0; i < features->count; i++) {
    const struct json *feature = &features->items[i];
    for (size_t j = 0; j < feature->count; j++) {
      if (text_is_among(feature->items[j].key, SUPPORTED_TERMS)) continue;
      return fail(error, "LICENSE_TERM_UNSUPPORTED",
                  "\"%s\" has the term \"%s\", for which this product needs license servers.",
                  json_text(feature, "name"), feature->items[j].key);
    }
  }
  return true;
}

static bool check_host(const struct json *file, lic_error *error) {
  if (json_member(file, "hostId") == NULL) return true;
  struct host_facts facts = machine_facts();
  char own[LIC_HOST_ID_SIZE];
  host_id_of(own, &facts);
  bool matches = host_id_matches(json_text(file, "hostId"), &facts);
  host_facts_free(&facts);
  return matches || fail(error, "HOST_ID_MISMATCH", "The license is for another machine. This machine's host id is %s.",
                         own[0] == '\0' ? "unknown" : own);
}

static bool admit(const struct reader *reader, const struct json *file, bool is_trial, lic_error *error) {
  const struct json *servers = json_list(file, "servers");
  if (servers->count > 0) {
    return is_trial ? fail(error, "LICENSE_NEEDS_SERVERS", "The trial must be a license without servers.")
                    : add_servers(reader->servers, servers, error);
  }
  if (!is_trial && !reader->options->local_licenses) {
    return fail(error, "LOCAL_LICENSES_DISABLED", "This product accepts only licenses with servers.");
  }
  return check_terms(json_list(file, "features"), error) && check_host(file, error);
}

static int64_t issued_ms(const struct json *file) { return date_start_ms(json_text(file, "issuedAt")); }

/** Removes an earlier issue of the license. Returns false if another issue stays. */
static bool replace_earlier(const struct reader *reader, const struct json *file) {
  for (struct local_source **at = reader->first; *at != NULL; at = &(*at)->next) {
    const struct json *other = (*at)->file;
    if (!json_is(other, "id", json_text(file, "id")) || !json_is(other, "vendor", json_text(file, "vendor"))) continue;
    if (issued_ms(other) >= issued_ms(file)) return false;
    remove_source(at);
    break;
  }
  return true;
}

/** Adds nothing if there is no place for it. */
static void find_store(struct buffer *path, const char *given, const char *vendor) {
  if (given != NULL && given[0] != '\0') {
    file_absolute_path(given, path);
    return;
  }
  for (int is_for_all = 1; is_for_all >= 0 && path->length == 0; is_for_all--) {
    struct buffer place = {0};
    machine_state_directory(&place, is_for_all);
    bool is_known = place.length > 0;
    BUFFER_JOIN(&place, SLASH, vendor, SLASH, "license-store");
    if (is_known && (!is_for_all || file_exists(buffer_text(&place))) &&
        file_absolute_path(buffer_text(&place), path) == 0) {
      buffer_add_text(path, SLASH "licenses.store");
    }
    buffer_free(&place);
  }
}

static void add_license(struct reader *reader, const char *path, const char *text) {
  lic_error cause;
  lic_error error = {0};
  struct license *license = license_verify(text, reader->trust->vendor_keys, &cause);
  const struct json *file = license == NULL ? NULL : license->files.items;
  struct local_source *source = NULL;
  if (license == NULL || !trust_check_revoked(reader->trust, license, "", &cause)) {
    fail(&error, failure_is(&cause, "LICENSE_SET") ? "LICENSE_INVALID" : cause.code, "%s can't be used: %s.",
         path == NULL ? "The trial" : path, cause.message);
    append(reader, path, &error);
  } else if (!admit(reader, file, path == NULL, &error)) {
    append(reader, path, &error);
  } else if (json_list(file, "servers")->count == 0 && replace_earlier(reader, file)) {
    source = append(reader, path, &error);
  }
  if (source == NULL) {
    license_free(license);
    return;
  }
  source->license = license;
  source->file = file;
  source->time = (struct local_time){.first_use_ms = NEVER_MS, .mark_ms = issued_ms(file), .floor_ms = issued_ms(file)};
  source->written_at_ms = system_now().monotonic_ms;
  crypto_random_id(source->holder, sizeof source->holder);
  find_store(&source->store_path, reader->options->license_store, json_text(file, "vendor"));
  if (source->store_path.has_failed) reader->lacks_memory = true;
}

static void add_text(struct reader *reader, const char *path, const char *text) {
  const char *end = text + strlen(text);
  size_t count = 0;
  do {
    const char *start = text;
    struct json parsed = {0};
    struct buffer one = {0};
    bool is_read = ++count <= LICENSE_FILES_MAX && json_parse_next(&parsed, &text, end, JSON_LICENSE);
    if (is_read) buffer_add(&one, start, (size_t)(text - start));
    add_license(reader, path, buffer_text(&one));
    json_free(&parsed);
    buffer_free(&one);
    if (!is_read) return;
  } while (text < end);
}

static void add_unreadable(struct reader *reader, const char *path, const char *why) {
  lic_error error = {0};
  fail(&error, "LICENSE_UNREADABLE", "No license can be read from %s: %s.", path, why);
  append(reader, path, &error);
}

static void add_file(struct reader *reader, const char *path) {
  struct buffer content = {0};
  int cause = file_read(path, FILE_BYTES_MAX, &content);
  text_decode(&content);
  if (cause == 0) add_text(reader, path, buffer_text(&content));
  if (cause != 0) add_unreadable(reader, path, system_describe(cause).text);
  buffer_free(&content);
}

static int compare_names(const void *one, const void *other) {
  return json_compare_keys(*(const char *const *)one, *(const char *const *)other);
}

static void add_directory(struct reader *reader, const char *directory, const struct buffer *entries) {
  const char *names[DIRECTORY_FILES_MAX + 1];
  size_t count = 0;
  for (size_t at = 0; at < entries->length && count <= DIRECTORY_FILES_MAX; at += strlen(entries->bytes + at) + 1) {
    if (entries->bytes[at] != '.' && is_license_name(entries->bytes + at)) names[count++] = entries->bytes + at;
  }
  if (count == 0 || count > DIRECTORY_FILES_MAX) {
    add_unreadable(reader, directory, "a directory needs 1 to 256 files *.lic");
    return;
  }
  qsort(names, count, sizeof *names, compare_names);
  for (size_t i = 0; i < count; i++) {
    struct buffer path = {0};
    BUFFER_JOIN(&path, directory, directory[strlen(directory) - 1] == SLASH[0] ? "" : SLASH, names[i]);
    add_file(reader, buffer_text(&path));
    buffer_free(&path);
  }
}

static void add_path(struct reader *reader, const char *given) {
  struct buffer path = {0};
  struct buffer entries = {0};
  int cause = file_absolute_path(given, &path);
  if (cause != 0) {
    add_unreadable(reader, given, system_describe(cause).text);
  } else if (file_list(path.bytes, &entries) == 0) {
    add_directory(reader, path.bytes, &entries);
  } else {
    add_file(reader, path.bytes);
  }
  buffer_free(&path);
  buffer_free(&entries);
}

bool sources_open(struct local_source **first, struct setting *setting, const lic_options *options,
                  const struct trust *trust, lic_error *error) {
  struct reader reader = {first, &setting->servers, options, trust, false};
  const struct buffer *paths = &setting->paths;
  if (!setting_has_entry(setting) && !options->offline && options->trial != NULL)
    add_text(&reader, NULL, options->trial);
  for (size_t at = 0; at < paths->length; at += strlen(paths->bytes + at) + 1) add_path(&reader, paths->bytes + at);
  return !reader.lacks_memory || fail_without_memory(error);
}
