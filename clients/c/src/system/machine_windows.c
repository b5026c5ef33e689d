// The headers that iphlpapi.h includes need these types.
#undef NOGDI
#undef NOUSER

#include <stdlib.h>
#include <winsock2.h>
// It needs winsock2.h first.
#include <iphlpapi.h>

#include "base/text.h"
#include "system/machine.h"
#include "system/system.h"
#include "system/wide.h"

static void add_from_registry(struct buffer *text, const wchar_t *key, const wchar_t *name) {
  wchar_t value[NAME_SIZE];
  DWORD size = sizeof value;
  HKEY handle = NULL;
  if (RegOpenKeyExW(HKEY_LOCAL_MACHINE, key, 0, KEY_QUERY_VALUE | KEY_WOW64_64KEY, &handle) != ERROR_SUCCESS) return;
  if (RegGetValueW(handle, NULL, name, RRF_RT_REG_SZ, NULL, value, &size) == ERROR_SUCCESS) wide_add_to(text, value);
  RegCloseKey(handle);
}

void machine_add_guid(struct buffer *text) {
  add_from_registry(text, L"SOFTWARE\\Microsoft\\Cryptography", L"MachineGuid");
}

struct host_facts machine_facts(void) {
  struct host_facts facts = {0};
  machine_add_guid(&facts.values[FACT_MACHINE]);
  add_from_registry(&facts.values[FACT_PRODUCT], L"SYSTEM\\HardwareConfig", L"LastConfig");
  ULONG size = 1024 * 1024;
  IP_ADAPTER_ADDRESSES *all = malloc(size);
  bool is_listed = all != NULL && GetAdaptersAddresses(AF_UNSPEC, 0, NULL, all, &size) == ERROR_SUCCESS;
  for (const IP_ADAPTER_ADDRESSES *one = all; is_listed && one != NULL; one = one->Next) {
    if (one->OperStatus != IfOperStatusUp || one->FirstUnicastAddress == NULL || one->PhysicalAddressLength != 6)
      continue;
    const BYTE *mac = one->PhysicalAddress;
    char text[NAME_SIZE];
    text_format(text, sizeof text, "%02x%02x%02x%02x%02x%02x", mac[0], mac[1], mac[2], mac[3], mac[4], mac[5]);
    host_facts_add(&facts, FACT_MACS, text);
  }
  free(all);
  return facts;
}

void machine_process_scope(struct buffer *scope) {
  system_host_name(scope);
  buffer_add_char(scope, ' ');
}

long machine_process_id(void) { return (long)GetCurrentProcessId(); }

bool machine_process_has_ended(long id) {
  HANDLE process = OpenProcess(SYNCHRONIZE, FALSE, (DWORD)id);
  if (process == NULL) return GetLastError() == ERROR_INVALID_PARAMETER;
  bool has_ended = WaitForSingleObject(process, 0) == WAIT_OBJECT_0;
  CloseHandle(process);
  return has_ended;
}

bool machine_is_privileged(void) { return false; }

void machine_home_directory(struct buffer *path) { system_variable("USERPROFILE", path); }

void machine_state_directory(struct buffer *path, bool is_for_all_users) {
  system_variable(is_for_all_users ? "ProgramData" : "LOCALAPPDATA", path);
  if (path->length > 0) return;
  if (is_for_all_users) {
    buffer_add_text(path, "C:\\ProgramData");
  } else {
    machine_home_directory(path);
    if (path->length > 0) buffer_add_text(path, "\\AppData\\Local");
  }
}
