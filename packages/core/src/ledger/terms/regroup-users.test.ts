import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { parsePolicy } from '../../policy/parse-policy.ts';
import { foldedNamesVersion } from '../contract/ledger-versions.ts';
import { LedgerFixture, type TestFeature } from '../testing/ledger-fixture.ts';
import { expectRestoredServersAgree } from '../testing/restored-servers.ts';

const borrow = { longestSeconds: 86_400, countMax: 3 };
const cad: TestFeature = { name: 'cad', count: 2, named: { changesMax: 0, per: 'year' }, borrow };
const held = foldedNamesVersion - 1;

function site(features: readonly TestFeature[], ledgerVersion = foldedNamesVersion) {
  const fixture = new LedgerFixture(features, { ledgerVersion });
  let clients = 0;
  const client = (user: string, host = 'desk') => fixture.client(`client-${++clients}`, { user, host });
  return {
    fixture,
    client,
    outcome(user: string, host?: string) {
      const reply = client(user, host).checkout('cad');
      return reply.kind === 'denied' ? reply.denial.code : reply.kind;
    },
    policy(rest: string) {
      const text = `policy: 1\n${rest}`;
      expect(fixture.reply({ kind: 'policy', text, document: parsePolicy(text) })).toEqual({ kind: 'ok' });
    },
    raise: () => fixture.run({ kind: 'raiseVersion', ledgerVersion: foldedNamesVersion }),
    owners: () => [...fixture.ledger.namedSeats()].map(({ user }) => user),
    states: () => [...fixture.ledger.grants()].map(({ state }) => state),
  };
}

describe('rules', () => {
  const rules =
    "groups: { out: [Eve] }\nfeatures: { cad: { exclude: [{ user: bob }, { group: out }], max: [{ user: '*', count: 2 }] } }";

  it('of a stored policy ignore case from the raise on, and count what is held', async () => {
    const { policy, outcome, raise, fixture, states } = site([{ name: 'cad', count: 9 }], held);
    policy(rules);
    expect(['Bob', 'Ann', 'ann'].map((user) => outcome(user))).toEqual(['granted', 'granted', 'granted']);
    raise();
    expect(['Bob', 'EVE', 'ANN'].map((user) => outcome(user))).toEqual(['EXCLUDED', 'EXCLUDED', 'MAX_REACHED']);
    expect(states()).toEqual(['active', 'active', 'active']);
    await expectRestoredServersAgree(fixture);
  });

  it('keep case if the text of the stored policy says so, although its document does not', async () => {
    const { policy, outcome, raise, fixture } = site([{ name: 'cad', count: 9 }], held);
    policy(`ignoreCase: false\n${rules}`);
    expect(fixture.ledger.policy()?.document).not.toHaveProperty('ignoreCase');
    raise();
    expect([outcome('Bob'), outcome('bob')]).toEqual(['granted', 'EXCLUDED']);
    await expectRestoredServersAgree(fixture);
  });
});

it('host names keep their case by default', () => {
  const { policy, outcome } = site([{ name: 'cad', count: 9 }]);
  policy('features: { cad: { exclude: [{ host: lab }] } }');
  expect([outcome('ann', 'LAB'), outcome('ann', 'lab')]).toEqual(['granted', 'EXCLUDED']);
});

