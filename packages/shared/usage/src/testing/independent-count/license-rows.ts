import type { LicenseFeature } from '@lic/core';
import { dayMs } from '@lic/runtime/internal/durations';

/** A pool, or a feature that the suite or the tokens in `pool` serve. */
export interface Row {
  /** Such as `cad 2.0`, or `mesh 1.0 in credits`. */
  readonly key: string;
  readonly feature: string;
  readonly version: string;
  readonly pool?: string;
}

export function rowOf(feature: string, version: string, pool?: string): Row {
  return { key: `${feature} ${version}${pool === undefined ? '' : ` in ${pool}`}`, feature, version, pool };
}

/** The key of the row whose seats a row takes. */
export const poolKeyOf = (row: Row): string => (row.pool === undefined ? row.key : `${row.pool} 1.0`);

/** What the license files say about a row at one time. `count` is infinite for uncounted seats. */
export interface LicensedRow {
  readonly row: Row;
  readonly count: number;
  readonly terms: LicenseFeature;
}

/** Reads licenses as docs/reference/license-file.md describes them. */
export function licensedRowsAt(features: readonly LicenseFeature[], atMs: number): ReadonlyMap<string, LicensedRow> {
  const rows = new Map<string, LicensedRow>();
  for (const terms of features) {
    const add = (row: Row, count: number) =>
      rows.set(row.key, { row, terms, count: (rows.get(row.key)?.count ?? 0) + count });
    const seats = terms.count === 'uncounted' ? Number.POSITIVE_INFINITY : terms.count;
    const count = isActive(terms, atMs) ? seats : 0;
    if (terms.package === undefined) add(rowOf(terms.name, terms.version), count);
    for (const { name, version, seats: each = 1 } of terms.package ?? []) add(rowOf(name, version), count * each);
    for (const { name, version } of terms.suite ?? []) add(rowOf(name, version, terms.name), count);
    for (const { name, version, tokens } of terms.tokens ?? [])
      add(rowOf(name, version, terms.name), Math.floor(count / tokens));
  }
  return rows;
}

function isActive({ startsAt, expiresAt, graceDays = 0 }: LicenseFeature, atMs: number): boolean {
  if (startsAt !== undefined && atMs < Date.parse(startsAt)) return false;
  if (expiresAt === undefined) return true;
  const isDate = !expiresAt.includes('T');
  return atMs < Date.parse(expiresAt) + ((isDate ? 1 : 0) + graceDays) * dayMs;
}
