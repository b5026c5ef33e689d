import type { License, LicenseFeature } from '@lic/core';
import { expect, it } from 'vitest';
import { dateOf, dayOf } from '../../input/calendar.ts';
import { lastDayIn } from '../features.ts';
import { type Issued, packFile } from './pack-file.ts';
import { successorsOf } from './successors.ts';

const today = dayOf('2030-01-01');

/** A license that supersedes as many earlier ones as `orders` says. */
function licenseAfter(orders: number, id: string, features: LicenseFeature[]): License {
  return { id, features, supersedes: Array.from({ length: orders }, (_, at) => `${id}-${at}`) } as License;
}

/** A last file whose superseded licenses end with their successors. */
function issuedAs(licenses: License[]): Issued {
  const ends = licenses.flatMap(({ id, supersedes = [], features }) =>
    [...supersedes, id].map((one) => [one, lastDayIn(features)] as const),
  );
  const running = new Map(ends.filter(([, last]) => last >= today));
  return { licenses, keepable: licenses, running, foreign: [], revoked: new Set() };
}

it('gives each of two long histories its own successor when an update joins their overdrafts', () => {
  const [permanent, rented] = [
    { name: 'merge', count: 70 },
    { name: 'merge', count: 3, expiresAt: '2031-06-30' },
  ];
  const issued = issuedAs([
    licenseAfter(90, 'permanent', [{ ...permanent, version: '8', overdraft: 2 }]),
    licenseAfter(90, 'rented', [{ ...rented, version: '10', overdraft: 2 }]),
  ]);
  const updated = [
    { ...permanent, version: '11', overdraft: 2 },
    { ...rented, version: '11' },
  ];
  const file = packFile(updated, issued, { today, leavesRoom: false });
  expect(file?.fresh.map(({ features, supersedes }) => [features, supersedes.length, supersedes.at(-1)])).toEqual([
    [[updated[0]], 91, 'permanent'],
    [[updated[1]], 91, 'rented'],
  ]);
});

it.each([
  [90, ['before the update']],
  [91, []],
])('a late renewal supersedes a license that outlives its successor by up to 90 days (%i)', (days, supersedes) => {
  const ended = { name: 'merge', version: '2', count: 3, expiresAt: dateOf(today - 1) };
  const other = { name: 'compare', version: '1', count: 1 };
  const licenses = [
    { id: 'updated', features: [ended], supersedes: ['before the update'] },
    { id: 'other', features: [other], supersedes: ['before the update'] },
  ] as License[];
  const running = new Map([
    ['before the update', today + days],
    ['other', Infinity],
  ]);
  const renewed = { ...ended, expiresAt: '2030-12-31' };
  const file = packFile([renewed, other], { ...issuedAs(licenses), running }, { today, leavesRoom: false });
  expect(file?.fresh).toEqual([{ features: [renewed], supersedes }]);
});

it.each([95, 97])('keeps licenses apart that would leave no room for a reissue, beside a list of %i ids', (ids) => {
  const other = { name: 'compare', version: '1', count: 1 };
  const seats = { name: 'merge', version: '3', count: 1 };
  const issued = issuedAs([
    licenseAfter(39, 'first', [{ ...seats, version: '1' }]),
    licenseAfter(39, 'second', [{ ...seats, version: '2' }]),
    licenseAfter(19, 'third', [seats]),
    licenseAfter(ids, 'unrelated', [other]),
  ]);
  const updated = [
    { ...seats, count: 3 },
    { ...other, version: '2' },
  ];
  const file = packFile(updated, issued, { today, leavesRoom: false });
  expect(file?.fresh.map(({ supersedes }) => supersedes.length).sort()).toEqual([40, 40, ids]);
});

it('supersedes a newer version with the only seats that can serve it, although they continue an older one', () => {
  const seatOf = (version: string) => [{ name: 'merge', version, count: 1 }];
  const [older, newer] = [licenseAfter(0, 'older', seatOf('1')), licenseAfter(0, 'newer', seatOf('3'))];
  const [low, high] = [{ features: seatOf('2') }, { features: seatOf('4'), continues: older }];
  const successors = successorsOf([older, newer], [low, high], today);
  expect([successors.get(older), successors.get(newer)]).toEqual([new Set([high, low]), new Set([high])]);
});