describe('named seats', () => {
  it('belong to all spellings of a name, also without a policy', () => {
    const { outcome, owners, fixture, states } = site([cad]);
    expect(['Ann', 'ann', 'bob'].map((user) => outcome(user))).toEqual(['granted', 'granted', 'granted']);
    expect(owners()).toEqual(['Ann', 'bob']);
    fixture.run({ kind: 'name', feature: 'cad', free: 'ann', user: 'ANN' });
    expect(states()).toEqual(['active', 'active', 'active']);
    fixture.run({ kind: 'name', feature: 'cad', free: 'ANN' });
    expect(states()).toEqual(['ending', 'ending', 'active']);
  });

  it('stay apart for two accounts if the policy keeps case', () => {
    const { outcome, owners, policy } = site([{ ...cad, sharersMax: 1 }]);
    expect([outcome('Ann'), outcome('ann')]).toEqual(['granted', 'NO_SEATS']);
    policy('ignoreCase: false');
    expect(outcome('ann')).toBe('granted');
    expect(owners()).toEqual(['Ann', 'ann']);
  });

  it('become one while in use and borrowed, and the next owner counts as no change', async () => {
    const { client, outcome, owners, raise, fixture, states } = site([cad], held);
    client('Ann').take('cad');
    client('ann').borrow('cad');
    const before = states();
    raise();
    expect([owners(), states()]).toEqual([['Ann'], before]);
    expect(fixture.pool('cad')).toMatchObject({ inUse: 1, named: { seats: 1 } });
    expect([outcome('bob'), outcome('cem')]).toEqual(['granted', 'NOT_NAMED']);
    await expectRestoredServersAgree(fixture);
  });

  it.each([0, 1])('beyond the limit of uses free the second seat once use %i has ended', async (first) => {
    const { client, outcome, raise, fixture } = site([{ ...cad, count: 3, sharersMax: 1 }], held);
    const clients = [client('Ann'), client('ann')];
    const grants = clients.map((one) => one.take('cad'));
    fixture.run({ kind: 'name', feature: 'cad', user: 'cem' });
    raise();
    expect(fixture.reply({ kind: 'name', feature: 'cad', user: 'bob' })).toEqual({ kind: 'ok' });
    const bob = client('bob');
    expect(bob.checkout('cad', { waitMs: 60_000 })).toMatchObject({ kind: 'queued' });
    expect(outcome('ANN')).toBe('NO_SEATS');
    clients[first]!.checkin(grants[first]!);
    expect(fixture.ledger.grantsOf(bob.session)).toHaveLength(1);
    expect(outcome('cem')).toBe('granted');
    await expectRestoredServersAgree(fixture);
  });

  it('give back no change that one of them has used', async () => {
    const { raise, fixture } = site([{ ...cad, named: { changesMax: 1, per: 'year' } }], held);
    const name = (names: object) => fixture.reply({ kind: 'name', feature: 'cad', ...names });
    for (const names of [{ user: 'Ann' }, { user: 'bob' }, { free: 'bob', user: 'ann' }]) name(names);
    raise();
    expect(name({ user: 'cem' })).toEqual({ kind: 'ok' });
    expect(name({ free: 'cem', user: 'dee' })).toMatchObject({ code: 'CHANGES_USED' });
    await expectRestoredServersAgree(fixture);
  });

  it('count once for a limit if their user borrows one, also beside another version', () => {
    const outcomeUnder = (ledgerVersion: number) => {
      const { client, policy } = site([cad, { ...cad, version: '2.0' }], ledgerVersion);
      policy("features: { cad: { max: [{ user: '*', count: 1 }] } }");
      const ann = client('ann');
      ann.take('cad', { version: '2.0' });
      return ann.borrow('cad');
    };
    expect(outcomeUnder(foldedNamesVersion)).toMatchObject({ kind: 'borrowed', borrow: { version: '2.0' } });
    expect(outcomeUnder(held)).toMatchObject({ denial: { code: 'MAX_REACHED' } });
  });
});

describe('shared and lingering seats', () => {
  it('serve a waiting spelling at the raise, and no further one once the policy keeps case', async () => {
    const { client, raise, policy, outcome, fixture } = site([{ name: 'cad', count: 1, sharedBy: ['user'] }], held);
    client('Ann').take('cad');
    const waiting = client('ann');
    waiting.checkout('cad', { waitMs: 60_000 });
    raise();
    expect(fixture.ledger.grantsOf(waiting.session)).toMatchObject([{ user: 'ann', state: 'active' }]);
    policy('ignoreCase: false');
    expect([outcome('ann'), outcome('Ann')]).toEqual(['NO_SEATS', 'granted']);
    await expectRestoredServersAgree(fixture);
  });

  it('linger for all spellings', () => {
    const { client, raise, outcome } = site([{ name: 'cad', count: 1, lingerSeconds: 600 }], held);
    const ann = client('Ann');
    ann.checkin(ann.take('cad'));
    raise();
    expect([outcome('bob'), outcome('ANN')]).toEqual(['NO_SEATS', 'granted']);
  });
});

