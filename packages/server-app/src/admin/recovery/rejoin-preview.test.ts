import type { GrantView } from '@lic/core';
import { absentIncarnation } from '@lic/interfaces/internal';
import type { ServerState } from '@lic/protocol';
import { expect, it, vi } from 'vitest';
import { firstConsumptions } from '../../cluster/peers/first-consumptions.ts';
import type { ForkSearch } from '../../cluster/peers/fork-search.ts';
import type { CountedUnits } from '../../cluster/peers/record-comparisons.ts';
import { consensusIn, viewIn } from '../../cluster/replica/server-status.test.fixture.ts';
import type { UsageRecorder } from '../../usage/usage-recorder.ts';
import { givenUpLines } from './given-up-lines.ts';
import { cedar, partsOfAsh } from './recovery-parts.test.fixture.ts';
import { findGivenUp, type RejoinPreviewParts } from './rejoin-preview.ts';
import { shownMax } from './unshared-records.ts';

const sharedFork = { low: 10, high: 11, isShared: true };
const held: GrantView = {
  id: 'g1',
  session: 's1',
  state: 'active',
  checkoutSeq: 1,
  sinceMs: 0,
  leaseMs: 1,
  holdMs: 1,
  reclaim: 'lease',
  user: 'cem',
  host: 'desk',
  feature: 'cad',
  version: '1.0',
  count: 1,
};

interface Server {
  readonly usage?: Pick<UsageRecorder, 'read'>;
  /** The number of the last record in the usage files. */
  readonly records?: number;
  readonly theirs?: Partial<CountedUnits>;
  readonly state?: ServerState;
  readonly grants?: readonly GrantView[];
}

/** The preview of a server whose comparison has this outcome. */
function givenUpAfter(fork: ForkSearch | undefined, server: Server = {}) {
  const { usage, records = 0, theirs, state = 'in-control', grants = [] } = server;
  const ash = partsOfAsh();
  const open = async () => ({ first: 1, records, lines: [] });
  const parts: RejoinPreviewParts = {
    ...ash,
    ledger: { ...ash.ledger, grants: () => grants.values() },
    status: { view: () => viewIn(state), consensus: undefined },
    comparisons: {
      findFork: async () => fork,
      unitsAt: async () => ({ ...(await ash.comparisons.unitsAt()), ...theirs }),
    },
    usage: { open, read: open, ...usage },
  };
  return findGivenUp(parts, { server: cedar, instance: 'new', ledgerVersion: 15 });
}

it.each([
  [undefined, 'could not be compared'],
  [{ low: 40, high: 41, isShared: false }, 'deleted the usage records up to number 40'],
])('says that it does not know the last shared record (%j)', async (fork, text) => {
  expect(await givenUpAfter(fork)).toMatchObject({ sharedRecords: null, unknown: [expect.stringContaining(text)] });
});

it('takes the held seats from the usage files if the server has no quorum', async () => {
  const seats = { user: 'ann', host: 'desk', feature: 'cad', version: '1.0', count: 1, inUse: 1, seats: 4 };
  const head = { at: '2027-01-01T00:00:00.000Z', hash: '0'.repeat(64) };
  const lines = [
    { kind: 'granted', grant: 'g1', ...seats },
    { kind: 'granted', grant: 'g2', ...seats, user: 'bob' },
    { kind: 'ended', grant: 'g1', since: head.at, reason: 'checkedIn', ...seats },
  ].map((record, at) => JSON.stringify({ n: at + 1, ...head, ...record }));
  const usage = { read: async () => ({ first: 1, records: lines.length, lines }) };
  const givenUp = await givenUpAfter({ low: 0, high: 1, isShared: true }, { usage, records: 3, state: 'isolated' });
  expect(givenUp.seats).toEqual({ count: 1, first: ['bob on desk: 1 of cad 1.0'] });
});

it.each([
  ['in-control', sharedFork],
  ['standby', sharedFork],
  ['isolated', undefined],
] as const)('takes the held seats from the ledger if the server is %s (comparison: %j)', async (state, fork) => {
  const { seats } = await givenUpAfter(fork, { state, grants: [held] });
  expect(seats).toEqual({ count: 1, first: ['cem on desk: 1 of cad 1.0'] });
});

it.each(['lingering', 'borrowed'] as const)('does not count a %s seat as held', async (state) => {
  const { seats } = await givenUpAfter(sharedFork, { grants: [held, { ...held, state }] });
  expect(seats.count).toBe(1);
});

it('counts a bounded number of held seats, and says so', async () => {
  const { seats, unknown } = await givenUpAfter(sharedFork, { grants: new Array(50_001).fill(held) });
  expect([seats.count, seats.first.length]).toEqual([50_000, shownMax]);
  expect(unknown).toEqual([expect.stringContaining('Only the first 50000')]);
});

it('reads up to the last record', async () => {
  const line = JSON.stringify({
    n: 11,
    at: '2027-01-01T00:00:00.000Z',
    hash: '0'.repeat(64),
    kind: 'administrator',
    name: 'ann',
  });
  const usage = { read: async (from: number) => ({ first: 1, records: 11, lines: from === 11 ? [line] : [] }) };
  expect(await givenUpAfter(sharedFork, { usage, records: 11 })).toMatchObject({
    administrators: { count: 1 },
    unknown: [],
  });
});

it('stops at a gap in the usage files, and names the rest', async () => {
  const read = vi.fn().mockResolvedValueOnce({ first: 15, records: 20, lines: [] });
  const { unknown } = await givenUpAfter(sharedFork, { usage: { read }, records: 20 });
  expect(unknown).toEqual([expect.stringContaining('Usage records 11 to 20 were not examined')]);
});

