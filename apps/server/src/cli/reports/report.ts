import { print, visible } from '@lic/common/src/output/print.ts';
import { usageError } from '@lic/common/src/system/usage-error.ts';
import { checkUsage, type UsageLines, type UsageVerdict } from '@lic/core';
import { describeActions, refusedVerb } from '@lic/protocol/internal/api';
import { plural } from '@lic/runtime/internal/text';
import {
  type AdminAction,
  adminActionOf,
  IncidentCount,
  isSelected,
  recordCsvHeader,
  recordCsvLine,
  type UnchainedRecord,
} from '@lic/usage';
import { gapMsOf, HeldBack, type Shift } from '@lic/usage/internal';
import { parseSelection, type SelectionOptions } from './record-selection.ts';
import { isVerified, openRecord, type SourceOptions } from './record-source.ts';
import { withSecondPass } from './second-pass.ts';
import { showActions } from './show-actions.ts';
import { showIncidents } from './show-incidents.ts';
import { showVerdict, unverifiedText, warnIfNotValid } from './show-verdict.ts';
import { writeWhole } from './whole-file.ts';

/** A broken hash chain does not stop a command, but makes it exit with 1. */
export const exitCodeOf = ({ broken }: UsageVerdict): number => (broken === null ? 0 : 1);
/** `holds` is true if the exit code is 0. */
export const verdictJson = (
  verdict: UsageVerdict,
  holds = verdict.broken === null,
): UsageVerdict & { readonly holds: boolean } => ({ holds, ...verdict });

/** Options of `lic report verify`. */
export interface VerifyOptions extends SourceOptions {
  /** `NUMBER:HASH`, as printed by an earlier check. */
  readonly known?: readonly string[];
  /** Even the newest records of a server must be signed. */
  readonly requireSigned?: boolean;
}

const knownPattern = /^([1-9]\d{0,15}):([0-9a-f]{64})$/;

/** `lic report verify [PATH…]`: checks the usage record, and names the first error. */
export async function verifyReport(paths: readonly string[], options: VerifyOptions): Promise<number> {
  const known = new Map(
    (options.known ?? []).map((text) => {
      const [, record, hash] = knownPattern.exec(text) ?? [];
      if (record !== undefined && hash !== undefined) return [Number(record), hash];
      throw usageError(`--known must be a record's NUMBER:HASH, as printed by lic report verify, not ${text}.`);
    }),
  );
  const incidents = new IncidentCount();
  const { lines, trust, isLive } = await openRecord(paths, options);
  const verdict = await checkUsage(lines, { ...trust, known, visit: (record) => incidents.take(record) });
  const holds = options.requireSigned === true ? verdict.valid : isVerified(verdict, { trust, isLive });
  if (options.json === true) print(JSON.stringify({ ...verdictJson(verdict, holds), incidents: incidents.all }));
  else {
    showIncidents(incidents.all);
    showVerdict(verdict, trust.vendorKey !== undefined);
    if (!holds && verdict.broken === null && options.requireSigned !== true) print(unverifiedText);
  }
  return holds ? 0 : 1;
}

/** `lic report --acts`: lists the administrative actions. */
export async function reportActions(paths: readonly string[], options: SelectionOptions): Promise<number> {
  if (options.feature !== undefined) throw usageError('--acts cannot be combined with --feature.');
  const selection = parseSelection(options);
  const { acts, verdict } = await withSecondPass({ isRepeatable: !paths.includes('-') }, async (shifts) => {
    const found: AdminAction[] = [];
    const records = new HeldBack((record) => {
      if (record.kind !== 'act' || !isSelected(record, selection)) return;
      // The record of a refusal is not listed itself, and masking would remove what it refers to.
      const action = adminActionOf(record.verb === refusedVerb ? record : (selection.mask?.(record) ?? record));
      if (action) found.push(action);
    }, shifts);
    const { lines, trust } = await openRecord(paths, options);
    const checked = await checkUsage(lines, { ...trust, visit: (record) => record && records.take(record, undefined) });
    records.end();
    return { acts: found, verdict: checked };
  });
  const described = [...describeActions(acts)];
  if (options.json === true) print(JSON.stringify({ acts: described, record: verdictJson(verdict) }));
  else showActions(described);
  warnIfNotValid(verdict);
  return exitCodeOf(verdict);
}

/** Options of `lic report export`. */
export interface ExportOptions extends SelectionOptions {
  readonly format: 'jsonl' | 'csv';
  /** Default: standard output. */
  readonly out?: string;
  /** Begins CSV with a byte order mark, which Excel needs to recognise UTF-8. */
  readonly bom?: boolean;
  readonly label?: string;
}

/** A record as the servers wrote it. */
interface Line {
  readonly written: UnchainedRecord;
  readonly line: string;
}

/** `lic report export [PATH…]`: writes the records as JSON Lines, byte for byte, or as CSV. */
export async function exportReport(paths: readonly string[], options: ExportOptions): Promise<number> {
  const { format, out, json, bom } = options;
  if (bom === true && format !== 'csv') throw usageError('--bom requires --format csv.');
  if (json === true && out === undefined) throw usageError('--json requires -o FILE for the records.');
  const isRepeatable = out !== undefined && !paths.includes('-');
  const { records, verdict } = await withSecondPass({ isRepeatable }, (shifts) => writeRecords(paths, options, shifts));
  if (json === true) print(JSON.stringify({ file: out, records, record: verdictJson(verdict) }));
  else if (out !== undefined) print(`${plural(records, 'record')} written to ${out}`);
  warnIfNotValid(verdict);
  return exitCodeOf(verdict);
}

async function writeRecords(paths: readonly string[], options: ExportOptions, shifts?: readonly Shift[]) {
  const { format, out, bom, from, to, label } = options;
  const selection = parseSelection(options);
  const { mask } = selection;
  const isOnTerminal = out === undefined && process.stdout.isTTY;
  const textOf = (record: UnchainedRecord, { written, line }: Line): string => {
    if (format === 'csv') return recordCsvLine(mask?.(record) ?? record);
    const text = mask === undefined ? line : JSON.stringify(mask(written));
    return `${isOnTerminal ? visible(text) : text}\n`;
  };
  const { lines, trust } = await openRecord(paths, options);
  let records = 0;
  const verdict = await writeWhole(out, async (write) => {
    let ready = format === 'csv' ? `${bom === true ? '\uFEFF' : ''}${recordCsvHeader}` : '';
    const flush = async (): Promise<void> => {
      const text = ready;
      ready = '';
      await write(text);
    };
    const add = (record: UnchainedRecord, line: Line): void => {
      // Every policy decides which names get the same pseudonym.
      if (record.kind === 'policy') mask?.(record);
      const isRoutine = record.kind === 'clock' && gapMsOf(line.written) === 0;
      if (!isSelected(record, selection) || (format === 'csv' && isRoutine)) return;
      if (label !== undefined && !('label' in record && record.label === label)) return;
      ready += textOf(record, line);
      records++;
    };
    // A whole record in JSON Lines does not depend on real times.
    const placed = new HeldBack(add, format === 'jsonl' && (from ?? to) === undefined ? [] : shifts);
    const checked = await checkUsage(eachThen(lines, flush), {
      ...trust,
      visit: (written, line) => written && placed.take(written, { written, line }),
    });
    placed.end();
    await flush();
    return checked;
  });
  return { records, verdict };
}

/** Yields each batch of lines, and calls `then` after it has been consumed. */
async function* eachThen(batches: AsyncIterable<UsageLines>, then: () => Promise<void>): AsyncGenerator<UsageLines> {
  for await (const batch of batches) {
    yield batch;
    await then();
  }
}