describe('spellings with a listed domain', () => {
  const domains = 'domains: [EXAMPLE, example.com]';

  it('are one named user, and those with another domain are not', () => {
    const { outcome, owners, policy, fixture, states } = site([cad]);
    policy(domains);
    for (const user of ['EXAMPLE\\Ann', 'ann@example.com', 'ann', 'LAPTOP\\ann']) expect(outcome(user)).toBe('granted');
    expect(owners()).toEqual(['EXAMPLE\\Ann', 'LAPTOP\\ann']);
    fixture.run({ kind: 'name', feature: 'cad', free: 'ann' });
    expect(states()).toEqual(['ending', 'ending', 'ending', 'active']);
  });

  it('share a floating seat', () => {
    const { outcome, policy } = site([{ name: 'cad', count: 1, sharedBy: ['user'] }]);
    policy(domains);
    expect(['EXAMPLE\\ann', 'ann', 'LAPTOP\\ann'].map((user) => outcome(user))).toEqual([
      'granted',
      'granted',
      'NO_SEATS',
    ]);
  });

  it('have two named seats while an upgrade is held, and one from the raise on', async () => {
    const { outcome, owners, policy, raise, fixture } = site([cad], held);
    policy(domains);
    expect(['ann', 'EXAMPLE\\ann', 'bob'].map((user) => outcome(user))).toEqual(['granted', 'granted', 'NOT_NAMED']);
    raise();
    expect([outcome('bob'), owners()]).toEqual(['granted', ['ann', 'bob']]);
    await expectRestoredServersAgree(fixture);
  });

  it('are separated and joined by one policy that replaces a domain', async () => {
    const { outcome, owners, policy, fixture } = site([cad]);
    policy('domains: [OLD]');
    for (const user of ['ann', 'OLD\\ann', 'NEW\\ann']) outcome(user);
    expect(owners()).toEqual(['ann', 'NEW\\ann']);
    policy('domains: [NEW]');
    expect([owners(), fixture.pool('cad')?.inUse]).toEqual([['ann'], 1]);
    expect([outcome('OLD\\ann'), owners()]).toEqual(['granted', ['ann', 'OLD\\ann']]);
    await expectRestoredServersAgree(fixture);
  });
});

describe('personal keys that differ only in case', () => {
  it.each(['', 'ignoreCase: true'])('are removed one at a time under the policy %j, also by a repeat', async (text) => {
    const { client, raise, policy, fixture, states } = site([{ name: 'cad', count: 2 }], held);
    const users = [
      { name: 'Ann', key: 'upper' },
      { name: 'ann', key: 'lower' },
    ];
    fixture.run({ kind: 'userAdd', users });
    for (const { name, key } of users) client(name).take('cad', { credential: key });
    policy(text);
    raise();
    for (const name of ['ANN', 'ann', 'ann']) fixture.run({ kind: 'userRemove', names: [name] });
    expect(fixture.ledger.personalKeys().map(({ name }) => name)).toEqual(['Ann']);
    expect(states()).toEqual(['active', 'ending']);
    await expectRestoredServersAgree(fixture);
  });
});

it('no switch of the setting ends a grant, oversells a pool, or splits restored servers', {
  tags: 'slow',
}, async () => {
  const features = fc.constantFrom<TestFeature>(
    { ...cad, count: 3, named: { changesMax: 2, per: 'year' } },
    { ...cad, count: 3, named: { changesMax: 2, per: 'year' }, sharersMax: 1 },
    { name: 'cad', count: 3, sharedBy: ['user', 'host'], sharersMax: 2, lingerSeconds: 60, borrow },
  );
  const user = fc.constantFrom('ann', 'Ann', 'A\\ann', 'B\\Ann', 'bob', 'A\\Bob', 'cem');
  const kind = fc.constantFrom('take', 'take', 'take', 'borrow', 'end', 'name', 'switch');
  const steps = fc.array(fc.tuple(kind, user, user, fc.nat(5)), { minLength: 15, maxLength: 25 });
  const property = fc.asyncProperty(features, steps, async (feature, all) => {
    const { client, policy, fixture } = site([feature]);
    const rules = "features: { cad: { max: [{ user: '*', count: 3 }] } }";
    let ignoresCase = false;
    policy(`ignoreCase: false\n${rules}`);
    const ids = () => [...fixture.ledger.grants()].filter(({ state }) => state !== 'lingering').map(({ id }) => id);
    for (const [step, one, other, at] of all) {
      const before = ids();
      const id = before[at];
      if (step === 'take') client(one).checkout('cad', { waitMs: 60_000 });
      else if (step === 'borrow') client(one).borrow('cad');
      else if (step === 'name')
        fixture.run({ kind: 'name', feature: 'cad', user: one, ...(at < 3 && { free: other }) });
      else if (step === 'switch') {
        ignoresCase = !ignoresCase;
        policy(`ignoreCase: ${ignoresCase}\ndomains: [${['A', 'B', 'A, B'][at % 3]}]\n${rules}`);
        expect(ids()).toEqual(expect.arrayContaining(before));
      } else if (id?.startsWith('b')) fixture.run({ kind: 'return', borrow: id });
      else if (id !== undefined) {
        fixture.run({ kind: 'revoke', grants: [id], reason: '' });
        fixture.run({ kind: 'settle', grants: [id] });
      }
      const { inUse, named } = fixture.pool('cad')!;
      expect(Math.max(inUse, named?.seats ?? 0)).toBeLessThanOrEqual(3);
    }
    await expectRestoredServersAgree(fixture);
  });
  await fc.assert(property, { numRuns: 15, seed: 1 });
});

