import { describe, expect, it } from 'vitest';
import { holderFieldsVersion } from '../contract/ledger-versions.ts';
import { licenseKeyCredential } from '../contract/personal-keys.ts';
import { LedgerFixture, secretHash, sessionId, type TestFeature } from '../testing/ledger-fixture.ts';
import { applyRules, serveQueues, type TestRule } from '../testing/policy-fixture.ts';
import { expectRestoredServersAgree } from '../testing/restored-servers.ts';
import { namedHolder, viewHolder } from './holder-identity.ts';

const features: readonly TestFeature[] = [
  { name: 'cad', count: 10 },
  { name: 'one', count: 1 },
  { name: 'named', count: 2, named: { changesMax: 0, per: 'day' }, borrow: { longestSeconds: 7200, countMax: 2 } },
  { name: 'shared', count: 2, sharedBy: ['user'], lingerSeconds: 60 },
  { name: 'pages', count: 10, metered: 'once' },
];
const forAnn = { user: 'ann', project: 'apollo', label: 'trace-1' };
const recorded = { ...forAnn, via: 'web', host: 'pod' };

function start(rules: readonly TestRule[] = [], ledgerVersion = holderFieldsVersion) {
  const fixture = new LedgerFixture(features, { ledgerVersion });
  applyRules(fixture, rules, { services: ['web'], staff: ['web', 'ann'] });
  const service = fixture.client('service', { user: 'web', host: 'pod', project: 'portal' });
  /** Checks out for each user in turn, and returns the denial codes or the kinds of the replies. */
  const outcomes = (feature: string, users: readonly string[], credential?: string) =>
    users.map((user) => {
      const reply = service.checkout(feature, { user, ...(credential && { credential }) });
      return reply.kind === 'denied' ? reply.denial.code : reply.kind;
    });
  return { fixture, service, outcomes };
}

