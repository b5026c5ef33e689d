#include "local/license_files.h"
#include <stdlib.h>
#include <string.h>
#include "base/failure.h"
#include "license/license_text.h"
#include "local/setting.h"
#include "system/files.h"

enum { DIRECTORY_FILES_MAX = 256 };

static void take_verdict(struct attempt *attempt, const struct local_source *source) {
  if (source == NULL) {
    fail_without_memory(&attempt->error);
  } else if (source->file == NULL) {
    attempt->error = source->failure;
    attempt->is_foreign = source->is_foreign;
  } else {
    attempt->local = source;
  }
}

void license_files_add_text(struct attempts *attempts, struct sources *sources, const char *path, const char *text) {
  struct license_finder finder = {.text = text};
  struct buffer one = {0};
  lic_error cause;
  while (license_text_next(&finder, &one, &cause)) {
    struct attempt *attempt = path == NULL ? attempts_add(attempts, ATTEMPT_TRIAL, "trial", NULL)
                                           : attempts_add(attempts, ATTEMPT_FILE, path, NULL);
    if (attempt == NULL) continue;
    if (cause.status == LIC_OK) {
      take_verdict(attempt, sources_check(sources, path, buffer_text(&one)));
    } else {
      source_fail(path, &cause, &attempt->error);
    }
  }
}

static void add_unreadable(struct attempts *attempts, const char *path, const char *why) {
  struct attempt *attempt = attempts_add(attempts, ATTEMPT_FILE, path, NULL);
  if (attempt != NULL) fail(&attempt->error, "LICENSE_UNREADABLE", "Cannot read a license from %s: %s.", path, why);
}

static void add_file(struct attempts *attempts, struct sources *sources, const char *path) {
  struct buffer content = {0};
  int cause = file_read(path, LICENSE_FILE_BYTES_MAX, &content);
  text_decode(&content);
  if (cause == 0) license_files_add_text(attempts, sources, path, buffer_text(&content));
  if (cause != 0) add_unreadable(attempts, path, system_describe(cause).text);
  buffer_free(&content);
}

static int compare_names(const void *one, const void *other) {
  return json_compare_keys(*(const char *const *)one, *(const char *const *)other);
}

/** Returns false if the path is no directory that can be listed. */
static bool add_directory(struct attempts *attempts, struct sources *sources, const char *directory, size_t count_min) {
  const char *names[DIRECTORY_FILES_MAX + 1];
  size_t count = 0;
  struct buffer entries = {0};
  bool is_listed = file_list(directory, &entries) == 0;
  for (size_t at = 0; at < entries.length && count <= DIRECTORY_FILES_MAX; at += strlen(entries.bytes + at) + 1) {
    if (entries.bytes[at] != '.' && is_license_name(entries.bytes + at)) names[count++] = entries.bytes + at;
  }
  if (is_listed && (count < count_min || count > DIRECTORY_FILES_MAX)) {
    add_unreadable(attempts, directory, "a directory needs 1 to 256 files *.lic");
  } else if (is_listed) {
    qsort(names, count, sizeof *names, compare_names);
    for (size_t i = 0; i < count; i++) {
      struct buffer path = {0};
      buffer_add_text(&path, directory);
      path_join(&path, names[i]);
      add_file(attempts, sources, buffer_text(&path));
      buffer_free(&path);
    }
  }
  buffer_free(&entries);
  return is_listed;
}

void license_files_add_path(struct attempts *attempts, struct sources *sources, const char *path) {
  if (!add_directory(attempts, sources, path, 1)) add_file(attempts, sources, path);
}

void license_files_add_optional(struct attempts *attempts, struct sources *sources, const char *directory) {
  add_directory(attempts, sources, directory, 0);
}
