import { resolve } from 'node:path';
import { errorMessage, LicError } from '@lic/interfaces';
import { parseLine } from '../journal/lines.ts';
import { isNewOffice, Secret } from '../lifecycle/secret.ts';
import { catalogName, fingerprintName, folders } from '../store/documents.ts';
import type { OfficeStore, StoredItem } from '../store/office-store.ts';

/** Options of {@link copyOffice}. */
export interface CopyOptions {
  /** Whether to close the source permanently, so that the copy does not count as a restore. Default: false. */
  readonly move?: boolean | undefined;
}

/** What {@link copyOffice} has copied. */
export interface CopiedOffice {
  /** The number of customers' journals. */
  readonly customers: number;
  /** The number of lines in all journals. */
  readonly lines: number;
  /** The number of documents: the catalog, license files, statements, waiting orders and so on. */
  readonly documents: number;
  /** Whether the office has a secret. No copy contains it. */
  readonly hasSecret: boolean;
  /** Whether new machines of the copy's sales wait for a clerk's approval, as after any restore. */
  readonly isRestore: boolean;
  /** Describes each damaged journal, which was copied as it is, and each key or secret that was left out. */
  readonly notes: readonly string[];
}

interface Tally {
  customers: number;
  lines: number;
  documents: number;
  hasSecret: boolean;
  readonly notes: string[];
}

/**
 * Copies one moment of an office into an empty store, which then has all of it or no office.
 *
 * A move closes the source only when the target is complete, and the target counts as a restore until then. So no
 * crash leaves two open offices that both count as the original.
 *
 * @throws `USAGE` if the target is not empty, `OFFICE_MISSING`, `OFFICE_MOVED`, `OFFICE_BUSY` or `JOURNAL_INVALID`.
 */
export async function copyOffice(
  source: OfficeStore,
  target: OfficeStore,
  { move = false }: CopyOptions = {},
): Promise<CopiedOffice> {
  const tally: Tally = { customers: 0, lines: 0, documents: 0, hasSecret: false, notes: [] };
  const movedTo = target.name.includes('://') ? target.name : resolve(target.name);
  let isComplete = false;
  const receive = async (items: AsyncIterable<StoredItem>): Promise<void> => {
    const fingerprint = (await source.read(fingerprintName))?.toString().trim();
    await target.import(inspected(items, tally, { fingerprint, move }));
    isComplete = true;
  };
  try {
    // Without a state, the target dates the restore at its first use, which is after all that it has missed.
    const state = await source.export(receive, move ? movedTo : undefined);
    if (state === undefined) return { ...tally, isRestore: !(await isNewOffice(target)) };
    const restore = state.restore && { ...state.restore, incarnation: undefined };
    await target.exclusively(() => target.restoreWatch.write({ restore }));
    return { ...tally, isRestore: restore?.isApproved === false };
  } catch (cause) {
    if (!isComplete || !move) throw cause;
    throw new LicError(
      'OFFICE_CHANGED',
      `The move was interrupted: ${errorMessage(cause)}\nIf the office at ${source.name} can still be opened, empty ${target.name} and rerun the move. If ${source.name} reports OFFICE_MOVED, use ${target.name} instead. That copy is complete, but is treated as if it had been restored from a backup.`,
      { cause },
    );
  }
}

interface Inspection {
  readonly fingerprint: string | undefined;
  readonly move: boolean;
}

/** Counts the items, notes damage, and leaves out keys and the secret, whatever their files are named. */
async function* inspected(items: AsyncIterable<StoredItem>, tally: Tally, { fingerprint, move }: Inspection) {
  for await (const item of items) {
    if ('journal' in item) {
      if (item.journal !== '') tally.customers++;
      tally.lines += item.lines.length;
      const damage = damageIn(item.lines, item.journal === '' ? 'of editions' : `of ${item.journal}`);
      // Only the source can be repaired with all that finds the journal's key.
      if (damage !== undefined && move) throw new LicError('JOURNAL_INVALID', `${damage} Nothing was moved.`);
      if (damage !== undefined) tally.notes.push(`${damage} The journal was copied unchanged.`);
    } else if (item.document !== catalogName && isConfidential(Buffer.from(item.contents).toString(), fingerprint)) {
      tally.notes.push(`${item.document} was skipped because it contains a private key or the office's secret.`);
      continue;
    } else {
      tally.documents++;
      tally.hasSecret ||= item.document === fingerprintName;
      if (item.document.startsWith(`${folders.damaged}/`))
        tally.notes.push(
          `A journal is in the wrong location or is not valid text. The copy contains that journal, unchanged, as ${item.document}.`,
        );
    }
    yield item;
  }
}

function damageIn(lines: readonly string[], journal: string): string | undefined {
  try {
    for (const [at, line] of lines.entries()) if (line.trim() !== '') parseLine(line.trim(), at + 1, journal);
    return undefined;
  } catch (error) {
    return errorMessage(error);
  }
}

function isConfidential(text: string, fingerprint: string | undefined): boolean {
  if (/^-----BEGIN [A-Z ]*PRIVATE KEY-----/m.test(text)) return true;
  return /^[\da-f]{64}$/.test(text.trim()) && Secret.fingerprintOf(text.trim()) === fingerprint;
}