it.each([false, true])(
  'prefers a long list to one that lacks the ids of reduced seats (leavesRoom: %s)',
  (leavesRoom) => {
    const permanent = { name: 'merge', version: '1', count: 5 };
    const rented = { name: 'compare', version: '1', count: 1, expiresAt: '2030-12-31' };
    const issued = issuedAs([
      licenseAfter(90, 'large', [permanent]),
      licenseAfter(7, 'reduced', [{ ...permanent, count: 2 }]),
      licenseAfter(0, 'rented', [rented]),
    ]);
    const file = packFile([permanent, rented], issued, { today, leavesRoom });
    expect(file).toMatchObject({
      fresh: [{ features: [permanent], supersedes: expect.arrayContaining(['reduced']) }],
      kept: [{ id: 'rented' }],
    });
  },
);

it('supersedes a license with the seats that get back the grace period which it had', () => {
  const seats = { name: 'merge', version: '1', count: 3, expiresAt: '2030-07-03' };
  const other = { name: 'compare', version: '1', count: 1 };
  const issued = issuedAs([
    { id: 'shortened', features: [{ ...seats, graceDays: 7 }], supersedes: ['original'] },
    { id: 'other', features: [other], supersedes: ['original'] },
  ] as License[]);
  const running = new Map([...issued.running, ['original', dayOf(seats.expiresAt) + 14]]);
  const [restored, added] = [
    { ...seats, graceDays: 14 },
    { ...seats, expiresAt: '2030-06-30', graceDays: 14 },
  ];
  const file = packFile([restored, added, other], { ...issued, running }, { today, leavesRoom: false });
  expect(file?.fresh).toContainEqual({ features: [restored], supersedes: expect.arrayContaining(['original']) });
});

it('keeps licenses apart whose joined list would have no room for an id that outlives its successor', () => {
  const seats = { name: 'merge', version: '3', count: 1, expiresAt: '2030-12-31' };
  const other = { name: 'compare', version: '1', count: 1 };
  const issued = issuedAs([
    licenseAfter(39, 'first', [{ ...seats, version: '1' }]),
    licenseAfter(39, 'second', [{ ...seats, version: '2' }]),
    licenseAfter(14, 'third', [seats]),
    { id: 'ended', features: [{ ...seats, expiresAt: dateOf(today - 1) }], supersedes: ['original'] },
    { id: 'other', features: [other], supersedes: ['original'] },
  ] as License[]);
  const running = new Map([...issued.running, ['original', today + 7]]);
  const renewed = { ...seats, version: '4', count: 4 };
  const file = packFile([renewed, other], { ...issued, running }, { today, leavesRoom: false });
  expect(file?.fresh.map(({ supersedes }) => supersedes.includes('original'))).toEqual([true, true, true, true]);
});

it('signs a full license again under its id, although that id once had a longer grace period', () => {
  const seats = { name: 'merge', version: '1', count: 1, expiresAt: '2030-06-30', graceDays: 7 };
  const other = { name: 'compare', version: '1', count: 1, expiresAt: '2030-03-31' };
  const issued = issuedAs([licenseAfter(100, 'full', [seats]), licenseAfter(0, 'other', [other])]);
  const running = new Map([...issued.running, ['full', dayOf(seats.expiresAt) + 14]]);
  const file = packFile([seats, other], { ...issued, running, keepable: [] }, { today, leavesRoom: false });
  expect(file?.fresh).toContainEqual(expect.objectContaining({ id: 'full', features: [seats] }));
});

it('continues each license with seats of the same end when an update raises one version to that of another', () => {
  const rented = { count: 4, expiresAt: '2030-03-31' };
  const issued = issuedAs([
    licenseAfter(80, 'rented', [
      { name: 'compare', version: '9', ...rented },
      { name: 'merge', version: '9', ...rented },
    ]),
    licenseAfter(80, 'permanent', [{ name: 'compare', version: '7', count: 18 }]),
    licenseAfter(80, 'newer', [{ name: 'compare', version: '9', count: 2 }]),
    licenseAfter(80, 'short', [{ name: 'compare', version: '7', count: 1, expiresAt: '2030-11-30' }]),
  ]);
  const updated = [
    { name: 'compare', version: '9', count: 18 },
    { name: 'compare', version: '9', count: 1, expiresAt: '2030-11-30' },
    { name: 'compare', version: '10', count: 2 },
    { name: 'compare', version: '10', ...rented },
    { name: 'merge', version: '10', ...rented },
  ];
  const file = packFile(updated, issued, { today, leavesRoom: false });
  expect(new Set(file?.fresh.map(({ supersedes }) => supersedes.length))).toEqual(new Set([81]));
});
