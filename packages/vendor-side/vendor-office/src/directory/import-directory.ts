import { execFile } from 'node:child_process';
import { chmodSync, statSync, writeFileSync } from 'node:fs';
import { open, readdir, rm } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { promisify } from 'node:util';
import { LicError } from '@lic/interfaces';
import { syncDirectory } from '@lic/runtime/internal/files';
import { plain } from '@lic/runtime/internal/text';
import { catalogName, isDocumentName } from '../store/documents.ts';
import { type StoredItem, targetNotEmpty } from '../store/office-store.ts';
import { fileModeIn, isShared, makeDirectories, modeOf, prepareOfficeDirectory } from './access.ts';
import { ifMissing, type Location, moveDurably } from './durable-files.ts';
import { ignoreNewOfficeSecrets } from './ignore-rules.ts';
import { isEntryFile, journalNamed, newOfficeFiles, workName } from './layout.ts';
import { acquireLock, lockName } from './lock.ts';

const incomingName = `${workName}/incoming`;

/** What a directory may have and still count as empty. The next copy removes what an interrupted one has left. */
const harmless = new Set(['.git', 'lost+found', workName, lockName, `${workName}/locks`, incomingName]);

/** Makes an empty directory an office. The files are staged and synced together, and the catalog arrives last. */
export async function importDirectory({ path, runtime }: Location, items: AsyncIterable<StoredItem>): Promise<void> {
  // The first check comes before the lock, which the caller holds already if this is the source under another name.
  await assertEmpty(path);
  await prepareOfficeDirectory(path);
  const mode = modeOf(join(path, workName));
  const lock = await acquireLock({ path, runtime });
  const incoming = join(path, incomingName);
  try {
    await assertEmpty(path);
    await rm(incoming, { recursive: true, force: true });
    const stage = (file: string, contents: string | Uint8Array): void => {
      makeDirectories(dirname(join(incoming, file)), mode);
      writeFileSync(join(incoming, file), contents, { mode: fileModeIn(mode) });
      if (isShared(mode)) chmodSync(join(incoming, file), fileModeIn(mode));
    };
    for (const [file, contents] of Object.entries(newOfficeFiles)) stage(file, contents);
    for await (const item of items)
      stage(fileOf(item), 'document' in item ? item.contents : item.lines.map((line) => `${line}\n`).join(''));
    await syncTree(incoming);
    lock.assertHeld();
    const others = (await namesIn(incoming)).filter((name) => name !== workName && name !== catalogName);
    for (const name of [...others, catalogName]) await moveDurably(join(incoming, name), join(path, name), runtime);
    await ignoreNewOfficeSecrets(path);
    await syncDirectory(dirname(path));
  } finally {
    await rm(incoming, { recursive: true, force: true }).finally(() => lock.release());
  }
}

/** The entries of a directory, and those of its `.lic`. */
async function namesIn(path: string): Promise<string[]> {
  const inner = await readdir(join(path, workName)).catch(ifMissing([]));
  return [...(await readdir(path).catch(ifMissing([]))), ...inner.map((name) => `${workName}/${name}`)];
}

async function assertEmpty(path: string): Promise<void> {
  if (statSync(path, { throwIfNoEntry: false })?.isFile()) throw new LicError('USAGE', `${path} is not a directory.`);
  const found = (await namesIn(path)).filter((name) => !harmless.has(name));
  if (found.length > 0) throw targetNotEmpty(path, found.includes(catalogName) ? 'an office' : plain(found[0] ?? ''));
}

/** Whoever can write the source chooses these names, so none may leave the directory or replace its layout. */
function fileOf(item: StoredItem): string {
  const name = 'document' in item ? item.document : item.journal;
  const file = 'journal' in item ? journalNamed(name) : isDocumentName(name) || isEntryFile(name) ? name : undefined;
  if (file !== undefined) return file;
  throw new LicError(
    'JOURNAL_INVALID',
    `Cannot copy "${plain(name)}": this file name is not allowed in an office directory.`,
  );
}

/** Linux syncs a whole file system in one call, which Node lacks. Without that, each file is synced. */
async function syncTree(path: string): Promise<void> {
  if (process.platform !== 'linux') return syncEach(path);
  await promisify(execFile)('sync', ['-f', path]).catch(() => syncEach(path));
}

async function syncEach(path: string): Promise<void> {
  for (const entry of await readdir(path, { withFileTypes: true }))
    if (entry.isDirectory()) await syncEach(join(path, entry.name));
    else await open(join(path, entry.name), 'r+').then((file) => file.sync().finally(() => file.close()));
  await syncDirectory(path);
}
