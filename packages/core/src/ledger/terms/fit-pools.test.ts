import { minuteMs } from '@lic/runtime/internal/durations';
import { describe, expect, it } from 'vitest';
import { LedgerFixture, startMs, type TestFeature } from '../testing/ledger-fixture.ts';
import { applyRules, newClient } from '../testing/policy-fixture.ts';

const cad: TestFeature = { name: 'cad', count: 1 };
const wait = { waitMs: 1000 };
const perUser = (count: number) => [{ kind: 'max', feature: 'cad', by: 'user', name: '*', count } as const];

describe('a reload', () => {
  it('leaves a waiting checkout counted once, for its pool and for its limit', () => {
    const fixture = new LedgerFixture([cad]);
    applyRules(fixture, perUser(2));
    for (const user of ['holder', 'ann']) newClient(fixture, user).checkout('cad', wait);
    fixture.install([cad]);
    expect(fixture.pool('cad')).toMatchObject({ queued: 1 });
    for (const user of ['ann', 'ann']) newClient(fixture, user).checkout('cad', wait);
    expect([...fixture.ledger.queue('cad')].map(({ limit }) => limit)).toEqual([undefined, undefined, 'waiting']);
  });

  it('gives the next grants the new lease of their feature', () => {
    const fixture = new LedgerFixture([cad]);
    fixture.install([{ ...cad, leaseSeconds: 10 }]);
    expect(fixture.client('ann').checkout('cad')).toMatchObject({ grant: { leaseMs: 10_000, holdMs: 11_100 } });
  });

  it('lets all spellings of a user share a seat of a new feature', () => {
    const fixture = new LedgerFixture([cad]);
    fixture.install([{ name: 'cam', count: 1, sharedBy: ['user'] }]);
    expect(['Ann', 'ann'].map((user) => newClient(fixture, user).checkout('cam').kind)).toEqual(['granted', 'granted']);
  });

  it('never lets a cancelled checkout share a seat, although the earlier terms of sharing return', () => {
    const byUser: TestFeature = { ...cad, sharedBy: ['user'], sharersMax: 2 };
    const fixture = new LedgerFixture([byUser]);
    const ann = fixture.client('ann');
    const [first, second] = [ann.take('cad'), ann.take('cad')];
    expect(ann.checkout('cad', wait).kind).toBe('queued');
    fixture.install([cad]);
    ann.cancel(3);
    fixture.install([byUser]);
    ann.checkin(first);
    expect(fixture.ledger.grantsOf(ann.session)).toMatchObject([{ id: second }]);
  });
});

it('admits a waiting checkout when a policy raises its limit', () => {
  const fixture = new LedgerFixture([cad]);
  applyRules(fixture, perUser(1));
  for (const user of ['ann', 'ann']) newClient(fixture, user).checkout('cad', wait);
  applyRules(fixture, perUser(2));
  expect([...fixture.ledger.queue('cad')]).toMatchObject([{ limit: 'admitted' }]);
});

it('ends the grants of an expired feature as much later as a provisional step is long', () => {
  const fixture = new LedgerFixture([{ ...cad, expiresAt: new Date(startMs + minuteMs).toISOString() }]);
  fixture.client('ann').take('cad');
  fixture.step(2 * minuteMs, 'start');
  expect(fixture.ledger.nextDeadlineMs()).toBe(fixture.atMs + minuteMs);
  expect(fixture.pass(minuteMs).events).toMatchObject([{ kind: 'ended', reason: 'expired' }]);
});
