import { describe, expect, it } from 'vitest';
import { applyCommand } from '../apply/apply-command.ts';
import { decodeCommand } from '../commands/command-codec.ts';
import { LedgerState } from '../state/ledger-state.ts';
import { LedgerFixture, secretHash, type TestFeature } from '../testing/ledger-fixture.ts';
import { applyRules, newClient } from '../testing/policy-fixture.ts';

const wait = { waitMs: 600_000 };
const cad = { name: 'cad', count: 100 };

/** The number of records that the fixture's last command has read or changed. */
function visitsOfLast({ log }: LedgerFixture): number {
  const state = new LedgerState();
  for (const bytes of log) {
    state.updateHash();
    state.visits = 0;
    applyCommand(state, decodeCommand(bytes));
  }
  return state.visits;
}

function visitsOfTick(fixture: LedgerFixture): number {
  fixture.pass(1);
  return visitsOfLast(fixture);
}

function withLimit(count: number, feature: TestFeature = cad): LedgerFixture {
  const fixture = new LedgerFixture([feature]);
  applyRules(fixture, [{ feature: 'cad', kind: 'max', by: 'user', name: '*', count }]);
  return fixture;
}

it('examines only the first waiter at a limit that gains too little room', () => {
  const visitsWith = (waiters: number): number => {
    const fixture = withLimit(2);
    const ann = newClient(fixture, 'ann');
    const [grant] = [ann.take('cad'), ann.take('cad')];
    for (let left = waiters; left > 0; left--) ann.checkout('cad', { ...wait, count: 2 });
    ann.checkin(grant);
    return visitsOfLast(fixture);
  };
  expect([visitsWith(1), visitsWith(5)]).toEqual([visitsWith(0) + 1, visitsWith(0) + 1]);
});

it("examines the first waiter under a booking's key only while the booking has seats and checkouts are open", () => {
  const fixture = withLimit(2);
  const booking = secretHash('job');
  const ann = newClient(fixture, 'ann');
  ann.take('cad', { book: true, booking, count: 2 });
  const [grant] = [ann.take('cad', { booking }), ann.take('cad', { booking })];
  for (let left = 3; left > 0; left--) ann.checkout('cad', { ...wait, booking, count: 2 });
  expect(visitsOfTick(fixture)).toBe(0);
  ann.checkin(grant);
  expect(visitsOfTick(fixture)).toBe(1);
  fixture.run({ kind: 'yield', on: true });
  expect(visitsOfTick(fixture)).toBe(0);
});

describe('waiters under the key of a share', () => {
  const shared: TestFeature = { ...cad, sharedBy: ['key'] };

  /** Ann is at her limit. She has a share of one seat, and waiters that need 2, 3 and more seats of it. */
  function besideSmallShare(waiters: number) {
    const fixture = withLimit(10, shared);
    const ann = newClient(fixture, 'ann');
    const grant = ann.take('cad', { shareKey: 'job' });
    ann.take('cad', { count: 9 });
    for (let count = 2; count < 2 + waiters; count++) ann.checkout('cad', { ...wait, shareKey: 'job', count });
    return { fixture, ann, grant };
  }

  it('are examined when the share changes, and not in other commands', () => {
    const visits = [1, 4].map((waiters) => {
      const { fixture, ann } = besideSmallShare(waiters);
      expect(visitsOfTick(fixture)).toBe(0);
      ann.take('cad', { shareKey: 'job' });
      return visitsOfLast(fixture);
    });
    expect(visits[1]! - visits[0]!).toBe(3);
  });

  it('are not examined when the share ends', () => {
    const [few, many] = [1, 4].map((waiters) => {
      const { fixture, ann, grant } = besideSmallShare(waiters);
      ann.checkin(grant);
      return visitsOfLast(fixture);
    });
    expect(many).toBe(few);
  });

  it('are not examined again while other shares fill their limits', () => {
    const [few, many] = [1, 4].map((users) => {
      const fixture = withLimit(1, shared);
      const ann = newClient(fixture, 'ann');
      ann.take('cad', { shareKey: 'job' });
      for (let user = 0; user < users; user++) {
        const client = newClient(fixture, `user${user}`);
        client.take('cad', { shareKey: `own${user}` });
        client.checkout('cad', { ...wait, shareKey: 'job' });
      }
      ann.take('cad', { shareKey: 'job' });
      return visitsOfLast(fixture);
    });
    expect(many).toBe(few);
  });
});

it('examines the entries that are too large for a lingering seat once', () => {
  const visits = [1, 4].map((entries) => {
    const fixture = new LedgerFixture([{ ...cad, count: 2, lingerSeconds: 60 }]);
    const ann = newClient(fixture, 'ann');
    const [grant] = [ann.take('cad'), ann.take('cad')];
    for (let left = entries; left > 0; left--) ann.checkout('cad', { ...wait, count: 2 });
    ann.checkin(grant);
    const ofCheckin = visitsOfLast(fixture);
    expect(visitsOfTick(fixture)).toBe(0);
    return ofCheckin;
  });
  expect(visits[1]! - visits[0]!).toBe(3);
});

it("examines no other user's entry when a named seat is checked in", () => {
  const [few, many] = [1, 4].map((entries) => {
    const fixture = new LedgerFixture([{ ...cad, named: { changesMax: 0, per: 'day' }, sharersMax: 1 }]);
    const [ann, bob] = [fixture.client('ann'), fixture.client('bob')];
    const grant = ann.take('cad');
    for (let left = entries; left >= 0; left--) bob.checkout('cad', wait);
    ann.checkin(grant);
    return visitsOfLast(fixture);
  });
  expect(many).toBe(few);
});
