#include "activation/record_files.h"

#include <errno.h>
#include <string.h>

#include "activation/hosted_record.h"
#include "activation/service.h"
#include "base/failure.h"
#include "system/files.h"

enum { RECORDS_MAX = 256 };

static struct record_path path_in(const struct site *site, size_t directory, const char *stem, const char *ending) {
  struct record_path path = {""};
  const char *parts[] = {buffer_text(&site->directories[directory]), SLASH, stem, ending};
  for (size_t i = 0, length = 0; parts[0][0] != '\0' && i < sizeof parts / sizeof *parts; i++) {
    if (length + strlen(parts[i]) >= sizeof path.text) return (struct record_path){""};
    memcpy(path.text + length, parts[i], strlen(parts[i]) + 1);
    length += strlen(parts[i]);
  }
  return path;
}

static int list_names(const struct site *site, size_t directory, struct buffer *names) {
  return site->directories[directory].length == 0 ? 0 : file_list(site->directories[directory].bytes, names);
}

static bool has_stem(const char *name, const char *stem) {
  return text_starts_with(name, stem) && strrchr(name, '.') == name + strlen(stem);
}

void record_files_read(struct record **first, struct sources *sources, const struct site *site, size_t directory,
                       const char *prefix) {
  struct buffer names = {0};
  list_names(site, directory, &names);
  for (size_t at = 0, count = 0; at < names.length && count < RECORDS_MAX; at += strlen(names.bytes + at) + 1) {
    const char *name = names.bytes + at;
    if (!text_starts_with(name, prefix) || !text_equal(strrchr(name, '.'), ".json")) continue;
    count++;
    struct buffer text = {0};
    bool is_read = file_read(path_in(site, directory, name, "").text, RECORD_BYTES_MAX, &text) == 0;
    struct record *record = is_read ? record_parse(&text) : NULL;
    buffer_free(&text);
    // A copy under another name would outlast its deactivation.
    if (record != NULL && has_stem(name, record->stem) && record_check(record, sources, site, directory) &&
        record_is_of_this_machine(record)) {
      records_add(first, record);
    } else {
      records_free(record);
    }
  }
  buffer_free(&names);
}

static int write_file(const struct site *site, size_t directory, const char *path, const struct buffer *content,
                      bool is_private) {
  char random[ID_SIZE];
  crypto_random_id(random, sizeof random);
  struct record_path draft = path_in(site, directory, ".activated.draft.", random);
#ifndef _WIN32
  // Under `sudo -E`, root's file would replace one that the user can read.
  if (is_private && file_would_lock_out(draft.text)) return EPERM;
  if (draft.text[0] == '\0') return ENAMETOOLONG;
#endif
  enum directory_use use = directory == OF_USER ? DIRECTORY_OF_USER : DIRECTORY_OF_MACHINE;
  int cause = file_make_directory(site->directories[directory].bytes, use);
  if (cause != 0) return cause;
  return is_private ? file_replace(path, draft.text, content) : file_publish(path, draft.text, content);
}

static void add_cause(struct buffer *causes, const char *path, int cause) {
  if (cause != 0) BUFFER_JOIN(causes, " ", path, ": ", system_describe(cause).text, ".");
}

bool record_files_save(const struct site *site, const struct record *record, const struct buffer *text,
                       struct buffer *causes) {
  size_t directory = record->directory;
  if (site->directories[directory].length == 0) return false;
  struct record_path path = path_in(site, directory, record->stem, ".json");
  int cause = write_file(site, directory, path.text, text, directory == OF_USER);
  if (cause == 0 && !record->is_hosted) {
    const struct buffer license = {.bytes = record->source->text, .length = strlen(record->source->text)};
    path = path_in(site, directory, record->stem, ".lic");
    cause = write_file(site, directory, path.text, &license, false);
  }
  add_cause(causes, site->directories[directory].bytes, cause);
  return cause == 0;
}

/** The attempts of a hosted record are named like those of a desktop's. */
static bool is_file_of_hosted(const char *name, const struct record *record) {
  char start[NAME_SIZE];
  text_format(start, sizeof start, RECORD_PREFIX "%s.", record->id);
  if (text_starts_with(name, start)) return text_equal(strchr(name + strlen(start), '.'), ".attempt");
  return has_stem(name, record->stem) && text_equal(strrchr(name, '.'), ".json");
}

/** The file may be under another vendor key. Those of the id `a.b` don't belong to the id `a`. */
static bool is_file_of(const char *name, const struct record *record) {
  if (record->is_hosted) return is_file_of_hosted(name, record);
  size_t length = strlen(RECORD_PREFIX) + strlen(record->id) + 1;
  if (strncmp(name, record->stem, length) != 0) return false;
  const char *ending = has_stem(name, record->stem) ? strrchr(name, '.') : strchr(name + length, '.');
  // Version 0.5.0 writes the file `.paused`.
  return text_is_among(ending, ".json .lic .attempt") || text_equal(name + length, "paused");
}

bool record_files_check_removal(const struct site *site, const struct record *record, lic_error *error) {
  struct buffer causes = {0};
  for (size_t directory = 0; directory < DIRECTORY_COUNT; directory++) {
    struct buffer names = {0};
    list_names(site, directory, &names);
    for (size_t at = 0; at < names.length; at += strlen(names.bytes + at) + 1) {
      const char *name = names.bytes + at;
      if (!is_file_of(name, record) || !text_equal(strrchr(name, '.'), ".json")) continue;
      struct record_path path = path_in(site, directory, name, "");
      add_cause(&causes, path.text, file_check_removal(path.text));
    }
    buffer_free(&names);
  }
  bool is_removable = (causes.length == 0 && !causes.has_failed) ||
                      fail(error, "STORE_FAILED",
                           "The current user can't remove the activation's files, so nothing was released. Ask an "
                           "administrator to deactivate this machine.%s",
                           buffer_text(&causes));
  buffer_free(&causes);
  return is_removable;
}

void record_files_remove(const struct site *site, const struct record *record, struct buffer *causes) {
  for (size_t directory = 0; directory < DIRECTORY_COUNT; directory++) {
    struct buffer names = {0};
    int cause = list_names(site, directory, &names);
    if (directory == record->directory && !file_is_missing(cause))
      add_cause(causes, site->directories[directory].bytes, cause);
    for (size_t at = 0; at < names.length; at += strlen(names.bytes + at) + 1) {
      if (!is_file_of(names.bytes + at, record)) continue;
      struct record_path path = path_in(site, directory, names.bytes + at, "");
      add_cause(causes, path.text, file_remove(path.text));
    }
    buffer_free(&names);
  }
}

struct record_path record_files_attempt_path(const struct site *site, const struct record *record, const char *key_id) {
  char stem[NAME_SIZE];
  text_format(stem, sizeof stem, RECORD_PREFIX "%s.%s", record->id, key_id);
  return path_in(site, OF_USER, stem, ".attempt");
}

bool record_files_write_attempt(const struct site *site, const char *path, const struct buffer *text) {
  return path[0] != '\0' && write_file(site, OF_USER, path, text, false) == 0;
}
