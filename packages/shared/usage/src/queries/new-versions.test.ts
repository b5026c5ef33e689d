import type { LedgerCommand, LedgerReply, LicenseFeature, UsageLine } from '@lic/core';
import { parseUsageLine } from '@lic/core/internal';
import { createLedger, encodeCommand, ledgerVersions } from '@lic/core/internal/ledger';
import { hourMs } from '@lic/runtime/internal/durations';
import { expect, it } from 'vitest';
import { type Models, SeatEstimate } from '../renewal/estimate.ts';
import { MonthTotals } from '../statement/month-totals.ts';
import { licenseOf, msAt } from '../testing/records.ts';
import { rowKey } from '../tracking/terms.ts';
import { CapacityReport } from './capacity-report.ts';
import type { SummaryQuery } from './usage-reader.ts';

const nowMs = msAt(10);
const anyHash = '0'.repeat(64);
const license = (version: string): LicenseFeature[] => [
  { name: 'cad', version, count: 2 },
  { name: 'credits', version, count: 4, lingerSeconds: 7_200, tokens: [{ name: 'mesh', version, tokens: 2 }] },
  { name: 'pages', version, count: 10, overdraft: 5, metered: 'month' },
];

/** A real ledger, with one session for each user. */
class Site {
  readonly records: UsageLine[] = [];
  readonly #ledger = createLedger({ verifyLicense: () => undefined });
  readonly #seqs = new Map<string, number>();
  #index = 0;

  run(command: LedgerCommand): LedgerReply {
    const { reply, lines } = this.#ledger.apply(++this.#index, encodeCommand(command));
    this.records.push(...lines.map(({ line }) => parseUsageLine(line)!));
    return reply;
  }

  request(hour: number, user: string) {
    const seq = (this.#seqs.get(user) ?? 0) + 1;
    this.#seqs.set(user, seq);
    const first = seq === 1 && { epoch: 0, opening: { user, host: 'desk', secretHash: anyHash } };
    return { at: msAt(hour), session: user.padEnd(22, '_'), seq, awaited: seq, attempt: 1, epoch: 1, ...first };
  }

  /** Returns the function that checks the seat in. */
  checkout(hour: number, user: string, feature: string): (endHour: number) => void {
    const reply = this.run({ kind: 'checkout', ...this.request(hour, user), feature, count: 1 });
    const grant = reply.kind === 'granted' ? reply.grant.id : '';
    return (endHour) => void this.run({ kind: 'checkin', ...this.request(endHour, user), grant });
  }

  consume(hour: number, count: number): void {
    const consumption = `${hour}`.padEnd(22, '_');
    this.run({ kind: 'consume', ...this.request(hour, 'ann'), consumption, feature: 'pages', count });
  }
}

/** The record of work before, across and after a reload in hour 2. */
function recordsOf(before: readonly LicenseFeature[], after: readonly LicenseFeature[]): readonly UsageLine[] {
  const site = new Site();
  const settings = { leaseMs: 60_000, drift: 0.01, marginMs: 1000, allowShortLeases: false };
  const triad = { settings, isNew: true, ledgerVersion: ledgerVersions.current };
  site.run({ kind: 'open', at: msAt(0), license: licenseOf(...before), licenseHash: anyHash, ...triad });
  const checkins = [site.checkout(0, 'ann', 'cad'), site.checkout(0, 'ann', 'mesh'), site.checkout(1, 'bob', 'cad')];
  site.checkout(1, 'bob', 'mesh')(1);
  site.consume(1, 8);
  site.run({ kind: 'install', at: msAt(2), license: licenseOf(...after), licenseHash: anyHash });
  site.checkout(3, 'bob', 'cad');
  site.consume(3, 5);
  for (const checkin of checkins) checkin(4);
  site.checkout(5, 'bob', 'cad');
  site.run({ kind: 'tick', at: msAt(6) });
  return site.records;
}

const upgraded = recordsOf(license('12'), license('13'));
const unchanged = recordsOf(license('13'), license('13'));

function figures(records: typeof upgraded, query: Partial<SummaryQuery> = {}) {
  const report = new CapacityReport({ nowMs, ...query });
  for (const record of records) report.take(record);
  return report.end();
}

it.each([{}, { feature: 'cad', fewer: 1 }, { feature: 'mesh' }, { feature: 'pages' }])(
  'reports the same as if the new version had always been licensed: %j',
  (query) => {
    const expected = figures(unchanged, query);
    const features = expected.features.map((use) => ({ ...use, replaces: ['12'] }));
    expect(figures(upgraded, query)).toEqual({ ...expected, features });
  },
);

it('estimates other counts from the history of both versions', () => {
  const [actual, expected] = [upgraded, unchanged].map((records) => {
    const models: Models = new Map();
    const usage = figures(records, { onModel: (use, model) => models.set(rowKey(use), model) });
    const estimate = new SeatEstimate(usage, { feature: 'cad' });
    for (const record of records) estimate.take(record);
    return estimate.end(models);
  });
  expect(actual).toEqual(expected);
});

it('keeps versions apart that had seats at the same time', () => {
  const { features } = figures(recordsOf([...license('12'), ...license('13')], license('13')), { feature: 'mesh' });
  const hours = features.map(({ feature, version, seatMs }) => `${feature} ${version}: ${seatMs / hourMs}`);
  expect(hours.sort()).toEqual(['credits 12: 6', 'credits 13: 10', 'mesh 12: 6', 'mesh 13: 10']);
});

it('counts each seat hour and each unit of overdraft once in a statement', () => {
  const totals = new MonthTotals('2026-10');
  for (const record of upgraded) totals.take(record, Date.parse(record.at));
  const { seats, units } = totals.end(nowMs);
  expect(seats.map(({ seatHours }) => seatHours)).toEqual([3, 9, 6, 10]);
  expect(units.map(({ overdraft }) => overdraft)).toEqual([0, 3]);
  expect(totals.lacksEarlierGrants).toBe(false);
});
