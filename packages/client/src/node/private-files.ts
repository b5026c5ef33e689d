// Makes a product's files private on Windows, which ignores their mode (docs/run/windows.md, Private files).
// A product must also work on a volume that takes no ACL, as it does on one that has no modes.
import { win32 } from 'node:path';
import { setPrivateAcl, setPrivateAclSync } from '@lic/runtime/internal/files';

export const privateMode = 0o600;

const options = {
  // The file's owner. A file server outside a domain knows the user by another SID than this machine does.
  moreGrants: ['*S-1-3-4:F'],
  programMsMax: 2_000,
};

/** Whether a private file needs its own ACL, which takes three programs to set. The user's profile is private. */
export function needsAcl(path: string): boolean {
  if (process.platform !== 'win32') return false;
  const profile = process.env['USERPROFILE'];
  if (!profile) return true;
  const route = win32.relative(profile, path);
  return win32.isAbsolute(route) || route.startsWith('..\\');
}

/** Makes an empty file private. If that fails, the file keeps the ACL of its directory. */
export const setAcl = (path: string): Promise<void> => setPrivateAcl(path, options).catch(() => {});

/** {@link setAcl}, but it blocks the thread. */
export function setAclNow(path: string): void {
  try {
    setPrivateAclSync(path, options);
  } catch {
    // The file keeps the ACL of its directory.
  }
}
