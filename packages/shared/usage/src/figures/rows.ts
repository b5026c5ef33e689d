import { compareVersions } from '@lic/core';
import type { FeatureKind } from '@lic/protocol/api';
import type { StoredGauge } from '../tracking/gauges.ts';
import { isVersion, rowKey } from '../tracking/terms.ts';
import type { RowTotals } from '../tracking/totals.ts';
import type { Tally } from '../tracking/tracker.ts';

/** A pool, or a feature that one serves: its figures, and its state at the end of the report. */
export interface Row extends StoredGauge {
  readonly kind: FeatureKind;
  readonly totals: RowTotals;
  /** Set if a suite or tokens serve it. */
  readonly pool: Row | undefined;
  readonly members: Row[];
}

/** All rows that are known at the end of a report, by feature and version. */
export function rowsOf({ totals, state }: Tally): readonly Row[] {
  const rows = new Map<string, Row>();
  for (const gauge of state.gauges) {
    const { id, terms, count } = gauge;
    const key = rowKey(id);
    const pool = id.pool && rows.get(rowKey(id.pool));
    const kind = terms.kind === 'floating' && count.licensed === null ? 'uncounted' : terms.kind;
    const row = { ...gauge, kind, totals: totals.row(key, id), pool, members: [] } satisfies Row;
    pool?.members.push(row);
    rows.set(key, row);
  }
  return [...rows.values()].sort(
    ({ id: a }, { id: b }) =>
      (a.feature < b.feature ? -1 : Number(a.feature > b.feature)) ||
      (isVersion(a.version) && isVersion(b.version) ? compareVersions(a.version, b.version) : 0),
  );
}

/** Whether a row was licensed, used or asked for in the report's time. */
export function isListed({ totals, count, members }: Row): boolean {
  const wasLicensed = count.licensed !== 0 || totals.counts.some(([, licensed]) => licensed !== 0);
  return wasLicensed || totals.peak > 0 || totals.uses.size > 0 || members.some(isListed);
}
