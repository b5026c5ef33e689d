import { access, constants, open, stat } from 'node:fs/promises';
import { dirname } from 'node:path';
import { errorCode } from '@lic/interfaces';

const stickyBit = 0o1000;

/** Whether this user can remove a file. It changes nothing, and a file that is gone counts as removable. */
export async function canRemove(path: string): Promise<boolean> {
  try {
    if (process.platform === 'win32') {
      // `access` ignores the ACLs of Windows.
      await (await open(path, 'r+')).close();
      return true;
    }
    await access(dirname(path), constants.W_OK | constants.X_OK);
    const directory = await stat(dirname(path));
    if ((directory.mode & stickyBit) === 0) return true;
    const owners = [0, directory.uid, (await stat(path)).uid];
    return owners.some((uid) => uid === process.geteuid?.());
  } catch (error) {
    return errorCode(error) === 'ENOENT';
  }
}
