import { type AddedLine, chainRecord, chainStart } from './chain.ts';
import { beginsUsageFile, usageFileName } from './files.ts';
import { instant } from './instant.ts';
import type { UsageRecord } from './records.ts';

/** The state of the usage record. */
export interface UsageHead {
  /** The number of records, which is also that of the newest. */
  readonly records: number;
  /** The hash of the newest record; `chainStart` if there is none. */
  readonly hash: string;
  /** The number of records that no signature covers yet, without `signed` records. */
  readonly unsigned: number;
  /** License time from which on records are unsigned, UTC milliseconds; 0 if all are signed. */
  readonly unsignedSinceMs: number;
}

/** The end of the usage record, to which records are added. */
export class UsageChain implements UsageHead {
  records = 0;
  hash = chainStart;
  /** License time of the newest record. */
  atMs = 0;
  unsigned = 0;
  unsignedSinceMs = 0;

  /** Adds a record at this license time, UTC milliseconds. */
  add(record: UsageRecord, atMs: number): AddedLine {
    const n = this.records + 1;
    // Readers find the resets of license time by the first line of each file.
    const isFirst = beginsUsageFile(n, atMs, this.atMs) || record.kind === 'timeReset';
    const file = isFirst ? usageFileName(n, atMs) : undefined;
    const after = file === undefined ? '' : `"after":"${this.hash}",`;
    // Assembled as text, because spreading the record into another object would cost more than everything else here but
    // the hash.
    const json = `{"n":${n},${after}"at":"${instant(atMs)}",${JSON.stringify(record).slice(1)}`;
    const { line, hash } = chainRecord(this.hash, json);
    this.records = n;
    this.hash = hash;
    this.atMs = atMs;
    if (record.kind === 'signed') this.#signed(record.signed, atMs);
    else if (this.unsigned++ === 0) this.unsignedSinceMs = atMs;
    return file === undefined ? { n, line } : { n, line, file };
  }

  #signed(through: number, atMs: number): void {
    this.unsigned = Math.min(this.unsigned, this.records - 1 - through);
    this.unsignedSinceMs = this.unsigned === 0 ? 0 : atMs;
  }
}