describe('seats that become one', () => {
  it.each([
    [2, 2],
    [3, 1],
  ])('take three spellings with a limit of %i uses on %i seats', async (sharersMax, inUse) => {
    const { client, raise, fixture } = site([{ ...cad, count: 3, sharersMax }], held);
    for (const user of ['Ann', 'ann', 'ANN']) client(user).take('cad');
    raise();
    expect(fixture.pool('cad')).toMatchObject({ inUse, named: { seats: 1 } });
    await expectRestoredServersAgree(fixture);
  });

  it('record the moves of grants and borrows, and the seats that become spare', () => {
    const { client, raise, fixture } = site([{ ...cad, count: 4 }], held);
    for (const user of ['Ann', 'bob', 'ann']) client(user).take('cad');
    client('ANN').borrow('cad');
    const moves = (user: string, state: string) =>
      ['movedOut', 'movedIn'].map((kind) => ({ kind, grant: { user, state } }));
    const merge = (user: string) => [
      { kind: 'seatFreed', seat: { user } },
      { kind: 'seatNamed', seat: { user: 'Ann' } },
    ];
    expect(raise().events.filter(({ kind }) => /^(moved|seat)/.test(kind))).toMatchObject([
      ...moves('ann', 'active'),
      ...moves('ANN', 'borrowed'),
      ...merge('ann'),
      ...merge('ANN'),
    ]);
    expect(fixture.pool('cad')).toMatchObject({ inUse: 2 });
  });

  it("count once for their user's limit", () => {
    const { client, raise, policy, outcome } = site([{ ...cad, count: 3 }], held);
    policy('features: { cad: { max: [{ host: desk, count: 2 }] } }');
    client('Ann').take('cad');
    client('ann').borrow('cad');
    raise();
    expect([outcome('bob'), outcome('cem')]).toEqual(['granted', 'MAX_REACHED']);
  });

  it('keep the assigned seat, and not an older one that was freed', () => {
    const { raise, fixture, owners } = site([{ ...cad, named: { changesMax: 2, per: 'year' } }], held);
    for (const names of [{ user: 'Ann' }, { user: 'ann' }, { free: 'Ann' }])
      fixture.run({ kind: 'name', feature: 'cad', ...names });
    expect(raise().events.filter(({ kind }) => kind.startsWith('seat'))).toEqual([]);
    expect(owners()).toEqual(['ann']);
  });

  it('exclude floating seats, which stay apart until they end', () => {
    const { client, raise, fixture } = site([{ name: 'cad', count: 2, sharedBy: ['user'] }], held);
    for (const user of ['Ann', 'ann']) client(user).take('cad');
    raise();
    expect(fixture.pool('cad')).toMatchObject({ inUse: 2 });
  });
});

describe('a seat whose spellings are separated', () => {
  it('stays with its named owner, although another spelling uses it', () => {
    const { client, policy, outcome, fixture } = site([cad]);
    fixture.run({ kind: 'name', feature: 'cad', user: 'Ann' });
    client('ann').take('cad');
    policy('ignoreCase: false');
    expect([outcome('Ann'), fixture.pool('cad')?.inUse]).toEqual(['granted', 1]);
  });

  it('stays with its oldest sharer, also if a service took the seat for that user', () => {
    const { client, policy, outcome } = site([{ name: 'cad', count: 1, sharedBy: ['user'] }]);
    client('web').take('cad', { user: 'Ann' });
    client('ANN').take('cad');
    policy('ignoreCase: false');
    expect(['ANN', 'web', 'Ann'].map((user) => outcome(user))).toEqual(['NO_SEATS', 'NO_SEATS', 'granted']);
  });

  it('stays shared if the license shares by host', () => {
    const { client, policy, outcome } = site([{ name: 'cad', count: 1, sharedBy: ['host'] }]);
    client('Ann').take('cad');
    policy('ignoreCase: false');
    expect([outcome('bob'), outcome('Ann', 'laptop')]).toEqual(['granted', 'NO_SEATS']);
  });
});

it('keeps the oldest uses of a named user together if not all of them fit on one seat', () => {
  const { client, raise } = site([{ ...cad, count: 3, sharersMax: 2 }], held);
  for (const user of ['Ann', 'ann', 'ANN']) client(user).take('cad');
  expect(raise().events.filter(({ kind }) => kind === 'movedIn')).toMatchObject([{ grant: { user: 'ann' } }]);
});