describe('rules', () => {
  const each: TestRule = { kind: 'max', feature: 'cad', by: 'user', name: '*', count: 2 };
  const rule = (kind: TestRule['kind'], by: NonNullable<TestRule['by']>, name: string, count?: number): TestRule => ({
    kind,
    feature: 'cad',
    by,
    name,
    ...(count && { count }),
  });
  const [ok, max, out, unlisted] = ['granted', 'MAX_REACHED', 'EXCLUDED', 'NOT_INCLUDED'];

  it.each([
    ['a limit for each user is not that of the service', [each], [ok, ok, max, ok, ok]],
    ['a limit on the account caps the service', [each, rule('max', 'user', 'web', 3)], [ok, ok, max, ok, max]],
    ['so does one on its group', [rule('max', 'group', 'services', 4)], [ok, ok, ok, ok, max]],
    ['a limit on both counts a seat once', [rule('max', 'group', 'staff', 4)], [ok, ok, ok, ok, max]],
    ['a limit on the host counts all users', [rule('max', 'host', '*', 1)], [ok, max, max, max, max]],
    ['an excluded user stays excluded', [rule('exclude', 'user', 'bob')], [ok, ok, ok, out, out]],
    ['an excluded account serves nobody', [rule('exclude', 'user', 'WEB')], [out, out, out, out, out]],
    ['an included user needs no included account', [rule('include', 'user', 'ann')], [ok, ok, ok, unlisted, unlisted]],
    ['an included account admits nobody else', [rule('include', 'user', 'web')], Array(5).fill(unlisted)],
    ['a reservation serves its user', [rule('reserve', 'user', 'bob', 8)], [ok, ok, 'RESERVED', ok, ok]],
  ])('%s', (_, rules, expected) => {
    expect(start(rules).outcomes('cad', ['ann', 'ann', 'ann', 'bob', 'bob'])).toEqual(expected);
  });

  it.each([
    [rule('exclude', 'user', 'web'), out],
    [rule('max', 'group', 'services', 1), max],
  ])("explains the verdict of a rule on the service's account: $kind", (only, code) => {
    const { fixture, outcomes } = start([only]);
    expect(outcomes('cad', ['bob', 'ann']).at(-1)).toBe(code);
    const requester = { ...recorded, product: '', display: '', address: '' };
    expect(fixture.ledger.explainPolicy('cad', requester)).toMatchObject({ allowed: false, code, rule: { line: 1 } });
  });

  it("counts a named seat once for its user, across the service and the user's own borrow", () => {
    const limits = [rule('max', 'user', '*', 1), rule('max', 'user', 'web', 1)];
    const { fixture, outcomes } = start(limits.map((one) => ({ ...one, feature: 'named' })));
    expect(fixture.client('laptop', { user: 'Ann' }).borrow('named')).toMatchObject({ kind: 'borrowed' });
    expect(outcomes('named', ['ann', 'ANN', 'bob'])).toEqual([ok, ok, max]);
    expect(fixture.ledger.poolsOf('named')).toMatchObject([{ inUse: 1 }]);
  });

  it("defaults the user and the project to the session's, each on its own", () => {
    const { service } = start([rule('exclude', 'project', 'portal')]);
    expect(service.checkout('cad', { user: 'ann' })).toMatchObject({ denial: { code: 'EXCLUDED' } });
    const reply = service.checkout('cad', { project: 'apollo' });
    expect(reply).toMatchObject({ grant: { user: 'web', project: 'apollo' } });
    expect(reply).not.toHaveProperty('grant.via');
  });

  it('serves the queue by the priority of each user', () => {
    const { fixture, service } = start([{ ...rule('priority', 'user', 'ann', 5), feature: 'one' }]);
    const held = service.take('one');
    service.checkout('one', { user: 'bob', waitMs: 1000 });
    service.checkout('one', { ...forAnn, waitMs: 1000 });
    service.checkin(held);
    expect(serveQueues(fixture)).toMatchObject([recorded]);
  });

  it("applies to a draw from a booking, whoever's it is", () => {
    const { fixture, service } = start([rule('exclude', 'user', 'bob')]);
    const booking = secretHash('job');
    fixture.client('scheduler').take('cad', { booking, book: true, count: 10 });
    expect(service.checkout('cad', { booking, ...forAnn })).toMatchObject({
      grant: { ...recorded, fromBooking: true },
    });
    expect(service.checkout('cad', { booking, user: 'bob' })).toMatchObject({ denial: { code: 'EXCLUDED' } });
  });
});

it('gives each user a named seat, and shares and lingers by user', () => {
  const { fixture, service, outcomes } = start();
  expect(outcomes('named', ['ann', 'bob', 'ann', 'cem'])).toEqual(['granted', 'granted', 'granted', 'NOT_NAMED']);
  service.checkin(service.take('shared', { user: 'bob' }));
  expect(outcomes('shared', ['ann', 'ann', 'cem', 'bob'])).toEqual(['granted', 'granted', 'NO_SEATS', 'granted']);
  expect([...fixture.ledger.namedSeats()].map(({ user }) => user)).toEqual(['ann', 'bob']);
});

