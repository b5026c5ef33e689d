import { LicError } from '@lic/interfaces';

const namePattern = /^[\da-z][\da-z.-]{0,63}$/;

/** Whether a label or a document's name is safe as a file name, also where file names ignore case. */
export function isStorageName(name: string): boolean {
  return namePattern.test(name);
}

/** Returns the name. Throws `STORE_MISUSE` unless it passes {@link isStorageName}. */
export function checkedName(name: string): string {
  if (isStorageName(name)) return name;
  const rule = 'up to 64 lowercase letters, digits, dots and hyphens, beginning with a letter or digit';
  throw new LicError('STORE_MISUSE', `${JSON.stringify(name)} is not a valid storage name: expected ${rule}.`);
}