it('reads a bounded number of records, and names the rest', async () => {
  const lines = Array.from({ length: 50_000 }, () => '');
  const usage = { read: async () => ({ first: 1, records: 9_000_000, lines }) };
  const { unknown } = await givenUpAfter(sharedFork, { usage, records: 9_000_000 });
  expect(unknown).toEqual([expect.stringContaining('Usage records 250011 to 9000000 were not examined')]);
});

it('says that a part of the log can not be read', async () => {
  const consensus = { ...consensusIn('learner'), unappliedCommands: () => null };
  const parts = { ...partsOfAsh(), status: { view: () => viewIn('learner'), consensus } };
  const { unknown } = await findGivenUp(parts, { server: cedar, instance: 'new', ledgerVersion: 15 });
  expect(unknown).toContainEqual(expect.stringContaining("A part of the log of ash can't be read"));
});

it('names the records that can not be read', async () => {
  const usage = { read: () => Promise.reject(new Error('The disk has failed.')) };
  const { unknown } = await givenUpAfter(sharedFork, { usage, records: 11 });
  expect(unknown).toEqual(["The usage records from 11 on can't be read: The disk has failed."]);
});

it('prints only the lists that have entries, and counts the entries that it leaves out', async () => {
  const names = { server: 'ash', join: 'cedar' };
  const nothing = await givenUpAfter(sharedFork);
  expect(givenUpLines(nothing, names)).toEqual([expect.stringMatching(/^No checkouts/)]);
  expect(givenUpLines(await givenUpAfter(undefined), names)[0]).toMatch(/^It is not known/);
  const lists = { seats: { count: 3, first: ['ann'] }, borrows: { count: 1, first: ['bob'] } };
  expect(givenUpLines({ ...nothing, ...lists }, names)).toEqual([
    expect.stringContaining('ash loses the following'),
    'Held seats (3):',
    '  - ann',
    '  - and 2 more',
    expect.stringContaining('will be revoked'),
    'Borrows (1):',
    '  - bob',
    expect.stringContaining('remain usable'),
  ]);
});

it('does not claim that units were listed before, since the other server may have lost its disk', async () => {
  const consumed = { count: 1, first: ['render 1.0: 20'] };
  const givenUp = { ...(await givenUpAfter(sharedFork)), consumed, listedBefore: 'yes' as const };
  const text = givenUpLines(givenUp, { server: 'ash', join: 'cedar' }).join('\n');
  expect(text).toMatch(/Don't record them a second time.* unless it had lost its data/s);
});

it('leaves out a consumption that the other instance has counted too', async () => {
  const head = { at: '2027-01-01T00:00:00.000Z', hash: '0'.repeat(64), kind: 'consumed', host: 'desk' };
  const units = { feature: 'render', version: '1.0', left: 90 };
  const lineOf = (n: number, count: number) => JSON.stringify({ n, ...head, user: 'ann', ...units, count });
  const usage = { read: async () => ({ first: 1, records: 12, lines: [lineOf(11, 2), lineOf(12, 7)] }) };
  const theirs = { marks: firstConsumptions([lineOf(11, 2)]), lacksIds: true };
  expect(await givenUpAfter(sharedFork, { usage, records: 12, theirs })).toMatchObject({
    consumed: { first: ['render 1.0: 7'] },
    unknown: [expect.stringContaining('are an estimate')],
  });
  expect(await givenUpAfter(sharedFork, { usage, records: 12 })).toMatchObject({
    consumed: { first: ['render 1.0: 9'] },
    unknown: [],
  });
  const { unknown } = await givenUpAfter(sharedFork, { usage, records: 12, theirs: { isComplete: false } });
  expect(unknown).toEqual([expect.stringContaining('did not report all its consumptions')]);
});

it.each<[string, string[], Record<string, string>, string | undefined]>([
  ['no other server has joined its instance', ['ash'], { cedar: 'new' }, undefined],
  ['birch has not rejoined', ['ash', 'birch', 'cedar'], { cedar: 'new' }, 'possibly'],
  ['birch is in a third instance', ['ash', 'birch', 'cedar'], { birch: 'third', cedar: 'new' }, 'possibly'],
  ['both others are in the instance to join', ['ash', 'birch', 'cedar'], { birch: 'new', cedar: 'new' }, 'yes'],
])('says whether another server has listed the same entries if %s', async (_, joined, seenIn, listedBefore) => {
  const ash = partsOfAsh();
  for (const [id, instance] of Object.entries(seenIn)) ash.sightings.note(id, instance, 'none');
  const members = ['ash', 'birch', 'cedar'].map((id) => ({
    id,
    incarnation: joined.includes(id) ? 'first' : absentIncarnation,
    voter: true,
  }));
  const engine = consensusIn('isolated');
  const status = { ...ash.status, consensus: { ...engine, status: () => ({ ...engine.status(), members }) } };
  const givenUp = await findGivenUp({ ...ash, status }, { server: cedar, instance: 'new', ledgerVersion: 15 });
  expect(givenUp.listedBefore).toBe(listedBefore);
});

it.each([
  [undefined, ['record the consumption again']],
  ['possibly', ['record the consumption again', 'only once']],
  ['yes', ["Don't record", 'already rejoined']],
] as const)('has units recorded again only once (listed before: %s)', async (listedBefore, advice) => {
  const { listedBefore: _, ...nothing } = await givenUpAfter(sharedFork);
  const adviceOn = (lists: object) =>
    givenUpLines({ ...nothing, ...lists, ...(listedBefore && { listedBefore }) }, { server: 'ash', join: 'cedar' })
      .join('\n')
      .match(/record the consumption again|only once|Don't record|already rejoined/g);
  const one = { count: 1, first: ['an entry'] };
  expect(adviceOn({ borrows: one, consumed: one })).toEqual(advice);
  expect(adviceOn({})).toBeNull();
});
