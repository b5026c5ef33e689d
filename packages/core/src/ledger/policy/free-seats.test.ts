import fc from 'fast-check';
import { expect, it } from 'vitest';
import type { PoolView, ReservationView } from '../contract/views.ts';
import { LedgerFixture, type TestClient, type TestFeature } from '../testing/ledger-fixture.ts';
import { applyRules, newClient, serveQueues, type TestRule } from '../testing/policy-fixture.ts';

// These properties know no rule of reservations or queues. They only compare the status with what checkouts get.

interface Request {
  readonly user: string;
  readonly version: string;
  readonly count: number;
}

const users = ['north', 'south', 'outsider'];
const price = 2;
const seats = fc.record({ count: fc.integer({ min: 1, max: 6 }), overdraft: fc.constantFrom(0, 0, 1, 2) });
const pools = [
  { name: 'cad', version: '1' },
  { name: 'cad', version: '2' },
  { name: 'studio', version: '1', suite: [{ name: 'cad', version: '1' }] },
  { name: 'units', version: '1', tokens: [{ name: 'cad', version: '2', tokens: price }] },
];
const licenses = fc
  .tuple(fc.subarray(pools, { minLength: 1 }), fc.array(seats, { minLength: pools.length, maxLength: pools.length }))
  .map(([some, all]) =>
    some.map((pool, at): TestFeature => {
      const { count, overdraft } = all[at]!;
      return { ...pool, count: pool.tokens ? count + 1 : count, ...(overdraft > 0 && { overdraft }) };
    }),
  );
const policies = fc.uniqueArray(
  fc.record({
    kind: fc.constant('reserve' as const),
    by: fc.constant('user' as const),
    feature: fc.constantFrom('cad', 'cad', 'studio', 'units'),
    name: fc.constantFrom('north', 'south'),
    count: fc.integer({ min: 1, max: 4 }),
  }),
  { selector: ({ feature, name }) => `${feature} ${name}` },
);
const requests = fc.record({
  user: fc.constantFrom(...users),
  version: fc.constantFrom('1', '2'),
  count: fc.constantFrom(1, 1, 2, 3, 5),
});
const changes = fc.oneof(
  { weight: 1, arbitrary: fc.record({ license: licenses }) },
  { weight: 1, arbitrary: fc.record({ policy: policies }) },
  { weight: 2, arbitrary: fc.record({ leaver: fc.nat() }) },
  { weight: 6, arbitrary: fc.record({ request: requests }) },
);

type ShownPool = PoolView & { readonly reservations: readonly ReservationView[] };

const shownPools = ({ ledger }: LedgerFixture): readonly ShownPool[] =>
  ledger.pools().map((pool) => ({ ...pool, reservations: ledger.reservations?.(pool, Infinity) ?? [] }));

/** Whether the pool has the seats for a request, of those that the status shows as free or as reserved for the user. */
function offers(pool: ShownPool, { user, version, count }: Request, which: 'all' | 'reserved'): boolean {
  const served = pool.tokens?.[0] ?? pool.suite?.[0] ?? pool;
  const own = pool.reservations.find(({ name }) => name === user)?.count ?? 0;
  const unreserved = Number(pool.count) + (pool.overdraft ?? 0) - pool.inUse - (pool.reserved ?? 0);
  return served.version >= version && count * (pool.tokens ? price : 1) <= own + (which === 'all' ? unreserved : 0);
}

/** A ledger under changing terms, with all requests that it has queued. */
class History {
  readonly fixture: LedgerFixture;
  readonly clients: TestClient[] = [];
  readonly #requests = new Map<string, Request>();
  #license: readonly TestFeature[];
  #policy: readonly TestRule[] = [];

  constructor(license: readonly TestFeature[]) {
    this.#license = license;
    this.fixture = new LedgerFixture(license);
  }

  install(license: readonly TestFeature[]): void {
    this.#license = license;
    expect(this.fixture.install(license).kind).toBe('ok');
  }

  reserve(policy: readonly TestRule[]): void {
    this.#policy = policy;
    applyRules(this.fixture, policy);
  }

  ask(request: Request): string {
    const { user, ...wanted } = request;
    const client = newClient(this.fixture, user);
    const { kind } = client.checkout('cad', { ...wanted, waitMs: 60_000 });
    if (kind !== 'denied') this.clients.push(client);
    this.#requests.set(client.session, request);
    return kind;
  }

  waiting(): readonly Request[] {
    return [...this.fixture.ledger.queue('cad')].map(({ session }) => this.#requests.get(session)!);
  }

  /** The status under the same terms if every seat were free. */
  unusedPools(): readonly ShownPool[] {
    const unused = new LedgerFixture(this.#license);
    applyRules(unused, this.#policy);
    return shownPools(unused);
  }
}

function checkFreeSeats(history: History): void {
  const { ledger } = history.fixture;
  const waiting = history.waiting();
  const unused = history.unusedPools();
  for (const request of waiting) expect(unused.some((pool) => offers(pool, request, 'all'))).toBe(true);

  /** Whether a request gets seats, if these others wait before it. */
  const isOffered = (request: Request, before: readonly Request[]) =>
    unused.some((whenUnused) => {
      const pool = shownPools(history.fixture).find(
        (one) => one.feature === whenUnused.feature && one.version === whenUnused.version,
      )!;
      const isAwaited = before.some((other) => offers(whenUnused, other, 'all'));
      return offers(pool, request, isAwaited ? 'reserved' : 'all');
    });
  for (const [at, request] of waiting.entries()) expect(isOffered(request, waiting.slice(0, at))).toBe(false);
  for (const user of users)
    for (const version of ['1', '2']) {
      const request = { user, version, count: 1 };
      expect(ledger.forecast({ ...request, feature: 'cad', host: 'new' }).granted).toBe(isOffered(request, waiting));
    }
}

it('gives each free seat to those for whom it is reserved, or else to the queue, or else to anybody', {
  tags: 'slow',
}, () => {
  fc.assert(
    fc.property(licenses, policies, fc.array(changes, { minLength: 8, maxLength: 20 }), (license, policy, steps) => {
      const history = new History(license);
      history.reserve(policy);
      for (const step of steps) {
        if ('license' in step) history.install(step.license);
        else if ('policy' in step) history.reserve(step.policy);
        else if ('leaver' in step) history.clients.splice(step.leaver % history.clients.length, 1)[0]?.goodbye();
        else if (history.ask(step.request) === 'denied')
          expect(history.unusedPools().some((pool) => offers(pool, step.request, 'all'))).toBe(false);
        serveQueues(history.fixture);
        checkFreeSeats(history);
      }
    }),
    { numRuns: 40 },
  );
});
