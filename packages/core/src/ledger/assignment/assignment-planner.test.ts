import { describe, expect, it, vi } from 'vitest';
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
  readonly awaited = new Set<string>();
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
    this.planner = this.fixture.ledger.planAssignments((session) => {
      if (this.awaited.has(session)) return 'awaited';
      return this.absent.has(session) ? 'absent' : 'present';
    });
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

  /** Ends the session of a client that waits. */
  leave(name: string): void {
    const client = this.#clients.get(name)!;
    const entries = this.fixture.ledger.queueOf(client.session);
    client.goodbye();
    for (const { id } of entries) this.planner.release(id);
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

describe('an entry', () => {
  it('that has left is not served, whether it waited, was set aside or was being assigned', () => {
    const site = new Site([cad(4)]);
    site.absent.add(site.wait('ann').session);
    for (const name of ['bob', 'cy', 'di', 'ed']) site.wait(name);
    site.free(1);
    expect(site.next()).toEqual(['bob']);
    for (const name of ['ann', 'bob', 'cy']) site.leave(name);
    for (const session of site.absent) site.planner.returned(session);
    site.absent.clear();
    site.free(3);
    expect(site.next()).toEqual(['di', 'ed']);
  });

  it("that leaves while its session is absent does not take the session's others with it", () => {
    const site = new Site([cad(3)]);
    const ann = site.wait('ann');
    ann.checkout('cad', { waitMs });
    const [first] = site.fixture.ledger.queueOf(ann.session);
    site.absent.add(ann.session);
    site.free(3);
    expect(site.next()).toEqual([]);
    ann.cancel(first!.checkoutSeq);
    site.planner.release(first!.id);
    site.absent.clear();
    site.planner.returned(ann.session);
    expect(site.next()).toEqual(['ann']);
    site.planner.returned(ann.session);
    expect(site.next()).toEqual([]);
  });

  it('whose session is awaited is passed by nobody in its queue, whatever they need', () => {
    const site = new Site([cad(3), { name: 'cam', count: 1 }]);
    site.awaited.add(site.wait('ann').session);
    site.wait('bob', { count: 2 });
    site.wait('cy', {}, 'cam');
    site.free(3);
    site.free(1, 'cam');
    expect(site.next()).toEqual(['cy']);
    site.awaited.clear();
    expect(site.next()).toEqual(['ann', 'bob']);
  });

  it('that is admitted from a limit is served once, also across a new policy', () => {
    const rules: TestRule[] = [{ kind: 'max', feature: 'cad', by: 'user', name: 'ann', count: 1 }];
    const site = new Site([cad(3)], rules);
    for (const name of ['ann1', 'ann2']) site.wait(name);
    site.leave('ann1');
    site.free(1);
    expect(site.next()).toEqual(['ann2']);
    site.wait('bob');
    site.free(2);
    expect(site.next()).toEqual(['bob']);
    applyRules(site.fixture, rules);
    expect(site.next()).toEqual([]);
    expect([site.apply('ann2'), site.apply('bob'), site.next()]).toEqual([1, 1, []]);
  });

  it('is served in its order after a new policy, if an assignment was applied but not yet released', () => {
    const site = new Site([cad(2)]);
    const ann = site.wait('ann');
    site.wait('bob');
    site.free(1);
    expect(site.next()).toEqual(['ann']);
    ann.goodbye();
    applyRules(site.fixture, []);
    expect(site.next()).toEqual(['bob']);
  });

  it('is chosen once more if its assignment fails, however often the failure is reported', () => {
    const site = new Site([cad(3)]);
    for (const name of ['ann', 'bob']) site.wait(name);
    site.free(1);
    expect(site.next()).toEqual(['ann']);
    site.reject('ann');
    site.reject('ann');
    site.free(2);
    expect(site.next()).toEqual(['ann', 'bob']);
  });

  it.each(['bob', 'ann2'])('of %s is chosen once more if its assignment fails after a new policy', (name) => {
    const rules: TestRule[] = [{ kind: 'max', feature: 'cad', by: 'user', name: 'ann', count: 1 }];
    const site = new Site([cad(3)], rules);
    for (const one of ['ann1', name]) site.wait(one);
    site.leave('ann1');
    site.free(3);
    expect(site.next()).toEqual([name]);
    applyRules(site.fixture, rules);
    site.reject(name);
    expect([site.next(), site.apply(name), site.next()]).toEqual([[name], 1, []]);
  });

  it('that arrives while the last one before it is being assigned is served next', () => {
    const site = new Site([cad(2)]);
    site.wait('ann');
    site.free(1);
    expect(site.next()).toEqual(['ann']);
    site.wait('bob');
    site.apply('ann');
    site.free(1);
    expect(site.next()).toEqual(['bob']);
  });

  it('that arrives behind an absent one is served after that one has left', () => {
    const site = new Site([cad(1)]);
    site.absent.add(site.wait('ann').session);
    site.free(1);
    expect(site.next()).toEqual([]);
    site.wait('bob');
    site.leave('ann');
    expect(site.next()).toEqual(['bob']);
  });

  it('is served once, however often its session returns', () => {
    const site = new Site([cad(2)]);
    const { session } = site.wait('ann');
    site.absent.add(session);
    site.free(2);
    expect(site.next()).toEqual([]);
    site.absent.clear();
    site.planner.returned(session);
    expect([site.next(), site.apply('ann')]).toEqual([['ann'], 1]);
    site.planner.returned(session);
    site.wait('bob', { count: 2 });
    expect(site.next()).toEqual([]);
  });
});

it('calls a queue abandoned only if it has entries, all are absent, and none is being assigned', () => {
  const site = new Site([cad(2)]);
  const isAbandoned = () => site.planner.isAbandoned('cad');
  expect([site.planner.isAbandoned('unlicensed'), isAbandoned()]).toEqual([false, false]);
  const { session } = site.wait('ann');
  expect(isAbandoned()).toBe(false);
  site.free(1);
  expect(site.next()).toEqual(['ann']);
  site.absent.add(session);
  expect(isAbandoned()).toBe(false);
  site.reject('ann');
  expect(isAbandoned()).toBe(true);
});

describe('entries that could share seats', () => {
  const shared = (count: number) => ({ ...cad(count), sharedBy: ['key' as const] });

  it('wait for one assignment if the license sets no limit, unless they need more seats than it takes', () => {
    const site = new Site([shared(4)]);
    for (const name of ['ann1', 'ann2', 'ann3']) site.wait(name, { shareKey: 'a' });
    site.wait('ann4', { shareKey: 'a', count: 2 });
    site.free(4);
    expect(site.next()).toEqual(['ann1', 'ann4']);
  });

  it('are served themselves if the entry that they would share with leaves', () => {
    const site = new Site([shared(2)]);
    for (const name of ['ann1', 'ann2', 'ann3']) site.wait(name, { shareKey: 'a' });
    site.free(2);
    expect(site.next()).toEqual(['ann1']);
    site.leave('ann1');
    expect(site.next()).toEqual(['ann2']);
  });

  it('keep waiting for the newer of two assignments under their key when the older one ends', () => {
    const site = new Site([shared(4)]);
    site.wait('ann1', { shareKey: 'a' });
    site.wait('ann2', { shareKey: 'a', count: 2 });
    site.free(4);
    expect(site.next()).toEqual(['ann1', 'ann2']);
    site.leave('ann1');
    site.wait('ann3', { shareKey: 'a' });
    expect(site.next()).toEqual([]);
  });

  it('are told apart from those whose seats only linger for the same user', () => {
    const site = new Site([{ ...cad(1), lingerSeconds: 60 }]);
    site.wait('ann').checkout('cad', { waitMs });
    site.fixture.install([{ ...cad(3), lingerSeconds: 60 }]);
    expect(site.next()).toEqual(['ann', 'ann']);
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

it.each([
  ['one pool', [cad(1)], 16, false],
  ['two versions', [cad(1), { ...cad(1), version: '2.0' }], 16, true],
  ['two versions under ledger version 14', [cad(1), { ...cad(1), version: '2.0' }], 14, false],
  ['a suite', [{ name: 'studio', count: 1, suite: [{ name: 'cad', version: '1.0' }] }], 14, true],
])('names the pool of an assignment for a feature with %s', (_, features, ledgerVersion, isNamed) => {
  const fixture = new LedgerFixture(features, { ledgerVersion });
  const holders = features.map((_, at) => fixture.client(`holder${at}`));
  for (const holder of holders) holder.take('cad');
  fixture.client('ann').checkout('cad', { waitMs });
  holders[0]!.goodbye();
  expect(fixture.ledger.assignable(() => true).map(({ pool }) => pool !== undefined)).toEqual([isNamed]);
});

it.each([
  [14, 1],
  [15, 2],
])(
  'under ledger version %i assigns %i of the entries that two versions could serve at once',
  (ledgerVersion, count) => {
    const fixture = new LedgerFixture([cad(1), { ...cad(1), version: '2.0' }], { ledgerVersion });
    const holder = fixture.client('holder');
    for (let held = 0; held < 2; held++) holder.take('cad');
    for (const name of ['ann', 'bob']) fixture.client(name).checkout('cad', { waitMs });
    holder.goodbye();
    expect(fixture.ledger.assignable(() => true)).toHaveLength(count);
  },
);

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

  it('are assigned alone if the ledger chooses the pool of a later part', () => {
    const site = new Site([cad(2), { name: 'cam', count: 1 }, { name: 'cam', count: 1, version: '2.0' }]);
    site.wait('ann', book('a'));
    site.wait('bob');
    site.free(2);
    site.free(2, 'cam');
    expect(site.next()).toEqual(['ann']);
    site.apply('ann');
    expect(site.next()).toEqual(['bob']);
  });

  it('pass a checkout whose session is absent', () => {
    const site = new Site([cad(1), { name: 'cam', count: 2 }]);
    site.absent.add(site.wait('ann', { count: 2 }, 'cam').session);
    site.wait('bob', book('b'));
    site.free(1);
    site.free(1, 'cam');
    expect(site.next()).toEqual(['bob']);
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

  it('wait for a full pool, whose queue has only an absent session before them', () => {
    const site = new Site([cad(1), { name: 'cam', count: 1 }]);
    site.absent.add(site.wait('ann', {}, 'cam').session);
    site.wait('bob', book('b'));
    site.free(1);
    expect(site.next()).toEqual([]);
  });

  it('do not pass an awaited session by way of another queue', () => {
    const site = new Site([cad(2), { name: 'cam', count: 1 }, { name: 'mesh', count: 1 }]);
    site.awaited.add(site.wait('ann', { ...book('a'), more: [{ feature: 'mesh', count: 1 }] }).session);
    site.wait('bob', book('b'));
    site.free(2);
    site.free(1, 'cam');
    expect(site.next()).toEqual([]);
    site.awaited.clear();
    expect(site.next()).toEqual(['bob']);
  });

  it('keep their seats from later entries once they have waited for long', () => {
    const site = new Site([cad(2), { name: 'cam', count: 1 }]);
    site.wait('ann', book('a'));
    site.wait('bob');
    site.fixture.pass(waitMs / 2);
    site.free(1);
    expect(site.next()).toEqual([]);
    site.free(1);
    expect(site.next()).toEqual(['bob']);
  });

  it('keep their seats from new checkouts on the leader too, while they are being assigned', () => {
    const site = new Site([cad(1), { name: 'cam', count: 1 }]);
    site.wait('ann', book('a'));
    site.fixture.pass(waitMs / 2);
    site.free(1);
    site.free(1, 'cam');
    expect(site.next()).toEqual(['ann']);
    expect(site.fixture.client('bob').checkout('cad')).toMatchObject({ denial: { code: 'NO_SEATS' } });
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
    expect(state.visits).toBeGreaterThan(before);
    return state.visits - before;
  }

  it('grows neither with absent or blocked entries, nor with assignments in flight', () => {
    expect(visitsWith(60, 40)).toBe(visitsWith(5, 4));
  });

  it('is none while no seat is free, while an assignment must be alone, and while the servers yield', () => {
    const site = new Site([cad(3)]);
    site.wait('ann', { count: 3, countMin: 1 });
    site.wait('bob');
    const presenceOf = vi.fn(() => 'present' as const);
    const planner = site.fixture.ledger.planAssignments(presenceOf);
    const search = () => {
      presenceOf.mockClear();
      return { chosen: planner.next(usual).length, hasExamined: presenceOf.mock.calls.length > 0 };
    };
    const idle = { chosen: 0, hasExamined: false };
    expect(search()).toEqual(idle);
    site.fixture.run({ kind: 'yield', on: true });
    site.free(1);
    expect(search()).toEqual(idle);
    site.fixture.run({ kind: 'yield', on: false });
    expect(search()).toEqual({ chosen: 1, hasExamined: true });
    site.free(1);
    expect(search()).toEqual(idle);
  });
});
