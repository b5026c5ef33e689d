import { describe, expect, it } from 'vitest';
import { applyCommand } from '../apply/apply-command.ts';
import { decodeCommand } from '../commands/command-codec.ts';
import type { AssignableView } from '../contract/views.ts';
import { LedgerState } from '../state/ledger-state.ts';
import { type CheckoutOptions, LedgerFixture, type TestClient, type TestFeature } from '../testing/ledger-fixture.ts';
import { applyRules, type TestRule } from '../testing/policy-fixture.ts';
import { AssignmentPlanner, type PlanOptions } from './assignment-planner.ts';

const waitMs = 600_000;
const usual: PlanOptions = { countMax: Infinity, areTermsChanging: false };

/** A leader whose assignments stay in flight until a test applies them. At first, one client holds all seats. */
class Site {
  readonly fixture: LedgerFixture;
  readonly absent = new Set<string>();
  readonly planner: AssignmentPlanner;
  readonly #holder: TestClient;
  readonly #held = new Map<string, string[]>();
  readonly #clients = new Map<string, TestClient>();
  readonly #inFlight = new Map<string, AssignableView>();

  constructor(features: readonly (TestFeature & { count: number })[], rules: readonly TestRule[] = []) {
    this.fixture = new LedgerFixture(features);
    this.#holder = this.fixture.client('holder');
    for (const { name, count } of features) {
      const grants = Array.from({ length: count }, () => this.#holder.take(name));
      this.#held.set(name, [...(this.#held.get(name) ?? []), ...grants]);
    }
    if (rules.length > 0) applyRules(this.fixture, rules);
    this.planner = this.fixture.ledger.planAssignments((session) => (this.absent.has(session) ? 'absent' : 'present'));
  }

  /** Queues a checkout in a new session. The user is the name without its digits. */
  wait(name: string, request: CheckoutOptions = {}, feature = 'cad'): TestClient {
    const client = this.fixture.client(name, { user: name.replace(/\d/g, '') });
    expect(client.checkout(feature, { waitMs, ...request }).kind).toBe('queued');
    this.#clients.set(name, client);
    return client;
  }

  free(seats: number, feature = 'cad'): void {
    for (const grant of this.#held.get(feature)!.splice(0, seats)) this.#holder.checkin(grant);
  }

  /** The names of the clients that are chosen next. */
  next(options: Partial<PlanOptions> = {}): string[] {
    const hash = this.fixture.ledger.hash();
    const entries = this.planner.next({ ...usual, ...options });
    expect(this.fixture.ledger.hash()).toBe(hash);
    return entries.map((entry) => {
      const [name] = [...this.#clients].find(([, { session }]) => session === entry.session)!;
      this.#inFlight.set(name, entry);
      return name;
    });
  }

  /** Applies an assignment, and returns the seats that it has granted. */
  apply(name: string, epoch = 1): number {
    const { id, pool } = this.#inFlight.get(name)!;
    const { reply, events } = this.fixture.run({ kind: 'assign', entry: id, epoch, ...(pool && { pool }) });
    for (const event of events) if (event.kind === 'granted') this.planner.release(event.place!);
    this.planner.release(id);
    return reply.kind === 'granted' ? reply.grant.count : 0;
  }

  reject(name: string): void {
    expect(this.apply(name, 0)).toBe(0);
  }
}

const cad = (count: number) => ({ name: 'cad', count });

describe('free seats', () => {
  it('serve every entry that fits, each one once, and none past one that needs more', () => {
    const site = new Site([cad(8)]);
    for (const [name, count] of Object.entries({ ann: 2, bob: 1, cy: 3, di: 1 })) site.wait(name, { count });
    site.free(5);
    expect(site.next()).toEqual(['ann', 'bob']);
    expect(site.fixture.pool('cad')?.inUse).toBe(3);
    expect(site.next()).toEqual([]);
    site.free(2);
    expect(site.next({ countMax: 1 })).toEqual(['cy']);
    expect(site.next()).toEqual(['di']);
    expect(['ann', 'bob', 'cy', 'di'].map((name) => site.apply(name))).toEqual([2, 1, 3, 1]);
  });

  it('stay free for an entry whose assignment is rejected', () => {
    const site = new Site([cad(4)]);
    for (const [name, count] of Object.entries({ ann: 2, bob: 1, cy: 1 })) site.wait(name, { count });
    site.free(3);
    expect(site.next()).toEqual(['ann', 'bob']);
    site.reject('ann');
    expect(site.next()).toEqual(['ann']);
    expect([site.apply('bob'), site.apply('ann')]).toEqual([1, 2]);
  });

  it('go to an earlier entry that returns, except those that are being assigned', () => {
    const site = new Site([cad(4)]);
    const { session } = site.wait('ann', { count: 2 });
    for (const name of ['bob', 'cy']) site.wait(name);
    site.absent.add(session);
    site.free(1);
    expect(site.next()).toEqual(['bob']);
    site.absent.delete(session);
    site.planner.returned(session);
    site.free(1);
    expect(site.next()).toEqual([]);
    site.free(1);
    expect(site.next()).toEqual(['ann']);
    expect([site.apply('bob'), site.apply('ann')]).toEqual([1, 2]);
  });

  it('are counted in the pool that each entry will use', () => {
    const site = new Site([cad(1), { ...cad(1), version: '2.0' }]);
    for (const name of ['ann', 'bob', 'cy']) site.wait(name);
    site.free(2);
    expect(site.next()).toEqual(['ann', 'bob']);
    site.reject('ann');
    site.apply('bob');
    expect(site.fixture.ledger.pools().map(({ inUse }) => inUse)).toEqual([0, 1]);
  });

  it('are counted once for entries that will share them', () => {
    const site = new Site([{ ...cad(3), sharedBy: ['key'], sharersMax: 2 }]);
    for (const name of ['ann1', 'ann2', 'ann3', 'bob', 'cy']) site.wait(name, { shareKey: name.charAt(0) });
    site.free(3);
    expect(site.next()).toEqual(['ann1', 'ann3', 'bob']);
    for (const name of ['ann1', 'ann3', 'bob']) site.apply(name);
    expect(site.fixture.ledger.summary().queued).toBe(1);
  });
});

describe('an entry that accepts fewer seats', () => {
  it('does not take the seats of an earlier entry whose assignment fails', () => {
    const site = new Site([cad(6)]);
    site.wait('ann');
    site.wait('bob', { count: 5, countMin: 1 });
    site.wait('cy');
    site.free(3);
    expect(site.next()).toEqual(['ann']);
    site.reject('ann');
    expect(site.next()).toEqual(['ann']);
    expect(site.apply('ann')).toBe(1);
    expect(site.next()).toEqual(['bob']);
    expect(site.apply('bob')).toBe(2);
  });

  it('also takes seats that are freed meanwhile, so nobody else counts on them', () => {
    const site = new Site([cad(6)]);
    site.wait('ann', { count: 3, countMin: 1 });
    site.wait('bob', { count: 2 });
    site.wait('cy');
    site.free(1);
    expect(site.next()).toEqual(['ann']);
    site.free(3);
    expect(site.next()).toEqual([]);
    expect(site.apply('ann')).toBe(3);
    expect(site.next()).toEqual([]);
  });

  it('is served together with others if its full count is free', () => {
    const site = new Site([cad(6)]);
    for (const name of ['ann', 'bob', 'cy']) site.wait(name, { count: 2, countMin: 1 });
    site.free(6);
    expect(site.next()).toEqual(['ann', 'bob', 'cy']);
  });
});

describe('the policy', () => {
  const reserve = (count: number): TestRule => ({ kind: 'reserve', feature: 'cad', by: 'user', name: 'vip', count });

  it('keeps reserved seats for their users, who pass the queue only for those', () => {
    const site = new Site([cad(6)], [reserve(2)]);
    site.wait('ann');
    site.wait('bob', { count: 2 });
    for (const name of ['vip1', 'vip2', 'vip3']) site.wait(name);
    site.free(4);
    expect(site.next()).toEqual(['ann', 'vip1', 'vip2']);
    expect(site.next()).toEqual([]);
    site.reject('vip1');
    expect(site.next()).toEqual(['vip1']);
    expect(['ann', 'vip2', 'vip1'].map((name) => site.apply(name))).toEqual([1, 1, 1]);
  });

  it('does not keep a reserved seat again that is being assigned', () => {
    const site = new Site([cad(3)], [reserve(1)]);
    for (const name of ['vip', 'ann', 'bob']) site.wait(name);
    site.free(1);
    expect(site.next()).toEqual(['vip']);
    site.free(1);
    expect(site.next()).toEqual(['ann']);
  });

  it('lets a user have all seats up to a limit simultaneously, and no more', () => {
    const site = new Site([cad(4)], [{ kind: 'max', feature: 'cad', by: 'user', name: 'ann', count: 2 }]);
    for (const name of ['ann1', 'ann2']) site.wait(name);
    const third = site.fixture.client('ann3', { user: 'ann' });
    third.checkout('cad', { waitMs });
    site.wait('bob');
    site.free(4);
    expect(site.next()).toEqual(['ann1', 'ann2', 'bob']);
    expect(['ann1', 'ann2', 'bob'].map((name) => site.apply(name))).toEqual([1, 1, 1]);
    expect(site.fixture.ledger.grantsOf(third.session)).toEqual([]);
  });

  it('reorders the entries when it changes, after those in flight', () => {
    const site = new Site([cad(3)]);
    for (const name of ['ann', 'bob', 'cy']) site.wait(name);
    site.free(1);
    expect(site.next()).toEqual(['ann']);
    applyRules(site.fixture, [{ kind: 'priority', feature: 'cad', by: 'user', name: 'cy', count: 5 }]);
    site.free(2);
    expect(site.next()).toEqual([]);
    site.apply('ann');
    expect(site.next()).toEqual(['cy', 'bob']);
  });
});

describe('a license that shrinks before the assignments are applied', () => {
  it('lets no small entry pass a large one', () => {
    const site = new Site([cad(4)]);
    site.wait('ann', { count: 2 });
    site.wait('bob');
    site.free(3);
    expect(site.next({ areTermsChanging: true })).toEqual(['ann']);
    site.fixture.install([cad(2)]);
    expect(site.apply('ann')).toBe(0);
    expect(site.next()).toEqual([]);
  });

  it('is expected from a second before a pool expires', () => {
    const expiresAt = '2026-06-02T00:00:00Z';
    const { planner } = new Site([{ ...cad(1), expiresAt }]);
    const isNear = (beforeMs: number) => planner.isPoolChangeNear(Date.parse(expiresAt) - beforeMs);
    expect([isNear(1_001), isNear(1_000)]).toEqual([false, true]);
  });
});

describe('bookings of several features', () => {
  const book = (key: string): CheckoutOptions => ({
    book: true,
    booking: key.repeat(64),
    more: [{ feature: 'cam', count: 1 }],
  });

  it.each([0, waitMs / 2])('count their seats once in every queue, after %i ms', (waitedMs) => {
    const site = new Site([cad(3), { name: 'cam', count: 3 }]);
    site.wait('ann', book('a'));
    site.wait('bob', book('b'));
    site.wait('cy', {}, 'cam');
    site.wait('di', {}, 'cam');
    site.fixture.pass(waitedMs);
    site.free(2);
    site.free(3, 'cam');
    expect(site.next()).toEqual(['ann', 'bob', 'cy']);
    site.reject('ann');
    expect(site.next()).toEqual(['ann']);
    expect(['bob', 'cy', 'ann'].map((name) => site.apply(name))).toEqual([1, 1, 1]);
    expect(site.next()).toEqual([]);
  });

  it('follow an earlier checkout that is being served, but pass none that waits', () => {
    const site = new Site([cad(2), { name: 'cam', count: 3 }]);
    site.wait('ann', { count: 2 }, 'cam');
    site.wait('bob', book('b'));
    site.free(1);
    site.free(1, 'cam');
    expect(site.next()).toEqual([]);
    site.free(2, 'cam');
    expect(site.next()).toEqual(['ann', 'bob']);
  });
});

describe('the work of a search', () => {
  /** The entries that a search examines once the waiters were seen, and half of the seats are being assigned. */
  function visitsWith(waiters: number, seats: number): number {
    const site = new Site([cad(seats)], [{ kind: 'reserve', feature: 'cad', by: 'user', name: 'vip', count: 1 }]);
    const [gone, service] = [site.fixture.client('gone'), site.fixture.client('service')];
    for (const client of [gone, service]) for (let left = waiters; left > 0; left--) client.checkout('cad', { waitMs });
    site.free(seats / 2);
    const state = new LedgerState();
    for (const bytes of site.fixture.log) applyCommand(state, decodeCommand(bytes));
    const planner = new AssignmentPlanner(
      () => state,
      (session) => (session === gone.session ? 'absent' : 'present'),
    );
    expect(planner.next(usual)).toHaveLength(seats / 2 - 1);
    const before = state.visits;
    expect([planner.next(usual), planner.isAbandoned('cad')]).toEqual([[], false]);
    return state.visits - before;
  }

  it('grows neither with absent or blocked entries, nor with assignments in flight', { tags: 'slow' }, () => {
    expect(visitsWith(500, 400)).toBe(visitsWith(5, 4));
  });
});
