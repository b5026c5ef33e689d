#include <windows.h>

#include "base/text.h"
#include "system/boot.h"
#include "system/machine.h"
#include "system/system.h"

/** SYSTEM_TIMEOFDAY_INFORMATION, whose fields winternl.h does not name. Times are in units of 100 ns. */
struct time_of_day {
  int64_t boot_time;
  int64_t current_time;
  int64_t time_zone_bias;
  ULONG time_zone_id;
  ULONG reserved;
  /** By how much `boot_time` has moved, because the clock was set. */
  int64_t boot_time_bias;
  int64_t sleep_time_bias;
};

enum { SYSTEM_TIME_OF_DAY_INFORMATION = 3 };

typedef LONG NTAPI query_function(ULONG kind, void *information, ULONG size, ULONG *written);

/** The function is looked up, so that products need not link to ntdll. */
static bool read_boot_time(int64_t *boot_time) {
  HMODULE library = GetModuleHandleW(L"ntdll.dll");
  FARPROC address = library == NULL ? NULL : GetProcAddress(library, "NtQuerySystemInformation");
  if (address == NULL) return false;
  query_function *query = (query_function *)(void (*)(void))address;
  struct time_of_day times = {0};
  if (query(SYSTEM_TIME_OF_DAY_INFORMATION, &times, sizeof times, NULL) != 0) return false;
  *boot_time = times.boot_time - times.boot_time_bias;
  return times.boot_time != 0;
}

/** Containers of one image share the GUID and the boot, but don't see each other's processes. */
static bool may_be_in_container(void) {
  LSTATUS status = RegGetValueW(HKEY_LOCAL_MACHINE, L"SYSTEM\\CurrentControlSet\\Control", L"ContainerType", RRF_RT_ANY,
                                NULL, NULL, NULL);
  return status != ERROR_FILE_NOT_FOUND;
}

static bool may_be_in_app_container(void) {
  HANDLE token = NULL;
  if (!OpenProcessToken(GetCurrentProcess(), TOKEN_QUERY, &token)) return true;
  DWORD is_app_container = 0;
  DWORD size = 0;
  BOOL is_known = GetTokenInformation(token, TokenIsAppContainer, &is_app_container, sizeof is_app_container, &size);
  CloseHandle(token);
  return !is_known || is_app_container != 0;
}

bool boot_add_scope(struct buffer *scope) {
  int64_t boot_time = 0;
  if (may_be_in_container() || may_be_in_app_container() || !read_boot_time(&boot_time)) return false;
  size_t length = scope->length;
  machine_add_guid(scope);
  if (scope->length == length) return false;
  char decimal[NAME_SIZE];
  text_format(decimal, sizeof decimal, "%lld", (long long)boot_time);
  BUFFER_JOIN(scope, " ", decimal, "\n\n");
  system_host_name(scope);
  return true;
}

bool boot_process_is_dead(long id) { return machine_process_has_ended(id); }
