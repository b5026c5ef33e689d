import type { Ledger, PoolView } from '@lic/core';
import { isCancellationMark } from '@lic/core/internal';
import type { StatusReport } from '@lic/protocol';
import { queryLimits, statusReportSchema } from '@lic/protocol/internal';
import { totalsOfPools } from '@lic/protocol/internal/api';
import * as z from 'zod';
import { poolInReport } from './report-rows.ts';
import { charsOf, statusLimits } from './status-limits.ts';

type Pool = StatusReport['pools'][number];
export type PoolLedger = Pick<Ledger, 'walkPools' | 'reservations' | 'license'>;

/** The pools of one step, which takes well below a millisecond. */
export const poolsPerStep = 64;

/** The present license time. The ledger's own time is that of its last command, which may be days ago. */
export function licenseTimeOf(ledger: Pick<Ledger, 'summary'>, clock: { stampMs(): number }): number {
  return Math.max(ledger.summary().licenseTimeMs, clock.stampMs());
}

/** Runs steps that read the ledger, and begins again if the licenses have changed between them. */
export function* underOneLicense<Result>(
  ledger: Pick<Ledger, 'license'>,
  read: () => Generator<void, Result>,
): Generator<void, Result> {
  for (;;) {
    const license = ledger.license();
    const result = yield* read();
    if (ledger.license() === license) return result;
  }
}

/** The pools that reports and pages list, each as it is when it is reached. */
export function* listedPools(ledger: PoolLedger, timeMs: number): Generator<PoolView> {
  for (const view of ledger.walkPools(timeMs)) if (!isCancellationMark(view.feature, view.version)) yield view;
}

/** Up to `countMax` of the reservations of a pool that was read in this step, and whether it has more. */
export function reservationsOf(
  ledger: PoolLedger,
  view: PoolView,
  countMax: number,
): Pick<Pool, 'reservations' | 'reservationsCut'> {
  if (view.reserved === undefined) return {};
  const reservations = countMax === 0 ? [] : [...(ledger.reservations?.(view, countMax) ?? [])];
  const listed = reservations.reduce((sum, { count }) => sum + count, 0);
  return { ...(listed > 0 && { reservations }), ...(listed < view.reserved && { reservationsCut: true }) };
}

/** The pools that a report has room for, in steps. The first ones list their reservations. */
export function* poolsInReport(
  ledger: PoolLedger,
  timeMs: number,
  openFeatures: ReadonlySet<string>,
): Generator<void, Pick<StatusReport, 'pools' | 'poolsCut' | 'poolTotals'>> {
  const license = ledger.license();
  const all: Pool[] = [];
  const chars = { pools: 0, reservations: 0 };
  let fitting = 0;
  for (const view of listedPools(ledger, timeMs)) {
    const pool = poolInReport(view, license, timeMs);
    if (openFeatures.has(pool.feature)) pool.open = true;
    if (pool.reserved !== undefined) {
      const hasRoom = chars.reservations < statusLimits.reservationCharsMax;
      Object.assign(pool, reservationsOf(ledger, view, hasRoom ? queryLimits.reservationsDefault : 0));
    }
    const reservationChars = pool.reservations === undefined ? 0 : charsOf(pool.reservations);
    chars.reservations += reservationChars;
    if (fitting === all.length) chars.pools += charsOf(pool) - reservationChars;
    if (chars.pools <= statusLimits.poolCharsMax) fitting++;
    if (all.push(pool) % poolsPerStep === 0) yield;
  }
  if (fitting === all.length) return { pools: all };
  return { pools: all.slice(0, fitting), poolsCut: true, poolTotals: yield* totalsOfPools(all, timeMs) };
}

/** Converts a list of pools, a few in each step. */
export function* mapPools<Row>(rows: readonly Row[], convert: (some: Row[]) => Pool[]): Generator<void, Pool[]> {
  const pools: Pool[] = [];
  for (let from = 0; from < rows.length; from += poolsPerStep) {
    pools.push(...convert(rows.slice(from, from + poolsPerStep)));
    yield;
  }
  return pools;
}

const withPoolsSchema = z.looseObject({ pools: z.custom<unknown[]>(Array.isArray) });

/** Checks the report of another server, in steps. Throws if it is not one. */
export function* parseReport(answer: unknown): Generator<void, StatusReport> {
  const fields = withPoolsSchema.parse(answer);
  const pools = yield* mapPools(fields.pools, (some) => statusReportSchema.shape.pools.parse(some));
  return { ...statusReportSchema.parse({ ...fields, pools: [] }), pools };
}