describe('the usage record', () => {
  function play(ledgerVersion: number, fields: Partial<typeof forAnn>) {
    const { fixture, service } = start([], ledgerVersion);
    const held = service.take('cad');
    const consumption = sessionId('units');
    const steps = [
      () => service.checkoutCommand('one', fields),
      () => service.checkoutCommand('one', { ...fields, waitMs: 1000 }),
      () => service.checkoutCommand('one', fields),
      () => ({ kind: 'consume' as const, ...service.envelope(), consumption, feature: 'pages', count: 1, ...fields }),
      () => ({ kind: 'return' as const, borrow: consumption }),
      () => ({ kind: 'checkin' as const, ...service.envelope(), grant: held }),
      () => ({ kind: 'goodbye' as const, ...service.envelope() }),
    ];
    const lines = steps.flatMap((step) => fixture.run(step()).lines);
    return { records: lines.map(({ line }): unknown => JSON.parse(line)), hash: fixture.ledger.hash() };
  }

  it('has the holder, the account and the label', () => {
    const { project: _, ...ended } = recorded;
    expect(play(holderFieldsVersion, forAnn).records).toMatchObject([
      ...['granted', 'queued', 'denied', 'consumed', 'unconsumed'].map((kind) => ({ kind, ...recorded })),
      { kind: 'ended', user: 'web' },
      { kind: 'ended', ...ended },
      { kind: 'unqueued', via: 'web', label: 'trace-1' },
    ]);
  });

  it('is unaffected by the fields under an earlier ledger version, as the state is', () => {
    const earlier = play(holderFieldsVersion - 1, forAnn);
    expect(earlier).toEqual(play(holderFieldsVersion - 1, {}));
    expect(earlier.records.filter((record) => JSON.stringify(record).includes('portal'))).toHaveLength(1);
  });

  it('joins denials that differ only in their label', () => {
    const { fixture, service } = start();
    service.take('one');
    const deny = (user: string, label: string) => fixture.run(service.checkoutCommand('one', { user, label })).events;
    expect([deny('ann', 'a'), deny('ann', 'b'), deny('ann', 'c'), deny('bob', 'd')]).toMatchObject([
      [{ user: 'ann', label: 'a' }],
      [],
      [],
      [{ user: 'bob', label: 'd' }],
    ]);
    expect(fixture.pass(60_000).events.filter(({ kind }) => kind === 'denied')).toEqual([
      {
        kind: 'denied',
        code: 'NO_SEATS',
        feature: 'one',
        count: 1,
        times: 2,
        ...recorded,
        project: 'portal',
        label: undefined,
      },
    ]);
  });
});

describe('personal keys', () => {
  function startWithKeys(isService: boolean, ledgerVersion = holderFieldsVersion) {
    const started = start([], ledgerVersion);
    started.fixture.run({ kind: 'userAdd', users: [{ name: 'web', key: 'web-key' }], isService });
    started.fixture.run({ kind: 'userAdd', users: [{ name: 'ann', key: 'ann-key' }] });
    started.fixture.run({ kind: 'userRequire', on: true });
    return started;
  }

  it("lets only a service's key name others, who need no key", () => {
    expect(startWithKeys(true).outcomes('cad', ['ann', 'bob'], 'web-key')).toEqual(['granted', 'granted']);
    expect(startWithKeys(true).outcomes('cad', ['ann'], licenseKeyCredential)).toEqual(['KEY_REQUIRED']);
    const { fixture, service, outcomes } = startWithKeys(false);
    expect(outcomes('cad', ['web', 'ann'], 'web-key')).toEqual(['granted', 'KEY_OTHER_USER']);
    expect(service.consume('pages', { user: 'ann', credential: 'web-key' })).toMatchObject({ kind: 'denied' });
    const { events } = fixture.run(service.checkoutCommand('one', { user: 'ann', credential: 'web-key' }));
    expect(events).toMatchObject([{ kind: 'denied', user: 'web' }]);
  });

  it("keeps a replaced key a service's, and stores none under an earlier ledger version", () => {
    const { fixture } = startWithKeys(true);
    fixture.run({ kind: 'userAdd', users: [{ name: 'web', key: 'new-key' }], replace: true });
    expect(fixture.ledger.personalKeyBy?.('new-key')).toMatchObject({ isService: true });
    const hashOf = (isService: boolean) => startWithKeys(isService, holderFieldsVersion - 1).fixture.ledger.hash();
    expect(hashOf(true)).toBe(hashOf(false));
  });

  it("ends only a removed user's seats, and bars that user until there is a new key", () => {
    const { fixture, service, outcomes } = startWithKeys(true);
    const states = () => fixture.ledger.grantsOf(service.session).map(({ state }) => state);
    outcomes('cad', ['ann', 'Ann'], 'web-key');
    outcomes('one', ['bob'], 'web-key');
    for (const user of ['ann', 'cem']) service.checkout('one', { user, credential: 'web-key', waitMs: 1000 });
    fixture.run({ kind: 'userRemove', names: ['ann'] });
    expect(states()).toEqual(['ending', 'ending', 'active']);
    expect(fixture.ledger.queueOf(service.session)).toMatchObject([{ user: 'cem' }]);
    expect(outcomes('cad', ['ann', 'ANN'], 'web-key')).toEqual(['EXCLUDED', 'EXCLUDED']);
    fixture.run({ kind: 'userAdd', users: [{ name: 'ann', key: 'new-key' }] });
    expect(outcomes('cad', ['ann'], 'web-key')).toEqual(['granted']);
    fixture.run({ kind: 'userRemove', names: ['web'] });
    expect(states()).toEqual(Array(4).fill('ending'));
  });

  it("previews that a service's seats stay if their user keeps a key under another spelling", () => {
    const { fixture, service, outcomes } = startWithKeys(true);
    fixture.run({ kind: 'userAdd', users: [{ name: 'Ann', key: 'second-key' }] });
    outcomes('one', ['ann'], 'web-key');
    service.checkout('one', { user: 'ann', credential: 'web-key', waitMs: 1000 });
    for (const [name, affected] of [['Ann', 0] as const, ['ann', 1] as const]) {
      const { grantsEnding, queuedDenied } = fixture.ledger.previewKeyRemoval([name]);
      const { events } = fixture.run({ kind: 'userRemove', names: [name] });
      const happened = ['ending', 'unqueued'].map((kind) => events.filter((event) => event.kind === kind).length);
      expect([grantsEnding.length, queuedDenied, ...happened]).toEqual(Array(4).fill(affected));
    }
  });

  it('lists what a removed user keeps under any spelling, unless that spelling has a key of its own', () => {
    const { fixture, outcomes } = startWithKeys(true);
    outcomes('named', ['Ann'], 'web-key');
    fixture.run({ kind: 'userRemove', names: ['ann'] });
    const held = () => fixture.ledger.holdingsOfUsers(['ann']).get('ann');
    expect(held()).toMatchObject({ seats: 1, namedSeats: [{ user: 'Ann' }] });
    fixture.run({ kind: 'userAdd', users: [{ name: 'Ann', key: 'second-key' }] });
    expect(held()).toMatchObject({ seats: 0, namedSeats: [] });
  });
});