describe('a change of how names are compared', () => {
  const byUser: TestFeature = { name: 'cad', count: 1, sharedBy: ['user'] };

  it('gives a separated seat to its oldest sharer, also if that is a borrow', () => {
    const { client, policy, outcome } = site([{ ...byUser, sharedBy: ['user', 'host'], borrow }]);
    client('Ann').borrow('cad');
    client('ANN').take('cad');
    policy('ignoreCase: false');
    expect([outcome('ANN'), outcome('Ann')]).toEqual(['NO_SEATS', 'granted']);
  });

  it('ignores the former owner of a seat that floats now', () => {
    const { client, policy, outcome, fixture } = site([cad]);
    fixture.run({ kind: 'name', feature: 'cad', user: 'Ann' });
    fixture.install([byUser]);
    client('ann').take('cad');
    policy('ignoreCase: false');
    expect([outcome('Ann'), outcome('ann')]).toEqual(['NO_SEATS', 'granted']);
  });

  it('takes no seat from its user when it joins other spellings', () => {
    const { client, policy, outcome } = site([byUser]);
    const ann = client('Ann');
    ann.take('cad');
    client('ANN').take('cad');
    policy('ignoreCase: false');
    ann.goodbye();
    policy('ignoreCase: false\ndomains: [CORP]');
    expect([outcome('ANN'), outcome('CORP\\Ann')]).toEqual(['NO_SEATS', 'granted']);
  });

  it('leaves a grant from before the license shared seats as it is', () => {
    const { client, raise, outcome, fixture } = site([{ name: 'cad', count: 2 }], held);
    client('bob').take('cad');
    fixture.install([{ ...byUser, count: 2 }]);
    client('Ann').take('cad');
    raise();
    expect([outcome('bob'), outcome('ann')]).toEqual(['NO_SEATS', 'granted']);
  });

  it('joins no shares from before the license named users', () => {
    const { client, raise, fixture } = site([{ ...byUser, count: 2, sharedBy: ['user', 'host'] }], held);
    for (const user of ['Ann', 'ann']) client(user).take('cad');
    fixture.install([cad]);
    raise();
    expect(fixture.pool('cad')).toMatchObject({ inUse: 2 });
  });

  it.each([
    ['domains: [CORP]', 1],
    ['ignoreCase: false', 2],
  ])('joins the uses that now fit on one seat only if it joins spellings: %s', (text, inUse) => {
    const { client, raise, policy, fixture } = site([{ ...cad, sharersMax: 1 }], held);
    for (const user of ['Ann', 'ann']) client(user).take('cad');
    raise();
    fixture.install([{ ...cad, sharersMax: 2 }]);
    policy(text);
    expect(fixture.pool('cad')).toMatchObject({ inUse });
  });

  it('counts a lingering seat once, as restored servers do', async () => {
    const { client, raise, fixture } = site([{ name: 'cad', count: 2, lingerSeconds: 60 }], held);
    const ann = client('Ann');
    ann.checkin(ann.take('cad'));
    raise();
    expect(fixture.pool('cad')).toMatchObject({ inUse: 1 });
    await expectRestoredServersAgree(fixture);
  });

  it('counts a joined use for its limits until it ends', () => {
    const { client, raise, policy, outcome } = site([cad], held);
    const clients = [client('Ann'), client('ann')];
    for (const one of clients) one.take('cad');
    policy('features: { cad: { max: [{ host: desk, count: 1 }] } }');
    raise();
    const outcomes = clients.map((one) => {
      one.goodbye();
      return outcome('bob');
    });
    expect(outcomes).toEqual(['MAX_REACHED', 'granted']);
  });
});

describe('the older share of a named user, whose first use has ended,', () => {
  function raised(sharersMax: number) {
    const { client, raise, outcome, fixture } = site([{ ...cad, count: 3, sharersMax }], held);
    const clients = ['Ann', 'ann', 'ann', 'Ann'].map((user) => client(user));
    for (const one of clients) one.take('cad');
    clients[0]!.goodbye();
    fixture.run({ kind: 'name', feature: 'cad', user: 'cem' });
    return { events: raise().events, outcome };
  }

  it('takes in the uses of the newer one', () => {
    const moved = raised(3).events.filter(({ kind }) => kind === 'movedIn');
    expect(moved).toMatchObject([{ grant: { user: 'ann' } }, { grant: { user: 'ann' } }]);
  });

  it("keeps the seat if the newer one does not fit, which the spare seat's next owner then waits for", () => {
    const { outcome } = raised(2);
    expect(['bob', 'cem'].map((user) => outcome(user))).toEqual([expect.not.stringMatching('granted'), 'granted']);
  });
});
