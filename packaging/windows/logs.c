// Where output and failures go: the rotated log, the event log, and the file from which `start` learns of a failure.
#include <string.h>

#include "host.h"

enum { LOG_BYTES_MAX = 10 * 1024 * 1024, OLD_LOGS_MAX = 5, FAILURE_EVENT = 1 };

static wchar_t directory[TEXT_MAX], log_path[TEXT_MAX], failure_path[TEXT_MAX];
static SRWLOCK lock = SRWLOCK_INIT;

void locate_logs(const wchar_t *name, const wchar_t *config) {
  FORMAT(directory, L"%.*ls\\logs", directory_chars(config), config);
  FORMAT(log_path, L"%ls\\%ls.log", directory, name);
  FORMAT(failure_path, L"%ls\\%ls.failure", directory, name);
}

/** No file stays open, so an administrator can delete or move any of them, and a failure lasts only as long as its
 * cause. */
static void write_file(const wchar_t *path, DWORD access, DWORD disposition, const char *text, DWORD bytes) {
  CreateDirectoryW(directory, NULL);
  HANDLE file =
      CreateFileW(path, access, FILE_SHARE_READ | FILE_SHARE_WRITE | FILE_SHARE_DELETE, NULL, disposition, 0, NULL);
  if (file == INVALID_HANDLE_VALUE) return;
  WriteFile(file, text, bytes, &bytes, NULL);
  CloseHandle(file);
}

static bool rotate(void) {
  wchar_t from[TEXT_MAX];
  wchar_t to[TEXT_MAX];
  // The current file moves first. If a viewer prevents that, every attempt would otherwise delete an old file.
  FORMAT(to, L"%ls.0", log_path);
  if (!MoveFileExW(log_path, to, MOVEFILE_REPLACE_EXISTING)) return false;
  for (int age = OLD_LOGS_MAX; age > 0; age--) {
    FORMAT(from, L"%ls.%d", log_path, age - 1);
    FORMAT(to, L"%ls.%d", log_path, age);
    MoveFileExW(from, to, MOVEFILE_REPLACE_EXISTING);
  }
  return true;
}

void write_log(const char *lines, DWORD bytes) {
  AcquireSRWLockExclusive(&lock);
  WIN32_FILE_ATTRIBUTE_DATA about;
  ULONGLONG size = bytes;
  if (GetFileAttributesExW(log_path, GetFileExInfoStandard, &about)) size += about.nFileSizeLow;
  bool has_room = size <= LOG_BYTES_MAX || rotate() || size <= 2ULL * LOG_BYTES_MAX;
  if (has_room) write_file(log_path, FILE_APPEND_DATA, OPEN_ALWAYS, lines, bytes);
  ReleaseSRWLockExclusive(&lock);
}

void record_failure(const wchar_t *name, const char *outcome) {
  char text[2 * TEXT_MAX];
  wchar_t wide[2 * TEXT_MAX] = L"";
  snprintf(text, sizeof text, "%s\r\n%s", reason, outcome);
  MultiByteToWideChar(CP_UTF8, 0, text, -1, wide, ARRAYSIZE(wide));
  wchar_t event[3 * TEXT_MAX];
  FORMAT(event, L"%ls\r\nLog: %ls", wide, log_path);
  HANDLE source = RegisterEventSourceW(NULL, name);
  ReportEventW(source, EVENTLOG_ERROR_TYPE, 0, FAILURE_EVENT, NULL, 1, 0, (const wchar_t *[]){event}, NULL);
  DeregisterEventSource(source);
  SYSTEMTIME now;
  GetSystemTime(&now);
  write_log(text,
            snprintf(text, sizeof text, "%d-%02d-%02dT%02d:%02d:%02d.%03dZ lic-service-host: %s\n  %s\n", now.wYear,
                     now.wMonth, now.wDay, now.wHour, now.wMinute, now.wSecond, now.wMilliseconds, reason, outcome));
  write_file(failure_path, GENERIC_WRITE, CREATE_ALWAYS, reason, strlen(reason));
}

/** `start` doesn't delete the file: it runs as an administrator, and the service could replace `logs` with a link. */
static WIN32_FILE_ATTRIBUTE_DATA earlier_failure;

void ignore_earlier_failure(void) { GetFileAttributesExW(failure_path, GetFileExInfoStandard, &earlier_failure); }

bool read_failure(void) {
  WIN32_FILE_ATTRIBUTE_DATA about;
  bool is_new = GetFileAttributesExW(failure_path, GetFileExInfoStandard, &about) &&
                CompareFileTime(&about.ftLastWriteTime, &earlier_failure.ftLastWriteTime) != 0;
  FILE *file = is_new ? _wfopen(failure_path, L"rb") : NULL;
  if (file != NULL) {
    fgets(reason, sizeof reason, file);
    fclose(file);
  }
  return *reason != 0;
}

void clear_failure(void) { DeleteFileW(failure_path); }
