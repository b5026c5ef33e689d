import { readFileSync } from 'node:fs';
import type { Machine } from '@lic/bench/report/machine';
import type { DiskFacts } from '@lic/bench/scale/disk-usage';
import type { TallyLine } from '@lic/fault-lab/clients/tally';
import type { LedgerFacts } from './watch/ledger-watch.ts';
import type { ProcessFacts } from './watch/process-watch.ts';

/** The phases of a soak. Servers may be killed only in the first and the last, so that leaks add up in between. */
export type Part = 'storm' | 'lasting' | 'last storm' | 'recovery';

/** One line of a soak's record. `atMs`: since its start. */
export type SoakLine = { readonly atMs: number } & (
  | {
      readonly kind: 'start';
      readonly seed: number;
      readonly hours: number;
      readonly clients: number;
      readonly commit: string;
      readonly machine: Machine;
      readonly startedAt: string;
    }
  | { readonly kind: 'part'; readonly part: Part }
  | { readonly kind: 'event'; readonly what: string }
  | {
      readonly kind: 'sample';
      readonly servers: Readonly<Record<string, Partial<ProcessFacts> & DiskFacts>>;
      /** Keyed by client host. */
      readonly desks: Readonly<Record<string, ProcessFacts>>;
      readonly ledger: LedgerFacts | undefined;
      /** The one-minute load average. */
      readonly load: number;
    }
  | ({ readonly kind: 'tally'; readonly desk: string } & Omit<TallyLine, 'atMs'>)
  /** A violation. */
  | { readonly kind: 'finding'; readonly what: string }
  | { readonly kind: 'end'; readonly stateHash: string | undefined; readonly faults: Readonly<Record<string, number>> }
);

/** Reads a record, also one that is still being written. */
export function readRecord(path: string): readonly SoakLine[] {
  const lines = readFileSync(path, 'utf8').split('\n');
  // The last line may be incomplete.
  return lines.slice(0, -1).map((line) => JSON.parse(line) as SoakLine);
}
