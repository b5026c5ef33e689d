import type { Ledger, PoolView } from '@lic/core';
import type { Query } from '@lic/protocol';
import { queryLimits } from '@lic/protocol/internal';
import type { PoolPage } from '@lic/protocol/internal/api';
import { LicenseTimelines } from '../../cluster/license/license-timelines.ts';
import {
  licenseTimeOf,
  listedPools,
  type PoolLedger,
  poolsPerStep,
  reservationsOf,
  underOneLicense,
} from '../../observe/status/report-pools.ts';
import { poolInReport } from '../../observe/status/report-rows.ts';
import { charsOf, statusLimits } from '../../observe/status/status-limits.ts';

interface PoolPageParts {
  readonly ledger: PoolLedger & Pick<Ledger, 'summary'>;
  readonly clock: { stampMs(): number };
}

/** Answers `pools`, in steps. */
export function poolPage(parts: PoolPageParts, query: Query<'pools'>): Generator<void, PoolPage> {
  return underOneLicense(parts.ledger, () => readPage(parts, query));
}

function* readPage({ ledger, clock }: PoolPageParts, query: Query<'pools'>): Generator<void, PoolPage> {
  const {
    feature,
    offset = 0,
    limit = queryLimits.rowsDefault,
    reservations = queryLimits.reservationsDefault,
  } = query;
  yield* LicenseTimelines.read(ledger.license());
  const { licenseHash } = ledger.summary();
  const license = ledger.license();
  const timeMs = licenseTimeOf(ledger, clock);
  const rows: PoolPage['rows'] = [];
  let seen = 0;
  let total = 0;
  let chars = 0;
  for (const view of listedPools(ledger, timeMs)) {
    const isMatch = feature === undefined || serves(view, feature);
    if (isMatch) total++;
    const isListed = isMatch && total > offset && rows.length < limit && chars < statusLimits.pageCharsMax;
    if (isListed) {
      const row = { ...poolInReport(view, license, timeMs), ...reservationsOf(ledger, view, reservations) };
      rows.push(row);
      chars += charsOf(row);
    }
    if (++seen % poolsPerStep === 0 || isListed) yield;
  }
  const next = offset + rows.length;
  return { rows, total, ...(next < total && { next }), licenseHash };
}

function serves({ feature, suite, tokens }: PoolView, wanted: string): boolean {
  return feature === wanted || (suite ?? tokens ?? []).some(({ name }) => name === wanted);
}
