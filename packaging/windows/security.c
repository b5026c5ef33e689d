// The commands for security descriptors and elevation. Each runs once in a process, whose exit releases the handles.
#include "host.h"

#include <aclapi.h>
#include <sddl.h>

static HANDLE file;
static bool is_link;

/** Opens a link itself, not its target. */
static DWORD open_file(const wchar_t *path, DWORD access) {
  file = CreateFileW(path, access | READ_CONTROL | FILE_READ_ATTRIBUTES,
                     FILE_SHARE_READ | FILE_SHARE_WRITE | FILE_SHARE_DELETE, NULL, OPEN_EXISTING,
                     FILE_FLAG_BACKUP_SEMANTICS | FILE_FLAG_OPEN_REPARSE_POINT, NULL);
  BY_HANDLE_FILE_INFORMATION about;
  if (file == INVALID_HANDLE_VALUE || !GetFileInformationByHandle(file, &about)) return GetLastError();
  is_link = (about.dwFileAttributes & FILE_ATTRIBUTE_REPARSE_POINT) != 0;
  return NO_ERROR;
}

DWORD print_security(const wchar_t *path) {
  PSID owner = NULL;
  ACL *acl = NULL;
  PSECURITY_DESCRIPTOR descriptor;
  char *sid;
  DWORD error = open_file(path, 0);
  SECURITY_INFORMATION parts = OWNER_SECURITY_INFORMATION | DACL_SECURITY_INFORMATION;
  if (error == NO_ERROR) error = GetSecurityInfo(file, SE_FILE_OBJECT, parts, &owner, NULL, &acl, NULL, &descriptor);
  if (error != NO_ERROR) return error;
  if (!ConvertSidToStringSidA(owner, &sid)) return GetLastError();
  printf("%sowner %s\n%s", is_link ? "link\n" : "", sid, acl == NULL ? "no-dacl\n" : "");
  for (DWORD i = 0; acl != NULL && i < acl->AceCount; i++) {
    // The four types below have this layout. A conditional entry is printed as if its condition held.
    ACCESS_ALLOWED_ACE *ace;
    if (!GetAce(acl, i, (void **)&ace)) return GetLastError();
    BYTE type = ace->Header.AceType;
    bool allows = type == ACCESS_ALLOWED_ACE_TYPE || type == ACCESS_ALLOWED_CALLBACK_ACE_TYPE;
    if (!allows && type != ACCESS_DENIED_ACE_TYPE && type != ACCESS_DENIED_CALLBACK_ACE_TYPE) return ERROR_INVALID_ACL;
    if (!ConvertSidToStringSidA(&ace->SidStart, &sid)) return GetLastError();
    printf("%s %s %lx %x\n", allows ? "allow" : "deny", sid, ace->Mask, ace->Header.AceFlags);
  }
  return NO_ERROR;
}

DWORD protect(const wchar_t *path, const wchar_t *sddl) {
  PSECURITY_DESCRIPTOR descriptor;
  if (!ConvertStringSecurityDescriptorToSecurityDescriptorW(sddl, SDDL_REVISION_1, &descriptor, NULL))
    return GetLastError();
  PSID owner = NULL;
  ACL *acl = NULL;
  BOOL ignored;
  DWORD revision;
  SECURITY_DESCRIPTOR_CONTROL control = 0;
  GetSecurityDescriptorOwner(descriptor, &owner, &ignored);
  GetSecurityDescriptorDacl(descriptor, &ignored, &acl, &ignored);
  GetSecurityDescriptorControl(descriptor, &control, &revision);
  // Without an ACL, everyone would have full access.
  if (acl == NULL) return ERROR_INVALID_ACL;
  SECURITY_ATTRIBUTES attributes = {sizeof attributes, descriptor, FALSE};
  if (CreateDirectoryW(path, &attributes)) return NO_ERROR;
  if (GetLastError() != ERROR_ALREADY_EXISTS) return GetLastError();
  DWORD error = open_file(path, WRITE_DAC | WRITE_OWNER | FILE_LIST_DIRECTORY);
  if (error != NO_ERROR) return error;
  if (is_link) return ERROR_CANT_ACCESS_FILE;
  SECURITY_INFORMATION parts = DACL_SECURITY_INFORMATION | (owner == NULL ? 0 : OWNER_SECURITY_INFORMATION);
  parts |= control & SE_DACL_PROTECTED ? PROTECTED_DACL_SECURITY_INFORMATION : UNPROTECTED_DACL_SECURITY_INFORMATION;
  return SetSecurityInfo(file, SE_FILE_OBJECT, parts, owner, NULL, acl, NULL);
}

DWORD print_elevation(void) {
  // Without elevation, an administrator's token has this group only for denying access, which doesn't count here.
  PSID administrators;
  BOOL is_member = FALSE;
  if (!ConvertStringSidToSidW(L"S-1-5-32-544", &administrators) ||
      !CheckTokenMembership(NULL, administrators, &is_member))
    return GetLastError();
  puts(is_member ? "yes" : "no");
  return NO_ERROR;
}
