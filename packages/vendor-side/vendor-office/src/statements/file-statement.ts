import { type License, type Statement, sha256Hex } from '@lic/core';
import { formatStatement, monthSpan } from '@lic/core/internal';
import { LicError } from '@lic/interfaces';
import { revokedList } from '../customers/revocations.ts';
import { dayOf } from '../input/calendar.ts';
import { detoursOf } from '../issuing/detours.ts';
import { describeFork } from '../issuing/order-text.ts';
import { type Author, type LicenseEntry, type StatementEntry, withAuthor } from '../journal/entries.ts';
import { type CustomerHistory, customersWithServerKey, type Journal } from '../journal/journal.ts';
import { unreadableFile } from '../journal/unreadable-file.ts';
import type { JournalScope, OfficeStore } from '../store/office-store.ts';
import { findingsAgainstFiled } from './against-filed.ts';
import { findingsAgainstIssued } from './against-issued.ts';
import { type Finding, minuteText } from './finding.ts';
import { readStatement } from './read-statement.ts';

/** A statement that a customer's server has signed, and that the office has filed. */
export interface CheckedStatement {
  /** The customer whose server has signed the statement. */
  readonly customer: string;
  /** The verified statement, with the month's totals. */
  readonly statement: Statement;
  /** The path of the office's copy of the statement. */
  readonly path: string;
  /** Whether the same statement was filed before, in which case nothing was recorded. */
  readonly repeated: boolean;
  /**
   * The discrepancies to ask the customer about. Empty if the statement agrees with the issued licenses and with the
   * customer's other statements.
   */
  readonly findings: readonly Finding[];
  /** Remarks on forked orders, and on recoveries that are new to the office or may have lost this month's usage. */
  readonly notes: readonly string[];
}

/**
 * Checks and files a statement whose signature is valid. Throws `UNKNOWN_CUSTOMER`, and the errors of the store.
 */
export async function fileStatement(
  statement: Statement,
  store: OfficeStore,
  { licensesOf, by }: Author & { readonly licensesOf: (entry: LicenseEntry) => Promise<readonly License[]> },
): Promise<CheckedStatement> {
  const scope = await scopeOf(statement, store);
  return store.change(async (journal) => {
    const { customer, licenses, statements } = signerOf(statement, journal);
    const file = `statements/${customer}/${statement.month}-${sha256Hex(statement.signature).slice(0, 16)}.json`;
    const others = statements.filter((entry) => entry.file !== file);
    const filed: Statement[] = [];
    for (const entry of others) filed.push(await readFiled(store, entry));
    const files = [];
    for (const entry of licenses) files.push({ entry, licenses: await licensesOf(entry) });
    const detours = await detoursOf(store, customer);
    const revoked = revokedList(journal, dayOf(statement.signedAt));
    const findings = [
      ...findingsAgainstIssued(statement, { files, detours, revoked, nowMs: store.runtime.now() }),
      ...findingsAgainstFiled(statement, filed),
    ];
    const known = new Set(filed.flatMap(({ recoveryLog }) => recoveryLog.map(({ at }) => at)));
    const { fromMs, toMs } = monthSpan(statement.month);
    const notes = statement.recoveryLog
      .filter(
        ({ at, lastUseAt }) => !known.has(at) || (Date.parse(at) >= fromMs && !(Date.parse(lastUseAt ?? '') >= toMs)),
      )
      .map(recoveryText)
      .concat(describeFork(licenses)?.split('\n') ?? []);
    const repeated = others.length < statements.length;
    const result = { customer, statement, path: store.locate(file), repeated, findings, notes };
    if (repeated) return { entries: [], result };
    const recoveries = statement.recoveryLog.filter(({ at }) => !known.has(at)).length;
    const entry: StatementEntry = { type: 'statement', at: store.now(), customer, file, recoveries };
    return { entries: [withAuthor(entry, { by })], files: { [file]: formatStatement(statement) }, result };
  }, scope);
}

/** The customers of the server that signed, and of the licenses that it has used. */
async function scopeOf({ key, licenses }: Statement, store: OfficeStore): Promise<JournalScope> {
  const ids = licenses.flatMap((set) => set.ids);
  const named = ids.map((id) => id.replace(/-[\d.]+$/, ''));
  // The id of an adopted license does not name its customer, and a change locks only the customers that it names.
  const owners = customersWithServerKey(await store.journal({ customers: [], mentioning: [key] }), key);
  return { customers: [...named, ...owners.map(({ customer }) => customer)], mentioning: [key, ...ids] };
}

function recoveryText({ at, lastUseAt }: Statement['recoveryLog'][number]): string {
  const lost = lastUseAt === null ? 'Earlier usage' : `Usage between ${minuteText(lastUseAt)} and the recovery`;
  return `The servers were recovered at ${minuteText(at)}. ${lost} may be missing.`;
}

/** Finds a statement's customer by its server key. The licenses decide only between customers who share a server. */
function signerOf({ key, licenses }: Statement, journal: Journal): CustomerHistory {
  const owners = customersWithServerKey(journal, key);
  const ids = new Set(licenses.flatMap((set) => set.ids));
  const named = owners.filter((owner) => owner.licenses.some((entry) => entry.ids.some((id) => ids.has(id))));
  const [owner, ...more] = owners.length > 1 ? named : owners;
  if (owner !== undefined && more.length === 0) return owner;
  throw new LicError(
    'UNKNOWN_CUSTOMER',
    owners.length === 0
      ? `The statement was signed by a server (${key}) that is not listed in any license from this office. Nothing was filed.`
      : `The statement can't be assigned to a single customer. The server that signed it is listed in licenses for ${owners.map((one) => one.customer).join(' and ')}. Nothing was filed.`,
  );
}

async function readFiled(store: OfficeStore, { file }: StatementEntry): Promise<Statement> {
  try {
    return await readStatement(await store.readFile(file), 'It');
  } catch (cause) {
    throw unreadableFile(file, cause);
  }
}
