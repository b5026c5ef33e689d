import { readdirSync, statSync } from 'node:fs';
import { basename, join } from 'node:path';
import { sha256Hex } from '@lic/core';
import { catalogName, fingerprintName, folders, isDocumentName } from '../store/documents.ts';
import { officeMerging } from '../store/faults.ts';
import type { StoredItem } from '../store/office-store.ts';
import { unfinishedGitOperation } from './git-state.ts';
import { journalsIn, readBytes, shardsIn } from './journal-files.ts';
import { editionsJournal, isEntryFile, journalNamed, journalsName } from './layout.ts';
import type { Lock } from './lock.ts';
import { migrationSteps } from './migration.ts';

/**
 * Reads all journals and documents of a directory, without changing it. The caller holds its `lock`.
 *
 * Lines of the root journal appear where a migration would put them. Throws `JOURNAL_INVALID` if it is damaged.
 */
export async function* exportDirectory(office: string, lock: Lock): AsyncGenerator<StoredItem> {
  assertGitAtRest(office);
  const replacements = [...migrationSteps(office)].flat();
  const migrated = new Map(replacements.map(({ file, contents }) => [file, Buffer.from(contents)]));
  const files = new Set([editionsJournal]);
  if (isA('directory', join(office, journalsName)))
    for (const shard of await shardsIn(office)) for (const file of await journalsIn(office, shard)) files.add(file);
  for (const file of migrated.keys()) if (/\/.+\.jsonl$/.test(file)) files.add(file);

  const documents = new Set([catalogName, fingerprintName]);
  for (const file of files) {
    const bytes = migrated.get(file) ?? readBytes(join(office, file));
    yield* itemsOfJournal(file, bytes);
    if (file === editionsJournal) continue;
    // Lines that this version can't parse name files too.
    for (const [, named = ''] of bytes.toString().matchAll(/"file":\s*"([^"]+)"/g))
      if (isEntryFile(named) && !isDocumentName(named)) documents.add(named);
  }
  for (const names of [documents, ...Object.values(folders).map((folder) => documentsBelow(office, folder))])
    for (const document of names)
      if (isA('file', join(office, document))) yield { document, contents: readBytes(join(office, document)) };
  lock.assertHeld();
  // Git does not take the office's lock.
  assertGitAtRest(office);
}

function assertGitAtRest(office: string): void {
  const mark = unfinishedGitOperation(office);
  if (mark !== undefined) throw officeMerging(mark);
}

/** A journal's lines. If they can't represent the file, since it is misplaced or not text, it becomes a document. */
function* itemsOfJournal(file: string, bytes: Buffer): Generator<StoredItem> {
  const journal = file === editionsJournal ? '' : basename(file, '.jsonl');
  const text = bytes.toString().replaceAll('\0', '\uFFFD');
  const isInPlace = journalNamed(journal) === file;
  if (isInPlace) yield { journal, lines: text === '' ? [] : text.replace(/\n$/, '').split('\n') };
  if (isInPlace && bytes.equals(Buffer.from(text))) return;
  const name = `${sha256Hex(bytes).slice(0, 8)}-${basename(file).replaceAll(/[^\w.-]/g, '_')}`;
  yield { document: `${folders.damaged}/${name}`, contents: bytes };
}

function* documentsBelow(office: string, folder: string): Generator<string> {
  if (!isA('directory', join(office, folder))) return;
  for (const entry of readdirSync(join(office, folder), { withFileTypes: true })) {
    const name = `${folder}/${entry.name}`;
    if (!isDocumentName(name)) continue;
    if (!entry.isDirectory()) yield name;
    if (!entry.isFile()) yield* documentsBelow(office, name);
  }
}

/** Follows symbolic links, as the office's readers do. */
function isA(kind: 'file' | 'directory', path: string): boolean {
  const stats = statSync(path, { throwIfNoEntry: false });
  return (kind === 'file' ? stats?.isFile() : stats?.isDirectory()) === true;
}
