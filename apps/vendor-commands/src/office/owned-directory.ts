import { existsSync, lstatSync, readdirSync, type Stats, statSync } from 'node:fs';
import { join } from 'node:path';
import { plain, printError } from '@lic/common/src/output/print.ts';
import { actAsOwnerOf } from '@lic/common/src/system/as-owner.ts';
import { quoted } from '@lic/common/src/system/shell-words.ts';
import { type Logger, silentLogger } from '@lic/interfaces';
import { runtime } from '@lic/runtime';
import { OfficeDirectory } from '@lic/vendor';

/** What commands create in an office. Any other file of root, such as a key, may be there on purpose. */
const ownNames = ['office.secret', 'journals', 'licenses', 'statements', 'shop', '.lic', '.lic/restores'];

const repairWarnings: Logger = {
  ...silentLogger,
  warn: (message, fields) => printError(plain(`Warning: This command ${message}. Commit them: ${fields?.['files']}`)),
};

/**
 * Opens an office's directory. Root acts as its owner until it is closed, because the owner's service could not write
 * into directories that root has created.
 */
export async function openDirectory(path: string): Promise<OfficeDirectory> {
  const open = (): OfficeDirectory => new OfficeDirectory(path, runtime, repairWarnings);
  if (process.geteuid?.() !== 0 || !existsSync(path) || statSync(path).uid === 0) return open();
  warnOfRootsFiles(path);
  const account = await actAsOwnerOf(path);
  return Object.assign(open(), { close: async (): Promise<void> => account[Symbol.dispose]() });
}

/** It repairs nothing, because the owner could put one of root's private files in such a place. */
function warnOfRootsFiles(office: string): void {
  const statsOf = (path: string): Stats | undefined => lstatSync(path, { throwIfNoEntry: false });
  const withEntries = (path: string): string[] =>
    statsOf(path)?.isDirectory() === true ? [path, ...readdirSync(path).map((name) => join(path, name))] : [path];
  const found = ownNames.flatMap((name) => withEntries(join(office, name))).find((path) => statsOf(path)?.uid === 0);
  if (found === undefined) return;
  const { uid, gid } = statSync(office);
  const repair = `sudo chown -R ${uid}:${gid} ${quoted(office)}`;
  printError(plain(`Warning: ${found} is owned by root, so commands and the service may fail. To fix this: ${repair}`));
}
