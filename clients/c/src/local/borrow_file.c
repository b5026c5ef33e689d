#include "local/borrow_file.h"

#include "base/failure.h"
#include "json/write.h"
#include "license/crypto.h"
#include "system/files.h"
#include "system/system.h"

enum {
  /** The largest licenses fit, with two levels of escapes. */
  FILE_BYTES_MAX = 16 * 1024 * 1024,
};

static bool fail_on_file(lic_error *error, const char *path, const char *action, int cause) {
  return fail(error, "SYSTEM", "The borrow in %s can't be %s: %s.", path, action, system_describe(cause).text);
}

char *borrow_file_path(const char *given, lic_error *error) {
  if (given == NULL || given[0] == '\0') {
    fail_argument(error, "borrow_file", "must be the path of a file");
    return NULL;
  }
  struct buffer path = {0};
  int cause = file_absolute_path(given, &path);
  if (cause == 0) return buffer_take(&path);
  buffer_free(&path);
  fail_on_file(error, given, "found", cause);
  return NULL;
}

/** BORROW_NONE if the content is damaged. */
static struct borrow_record record_of(const struct json *content) {
  int64_t mark_ms = json_whole_or(content, "markMs", -1);
  const char *token = mark_ms >= 0 ? json_text_or(content, "token", NULL) : NULL;
  const char *disabled = mark_ms >= 0 ? json_text_or(content, "disabled", NULL) : NULL;
  const char *pending = json_text_or(content, "pending", NULL);
  const char *returning = json_text_or(content, "returning", NULL);
  if (token != NULL) return (struct borrow_record){BORROW_USABLE, NULL, token, mark_ms};
  if (pending != NULL) return (struct borrow_record){BORROW_PENDING, pending, NULL, 0};
  return (struct borrow_record){returning == NULL ? BORROW_NONE : BORROW_RETURNING, returning, disabled, mark_ms};
}

bool borrow_file_load(struct borrow_file *file, const char *path, lic_error *error) {
  *file = (struct borrow_file){0};
  struct buffer text = {0};
  int cause = file_read(path, FILE_BYTES_MAX, &text);
  if (cause == 0) json_parse(&file->content, buffer_text(&text), text.length, JSON_MESSAGE);
  // Products make empty temporary files.
  bool is_empty = text.length == 0;
  buffer_free(&text);
  if (cause != 0) return file_is_missing(cause) || fail_on_file(error, path, "read", cause);
  file->record = record_of(&file->content);
  if (file->record.stage != BORROW_NONE || is_empty) return true;
  return borrow_file_fail_damaged(path, error);
}

bool borrow_file_fail_damaged(const char *path, lic_error *error) {
  return fail(error, "BORROW_INVALID",
              "The borrow in %s is damaged or from another vendor, and its seats may still be in use. Have an "
              "administrator run `lic return ID`. Then delete the file and borrow again.",
              path);
}

bool borrow_file_load_usable(struct borrow_file *file, const char *path, lic_error *error) {
  static const char *const states[] = {
      [BORROW_NONE] = "There is no borrow",
      [BORROW_PENDING] = "There was no response to the last request for the borrow",
      [BORROW_RETURNING] = "A return has begun for the borrow",
  };
  if (!borrow_file_load(file, path, error)) return false;
  if (file->record.stage == BORROW_USABLE) return true;
  return fail(error, "BORROW_UNKNOWN", "%s in %s. Borrow while a license server is reachable.",
              states[file->record.stage], path);
}

void borrow_file_free(struct borrow_file *file) { json_free(&file->content); }

static void write_record(struct buffer *out, const struct borrow_record *record) {
  bool is_usable = record->stage == BORROW_USABLE;
  json_open(out, NULL, '{');
  if (!is_usable) json_put_text(out, record->stage == BORROW_PENDING ? "pending" : "returning", record->id);
  if (record->token != NULL) {
    json_put_text(out, is_usable ? "token" : "disabled", record->token);
    json_put_whole(out, "markMs", lesser(record->mark_ms, JSON_WHOLE_MAX));
  }
  json_close(out, '}');
}

static bool replace_file(const char *path, const struct borrow_record *record, lic_error *error) {
  char suffix[ID_SIZE];
  struct buffer draft = {0};
  struct buffer content = {0};
  crypto_random_id(suffix, sizeof suffix);
  buffer_add_text(&draft, path);
  buffer_add_text(&draft, ".draft.");
  buffer_add_text(&draft, suffix);
  write_record(&content, record);
  bool has_memory = !draft.has_failed && !content.has_failed;
  int cause = has_memory ? file_replace(path, buffer_text(&draft), &content) : 0;
  buffer_free(&draft);
  buffer_free(&content);
  if (!has_memory) return fail_without_memory(error);
  return cause == 0 || fail_on_file(error, path, "written", cause);
}

bool borrow_file_save(const char *path, const struct borrow_record *record, lic_error *error) {
  if (record->stage != BORROW_NONE) return replace_file(path, record, error);
  int cause = file_remove(path);
  return cause == 0 || fail_on_file(error, path, "removed", cause);
}

bool borrow_file_move(const char *from, const char *to, lic_error *error) {
  int cause = file_rename(from, to);
  return cause == 0 || fail_on_file(error, from, "renamed", cause);
}