it('stores no holder for a request that names none, and shows only the names that a holder has', () => {
  const session = { user: 'web', host: 'pod', product: 'portal', project: '' };
  expect(namedHolder(session, {})).toBeUndefined();
  expect(viewHolder(namedHolder(session, { user: 'web' })!)).toStrictEqual({ user: 'web', host: 'pod' });
  expect(viewHolder(namedHolder(session, forAnn)!)).toStrictEqual(recorded);
});

it("restores a service's grants, waiters with and without a key, and lingering seats", async () => {
  const { fixture, service } = start([{ kind: 'max', feature: 'shared', by: 'user', name: '*', count: 1 }]);
  fixture.run({ kind: 'userAdd', users: [{ name: 'web', key: 'web-key' }], isService: true });
  service.take('one', forAnn);
  service.checkout('one', { ...forAnn, waitMs: 1000 });
  service.checkout('one', { user: 'bob', credential: 'web-key', waitMs: 1000 });
  service.checkin(service.take('shared', forAnn));
  service.checkout('shared', forAnn);
  fixture.run({ kind: 'userRemove', names: ['web'] });
  await expectRestoredServersAgree(fixture);
});

it('counts the denials of each project and of each service apart', () => {
  const fixture = new LedgerFixture(features);
  fixture.client('holder').take('one');
  const deny = (user: string, project: string) => {
    const client = fixture.client(`c${fixture.index}`, { user, host: 'pod' });
    const command = client.checkoutCommand('one', { user: 'ann', ...(project && { project }) });
    return fixture.run(command).events.filter(({ kind }) => kind === 'denied');
  };
  const first = { kind: 'denied', code: 'NO_SEATS', feature: 'one', count: 1, times: 1, user: 'ann', host: 'pod' };
  expect([deny('ann', ''), deny('ann', 'apollo'), deny('web', ''), deny('web', '')]).toStrictEqual([
    [first],
    [{ ...first, project: 'apollo' }],
    [{ ...first, via: 'web' }],
    [],
  ]);
});
