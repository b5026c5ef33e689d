import { access, constants } from 'node:fs/promises';
import { errorCode } from '@lic/interfaces';

/** Whether a read-only mount is what keeps this user from writing to a path. */
export function isInReadOnlyMount(path: string): Promise<boolean> {
  return access(path, constants.W_OK).then(
    () => false,
    (error: unknown) => errorCode(error) === 'EROFS',
  );
}
