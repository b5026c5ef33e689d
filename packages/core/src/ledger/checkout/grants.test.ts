import { describe, expect, it } from 'vitest';
import { LedgerFixture, type TestFeature } from '../testing/ledger-fixture.ts';
import { applyRules } from '../testing/policy-fixture.ts';
import { expectRestoredServersAgree } from '../testing/restored-servers.ts';

const cad: TestFeature = { name: 'cad', count: 1 };

describe('a grant', () => {
  it('that did not wait is not reported as coming from the queue', () => {
    const fixture = new LedgerFixture([cad]);
    const { events } = fixture.run(fixture.client('ann').checkoutCommand('cad'));
    expect(events.find(({ kind }) => kind === 'granted')).toMatchObject({ fromQueue: false });
  });

  it('that shares a seat is no overdraft, even in an overdrawn pool', () => {
    const fixture = new LedgerFixture([{ ...cad, overdraft: 1, sharedBy: ['user'] }]);
    const ann = fixture.client('ann');
    ann.take('cad');
    const grants = [fixture.client('bob').take('cad'), ann.take('cad')];
    expect(grants.map((id) => fixture.ledger.grant(id)?.overdraft)).toEqual([true, undefined]);
  });

  it('moves to a new version and back, on restored servers too', async () => {
    const fixture = new LedgerFixture([cad]);
    const next = { ...cad, version: '2.0' };
    fixture.client('ann').take('cad');
    fixture.install([next]);
    fixture.install([cad, next]);
    expect(fixture.ledger.pools()).toMatchObject([{ inUse: 1 }, { inUse: 0 }]);
    await expectRestoredServersAgree(fixture);
  });

  it('of a suite counts for a later max rule on its feature, after other grants of the suite have ended', () => {
    const fixture = new LedgerFixture([{ name: 'office', count: 3, suite: [{ name: 'cad', version: '1.0' }] }]);
    const [ann, bob] = [fixture.client('ann'), fixture.client('bob')];
    ann.take('cad');
    bob.checkin(bob.take('office'));
    applyRules(fixture, [{ feature: 'cad', kind: 'max', by: 'user', name: '*', count: 1 }]);
    expect(fixture.client('desk', { user: 'user-ann' }).checkout('cad')).toMatchObject({
      denial: { code: 'MAX_REACHED' },
    });
  });
});

describe('a denied checkout of several features', () => {
  it.each([1, 2])(
    "reports no grant, and leaves its user's lingering tokens alone, if it asked for %i",
    async (count) => {
      const tokens = ['cad', 'mesh'].map((name) => ({ name, version: '1.0', tokens: 1 }));
      const fixture = new LedgerFixture([{ name: 'tokens', count: 4, tokens, lingerSeconds: 60 }]);
      const ann = fixture.client('ann');
      ann.checkin(ann.take('cad', { count: 2 }));
      fixture.client('bob').take('cad', { count: 2 });
      const { events } = fixture.run(ann.checkoutCommand('cad', { count, more: [{ feature: 'mesh', count: 2 }] }));
      expect(events).toMatchObject([{ kind: 'denied' }]);
      expect(fixture.pool('tokens')?.inUse).toBe(4);
      await expectRestoredServersAgree(fixture);
    },
  );
});

describe('the end of a grant', () => {
  it('removes the pool of a removed feature, on restored servers too', async () => {
    const fixture = new LedgerFixture([cad]);
    const ann = fixture.client('ann');
    const grant = ann.take('cad');
    fixture.install([{ name: 'mesh', count: 1 }]);
    ann.acknowledge(grant);
    expect(fixture.pool('cad')).toBeUndefined();
    await expectRestoredServersAgree(fixture);
  });

  it('by a checkin is not remembered if the client no longer awaits the checkout', () => {
    const ann = new LedgerFixture([cad]).client('ann');
    const grant = ann.take('cad');
    ann.awaited = 2;
    expect([ann.checkin(grant).kind, ann.checkin(grant).kind]).toEqual(['done', 'refused']);
  });

  it('by a disconnect lets the seat linger', () => {
    const fixture = new LedgerFixture([{ ...cad, reclaim: 'disconnect', lingerSeconds: 60 }]);
    const ann = fixture.client('ann');
    ann.take('cad');
    fixture.run({ kind: 'disconnect', session: ann.session, epoch: ann.epoch });
    expect([...fixture.ledger.grants()]).toMatchObject([{ state: 'lingering' }]);
  });

  it('lets no seat linger in a pool that has not begun', () => {
    const fixture = new LedgerFixture([cad]);
    const ann = fixture.client('ann');
    const grant = ann.take('cad');
    fixture.install([{ ...cad, startsAt: '2026-07-01', lingerSeconds: 60 }]);
    ann.checkin(grant);
    expect(fixture.pool('cad')?.inUse).toBe(0);
  });
});
