#include <stdlib.h>
#include <windows.h>

#include "system/files.h"
#include "system/wide.h"

/** A virus scanner or an indexer may keep a new file open for a moment. */
enum { BUSY_ATTEMPTS = 100, BUSY_PAUSE_MS = 20 };

static int last_error(void) { return (int)GetLastError(); }

/** Pauses, and returns whether the call that has just failed is worth another attempt. */
static bool waits_for_file(int attempt) {
  DWORD error = GetLastError();
  if (attempt == BUSY_ATTEMPTS || (error != ERROR_SHARING_VIOLATION && error != ERROR_ACCESS_DENIED)) return false;
  Sleep(BUSY_PAUSE_MS);
  return true;
}

/** It locks nothing, so that a reader disturbs no writer, and the draft of a stalled writer can be removed. */
static HANDLE open_file(const wchar_t *path, DWORD access, DWORD creation) {
  DWORD sharing = FILE_SHARE_READ | FILE_SHARE_WRITE | FILE_SHARE_DELETE;
  for (int attempt = 1;; attempt++) {
    HANDLE file = CreateFileW(path, access, sharing, NULL, creation, FILE_ATTRIBUTE_NORMAL, NULL);
    if (file != INVALID_HANDLE_VALUE || GetLastError() != ERROR_SHARING_VIOLATION || !waits_for_file(attempt))
      return file;
  }
}

static int read_all(HANDLE file, size_t bytes_max, struct buffer *content) {
  if (GetFileType(file) != FILE_TYPE_DISK) return ERROR_BAD_FILE_TYPE;
  for (;;) {
    char bytes[4096];
    DWORD length = 0;
    if (!ReadFile(file, bytes, sizeof bytes, &length, NULL)) return last_error();
    if (length == 0) return content->has_failed ? ERROR_NOT_ENOUGH_MEMORY : 0;
    buffer_add(content, bytes, length);
    if (content->length > bytes_max) return ERROR_FILE_TOO_LARGE;
  }
}

int file_read(const char *path, size_t bytes_max, struct buffer *content) {
  wchar_t *wide = wide_from_text(path);
  if (wide == NULL) return ERROR_INVALID_NAME;
  HANDLE file = open_file(wide, GENERIC_READ, OPEN_EXISTING);
  int error = file == INVALID_HANDLE_VALUE ? last_error() : read_all(file, bytes_max, content);
  if (file != INVALID_HANDLE_VALUE) CloseHandle(file);
  free(wide);
  return error;
}

bool file_is_missing(int error_number) {
  return error_number == ERROR_FILE_NOT_FOUND || error_number == ERROR_PATH_NOT_FOUND;
}

bool file_exists(const char *path) {
  wchar_t *wide = wide_from_text(path);
  bool exists = wide != NULL && GetFileAttributesW(wide) != INVALID_FILE_ATTRIBUTES;
  free(wide);
  return exists;
}

/** A failure shows when the file is made. */
static void make_directories_of(wchar_t *path) {
  for (wchar_t *slash = wcschr(path, L'\\'); slash != NULL; slash = wcschr(slash + 1, L'\\')) {
    *slash = 0;
    CreateDirectoryW(path, NULL);
    *slash = L'\\';
  }
}

static int write_file(DWORD creation, const wchar_t *path, const struct buffer *content) {
  HANDLE file = open_file(path, GENERIC_WRITE, creation);
  if (file == INVALID_HANDLE_VALUE) return last_error();
  DWORD length = 0;
  bool is_written =
      WriteFile(file, buffer_text(content), (DWORD)content->length, &length, NULL) && FlushFileBuffers(file);
  int error = is_written ? 0 : last_error();
  CloseHandle(file);
  return error;
}

static int replace(DWORD creation, wchar_t *path, const wchar_t *draft, const struct buffer *content) {
  make_directories_of(path);
  int error = write_file(creation, draft, content);
  for (int attempt = 1; error == 0 && !MoveFileExW(draft, path, MOVEFILE_REPLACE_EXISTING | MOVEFILE_WRITE_THROUGH);
       attempt++) {
    if (!waits_for_file(attempt)) error = last_error();
  }
  if (error != 0) DeleteFileW(draft);
  return error;
}

static int replace_with(DWORD creation, const char *path, const char *draft, const struct buffer *content) {
  wchar_t *wide_path = wide_from_text(path);
  wchar_t *wide_draft = wide_from_text(draft);
  int error =
      wide_path == NULL || wide_draft == NULL ? ERROR_INVALID_NAME : replace(creation, wide_path, wide_draft, content);
  free(wide_path);
  free(wide_draft);
  return error;
}

int file_remove(const char *path) {
  wchar_t *wide = wide_from_text(path);
  int error = wide == NULL ? ERROR_INVALID_NAME : 0;
  for (int attempt = 1; error == 0 && !DeleteFileW(wide); attempt++) {
    if (!waits_for_file(attempt)) error = last_error();
  }
  free(wide);
  return file_is_missing(error) ? 0 : error;
}

int file_absolute_path(const char *path, struct buffer *absolute) {
  wchar_t *wide = wide_from_text(path);
  wchar_t *full = wide == NULL ? NULL : _wfullpath(NULL, wide, 0);
  int error = full == NULL ? ERROR_INVALID_NAME : 0;
  if (full != NULL) wide_add_to(absolute, full);
  free(full);
  free(wide);
  return absolute->has_failed ? ERROR_NOT_ENOUGH_MEMORY : error;
}

int file_replace(const char *path, const char *draft, const struct buffer *content) {
  return replace_with(CREATE_NEW, path, draft, content);
}

int file_commit_draft(const char *path, const char *draft, const struct buffer *content) {
  return replace_with(OPEN_EXISTING, path, draft, content);
}

int file_create_draft(const char *draft) {
  wchar_t *wide = wide_from_text(draft);
  if (wide == NULL) return ERROR_INVALID_NAME;
  make_directories_of(wide);
  int error = write_file(CREATE_NEW, wide, &(struct buffer){0});
  free(wide);
  return error;
}

int file_list(const char *path, struct buffer *names) {
  struct buffer pattern = {0};
  BUFFER_JOIN(&pattern, path, "\\*");
  wchar_t *wide = wide_from_text(buffer_text(&pattern));
  buffer_free(&pattern);
  if (wide == NULL) return ERROR_INVALID_NAME;
  WIN32_FIND_DATAW entry;
  HANDLE search = FindFirstFileW(wide, &entry);
  for (bool has_entry = search != INVALID_HANDLE_VALUE; has_entry; has_entry = FindNextFileW(search, &entry)) {
    wide_add_to(names, entry.cFileName);
    buffer_add_char(names, '\0');
  }
  int error = names->has_failed ? ERROR_NOT_ENOUGH_MEMORY : last_error();
  if (search != INVALID_HANDLE_VALUE) FindClose(search);
  free(wide);
  return error == ERROR_NO_MORE_FILES ? 0 : error;
}

void file_append(const char *path, const struct buffer *content) {
  wchar_t *wide = path == NULL ? NULL : wide_from_text(path);
  if (path != NULL && wide == NULL) return;
  HANDLE file = path == NULL ? GetStdHandle(STD_ERROR_HANDLE) : open_file(wide, FILE_APPEND_DATA, OPEN_ALWAYS);
  free(wide);
  if (file == INVALID_HANDLE_VALUE) return;
  DWORD length = 0;
  WriteFile(file, content->bytes, (DWORD)content->length, &length, NULL);
  if (path != NULL) CloseHandle(file);
}
