import type { LicenseFeature } from '@lic/core';
import { noticeLine } from '@lic/protocol/internal';
import { dayMs } from '@lic/runtime/internal/durations';
import { expect, it } from 'vitest';
import { featureExpiryNotices } from './feature-expiries.ts';

const endMs = Date.UTC(2027, 0, 1);

const compare = { name: 'compare', version: '12.0', count: 40 };
const ending = { ...compare, expiresAt: '2026-12-31' };
const renewal = { ...compare, startsAt: '2027-01-01' };

const endings = (daysBefore: number, ...features: LicenseFeature[]) =>
  featureExpiryNotices({ features }, endMs - daysBefore * dayMs);
const noticesAt = (daysBefore: number, graceDays = 0) => endings(daysBefore, { ...ending, graceDays }).map(noticeLine);

it.each([
  [30, 'These features expire within 30 days'],
  [7, 'These features expire within 7 days'],
  [1, 'These features expire within a day'],
  [0, "These features have expired, and can't be checked out"],
  [-400, "These features have expired, and can't be checked out"],
])('warns %i days before the expiry', (days, notice) => {
  expect(noticesAt(days)).toEqual([
    `${notice}: compare 12.0 (${days > 0 ? '40 seats until 2026-12-31 UTC' : '2026-12-31 UTC'}). Load a new license with \`lic license add FILE\`.`,
  ]);
});

it('gives no warning earlier, or after the grace period', () => {
  expect(noticesAt(30.1)).toEqual([]);
  expect(noticesAt(-1, 3)).toEqual([expect.stringMatching(/only during their grace period: .*grace until 2027-01-03/)]);
  expect(noticesAt(-3, 3)).toEqual([expect.stringContaining("can't be checked out")]);
});

it('counts the features that it does not name', () => {
  const features = Array.from({ length: 12 }, (_, at) => ({ ...ending, name: `f${at}` }));
  expect(endings(0, ...features)[0]?.text).toMatch(/f9 12.0 \([^)]*\), and 2 more\./);
});

it('warns of seats that expire while another license leaves some, and of a gap before a renewal', () => {
  expect(endings(5, ending, { ...compare, count: 5 })[0]?.text).toBe(
    'These features lose some of their seats within 7 days: compare 12.0 (45 seats until 2026-12-31 UTC, then 5 permanently).',
  );
  const late = { ...compare, startsAt: '2027-01-10' };
  expect(endings(5, ending, late)).toMatchObject([{ code: 'FEATURE_ENDING', feature: 'compare' }]);
  expect(endings(-1, ending, late)).toMatchObject([{ code: 'FEATURE_ENDED', severity: 'critical' }]);
});

it('gives no warning for a feature that is renewed in time', () => {
  for (const days of [5, 0, -5]) expect(endings(days, ending, { ...compare, startsAt: '2027-01-01' })).toEqual([]);
});

it.each<[string, LicenseFeature[]]>([
  ['a newer version', [ending, { ...renewal, version: '13.0' }]],
  ['a suite', [ending, { ...renewal, name: 'studio', suite: [{ name: 'compare', version: '12' }] }]],
  ['a renewal that overlaps its grace period', [{ ...ending, graceDays: 9 }, renewal]],
  [
    'a renewal that begins in its grace period',
    [
      { ...ending, graceDays: 9 },
      { ...compare, startsAt: '2027-01-05' },
    ],
  ],
])('needs no action for a feature that is followed by %s', (_, features) => {
  const notices = [40, 5, 0, -2, -20].flatMap((days) => endings(days, ...features));
  expect(notices.filter(({ severity }) => severity !== 'info')).toEqual([]);
});

it('warns of a renewal with fewer seats, also in a newer version', () => {
  for (const version of ['12.0', '13.0'])
    expect(endings(20, ending, { ...renewal, version, count: 39 })).toMatchObject([{ code: 'FEATURE_ENDING' }]);
});

it('warns of a gap however far ahead it is, and never takes it for a feature that was given up', () => {
  const merge = { ...compare, name: 'merge' };
  for (const version of ['12.0', '13.0']) {
    const features = [ending, merge, { ...compare, version, startsAt: '2027-06-01' }];
    expect(endings(300, ...features)).toMatchObject([{ code: 'FEATURE_GAP', severity: 'warning', feature: 'compare' }]);
    expect(endings(-60, ...features)[0]).toMatchObject({ code: 'FEATURE_ENDED', severity: 'critical' });
  }
});

it('is critical for a feature that has not begun, unless it is new in a renewal', () => {
  const merge = { ...compare, name: 'merge' };
  expect(endings(40, renewal, merge)).toMatchObject([
    {
      code: 'FEATURE_GAP',
      severity: 'critical',
      text: expect.stringContaining('no seats until 2026-12-31 UTC, then 40'),
    },
  ]);
  expect(endings(40, ending, renewal, { ...renewal, ...merge })).toMatchObject([
    { severity: 'info', feature: 'merge' },
  ]);
});

it('follows the time with one license, whose notices are cached', () => {
  const license = {
    features: [
      { ...ending, graceDays: 1 },
      { ...compare, name: 'merge' },
    ],
  };
  for (const days of [31, 30, 8, 7, 1, 0, -1, -30, -31, 31])
    expect(featureExpiryNotices(license, endMs - days * dayMs)).toEqual(endings(days, ...license.features));
});

it('is only an info for a version that a newer one replaces, and for a feature that was given up', () => {
  expect(endings(-1, ending, { ...compare, version: '13.0' })).toMatchObject([{ severity: 'info' }]);
  const merge = { ...compare, name: 'merge' };
  expect([-1, -31].map((days) => endings(days, ending, merge)[0]?.severity)).toEqual(['critical', 'info']);
});

it('makes a new notice for each stage, and for a further feature in it', () => {
  const merge = { ...compare, name: 'merge', expiresAt: '2027-01-10' };
  const ids = [29, 25, 19, 6].map((days) => endings(days, ending, merge)[0]?.id);
  expect(ids[1]).toBe(ids[0]);
  expect(new Set(ids).size).toBe(3);
});

it.each([
  [17, undefined],
  [1, 'within 30 days'],
  [-7, 'within 7 days'],
  [-13, 'within a day'],
  [-14, undefined],
])('counts the grace period of seats that a renewal drops, %i days before it', (days, within) => {
  const notices = endings(days, { ...ending, count: 10, graceDays: 14 }, { ...compare, count: 30 });
  expect(notices.map(({ text }) => /lose some of their seats (.*?):/.exec(text)?.[1])).toEqual(within ? [within] : []);
});

it('warns of a monthly period only in its last three days, and of a yearly one as of any other', () => {
  const monthly = { ...ending, startsAt: '2026-12-01' };
  const stock = { ...ending, name: 'export', metered: 'once', startsAt: '2025-01-01' } as const;
  const license = { features: [monthly, stock] };
  const severityAt = (days: number) => featureExpiryNotices(license, endMs - days * dayMs)[0]?.severity;
  expect([29, 4, 3, 1].map(severityAt)).toEqual([undefined, undefined, 'warning', 'critical']);
  for (const features of [[{ ...ending, startsAt: '2026-01-01' }], [ending, monthly]])
    expect(endings(30, ...features)).toMatchObject([{ code: 'FEATURE_ENDING' }]);
});
