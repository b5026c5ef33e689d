import { hourMs } from '@lic/runtime/internal/durations';
import { describe, expect, it } from 'vitest';
import { ledgerLimits } from '../contract/limits.ts';
import { LedgerFixture, licenseText, secretHash, startMs, type TestFeature } from '../testing/ledger-fixture.ts';
import { applyRules, newClient, serveQueues } from '../testing/policy-fixture.ts';
import { expectRestoredServersAgree } from '../testing/restored-servers.ts';

const cad: TestFeature = { name: 'cad', count: 1 };
const mesh: TestFeature = { name: 'mesh', count: 1 };
const wait = { waitMs: 9 * hourMs };

/** A ledger in which bob holds the only seat of `cad`. */
function full() {
  const fixture = new LedgerFixture([cad]);
  const bob = fixture.client('bob');
  return { fixture, bob, grant: bob.take('cad'), ann: fixture.client('ann') };
}

describe('the order of a queue', () => {
  it('is by priority, then by arrival', () => {
    const { fixture } = full();
    const levels = { high: 2, middle: 1 };
    applyRules(
      fixture,
      Object.entries(levels).map(([name, count]) => ({ feature: 'cad', kind: 'priority', by: 'user', name, count })),
    );
    const sessions = ['low', 'high', 'low', 'middle', 'high', 'middle', 'low'].map((user) => {
      const client = newClient(fixture, user);
      client.checkout('cad', wait);
      return client.session;
    });
    expect([...fixture.ledger.queue('cad')].map(({ session }) => sessions.indexOf(session))).toEqual([
      1, 4, 3, 5, 0, 2, 6,
    ]);
  });

  it("is not lifted by somebody else's unused reservation", () => {
    const fixture = new LedgerFixture([{ ...cad, count: 3 }]);
    applyRules(fixture, [{ feature: 'cad', kind: 'reserve', by: 'user', name: 'eve', count: 1 }]);
    newClient(fixture, 'bob').take('cad');
    newClient(fixture, 'large').checkout('cad', { count: 2, ...wait });
    newClient(fixture, 'small').checkout('cad', wait);
    expect(serveQueues(fixture)).toEqual([]);
  });

  it.each([
    ['checkout', {}],
    ['booking', { booking: secretHash('job'), book: true, more: [{ feature: 'mesh', count: 1 }] }],
  ])('keeps no seats for a %s during a period with too few for it', (_, request) => {
    const hoursLater = (hours: number) => new Date(startMs + hours * hourMs).toISOString();
    const others = [{ expiresAt: hoursLater(1) }, { startsAt: hoursLater(2) }].map((period, at) =>
      licenseText([{ ...cad, ...period }], { id: `add-on-${at}` }),
    );
    const fixture = new LedgerFixture([{ ...cad, count: 2 }, mesh], { others });
    const bob = fixture.client('bob');
    bob.take('cad');
    expect(fixture.client('large').checkout('cad', { count: 3, ...request, ...wait }).kind).toBe('queued');
    fixture.atMs += ledgerLimits.bookingPassedMsMax;
    expect(bob.checkout('cad').kind).toBe('denied');
    fixture.atMs = startMs + hourMs;
    expect(bob.checkout('cad').kind).toBe('granted');
  });
});

describe('a checkout that has left the queue', () => {
  it('no longer counts for a max rule', () => {
    const { fixture, ann } = full();
    applyRules(fixture, [{ feature: 'cad', kind: 'max', by: 'user', name: '*', count: 1 }]);
    ann.checkout('cad', wait);
    ann.cancel(1);
    expect(fixture.ledger.queueHeads()).toEqual([]);
    expect(ann.checkout('cad', wait).kind).toBe('queued');
  });

  it('with its feature leaves nothing that a restored server lacks', async () => {
    const { fixture, ann } = full();
    ann.checkout('cad', wait);
    fixture.install([mesh]);
    expect(ann.checkout('cad')).toMatchObject({ denial: { code: 'UNKNOWN_FEATURE' } });
    await expectRestoredServersAgree(fixture);
  });
});

describe('a checkout that waits under a personal key', () => {
  const untilMs = startMs + 5000;

  function waiting() {
    const { fixture, ann, bob, grant } = full();
    fixture.run({ kind: 'userAdd', users: [{ name: 'ann', key: 'ann-1' }], untilMs });
    ann.checkout('cad', { credential: 'ann-1', ...wait });
    return { fixture, ann, bob, grant };
  }

  it('keeps the seat that it got before the key expired', () => {
    const { fixture, ann, bob, grant } = waiting();
    bob.checkin(grant);
    serveQueues(fixture);
    expect(fixture.ledger.nextDeadlineMs()).toBeNull();
    fixture.atMs = untilMs;
    fixture.run({ kind: 'tick' });
    expect(fixture.ledger.grantsOf(ann.session)).toMatchObject([{ state: 'active' }]);
  });

  it("outlasts the key after a recovery on a customer's own servers, on restored ones too", async () => {
    const { fixture, ann } = waiting();
    fixture.run({ kind: 'recover' });
    fixture.atMs = untilMs;
    fixture.run({ kind: 'opened' });
    expect(fixture.ledger.queueOf(ann.session)).toHaveLength(1);
    await expectRestoredServersAgree(fixture);
  });
});

it('assigns an added named seat to a waiting user who still uses the pool from before it had named users', () => {
  const named = { ...cad, named: { changesMax: 1, per: 'month' } } as const;
  const floating = { ...cad, version: '2.0' };
  const fixture = new LedgerFixture([{ ...cad, sharedBy: ['user'] }, floating]);
  const ann = newClient(fixture, 'ann');
  ann.take('cad');
  newClient(fixture, 'bob').take('cad');
  fixture.install([named, floating]);
  fixture.run({ kind: 'name', feature: 'cad', version: '1.0', user: 'cem' });
  expect(ann.checkout('cad', wait).kind).toBe('queued');
  fixture.install([{ ...named, count: 2 }, floating]);
  expect(fixture.ledger.grantsOf(ann.session)).toHaveLength(2);
  expect([...fixture.ledger.namedSeats()]).toMatchObject([{ user: 'cem' }, { user: 'ann' }]);
});
