// The command line of lic-service-host.exe, which README.md describes.
#include <fcntl.h>
#include <io.h>

#include "host.h"

wchar_t host_path[PATH_CHARS_MAX];
char reason[TEXT_MAX];

/** A name is also a file name, a registry key and an unquoted argument. */
static bool is_name(const wchar_t *text) { return *text != 0 && wcslen(text) <= 256 && !wcspbrk(text, L" \t\"/\\:"); }

static bool is_config(const wchar_t *text) {
  const wchar_t *file = wcsrchr(text, L'\\');
  if (file == NULL || file[1] == 0 || wcslen(text) >= PATH_CHARS_MAX || wcschr(text, L'"')) return false;
  return wcsncmp(text + 1, L":\\", 2) == 0 || wcsncmp(text, L"\\\\", 2) == 0;
}

static DWORD dispatch(int count, wchar_t **args) {
#define IS(command, operands) (count == (operands) + 2 && wcscmp(args[1], command) == 0)
  if (IS(L"run", 2) && is_name(args[2]) && is_config(args[3])) return run_service(args[2], args[3]);
  if (IS(L"install", 2) && is_name(args[2]) && is_config(args[3])) return install_service(args[2], args[3]);
  if (IS(L"uninstall", 1) && is_name(args[2])) return uninstall_service(args[2]);
  if (IS(L"start", 1) && is_name(args[2])) return start_service(args[2]);
  if (IS(L"stop", 1) && is_name(args[2])) return stop_service(args[2]);
  if (IS(L"query", 1) && is_name(args[2])) return print_service(args[2]);
  if (IS(L"security", 1)) return print_security(args[2]);
  if (IS(L"protect", 2)) return protect(args[2], args[3]);
  if (IS(L"elevated", 0)) return print_elevation();
  snprintf(reason, sizeof reason, "Invalid arguments. To manage the service, use `lic service`.");
  return ERROR_INVALID_PARAMETER;
}

int wmain(int count, wchar_t **args) {
  _setmode(_fileno(stdout), _O_BINARY);
  _setmode(_fileno(stderr), _O_BINARY);
  bool has_path = GetModuleFileNameW(NULL, host_path, PATH_CHARS_MAX) < PATH_CHARS_MAX;
  DWORD error = has_path ? dispatch(count, args) : ERROR_FILENAME_EXCED_RANGE;
  if (error == NO_ERROR) return 0;
  DWORD flags = FORMAT_MESSAGE_FROM_SYSTEM | FORMAT_MESSAGE_IGNORE_INSERTS | FORMAT_MESSAGE_MAX_WIDTH_MASK;
  if (*reason == 0)
    FormatMessageA(flags, NULL, error, MAKELANGID(LANG_ENGLISH, SUBLANG_ENGLISH_US), reason, TEXT_MAX, NULL);
  // A Windows in another language may lack the English text.
  fprintf(stderr, "%lu %s\n", error, *reason == 0 ? "Windows reported this error number." : reason);
  return 1;
}
