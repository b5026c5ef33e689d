// Saves licenses in a license directory (docs/reference/local-licenses.md, The license directories).
#include <string.h>

#include "api/perform.h"
#include "base/failure.h"
#include "client/client.h"
#include "local/license_files.h"
#include "system/files.h"

struct installation {
  const void *text;
  size_t length;
  /** May be NULL. */
  char *path;
  /** Not the client's, which keep what they have seen. */
  struct sources sources;
};

static bool check_expiry(const struct json *features, lic_error *error) {
  int64_t now_ms = system_now().wall_ms;
  int64_t end_ms = 0;
  for (size_t i = 0; i < features->count; i++) {
    const struct json *pool = &features->items[i];
    if (json_member(pool, "partOf") == NULL) end_ms = greater(end_ms, local_end_ms(pool, now_ms));
  }
  if (now_ms < end_ms) return true;
  fail(error, "EXPIRED", "The license was valid until %s, and this machine's date is %s.", date_format_end(end_ms).text,
       date_format_day(now_ms).text);
  error->status = LIC_DENIED;
  return false;
}

static bool check_license(const struct attempt *license, const char *vendor, lic_error *error) {
  *error = license->error;
  if (license->local == NULL) return false;
  const struct json *file = license->local->file;
  if (json_is(file, "vendor", vendor)) return check_expiry(json_list(file, "features"), error);
  return fail(error, "LICENSE_SIGNATURE", "The license is from the vendor %s, and this product is from %s.",
              json_text(file, "vendor"), vendor);
}

static void name_file(struct buffer *path, const char *directory, const char *id) {
  BUFFER_JOIN(path, directory, SLASH "installed-");
  for (; *id != '\0'; id++) {
    char text[sizeof "%XX"] = {*id};
    if (!text_consists_of(text, LETTERS DIGITS "._-")) text_format(text, sizeof text, "%%%02X", (unsigned char)*id);
    buffer_add_text(path, text);
  }
  buffer_add_text(path, ".lic");
}

static bool has_later_edition(struct sources *sources, const char *path, const struct local_source *license) {
  struct attempts saved = {0};
  bool is_found = false;
  license_files_add_path(&saved, sources, path);
  for (const struct attempt *one = saved.first; one != NULL; one = one->next) {
    if (one->local != NULL && source_issued_ms(one->local) > source_issued_ms(license)) is_found = true;
  }
  attempts_free(&saved);
  return is_found;
}

/** Adds the reason for a failure to `causes`. */
static bool save_in(struct installation *work, const struct local_source *license, const char *directory,
                    enum directory_use use, struct buffer *causes) {
  char random[ID_SIZE];
  struct buffer path = {0};
  struct buffer draft = {0};
  struct buffer content = {0};
  crypto_random_id(random, sizeof random);
  name_file(&path, directory, json_text(license->file, "id"));
  BUFFER_JOIN(&draft, directory, SLASH ".installed.draft.", random);
  BUFFER_JOIN(&content, license->text, "\n");
  bool has_memory = !path.has_failed && !draft.has_failed && !content.has_failed;
  int cause = 0;
  if (has_memory && !has_later_edition(&work->sources, path.bytes, license)) {
    cause = file_make_directory(directory, use);
    if (cause == 0) cause = file_publish(path.bytes, draft.bytes, &content);
  }
  bool is_saved = has_memory && cause == 0;
  if (!is_saved) {
    BUFFER_JOIN(causes, " ", directory, ": ", has_memory ? system_describe(cause).text : "not enough memory", ".");
  } else if (work->path != NULL && work->path[0] == '\0') {
    text_copy(work->path, LIC_PATH_SIZE, path.bytes);
  }
  buffer_free(&path);
  buffer_free(&draft);
  buffer_free(&content);
  return is_saved;
}

static bool save(struct installation *work, const struct local_source *license, const struct site *site,
                 lic_error *error) {
  struct buffer causes = {0};
  bool is_saved = false;
  for (size_t i = 0; !is_saved && i < DIRECTORY_COUNT; i++) {
    enum directory_use use = i == OF_USER ? DIRECTORY_OF_USER : DIRECTORY_OF_MACHINE;
    is_saved = site->directories[i].length > 0 && save_in(work, license, site->directories[i].bytes, use, &causes);
  }
  if (!is_saved) fail(error, "STORE_FAILED", "The license can't be saved.%s", buffer_text(&causes));
  buffer_free(&causes);
  return is_saved;
}

static bool check_call(const lic_client *client, const struct installation *work, lic_error *error) {
  if (!client->sources.accepts_local) {
    return fail(error, "LOCAL_LICENSES_DISABLED",
                "This product has no license directory, so it cannot install a license.");
  }
  if (!site_check_vendor(client->trust.vendor, error)) return false;
  if (work->text == NULL && work->length > 0) return fail_argument(error, "text", "must not be NULL");
  return work->length <= LICENSE_FILE_BYTES_MAX ||
         fail(error, "LICENSE_UNREADABLE", "The text has more than %d bytes.", LICENSE_FILE_BYTES_MAX);
}

static bool install(lic_client *client, void *argument, lic_error *error) {
  struct installation *work = argument;
  if (!check_call(client, work, error)) return false;
  struct buffer text = {0};
  struct attempts licenses = {0};
  buffer_add(&text, work->text, work->length);
  text_decode(&text);
  sources_init(&work->sources, &client->trust, true);
  license_files_add_text(&licenses, &work->sources, "The text", buffer_text(&text));
  bool is_done = (!text.has_failed && !licenses.lacks_memory) || fail_without_memory(error);
  for (const struct attempt *one = licenses.first; is_done && one != NULL; one = one->next) {
    is_done = check_license(one, client->trust.vendor, error);
  }
  for (const struct attempt *one = licenses.first; is_done && one != NULL; one = one->next) {
    is_done = save(work, one->local, &client->site, error);
  }
  attempts_free(&licenses);
  sources_free(&work->sources);
  buffer_free(&text);
  return is_done;
}

lic_status lic_install(lic_client *client, const void *text, size_t length, char *path, lic_error *error) {
  if (path != NULL) path[0] = '\0';
  return client_perform(client, install, &(struct installation){.text = text, .length = length, .path = path}, error);
}
